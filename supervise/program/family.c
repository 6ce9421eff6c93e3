#include "supervise/program/family.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/newer_calls.h"

enum { PROC_PATH = 64 };

/* All processes that have not ended, by pid. */
struct relative {
    pid_t pid;
    pid_t parent;
};

struct census {
    struct relative *all;
    size_t count;
    struct buf room;
};

/* ---- who descends from whom ---- */

/* 0: it has ended. The state is that of its first thread: others may still run, and hold
 * its files and ports. */
static pid_t parent_of(pid_t pid)
{
    char path[PROC_PATH], text[512], state = 'Z';
    int parent = 0, threads = 0;
    size_t len = 0;

    snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
    FILE *file = fopen(path, "re");
    if (file != NULL) {
        len = fread(text, 1, sizeof(text) - 1, file);
        fclose(file);
    }
    text[len] = '\0';
    /* The name, in brackets, may hold anything. */
    const char *rest = strrchr(text, ')');
    if (rest == NULL ||
        sscanf(rest,
               ") %c %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s "
               "%*s %*s %d",
               &state, &parent, &threads) != 3)
        return 0;
    return (state == 'Z' || state == 'X') && threads <= 1 ? 0 : parent;
}

static int compare(const void *a, const void *b)
{
    const struct relative *one = a, *other = b;

    return (one->pid > other->pid) - (one->pid < other->pid);
}

static void take_census(struct census *census)
{
    const struct dirent *entry;
    DIR *proc = opendir("/proc");

    *census = (struct census){0};
    while (proc != NULL && (entry = readdir(proc)) != NULL) {
        struct relative relative = {.pid = atoi(entry->d_name)};
        if (relative.pid > 0)
            relative.parent = parent_of(relative.pid);
        if (relative.parent > 0)
            buf_bytes(&census->room, &relative, sizeof(relative));
    }
    if (proc != NULL)
        closedir(proc);
    census->all = (struct relative *)(void *)census->room.data;
    census->count = census->room.len / sizeof(struct relative);
    if (census->count > 0) /* readdir's order is no promise */
        qsort(census->all, census->count, sizeof(struct relative), compare);
}

/* Only the link is read: a stranger's file may be on a disk that hangs. */
static bool holds_lifeline(const struct family *family, pid_t pid)
{
    char path[PROC_PATH], name[PROC_PATH] = "";
    unsigned long long inode;

    snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)pid,
             FAMILY_LIFELINE_FD);
    return family->lifeline != 0 &&
           readlink(path, name, sizeof(name) - 1) > 0 &&
           sscanf(name, "pipe:[%llu]", &inode) == 1 &&
           inode == family->lifeline;
}

static bool belongs(const struct family *family, const struct census *census,
                    pid_t pid)
{
    pid_t self = getpid();

    if (pid == family->guard)
        return false;
    for (size_t steps = 0; steps <= census->count; steps++) {
        if (pid == family->program)
            return true;
        if (pid == self && self != family->guard)
            return false;
        if (pid != self && holds_lifeline(family, pid))
            return true;
        struct relative wanted = {.pid = pid};
        const struct relative *found = NULL;
        if (census->count > 0)
            found = bsearch(&wanted, census->all, census->count, sizeof(wanted),
                            compare);
        if (found == NULL)
            return false;
        pid = found->parent;
        /* A dead guard's pid may be a stranger's. */
        if (pid == family->guard)
            return pid == self || pid == getppid();
    }
    return false;
}

/* ---- signals ---- */

static void signal_one(const struct family *family,
                       const struct relative *relative, int signal)
{
    int fd = pidfd_open(relative->pid, 0);

    if (fd < 0)
        return;
    /* Its parent is the same, or has ended and left it to the guard: if not, the pid
     * was given to another. That one is met again in the next round if it is one of
     * the family. */
    pid_t parent = parent_of(relative->pid);
    if (parent == relative->parent || parent == family->guard)
        pidfd_send_signal(fd, signal, NULL, 0);
    close(fd);
}

size_t family_signal(const struct family *family, int signal)
{
    struct census census;
    size_t count = 0;

    take_census(&census);
    for (size_t i = 0; i < census.count; i++) {
        if (!belongs(family, &census, census.all[i].pid))
            continue;
        count++;
        if (signal != 0)
            signal_one(family, &census.all[i], signal);
    }
    buf_free(&census.room);
    return count;
}

/* ---- who listens ---- */

/* The inodes of the sockets that listen on this port, as "socket:[N]" lines. */
static void find_listeners(unsigned port, struct buf *inodes)
{
    static const char *const tables[] = {"/proc/net/tcp", "/proc/net/tcp6"};
    enum { LISTENS = 0x0a };
    char line[512];

    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        FILE *file = fopen(tables[i], "re");
        while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
            unsigned local, state;
            unsigned long inode;
            if (sscanf(line,
                       " %*d: %*[0-9A-F]:%x %*[0-9A-F]:%*x %x %*s %*s %*s %*d "
                       "%*d %lu",
                       &local, &state, &inode) == 3 &&
                local == port && state == LISTENS)
                buf_printf(inodes, "socket:[%lu]\n", inode);
        }
        if (file != NULL)
            fclose(file);
    }
    buf_u8(inodes, 0);
}

static bool holds_one(pid_t pid, const char *inodes)
{
    char path[PROC_PATH], name[PROC_PATH];
    const struct dirent *entry;
    bool found = false;

    snprintf(path, sizeof(path), "/proc/%d/fd", (int)pid);
    DIR *fds = opendir(path);
    while (fds != NULL && !found && (entry = readdir(fds)) != NULL) {
        ssize_t len =
            readlinkat(dirfd(fds), entry->d_name, name, sizeof(name) - 2);
        if (len <= 0)
            continue;
        memcpy(name + len, "\n", 2);
        found =
            strncmp(name, "socket:", 7) == 0 && strstr(inodes, name) != NULL;
    }
    if (fds != NULL)
        closedir(fds);
    return found;
}

bool family_listens(const struct family *family, unsigned port)
{
    struct buf inodes = {0};
    struct census census;
    bool found = false;

    find_listeners(port, &inodes);
    if (inodes.len > 1) {
        take_census(&census);
        for (size_t i = 0; i < census.count && !found; i++)
            found = belongs(family, &census, census.all[i].pid) &&
                    holds_one(census.all[i].pid, (const char *)inodes.data);
        buf_free(&census.room);
    }
    buf_free(&inodes);
    return found;
}

bool family_port_is_taken(unsigned port)
{
    struct buf inodes = {0};

    find_listeners(port, &inodes);
    bool taken = inodes.len > 1;
    buf_free(&inodes);
    return taken;
}
