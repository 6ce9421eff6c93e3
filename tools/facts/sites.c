#include "tools/facts/sites.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/paths.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/site/link_protocol.h"
#include "lib/event.h"
#include "tools/facts/cluster.h"
#include "tools/facts/hearsay.h"
#include "tools/facts/parameter.h"
#include "tools/facts/reports.h"
#include "tools/facts/run.h"
#include "tools/output/findings.h"

enum { CALL_MS = 10000 };

/* ---- the reports ---- */

/*
 * For how long a report is recent. Each monitor of the promoted node calls the
 * other site, so that follows from the monitor's interval.
 */
static uint64_t recent_ms(const json_t *resource)
{
    char *unit;
    uint64_t ms = strtoul(tree_get_text(tree_find(resource, "monitors", "role",
                                                  "Promoted"),
                                        "interval"),
                          &unit, 10) &
                  UINT32_MAX;

    if (strncmp(unit, "ms", 2) != 0)
        ms *= *unit == 'm' ? 60000 : 1000;
    return site_report_lasts_ms(ms);
}

static uint64_t age_ms(const struct site_report *report)
{
    uint64_t now_ms = event_now_ms();

    return now_ms > report->at_ms ? now_ms - report->at_ms : 0;
}

static bool is_standby(enum site_role role)
{
    return role == SITE_STANDBY || role == SITE_TAKING || role == SITE_TRYING;
}

/*
 * A relay's node keeps answering with its last report even if no monitor renews
 * it, so a recent answer can hold an old report.
 */
static bool is_overdue(const struct site_report *other)
{
    return is_standby(other->role) && age_ms(other) >= other->lasts_ms;
}

/* NULL: it does what its role demands. */
static const char *fault_of(const struct site_report *report)
{
    static const char *const faults[SITE_ROLES] = {
        [SITE_NONE] = "has not accepted a standby site yet",
        [SITE_ACTIVE] = "takes no writes",
        [SITE_CLOSING] = "is closing for a move",
        [SITE_OFFERED] = "has closed for a move",
        [SITE_RECALLING] = "is cancelling a move",
        [SITE_STANDBY] = "does not follow",
        [SITE_TAKING] = "is taking over",
        [SITE_TRYING] = "is opening for a trial",
        [SITE_UNSURE] = "is closed until it hears from the other one",
        [SITE_DEPOSED] =
            "has been replaced as the active site, and does not follow"};

    return report->sound &&
                   (report->role == SITE_ACTIVE || report->role == SITE_STANDBY)
               ? NULL
               : faults[report->role];
}

static void find_trouble(struct sites *sites, const char *name)
{
    const struct site_report *own = &sites->own, *other = &sites->other,
                             *faulty = fault_of(own) != NULL ? own : other;
    char *text = sites->trouble;
    const size_t size = sizeof sites->trouble;

    if (own->role == SITE_TRIAL)
        snprintf(text, size,
                 "This site does not follow during its trial. To end that, "
                 "type: hotwarm site discard %s",
                 name);
    else if (other->at_ms == 0)
        snprintf(text, size, "The other site has not been heard yet%s%s.",
                 *own->why != '\0' ? ": " : "", own->why);
    else if (!sites->heard)
        snprintf(text, size,
                 "The other site has not been heard for %" PRIu64 " s.",
                 age_ms(other) / 1000);
    else if (!sites->reported)
        snprintf(text, size,
                 "No promoted node of this site has reported lately.");
    else if (fault_of(faulty) != NULL)
        snprintf(text, size, "%s site %s%s%s.",
                 faulty == own ? "This" : "The other", fault_of(faulty),
                 *faulty->why == '\0' ? ""
                 : faulty == own      ? ": "
                                      : ". There, the status says: ",
                 faulty->why);
    else if (is_overdue(other))
        snprintf(text, size,
                 "The other site's relay has not been monitored lately.");
    else if (own->role == other->role || own->epoch != other->epoch)
        snprintf(text, size,
                 "The other site has not reported since the roles changed.");
}

static void find_defect(struct sites *sites)
{
    char codes[SITE_DEFECTS_BYTES], *rest = codes;
    const char *code;

    memcpy(codes, sites->other.defects, sizeof codes);
    do
        code = strtok_r(rest, " ", &rest);
    while (code != NULL && node_list_has(sites->own.defects, code));
    if (code != NULL && sites->other.role == SITE_STANDBY)
        snprintf(sites->defect, sizeof sites->defect,
                 "The other site's relay is not ready to take writes (%s). "
                 "The status there has the remedy.",
                 code);
}

void sites_judge(struct sites *sites, const json_t *resource,
                 const struct record *record, const char *own,
                 const char *other)
{
    *sites = (struct sites){0};
    sites->reported = site_report_parse(own, &sites->own) &&
                      sites->own.term == record->term &&
                      age_ms(&sites->own) < recent_ms(resource);
    sites->heard = site_report_parse(other, &sites->other) &&
                   age_ms(&sites->other) < recent_ms(resource);
    if (sites->own.role != site_reported_role(record))
        sites->own.why[0] = '\0';
    hearsay_filter(sites->own.why, sizeof sites->own.why);
    hearsay_filter(sites->other.why, sizeof sites->other.why);
    site_report_update(&sites->own, record);
    find_trouble(sites, tree_get_text(resource, "name"));
    find_defect(sites);
}

void sites_describe(const struct sites *sites, const json_t *resource,
                    json_t *tree)
{
    const char *nodes = cluster_parameter(resource, "site_nodes");
    /* Until its first start, a standby site has no record. */
    enum site_role role =
        sites->own.term == 0 &&
                cluster_is_true(cluster_parameter(resource, "site_standby"),
                                false)
            ? SITE_STANDBY
            : sites->own.role;
    bool active = role == SITE_NONE || role == SITE_ACTIVE,
         follows = sites->trouble[0] == '\0';
    const struct site_lag *lag =
        is_standby(role) ? &sites->own.lag : &sites->other.lag;
    /*
     * Unless the standby site follows, a lag of 0 is not shown: it may have
     * been measured before replication ended.
     */
    const int least =
        follows                                                         ? 0
        : sites->heard && sites->reported && !is_overdue(&sites->other) ? 1
                                                                        : -1;
    char bytes[40] = "unknown", delay[40] = "unknown";

    if (active && *nodes == '\0')
        return;
    tree_string(tree, "site_role", record_role_name(role));
    tree_flag(tree, "site_standby", is_standby(role));
    tree_flag(tree, "site_follows", follows);
    if (sites->other.at_ms != 0) {
        tree_string(tree, "other_site_role",
                    record_role_name(sites->other.role));
        tree_number(tree, "site_contact_ms", age_ms(&sites->other));
    }
    if (!follows)
        tree_string(tree, "site_warning", sites->trouble);
    else if (sites->defect[0] != '\0')
        tree_string(tree, "site_warning", sites->defect);
    if (least >= 0 && lag->bytes >= least) {
        tree_number(tree, "site_lag_bytes", (uint64_t)lag->bytes);
        snprintf(bytes, sizeof bytes, "%" PRId64 " bytes", lag->bytes);
    }
    if (least >= 0 && lag->ms >= least) {
        tree_number(tree, "site_lag_ms", (uint64_t)lag->ms);
        snprintf(delay, sizeof delay, "%.1f s", (double)lag->ms / 1000);
    }
    tree_text(tree, "site_summary",
              "This site is %s. Other site: %s. Lag: %s; delay: %s.",
              active               ? "active"
              : role == SITE_TRIAL ? "in a trial"
              : is_standby(role)   ? "the standby"
                                   : "closed",
              *nodes != '\0' ? nodes : "site_nodes is not set", bytes, delay);
}

bool sites_is_passive(const json_t *tree)
{
    return tree_has(tree, "site_role") &&
           !tree_is(tree, "site_role", record_role_name(SITE_NONE)) &&
           !tree_is(tree, "site_role", record_role_name(SITE_ACTIVE));
}

const char *sites_service(const json_t *tree)
{
    return tree_get_flag(tree, "site_standby") ? "answers reads"
                                               : "takes writes";
}

/* ---- the path ---- */

/* All database agents have the same default. */
static const char *port_of(const json_t *parameters)
{
    return tree_has(parameters, "site_port")
               ? tree_get_text(parameters, "site_port")
               : parameter_default("pgsql", "site_port");
}

/* Returns as run_tool. *said is the answer or the error, and the caller frees it. */
static int ask(const json_t *parameters, const char *host, const char *question,
               char **said)
{
    return run_tool_with_errors(
        (const char *[]){paths_libexec("hotwarm-link"), "ask",
                         tree_get_text(parameters, "site_secret_file"), host,
                         port_of(parameters), question, NULL},
        CALL_MS, said);
}

static bool call_host(json_t *call, const json_t *parameters, const char *host)
{
    char *said, agent[32];
    int code = ask(parameters, host, "hello", &said);
    bool answered = code == 0 && sscanf(said, "%*s %31s", agent) == 1;

    said[strcspn(said, "\n")] = '\0';
    tree_string(call, "host", host);
    tree_string(call, "port", port_of(parameters));
    if (answered)
        tree_string(call, "agent", agent);
    else
        tree_string(call, "error",
                    code == RUN_MISSING ? "hotwarm-link is not installed"
                    : *said != '\0'     ? said
                                        : "no answer");
    free(said);
    return answered;
}

bool sites_rejects(const json_t *call)
{
    return tree_is(call, "error", LINK_REJECTED);
}

const json_t *sites_best_call(const json_t *calls)
{
    const json_t *rejected = tree_find(calls, NULL, "error", LINK_REJECTED);

    TREE_EACH (call, calls, NULL) {
        if (tree_has(call, "agent"))
            return call;
    }
    return rejected != NULL ? rejected
                            : json_array_get(calls, json_array_size(calls) - 1);
}

json_t *sites_call(const json_t *parameters, bool all)
{
    json_t *calls = json_array();
    char *copy = strdup(tree_get_text(parameters, "site_nodes")), *rest = copy,
         *host;

    while ((host = strsep(&rest, NODE_LIST_SEPARATORS)) != NULL) {
        if (*host != '\0' &&
            call_host(tree_object(calls, NULL), parameters, host) && !all)
            break;
    }
    free(copy);
    return calls;
}

/* ---- the settings ---- */

void sites_compare_settings(json_t *result, const json_t *resource,
                            const json_t *call, const char *own)
{
    const char *name = tree_get_text(resource, "name");
    char *said;

    if (!tree_has(call, "agent"))
        return;
    if (ask(json_object_get(resource, "parameters"),
            tree_get_text(call, "host"), LINK_ASK_SETTINGS, &said) != 0) {
        said[strcspn(said, "\n")] = '\0';
        findings_add(result, SITES_SETTINGS_UNKNOWN, name, "the other",
                     *said != '\0' ? said : "no answer");
    } else if (!reports_compare_sites(result, name, own, said)) {
        findings_add(result, SITES_SETTINGS_UNKNOWN, name, "this",
                     "its promoted node has not reported them");
    }
    free(said);
}
