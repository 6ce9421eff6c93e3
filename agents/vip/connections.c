#include "agents/vip/connections.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/param.h>

#include "agents/vip/address.h"
#include "agents/vip/netlink.h"
#include "lib/buf.h"

/* Who listens at the address is the administrator's. */
#define CONNECTED                                                              \
    (((1U << (TCP_CLOSING + 1)) - 1) & ~(1U << TCP_LISTEN | 1U << TCP_CLOSE))
/* In the other two states, the client has acknowledged the end. */
#define OPEN (CONNECTED & ~(1U << TCP_FIN_WAIT2 | 1U << TCP_TIME_WAIT))

/* Four retransmissions take at least three seconds. */
enum { SILENT_RETRANSMISSIONS = 4 };

struct search {
    uint32_t states;
    const struct ip *own, *other; /* the two ends; NULL: any */
    uint16_t port; /* not 0: of the other end, and only those of `uid` */
    uid_t uid;
    uint16_t own_port; /* not 0: of this end */
    bool silent;       /* only those that get no answer */
    bool abandoned;    /* none if the node has `own` */
    connections_choice *choose;
    void *data;
    struct buf found; /* of struct inet_diag_msg */
};

/* A program that listens for IPv6 gets IPv4 connections too, as ::ffff:a.b.c.d. */
static struct ip ip_of(const struct inet_diag_msg *socket,
                       const uint32_t words[4])
{
    bool mapped = socket->idiag_family == AF_INET6 && words[0] == 0 &&
                  words[1] == 0 && words[2] == htonl(0xffff);
    struct ip ip = {.family = mapped ? AF_INET : socket->idiag_family};

    memcpy(ip.bytes, mapped ? words + 3 : words, ip_len(&ip));
    return ip;
}

static struct peer client_of(const struct inet_diag_msg *socket)
{
    struct ip host = ip_of(socket, socket->id.idiag_dst);
    struct peer peer = {.port = ntohs(socket->id.idiag_dport),
                        .own_port = ntohs(socket->id.idiag_sport)};

    memcpy(peer.host, host.bytes, sizeof peer.host);
    return peer;
}

static int take_info(const struct nlattr *attr, void *info)
{
    if (mnl_attr_get_type(attr) == INET_DIAG_INFO)
        memcpy(info, mnl_attr_get_payload(attr),
               MIN(mnl_attr_get_payload_len(attr), sizeof(struct tcp_info)));
    return MNL_CB_OK;
}

/* A client may delay the acknowledgement of the last segment. */
static bool is_sending(const struct inet_diag_msg *socket,
                       const struct tcp_info *info)
{
    return socket->idiag_wqueue > 0 &&
           (info->tcpi_unacked != 1 || info->tcpi_retransmits > 0 ||
            socket->idiag_wqueue > info->tcpi_snd_mss);
}

/* A handshake has no tcp_info, and so counts as not quiet. */
static bool is_chosen(const struct search *search,
                      const struct nlmsghdr *message)
{
    const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);
    const struct peer peer = client_of(socket);
    struct tcp_info info = {0};

    mnl_attr_parse(message, sizeof *socket, take_info, &info);
    const struct connections_traffic traffic = {
        .quiet_ms = socket->idiag_rqueue > 0 ? 0
                                             : MIN(info.tcpi_last_data_recv,
                                                   info.tcpi_last_data_sent),
        .answered = info.tcpi_last_data_sent <= info.tcpi_last_data_recv,
        .sending = is_sending(socket, &info)};

    return search->choose(&peer, traffic, search->data);
}

static void take_socket(const struct nlmsghdr *message, void *data)
{
    const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);
    struct ip own = ip_of(socket, socket->id.idiag_src),
              other = ip_of(socket, socket->id.idiag_dst);
    struct search *search = data;

    if ((search->own == NULL || ip_equal(search->own, &own)) &&
        (search->other == NULL || ip_equal(search->other, &other)) &&
        (search->port == 0 || (search->port == ntohs(socket->id.idiag_dport) &&
                               search->uid == socket->idiag_uid)) &&
        (search->own_port == 0 ||
         search->own_port == ntohs(socket->id.idiag_sport)) &&
        (!search->silent || socket->idiag_retrans >= SILENT_RETRANSMISSIONS) &&
        (search->choose == NULL || is_chosen(search, message)))
        buf_bytes(&search->found, socket, sizeof *socket);
}

static struct inet_diag_req_v2 *begin(struct netlink *ask, uint16_t type,
                                      uint16_t flags, int family)
{
    struct inet_diag_req_v2 *body =
        netlink_begin(ask, type, flags, sizeof *body);

    body->sdiag_family = (uint8_t)family;
    body->sdiag_protocol = IPPROTO_TCP;
    return body;
}

static int find(struct mnl_socket *diag, struct search *search)
{
    struct netlink ask;
    struct inet_diag_req_v2 *body =
        begin(&ask, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, AF_INET);
    int code;

    body->idiag_states = search->states;
    if (search->choose != NULL)
        body->idiag_ext = 1U << (INET_DIAG_INFO - 1);
    code = netlink_ask_on(diag, &ask, take_socket, search);
    body->sdiag_family = AF_INET6;
    /* The kernel may have no IPv6. */
    if (code == 0)
        netlink_ask_on(diag, &ask, take_socket, search);
    return code;
}

/* The list has taken milliseconds, in which the client may have sent a request. */
static bool is_still_chosen(struct mnl_socket *diag,
                            const struct search *search,
                            const struct inet_diag_msg *socket)
{
    struct search again = *search;
    struct netlink ask;
    struct inet_diag_req_v2 *body =
        begin(&ask, SOCK_DIAG_BY_FAMILY, 0, socket->idiag_family);

    again.found = (struct buf){0};
    body->id = socket->id;
    body->idiag_ext = 1U << (INET_DIAG_INFO - 1);
    netlink_ask_on(diag, &ask, take_socket, &again);
    const bool chosen = again.found.len > 0;

    buf_free(&again.found);
    return chosen;
}

/* All are found first, so that a client that connects again at once is not hit twice. */
static int end_all(struct search *search, unsigned *ended)
{
    const struct inet_diag_msg *sockets;
    struct mnl_socket *diag;
    struct netlink ask;
    int code = netlink_open(NETLINK_SOCK_DIAG, 0, &diag);

    *ended = 0;
    if (code != 0)
        return code;
    code = find(diag, search);
    if (search->abandoned && !address_is_absent(search->own))
        buf_reset(&search->found);
    sockets = (const void *)search->found.data;
    for (size_t i = 0; i < search->found.len / sizeof *sockets; i++) {
        int result;

        if (search->choose != NULL &&
            !is_still_chosen(diag, search, &sockets[i]))
            continue;
        begin(&ask, SOCK_DESTROY, 0, sockets[i].idiag_family)->id =
            sockets[i].id;
        result = netlink_ask_on(diag, &ask, NULL, NULL);
        if (result == 0)
            ++*ended;
        else if (result != ENOENT) /* it has ended by itself */
            code = result;
    }
    buf_free(&search->found);
    mnl_socket_close(diag);
    return code;
}

int connections_end(const struct ip *ip, unsigned *ended)
{
    return end_all(&(struct search){.states = CONNECTED, .own = ip}, ended);
}

int connections_end_chosen(const struct ip *ip, connections_choice *choose,
                           void *data, unsigned *ended)
{
    struct search search = {.states =
                                1U << TCP_SYN_RECV | 1U << TCP_ESTABLISHED,
                            .own = ip,
                            .choose = choose,
                            .data = data};

    return end_all(&search, ended);
}

int connections_end_abandoned(const struct ip *ip, unsigned *ended)
{
    struct search search = {.states = CONNECTED, .own = ip, .abandoned = true};

    return end_all(&search, ended);
}

int connections_end_clients(const struct ip *ip, unsigned *ended)
{
    /* In the other states, the client knows of the end. */
    struct search open = {.states = 1U << TCP_ESTABLISHED |
                                    1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2,
                          .other = ip};
    struct search opening = {
        .states = 1U << TCP_SYN_SENT, .own = ip, .other = ip};
    unsigned more = 0;
    int code = end_all(&open, ended);

    if (code == 0)
        code = end_all(&opening, &more);
    *ended += more;
    return code;
}

int connections_abort(uid_t uid, const struct ip *host, uint16_t port, bool all)
{
    struct search search = {.states = all ? OPEN : 1U << TCP_SYN_SENT,
                            .other = host,
                            .port = port,
                            .uid = uid};
    unsigned ended;

    return end_all(&search, &ended);
}

static struct search silent_search(uid_t uid, const struct peer *peer)
{
    return (struct search){.states = 1U << TCP_ESTABLISHED,
                           .port = peer->port,
                           .uid = uid,
                           .own_port = peer->own_port,
                           .silent = true};
}

bool connections_is_silent(uid_t uid, const struct peer *peer)
{
    struct search search = silent_search(uid, peer);
    struct mnl_socket *diag;
    bool found;

    if (netlink_open(NETLINK_SOCK_DIAG, 0, &diag) != 0)
        return false;
    found = find(diag, &search) == 0 && search.found.len > 0;
    buf_free(&search.found);
    mnl_socket_close(diag);
    return found;
}

int connections_end_silent(uid_t uid, const struct peer *peer, unsigned *ended)
{
    struct search search = silent_search(uid, peer);

    return end_all(&search, ended);
}

int connections_list(struct mnl_socket *diag, const struct ip *ip,
                     void (*each)(const struct peer *peer, void *data),
                     void *data)
{
    struct search search = {.states = OPEN, .own = ip};
    int code = find(diag, &search);
    const struct inet_diag_msg *sockets = (const void *)search.found.data;

    for (size_t i = 0; i < search.found.len / sizeof *sockets; i++) {
        const struct peer peer = client_of(&sockets[i]);

        each(&peer, data);
    }
    buf_free(&search.found);
    return code;
}

void connections_list_opening(struct mnl_socket *diag, const struct ip *ip,
                              struct buf *peers)
{
    struct search search = {.states = 1U << TCP_SYN_SENT, .other = ip};

    find(diag, &search);
    const struct inet_diag_msg *sockets = (const void *)search.found.data;

    for (size_t i = 0; i < search.found.len / sizeof *sockets; i++) {
        struct ip host = ip_of(&sockets[i], sockets[i].id.idiag_src);
        struct peer peer = {.port = ntohs(sockets[i].id.idiag_sport),
                            .own_port = ntohs(sockets[i].id.idiag_dport)};

        memcpy(peer.host, host.bytes, sizeof peer.host);
        buf_bytes(peers, &peer, sizeof peer);
    }
    buf_free(&search.found);
}

static void take_state(const struct nlmsghdr *message, void *open)
{
    const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);

    *(bool *)open = (OPEN & 1U << socket->idiag_state) != 0;
}

bool connections_is_open(struct mnl_socket *diag, const struct ip *ip,
                         int iface, const struct peer *peer)
{
    struct netlink ask;
    struct inet_diag_sockid *id =
        &begin(&ask, SOCK_DIAG_BY_FAMILY, 0, ip->family)->id;
    bool open = true;

    id->idiag_sport = htons(peer->own_port);
    id->idiag_dport = htons(peer->port);
    memcpy(id->idiag_src, ip->bytes, ip_len(ip));
    memcpy(id->idiag_dst, peer->host, ip_len(ip));
    id->idiag_if = (uint32_t)iface;
    id->idiag_cookie[0] = id->idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    return netlink_ask_on(diag, &ask, take_state, &open) != ENOENT && open;
}

static int untrack(struct mnl_socket *socket, const struct ip *ip,
                   const struct peer *peer)
{
    bool four = ip->family == AF_INET;
    struct netlink ask;
    struct nfgenmsg *body =
        netlink_begin(&ask, NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE,
                      0, sizeof *body);
    struct nlattr *tuple = mnl_attr_nest_start(ask.header, CTA_TUPLE_ORIG);
    struct nlattr *part = mnl_attr_nest_start(ask.header, CTA_TUPLE_IP);

    body->nfgen_family = (uint8_t)ip->family;
    mnl_attr_put(ask.header, four ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, ip_len(ip),
                 peer->host);
    mnl_attr_put(ask.header, four ? CTA_IP_V4_DST : CTA_IP_V6_DST, ip_len(ip),
                 ip->bytes);
    mnl_attr_nest_end(ask.header, part);
    part = mnl_attr_nest_start(ask.header, CTA_TUPLE_PROTO);
    mnl_attr_put_u8(ask.header, CTA_PROTO_NUM, IPPROTO_TCP);
    mnl_attr_put_u16(ask.header, CTA_PROTO_SRC_PORT, htons(peer->port));
    mnl_attr_put_u16(ask.header, CTA_PROTO_DST_PORT, htons(peer->own_port));
    mnl_attr_nest_end(ask.header, part);
    mnl_attr_nest_end(ask.header, tuple);
    return netlink_ask_on(socket, &ask, NULL, NULL);
}

void connections_untrack(const struct ip *ip, const struct peer *peers,
                         size_t count)
{
    struct mnl_socket *socket;
    int code = netlink_open(NETLINK_NETFILTER, 0, &socket);

    if (code != 0)
        return;
    for (size_t i = 0; i < count && (code == 0 || code == ENOENT); i++)
        code = untrack(socket, ip, &peers[i]);
    mnl_socket_close(socket);
}
