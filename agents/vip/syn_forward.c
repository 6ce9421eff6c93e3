#include "agents/vip/syn_forward.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if_arp.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agents/common/netns.h"
#include "agents/vip/neighbour.h"
#include "agents/vip/syn_queue.h"
#include "agents/vip/tap.h"

enum {
    BATCH_MS = 10, /* between two readings, while nobody waits for them */
    BATCH_MAX = 8192,
    /* For the next holder to reach the clients that ignore its announcement (custody.h). Their answers
     * to its SYN-ACK would still come here. */
    INTRODUCTION_MS = 5,
    CLAIM_MS = 1000, /* for which a claim counts while the address stays here */
    LINGER_MS = 120000
};
enum { SYNS, CLAIMS };

_Static_assert((int)SYN_QUEUE_BYTES <= (int)NEIGHBOUR_FRAME_MAX,
               "a SYN fits into a frame");

struct syn_forward {
    struct syn_queue queue;
    struct iface iface;
    int sockets[SYN_FORWARD_FDS];
    uint8_t successor[IFACE_HARDWARE_MAX];
    uint64_t
        claimed_ms; /* when `successor` was first heard; 0: there is none */
    bool owed;      /* it has not been sent anything since then */
    uint64_t read_ms, end_ms;
};

/* --- the sockets --- */

static uint32_t word_of(const struct ip *ip, size_t index)
{
    uint32_t word;

    memcpy(&word, ip->bytes + index * sizeof word, sizeof word);
    return ntohl(word);
}

static bool attach(int fd, struct sock_filter *steps, size_t count)
{
    const struct sock_fprog filter = {(unsigned short)count, steps};

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter,
                      sizeof filter) == 0;
}

/* The kernel tests the flags and the end of the destination. syn_queue_add checks the rest. */
static bool admit_only_syns(int fd, const struct ip *ip)
{
    const bool four = ip->family == AF_INET;
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, four ? 16 : 36),
        BPF_JUMP(BPF_JMP | BPF_JEQ, word_of(ip, four ? 0 : 3), 0, 7),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, four ? 9 : 6),
        BPF_JUMP(BPF_JMP | BPF_JEQ, IPPROTO_TCP, 0, 5),
        BPF_STMT(four ? BPF_LDX | BPF_B | BPF_MSH : BPF_LDX | BPF_IMM,
                 four ? 0 : 40),
        BPF_STMT(BPF_LD | BPF_B | BPF_IND, offsetof(struct tcphdr, th_flags)),
        BPF_STMT(BPF_ALU | BPF_AND, TH_SYN | TH_ACK),
        BPF_JUMP(BPF_JMP | BPF_JEQ, TH_SYN, 0, 1),
        BPF_STMT(BPF_RET, SYN_QUEUE_BYTES),
        BPF_STMT(BPF_RET, 0)};

    return attach(fd, steps, sizeof steps / sizeof steps[0]);
}

/* The other ARP traffic of a large network would keep the keeper awake. */
static bool admit_only_claims(int fd, const struct syn_forward *forward)
{
    struct sock_filter steps[] = {
        BPF_STMT(
            BPF_LD | BPF_W | BPF_ABS,
            (uint32_t)(sizeof(struct arphdr) + forward->iface.hardware_len)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, word_of(&forward->queue.ip, 0), 0, 1),
        BPF_STMT(BPF_RET, NEIGHBOUR_FRAME_MAX), BPF_STMT(BPF_RET, 0)};

    return forward->queue.ip.family != AF_INET ||
           attach(fd, steps, sizeof steps / sizeof steps[0]);
}

/* The SYNs' socket is bound to no interface, because the node's own clients use the loopback one. */
static int open_sockets(struct syn_forward *forward)
{
    const struct ip *ip = &forward->queue.ip;
    const struct sockaddr_ll all = {
        .sll_family = AF_PACKET,
        .sll_protocol = htons(ip->family == AF_INET ? ETH_P_IP : ETH_P_IPV6)};
    int fd, code = neighbour_open(&forward->iface, ip->family, &fd);

    if (code != 0)
        return code;
    forward->sockets[CLAIMS] = fd;
    if (!admit_only_claims(fd, forward))
        return errno;
    fd = forward->sockets[SYNS] =
        socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 || !admit_only_syns(fd, ip) ||
        bind(fd, (const struct sockaddr *)&all, sizeof all) != 0)
        return errno;
    tap_enlarge(fd);
    return 0;
}

struct syn_forward *syn_forward_begin(const struct held *held)
{
    struct syn_forward *forward = malloc(sizeof *forward);
    struct ip ip;
    int home, code;

    if (forward == NULL)
        return NULL;
    *forward = (struct syn_forward){.sockets = {-1, -1}};
    ip_parse(held->place.ip, &ip);
    syn_queue_init(&forward->queue, &ip);
    code = netns_visit(held->place.netns, &home);
    if (code == 0)
        code = iface_find(held->place.nic, 0, &forward->iface);
    if (code == 0 && (forward->iface.flags & (IFF_LOOPBACK | IFF_NOARP)) == 0)
        code = open_sockets(forward);
    netns_return(home);
    if (code == 0 && forward->sockets[SYNS] >= 0)
        return forward;
    syn_forward_end(forward);
    errno = code;
    return NULL;
}

void syn_forward_end(struct syn_forward *forward)
{
    if (forward == NULL)
        return;
    for (size_t i = 0; i < SYN_FORWARD_FDS; i++) {
        if (forward->sockets[i] >= 0)
            close(forward->sockets[i]);
    }
    syn_queue_free(&forward->queue);
    free(forward);
}

/* --- the packets --- */

struct received {
    union {
        struct sockaddr_ll from;
        uint8_t room[sizeof(struct sockaddr_ll) + IFACE_HARDWARE_MAX];
    };
    size_t len;
    uint8_t bytes[NEIGHBOUR_FRAME_MAX];
};

static bool receive(int fd, struct received *packet)
{
    socklen_t from_len = sizeof packet->room;
    const ssize_t len = recvfrom(fd, packet->bytes, sizeof packet->bytes, 0,
                                 (struct sockaddr *)&packet->from, &from_len);

    packet->len = len > 0 ? (size_t)len : 0;
    return len >= 0;
}

void syn_forward_read(struct syn_forward *forward, uint64_t now_ms)
{
    struct received packet = {.len = 0};

    for (size_t i = 0; forward != NULL && i < BATCH_MAX &&
                       receive(forward->sockets[SYNS], &packet);
         i++) {
        if (packet.from.sll_pkttype == PACKET_HOST &&
            (packet.from.sll_ifindex == forward->iface.index ||
             packet.from.sll_hatype == ARPHRD_LOOPBACK))
            syn_queue_add(&forward->queue, packet.bytes, packet.len, now_ms);
    }
}

void syn_forward_drop(struct syn_forward *forward, const struct peer *peer)
{
    if (forward != NULL)
        syn_queue_drop(&forward->queue, peer);
}

/* The next holder answers single hosts as soon as it has the address, and a switch may flood such an answer.
 * The clients have not heard it, so they would still send the rest of their handshakes here. */
static bool is_for_all(const struct received *packet)
{
    return packet->from.sll_pkttype == PACKET_BROADCAST ||
           packet->from.sll_pkttype == PACKET_MULTICAST;
}

static void read_claims(struct syn_forward *forward, uint64_t now_ms)
{
    const size_t len = forward->iface.hardware_len;
    struct received packet = {.len = 0};
    const uint8_t *sender =
        packet.room + offsetof(struct sockaddr_ll, sll_addr);

    for (size_t i = 0;
         i < BATCH_MAX && receive(forward->sockets[CLAIMS], &packet); i++) {
        if (!is_for_all(&packet) ||
            !neighbour_is_claim(&forward->queue.ip, packet.bytes, packet.len) ||
            memcmp(sender, forward->iface.hardware, len) == 0 ||
            (forward->claimed_ms != 0 &&
             memcmp(sender, forward->successor, len) == 0))
            continue;
        memcpy(forward->successor, sender, len);
        forward->claimed_ms = now_ms;
        forward->owed = true;
    }
}

static void send_all(struct syn_forward *forward, uint64_t now_ms)
{
    struct neighbour_frame frame = {.family = forward->queue.ip.family,
                                    .is_ip = true};

    memcpy(frame.to, forward->successor, sizeof frame.to);
    syn_forward_read(forward, now_ms);
    while ((frame.len = syn_queue_take(&forward->queue, now_ms, frame.bytes)) >
           0)
        neighbour_send(forward->sockets[SYNS], &forward->iface, &frame);
    forward->owed = false;
}

/* After a crash, the claim may precede the address' removal. But if the address stays, the other host is a
 * duplicate, and must not get the SYNs that are answered here. */
uint64_t syn_forward_work(struct syn_forward *forward, bool here,
                          struct pollfd fds[SYN_FORWARD_FDS])
{
    const uint64_t now_ms = ocf_now_ms();
    uint64_t due_ms = UINT64_MAX;

    if (here)
        forward->end_ms = 0;
    else if (forward->end_ms == 0)
        forward->end_ms = now_ms + LINGER_MS;
    if (here && !forward->owed && now_ms - forward->claimed_ms > CLAIM_MS)
        forward->claimed_ms = 0;
    if (fds[SYNS].revents != 0) {
        syn_forward_read(forward, now_ms);
        forward->read_ms = here ? now_ms + BATCH_MS : 0;
    }
    if (fds[CLAIMS].revents != 0)
        read_claims(forward, now_ms);
    if (forward->owed && now_ms < forward->claimed_ms + INTRODUCTION_MS)
        due_ms = forward->claimed_ms + INTRODUCTION_MS;
    else if (forward->owed || (!here && forward->claimed_ms != 0))
        send_all(forward, now_ms);
    if (here && forward->claimed_ms != 0)
        due_ms = MIN(due_ms, forward->claimed_ms + CLAIM_MS + 1);

    for (size_t i = 0; i < SYN_FORWARD_FDS; i++)
        fds[i] = (struct pollfd){.fd = forward->sockets[i], .events = POLLIN};
    if (now_ms < forward->read_ms) {
        fds[SYNS].fd = -1;
        due_ms = MIN(due_ms, forward->read_ms);
    }
    if (here)
        return due_ms;
    return now_ms < forward->end_ms ? MIN(due_ms, forward->end_ms) : 0;
}
