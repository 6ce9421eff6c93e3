#include "agents/database/fast/fast.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/database/fast/guard.h"
#include "agents/database/support/budget.h"

enum { PAUSE_MS = 2, ASSESSMENT_MS = 1000 };

bool fast_is_wanted(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, DATABASE_FAILOVER), "fast") == 0;
}

const char *fast_path(const struct ocf *ocf, const char *name,
                      char path[PATH_MAX])
{
    char dir[PROGRAM_PATH_MAX];

    program_dir(ocf, dir);
    snprintf(path, PATH_MAX, "%s/%s", dir, name);
    return path;
}

/* --- locks --- */

/* A record lock names its holder, and no child inherits it. */
bool fast_lock(const struct ocf *ocf, const char *name, uint64_t until_ms)
{
    struct flock lock = {.l_type = F_WRLCK};
    char path[PATH_MAX];
    int fd =
        open(fast_path(ocf, name, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    while (fd >= 0 && fcntl(fd, F_SETLK, &lock) != 0) {
        if (ocf_now_ms() >= until_ms) {
            close(fd);
            return false;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    return fd >= 0;
}

/* 0: nobody. The caller must not hold it: closing the file would release it. */
static pid_t holder_of(const struct ocf *ocf, const char *name)
{
    struct flock lock = {.l_type = F_WRLCK};
    char path[PATH_MAX];
    int fd = open(fast_path(ocf, name, path), O_RDWR | O_CLOEXEC);
    bool held =
        fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    if (fd >= 0)
        close(fd);
    return held && lock.l_pid > 0 ? lock.l_pid : 0;
}

static void signal_holder(const struct ocf *ocf, const char *name, int signal)
{
    pid_t pid = holder_of(ocf, name);

    if (pid != 0)
        kill(pid, signal);
}

/* A step exists only beside a callback. */
static bool is_in_use(const struct ocf *ocf)
{
    char path[PATH_MAX];

    return access(fast_path(ocf, "callback", path), F_OK) == 0;
}

bool fast_take_turn(const struct ocf *ocf)
{
    return !is_in_use(ocf) ||
           fast_lock(ocf, "flow.lock", budget_action_ms(ocf, BUDGET_QUICK));
}

static void give_turn(int signal)
{
    (void)signal;
    _exit(OCF_SUCCESS);
}

/* Other holders of the lock ignore this signal. */
void fast_be_interruptible(bool is)
{
    signal(PROGRAM_INTERRUPT, is ? give_turn : SIG_DFL);
}

void fast_interrupt(const struct ocf *ocf)
{
    signal_holder(ocf, "flow.lock", PROGRAM_INTERRUPT);
}

/* A monitor comes here late. And a stop needs the rest of its budget to close the server. */
bool fast_insist(const struct ocf *ocf)
{
    uint64_t grace_ms = (budget_action_ms(ocf, BUDGET_STOP) -
                         budget_action_ms(ocf, BUDGET_QUICK)) /
                        2;
    uint64_t until_ms = 0;

    while (!fast_take_turn(ocf)) {
        if (until_ms == 0)
            until_ms = ocf_now_ms() + grace_ms;
        if (ocf_now_ms() >= until_ms)
            return OCF_FAIL(ocf, false, "cannot take flow.lock from process %d",
                            (int)holder_of(ocf, "flow.lock"));
        signal_holder(ocf, "flow.lock", SIGKILL);
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

void fast_end_resident(const struct ocf *ocf)
{
    signal_holder(ocf, "resident.lock", SIGKILL);
}

/* --- the resident process --- */

void fast_tend(const struct ocf *ocf, bool changed)
{
    char path[PATH_MAX];
    pid_t pid;
    int rc;

    if (!fast_is_wanted(ocf) && !is_in_use(ocf))
        return;
    rc = callback_save(ocf, fast_path(ocf, "callback", path));
    if (rc != 0 && rc != EALREADY)
        ocf_log(ocf, LOG_WARNING, "cannot write %s: %s", path, strerror(rc));
    if (holder_of(ocf, "resident.lock") != 0) {
        if (changed || rc == 0)
            signal_holder(ocf, "resident.lock", SIGUSR1);
        return;
    }
    pid = callback_start(path, "resident", NULL, -1);
    if (pid < 0 || waitpid(pid, &rc, 0) != pid || rc != 0)
        ocf_log(ocf, LOG_WARNING, "cannot start the resident process");
}

void fast_await_assessment(const struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + ASSESSMENT_MS;

    while (holder_of(ocf, "assess.lock") != 0 && ocf_now_ms() < until_ms)
        poll(NULL, 0, 5 * PAUSE_MS);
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
    if (!is_in_use(ocf))
        remove_filter(ocf);
}

void fast_end(const struct ocf *ocf)
{
    char path[PATH_MAX];

    if (!is_in_use(ocf))
        return;
    fast_end_resident(ocf);
    fast_lock(ocf, "resident.lock", ocf_deadline_ms(ocf));
    remove_filter(ocf);
    unlink(fast_path(ocf, "callback", path));
}
