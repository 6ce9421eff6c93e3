/* group: one resource on all nodes: as reported by Pacemaker and by a group's replicas.
 *
 * WHAT
 *   Other resources are described in the same way as groups, without voters:
 *
 *      name, agent
 *      source          the best available: replicas, pacemaker or files
 *      serving         it takes writes, or requests
 *      mode, voters, majority, leader, epoch, commit_seq              of a replica group
 *      members[]       one for each node
 *         node, id
 *         role         the replica's; else Pacemaker's, "stopped", "silent" or "unknown"
 *         serves
 *         sound        it could serve; a replica also counts for a majority now
 *         voter, score, lag_entries, lag_bytes, lag_ms
 *         rule, reason, command                                       diagnose.h
 *
 *   A database has more: database.h, advice.h. Without a daemon on this node, a replica is
 *   sound if it has a promotion score.
 *
 * OWNERSHIP
 *   `tree`, `reports` and `details` belong to the struct (group_free), the rest to the cluster.
 */
#ifndef HOTWARM_FACTS_GROUP_H
#define HOTWARM_FACTS_GROUP_H

#include "agents/database/rules/health.h"
#include "lib/buf.h"
#include "tools/command.h"
#include "tools/facts/cluster.h"

/* A replica whose flush takes so long, or that is so far behind, would delay writes. */
enum { GROUP_STUCK_MS = 3000 };

struct group {
    json_t *cluster;
    const json_t *resource; /* NULL: Pacemaker has none */
    const char *name;
    bool replicated, owns_cluster;
    bool restarts;  /* see group_read_for_restart */
    bool unprobed;  /* a primary reports, but Pacemaker has no history of it */
    bool no_daemon; /* on this node */
    bool
        indirect; /* neither replicas nor a database's record could be queried */
    unsigned acks; /* of a database: standbys that a write waits for */
    /* Of a database, or NULL: the running node with the most writes; one whose foreign data
     * keep all from taking writes. */
    const char *fullest, *contesting;
    struct health_reason wait; /* what its promotion waits for */
    const json_t
        *successor; /* the member that takes over ahead of Pacemaker, or NULL */
    const json_t *
        primary; /* the member whose server is open, even if it cannot serve; or NULL */
    const json_t *stalled; /* the primary, if it has a stall (stalls.h) */
    const char
        *relief; /* a node that could take over from it, but only if told to */
    char state_dir[COMMAND_DIR_BYTES];
    json_t *reports; /* HOTWARM REPORT of each replica that answered */
    json_t *details; /* of a database: reports.h */
    json_t *tree;
};

/* The group of that name; else the resource. COMMAND_GOOD; or another code, and the error was
 * printed. Either way group_free follows. */
int group_read(struct group *group, json_t *cluster, const struct call *call,
               const char *name);
void group_read_resource(struct group *group, json_t *cluster,
                         const struct call *call, const json_t *resource);
void group_free(struct group *group);

/* As group_read_resource, but a defect that a restart mends makes no member unsound. */
void group_read_for_restart(struct group *group, json_t *cluster,
                            const struct call *call, const json_t *resource);

/* Either of the two for the resource of that name, in a newly read cluster that group_free releases. */
void group_read_now(struct group *group, const struct call *call,
                    const char *name, bool for_restart);

/* Reads the cluster and call->group for a command, and returns the command's exit code. */
int group_run(const struct call *call,
              int (*run)(const struct group *group, const struct call *call));

/* A replica's group, or the name of any other resource. */
const char *group_name_of(const json_t *resource);

/* A new list of the names of the groups that have a control socket on this node. */
json_t *group_list_running(const char *run_dir);

/* Visits all resources, and groups that run here without one. */
void group_each(json_t *cluster, const struct call *call,
                void (*visit)(const struct group *group, void *context),
                void *context);

/* Makes `tree` of the cluster and the reports; without rules. */
void group_compose(struct group *group);

/* NULL: that replica has not answered. */
const json_t *group_report(const struct group *group, const json_t *member);

/* The replica's own reason for not serving; or "". */
const char *group_why(const struct group *group, const json_t *member);

/* Sets `key` of `to` to the nodes whose members have that flag, with blanks between them. */
void group_nodes(const struct group *group, const char *flag, json_t *to,
                 const char *key);

/* For commands that work on the files of call->group: where they are. Returns whether Pacemaker
 * may start the replica at any moment. */
bool group_locate(const struct call *call, char state_dir[COMMAND_DIR_BYTES]);

/* Adds "disk" to `to`: last_epoch, last_seq, last_hash, commit_seq, voters and lost of this
 * node's files. Only if no daemon runs, and Pacemaker is not about to start one: reading
 * takes the lock, and a start would fail meanwhile. */
void group_add_disk(const struct group *group, const struct call *call,
                    json_t *to);
void group_print_disk(const json_t *to);

#endif
