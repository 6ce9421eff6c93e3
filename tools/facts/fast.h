/* fast: what failover=fast needs of a cluster, and which resources lead clients to a database.
 *
 * NOT HERE
 *   Whether a primary has its lease now: database.h.
 */
#ifndef HOTWARM_FACTS_FAST_H
#define HOTWARM_FACTS_FAST_H

#include "tools/facts/cluster.h"

/* Whether the database has failover=fast. */
bool fast_is_set(const json_t *database);

/* Why the configuration allows no lease, for people; NULL: it does. Of `database`, only the agent
 * and the parameters are read. `group` is NULL if it has yet to be created. `servers`: how many
 * nodes run the database. */
const char *fast_obstacle(const json_t *database, const json_t *group,
                          uint64_t voters, uint64_t servers);

/* Whether the configuration lets a database's clients continue before a lost node is fenced: it
 * allows a lease, and no constraint places anything with the primary. */
bool fast_reaches_clients(const json_t *cluster, const json_t *database);

/* Whether there is such a database, and the clients of no other resource wait for Corosync. */
bool fast_covers_cluster(const json_t *cluster);

/* Its failover_timeout; the default in place of an invalid one. */
uint64_t fast_lease_ms(const json_t *database);

/* Whether this node has the program nft. */
bool fast_has_nftables(void);

/* Whether `resource` is a balancer for the database's writers, and has no `follows`. */
bool fast_is_polling(const json_t *resource, const json_t *database);

#endif
