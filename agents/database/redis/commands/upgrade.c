#include "agents/database/redis/commands/upgrade.h"

#include <stdio.h>
#include <string.h>

#include "agents/common/started.h"
#include "agents/database/order/config_task.h"
#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"

static int tell_versions(const struct order_call *call)
{
    struct redis_session *redis = call->context;
    char installed[SERVER_VERSION_BYTES];
    const int rc = redis_session_connect(redis);

    if (rc != 0)
        return rc;
    started_use_next(call->ocf, REDIS_BIN);
    redis_paths_version(call->ocf, installed);
    if (*installed == '\0')
        return ORDER_TASK_FAIL(
            "%s does not tell its version: install the server",
            redis_paths_binary(call->ocf));
    printf("running %s\ninstalled %s\n", redis->info.version, installed);
    return 0;
}

static int try_configuration(const struct order_call *call)
{
    char fault[REDIS_CONFIG_WHY_BYTES];

    return !redis_accepted_try(call->ocf, redis_paths_config(call->ocf),
                               call->database->deadline_ms, fault) &&
           config_task_fail("the server does not start with these settings: ",
                            fault);
}

/* The defaults of the user and of the configuration file follow the program's name. */
static int check(const struct order_call *call)
{
    const char *config = redis_paths_config(call->ocf),
               *user = redis_paths_user(call->ocf);

    started_use_next(call->ocf, REDIS_BIN);
    if (strcmp(config, redis_paths_config(call->ocf)) != 0 ||
        strcmp(user, redis_paths_user(call->ocf)) != 0)
        return ORDER_TASK_FAIL(
            "%s would start as %s with %s, and so with other data. Set the "
            "parameter bin back, and make that path a link to the new program",
            redis_paths_binary(call->ocf), redis_paths_user(call->ocf),
            redis_paths_config(call->ocf));
    return try_configuration(call);
}

const struct order_task redis_upgrade_tasks[] = {
    {"server-versions", 0, tell_versions},
    {"server-check", 0, check},
    {"server-finish", 0, try_configuration},
    {0}};
