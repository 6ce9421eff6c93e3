/* binlog: finds the tail of one binary log file: the writes that a history lacks.
 *
 * WHAT
 *   file:    magic (4)  event  event ...
 *   event:   time (4)  type (1)  server_id (4)  length (4)  end (4)  flags (2)  body
 *
 *   Each write begins with a GTID event. The first event describes the format, so it and the
 *   tail together are a binary log of their own. A power cut may leave a torn event at the end.
 *
 * INVARIANTS (tests/unit/agents/database/mysql/server/test_binlog.c)
 *   MySQL: an event or statement that is not known to be reversible counts as irreversible.
 *   No content makes a scan read beyond the file.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_BINLOG_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_BINLOG_H

#include "agents/database/rules/position.h"

/* The magic and the first event's header. A file must be longer. */
enum { MYSQL_BINLOG_HEADER_BYTES = 23 };

/*
 * MariaDB's probe is a statement that changes nothing, and that the agent can
 * cut off the log (tail.h). DROP TABLE would not do, because crash recovery
 * would log it again. RESTRICT ends the list of names, so a statement that
 * begins with this text drops nothing else.
 */
#define MYSQL_BINLOG_MARIADB_PROBE                                             \
    "DROP VIEW IF EXISTS mysql.hotwarm_nothing RESTRICT"

/* The caller sets `bytes` and `size`, and zeroes the rest. */
struct mysql_binlog {
    const unsigned char *bytes;
    size_t size;
    size_t head;    /* the end of the first event */
    size_t tail;    /* the first write that the history lacks; 0: none */
    size_t probes;  /* MariaDB: the probes that end the tail; 0: none */
    uint64_t first; /* MySQL: the number in that write's GTID */
    char name[POSITION_AUTHOR_BYTES + 24]; /* for a file with the tail */
    bool shares; /* MariaDB: it has a write of the history */
    bool encrypted;
    /* Why crash recovery cannot roll the tail back; NULL if it can. */
    const char *irreversible;
};

/* Whether the server has closed the file, or recovered from it. False if that is encrypted. */
bool mysql_binlog_is_closed(const struct mysql_binlog *log);

/* The tail of an encrypted file is all that is encrypted. */
void mysql_binlog_scan_mariadb(struct mysql_binlog *log,
                               const struct position *history);

/* The tail begins with the first write of `uuid` after number `last`. An encrypted file has no
 * tail, and is irreversible. */
void mysql_binlog_scan_mysql(struct mysql_binlog *log, const char *uuid,
                             uint64_t last);

/* The offset of the first write of `author` after number `last`, or else of the last event. It begins
 * with the event at `from`. In an encrypted file, it returns `from`. */
size_t mysql_binlog_seek(const struct mysql_binlog *log, size_t from,
                         const char *author, uint64_t last);

/* Whether a statement, as SHOW BINLOG EVENTS prints it, is known to change no data. */
bool mysql_binlog_is_harmless(const char *info);

/* When the last statement of the last write began on its primary, in whole seconds, as milliseconds since
 * 1970. 0: the file has no write. -1: it is encrypted. */
int64_t mysql_binlog_last_commit_ms(const struct mysql_binlog *log);

#endif
