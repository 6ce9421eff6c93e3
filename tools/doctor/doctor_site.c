#include "tools/doctor/doctor.h"
#include "tools/facts/firewall.h"
#include "tools/facts/sites.h"

void doctor_site(json_t *result, const struct group *group)
{
    const char *local = tree_get_text(group->cluster, "local");

    /* A witness needs neither the secret nor the path. */
    if (!cluster_is_database(group->resource) ||
        *cluster_role(group->cluster, group->resource, local) == '\0')
        return;
    json_t *calls =
        sites_call(json_object_get(group->resource, "parameters"), true);
    TREE_EACH (call, calls, NULL) {
        const char *port = tree_get_text(call, "port");

        if (sites_rejects(call))
            findings_add(
                result, DOCTOR_SITE_SECRET, group->name,
                tree_get_text(call, "host"), local,
                cluster_parameter(group->resource, "site_secret_file"));
        else if (tree_has(call, "error"))
            findings_add(result, DOCTOR_SITE_PATH, group->name, local,
                         tree_get_text(call, "host"), port,
                         tree_get_text(call, "error"), FIREWALL_COMMAND(port));
    }
    const char *promoted = tree_get_text(
        tree_find(group->tree, "members", "role", "promoted"), "node");
    sites_compare_settings(
        result, group->resource, sites_best_call(calls),
        tree_get_text(json_object_get(group->details, promoted), "settings"));
    json_decref(calls);
}
