#include "agents/common/lost_monitor.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/cib.h"
#include "agents/common/first_monitor.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "lib/ocf.h"

enum { ASK_EVERY_MS = 5000, ASK_S = 30, TEXT_BYTES = 256, XPATH_BYTES = 1024 };

struct monitor {
    char resource[TEXT_BYTES], node[TEXT_BYTES];
    char dir[PATH_MAX], marker[PATH_MAX];
    int interval_ms; /* 0: the action is not recurring */
    int timeout_ms;
};

/* $1 is the resource, $2 the node. crm_mon also lists the instances that run nowhere.
 * A cleanup would leave a result that is older than the resource's failure-timeout. */
static const char refresh_script[] =
    "crm_mon --output-as=xml --include=none,resources --resource=\"$1\" "
    "--node=\"$2\" | grep '<resource .* active=\"true\"' | "
    "grep -q ' managed=\"true\"' && " CIB_SETTLED_SCRIPT " && "
    "crm_resource --refresh --resource \"$1\" --node \"$2\"";

/* False: Pacemaker has not called the agent. */
static bool identify(struct monitor *monitor)
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");

    monitor->interval_ms = (int)ocf_meta("interval", 0);
    monitor->timeout_ms = (int)ocf_meta("timeout", 0);
    return resource != NULL && node != NULL && strchr(resource, '/') == NULL &&
           snprintf(monitor->resource, TEXT_BYTES, "%s", resource) <
               TEXT_BYTES &&
           snprintf(monitor->node, TEXT_BYTES, "%s", node) < TEXT_BYTES &&
           snprintf(monitor->dir, PATH_MAX, "%s/%s.degraded", paths_run_dir(),
                    resource) < PATH_MAX &&
           snprintf(monitor->marker, PATH_MAX, "%s/%d", monitor->dir,
                    monitor->interval_ms) < PATH_MAX;
}

static enum cib_answer find_result(const struct monitor *monitor)
{
    char xpath[XPATH_BYTES];

    snprintf(xpath, sizeof xpath,
             "/cib/status/node_state[@uname='%s']//lrm_resource[@id='%s']"
             "/lrm_rsc_op[@interval=%d][@rc-code=%d or @rc-code=%d]",
             monitor->node, monitor->resource, monitor->interval_ms,
             OCF_DEGRADED, OCF_DEGRADED_PROMOTED);
    return cib_find(xpath, ocf_now_ms() + ASK_S * UINT64_C(1000));
}

/* False: not now. */
static bool refresh(const struct monitor *monitor)
{
    char seconds[16];
    const char *const argv[] = {
        "/usr/bin/env", "timeout", seconds,           "sh",          "-c",
        refresh_script, "sh",      monitor->resource, monitor->node, NULL};
    struct launch launch;

    snprintf(seconds, sizeof seconds, "%d", ASK_S);
    return launch_start(&launch, (char *const *)argv) == 0 &&
           launch_finish(&launch, ocf_now_ms() + ASK_S * UINT64_C(2000)) &&
           launch.status == 0;
}

/* If the process ends while the monitor runs, that starts another one. */
static void watch(const struct monitor *monitor, int marker)
{
    struct pollfd touched = {.fd = inotify_init1(IN_CLOEXEC), .events = POLLIN};
    char events[sizeof(struct inotify_event) + NAME_MAX + 1];
    int lost_ms = monitor->interval_ms + monitor->timeout_ms + ASK_EVERY_MS;
    int wait_ms = lost_ms;
    struct stat file;

    if (inotify_add_watch(touched.fd, monitor->marker, IN_ATTRIB) < 0)
        return;
    while (fstat(marker, &file) == 0 && file.st_nlink > 0) {
        if (poll(&touched, 1, wait_ms) != 0) {
            (void)!read(touched.fd, events, sizeof events);
            wait_ms = lost_ms;
            continue;
        }
        enum cib_answer answer = find_result(monitor);
        if (answer == CIB_MISSING || answer == CIB_NO_PACEMAKER)
            return;
        if (answer == CIB_FOUND && refresh(monitor)) {
            syslog(LOG_NOTICE,
                   "%s: Pacemaker had not resumed the monitor after "
                   "maintenance, so the resource was refreshed on this node",
                   monitor->resource);
            return;
        }
        wait_ms = ASK_EVERY_MS;
    }
}

int lost_monitor_main(void)
{
    struct monitor monitor;
    int marker = identify(&monitor)
                     ? open(monitor.marker, O_RDONLY | O_NOFOLLOW | O_CLOEXEC)
                     : -1;

    if (marker >= 0 && flock(marker, LOCK_EX | LOCK_NB) == 0 &&
        launch_become_daemon(LOST_MONITOR_NAME))
        watch(&monitor, marker);
    _exit(EXIT_SUCCESS);
}

static void remove_markers(const struct monitor *monitor)
{
    DIR *dir = opendir(monitor->dir);

    if (dir == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;)
        unlinkat(dirfd(dir), entry->d_name, 0);
    closedir(dir);
    rmdir(monitor->dir);
}

static void touch_marker(const struct monitor *monitor, bool creates)
{
    if (creates)
        mkdir(monitor->dir, 0700);
    int marker =
        open(monitor->marker,
             O_RDONLY | O_NOFOLLOW | O_CLOEXEC | (creates ? O_CREAT : 0), 0600);
    if (marker < 0)
        return;
    futimens(marker, NULL);
    bool watched = flock(marker, LOCK_EX | LOCK_NB) != 0;
    close(marker);
    if (!watched)
        launch_self(LOST_MONITOR_NAME);
}

void lost_monitor_note(const char *action, int code)
{
    struct monitor monitor;

    if (!identify(&monitor))
        return;
    if (first_monitor_follows(action))
        remove_markers(&monitor);
    else if (strcmp(action, "monitor") == 0)
        touch_marker(&monitor,
                     code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED);
}
