#include "agents/database/mysql/kept_writes.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/group.h"
#include "agents/database/mysql/log_files.h"
#include "agents/database/mysql/position.h"
#include "agents/database/mysql/user.h"
#include "agents/database/report/details.h"
#include "agents/database/support/durable.h"
#include "lib/buf.h"

enum {
    NOTE_BYTES = 4096,
    UUID_BYTES = 36,
    FIRST_EVENT = 4,
    PREFIX_BYTES = sizeof "hotwarm-kept-01234567"
};

/* With more, the details would cut the command off. */
enum { COMMAND_BYTES = 320 };

static const char NOTE[] = "hotwarm-kept-note";

struct writes {
    struct position own, theirs;
    uint64_t count;
    struct buf gtids; /* MySQL: those without a tag */
    bool tagged;
    struct argv files;
    size_t first; /* the file in which they begin */
};

/* --- which they are --- */

/* Within a domain, the numbers continue from one author to the next. */
static void count_mariadb(struct writes *writes)
{
    const struct position *own = &writes->own;
    struct position shared = {0}, sorted = {0};

    for (size_t i = 0; i < own->count; i++) {
        const struct position_part *part = &own->parts[i];
        const uint64_t theirs = position_last(&writes->theirs, part->author);

        if (theirs > 0)
            mysql_position_add(&shared,
                               theirs < part->last ? theirs : part->last, "%s",
                               part->author);
    }
    mysql_position_merge(&sorted, &shared);
    writes->count = mysql_position_writes(own) - mysql_position_writes(&sorted);
}

/* A full position has forgotten its oldest authors. */
static void count_mysql(struct writes *writes)
{
    bool forgotten = false;

    for (size_t i = 0; i < writes->own.count; i++) {
        const struct position_part *part = &writes->own.parts[i];
        const uint64_t theirs = position_last(&writes->theirs, part->author);

        if (strlen(part->author) < UUID_BYTES || (theirs == 0 && forgotten))
            continue;
        forgotten = theirs > 0 && writes->theirs.count >= POSITION_FULL;
        if (part->last <= theirs)
            continue;
        writes->count += part->last - theirs;
        if (part->author[UUID_BYTES] != '\0')
            writes->tagged = true;
        else
            buf_printf(&writes->gtids, "%s%s:%" PRIu64 "-%" PRIu64,
                       writes->gtids.len > 0 ? "," : "", part->author,
                       theirs + 1, part->last);
    }
}

/* Whether the files before `first` are known to have none of them. */
static bool begins_before(struct mysql_conn *conn, struct writes *writes)
{
    const char *file =
        mysql_conn_quote(conn, basename(writes->files.words[writes->first]));
    struct position start;

    if (mysql_conn_is_mariadb(conn))
        return mysql_conn_exec(
                   conn, "SELECT IFNULL(BINLOG_GTID_POS(%s, 4), '?') AS start",
                   file) &&
               mysql_position_parse(mysql_conn_text(conn, "start"), "",
                                    &start) &&
               position_has(&writes->theirs, &start);
    return !writes->tagged &&
           mysql_conn_exec(conn, "SHOW BINLOG EVENTS IN %s LIMIT 1,1", file) &&
           mysql_conn_count(conn,
                            "SELECT GTID_SUBSET('%s', "
                            "GTID_SUBTRACT(@@GLOBAL.gtid_executed, %s))",
                            buf_text(&writes->gtids),
                            mysql_conn_quoted(conn, "Info")) == 1;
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
        mysql_binlog_scan_mariadb(&log, &writes->theirs);
        mysql_log_files_unmap(&log);
    }
    return log.tail > 0 ? log.tail : FIRST_EVENT;
}

/* Of the directory for the second names. A copy moves the subdirectories of the data directory. */
static int directory_length(const char *data, const char *file)
{
    size_t len = strlen(data);

    while (len > 0 && data[len - 1] == '/')
        len--;
    return strncmp(file, data, len) == 0 && file[len] == '/'
               ? (int)len
               : (int)(basename(file) - file) - 1;
}

static int keep(const struct mysql_session *session, struct writes *writes)
{
    const struct smallfile_dir data = mysql_paths_data(session->ocf);
    const char *first = writes->files.words[writes->first];
    char text[POSITION_TEXT_BYTES], prefix[MYSQL_PATH_BYTES + 32];
    struct buf note = {0};
    int error;

    position_print(&writes->own, text);
    snprintf(
        prefix, sizeof prefix, "%.*s/hotwarm-kept-%08" PRIx32 "-",
        directory_length(data.path, first), first,
        (uint32_t)mysql_position_hash(MYSQL_POSITION_HASH, text, strlen(text)));
    buf_printf(&note, "%" PRIu64 " ", writes->count);
    if (mysql_conn_is_mariadb(session->conn))
        buf_printf(&note, "%zu", find_offset(&data, writes));
    else
        buf_printf(&note, "%s",
                   writes->tagged ? "-" : buf_text(&writes->gtids));
    buf_printf(&note, " %s%s\n", prefix, basename(first));
    error = link_files(session->ocf, writes, prefix);
    if (error == 0)
        error = smallfile_write(&data, NOTE, buf_text(&note));
    buf_free(&note);
    if (error != 0)
        return database_trouble(session->database, "cannot keep %.150s: %s",
                                first, strerror(error));
    ocf_log(session->ocf, LOG_NOTICE,
            "%" PRIu64
            " transactions that the other site lacks are kept in %s*",
            writes->count, prefix);
    return 0;
}

int mysql_kept_writes_save(const struct mysql_session *session)
{
    struct mysql_conn *conn = session->conn;
    struct writes writes = {.count = 0};
    int rc = 0;

    if (!link_is_set(session->ocf))
        return 0;
    if (!mysql_group_read_followed(session->database, &writes.theirs) ||
        !mysql_dialect_state(conn) ||
        !mysql_dialect_position(conn, &writes.own) ||
        !mysql_log_files_list(conn, &writes.files))
        return database_trouble(
            session->database,
            "cannot compare the data with those of the other site");
    if (position_compare(&writes.own, &writes.theirs) == POSITION_DIVERGED)
        (mysql_conn_is_mariadb(conn) ? count_mariadb : count_mysql)(&writes);
    if (writes.count > 0) {
        writes.first = writes.files.count - 1;
        while (writes.first > 0 && !begins_before(conn, &writes))
            writes.first--;
        rc = keep(session, &writes);
    }
    argv_free(&writes.files);
    buf_free(&writes.gtids);
    return rc;
}

/* --- telling the administrator --- */

static void add_command(struct details *details, const char *which,
                        const char *path)
{
    const char *end = basename(path) + strnlen(basename(path), PREFIX_BYTES);
    struct buf command = {0};

    if (strchr(which, '-') == NULL)
        buf_printf(&command, "mariadb-binlog --start-position=%s", which);
    else if (strcmp(which, "-") != 0 &&
             strlen(which) + strlen(path) < COMMAND_BYTES)
        buf_printf(&command, "mysqlbinlog --include-gtids=%s", which);
    else
        buf_printf(&command, "mysqlbinlog");
    buf_printf(&command, " -v --base64-output=decode-rows '");
    for (; path < end; path++)
        buf_printf(&command, "%s%c", *path == '\'' ? "'\\'" : "", *path);
    buf_printf(&command, "'*");
    details_add(details, "kept_command", buf_text(&command));
    buf_free(&command);
}

void mysql_kept_writes_describe(struct details *details)
{
    const struct smallfile_dir data = mysql_paths_data(details->ocf);
    char note[NOTE_BYTES], count[24], which[NOTE_BYTES], path[NOTE_BYTES];
    int fd;

    if (!smallfile_read(&data, NOTE, note, sizeof note) ||
        sscanf(note, "%23[0-9] %4095[-0-9a-f:,] %4095[^\n]", count, which,
               path) != 3 ||
        path[0] != '/' || (fd = mysql_paths_open(&data, path, O_RDONLY)) < 0)
        return;
    close(fd);
    details_add(details, "kept_path", path);
    details_add(details, "kept_transactions", count);
    add_command(details, which, path);
}
