#include "tools/facts/database_marks.h"

#include <string.h>

#include "agents/database/rules/node_list.h"
#include "agents/database/rules/record.h"

void database_marks_set_delay(json_t *member, unsigned delay_s)
{
    if (delay_s == 0)
        return;
    tree_number(member, "delay_s", delay_s);
    tree_flag(member, "nofailover", true);
}

void database_marks_take(const struct group *group, const char *mark)
{
    const char *list = cluster_parameter(group->resource, mark);
    char name[RECORD_NAME_BYTES];

    TREE_EACH (member, group->tree, "members") {
        const char *node = tree_get_text(member, "node");

        if (strcmp(mark, "delayed") == 0)
            database_marks_set_delay(member, node_list_delay_s(list, node));
        else if (node_list_has(list, node))
            tree_flag(member, mark, true);
    }
    while (node_list_next(&list, name, sizeof name)) {
        bool known = false;

        TREE_EACH (member, group->tree, "members")
            known |= node_list_has(name, tree_get_text(member, "node"));
        if (!known)
            cluster_note(group->cluster,
                         "The parameter %s of %s names '%s', which is not a "
                         "node of this cluster.",
                         mark, group->name, name);
    }
}

/* Pacemaker knows nothing of the delay when it places an address for readers. */
static void note_readers(const struct group *group, const char *delayed)
{
    TREE_EACH (colocation, group->cluster, "colocations") {
        const char *name = tree_get_text(colocation, "rsc");

        TREE_EACH (instance, cluster_resource(group->cluster, name),
                   "instances") {
            const char *node = tree_get_text(instance, "node");

            if (cluster_names(colocation, "with-rsc", group->resource) &&
                tree_is(colocation, "with-rsc-role", "Unpromoted") &&
                node_list_has(delayed, node))
                cluster_note(group->cluster,
                             "%s leads readers to a delayed standby. Type: pcs "
                             "constraint location %s avoids %s",
                             name, name, node);
        }
    }
}

void database_marks_take_delays(const struct group *group)
{
    const char *list = cluster_parameter(group->resource, "delayed");

    if (*list != '\0' && tree_is(group->resource, "agent", "redis"))
        cluster_note(group->cluster,
                     "The parameter delayed of %s has no effect: Redis cannot "
                     "delay a standby.",
                     group->name);
    else if (!node_list_are_delays(list))
        cluster_note(group->cluster,
                     "The parameter delayed of %s is invalid, so no delay "
                     "changes. Allowed: " NODE_LIST_DELAYS_ALLOWED ".",
                     group->name);
    else
        database_marks_take(group, "delayed");
    note_readers(group, list);
}
