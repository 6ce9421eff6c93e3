/* watch: the side of hotwarmd that people and their monitoring see.
 *
 * WHAT
 *   Inspects the core after each step, and turns changes into events (event_log.h,
 *   outage.h) and histograms (latency.h). It decides nothing. On the control socket:
 *
 *      HOTWARM REPORT              the lines of HOTWARM STATUS, and what else is counted:
 *                                    lags       NODE=ENTRIES,BYTES,MS of each replica, with
 *                                               blanks between (core/summary.h); leader only
 *                                    commit_…   from an entry's arrival to its commit
 *                                    flush_…    from a disk effect to its STORED
 *                                    views_total, failovers_total, interruptions_total
 *      HOTWARM SURVEY REPORT       that of all replicas (survey.h)
 *      HOTWARM SURVEY HISTORY      their last events (lib/event.h)
 *      HOTWARM SURVEY HASHES SEQ   node, applied_seq and durable_seq of each; log_hash and
 *                                  keys_hash at SEQ if it has them (core/trail.h)
 *
 *   A key ends in its unit. One that ends in _total only grows while the daemon runs.
 *
 * OWNERSHIP
 *   struct watch is the caller's, and must not move; a zeroed one can be closed.
 */
#ifndef HOTWARM_WATCH_WATCH_H
#define HOTWARM_WATCH_WATCH_H

#include "daemon/frontend/frontend.h"
#include "daemon/ring.h"
#include "daemon/watch/event_log.h"
#include "daemon/watch/latency.h"
#include "daemon/watch/outage.h"
#include "daemon/watch/survey.h"

struct watch {
    struct frontend *frontend;
    struct ring *ring;
    struct event_log *event_log;
    bool logs; /* events go to the log: there is no journal */
    struct summary before;
    uint64_t told_epoch;
    uint64_t told[EVENT_KINDS]; /* how many of each */
    struct latency commit, flush;
    struct outage outage;
    struct survey survey;
    struct clock_timer timer;
};

/* `frontend` and `ring` must be open. Registers with both for reports and surveys. 0 or
 * errno. */
int watch_open(struct watch *watch, struct frontend *frontend,
               struct ring *ring);

/* After that event's step, before server_flush. */
void watch_step(struct watch *watch, const struct core_event *event);

/* Does a survey wait for the applied state? */
bool watch_listens(const struct watch *watch);

/* The process ends for that reason. */
void watch_failed(struct watch *watch, const char *what, const char *why);

void watch_close(struct watch *watch);

#endif
