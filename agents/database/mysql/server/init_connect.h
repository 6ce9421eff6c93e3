/* init_connect: finds the faults of the server's init_connect that lock out all clients but administrators.
 *
 * WHAT
 *   In a single statement, it finds errors of syntax and missing tables. If the value begins with CALL, it
 *   also finds a missing procedure. It never runs the value, which is the users' code.
 *
 * NOT HERE
 *   The exemption of the replication accounts: account.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_INIT_CONNECT_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_INIT_CONNECT_H

#include <stdbool.h>

#include "agents/database/mysql/server/conn.h"
#include "lib/buf.h"

/* `why` must be empty, and gets the fault if there is one. False: a query has failed. */
bool mysql_init_connect_check(struct mysql_conn *conn, struct buf *why);

/* The same for the SQL expression `text`, which also serves for init_slave. `fault` gets a phrase like "fails with error 1193". */
bool mysql_init_connect_find_fault(struct mysql_conn *conn, const char *text,
                                   struct buf *fault);

#endif
