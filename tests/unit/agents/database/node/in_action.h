/* in_action: runs a program's tests within an action of a database that has only its run directory. */
#ifndef HOTWARM_TESTS_UNIT_AGENTS_DATABASE_NODE_IN_ACTION_H
#define HOTWARM_TESTS_UNIT_AGENTS_DATABASE_NODE_IN_ACTION_H

#include "agents/agents.h"
#include "agents/database/runtime/run_dir.h"
#include "tests/unit/place.h"

static inline int in_action(int (*run)(struct ocf *ocf))
{
    struct ocf_action action = {"test", run, .timeout_s = 600};
    struct ocf_agent agent = agents_redis;
    struct place place = place_make();
    char name[] = "test";

    agent.actions = &action;
    agent.action_count = 1;
    setenv("TEST_RUN_DIR", place.path, 1);
    mkdirat(place.dir, "default", 0700);
    int code = ocf_main(&agent, 2, (char *[]){name, name, NULL}, NULL, NULL);

    place_remove(&place);
    return code;
}

#endif
