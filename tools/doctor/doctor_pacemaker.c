#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "tools/doctor/doctor.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/fencing.h"
#include "tools/facts/run.h"

static void check_fencing(json_t *result, const json_t *cluster)
{
    const char *device =
        tree_get_text(tree_item(cluster, "fence_devices", 0), "id");
    bool enabled = fencing_is_enabled(cluster),
         watchdog = fencing_by_watchdog(cluster);

    if (tree_size(cluster, "nodes") < 2)
        return;
    doctor_watchdog(result, cluster);
    if (!fencing_has_means(cluster) && !fencing_has_sbd(cluster))
        findings_add(result, DOCTOR_NO_FENCE_DEVICE, NULL);
    else if (enabled && !watchdog && fencing_has_device(cluster) &&
             tree_get_flag(cluster, "quorate") &&
             tree_size(cluster, "fence_places") == 0)
        findings_add(result, DOCTOR_FENCE_DEVICE_STOPPED, NULL, device);
    if (!enabled)
        findings_add(result, DOCTOR_NO_FENCING, NULL, fencing_switch(cluster));
    if (!cluster_is_true(cluster_property(cluster, "startup-fencing"), true))
        findings_add(result, DOCTOR_STARTUP_FENCING, NULL);
    if (fencing_can_race(cluster))
        findings_add(result, DOCTOR_FENCE_RACE, NULL, device);
}

static void check_properties(json_t *result, const json_t *cluster)
{
    if (strcasecmp(cluster_property(cluster, "no-quorum-policy"), "ignore") ==
        0)
        findings_add(result, DOCTOR_QUORUM_IGNORED, NULL);
    if (cluster_is_true(cluster_property(cluster, "maintenance-mode"), false))
        findings_add(result, DOCTOR_MAINTENANCE, NULL);
    if (tree_get_flag(cluster, "mixed_versions"))
        findings_add(result, DOCTOR_PACEMAKER_VERSIONS, NULL);
    if (atoi(cluster_property(cluster, "transition-delay")) == 0)
        findings_add(result, DOCTOR_TRANSITION_DELAY, NULL);
    if (!cluster_has_alert(cluster))
        findings_add(result, DOCTOR_NO_ALERT, NULL, HOTWARM_ALERT);
    TREE_EACH (resource, cluster, "resources") {
        if (tree_get_flag(resource, "clone") || cluster_is_sticky(resource))
            continue;
        findings_add(result, DOCTOR_STICKINESS, NULL,
                     tree_get_text(resource, "name"));
        break;
    }
}

/* Whether Pacemaker's last run has ended for that reason. */
static bool has_heard_own_fencing(void)
{
    static const char HEARD[] = "We were allegedly just fenced";
    char *log;

    run_tool((const char *[]){"tail", "-c", "500000",
                              "/var/log/pacemaker/pacemaker.log", NULL},
             RUN_ASK_MS, &log);
    const char *last_run = log;
    for (const char *at = log; (at = strstr(at, "Starting Pacemaker")) != NULL;)
        last_run = at++;
    bool heard = strstr(last_run, HEARD) != NULL;
    free(log);
    return heard;
}

static void check_nodes(json_t *result, const json_t *cluster)
{
    if (!tree_get_flag(cluster, "runs") && has_heard_own_fencing())
        findings_add(result, DOCTOR_OWN_FENCING,
                     tree_get_text(cluster, "local"));
    else if (!tree_get_flag(cluster, "live"))
        findings_add(result, DOCTOR_CLUSTER_DOWN,
                     tree_get_text(cluster, "local"));
    else if (!tree_get_flag(cluster, "quorate"))
        findings_add(result, MEMBER_NO_QUORUM, tree_get_text(cluster, "local"));
    TREE_EACH (node, cluster, "nodes") {
        const char *name = tree_get_text(node, "name");
        json_t *diagnosis = json_object();
        diagnose_of_node(cluster, name, diagnosis);
        if (tree_has(diagnosis, "rule"))
            findings_add_diagnosis(result,
                                   tree_is(node, "state", "unclean")
                                       ? SEVERITY_ERROR
                                       : SEVERITY_WARNING,
                                   name, diagnosis);
        json_decref(diagnosis);
        if (tree_is(node, "state", "maintenance"))
            findings_add(result, DOCTOR_NODE_MAINTENANCE, name, name);
    }
}

void doctor_pacemaker(json_t *result, const json_t *cluster)
{
    check_nodes(result, cluster);
    check_fencing(result, cluster);
    check_properties(result, cluster);
}
