#include "agents/database/mysql/copy/kept_writes.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/report/kept.h"
#include "agents/database/runtime/durable.h"
#include "lib/buf.h"

enum {
    NOTE_BYTES = 4096,
    FIRST_EVENT = 4,
    PREFIX_BYTES = sizeof "hotwarm-kept-01234567"
};

/* A longer command would be cut off in the node's details. */
enum { COMMAND_BYTES = 320 };

/* In the note: only the replaced data have them. */
#define EXPIRED "expired"

static const char NOTE[] = "hotwarm-kept-note";

struct writes {
    struct position own;
    struct position shared; /* MariaDB: what the donor has of that */
    uint64_t count;
    const char *gtids; /* MySQL; quoted */
    struct argv files;
    size_t first; /* the file in which they begin */
};

/* --- which they are --- */

/* Within a domain, the numbers continue from one author to the next. */
static bool count_mariadb(const struct mysql_conn *conn, const char *theirs,
                          struct writes *writes)
{
    if (!mysql_position_share(mysql_conn_text(conn, "all_gtids"), theirs,
                              &writes->shared))
        return false;
    writes->count = mysql_position_writes(&writes->own) -
                    mysql_position_writes(&writes->shared);
    return true;
}

/* The agent's marks are no writes (gtid_set.h). */
static bool count_mysql(struct mysql_conn *conn, const char *theirs,
                        struct writes *writes)
{
    if (!mysql_conn_exec(
            conn,
            "SELECT TRIM(',' FROM "
            "REGEXP_REPLACE(GTID_SUBTRACT(%s, %s), "
            "'[[:space:]]|[0-9a-f]{8}-[0-9a-f]{4}-f[^,]*,?', '')) AS gtids",
            mysql_conn_quoted(conn, "all_gtids"),
            mysql_conn_quote(conn, theirs)))
        return false;
    writes->count = mysql_gtid_set_writes(mysql_conn_text(conn, "gtids"));
    writes->gtids = mysql_conn_quoted(conn, "gtids");
    return true;
}

/*
 * Finds the writes that the donor lacks. The donor's report may be older than
 * what this node has got from it, so the donor itself is asked, and only after
 * this server. Returns as a driver's functions do.
 */
static int compare(const struct mysql_session *session, const char *donor,
                   struct writes *writes)
{
    struct mysql_conn_failure failure;
    struct mysql_conn *remote;
    bool known;

    if (!mysql_dialect_state(session->conn) ||
        !mysql_dialect_position(session->conn, &writes->own))
        return database_trouble(session->database,
                                "cannot query the server: %s",
                                mysql_conn_error(session->conn));
    remote = mysql_account_await_donor(session->database,
                                       !mysql_conn_is_mariadb(session->conn),
                                       donor, &failure);
    known = remote != NULL && mysql_dialect_state(remote);
    mysql_conn_set_deadline(session->conn, session->database->deadline_ms);
    if (remote == NULL)
        return database_trouble(session->database,
                                "cannot log in at %s, to compare the data: %s",
                                donor, failure.why);
    if (known && mysql_conn_is_mariadb(session->conn))
        known = count_mariadb(session->conn,
                              mysql_conn_text(remote, "all_gtids"), writes);
    else if (known)
        known = count_mysql(session->conn, mysql_conn_text(remote, "all_gtids"),
                            writes);
    mysql_conn_close(remote);
    return known ? 0
                 : database_trouble(session->database,
                                    "cannot compare the data with %s", donor);
}

int mysql_kept_writes_is_behind(void *context, const char *node,
                                const struct position *own,
                                const struct position *theirs)
{
    struct writes writes = {.count = 0};
    int rc = compare(context, node, &writes);

    (void)own, (void)theirs;
    return rc == 0 && writes.count > 0 ? ENODATA : rc;
}

/* Whether the files before `first` are known to have none of them. */
static bool begins_before(struct mysql_conn *conn, const struct writes *writes)
{
    const char *path = writes->files.words[writes->first], *set;
    struct position start;

    if (mysql_conn_is_mariadb(conn))
        return mysql_log_files_start(conn, path, &start) &&
               mysql_position_precedes(&start, &writes->shared);
    set = mysql_log_files_start_set(conn, path);
    return set != NULL &&
           mysql_conn_count(conn,
                            "SELECT GTID_SUBSET(%s, "
                            "GTID_SUBTRACT(@@GLOBAL.gtid_executed, %s))",
                            writes->gtids, mysql_conn_quote(conn, set)) == 1;
}

/* --- keeping them --- */

/* 0, or errno. A name that exists is from an earlier attempt with the same data. */
static int link_files(const struct ocf *ocf, const struct writes *writes,
                      const char *prefix)
{
    char path[2 * MYSQL_PATH_BYTES];
    struct as_user user;
    int error = mysql_user_begin(ocf, &user);

    for (size_t i = writes->first; error == 0 && i < writes->files.count; i++) {
        snprintf(path, sizeof path, "%s%s", prefix,
                 basename(writes->files.words[i]));
        if (link(writes->files.words[i], path) != 0 && errno != EEXIST)
            error = errno;
    }
    snprintf(path, sizeof path, "%.*s", (int)(basename(prefix) - prefix),
             prefix);
    if (error == 0)
        error = durable_flush(path);
    as_user_end(&user);
    return error;
}

static size_t find_offset(const struct smallfile_dir *data,
                          const struct writes *writes)
{
    struct mysql_binlog log = {0};

    if (mysql_log_files_map(data, writes->files.words[writes->first],
                            MYSQL_BINLOG_HEADER_BYTES, &log)) {
        mysql_binlog_scan_mariadb(&log, &writes->shared);
        mysql_log_files_unmap(&log);
    }
    return log.tail > 0 ? log.tail : FIRST_EVENT;
}

/*
 * The length of the path of the directory that gets the second names. For logs
 * below the data directory, that is the data directory itself, because a copy
 * moves its subdirectories away.
 */
static int directory_length(const char *data, const char *file)
{
    size_t len = strlen(data);

    while (len > 0 && data[len - 1] == '/')
        len--;
    return strncmp(file, data, len) == 0 && file[len] == '/'
               ? (int)len
               : (int)(basename(file) - file) - 1;
}

/*
 * Whether keeping the binary logs is enough. Encrypted logs are not, because
 * only a server can read them. If the query fails, they count as encrypted.
 */
static bool logs_suffice(struct mysql_conn *conn, const struct writes *writes)
{
    return begins_before(conn, writes) &&
           mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES WHERE Variable_name IN "
                                 "('encrypt_binlog', 'binlog_encryption')") &&
           strcmp(mysql_conn_text(conn, "Value"), "ON") != 0;
}

/* Returns as link_files, and adds the rest of the note. */
static int keep_data(const struct smallfile_dir *data, struct buf *note)
{
    const time_t now = time(NULL);
    char name[64];
    struct tm utc;

    strftime(name, sizeof name, "/hotwarm-kept-%Y%m%dT%H%M%SZ",
             gmtime_r(&now, &utc));
    buf_printf(note, "'" EXPIRED "' %s/" MYSQL_COPY_KEPT "%s", data->path,
               name);
    return smallfile_write(data, MYSQL_UNIQUE, name);
}

/* The same. */
static int keep_logs(const struct mysql_session *session,
                     const struct writes *writes, struct buf *note)
{
    const struct smallfile_dir data = mysql_paths_data(session->ocf);
    const char *first = writes->files.words[writes->first];
    char text[POSITION_TEXT_BYTES], prefix[MYSQL_PATH_BYTES + 32];

    position_print(&writes->own, text);
    snprintf(
        prefix, sizeof prefix, "%.*s/hotwarm-kept-%08" PRIx32 "-",
        directory_length(data.path, first), first,
        (uint32_t)mysql_position_hash(MYSQL_POSITION_HASH, text, strlen(text)));
    if (writes->gtids == NULL)
        buf_printf(note, "'%zu' %s%s", find_offset(&data, writes), prefix,
                   basename(first));
    else
        buf_printf(note, "%s %s%s",
                   strlen(writes->gtids) + strlen(prefix) < COMMAND_BYTES
                       ? writes->gtids
                       : "'-'",
                   prefix, basename(first));
    return link_files(session->ocf, writes, prefix);
}

static int keep(const struct mysql_session *session, struct writes *writes)
{
    const struct smallfile_dir data = mysql_paths_data(session->ocf);
    struct buf note = {0};
    bool in_logs;
    int error;

    if (!mysql_log_files_list(session->conn, &writes->files))
        return database_trouble(session->database,
                                "cannot list the binary logs: %s",
                                mysql_conn_error(session->conn));
    writes->first = writes->files.count - 1;
    while (writes->first > 0 && !begins_before(session->conn, writes))
        writes->first--;
    buf_printf(&note, "%" PRIu64 " ", writes->count);
    in_logs = logs_suffice(session->conn, writes);
    error =
        in_logs ? keep_logs(session, writes, &note) : keep_data(&data, &note);
    if (error == 0)
        error = smallfile_write(&data, NOTE, buf_text(&note));
    if (error == 0 && in_logs)
        smallfile_remove(&data, MYSQL_UNIQUE);
    if (error == 0)
        ocf_log(session->ocf, LOG_NOTICE,
                "%" PRIu64
                " transactions that the other site lacks are kept in %s",
                writes->count, strchr(buf_text(&note), '/'));
    buf_free(&note);
    argv_free(&writes->files);
    return error == 0 ? 0
                      : database_trouble(
                            session->database,
                            "cannot keep the binary logs before the copy: %s",
                            strerror(error));
}

int mysql_kept_writes_save(const struct mysql_session *session,
                           const char *donor)
{
    const struct smallfile_dir data = mysql_paths_data(session->ocf);
    struct writes writes = {.count = 0}, far = writes;
    struct record record = {.term = 0};
    const bool standby = link_is_set(session->ocf) &&
                         (!mysql_group_read(session->database, &record) ||
                          site_is_standby(&record));
    int rc;

    /*
     * Data that an earlier attempt has marked as unique are compared again,
     * also at an active site. The site may have been promoted since, with or
     * without those writes.
     */
    if (!standby && !mysql_paths_has(session->ocf, MYSQL_IN_DATA, MYSQL_UNIQUE))
        return 0;
    rc = compare(session, donor, &writes);
    if (rc != 0)
        return rc;
    /*
     * After its own copy, a MariaDB relay knows only the authors that fit into
     * a position, and may seem to lack older writes. So the other site is asked
     * too.
     */
    if (writes.count > 0 && record.site.role == SITE_STANDBY &&
        strcmp(donor, SITE_NODE) != 0 &&
        compare(session, SITE_NODE, &far) == 0 && far.count < writes.count)
        writes = far;
    if (writes.count > 0)
        return keep(session, &writes);
    smallfile_remove(&data, MYSQL_UNIQUE);
    return 0;
}

/* --- telling the administrator --- */

static void add_quoted(struct buf *command, const char *text, const char *end)
{
    buf_printf(command, " '");
    for (; text < end; text++)
        buf_printf(command, "%s%c", *text == '\'' ? "'\\'" : "", *text);
    buf_printf(command, "'");
}

static void print_for_logs(struct buf *command, const char *which,
                           const char *path)
{
    if (strchr(which, '-') == NULL)
        buf_printf(command, "mariadb-binlog --start-position=%s", which);
    else if (strcmp(which, "-") != 0)
        buf_printf(command, "mysqlbinlog --include-gtids=%s", which);
    else
        buf_printf(command, "mysqlbinlog");
    buf_printf(command, " -v --base64-output=decode-rows");
    add_quoted(command, path,
               basename(path) + strnlen(basename(path), PREFIX_BYTES));
    buf_printf(command, "*");
}

static void print_for_data(struct buf *command, const struct ocf *ocf,
                           const char *path)
{
    const char *user = ocf_text(ocf, MYSQL_USER),
               *binary = mysql_config_binary(ocf);

    buf_printf(command, "runuser -u");
    add_quoted(command, user, user + strlen(user));
    buf_printf(command, " -- %s browse", paths_libexec("hotwarm-mariadb-copy"));
    add_quoted(command, path, path + strlen(path));
    add_quoted(command, binary, binary + strlen(binary));
}

void mysql_kept_writes_describe(struct details *details)
{
    const struct smallfile_dir data = mysql_paths_data(details->ocf);
    char note[NOTE_BYTES], count[24], which[NOTE_BYTES], path[NOTE_BYTES];
    struct buf command = {0};
    int fd;

    if (!smallfile_read(&data, NOTE, note, sizeof note) ||
        sscanf(note, "%23[0-9] '%4095[-0-9a-z_:,]' %4095[^\n]", count, which,
               path) != 3 ||
        path[0] != '/' || (fd = mysql_paths_open(&data, path, O_RDONLY)) < 0)
        return;
    close(fd);
    details_add(details, "kept_path", path);
    details_add(details, "kept_transactions", count);
    if (strcmp(which, EXPIRED) == 0)
        print_for_data(&command, details->ocf, path);
    else
        print_for_logs(&command, which, path);
    kept_describe(details, buf_text(&command));
    buf_free(&command);
}
