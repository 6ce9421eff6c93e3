/* order: how a command has work done on a database's nodes, without SSH.
 *
 * WHAT
 *   The command decides, and the nodes perform named tasks (agents/database/order/order_task.h). A task
 *   needs only the node's replica: the database may be stopped, unmanaged or empty.
 *
 *      order_open --> ORDER_TASK … --> order_begin --> ORDER_TASK, order_note … --> order_finish
 *                     checks                           changes                      order_close
 *
 *   From order_begin to order_finish the order is unfinished, also after a power cut. The status
 *   then says what to type, and no other kind of order can begin. A repetition finds the notes.
 *
 *   Functions that return int return an exit code, and have printed the error.
 *
 * INVARIANTS (tests/tool/order)
 *   One command at a time changes a database. A node performs its tasks one at a time.
 *   A task that has begun continues if the command is interrupted, so order_hold waits for it.
 *   If its worker is killed too, only the tasks on its own node wait for more than 10 s.
 *   A task that was lost does not begin after a later one.
 *
 * NOT HERE
 *   The messages, and why only root can give or read an order: order_wire.h.
 */
#ifndef HOTWARM_TOOLS_ORDER_H
#define HOTWARM_TOOLS_ORDER_H

#include "agents/database/flow/record_store.h"
#include "tools/facts/cluster.h"
#include "tools/order/order_wire.h"

enum order_state {
    ORDER_WORKING,
    ORDER_DONE,
    ORDER_FAILED,
    ORDER_LOST /* no answer: the task may have been done, or may still run */
};

struct order_answer {
    char node[RECORD_NAME_BYTES];
    enum order_state state;
    int code;       /* what the task has returned */
    char *output;   /* its standard output, unchanged; never NULL */
    char *text;     /* its last progress, or why it has failed; never NULL */
    json_t *values; /* the lines "NAME VALUE" of the output, as texts */
};

struct order {
    const struct call *call;
    const json_t *cluster, *resource;
    const char *name, *kind;
    bool resumes; /* order_open has found an unfinished order of this kind */

    /* The caller may change these between tasks. */
    json_t *parameters;   /* what the agents get: a copy of the resource's */
    uint64_t timeout_s;   /* then a task is killed; 600 */
    uint64_t patience_ms; /* then a silent node is ORDER_LOST; 20 s */
    bool
        overrides; /* another kind's unfinished order is ignored, and order_begin replaces it */
    bool quiet; /* a task's progress and failures are not printed */

    /* Of the last task, in the order of its nodes. */
    struct order_answer answers[RECORD_NODES];
    size_t count;

    struct record_store_conn store; /* use order_store */
    json_t *notes;
    char *stored; /* ORDER_KEY, as last seen */
    char holder[ORDER_ID_BYTES];
    char *given; /* the resource's parameters at order_open, as XML */
    unsigned tasks;
    bool begun, waited;
    pid_t renewer;
};

/* For a command that can do without tasks: whether this user can order any. It prints nothing. */
bool order_is_possible(const json_t *resource);

/* Needs root, and a database. `kind` is the command's name. Changes nothing. order_close follows in
 * either case; the arguments must last until then. */
int order_open(struct order *order, const struct call *call,
               const json_t *cluster, const json_t *resource, const char *kind);
void order_close(struct order *order);

/* For --check: refuses while an order of another kind is unfinished. */
int order_check(struct order *order);

/* order_check, and then keeps other commands out until order_close. Stores nothing. */
int order_hold(struct order *order);

/* order_hold, and then stores the order with its notes. `command` is what the status tells people to
 * type, so it must have no secret. Another call replaces it. */
int order_begin(struct order *order, const char *command);

/* The same, with this command's words and its own options. */
int order_begin_as_typed(struct order *order);

/* Forgets the order and its notes. */
int order_finish(struct order *order);

/* Durable on return. A new order's first notes are stored by order_begin. "kind" and "command" are taken. */
int order_note(struct order *order, const char *key, const char *text);

/* "" if there is none. It lasts until that note changes. */
const char *order_noted(const struct order *order, const char *key);

/* Has all `nodes` (names, with blanks between them) perform a task at the same time, and waits for
 * all. `words` are its name, its arguments and NULL. COMMAND_FAILED: one has failed. Otherwise
 * COMMAND_TIMEOUT: one is lost. Arguments and output may have ORDER_TEXT_BYTES each. */
int order_task(struct order *order, const char *nodes,
               const char *const *words);
#define ORDER_TASK(order, nodes, ...)                                          \
    order_task(order, nodes, (const char *const[]){__VA_ARGS__, NULL})

/* The connection to the replica group, with a new deadline. */
struct record_store_conn *order_store(struct order *order);

#endif
