#include "agents/database/order/order_task.h"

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

void order_task_say(const char *format, ...)
{
    va_list list;

    va_start(list, format);
    vfprintf(stderr, format, list);
    va_end(list);
    fputc('\n', stderr);
}

int order_task_run(uid_t uid, const char *input, const char *const *argv)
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
        return ORDER_TASK_FAIL("cannot run %s: %s", path, strerror(errno));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static int dispatch(const struct order_call *call)
{
    const struct database_kind *kind = ocf_kind(call->ocf);

    for (size_t i = 0; kind->orders != NULL && kind->orders[i] != NULL; i++) {
        for (const struct order_task *task = kind->orders[i];
             task->name != NULL; task++) {
            if (fnmatch(task->name, call->name, 0) == 0 &&
                call->count >= task->needs)
                return task->run(call);
        }
    }
    order_task_say(
        "its hotwarm is too old for this command (step %s): upgrade it first",
        call->name);
    return OCF_ERR_UNIMPLEMENTED;
}

/*
 * The worker sets an alarm for this process, so that the task ends even if the
 * worker is killed. The whole group must end: the task's programs do not hold
 * the lock, and would run beside the next task.
 */
static void end_group(int number)
{
    (void)number;
    kill(getpgrp() == getpid() ? 0 : getpid(), SIGKILL);
}

int order_task_perform(struct order_call call)
{
    struct argv words = {0};
    char *word = NULL;
    size_t size = 0;
    int code = OCF_ERR_ARGS;

    fcntl(ORDER_TASK_LOCK_FD, F_SETFD, FD_CLOEXEC);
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
