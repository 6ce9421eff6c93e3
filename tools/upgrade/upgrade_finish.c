#include "tools/upgrade/upgrade_finish.h"

#include <inttypes.h>
#include <string.h>

#include "tools/facts/lines.h"
#include "tools/upgrade/upgrade_verify.h"

/* Afterwards, a node overrides only the value that its server was started with (pgsql/server/versions.h). */
static int check_pending(const struct upgrade *upgrade, const char *name,
                         const char *key)
{
    const char *given = cluster_parameter(upgrade->order.resource, name);

    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (upgrade_number_in(answer, "other") > 0 &&
            lines_has_word(tree_get_text(answer, "pending"), name) &&
            strstr(given, tree_get_text(answer, key)) == given)
            return UPGRADE_REFUSE(
                "the next start would use %s=%s, which belongs to "
                "version %" PRIu64 "; first set that parameter back",
                name, given, upgrade->other);
    }
    return COMMAND_GOOD;
}

/* The question may have waited for hours, and its notes invite moving files. What they did not name must stay. */
static int check_again(struct upgrade *upgrade)
{
    const struct order *order = &upgrade->order;
    json_t *cluster = cluster_read();
    const json_t *now = cluster_resource(cluster, upgrade->name);
    const bool same =
        strcmp(cluster_parameter(now, "pgctl"),
               cluster_parameter(order->resource, "pgctl")) == 0 &&
        strcmp(cluster_parameter(now, "config"),
               cluster_parameter(order->resource, "config")) == 0;

    json_decref(cluster);
    if (same)
        return upgrade_verify_again(upgrade, "discard");
    tree_string(upgrade->result, "verdict", "refused");
    return UPGRADE_REFUSE("parameters have changed since the question, so "
                          "nothing was deleted: repeat the command");
}

int upgrade_finish(struct upgrade *upgrade)
{
    int code = upgrade_verify_all(upgrade, false);

    if (code != COMMAND_GOOD)
        return code;
    if (check_pending(upgrade, "pgctl", "other_pgctl") ||
        check_pending(upgrade, "config", "other_config") ||
        upgrade_verify_step(upgrade, "discard"))
        return COMMAND_UNSAFE;
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (upgrade_number_in(answer, "other") > 0)
            upgrade_say(
                upgrade,
                "%s: %s is deleted, with its tablespaces and configuration.",
                tree_get_text(answer, "node"),
                tree_get_text(answer, "other_data"));
    }
    upgrade_say_warnings(upgrade);
    if (upgrade->other == 0)
        upgrade_say(upgrade, "There is nothing to delete.");
    if (!upgrade_commence(upgrade, upgrade->other > 0, &code) ||
        (code = check_again(upgrade)) != COMMAND_GOOD ||
        (code = UPGRADE_ON_ALL(upgrade, "upgrade-discard")) != COMMAND_GOOD)
        return code;
    upgrade_say_warnings(upgrade);
    upgrade->other = 0;
    return upgrade_verify_and_conclude(upgrade);
}
