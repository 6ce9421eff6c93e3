#include "agents/database/report/outdated.h"

#include <dirent.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "agents/common/callback.h"
#include "agents/common/runfile.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/newer_calls.h"

enum {
    KEPT_S = 600, /* a process may load a library from another directory */
    /*
     * Processes of ordinary users are skipped, because people can give a
     * process any name.
     */
    FIRST_USER = 1000,
    LAST_USER = 60000,
    /* If the scan takes longer, the next monitor reports its result. */
    WAIT_MS = 100,
    NAMES_BYTES = 300,
    PROC_BYTES = 64
};

struct scan {
    struct buf files, processes; /* a blank before each */
    struct buf watched;          /* a line end before each */
};

static void add_once(struct buf *list, char separator, const char *item)
{
    size_t len = strlen(item);

    for (const char *at = buf_text(list); *at != '\0';
         at = strchrnul(at + 1, separator)) {
        if (strncmp(at + 1, item, len) == 0 &&
            (at[len + 1] == separator || at[len + 1] == '\0'))
            return;
    }
    buf_printf(list, "%c%s", separator, item);
}

static bool begins(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* --- processes --- */

/* The file in a line of maps, if it is a program or library; else NULL. */
static char *code_file(char *line)
{
    char *path = strchr(line, '/');

    if (path == NULL || !begins(strchrnul(line, ' '), " r-xp ") ||
        begins(path, "/memfd:") || begins(path, "/dev/zero") ||
        begins(path, "/anon_hugepage"))
        return NULL;
    return path;
}

/* Returns whether the process is outdated. `files`, which may be NULL, gets the names. */
static bool scan_process(struct scan *scan, int pid, struct buf *files)
{
    char proc[PROC_BYTES], line[PATH_MAX];
    bool outdated = false;

    snprintf(proc, sizeof proc, "/proc/%d/maps", pid);
    FILE *maps = fopen(proc, "re");
    if (maps == NULL)
        return false;
    while (fgets(line, sizeof line, maps) != NULL) {
        char *path = code_file(line);

        if (path == NULL)
            continue;
        char *name = strrchr(path, '/'), *mark = strstr(name, " (deleted)\n");
        *name++ = '\0';
        if (mark == NULL) {
            add_once(&scan->watched, '\n', *path != '\0' ? path : "/");
            continue;
        }
        *mark = '\0';
        outdated = true;
        if (files != NULL)
            add_once(files, ' ', files->len < NAMES_BYTES ? name : "...");
    }
    fclose(maps);
    if (outdated)
        buf_printf(&scan->watched, "\n/proc/%d", pid);
    return outdated;
}

/* Those in a container on this node are not ours. */
static bool is_ours(int pid, const char *name)
{
    struct stat process, space, own_space;
    char path[PROC_BYTES];

    if (strcmp(name, "hotwarmd") != 0 && !begins(name, "hotwarm-"))
        return false;
    snprintf(path, sizeof path, "/proc/%d", pid);
    if (stat(path, &process) != 0 ||
        (process.st_uid >= FIRST_USER && process.st_uid <= LAST_USER))
        return false;
    snprintf(path, sizeof path, "/proc/%d/ns/pid", pid);
    return stat(path, &space) == 0 &&
           stat("/proc/self/ns/pid", &own_space) == 0 &&
           space.st_ino == own_space.st_ino;
}

/* The kernel keeps 15 characters. */
static const char *full_name(const char *name)
{
    return strcmp(name, "hotwarm-supervi") == 0   ? "hotwarm-supervise"
           : strcmp(name, "hotwarm-fencewa") == 0 ? "hotwarm-fencewatch"
                                                  : name;
}

/* Those named `only`, or all if that is NULL. Returns an outdated one, or 0. */
static int scan_residents(struct scan *scan, const char *only)
{
    DIR *all = opendir("/proc");
    const struct dirent *entry;
    char name[PROC_BYTES];
    int found = 0;

    if (all == NULL)
        return 0;
    while ((entry = readdir(all)) != NULL) {
        int pid = atoi(entry->d_name);

        if (pid <= 0)
            continue;
        runfile_head(name, sizeof name, "/proc/%d/comm", pid);
        name[strcspn(name, "\n")] = '\0';
        if ((only == NULL || strcmp(name, only) == 0) && is_ours(pid, name) &&
            scan_process(scan, pid, NULL)) {
            add_once(&scan->processes, ' ', full_name(name));
            found = pid;
        }
    }
    closedir(all);
    return found;
}

int outdated_find(const char *name)
{
    struct scan scan = {0};
    int pid = scan_residents(&scan, name);

    buf_free(&scan.processes);
    buf_free(&scan.watched);
    return pid;
}

/* --- the kept result: "SERVER SECONDS", a line for each watched path, then the report --- */

static void make_result(int server, struct buf *result)
{
    struct scan scan = {0};

    buf_printf(result, "%d %lld", server, (long long)time(NULL));
    scan_process(&scan, server, &scan.files);
    scan_residents(&scan, NULL);
    buf_printf(result, "%s\n", buf_text(&scan.watched));
    if (scan.files.len > 0)
        buf_printf(result, "outdated_files%s\n", buf_text(&scan.files));
    if (scan.processes.len > 0)
        buf_printf(result, "outdated_processes%s\n", buf_text(&scan.processes));
    buf_u8(result, 0);
    buf_free(&scan.files);
    buf_free(&scan.processes);
    buf_free(&scan.watched);
}

static bool is_current(const char *result, int server)
{
    long long made_s, now_s = time(NULL);
    char path[PATH_MAX];
    struct stat status;
    int pid;

    if (sscanf(result, "%d %lld", &pid, &made_s) != 2 || pid != server ||
        made_s > now_s || made_s <= now_s - KEPT_S)
        return false;
    while ((result = strstr(result, "\n/")) != NULL) {
        result++;
        snprintf(path, sizeof path, "%.*s", (int)strcspn(result, "\n"), result);
        if (stat(path, &status) != 0 ||
            (status.st_ctime >= made_s && status.st_ctime <= now_s))
            return false;
    }
    return true;
}

static void renew(const char *path, int server)
{
    struct buf result = {0};

    if (!callback_load(path, &result) ||
        !is_current(buf_text(&result), server)) {
        buf_reset(&result);
        make_result(server, &result);
        callback_store(path, &result);
    }
    buf_free(&result);
}

/*
 * The scan runs in a child, because reading a directory, or a process's
 * mappings, blocks for as long as a disk stalls.
 */
static void renew_in_child(const struct ocf *ocf, const char *path, int server)
{
    pid_t child = fork();

    if (child == 0) {
        if (syscall(SYS_close_range, 0, ~0U, 0) == 0 &&
            run_dir_lock(ocf, "outdated.lock", 0))
            renew(path, server);
        _exit(0);
    }
    struct pollfd end = {.fd = pidfd_open(child, 0), .events = POLLIN};
    if (end.fd < 0)
        return;
    if (poll(&end, 1, WAIT_MS) > 0)
        waitpid(child, NULL, 0);
    close(end.fd);
}

void outdated_print(const struct ocf *ocf, int server, struct buf *lines)
{
    struct buf result = {0};
    char path[PATH_MAX];

    renew_in_child(ocf, run_dir_path(ocf, "outdated", path), server);
    callback_load(path, &result);
    const char *text = buf_text(&result), *report = strstr(text, "\noutdated_");
    if (report != NULL && atoi(text) == server)
        buf_printf(lines, "%s", report + 1);
    buf_free(&result);
}
