/* start: prepares the data directory and starts the server, always as a standby.
 *
 * WHAT
 *   The administrator's configuration applies, except for the options on the command line.
 *   The server starts without primary_conninfo. It never starts as a primary, whose first
 *   commits would not wait for a standby.
 *
 *      pgsql_start_server ... program_end --> pgsql_start_standby ... program_stop
 *
 *   Functions that return int return an enum ocf_exit, with a reason.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_START_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_START_H

#include <limits.h>

#include "agents/database/driver.h"
#include "agents/database/pgsql/server/paths.h"

/* A value of synchronous_standby_names that makes every commit wait. */
#define PGSQL_START_NO_NAME "\"nobody yet\""
#define PGSQL_START_NOBODY "ANY 1 (" PGSQL_START_NO_NAME ")"

/* Starts hotwarm-program and the server. _standby starts the server again after program_end. */
int pgsql_start_server(const struct database *database,
                       const struct pgsql_paths *paths);
int pgsql_start_standby(const struct pgsql_paths *paths);

/* The file that gets the server's stderr; "" if there is none. */
void pgsql_start_find_log(const struct ocf *ocf,
                          const struct pgsql_paths *paths, char path[PATH_MAX]);

/* Restarts a crashed primary after aborting its transactions in single-user mode. */
int pgsql_start_recover(const struct pgsql_paths *paths);

/* Whether the server has been promoted since the agent started it. */
bool pgsql_start_is_primary(const struct pgsql_paths *paths);

/* Whether it was a primary before this start, and has not followed another node since. */
bool pgsql_start_was_primary(const struct pgsql_paths *paths);

/* Before a promotion: records that this node may write on the next timeline. */
int pgsql_start_mark_primary(const struct pgsql_paths *paths, bool archives);

/* On a primary: archives in the background what its predecessors have left unarchived. */
void pgsql_start_complete_archive(const struct pgsql_paths *paths);

/* Before it follows another node: records that, drops the saved unlogged tables, and may start
 * to archive the WAL that it left unarchived as a primary. */
void pgsql_start_mark_standby(const struct pgsql_paths *paths, bool archives);

/* A start as a standby empties unlogged tables, so those of a primary that was shut down
 * cleanly are saved. */
bool pgsql_start_has_unlogged(const struct pgsql_paths *paths);

/* Promotes the stopped server, and starts it with the saved tables and with the
 * configured limits (standby_settings.h). It admits clients after the next pgsql_hba_refresh. */
int pgsql_start_as_primary(const struct pgsql_paths *paths);

/* Refuses the settings that would fail a takeover, while their server may still run. */
int pgsql_start_rehearse(const struct pgsql_paths *paths);

/* The file that shows an administrator's unfinished recovery, or NULL. The agent neither
 * starts nor stops a server on such data. */
const char *pgsql_start_recovery_file(const struct pgsql_paths *paths);

/* In the run directory. hotwarm-program keeps its first command line, so `hotwarm-postgresql run`
 * becomes the one in this file, unless that is empty. */
#define PGSQL_START_COMMAND "server.command"

#endif
