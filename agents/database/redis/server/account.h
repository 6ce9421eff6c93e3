/* account: the ACL users that the agent creates in a running server.
 *
 * WHAT
 *   hotwarm-agent          for the agent, so that the administrator's passwords can change
 *   hotwarm-standby-NODE   on a primary, for the server of NODE; it may only replicate
 *   hotwarm-standby-NODE:copy   the same without REPLCONF. The server gets a full copy, but the primary
 *                          refuses its acknowledgement and disconnects it: WAIT never counts it
 *
 *   The agent adds them to no file of the server. One that was started by hand therefore lacks
 *   them, and no standby can replace its data with that server's. CONFIG REWRITE and ACL SAVE
 *   do store them, so a standby's password is random and changes with every monitor.
 *
 *   The administrator's login is used if one of the first two is missing or cannot be created.
 *
 * INVARIANTS (tests/ocf/run-redis-safety)
 *   A password change neither fails a monitor nor stops replication.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ACCOUNT_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_ACCOUNT_H

#include "agents/database/redis/server/conn.h"
#include "agents/database/runtime/smallfile.h"

#define REDIS_ACCOUNT_STANDBY "hotwarm-standby-%.79s"
#define REDIS_ACCOUNT_COPY REDIS_ACCOUNT_STANDBY ":copy"

struct redis_logins {
    struct redis_login agent; /* user "": not available */
    struct redis_login admin;
};

/* The password is the same on all nodes if Corosync has a key, else local to this node.
 * It is stored in `run_dir`. */
void redis_account_agent_login(const struct smallfile_dir *run_dir,
                               struct redis_login *agent);

/* Logs in as the agent, or else as the administrator. With `create`, it then creates the
 * agent's account. False: see the connection's `error`. */
bool redis_account_log_in(struct redis_conn *conn,
                          const struct redis_logins *logins, bool create);

/* Creates the account of `node` on the remote server, or changes its password. False: see
 * the connection's `error`. */
bool redis_account_set_standby(struct redis_conn *remote, const char *node,
                               bool acknowledges, struct redis_login *login);

#endif
