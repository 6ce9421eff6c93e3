#include "agents/database/flow/placement.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/cib.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/runtime/budget.h"

enum { ASK_MS = 10000 };

/* --- the question. Each part is a condition on a <node>. --- */

/* The location constraints of these primitives, or of what contains them. */
static void locations_of(const char *primitives, struct buf *set)
{
    buf_printf(set,
               "//rsc_location[not(@role) or @role='Started']"
               "[@rsc-pattern='.*' or (@rsc | */resource_ref/@id) = "
               "(%s/ancestor-or-self::* | //tag[obj_ref/@id = "
               "%s/ancestor-or-self::*/@id])/@id]%c",
               primitives, primitives, '\0');
}

/* One of the constraints that meet the condition names the node. */
static void or_named(struct buf *xpath, const char *set, const char *condition)
{
    buf_printf(xpath,
               " or @uname = %s[%s]/@node or @uname = %s[%s][count(rule) = 1]"
               "/rule[not(@role)][count(*) = 1]/expression[@attribute='#uname' "
               "and @operation='eq']/@value",
               set, condition, set, condition);
}

/* The constraints that meet the condition name only other nodes. One with a rule or a
 * pattern might mean this one. */
static void or_left_out(struct buf *xpath, const char *set,
                        const char *condition)
{
    buf_printf(xpath,
               " or (%s[%s] and not((%s | //rsc_location[@rsc-pattern])[%s]"
               "[not(@node = //nodes/node/@uname)]) and not(@uname = (%s | "
               "//rsc_location[@rsc-pattern])[%s]/@node))",
               set, condition, set, condition, set, condition);
}

static void or_constrained(const struct placement *placement,
                           const char *primitives, struct buf *xpath)
{
    struct buf locations = {0};
    const char *set;

    locations_of(primitives, &locations);
    set = (const char *)locations.data;
    or_named(xpath, set, "@resource-discovery='never'");
    or_left_out(xpath, set, "@resource-discovery='exclusive'");
    or_left_out(xpath, set,
                "not(starts-with(@score, '-')) and //crm_config//nvpair["
                "@name='symmetric-cluster'][contains(' false no off n 0 ', "
                "concat(' ', @value, ' '))]");
    if (placement->full)
        or_named(xpath, set, "starts-with(@score | rule/@score, '-')");
    buf_free(&locations);
}

void placement_xpath(const struct placement *placement, unsigned id,
                     struct buf *xpath)
{
    const struct record *record = placement->record;
    char primitives[512];

    /* Status 7: the agent is not installed. */
    buf_printf(xpath,
               "//nodes/node[@id='%u'][@id = //node_state[.//lrm_resource["
               "@id='%s']/lrm_rsc_op[@op-status='7' or starts-with("
               "@exit-reason, '" PLACEMENT_NO_SERVER "')]]/@id",
               id, placement->resource);
    /* Corosync may not know the name. */
    for (size_t i = 0; i < record->count; i++) {
        if (node_list_is_list(record->nodes[i].name))
            buf_printf(xpath, " or @uname='%s'", record->nodes[i].name);
    }
    snprintf(primitives, sizeof primitives, "//primitive[@id='%s']",
             placement->resource);
    or_constrained(placement, primitives, xpath);
    snprintf(primitives, sizeof primitives,
             "//primitive[@type='replica'][*/nvpair[@name='replica_group' and "
             "@value='%s']]",
             placement->group);
    or_constrained(placement, primitives, xpath);
    buf_printf(xpath, "]%c", '\0');
}

/* --- the answer --- */

static bool is_exempt(const struct database *database,
                      const struct placement *placement, unsigned id)
{
    struct buf xpath = {0};
    enum cib_answer answer;

    placement_xpath(placement, id, &xpath);
    answer = cib_find((const char *)xpath.data,
                      budget_within_ms(database, BUDGET_RECORD, ASK_MS));
    buf_free(&xpath);
    /* Only Pacemaker sets this variable. */
    return answer == CIB_FOUND ||
           (answer == CIB_NO_PACEMAKER && placement->full &&
            getenv("OCF_RESKEY_crm_feature_set") == NULL);
}

void placement_count(const struct database *database,
                     const struct record *record,
                     struct decision_policy *policy)
{
    const struct nodes *nodes = &database->nodes;
    const struct placement placement = {
        .resource = policy->resource,
        .group = ocf_text(database->ocf, DATABASE_GROUP),
        .record = record,
        .full = (int64_t)record->count >= ocf_meta("clone_max", NODES_MAX)};
    char *names = policy->unreported;

    if (nodes->count == 0)
        return;
    policy->expected = (unsigned)record->count;
    names[0] = '\0';
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node *node = &nodes->list[i];
        size_t len = strlen(names);

        if (record_get(record, node->name) != NULL ||
            is_exempt(database, &placement, node->id))
            continue;
        policy->expected++;
        snprintf(names + len, sizeof policy->unreported - len, "%s%s",
                 len > 0 ? ", " : "", node->name);
    }
}
