/* unit: the systemd unit with which the distribution would run the same server.
 *
 * WHAT
 *   The server gets that unit's limits and OOM score. The unit itself becomes a stand-in, which
 *   shows whether the cluster runs the server, and never starts or stops one. hotwarm-unit, beside
 *   this file, talks to systemd. Without systemd or such a unit, nothing happens.
 *
 * INVARIANTS (tests/cluster/packages, the part `units`)
 *   No action of Pacemaker fails because of systemd, and only a start waits for it, briefly.
 *   A unit stays as it is until the cluster has run its server on this node.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SERVER_UNIT_H
#define HOTWARM_AGENTS_DATABASE_SERVER_UNIT_H

#include "agents/common/program.h"

enum { UNIT_TEXT_BYTES = 600 };

/* Names are without ".service". */
struct unit {
    /* With blanks between them; the first one that exists counts. "": there is none. */
    char names[UNIT_TEXT_BYTES];
    /* The unit that people type for all servers of this kind, or "". */
    const char *umbrella;
    /* "USER HELPER ARGUMENT": that user runs `HELPER reload ARGUMENT`. "": it cannot reload. */
    char reload[UNIT_TEXT_BYTES];
};

/* program_start with the unit's limits and OOM score. The caller keeps the raised limits. */
int unit_start_program(const struct ocf *ocf, const struct program *program);

/* The server runs; it has stopped. The stand-in follows in the background. */
void unit_tend(const struct ocf *ocf);
void unit_end(const struct ocf *ocf);

/* After a stop: the unit runs its own server again. An enum ocf_exit, with a reason. */
int unit_release(const struct ocf *ocf);

#endif
