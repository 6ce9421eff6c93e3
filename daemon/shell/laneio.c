#include "daemon/shell/laneio.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/newer_calls.h"

/* In the child. It inherits neither the daemon's lock nor its clients. */
__attribute__((noreturn)) static void laneio_run(int fd, const char *port)
{
    char *const environment[] = {NULL};
    char *const arguments[] = {(char *)(uintptr_t) "hotwarm-lanes",
                               (char *)(uintptr_t)port, NULL};
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (dup2(fd, 0) == 0 && dup2(null, 1) == 1 && dup2(null, 2) == 2 &&
        syscall(SYS_close_range, 3, ~0U, 0) == 0)
        execve(HOTWARM_LANES, arguments, environment);
    _exit(127);
}

int laneio_start(struct laneio *laneio, uint16_t port)
{
    char text[16];
    int pair[2];

    laneio->fd = 0;
    snprintf(text, sizeof(text), "%u", port);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
        return errno;
    pid_t pid = fork();
    if (pid == 0)
        laneio_run(pair[1], text);
    int rc = pid < 0 ? errno : 0;
    close(pair[1]);
    if (rc != 0)
        close(pair[0]);
    else
        laneio->fd = pair[0];
    return rc;
}

/* The descriptor that came with it; -1: none. */
static int laneio_receive(int socket, char text[LANEIO_MAX], ssize_t *len)
{
    union {
        struct cmsghdr head;
        char room[CMSG_SPACE(sizeof(int))];
    } control;
    struct iovec part = {text, LANEIO_MAX - 1};
    struct msghdr message = {.msg_iov = &part,
                             .msg_iovlen = 1,
                             .msg_control = &control,
                             .msg_controllen = sizeof(control)};
    int fd = -1;

    *len = recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (*len < 0)
        return -1;
    text[*len] = '\0';
    const struct cmsghdr *head = CMSG_FIRSTHDR(&message);
    if (head != NULL && head->cmsg_level == SOL_SOCKET &&
        head->cmsg_type == SCM_RIGHTS)
        memcpy(&fd, CMSG_DATA(head), sizeof(fd));
    return fd;
}

static void laneio_take(const struct laneio *laneio, const char *text, int fd)
{
    const struct laneio_events *events = &laneio->events;
    uint32_t node = 0;
    uint16_t port = 0;
    int at = 0;

    if (strcmp(text, "in") == 0 && fd >= 0)
        events->in(events->context, fd);
    else if (sscanf(text, "out %" SCNu32 " %" SCNu16, &node, &port) == 2 &&
             fd >= 0)
        events->out(events->context, node, port, fd);
    else if (sscanf(text, "none %" SCNu32 " %" SCNu16 " %n", &node, &port,
                    &at) == 2 &&
             at > 0)
        events->none(events->context, node, port, text + at);
    else if (sscanf(text, "port %" SCNu16, &port) == 1)
        events->port(events->context, port);
    else if (strncmp(text, "deaf ", 5) == 0)
        events->deaf(events->context, text + 5);
    else if (fd >= 0)
        close(fd);
}

static int32_t on_helper(int32_t socket, int32_t revents, void *data)
{
    struct laneio *laneio = data;
    char text[LANEIO_MAX];
    ssize_t len = 0;
    int fd = laneio_receive(socket, text, &len);

    (void)revents;
    if (len < 0 && (errno == EAGAIN || errno == EINTR))
        return 0;
    if (len <= 0) {
        log_warn("hotwarm-lanes has ended: messages to other replicas go "
                 "through Corosync");
        laneio_close(laneio);
        return 0;
    }
    laneio->unanswered = 0;
    laneio_take(laneio, text, fd);
    return 0;
}

void laneio_begin(struct laneio *laneio, qb_loop_t *loop)
{
    laneio->loop = loop;
    if (laneio->fd != 0)
        qb_loop_poll_add(loop, QB_LOOP_MED, laneio->fd, POLLIN, laneio,
                         on_helper);
}

/* A dead helper is noticed by end of file. */
static void laneio_say(const struct laneio *laneio, const char *text)
{
    if (laneio->fd != 0)
        (void)!send(laneio->fd, text, strlen(text),
                    MSG_NOSIGNAL | MSG_DONTWAIT);
}

/* A late helper is asked again. */
void laneio_connect(const struct laneio *laneio, uint32_t node, uint16_t port,
                    unsigned try)
{
    char text[LANEIO_MAX];

    snprintf(text, sizeof(text), "out %" PRIu32 " %u %u", node, port, try);
    laneio_say(laneio, text);
}

void laneio_look(const struct laneio *laneio)
{
    laneio_say(laneio, "look");
}

void laneio_ping(struct laneio *laneio)
{
    if (laneio->fd != 0 && laneio->unanswered++ == LANEIO_PINGS) {
        log_warn("hotwarm-lanes hangs: replacing it");
        laneio_close(laneio);
    }
    laneio_say(laneio, "ping");
}

void laneio_close(struct laneio *laneio)
{
    if (laneio->fd == 0)
        return;
    qb_loop_poll_del(laneio->loop, laneio->fd);
    close(laneio->fd);
    laneio->fd = 0;
}
