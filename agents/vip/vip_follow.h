/* vip_follow: the actions of an address with `follows` (agents/common/followers.h). */
#ifndef HOTWARM_AGENTS_VIP_FOLLOW_H
#define HOTWARM_AGENTS_VIP_FOLLOW_H

#include "lib/ocf.h"

/* Adds or removes the address, as the database's role on this node says. */
int vip_follow_role(struct ocf *ocf);

/* Also passes changed parameters on. */
int vip_follow_join(struct ocf *ocf);

int vip_follow_start(struct ocf *ocf);

int vip_follow_stop(struct ocf *ocf);

/* It makes up for a call of `follow` that was lost. */
int vip_follow_monitor(struct ocf *ocf);

int vip_follow_restore(struct ocf *ocf, bool may_add);

#endif
