/* replication: connects to other nodes, and changes where a server replicates from (driver.h).
 *
 * WHAT
 *   A replica replaces its data with whatever its primary has. So the agent checks the other
 *   server first, and only then creates the replica's account there (account.h).
 *   All nodes have the same port and TLS settings, so the agent reads them from the running
 *   local server and connects as a standby would.
 *
 * INVARIANTS (tests/ocf/run-redis-safety)
 *   No standby copies a server that was started by hand.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_REPLICATION_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPLICATION_REPLICATION_H

#include "agents/database/redis/session.h"

/* Connects, logs in, and reads INFO into `other`. Refuses a server that the cluster did not
 * start, and one from which the local server would need a copy that it cannot load.
 * `timeout_ms` applies to each command. Returns NULL with a message in `why`. */
struct redis_conn *redis_replication_connect(struct redis_session *redis,
                                             const char *node,
                                             uint64_t timeout_ms,
                                             struct redis_info *other,
                                             char why[REDIS_WHY_BYTES]);

/* Makes the local server a replica of `node`, to which `remote` is connected. Returns errors
 * as session.h describes. `acknowledges` chooses its account (account.h). */
int redis_replication_start(struct redis_session *redis, const char *node,
                            struct redis_conn *remote, bool acknowledges);

/* The first turns stop-writes-on-bgsave-error off on an isolated server; false: it has not. The
 * second undoes that, also after another node's action was killed, but never an administrator's change. */
bool redis_replication_allow_unsaved(struct redis_conn *conn);
void redis_replication_forbid_unsaved(struct redis_conn *conn);

/* If one of these returns false, the connection's `error` has the message. */

/* Sets masteruser and masterauth on the local server. */
bool redis_replication_set_login(struct redis_session *redis,
                                 const struct redis_login *login);

/* Makes a server isolated. */
bool redis_replication_stop(struct redis_conn *conn);

/* Makes a server a donor, which changes its replication ID. */
bool redis_replication_make_donor(struct redis_conn *conn);

/* Gives the server a new replication ID, and leaves it isolated. A client that looks for
 * role:master does not take it for the primary meanwhile. */
bool redis_replication_change_id(struct redis_conn *conn);

#endif
