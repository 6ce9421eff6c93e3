#include "agents/vip/custody.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/netns.h"
#include "agents/vip/address.h"
#include "agents/vip/announce.h"
#include "agents/vip/connections.h"
#include "agents/vip/neighbour.h"
#include "agents/vip/netlink.h"
#include "agents/vip/tap.h"

enum {
    BATCH_MS = 10, /* between two readings of the tap */
    BATCH_MAX = 8192,
    SWEEP_MS = 10000,
    CROWDED_MS = 1000,     /* in its place, after BATCH_MAX more entries */
    BLOCKED_MS = 50,       /* no event says that a filter has opened */
    GRACE_MS = 200,        /* for whoever has removed the address to finish */
    ANNOUNCING_ATTEMPT = 3 /* by then, the announcement may have been lost */
};
enum { CHANGES, TAP };

static const unsigned WAKE_PAUSES_MS[ROSTER_WAKES] = {50,  70,   100,  400,
                                                      600, 1500, 4000, 4000};

struct custody {
    const char *resource;
    struct roster *roster;
    struct syn_forward *forward;
    struct held held;
    struct ip ip;
    unsigned network_prefix;
    struct mnl_socket *changes, *sockets;
    struct tap tap;
    int tap_error;
    bool usable;  /* clients can be reached from it */
    bool arrived; /* it has come, or can be used again, since the last sweep */
    pid_t restorer;
    unsigned attempt;
    size_t swept_count;
    /* When each is due. */
    uint64_t inspect_ms, read_ms, settle_ms, sweep_ms, restore_ms;
};

/* --- the address --- */

static void open_tap(struct custody *custody, int iface)
{
    int code;

    if (custody->tap.fd >= 0 && custody->tap.iface == iface)
        return;
    if (custody->tap.fd >= 0)
        close(custody->tap.fd);
    code = tap_open(&custody->tap, &custody->ip, iface);
    /* An IPv6 address cannot be used for a moment. */
    if (code != 0 && code != EADDRNOTAVAIL && code != custody->tap_error)
        syslog(LOG_WARNING, "%s: cannot watch the connections to %s: %s",
               custody->resource, custody->held.place.ip, strerror(code));
    custody->tap_error = code;
}

static void inspect(struct custody *custody, uint64_t now_ms)
{
    struct address_list list = {.count = 0};
    struct iface iface;
    bool was_usable = custody->usable, misplaced, linked;
    int home;

    custody->usable = false;
    custody->inspect_ms = now_ms + SWEEP_MS;
    if (netns_visit(custody->held.place.netns, &home) != 0)
        return;
    linked = iface_find(custody->held.place.nic, 0, &iface) == 0 &&
             iface_has_link(&iface) &&
             address_list(&custody->ip, iface.index, &list) == 0;
    misplaced =
        linked && (list.count == 0 || (custody->held.secondary &&
                                       address_precedes_own(&list.found[0])));
    /* Behind a load balancer, all nodes have the address on their loopback interfaces. */
    if (linked && list.count > 0 && (iface.flags & IFF_LOOPBACK) == 0) {
        open_tap(custody, iface.index);
        if (announce_is_filtered(&iface, &custody->ip))
            custody->inspect_ms = now_ms + BLOCKED_MS;
        else
            custody->usable = custody->tap.fd >= 0;
    }
    netns_return(home);
    if (custody->usable && !was_usable) {
        roster_inherit(custody->roster);
        custody->arrived = true;
        custody->restore_ms = now_ms;
    } else if (misplaced) {
        custody->restore_ms = MIN(custody->restore_ms, now_ms + GRACE_MS);
    }
}

static void restore(struct custody *custody, uint64_t now_ms)
{
    if (custody->restorer > 0 &&
        waitpid(custody->restorer, NULL, WNOHANG) == 0) {
        custody->restore_ms = now_ms + BLOCKED_MS;
        return;
    }
    custody->restorer = held_restore(custody->resource);
    custody->restore_ms = UINT64_MAX;
}

/* --- its connections --- */

/* A client with the address as its own cannot be reached after a move: stop ends those. */
static bool can_be_woken(const struct custody *custody, const struct peer *peer)
{
    return memcmp(peer->host, custody->ip.bytes, ip_len(&custody->ip)) != 0;
}

static void note_neighbour(const struct custody *custody,
                           const struct peer *peer)
{
    struct ip own = custody->ip, other = {.family = own.family};

    memcpy(other.bytes, peer->host, sizeof other.bytes);
    ip_host_bits(&own, custody->network_prefix, false);
    ip_host_bits(&other, custody->network_prefix, false);
    if (ip_equal(&own, &other))
        roster_neighbour(custody->roster, peer);
}

/* The next holder's queue of handshakes would otherwise be filled with those of clients that do not wait. */
static void drop_if_answered(const struct custody *custody,
                             const struct peer *peer)
{
    if (custody->forward != NULL &&
        connections_is_open(custody->sockets, &custody->ip, custody->tap.iface,
                            peer))
        syn_forward_drop(custody->forward, peer);
}

/* False: there is more, and the kernel may have dropped some. */
static bool read_tap(struct custody *custody, uint64_t now_ms)
{
    struct peer peer;

    for (size_t i = 0; i < BATCH_MAX; i++) {
        enum tap_segment segment = tap_read(&custody->tap, &peer);

        if (segment == TAP_NONE)
            return true;
        /* The other socket has had this connection's SYN by now. It has to be queued before it can be dropped. */
        syn_forward_read(custody->forward, now_ms);
        if (segment == TAP_OPENING && can_be_woken(custody, &peer)) {
            roster_opening(custody->roster, &peer, now_ms);
            note_neighbour(custody, &peer);
            drop_if_answered(custody, &peer);
        } else if (segment == TAP_CLOSING) {
            roster_closing(custody->roster, &peer, now_ms);
            syn_forward_drop(custody->forward, &peer);
        }
    }
    return false;
}

/* A client that has sent a FIN may wait for a reset that has not left the node. */
static bool is_open(const struct peer *peer, void *data)
{
    const struct custody *custody = data;

    return !custody->usable ||
           connections_is_open(custody->sockets, &custody->ip,
                               custody->tap.iface, peer);
}

static void on_socket(const struct peer *peer, void *data)
{
    const struct custody *custody = data;

    if (!can_be_woken(custody, peer))
        return;
    roster_found(custody->roster, peer);
    note_neighbour(custody, peer);
}

/* --- its neighbours --- */

struct asking {
    const struct ip *from;
    struct iface iface;
    int fd;
};

static void ask(const uint8_t *host, void *data)
{
    const struct asking *asking = data;
    struct ip ip = {.family = asking->from->family};
    struct neighbour_frame frame;

    memcpy(ip.bytes, host, sizeof ip.bytes);
    neighbour_question(&frame, &asking->iface, &ip, asking->from);
    neighbour_send(asking->fd, &asking->iface, &frame);
}

/* Returns a socket, or -1. The caller closes it when no client waits, because that takes long. */
static int ask_neighbours(const struct custody *custody)
{
    struct asking asking = {.from = &custody->ip, .fd = -1};
    struct buf gateways = {0};
    int home;

    if (netns_visit(custody->held.place.netns, &home) != 0)
        return -1;
    address_gateways(custody->ip.family, custody->tap.iface, &gateways);
    if (iface_find(NULL, custody->tap.iface, &asking.iface) != 0 ||
        !iface_has_neighbours(&asking.iface) ||
        announce_is_filtered(&asking.iface, &custody->ip) ||
        neighbour_open(&asking.iface, custody->ip.family, &asking.fd) != 0)
        asking.fd = -1;
    netns_return(home);
    if (asking.fd >= 0) {
        const struct ip *routers = (const void *)gateways.data;

        tap_enlarge(asking.fd);
        for (size_t i = 0; i < gateways.len / sizeof *routers; i++)
            ask(routers[i].bytes, &asking);
        roster_list_neighbours(custody->roster, ask, &asking);
    }
    buf_free(&gateways);
    return asking.fd;
}

/* --- waking --- */

/* This node drops its own clients' SYNs when the old holder passes them on, because they have its address
 * as their source. But Linux repeats a SYN at once after an answer that does not fit. */
static void hasten_local_clients(const struct custody *custody)
{
    struct buf clients = {0};

    connections_list_opening(custody->sockets, &custody->ip, &clients);
    tap_wake(&custody->tap, (const void *)clients.data,
             clients.len / sizeof(struct peer), 0);
    buf_free(&clients);
}

/* If a client has not answered, the node's firewall may remember an earlier connection between
 * the same ports, and drop the answer for its numbers. */
static void wake(const struct custody *custody, const struct peer *peers,
                 size_t count)
{
    int home;

    if (custody->attempt == 1 &&
        netns_visit(custody->held.place.netns, &home) == 0) {
        connections_untrack(&custody->ip, peers, count);
        netns_return(home);
    }
    tap_wake(&custody->tap, peers, count, custody->attempt);
}

static void sweep(struct custody *custody)
{
    struct roster *roster = custody->roster;
    struct buf sleepers = {0};
    const int asked = custody->arrived || custody->attempt == ANNOUNCING_ATTEMPT
                          ? ask_neighbours(custody)
                          : -1;
    int code =
        connections_list(custody->sockets, &custody->ip, on_socket, custody);
    bool again = roster_sweep(roster, &sleepers);
    size_t count = sleepers.len / sizeof(struct peer);

    if (roster->inherited)
        custody->attempt = 0;
    wake(custody, (const void *)sleepers.data, count);
    buf_free(&sleepers);
    if (custody->arrived && custody->held.follows)
        hasten_local_clients(custody);
    custody->arrived = false;
    if (asked >= 0)
        close(asked);
    if (roster->inherited && again)
        syslog(LOG_INFO, "%s: resetting %zu earlier connections to %s",
               custody->resource, count, custody->held.place.ip);
    if (roster->inherited && code != 0)
        syslog(LOG_WARNING, "%s: cannot list the connections to %s: %s",
               custody->resource, custody->held.place.ip, strerror(code));
    if (roster->entries.count >= ROSTER_MAX &&
        custody->swept_count < ROSTER_MAX)
        syslog(LOG_WARNING,
               "%s: a move resets only %d of the connections to %s",
               custody->resource, ROSTER_MAX, custody->held.place.ip);
    roster->inherited = false;
    custody->swept_count = roster->entries.count;
    custody->sweep_ms =
        ocf_now_ms() +
        (again ? WAKE_PAUSES_MS[custody->attempt++ % ROSTER_WAKES] : SWEEP_MS);
    if (again && custody->attempt == ANNOUNCING_ATTEMPT)
        custody->restore_ms = 0;
    if (!again)
        custody->attempt = 0;
}

/* --- both --- */

static bool is_sweep_due(const struct custody *custody, uint64_t now_ms)
{
    return custody->usable &&
           (custody->roster->inherited || now_ms >= custody->sweep_ms);
}

uint64_t custody_work(struct custody *custody, struct pollfd fds[CUSTODY_FDS])
{
    int changes = mnl_socket_get_fd(custody->changes);
    uint64_t now_ms = ocf_now_ms(), due_ms;

    while (fds[CHANGES].revents != 0 &&
           (recv(changes, NULL, 0, MSG_DONTWAIT) >= 0 || errno == ENOBUFS))
        custody->inspect_ms = 0;
    if (fds[TAP].revents != 0) {
        if (!read_tap(custody, now_ms) ||
            custody->roster->entries.count > custody->swept_count + BATCH_MAX)
            custody->sweep_ms = MIN(custody->sweep_ms, now_ms + CROWDED_MS);
        custody->read_ms = now_ms + BATCH_MS;
    }
    if (now_ms >= custody->inspect_ms || now_ms >= custody->settle_ms ||
        is_sweep_due(custody, now_ms))
        inspect(custody, now_ms);
    if (now_ms >= custody->restore_ms)
        restore(custody, now_ms);
    due_ms = custody->settle_ms =
        roster_settle(custody->roster, now_ms, is_open, custody);
    if (is_sweep_due(custody, now_ms))
        sweep(custody);

    fds[CHANGES] = (struct pollfd){.fd = changes, .events = POLLIN};
    fds[TAP] = (struct pollfd){.fd = custody->tap.fd, .events = POLLIN};
    if (now_ms < custody->read_ms) {
        fds[TAP].fd = -1;
        due_ms = MIN(due_ms, custody->read_ms);
    }
    if (custody->usable)
        due_ms = MIN(due_ms, custody->sweep_ms);
    due_ms = MIN(due_ms, custody->inspect_ms);
    return MIN(due_ms, custody->restore_ms);
}

struct custody *custody_begin(const char *resource, const struct held *held,
                              struct roster *roster,
                              struct syn_forward *forward)
{
    struct network network;
    struct custody *custody = malloc(sizeof *custody);
    int home, code;

    if (custody == NULL)
        return NULL;
    /* It begins as usable, because the agent announces it. */
    *custody = (struct custody){.resource = resource,
                                .roster = roster,
                                .forward = forward,
                                .held = *held,
                                .network_prefix = held->prefix,
                                .tap.fd = -1,
                                .usable = true,
                                .arrived = true,
                                .restore_ms = UINT64_MAX};
    ip_parse(held->place.ip, &custody->ip);
    code = netns_visit(held->place.netns, &home);
    if (code == 0)
        code =
            netlink_open(NETLINK_ROUTE,
                         RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR,
                         &custody->changes);
    if (code == 0)
        code = netlink_open(NETLINK_SOCK_DIAG, 0, &custody->sockets);
    /* The address may have a longer prefix than its network. */
    if (code == 0 &&
        address_network(&custody->ip, (int)if_nametoindex(held->place.nic), 0,
                        &network) == 0)
        custody->network_prefix = MIN(held->prefix, network.prefix);
    netns_return(home);
    if (code != 0) {
        custody_end(custody);
        errno = code;
        return NULL;
    }
    roster_inherit(roster);
    return custody;
}

void custody_end(struct custody *custody)
{
    custody->usable = false;
    if (custody->tap.fd >= 0) {
        read_tap(custody, ocf_now_ms());
        close(custody->tap.fd);
    }
    if (custody->sockets != NULL) {
        roster_settle(custody->roster, UINT64_MAX, is_open, custody);
        mnl_socket_close(custody->sockets);
    }
    if (custody->changes != NULL)
        mnl_socket_close(custody->changes);
    free(custody);
}
