/* hotwarm leave: hands a database back to the distribution's service. */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/leave/leave_alone.h"
#include "tools/leave/leave_cluster.h"
#include "tools/output/report.h"

enum {
    OPTION_CHECK,
    OPTION_SERVICE,
    OPTION_ALONE,
    OPTION_KIND,
    OPTION_PARAMETERS,
    OPTION_TIMEOUT,
    OPTIONS
};
enum { NAME_LENGTH = 100 };

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [OPTION_SERVICE] = {.name = "service",
                        .value = "UNIT",
                        .text = "The systemd unit that is to run the servers, "
                                "if it is not the distribution's. With none, "
                                "you start each server when you are asked to."},
    [OPTION_ALONE] =
        {.name = "alone",
         .text = "Makes this node's data a primary without "
                 "standbys, when the cluster or the resource is gone."},
    [OPTION_KIND] = {.name = "kind",
                     .value = "KIND",
                     .text = "With --alone: the deleted resource's agent, if "
                             "several have data on this node.",
                     .words =
                         {
#define DATABASE_KIND(name, ...) #name,
#include "agents/database/kinds.def"
#undef DATABASE_KIND
                         }},
    [OPTION_PARAMETERS] = {.name = "parameters",
                           .value = "LIST",
                           .text = "With --alone: the deleted resource's "
                                   "parameters, as \"NAME=VALUE NAME=VALUE\"."},
    [OPTION_TIMEOUT] =
        COMMAND_OPTION_TIMEOUT("How long to wait for each step."),
};

/* Prints the error. */
static bool is_name(const char *what, const char *text)
{
    return (strlen(text) <= NAME_LENGTH &&
            fnmatch("[A-Za-z0-9_]*([A-Za-z0-9_.@-])", text, FNM_EXTMATCH) ==
                0) ||
           report_failure(false,
                          "%s must be a name of at most %d letters, digits and "
                          "_ . @ -; it is '%.100s'",
                          what, NAME_LENGTH, text);
}

static bool take_parameters(const char *list, json_t *values)
{
    char *copy = strdup(list), *rest = copy, *word;
    bool good = true;

    while (good && (word = strsep(&rest, " ")) != NULL) {
        if (fnmatch("+([a-z0-9_])=?*", word, FNM_EXTMATCH) == 0) {
            const char *name = strsep(&word, "=");

            tree_string(values, name, word);
        } else if (*word != '\0') {
            good = report_failure(false,
                                  "--parameters takes NAME=VALUE, without "
                                  "blanks in the value; it has '%.100s'",
                                  word);
        }
    }
    free(copy);
    return good;
}

static bool take_options(struct leave_plan *plan)
{
    const char *const *given = plan->call->given;
    const char *list = given[OPTION_PARAMETERS];

    if (given[OPTION_ALONE] == NULL && (plan->kind != NULL || list != NULL))
        return report_failure(false, "--kind and --parameters need --alone");
    return is_name("RESOURCE", plan->name) &&
           (plan->service == NULL || is_name("--service", plan->service)) &&
           (list == NULL || take_parameters(list, plan->parameters));
}

static int choose_form(struct leave_plan *plan)
{
    const json_t *resource = cluster_resource(plan->cluster, plan->name);
    int code;

    if (resource != NULL)
        plan->name = tree_get_text(resource, "name");
    if (resource != NULL && !cluster_is_database(resource))
        return report_failure(
            COMMAND_USAGE, "%s is not a database; type: pcs resource delete %s",
            plan->name, plan->name);
    if (plan->call->given[OPTION_ALONE] != NULL)
        return leave_alone(plan, resource);
    code = cluster_find_resource(plan->cluster, plan->name, &resource);
    if (code == COMMAND_GOOD)
        return leave_cluster(plan, resource);
    return report_failure(
        code,
        "if it is gone, and was not handed back, type this on "
        "the last primary: hotwarm leave %s --alone",
        plan->name);
}

static int leave_run(const struct call *call)
{
    struct leave_plan plan = {.call = call,
                              .name = call->words[0],
                              .service = call->given[OPTION_SERVICE],
                              .kind = call->given[OPTION_KIND],
                              .only_checks = call->given[OPTION_CHECK] != NULL,
                              .timeout_s = command_number(call, OPTION_TIMEOUT),
                              .parameters = json_object(),
                              .result = json_object()};
    int code = take_options(&plan) ? COMMAND_GOOD : COMMAND_USAGE;

    if (code == COMMAND_GOOD && geteuid() != 0)
        code = report_failure(COMMAND_NOT_ALLOWED, "type this command as root");
    if (code == COMMAND_GOOD) {
        tree_list(plan.result, "members");
        tree_list(plan.result, "constraints");
        tree_list(plan.result, "findings");
        plan.cluster = cluster_read();
        code = choose_form(&plan);
    }
    json_decref(plan.cluster);
    json_decref(plan.parameters);
    json_decref(plan.result);
    return code;
}

const struct command command_leave = {
    .name = "leave",
    .words = "RESOURCE",
    .summary = "Hands a database back to the distribution's service, as a "
               "plain primary with standbys.",
    .details =
        "Type it as root, on one node. Each server restarts once, and no "
        "acknowledged write is lost. Replication becomes asynchronous, with an "
        "ordinary account. The agent's settings, accounts and files are "
        "removed, and the resource is deleted. Its address stays on the "
        "primary's node. After an interruption, repeat the command.\n\n"
        "With --alone, only this node is changed, and writes that it lacks are "
        "lost. Both forms first print what will happen, and continue only "
        "after you type the name of the resource, or give it with "
        "--confirm.\n\n"
        "Exit status 107: refused. 124: a step was not done in time. 102: the "
        "cluster does not run on this node. 105: there is no such resource, or "
        "nothing to hand back.",
    .options = options,
    .option_count = OPTIONS,
    .run = leave_run,
};
