#include "tools/facts/fast.h"

#include <string.h>

#include "tools/facts/parameter.h"
#include "tools/facts/run.h"

enum { FEWEST_VOTERS = 3 };

bool fast_is_set(const json_t *database)
{
    return strcmp(cluster_parameter(database, "failover"), "fast") == 0;
}

const char *fast_obstacle(const json_t *database, const json_t *group,
                          uint64_t voters, uint64_t servers)
{
    if (voters < FEWEST_VOTERS)
        return "its replica group has fewer than three voters";
    if (strcmp(cluster_parameter(group, "lanes"), "off") == 0)
        return "its replica group has lanes=off";
    if (!cluster_needs_members(database))
        return "its replication is asynchronous";
    return servers < 2 ? "it has no standby" : NULL;
}

bool fast_reaches_clients(const json_t *cluster, const json_t *database)
{
    const json_t *group =
        cluster_group(cluster, cluster_parameter(database, "replica_group"));

    TREE_EACH (other, cluster, "resources") {
        if (cluster_anchor(cluster, other) == database &&
            cluster_is_single(other))
            return false;
    }
    return fast_is_set(database) && group != NULL &&
           fast_obstacle(database, group,
                         cluster_expected_voters(cluster, group),
                         cluster_instances(cluster, database)) == NULL;
}

static bool waits_for_corosync(const json_t *cluster, const json_t *resource)
{
    if (cluster_is_database(resource))
        return !fast_reaches_clients(cluster, resource);
    return cluster_is_single(resource) ||
           (tree_is(resource, "agent", "replica") &&
            (cluster_expected_voters(cluster, resource) < FEWEST_VOTERS ||
             strcmp(cluster_parameter(resource, "lanes"), "off") == 0));
}

bool fast_covers_cluster(const json_t *cluster)
{
    bool any = false;

    TREE_EACH (resource, cluster, "resources") {
        if (waits_for_corosync(cluster, resource))
            return false;
        any |= cluster_is_database(resource);
    }
    return any;
}

uint64_t fast_lease_ms(const json_t *database)
{
    return (uint64_t)parameter_number(database, "failover_timeout");
}

bool fast_has_nftables(void)
{
    return run_tool((const char *[]){"nft", "--version", NULL}, RUN_ASK_MS,
                    NULL) != RUN_MISSING;
}

bool fast_is_polling(const json_t *resource, const json_t *database)
{
    const char *port = cluster_parameter(database, "agent_port");

    return tree_is(resource, "agent", "balancer") && port[0] != '\0' &&
           strcmp(cluster_parameter(resource, "agent_port"), port) == 0 &&
           strcmp(cluster_parameter(resource, "check"), "primary") == 0 &&
           cluster_parameter(resource, "follows")[0] == '\0';
}
