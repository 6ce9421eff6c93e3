#include "agents/database/site/gateway/gateway.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#include "agents/vip/netlink.h"
#include "lib/deadman.h"
#include "lib/mem.h"
#include "lib/now.h"

/* Each needs two descriptors, of the usual 1024. */
enum { CONNECTIONS = 400, STACK_BYTES = 512 * 1024, PAUSE_MS = 10 };
enum { RANK_S = 2, HUNG_MS = 15000 };

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

struct connections {
    atomic_uint count;
    pthread_mutex_t mutex; /* for the rest */
    uint8_t rank;
    pthread_cond_t ranked;
    struct connection *strangers[GATEWAY_STRANGERS];
    size_t stranger_count; /* the oldest is first */
};

struct connection {
    const struct gateway *gateway;
    struct connections *all;
    union address own; /* at which it was accepted */
    int fd; /* the accepted one; once that is the channel's, the local one */
    SSL *channel;
};

/* --- from the other site --- */

static void unlist(const struct connection *connection)
{
    struct connections *all = connection->all;
    size_t kept = 0;

    for (size_t i = 0; i < all->stranger_count; i++) {
        if (all->strangers[i] != connection)
            all->strangers[kept++] = all->strangers[i];
    }
    all->stranger_count = kept;
}

/*
 * Called by the accepting thread, so that the list has the order of arrival.
 * The connections' own threads may run in any order.
 */
static void note_stranger(struct connection *connection)
{
    struct connections *all = connection->all;

    pthread_mutex_lock(&all->mutex);
    if (all->stranger_count == GATEWAY_STRANGERS) {
        shutdown(all->strangers[0]->fd, SHUT_RDWR);
        unlist(all->strangers[0]);
    }
    all->strangers[all->stranger_count++] = connection;
    pthread_mutex_unlock(&all->mutex);
}

static void forget_stranger(const struct connection *connection)
{
    pthread_mutex_lock(&connection->all->mutex);
    unlist(connection);
    pthread_mutex_unlock(&connection->all->mutex);
}

static int connect_to_agent(int keeper)
{
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){&(char){0}, 1},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    struct cmsghdr *rights = CMSG_FIRSTHDR(&message);
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0)
        return -1;
    rights->cmsg_len = CMSG_LEN(sizeof(int));
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    memcpy(CMSG_DATA(rights), &ends[1], sizeof(int));
    sendmsg(keeper, &message, MSG_DONTWAIT);
    close(ends[1]);
    return ends[0];
}

static int connect_to_port(const struct gateway *gateway, const char *port)
{
    int fd = -1;

    for (size_t i = 0; fd < 0 && gateway->own[i] != NULL; i++)
        channel_connect(gateway->own[i], port, LINK_SOURCE, &fd);
    return fd;
}

static void tell_ranks(const struct connection *connection)
{
    struct connections *all = connection->all;
    uint8_t rank = 0;

    do {
        const struct timespec until = {.tv_sec =
                                           (time_t)(now_ms() / 1000) + RANK_S};

        pthread_mutex_lock(&all->mutex);
        if (rank == all->rank)
            pthread_cond_clockwait(&all->ranked, &all->mutex, CLOCK_MONOTONIC,
                                   &until);
        rank = all->rank;
        pthread_mutex_unlock(&all->mutex);
    } while (!channel_is_lost(connection->channel) &&
             channel_put(connection->channel, &rank, 1, 0));
}

static void serve_caller(struct connection *connection)
{
    const struct gateway *gateway = connection->gateway;
    uint8_t service = 0;

    connection->channel = channel_accept(gateway->context, connection->fd);
    if (connection->channel == NULL)
        return;
    forget_stranger(connection);
    connection->fd = -1;
    channel_get(connection->channel, &service, 1, UINT64_MAX);
    if (service == LINK_SERVER)
        connection->fd = connect_to_port(gateway, gateway->server_port);
    else if (service == LINK_COPY)
        connection->fd = connect_to_port(gateway, gateway->copy_port);
    else if (service == LINK_QUESTION || service == LINK_FOLLOWER)
        connection->fd = connect_to_agent(gateway->keeper);
    else if (service == LINK_WATCH)
        tell_ranks(connection);
    if (connection->fd >= 0)
        channel_pump(connection->channel, connection->fd, NULL);
}

/* --- to the other site --- */

static bool read_byte(int fd, void *byte)
{
    poll(&(struct pollfd){fd, POLLIN, 0}, 1, -1);
    return read(fd, byte, 1) == 1;
}

static void serve_admission(const struct connection *connection)
{
    char text[LINK_TENURE_BYTES];
    size_t len = 0;

    do {
        if (len == sizeof text || !read_byte(connection->fd, &text[len]))
            return;
    } while (text[len++] != '\0');
    dprintf(connection->fd, "%c%" PRIu64 "%c", LINK_ANSWERED,
            dialer_admit(connection->gateway->dialer, strtoull(text, NULL, 10)),
            '\0');
}

static void serve_question(struct connection *connection)
{
    char why[LINK_WHY_BYTES];
    uint8_t service;

    if (!read_byte(connection->fd, &service))
        return;
    if (service == LINK_ADMIT) {
        serve_admission(connection);
        return;
    }
    connection->channel =
        dialer_open(connection->gateway->dialer, service, why);
    if (connection->channel != NULL)
        channel_pump(connection->channel, connection->fd,
                     service == LINK_QUESTION ? dialer_is_stale : NULL);
    else
        dprintf(connection->fd, "%c%s%c", LINK_UNANSWERED, why, '\0');
}

/* 0 unless it is IPv4, perhaps on a socket for IPv6. */
static uint32_t ipv4_of(const union address *address)
{
    if (address->any.sa_family == AF_INET)
        return address->v4.sin_addr.s_addr;
    return IN6_IS_ADDR_V4MAPPED(&address->v6.sin6_addr)
               ? address->v6.sin6_addr.s6_addr32[3]
               : 0;
}

/*
 * Two answers name no real owner. A socket that its process has closed has no
 * inode, and seems to be root's. And if the socket does not exist at all, the
 * kernel answers with one that listens at that port.
 */
static void take_owner(const struct nlmsghdr *message, void *owner)
{
    const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);

    if (socket->idiag_inode != 0 && socket->id.idiag_dport != 0)
        *(uid_t *)owner = socket->idiag_uid;
}

static bool may_enter(const struct connection *connection)
{
    const union address *own = &connection->own;
    union address peer = {.v6.sin6_family = 0};
    struct netlink ask;
    struct inet_diag_req_v2 *request =
        netlink_begin(&ask, SOCK_DIAG_BY_FAMILY, 0, sizeof *request);
    uid_t owner = (uid_t)-1;

    getpeername(connection->fd, &peer.any, &(socklen_t){sizeof peer});
    *request = (struct inet_diag_req_v2){
        .sdiag_family = AF_INET,
        .sdiag_protocol = IPPROTO_TCP,
        .id = {.idiag_sport = peer.v4.sin_port,
               .idiag_dport = own->v4.sin_port,
               .idiag_src = {ipv4_of(&peer)},
               .idiag_dst = {ipv4_of(own)},
               .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
    netlink_ask(&ask, NETLINK_SOCK_DIAG, take_owner, &owner);
    return owner != (uid_t)-1 &&
           (owner == 0 || owner == connection->gateway->user);
}

static bool is_at(const struct connection *connection, const char *address)
{
    return ipv4_of(&connection->own) == inet_addr(address);
}

static void serve_tunnel(struct connection *connection)
{
    const enum link_service service =
        is_at(connection, LINK_TO_COPY) ? LINK_COPY : LINK_SERVER;
    struct dialer *dialer = connection->gateway->dialer;
    char why[LINK_WHY_BYTES];

    if (may_enter(connection))
        connection->channel = is_at(connection, LINK_TO_ADMITTED)
                                  ? dialer_open_admitted(dialer)
                                  : dialer_open(dialer, service, why);
    if (connection->channel != NULL)
        channel_pump(connection->channel, connection->fd, dialer_is_stale);
}

/* --- accepting --- */

static bool is_caller(const struct connection *connection)
{
    return connection->own.any.sa_family != AF_UNIX &&
           !is_at(connection, LINK_TO_SERVER) &&
           !is_at(connection, LINK_TO_COPY) &&
           !is_at(connection, LINK_TO_ADMITTED);
}

static void end_connection(struct connection *connection)
{
    forget_stranger(connection);
    channel_close(connection->channel);
    if (connection->fd >= 0)
        close(connection->fd);
    connection->all->count--;
    free(connection);
}

static void *run_connection(void *context)
{
    struct connection *connection = context;

    if (is_caller(connection))
        serve_caller(connection);
    else if (connection->own.any.sa_family == AF_UNIX)
        serve_question(connection);
    else
        serve_tunnel(connection);
    end_connection(connection);
    return NULL;
}

static void admit(struct connection fresh, int listener,
                  const pthread_attr_t *attributes)
{
    struct connection *connection;
    pthread_t thread;

    fresh.fd = fresh.all->count < CONNECTIONS
                   ? accept4(listener, NULL, NULL, SOCK_NONBLOCK)
                   : -1;
    if (fresh.fd < 0) {
        poll(NULL, 0, PAUSE_MS);
        return;
    }
    connection = mem_calloc(1, sizeof *connection);
    *connection = fresh;
    fresh.all->count++;
    getsockname(fresh.fd, &connection->own.any,
                &(socklen_t){sizeof(union address)});
    if (is_caller(connection))
        note_stranger(connection);
    if (pthread_create(&thread, attributes, run_connection, connection) != 0)
        end_connection(connection);
}

/* False: hotwarm-site has ended. */
static bool hear_rank(int keeper, struct connections *all)
{
    uint8_t rank;

    if (recv(keeper, &rank, 1, 0) != 1)
        return false;
    pthread_mutex_lock(&all->mutex);
    all->rank = rank;
    pthread_cond_broadcast(&all->ranked);
    pthread_mutex_unlock(&all->mutex);
    return true;
}

void gateway_serve(const struct gateway *gateway)
{
    struct connections all = {.mutex = PTHREAD_MUTEX_INITIALIZER,
                              .rank = LINK_FOLLOWS,
                              .ranked = PTHREAD_COND_INITIALIZER};
    struct pollfd polls[] = {{gateway->listener, POLLIN, 0},
                             {gateway->questions, POLLIN, 0},
                             {gateway->keeper, POLLIN, 0}};
    pthread_attr_t attributes;

    pthread_attr_init(&attributes);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    deadman_arm(HUNG_MS);
    while (poll(polls, 3, HUNG_MS / 5) < 0 || polls[2].revents == 0 ||
           hear_rank(gateway->keeper, &all)) {
        deadman_arm(HUNG_MS);
        for (size_t i = 0; i < 2; i++) {
            if (polls[i].revents != 0)
                admit((struct connection){.gateway = gateway, .all = &all},
                      polls[i].fd, &attributes);
        }
    }
    _exit(0);
}
