#include "agents/database/fast/fast.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/database/fast/guard.h"
#include "agents/database/fast/turn.h"
#include "agents/database/param.h"
#include "agents/database/support/run_dir.h"

enum { PAUSE_MS = 10, ASSESSMENT_MS = 1000 };

bool fast_is_wanted(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, DATABASE_FAILOVER), "fast") == 0;
}

void fast_end_resident(const struct ocf *ocf)
{
    run_dir_signal(ocf, "resident.lock", SIGKILL);
}

void fast_tend(const struct ocf *ocf, bool changed)
{
    char path[PATH_MAX];
    pid_t pid;
    int rc;

    if (!fast_is_wanted(ocf) && !turn_is_shared(ocf))
        return;
    rc = callback_save(ocf, run_dir_path(ocf, "callback", path));
    if (rc != 0 && rc != EALREADY)
        ocf_log(ocf, LOG_WARNING, "cannot write %s: %s", path, strerror(rc));
    if (run_dir_signal(ocf, "resident.lock", changed || rc == 0 ? SIGUSR1 : 0))
        return;
    pid = callback_start(path, "resident", NULL, -1);
    if (pid < 0 || waitpid(pid, &rc, 0) != pid || rc != 0)
        ocf_log(ocf, LOG_WARNING, "cannot start the resident process");
}

void fast_await_assessment(const struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + ASSESSMENT_MS;

    while (run_dir_signal(ocf, "assess.lock", 0) != 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
}

static void remove_filter(const struct ocf *ocf)
{
    struct guard guard = {.exists = false};

    if (guard_begin(&guard, ocf_instance(ocf))) {
        guard_remove(&guard);
        guard_end(&guard);
    }
}

void fast_drop_saved_filter(const struct ocf *ocf)
{
    if (!turn_is_shared(ocf))
        remove_filter(ocf);
}

void fast_end(const struct ocf *ocf)
{
    char path[PATH_MAX];

    if (!turn_is_shared(ocf))
        return;
    fast_end_resident(ocf);
    run_dir_lock(ocf, "resident.lock", ocf_deadline_ms(ocf));
    remove_filter(ocf);
    unlink(run_dir_path(ocf, "callback", path));
}
