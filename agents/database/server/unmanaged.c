#include "agents/database/server/unmanaged.h"

#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/smallfile.h"
#include "lib/newer_calls.h"

static bool has_name(const char *name, const char *const *names)
{
    for (; *names != NULL; names++) {
        if (strncmp(name, *names, strlen(*names)) == 0)
            return true;
    }
    return false;
}

/* If so, *parent is its parent. */
static bool is_server(pid_t pid, const struct stat *directory,
                      const char *const *names, pid_t *parent)
{
    char path[64], line[256] = "";
    const char *name, *rest;
    struct stat cwd;

    snprintf(path, sizeof path, "/proc/%d", (int)pid);
    smallfile_read_line(&(struct smallfile_dir){.path = path}, "stat", line,
                        sizeof line);
    name = strchr(line, '(');
    rest = strrchr(line, ')');
    /*
     * Check the name first: stat on the working directory of another process
     * could block on a file system that hangs.
     */
    if (name == NULL || rest == NULL || !has_name(name + 1, names) ||
        sscanf(rest, ") %*c %d", parent) != 1)
        return false;
    snprintf(path, sizeof path, "/proc/%d/cwd", (int)pid);
    return stat(path, &cwd) == 0 && cwd.st_dev == directory->st_dev &&
           cwd.st_ino == directory->st_ino;
}

pid_t unmanaged_find(const char *directory, const char *const *names)
{
    const struct dirent *entry;
    pid_t found = 0, parent, other;
    struct stat data;
    DIR *proc = stat(directory, &data) == 0 ? opendir("/proc") : NULL;

    if (proc == NULL)
        return 0;
    while (found == 0 && (entry = readdir(proc)) != NULL) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

        if (pid > 0 && is_server(pid, &data, names, &parent) &&
            !is_server(parent, &data, names, &other))
            found = pid;
    }
    closedir(proc);
    return found;
}

bool unmanaged_end(pid_t pid, int signal, uint64_t until_ms)
{
    int fd = pidfd_open(pid, 0);
    bool ended;

    if (fd < 0)
        return errno == ESRCH;
    pidfd_send_signal(fd, signal, NULL, 0);
    /* A process that was stopped would not act on the first signal. */
    pidfd_send_signal(fd, SIGCONT, NULL, 0);
    ended = budget_poll(fd, POLLIN, until_ms) > 0;
    close(fd);
    return ended;
}
