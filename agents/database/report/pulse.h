/* pulse: whether this node serves, for actions and for the lease.
 *
 * WHAT
 *   A node serves if a new client gets an answer, a commit can reach its disks, and the addresses
 *   that follow have a link. The process hotwarm-pulse finds that out (hotwarm_pulse.h), in both failover
 *   modes. It keeps its judgement in the run directory, and notes a fault in the replica group.
 *
 * INVARIANTS (tests/ocf/run-pulse)
 *   Nothing here waits for the server or its disks, and no acknowledged write depends on it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_PULSE_H
#define HOTWARM_AGENTS_DATABASE_REPORT_PULSE_H

#include "agents/database/flow/record_store.h"
#include "agents/database/rules/judgement.h"

/* --- on this node --- */

/* After an action on a running server: starts the process, unless it runs with these parameters. */
void pulse_tend(const struct ocf *ocf);

/* Does not wait, and uses no parameter. Without a recent judgement, the node is well. */
struct pulse_view pulse_look(const struct ocf *ocf);

/*
 * An action notes each of its logins, which spares the pulse one of its own.
 * The second function returns the time of the last, or 0.
 */
void pulse_note_login(const struct ocf *ocf);
uint64_t pulse_last_login_ms(const struct ocf *ocf);

/* Asks for a full probe now, and does not wait. */
void pulse_hasten(const struct ocf *ocf);

/* Waits for a full probe that began at most 400 ms before this call, and asks for one if necessary.
 * False: the node cannot serve, or that is not known by `until_ms`. True if no pulse runs. */
bool pulse_confirm(const struct ocf *ocf, uint64_t until_ms);

/* --- in the replica group --- */

/* Whether that node has noted a fault. False if the group does not answer. */
bool pulse_is_noted(struct record_store_conn *store, const char *node);

/* The rate limit: three failovers for such faults, and then none until ten minutes have passed
 * since the first. False also if the group does not answer. */
enum { PULSE_MOVES = 3 };
bool pulse_may_move(struct record_store_conn *store);
void pulse_count_move(struct record_store_conn *store);

/* --- for the process --- */

enum { PULSE_WHY_BYTES = 256 };

/* Times are those of ocf_now_ms. */
struct pulse_sheet {
    uint64_t judged_ms;
    uint64_t proven_ms; /* when the last full probe that succeeded began */
    uint64_t since_ms;  /* when the fault began */
    struct pulse_view view;
    bool unlinked; /* right now */
    char why[PULSE_WHY_BYTES];
};

/* Zeros, unless it is recent. */
struct pulse_sheet pulse_read(const struct ocf *ocf);

#endif
