#include "agents/balancer/workers.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/runfile.h"
#include "lib/newer_calls.h"
#include "lib/ocf.h"

enum { PROC_PATH = 64, PAUSE_MS = 10 };

/* -1 when there is no such process, or it has ended. The name, in parentheses, may
 * have any letter in it. */
static pid_t parent_of(pid_t pid, uint64_t *begun)
{
    char line[512], state;
    const char *behind;
    int parent;

    *begun = 0;
    runfile_head(line, sizeof line, "/proc/%d/stat", pid);
    behind = strrchr(line, ')');
    if (behind == NULL ||
        sscanf(behind,
               ") %c %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s "
               "%*s %*s %*s %*s %" SCNu64,
               &state, &parent, begun) != 3)
        return -1;
    return state == 'Z' || state == 'X' ? -1 : parent;
}

/* Calls `each` for every child until it says true, which it gives back. */
static bool any_child(pid_t master,
                      bool (*each)(void *context, pid_t pid, uint64_t begun),
                      void *context)
{
    DIR *proc = opendir("/proc");
    struct dirent *entry;
    bool done = false;
    uint64_t begun;

    while (proc != NULL && !done && (entry = readdir(proc)) != NULL) {
        pid_t pid = atoi(entry->d_name);
        if (pid > 0 && parent_of(pid, &begun) == master)
            done = each(context, pid, begun);
    }
    if (proc != NULL)
        closedir(proc);
    return done;
}

static bool note(void *context, pid_t pid, uint64_t begun)
{
    struct workers *workers = context;
    int process = pidfd_open(pid, 0);

    if (process < 0)
        return false;
    workers->pids[workers->count] = pid;
    workers->begun[workers->count] = begun;
    workers->processes[workers->count++] = process;
    return workers->count == WORKERS_MAX;
}

void workers_find(struct workers *workers, pid_t master)
{
    workers->count = 0;
    any_child(master, note, workers);
}

void workers_close(struct workers *workers)
{
    while (workers->count > 0)
        close(workers->processes[--workers->count]);
}

bool workers_had(const struct workers *workers, pid_t pid)
{
    for (size_t i = 0; i < workers->count; i++) {
        if (workers->pids[i] == pid)
            return true;
    }
    return false;
}

static bool is_new(void *context, pid_t pid, uint64_t begun)
{
    (void)begun;
    return !workers_had(context, pid);
}

/* Whether it catches the signal, and does not hold it back. */
static bool hears(pid_t pid, int signal)
{
    uint64_t bit = UINT64_C(1) << (signal - 1), blocked = bit, caught = 0;
    char path[PROC_PATH], line[256];
    FILE *file;

    snprintf(path, sizeof path, "/proc/%d/status", pid);
    file = fopen(path, "re");
    while (file != NULL && fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, "SigBlk:", 7) == 0)
            blocked = strtoull(line + 7, NULL, 16);
        if (strncmp(line, "SigCgt:", 7) == 0)
            caught = strtoull(line + 7, NULL, 16);
    }
    if (file != NULL)
        fclose(file);
    return (caught & ~blocked & bit) != 0;
}

int workers_await_master(pid_t master, int signal, uint64_t deadline_ms)
{
    while (!hears(master, signal)) {
        if (ocf_now_ms() >= deadline_ms)
            return ETIMEDOUT;
        poll(NULL, 0, PAUSE_MS);
    }
    return 0;
}

int workers_await_new(const struct workers *workers, pid_t master,
                      uint64_t deadline_ms)
{
    while (!any_child(master, is_new, (void *)workers)) {
        if (ocf_now_ms() >= deadline_ms)
            return ETIMEDOUT;
        poll(NULL, 0, PAUSE_MS);
    }
    return 0;
}

int workers_await_end(const struct workers *workers, uint64_t deadline_ms)
{
    for (size_t i = 0; i < workers->count; i++) {
        struct pollfd end = {.fd = workers->processes[i], .events = POLLIN};
        uint64_t now = ocf_now_ms();
        if (poll(&end, 1, now < deadline_ms ? (int)(deadline_ms - now) : 0) !=
            1)
            return ETIMEDOUT;
    }
    return 0;
}

static bool has_ended(int process)
{
    struct pollfd end = {.fd = process, .events = POLLIN};

    return poll(&end, 1, 0) == 1;
}

/* How many of them run, and began after that one. */
static size_t later(const struct workers *workers, size_t than)
{
    size_t count = 0;

    for (size_t i = 0; i < workers->count; i++)
        count += workers->begun[i] > workers->begun[than] &&
                 !has_ended(workers->processes[i]);
    return count;
}

void workers_end_oldest(const struct workers *workers, size_t keep)
{
    for (size_t i = 0; i < workers->count; i++) {
        if (later(workers, i) >= keep)
            pidfd_send_signal(workers->processes[i], SIGTERM, NULL, 0);
    }
}
