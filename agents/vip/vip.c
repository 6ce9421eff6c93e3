/* ocf:hotwarm:vip: an IP address that is on one node of the cluster, and whose
 * neighbours know on which. Nothing runs while it is there: monitor announces it. */
#include <errno.h>
#include <fcntl.h>
#include <linux/if_addr.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/agents.h"
#include "agents/common/cib.h"
#include "agents/common/followers.h"
#include "agents/vip/address.h"
#include "agents/vip/announce.h"
#include "agents/vip/connections.h"
#include "agents/vip/duplicate.h"
#include "agents/vip/vip_param.h"
#include "agents/vip/vip_started.h"
#include "build-config.h"
#include "lib/result.h"

enum { PAUSE_MS = 100, XPATH_BYTES = 1024 };

/* What an action deals with. */
struct vip {
    struct vip_started asked;
    struct ip ip;
    struct iface iface;
    bool noted;           /* that it was started here: vip_started.h */
    struct address there; /* as a start has put it there */
    struct address own; /* as the node has it of its own; iface 0: it has not */
    bool nowhere;       /* its network namespace is not there */
};

/* --- what is meant, and what there is --- */

/* What the parameters say. */
static void take_parameters(const struct ocf *ocf, struct vip *vip)
{
    struct vip_started *asked = &vip->asked, started;

    memset(vip, 0, sizeof *vip);
    if (vip_ip(ocf, &vip->ip))
        ip_text(&vip->ip, asked->ip);
    vip_nic(ocf, asked->nic);
    if (ocf_good(ocf, VIP_NETWORK_NAMESPACE))
        snprintf(asked->netns, sizeof asked->netns, "%s",
                 ocf_text(ocf, VIP_NETWORK_NAMESPACE));
    vip->noted = vip_started_recall(ocf_instance(ocf), &started) &&
                 strcmp(started.ip, asked->ip) == 0 &&
                 strcmp(started.netns, asked->netns) == 0;
}

/* The rest of the action happens in the address' network namespace. 0; ENOENT when
 * there is none of that name; or errno. */
static int enter(const struct vip *vip)
{
    char path[sizeof "/run/netns/" + VIP_NETNS_BYTES];
    int fd, code;

    if (vip->asked.netns[0] == '\0')
        return 0;
    snprintf(path, sizeof path, "/run/netns/%s", vip->asked.netns);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return errno;
    code = setns(fd, CLONE_NEWNET) < 0 ? errno : 0;
    close(fd);
    return code;
}

/* Tells what a start has put there from what the node has of its own, which is never
 * removed. A kernel before Linux 5.18 keeps no mark, nor has an address one that was
 * started by a version that set none: those go by the note. */
static void sort_out(struct vip *vip, const struct address_list *list)
{
    bool marked = false;

    memset(&vip->there, 0, sizeof vip->there);
    memset(&vip->own, 0, sizeof vip->own);
    for (size_t i = 0; i < list->count; i++)
        marked = marked || list->found[i].marked;
    /* Beside one with a mark, one without is the node's, also once that has gone. */
    vip->noted = vip->noted && !marked;
    for (size_t i = 0; i < list->count; i++) {
        bool ours = list->found[i].marked || vip->noted;
        *(ours ? &vip->there : &vip->own) = list->found[i];
    }
}

/* Where a start has put it. 0; ENOENT when nowhere; or errno. */
static int find(struct vip *vip)
{
    bool named = vip->asked.nic[0] != '\0';
    struct address_list list = {.count = 0};
    int code = named ? iface_find(vip->asked.nic, 0, &vip->iface) : 0;

    if (code == 0)
        code = address_list(&vip->ip, named ? vip->iface.index : 0, &list);
    sort_out(vip, &list);
    if (code == 0 && vip->there.iface == 0)
        return ENOENT;
    if (code == 0 && !named)
        code = iface_find(NULL, vip->there.iface, &vip->iface);
    return code == ENODEV ? ENOENT : code;
}

static int fail(const struct ocf *ocf, const struct vip *vip, const char *what,
                int code)
{
    ocf_reason(ocf, "%s %s: %s", vip->asked.ip, what, result_text(code));
    return code == EPERM || code == EACCES ? OCF_ERR_PERM : OCF_ERR_GENERIC;
}

/* OCF_SUCCESS: a start has put it there, in whatever way. */
static int look(const struct ocf *ocf, struct vip *vip)
{
    int code;

    take_parameters(ocf, vip);
    code = enter(vip);
    vip->nowhere = code == ENOENT;
    if (code == 0)
        code = find(vip);
    if (code == ENOENT)
        return OCF_NOT_RUNNING;
    return code == 0 ? OCF_SUCCESS
                     : fail(ocf, vip, "could not be looked up", code);
}

/* As look, for an action that Pacemaker asks of a started resource only: then an
 * address that nobody has marked was put back by hand, and serves. */
static int look_at_started(const struct ocf *ocf, struct vip *vip)
{
    int code = look(ocf, vip);

    if (code != OCF_NOT_RUNNING || ocf_is_probe(ocf) || vip->own.iface == 0)
        return code;
    vip->there = vip->own;
    return iface_find(NULL, vip->there.iface, &vip->iface) == 0
               ? OCF_SUCCESS
               : OCF_NOT_RUNNING;
}

/* --- what is wrong with it --- */

/* Whether it is there as the parameters say; else `why` is not. */
static bool is_as_asked(const struct ocf *ocf, const struct vip *vip,
                        char why[OCF_REASON_MAX])
{
    unsigned prefix = vip_prefix(ocf);
    char label[2 * IF_NAMESIZE];

    vip_label(ocf, vip->iface.name, label);
    if (prefix != 0 && prefix != vip->there.prefix)
        snprintf(why, OCF_REASON_MAX, "has cidr_netmask %u, not %u",
                 vip->there.prefix, prefix);
    else if (label[0] != '\0' && strcmp(vip->there.label, label) != 0)
        snprintf(why, OCF_REASON_MAX, "does not have the label %s", label);
    else if ((vip->there.flags & IFA_F_DADFAILED) != 0)
        snprintf(why, OCF_REASON_MAX,
                 "cannot be used: the kernel found another host that has it");
    else
        return true;
    return false;
}

static int check_address(const struct ocf *ocf, const struct vip *vip)
{
    char why[OCF_REASON_MAX];

    if (is_as_asked(ocf, vip, why))
        return OCF_SUCCESS;
    ocf_reason(ocf, "%s on %s %s", vip->asked.ip, vip->iface.name, why);
    return OCF_ERR_GENERIC;
}

/* The link of an address that follows is its database's concern. A failure would make Pacemaker
 * stop the address, and the database would no longer know of the link. */
static int check_link(const struct ocf *ocf, const struct vip *vip)
{
    if (ocf_number(ocf, VIP_CHECK_LINK_STATUS) == 0 ||
        ocf_given(ocf, VIP_FOLLOWS) || iface_has_link(&vip->iface))
        return OCF_SUCCESS;
    ocf_reason(ocf, "%s: %s %s", vip->asked.ip, vip->iface.name,
               (vip->iface.flags & IFF_UP) != 0 ? "has no link" : "is down");
    return OCF_ERR_GENERIC;
}

/* Until nobody else has it, or `until_ms`: where the cluster was split, the other
 * side may be about to give it up. `code` when another host has it. */
static int check_alone(const struct ocf *ocf, const struct vip *vip,
                       unsigned times, uint64_t until_ms, int code)
{
    char who[DUPLICATE_WHO];
    int found;

    if (vip->ip.family == AF_INET ? ocf_number(ocf, VIP_RUN_ARPING) == 0
                                  : ocf_number(ocf, VIP_NODAD) != 0)
        return OCF_SUCCESS;
    found = duplicate_look(&vip->iface, &vip->ip, times, who);
    while (found == EADDRINUSE && ocf_now_ms() < until_ms) {
        poll(NULL, 0, PAUSE_MS);
        found = duplicate_look(&vip->iface, &vip->ip, times, who);
    }
    if (found == 0)
        return OCF_SUCCESS;
    if (found != EADDRINUSE)
        return fail(ocf, vip, "could not be checked for duplicates", found);
    ocf_reason(ocf, "%s is a duplicate address: host %s on %s has it too",
               vip->asked.ip, who, vip->iface.name);
    return code;
}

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
    if (ip_parse_host(former.asked.ip, &former.ip) && find(&former) == 0) {
        ocf_reason(ocf,
                   "%s on %s is left over from a start with other parameters",
                   former.asked.ip, former.iface.name);
        return OCF_ERR_GENERIC;
    }
    /* A stop was killed: an address that comes now is the node's own. */
    vip_started_forget(ocf_instance(ocf));
    return OCF_NOT_RUNNING;
}

/* The thorough monitor speaks with the neighbours. What that takes is closing the
 * socket: the kernel waits 10 ms and more until nobody can still be using it.
 *
 * An address that another host has too still serves whom it reaches. To give it
 * up would let any host end the service, so this is told, and stays listed. */
static int vip_monitor(struct ocf *ocf)
{
    struct vip vip;
    bool thorough;
    int code;

    if (!ocf_good(ocf, VIP_IP))
        return ocf_is_probe(ocf) ? OCF_NOT_RUNNING : ocf_refuse(ocf, VIP_IP);
    code = look_at_started(ocf, &vip);
    if (code == OCF_SUCCESS)
        renew_note(ocf, &vip);
    else if (code == OCF_NOT_RUNNING && ocf_is_probe(ocf))
        code = look_for_former(ocf, &vip);
    if (code == OCF_SUCCESS)
        code = check_address(ocf, &vip);
    if (code == OCF_SUCCESS)
        code = check_link(ocf, &vip);
    if (code != OCF_SUCCESS || ocf_is_probe(ocf))
        return code;
    thorough = ocf_level(ocf) >= 10;
    tell(ocf, &vip,
         ocf_given(ocf, VIP_ARP_COUNT_REFRESH)
             ? ocf_number(ocf, VIP_ARP_COUNT_REFRESH)
             : thorough);
    return !thorough ? OCF_SUCCESS : check_alone(ocf, &vip, 1, 0, OCF_DEGRADED);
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
        return fail(ocf, vip, "could not be matched to an interface", code);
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

/* An interface that is there for this address alone is switched on by nobody else.
 * One with addresses was switched off by somebody. */
static void switch_on(const struct ocf *ocf, struct vip *vip)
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

/* The interface that is to have it, and its network. */
static int choose(const struct ocf *ocf, struct vip *vip,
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
        code = check_link(ocf, vip);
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
    return check_link(ocf, vip);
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
        return fail(ocf, vip, "could not be recorded in the run directory",
                    code);
    if (has_policy(ocf, vip))
        address_set_policy(&vip->ip, policy(ocf));
    code = address_add(&address);
    /* Another start of the resource was quicker. */
    return code == 0 || code == EEXIST
               ? OCF_SUCCESS
               : fail(ocf, vip, "could not be added", code);
}

static int vip_start(struct ocf *ocf)
{
    char why[OCF_REASON_MAX];
    struct vip vip;
    struct network network;
    int code = look(ocf, &vip);

    if (code == OCF_NOT_RUNNING && vip.own.iface != 0)
        return refuse_own(ocf, &vip);
    if (code == OCF_SUCCESS && is_as_asked(ocf, &vip, why)) {
        code = check_link(ocf, &vip);
    } else if (code == OCF_SUCCESS || code == OCF_NOT_RUNNING) {
        /* What stands there in another way makes room. */
        if (code == OCF_SUCCESS)
            address_remove(&vip.there);
        switch_on(ocf, &vip);
        code = choose(ocf, &vip, &network);
        /* Clients wait for a follower. Its start has checked: check_follower. */
        if (code == OCF_SUCCESS && !ocf_given(ocf, VIP_FOLLOWS))
            code = check_alone(ocf, &vip, 2, ocf_part_ms(ocf, 1, 2),
                               OCF_ERR_GENERIC);
        if (code == OCF_SUCCESS)
            code = add(ocf, &vip, &network);
    }
    if (code == OCF_SUCCESS)
        tell(ocf, &vip, ocf_number(ocf, VIP_ARP_COUNT));
    return code;
}

/* Whether it could start here, but for another host that has it. */
static int vip_validate_here(const struct ocf *ocf)
{
    struct network network;
    struct vip vip;
    int code = look(ocf, &vip);

    if (code == OCF_NOT_RUNNING && vip.own.iface != 0)
        return refuse_own(ocf, &vip);
    return code == OCF_NOT_RUNNING ? choose(ocf, &vip, &network) : code;
}

/* --- stop --- */

/* What was started, whatever the parameters are now. False when neither says. */
static bool recall(const struct ocf *ocf, struct vip *vip)
{
    take_parameters(ocf, vip);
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

static int vip_stop(struct ocf *ocf)
{
    struct vip vip;
    int code;

    if (!recall(ocf, &vip))
        return OCF_SUCCESS;
    code = enter(&vip);
    if (code == 0)
        code = find(&vip);
    /* Before, so that clients hear of it; and again, for who came meanwhile. */
    if (code == 0)
        end_connections(ocf, &vip);
    while (code == 0 && ocf_now_ms() < ocf_deadline_ms(ocf)) {
        code = address_remove(&vip.there);
        if (code == 0)
            code = find(&vip);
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
        return fail(ocf, &vip, "could not be removed", code);
    if (has_policy(ocf, &vip))
        address_drop_policy(&vip.ip, policy(ocf));
    vip_started_forget(ocf_instance(ocf));
    return OCF_SUCCESS;
}

/* --- following a database --- */

static bool is_due_here(const struct ocf *ocf)
{
    return followers_has_joined(ocf, ocf_text(ocf, VIP_FOLLOWS)) &&
           followers_is_promoted(ocf_text(ocf, VIP_FOLLOWS)) &&
           !followers_is_opening(ocf_text(ocf, VIP_FOLLOWS));
}

static int vip_follow(struct ocf *ocf)
{
    followers_lock(ocf);
    return is_due_here(ocf) ? vip_start(ocf) : vip_stop(ocf);
}

/* The interface that has it, or would get it; "" if there is none. */
static const char *find_nic(const struct ocf *ocf, struct vip *vip)
{
    struct network network;
    int code = look(ocf, vip);

    if (vip->asked.nic[0] != '\0')
        return vip->asked.nic;
    if (code != OCF_SUCCESS && !vip->nowhere &&
        address_network(&vip->ip, 0, vip_prefix(ocf), &network) == 0)
        iface_find(NULL, network.iface, &vip->iface);
    return vip->iface.name;
}

static bool has_link(const struct ocf *ocf)
{
    char why[OCF_REASON_MAX];

    if (followers_has_link(ocf_text(ocf, VIP_FOLLOWS), ocf_instance(ocf), why,
                           sizeof why))
        return true;
    ocf_log(ocf, LOG_WARNING, "%s", why);
    return false;
}

/* Also passes changed parameters on. */
static int join(struct ocf *ocf)
{
    const char *database = ocf_text(ocf, VIP_FOLLOWS);
    struct vip vip;
    const char *nic = find_nic(ocf, &vip);
    int code = followers_join(ocf, database, vip.asked.ip);

    if (code != 0)
        return fail(ocf, &vip, "could not be recorded in the run directory",
                    code);
    followers_need_link(
        ocf, database, ocf_number(ocf, VIP_CHECK_LINK_STATUS) != 0 ? nic : NULL,
        vip.asked.netns);
    return OCF_SUCCESS;
}

/* False only if Pacemaker knows that no other node has started this address, or been promoted. */
static bool may_be_on_other_node(const struct ocf *ocf)
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    char xpath[XPATH_BYTES];

    return self == NULL ||
           snprintf(xpath, sizeof xpath,
                    "//node_state[@uname!='%s']//lrm_rsc_op["
                    "(../@id='%s' and @operation!='stop' and "
                    "(@rc-code=0 or @rc-code=190)) or "
                    "(../@id='%s' and (@operation='promote' or @rc-code=8 or "
                    "@rc-code=191))]",
                    self, ocf_instance(ocf),
                    ocf_text(ocf, VIP_FOLLOWS)) >= (int)sizeof xpath ||
           cib_find(xpath, ocf_part_ms(ocf, 1, 4)) != CIB_MISSING;
}

/* A failover has no time to look for a duplicate, so Pacemaker's start does that. */
static int check_follower(const struct ocf *ocf)
{
    struct network network;
    struct vip vip;
    char who[DUPLICATE_WHO];

    if (look(ocf, &vip) != OCF_NOT_RUNNING ||
        choose(ocf, &vip, &network) != OCF_SUCCESS ||
        duplicate_look(&vip.iface, &vip.ip, 2, who) != EADDRINUSE)
        return OCF_SUCCESS;
    if (followers_is_promoted(ocf_text(ocf, VIP_FOLLOWS)))
        return check_alone(ocf, &vip, 2, ocf_part_ms(ocf, 1, 2),
                           OCF_ERR_GENERIC);
    return may_be_on_other_node(ocf)
               ? OCF_SUCCESS
               : check_alone(ocf, &vip, 2, 0, OCF_ERR_GENERIC);
}

/* Whether the node lacks the network for now. If no node has it, the address is mistyped. */
static bool awaits_network(const struct ocf *ocf)
{
    struct vip vip;
    const char *nic = find_nic(ocf, &vip);

    if (vip.nowhere || vip.own.iface != 0)
        return false;
    switch_on(ocf, &vip);
    return ocf_number(ocf, VIP_CHECK_LINK_STATUS) != 0 &&
           (*nic == '\0' ? may_be_on_other_node(ocf)
                         : vip.iface.index != 0 && !iface_has_link(&vip.iface));
}

static int run_start(struct ocf *ocf)
{
    int code;

    if (!ocf_given(ocf, VIP_FOLLOWS))
        return vip_start(ocf);
    if (awaits_network(ocf))
        return join(ocf);
    code = vip_validate_here(ocf);
    if (code == OCF_SUCCESS)
        code = check_follower(ocf);
    if (code == OCF_SUCCESS)
        code = join(ocf);
    return code == OCF_SUCCESS ? vip_follow(ocf) : code;
}

static int run_stop(struct ocf *ocf)
{
    int code;

    if (!ocf_given(ocf, VIP_FOLLOWS) || !ocf_good(ocf, VIP_FOLLOWS))
        return vip_stop(ocf);
    followers_lock(ocf);
    code = vip_stop(ocf);
    if (code == OCF_SUCCESS)
        followers_leave(ocf, ocf_text(ocf, VIP_FOLLOWS));
    return code;
}

/* It makes up for a call of `follow` that was lost. */
static int run_monitor(struct ocf *ocf)
{
    struct vip vip;
    int code;

    if (!ocf_given(ocf, VIP_FOLLOWS) || !ocf_good(ocf, VIP_FOLLOWS) ||
        !followers_has_joined(ocf, ocf_text(ocf, VIP_FOLLOWS)))
        return vip_monitor(ocf);
    followers_lock(ocf);
    code = join(ocf);
    if (code != OCF_SUCCESS)
        return code;
    if (!is_due_here(ocf))
        return vip_stop(ocf);
    if (!has_link(ocf))
        return OCF_SUCCESS;
    return look(ocf, &vip) == OCF_NOT_RUNNING ? vip_start(ocf)
                                              : vip_monitor(ocf);
}

/* --- the rest --- */

/* Whatever may be changed so, the next monitor goes by. */
static int vip_reload_agent(struct ocf *ocf)
{
    struct vip vip;

    return ocf_given(ocf, VIP_FOLLOWS) ? join(ocf) : look_at_started(ocf, &vip);
}

static int vip_validate_all(struct ocf *ocf)
{
    return ocf_level(ocf) < 10 ? OCF_SUCCESS : vip_validate_here(ocf);
}

static const struct ocf_action actions[] = {
    {.name = "start", .run = run_start, .strict = true, .timeout_s = 20},
    {.name = "stop", .run = run_stop, .timeout_s = 20},
    {.name = "monitor", .run = run_monitor, .timeout_s = 20, .interval_s = 10},
    {.name = "monitor", .timeout_s = 20, .interval_s = 20, .depth = "10"},
    {.name = "reload-agent",
     .run = vip_reload_agent,
     .strict = true,
     .timeout_s = 20},
    {.name = "validate-all",
     .run = vip_validate_all,
     .strict = true,
     .timeout_s = 20,
     .depth = "0"},
    {.name = "validate-all", .timeout_s = 20, .depth = "10"},
    {.name = "follow", .run = vip_follow, .internal = true, .timeout_s = 20},
};

const struct ocf_agent agents_vip = {
    .name = "vip",
    .version = PACKAGE_VERSION,
    .shortdesc = "Virtual IP address",
    .longdesc =
        "An IPv4 or IPv6 address on one node, which moves together with the "
        "resources that it is colocated with. The agent tells the neighbours "
        "which node has the address at start, and again at each monitor with "
        "OCF_CHECK_LEVEL=10. An interface without a link is a failure. start "
        "refuses an address that another host has, and the monitor with "
        "OCF_CHECK_LEVEL=10 reports it. start also refuses the node's own "
        "addresses, and the agent never removes one of them. The agent takes "
        "the parameters of ocf:heartbeat:IPaddr2 and gives the same address. "
        "It sets promote_secondaries on the interface, so that the removal of "
        "one address leaves the other addresses of its network in place.",
    .params = vip_params,
    .param_count = VIP_PARAMS,
    .actions = actions,
    .action_count = sizeof actions / sizeof actions[0],
    .clash = vip_clash,
};
