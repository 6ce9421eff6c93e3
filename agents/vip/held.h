/* held: what the agent tells the node's keeper (keeper.h) of the addresses that are here.
 *
 * WHAT
 *      RUN_DIR/.addresses/RESOURCE   "IP/NIC/NETNS/PREFIX/SECONDARY/SINCE/FOLLOWS", from its
 *                                    arrival until the address has been removed
 *      RUN_DIR/RESOURCE.restore      the callback that puts it back, until a stop begins
 */
#ifndef HOTWARM_AGENTS_VIP_HELD_H
#define HOTWARM_AGENTS_VIP_HELD_H

#include <dirent.h>
#include <limits.h>
#include <sys/types.h>

#include "agents/vip/vip_started.h"
#include "lib/ocf.h"

struct held {
    struct vip_started place; /* always with a nic */
    unsigned prefix;
    bool secondary; /* IPv4: another address of its network was there first */
    uint64_t since_ms; /* tells one stay from the next */
    bool follows;      /* it comes only to a node whose database serves */
};

/* Returns `path`. */
const char *held_dir(char path[PATH_MAX]);

/* The next resource in that directory, or NULL. */
const char *held_next(DIR *dir);

/* Also passes changed parameters on. An address that is held already stays as it was noted. 0 or
 * errno. */
int held_keep(const struct ocf *ocf, const struct held *held);

/* False: it is not held. */
bool held_recall(const char *resource, struct held *held);

/* If it is held, waits for the resource's other actions. That lasts until the process ends. */
void held_lock(const struct ocf *ocf);

/* Starts the action `restore`, as callback_start does. */
pid_t held_restore(const char *resource);
bool held_may_restore(const char *resource);
void held_forbid_restore(const char *resource);

void held_forget(const char *resource);

/* Other resources with the same address, as after a change of its name. */
void held_forget_aliases(const char *resource, const struct vip_started *place);

#endif
