#include "tools/facts/fencing.h"

#include <stdlib.h>

#include "tools/facts/cluster.h"
#include "tools/facts/corosync.h"

static bool is_nonzero(const json_t *cluster, const char *property)
{
    const char *text = cluster_property(cluster, property);

    return text[0] == 'P' /* ISO 8601 */ || strtol(text, NULL, 10) != 0;
}

const char *fencing_switch(const json_t *cluster)
{
    return cluster_property_name(cluster, "fencing-enabled");
}

bool fencing_is_enabled(const json_t *cluster)
{
    return cluster_is_true(cluster_property(cluster, "fencing-enabled"), true);
}

bool fencing_has_sbd(const json_t *cluster)
{
    return cluster_is_true(cluster_property(cluster, "have-watchdog"), false);
}

bool fencing_by_watchdog(const json_t *cluster)
{
    return fencing_has_sbd(cluster) &&
           is_nonzero(cluster, "fencing-watchdog-timeout");
}

bool fencing_has_device(const json_t *cluster)
{
    TREE_EACH (device, cluster, "fence_devices") {
        /*
         * fence_watchdog is no real device: it only chooses the nodes for which
         * the watchdog counts.
         */
        if (!tree_is(device, "type", "fence_watchdog"))
            return true;
    }
    return false;
}

bool fencing_has_means(const json_t *cluster)
{
    return fencing_has_device(cluster) || fencing_by_watchdog(cluster);
}

bool fencing_can_race(const json_t *cluster)
{
    const json_t *parameters = json_object_get(cluster, "fence_parameters"),
                 *device = tree_item(cluster, "fence_devices", 0);

    return device != NULL && !tree_is(device, "type", "fence_watchdog") &&
           tree_size(cluster, "nodes") == 2 &&
           !corosync_breaks_ties(json_object_get(cluster, "corosync")) &&
           !tree_has(parameters, "pcmk_delay_base") &&
           !tree_has(parameters, "pcmk_delay_max") &&
           !tree_has(parameters, "delay") &&
           !is_nonzero(cluster, "priority-fencing-delay");
}
