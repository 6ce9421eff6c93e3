#include "agents/database/runtime/run_dir.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/program.h"

enum { PAUSE_MS = 2 };

const struct smallfile_dir *run_dir_of(const struct ocf *ocf)
{
    static char path[PROGRAM_PATH_MAX];
    static const struct smallfile_dir dir = {.path = path};

    program_dir(ocf, path);
    return &dir;
}

const char *run_dir_path(const struct ocf *ocf, const char *name,
                         char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s", run_dir_of(ocf)->path, name);
    return path;
}

const char *run_dir_read_note(const struct ocf *ocf, const char *name,
                              char text[RUN_DIR_NOTE_BYTES])
{
    char path[PATH_MAX];
    ssize_t len =
        readlink(run_dir_path(ocf, name, path), text, RUN_DIR_NOTE_BYTES - 1);

    text[len > 0 ? len : 0] = '\0';
    return text;
}

bool run_dir_note(const struct ocf *ocf, const char *name, const char *format,
                  ...)
{
    char text[RUN_DIR_NOTE_BYTES], old[RUN_DIR_NOTE_BYTES];
    char path[PATH_MAX], fresh[PATH_MAX + 16];
    va_list list;

    va_start(list, format);
    vsnprintf(text, sizeof text, format, list);
    va_end(list);
    if (strcmp(run_dir_read_note(ocf, name, old), text) == 0)
        return false;
    snprintf(fresh, sizeof fresh, "%s~%d", run_dir_path(ocf, name, path),
             (int)getpid());
    unlink(fresh);
    if (symlink(text, fresh) != 0 || rename(fresh, path) != 0)
        unlink(path);
    return true;
}

bool run_dir_remove(const struct ocf *ocf, const char *name)
{
    char path[PATH_MAX];

    return unlink(run_dir_path(ocf, name, path)) == 0;
}

/*
 * This is a POSIX record lock, because the kernel names the holder of such a
 * lock, and no child inherits it.
 */
bool run_dir_lock(const struct ocf *ocf, const char *name, uint64_t until_ms)
{
    struct flock lock = {.l_type = F_WRLCK};
    char path[PATH_MAX];
    int fd =
        open(run_dir_path(ocf, name, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    while (fd >= 0 && fcntl(fd, F_SETLK, &lock) != 0) {
        if (ocf_now_ms() >= until_ms) {
            close(fd);
            return false;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    return fd >= 0;
}

pid_t run_dir_signal(const struct ocf *ocf, const char *name, int signal)
{
    struct flock lock = {.l_type = F_WRLCK};
    char path[PATH_MAX];
    int fd = open(run_dir_path(ocf, name, path), O_RDWR | O_CLOEXEC);
    bool held =
        fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    if (fd >= 0)
        close(fd);
    if (!held || lock.l_pid <= 0)
        return 0;
    kill(lock.l_pid, signal);
    return lock.l_pid;
}
