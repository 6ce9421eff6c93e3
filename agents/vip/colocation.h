/* colocation: the databases with whose primaries constraints place this address.
 *
 * WHAT
 *   Pacemaker moves no primary for an address that has failed beside it: it leaves the address
 *   stopped. So the database has to learn of a lost link, and give up its role itself.
 */
#ifndef HOTWARM_AGENTS_VIP_COLOCATION_H
#define HOTWARM_AGENTS_VIP_COLOCATION_H

#include "lib/ocf.h"

/* Runs `action`. If that fails beside such a primary, the database is made to look at the
 * interface (followers_need_link). If it succeeds, that ends. */
int colocation_watch(struct ocf *ocf, int (*action)(struct ocf *ocf));

/* After a start or a stop: tells such databases whether the address is here, so that their clients at it can be
 * made to wait during a move (agents/database/fast/gate.h). */
void colocation_note(const struct ocf *ocf, bool here);

#endif
