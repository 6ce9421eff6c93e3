/* ocf:hotwarm:vip: an IP address that is on one node of the cluster, and whose
 * neighbours know on which. Between its actions, the keeper looks after it (keeper.h). */
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/agents.h"
#include "agents/common/cib.h"
#include "agents/common/netns.h"
#include "agents/vip/colocation.h"
#include "agents/vip/held.h"
#include "agents/vip/vip_follow.h"
#include "agents/vip/vip_param.h"
#include "agents/vip/vip_place.h"
#include "lib/version.h"

enum { XPATH_BYTES = 2048 };

static bool follows(const struct ocf *ocf)
{
    return ocf_given(ocf, VIP_FOLLOWS) && ocf_good(ocf, VIP_FOLLOWS);
}

static int run_start(struct ocf *ocf)
{
    held_lock(ocf);
    if (follows(ocf))
        return vip_follow_start(ocf);
    const int code = colocation_watch(ocf, vip_place_start);

    if (code == OCF_SUCCESS)
        colocation_note(ocf, true);
    return code;
}

static int run_stop(struct ocf *ocf)
{
    held_lock(ocf);
    if (follows(ocf))
        return vip_follow_stop(ocf);
    const int code = vip_place_stop(ocf);

    if (code == OCF_SUCCESS)
        colocation_note(ocf, false);
    return code;
}

static int run_monitor(struct ocf *ocf)
{
    held_lock(ocf);
    return follows(ocf) ? vip_follow_monitor(ocf)
                        : colocation_watch(ocf, vip_place_monitor);
}

#define VALUE "concat(' ',translate(@value,'AEFLNORSTUY','aeflnorstuy'),' ')"

/* Whether Pacemaker may leave it alone: the administrator can then move it by hand. */
static bool is_unmanaged(const struct ocf *ocf)
{
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node"),
               *name = ocf_instance(ocf);
    int len = (int)strcspn(name, ":");
    char xpath[XPATH_BYTES];

    return node != NULL &&
           snprintf(xpath, sizeof xpath,
                    "/cib/configuration[not(.//primitive[@id='%.*s']) or "
                    "(crm_config|rsc_defaults|nodes/node[@uname='%s']|"
                    ".//primitive[@id='%.*s']/ancestor-or-self::*)/*/nvpair["
                    "(@name='maintenance-mode' or @name='maintenance') and "
                    "contains(' true on yes y 1 '," VALUE ") or "
                    "@name='is-managed' and "
                    "contains(' false off no n 0 '," VALUE ")"
                    "]]/crm_config",
                    len, name, node, len, name) < (int)sizeof xpath &&
           cib_find(xpath, ocf_part_ms(ocf, 1, 4)) != CIB_MISSING;
}

/* Pacemaker and the neighbours are asked without a lock, so that no failover waits for them. */
static int run_restore(struct ocf *ocf)
{
    struct vip vip;
    int home = netns_home(), code;
    bool may_add = vip_look_up(ocf, &vip) == OCF_NOT_RUNNING;

    netns_return(home);
    if (may_add && is_unmanaged(ocf)) {
        ocf_log(ocf, LOG_INFO,
                "%s is missing, and is not added while Pacemaker does not "
                "manage it",
                vip.asked.ip);
        return OCF_NOT_RUNNING;
    }
    code = vip_place_check_restore(ocf);
    if (code != OCF_SUCCESS)
        return code;
    held_lock(ocf);
    return follows(ocf) ? vip_follow_restore(ocf, may_add)
                        : vip_place_restore(ocf, may_add);
}

/* Whatever may be changed so, the next monitor goes by. */
static int vip_reload_agent(struct ocf *ocf)
{
    struct vip vip;

    return ocf_given(ocf, VIP_FOLLOWS) ? vip_follow_join(ocf)
                                       : vip_look_at_started(ocf, &vip);
}

static int vip_validate_all(struct ocf *ocf)
{
    return ocf_level(ocf) < 10 ? OCF_SUCCESS : vip_place_validate(ocf);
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
    {.name = "follow",
     .run = vip_follow_role,
     .internal = true,
     .timeout_s = 20},
    {.name = "restore", .run = run_restore, .internal = true, .timeout_s = 20},
};

const struct ocf_agent agents_vip = {
    .name = "vip",
    .version = version_text,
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
        "one address leaves the other addresses of its network in place. After "
        "a move, the new node resets the TCP connections that the old one had. "
        "An address that another program removes is added again.",
    .params = vip_params,
    .param_count = VIP_PARAMS,
    .actions = actions,
    .action_count = sizeof actions / sizeof actions[0],
    .clash = vip_clash,
};
