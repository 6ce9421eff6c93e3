/* host_state: struct host, which only host.c and takeover.c use. host.h describes the states. */
#ifndef HOTWARM_SUPERVISE_PROGRAM_HOST_STATE_H
#define HOTWARM_SUPERVISE_PROGRAM_HOST_STATE_H

#include "supervise/program/ending.h"
#include "supervise/program/execute.h"
#include "supervise/program/host.h"
#include "supervise/program/score.h"

enum state { IDLE, STARTING, RUNNING, ENDING, FAILED, LEAVING, GONE };

struct host {
    qb_loop_t *loop;
    struct host_settings settings;
    const char *name; /* of the resource */
    enum state state;
    char serves[GUARD_WORD_BYTES]; /* what is said to HAProxy while it runs */
    bool stop_asked;
    bool deciding; /* whether it can be executed */
    bool ended;    /* leaving: nothing of the family is left */
    bool cleared;  /* leaving: nor of the score */
    struct family family;
    struct enter enter;
    struct execute execute;
    struct ending ending;
    uint64_t began_ms;  /* the program */
    uint64_t trial_ms;  /* how long it has to run before it is ready; trial.h */
    bool is_ready;      /* but still on trial */
    struct timer late;  /* nobody waits for longer until it is ready */
    struct timer trial; /* until it has lasted long enough; trial.h */
    struct timer beat;
    struct score score;
    struct ready *ready;
    struct relay *relay;
    struct lines *lines;
    struct cluster *cluster;
    struct command *command;
};

#endif
