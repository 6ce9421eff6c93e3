#include "agents/balancer/balancer_follow.h"

#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/balancer/backends.h"
#include "agents/balancer/balancer_config.h"
#include "agents/balancer/balancer_param.h"
#include "agents/balancer/haproxy_cli.h"
#include "agents/common/followers.h"
#include "agents/common/nodes.h"

enum { ANSWER_MS = 500 };

static bool follows(const struct ocf *ocf)
{
    return ocf_given(ocf, BALANCER_FOLLOWS) && ocf_good(ocf, BALANCER_FOLLOWS);
}

void balancer_follow_join(const struct ocf *ocf)
{
    int rc = follows(ocf)
                 ? followers_join(ocf, ocf_text(ocf, BALANCER_FOLLOWS), NULL)
                 : 0;

    if (rc != 0)
        ocf_log(ocf, LOG_WARNING, "cannot follow %s: %s",
                ocf_text(ocf, BALANCER_FOLLOWS), strerror(rc));
}

void balancer_follow_leave(const struct ocf *ocf)
{
    if (follows(ocf))
        followers_leave(ocf, ocf_text(ocf, BALANCER_FOLLOWS));
}

static void set_health(const struct ocf *ocf, const char *backend, bool up)
{
    char command[2 * NODES_NAME_BYTES + 64];
    struct buf answer = {0};

    snprintf(command, sizeof command, "set server servers/%s.primary health %s",
             backend, up ? "up" : "down");
    haproxy_ask(BALANCER_STATS(ocf), command, ocf_now_ms() + ANSWER_MS,
                &answer);
    buf_free(&answer);
}

/* It succeeds in any case: a balancer must not fail the database's demotion. */
int balancer_follow(struct ocf *ocf)
{
    struct backends backends = {.count = 0};
    char node[NODES_NAME_BYTES];
    const char *named = NULL;
    bool up = false;

    followers_lock(ocf);
    if (!followers_news(ocf_text(ocf, BALANCER_FOLLOWS), &up, node,
                        sizeof node))
        return OCF_SUCCESS;
    backends_parse(ocf_text(ocf, BALANCER_BACKENDS), &backends);
    for (size_t i = 0; i < backends.count; i++) {
        if (strcasecmp(backends.list[i].name, node) == 0)
            named = backends.list[i].name;
    }
    for (size_t i = 0; up && named != NULL && i < backends.count; i++) {
        if (backends.list[i].name != named)
            set_health(ocf, backends.list[i].name, false);
    }
    if (named != NULL)
        set_health(ocf, named, up);
    return OCF_SUCCESS;
}
