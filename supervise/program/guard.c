#include "supervise/program/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/newer_calls.h"

enum { PAUSE_MS = 10 };

int guard_make_will(struct guard_will **will)
{
    void *shared = mmap(NULL, sizeof(**will), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int ends[2];

    if (shared == MAP_FAILED || pipe2(ends, O_CLOEXEC) < 0)
        return errno;
    *will = shared;
    (*will)->beats = 1;
    (*will)->lifeline = ends[0];
    return 0;
}

/* Whether a child is left. */
static bool reap(void)
{
    pid_t ended;

    do {
        ended = waitpid(-1, NULL, WNOHANG);
    } while (ended > 0);
    return ended == 0;
}

/* `supervisor` 0: it has ended already. */
__attribute__((noreturn)) static void end_after(const struct family *family,
                                                pid_t supervisor, int lock_fd)
{
    pid_t ended = 0;

    if (dup2(lock_fd, 0) == 0)
        syscall(SYS_close_range, 1, ~0U, 0);
    while (ended != supervisor && (ended >= 0 || errno == EINTR))
        ended = wait(NULL);
    while (family_signal(family, SIGKILL) > 0 || reap())
        poll(NULL, 0, PAUSE_MS);
    _exit(0);
}

/* Until it has ended. Beats are counted, not timed, so that a pause of the whole
 * node blames nobody. */
static void watch(pid_t supervisor, const struct guard_will *will)
{
    const struct timespec beat = {.tv_sec = GUARD_BEAT_MS / 1000};
    unsigned seen = will->beats, missed = 0;
    sigset_t children;
    pid_t ended;

    sigemptyset(&children);
    sigaddset(&children, SIGCHLD);
    while ((ended = waitpid(-1, NULL, WNOHANG)) != supervisor && ended >= 0) {
        if (ended > 0 || sigtimedwait(&children, NULL, &beat) > 0)
            continue;
        missed = will->beats == seen && will->program != 0 ? missed + 1 : 0;
        seen = will->beats;
        if (missed == GUARD_BEATS && seen > 0)
            kill(supervisor, SIGKILL);
    }
}

/* Returns in a successor. */
static void replace(const struct family *family, pid_t supervisor, int lock_fd,
                    struct guard_will *will)
{
    while (supervisor != 0) {
        watch(supervisor, will);
        if (will->program == 0 || will->beats == 0)
            end_after(family, 0, lock_fd);
        will->beats = 0;
        supervisor = fork();
        if (supervisor < 0)
            end_after(family, 0, lock_fd);
    }
}

int guard_begin(struct family *family, int lock_fd, struct guard_will *will,
                void (*let_go)(void *context), void *context)
{
    sigset_t all, before;
    struct stat lifeline = {.st_ino = 0};

    if (will != NULL && fstat(will->lifeline, &lifeline) < 0)
        return errno;
    *family = (struct family){.guard = getpid(), .lifeline = lifeline.st_ino};
    signal(SIGCHLD, SIG_DFL);
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0)
        return errno;
    const pid_t pid = fork();

    if (pid <= 0)
        return pid < 0 ? errno : 0;
    prctl(PR_SET_NAME, "hotwarm-guard");
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    if (will == NULL)
        end_after(family, pid, lock_fd);
    let_go(context);
    replace(family, pid, lock_fd, will);
    sigprocmask(SIG_SETMASK, &before, NULL);
    prctl(PR_SET_NAME, "hotwarm-program");
    return 0;
}
