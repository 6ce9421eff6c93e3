#include "agents/vip/neighbour.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/ip6.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    HOPS = 255, /* less has passed a router, and is no neighbour's */
    ICMP_AT = sizeof(struct ip6_hdr),
    TARGET_AT = 8, /* of both messages, behind ICMP_AT */
    OPTION_AT = 24
};

static const struct ip all_nodes = {
    AF_INET6, {0xff, 0x02, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
static const struct ip nobody;

/* --- ARP --- */

static void put(struct neighbour_frame *frame, const void *bytes, size_t len)
{
    memcpy(frame->bytes + frame->len, bytes, len);
    frame->len += len;
}

/* `target`'s hardware address is not known, or ours. */
static void arp(struct neighbour_frame *frame, const struct iface *iface,
                uint16_t operation, const struct ip *sender,
                const struct ip *target)
{
    static const uint8_t unknown[IFACE_HARDWARE_MAX];
    struct arphdr header = {.ar_hrd = htons(iface->type),
                            .ar_pro = htons(ETH_P_IP),
                            .ar_hln = (uint8_t)iface->hardware_len,
                            .ar_pln = 4,
                            .ar_op = htons(operation)};

    *frame = (struct neighbour_frame){.family = AF_INET};
    memcpy(frame->to, iface->broadcast, sizeof frame->to);
    put(frame, &header, sizeof header);
    put(frame, iface->hardware, iface->hardware_len);
    put(frame, sender->bytes, 4);
    put(frame, operation == ARPOP_REPLY ? iface->hardware : unknown,
        iface->hardware_len);
    put(frame, target->bytes, 4);
}

static bool is_arp_claim(const struct ip *ip, const uint8_t *bytes, size_t len)
{
    struct arphdr header;

    if (len < sizeof header)
        return false;
    memcpy(&header, bytes, sizeof header);
    return header.ar_pro == htons(ETH_P_IP) && header.ar_pln == 4 &&
           len >= sizeof header + 2 * ((size_t)header.ar_hln + 4) &&
           memcmp(bytes + sizeof header + header.ar_hln, ip->bytes, 4) == 0;
}

/* --- neighbour discovery --- */

/* Source and destination are in it, and stand just before the message. */
static void put_checksum(struct neighbour_frame *frame)
{
    uint8_t *icmp = frame->bytes + ICMP_AT;
    size_t len = frame->len - ICMP_AT;

    ip_put_checksum(icmp, len, offsetof(struct icmp6_hdr, icmp6_cksum),
                    ip_sum(icmp - 2 * IP_BYTES, 2 * IP_BYTES) + IPPROTO_ICMPV6 +
                        (uint32_t)len);
}

/* Ethernet has an address for each multicast group. */
static void multicast_to(struct neighbour_frame *frame,
                         const struct iface *iface, const struct ip *group)
{
    memcpy(frame->to, iface->broadcast, sizeof frame->to);
    if (iface->hardware_len == ETH_ALEN) {
        frame->to[0] = frame->to[1] = 0x33;
        memcpy(frame->to + 2, group->bytes + 12, 4);
    }
}

/* `option`: the kind under which our hardware address is told; 0: it is not. */
static void discovery(struct neighbour_frame *frame, const struct iface *iface,
                      const struct icmp6_hdr *message, const struct ip *from,
                      const struct ip *to, const struct ip *target,
                      uint8_t option)
{
    struct ip6_hdr header = {.ip6_flow = htonl(6U << 28),
                             .ip6_nxt = IPPROTO_ICMPV6,
                             .ip6_hlim = HOPS};
    size_t option_len = (2 + iface->hardware_len + 7) / 8 * 8;

    *frame = (struct neighbour_frame){.family = AF_INET6};
    multicast_to(frame, iface, to);
    memcpy(&header.ip6_src, from->bytes, IP_BYTES);
    memcpy(&header.ip6_dst, to->bytes, IP_BYTES);
    header.ip6_plen =
        htons((uint16_t)(OPTION_AT + (option != 0 ? option_len : 0)));
    put(frame, &header, sizeof header);
    put(frame, message, sizeof *message);
    put(frame, target->bytes, IP_BYTES);
    if (option != 0) {
        uint8_t *at = frame->bytes + frame->len;
        at[0] = option;
        at[1] = (uint8_t)(option_len / 8);
        memcpy(at + 2, iface->hardware, iface->hardware_len);
        frame->len += option_len;
    }
    put_checksum(frame);
}

static bool is_advertisement(const struct ip *ip, const uint8_t *bytes,
                             size_t len)
{
    return len >= ICMP_AT + OPTION_AT && bytes[0] >> 4 == 6 &&
           bytes[6] == IPPROTO_ICMPV6 && bytes[7] == HOPS &&
           bytes[ICMP_AT] == ND_NEIGHBOR_ADVERT &&
           memcmp(bytes + ICMP_AT + TARGET_AT, ip->bytes, IP_BYTES) == 0;
}

/* --- both --- */

void neighbour_claim(struct neighbour_frame *frame, const struct iface *iface,
                     const struct ip *ip, bool router)
{
    struct icmp6_hdr message = {.icmp6_type = ND_NEIGHBOR_ADVERT};

    if (ip->family == AF_INET) {
        arp(frame, iface, ARPOP_REPLY, ip, ip);
        return;
    }
    message.icmp6_data32[0] =
        ND_NA_FLAG_OVERRIDE | (router ? ND_NA_FLAG_ROUTER : 0);
    discovery(frame, iface, &message, ip, &all_nodes, ip,
              ND_OPT_TARGET_LINKADDR);
}

void neighbour_question(struct neighbour_frame *frame,
                        const struct iface *iface, const struct ip *ip,
                        const struct ip *from)
{
    struct icmp6_hdr message = {.icmp6_type = ND_NEIGHBOR_SOLICIT};
    /* Each address has a group that its owner listens to: ff02::1:ffXX:XXXX. */
    struct ip group = {
        AF_INET6, {0xff, 0x02, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, 0, 0, 0}};

    if (ip->family == AF_INET) {
        arp(frame, iface, ARPOP_REQUEST, from != NULL ? from : &nobody, ip);
        return;
    }
    memcpy(group.bytes + 13, ip->bytes + 13, 3);
    discovery(frame, iface, &message, from != NULL ? from : &nobody, &group, ip,
              from != NULL ? ND_OPT_SOURCE_LINKADDR : 0);
}

bool neighbour_is_claim(const struct ip *ip, const uint8_t *bytes, size_t len)
{
    return ip->family == AF_INET ? is_arp_claim(ip, bytes, len)
                                 : is_advertisement(ip, bytes, len);
}

/* --- the socket --- */

/* The rest of a busy node's IPv6 traffic would fill the socket. */
static int only_advertisements(int fd)
{
    static struct sock_filter program[] = {
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 3),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, ICMP_AT),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, NEIGHBOUR_FRAME_MAX),
        BPF_STMT(BPF_RET | BPF_K, 0),
    };
    struct sock_fprog filter = {sizeof program / sizeof program[0], program};

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
}

static struct sockaddr_ll socket_address(const struct iface *iface, int family)
{
    return (struct sockaddr_ll){
        .sll_family = AF_PACKET,
        .sll_protocol = htons(family == AF_INET ? ETH_P_ARP : ETH_P_IPV6),
        .sll_ifindex = iface->index,
        .sll_halen = (uint8_t)iface->hardware_len};
}

int neighbour_open(const struct iface *iface, int family, int *fd)
{
    struct sockaddr_ll here = socket_address(iface, family);
    int code = 0;

    /* Hears nothing before it is bound, so nothing passes the filter. */
    *fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (*fd < 0)
        return errno;
    if ((family == AF_INET6 && only_advertisements(*fd) < 0) ||
        bind(*fd, (const struct sockaddr *)&here, sizeof here) < 0) {
        code = errno;
        close(*fd);
    }
    return code;
}

int neighbour_send(int fd, const struct iface *iface,
                   const struct neighbour_frame *frame)
{
    struct {
        struct sockaddr_ll address;
        uint8_t room[IFACE_HARDWARE_MAX];
    } to = {.address = socket_address(iface, frame->family)};

    if (frame->is_ip && frame->family == AF_INET)
        to.address.sll_protocol = htons(ETH_P_IP);
    memcpy((uint8_t *)&to + offsetof(struct sockaddr_ll, sll_addr), frame->to,
           iface->hardware_len);
    return sendto(fd, frame->bytes, frame->len, 0, (const struct sockaddr *)&to,
                  sizeof to) < 0
               ? errno
               : 0;
}
