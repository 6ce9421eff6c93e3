#include "lib/ctl.h"

#include <errno.h>
#include <limits.h>
#include <netdb.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/mem.h"
#include "lib/now.h"
#include "lib/result.h"

enum { RETRY_MS = 10, READ_BYTES = 16384 };

struct ctl {
    int fd;
    const struct ctl_layer *layer;
    void *context;
    redisReader *reader;
    size_t fed; /* bytes of the reply that is being read */
};

/* Milliseconds that are left, as poll wants them. */
static int left_ms(uint64_t deadline_ms)
{
    uint64_t ms = now_ms();

    if (ms >= deadline_ms)
        return 0;
    return deadline_ms - ms > INT_MAX ? INT_MAX : (int)(deadline_ms - ms);
}

/* Until `events` or the deadline: 0, ETIMEDOUT, errno. */
static int wait_for(int fd, short events, uint64_t deadline_ms)
{
    struct pollfd poller = {.fd = fd, .events = events};

    for (;;) {
        int left = left_ms(deadline_ms);
        int status = poll(&poller, 1, left);
        if (status > 0)
            return 0;
        if (status == 0 && left_ms(deadline_ms) == 0)
            return ETIMEDOUT;
        if (status < 0 && errno != EINTR)
            return errno;
    }
}

/* A Unix socket connects at once, or its queue is full (EAGAIN), which poll
 * does not tell the end of. */
static int connect_by(int fd, const struct sockaddr_un *address,
                      uint64_t deadline_ms)
{
    while (connect(fd, (const struct sockaddr *)address, sizeof *address) !=
           0) {
        if (errno != EAGAIN && errno != EINTR)
            return errno;
        if (left_ms(deadline_ms) == 0)
            return ETIMEDOUT;
        poll(NULL, 0, RETRY_MS);
    }
    return 0;
}

static ssize_t send_plain(void *context, const void *data, size_t len,
                          short *events)
{
    const struct ctl *ctl = context;

    *events = POLLOUT;
    return send(ctl->fd, data, len, MSG_NOSIGNAL);
}

static ssize_t receive_plain(void *context, void *data, size_t size,
                             short *events)
{
    const struct ctl *ctl = context;

    *events = POLLIN;
    return recv(ctl->fd, data, size, 0);
}

static const struct ctl_layer plain = {.send = send_plain,
                                       .recv = receive_plain};

/* 0 with the descriptor in a new *ctl; or `result`, and it is closed. */
static int keep(struct ctl **ctl, int fd, int result)
{
    if (result != 0) {
        close(fd);
        return result;
    }
    *ctl = mem_calloc(1, sizeof **ctl);
    (*ctl)->fd = fd;
    ctl_use_layer(*ctl, &plain, *ctl);
    (*ctl)->reader = redisReaderCreate();
    if ((*ctl)->reader == NULL)
        abort(); /* as mem.h */
    return 0;
}

int ctl_open(struct ctl **ctl, const char *path, uint64_t deadline_ms)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd;

    *ctl = NULL;
    if (strlen(path) >= sizeof address.sun_path)
        return ENAMETOOLONG;
    memcpy(address.sun_path, path, strlen(path) + 1);
    fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return errno;
    return keep(ctl, fd, connect_by(fd, &address, deadline_ms));
}

/* To the first of its addresses. 0, ETIMEDOUT, errno. */
static int connect_tcp(int fd, const struct addrinfo *info,
                       uint64_t deadline_ms)
{
    int result = 0;
    socklen_t len = sizeof result;

    if (connect(fd, info->ai_addr, info->ai_addrlen) == 0)
        return 0;
    if (errno != EINPROGRESS)
        return errno;
    result = wait_for(fd, POLLOUT, deadline_ms);
    if (result == 0 && getsockopt(fd, SOL_SOCKET, SO_ERROR, &result, &len) != 0)
        result = errno;
    return result;
}

int ctl_open_tcp(struct ctl **ctl, const char *host, const char *port,
                 uint64_t deadline_ms)
{
    const struct addrinfo wanted = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *info;
    int fd, result;

    *ctl = NULL;
    if (getaddrinfo(host, port, &wanted, &info) != 0)
        return EHOSTUNREACH;
    fd = socket(info->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    result = fd < 0 ? errno : keep(ctl, fd, connect_tcp(fd, info, deadline_ms));
    freeaddrinfo(info);
    return result;
}

void ctl_close(struct ctl *ctl)
{
    if (ctl == NULL)
        return;
    close(ctl->fd);
    redisReaderFree(ctl->reader);
    free(ctl);
}

void ctl_use_layer(struct ctl *ctl, const struct ctl_layer *layer,
                   void *context)
{
    ctl->layer = layer;
    ctl->context = context;
}

int ctl_socket(const struct ctl *ctl)
{
    return ctl->fd;
}

static int send_by(const struct ctl *ctl, const uint8_t *data, size_t len,
                   uint64_t deadline_ms)
{
    while (len > 0) {
        short events = 0;
        ssize_t sent = ctl->layer->send(ctl->context, data, len, &events);

        if (sent >= 0) {
            data += sent;
            len -= (size_t)sent;
        } else if (errno == EAGAIN) {
            int result = wait_for(ctl->fd, events, deadline_ms);
            if (result != 0)
                return result;
        } else if (errno != EINTR) {
            return errno;
        }
    }
    return 0;
}

/* Whether hiredis has a whole reply: 0 (it may be NULL: not yet), or
 * RESULT_MALFORMED. */
static int take_reply(struct ctl *ctl, struct redisReply **reply)
{
    void *taken = NULL;

    if (redisReaderGetReply(ctl->reader, &taken) != REDIS_OK)
        return RESULT_MALFORMED;
    *reply = taken;
    if (taken != NULL)
        ctl->fed = 0;
    return 0;
}

static int read_some(struct ctl *ctl, uint64_t deadline_ms)
{
    char bytes[READ_BYTES];
    short events = 0;
    ssize_t got = ctl->layer->recv(ctl->context, bytes, sizeof bytes, &events);

    if (got == 0)
        return ECONNRESET;
    if (got < 0)
        return errno == EAGAIN  ? wait_for(ctl->fd, events, deadline_ms)
               : errno == EINTR ? 0
                                : errno;
    ctl->fed += (size_t)got;
    if (ctl->fed > CTL_REPLY_MAX)
        return RESULT_TOO_LARGE;
    if (redisReaderFeed(ctl->reader, bytes, (size_t)got) != REDIS_OK)
        return RESULT_MALFORMED;
    return 0;
}

int ctl_command(struct ctl *ctl, uint64_t deadline_ms, size_t argc,
                const char *const *argv, struct redisReply **reply)
{
    struct buf command = {0};
    int result;

    *reply = NULL;
    buf_printf(&command, "*%zu\r\n", argc);
    for (size_t i = 0; i < argc; i++)
        buf_printf(&command, "$%zu\r\n%s\r\n", strlen(argv[i]), argv[i]);
    result = send_by(ctl, command.data, command.len, deadline_ms);
    buf_free(&command);
    return result == 0 ? ctl_await(ctl, deadline_ms, reply) : result;
}

int ctl_await(struct ctl *ctl, uint64_t deadline_ms, struct redisReply **reply)
{
    int result = 0;

    *reply = NULL;
    while (result == 0 && *reply == NULL) {
        result = take_reply(ctl, reply);
        if (result == 0 && *reply == NULL)
            result = read_some(ctl, deadline_ms);
        /* A peer that sends a byte at a time must not outlast it. */
        if (result == 0 && *reply == NULL && left_ms(deadline_ms) == 0)
            result = ETIMEDOUT;
    }
    return result;
}

int ctl_ask(const char *path, uint64_t deadline_ms, size_t argc,
            const char *const *argv, struct redisReply **reply)
{
    struct ctl *ctl;
    int result = ctl_open(&ctl, path, deadline_ms);

    *reply = NULL;
    if (result == 0)
        result = ctl_command(ctl, deadline_ms, argc, argv, reply);
    ctl_close(ctl);
    return result;
}

/* --- HOTWARM STATUS --- */

/* Cuts the line at `line` into key and value. The next line, NULL at the end
 * of the text; *result when it is malformed. */
static char *take_line(struct ctl_status *status, char *line, int *result)
{
    char *end = strchr(line, '\n');
    char *colon;

    if (end != NULL) {
        *end = '\0';
        if (end > line && end[-1] == '\r')
            end[-1] = '\0';
    }
    colon = strchr(line, ':');
    if (*line != '\0') {
        if (status->count == CTL_STATUS_MAX) {
            *result = RESULT_TOO_LARGE;
        } else if (colon == NULL || colon == line) {
            *result = RESULT_MALFORMED;
        } else {
            *colon = '\0';
            if (ctl_status_get(status, line) != NULL)
                *result = RESULT_MALFORMED;
            status->lines[status->count].key = line;
            status->lines[status->count].value = colon + 1;
            status->count++;
        }
    }
    return end != NULL ? end + 1 : NULL;
}

int ctl_status_parse(struct ctl_status *status, const char *text, size_t len)
{
    int result = 0;

    status->count = 0;
    status->text = NULL;
    if (memchr(text, '\0', len) != NULL)
        return RESULT_MALFORMED;
    status->text = mem_calloc(len + 1, 1);
    memcpy(status->text, text, len);
    for (char *at = status->text; at != NULL && result == 0;)
        at = take_line(status, at, &result);
    if (result == 0 && status->count == 0)
        result = RESULT_MALFORMED;
    if (result != 0)
        ctl_status_free(status);
    return result;
}

void ctl_status_free(struct ctl_status *status)
{
    free(status->text);
    status->text = NULL;
    status->count = 0;
}

const char *ctl_status_get(const struct ctl_status *status, const char *key)
{
    for (size_t i = 0; i < status->count; i++) {
        if (strcmp(status->lines[i].key, key) == 0)
            return status->lines[i].value;
    }
    return NULL;
}
