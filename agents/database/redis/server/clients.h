/* clients: what the server's clients are doing. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CLIENTS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CLIENTS_H

#include "agents/database/rules/sessions.h"

/* `list_sessions` of driver.h. */
bool redis_clients_list(void *context, struct sessions *sessions,
                        uint64_t until_ms);

#endif
