/* site_servers: the database servers of two sites, for site_model.h.
 *
 * WHAT
 *   Both sites call their nodes n1, n2 and n3. A standby whose source has another history gets
 *   nothing, and is not told why. A writable server archives what it writes.
 *
 * NOT HERE
 *   Backlogs, lost relay logs and leases: servers.h has those, for one site.
 */
#ifndef HOTWARM_TESTS_DATABASE_SITE_SERVERS_H
#define HOTWARM_TESTS_DATABASE_SITE_SERVERS_H

#include "agents/database/flow/failover.h"

enum { NODES = 3, WRITES = 4096, NAMES = 4096 };
enum { STRAY_AUTHOR = 1000000 }; /* of a write on a standby */

struct site_node {
    struct site *site;
    char name[4];

    /* Pacemaker and the agent */
    bool runs, promoted, offers, informed;
    bool older;      /* its agent reads only format 1 */
    bool offline;    /* its replica has failed, but its server runs */
    bool busy;       /* an action runs */
    bool killed;     /* nothing that this action does has an effect any more */
    bool holds_copy; /* until the action ends */
    bool copies_nearby; /* its copy has begun, from a node of its own site */
    struct health health;

    /* the server */
    struct write {
        unsigned author, id;
    } log[WRITES];
    size_t len, oldest;
    bool precious; /* people have put these data there */
    bool open;
    char source[RECORD_NAME_BYTES];
    unsigned author, acks;
    bool admits[NODES];
    size_t acked[NODES];
};

struct site {
    char name;
    unsigned count, copies;
    struct site_node nodes[NODES];
    struct record record;
    char report[SITE_REPORT_BYTES], heard[SITE_REPORT_BYTES];
    bool off;
    bool
        given_up; /* the other one was promoted, and this one does not follow it yet */
};

struct world {
    struct site sites[2];
    bool faults, cut;
    bool calm;  /* nothing has failed since all was well */
    bool sets;  /* positions are whole sets */
    bool sound; /* no node has a reason to be foreign */
    bool split; /* the site that was given up was not turned off */
    size_t
        told; /* clients count on so many writes, the last of which is told_id */
    unsigned told_id, last_id;
    char users[NAMES]; /* which site has written under that name */
    bool tried[NAMES]; /* in a trial that nobody has chosen to keep */
    const char *broken;
};
extern struct world world;

/* Its context is a struct site_node. */
extern const struct driver site_servers_driver;

struct site *site_servers_other(const struct site *site);

/* The running node of that name, as seen from `node`; or NULL. */
struct site_node *site_servers_find(const struct site_node *node,
                                    const char *name);
bool site_servers_has_trial(const struct site_node *node);
bool site_servers_has_told(const struct site_node *node);

/* A client writes, or the server replicates. */
void site_servers_work(struct site_node *node);
void site_servers_isolate(struct site_node *node);

/* --- of site_model.c --- */

unsigned model_chance(unsigned below);
void model_breaks(const char *law);

/* Others go on. False: this node's action has been killed. The caller's name goes into the trace. */
#define model_others(node) model_others_at(node, __func__)
bool model_others_at(struct site_node *node, const char *caller);

#endif
