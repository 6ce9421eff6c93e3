#include "tools/leave/leave_alone.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agents/common/paths.h"
#include "agents/database/handback/handback_order.h"
#include "lib/buf.h"
#include "lib/ocf.h"
#include "tools/facts/run.h"
#include "tools/output/findings.h"
#include "tools/output/report.h"

#define REASON "ocf-exit-reason"

static const char *const kinds[] = {
#define DATABASE_KIND(name, ...) #name,
#include "agents/database/kinds.def"
#undef DATABASE_KIND
    NULL};

/* ---- the agent ---- */

static void export_parameters(json_t *values, bool wanted)
{
    const char *name;
    char variable[128];
    json_t *value;

    json_object_foreach (values, name, value) {
        snprintf(variable, sizeof variable, "OCF_RESKEY_%s", name);
        if (strcmp(name, HANDBACK_PARAMETER) != 0)
            setenv(variable, wanted ? json_string_value(value) : "", 1);
    }
}

static void export_all(const struct leave_plan *plan, const json_t *resource)
{
    const char *self = tree_get_text(plan->cluster, "local");
    struct buf order = {0};

    buf_printf(&order, HANDBACK_NO_ACCOUNT " %s %s",
               plan->service != NULL ? plan->service : "default", self);
    setenv("OCF_RESOURCE_INSTANCE", plan->name, 1);
    setenv("OCF_RESKEY_CRM_meta_on_node", self, 1);
    setenv("OCF_RESKEY_CRM_meta_timeout", RULES_NUMBER(plan->timeout_s * 1000),
           1);
    setenv("OCF_RESKEY_replica_group", "state", 1);
    setenv("HA_LOGFACILITY", "daemon", 1);
    export_parameters(json_object_get(resource, "parameters"), true);
    export_parameters(plan->parameters, true);
    setenv(HANDBACK_VARIABLE, buf_text(&order), 1);
    buf_free(&order);
}

/* Returns a new object with the agent's lines, and its kind. */
static json_t *call_agent(const struct leave_plan *plan, const char *kind,
                          const char *action)
{
    json_t *answer = json_object();
    char *said, *line;
    int code = run_tool_with_errors(
        (const char *[]){paths_libexec("agent"), kind, action, NULL},
        plan->timeout_s * 1000, &said);

    tree_string(answer, "kind", kind);
    tree_text(answer, REASON, "the agent has ended with status %d", code);
    for (char *rest = said; (line = strsep(&rest, "\n")) != NULL;) {
        const char *key = strsep(&line, ":");

        if (line != NULL)
            tree_string(answer, key, line + strspn(line, " "));
    }
    free(said);
    return answer;
}

/* The answer of the one agent that has data here. NULL: the error was printed. */
static json_t *find_data(const struct leave_plan *plan, const char *kind)
{
    json_t *answers = json_array(), *found = NULL;
    size_t count = 0;

    for (size_t i = 0; kinds[i] != NULL; i++) {
        if (kind != NULL && strcmp(kind, kinds[i]) != 0)
            continue;
        json_t *answer = call_agent(plan, kinds[i], "hand-back-check");
        json_array_append_new(answers, answer);
        if (tree_has(answer, "data"))
            found = count++ == 0 ? answer : NULL;
    }
    if (count > 1)
        command_error("several kinds of databases have data here; add --kind");
    if (count == 0) {
        command_error("this node has nothing to hand back; if the data are "
                      "elsewhere, add --parameters");
        TREE_EACH (answer, answers, NULL)
            command_error("%s: %s", tree_get_text(answer, "kind"),
                          tree_get_text(answer, REASON));
    }
    json_incref(found);
    json_decref(answers);
    return found;
}

/* ---- the plan ---- */

static void name_loss(const struct leave_plan *plan, const json_t *answer)
{
    const char *self = tree_get_text(plan->result, "primary");

    if (tree_is(answer, "primary", self))
        findings_add(plan->result, LEAVE_LAST_PRIMARY, self);
    else if (tree_has(answer, "primary"))
        findings_add(plan->result, LEAVE_WAS_STANDBY, self,
                     tree_get_text(answer, "primary"));
    else if (tree_is(answer, "role", "standby"))
        findings_add(plan->result, LEAVE_WAS_STANDBY, self, "the last primary");
    else if (tree_is(answer, "role", "primary"))
        findings_add(plan->result, LEAVE_WAS_PRIMARY, self);
    else
        findings_add(plan->result, LEAVE_NO_ROLE, self);
    if (tree_is(answer, "kind", "redis"))
        findings_add(plan->result, LEAVE_UNSAVED, self);
}

/*
 * With a mistyped name, or without its path parameters, the agent may find the
 * data of another resource. This refuses if one of Pacemaker's resources has
 * the same data directory.
 */
static void find_rivals(const struct leave_plan *plan, const json_t *answer)
{
    TREE_EACH (other, plan->cluster, "resources") {
        json_t *values = json_object_get(other, "parameters");
        struct stat ours, theirs;

        if (!tree_is(other, "agent", tree_get_text(answer, "kind")))
            continue;
        export_parameters(plan->parameters, false);
        export_parameters(values, true);
        setenv("OCF_RESOURCE_INSTANCE", tree_get_text(other, "name"), 1);
        json_t *found =
            call_agent(plan, tree_get_text(other, "agent"), "hand-back-check");
        if (stat(tree_get_text(answer, "data"), &ours) == 0 &&
            stat(tree_get_text(found, "data"), &theirs) == 0 &&
            ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino)
            findings_add(plan->result, LEAVE_OTHER_RESOURCE,
                         tree_get_text(other, "name"),
                         tree_get_text(answer, "data"));
        json_decref(found);
        export_parameters(values, false);
        export_all(plan, NULL);
    }
}

static void describe(const struct leave_plan *plan, const json_t *resource,
                     const json_t *answer, json_t *member)
{
    const char *const at_boot[] = {"systemctl", "is-enabled", "pacemaker",
                                   NULL};
    const char *self = tree_get_text(member, "node");

    if (resource == NULL)
        find_rivals(plan, answer);
    else if (run_tool(at_boot, RUN_ASK_MS, NULL) == 0)
        findings_add(plan->result, LEAVE_CLUSTER_RETURNS, plan->name);
    if (!tree_has(answer, "ready"))
        findings_add(plan->result, LEAVE_OBSTACLE, self,
                     tree_get_text(answer, REASON));
    if (leave_plan_is_refused(plan))
        return;
    tree_string(member, "service", tree_get_text(answer, "ready"));
    tree_text(plan->result, "summary",
              "The data in %s become a plain primary without standbys, so "
              "commits wait for no other node. The cluster's address is not "
              "added: clients connect to %s.",
              tree_get_text(answer, "data"), self);
    name_loss(plan, answer);
    findings_add(plan->result, LEAVE_OTHER_NODES, plan->name);
}

static int carry_out(const struct leave_plan *plan, const char *kind,
                     json_t *member)
{
    json_t *answer = call_agent(plan, kind, "hand-back-alone");
    bool done = tree_has(answer, "done");

    tree_string(member, "state", done ? "done" : "failed");
    tree_string(member, "text", tree_get_text(answer, done ? "done" : REASON));
    json_decref(answer);
    if (!done)
        return report_failure(COMMAND_FAILED, "%s; then repeat this command",
                              tree_get_text(member, "text"));
    if (tree_is(member, "service", "none") && tree_is(member, "text", ""))
        tree_string(member, "text", "start the server now");
    return leave_plan_done(plan);
}

int leave_alone(const struct leave_plan *plan, const json_t *resource)
{
    json_t *member =
        leave_plan_add_member(plan, tree_get_text(plan->cluster, "local"));
    json_t *answer = NULL;
    int code;

    if (resource != NULL && tree_get_flag(plan->cluster, "runs")) {
        findings_add(plan->result, LEAVE_CLUSTER_RUNS, plan->name);
    } else {
        export_all(plan, resource);
        answer =
            find_data(plan, resource != NULL ? tree_get_text(resource, "agent")
                                             : plan->kind);
        if (answer == NULL)
            return COMMAND_NO_SUCH;
        describe(plan, resource, answer, member);
    }
    if (leave_plan_present(plan, true, &code))
        code = carry_out(plan, tree_get_text(answer, "kind"), member);
    json_decref(answer);
    return code;
}
