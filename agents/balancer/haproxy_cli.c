#include "agents/balancer/haproxy_cli.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/ctl.h"
#include "lib/ocf.h"

enum { ANSWER_MAX = 4 * 1024 * 1024, PIECE = 4096 };

/* Until the other side closes. */
static int hear(int fd, uint64_t deadline_ms, struct buf *answer)
{
    struct pollfd poller = {.fd = fd, .events = POLLIN};

    for (;;) {
        uint64_t now = ocf_now_ms();
        char piece[PIECE];
        ssize_t got;

        if (now >= deadline_ms ||
            poll(&poller, 1, (int)(deadline_ms - now)) == 0)
            return ETIMEDOUT;
        got = recv(fd, piece, sizeof piece, 0);
        if (got == 0)
            return 0;
        if (got < 0 && errno != EAGAIN && errno != EINTR)
            return errno;
        if (got > 0)
            buf_bytes(answer, piece, (size_t)got);
        if (answer->len > ANSWER_MAX)
            return EMSGSIZE;
    }
}

int haproxy_ask(const char *socket, const char *command, uint64_t deadline_ms,
                struct buf *answer)
{
    char line[PIECE];
    int len = snprintf(line, sizeof line, "%s\n", command);
    struct ctl *ctl;
    int rc = ctl_open(&ctl, socket, 0); /* at once, or not */

    if (rc != 0)
        return rc == ETIMEDOUT ? EAGAIN : rc;
    if (send(ctl_socket(ctl), line, (size_t)len, MSG_NOSIGNAL) != len)
        rc = EAGAIN;
    else
        rc = hear(ctl_socket(ctl), deadline_ms, answer);
    ctl_close(ctl);
    return rc;
}

int haproxy_say_leaving(const char *socket, uint64_t deadline_ms)
{
    struct buf unused = {0};
    int rc = haproxy_ask(socket,
                         "experimental-mode on; "
                         "set var proc.leaving bool(true)",
                         deadline_ms, &unused);

    buf_free(&unused);
    return rc;
}

/* A number of `show info`, whose key is given as "\nKEY: "; -1: unknown. */
static int ask_info(const char *socket, const char *key, uint64_t deadline_ms)
{
    struct buf info = {0};
    const char *line;
    int count = -1;

    if (haproxy_ask(socket, "show info", deadline_ms, &info) == 0) {
        line = strstr(buf_text(&info), key);
        if (line != NULL)
            count = atoi(line + strlen(key));
    }
    buf_free(&info);
    return count;
}

int haproxy_pid(const char *socket, uint64_t deadline_ms)
{
    return ask_info(socket, "\nPid: ", deadline_ms);
}

int haproxy_clients(const char *socket, uint64_t deadline_ms)
{
    return ask_info(socket, "\nCurrConns: ", deadline_ms);
}

bool haproxy_without_address(const char *socket, uint64_t deadline_ms,
                             char *host, size_t size)
{
    char *rest, *line, address[8], name[256];
    struct buf answer = {0};
    bool found = false;

    if (haproxy_ask(socket, "show servers state", deadline_ms, &answer) == 0) {
        rest = buf_text(&answer);
        /* The 5th word is the address, the 18th what was written for it. */
        while (!found && (line = strsep(&rest, "\n")) != NULL)
            found = sscanf(line,
                           "%*d %*s %*d %*s %7s %*s %*s %*s %*s %*s %*s %*s "
                           "%*s %*s %*s %*s %*s %255s",
                           address, name) == 2 &&
                    strcmp(address, "-") == 0;
    }
    if (found)
        snprintf(host, size, "%s", name);
    buf_free(&answer);
    return found;
}
