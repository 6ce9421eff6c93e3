/* shutdown: shortens the shutdown of a demoted server.
 *
 * WHAT
 *   MySQL sleeps for 8 s at its shutdown if a standby is connected, and for 2 s more if a client
 *   is idle. Pacemaker promotes no other node meanwhile. So both are disconnected beforehand,
 *   unless a standby still needs that time to receive the binary log. MariaDB does not sleep.
 *
 *   Both would wait for the rollback of a killed client. Such a server is flushed and killed.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_SHUTDOWN_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_ROLE_SHUTDOWN_H

/* For struct database_kind. */
void mysql_shutdown_prepare(void *context);

#endif
