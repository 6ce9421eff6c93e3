#include "supervise/program/execute.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/newer_calls.h"
#include "supervise/program/family.h"

enum { PIPE_FD = 3, LIFELINE_FD = 4 };

struct launching {
    const struct enter *enter;
    int output;
    int errors;
    int pipe;
    int lifeline;
    pid_t parent;
};

/* Its relay writes there, and has nobody to tell when it cannot. */
static int try_log(const char *path, char *error, size_t error_size)
{
    int file = path != NULL
                   ? open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640)
                   : 0;

    if (file < 0) {
        snprintf(error, error_size, "%.200s: %s", path, strerror(errno));
        return EIO;
    }
    if (path != NULL)
        close(file);
    return 0;
}

/* As root. False: errno. */
static bool hold_lifeline(void)
{
    const int fd = fcntl(LIFELINE_FD, F_DUPFD, FAMILY_LIFELINE_FD);

    return fd >= 0 && close(LIFELINE_FD) == 0 &&
           fcntl(fd, F_SETOWN, getpid()) == 0 &&
           fcntl(fd, F_SETSIG, SIGKILL) == 0 &&
           fcntl(fd, F_SETFL, O_ASYNC) == 0;
}

static int arrange(const struct launching *launching, char *error,
                   size_t error_size)
{
    const struct program_options *options = launching->enter->options;
    const bool lined = launching->lifeline >= 0;
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);

    if (null < 0 || dup2(null, 0) < 0 || dup2(launching->output, 1) < 0 ||
        dup2(launching->errors, 2) < 0 ||
        dup3(launching->pipe, PIPE_FD, O_CLOEXEC) < 0 ||
        (lined && dup2(launching->lifeline, LIFELINE_FD) < 0) ||
        syscall(SYS_close_range, LIFELINE_FD + lined, ~0U, 0) < 0 ||
        (lined && !hold_lifeline())) {
        snprintf(error, error_size, "%s", strerror(errno));
        return errno;
    }
    int rc = enter_become(launching->enter, error, error_size);
    if (rc == 0)
        rc = try_log(options->logfile, error, error_size);
    if (rc == 0)
        rc = try_log(options->errlogfile, error, error_size);
    return rc;
}

/* The kernel's words for a script are those for a file that is not there. */
static const char *why_not(const char *path, int rc)
{
    if (rc == ENOENT && access(path, F_OK) == 0)
        return "the interpreter in its first line does not exist, or that line "
               "ends in CR LF";
    if (rc == ENOEXEC)
        return "it is neither a program nor a script that begins with a line "
               "such as #!/bin/sh";
    return strerror(rc);
}

static int run_program(void *context)
{
    const struct launching *launching = context;
    char *const *argv = launching->enter->options->argv;
    char error[sizeof(((struct execute *)0)->reason)] = "";

    if (arrange(launching, error, sizeof(error)) == 0) {
        process_die_with(launching->parent); /* a change of user undoes it */
        if (launching->lifeline >= 0)
            prctl(PR_SET_PDEATHSIG, 0);
        execv(argv[0], argv);
        snprintf(error, sizeof(error), "%.200s: %s", argv[0],
                 why_not(argv[0], errno));
    }
    (void)!write(PIPE_FD, error, strlen(error));
    return 126;
}

int execute_start(struct execute *execute, const struct enter *enter,
                  int output, int errors, int lifeline)
{
    struct launching launching = {.enter = enter,
                                  .output = output,
                                  .errors = errors,
                                  .lifeline = lifeline,
                                  .parent = getpid()};
    int ends[2];

    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) < 0)
        return errno;
    launching.pipe = ends[1];
    *execute = (struct execute){.process = {.fd = -1}, .pipe = ends[0]};
    int rc = process_start(&execute->process, run_program, &launching);
    close(ends[1]);
    if (rc != 0)
        execute_end(execute);
    return rc;
}

bool execute_decided(struct execute *execute)
{
    size_t len = strlen(execute->reason);
    ssize_t got = 1;

    while (got > 0 && len < sizeof(execute->reason) - 1) {
        got = read(execute->pipe, execute->reason + len,
                   sizeof(execute->reason) - 1 - len);
        len += got > 0 ? (size_t)got : 0;
        execute->reason[len] = '\0';
    }
    return got >= 0;
}

void execute_end(struct execute *execute)
{
    process_release(&execute->process);
    if (execute->pipe >= 0)
        close(execute->pipe);
    execute->pipe = -1;
}
