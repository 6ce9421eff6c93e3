#include "agents/vip/tap.h"

#include <errno.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    QUEUE_BYTES = 8 << 20,
    HEADERS_BYTES = 80,
    FLAGS_AT = 13,
    WINDOW = 1024
};

union endpoint {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static void *host_of(union endpoint *end)
{
    return end->any.sa_family == AF_INET ? (void *)&end->v4.sin_addr
                                         : &end->v6.sin6_addr;
}

static union endpoint endpoint(const struct tap *tap, const uint8_t *host)
{
    union endpoint end = {.v6 = {.sin6_family = (sa_family_t)tap->ip.family,
                                 .sin6_scope_id = (uint32_t)tap->iface}};

    memcpy(host_of(&end), host, ip_len(&tap->ip));
    return end;
}

static void enlarge(int fd, int forced, int limited)
{
    int bytes = QUEUE_BYTES;

    if (setsockopt(fd, SOL_SOCKET, forced, &bytes, sizeof bytes) != 0)
        setsockopt(fd, SOL_SOCKET, limited, &bytes, sizeof bytes);
}

void tap_enlarge(int fd)
{
    enlarge(fd, SO_RCVBUFFORCE, SO_RCVBUF);
    enlarge(fd, SO_SNDBUFFORCE, SO_SNDBUF);
}

int tap_open(struct tap *tap, const struct ip *ip, int iface)
{
    /* Only an IPv4 socket sees the IP header. */
    struct sock_filter steps[] = {
        BPF_STMT(ip->family == AF_INET ? BPF_LDX | BPF_B | BPF_MSH
                                       : BPF_LDX | BPF_IMM,
                 0),
        BPF_STMT(BPF_LD | BPF_B | BPF_IND, FLAGS_AT),
        BPF_JUMP(BPF_JMP | BPF_JSET, TH_SYN | TH_FIN | TH_RST, 0, 1),
        BPF_STMT(BPF_RET, HEADERS_BYTES), BPF_STMT(BPF_RET, 0)};
    struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};
    int fd = socket(ip->family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
                    IPPROTO_TCP);
    union endpoint self;

    *tap = (struct tap){.fd = -1, .ip = *ip, .iface = iface};
    if (fd < 0)
        return errno;
    self = endpoint(tap, ip->bytes);
    if (bind(fd, &self.any, sizeof self) != 0 ||
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) !=
            0) {
        int code = errno;

        close(fd);
        return code;
    }
    tap_enlarge(fd);
    tap->fd = fd;
    return 0;
}

enum tap_segment tap_read(const struct tap *tap, struct peer *peer)
{
    uint8_t bytes[HEADERS_BYTES] = {0};
    union endpoint from = {.v6 = {0}};
    socklen_t from_len = sizeof from;
    ssize_t len =
        recvfrom(tap->fd, bytes, sizeof bytes, 0, &from.any, &from_len);
    size_t at = tap->ip.family == AF_INET ? (size_t)(bytes[0] & 15) * 4 : 0;
    struct tcphdr tcp;

    if (len < 0)
        return TAP_NONE;
    if ((size_t)len < at + sizeof tcp)
        return TAP_OTHER;
    memcpy(&tcp, bytes + at, sizeof tcp);
    *peer = (struct peer){.port = ntohs(tcp.th_sport),
                          .own_port = ntohs(tcp.th_dport)};
    memcpy(peer->host, host_of(&from), ip_len(&tap->ip));
    if ((tcp.th_flags & (TH_FIN | TH_RST)) != 0)
        return TAP_CLOSING;
    return (tcp.th_flags & TH_SYN) != 0 ? TAP_OPENING : TAP_OTHER;
}

/* Connection tracking may pass numbers that are too old, but none that are too new. Of two
 * numbers that are 2^31 apart, one is too old. */
static void send_segment(const struct tap *tap, const struct peer *peer,
                         uint8_t flags, unsigned attempt)
{
    struct tcphdr tcp = {.th_sport = htons(peer->own_port),
                         .th_dport = htons(peer->port),
                         .th_seq = htonl(attempt % 2 << 31),
                         .th_ack = htonl(attempt / 2 % 2 << 31),
                         .th_off = sizeof tcp / 4,
                         .th_flags = flags,
                         .th_win = htons(WINDOW)};
    uint8_t bytes[sizeof tcp + 1] = {0};
    uint32_t len = flags == TH_ACK ? sizeof bytes : sizeof tcp;
    union endpoint to = endpoint(tap, peer->host);

    memcpy(bytes, &tcp, sizeof tcp);
    ip_put_checksum(bytes, len, offsetof(struct tcphdr, th_sum),
                    ip_sum(tap->ip.bytes, ip_len(&tap->ip)) +
                        ip_sum(peer->host, ip_len(&tap->ip)) + IPPROTO_TCP +
                        len);
    sendto(tap->fd, bytes, len, 0, &to.any, sizeof to);
}

void tap_wake(const struct tap *tap, const struct peer *peers, size_t count,
              unsigned attempt)
{
    for (size_t i = 0; i < count; i++)
        send_segment(tap, &peers[i], TH_ACK, attempt);
    for (size_t i = 0; i < count; i++)
        send_segment(tap, &peers[i], TH_SYN | TH_ACK, attempt);
}
