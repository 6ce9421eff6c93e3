#include "agents/common/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "lib/newer_calls.h"
#include "lib/result.h"
#include "lib/stall.h"

enum { POLL_STEP_MS = 5 };

#if !__GLIBC_PREREQ(2, 34)
#include <dirent.h>

/* Those that are open now; to close another one is no error there. */
static int posix_spawn_file_actions_addclosefrom_np(
    posix_spawn_file_actions_t *actions, int from)
{
    DIR *open = opendir("/proc/self/fd");
    struct dirent *entry;
    int rc = open == NULL ? errno : 0;

    while (rc == 0 && (entry = readdir(open)) != NULL) {
        int fd = atoi(entry->d_name);
        if (fd >= from)
            rc = posix_spawn_file_actions_addclose(actions, fd);
    }
    if (open != NULL)
        closedir(open);
    return rc;
}
#endif

/* Descriptors above 2 that we did not open may lack close-on-exec. */
static int describe(posix_spawn_file_actions_t *actions, int errors)
{
    int rc = posix_spawn_file_actions_addopen(actions, STDIN_FILENO,
                                              "/dev/null", O_RDONLY, 0);
    if (rc == 0)
        rc = posix_spawn_file_actions_addopen(actions, STDOUT_FILENO,
                                              "/dev/null", O_WRONLY, 0);
    if (rc == 0)
        rc = posix_spawn_file_actions_adddup2(actions, errors, STDERR_FILENO);
    if (rc == 0)
        rc = posix_spawn_file_actions_addclosefrom_np(actions,
                                                      STDERR_FILENO + 1);
    return rc;
}

/* Returns the end of the pipe that the program writes to; or -1, with errno. */
static int open_errors(struct launch *launch)
{
    int ends[2];

    *launch = (struct launch){.errors = -1, .fresh = true};
    if (pipe2(ends, O_CLOEXEC) != 0)
        return -1;
    fcntl(ends[0], F_SETFL, O_NONBLOCK);
    launch->errors = ends[0];
    return ends[1];
}

static int end_start(struct launch *launch, int errors, int rc)
{
    close(errors);
    if (rc != 0)
        launch_end(launch);
    return rc;
}

int launch_start(struct launch *launch, char *const *argv)
{
    posix_spawn_file_actions_t actions;
    int rc, errors = open_errors(launch);

    if (errors < 0)
        return errno;
    rc = posix_spawn_file_actions_init(&actions);
    if (rc == 0) {
        rc = describe(&actions, errors);
        if (rc == 0)
            rc = posix_spawn(&launch->pid, argv[0], &actions, NULL, argv,
                             environ);
        posix_spawn_file_actions_destroy(&actions);
    }
    return end_start(launch, errors, rc);
}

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
    setenv("PATH",
           "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", 1);
    setenv("LC_ALL", "C.UTF-8", 1);
    if (user == NULL)
        return;
    setenv("USER", user->pw_name, 1);
    setenv("LOGNAME", user->pw_name, 1);
    setenv("HOME", user->pw_dir, 1);
}

static void execute_as(char *const *argv, uid_t uid, int output, int errors)
{
    int null = open("/dev/null", O_RDWR);

    set_environment(uid);
    if (null >= 0 && dup2(errors, STDERR_FILENO) >= 0 &&
        dup2(null, STDIN_FILENO) >= 0 &&
        dup2(output >= 0 ? output : null, STDOUT_FILENO) >= 0 &&
        leave_terminal() && chdir("/") == 0 && as_user_become(uid) == 0 &&
        syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0) == 0)
        execv(argv[0], argv);
    dprintf(STDERR_FILENO, "%s: %s\n", argv[0], strerror(errno));
    _exit(127);
}

int launch_start_as(struct launch *launch, char *const *argv, uid_t uid,
                    int output)
{
    int errors = open_errors(launch);

    if (errors < 0)
        return errno;
    launch->pid = fork();
    if (launch->pid == 0)
        execute_as(argv, uid, output, errors);
    return end_start(launch, errors, launch->pid < 0 ? errno : 0);
}

static void take(struct launch *launch, const char *bytes, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (launch->fresh && launch->word != NULL &&
            strstr(launch->line, launch->word) != NULL)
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

    while (launch->errors >= 0) {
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

    int rc = uid != NULL ? launch_start_as(&launch, argv, *uid, -1)
                         : launch_start(&launch, argv);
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
