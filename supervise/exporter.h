/* exporter: `hotwarm metrics --listen` beside the daemon.
 *
 * WHAT
 *   Runs it if there is the option --metrics, and logs its output. When it ends it is
 *   restarted after a second; if it keeps ending, the pause doubles up to about a minute.
 *   It waits if its port is in use, for example by the exporter of another group.
 *
 * INVARIANTS (tests/supervise/run)
 *   Nothing that happens to it fails the replica.
 *   It ends with this process, and holds none of its descriptors.
 *
 * OWNERSHIP
 *   The struct is the caller's, and must not move.
 */
#ifndef HOTWARM_SUPERVISE_EXPORTER_H
#define HOTWARM_SUPERVISE_EXPORTER_H

#include "lib/log.h"
#include "supervise/helper.h"
#include "supervise/options.h"
#include "supervise/timer.h"

struct exporter {
    const struct options *options;
    char address[128]; /* "": none */
    struct helper *helper;
    struct timer restart;
    uint64_t started_ms, pause_ms;
    unsigned lines; /* that were logged since it started */
    struct log_seldom more_lines;
};

void exporter_start(struct exporter *exporter, qb_loop_t *loop,
                    const struct options *options);
void exporter_stop(struct exporter *exporter);

/* From now on it serves there; "": nowhere. */
void exporter_move(struct exporter *exporter, const char *address);

#endif
