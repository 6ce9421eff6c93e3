#include "agents/common/hotwarm_resume.h"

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

enum { LOOK_EVERY_MS = 500, ASK_EVERY_MS = 5000, ASK_S = 30 };
enum { TEXT_BYTES = 256, XPATH_BYTES = 1024 };

struct monitor {
    char resource[TEXT_BYTES], node[TEXT_BYTES], node_id[TEXT_BYTES];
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

/* $3 is the interval, $4 the node's id. The scheduler ignores an entry beside the history, but the DC
 * heeds its deletion. */
static const char confirm_script[] =
    "cibadmin --modify --scope status --xml-text "
    "\"<node_state id='$4'><lrm_rsc_op id='$1_monitor_$3'/></node_state>\" && "
    "cibadmin --delete --xpath "
    "\"/cib/status/node_state[@id='$4']/lrm_rsc_op[@id='$1_monitor_$3']\"";

/* False: Pacemaker has not called the agent. */
static bool identify(struct monitor *monitor)
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
    const char *id = getenv("OCF_RESKEY_CRM_meta_on_node_uuid");

    snprintf(monitor->node_id, TEXT_BYTES, "%s", id != NULL ? id : "");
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

/* Whether Pacemaker has rebuilt the history after an election, and lists this monitor only as a failure. */
static enum cib_answer find_lone_failure(const struct monitor *monitor)
{
    char xpath[XPATH_BYTES];

    snprintf(xpath, sizeof xpath,
             "/cib/status/node_state[@uname='%s']//lrm_resource[@id='%s']"
             "[lrm_rsc_op/@crm-debug-origin='build_active_RAs']"
             "[not(lrm_rsc_op/@op-status=-1)]"
             "/lrm_rsc_op[@interval=%d][not(@operation_key=../lrm_rsc_op/@id)]",
             monitor->node, monitor->resource, monitor->interval_ms);
    return cib_find(xpath, ocf_now_ms() + ASK_S * UINT64_C(1000));
}

static bool run_script(const struct monitor *monitor, const char *script)
{
    char seconds[16], interval[16];
    const char *const argv[] = {
        "/usr/bin/env",   "timeout", seconds,           "sh",          "-c",
        script,           "sh",      monitor->resource, monitor->node, interval,
        monitor->node_id, NULL};
    struct launch launch;

    snprintf(seconds, sizeof seconds, "%d", ASK_S);
    snprintf(interval, sizeof interval, "%d", monitor->interval_ms);
    return launch_start(&launch, (char *const *)argv) == 0 &&
           launch_finish(&launch, ocf_now_ms() + ASK_S * UINT64_C(2000)) &&
           launch.status == 0;
}

/* Nobody can ask whether the DC waits for that. If it does not, it plans its transition again, so
 * *pause_ms grows. False: the watch is over. */
static bool confirm_cancellation(const struct monitor *monitor, int *pause_ms)
{
    const enum cib_answer answer = find_lone_failure(monitor);

    if (answer != CIB_FOUND)
        return answer != CIB_NO_PACEMAKER;
    if (!cib_is_settled() && run_script(monitor, confirm_script))
        syslog(LOG_INFO,
               "%s: confirmed the end of a failed monitor, for which a new DC "
               "may be waiting",
               monitor->resource);
    if (*pause_ms < ASK_EVERY_MS)
        *pause_ms *= 2;
    return true;
}

/* False: the watch is over. */
static bool resume(const struct monitor *monitor)
{
    const enum cib_answer answer = find_result(monitor);

    if (answer != CIB_FOUND)
        return answer == CIB_UNKNOWN;
    if (!run_script(monitor, refresh_script))
        return true;
    syslog(LOG_NOTICE,
           "%s: Pacemaker had not resumed the monitor after maintenance, so "
           "the resource was refreshed on this node",
           monitor->resource);
    return false;
}

/* From the end of one run of the monitor until the marker changes. False: the watch is over. */
static bool await_monitor(const struct monitor *monitor, int changes,
                          bool failed)
{
    struct pollfd touched = {.fd = changes, .events = POLLIN};
    const uint64_t lost_ms =
        ocf_now_ms() +
        (uint64_t)(monitor->interval_ms + monitor->timeout_ms + ASK_EVERY_MS);
    int pause_ms = LOOK_EVERY_MS;

    if (!failed && poll(&touched, 1, monitor->interval_ms + LOOK_EVERY_MS) != 0)
        return true;
    while (ocf_now_ms() < lost_ms) {
        if (poll(&touched, 1, pause_ms) != 0)
            return true;
        if (!confirm_cancellation(monitor, &pause_ms))
            return false;
    }
    while (resume(monitor)) {
        if (poll(&touched, 1, ASK_EVERY_MS) != 0)
            return true;
    }
    return false;
}

/* If the process ends while the monitor runs, that starts another one. */
static void watch(const struct monitor *monitor, int marker)
{
    const int changes = inotify_init1(IN_CLOEXEC);
    char events[sizeof(struct inotify_event) + NAME_MAX + 1];
    struct stat file;

    if (inotify_add_watch(changes, monitor->marker, IN_ATTRIB) < 0)
        return;
    while (fstat(marker, &file) == 0 && file.st_nlink > 0 &&
           await_monitor(monitor, changes, file.st_size > 0))
        (void)!read(changes, events, sizeof events);
}

int hotwarm_resume_main(void)
{
    struct monitor monitor = {.interval_ms = 0};
    int marker = identify(&monitor)
                     ? open(monitor.marker, O_RDONLY | O_NOFOLLOW | O_CLOEXEC)
                     : -1;

    if (marker >= 0 && flock(marker, LOCK_EX | LOCK_NB) == 0 &&
        launch_become_daemon(HOTWARM_RESUME_NAME))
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

/* Only a change of the role cancels a failed monitor ahead of the recovery. */
static bool has_failed(const struct monitor *monitor, int code)
{
    return monitor->interval_ms > 0 && monitor->node_id[0] != '\0' &&
           ocf_meta("promoted_max", 0) > 0 && code != OCF_RUNNING_PROMOTED &&
           code != OCF_SUCCESS;
}

static void touch_marker(const struct monitor *monitor, int code)
{
    const bool degraded = code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED;
    const bool failed = !degraded && has_failed(monitor, code);
    const bool creates = degraded || failed;

    if (creates)
        mkdir(monitor->dir, 0700);
    int marker =
        open(monitor->marker,
             O_WRONLY | O_NOFOLLOW | O_CLOEXEC | (creates ? O_CREAT : 0), 0600);
    if (marker < 0)
        return;
    (void)!ftruncate(marker, failed);
    futimens(marker, NULL);
    bool watched = flock(marker, LOCK_EX | LOCK_NB) != 0;
    close(marker);
    if (!watched)
        launch_self(HOTWARM_RESUME_NAME);
}

void hotwarm_resume_note(const char *action, int code)
{
    struct monitor monitor = {.interval_ms = 0};

    if (!identify(&monitor))
        return;
    if (first_monitor_follows(action))
        remove_markers(&monitor);
    else if (strcmp(action, "monitor") == 0)
        touch_marker(&monitor, code);
}
