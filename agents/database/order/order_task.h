/* order_task: a driver's part of an order (tools/order/order.h).
 *
 * WHAT
 *   Each task is one call of the agent's internal action `order`, as root, with the resource's
 *   parameters. Standard input has its name and its arguments, each ended by NUL.
 *
 *      standard output    the result, for the command
 *      standard error     its last line is shown as progress; after a failure, as the reason
 *      exit code          0: done
 *
 *   A task must be repeatable after an interruption at any point. It runs beside Pacemaker's actions,
 *   unless it takes the turn (node/turn.h). The server may be stopped, and its directory empty.
 *   Soon after ocf_deadline_ms its process group is killed. A process that is to outlast it needs its
 *   own session and its own output.
 *
 *   Nodes are upgraded one by one, so a task whose arguments or result change needs a new name.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_ORDER_TASK_H
#define HOTWARM_AGENTS_DATABASE_ORDER_ORDER_TASK_H

#include "agents/database/driver.h"

/* The descriptor of the lock. Other tasks wait while it is open. */
enum { ORDER_TASK_LOCK_FD = 100 };

struct action;

struct order_call {
    struct ocf *ocf;
    const struct database *database;
    void *context;         /* the driver's */
    struct action *action; /* node/action.h */
    const char *name;
    const char *const *words; /* the arguments, then NULL */
    size_t count;
};

/* A table of these ends with {0}, and is listed in `orders` of struct database_kind. */
struct order_task {
    const char *name; /* KIND-VERB, or a pattern such as KIND-* */
    size_t needs;     /* the least number of arguments */
    int (*run)(const struct order_call *call);
};

/* For the action: reads the name and the arguments, and runs that task. */
int order_task_perform(struct order_call call);

/* Prints a line of progress, or a reason of any length. */
void order_task_say(const char *format, ...)
    __attribute__((format(printf, 1, 2)));
#define ORDER_TASK_FAIL(...) (order_task_say(__VA_ARGS__), 1)

/* Runs a program as that user, in /, with the task's output, and returns its exit code. A name without
 * a slash is that of an installed script. `input` is its standard input, and may be NULL. */
int order_task_run(uid_t uid, const char *input, const char *const *argv);
#define ORDER_TASK_RUN(uid, input, ...)                                        \
    order_task_run(uid, input, (const char *const[]){__VA_ARGS__, NULL})

#endif
