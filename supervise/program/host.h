/* host: a program's life, as its agent tells it on RUN_DIR/RESOURCE/socket.
 *
 * WHAT
 *   Line protocol (lines.h), for root:
 *
 *     begin [MS]          starts the program; answered when it is ready, or after MS with
 *                         what is missing; then it is ended
 *     end [MS]            ends it, within MS; answered when nothing is left of it
 *     stop [MS]           likewise, and hotwarm-program too
 *     role WORD [TOKEN]   promoted or unpromoted from now on
 *     serves PORT WORD    "ready up WORD" is said there until the program ends; 0: nowhere
 *     score WORD          the promotion score: score.h
 *     refresh             sets the promotion score again
 *     signal NAME         to the program; KILL is for all of its family, and succeeds if it has ended
 *     abandon             if it is running: it is killed, and has failed even before it ends
 *     run MS COMMAND      /bin/sh -c, as the program's user; killed after MS
 *     status              lines "name value": supervisor_pid, pid (-1: none), state
 *                         (as below), role, token, score, score_set
 *     started             the arguments of this program, a line each
 *
 *   Answers end in the line "ok", or are one line "error TEXT".
 *
 * STATES
 *                idle       starting       running      ending       failed
 *     begin      starting   waits too      "ok"         error        error
 *     ready      -          running        -            -            -
 *     end        "ok"       ending         ending       waits too    "ok"
 *     stop       leaving    ending, then leaving        leaving      leaving
 *     it ends    -          idle; error    failed       idle         -
 *     reported   -          -              -            -            leaving
 *
 *   Leaving: the score is deleted, and what is left of the family killed; then this
 *   program ends.
 *
 * INVARIANTS (tests/supervise/run-program)
 *   Pacemaker is told of a failure only out of "running", once, and not once an end
 *   was asked for. A failure before that is told by the answer to "begin".
 *   "ok" to end and stop: nothing of the family is there any more; to stop: the lock
 *   is free, so that a start may follow at once.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_HOST_H
#define HOTWARM_SUPERVISE_PROGRAM_HOST_H

#include <qb/qbloop.h>

#include "supervise/program/agentcheck.h"
#include "supervise/program/guard.h"
#include "supervise/program/options.h"
#include "supervise/program/relay.h"

#define HOST_LINE_MAX 4096
#define HOST_LIMIT_MAX_MS 3600000

struct host_settings {
    const struct program_options *options;
    const char *node; /* Pacemaker's name of this one */
    const struct family *family;
    int socket; /* listens */
    const char *socket_path;
    const char *notify_path;
    const char *trial_path;
    const char *output_path; /* for relay_save */
    int lock_fd;
    struct agentcheck *check;
    struct relay *relay; /* the host starts and ends it */
    struct guard_will
        *will; /* may be NULL. If it names a program, that is taken over */
};

struct host;

/* 0 or errno. What `settings` points to must outlive it. */
int host_start(qb_loop_t *loop, const struct host_settings *settings,
               struct host **host);

/* As a stop on the socket. */
void host_stop(struct host *host);

/* NULL is allowed. */
void host_free(struct host *host);

enum host_word {
    HOST_BEGIN,
    HOST_END,
    HOST_STOP,
    HOST_ROLE,
    HOST_SERVES,
    HOST_SCORE,
    HOST_REFRESH,
    HOST_SIGNAL,
    HOST_ABANDON,
    HOST_RUN,
    HOST_STATUS,
    HOST_STARTED
};

struct host_request {
    enum host_word word;
    uint64_t ms;
    const char *text; /* what is said behind the word, and behind MS */
};

/* 0; or RESULT_MALFORMED. `text` points into the line. */
int host_parse(const char *line, struct host_request *request);

#endif
