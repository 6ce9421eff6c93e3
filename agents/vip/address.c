#include "agents/vip/address.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <linux/if_addrlabel.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "agents/vip/iface.h"
#include "agents/vip/netlink.h"

enum {
    LOOPBACK = 1, /* its index, in every network namespace */
    MARK = 'h',   /* the kernel's own are small numbers */
    PROTO = 11    /* IFA_PROTO, which headers before Linux 5.18 lack */
};
enum { LAST_METRIC = INT32_MAX, LOCAL_ROUTE_MS = 200 };

/* --- looking --- */

struct search {
    const struct ip *ip;
    int iface;
    struct address_list *list;
};

static void take_ip(struct ip *ip, const struct nlattr *attr)
{
    size_t len = mnl_attr_get_payload_len(attr);

    ip->family = len == 4 ? AF_INET : AF_INET6;
    if (len <= IP_BYTES)
        memcpy(ip->bytes, mnl_attr_get_payload(attr), len);
}

static int take_attribute(const struct nlattr *attr, void *data)
{
    struct address *address = data;

    switch (mnl_attr_get_type(attr)) {
    case IFA_ADDRESS:
        /* With IFA_LOCAL, this is the other end of a point-to-point link. */
        if (address->ip.family != 0)
            break;
        /* fall through */
    case IFA_LOCAL:
        take_ip(&address->ip, attr);
        break;
    case IFA_BROADCAST:
        take_ip(&address->broadcast, attr);
        break;
    case IFA_LABEL:
        snprintf(address->label, sizeof address->label, "%s",
                 mnl_attr_get_str(attr));
        break;
    case IFA_FLAGS:
        address->flags = mnl_attr_get_u32(attr);
        break;
    case PROTO:
        address->marked = mnl_attr_get_u8(attr) == MARK;
        break;
    }
    return MNL_CB_OK;
}

static void take_address(const struct nlmsghdr *message, void *data)
{
    const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
    const struct search *search = data;
    struct address_list *list = search->list;
    struct address address = {.iface = (int)body->ifa_index,
                              .prefix = body->ifa_prefixlen};

    mnl_attr_parse(message, sizeof *body, take_attribute, &address);
    if (ip_equal(&address.ip, search->ip) &&
        (search->iface != 0 ? address.iface == search->iface
                            : address.iface != LOOPBACK) &&
        list->count < ADDRESS_LISTED_MAX)
        list->found[list->count++] = address;
}

int address_list(const struct ip *ip, int iface, struct address_list *list)
{
    struct search search = {ip, iface, list};
    struct netlink ask;
    struct ifaddrmsg *body;
    int code;

    do {
        list->count = 0;
        body = netlink_begin(&ask, RTM_GETADDR, NLM_F_DUMP, sizeof *body);
        body->ifa_family = (uint8_t)ip->family;
        code = netlink_ask(&ask, NETLINK_ROUTE, take_address, &search);
    } while (code == EINTR);
    return code;
}

bool address_is_absent(const struct ip *ip)
{
    struct address_list list;

    return address_list(ip, 0, &list) == 0 && list.count == 0 &&
           address_list(ip, LOOPBACK, &list) == 0 && list.count == 0;
}

static void note_any(const struct nlmsghdr *message, void *data)
{
    const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
    int *iface = data;

    if ((int)body->ifa_index == *iface)
        *iface = 0;
}

bool address_any(int iface)
{
    struct netlink ask;
    struct ifaddrmsg *body =
        netlink_begin(&ask, RTM_GETADDR, NLM_F_DUMP, sizeof *body);

    body->ifa_family = AF_INET;
    return netlink_ask(&ask, NETLINK_ROUTE, note_any, &iface) != 0 ||
           iface == 0;
}

static void note_preceded(const struct nlmsghdr *message, void *data)
{
    const struct ifaddrmsg *body = mnl_nlmsg_get_payload(message);
    struct address *network = data, other = {.prefix = body->ifa_prefixlen};

    mnl_attr_parse(message, sizeof *body, take_attribute, &other);
    ip_host_bits(&other.ip, other.prefix, false);
    if ((int)body->ifa_index == network->iface && !other.marked &&
        other.prefix == network->prefix && ip_equal(&other.ip, &network->ip))
        network->iface = 0;
}

bool address_precedes_own(const struct address *address)
{
    struct address network = *address;
    struct netlink ask;
    struct ifaddrmsg *body =
        netlink_begin(&ask, RTM_GETADDR, NLM_F_DUMP, sizeof *body);

    if (!address->marked || (address->flags & IFA_F_SECONDARY) != 0)
        return false;
    body->ifa_family = AF_INET;
    ip_host_bits(&network.ip, network.prefix, false);
    netlink_ask(&ask, NETLINK_ROUTE, note_preceded, &network);
    return network.iface == 0;
}

/* --- changing --- */

static struct ifaddrmsg *begin_change(struct netlink *ask, uint16_t type,
                                      uint16_t flags,
                                      const struct address *address)
{
    struct ifaddrmsg *body = netlink_begin(ask, type, flags, sizeof *body);

    body->ifa_family = (uint8_t)address->ip.family;
    body->ifa_prefixlen = (uint8_t)address->prefix;
    body->ifa_index = (uint32_t)address->iface;
    mnl_attr_put(ask->header, IFA_LOCAL, ip_len(&address->ip),
                 address->ip.bytes);
    return body;
}

static void note_state(const struct nlmsghdr *message, void *state)
{
    const struct ndmsg *body = mnl_nlmsg_get_payload(message);

    *(uint16_t *)state = body->ndm_state;
}

/* Returns the entry's state for RTM_GETNEIGH, and otherwise NUD_NONE. */
static uint16_t ask_neighbour(uint16_t type, const struct address *address)
{
    uint16_t state = NUD_NONE;
    static const uint8_t nobody[32]; /* enough for any hardware */
    struct netlink ask;
    struct ndmsg *body = netlink_begin(&ask, type, 0, sizeof *body);

    body->ndm_family = (uint8_t)address->ip.family;
    body->ndm_ifindex = address->iface;
    mnl_attr_put(ask.header, NDA_DST, ip_len(&address->ip), address->ip.bytes);
    if (type == RTM_NEWNEIGH) {
        body->ndm_state = NUD_STALE;
        mnl_attr_put(ask.header, NDA_LLADDR, sizeof nobody, nobody);
    }
    netlink_ask(&ask, NETLINK_ROUTE, note_state, &state);
    return state;
}

/* No announcement updates the entry while the address is here, so it would later lead this node's clients
 * to a holder before the last.
 *
 * TCP does not repeat a packet that waits for a neighbour, and fails if that entry expires or is
 * deleted. A resolved entry lets it go, and the repetition stays on this node. */
static void forget_earlier_holder(const struct address *address)
{
    const uint16_t state = ask_neighbour(RTM_GETNEIGH, address);

    if (state == NUD_INCOMPLETE)
        ask_neighbour(RTM_NEWNEIGH, address);
    if (state != NUD_NONE && (state & (NUD_PERMANENT | NUD_NOARP)) == 0)
        ask_neighbour(RTM_DELNEIGH, address);
}

static void note_local(const struct nlmsghdr *message, void *local)
{
    const struct rtmsg *body = mnl_nlmsg_get_payload(message);

    *(bool *)local = body->rtm_type == RTN_LOCAL;
}

/* About a route for this IPv6 address alone. True: RTM_GETROUTE has found that it leads to this node. */
static bool ask_route(uint16_t type, uint16_t flags,
                      const struct address *address)
{
    struct netlink ask;
    struct rtmsg *body = netlink_begin(&ask, type, flags, sizeof *body);
    bool local = false;

    body->rtm_family = AF_INET6;
    body->rtm_dst_len = 128;
    mnl_attr_put(ask.header, RTA_DST, IP_BYTES, address->ip.bytes);
    if (type != RTM_GETROUTE) {
        body->rtm_table = RT_TABLE_MAIN;
        body->rtm_type = RTN_UNICAST;
        mnl_attr_put_u32(ask.header, RTA_OIF, (uint32_t)address->iface);
        mnl_attr_put_u32(ask.header, RTA_PRIORITY, LAST_METRIC);
    }
    netlink_ask(&ask, NETLINK_ROUTE, note_local, &local);
    return local;
}

/* This node's clients of an IPv6 address keep their route to the earlier holder, because the kernel adds the
 * local route to another table, and only a moment later. A change of the main table makes them look again. */
static void reroute_local_clients(const struct address *address)
{
    for (int ms = 0;
         ms < LOCAL_ROUTE_MS && !ask_route(RTM_GETROUTE, 0, address); ms++)
        poll(NULL, 0, 1);
    ask_route(RTM_NEWROUTE, NLM_F_CREATE, address);
    ask_route(RTM_DELROUTE, 0, address);
}

int address_add(const struct address *address)
{
    struct ifa_cacheinfo life = {.ifa_prefered = address->preferred_s,
                                 .ifa_valid = ADDRESS_FOR_EVER};
    struct netlink ask;
    struct ifaddrmsg *body =
        begin_change(&ask, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, address);

    /* So that this one stays when another one of its network is removed. */
    if (address->ip.family == AF_INET)
        iface_keep_secondaries(address->iface);
    mnl_attr_put(ask.header, IFA_ADDRESS, ip_len(&address->ip),
                 address->ip.bytes);
    mnl_attr_put_u32(ask.header, IFA_FLAGS, address->flags);
    mnl_attr_put_u8(ask.header, PROTO, MARK);
    if (ip_is_loopback(&address->ip))
        body->ifa_scope = RT_SCOPE_HOST;
    if (address->label[0] != '\0')
        mnl_attr_put_strz(ask.header, IFA_LABEL, address->label);
    if (address->broadcast.family != 0)
        mnl_attr_put(ask.header, IFA_BROADCAST, ip_len(&address->broadcast),
                     address->broadcast.bytes);
    if (address->ip.family == AF_INET6)
        mnl_attr_put(ask.header, IFA_CACHEINFO, sizeof life, &life);
    const int code = netlink_ask(&ask, NETLINK_ROUTE, NULL, NULL);

    if (code == 0 && address->ip.family == AF_INET6)
        reroute_local_clients(address);
    if (code == 0)
        forget_earlier_holder(address);
    return code;
}

int address_remove(const struct address *address)
{
    struct netlink ask;
    int code;

    /* Else the kernel deletes with the first IPv4 address of a network those that
     * were added after it, whoever's they are. */
    if (address->ip.family == AF_INET)
        iface_keep_secondaries(address->iface);
    begin_change(&ask, RTM_DELADDR, 0, address);
    code = netlink_ask(&ask, NETLINK_ROUTE, NULL, NULL);
    return code == EADDRNOTAVAIL || code == ENODEV ? 0 : code;
}

static int change_policy(uint16_t type, uint16_t flags, const struct ip *ip,
                         uint32_t label)
{
    struct netlink ask;
    struct ifaddrlblmsg *body = netlink_begin(&ask, type, flags, sizeof *body);

    body->ifal_family = AF_INET6;
    body->ifal_prefixlen = 128;
    mnl_attr_put(ask.header, IFAL_ADDRESS, ip_len(ip), ip->bytes);
    mnl_attr_put_u32(ask.header, IFAL_LABEL, label);
    return netlink_ask(&ask, NETLINK_ROUTE, NULL, NULL);
}

int address_set_policy(const struct ip *ip, uint32_t label)
{
    int code =
        change_policy(RTM_NEWADDRLABEL, NLM_F_CREATE | NLM_F_EXCL, ip, label);

    return code == EEXIST ? 0 : code;
}

int address_drop_policy(const struct ip *ip, uint32_t label)
{
    int code = change_policy(RTM_DELADDRLABEL, 0, ip, label);

    return code == ESRCH ? 0 : code;
}

/* --- the network it belongs to --- */

struct route {
    struct network network;
    struct ip to;
    uint32_t table;
    bool gateway;
    struct ip via; /* that gateway, if there is only one */
};

struct route_search {
    const struct ip *ip;
    int iface;
    unsigned prefix;
    struct route best; /* prefix 0: none */
};

static int take_part(const struct nlattr *attr, void *data)
{
    struct route *route = data;

    switch (mnl_attr_get_type(attr)) {
    case RTA_DST:
        take_ip(&route->to, attr);
        break;
    case RTA_OIF:
        route->network.iface = (int)mnl_attr_get_u32(attr);
        break;
    case RTA_PREFSRC:
        take_ip(&route->network.source, attr);
        break;
    case RTA_TABLE:
        route->table = mnl_attr_get_u32(attr);
        break;
    case RTA_GATEWAY:
        take_ip(&route->via, attr);
        route->gateway = true;
        break;
    case RTA_VIA:
    case RTA_MULTIPATH:
        route->gateway = true;
        break;
    }
    return MNL_CB_OK;
}

/* The higher, the better; the least is 1. */
static unsigned rank(const struct route_search *search,
                     const struct route *route)
{
    unsigned prefix = route->network.prefix;
    bool fits = search->prefix == 0 || prefix <= search->prefix;
    bool one_host = prefix == ip_len(search->ip) * 8;

    return prefix == 0
               ? 0
               : prefix | (one_host ? 0U : 1U << 8) | (fits ? 1U << 9 : 0U) |
                     (route->table == RT_TABLE_MAIN ? 1U << 10 : 0U);
}

static void take_route(const struct nlmsghdr *message, void *data)
{
    const struct rtmsg *body = mnl_nlmsg_get_payload(message);
    struct route_search *search = data;
    struct ip network = *search->ip;
    struct route route = {.network.prefix = body->rtm_dst_len,
                          .table = body->rtm_table};

    mnl_attr_parse(message, sizeof *body, take_part, &route);
    ip_host_bits(&network, route.network.prefix, false);
    if (body->rtm_type == RTN_UNICAST && !route.gateway &&
        ip_equal(&network, &route.to) &&
        (search->iface != 0 ? route.network.iface == search->iface
                            : route.network.iface != LOOPBACK) &&
        rank(search, &route) >= rank(search, &search->best))
        search->best = route;
}

int address_network(const struct ip *ip, int iface, unsigned prefix,
                    struct network *network)
{
    struct route_search search = {.ip = ip, .iface = iface, .prefix = prefix};
    struct netlink ask;
    struct rtmsg *body;
    int code;

    /* Not the kernel's own choice: where the loopback interface has the address, as
     * behind a load balancer, that is the route to it. */
    do {
        search.best = (struct route){0};
        body = netlink_begin(&ask, RTM_GETROUTE, NLM_F_DUMP, sizeof *body);
        body->rtm_family = (uint8_t)ip->family;
        code = netlink_ask(&ask, NETLINK_ROUTE, take_route, &search);
    } while (code == EINTR);
    *network = search.best.network;
    return code == 0 && network->prefix == 0 ? ENETUNREACH : code;
}

struct gateway_search {
    int iface;
    struct buf *found;
};

static void take_gateway(const struct nlmsghdr *message, void *data)
{
    const struct gateway_search *search = data;
    const struct ip *known = (const void *)search->found->data;
    struct route route = {0};

    mnl_attr_parse(message, sizeof(struct rtmsg), take_part, &route);
    if (route.via.family == 0 || route.network.iface != search->iface)
        return;
    for (size_t i = 0; i < search->found->len / sizeof *known; i++) {
        if (ip_equal(&known[i], &route.via))
            return;
    }
    buf_bytes(search->found, &route.via, sizeof route.via);
}

void address_gateways(int family, int iface, struct buf *gateways)
{
    struct gateway_search search = {.iface = iface, .found = gateways};
    struct netlink ask;
    struct rtmsg *body =
        netlink_begin(&ask, RTM_GETROUTE, NLM_F_DUMP, sizeof *body);

    body->rtm_family = (uint8_t)family;
    netlink_ask(&ask, NETLINK_ROUTE, take_gateway, &search);
}
