/* login: how the agent logs in to its server.
 *
 * WHAT
 *   The agent has its own account, so that nothing depends on root's password. The server
 *   creates it at each start (--init-file), outside the binary log, with a random password
 *   that is kept in the run directory. mysql_login_open tries, in this order:
 *
 *      the socket
 *      the reserved port     MariaDB's extra_port, MySQL's admin_port: if clients have
 *                            used up all connections, or the socket was removed
 *      test_user             if the account was dropped, or an earlier version of the
 *                            agent started the server. The account is then re-created
 *
 *   With a thread pool, the reserved port comes first: on the socket, each statement would wait behind
 *   those of the clients.
 *
 * INVARIANTS (tests/ocf/run-mysql-rules)
 *   The agent's connection does not write to the binary log, and its lock waits are short.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LOGIN_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_LOGIN_H

#include "agents/common/argv.h"
#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

#define MYSQL_LOGIN_USER "hotwarm.agent"

/* In the run directory: mariabackup's option file with the account, the --init-file, and the
 * reserved port. */
#define MYSQL_LOGIN_OPTIONS "login.cnf"
#define MYSQL_LOGIN_INIT "init.sql"
#define MYSQL_LOGIN_PORT "port"

/* Adds the options for the account and the reserved port. Returns the port, or 0 for none. */
unsigned mysql_login_add_options(const struct ocf *ocf, bool mysql,
                                 struct argv *argv);

/* Before a start, writes the first two files for the data in place. Returns 0, or fails with a reason. */
int mysql_login_prepare(const struct ocf *ocf);

/* On failure, returns NULL and fills in `failure`. */
struct mysql_conn *mysql_login_open(const struct ocf *ocf, uint64_t deadline_ms,
                                    struct mysql_conn_failure *failure);

/* Tries the reserved port if the server has a thread pool, and then the socket. It changes nothing. NULL on failure. */
struct mysql_conn *mysql_login_peek(const struct ocf *ocf,
                                    uint64_t deadline_ms);

/* Tries only the socket, as a client would, and logs out at once. */
bool mysql_login_try(const struct ocf *ocf, uint64_t deadline_ms);

/* Logs in as `test_user`, through that socket. */
struct mysql_conn *mysql_login_open_as_test_user(
    const struct ocf *ocf, const char *socket_path, uint64_t deadline_ms,
    struct mysql_conn_failure *failure);

/* Opens a second connection, applies the session `setting`, and sends `statement` without
 * waiting for its result. `id` receives the connection's id. NULL on failure. */
struct mysql_conn *mysql_login_send(const struct database *database,
                                    const char *setting, const char *statement,
                                    uint64_t *id);

#endif
