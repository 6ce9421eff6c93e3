/* clients: what the server's clients are doing. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_CLIENTS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_CLIENTS_H

#include "agents/database/rules/sessions.h"

/* `list_sessions` of driver.h. */
bool pgsql_clients_list(void *context, struct sessions *sessions,
                        uint64_t until_ms);

#endif
