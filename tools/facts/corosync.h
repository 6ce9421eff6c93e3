/* corosync: its settings, from the running one or else from corosync.conf.
 *
 * WHAT
 *   An object of texts under the names of corosync-cmapctl, as "totem.token" and
 *   "nodelist.node.0.name". Only a running Corosync has the "runtime." ones.
 */
#ifndef HOTWARM_FACTS_COROSYNC_H
#define HOTWARM_FACTS_COROSYNC_H

#include "tools/output/tree.h"

/* Adds nothing if there is neither. */
void corosync_read(json_t *settings);
void corosync_read_file(const char *path, json_t *settings);

uint64_t corosync_number(const json_t *settings, const char *name,
                         uint64_t otherwise);

/* A setting of the node at that place of the list, as "nodeid"; "": there is none. */
const char *corosync_of_node(const json_t *settings, size_t place,
                             const char *name);

/* The ring0_addr of the node with that number; "": there is none. */
const char *corosync_address(const json_t *settings, uint64_t id);

/* Whether at most one side of a cut keeps quorum in a cluster of two Pacemaker nodes. */
bool corosync_breaks_ties(const json_t *settings);

/* Sets "lacks_device" of those `nodes` (cluster.h) that run Corosync without the vote of the
 * configured quorum device. Returns whether the loss of one node could end the quorum for that
 * reason. */
bool corosync_read_device(const json_t *settings, json_t *nodes);

/* The token's timeout, with what the number of nodes adds. */
uint64_t corosync_token_ms(const json_t *settings);

/* How long it takes to declare a node dead: the token, and then the consensus. */
uint64_t corosync_detection_ms(const json_t *settings);

/* How many votes the partition has beyond its quorum. False: it has no quorum, or Corosync does
 * not report it. */
bool corosync_spare_votes(uint64_t *spare);

#endif
