/* site_model: Pacemaker, the replica groups, the link and the administrator of two sites, around the
 * agents' own rules and flow.
 *
 * WHAT
 *   Each call of the flow is a place where servers, other agents and the administrator go on, and
 *   where the action may be killed. Reports are lost, late and repeated.
 *
 * NOT HERE
 *   The servers: site_servers.h. The scenarios: sites.c.
 */
#ifndef HOTWARM_TESTS_DATABASE_SITE_MODEL_H
#define HOTWARM_TESTS_DATABASE_SITE_MODEL_H

#include "tests/database/site_servers.h"

enum { DEPTH = 3, LATE = 8 };

struct model {
    uint64_t random, now_ms;
    unsigned depth; /* of actions within actions; at DEPTH, no other begins */
    struct driver driver;
    char late[2][LATE][SITE_REPORT_BYTES]; /* on their way to that site */
};
extern struct model model;
extern bool model_traces;

/* One random event. With world.faults, it may be a fault. */
void model_step(void);

enum job { START, NOTIFY, PROMOTE, DEMOTE, MONITOR };
void model_run(struct site_node *node, enum job job);
struct failover model_agent_of(struct site_node *node);

/* NULL: no node is. */
struct site_node *model_promoted(struct site *site);

void model_end_server(struct site_node *node, bool with_power);
void model_turn_off(struct site *site);

/* As the tool does. False: the record has not changed. */
void model_store(struct site *site, const struct record *record);
bool model_order(struct site *site, enum site_order what,
                 const struct position *until);
bool model_force(struct site *site);

#endif
