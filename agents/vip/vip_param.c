#include "agents/vip/vip_param.h"

#include <ctype.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "agents/common/names.h"
#include "agents/vip/address.h"
#include "agents/vip/announce.h"

static bool is_ip(const char *text)
{
    struct ip ip;

    return ip_parse_host(text, &ip);
}

static bool is_ip_list(const char *text)
{
    struct ip ips[ANNOUNCE_TARGETS_MAX];
    size_t count;

    return ip_parse_list(text, ips, ANNOUNCE_TARGETS_MAX, &count) && count > 0;
}

static bool is_broadcast(const char *text)
{
    struct ip ip;

    return strcmp(text, "+") == 0 || strcmp(text, "-") == 0 ||
           (ip_parse(text, &ip) && ip.family == AF_INET);
}

/* What the kernel takes, without what would be a path, or a label behind it. */
static bool is_word(const char *text, size_t limit)
{
    size_t len = strlen(text);

    for (size_t i = 0; i < len; i++) {
        if (!isgraph((unsigned char)text[i]) || strchr("/:", text[i]) != NULL)
            return false;
    }
    return len > 0 && len < limit && strcmp(text, ".") != 0 &&
           strcmp(text, "..") != 0;
}

static bool is_label(const char *text)
{
    size_t len = strlen(text);

    for (size_t i = 0; i < len; i++) {
        if (!isgraph((unsigned char)text[i]))
            return false;
    }
    return len < IF_NAMESIZE;
}

/* A name, and perhaps ':' and a label. */
static bool is_nic(const char *text)
{
    char name[IF_NAMESIZE];
    size_t len = strcspn(text, ":");

    snprintf(name, sizeof name, "%.*s", (int)len, text);
    return len < sizeof name && is_word(name, sizeof name) &&
           (text[len] == '\0' || is_label(text + len + 1));
}

static bool is_netmask(const char *text)
{
    unsigned prefix;
    bool dotted;

    return ip_parse_prefix(text, &prefix, &dotted);
}

static bool is_namespace(const char *text)
{
    return is_word(text, 64);
}

static bool is_lifetime(const char *text)
{
    size_t len = strspn(text, "0123456789");

    return strcmp(text, "forever") == 0 ||
           (len > 0 && len < 11 && text[len] == '\0' &&
            strtoull(text, NULL, 10) <= ADDRESS_FOR_EVER);
}

static const char *const arp_modes[] = {"both", "request", "reply", NULL};
static const char *const arp_senders[] = {"send_arp", "iputils_arping",
                                          "libnet_arping", "ipoibarping", NULL};

#define NETMASK_ALLOWED                                                        \
    "1 to 32 (IPv6: 128), or a netmask such as 255.255.255.0"
#define NO_EFFECT                                                              \
    "Accepted so that you can use a configuration of IPaddr2 without "         \
    "changes. "

const struct ocf_param vip_params[VIP_PARAMS] = {
    [VIP_IP] = {.name = "ip",
                .type = OCF_TYPE_STRING,
                .flags = OCF_REQUIRED | OCF_UNIQUE,
                .accepts = is_ip,
                .allowed =
                    "an IPv4 or IPv6 address, such as 10.0.0.5 or fd00::5",
                .shortdesc = "The address",
                .longdesc = "The IPv4 or IPv6 address, in any notation."},
    [VIP_NIC] =
        {.name = "nic",
         .type = OCF_TYPE_STRING,
         .accepts = is_nic,
         .allowed = "the name of an interface, such as eth0 or eth0:label",
         .shortdesc = "Network interface",
         .longdesc =
             "The interface that gets the address. Default: the interface "
             "whose network contains the address, according to the node's "
             "routes. Set nic for a link-local address and for the loopback "
             "interface. With eth0:web, web is the label and iflabel has no "
             "effect. If you set both nic and cidr_netmask, start switches on "
             "an interface that is down and has no address of its own."},
    [VIP_CIDR_NETMASK] = {.name = "cidr_netmask",
                          .type = OCF_TYPE_STRING,
                          .accepts = is_netmask,
                          .allowed = NETMASK_ALLOWED,
                          .shortdesc = "Length of the network prefix",
                          .longdesc =
                              "For example 24; for IPv4 also 255.255.255.0. "
                              "Default: the prefix length of the interface's "
                              "network, according to the node's routes."},
    [VIP_NETMASK] = {.name = "netmask",
                     .type = OCF_TYPE_STRING,
                     .accepts = is_netmask,
                     .allowed = NETMASK_ALLOWED,
                     .shortdesc = "Old name of cidr_netmask",
                     .longdesc = "Used when cidr_netmask is not set."},
    [VIP_BROADCAST] =
        {.name = "broadcast",
         .type = OCF_TYPE_STRING,
         .accepts = is_broadcast,
         .allowed = "an IPv4 address, + or -",
         .shortdesc = "Broadcast address",
         .longdesc =
             "IPv4 only. +: the last address of the network. -: the first "
             "address. Default: the broadcast address of the node's own "
             "address in this network; none if the node has no address there."},
    [VIP_IFLABEL] =
        {.name = "iflabel",
         .type = OCF_TYPE_STRING,
         .accepts = is_label,
         .allowed =
             "up to 15 characters, including the interface's name and ':'",
         .shortdesc = "Label of the address",
         .longdesc =
             "With iflabel=web, tools list the address under eth0:web. IPv6 "
             "addresses have no labels, so iflabel has no effect there."},
    [VIP_ARP_COUNT] =
        {.name = "arp_count",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .fallback = "1",
         .min = 1,
         .max = 100,
         .shortdesc = "Announcements at start",
         .longdesc =
             "How often start announces to the neighbours that this node has "
             "the address now. start ends after the last announcement, so more "
             "than one delays everything that waits for the address. A monitor "
             "with OCF_CHECK_LEVEL=10 repeats the announcement, for the first "
             "time just after start."},
    [VIP_ARP_INTERVAL] =
        {.name = "arp_interval",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .fallback = "200",
         .min = 1,
         .max = 10000,
         .shortdesc = "Milliseconds between announcements",
         .longdesc = "Used when one action makes several announcements."},
    [VIP_ARP_COUNT_REFRESH] =
        {.name = "arp_count_refresh",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .min = 0,
         .max = 100,
         .shortdesc = "Announcements at each monitor",
         .longdesc =
             "Repeated announcements help neighbours that missed one, or that "
             "heard another node while the network was split. Default: one at "
             "each monitor with OCF_CHECK_LEVEL=10. If you set a number, every "
             "monitor makes that many announcements and takes 10 ms or more."},
    [VIP_ARP_MODE] = {.name = "arp_mode",
                      .type = OCF_TYPE_SELECT,
                      .flags = OCF_RELOADABLE,
                      .fallback = "both",
                      .choices = arp_modes,
                      .shortdesc = "Announce by ARP request, reply or both",
                      .longdesc = "IPv4 only. Some switches and routers react "
                                  "only to requests, others only to replies."},
    [VIP_ARP_TARGETS] =
        {.name = "arp_targets",
         .type = OCF_TYPE_STRING,
         .flags = OCF_RELOADABLE,
         .accepts = is_ip_list,
         .allowed = "up to 16 addresses, separated by spaces or commas",
         .shortdesc = "Neighbours that get their own announcement",
         .longdesc =
             "Addresses of routers or firewalls that ignore announcements to "
             "everybody. With each announcement, the agent also sends them a "
             "question from the virtual address. To answer it, they must learn "
             "which node has that address. After a move, the node's routers "
             "and the recent clients in its network are asked anyway."},
    [VIP_RUN_ARPING] =
        {.name = "run_arping",
         .type = OCF_TYPE_BOOLEAN,
         .flags = OCF_RELOADABLE,
         .fallback = "true",
         .shortdesc = "Look for another host with the IPv4 address",
         .longdesc = "start looks for 0.1 s. While another host has the "
                     "address, start waits, but at most for half of its "
                     "timeout. A monitor with OCF_CHECK_LEVEL=10 looks too."},
    [VIP_NODAD] = {.name = "nodad",
                   .type = OCF_TYPE_BOOLEAN,
                   .flags = OCF_RELOADABLE,
                   .fallback = "false",
                   .shortdesc = "Do not look for another host with the IPv6 "
                                "address",
                   .longdesc = "false: start and monitor look for another "
                               "host, as run_arping does for IPv4."},
    [VIP_NOPREFIXROUTE] = {.name = "noprefixroute",
                           .type = OCF_TYPE_BOOLEAN,
                           .fallback = "false",
                           .shortdesc =
                               "No route to the network for this address",
                           .longdesc = "true: the kernel adds the address "
                                       "without a route to its network."},
    [VIP_PREFERRED_LFT] = {.name = "preferred_lft",
                           .type = OCF_TYPE_STRING,
                           .fallback = "forever",
                           .accepts = is_lifetime,
                           .allowed = "forever, or seconds",
                           .shortdesc =
                               "How long the node may connect from the address",
                           .longdesc =
                               "IPv6 only. 0: the node never uses the address "
                               "as the source of a connection."},
    [VIP_NETWORK_NAMESPACE] = {.name = "network_namespace",
                               .type = OCF_TYPE_STRING,
                               .accepts = is_namespace,
                               .allowed = "a name that `ip netns` lists",
                               .shortdesc = "Network namespace",
                               .longdesc =
                                   "The namespace that has the interface."},
    [VIP_CHECK_LINK_STATUS] =
        {.name = "check_link_status",
         .type = OCF_TYPE_BOOLEAN,
         .flags = OCF_RELOADABLE,
         .fallback = "true",
         .shortdesc = "Fail when the interface has no link",
         .longdesc = "monitor and start fail when the interface is down or has "
                     "no cable, and the address moves to another node. Set the "
                     "meta attribute failure-timeout so that this node can get "
                     "the address again later. An address with follows does "
                     "not fail: its database watches the link."},
    [VIP_KILL_CONNECTIONS] =
        {.name = "kill_connections",
         .type = OCF_TYPE_BOOLEAN,
         .flags = OCF_RELOADABLE,
         .fallback = "false",
         .shortdesc = "Close the TCP connections of the address at stop",
         .longdesc = "The server's ends are closed too, and clients notice it "
                     "even if the address does not start again. Without this, "
                     "the next node that has the address resets the clients. "
                     "This needs a kernel with CONFIG_INET_DIAG_DESTROY. With "
                     "another kernel, stop writes a warning to the log."},
    [VIP_FOLLOWS] =
        {.name = "follows",
         .type = OCF_TYPE_STRING,
         .accepts = names_is_database,
         .allowed = NAMES_DATABASE_ALLOWED,
         .shortdesc = "Database whose primary has the address",
         .longdesc =
             "Create the address as a clone, without constraints. It is then "
             "configured only on the node of the database's primary, and moves "
             "with it without waiting for Pacemaker. With failover=fast, the "
             "primary's lease covers it too."},
    [VIP_UNIQUE_CLONE_ADDRESS] =
        {.name = "unique_clone_address",
         .type = OCF_TYPE_BOOLEAN,
         .fallback = "false",
         .shortdesc = "Give each instance of a clone its own address",
         .longdesc = "IPv4 only, and only for a clone with "
                     "globally-unique=true. The agent adds the number of the "
                     "instance, which starts at 0, to the address."},
    [VIP_LVS_SUPPORT] = {.name = "lvs_support",
                         .type = OCF_TYPE_BOOLEAN,
                         .fallback = "false",
                         .shortdesc =
                             "Leave the address on the loopback interface",
                         .longdesc = NO_EFFECT
                         "The loopback interface always keeps its address, "
                         "because LVS with direct routing needs it there."},
    [VIP_LVS_IPV6_ADDRLABEL] =
        {.name = "lvs_ipv6_addrlabel",
         .type = OCF_TYPE_BOOLEAN,
         .fallback = "false",
         .shortdesc = "Do not connect from the IPv6 address",
         .longdesc = "The address gets its own label (`ip addrlabel`), so that "
                     "the node uses another address as the source of a "
                     "connection. preferred_lft=0 has nearly the same effect."},
    [VIP_LVS_IPV6_ADDRLABEL_VALUE] =
        {.name = "lvs_ipv6_addrlabel_value",
         .type = OCF_TYPE_INTEGER,
         .fallback = "99",
         .min = 0,
         .max = UINT32_MAX - 1,
         .shortdesc = "Label for lvs_ipv6_addrlabel",
         .longdesc = "A number that `ip addrlabel list` does not show yet."},
    [VIP_ARP_BG] = {.name = "arp_bg",
                    .type = OCF_TYPE_STRING,
                    .flags = OCF_RELOADABLE,
                    .shortdesc = "Has no effect",
                    .longdesc = NO_EFFECT "See arp_count."},
    [VIP_ARP_SENDER] = {.name = "arp_sender",
                        .type = OCF_TYPE_SELECT,
                        .flags = OCF_RELOADABLE,
                        .choices = arp_senders,
                        .shortdesc = "Has no effect",
                        .longdesc = NO_EFFECT
                        "The agent announces the address itself."},
    [VIP_SEND_ARP_OPTS] = {.name = "send_arp_opts",
                           .type = OCF_TYPE_STRING,
                           .flags = OCF_RELOADABLE,
                           .shortdesc = "Has no effect",
                           .longdesc = NO_EFFECT "See arp_mode."},
    [VIP_FLUSH_ROUTES] = {.name = "flush_routes",
                          .type = OCF_TYPE_BOOLEAN,
                          .flags = OCF_RELOADABLE,
                          .fallback = "false",
                          .shortdesc = "Has no effect",
                          .longdesc = NO_EFFECT
                          "When an address is removed, Linux itself drops the "
                          "routes that it has cached for it."},
    [VIP_MAC] = {.name = "mac",
                 .type = OCF_TYPE_STRING,
                 .shortdesc = "Has no effect",
                 .longdesc = NO_EFFECT "Only an address that several nodes "
                                       "share (Cluster IP) would need it."},
    [VIP_CLUSTERIP_HASH] = {.name = "clusterip_hash",
                            .type = OCF_TYPE_STRING,
                            .shortdesc = "Has no effect",
                            .longdesc = NO_EFFECT "See mac."},
};

/* --- what they mean --- */

static bool is_unique_clone(void)
{
    const char *text = getenv("OCF_RESKEY_CRM_meta_globally_unique");

    return text != NULL && strcasecmp(text, "true") == 0;
}

/* What is added to the address' last number. */
static int64_t clone_number(const struct ocf *ocf)
{
    return ocf_number(ocf, VIP_UNIQUE_CLONE_ADDRESS) != 0 ? ocf_meta("clone", 0)
                                                          : 0;
}

bool vip_ip(const struct ocf *ocf, struct ip *ip)
{
    if (!ocf_good(ocf, VIP_IP) || !ip_parse_host(ocf_text(ocf, VIP_IP), ip))
        return false;
    if (ip->family == AF_INET)
        ip->bytes[3] = (uint8_t)(ip->bytes[3] + clone_number(ocf));
    return true;
}

void vip_nic(const struct ocf *ocf, char nic[IF_NAMESIZE])
{
    const char *text = ocf_good(ocf, VIP_NIC) ? ocf_text(ocf, VIP_NIC) : "";
    struct ip ip;

    snprintf(nic, IF_NAMESIZE, "%.*s", (int)strcspn(text, ":"), text);
    if (*text == '\0' && vip_ip(ocf, &ip) && ip_is_loopback(&ip))
        snprintf(nic, IF_NAMESIZE, "lo");
}

void vip_label(const struct ocf *ocf, const char *iface,
               char label[2 * IF_NAMESIZE])
{
    const char *behind =
        ocf_good(ocf, VIP_NIC) ? strchr(ocf_text(ocf, VIP_NIC), ':') : NULL;
    const char *text =
        ocf_good(ocf, VIP_IFLABEL) ? ocf_text(ocf, VIP_IFLABEL) : "";
    struct ip ip;

    if (behind != NULL)
        text = behind + 1;
    label[0] = '\0';
    if (*text != '\0' && vip_ip(ocf, &ip) && ip.family == AF_INET)
        snprintf(label, 2 * IF_NAMESIZE, "%s:%s", iface, text);
}

unsigned vip_prefix(const struct ocf *ocf)
{
    size_t param =
        ocf_given(ocf, VIP_CIDR_NETMASK) ? VIP_CIDR_NETMASK : VIP_NETMASK;
    unsigned prefix;
    bool dotted;

    return ocf_given(ocf, param) &&
                   ip_parse_prefix(ocf_text(ocf, param), &prefix, &dotted)
               ? prefix
               : 0;
}

uint32_t vip_preferred_s(const struct ocf *ocf)
{
    const char *text = ocf_text(ocf, VIP_PREFERRED_LFT);

    return !ocf_good(ocf, VIP_PREFERRED_LFT) || strcmp(text, "forever") == 0
               ? ADDRESS_FOR_EVER
               : (uint32_t)strtoul(text, NULL, 10);
}

static bool is_of(const struct ocf *ocf, size_t param, int family)
{
    struct ip ips[ANNOUNCE_TARGETS_MAX];
    size_t count;

    ip_parse_list(ocf_text(ocf, param), ips, ANNOUNCE_TARGETS_MAX, &count);
    for (size_t i = 0; i < count; i++) {
        if (ips[i].family != family)
            return false;
    }
    return true;
}

/* Of cidr_netmask, or its old name. */
static const char *netmask_clash(const struct ocf *ocf, const struct ip *ip,
                                 size_t *param)
{
    unsigned prefix;
    bool dotted = false;

    *param = ocf_given(ocf, VIP_CIDR_NETMASK) ? VIP_CIDR_NETMASK : VIP_NETMASK;
    if (vip_prefix(ocf) > ip_len(ip) * 8)
        return "an IPv4 prefix has at most 32 bits";
    ip_parse_prefix(ocf_text(ocf, *param), &prefix, &dotted);
    return dotted && ip->family == AF_INET6
               ? "this is an IPv4 netmask; for IPv6, set the prefix length, "
                 "such as 64"
               : NULL;
}

static const char *clone_clash(const struct ocf *ocf, const struct ip *ip,
                               size_t *param)
{
    bool asked = ocf_number(ocf, VIP_UNIQUE_CLONE_ADDRESS) != 0;

    *param = VIP_IP;
    if (!asked && is_unique_clone() && ocf_meta("clone_max", 1) > 1)
        return "two nodes cannot share an address: use no clone, or set "
               "unique_clone_address";
    if (asked && ip->family == AF_INET &&
        ip->bytes[3] + clone_number(ocf) > 255)
        return "its last number plus the number of the clone's instance is "
               "more than 255";
    *param = VIP_UNIQUE_CLONE_ADDRESS;
    if (asked && ip->family == AF_INET6)
        return "it works only with IPv4";
    if (asked && !is_unique_clone())
        return "it needs a clone with the meta attribute globally-unique=true";
    return NULL;
}

const char *vip_clash(const struct ocf *ocf, size_t *param)
{
    const char *why;
    struct ip ip;

    ip_parse(ocf_text(ocf, VIP_IP), &ip);
    why = netmask_clash(ocf, &ip, param);
    if (why == NULL)
        why = clone_clash(ocf, &ip, param);
    if (why != NULL)
        return why;
    *param = VIP_FOLLOWS;
    if (ocf_given(ocf, VIP_FOLLOWS) && ocf_given(ocf, VIP_NETWORK_NAMESPACE))
        return "the lease does not reach into a network_namespace";
    if (ocf_given(ocf, VIP_FOLLOWS) && ocf_meta("clone_max", 0) == 0 &&
        getenv("OCF_RESKEY_CRM_meta_on_node") != NULL)
        return "this address must be a clone: add the word clone";
    *param = VIP_ARP_TARGETS;
    if (!is_of(ocf, VIP_ARP_TARGETS, ip.family))
        return "ip and arp_targets must both be IPv4 or both be IPv6";
    *param = VIP_BROADCAST;
    if (ip.family == AF_INET6 && ocf_given(ocf, VIP_BROADCAST))
        return "IPv6 has no broadcast address";
    *param = VIP_IP;
    if (ip_is_link_local(&ip) && !ocf_given(ocf, VIP_NIC))
        return "every interface has this link-local network: set nic";
    return NULL;
}
