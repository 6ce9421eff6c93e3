/* program: any program, run and watched by hotwarm-program.
 *
 * WHAT
 *   For agents whose resource is a program of somebody else: service, balancer.
 *   hotwarm-program is to it what hotwarm-supervise is to hotwarmd:
 *
 *      agent --- RUN_DIR/RESOURCE/socket ---> hotwarm-program (root, own session)
 *                                             '-> the program (its user, own session)
 *                                                    '-> whatever it starts
 *
 *      program_start     begins both, and waits until the program is ready.
 *                        With `idle` hotwarm-program alone: a warm service, of
 *                        which program_begin and program_end then begin and end
 *                        the program
 *      program_look      whether it runs: one question on the socket, no fork
 *      program_signal    to the program (not to what it started), as for a reload
 *      program_stop      ends all of it
 *
 *   The program has to stay in the foreground (haproxy -W without -D; nginx with
 *   "daemon off;"): when it ends, it has failed. Pacemaker is told, by the
 *   same rules as of hotwarmd (supervise/cluster.h), what it left behind is killed,
 *   and hotwarm-program ends, so that program_look says PROGRAM_STOPPED.
 *
 *   Ending it means: drain, if there is an agent port (below); then term_signals
 *   to the program, evenly spread over stop_timeout_ms; what is left of it
 *   when it has ended gets the same; then kill_signals, and SIGKILL until there is
 *   nothing left. What the program started is known by descent, so neither a
 *   session nor a process group of its own hides it; also if hotwarm-program itself
 *   was killed.
 *
 * DRAINING
 *   With `agent_port`, hotwarm-program answers HAProxy's agent-check there:
 *
 *      ready up    the program runs and is ready
 *      drain       it is about to be ended: no new connections, please
 *      stopped     it does not run (a warm one that is not promoted), or not yet
 *
 *   Who wants to know says, for each server (agent-inter is what a planned move
 *   waits at least, and a warm service's promotion at most):
 *
 *      server n1 10.0.0.1:80 check agent-check agent-port 8081 agent-inter 500ms
 *
 *   An agent may open the port later, and add a word to "ready up" (program_serves), for
 *   checks that want to know more than whether it runs.
 *
 *   Before it ends the program it says "drain" for drain_timeout_ms. If nobody has
 *   asked within that time before, it does not wait. Where hotwarm-program is gone
 *   nobody answers, which changes nothing for HAProxy: the state stays what it
 *   was, and the ordinary check tells. Resources need not be coupled.
 *
 * STATE
 *   RUN_DIR/RESOURCE (/run/hotwarm/web), 0755 root:
 *     socket    0600, hotwarm-program's (supervise/program/host.h)
 *     lock      held while anything of it runs; the pid in it is for people
 *     notify    for sd_notify, with ready=notify
 *     output    with cause_word: the last errors of a program that has failed, for its
 *               user to read; until it is begun again
 *   What else an agent keeps while its program runs, as a generated configuration,
 *   belongs there too (program_dir); it removes that itself. Directory and lock stay.
 *
 * INVARIANTS (tests/supervise/run-program)
 *   Nothing of the program runs after program_stop, also if the program or
 *   hotwarm-program was killed before.
 *   Looking forks nothing.
 *
 * NOT HERE
 *   Programs that end by themselves, as a configuration's check: launch.h.
 */
#ifndef HOTWARM_AGENTS_PROGRAM_H
#define HOTWARM_AGENTS_PROGRAM_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/ocf.h"

enum { PROGRAM_PATH_MAX = 256, PROGRAM_WHY_MAX = 512, PROGRAM_TOKEN_MAX = 24 };

/* What is to run. NULL, false or 0 where nothing else is said: not wanted. It has the
 * environment that supervise/program/enter.h says; so HOTWARM_… that the agent sets
 * (setenv) before program_start. */
struct program {
    const char *const *argv; /* ends with NULL; argv[0] is a path */
    const char *user;        /* NULL: root */
    const char *workdir;     /* NULL: / */
    const char *pidfile;     /* written for others; nothing here reads it */
    const char *logfile;     /* its output; NULL: syslog, and so the journal */
    const char *errlogfile;  /* its errors; NULL: as its output */
    const char *log_copy; /* without logfile: also gets its output, if it can */
    const char *env_file; /* lines NAME=VALUE, as systemd's EnvironmentFile */
    /* When it is ready: NULL: once it runs; "notify": it says so (sd_notify);
     * "port:N": it listens there; "cmd:TEXT": that command says so by exit code 0,
     * run by /bin/sh as the program's user. */
    const char *ready;
    /* Of its errors, the first line with this word says why it ended, from the word on;
     * NULL: the last line does. */
    const char *cause_word;
    const char *term_signals; /* as "QUIT TERM"; NULL: TERM */
    const char *kill_signals; /* before KILL; NULL: none */
    uint64_t stop_timeout_ms; /* from the first signal to kill_signals */
    const char *agent_port;   /* PORT or ADDRESS:PORT */
    uint64_t drain_timeout_ms;
    unsigned report_delay_ms; /* from a failure until Pacemaker is told */
    bool promotable; /* give Pacemaker a constant promotion score */
    bool scored;     /* or the one that program_set_score gives */
    bool idle;
};

enum program_state {
    PROGRAM_STOPPED = 1, /* neither runs */
    PROGRAM_IDLE,        /* hotwarm-program runs, the program does not */
    PROGRAM_RUNS,        /* and is ready */
    PROGRAM_SILENT       /* something of it runs, and does not answer: `why` */
};

/* Promotion scores: -INFINITY, 1, 2, 0, and the claim of supervise/program/score.h. The database agents
 * keep these numbers in a file, which the processes of an earlier release may read. */
enum program_score {
    PROGRAM_NEVER = 0,
    PROGRAM_READY,
    PROGRAM_PREFERRED,
    PROGRAM_LAST_RESORT,
    PROGRAM_CLAIMED
};

struct program_seen {
    enum program_state state;
    bool answered;                 /* hotwarm-program did */
    bool promoted;                 /* the role that it was told last … */
    char token[PROGRAM_TOKEN_MAX]; /* … and its token; "": none */
    int pid;                       /* for people */
    char why[PROGRAM_WHY_MAX];
};

/* Where things of this resource are kept while it runs. */
void program_dir(const struct ocf *ocf, char path[PROGRAM_PATH_MAX]);

/* All are about the resource of this call (ocf_instance), end by its deadline, and
 * give an enum ocf_exit; other than OCF_SUCCESS with a reason. */

/* Succeeds too when it already runs, as it is. */
int program_start(const struct ocf *ocf, const struct program *program);

/* What runs begins anew if `program` is not what it was started with: Pacemaker 2.1.5
 * does not see to that where an instance was demoted last. */
int program_renew(const struct ocf *ocf, const struct program *program);

/* The program of an idle one: begun, and ready; ended, and nothing left of it.
 * Succeed too when that is so already. */
int program_begin(const struct ocf *ocf);
int program_end(const struct ocf *ocf);

/* As program_end, with SIGKILL alone. Pacemaker is told of no failure. */
int program_kill(const struct ocf *ocf);

/* Needs no parameter, and nobody. */
int program_stop(const struct ocf *ocf);

/* Whether it runs, waiting for an answer until the deadline. */
void program_look(const struct ocf *ocf, struct program_seen *seen);

/* The same for a stop: it leaves time to kill a hotwarm-program that does not answer. */
void program_look_briefly(const struct ocf *ocf, struct program_seen *seen);

void program_look_until(const struct ocf *ocf, uint64_t until_ms,
                        struct program_seen *seen);

/* Silence is no proof of that: a look at the deadline gets no answer. */
bool program_has_ended(const struct program_seen *seen);

/* For an agent's `stalls`. */
void program_stalls(const struct ocf *ocf, struct stall *stall);

/* For a hotwarm-program that does not answer. Its guard only waits, so only SIGSTOP can have
 * kept that from its work. */
void program_wake_guard(const struct ocf *ocf);

/* As "HUP", "SIGUSR2". "KILL" also reaches what it has started. Fails when the program does not run. */
int program_signal(const struct ocf *ocf, const char *signal);

/* Kills all of a program that runs, and tells Pacemaker of a failure at once: a process that waits
 * for a disk may not end for a long time. */
void program_abandon(const struct ocf *ocf);

/* From now on it is in that role: what a program or command that is begun later
 * finds as HOTWARM_ROLE and HOTWARM_TOKEN, and what program_look says. */
int program_set_role(const struct ocf *ocf, bool promoted, const char *token);

/* Whether Pacemaker may promote it. False: hotwarm-program does not take that. */
bool program_set_score(const struct ocf *ocf, enum program_score score);

/* Until the program ends, that port says "ready up WORD"; 0: no port does. False: `why`. */
bool program_serves(const struct ocf *ocf, unsigned port, const char *word,
                    char why[PROGRAM_WHY_MAX]);

/* A command, run by /bin/sh as the program's user, in its directory, with its
 * environment. OCF_ERR_GENERIC when it fails. */
int program_run(const struct ocf *ocf, const char *command);

/* Ignored by default. An action may let them end the action; program_end and program_signal revoke
 * that, because the program may have to be started again. */
#define PROGRAM_INTERRUPT SIGURG
#define PROGRAM_HUNG SIGWINCH

#endif
