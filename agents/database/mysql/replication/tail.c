#include "agents/database/mysql/replication/tail.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/server/binlog.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/log_files.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/rules/needed.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/durable.h"
#include "agents/database/runtime/incident.h"
#include "lib/mem.h"

enum {
    LAST_FILES = 2,
    MARGIN_BYTES = 64 << 20,
    DOUBT_MS = 4000,
    PAUSE_MS = 50
};

static const char INDEX[] = "hotwarm.index", NOTE[] = "hotwarm.prepared";
static const char NO_INDEX[] = "cannot read the index of the binary log";

/* --- which writes of a crashed MySQL primary InnoDB has merely prepared ---
 *
 *   A stopped server cannot be asked. But while semi-synchronous replication is on, InnoDB
 *   commits a write only after a standby has it, and then the next primary has it too. For as
 *   long as that is so, DATADIR/hotwarm.prepared has three lines:
 *
 *      3e11fa47-71ca-11e1-9e33-c80aa9429562 977 1767225600.123456789
 *      /var/lib/mysql/binlog.index
 *      ibtmp1
 *
 *   They are the server's UUID, its last write that may not have waited, and the birth time of
 *   InnoDB's temporary tablespace; the index of the binary log; and that tablespace.
 *
 *   Crash recovery commits prepared writes, and leaves no trace of that until it has ended.
 *   InnoDB recreates its temporary tablespace before those commits. So a changed birth time means
 *   that a server may have made them, even one that was started by hand and killed.
 *
 *   The note is wrong if the administrator has just turned semi-synchronous replication off,
 *   or has accepted a loss. InnoDB stores the GTID with each ordinary commit, so the server
 *   then still reports those writes after a cut, and counts as diverged.
 */

enum { NOTE_BYTES = 3 * MYSQL_PATH_BYTES, BIRTH_BYTES = 32 };

struct note {
    char uuid[POSITION_AUTHOR_BYTES];
    uint64_t after;
    char birth[BIRTH_BYTES];
    char index[MYSQL_PATH_BYTES], tablespace[MYSQL_PATH_BYTES];
};

/* Reads the tablespace's birth time, and whether a server has locked it. False: unknown. */
static bool examine(const struct smallfile_dir *data, const char *tablespace,
                    char birth[BIRTH_BYTES], bool *locked)
{
    struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    const int fd = mysql_paths_open(data, tablespace, O_RDONLY);
    struct statx info;
    bool known;

    if (fd < 0)
        return false;
    known = statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &info) == 0 &&
            (info.stx_mask & STATX_BTIME) != 0 && info.stx_btime.tv_sec > 0 &&
            fcntl(fd, F_GETLK, &lock) == 0;
    close(fd);
    if (!known)
        return false;
    snprintf(birth, BIRTH_BYTES, "%" PRId64 ".%09" PRIu32,
             (int64_t)info.stx_btime.tv_sec, (uint32_t)info.stx_btime.tv_nsec);
    *locked = lock.l_type != F_UNLCK;
    return true;
}

static bool read_note(const struct smallfile_dir *data, struct note *note)
{
    char text[NOTE_BYTES];

    return smallfile_read(data, NOTE, text, sizeof text) &&
           sscanf(text, "%47s %" SCNu64 " %31s %511[^\n] %511[^\n]", note->uuid,
                  &note->after, note->birth, note->index,
                  note->tablespace) == 5;
}

static int remove_note(const struct smallfile_dir *data)
{
    return !smallfile_exists(data, NOTE) && errno == ENOENT
               ? 0
               : smallfile_remove(data, NOTE);
}

/* On a primary. 0, or errno. A file system without birth times gets no note. */
static int update_note(const struct smallfile_dir *data,
                       struct mysql_conn *conn)
{
    struct note note;
    char text[NOTE_BYTES];
    bool locked;

    if (!mysql_dialect_state(conn))
        return 0;
    if (mysql_conn_number(conn, "acks") == 0)
        return remove_note(data);
    if (read_note(data, &note) &&
        strcmp(note.uuid, mysql_conn_text(conn, "id")) == 0)
        return 0;
    snprintf(note.uuid, sizeof note.uuid, "%s", mysql_conn_text(conn, "id"));
    note.after =
        mysql_gtid_set_highest(mysql_conn_text(conn, "all_gtids"), note.uuid);
    if (!mysql_conn_exec(
            conn, "SELECT @@log_bin_index AS path, CONCAT_WS('/', "
                  "NULLIF(@@innodb_data_home_dir, ''), SUBSTRING_INDEX("
                  "@@innodb_temp_data_file_path, ':', 1)) AS tablespace") ||
        !examine(data, mysql_conn_text(conn, "tablespace"), note.birth,
                 &locked) ||
        !locked)
        return 0;
    snprintf(text, sizeof text, "%s %" PRIu64 " %s\n%s\n%s\n", note.uuid,
             note.after, note.birth, mysql_conn_text(conn, "path"),
             mysql_conn_text(conn, "tablespace"));
    return smallfile_write(data, NOTE, text);
}

/* --- while the server runs --- */

static void warn_of_note(const struct ocf *ocf, int error)
{
    if (error != 0)
        ocf_log(ocf, LOG_WARNING,
                "cannot update the note on the binary log in %s: %s",
                mysql_paths_datadir(ocf), strerror(error));
}

void mysql_tail_note(const struct ocf *ocf, struct mysql_conn *conn)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);

    if (!mysql_conn_is_mariadb(conn))
        warn_of_note(ocf, update_note(&data, conn));
    else if (!smallfile_exists(&data, INDEX) &&
             mysql_conn_exec(conn, "SELECT @@log_bin_index AS path"))
        warn_of_note(
            ocf, smallfile_write(&data, INDEX, mysql_conn_text(conn, "path")));
}

void mysql_tail_release(const struct ocf *ocf)
{
    const struct smallfile_dir data = mysql_paths_data(ocf);

    warn_of_note(ocf, remove_note(&data));
}

int mysql_tail_forget(const struct ocf *ocf)
{
    mysql_tail_release(ocf);
    return mysql_paths_remove(ocf, MYSQL_IN_DATA, INDEX);
}

/* --- the record --- */

/*
 * Whether no other node needs this node's tail. That of a member must stay,
 * because it may hold acknowledged writes.
 */
static bool is_dispensable(const struct record_node *own)
{
    return own != NULL && !own->member && !own->diverged && own->copies == 0;
}

static bool has_other_primary(const struct record *record, const char *self)
{
    return record->term > 0 && strcmp(record->primary, self) != 0;
}

int mysql_tail_must_wait(const struct database *database,
                         struct mysql_conn *conn)
{
    struct record record;

    if (!mysql_dialect_state(conn) ||
        mysql_conn_number(conn, "is_read_only") != 0 ||
        mysql_conn_number(conn, "acks") == 0)
        return 0;
    if (!mysql_group_read(database, &record))
        return EBUSY;
    return has_other_primary(&record, database->self) &&
                   is_dispensable(record_get(&record, database->self))
               ? ESTALE
               : 0;
}

/*
 * Whether a successor is about to open without this node. It cannot while too
 * many members are offline or have lost writes.
 */
static bool is_being_replaced(const struct database *database,
                              const struct record *record)
{
    unsigned missing = 0;

    if (!record_is_primary(record, database->self) || !record->ending ||
        *record_successor(record) == '\0')
        return false;
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        missing += node->member && !needed_is_conclusive(record, node) &&
                   node->received.count == 0 &&
                   (record_is_final(record, node) ||
                    mysql_group_misses(database, node->name));
    }
    return missing < record->acks;
}

/*
 * Crash recovery would commit the tail, after which only a copy removes it. So
 * the start waits a little for the group's election, and for a successor that
 * is about to open. It does not wait long, because that successor may need this
 * node's writes.
 */
static bool await_record(const struct database *database, struct record *record)
{
    const uint64_t until_ms =
        budget_within_ms(database, BUDGET_QUICK, DOUBT_MS);
    bool known;

    while ((!(known = mysql_group_read(database, record)) ||
            is_being_replaced(database, record)) &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
    return known;
}

/* --- saving --- */

static size_t saved_size(const struct mysql_binlog *log)
{
    return log->tail > 0 ? log->head + log->size - log->tail : 0;
}

static bool is_saved(const struct smallfile_dir *data,
                     const struct mysql_binlog *log,
                     char name[MYSQL_PATH_BYTES])
{
    snprintf(name, MYSQL_PATH_BYTES, "hotwarm.tail-%s", log->name);
    return smallfile_exists(data, name);
}

static bool has_room(const struct smallfile_dir *data, uint64_t size)
{
    const int fd = mysql_paths_open(data, ".", O_RDONLY | O_DIRECTORY);
    struct statvfs disk;
    bool room;

    if (fd < 0)
        return false;
    room = fstatvfs(fd, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize >= 2 * size + MARGIN_BYTES;
    close(fd);
    return room;
}

/* Writes each tail as a binary log of its own. What an earlier attempt has saved may be gone from
 * the log by now, so it stays. Returns why nothing may be cut, "" if there is no tail, or NULL. */
static const char *save_all(const struct ocf *ocf,
                            const struct smallfile_dir *data,
                            const struct mysql_binlog logs[LAST_FILES])
{
    char name[MYSQL_PATH_BYTES];
    uint64_t size = 0;
    bool any = false;

    for (size_t i = 0; i < LAST_FILES; i++) {
        any = any || logs[i].tail > 0;
        if (logs[i].tail > 0 && !is_saved(data, &logs[i], name))
            size += saved_size(&logs[i]);
    }
    if (size == 0)
        return any ? NULL : "";
    if (!has_room(data, size))
        return "there is no room to save them";
    for (const struct mysql_binlog *log = logs; log < logs + LAST_FILES;
         log++) {
        struct as_user user;
        char *bytes;
        int error;

        if (log->tail == 0 || is_saved(data, log, name))
            continue;
        bytes = mem_calloc(1, saved_size(log));
        memcpy(bytes, log->bytes, log->head);
        memcpy(bytes + log->head, log->bytes + log->tail,
               log->size - log->tail);
        error = as_user_begin(&user, data->uid, data->gid);
        if (error == 0)
            error = durable_write(data->path, name, bytes, saved_size(log), 0);
        as_user_end(&user);
        free(bytes);
        if (error != 0)
            return strerror(error);
        ocf_log(ocf, LOG_WARNING,
                "the writes that only this old primary had are kept in %s/%s",
                data->path, name);
    }
    return NULL;
}

/* --- the index --- */

/* The caller frees the text. NULL if it cannot be read. */
static char *read_index(const struct smallfile_dir *data, const char *path)
{
    struct mysql_binlog file;
    char *index;

    if (!mysql_log_files_map(data, path, 0, &file))
        return NULL;
    index = mem_calloc(1, file.size + 1);
    memcpy(index, file.bytes, file.size);
    mysql_log_files_unmap(&file);
    return index;
}

/* Removes the last line from `text`, and returns it; NULL if there is none. */
static const char *pop_line(char *text, size_t *length)
{
    while (*length > 0 && text[*length - 1] == '\n')
        text[--*length] = '\0';
    if (*length == 0)
        return NULL;
    while (*length > 0 && text[*length - 1] != '\n')
        --*length;
    return text + *length;
}

/* --- MariaDB --- */

/* Scans from the newest file back to one that has a write of the history, and fills in `last`.
 * Commits that wait are in those files; any earlier ones are committed. Returns why nothing
 * may be cut, "" if there was no crash, or NULL. */
static const char *find_tail(const struct smallfile_dir *data, char *index,
                             const struct position *history,
                             struct mysql_binlog last[LAST_FILES])
{
    size_t length = strlen(index);
    const char *name;

    for (size_t age = 0; (name = pop_line(index, &length)) != NULL; age++) {
        struct mysql_binlog older = {.size = 0},
                            *log = age < LAST_FILES ? &last[age] : &older;

        if (!mysql_log_files_map(data, name, MYSQL_BINLOG_HEADER_BYTES, log))
            return strerror(errno);
        if (age == 0 && mysql_binlog_is_closed(log))
            return "";
        mysql_binlog_scan_mariadb(log, history);
        if (log == &older)
            mysql_log_files_unmap(log);
        if (log->irreversible != NULL)
            return log->irreversible;
        if (log == &older && log->tail > 0 && !log->encrypted)
            return "they go back beyond the last two binary logs";
        if (log->shares || (log->encrypted && age + 1 >= LAST_FILES))
            break;
    }
    return NULL;
}

/* --- MySQL --- */

/* Scans the last file. The server commits all writes before it begins a new one. Returns why
 * nothing may be cut, "" if there is no tail, or NULL. */
static const char *find_prepared(const struct smallfile_dir *data,
                                 const char *name, const struct note *note,
                                 const struct position *history,
                                 struct mysql_binlog *log)
{
    const uint64_t last = position_last(history, note->uuid);
    char birth[BIRTH_BYTES];
    bool locked;

    if (name == NULL)
        return NO_INDEX;
    if (!mysql_log_files_map(data, name, MYSQL_BINLOG_HEADER_BYTES, log))
        return strerror(errno);
    if (mysql_binlog_is_closed(log))
        return "";
    mysql_binlog_scan_mysql(log, note->uuid, last);
    if (log->irreversible != NULL)
        return log->irreversible;
    if (log->tail == 0)
        return "";
    /*
     * A position leaves out old authors, so 0 does not mean that the new
     * primary has none of this server's writes.
     */
    if (last == 0)
        return "the record does not say which of them the new primary has";
    if (log->first != last + 1 || log->first <= note->after)
        return "InnoDB has committed some of them";
    if (!examine(data, note->tablespace, birth, &locked) || locked ||
        strcmp(birth, note->birth) != 0)
        return "another start of the server may have committed them";
    return NULL;
}

/*
 * The directory is flushed before the cut: an earlier attempt may have saved
 * the tail, and ended before it flushed that. Returns 0, or errno.
 */
static int truncate_log(const struct smallfile_dir *data, const char *name,
                        size_t size)
{
    const int directory = mysql_paths_open(data, ".", O_RDONLY | O_DIRECTORY);
    const int fd = directory < 0 ? -1 : mysql_paths_open(data, name, O_WRONLY);
    const int error = fd < 0 || fsync(directory) != 0 ||
                              ftruncate(fd, (off_t)size) != 0 || fsync(fd) != 0
                          ? errno
                          : 0;

    if (fd >= 0)
        close(fd);
    if (directory >= 0)
        close(directory);
    return error;
}

/* --- the decision --- */

/* Of MariaDB's `note`, only `index` is set. Returns as save_all does. */
static const char *keep_logs(const struct ocf *ocf,
                             const struct smallfile_dir *data,
                             const struct note *note,
                             const struct position *history,
                             const struct position *reported, bool mysql,
                             bool cut)
{
    struct mysql_binlog last[LAST_FILES] = {{.size = 0}};
    char *index = read_index(data, note->index);
    const char *name, *why;
    int error = 0;

    if (index == NULL)
        return NO_INDEX;
    name = pop_line(index, &(size_t){strlen(index)});
    why = mysql ? find_prepared(data, name, note, history, &last[0])
                : find_tail(data, index, history, last);
    /*
     * Writes that the node has reported must stay. A position that goes back
     * would look like a restore from a backup.
     */
    if (why == NULL && last[0].probes > 0 && !position_has(history, reported))
        why = "the node has reported some of them as committed";
    if (why == NULL)
        why = save_all(ocf, data, last);
    for (size_t i = 0; i < LAST_FILES; i++)
        mysql_log_files_unmap(&last[i]);
    const size_t size = mysql ? last[0].tail : last[0].probes;

    if (why == NULL && size > 0 && cut)
        error = truncate_log(data, name, size);
    free(index);
    return error != 0 ? strerror(error) : why;
}

static enum mysql_tail keep(const struct database *database,
                            const char *datadir, bool cut)
{
    const struct ocf *ocf = database->ocf;
    struct note note;
    const struct smallfile_dir data = mysql_user_dir(ocf, datadir);
    struct record record;
    const char *why;
    const bool mysql = read_note(&data, &note);

    if (!mysql &&
        !smallfile_read_line(&data, INDEX, note.index, sizeof note.index))
        return MYSQL_TAIL_STAYS;
    if (!(cut ? await_record(database, &record)
              : mysql_group_read(database, &record)) ||
        !has_other_primary(&record, database->self))
        return MYSQL_TAIL_NEEDED;
    if (!is_dispensable(record_get(&record, database->self)))
        return MYSQL_TAIL_STAYS;
    why =
        keep_logs(ocf, &data, &note, &record.base,
                  record_had(record_get(&record, database->self)), mysql, cut);
    if (why != NULL && *why != '\0')
        ocf_log(ocf, LOG_WARNING,
                "cannot roll back the last writes of this old primary: %s",
                why);
    if (why == NULL && cut)
        incident_note(ocf, EVENT_REWIND,
                      "rolling back the writes that %s was promoted without",
                      record.primary);
    return why == NULL ? MYSQL_TAIL_KEPT : MYSQL_TAIL_STAYS;
}

enum mysql_tail mysql_tail_keep(const struct database *database,
                                const char *datadir)
{
    return keep(database, datadir, false);
}

enum mysql_tail mysql_tail_cut(const struct database *database,
                               const char *datadir)
{
    return keep(database, datadir, true);
}
