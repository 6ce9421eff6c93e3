/* hotwarm-binlog: copies whole transactions of binary logs, chosen by their GTIDs. hotwarm-backup-archive uses it.
 *
 *   has STATE OTHER         whether STATE has all transactions of OTHER
 *   take SERVER HAVE WANTED HINT OUTPUT DECRYPT
 *                           copies what WANTED has beyond HAVE from the server's logs, and prints the new GTIDs.
 *                           OUTPUT is created only for a transaction. The file HINT saves the next call a search
 *   meets START BACKUP      whether the logs lead from START through BACKUP
 *   play HAVE UNTIL REACHED ERRORS
 *                           prints one log with the transactions beyond HAVE, up to the first one at or after UNTIL,
 *                           in microseconds. The file REACHED gets the times of the last one and of the next. Before a
 *                           statement that was logged with an error is printed, ERRORS gets a line with that number.
 *                           It leaves out the tables of HAVE's line "remote LIST" (remote_tables.h). With those, REACHED
 *                           gets a second line "PLAYED PAUSE SPARED". Unless PAUSE is "-", the output has ended early: to go on,
 *                           add the line "played PLAYED" to HAVE. The output must then be a file. A TRUNCATE is alone in it
 *
 * The last two read lines "whole PATH" or "timed PATH". UNTIL does not apply to the former. The arguments with GTIDs are
 * files with a line "gtids TEXT". SERVER also has the lines that repository.h lists. log_reader.h explains DECRYPT.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/copy/log_reader.h"
#include "agents/database/mysql/copy/remote_tables.h"
#include "lib/mem.h"
#include "lib/usage.h"
#include "lib/version.h"

/* A replay sends all rows of a statement as one text, which needs several times their size in memory and must fit a packet. */
enum { PIECE_BYTES = 1 << 30, STATEMENT_BYTES = 8 << 20 };

enum outcome {
    DONE = 0,
    NO = 1, /* for `take`: the server lacks some of HAVE */
    FAILED = 2,
    MORE = 3, /* the output is large enough */
    GAP = 4,  /* the logs do not continue HAVE */
    NEXT_FILE
};

static int fail(const char *what, const char *path)
{
    fprintf(stderr, "%s %s: %s\n", what, path, strerror(errno));
    return FAILED;
}

/* The rest of the file's line "NAME ...", or "". Ends the program if the file cannot be read. */
static char *read_fact(const char *path, const char *name)
{
    const size_t len = strlen(name);
    FILE *file = fopen(path, "re");
    char *line = NULL;
    size_t size = 0;
    bool found = false;

    while (file != NULL && !found && getline(&line, &size, file) > 0)
        found = strncmp(line, name, len) == 0 && line[len] == ' ';
    if (file == NULL || ferror(file))
        exit(fail("cannot read", path));
    fclose(file);
    const char *rest = found ? line + len + 1 : "";
    char *value = strndup(rest, strcspn(rest, "\n"));

    free(line);
    return value;
}

static struct gtid_ranges read_gtids(const char *path, const char *name)
{
    struct gtid_ranges ranges = {0};
    char *text = read_fact(path, name);

    errno = EBADMSG;
    if (!gtid_ranges_parse(text, &ranges))
        exit(fail("cannot read the GTIDs of", path));
    free(text);
    return ranges;
}

static bool covers_all(const struct gtid_ranges *have,
                       const struct gtid_ranges *other)
{
    for (size_t i = 0; i < other->count; i++) {
        if (!gtid_ranges_covers(have, &other->list[i]))
            return false;
    }
    return true;
}

static void put(const struct buf *event, FILE *file)
{
    fwrite(event->data, 1, event->len, file);
}

/* A transaction needs the format of the file that it comes from. */
static void put_format(struct log_reader *log, FILE *file)
{
    if (log->formats > 0)
        put(&log->format, file);
    log->formats = 0;
}

/* --- take --- */

static struct {
    struct gtid_ranges own, have, wanted;
    char **paths; /* of the logs, the oldest first */
    size_t count;
    const char *decrypt, *output;
    char *end; /* "NAME OFFSET" */
    FILE *file;
    struct buf hint; /* "OFFSET AUTHOR NUMBER PATH" of the last transaction */
    bool after_incident;
} job;

/* A relative name in the index is in the data directory. */
static void list_logs(const char *server)
{
    char *index = read_fact(server, "index"), *data = read_fact(server, "data"),
         *line = NULL;
    FILE *file = chdir(data) == 0 ? fopen(index, "re") : NULL;
    size_t size = 0;

    if (file == NULL)
        exit(fail("cannot read", index));
    while (getline(&line, &size, file) > 1) {
        job.paths = mem_realloc(job.paths, job.count + 1, sizeof *job.paths);
        job.paths[job.count++] = strndup(line, strcspn(line, "\n"));
    }
    fclose(file);
    free(line);
    free(index);
    free(data);
}

static void print_hint(struct buf *text, const struct log_reader *log,
                       const char *path)
{
    buf_reset(text);
    buf_printf(text, "%" PRIu64 " %s %" PRIu64 " %s", log->begins_at,
               log->gtid.author, log->gtid.last, path);
}

/* Whether HAVE has all that precedes this place. With a `hint`, that transaction must be there. */
static bool is_start(const char *path, const char *hint)
{
    struct log_reader log;
    struct buf found = {0};
    enum log_event event = LOG_END;
    const bool opened = log_reader_open(
        &log, path, hint != NULL ? strtoull(hint, NULL, 10) : 0, job.decrypt);

    if (!opened && hint == NULL)
        exit(fail("cannot read", path));
    while (opened && (event = log_reader_next(&log)) == LOG_OTHER)
        continue;
    print_hint(&found, &log, path);
    const bool starts =
        event == LOG_EARLIER
            ? hint == NULL && covers_all(&job.have, &log.earlier)
            : event == LOG_BEGINS && gtid_ranges_covers(&job.have, &log.gtid) &&
                  (hint == NULL || strcmp(hint, buf_text(&found)) == 0);

    log_reader_close(&log);
    buf_free(&found);
    return starts;
}

/* Returns the number of the first log to read. If even the oldest one is too new, take_file finds that out. */
static size_t find_start(const char *hint, uint64_t *offset)
{
    for (size_t i = job.count; i-- > 0;) {
        const size_t len = strlen(hint), own = strlen(job.paths[i]);

        if (len > own && strcmp(hint + len - own, job.paths[i]) == 0 &&
            is_start(job.paths[i], hint)) {
            *offset = strtoull(hint, NULL, 10);
            return i;
        }
    }
    size_t first = job.count - 1;

    while (first > 0 && !is_start(job.paths[first], NULL))
        first--;
    return first;
}

/* The offset at which MariaDB's commits end, if that is in this file. A later one may still wait for a standby. */
static uint64_t find_end(const char *path)
{
    const char *name = basename(path), *blank = strrchr(job.end, ' ');

    return blank != NULL && strlen(name) == (size_t)(blank - job.end) &&
                   strncmp(name, job.end, strlen(name)) == 0
               ? strtoull(blank, NULL, 10)
               : UINT64_MAX;
}

/* At the beginning of a transaction that HAVE lacks. NEXT_FILE: copy it. */
static int choose(const struct log_reader *log, uint64_t end)
{
    if (log->begins_at >= end || !gtid_ranges_has(&job.own, &log->gtid) ||
        !gtid_ranges_has(&job.wanted, &log->gtid))
        return DONE;
    if (job.after_incident)
        return GAP;
    if (job.file != NULL)
        return ftello(job.file) < PIECE_BYTES ? NEXT_FILE : MORE;
    job.file = fopen(job.output, "we");
    if (job.file == NULL)
        return fail("cannot write", job.output);
    fputs(LOG_READER_MAGIC, job.file);
    return NEXT_FILE;
}

static int take_events(struct log_reader *log, const char *path)
{
    const uint64_t end = find_end(path);
    struct gtid_range copying = {.last = 0};
    off_t copied_at = 0;

    for (;;) {
        const enum log_event event = log_reader_next(log);
        int outcome;

        /* A crash of MariaDB may leave a part of a transaction at the end of a file. */
        if (copying.last > 0 && event == LOG_END && !log->is_whole) {
            if (fflush(job.file) != 0 ||
                ftruncate(fileno(job.file), copied_at) != 0 ||
                fseeko(job.file, copied_at, SEEK_SET) != 0)
                return fail("cannot write", job.output);
            buf_reset(&job.hint);
            return end == UINT64_MAX ? NEXT_FILE : GAP;
        }
        if (copying.last > 0 && (event == LOG_END || event == LOG_BEGINS)) {
            gtid_ranges_add(&job.have, &copying);
            copying.last = 0;
        }
        if (event == LOG_END)
            return NEXT_FILE;
        if (event == LOG_EARLIER && !covers_all(&job.have, &log->earlier))
            return GAP;
        if (event == LOG_BEGINS && !gtid_ranges_covers(&job.have, &log->gtid)) {
            if ((outcome = choose(log, end)) != NEXT_FILE)
                return outcome;
            put_format(log, job.file);
            copying = log->gtid;
            copied_at = ftello(job.file);
        }
        if (event == LOG_BEGINS)
            print_hint(&job.hint, log, path);
        if (event == LOG_BEGINS || event == LOG_INCIDENT)
            job.after_incident = event == LOG_INCIDENT;
        if (copying.last > 0 && (event == LOG_BEGINS || event == LOG_PART))
            put(&log->event, job.file);
        if (job.file != NULL && ferror(job.file))
            return fail("cannot write", job.output);
    }
}

static int take_file(const char *path, uint64_t offset)
{
    struct log_reader log;
    const int outcome = log_reader_open(&log, path, offset, job.decrypt)
                            ? take_events(&log, path)
                            : fail("cannot read", path);

    errno = EIO;
    if (!log_reader_close(&log) && outcome == NEXT_FILE)
        return fail("cannot read all of", path);
    return outcome == NEXT_FILE && find_end(path) != UINT64_MAX ? DONE
                                                                : outcome;
}

static int finish(int outcome, const char *hint_path)
{
    FILE *hint;

    if (job.file != NULL && fclose(job.file) != 0)
        return fail("cannot write", job.output);
    if (job.hint.len > 0 && (hint = fopen(hint_path, "we")) != NULL) {
        fprintf(hint, "hint %s\n", buf_text(&job.hint));
        fclose(hint);
    }
    fputs("gtids ", stdout);
    gtid_ranges_print(&job.have, stdout);
    putchar('\n');
    return outcome;
}

static int take(char **words)
{
    struct gtid_ranges purged = read_gtids(words[0], "purged");
    uint64_t offset = 0;
    int outcome = NEXT_FILE;

    job.have = read_gtids(words[1], "gtids");
    const bool is_purged = !gtid_ranges_has_all(&job.have, &purged);

    free(purged.list);
    job.own = read_gtids(words[0], "gtids");
    job.wanted = read_gtids(words[2], "gtids");
    job.end = read_fact(words[0], "end");
    job.output = words[4];
    job.decrypt = words[5];
    if (!gtid_ranges_has_all(&job.own, &job.have))
        return NO;
    if (covers_all(&job.have, &job.wanted))
        return finish(DONE, words[3]);
    list_logs(words[0]);
    if (is_purged || job.count == 0)
        return GAP;
    char *hint =
        access(words[3], F_OK) == 0 ? read_fact(words[3], "hint") : strdup("");

    for (size_t i = find_start(hint, &offset);
         i < job.count && outcome == NEXT_FILE; i++, offset = 0)
        outcome = take_file(job.paths[i], offset);
    free(hint);
    if (outcome == NEXT_FILE)
        outcome = DONE;
    /* MySQL's set is exactly what is committed. */
    if (outcome == DONE && *job.end == '\0' &&
        gtid_ranges_has_all(&job.own, &job.wanted) &&
        !covers_all(&job.have, &job.wanted))
        return GAP;
    return outcome == DONE || outcome == MORE ? finish(outcome, words[3])
                                              : outcome;
}

/* --- the archive --- */

/* Calls `visit` for each event of a transaction in the listed logs, until it returns false. */
static int each_event(bool (*visit)(struct log_reader *log, bool begins,
                                    bool timed))
{
    char *line = NULL;
    size_t size = 0;
    int outcome = NEXT_FILE;

    while (outcome == NEXT_FILE && getline(&line, &size, stdin) > 6) {
        const char *path = line + strlen("whole ");
        struct log_reader log;
        enum log_event event;

        line[strcspn(line, "\n")] = '\0';
        if (!log_reader_open(&log, path, 0, NULL))
            outcome = fail("cannot read", path);
        while (outcome == NEXT_FILE &&
               (event = log_reader_next(&log)) != LOG_END) {
            if ((event == LOG_BEGINS || event == LOG_PART) &&
                !visit(&log, event == LOG_BEGINS, *line == 't'))
                outcome = DONE;
        }
        const bool is_torn = log.is_torn;

        errno = EIO;
        if ((!log_reader_close(&log) || is_torn) && outcome == NEXT_FILE)
            outcome = fail("cannot read all of", path);
    }
    free(line);
    return outcome == FAILED ? FAILED : DONE;
}

/* Goes only as far as the backup, so that MariaDB's authors can be compared. */
static bool advance(struct log_reader *log, bool begins, bool timed)
{
    (void)timed;
    if (begins && gtid_ranges_covers(&job.wanted, &log->gtid))
        gtid_ranges_add(&job.have, &log->gtid);
    return true;
}

static int meets(char **words)
{
    job.have = read_gtids(words[0], "gtids");
    job.wanted = read_gtids(words[1], "gtids");
    if (each_event(advance) != DONE)
        return FAILED;
    return gtid_ranges_has_all(&job.have, &job.wanted) &&
                   gtid_ranges_has_all(&job.wanted, &job.have)
               ? DONE
               : NO;
}

static uint64_t until_us, reached_us, next_us;
static FILE *errors;
static struct remote_tables remote;
/* Transactions, counted from the first log's beginning: those read so far, and those that earlier calls have played. */
static uint64_t played, played_before;

/* Takes a TRUNCATE back from the output, so that the next call prints it alone. The caller applies it with a
 * replication filter, which would also skip an earlier statement that writes to a remote and a local table. */
static void leave_for_next_call(off_t begins_at)
{
    if (fflush(stdout) != 0 || ftruncate(STDOUT_FILENO, begins_at) != 0)
        exit(fail("cannot write", "the output"));
    remote.pause = REMOTE_DEFINES;
    played--;
}

static bool print_event(struct log_reader *log, bool begins, bool timed)
{
    static bool prints;
    static off_t begins_at;

    if (begins && remote.pause != REMOTE_NO_PAUSE)
        return false;
    if (begins)
        prints = ++played > played_before &&
                 !gtid_ranges_covers(&job.have, &log->gtid);
    if (prints && timed && log->time_us >= until_us) {
        next_us = log->time_us;
        return false;
    }
    reached_us = log->time_us;
    if (prints && begins && *remote.skipped != '\0')
        begins_at = ftello(stdout);
    if (prints && log_reader_error(log) != 0)
        fprintf(errors, "%u\n", log_reader_error(log));
    if (prints && remote_tables_admit(&remote, log)) {
        log_reader_hide_start(log);
        put_format(log, stdout);
        log_reader_put_split(log, STATEMENT_BYTES, stdout);
    }
    if (remote.pause != REMOTE_TRUNCATES ||
        begins_at == (off_t)strlen(LOG_READER_MAGIC))
        return true;
    leave_for_next_call(begins_at);
    return false;
}

static int play(char **words)
{
    static const char *const pauses[] = {[REMOTE_NO_PAUSE] = "-",
                                         [REMOTE_DEFINES] = "defines",
                                         [REMOTE_TRUNCATES] = "truncates",
                                         [REMOTE_WRITES] = "writes"};

    job.have = read_gtids(words[0], "gtids");
    remote.skipped = read_fact(words[0], "remote");
    remote.spared = read_fact(words[0], "remote");
    const bool skips = *remote.skipped != '\0';
    char *before = read_fact(words[0], "played");

    played_before = strtoull(before, NULL, 10);
    free(before);
    until_us = strtoull(words[1], NULL, 10);
    errors = fopen(words[3], "we");
    if (errors == NULL)
        return fail("cannot write", words[3]);
    setlinebuf(errors);
    fputs(LOG_READER_MAGIC, stdout);
    if (each_event(print_event) != DONE)
        return FAILED;
    FILE *reached = fopen(words[2], "we");

    if (reached == NULL ||
        fprintf(reached, "%" PRIu64 " %" PRIu64 "\n", reached_us, next_us) <
            0 ||
        (skips && fprintf(reached, "%" PRIu64 " %s %s\n", played,
                          pauses[remote.pause], remote.spared) < 0) ||
        fclose(reached) != 0)
        return fail("cannot write", words[2]);
    return DONE;
}

static int has(char **words)
{
    job.own = read_gtids(words[0], "gtids");
    job.have = read_gtids(words[1], "gtids");
    return gtid_ranges_has_all(&job.own, &job.have) ? DONE : NO;
}

int main(int argc, char **argv)
{
    static const char help[] =
        "usage: hotwarm-binlog has STATE OTHER\n"
        "       hotwarm-binlog take SERVER HAVE WANTED HINT OUTPUT DECRYPT\n"
        "       hotwarm-binlog meets START BACKUP <LOGS\n"
        "       hotwarm-binlog play HAVE UNTIL REACHED ERRORS <LOGS\n";
    static const struct {
        const char *name;
        int words, (*run)(char **words);
    } verbs[] = {{"has", 2, has},
                 {"take", 6, take},
                 {"meets", 2, meets},
                 {"play", 4, play}};

    if (usage_told(argc, argv, "hotwarm-binlog", version_text, help))
        return 0;
    for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
        if (argc != verbs[i].words + 2 || strcmp(argv[1], verbs[i].name) != 0)
            continue;
        const int outcome = verbs[i].run(argv + 2);

        return fflush(stdout) == 0 && !ferror(stdout)
                   ? outcome
                   : fail("cannot write", "the output");
    }
    fputs(help, stderr);
    return FAILED;
}
