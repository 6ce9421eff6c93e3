/* stall: what processes wait for, as /proc shows it, in words for an exit reason.
 *
 * WHAT
 *   A single sample, as a hint for people. A database's pulse also takes repeated samples as a sign of work.
 *
 * INVARIANTS (tests/ocf/run-timeouts)
 *   Only stall_look_at_disk touches another file system than /proc, so only it can hang
 *   with a disk.
 *
 * NOT HERE
 *   Which processes belong to a resource: agents/common/instance.h. When it is reported: ocf.h.
 */
#ifndef HOTWARM_LIB_STALL_H
#define HOTWARM_LIB_STALL_H

#include <stddef.h>
#include <sys/types.h>

enum { STALL_NAME_BYTES = 16, STALL_TEXT_BYTES = 80 };

/* Later values are more informative. From STALL_FULL on, it is likely to be the cause. */
enum stall_state {
    STALL_NONE = 0,
    STALL_SLEEPS,
    STALL_BUSY,
    STALL_FULL,
    STALL_DISK,
    STALL_STOPPED
};

/* All zeros: nothing was seen. */
struct stall {
    enum stall_state state;
    pid_t pid;
    char name[STALL_NAME_BYTES];
    unsigned running; /* threads, whatever `state` is */
};

/* Looks at the threads of `pid` and of its descendants, and keeps in *stall the first that is
 * more informative than its current value. Our helpers (hotwarm-...) count only if they are
 * stuck. */
void stall_look(pid_t pid, struct stall *stall);

/* Of that process' first thread alone. */
enum stall_state stall_state_of(pid_t pid);

/* One that sleeps or is busy becomes STALL_FULL if its working directory has no free space.
 * Database servers work in the directory of their data. */
void stall_look_at_disk(struct stall *stall);

/* As "mariadbd (pid 812) is stopped (state T)"; "" for STALL_NONE. */
void stall_print(const struct stall *stall, char text[STALL_TEXT_BYTES]);

/* For another thread of this process: where the main thread is, as "fsync of /data/log". */
void stall_own_call(char *text, size_t size);

#endif
