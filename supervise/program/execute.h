/* execute: the program's process, from fork to exec.
 *
 * WHAT
 *   Standard input is /dev/null, output and errors go where the caller says (relay.h);
 *   no other descriptor is open. A log file that the program's user cannot write to is a
 *   reason not to execute it.
 *
 * OWNERSHIP
 *   The struct is the caller's; execute_end frees what is in it.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_EXECUTE_H
#define HOTWARM_SUPERVISE_PROGRAM_EXECUTE_H

#include <stdbool.h>

#include "supervise/process.h"
#include "supervise/program/enter.h"

struct execute {
    struct process process;
    int pipe; /* ends when it is executed, or says why not */
    char reason[512];
};

/* The program is killed when this process ends; or, unless `lifeline` is -1, when that pipe has no
 * writer left. It then has the pipe open too. 0 or errno. */
int execute_start(struct execute *execute, const struct enter *enter,
                  int output, int errors, int lifeline);

/* When the pipe can be read: whether it is decided; then `reason` says why it was not
 * executed, or is "". */
bool execute_decided(struct execute *execute);

void execute_end(struct execute *execute);

#endif
