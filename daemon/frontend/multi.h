/* multi: the transactions of one connection, as Redis has them.
 *
 * WHAT
 *   MULTI EXEC DISCARD WATCH UNWATCH, and what is queued in between. EXEC hands
 *   it all on as one command (transaction.h).
 *
 *      nothing -- MULTI --> open -- a command --> queued, or refused: broken
 *         ^                  |
 *         '-- EXEC, DISCARD -'
 *
 *   A WATCH looks at its keys once all is applied here that had been acknowledged
 *   before it (CORE_BARRIER), and before anything behind it is handed on: what is
 *   read then is what was watched, or newer, and then EXEC does nothing.
 *   If the barrier fails, WATCH succeeds, and its keys count as changed.
 *   If the core refuses it, WATCH fails, and EXEC does nothing all the same.
 *
 * INVARIANTS
 *   A broken one does nothing: its EXEC is an error. What is queued and watched
 *   fits into one script: what would not is refused, as an error of its own.
 *
 * OWNERSHIP
 *   A zeroed struct is one that has nothing; multi_end gives back what it holds.
 *
 * NOT HERE
 *   Which commands are answered without the key space, whether a write would be
 *   taken: connection.h.
 */
#ifndef HOTWARM_DAEMON_MULTI_H
#define HOTWARM_DAEMON_MULTI_H

#include <stdbool.h>

#include "daemon/keyspace/transaction.h"

struct multi {
    struct transaction transaction; /* so far */
    bool open;
    bool broken;
    size_t reply_size; /* of EXEC, about: its owner's */
};

enum multi_next {
    MULTI_NOT, /* none of its own: to be carried out as if it were not there */
    MULTI_QUEUES,   /* the same, but only with EXEC: multi_run or multi_say, or
                       multi_refuse */
    MULTI_ANSWERED, /* `reply` has the answer */
    MULTI_WATCHES,  /* multi_watch, at its time */
    MULTI_EXECUTES  /* multi_exec */
};

enum multi_next multi_take(struct multi *multi, const struct core_arg *argv,
                           size_t argc, struct buf *reply);

/* The same without a struct multi: whether it may need one. */
bool multi_takes(const struct core_arg *argv, size_t argc);

/* WATCH's key, which has last changed at that sequence. False: no room, and
 * the next transaction is broken unless UNWATCH comes first. */
bool multi_watch(struct multi *multi, const struct core_arg *name,
                 uint64_t changed);

/* Queues a command of the key space; `heard`: see publish.h. */
void multi_run(struct multi *multi, const struct core_arg *argv, size_t argc,
               uint64_t heard, struct buf *reply);

/* Queues one whose answer is known: `said`. */
void multi_say(struct multi *multi, const struct buf *said, struct buf *reply);

/* Does not queue it, for that reason (RESP): the transaction is broken. */
void multi_refuse(struct multi *multi, const void *error, size_t len,
                  struct buf *reply);

/* EXEC's script; afterwards there is nothing. */
void multi_exec(struct multi *multi, struct buf *script);

void multi_end(struct multi *multi);

#endif
