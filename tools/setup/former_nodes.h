/* former_nodes: makes Pacemaker forget the nodes that were removed from the cluster.
 *
 * WHAT
 *   Before Pacemaker 2.1.7, `crm_node --remove` disconnects before the controller has read its
 *   request. The controller then puts the node back into the CIB when another one joins or leaves.
 *   After the next start of the whole cluster, nothing runs until that node is fenced.
 */
#ifndef HOTWARM_SETUP_FORMER_NODES_H
#define HOTWARM_SETUP_FORMER_NODES_H

#include <jansson.h>

/* `cluster` is from cluster_read. Returns a command's exit status, and reports a failure. */
int former_nodes_forget(const json_t *cluster);

#endif
