#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/flow/keys.h"
#include "agents/database/node/ports.h"
#include "lib/ctl.h"
#include "lib/knock.h"
#include "lib/now.h"
#include "tools/doctor/doctor.h"
#include "tools/facts/corosync.h"
#include "tools/facts/firewall.h"
#include "tools/facts/parameter.h"
#include "tools/facts/reports.h"

enum { ASK_MS = 3000 };

/* The server's own default. The agent has none, because it reads the configuration. */
#define CONFIGURED_PORT "6379"

static const struct port {
    const char *agent; /* NULL: the HTTP check of any database */
    const char *parameter;
    const char
        *bind; /* the parameter that limits the addresses it listens on */
    enum {
        ALWAYS,     /* it listens while the resource runs */
        FOR_A_COPY, /* only while it expects one */
        CONFIGURED /* always, but the server's configuration may name another port */
    } listens;
    bool optional; /* without it, the resource is only slower */
} ports[] = {
    {"pgsql", "pgport", "pghost", ALWAYS, false},
    {"mysql", "replication_port", "bind_address", ALWAYS, false},
    {"mysql", "copy_port", "", FOR_A_COPY, false},
    {"redis", "port", "bind_address", CONFIGURED, false},
    {"replica", "lane_port", "", ALWAYS, true},
    {NULL, "http_port", "", ALWAYS, false},
};

/* As struct knock has it. */
static int knock(const char *host, const char *port)
{
    struct knock one = {host, (unsigned)strtoul(port, NULL, 10), 0};

    knock_all(&one, 1);
    return one.error;
}

static const char *address_of(const json_t *cluster, const char *node)
{
    return corosync_address(
        json_object_get(cluster, "corosync"),
        tree_get_number(tree_find(cluster, "nodes", "name", node), "id"));
}

static bool runs_on(const struct group *group, const char *node)
{
    return cluster_role(group->cluster, group->resource, node)[0] != '\0';
}

/* One node's attempt to reach a port of another. */
struct attempt {
    const char *from, *node, *host, *number;
    int error;
};

/* Returns the error of the finding that it adds, or 0. */
static int judge(json_t *result, const struct group *group,
                 const struct port *port, const struct attempt *attempt)
{
    const json_t *member =
        tree_find(group->tree, "members", "node", attempt->node);
    /*
     * A refused connection points to a firewall only if the server should be
     * listening there now. One that does not replicate may be empty, and an
     * empty server stays off the network.
     */
    bool listens = port->listens != FOR_A_COPY &&
                   tree_get_flag(member, "sound") &&
                   cluster_parameter(group->resource, port->bind)[0] == '\0';

    if (attempt->error == 0 || (attempt->error == ECONNREFUSED && !listens))
        return 0;
    tree_copy(findings_add(result,
                           port->agent == NULL ? DOCTOR_HTTP_PORT
                           : port->optional    ? DOCTOR_LANE_PORT
                                               : DOCTOR_PORT,
                           group->name, attempt->from, attempt->host,
                           attempt->number, knock_error_text(attempt->error),
                           attempt->node, FIREWALL_COMMAND(attempt->number)),
              member, "node");
    return attempt->error;
}

static const char *number_of(const struct group *group, const struct port *port)
{
    const char *number = parameter_text(group->resource, port->parameter);

    return number[0] == '\0' && port->listens == CONFIGURED ? CONFIGURED_PORT
                                                            : number;
}

/* Whether this node can try that port itself. */
static bool is_known(const struct group *group, const struct port *port)
{
    const char *local = tree_get_text(group->cluster, "local");

    return runs_on(group, local) && number_of(group, port)[0] != '\0' &&
           (port->listens != CONFIGURED ||
            cluster_parameter(group->resource, port->parameter)[0] != '\0' ||
            knock(address_of(group->cluster, local), CONFIGURED_PORT) == 0);
}

static void try_from_here(json_t *result, const struct group *group,
                          const struct port *port)
{
    struct attempt attempt = {.from = tree_get_text(group->cluster, "local"),
                              .number = number_of(group, port)};

    TREE_EACH (member, group->tree, "members") {
        attempt.node = tree_get_text(member, "node");
        attempt.host = address_of(group->cluster, attempt.node);
        if (strcmp(attempt.node, attempt.from) == 0 ||
            attempt.host[0] == '\0' || !runs_on(group, attempt.node))
            continue;
        attempt.error = knock(attempt.host, attempt.number);
        judge(result, group, port, &attempt);
    }
}

/* What the last monitor on `from` could not reach. `tried`: try_from_here has a newer result
 * for this node and the first link. Returns whether it has added a finding about a refused connection. */
static bool take_report(json_t *result, const struct group *group,
                        const struct port *port, const char *from, char *lines,
                        bool tried)
{
    struct attempt attempt = {.from = from};
    bool refused = false;

    tried = tried && tree_is(group->cluster, "local", from);
    while (lines != NULL) {
        char *line = strsep(&lines, "\n");

        attempt.node = strsep(&line, " ");
        attempt.host = strsep(&line, " ");
        attempt.number = strsep(&line, " ");
        if (line == NULL || !runs_on(group, attempt.node) ||
            (strcmp(attempt.number, number_of(group, port)) != 0 &&
             port->listens != CONFIGURED) ||
            (tried && strcmp(attempt.host,
                             address_of(group->cluster, attempt.node)) == 0))
            continue;
        attempt.error = (int)strtol(line, NULL, 10);
        refused |= judge(result, group, port, &attempt) == ECONNREFUSED;
    }
    return refused;
}

/* False: the group does not answer. *refused is the result of take_report. */
static bool read_report(json_t *result, const struct group *group,
                        const struct port *port, const char *run_dir,
                        const char *from, bool tried, bool *refused)
{
    char path[PATH_MAX], key[PATH_MAX];
    redisReply *reply;

    snprintf(path, sizeof path, "%s/%s.sock", run_dir,
             cluster_parameter(group->resource, "replica_group"));
    snprintf(key, sizeof key, PORTS_KEY, group->name, from);
    if (ctl_ask(path, now_ms() + ASK_MS, 2, (const char *const[]){"GET", key},
                &reply) != 0)
        return false;
    *refused = reply->type == REDIS_REPLY_STRING &&
               take_report(result, group, port, from, reply->str, tried);
    freeReplyObject(reply);
    return true;
}

/*
 * A report may be from a moment when the other server was restarting, as at the
 * end of a copy. So a refusal counts only if the next report has it too. A node
 * that is taking a copy itself may not report again in time, and is skipped.
 */
static void take_reports(json_t *result, const struct group *group,
                         const struct port *port, const char *run_dir,
                         bool tried)
{
    TREE_EACH (member, group->tree, "members") {
        const char *from = tree_get_text(member, "node");
        json_t *draft;
        bool answers, refused = false;

        /*
         * The health is also unknown if the group does not answer, which
         * another finding reports.
         */
        if (!tree_has(member, "health") || tree_is(member, "health", "unknown"))
            continue;
        draft = json_object();
        answers =
            read_report(draft, group, port, run_dir, from, tried, &refused);
        json_decref(draft);
        if (refused && !reports_await(group, run_dir, member) &&
            rules_match(member, MEMBER_COPYING))
            continue;
        if (!answers ||
            !read_report(result, group, port, run_dir, from, tried, &refused))
            return;
    }
}

void doctor_ports(json_t *result, const struct group *group,
                  const char *run_dir)
{
    if (strcmp(cluster_parameter(group->resource, "lanes"), "off") == 0)
        return;
    for (size_t i = 0; i < sizeof ports / sizeof ports[0]; i++) {
        const struct port *port = &ports[i];

        if (port->agent != NULL
                ? !tree_is(group->resource, "agent", port->agent)
                : !cluster_is_database(group->resource))
            continue;
        bool tried = is_known(group, port);
        if (tried)
            try_from_here(result, group, port);
        if (port->agent != NULL)
            take_reports(result, group, port, run_dir, tried);
    }
}
