/* cluster: what Pacemaker is told, through its own tools.
 *
 * WHAT
 *   Three things, each by one command at a time, beside the loop:
 *
 *     score   crm_attribute --promotion=RESOURCE --update=N | --delete
 *     why     crm_attribute --name=hotwarm-GROUP-why --lifetime=reboot …
 *     report  crm_mon (is the resource managed, its fail count), then
 *             crm_resource --fail, then crm_mon until the count has moved
 *
 *   Wanted values are remembered, and a command sets the newest; when it
 *   fails it is repeated, after CLUSTER_RETRY_MIN_MS doubling up to
 *   CLUSTER_RETRY_MAX_MS. A score of an earlier life is removed before this
 *   one's first.
 *
 *   Each change makes Pacemaker think again, and what it had begun is then not
 *   always ended as it was meant. So two things are kept back for hold_ms:
 *     - why: it is written once it has stood for so long. Most reasons pass by
 *       themselves, as those of a start.
 *     - after cluster_hold, a score that moves but stays positive: a change of
 *       parameters moves it on all nodes while Pacemaker still reloads.
 *
 *   Pacemaker loses scores, so the CIB is asked every score_interval_ms, and CLUSTER_CALM times
 *   less often once a score has stood for as many intervals. If it has another one:
 *     - the score is set again, because a restarted pacemaker-attrd has forgotten it;
 *     - attrd_updater --refresh has attrd write what it holds. When a node's pacemaker-controld
 *       ends, the DC deletes the node's attributes in the CIB, and a half of the cluster that was
 *       away can bring a removed one back. attrd is told of neither, and drops what is set again.
 *
 * STATES
 *   following   wanted values are set, as above
 *   asking, failing, checking     a report, once, then idle
 *   clearing    score and why are deleted, one attempt each, then idle; after
 *               cluster_leave_why that text is set instead
 *   idle        nothing is done any more
 *
 *     following -> asking -> failing -> checking -> idle
 *         |           |_________|__________|________^
 *         |___________|_________|__________|-> clearing -> idle
 *
 * INVARIANTS
 *   At most one report in a life; none once clearing has begun; none where
 *   Pacemaker does not manage the resource (maintenance mode of cluster, node
 *   or resource; is-managed=false): there it would lose its promoted role.
 *   tests/supervise/run.
 *
 * NOT HERE
 *   When: life.h. Running a command: command.h.
 */
#ifndef HOTWARM_SUPERVISE_CLUSTER_H
#define HOTWARM_SUPERVISE_CLUSTER_H

#include <stdbool.h>
#include <stdint.h>

#include <qb/qbloop.h>

#define CLUSTER_CALM 4
#define CLUSTER_RETRY_MIN_MS 250
#define CLUSTER_RETRY_MAX_MS 10000
#define CLUSTER_COMMAND_MS 10000 /* one command */
#define CLUSTER_REPORT_MS 15000  /* a whole report */
#define CLUSTER_CLEAR_MS 5000    /* all of clearing */

/* A score that no constraint outweighs. */
#define CLUSTER_SCORE_NEVER (-1000000)

/* The lowest score with which Pacemaker promotes. Here, 0 means none. */
#define CLUSTER_SCORE_ZERO (-2)

struct cluster;

/* What the texts point into must outlive it. */
struct cluster_settings {
    const char *resource; /* as in OCF_RESOURCE_INSTANCE */
    const char *node;     /* Pacemaker's name of this node */
    const char *group;    /* NULL: there will never be a why */
    const char *tools_dir;
    uint32_t score_interval_ms; /* 0: there will never be a score */
    uint32_t hold_ms;
    uint32_t report_delay_ms; /* a part of CLUSTER_REPORT_MS */
    bool resumes; /* the score of an earlier life stays until the first one */
};

/* Never NULL. */
struct cluster *cluster_new(qb_loop_t *loop,
                            const struct cluster_settings *settings);
void cluster_free(struct cluster *cluster);

/* Wanted from now on; 0 removes. Ignored unless following. A score is in place
 * when cluster_score_is_set says so. */
void cluster_set_score(struct cluster *cluster, int score);

/* Wanted from now on; "" removes. Ignored unless following. */
void cluster_set_why(struct cluster *cluster, const char *text);

/* Scores that move, from one to another, are kept back for hold_ms. */
void cluster_hold(struct cluster *cluster);

/* Asks whether Pacemaker manages the resource on this node. `done` is called once,
 * perhaps from within this call, with "yes", "no" or "unknown". One at a time: who
 * asks while that goes on is answered with it. */
void cluster_ask_managed(struct cluster *cluster,
                         void (*done)(void *context, const char *answer),
                         void *context);

/* Sets the score again now, because somebody found it missing. */
void cluster_refresh(struct cluster *cluster);

/* Tells Pacemaker that the resource has failed. `done` is called once, within
 * CLUSTER_REPORT_MS, unless cluster_clear comes first. Only while following. */
void cluster_report(struct cluster *cluster, void (*done)(void *context),
                    void *context);

/* cluster_clear is to set why to this text: it then outlives the daemon, until the
 * next one says its own. */
void cluster_leave_why(struct cluster *cluster, const char *text);

/* Deletes score and why. `done` is called once, within CLUSTER_CLEAR_MS,
 * perhaps from within this call. At any time, once. */
void cluster_clear(struct cluster *cluster, void (*done)(void *context),
                   void *context);

/* For status: the newest wanted score, -1 before the first; whether Pacemaker
 * has it; the newest why. */
int cluster_score(const struct cluster *cluster);
bool cluster_score_is_set(const struct cluster *cluster);
const char *cluster_why(const struct cluster *cluster);

#endif
