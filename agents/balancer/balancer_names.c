#include "agents/balancer/balancer_names.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#include "agents/balancer/balancer_config.h"
#include "agents/balancer/balancer_param.h"
#include "agents/balancer/haproxy_cli.h"
#include "agents/common/nodes.h"
#include "agents/common/paths.h"

enum { ASK_MS = 500 }; /* for HAProxy to answer */

static bool is_no_node(const void *nodes, const char *name)
{
    return nodes_look(nodes, name, NULL) == NODES_ABSENT;
}

bool balancer_names_weights(const struct ocf *ocf)
{
    char name[BACKENDS_NAME_BYTES];
    struct nodes nodes;

    if (!ocf_given(ocf, BALANCER_GROUP) || ocf_given(ocf, BALANCER_CONFIGFILE))
        return true;
    nodes_read(paths_corosync_conf(), &nodes);
    if (!backends_find_weight(ocf_text(ocf, BALANCER_WEIGHTS), is_no_node,
                              &nodes, name))
        return true;
    return OCF_FAIL(ocf, false, "weights: the cluster has no node \"%.60s\"",
                    name);
}

/* With a name server that does not answer, a second for each. */
static bool has_address(const char *host)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found;

    setenv("RES_OPTIONS", "timeout:1 attempts:1", 0);
    if (getaddrinfo(host, NULL, &hints, &found) != 0)
        return false;
    freeaddrinfo(found);
    return true;
}

bool balancer_names_backends(const struct ocf *ocf)
{
    struct backends backends;
    struct nodes nodes;

    if (!ocf_given(ocf, BALANCER_BACKENDS) ||
        ocf_given(ocf, BALANCER_CONFIGFILE))
        return true;
    nodes_read(paths_corosync_conf(), &nodes);
    backends_parse(ocf_text(ocf, BALANCER_BACKENDS), &backends);
    for (size_t i = 0; i < backends.count; i++) {
        const char *host = backends.list[i].host;

        if (is_no_node(&nodes, host) && !has_address(host))
            return OCF_FAIL(
                ocf, false,
                "backends: \"%.60s\" is not a node of the cluster and "
                "has no address",
                host);
    }
    return true;
}

static bool has_names(const struct backends *backends)
{
    unsigned char address[sizeof(struct in6_addr)];

    for (size_t i = 0; i < backends->count; i++) {
        if (inet_pton(AF_INET, backends->list[i].host, address) != 1 &&
            inet_pton(AF_INET6, backends->list[i].host, address) != 1)
            return true;
    }
    return false;
}

bool balancer_names_in_use(const struct ocf *ocf, bool *found)
{
    char stats[BALANCER_PATH_BYTES], host[BACKENDS_NAME_BYTES];
    struct backends backends;

    *found = false;
    if (!ocf_given(ocf, BALANCER_BACKENDS) ||
        ocf_given(ocf, BALANCER_CONFIGFILE) ||
        strcmp(ocf_text(ocf, BALANCER_TYPE), "haproxy") != 0 ||
        !backends_parse(ocf_text(ocf, BALANCER_BACKENDS), &backends) ||
        !has_names(&backends))
        return true;
    balancer_stats_socket(ocf, stats);
    if (!haproxy_without_address(stats, ocf_now_ms() + ASK_MS, host,
                                 sizeof host))
        return true;
    *found = has_address(host);
    if (!*found)
        ocf_reason(ocf,
                   "backends: \"%.60s\" has no address; use the name of a "
                   "node, or an IP address",
                   host);
    return false;
}
