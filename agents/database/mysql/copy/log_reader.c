#include "agents/database/mysql/copy/log_reader.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/database/mysql/server/binlog_layout.h"

enum {
    ROW_FLAGS_AT = BODY_AT + 6,
    LAST_ROWS = 1, /* in those flags */
    STARTED_AT = BODY_AT + 52,
    CHECKSUM_BYTES = 4,
    UUID_BYTES = 16,
    TAG_BYTES = 32,
    EVENT_BYTES = (1 << 30) + (1 << 20),
    /* The flags of MariaDB's GTID. */
    STANDALONE = 1,
    DDL = 32,
    ENDS_XA = 128
};

enum {
    QUERY = 2,
    STOP = 3,
    ROTATE = 4,
    FORMAT = 15,
    XID = 16,
    LOAD_QUERY = 18,
    TABLE_MAP = 19,
    INCIDENT = 26,
    HEARTBEAT = 27,
    MYSQL_GTID = 33,
    MYSQL_ANONYMOUS = 34,
    MYSQL_EARLIER = 35,
    XA_PREPARE = 38,
    MYSQL_HEARTBEAT = 41,
    MYSQL_TAGGED_GTID = 42,
    MARIADB_CHECKPOINT = 161,
    MARIADB_GTID = 162,
    MARIADB_EARLIER = 163,
    MARIADB_ENCRYPTION = 164,
    MARIADB_COMPRESSED_QUERY = 165
};

/* A little-endian number. Bytes beyond the event count as zeros. */
static uint64_t number_at(const struct buf *event, size_t at, size_t bytes)
{
    uint64_t number = 0;

    while (bytes-- > 0)
        number = number << 8 |
                 (at + bytes < event->len ? event->data[at + bytes] : 0);
    return number;
}

static bool read_event(struct log_reader *log)
{
    buf_reset(&log->event);
    size_t got = fread(buf_extend(&log->event, BODY_AT), 1, BODY_AT, log->file);
    const uint64_t length = number_at(&log->event, LENGTH_AT, 4);

    log->is_torn = got > 0;
    if (got < BODY_AT || length < BODY_AT || length > EVENT_BYTES)
        return false;
    got += fread(buf_extend(&log->event, length - BODY_AT), 1, length - BODY_AT,
                 log->file);
    log->is_torn = got < length;
    return !log->is_torn;
}

/* --- GTIDs --- */

static void set_author(struct gtid_range *gtid, const uint8_t uuid[UUID_BYTES])
{
    char *at = gtid->author;

    for (size_t i = 0; i < UUID_BYTES; i++)
        at += sprintf(at, "%s%02x", i >= 4 && i <= 10 && i % 2 == 0 ? "-" : "",
                      uuid[i]);
}

static struct gtid_range mariadb_gtid(uint64_t domain, uint64_t server,
                                      uint64_t number)
{
    struct gtid_range gtid = {.mariadb = true, .first = number, .last = number};

    snprintf(gtid.author, sizeof gtid.author, "%" PRIu64 "-%" PRIu64, domain,
             server);
    return gtid;
}

/* body: number (8)  domain (4)  flags (1) */
static void take_mariadb(struct log_reader *log)
{
    const struct buf *event = &log->event;
    const uint64_t flags = number_at(event, BODY_AT + 12, 1);

    log->gtid = mariadb_gtid(number_at(event, BODY_AT + 8, 4),
                             number_at(event, SERVER_AT, 4),
                             number_at(event, BODY_AT, 8));
    log->standalone = (flags & STANDALONE) != 0;
    log->is_ddl = (flags & (STANDALONE | DDL)) != 0 && (flags & ENDS_XA) == 0;
    log->time_us = number_at(event, 0, 4) * 1000000;
}

/* body: flags (1)  UUID (16)  number (8)  logical clock (17)  commit here (7)  [commit on the primary (7)]
 * The highest bit of the first time tells that the second one follows. */
static void take_mysql(struct log_reader *log)
{
    const struct buf *event = &log->event;
    uint8_t uuid[UUID_BYTES];

    for (size_t i = 0; i < UUID_BYTES; i++)
        uuid[i] = (uint8_t)number_at(event, BODY_AT + 1 + i, 1);
    set_author(&log->gtid, uuid);
    log->gtid.first = log->gtid.last = number_at(event, BODY_AT + 17, 8);
    log->time_us = number_at(event, BODY_AT + 42, 7);
    if (log->time_us >> 55 != 0)
        log->time_us = number_at(event, BODY_AT + 49, 7);
}

/* The lowest bits of the first byte that are set tell how many more bytes there are. */
static uint64_t take_varint(const struct buf *event, size_t *at)
{
    const unsigned more =
        (unsigned)__builtin_ctz(~(unsigned)number_at(event, *at, 1));
    const uint64_t number = more == 8
                                ? number_at(event, *at + 1, 8)
                                : number_at(event, *at, more + 1) >> (more + 1);

    *at += more + 1;
    return number;
}

/* body: version, size, last needed field, and then numbered fields. */
static void take_tagged(struct log_reader *log)
{
    enum { UUID = 1, NUMBER, TAG, COMMIT_HERE = 6, COMMIT_ON_PRIMARY };
    const struct buf *event = &log->event;
    uint8_t uuid[UUID_BYTES];
    size_t at = BODY_AT;

    for (int i = 0; i < 3; i++)
        take_varint(event, &at);
    for (uint64_t field; at < event->len && (field = take_varint(event, &at)) <=
                                                COMMIT_ON_PRIMARY;) {
        if (field == UUID) {
            for (size_t i = 0; i < UUID_BYTES; i++)
                uuid[i] = (uint8_t)take_varint(event, &at);
            set_author(&log->gtid, uuid);
            continue;
        }
        const uint64_t value = take_varint(event, &at);
        const size_t len = strlen(log->gtid.author);

        if (field == NUMBER) /* the lowest bit is its sign */
            log->gtid.first = log->gtid.last = value >> 1;
        if (field == TAG && value <= TAG_BYTES && at + value <= event->len) {
            snprintf(log->gtid.author + len, sizeof log->gtid.author - len,
                     ":%.*s", (int)value, (const char *)event->data + at);
            at += value;
        }
        if (field >= COMMIT_HERE)
            log->time_us = value;
    }
}

/* body: count (4), and for each: domain (4)  server (4)  number (8) */
static void take_earlier(struct log_reader *log)
{
    const struct buf *event = &log->event;
    uint64_t count = number_at(event, BODY_AT, 4) & 0xfffffff;

    log->earlier.count = 0;
    for (size_t at = BODY_AT + 4; count > 0 && at + 16 <= event->len;
         count--, at += 16) {
        const struct gtid_range gtid =
            mariadb_gtid(number_at(event, at, 4), number_at(event, at + 4, 4),
                         number_at(event, at + 8, 8));

        gtid_ranges_add(&log->earlier, &gtid);
    }
}

/* --- events --- */

/* The statement follows the schema's NUL. A checksum may come after it. */
static bool is_statement(const struct buf *event, const char *text)
{
    const size_t len = strlen(text);

    for (size_t after = 0; after <= CHECKSUM_BYTES; after += CHECKSUM_BYTES) {
        const size_t at = event->len - after - len;

        if (event->data[at - 1] == '\0' &&
            memcmp(event->data + at, text, len) == 0)
            return true;
    }
    return false;
}

static bool ends_transaction(const struct log_reader *log, unsigned type)
{
    if (type == QUERY || type == MARIADB_COMPRESSED_QUERY)
        return log->standalone || is_statement(&log->event, "COMMIT") ||
               is_statement(&log->event, "ROLLBACK");
    return type == XID || type == XA_PREPARE;
}

static enum log_event begin(struct log_reader *log,
                            void (*take)(struct log_reader *))
{
    log->gtid = (struct gtid_range){.mariadb = false};
    take(log);
    log->begins_at = number_at(&log->event, END_AT, 4) - log->event.len;
    log->is_whole = !log->gtid.mariadb;
    log->in_transaction = true;
    return LOG_BEGINS;
}

enum log_event log_reader_next(struct log_reader *log)
{
    if (!read_event(log))
        return LOG_END;
    const unsigned type = log->event.data[TYPE_AT];

    switch (type) {
    case MARIADB_GTID:
        return begin(log, take_mariadb);
    case MYSQL_GTID:
        return begin(log, take_mysql);
    case MYSQL_TAGGED_GTID:
        return begin(log, take_tagged);
    case MARIADB_EARLIER:
        take_earlier(log);
        return LOG_EARLIER;
    case INCIDENT:
        return LOG_INCIDENT;
    case FORMAT:
        /* Its checksum is that of a closed file. */
        log->event.data[FLAGS_AT] &= (uint8_t)~IN_USE;
        buf_reset(&log->format);
        buf_bytes(&log->format, log->event.data, log->event.len);
        log->formats++;
        return LOG_OTHER;
    case MYSQL_ANONYMOUS:
        log->in_transaction = false;
        return LOG_OTHER;
    case STOP:
    case ROTATE:
    case HEARTBEAT:
    case MYSQL_HEARTBEAT:
    case MYSQL_EARLIER:
    case MARIADB_CHECKPOINT:
    case MARIADB_ENCRYPTION:
        return LOG_OTHER;
    default:
        log->is_whole = log->is_whole || ends_transaction(log, type);
        return log->in_transaction ? LOG_PART : LOG_OTHER;
    }
}

/* body: thread (4)  duration (4)  length of the schema (1)  error (2) */
unsigned log_reader_error(const struct log_reader *log)
{
    const unsigned type = log->event.data[TYPE_AT];

    return type == QUERY || type == LOAD_QUERY ||
                   type == MARIADB_COMPRESSED_QUERY
               ? (unsigned)number_at(&log->event, BODY_AT + 9, 2)
               : 0;
}

/* body: id (6)  flags (2)  and for the database and the table: length (1)  name  0 */
bool log_reader_mapped(const struct log_reader *log, struct buf *name)
{
    size_t at = BODY_AT + 8;

    if (log->event.data[TYPE_AT] != TABLE_MAP)
        return false;
    for (const char *end = ".;"; *end != '\0'; end++, at++) {
        for (size_t left = number_at(&log->event, at++, 1); left > 0; left--)
            buf_printf(name, "%02" PRIX64, number_at(&log->event, at++, 1));
        buf_printf(name, "%c", *end);
    }
    return true;
}

/* The format ends with the kind of the checksums (1), and room for one. */
static bool has_checksums(const struct log_reader *log)
{
    return number_at(&log->format, log->format.len - CHECKSUM_BYTES - 1, 1) ==
           1;
}

/* body: as above, then length of the status (2)  [about the loaded file (13)]  status  schema  0  text */
bool log_reader_statement(const struct log_reader *log, struct log_text *text)
{
    const struct buf *event = &log->event;
    const unsigned type = event->data[TYPE_AT];
    const size_t from = BODY_AT + (type == LOAD_QUERY ? 27U : 14U) +
                        number_at(event, BODY_AT + 8, 1) +
                        number_at(event, BODY_AT + 11, 2),
                 to = event->len - (has_checksums(log) ? CHECKSUM_BYTES : 0);

    *text = (struct log_text){};
    if (type != QUERY && type != LOAD_QUERY)
        return type == MARIADB_COMPRESSED_QUERY;
    if (from < to)
        *text = (struct log_text){event->data + from, to - from};
    return from < to;
}

/* Written, updated and deleted rows in two versions; MySQL's partial updates; MariaDB's compressed rows. */
static bool has_rows(unsigned type)
{
    return (type >= 23 && type <= 25) || (type >= 30 && type <= 32) ||
           type == 39 || (type >= 166 && type <= 171);
}

static void renew_checksum(const struct log_reader *log, struct buf *event)
{
    const size_t len = event->len - CHECKSUM_BYTES;
    uint32_t crc = UINT32_MAX;

    if (!has_checksums(log))
        return;
    for (size_t i = 0; i < len; i++) {
        crc ^= event->data[i];
        for (int bit = 0; bit < 8; bit++)
            crc = crc >> 1 ^ (crc & 1 ? 0xedb88320 : 0);
    }
    for (size_t i = 0; i < CHECKSUM_BYTES; i++)
        event->data[len + i] = (uint8_t)(~crc >> 8 * i);
}

void log_reader_put_split(struct log_reader *log, size_t bytes, FILE *file)
{
    struct buf *event = &log->event;
    bool splits = false;

    if (event->data[TYPE_AT] == TABLE_MAP)
        buf_bytes(&log->tables, event->data, event->len);
    if (has_rows(event->data[TYPE_AT]) && event->len > ROW_FLAGS_AT) {
        const bool ends = event->data[ROW_FLAGS_AT] & LAST_ROWS;

        log->row_bytes += event->len;
        splits = !ends && log->row_bytes >= bytes;
        if (ends)
            buf_reset(&log->tables);
        if (ends || splits)
            log->row_bytes = 0;
    }
    if (splits) {
        event->data[ROW_FLAGS_AT] |= LAST_ROWS;
        renew_checksum(log, event);
    }
    fwrite(event->data, 1, event->len, file);
    if (splits && log->tables.len > 0)
        fwrite(log->tables.data, 1, log->tables.len, file);
}

/* body: version (2)  the server's version (50)  the server's start, or 0 in a later file (4) */
void log_reader_hide_start(struct log_reader *log)
{
    if (log->formats == 0 || log->format.len < STARTED_AT + 4 + CHECKSUM_BYTES)
        return;
    memset(log->format.data + STARTED_AT, 0, 4);
    renew_checksum(log, &log->format);
}

/* --- files --- */

static bool has_magic(FILE *file)
{
    char magic[MAGIC_BYTES];

    errno = EBADMSG;
    return fread(magic, MAGIC_BYTES, 1, file) == 1 &&
           memcmp(magic, LOG_READER_MAGIC, MAGIC_BYTES) == 0;
}

static bool open_decrypted(struct log_reader *log, const char *path,
                           uint64_t offset, const char *decrypt)
{
    char number[24];
    int ends[2];

    fclose(log->file);
    log->file = NULL;
    if (decrypt == NULL || pipe2(ends, O_CLOEXEC) != 0)
        return false;
    snprintf(number, sizeof number, "%" PRIu64, offset);
    log->decrypter = fork();
    if (log->decrypter == 0) {
        if (dup2(ends[1], STDOUT_FILENO) >= 0)
            execl("/bin/sh", "sh", "-c", decrypt, "sh", path, number, NULL);
        _exit(127);
    }
    close(ends[1]);
    log->file = fdopen(ends[0], "r");
    return log->file != NULL && has_magic(log->file);
}

bool log_reader_open(struct log_reader *log, const char *path, uint64_t offset,
                     const char *decrypt)
{
    *log = (struct log_reader){.file = fopen(path, "re")};
    if (log->file == NULL)
        return false;
    if (offset < MAGIC_BYTES)
        offset = MAGIC_BYTES;
    /* MySQL gives an encrypted file another magic. A power cut may leave a file without events. */
    if (!has_magic(log->file))
        return feof(log->file) || open_decrypted(log, path, offset, decrypt);
    log_reader_next(log);
    if (read_event(log) && log->event.data[TYPE_AT] == MARIADB_ENCRYPTION)
        return open_decrypted(log, path, offset, decrypt);
    return fseeko(log->file, (off_t)offset, SEEK_SET) == 0;
}

bool log_reader_close(struct log_reader *log)
{
    bool ok = log->file != NULL && !ferror(log->file);
    int status;

    if (log->file != NULL)
        fclose(log->file);
    if (log->decrypter > 0)
        ok = waitpid(log->decrypter, &status, 0) > 0 && status == 0 && ok &&
             !log->is_torn;
    buf_free(&log->event);
    buf_free(&log->format);
    buf_free(&log->tables);
    free(log->earlier.list);
    return ok;
}
