/* catalog: all commands, as COMMAND and docs/tables/commands.md describe them.
 *
 * WHAT
 *   One row for each command that clients may send on the data socket: what Redis'
 *   COMMAND INFO reports for it, its arguments and purpose, and how it differs from
 *   Redis. tests/redis/page generates the page in docs/ from it.
 *
 * INVARIANTS
 *   Flags, arity and keys are those of the real server (tests/redis/compare). Every
 *   command of the key space has a row, and every row is answered
 *   (tests/unit/daemon/keyspace/test_written.c, tests/redis/answers).
 *
 * NOT HERE
 *   What a command does: daemon/keyspace/command.h, session.h, connection.h.
 */
#ifndef HOTWARM_DAEMON_FRONTEND_CATALOG_H
#define HOTWARM_DAEMON_FRONTEND_CATALOG_H

#include "daemon/frontend/session.h"

enum catalog_group {
    CATALOG_STRING,
    CATALOG_GENERIC,
    CATALOG_HASH,
    CATALOG_LIST,
    CATALOG_TRANSACTIONS,
    CATALOG_PUBSUB,
    CATALOG_CONNECTION,
    CATALOG_SERVER,
    CATALOG_HOTWARM,
    CATALOG_GROUPS
};

struct catalog_row {
    const char *name; /* upper case */
    int arity;        /* this and the keys: as in struct command */
    int first_key, last_key, key_step;
    const char *flags, *categories, *tips; /* Redis', with blanks between */
    const char *keys; /* access flags; a | separates the keys */
    enum catalog_group group;
    const char *arguments, *summary;
    const char *differs; /* from Redis, in whole sentences, or "" */
};

/* The rows by ascending name, from 0; NULL after the last. */
const struct catalog_row *catalog_at(size_t at);
size_t catalog_count(void);

/* The row of that name, in any case, or NULL; and its place. */
const struct catalog_row *catalog_find(const struct core_arg *name);
size_t catalog_place(const struct catalog_row *row);

/* Its name in lower case. */
void catalog_print_name(struct buf *text, const struct catalog_row *row);

/* Answers COMMAND; argc is at least 1. */
void catalog_answer(const struct session_facts *facts,
                    const struct core_arg *argv, size_t argc,
                    struct buf *reply);

#endif
