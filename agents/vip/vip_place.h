/* vip_place: puts the address on this node, monitors it, and removes it. Results are exit codes of OCF. */
#ifndef HOTWARM_AGENTS_VIP_PLACE_H
#define HOTWARM_AGENTS_VIP_PLACE_H

#include "agents/vip/vip_look.h"

/* The thorough monitor speaks with the neighbours. What that takes is closing the
 * socket: the kernel waits 10 ms and more until nobody can still be using it.
 *
 * An address that another host has too still serves whom it reaches. To give it
 * up would let any host end the service, so this is told, and stays listed. */
int vip_place_monitor(struct ocf *ocf);

/* An interface that is there for this address alone is switched on by nobody else.
 * One with addresses was switched off by somebody. */
void vip_place_switch_on(const struct ocf *ocf, struct vip *vip);

/* The interface that is to have it, and its network. */
int vip_place_choose(const struct ocf *ocf, struct vip *vip,
                     struct network *network);

int vip_place_start(struct ocf *ocf);

/* Whether it could start here, but for another host that has it. */
int vip_place_validate(const struct ocf *ocf);

int vip_place_stop(struct ocf *ocf);

/* Whether it is held, and no other host has got it while it or its link was away. That takes
 * DUPLICATE_WAIT_MS, and needs no lock. */
int vip_place_check_restore(const struct ocf *ocf);

/* Announces an address that is held (held.h). One that is missing is added first, if `may_add`. */
int vip_place_restore(struct ocf *ocf, bool may_add);

#endif
