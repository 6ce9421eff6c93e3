/* accepted: MariaDB's and MySQL's part of last_good.h, the last option files that worked.
 *
 * WHAT
 *   The fingerprint covers the server's program too. The files are kept as one file, once the server
 *   has started with them. A start also uses that in place of files with which the server has just failed.
 *
 *   A setting that breaks replication, such as binlog_do_db, makes the files invalid.
 *
 * INVARIANTS (tests/ocf/run-mysql-option-files)
 *   The administrator's files are never written.
 *   The kept file serves only the same resource, `config` and data directory.
 *   A verdict names an option, but never its value.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ACCEPTED_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_ACCEPTED_H

#include "agents/database/mysql/session.h"
#include "lib/buf.h"

/* Checks PRECONDITION_CONFIGURATION. False: there is no result. */
bool mysql_accepted_inspect(const struct mysql_session *session,
                            struct inspection *inspection);

/* Writes all options that a start would have with another main file, as the file `name` in the run
 * directory. A server without data can try that. */
bool mysql_accepted_write_rehearsal(const struct mysql_session *session,
                                    const char *main_file, const char *name);

/* Whether the server runs with the kept file. `why` gets the server's error, which may quote a value. */
bool mysql_accepted_is_in_use(const struct ocf *ocf, struct buf *why);

/* Before a takeover: false, with a reason, if the server would not start with its files. Without a
 * connection, the session cannot tell which plugins are installed. */
bool mysql_accepted_try(const struct mysql_session *session);

/* Before a start: decides which files it uses (mysql_config_use). `failed`: the previous start did
 * not finish. */
void mysql_accepted_choose(const struct ocf *ocf, bool failed);

/* After the server has ended during its start: whether the next ones may use the kept file. */
bool mysql_accepted_can_help(const struct ocf *ocf);

/* Before each launch of the server: selects the files of its start again. */
void mysql_accepted_launch(const struct ocf *ocf);

/* False: the files of its start have become invalid, so it needs a whole new start. */
bool mysql_accepted_can_relaunch(const struct ocf *ocf);

/* The option file for a backup; "": the default ones. */
const char *mysql_accepted_file(const struct ocf *ocf);

#endif
