/* standby_settings: the settings that the agent overrides for a while, most of them on a standby.
 *
 * WHAT
 *      wal_receiver_timeout = 10s   detects a dead primary. On a primary it would apply to
 *                                   subscriptions
 *      wal_init_zero = off          while it joins a new primary, whose commits would wait until
 *                                   the first segment of the timeline is filled with zeros
 *      wal_keep_size = +2048MB      in any role: retention.h. The sign marks the value as the agent's
 *
 *   ALTER SYSTEM makes every change. While NAME is overridden, hotwarm.saved_NAME has the value
 *   that the administrator gave it with ALTER SYSTEM, or "default". Both are in one file, so they
 *   stay together in a copy or a backup.
 *
 *   A standby also needs limits, such as max_connections, at least as high as its primary's. Those
 *   are in pg_control, and `hotwarm-postgresql serve` passes them where the configuration is lower.
 *
 *      raised on the primary   the standby pauses its replay, and the agent restarts it
 *      lowered                 a server that still has the old values is promoted by a
 *                              restart, because only a primary can start with the new ones
 *
 * INVARIANTS (tests/ocf/run-pgsql-settings)
 *   Standbys replay in whichever order the servers get new limits.
 *   No ALTER SYSTEM of the administrator's is lost. One for NAME applies when the override ends.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_STANDBY_SETTINGS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_STANDBY_SETTINGS_H

#include "agents/database/pgsql/session.h"

/* SQL for a pattern that matches the names of the limits. */
#define PGSQL_STANDBY_SETTINGS_LIMITS                                          \
    "'^max_(connections|worker_processes|wal_senders|prepared_transactions|"   \
    "locks_per_transaction)$'"

/* Overrides wal_init_zero until the next monitor. The server must then reload. */
void pgsql_standby_settings_join(struct pgsql_session *session);

/*
 * Sets or ends the overrides for the server's role. Only a monitor calls it,
 * because each change flushes ten times, and during a change of roles clients
 * would wait for that. True: the server must reload. A failure is logged, and
 * the next call completes the change.
 */
bool pgsql_standby_settings_apply(struct pgsql_session *session, bool standby);

/* The same for wal_keep_size. A negative `mb` ends the override. */
bool pgsql_standby_settings_keep_wal(struct pgsql_session *session, int64_t mb);

/* For a standby whose replay is paused: whether its primary has higher limits. Resuming the
 * replay would then shut the server down. */
bool pgsql_standby_settings_are_outgrown(const struct pgsql_session *session);

/* Whether a standby's start would raise the limit `name` to `value` or more. Sends no query. */
bool pgsql_standby_settings_need(const struct pgsql_paths *paths,
                                 const char *name, long value);

#endif
