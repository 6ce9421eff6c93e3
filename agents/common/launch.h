/* launch: a program that makes itself a daemon, and what it says if it cannot.
 *
 * WHAT
 *   The one place of the agents that forks. The program gets /dev/null as
 *   input and output, a pipe as standard error, and no other descriptor. It
 *   must end by itself once its daemon is on its own.
 *
 *      launch_start --> launch_poll ... launch_poll --> launch_end
 *
 * OWNERSHIP
 *   launch_end closes what launch_start opened. It does not kill: a program
 *   that still runs goes on, as a child of init.
 */
#ifndef HOTWARM_AGENTS_LAUNCH_H
#define HOTWARM_AGENTS_LAUNCH_H

#include <stdbool.h>
#include <sys/types.h>

#include "lib/ocf.h"

enum { LAUNCH_LINE_MAX = 256 };

/* The PATH of what runs as another user, here and under hotwarm-program. */
#define LAUNCH_PATH                                                            \
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

struct launch {
    pid_t pid;
    int errors; /* the pipe; -1: not open */
    bool ended; /* the program, not its daemon */
    int status; /* its exit code; 128 + signal */
    bool fresh; /* the next byte begins a line */
    size_t len;
    char line[LAUNCH_LINE_MAX]; /* its last line that is not empty, cut */
    /* NULL after launch_start. When set: `line` is the first one that has this word
     * in it, if there is one. */
    const char *word;
};

/* 0, or the errno of what failed; then launch_end need not be called. */
int launch_start(struct launch *launch, char *const *argv);

/* Waits up to `ms` for the program's end; reads what it said. */
void launch_poll(struct launch *launch, int ms);

void launch_end(struct launch *launch);

/* launch_poll and launch_end. False: it still ran at `until_ms`, and was killed. */
bool launch_finish(struct launch *launch, uint64_t until_ms);

/* If the program has not ended: adds its state to the reason that was just given. */
void launch_explain(const struct ocf *ocf, const struct launch *launch);

/* All of it, until the program has ended or the action has to: OCF_SUCCESS when it ended
 * well, else with the reason that it gave, or that could be seen. */
int launch_run(const struct ocf *ocf, char *const *argv);

/* launch_start as that user (as_user.h), in /, with nothing of the agent's environment and without
 * its terminal. `output` is a file for its output, or -1. If it cannot be executed, it ends with
 * status 127. */
int launch_start_as(struct launch *launch, char *const *argv, uid_t uid,
                    int output);

/* The same change, for a child process of the caller. */
bool launch_become_user(uid_t uid);

/* launch_run in the same way. */
int launch_run_as(const struct ocf *ocf, char *const *argv, uid_t uid);

/* Whether LAUNCH_PATH has a program of that name. */
bool launch_is_installed(const char *name);

/* Starts the agents' binary with the argument `name`, and does not wait for it. */
void launch_self(const char *name);

/* For such a process: becomes a daemon of that name, with syslog, and without the parameters of
 * the action that has started it, which may be secret. */
bool launch_become_daemon(const char *name);

#endif
