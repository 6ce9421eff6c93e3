#include "tools/upgrade/upgrade_back.h"

#include <inttypes.h>
#include <string.h>

#include "tools/facts/lost_slots.h"
#include "tools/upgrade/upgrade_verify.h"

/* The old data have the slots as they were at the upgrade. A consumer that has had a slot since then is
 * ahead of it, and would skip commits. So those slots count as lost, too. Only the administrator ends a report. */
static int return_to(struct upgrade *upgrade, const json_t *source,
                     json_t *present)
{
    const json_t *resource = upgrade->order.resource;
    const char *run_dir = upgrade->order.call->run_dir, *name;
    const char *primary = upgrade->record.primary;
    const char *node = tree_get_text(source, "node");
    json_t *now = cluster_read(), *value;
    const bool stopped =
        cluster_is_stopped(now, cluster_resource(now, upgrade->name), primary);

    json_decref(now);
    /* A consumer may have created its slot while the question waited. */
    if (!lost_slots_read_present(resource, run_dir, present))
        return report_failure(COMMAND_UNDECIDED,
                              "the replica group does not answer");
    json_object_foreach (present, name, value) {
        if (!lost_slots_add(resource, run_dir, name,
                            "used with the version that was given up"))
            return report_failure(COMMAND_UNDECIDED,
                                  "the replica group does not answer");
    }
    const int code =
        ORDER_TASK(&upgrade->order, stopped ? node : primary, "upgrade-back",
                   node, tree_get_text(source, "kept"), stopped ? primary : "");

    upgrade->undecided = code == COMMAND_TIMEOUT;
    if (code != COMMAND_GOOD)
        return code;
    upgrade_note_change(upgrade, upgrade->other);
    return upgrade_verify_and_conclude(upgrade);
}

int upgrade_back(struct upgrade *upgrade)
{
    const char *primary = upgrade->record.primary;
    const json_t *source = NULL;
    int code;

    if (upgrade->other > upgrade->version) {
        upgrade_say(upgrade, "%s has the old version already.", upgrade->name);
        return upgrade_commence(upgrade, false, &code)
                   ? upgrade_verify_and_conclude(upgrade)
                   : code;
    }
    if (upgrade->other == 0)
        return UPGRADE_REFUSE("no node has the data of an older version");
    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node");

        if (!tree_is(answer, "other_used", "whole"))
            return UPGRADE_REFUSE(
                "%s lacks the data, programs or configuration of an "
                "older version; put them back, or remove a new node first",
                node);
        if (tree_has(answer, "restored"))
            return UPGRADE_REFUSE(
                "%s has a restored copy; first type: hotwarm backup %s discard",
                node, upgrade->name);
        if (!tree_is(answer, "kept", "") &&
            upgrade_may_be_promoted(upgrade, node) &&
            (source == NULL || strcmp(node, primary) == 0))
            source = answer;
    }
    if (upgrade_check_parameters(upgrade) != COMMAND_GOOD ||
        upgrade_verify_step(upgrade, "return") != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    if (source == NULL)
        return UPGRADE_REFUSE(
            "no running node that may be promoted has set its old "
            "data aside: start a standby, and wait for its monitor");
    const char *node = tree_get_text(source, "node");

    tree_copy(upgrade->result, source, "node");
    upgrade_say(
        upgrade,
        "ALL COMMITS SINCE THE UPGRADE ARE LOST. %s returns to the data and "
        "the configuration of version %" PRIu64
        " on %s, without unlogged rows. It has no redundancy until another "
        "node has a copy.",
        upgrade->name, upgrade->other, node);
    upgrade_say_warnings(upgrade);
    json_t *present = json_object();
    struct buf names = {0};

    if (!lost_slots_read_present(upgrade->order.resource,
                                 upgrade->order.call->run_dir, present)) {
        code = report_failure(COMMAND_UNDECIDED,
                              "the replica group does not answer");
    } else {
        if (*upgrade_join_slots(present, &names) != '\0')
            upgrade_say(
                upgrade,
                "These replication slots are lost, so their consumers must "
                "resynchronize: %s.",
                buf_text(&names));
        if (upgrade_commence(upgrade, true, &code) &&
            (code = upgrade_verify_again(upgrade, "return")) == COMMAND_GOOD)
            code = return_to(upgrade, source, present);
    }
    buf_free(&names);
    json_decref(present);
    return code;
}
