#include "agents/database/node/ports.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agents/common/launch.h"
#include "agents/database/node/action.h"
#include "agents/database/report/inspection.h"
#include "agents/database/rules/phrases.h"
#include "lib/buf.h"
#include "lib/knock.h"

enum { MEMBERSHIP_MS = 1000, COMMAND_BYTES = 96 };

/* False if there is no time for this, or the group has already failed in this action. */
static bool prepare(struct action *action, struct record *record,
                    unsigned *port)
{
    return action->store.ctl != NULL &&
           !budget_is_spent(&action->database, BUDGET_WAIT) &&
           (*port = action->kind->port(action->failover.driver_context)) != 0 &&
           record_store_group.read(&action->store, record) == 0;
}

static bool is_peer(struct action *action, const char *node)
{
    return strcasecmp(node, action->self) != 0 &&
           action->failover.is_online(action->failover.online_context, node);
}

/* --- whether another node's server runs --- */

static enum failover_port answer_of(const struct knock *knocks, size_t count)
{
    enum failover_port answer = FAILOVER_PORT_SILENT;

    for (size_t i = 0; i < count; i++) {
        if (knocks[i].error == 0)
            return FAILOVER_PORT_OPEN;
        if (knocks[i].error == ECONNREFUSED)
            answer = FAILOVER_PORT_CLOSED;
    }
    return answer;
}

static bool ask_membership(struct launch *launch, unsigned id)
{
    char command[COMMAND_BYTES];
    const char *const argv[] = {"/bin/sh", "-c", command, NULL};

    snprintf(command, sizeof command,
             "exec corosync-cmapctl -g runtime.members.%u.status >&2", id);
    return launch_start(launch, (char *const *)argv) == 0;
}

/* True also if Corosync is slow to answer. */
static bool is_member(struct launch *launch)
{
    launch_poll(launch, MEMBERSHIP_MS);
    launch_end(launch);
    if (!launch->ended)
        kill(launch->pid, SIGKILL);
    return !launch->ended || strstr(launch->line, "= joined") != NULL;
}

/* One knock for each of the node's addresses. */
static size_t list_links(const struct action *action, const char *node,
                         unsigned port, struct knock knocks[NODES_MAX],
                         unsigned *id)
{
    const struct nodes *links = &action->database.links;
    size_t count = 0;

    for (size_t i = 0; i < links->count; i++) {
        if (strcasecmp(links->list[i].name, node) != 0)
            continue;
        knocks[count++] = (struct knock){links->list[i].address, port, 0};
        *id = links->list[i].id;
    }
    return count;
}

/*
 * Tries the port of a node that is offline. Usually it has been fenced, and
 * clients are waiting. So it gets the whole time to answer only if it is still
 * a member of Corosync.
 */
static enum failover_port try_offline(struct action *action, unsigned id,
                                      struct knock *knocks, size_t count)
{
    struct launch launch;
    bool asked;

    if (count == 0 || id == action->departed_id)
        return FAILOVER_PORT_SILENT;
    asked = ask_membership(&launch, id);
    knock_briefly(knocks, count);
    if (!asked || is_member(&launch))
        knock_all(knocks, count);
    else if (answer_of(knocks, count) == FAILOVER_PORT_SILENT)
        action->departed_id = id;
    return answer_of(knocks, count);
}

enum failover_port ports_try(void *context, const char *node)
{
    struct action *action = context;
    unsigned port = action->kind->port(action->failover.driver_context), id = 0;
    struct knock knocks[NODES_MAX];
    size_t count = list_links(action, node, port, knocks, &id);

    if (port == 0)
        return FAILOVER_PORT_SILENT;
    if (!is_peer(action, node))
        return try_offline(action, id, knocks, count);
    if (count == 0)
        knocks[count++] = (struct knock){node, port, 0};
    knock_all(knocks, count);
    return answer_of(knocks, count);
}

/* --- for people --- */

void ports_explain(struct action *action)
{
    char *why = action->failover.out.why, before[DECISION_WHY_BYTES];
    struct record record;
    struct knock knock;

    /* A reason that ends in a command must not be cut off. */
    if (strstr(why, PHRASES_COMMAND) != NULL ||
        !prepare(action, &record, &knock.port) || record.term == 0 ||
        record.ending || !is_peer(action, record.primary) ||
        record_is_final(&record, record_get(&record, record.primary)))
        return;
    knock.host = database_address(&action->database, record.primary);
    knock_all(&knock, 1);
    if (knock.error == 0)
        return;
    action->failover.out.reason =
        health_make_reason(HEALTH_UNREACHABLE, record.primary);
    action->failover.out.reason.port = knock.port;
    snprintf(before, sizeof before, "%s",
             strncmp(why, PHRASES_CANNOT_CONNECT,
                     strlen(PHRASES_CANNOT_CONNECT)) == 0
                 ? ""
                 : why);
    snprintf(why, DECISION_WHY_BYTES,
             PHRASES_CANNOT_CONNECT "%.60s port %u (%.60s): %.60s%s%.280s",
             record.primary, knock.port, knock.host,
             knock_error_text(knock.error), before[0] != '\0' ? "; " : "",
             before);
}

/* A node on which nothing answers for that port, at any address; or NULL. */
static const char *find_silent(const struct knock *knocks,
                               const char *const *names, size_t count,
                               unsigned port)
{
    for (size_t i = 0; i < count; i++) {
        bool answers = false;

        for (size_t j = 0; j < count; j++)
            answers |= strcmp(names[i], names[j]) == 0 &&
                       knocks[j].port == port &&
                       answer_of(&knocks[j], 1) != FAILOVER_PORT_SILENT;
        if (!answers)
            return names[i];
    }
    return NULL;
}

/* Returns as find_silent. */
static const char *list_unreachable(struct action *action,
                                    const struct record *record, unsigned port,
                                    struct buf *text)
{
    const struct nodes *links = &action->database.links;
    const struct database_kind *kind = action->kind;
    const unsigned ports[] = {
        port, kind->copy_port != NULL
                  ? kind->copy_port(action->failover.driver_context)
                  : 0};
    struct knock knocks[2 * NODES_MAX];
    const char *names[2 * NODES_MAX];
    size_t count = 0;

    for (size_t i = 0; i < links->count; i++) {
        const struct node *link = &links->list[i];

        if (record_get(record, link->name) == NULL ||
            !is_peer(action, link->name))
            continue;
        for (size_t j = 0; j < 2 && ports[j] != 0; j++) {
            names[count] = link->name;
            knocks[count++] = (struct knock){link->address, ports[j], 0};
        }
    }
    knock_all(knocks, count);
    for (size_t i = 0; i < count; i++) {
        if (knocks[i].error != 0 &&
            (knocks[i].error != ECONNREFUSED || knocks[i].port == port))
            buf_printf(text, "%s %s %u %d\n", names[i], knocks[i].host,
                       knocks[i].port, knocks[i].error);
    }
    return find_silent(knocks, names, count, port);
}

void ports_publish(struct action *action)
{
    struct record_store_conn *store = &action->store;
    const char *key = GROUP_KEY(store, PORTS_KEY, action->self);
    struct record record;
    struct buf text = {0};
    unsigned port;

    if (!prepare(action, &record, &port))
        return;
    const char *silent = list_unreachable(action, &record, port, &text);
    const bool failed_before =
        record_store_number(GROUP_ASK(store, "EXISTS", key)) == 1;

    action->unreachable = failed_before ? silent : NULL;
    if (text.len > 0)
        record_store_report(store, key, buf_text(&text));
    else if (failed_before)
        GROUP_ASK(store, "DEL", key);
    buf_free(&text);
}

/* What nftables does to new connections to the server, apart from the lease's filter. */
struct firewall {
    unsigned accepts, drops; /* rules that name the port */
    unsigned open;           /* those that accept it from any address */
    unsigned closed;         /* an input chain refuses what no rule accepts */
};

#define FIREWALL_FORMAT "%u %u %u %u"

static bool parse_firewall(const char *text, struct firewall *firewall)
{
    return text != NULL &&
           sscanf(text, FIREWALL_FORMAT, &firewall->accepts, &firewall->drops,
                  &firewall->open, &firewall->closed) == 4;
}

/*
 * A rule that bans a named set of addresses does not count: fail2ban adds one
 * only on a node where clients have failed to log in, so the nodes would
 * differ. False: listing the ruleset takes too long.
 */
static bool read_firewall(unsigned port, struct firewall *firewall)
{
    static const char script[] =
        "rules=$(PATH=/usr/sbin:/usr/bin timeout 1 nft -st list ruleset)\n"
        "[ $? != 124 ] && printf '%s\\n' \"$rules\" | awk -v port=\"$0\" '\n"
        "{ gsub(/(comment )?\"[^\"]*\"/, \"\") }\n"
        "$1 == \"table\" { own = $3 ~ /^hotwarm/ }\n"
        "$1 == \"chain\" { hook = \"\" }\n"
        "$3 == \"hook\" { hook = $4 }\n"
        "own || hook ~ /output|forward|postrouting|egress/ { next }\n"
        "hook == \"input\" && /(policy |^\\t*(counter )?)(drop|reject)/ { "
        "closed = 1 }\n"
        "$0 !~ \"(tcp|th) dport ([{][^}]* |[{] )?\" port \"[ ,]\" { next }\n"
        "/ accept/ { accepts++; if (!/saddr|iif/) open++ }\n"
        "/ (drop|reject)|REJECT/ && !/saddr @/ { drops++ }\n"
        "END { print accepts + 0, drops + 0, open + 0, closed + 0 }' >&2";
    char number[16];
    const char *const argv[] = {"/bin/sh", "-c", script, number, NULL};
    struct launch launch;

    snprintf(number, sizeof number, "%u", port);
    return launch_start(&launch, (char *const *)argv) == 0 &&
           launch_finish(&launch, ocf_now_ms() + INSPECTION_WAIT_MS) &&
           parse_firewall(launch.line, firewall);
}

/*
 * No node can connect the way a client does, and the rules may name the node's
 * own addresses. So the nodes compare only how many rules accept and refuse the
 * port. A standby may be more open than its primary.
 */
static void check_firewall(struct inspection *inspection, unsigned port)
{
    const enum precondition row = PRECONDITION_FIREWALL;
    struct firewall own = {0}, primary = {0};
    const bool known = read_firewall(port, &own);
    const bool suspect =
        !inspection_is_promoted(inspection) && (own.closed || own.drops > 0);

    if (!known ||
        (suspect &&
         !parse_firewall(inspection_fact(inspection, row, 0), &primary))) {
        inspection_keep(inspection, row);
        return;
    }
    inspection_trait(inspection, row, INSPECTION_FACT FIREWALL_FORMAT,
                     own.accepts, own.drops, own.open, own.closed);
    if (!suspect)
        return;
    if (own.drops > 0 && primary.drops == 0)
        inspection_fail(inspection, row,
                        "unlike the primary's, its firewall has a rule that "
                        "refuses connections to port %u",
                        port);
    else if (own.open == 0 && own.accepts < primary.accepts)
        inspection_fail(inspection, row,
                        "its firewall has fewer rules that open port %u than "
                        "the primary's (%u of %u)",
                        port, own.accepts, primary.accepts);
}

void ports_inspect(const struct action *action, struct inspection *inspection)
{
    const unsigned port = action->kind->port(action->failover.driver_context);

    inspection_checked(inspection, PRECONDITION_PEERS);
    if (action->unreachable != NULL)
        inspection_fail(inspection, PRECONDITION_PEERS,
                        "it gets no answer from %s on port %u",
                        action->unreachable, port);
    if (port != 0 && inspection_is_due(inspection, PRECONDITION_FIREWALL))
        check_firewall(inspection, port);
}
