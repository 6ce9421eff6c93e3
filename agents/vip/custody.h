/* custody: what the keeper does for one address while this node holds it.
 *
 * WHAT
 *   It keeps the roster, wakes the clients that have no socket here, and calls the agent's action
 *   `restore` when the address is missing or has to be announced again. It never changes an
 *   address itself, because only the agent's actions exclude a stop.
 *
 *   Some hosts ignore announcements, but each notes who asks for its own address. So when the address has
 *   come, the roster's neighbours and the node's routers are asked in its name.
 *
 * INVARIANTS (tests/ocf/run-vip-clients)
 *   While the address is missing, has no link or is filtered, no client counts as woken, and no
 *   neighbour is asked.
 *
 * OWNERSHIP
 *   `resource`, `roster` and `forward`, which may be NULL, are the caller's, and live until custody_end.
 */
#ifndef HOTWARM_AGENTS_VIP_CUSTODY_H
#define HOTWARM_AGENTS_VIP_CUSTODY_H

#include <poll.h>

#include "agents/vip/held.h"
#include "agents/vip/roster.h"
#include "agents/vip/syn_forward.h"

enum { CUSTODY_FDS = 2 };

struct custody;

/* NULL, with errno, on failure. */
struct custody *custody_begin(const char *resource, const struct held *held,
                              struct roster *roster,
                              struct syn_forward *forward);

/* All connections become news, also the youngest. */
void custody_end(struct custody *custody);

/* Does what is due. `fds` come with the results of poll, or zeroed, and are set for the next one.
 * Returns when to call again. */
uint64_t custody_work(struct custody *custody, struct pollfd fds[CUSTODY_FDS]);

#endif
