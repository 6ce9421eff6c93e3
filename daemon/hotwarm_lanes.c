/* hotwarm-lanes: makes TCP connections for hotwarmd, which may not. Its protocol is in
 * daemon/shell/laneio.h. One argument: the port at which it listens, 0 for any. */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/cmap.h>

#include "daemon/shell/laneio.h"
#include "lib/endpoint.h"
#include "lib/now.h"
#include "lib/usage.h"
#include "lib/version.h"

enum {
    DAEMON = 0,        /* the socket pair's descriptor */
    ADDRESSES_MAX = 8, /* as many links as Corosync has */
    CALLS_MAX = 16,
    CALL_MS = 1000, /* an address that does not answer for so long */
    ADDRESS_TEXT = 64,
    LOOK_MS = 5000 /* an address of this node that is not there yet */
};

/* A connection that is being made. */
struct call {
    int fd; /* -1: none */
    uint32_t node;
    uint16_t port;
    uint64_t due_ms;
};

struct helper {
    uint16_t port;
    bool told;
    size_t listening;
    int listeners[ADDRESSES_MAX];
    char heard_at[ADDRESSES_MAX][ADDRESS_TEXT];
    struct call calls[CALLS_MAX];
    uint64_t look_ms;
};

/* ---- messages to the daemon ---- */

__attribute__((format(printf, 2, 3))) static void tell(int fd,
                                                       const char *format, ...)
{
    union {
        struct cmsghdr head;
        char room[CMSG_SPACE(sizeof(int))];
    } control = {.room = ""};
    char text[LANEIO_MAX];
    va_list list;

    va_start(list, format);
    int len = vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    struct iovec part = {text, (size_t)len < sizeof(text) ? (size_t)len
                                                          : sizeof(text) - 1};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    if (fd >= 0) {
        message.msg_control = &control;
        message.msg_controllen = sizeof(control);
        control.head.cmsg_level = SOL_SOCKET;
        control.head.cmsg_type = SCM_RIGHTS;
        control.head.cmsg_len = CMSG_LEN(sizeof(int));
        memcpy(CMSG_DATA(&control.head), &fd, sizeof(fd));
    }
    if (sendmsg(DAEMON, &message, MSG_NOSIGNAL) < 0)
        exit(0);
    if (fd >= 0)
        close(fd);
}

/* ---- a node's addresses, as Corosync has them ---- */

/* Parses "r(0) ip(10.0.0.1) r(1) ip(fd00::1) ". Returns the number of addresses. */
static size_t split(const char *text, char list[ADDRESSES_MAX][ADDRESS_TEXT])
{
    size_t count = 0;

    while (count < ADDRESSES_MAX && (text = strstr(text, "ip(")) != NULL) {
        size_t len = strcspn(text += 3, ")");
        if (len == 0 || len >= ADDRESS_TEXT)
            continue;
        memcpy(list[count], text, len);
        list[count++][len] = '\0';
    }
    return count;
}

/* `node` 0: this one's. */
static size_t addresses(uint32_t node, char list[ADDRESSES_MAX][ADDRESS_TEXT])
{
    cmap_handle_t cmap;
    char key[64], *text = NULL;
    size_t count = 0;

    if (cmap_initialize(&cmap) != CS_OK)
        return 0;
    if (node != 0 || cmap_get_uint32(cmap, "runtime.votequorum.this_node_id",
                                     &node) == CS_OK) {
        snprintf(key, sizeof(key), "runtime.members.%" PRIu32 ".ip", node);
        if (cmap_get_string(cmap, key, &text) == CS_OK)
            count = split(text, list);
    }
    free(text);
    cmap_finalize(cmap);
    return count;
}

/* Does Corosync list it as an address of any node? */
static bool is_of_cluster(const char *address)
{
    cmap_handle_t cmap;
    cmap_iter_handle_t iter;
    char key[CMAP_KEYNAME_MAXLEN + 1], wanted[ADDRESS_TEXT + 8];
    bool found = false;

    snprintf(wanted, sizeof(wanted), "ip(%s)", address);
    if (cmap_initialize(&cmap) != CS_OK)
        return false;
    if (cmap_iter_init(cmap, "runtime.members.", &iter) == CS_OK) {
        while (!found && cmap_iter_next(cmap, iter, key, NULL, NULL) == CS_OK) {
            size_t len = strlen(key);
            char *text = NULL;
            if (len < 3 || strcmp(key + len - 3, ".ip") != 0 ||
                cmap_get_string(cmap, key, &text) != CS_OK)
                continue;
            found = strstr(text, wanted) != NULL;
            free(text);
        }
        cmap_iter_finalize(cmap, iter);
    }
    cmap_finalize(cmap);
    return found;
}

static bool endpoint_of(const char *address, uint16_t port,
                        struct endpoint *endpoint)
{
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)&endpoint->address;
    struct sockaddr_in *four = (struct sockaddr_in *)&endpoint->address;

    *endpoint = (struct endpoint){.len = sizeof(*four)};
    if (inet_pton(AF_INET, address, &four->sin_addr) == 1) {
        four->sin_family = AF_INET;
        four->sin_port = htons(port);
        return true;
    }
    endpoint->len = sizeof(*six);
    six->sin6_family = AF_INET6;
    six->sin6_port = htons(port);
    return inet_pton(AF_INET6, address, &six->sin6_addr) == 1;
}

/* ---- others connect to this node ---- */

union address {
    struct sockaddr any;
    struct sockaddr_in four;
    struct sockaddr_in6 six;
};

static uint16_t port_of(int fd)
{
    union address address = {.six = {0}};
    socklen_t len = sizeof(address);

    if (getsockname(fd, &address.any, &len) < 0)
        return 0;
    return ntohs(address.any.sa_family == AF_INET6 ? address.six.sin6_port
                                                   : address.four.sin_port);
}

static bool listens_at(const struct helper *helper, const char *address)
{
    for (size_t i = 0; i < helper->listening; i++) {
        if (strcmp(helper->heard_at[i], address) == 0)
            return true;
    }
    return false;
}

/* Listens on one port, at each address of this node that is configured by now. */
static void listen_everywhere(struct helper *helper)
{
    char list[ADDRESSES_MAX][ADDRESS_TEXT];
    size_t count = addresses(0, list);
    struct endpoint endpoint;
    bool all = count > 0;

    helper->look_ms = now_ms() + LOOK_MS;
    for (size_t i = 0; i < count && helper->listening < ADDRESSES_MAX; i++) {
        int *fd = &helper->listeners[helper->listening];
        if (listens_at(helper, list[i]) ||
            !endpoint_of(list[i], helper->port, &endpoint))
            continue;
        int rc = endpoint_listen(&endpoint, fd);
        if (rc != 0) {
            tell(-1, "deaf %s port %u: %s", list[i], helper->port,
                 strerror(rc));
            all = false;
            continue;
        }
        helper->port = port_of(*fd);
        memcpy(helper->heard_at[helper->listening++], list[i], ADDRESS_TEXT);
    }
    if (helper->listening > 0 && !helper->told) {
        helper->told = true;
        tell(-1, "port %u", helper->port);
    }
    if (all)
        helper->look_ms = UINT64_MAX;
}

/* A connection that is not from another node of the cluster is closed. */
static void answer(int listener)
{
    union address from = {.six = {0}};
    socklen_t len = sizeof(from);
    char address[ADDRESS_TEXT] = "";
    int fd = accept4(listener, &from.any, &len, SOCK_CLOEXEC | SOCK_NONBLOCK);

    if (fd < 0)
        return;
    if (from.any.sa_family == AF_INET6)
        inet_ntop(AF_INET6, &from.six.sin6_addr, address, sizeof(address));
    else
        inet_ntop(AF_INET, &from.four.sin_addr, address, sizeof(address));
    if (is_of_cluster(address) &&
        send(fd, LANEIO_BANNER, strlen(LANEIO_BANNER), MSG_NOSIGNAL) ==
            (ssize_t)strlen(LANEIO_BANNER))
        tell(fd, "in");
    else
        close(fd);
}

/* ---- this node connects to others ---- */

static void call_end(struct call *call, const char *why)
{
    if (why == NULL) {
        tell(call->fd, "out %" PRIu32 " %u", call->node, call->port);
    } else {
        close(call->fd);
        tell(-1, "none %" PRIu32 " %u %s", call->node, call->port, why);
    }
    call->fd = -1;
}

/* From the address by which the other node knows this one, where it has several. */
static void call_from(int fd, size_t link)
{
    char own[ADDRESSES_MAX][ADDRESS_TEXT];
    struct endpoint endpoint;

    if (link < addresses(0, own) && endpoint_of(own[link], 0, &endpoint) &&
        bind(fd, (struct sockaddr *)&endpoint.address, endpoint.len) < 0)
        return; /* the kernel finds one */
}

static void call_node(struct helper *helper, uint32_t node, uint16_t port,
                      unsigned try)
{
    char list[ADDRESSES_MAX][ADDRESS_TEXT];
    size_t count = addresses(node, list);
    struct call *call = helper->calls, *end = call + CALLS_MAX;
    struct endpoint endpoint;

    while (call < end && call->fd >= 0)
        call++;
    if (count == 0 || call == end ||
        !endpoint_of(list[try % count], port, &endpoint)) {
        tell(-1, "none %" PRIu32 " %u Corosync has no address of it", node,
             port);
        return;
    }
    int fd = socket(endpoint.address.ss_family,
                    SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        tell(-1, "none %" PRIu32 " %u %s", node, port, strerror(errno));
        return;
    }
    *call = (struct call){fd, node, port, now_ms() + CALL_MS};
    call_from(fd, try % count);
    if (connect(fd, (struct sockaddr *)&endpoint.address, endpoint.len) < 0 &&
        errno != EINPROGRESS)
        call_end(call, strerror(errno));
}

/* The connection has data to read, or has failed. */
static void call_answered(struct call *call)
{
    char banner[sizeof(LANEIO_BANNER)] = "";
    ssize_t len = recv(call->fd, banner, strlen(LANEIO_BANNER), 0);
    int error = errno;

    /* An ICMP error that arrives during connect() wakes poll(), but recv() does not report it. */
    if (len < 0 && error == EAGAIN)
        getsockopt(call->fd, SOL_SOCKET, SO_ERROR, &error,
                   &(socklen_t){sizeof error});
    if (len >= 0)
        call_end(call, strcmp(banner, LANEIO_BANNER) == 0
                           ? NULL
                           : "another program answers, or it refuses this "
                             "node's address");
    else if (error != 0)
        call_end(call, strerror(error));
}

/* ---- the loop ---- */

static void hear_daemon(struct helper *helper)
{
    char text[LANEIO_MAX];
    ssize_t len = recv(DAEMON, text, sizeof(text) - 1, 0);
    uint32_t node;
    uint16_t port;
    unsigned try;

    if (len <= 0)
        exit(0);
    text[len] = '\0';
    if (strcmp(text, "ping") == 0)
        tell(-1, "pong");
    if (strcmp(text, "look") == 0)
        helper->look_ms = 0;
    if (sscanf(text, "out %" SCNu32 " %" SCNu16 " %u", &node, &port, &try) ==
            3 &&
        node != 0 && port != 0)
        call_node(helper, node, port, try);
}

static int wait_ms(const struct helper *helper)
{
    uint64_t due = helper->look_ms, now = now_ms();

    for (size_t i = 0; i < CALLS_MAX; i++) {
        if (helper->calls[i].fd >= 0 && helper->calls[i].due_ms < due)
            due = helper->calls[i].due_ms;
    }
    return due == UINT64_MAX ? -1 : due <= now ? 0 : (int)(due - now);
}

static void turn(struct helper *helper)
{
    struct pollfd fds[1 + ADDRESSES_MAX + CALLS_MAX] = {
        {.fd = DAEMON, .events = POLLIN}};
    struct pollfd *calls = fds + 1 + ADDRESSES_MAX;

    for (size_t i = 0; i < ADDRESSES_MAX; i++)
        fds[1 + i] = (struct pollfd){
            .fd = i < helper->listening ? helper->listeners[i] : -1,
            .events = POLLIN};
    for (size_t i = 0; i < CALLS_MAX; i++)
        calls[i] = (struct pollfd){.fd = helper->calls[i].fd, .events = POLLIN};
    if (poll(fds, 1 + ADDRESSES_MAX + CALLS_MAX, wait_ms(helper)) < 0)
        return;
    for (size_t i = 0; i < helper->listening; i++) {
        if (fds[1 + i].revents != 0)
            answer(fds[1 + i].fd);
    }
    for (size_t i = 0; i < CALLS_MAX; i++) {
        struct call *call = &helper->calls[i];
        if (call->fd >= 0 && calls[i].revents != 0)
            call_answered(call);
        if (call->fd >= 0 && now_ms() >= call->due_ms)
            call_end(call, "it does not answer");
    }
    if (fds[0].revents != 0)
        hear_daemon(helper);
    if (now_ms() >= helper->look_ms)
        listen_everywhere(helper);
}

static const char help[] =
    "usage: hotwarm-lanes PORT\n"
    "hotwarmd starts this program, which connects replicas to each other. It\n"
    "listens at PORT (0: any), and ends with hotwarmd.\n";

int main(int argc, char **argv)
{
    struct helper helper = {.port = 0};
    const char *port = argc > 1 ? argv[1] : "";
    uint64_t number;
    struct stat stat;

    if (usage_told(argc, argv, "hotwarm-lanes", version_text, help))
        return 0;
    if (argc != 2 || !usage_number(port, 0, UINT16_MAX, &number) ||
        fstat(DAEMON, &stat) < 0 || !S_ISSOCK(stat.st_mode)) {
        fprintf(stderr,
                "hotwarm-lanes: '%.100s' is not a port from 0 to 65535, or "
                "hotwarmd did not start this program; see hotwarm-lanes "
                "--help\n",
                port);
        return 2;
    }
    /* Other processes of this user, such as a compromised daemon, cannot trace this
     * one. */
    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    helper.port = (uint16_t)number;
    for (size_t i = 0; i < CALLS_MAX; i++)
        helper.calls[i].fd = -1;
    listen_everywhere(&helper);
    for (;;)
        turn(&helper);
}
