/* cluster: what Pacemaker and Corosync know, as one tree; and questions about it.
 *
 * WHAT
 *      live                Pacemaker has answered. If not, there is only what its last
 *                          configuration on this node's disk holds
 *      runs                it does, but may still be starting
 *      configured          there is a configuration at all
 *      local, dc           names of nodes
 *      quorate, mixed_versions
 *      needs_device        the quorum device is away, and the loss of a node could end the quorum
 *      corosync, sbd       corosync.h, sbd.h
 *      properties, fence_parameters                             texts by their names
 *      nodes[]             name, id, attributes, and state: online, standby, maintenance,
 *                          offline, unclean or unknown; pending: it is about to join;
 *                          lacks_device: the quorum device does not vote for it
 *      removed[]           names of offline nodes that only Pacemaker still lists
 *      resources[]         those of ocf:hotwarm
 *         name, agent, clone, parameters
 *         top              the clone or group that it is in, or its own name
 *         meta             with what it inherits
 *         instances[]      node, role: Started, Promoted, Unpromoted, Failed
 *         fail_counts[]    node, given_up
 *         monitors[], failures[]                                as in the XML
 *         degraded[]       as failures: a database's degraded results, which Pacemaker
 *                          lists also after their cause has gone
 *      locations[], colocations[], orders[], set_members[],
 *      other_resources[] (neither hotwarm's nor fence devices),
 *      bans[], alerts[], fence_devices[], fence_places[]        as in the XML
 *      notes[]             for people: what could not be queried
 *
 *   A resource or node that is NULL is allowed everywhere, and has nothing.
 */
#ifndef HOTWARM_FACTS_CLUSTER_H
#define HOTWARM_FACTS_CLUSTER_H

#include "tools/command.h"
#include "tools/output/tree.h"

/* Never NULL; json_decref. */
json_t *cluster_read(void);

/* Reads it for a command, and returns the command's exit code. */
int cluster_run(const struct call *call,
                int (*run)(json_t *cluster, const struct call *call));

/* False: it is not configured, and the error was printed. */
bool cluster_require(const json_t *cluster);

/* Does Pacemaker run hotwarm-alert? */
bool cluster_has_alert(const json_t *cluster);

/* Adds a note, unless it is there. */
void cluster_note(json_t *cluster, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* By its name in any letter case, or its number. NULL: there is none, and the error was printed. */
json_t *cluster_find_node(const json_t *cluster, const char *word);

/* The name of the node with that number; it lives as long as the tree. A node that is not
 * known is added. */
const char *cluster_node_name(json_t *cluster, uint64_t id);

const char *cluster_node_state(const json_t *cluster, const char *node);
bool cluster_node_is_up(const json_t *cluster, const char *node);

/* By its name, by that of its clone or group, or by its replica group. NULL: none. */
json_t *cluster_resource(const json_t *cluster, const char *name);

/* The same for a command that needs a running Pacemaker. Returns an exit code, and prints the
 * error. */
int cluster_find_resource(const json_t *cluster, const char *name,
                          const json_t **resource);

/* The resource that is this replica group. NULL: none. */
json_t *cluster_group(const json_t *cluster, const char *group);

/* Properties are asked for by their newest names, such as fencing-enabled. This is the name that
 * counts in this cluster, and that a command has to set. */
const char *cluster_property_name(const json_t *cluster, const char *name);

/* "" if it is not set. */
const char *cluster_property(const json_t *cluster, const char *name);
const char *cluster_parameter(const json_t *resource, const char *name);
const char *cluster_meta(const json_t *resource, const char *name);

/* A text as Pacemaker reads flags; `otherwise` for "". */
bool cluster_is_true(const char *text, bool otherwise);

/* Databases are those of agents/database/kinds.def. */
bool cluster_is_database(const json_t *resource);
bool cluster_is_asynchronous(const json_t *resource);
bool cluster_is_strict(const json_t *resource); /* sync_strict */
bool cluster_is_sticky(const json_t *resource);
bool cluster_is_disabled(const json_t *resource);
bool cluster_is_managed(const json_t *cluster, const json_t *resource);
bool cluster_is_managed_on(const json_t *cluster, const json_t *resource,
                           const char *node);

/* Whether a database's failover depends on the members in its record. It does unless a parameter
 * has turned synchronous replication off. */
bool cluster_needs_members(const json_t *resource);

/* How many standbys a database needs to be redundant; at least 1. */
uint64_t cluster_standbys_wanted(const json_t *resource);

/* 0: it is not promotable. */
uint64_t cluster_promoted_max(const json_t *resource);

/* On how many nodes it is to run; how many of its replicas are to vote. */
uint64_t cluster_instances(const json_t *cluster, const json_t *resource);
uint64_t cluster_expected_voters(const json_t *cluster, const json_t *resource);

/* A readable reason for an item of `failures`. */
const char *cluster_failure_reason(const json_t *failure);

/* Does it serve on one node at a time? */
bool cluster_is_single(const json_t *resource);

/* Its role there; "" if it does not run, or the node is not up. */
const char *cluster_role(const json_t *cluster, const json_t *resource,
                         const char *node);

/* After a cleanup, and while a node joins a new DC, a resource that runs is shown as stopped. Asks
 * Pacemaker; false if that does not answer. */
bool cluster_is_unprobed(const json_t *resource, const char *node);

/* Whether Pacemaker's last action there, apart from monitors, was a demotion. Asks Pacemaker; false if that
 * does not answer. */
bool cluster_has_demoted(const json_t *resource, const char *node);

/* Is Pacemaker certain that it does not run there? It has seen it stopped, or the
 * node is offline and fenced. Asks Pacemaker. */
bool cluster_is_stopped(const json_t *cluster, const json_t *resource,
                        const char *node);

/* Promoted there; or started, if it is not promotable. */
bool cluster_serves(const json_t *cluster, const json_t *resource,
                    const char *node);

/* Does that attribute of a constraint name the resource? */
bool cluster_names(const json_t *constraint, const char *attribute,
                   const json_t *resource);

/* The resource that it must be with, by a constraint or as an address that follows: that one
 * decides where both are. NULL: none of ours. */
json_t *cluster_anchor(const json_t *cluster, const json_t *resource);

/* The constraint that keeps it from serving there; the one that prefers a node. NULL:
 * none. */
json_t *cluster_ban(const json_t *cluster, const json_t *resource,
                    const char *node);
json_t *cluster_preference(const json_t *cluster, const json_t *resource);

/* The node's place in preferred_nodes, from 1; SIZE_MAX: it has none. */
size_t cluster_rank(const json_t *resource, const char *node);

#endif
