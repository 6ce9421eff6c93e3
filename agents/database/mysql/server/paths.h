/* paths: the server's executable, configuration and directories.
 *
 * WHAT
 *   The data directory is the parameter `datadir`, else the one in the server's
 *   configuration, else /var/lib/mysql. Each start records its choice in the resource's run
 *   directory, so a later change of the configuration does not affect the running server.
 *   Files in the data directory are read and written as the server's user (user.h).
 *
 * NAMES
 *   A writer is a module, or a `command` of hotwarm-mariadb-copy. NAME.new is NAME while it is
 *   being written. A copy replaces all of these, which are DATADIR/hotwarm.NAME:
 *
 *   name             writer          content; how long it exists
 *   fresh            `initialize`    new system tables; until the server has answered
 *   joined           adoption        it has been in a cluster, "blank" or with "data"; always
 *   unlogged         start           its binary log once skipped databases; always
 *   gap              logging         since when its log cannot reproduce its rows; until its log bars older data
 *   replica          former_replica  the claim, NODE GTID OFFSET FILE; until it is settled
 *   source           adoption        the position of a MySQL server that joined without a source; always
 *   host.ADDRESS     hosts           what that name last resolved to; always
 *   following        crash_marker    the boot id; while it replicates, or may have lost writes
 *   closed           errant          the baseline; until a promotion, or until MariaDB replicates
 *   filtered         errant          what has skipped writes; until a promotion
 *   gtids            log_reset       all GTIDs; while the binary log is being reset
 *   before-reset.*   log_reset       the logs from before, in their directory; until the next reset
 *   skipped          skipped         the first gap in its GTIDs; always
 *   myisam           myisam          a table that was open in a crash; until a promotion
 *   emptied          myisam          a table whose rows CLONE has left out; always
 *   index            tail            the path of MariaDB's log index; until it replicates again
 *   prepared         tail            MySQL's note; while each commit waits for a standby
 *   tail-GTID        tail            writes that were cut off; always
 *   purged           import          digest of gtid_purged, line end, GTIDs in no log; always
 *   executed         import          UUID, digest (gtid_set.h), line end, all GTIDs; always
 *   layout           copy_input      lines of VARIABLE VALUE; until the script takes it over; always in unique data
 *   options          copy_input      the configuration of the server that clones; until `clone`
 *   statements       copy_input      what that server runs; until `clone`
 *   command          copy            copy_command, which supplies the data; until `receive`
 *   disposable       copy            the data are a mere backup, and are not kept; until `receive`
 *   keep-both        copy            they are kept besides those kept before; until `receive`
 *   unique           kept_writes     only they have some writes, and are kept under this name; always
 *   rate             copy            a copy's bytes per second; always
 *   note             `swap`          the donor's gtid_binlog_state; until mysql_copy_continue
 *   copied           copy            that has succeeded; until mysql_copy_forget
 *   unused           backup          the GTID of a copy; until it is used
 *   restored         `receive`       the data are from copy_command (backup adds the GTID); always
 *   plain            handback        the GTID domain and the names of the logs; until they are configured
 *   refused          backup          replication could not continue such data; always
 *
 *   A copy leaves these two:
 *   options-accepted accepted        the last option files that worked; always
 *   expires          logging         the binary logs have the default expiry; always
 *
 *   In the data directory, or in another one with files of the server:
 *   .hotwarm-copy    `receive`, ...  new data, and the script's own files; until `swap`, `tidy`
 *   .hotwarm-new     `swap`          new files for that directory; during `swap`
 *   .hotwarm-kept    `swap`          the replaced data; until the next copy, or for good (kept_writes.h)
 *   .hotwarm-restore repository      restored backups (hotwarm-backup-restore); until hotwarm backup discard
 *   .hotwarm-spool-* `send`          the end of a backup, or of a copy to the other site; unlinked at once
 *   hotwarm-kept-*   `vacate`        binary logs with writes that the donor lacked; always
 *                    kept_writes     the same at a standby site, and a note on them; always
 *
 *   In the run directory, at most until the next boot:
 *   datadir          start           the data directory; renewed by a start
 *   starting         start           a start is pending; until the server is set up
 *   tail-cut         start           that start cuts the tail; renewed by a start
 *   tail-needed      start           it may cut the tail later; until that is decided
 *   blank            start           the server runs without networking; renewed by a start
 *   shutdown.sql     start           ends a server that only rolls back
 *   log-size         error_log       where the error log ended; renewed by a start
 *   login.cnf        login           the agent's account, also for mariabackup
 *   init.sql, port   login           the --init-file; the reserved port; renewed by a start
 *   pooled           login           the server has a thread pool; renewed by a start
 *   listeners        listeners       the server's other ports; renewed by a start
 *   logs             pulse           a path in each directory with a log; renewed by a start
 *   replicas         pulse           the ports of their connections; renewed by the primary's monitor
 *   accounts         account         what the accounts were last created from
 *   hotwarm.host.*   hosts           as above; hosts.tried has when names were last resolved
 *   events-paused    events          the agent keeps the scheduler off; until a promotion or start
 *   followed         errant          MySQL's UUID and GTIDs when it last began to follow
 *   retired          errant          MySQL's highest own GTID that was dropped; for that UUID
 *   logged           logging         a MariaDB primary's last position; for its term
 *   logged-since     logging         a first log that is newer than this is a reset; likewise
 *   binlog-*         logging         see logging.h; renewed by a start
 *   options-tried    accepted        the option files that the server was started with
 *   options-verdict  accepted        what is wrong with the present ones, or ""
 *   accepted.cnf     accepted        what the server was started with instead; trial.cnf is being judged
 *   bookmark         skipped         where a MariaDB standby's log last ended; until it follows again
 *   refusal          upkeep          the error that has ended replication; until that works again
 *   side             site            which of two sites this is
 *   connecting       site            the agent has set the source; until that accepts this server
 *   reached          site_lag        when the relay last had all that the other site had reported
 *   rotated          site            the newest binary log when its limits were last checked
 *   copy.key         copy            the key of the last copy that this node sent; site.key likewise
 *   log_bin_trust_function_creators  overrides  the agent has turned it on; until a promotion or start
 *
 *   In the server, it has accounts (account.h, login.h, lockout.h), marks in GTIDs (gtid_set.h),
 *   and the tables mysql.hotwarm_events (events.h), mysql.hotwarm_id_* (backup.h) and
 *   mysql.hotwarm_needs_copy_* (logging.h).
 *
 * INVARIANTS (tests/ocf/run-mysql-adoption)
 *   If the data directory is ambiguous, the server is not started.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PATHS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PATHS_H

#include "agents/common/argv.h"
#include "agents/database/runtime/smallfile.h"
#include "lib/ocf.h"

enum { MYSQL_PATH_BYTES = 512 };

#define MYSQL_JOINED "hotwarm.joined"
#define MYSQL_UNLOGGED "hotwarm.unlogged"
#define MYSQL_UNIQUE "hotwarm.unique"
#define MYSQL_PURGED "hotwarm.purged"
#define MYSQL_COPY_NOTE "hotwarm.note"
#define MYSQL_REFUSAL "refusal"

/* Whether the configuration or additional_parameters set the option, and its last value.
 * `option` is an extended regular expression, in which an underscore also matches a dash. */
bool mysql_paths_option(const struct ocf *ocf, const char *option,
                        char value[MYSQL_PATH_BYTES]);

/* The data directory that a start would use now. Reports no errors. False if a server in there may
 * be somebody else's: no parameter names it, and the server's user cannot write to it. While the
 * option files cannot be read, it is that of the last start since boot, or else unknown. */
bool mysql_paths_find_datadir(const struct ocf *ocf,
                              char path[MYSQL_PATH_BYTES]);

/* The same, with checks. Returns an enum ocf_exit, with a reason on failure. */
int mysql_paths_choose_datadir(const struct ocf *ocf,
                               char path[MYSQL_PATH_BYTES]);

/* The data directory of the server that was started last. Valid until the next call. */
const char *mysql_paths_datadir(const struct ocf *ocf);
struct smallfile_dir mysql_paths_data(const struct ocf *ocf);

/* open(2) as the directory's user, which never blocks. `name` may be absolute. */
int mysql_paths_open(const struct smallfile_dir *dir, const char *name,
                     int flags);

/* The agent's own files are in the data directory or in the run directory. */
enum mysql_directory { MYSQL_IN_DATA, MYSQL_IN_RUN };

void mysql_paths_file(const struct ocf *ocf, enum mysql_directory where,
                      const char *name, char path[MYSQL_PATH_BYTES]);
bool mysql_paths_has(const struct ocf *ocf, enum mysql_directory where,
                     const char *name);

/* Returns false and "" if there is no such file. Does not follow symbolic links. */
bool mysql_paths_read(const struct ocf *ocf, enum mysql_directory where,
                      const char *name, char *text, size_t size);

/* Whether MariaDB's tables may be those of an earlier series, such as "MariaDB 11.5". A full copy
 * lacks the note that tells. */
bool mysql_paths_has_tables_before(const struct ocf *ocf, const char *series);

/* Both are durable, and return 0 or fail with a reason. A NULL `text` removes the file. */
int mysql_paths_write(const struct ocf *ocf, enum mysql_directory where,
                      const char *name, const char *text);
int mysql_paths_remove(const struct ocf *ocf, enum mysql_directory where,
                       const char *name);

/* Writes a file in the run directory that the server's user can read. */
int mysql_paths_share(const struct ocf *ocf, const char *name,
                      const char *text);

#endif
