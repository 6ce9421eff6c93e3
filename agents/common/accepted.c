#include "agents/common/accepted.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/paths.h"
#include "lib/buf.h"
#include "lib/places.h"

static bool is_concerned(const struct ocf_agent *agent, const char *action)
{
    const struct ocf_action *row = ocf_find_action(agent, action);
    const struct ocf_action *reload = ocf_find_action(agent, "reload-agent");

    return reload != NULL && reload->strict && row != NULL && !row->internal &&
           strcmp(action, "validate-all") != 0;
}

/* An empty value means the default. */
static void list_values(const struct ocf_agent *agent, struct buf *text)
{
    char name[NAME_MAX];

    for (size_t i = 0; i < agent->param_count; i++) {
        const char *value;

        if (!ocf_is_reloadable(&agent->params[i]))
            continue;
        snprintf(name, sizeof name, "OCF_RESKEY_%s", agent->params[i].name);
        value = getenv(name);
        buf_printf(text, "%s=%s", name, value != NULL ? value : "");
        buf_u8(text, 0);
    }
}

static void set_values(const struct buf *text)
{
    char name[NAME_MAX];

    for (size_t at = 0; at < text->len;) {
        const char *line = (const char *)text->data + at;
        size_t len = strcspn(line, "=");

        snprintf(name, sizeof name, "%.*s", (int)len, line);
        if (line[len] == '=')
            setenv(name, line + len + 1, 1);
        at += strlen(line) + 1;
    }
}

void accepted_begin(struct accepted *accepted, const struct ocf_agent *agent,
                    const char *action)
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");
    struct buf given = {0}, kept = {0};
    char why[OCF_REASON_MAX + 1];
    enum ocf_verdict verdict = OCF_ACCEPTED;
    bool known;

    *accepted = (struct accepted){.agent = agent, .action = action};
    if (resource == NULL || strchr(resource, '/') != NULL ||
        !is_concerned(agent, action))
        return;
    snprintf(accepted->path, sizeof accepted->path, "%s/%s.accepted",
             paths_run_dir(), resource);
    list_values(agent, &given);
    known = callback_load(accepted->path, &kept);
    /* The check may start a program, so it is not repeated for the same values. */
    if (!known || given.len == 0 || kept.len != given.len ||
        memcmp(kept.data, given.data, given.len) != 0)
        verdict = ocf_judge(agent, action, accepted->why);
    if (verdict == OCF_REFUSED)
        accepted->values = ACCEPTED_BAD;
    if (known && verdict != OCF_ACCEPTED) {
        set_values(&kept);
        if (ocf_judge(agent, action, why) != OCF_REFUSED)
            accepted->values = ACCEPTED_REPLACED;
        else
            set_values(&given);
    }
    accepted->given = given;
    buf_free(&kept);
}

/* Pacemaker 2.1.5 may never promote an instance whose monitor was degraded. */
static int report(const struct accepted *accepted, int code)
{
    bool monitors =
        strcmp(accepted->action, "monitor") == 0 && ocf_meta("interval", 0) > 0;

    if ((code != OCF_SUCCESS && code != OCF_RUNNING_PROMOTED) ||
        (!monitors && strcmp(accepted->action, "reload-agent") != 0))
        return code;
    ocf_print_reason(accepted->why);
    if (code == OCF_RUNNING_PROMOTED)
        return OCF_DEGRADED_PROMOTED;
    return monitors && ocf_meta("promoted_max", ocf_meta("master_max", -1)) < 0
               ? OCF_DEGRADED
               : code;
}

/* Only a clone with notify=true learns that a start follows its stop. Any other resource has to
 * expect one, also on another node. */
static bool starts_unannounced(void)
{
    const char *notify = getenv("OCF_RESKEY_CRM_meta_notify");

    return getenv("OCF_RESKEY_CRM_meta_on_node") != NULL &&
           (notify == NULL || strcasecmp(notify, "true") != 0);
}

/* Pacemaker gives such a stop the parameters from before the change. */
static bool may_be_restart(void)
{
    const char *nodes = getenv("OCF_RESKEY_CRM_meta_notify_start_uname");

    return starts_unannounced() ||
           (nodes != NULL && nodes[strspn(nodes, " ")] != '\0');
}

static void keep(const struct accepted *accepted)
{
    char unused[OCF_REASON_MAX];

    if (places_run_dir(paths_run_dir(), unused, sizeof unused) == 0)
        callback_store(accepted->path, &accepted->given);
}

/* As Pacemaker finds a new resource, which may have the name of a deleted one. */
static bool is_found_stopped(const struct accepted *accepted, int code)
{
    return code == OCF_NOT_RUNNING &&
           strcmp(accepted->action, "monitor") == 0 &&
           ocf_meta("interval", 0) == 0 && starts_unannounced();
}

int accepted_end(const struct accepted *accepted, int code)
{
    if (accepted->path[0] == '\0')
        return code;
    if (is_found_stopped(accepted, code)) {
        unlink(accepted->path);
        if (accepted->values == ACCEPTED_GOOD)
            keep(accepted);
    } else if (accepted->values == ACCEPTED_REPLACED) {
        return report(accepted, code);
    } else if (strcmp(accepted->action, "stop") == 0) {
        if (!may_be_restart())
            unlink(accepted->path);
    } else if (accepted->values == ACCEPTED_GOOD &&
               (code == OCF_SUCCESS || code == OCF_RUNNING_PROMOTED ||
                code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED) &&
               strcmp(accepted->action, "demote") != 0 &&
               strcmp(accepted->action, "notify") != 0) {
        keep(accepted);
    }
    return code;
}
