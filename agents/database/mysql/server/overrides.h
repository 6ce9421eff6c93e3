/* overrides: the server's settings that the guarantees depend on.
 *
 * WHAT
 *   They are on the command line, and so override the option files. An administrator has two
 *   other ways to change them. SET PERSIST is undone before each start, and SET GLOBAL by the
 *   next status.
 *
 * NOT HERE
 *   Options that depend on the node or on this start: start.c.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OVERRIDES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_OVERRIDES_H

#include "agents/common/argv.h"
#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* Also a file in the run directory, while the agent has turned it on. */
#define MYSQL_TRUST "log_bin_trust_function_creators"

void mysql_overrides_add(const struct database *database, bool mysql,
                         struct argv *argv);

struct mysql_refusal {
    const char *name, *why;
};

/* A setting among `options` that is not allowed, and cannot be overridden; or NULL. `filters`: also
 * replicate_*, with which a server can still be taken over. */
const struct mysql_refusal *mysql_overrides_refusal(const struct argv *options,
                                                    bool filters);

/* Removes persisted values of all that the agent sets (persisted.h), and logs their names. The
 * server must be stopped. Returns 0, or fails with a reason. */
int mysql_overrides_unpersist(const struct ocf *ocf);

/* Resets those that were changed on the running server, and logs their names. */
void mysql_overrides_restore(const struct database *database,
                             struct mysql_conn *conn);

/* A standby must apply the functions and triggers that its primary has accepted, so it trusts their
 * creators (log_bin_trust_function_creators). A writable server gets its own setting back. */
void mysql_overrides_trust(const struct ocf *ocf, struct mysql_conn *conn,
                           bool writable);

/* Before a promotion: undoes that, without taking the time to read the configuration. */
bool mysql_overrides_distrust(const struct ocf *ocf, struct mysql_conn *conn);

#endif
