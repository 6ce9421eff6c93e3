#include "agents/common/first_monitor.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "lib/ocf.h"
#include "lib/places.h"

bool first_monitor_follows(const char *action)
{
    static const char *const actions[] = {"start", "stop", "promote", "demote",
                                          "reload-agent"};

    for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++) {
        if (strcmp(action, actions[i]) == 0)
            return true;
    }
    return strcmp(action, "monitor") == 0 && ocf_meta("interval", 0) == 0 &&
           getenv("OCF_RESKEY_CRM_meta_on_node") != NULL;
}

/* Has the monitor of that interval answered before? From now on it has. */
static bool has_answered(const char *path, const char *interval)
{
    char error[OCF_REASON_MAX], seen[64];
    bool found = false;
    FILE *file;

    if (places_run_dir(paths_run_dir(), error, sizeof error) != 0)
        return true; /* nothing can be remembered */
    file = fopen(path, "a+e");
    if (file == NULL)
        return true;
    while (!found && fscanf(file, "%63s", seen) == 1)
        found = strcmp(seen, interval) == 0;
    if (!found && fseek(file, 0, SEEK_END) == 0)
        fprintf(file, "%s\n", interval);
    return fclose(file) != 0 || found;
}

static bool find_path(char path[PATH_MAX])
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");

    return resource != NULL && strchr(resource, '/') == NULL &&
           snprintf(path, PATH_MAX, "%s/%s.monitors", paths_run_dir(),
                    resource) < PATH_MAX;
}

bool first_monitor_is_awaited(void)
{
    char path[PATH_MAX];

    return find_path(path) && access(path, F_OK) != 0;
}

int first_monitor(const char *action, int code)
{
    const char *interval = getenv("OCF_RESKEY_CRM_meta_interval");
    char path[PATH_MAX];

    if (!find_path(path))
        return code;
    if (first_monitor_follows(action))
        unlink(path);
    if (strcmp(action, "monitor") != 0 || interval == NULL ||
        atoi(interval) == 0 || has_answered(path, interval))
        return code;
    if (code == OCF_DEGRADED)
        return OCF_SUCCESS;
    return code == OCF_DEGRADED_PROMOTED ? OCF_RUNNING_PROMOTED : code;
}
