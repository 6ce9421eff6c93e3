/* config: PostgreSQL's part of last_good.h, which keeps a server working while its files have an error.
 *
 * WHAT
 *   After a syntax error or an unknown name, PostgreSQL ignores a whole reload, and with it the
 *   agent's settings. So monitors save the settings that the server has accepted. The server reads
 *   a generated file, whose `include` names either the administrator's file or these settings:
 *
 *      administrator's --(an error, and the agent must reload or start)--> accepted
 *                      <--(a monitor, once all processes have read them)--
 *
 *   It goes back even if the error remains, so that a reload by hand behaves as usual.
 *   hotwarm-postgresql-config does the same for a start, also with pg_hba.conf and the TLS files.
 *
 *   postgresql.auto.conf cannot be bypassed. A line with an error is replaced by the accepted
 *   value, and the file as it was is added to postgresql.auto.conf.rejected.
 *
 * INVARIANTS (tests/ocf/run-pgsql-config)
 *   No other file of the administrator's is changed, and the agent's settings are never reverted.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_CONFIG_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_CONFIG_H

#include "agents/database/pgsql/server/conn.h"
#include "agents/database/report/inspection.h"

/*
 * Call it before a reload. If the files have an error, it points the server to
 * the accepted settings. False: the server would still ignore a reload.
 */
bool pgsql_config_prepare_reload(const struct pgsql_paths *paths,
                                 struct pgsql_conn *conn);

/* For a monitor: ends a fallback. True: the files are valid again, and the server must reload. */
bool pgsql_config_resume(const struct pgsql_paths *paths,
                         struct pgsql_conn *conn);

/* Changes with each configuration file, and with `seed`. */
uint64_t pgsql_config_stamp(const struct pgsql_paths *paths, uint64_t seed);

/* Checks the settings for PRECONDITION_CONFIGURATION, and saves them if they are valid. `conn` may be
 * NULL. False: there was no result by `until_ms`. */
bool pgsql_config_inspect(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn, uint64_t until_ms,
                          struct inspection *inspection);

#endif
