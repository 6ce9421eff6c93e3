#include "agents/common/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "lib/newer_calls.h"
#include "lib/result.h"
#include "lib/stall.h"

enum { POLL_STEP_MS = 5, REPORT_FD = 3, READS_MAX = 1024 };

/* The user must not be able to type into root's terminal. setsid would do that too, but would
 * leave the process group, which Pacemaker kills when an action times out. */
static bool leave_terminal(void)
{
    int terminal = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC);

    return terminal < 0 || ioctl(terminal, TIOCNOTTY) == 0;
}

/* As hotwarm-program does for the server, which finds option files through HOME. */
static void set_environment(uid_t uid)
{
    const struct passwd *user = getpwuid(uid);

    clearenv();
    setenv("PATH", LAUNCH_PATH, 1);
    setenv("LC_ALL", "C.UTF-8", 1);
    if (user == NULL)
        return;
    setenv("USER", user->pw_name, 1);
    setenv("LOGNAME", user->pw_name, 1);
    setenv("HOME", user->pw_dir, 1);
}

bool launch_is_installed(const char *name)
{
    char directories[] = LAUNCH_PATH, path[PATH_MAX];

    for (char *rest = directories; rest != NULL;) {
        snprintf(path, sizeof path, "%s/%s", strsep(&rest, ":"), name);
        if (access(path, X_OK) == 0)
            return true;
    }
    return false;
}

bool launch_become_user(uid_t uid)
{
    set_environment(uid);
    return leave_terminal() && chdir("/") == 0 && as_user_become(uid) == 0;
}

/* Descriptors above 2 that we did not open may lack close-on-exec. */
static void execute(char *const *argv, const uid_t *uid, int output, int errors,
                    int report)
{
    int null = open("/dev/null", O_RDWR);

    if (null >= 0 && dup2(errors, STDERR_FILENO) >= 0 &&
        dup2(null, STDIN_FILENO) >= 0 &&
        dup2(output >= 0 ? output : null, STDOUT_FILENO) >= 0 &&
        (uid == NULL || launch_become_user(*uid)) &&
        (report = dup2(report, REPORT_FD)) >= 0 &&
        fcntl(report, F_SETFD, FD_CLOEXEC) == 0 &&
        syscall(SYS_close_range, REPORT_FD + 1, ~0U, 0) == 0)
        execv(argv[0], argv);
    if (uid == NULL)
        (void)!write(report, &errno, sizeof errno);
    else
        dprintf(STDERR_FILENO, "%s: %s\n", argv[0], strerror(errno));
    _exit(127);
}

/* `uid` NULL: as this process, and the result includes that of execv. */
static int start(struct launch *launch, char *const *argv, const uid_t *uid,
                 int output)
{
    int errors[2], report[2], rc = 0;

    *launch = (struct launch){.errors = -1, .fresh = true};
    if (pipe2(errors, O_CLOEXEC) != 0)
        return errno;
    fcntl(errors[0], F_SETFL, O_NONBLOCK);
    launch->errors = errors[0];
    if (pipe2(report, O_CLOEXEC) == 0) {
        launch->pid = fork();
        if (launch->pid == 0)
            execute(argv, uid, output, errors[1], report[1]);
        rc = launch->pid < 0 ? errno : 0;
        close(report[1]);
        if (uid == NULL &&
            TEMP_FAILURE_RETRY(read(report[0], &rc, sizeof rc)) > 0)
            waitpid(launch->pid, NULL, 0);
        close(report[0]);
    } else {
        rc = errno;
    }
    close(errors[1]);
    if (rc != 0)
        launch_end(launch);
    return rc;
}

int launch_start(struct launch *launch, char *const *argv)
{
    return start(launch, argv, NULL, -1);
}

int launch_start_as(struct launch *launch, char *const *argv, uid_t uid,
                    int output)
{
    return start(launch, argv, &uid, output);
}

static void take(struct launch *launch, const char *bytes, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (launch->fresh && launch->word != NULL &&
            strcasestr(launch->line, launch->word) != NULL)
            return;
        if (bytes[i] == '\n') {
            launch->fresh = true;
            continue;
        }
        if (launch->fresh)
            launch->len = 0;
        launch->fresh = false;
        if (launch->len < LAUNCH_LINE_MAX - 1)
            launch->line[launch->len++] = bytes[i];
        launch->line[launch->len] = '\0';
    }
}

static void read_errors(struct launch *launch)
{
    char bytes[1024];
    ssize_t got;

    /* A program that keeps writing must not outlast its deadline. */
    for (int i = 0; i < READS_MAX && launch->errors >= 0; i++) {
        got = read(launch->errors, bytes, sizeof bytes);
        if (got > 0) {
            take(launch, bytes, (size_t)got);
        } else if (got < 0 && errno == EINTR) {
            continue;
        } else {
            if (got == 0 || errno != EAGAIN) {
                close(launch->errors);
                launch->errors = -1;
            }
            return;
        }
    }
}

static void reap(struct launch *launch)
{
    int status;

    if (launch->ended || waitpid(launch->pid, &status, WNOHANG) != launch->pid)
        return;
    launch->ended = true;
    launch->status =
        WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void launch_poll(struct launch *launch, int ms)
{
    uint64_t until = ocf_now_ms() + (uint64_t)(ms > 0 ? ms : 0);

    for (;;) {
        reap(launch); /* first, so that its last words are read */
        read_errors(launch);
        if (launch->ended || ocf_now_ms() >= until)
            return;
        poll(NULL, 0, POLL_STEP_MS);
    }
}

void launch_end(struct launch *launch)
{
    if (launch->errors >= 0)
        close(launch->errors);
    launch->errors = -1;
}

bool launch_finish(struct launch *launch, uint64_t until_ms)
{
    uint64_t now = ocf_now_ms();

    launch_poll(launch, now < until_ms ? (int)(until_ms - now) : 0);
    launch_end(launch);
    if (!launch->ended)
        kill(launch->pid, SIGKILL);
    return launch->ended;
}

void launch_explain(const struct ocf *ocf, const struct launch *launch)
{
    struct stall stall = {.state = STALL_NONE};

    if (!launch->ended)
        stall_look(launch->pid, &stall);
    ocf_explain(ocf, &stall);
}

/* `uid` NULL: as this process. */
static int run(const struct ocf *ocf, char *const *argv, const uid_t *uid)
{
    uint64_t deadline = ocf_deadline_ms(ocf), now = ocf_now_ms();
    const char *slash = strrchr(argv[0], '/');
    const char *name = slash != NULL ? slash + 1 : argv[0];
    struct launch launch;

    int rc = start(&launch, argv, uid, -1);
    if (rc != 0) {
        ocf_reason(ocf, "cannot start %s: %s", argv[0], result_text(rc));
        return rc == ENOENT || rc == EACCES ? OCF_ERR_INSTALLED
                                            : OCF_ERR_GENERIC;
    }
    launch_poll(&launch, now < deadline ? (int)(deadline - now) : 0);
    launch_end(&launch);
    if (launch.ended && launch.status == 0)
        return OCF_SUCCESS;
    if (!launch.ended)
        ocf_reason(ocf, "%s is not ready after %" PRIu64 " ms%s%s", name,
                   ocf_now_ms() - now, launch.len > 0 ? ": " : "", launch.line);
    else if (launch.len > 0)
        ocf_reason(ocf, "%s", launch.line);
    else
        ocf_reason(ocf, "%s ended with status %d", name, launch.status);
    launch_explain(ocf, &launch);
    return OCF_ERR_GENERIC;
}

int launch_run(const struct ocf *ocf, char *const *argv)
{
    return run(ocf, argv, NULL);
}

int launch_run_as(const struct ocf *ocf, char *const *argv, uid_t uid)
{
    return run(ocf, argv, &uid);
}

void launch_self(const char *name)
{
    struct launch launch;

    if (launch_start(&launch, (char *[]){(char *)"/proc/self/exe", (char *)name,
                                         NULL}) == 0)
        launch_end(&launch);
}

bool launch_become_daemon(const char *name)
{
    prctl(PR_SET_NAME, name);
    if (daemon(0, 0) != 0)
        return false;
    for (char **variable = environ; *variable != NULL; variable++) {
        if (strncmp(*variable, "OCF_", 4) == 0)
            memset(*variable, 0, strlen(*variable));
    }
    openlog(name, LOG_PID, LOG_DAEMON);
    return true;
}
