#include "agents/database/fast/shared_command.h"

#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/now.h"

static const char UNFINISHED[] = "unfinished";

/* A file has the now_ms at which its run began, and then the output. */
static int open_output(int dir, const char *name, uint64_t asked_ms)
{
    int fd = openat(dir, name, O_RDONLY | O_CLOEXEC);
    uint64_t began_ms = 0;

    if (fd < 0 || (read(fd, &began_ms, sizeof began_ms) == sizeof began_ms &&
                   began_ms >= asked_ms))
        return fd;
    close(fd);
    return -1;
}

static bool execute(const struct shared_command *command, int output)
{
    pid_t pid = fork();
    int status = 0;

    if (pid == 0) {
        dup2(output, STDOUT_FILENO);
        execl("/usr/bin/env", "env", "--chdir", command->dir, "timeout",
              "--signal=KILL", command->limit, "/bin/sh", "-c", command->script,
              "sh", command->argument, (char *)NULL);
        _exit(EXIT_FAILURE);
    }
    return pid > 0 && waitpid(pid, &status, 0) == pid && WIFEXITED(status);
}

/*
 * If the file system is full, no output is stored, and the other processes run
 * the command themselves.
 */
static void publish(int output, uint64_t began_ms, int dir, const char *name)
{
    const off_t size = lseek(output, 0, SEEK_END);
    int fd =
        openat(dir, UNFINISHED, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    off_t offset = 0;

    if (fd < 0)
        return;
    if (write(fd, &began_ms, sizeof began_ms) != sizeof began_ms ||
        sendfile(fd, output, &offset, (size_t)size) != size ||
        renameat(dir, UNFINISHED, dir, name) != 0)
        unlinkat(dir, UNFINISHED, 0);
    close(fd);
}

static int renew_output(const struct shared_command *command, int dir,
                        const char *name)
{
    const uint64_t began_ms = now_ms();
    int output = memfd_create(command->name, MFD_CLOEXEC);

    if (output < 0)
        return -1;
    if (!execute(command, output)) {
        close(output);
        return -1;
    }
    publish(output, began_ms, dir, name);
    lseek(output, 0, SEEK_SET);
    return output;
}

int shared_command_run(const struct shared_command *command)
{
    const uint64_t asked_ms = now_ms();
    char name[NAME_MAX + 1];
    int dir, fd = -1;

    snprintf(name, sizeof name, "%s.%s", command->name, command->argument);
    mkdir(command->dir, 0700);
    /*
     * No O_CLOEXEC: the command inherits the lock, so that no second one starts
     * beside it if this process is killed.
     */
    dir = open(command->dir, O_RDONLY | O_DIRECTORY);
    if (dir < 0)
        return -1;
    if (flock(dir, LOCK_EX) == 0) {
        fd = open_output(dir, name, asked_ms + 1);
        if (fd < 0)
            fd = renew_output(command, dir, name);
    }
    close(dir);
    return fd;
}
