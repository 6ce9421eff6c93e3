#include "agents/database/fast/packet_filter_ring.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <net/ethernet.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/ocf.h"

enum {
    SLOTS = 6,              /* at four renewals in a lease, five are in use */
    LONGEST_WAIT_MS = 1250, /* a quarter of the longest failover_timeout */
    LOOPBACK_INDEX = 1,
    /* Both packets are an ARP message without an operation. Its sender's hardware address is the
     * sum of the token and the element's key. */
    PACKET_BYTES = 28,
    SENDER_AT = 8
};

enum element { TIMER, GRANT, ELEMENTS };

static const struct {
    const char *hook, *match, *sender;
} PACKETS[NETFILTER_FAMILIES] = {
    [NETFILTER_INET] = {"output", "meta l4proto udp oif lo meta skuid 0",
                        "@th,128,48"},
    [NETFILTER_ARP] = {"input", "iif lo", "@nh,64,48"}};

static uint32_t key_of(uint32_t slot, enum element element)
{
    return slot * ELEMENTS + element;
}

/* The set, and also the chain. */
static struct netfilter_object object_of(const struct packet_filter_ring *ring,
                                         enum netfilter_family family)
{
    return (struct netfilter_object){family, ring->table, "ring"};
}

static bool may_exist(const struct packet_filter_ring *ring,
                      enum netfilter_family family)
{
    return netfilter_find_set(ring->netlink, object_of(ring, family)) != ENOENT;
}

static int find(const struct packet_filter_ring *ring,
                enum netfilter_family family, enum element element)
{
    return netfilter_find_element(ring->netlink, object_of(ring, family),
                                  key_of(ring->slot, element));
}

/* --- the packets --- */

void packet_filter_ring_end(struct packet_filter_ring *ring)
{
    for (unsigned i = 0; ring->has_sockets && i < NETFILTER_FAMILIES; i++) {
        if (ring->sockets[i] >= 0)
            close(ring->sockets[i]);
    }
    ring->has_sockets = false;
}

/* The UDP socket is its own peer, so that no other gets a packet that the filter has missed. */
static bool open_sockets(struct packet_filter_ring *ring)
{
    const int type = SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
    struct sockaddr_in self = {.sin_family = AF_INET,
                               .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t len = sizeof self;
    int udp = socket(AF_INET, type, 0), arp = -1;

    if (udp >= 0 && bind(udp, (struct sockaddr *)&self, len) == 0 &&
        getsockname(udp, (struct sockaddr *)&self, &len) == 0 &&
        connect(udp, (struct sockaddr *)&self, len) == 0)
        arp = socket(AF_PACKET, type, 0);
    ring->sockets[NETFILTER_INET] = udp;
    ring->sockets[NETFILTER_ARP] = arp;
    ring->has_sockets = true;
    if (arp < 0)
        packet_filter_ring_end(ring);
    return arp >= 0;
}

/* The rules drop the packets, so the results of sending them say nothing. */
static void send_packets(const struct packet_filter_ring *ring,
                         enum element element)
{
    const struct sockaddr_ll to = {.sll_family = AF_PACKET,
                                   .sll_protocol = htons(ETHERTYPE_ARP),
                                   .sll_ifindex = LOOPBACK_INDEX,
                                   .sll_halen = ETH_ALEN};
    uint8_t packet[PACKET_BYTES] = {0, 1, 8, 0, ETH_ALEN, sizeof(in_addr_t)};
    uint64_t sender = ring->token + key_of(ring->slot, element);

    for (size_t i = ETH_ALEN; i-- > 0; sender >>= 8)
        packet[SENDER_AT + i] = (uint8_t)sender;
    send(ring->sockets[NETFILTER_INET], packet, sizeof packet, 0);
    sendto(ring->sockets[NETFILTER_ARP], packet, sizeof packet, 0,
           (const struct sockaddr *)&to, sizeof to);
}

/*
 * Sends the packets, and waits for their elements. A busy kernel leaves the ARP
 * packet to ksoftirqd, so it may be late. Giving up early would not help: a
 * large nftables transaction makes the kernel busy, and would also hold up the
 * transaction that replaces the packet.
 */
static bool add(const struct packet_filter_ring *ring, enum element element)
{
    const uint64_t until_ms =
        MAX(ring->armed_ms + MIN(ring->ms / 4, LONGEST_WAIT_MS),
            ocf_now_ms() + MIN(ring->ms / 16, LONGEST_WAIT_MS));

    send_packets(ring, element);
    for (unsigned family = 0; family < NETFILTER_FAMILIES; family++) {
        while (find(ring, family, element) != 0) {
            if (ocf_now_ms() >= until_ms)
                return false;
            poll(NULL, 0, 1);
        }
    }
    return true;
}

bool packet_filter_ring_advance(struct packet_filter_ring *ring)
{
    ring->slot = (ring->slot + 1) % SLOTS;
    for (unsigned family = 0; family < NETFILTER_FAMILIES; family++) {
        if (find(ring, family, TIMER) != ENOENT ||
            find(ring, family, GRANT) != ENOENT)
            return false;
    }
    return true;
}

bool packet_filter_ring_arm(struct packet_filter_ring *ring)
{
    ring->armed_ms = ocf_now_ms();
    return add(ring, TIMER);
}

bool packet_filter_ring_grant(const struct packet_filter_ring *ring)
{
    return add(ring, GRANT);
}

/* --- the rules --- */

void packet_filter_ring_add_chains(const struct packet_filter_ring *ring,
                                   enum netfilter_family family,
                                   struct buf *commands)
{
    buf_printf(commands,
               "add chain %1$s %2$s ring\n"
               "add chain %1$s %2$s renew\n"
               "add rule %1$s %2$s %3$s %4$s jump renew\n",
               netfilter_family_name(family), ring->table, PACKETS[family].hook,
               PACKETS[family].match);
}

static void add_rules(const struct packet_filter_ring *ring,
                      enum netfilter_family family, struct buf *commands)
{
    const char *name = netfilter_family_name(family), *table = ring->table;

    buf_printf(commands,
               "flush chain %1$s %2$s ring\nflush chain %1$s %2$s renew\n",
               name, table);
    if (may_exist(ring, family))
        buf_printf(commands, "delete set %s %s ring\n", name, table);
    buf_printf(commands,
               "add set %s %s ring { type mark; flags dynamic, timeout; }\n",
               name, table);
    for (uint32_t key = 0; key < SLOTS * ELEMENTS; key++)
        buf_printf(commands,
                   "add rule %s %s renew %s %" PRIu64
                   " add @ring { meta mark & 0 | %u timeout %" PRIu64
                   "ms } drop\n",
                   name, table, PACKETS[family].sender, ring->token + key, key,
                   ring->ms);
    for (uint32_t slot = 0; slot < SLOTS; slot++)
        buf_printf(commands,
                   "add rule %s %s ring meta mark & 0 | %u @ring "
                   "meta mark & 0 | %u @ring accept\n",
                   name, table, key_of(slot, TIMER), key_of(slot, GRANT));
}

bool packet_filter_ring_create(struct packet_filter_ring *ring, uint64_t ms,
                               struct buf *commands)
{
    if ((!ring->has_sockets && !open_sockets(ring)) ||
        getrandom(&ring->token, sizeof ring->token, GRND_NONBLOCK) < 0)
        return false;
    ring->token &= UINT64_C(0xfffffffffff0);
    ring->ms = ms;
    for (unsigned family = 0; family < NETFILTER_FAMILIES; family++)
        add_rules(ring, family, commands);
    return true;
}

void packet_filter_ring_revoke(const struct packet_filter_ring *ring,
                               struct netfilter_batch *batch)
{
    for (unsigned family = 0; family < NETFILTER_FAMILIES; family++) {
        if (may_exist(ring, family))
            netfilter_flush_chain(batch, object_of(ring, family));
    }
}
