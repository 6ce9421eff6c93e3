#include "agents/database/order/order_step.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/common/argv.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"

void order_step_say(const char *format, ...)
{
    va_list list;

    va_start(list, format);
    vfprintf(stderr, format, list);
    va_end(list);
    fputc('\n', stderr);
}

int order_step_run(uid_t uid, const char *input, const char *const *argv)
{
    const char *path =
        strchr(*argv, '/') != NULL ? *argv : paths_libexec(*argv);
    const size_t len = input != NULL ? strlen(input) : 0;
    int status;

    fflush(stdout);
    const pid_t pid = fork();
    if (pid == 0) {
        if (dup2(memfd_create("input", MFD_CLOEXEC), 0) == 0 &&
            (len == 0 || pwrite(0, input, len, 0) == (ssize_t)len) &&
            launch_become_user(uid))
            execv(path, (char *const *)(uintptr_t)argv);
        perror(path);
        _exit(127);
    }
    if (pid < 0 || TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) < 0)
        return ORDER_STEP_FAIL("cannot run %s: %s", path, strerror(errno));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static int dispatch(const struct order_call *call)
{
    const struct database_kind *kind = ocf_kind(call->ocf);

    for (size_t i = 0; kind->orders != NULL && kind->orders[i] != NULL; i++) {
        for (const struct order_step *step = kind->orders[i];
             step->name != NULL; step++) {
            if (fnmatch(step->name, call->name, 0) == 0 &&
                call->count >= step->needs)
                return step->run(call);
        }
    }
    order_step_say(
        "its hotwarm is too old for this command (step %s): upgrade it first",
        call->name);
    return OCF_ERR_UNIMPLEMENTED;
}

/*
 * The worker sets an alarm for this process, so that the step ends even if the
 * worker is killed. The whole group must end: the step's programs do not hold
 * the lock, and would run beside the next step.
 */
static void end_group(int number)
{
    (void)number;
    kill(getpgrp() == getpid() ? 0 : getpid(), SIGKILL);
}

int order_step_perform(struct order_call call)
{
    struct argv words = {0};
    char *word = NULL;
    size_t size = 0;
    int code = OCF_ERR_ARGS;

    fcntl(ORDER_STEP_LOCK_FD, F_SETFD, FD_CLOEXEC);
    signal(SIGALRM, end_group);
    while (getdelim(&word, &size, '\0', stdin) > 0)
        argv_add(&words, "%s", word);
    if (words.count > 0) {
        call.name = words.words[0];
        call.words = (const char *const *)words.words + 1;
        call.count = words.count - 1;
        code = dispatch(&call);
    }
    free(word);
    argv_free(&words);
    return code;
}
