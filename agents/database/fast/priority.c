#include "agents/database/fast/priority.h"

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

/* Real-time priority would let the replica group's clients starve the machine. */
enum { FIRST_NICE = -20 };

/* With autogroups, the scheduler shares the time among sessions first, and PostgreSQL has one for
 * each connection. */
static void set_nice(pid_t pid, int nice)
{
    char path[64];
    int fd;

    setpriority(PRIO_PROCESS, (id_t)pid, nice);
    snprintf(path, sizeof path, "/proc/%d/autogroup", (int)pid);
    fd = getsid(pid) == pid ? open(path, O_WRONLY | O_CLOEXEC) : -1;
    if (fd >= 0) {
        dprintf(fd, "%d", nice);
        close(fd);
    }
}

/* A policy that the administrator has chosen stays. */
static void give(pid_t pid)
{
    const struct sched_param none = {.sched_priority = 0};

    if ((sched_getscheduler(pid) & ~SCHED_RESET_ON_FORK) == SCHED_OTHER &&
        sched_setscheduler(pid, SCHED_OTHER | SCHED_RESET_ON_FORK, &none) == 0)
        set_nice(pid, FIRST_NICE);
}

void priority_take(void)
{
    give(getpid());
    mlockall(MCL_CURRENT | MCL_ONFAULT);
}

void priority_leave(int nice)
{
    setsid();
    if (nice != 0)
        set_nice(getpid(), nice);
}

static void pass_credentials(int socket, int on)
{
    setsockopt(socket, SOL_SOCKET, SO_PASSCRED, &on, sizeof on);
}

void priority_offer(int socket)
{
    pass_credentials(socket, 1);
}

ssize_t priority_read(int socket, void *bytes, size_t size)
{
    struct ucred writer;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof writer)];
    struct iovec data = {.iov_base = bytes, .iov_len = size};
    struct msghdr message = {.msg_iov = &data,
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    ssize_t len = recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    const struct cmsghdr *header = len > 0 ? CMSG_FIRSTHDR(&message) : NULL;

    if (header != NULL && header->cmsg_type == SCM_CREDENTIALS) {
        memcpy(&writer, CMSG_DATA(header), sizeof writer);
        if (writer.pid > 1)
            give(writer.pid);
        pass_credentials(socket, 0);
    }
    return len;
}
