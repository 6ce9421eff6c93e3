#include "agents/vip/vip_place.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>

#include "agents/common/followers.h"
#include "agents/common/netns.h"
#include "agents/vip/announce.h"
#include "agents/vip/connections.h"
#include "agents/vip/held.h"
#include "agents/vip/vip_param.h"
#include "lib/result.h"

enum { PAUSE_MS = 100 };

/* --- its neighbours --- */

/* That they were not told is no fault of the address: the next monitor does it. */
static void tell(const struct ocf *ocf, const struct vip *vip, int64_t count)
{
    const char *mode = ocf_text(ocf, VIP_ARP_MODE);
    struct announce how = {.request = strcmp(mode, "reply") != 0,
                           .reply = strcmp(mode, "request") != 0,
                           .count = (unsigned)count,
                           .pause_ms =
                               (unsigned)ocf_number(ocf, VIP_ARP_INTERVAL),
                           .until_ms = ocf_deadline_ms(ocf)};
    int code;

    /* An announcement would pass the filter of a lease that has ended. */
    if (ocf_given(ocf, VIP_FOLLOWS) &&
        announce_is_filtered(&vip->iface, &vip->ip))
        return;
    if (ocf_good(ocf, VIP_ARP_TARGETS))
        ip_parse_list(ocf_text(ocf, VIP_ARP_TARGETS), how.targets,
                      ANNOUNCE_TARGETS_MAX, &how.target_count);
    code = count > 0 ? announce(&vip->iface, &vip->ip, &how) : 0;
    if (code != 0)
        ocf_log(ocf, LOG_WARNING, "%s could not be announced on %s: %s",
                vip->asked.ip, vip->iface.name, result_text(code));
}

/* Hands it to the keeper. The address serves without that. */
static void hold(const struct ocf *ocf, const struct vip *vip)
{
    struct held held = {.place = vip->asked,
                        .prefix = vip->there.prefix,
                        .secondary = (vip->there.flags & IFA_F_SECONDARY) != 0,
                        .since_ms = ocf_now_ms(),
                        .follows = ocf_given(ocf, VIP_FOLLOWS) ||
                                   followers_is_colocated(ocf)};
    int code;

    if (!vip->there.marked && !vip->noted)
        return;
    memcpy(held.place.nic, vip->iface.name, IF_NAMESIZE);
    code = held_keep(ocf, &held);
    if (code != 0)
        ocf_log(ocf, LOG_WARNING,
                "%s could not be recorded in the run directory: %s",
                vip->asked.ip, result_text(code));
}

/* --- monitor --- */

/* Stop goes by the note where the parameters do not help it. */
static void renew_note(const struct ocf *ocf, const struct vip *vip)
{
    struct vip_started started;

    if (vip->there.marked && !vip_started_recall(ocf_instance(ocf), &started))
        vip_started_keep(ocf_instance(ocf), &vip->asked);
}

/* For a probe that has not found it: parameters that were changed while no cluster ran
 * here leave the address of before, and only a failure makes Pacemaker stop it. */
static int look_for_former(const struct ocf *ocf, const struct vip *vip)
{
    struct vip former = {.noted = true};

    if (!vip_started_recall(ocf_instance(ocf), &former.asked) ||
        strcmp(former.asked.netns, vip->asked.netns) != 0)
        return OCF_NOT_RUNNING;
    if (ip_parse_host(former.asked.ip, &former.ip) &&
        vip_look_find(&former) == 0) {
        ocf_reason(ocf,
                   "%s on %s is left over from a start with other parameters",
                   former.asked.ip, former.iface.name);
        return OCF_ERR_GENERIC;
    }
    /* A stop was killed: an address that comes now is the node's own. */
    vip_started_forget(ocf_instance(ocf));
    held_forget(ocf_instance(ocf));
    return OCF_NOT_RUNNING;
}

int vip_place_monitor(struct ocf *ocf)
{
    struct vip vip;
    bool thorough;
    int code;

    if (!ocf_good(ocf, VIP_IP))
        return ocf_is_probe(ocf) ? OCF_NOT_RUNNING : ocf_refuse(ocf, VIP_IP);
    code = vip_look_at_started(ocf, &vip);
    if (code == OCF_SUCCESS)
        renew_note(ocf, &vip);
    else if (code == OCF_NOT_RUNNING && ocf_is_probe(ocf))
        code = look_for_former(ocf, &vip);
    if (code == OCF_SUCCESS)
        code = vip_look_check_address(ocf, &vip);
    if (code == OCF_SUCCESS)
        code = vip_look_check_link(ocf, &vip);
    if (code == OCF_SUCCESS)
        hold(ocf, &vip);
    if (code != OCF_SUCCESS || ocf_is_probe(ocf))
        return code;
    thorough = ocf_level(ocf) >= 10;
    tell(ocf, &vip,
         ocf_given(ocf, VIP_ARP_COUNT_REFRESH)
             ? ocf_number(ocf, VIP_ARP_COUNT_REFRESH)
             : thorough);
    return !thorough ? OCF_SUCCESS
                     : vip_look_check_alone(ocf, &vip, 1, 0, OCF_DEGRADED);
}

/* --- start --- */

static int refuse_own(const struct ocf *ocf, struct vip *vip)
{
    iface_find(NULL, vip->own.iface, &vip->iface);
    ocf_reason(ocf,
               "%s/%u is the node's own address on %s: set another ip, or "
               "remove it there",
               vip->asked.ip, vip->own.prefix, vip->iface.name);
    return OCF_ERR_GENERIC;
}

static int refuse_network(const struct ocf *ocf, const struct vip *vip,
                          int code)
{
    if (code != ENETUNREACH)
        return vip_look_fail(ocf, vip, "could not be matched to an interface",
                             code);
    if (vip->iface.index != 0)
        ocf_reason(ocf, "%s has no network that contains %s: set cidr_netmask",
                   vip->iface.name, vip->asked.ip);
    else
        ocf_reason(
            ocf,
            "no interface of this node has a network that contains %s: set nic",
            vip->asked.ip);
    return OCF_ERR_GENERIC;
}

void vip_place_switch_on(const struct ocf *ocf, struct vip *vip)
{
    if (vip->asked.nic[0] == '\0' || vip_prefix(ocf) == 0 ||
        iface_find(vip->asked.nic, 0, &vip->iface) != 0)
        return;
    if ((vip->iface.flags & IFF_UP) != 0 || address_any(vip->iface.index) ||
        iface_switch_on(vip->iface.index) != 0)
        return;
    do {
        iface_find(vip->asked.nic, 0, &vip->iface);
    } while (!iface_has_link(&vip->iface) &&
             ocf_now_ms() < ocf_part_ms(ocf, 1, 2) &&
             poll(NULL, 0, PAUSE_MS) == 0);
}

int vip_place_choose(const struct ocf *ocf, struct vip *vip,
                     struct network *network)
{
    const char *nic = vip->asked.nic;
    unsigned wanted = vip_prefix(ocf);
    int code = OCF_SUCCESS;

    if (vip->nowhere) {
        ocf_reason(
            ocf, "network_namespace=\"%.40s\": this node has no such namespace",
            vip->asked.netns);
        return OCF_ERR_INSTALLED;
    }
    memset(&vip->iface, 0, sizeof vip->iface);
    if (*nic != '\0') {
        if (iface_find(nic, 0, &vip->iface) != 0) {
            ocf_reason(ocf, "nic=\"%s\": this node has no such interface", nic);
            return OCF_ERR_INSTALLED;
        }
        code = vip_look_check_link(ocf, vip);
        if (code != OCF_SUCCESS)
            return code;
    }
    code = address_network(&vip->ip, vip->iface.index, wanted, network);
    if (code == 0)
        code = iface_find(NULL, network->iface, &vip->iface);
    if (wanted != 0)
        network->prefix = wanted;
    else if ((vip->iface.flags & IFF_LOOPBACK) != 0) /* no network is there */
        network->prefix =
            ip_is_loopback(&vip->ip) ? 8 : (unsigned)ip_len(&vip->ip) * 8;
    if (code != 0 &&
        (code != ENETUNREACH || *nic == '\0' || network->prefix == 0))
        return refuse_network(ocf, vip, code);
    return vip_look_check_link(ocf, vip);
}

/* Where nothing is said, as the node's own address in the network has it. */
static void set_broadcast(const struct ocf *ocf, const struct network *network,
                          struct address *address)
{
    const char *text = ocf_text(ocf, VIP_BROADCAST);
    struct address_list own;

    if (address->ip.family != AF_INET || ip_parse(text, &address->broadcast))
        return;
    if (*text == '\0') {
        if (network->source.family != 0 &&
            address_list(&network->source, 0, &own) == 0 && own.count > 0)
            address->broadcast = own.found[0].broadcast;
    } else if (address->prefix <= 30) {
        /* Of two addresses, or one, none would be left for it. */
        address->broadcast = address->ip;
        ip_host_bits(&address->broadcast, address->prefix, *text != '-');
    }
}

/* Into *address, what the kernel is to have. */
static int describe(const struct ocf *ocf, const struct vip *vip,
                    const struct network *network, struct address *address)
{
    char label[2 * IF_NAMESIZE];

    *address = (struct address){.ip = vip->ip,
                                .iface = vip->iface.index,
                                .prefix = network->prefix,
                                .preferred_s = vip_preferred_s(ocf)};
    vip_label(ocf, vip->iface.name, label);
    if ((size_t)snprintf(address->label, IF_NAMESIZE, "%s", label) >=
        IF_NAMESIZE) {
        ocf_reason(ocf, "iflabel: \"%s\" is longer than 15 characters", label);
        return OCF_ERR_ARGS;
    }
    /* The kernel's own check would take seconds, and was done already. */
    if (vip->ip.family == AF_INET6)
        address->flags |= IFA_F_NODAD;
    if (ocf_number(ocf, VIP_NOPREFIXROUTE) != 0)
        address->flags |= IFA_F_NOPREFIXROUTE;
    if ((vip->iface.flags & IFF_LOOPBACK) == 0)
        set_broadcast(ocf, network, address);
    return OCF_SUCCESS;
}

static bool has_policy(const struct ocf *ocf, const struct vip *vip)
{
    return vip->ip.family == AF_INET6 &&
           ocf_number(ocf, VIP_LVS_IPV6_ADDRLABEL) != 0;
}

static uint32_t policy(const struct ocf *ocf)
{
    return (uint32_t)ocf_number(ocf, VIP_LVS_IPV6_ADDRLABEL_VALUE);
}

static int add(const struct ocf *ocf, struct vip *vip,
               const struct network *network)
{
    struct address address;
    int code = describe(ocf, vip, network, &address);

    if (code != OCF_SUCCESS)
        return code;
    code = vip_started_keep(ocf_instance(ocf), &vip->asked);
    if (code != 0)
        return vip_look_fail(
            ocf, vip, "could not be recorded in the run directory", code);
    if (has_policy(ocf, vip))
        address_set_policy(&vip->ip, policy(ocf));
    code = address_add(&address);
    /* Another start of the resource was quicker. */
    return code == 0 || code == EEXIST
               ? OCF_SUCCESS
               : vip_look_fail(ocf, vip, "could not be added", code);
}

/* The keeper begins first. It has to reach the clients that ignore announcements before the old holder,
 * which hears this one, passes their SYNs on. */
static void introduce(const struct ocf *ocf, struct vip *vip)
{
    int64_t more = ocf_number(ocf, VIP_ARP_COUNT) - 1,
            pause_ms = ocf_number(ocf, VIP_ARP_INTERVAL);

    vip->noted = true;
    if (vip_look_find(vip) != 0)
        return;
    hold(ocf, vip);
    tell(ocf, vip, 1);
    if (more > 0 && ocf_now_ms() + (uint64_t)pause_ms < ocf_deadline_ms(ocf)) {
        poll(NULL, 0, (int)pause_ms);
        tell(ocf, vip, more);
    }
}

int vip_place_start(struct ocf *ocf)
{
    char why[OCF_REASON_MAX];
    struct vip vip;
    struct network network;
    int code = vip_look_up(ocf, &vip);

    if (code == OCF_NOT_RUNNING && vip.own.iface != 0)
        return refuse_own(ocf, &vip);
    if (code == OCF_SUCCESS && vip_look_is_as_asked(ocf, &vip, why)) {
        code = vip_look_check_link(ocf, &vip);
    } else if (code == OCF_SUCCESS || code == OCF_NOT_RUNNING) {
        /* What stands there in another way makes room. */
        if (code == OCF_SUCCESS)
            address_remove(&vip.there);
        vip_place_switch_on(ocf, &vip);
        code = vip_place_choose(ocf, &vip, &network);
        /* Clients wait for a follower. Its start has checked: check_follower. */
        if (code == OCF_SUCCESS && !ocf_given(ocf, VIP_FOLLOWS))
            code = vip_look_check_alone(ocf, &vip, 2, ocf_part_ms(ocf, 1, 2),
                                        OCF_ERR_GENERIC);
        if (code == OCF_SUCCESS)
            code = add(ocf, &vip, &network);
    }
    if (code == OCF_SUCCESS)
        introduce(ocf, &vip);
    return code;
}

int vip_place_validate(const struct ocf *ocf)
{
    struct network network;
    struct vip vip;
    int code = vip_look_up(ocf, &vip);

    if (code == OCF_NOT_RUNNING && vip.own.iface != 0)
        return refuse_own(ocf, &vip);
    return code == OCF_NOT_RUNNING ? vip_place_choose(ocf, &vip, &network)
                                   : code;
}

/* --- stop --- */

/* What was started, whatever the parameters are now. False when neither says. */
static bool recall(const struct ocf *ocf, struct vip *vip)
{
    vip_look_parameters(ocf, vip);
    vip->noted = vip_started_recall(ocf_instance(ocf), &vip->asked);
    return ip_parse_host(vip->asked.ip, &vip->ip);
}

static void end_connections(const struct ocf *ocf, const struct vip *vip)
{
    unsigned ended = 0;
    int code;

    /* Those of the node's own address go on. */
    if (ocf_number(ocf, VIP_KILL_CONNECTIONS) == 0 || vip->own.iface != 0)
        return;
    code = connections_end(&vip->ip, &ended);
    if (ended > 0)
        ocf_log(ocf, LOG_INFO, "%s: %u connections closed", vip->asked.ip,
                ended);
    if (code == EOPNOTSUPP)
        ocf_log(ocf, LOG_WARNING,
                "kill_connections: this kernel cannot close connections "
                "(CONFIG_INET_DIAG_DESTROY)");
    else if (code != 0)
        ocf_log(ocf, LOG_WARNING, "%s: connections could not be closed: %s",
                vip->asked.ip, result_text(code));
}

/* Programs on this node have connected from the address itself, where no successor reaches them. */
static void end_local_clients(const struct ocf *ocf, const struct vip *vip)
{
    unsigned ended;
    int code =
        vip->own.iface == 0 ? connections_end_clients(&vip->ip, &ended) : 0;

    if (code != 0)
        ocf_log(ocf, LOG_WARNING,
                "%s: the connections from this node could not be closed: %s",
                vip->asked.ip, result_text(code));
}

int vip_place_stop(struct ocf *ocf)
{
    struct vip vip;
    struct held held;
    bool was_here;
    int code;

    held_forbid_restore(ocf_instance(ocf));

    if (!recall(ocf, &vip))
        return OCF_SUCCESS;
    code = netns_enter(vip.asked.netns);
    vip.nowhere = code == ENOENT;
    if (code == 0)
        code = vip_look_find(&vip);
    was_here = code == 0 || held_recall(ocf_instance(ocf), &held);
    if (code == 0)
        held_forget_aliases(ocf_instance(ocf), &vip.asked);
    /* Before, so that clients hear of it; and again, for who came meanwhile. */
    if (code == 0)
        end_connections(ocf, &vip);
    while (code == 0 && ocf_now_ms() < ocf_deadline_ms(ocf)) {
        code = address_remove(&vip.there);
        if (code == 0)
            code = vip_look_find(&vip);
        if (code == ENOENT)
            end_connections(ocf, &vip);
    }
    if (code == 0) {
        ocf_reason(ocf,
                   "%s is still on %s after its removal: another program may "
                   "add it again",
                   vip.asked.ip, vip.iface.name);
        return OCF_ERR_GENERIC;
    }
    if (code != ENOENT)
        return vip_look_fail(ocf, &vip, "could not be removed", code);
    held_forget(ocf_instance(ocf));
    if (was_here && !vip.nowhere)
        end_local_clients(ocf, &vip);
    if (has_policy(ocf, &vip))
        address_drop_policy(&vip.ip, policy(ocf));
    vip_started_forget(ocf_instance(ocf));
    return OCF_SUCCESS;
}

/* --- restore --- */

/* By the note, because the routes may have gone with the node's own address. */
static int put_back(const struct ocf *ocf, struct vip *vip,
                    const struct held *held)
{
    struct network network = {0};

    address_network(&vip->ip, vip->iface.index, held->prefix, &network);
    network.prefix = held->prefix;
    return add(ocf, vip, &network);
}

static bool find_way_back(struct vip *vip, const struct held *held)
{
    return !vip->nowhere && vip->own.iface == 0 &&
           iface_find(held->place.nic, 0, &vip->iface) == 0 &&
           iface_has_link(&vip->iface);
}

int vip_place_check_restore(const struct ocf *ocf)
{
    struct held held;
    struct vip vip;
    int code;

    if (!held_recall(ocf_instance(ocf), &held))
        return OCF_NOT_RUNNING;
    code = vip_look_up(ocf, &vip);
    if (code == OCF_SUCCESS ||
        (code == OCF_NOT_RUNNING && find_way_back(&vip, &held)))
        code = vip_look_check_alone(ocf, &vip, 1, 0, OCF_ERR_GENERIC);
    return code;
}

int vip_place_restore(struct ocf *ocf, bool may_add)
{
    struct held held;
    struct vip vip;
    int code;

    if (!held_may_restore(ocf_instance(ocf)) ||
        !held_recall(ocf_instance(ocf), &held))
        return OCF_SUCCESS;
    code = vip_look_up(ocf, &vip);
    if (code == OCF_SUCCESS && held.secondary &&
        address_precedes_own(&vip.there)) {
        address_remove(&vip.there);
        code = put_back(ocf, &vip, &held);
    } else if (code == OCF_NOT_RUNNING && may_add &&
               find_way_back(&vip, &held)) {
        code = put_back(ocf, &vip, &held);
        if (code == OCF_SUCCESS)
            ocf_log(ocf, LOG_WARNING,
                    "%s was removed from %s by another program, and has been "
                    "added again",
                    vip.asked.ip, vip.iface.name);
    }
    if (code != OCF_SUCCESS)
        return code;
    /* A stop does not wait for the lock for ever. */
    if (!held_may_restore(ocf_instance(ocf)))
        return vip_place_stop(ocf);
    tell(ocf, &vip, 1);
    return OCF_SUCCESS;
}
