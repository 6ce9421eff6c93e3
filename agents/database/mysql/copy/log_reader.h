/* log_reader: reads a binary log event by event, and tells its transactions apart.
 *
 * WHAT
 *   server/binlog.h shows the format. That module maps a file, and this one also reads a pipe: only the server
 *   can decrypt its logs. It holds one event at a time.
 *
 * INVARIANTS (tests/tool/binlog)
 *   No content makes it read beyond an event.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_LOG_READER_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_LOG_READER_H

#include <sys/types.h>

#include "agents/database/mysql/copy/gtid_ranges.h"
#include "lib/buf.h"

#define LOG_READER_MAGIC "\376bin"

enum log_event {
    LOG_END,      /* of the file, or a torn event */
    LOG_BEGINS,   /* a transaction: see `gtid`, `time_us` and `begins_at` */
    LOG_PART,     /* of that transaction */
    LOG_EARLIER,  /* MariaDB's transactions before this file: see `earlier` */
    LOG_INCIDENT, /* the server has made a change that it could not log */
    LOG_OTHER
};

struct log_reader {
    struct buf event;  /* the current one */
    struct buf format; /* the last one that describes the format */
    uint64_t formats;  /* how many of those there were */
    struct gtid_ranges earlier;

    struct gtid_range gtid;
    uint64_t time_us; /* MariaDB has whole seconds */
    uint64_t begins_at;
    bool
        is_whole; /* MariaDB: its last event has been read. MySQL removes a torn one */
    bool standalone; /* MariaDB: it is one statement, without a commit */
    bool is_ddl;     /* MariaDB: it has DDL, alone or beside rows */

    struct buf tables; /* the events that name those of the current statement */
    size_t row_bytes;

    FILE *file;
    pid_t decrypter;
    bool in_transaction, is_torn;
};

/* Goes on at `offset` after the format. For an encrypted file, it runs the shell command `decrypt`, with the
 * path and the offset as its arguments. False: see errno. log_reader_close follows in either case. */
bool log_reader_open(struct log_reader *log, const char *path, uint64_t offset,
                     const char *decrypt);

enum log_event log_reader_next(struct log_reader *log);

/* The error with which the current event's statement has failed after it had changed something, or 0. */
unsigned log_reader_error(const struct log_reader *log);

/* Whether the current event maps a table. It then appends "DATABASE.TABLE;", with both names in hex. Without that
 * event, a replica skips the table's rows. */
bool log_reader_mapped(const struct log_reader *log, struct buf *name);

struct log_text {
    const unsigned char *bytes; /* NULL: it is compressed */
    size_t len;
};

/* Whether the current event is a statement. */
bool log_reader_statement(const struct log_reader *log, struct log_text *text);

/* Writes the current event of a transaction, and ends a statement whenever its rows have reached `bytes`. The rest
 * follows as another statement of the same transaction. */
void log_reader_put_split(struct log_reader *log, size_t bytes, FILE *file);

/* Makes a new `format` no longer tell that the server has just started. A replica would drop its temporary tables. */
void log_reader_hide_start(struct log_reader *log);

/* After LOG_END, false means that the file could not be read to its end. */
bool log_reader_close(struct log_reader *log);

#endif
