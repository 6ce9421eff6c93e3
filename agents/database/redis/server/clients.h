/* clients: what the server's clients are doing. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CLIENTS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CLIENTS_H

#include "agents/database/redis/server/conn.h"
#include "agents/database/rules/sessions.h"
#include "lib/buf.h"

/* `list_sessions` of driver.h. */
bool redis_clients_list(void *context, struct sessions *sessions,
                        uint64_t until_ms);

/* Appends the users who have selected a database that a server with only that many would lack. Each
 * follows a blank, and commas separate them. */
void redis_clients_list_beyond(struct redis_conn *conn, uint64_t databases,
                               struct buf *found);

#endif
