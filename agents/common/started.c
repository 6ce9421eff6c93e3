#include "agents/common/started.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/instance.h"
#include "agents/common/paths.h"
#include "lib/buf.h"

#define RESOURCE "OCF_RESOURCE_INSTANCE"
#define PENDING "OCF_HOTWARM_PENDING"
#define NEXT "OCF_HOTWARM_NEXT_%s"
#define OUTDATED "OCF_HOTWARM_OUTDATED"

static const char *variable(const char *name)
{
    const char *value = getenv(name);

    return value != NULL ? value : "";
}

static const char *find_file(char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s.started", paths_run_dir(),
             variable(RESOURCE));
    return path;
}

static bool runs(void)
{
    struct instance program = {.control = ""};

    snprintf(program.lock, sizeof program.lock, "%s/%s/lock", paths_run_dir(),
             variable(RESOURCE));
    return instance_locked(&program);
}

static bool is_concerned(const struct ocf_agent *agent, const char *action)
{
    return ocf_defers_changes(agent) && *variable(RESOURCE) != '\0' &&
           strchr(variable(RESOURCE), '/') == NULL &&
           ocf_find_action(agent, action) != NULL &&
           strcmp(action, "validate-all") != 0;
}

static const char *given(const struct ocf_param *param, char name[NAME_MAX])
{
    snprintf(name, NAME_MAX, "OCF_RESKEY_%s", param->name);
    return variable(name);
}

static const char *or_default(const struct ocf_param *param, const char *value)
{
    return *value == '\0' && param->fallback != NULL ? param->fallback : value;
}

/* If the parameter has changed, adds its name to `names`. With `restores`, it gets the old value. */
static bool compare(const struct buf *values, const struct ocf_param *param,
                    bool restores, struct buf *names)
{
    char name[NAME_MAX], next[NAME_MAX];
    const char *now = or_default(param, given(param, name));
    const size_t len = strlen(param->name);

    for (size_t at = 0; at < values->len;) {
        const char *line = (const char *)values->data + at;

        at += strlen(line) + 1;
        if (strncmp(line, param->name, len) != 0 || line[len] != '=' ||
            strcmp(or_default(param, line + len + 1), now) == 0)
            continue;
        buf_printf(names, "%s%s", names->len > 0 ? " " : "", param->name);
        if (restores) {
            snprintf(next, sizeof next, NEXT, param->name);
            setenv(next, now, 1);
            setenv(name, line + len + 1, 1);
        }
        return true;
    }
    return false;
}

/* As sync_strict, which was set together with rep_mode=sync. A refusal begins with the name. */
static bool restore_clashing(const struct ocf_agent *agent, const char *action,
                             const struct buf *values, struct buf *names)
{
    char why[OCF_REASON_MAX + 1];

    if (ocf_judge(agent, action, why) != OCF_REFUSED)
        return false;
    why[strcspn(why, "=")] = '\0';
    for (size_t i = 0; i < agent->param_count; i++) {
        if (strcmp(agent->params[i].name, why) == 0)
            return compare(values, &agent->params[i], true, names);
    }
    return false;
}

void started_begin(const struct ocf_agent *agent, const char *action)
{
    const struct ocf_param *param, *end = agent->params + agent->param_count;
    struct buf values = {0}, names = {0};
    char path[PATH_MAX];

    if (!is_concerned(agent, action))
        return;
    find_file(path);
    if (strcmp(action, "start") == 0 && !runs())
        unlink(path);
    if (!callback_load(path, &values))
        values.len = 0;
    for (param = agent->params; param < end; param++) {
        if (!ocf_is_reloadable(param))
            compare(&values, param, false, &names);
    }
    const bool outdated = names.len > 0;

    for (param = agent->params; param < end; param++) {
        if ((param->flags & OCF_AT_START) != 0)
            compare(&values, param, !outdated, &names);
    }
    while (!outdated && names.len > 0 &&
           restore_clashing(agent, action, &values, &names))
        continue;
    if (names.len > 0)
        setenv(outdated ? OUTDATED : PENDING, buf_text(&names), 1);
    buf_free(&names);
    buf_free(&values);
}

static void store(const struct ocf_param *params, size_t count)
{
    char path[PATH_MAX], name[NAME_MAX];
    struct buf values = {0};

    for (size_t i = 0; i < count; i++) {
        buf_printf(&values, "%s=%s", params[i].name, given(&params[i], name));
        buf_u8(&values, 0);
    }
    callback_store(find_file(path), &values);
    buf_free(&values);
}

void started_note(const struct ocf *ocf)
{
    size_t count = 0;

    while (ocf_param_at(ocf, count) != NULL)
        count++;
    if (*variable(RESOURCE) != '\0' && !runs())
        store(ocf_param_at(ocf, 0), count);
}

void started_end(const struct ocf_agent *agent, const char *action, int code)
{
    char path[PATH_MAX];

    if (!is_concerned(agent, action))
        return;
    if (strcmp(action, code == OCF_SUCCESS ? "stop" : "start") == 0)
        unlink(find_file(path));
    else if (access(find_file(path), F_OK) != 0 && runs())
        store(agent->params, agent->param_count);
}

const char *started_pending(void)
{
    return variable(PENDING);
}

const char *started_next(const char *parameter)
{
    char name[NAME_MAX];

    snprintf(name, sizeof name, NEXT, parameter);
    return getenv(name);
}

void started_use_next(struct ocf *ocf, size_t param)
{
    const char *next = started_next(ocf_param_at(ocf, param)->name);

    if (next != NULL)
        ocf_replace_text(ocf, param, next);
}

const char *started_outdated(void)
{
    return variable(OUTDATED);
}
