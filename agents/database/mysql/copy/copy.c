#include "agents/database/mysql/copy/copy.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/copy/copy_job.h"
#include "agents/database/mysql/copy/backup.h"
#include "agents/database/mysql/copy/copy_input.h"
#include "agents/database/mysql/copy/disk_space.h"
#include "agents/database/mysql/copy/kept_writes.h"
#include "agents/database/mysql/copy/myisam.h"
#include "agents/database/mysql/replication/skipped.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/rules/phrases.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/durable.h"

enum { COMMAND_BYTES = 2048, PORT_MS = 2000, MEGABYTE = 1 << 20 };

static const char COPIED[] = "hotwarm.copied", RATE[] = "hotwarm.rate";

#define ARGUMENTS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Runs hotwarm-mariadb-copy as the server's user. */
static int run_script(const struct ocf *ocf, const char *verb,
                      const char *const *arguments)
{
    char command[COMMAND_BYTES];
    size_t len = (size_t)snprintf(command, sizeof command, "'%s' %s",
                                  paths_libexec("hotwarm-mariadb-copy"), verb);

    for (; *arguments != NULL; arguments++) {
        if (strchr(*arguments, '\'') != NULL)
            return OCF_FAIL(
                ocf, OCF_ERR_ARGS,
                "cannot copy the data: remove the single quote from %s",
                *arguments);
        len += (size_t)snprintf(command + len, sizeof command - len, " '%s'",
                                *arguments);
        if (len >= sizeof command)
            return OCF_FAIL(ocf, OCF_ERR_ARGS,
                            "cannot copy the data: a path is too long");
    }
    return program_run(ocf, command);
}

int mysql_copy_swap(const struct ocf *ocf)
{
    return run_script(ocf, "swap", ARGUMENTS(mysql_paths_datadir(ocf)));
}

int mysql_copy_clean_up(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_COPY_DIRECTORY)
               ? run_script(ocf, "tidy", ARGUMENTS(mysql_paths_datadir(ocf)))
               : OCF_SUCCESS;
}

int mysql_copy_set_aside(const struct ocf *ocf)
{
    char datadir[MYSQL_PATH_BYTES];
    struct argv argv = {0};
    int code = mysql_paths_choose_datadir(ocf, datadir);

    if (code != OCF_SUCCESS)
        return code;
    if (strcmp(datadir, mysql_paths_datadir(ocf)) != 0)
        return OCF_FAIL(
            ocf, OCF_ERR_GENERIC,
            "the data stay in place: no start has been tried in %.60s",
            datadir);
    if (mysql_copy_input_stopped(ocf) != 0)
        return OCF_ERR_GENERIC;
    argv_add(&argv, "%s", paths_libexec("hotwarm-mariadb-copy"));
    argv_add(&argv, "set_aside");
    argv_add(&argv, "%s", datadir);
    code = launch_run_as(ocf, argv.words, mysql_user_id(ocf));
    argv_free(&argv);
    if (code == OCF_SUCCESS)
        ocf_log(ocf, LOG_NOTICE, "the old data are kept in %s/%s", datadir,
                MYSQL_COPY_KEPT);
    return code;
}

/* --- receiving --- */

/* The context of a struct copy_job. */
struct receiver {
    struct mysql_session *session;
    const char *donor;
    const struct smallfile_dir *dir; /* the script's */
};

/* The script keeps the file `lock` locked while it receives. */
static bool is_running(void *context)
{
    const struct smallfile_dir *dir = ((struct receiver *)context)->dir;
    const int fd = mysql_paths_open(dir, "lock", O_RDONLY | O_NOFOLLOW);
    bool locked;

    /* A copy that an earlier version of the agent started has no such file. */
    if (fd < 0)
        return smallfile_exists(dir, "key");
    locked = flock(fd, LOCK_SH | LOCK_NB) != 0;
    close(fd);
    return locked;
}

/* Bytes per second; 0: no limit. */
static int64_t rate(const struct ocf *ocf)
{
    int64_t bytes = ocf_number(ocf, MYSQL_COPY_RATE);

    return bytes > 0 && bytes < MEGABYTE ? MEGABYTE : bytes;
}

/*
 * Whether writes may have bypassed the binary log, with no barrier (logging.h)
 * to stop a backup that lacks them. A relay writes no barrier: its new base
 * only marks its standbys as diverged.
 */
static bool may_be_unlogged(const struct database *database, const char *donor)
{
    struct record record;

    if (!mysql_group_read(database, &record) || record.unlogged)
        return true;
    const struct record_node *own = record_get(&record, database->self);

    return site_is_standby(&record) && strcmp(donor, SITE_NODE) != 0 &&
           own != NULL && own->diverged;
}

/*
 * Returns copy_command, or NULL if the donor has to send this copy. After the
 * command has failed, the next attempt copies from the donor.
 */
static const char *choose_command(const struct mysql_session *session,
                                  const char *donor,
                                  const struct smallfile_dir *dir)
{
    const struct ocf *ocf = session->ocf;
    const char *command = ocf_text(ocf, MYSQL_COPY_COMMAND);

    if (*command == '\0' ||
        (smallfile_exists(dir, "command") && smallfile_exists(dir, "failed") &&
         !smallfile_exists(dir, "needs")))
        return NULL;
    if (may_be_unlogged(session->database, donor)) {
        ocf_log(ocf, LOG_NOTICE,
                "the backup of copy_command may have other rows than its GTIDs "
                "say, so another node sends the copy");
        return NULL;
    }
    if (!mysql_backup_is_stuck(ocf, session->conn))
        return command;
    ocf_log(ocf, LOG_WARNING,
            "replication has not continued from the backup of copy_command, so "
            "another node sends the copy. Take a newer backup");
    return NULL;
}

static int start_mariadb(const struct mysql_session *session, const char *donor,
                         const struct smallfile_dir *dir)
{
    const struct ocf *ocf = session->ocf;
    const bool kept = mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_COPY_KEPT);
    const bool stuck = kept && mysql_backup_is_stuck(ocf, session->conn);
    const bool unused = kept && mysql_backup_is_unused(ocf, session->conn);
    /*
     * Only a restored backup that was never used may be deleted. An unused copy
     * from a donor stays, because it may be all that is left of that donor's
     * writes.
     */
    const bool disposable = stuck && unused;

    return mysql_paths_write(ocf, MYSQL_IN_DATA, "hotwarm.disposable",
                             disposable ? "" : NULL) != 0 ||
           mysql_paths_write(ocf, MYSQL_IN_DATA, "hotwarm.keep-both",
                             stuck != unused ? "" : NULL) != 0 ||
           mysql_paths_write(ocf, MYSQL_IN_DATA, "hotwarm.command",
                             choose_command(session, donor, dir)) != 0 ||
           run_script(ocf, "receive",
                      ARGUMENTS(mysql_paths_datadir(ocf),
                                ocf_text(ocf, MYSQL_COPY_PORT),
                                mysql_config_binary(ocf))) != OCF_SUCCESS;
}

static int start(void *context)
{
    const struct receiver *receiver = context;
    struct mysql_session *session = receiver->session;
    const struct ocf *ocf = session->ocf;

    if (smallfile_exists(receiver->dir, "key") &&
        !smallfile_exists(receiver->dir, "failed")) {
        ocf_log(ocf, LOG_WARNING, "the copy was killed, and starts again");
        database_trouble(session->database, PHRASES_LAST_COPY "was killed");
    }
    if (mysql_copy_input_layout(ocf, session->conn) != 0)
        return 1;
    if (mysql_conn_is_mariadb(session->conn))
        return start_mariadb(session, receiver->donor, receiver->dir);
    return mysql_copy_input_clone(session, receiver->donor,
                                  rate(ocf) / MEGABYTE) != 0 ||
           run_script(ocf, "clone",
                      ARGUMENTS(mysql_paths_datadir(ocf),
                                mysql_config_binary(ocf))) != OCF_SUCCESS;
}

static int swap(void *context)
{
    const struct receiver *receiver = context;
    const struct ocf *ocf = receiver->session->ocf;
    const bool disposable = smallfile_exists(receiver->dir, "disposable");

    if (mysql_copy_swap(ocf) != OCF_SUCCESS)
        return 1;
    ocf_log(ocf, LOG_NOTICE, "%s are kept in %s/%s",
            disposable
                ? "the restored backup is deleted; the data that it replaced"
                : "the replaced data",
            mysql_paths_datadir(ocf), MYSQL_COPY_KEPT);
    return 0;
}

static uint64_t received_mb(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES];
    char *const paths[] = {path, NULL};
    uint64_t bytes = 0;
    struct as_user user;
    FTS *walk = NULL;

    mysql_paths_file(ocf, MYSQL_IN_DATA, MYSQL_COPY_DIRECTORY "/new", path);
    if (mysql_user_begin(ocf, &user) == 0)
        walk = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (walk != NULL) {
        for (const FTSENT *entry; (entry = fts_read(walk)) != NULL;) {
            if (entry->fts_info == FTS_F)
                bytes += (uint64_t)entry->fts_statp->st_size;
        }
        fts_close(walk);
    }
    as_user_end(&user);
    return bytes / MEGABYTE;
}

static void report_progress(const struct mysql_session *session,
                            const struct smallfile_dir *dir)
{
    const uint64_t done = received_mb(session->ocf);
    char progress[96], size[32], cause[DRIVER_TROUBLE_BYTES];
    const char *by = smallfile_exists(dir, "command") ? " by copy_command" : "";
    uint64_t total;

    smallfile_read_line(dir, "size", size, sizeof size);
    total = strtoull(size, NULL, 10);
    if (smallfile_exists(dir, "preparing"))
        snprintf(progress, sizeof progress, "preparing the copy");
    else if (done == 0 && smallfile_exists(dir, "queued"))
        snprintf(progress, sizeof progress,
                 "waiting until the donor has sent another copy");
    else if (!smallfile_exists(dir, "note"))
        snprintf(progress, sizeof progress,
                 "waiting for the donor to connect to port %s",
                 ocf_text(session->ocf, MYSQL_COPY_PORT));
    else if (total > done)
        snprintf(progress, sizeof progress,
                 "copied %" PRIu64 " of %" PRIu64 " MB%s (%" PRIu64 "%%)", done,
                 total, by, done * 100 / total);
    else
        snprintf(progress, sizeof progress, "copied %" PRIu64 " MB%s", done,
                 by);
    if (smallfile_read_line(dir, "previous", cause, sizeof cause) &&
        (done == 0 || strstr(cause, MYSQL_SERVER_FULL) == NULL))
        database_trouble(session->database,
                         "%s; " PHRASES_LAST_COPY "failed: %s", progress,
                         cause);
    else if (session->database->trouble[0] == '\0')
        database_trouble(session->database, "%s", progress);
}

/* Returns ENOSPC, or fails with a reason. */
static int delete_data(const struct ocf *ocf, const char *keep)
{
    ocf_log(ocf, LOG_NOTICE,
            "copy_in_place: deleting the data to make room for the copy. %s",
            *keep != '\0' ? "The binary logs with writes that the donor lacks "
                            "are kept as hotwarm-kept-*"
                          : "The donor has all of their writes");
    if (program_end(ocf) != OCF_SUCCESS ||
        run_script(ocf, "vacate", ARGUMENTS(mysql_paths_datadir(ocf), keep)) !=
            OCF_SUCCESS)
        return 1;
    return ENOSPC;
}

/* Applies the parameters to a copy of MariaDB. Returns 0 if it can go on, or else as
 * mysql_copy_receive. */
static int steer(const struct mysql_session *session, const char *source,
                 const struct smallfile_dir *dir)
{
    const struct ocf *ocf = session->ocf;
    char keep[MYSQL_PATH_BYTES], before[32], now[32];
    const int rc = mysql_disk_space_check(session, source, dir, keep);

    if (rc != 0)
        return rc == MYSQL_DISK_SPACE_DELETE ? delete_data(ocf, keep) : rc;
    /*
     * The administrator can end a command that hangs by removing the parameter
     * copy_command.
     */
    if (smallfile_exists(dir, "command") &&
        *ocf_text(ocf, MYSQL_COPY_COMMAND) == '\0' &&
        mysql_copy_clean_up(ocf) != OCF_SUCCESS)
        return 1;
    /* A running copy reads its rate once a second. */
    snprintf(now, sizeof now, "%" PRId64, rate(ocf));
    mysql_paths_read(ocf, MYSQL_IN_DATA, RATE, before, sizeof before);
    return strcmp(before, now) != 0 &&
           mysql_paths_write(ocf, MYSQL_IN_DATA, RATE, now) != 0;
}

/*
 * The other site cannot read the record, so the ticket goes there through the
 * link. The request is repeated until the donor's offer has arrived. A standby
 * there is asked first, to spare the primary.
 */
static void pass_ticket(const struct database *database,
                        const struct smallfile_dir *dir,
                        char ticket[RECORD_TICKET_BYTES])
{
    char question[sizeof LINK_ASK_COPY + RECORD_TICKET_BYTES],
        donor[RECORD_NAME_BYTES], why[LINK_WHY_BYTES];

    snprintf(question, sizeof question, LINK_ASK_COPY "%s", ticket);
    if (ticket[0] != '\0' && !smallfile_exists(dir, "offer") &&
        (smallfile_exists(dir, "previous") ||
         link_ask_follower(database->ocf, question, donor, sizeof donor,
                           budget_end_ms(database, BUDGET_QUICK), why) != 0) &&
        link_ask(database->ocf, question, donor, sizeof donor,
                 budget_end_ms(database, BUDGET_QUICK), why) != 0)
        database_trouble(database, "cannot ask for the copy: %s", why);
    ticket[0] = '\0';
}

int mysql_copy_receive(struct mysql_session *session, const char *donor,
                       char ticket[RECORD_TICKET_BYTES])
{
    char path[MYSQL_PATH_BYTES] = "", text[DRIVER_TROUBLE_BYTES], port[16];
    const struct copy_job job = {
        .dir = mysql_user_dir(session->ocf, path),
        .context = &(struct receiver){session, donor, &job.dir},
        .is_running = is_running,
        .start = start,
        .swap = swap};
    uint64_t until;
    int rc = 0;

    mysql_paths_file(session->ocf, MYSQL_IN_DATA, MYSQL_COPY_DIRECTORY, path);
    if (!smallfile_exists(&job.dir, "done") && !is_running(job.context))
        rc = mysql_kept_writes_save(session, donor);
    if (rc == 0 && mysql_conn_is_mariadb(session->conn))
        rc = steer(session, donor, &job.dir);
    if (rc != 0)
        return rc;
    rc = copy_job_advance(session->database, &job);
    if (rc != EINPROGRESS)
        return rc;
    report_progress(session, &job.dir);
    until = ocf_now_ms() + PORT_MS;
    if (!mysql_conn_is_mariadb(session->conn))
        return rc;
    while (!smallfile_read_line(&job.dir, "port", port, sizeof port) &&
           ocf_now_ms() < until)
        poll(NULL, 0, 10);
    if (port[0] != '\0' &&
        smallfile_read_line(&job.dir, "key", text, sizeof text))
        snprintf(ticket, RECORD_TICKET_BYTES, "%s:%.40s", port, text);
    if (strcmp(donor, SITE_NODE) == 0)
        pass_ticket(session->database, &job.dir, ticket);
    return rc;
}

/* --- continuing from the new data --- */

/* Finds the newest write in the copy. mariabackup's GTID can be a few writes too old, and
 * those would be applied twice. That happens if the donor is a standby: then gtid_slave_pos is
 * exact. It also happens if the donor is a primary that has not written in its term: then
 * `note`, its GTID state when the copy began, is exact. */
static bool find_newest(const struct smallfile_dir *data,
                        struct mysql_conn *conn, const char *note,
                        struct position *position)
{
    char text[MYSQL_PATH_BYTES], gtid[MYSQL_GTID_BYTES];
    struct position applied, before;

    /* The GTID is the third field, if any. The file's name depends on the version. */
    if (!smallfile_read_line(data, "mariadb_backup_binlog_info", text,
                             sizeof text) &&
        !smallfile_read_line(data, "xtrabackup_binlog_info", text, sizeof text))
        return false;
    if (sscanf(text, "%*s %*s %511s", gtid) != 1)
        gtid[0] = '\0';
    return mysql_position_parse("", note, &before) &&
           mysql_position_parse(gtid, "", position) &&
           mysql_conn_exec(conn, "SELECT @@gtid_slave_pos AS applied") &&
           mysql_position_parse(mysql_conn_text(conn, "applied"), "",
                                &applied) &&
           mysql_position_merge(position, &applied) &&
           mysql_position_merge(position, &before);
}

bool mysql_copy_is_new(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_COPY_NOTE);
}

bool mysql_copy_is_complete(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, COPIED);
}

int mysql_copy_forget(const struct ocf *ocf)
{
    return mysql_copy_is_complete(ocf) &&
           mysql_paths_remove(ocf, MYSQL_IN_DATA, COPIED) != 0;
}

static int set_gtid_state(const struct ocf *ocf, struct mysql_conn *conn)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);
    char gtid[MYSQL_GTID_BYTES], note[POSITION_TEXT_BYTES],
        state[POSITION_TEXT_BYTES];
    struct position position;
    struct as_user user;
    int error;

    smallfile_read_line(&data, MYSQL_COPY_NOTE, note, sizeof note);
    if (!find_newest(&data, conn, note, &position))
        return OCF_FAIL(ocf, 1,
                        "cannot determine the GTID position of the copy "
                        "(donor's state: %s)",
                        note);
    mysql_position_newest(&position, gtid);
    mysql_position_state(&position, state);
    if (!mysql_conn_exec(conn, "RESET MASTER") ||
        !mysql_conn_exec(conn, "SET GLOBAL gtid_binlog_state='%s'", state) ||
        !mysql_conn_exec(conn, "SET GLOBAL gtid_slave_pos='%s'", gtid) ||
        !mysql_conn_exec(conn, "FLUSH LOCAL ENGINE LOGS"))
        return OCF_FAIL(ocf, 1,
                        "cannot set the GTID state of the copy to %s: %s",
                        state, mysql_conn_error(conn));
    if (mysql_backup_note_restore(ocf, gtid) != 0)
        return 1;
    error = mysql_user_begin(ocf, &user);
    if (error == 0)
        error = durable_flush(data.path);
    as_user_end(&user);
    if (error != 0)
        ocf_reason(ocf, "cannot flush %s: %s", data.path, strerror(error));
    return error;
}

/*
 * Only MariaDB needs its GTIDs set. MySQL keeps them in a table, which the copy
 * includes.
 */
int mysql_copy_continue(const struct database *database,
                        struct mysql_conn *conn)
{
    const struct ocf *ocf = database->ocf;
    const int rc = mysql_conn_is_mariadb(conn)
                       ? set_gtid_state(ocf, conn)
                       : mysql_myisam_check_clone(ocf, conn);

    return rc != 0 || mysql_skipped_rebase(ocf) != 0 ||
           mysql_paths_write(ocf, MYSQL_IN_DATA, COPIED, "") != 0 ||
           mysql_paths_remove(ocf, MYSQL_IN_DATA, MYSQL_COPY_NOTE) != 0;
}

/* --- sending --- */

/* Whether this server is the primary, or receives its writes. */
static bool primary_runs(struct mysql_conn *conn)
{
    return (mysql_dialect_state(conn) &&
            mysql_conn_number(conn, "is_read_only") == 0) ||
           (mysql_source_query(conn) && mysql_source_runs(conn, "IO"));
}

int mysql_copy_send(const struct database *database, struct mysql_conn *conn,
                    const char *node, const char *ticket)
{
    const struct ocf *ocf = database->ocf;
    const bool far = strcmp(node, SITE_NODE) == 0;
    const char *key_name = far ? "site.key" : "copy.key";
    const char *key = strchr(ticket, ':');
    char port[16], state[POSITION_TEXT_BYTES], login[MYSQL_PATH_BYTES],
        key_file[MYSQL_PATH_BYTES];
    struct position position;

    if (key == NULL || mysql_paths_share(ocf, key_name, key + 1) != 0 ||
        !mysql_conn_exec(conn, "SELECT @@gtid_binlog_state AS s") ||
        !mysql_position_parse("", mysql_conn_text(conn, "s"), &position))
        return 1;
    snprintf(
        port, sizeof port, "%u",
        database_port(database, node, (unsigned)strtoul(ticket, NULL, 10)));
    /*
     * The state is rebuilt from the position, because the server's own list
     * grows with each term, and may not fit.
     */
    mysql_position_state(&position, state);
    mysql_paths_file(ocf, MYSQL_IN_RUN, MYSQL_LOGIN_OPTIONS, login);
    mysql_paths_file(ocf, MYSQL_IN_RUN, key_name, key_file);
    return run_script(
               ocf, "send",
               ARGUMENTS(ocf_text(ocf, MYSQL_SOCKET),
                         far ? LINK_TO_COPY : database_address(database, node),
                         port, key_file, state, login, mysql_accepted_file(ocf),
                         mysql_paths_datadir(ocf),
                         primary_runs(conn) ? "1" : "0", far ? "far" : NULL)) !=
           OCF_SUCCESS;
}
