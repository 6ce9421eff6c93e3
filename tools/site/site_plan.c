#include "tools/site/site_plan.h"

#include <time.h>

#include "tools/output/findings.h"

/* Clients would wait while the other site catches up. */
enum { MOVE_LAG_MS = 10000, MOVE_LAG_BYTES = 64 << 20 };

static const char *const summaries[] = {
    [SITE_ORDER_MOVE] = ("This site stops taking writes. The other site takes "
                         "over when it has all of them, and this one "
                         "becomes its standby. "
                         "Clients must connect to the other site."),
    [SITE_ORDER_CANCEL] = ("This site takes writes again, as soon as it is "
                           "certain that the other site will not take over."),
    [SITE_ORDER_PROMOTE] =
        "This site takes writes, without the other site's consent.",
    [SITE_ORDER_OPEN] =
        "This site takes writes again, without asking the other site.",
    [SITE_ORDER_TRIAL] = "This site takes writes for a trial. The other site "
                         "stays the active one.",
    [SITE_ORDER_DISCARD] = "This site undoes the writes of its trial, and "
                           "follows the other site again.",
    [SITE_ORDER_FOLLOW] = "This site becomes the standby of the other site."};

static const char *const choices[SITE_ROLES] = {
    [SITE_ACTIVE] = "is active; it allows move",
    [SITE_CLOSING] = "is closing for a move; it allows move and cancel",
    [SITE_OFFERED] =
        "has closed for a move; it allows move, cancel and promote",
    [SITE_RECALLING] = "is cancelling a move; it allows cancel and promote",
    [SITE_STANDBY] = "is the standby; it allows promote and trial",
    [SITE_TRYING] = "is opening for a trial; it allows discard and promote",
    [SITE_TRIAL] = "is in a trial; it allows discard and promote",
    [SITE_TAKING] = "is taking over; it allows promote",
    [SITE_UNSURE] =
        "has not heard from the other one since it started; it allows open",
    [SITE_DEPOSED] =
        "has been replaced as the active site; it allows follow and promote"};

/*
 * Rounds down, so that whatever is lost is newer than the printed time. The
 * time zone is printed too, because the sites may be in different ones.
 */
static const char *add_time(json_t *result, const char *key, int64_t ms)
{
    time_t seconds = ms / 1000;
    struct tm parts;
    char text[40];

    if (ms <= 0 || localtime_r(&seconds, &parts) == NULL)
        return "unknown";
    strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S %z", &parts);
    tree_string(result, key, text);
    return tree_get_text(result, key);
}

static void check_move(const struct site_plan *plan, json_t *result)
{
    const char *name = plan->group->name;
    const struct site_lag *lag = &plan->sites.other.lag;

    if (plan->sites.trouble[0] != '\0')
        findings_add(result, SITES_NOT_FOLLOWING, name, plan->sites.trouble);
    else if (plan->sites.defect[0] != '\0')
        findings_add(result, SITES_DEFECT, name, plan->sites.defect);
    else if (!tree_has(plan->call, "agent"))
        findings_add(result, SITES_SILENT, name,
                     tree_get_text(plan->call, "host"),
                     tree_get_text(plan->call, "error"));
    else if (!plan->accepts_lag &&
             (lag->ms > MOVE_LAG_MS || lag->bytes > MOVE_LAG_BYTES))
        findings_add(result, SITES_LAGS, name, RULES_NUMBER(MOVE_LAG_MS / 1000),
                     RULES_NUMBER(MOVE_LAG_BYTES >> 20), name);
}

bool site_plan_is_alive(const struct site_report *other)
{
    return (other->role == SITE_ACTIVE && other->sound) ||
           other->role == SITE_CLOSING || other->role == SITE_OFFERED ||
           other->role == SITE_RECALLING || other->role == SITE_TAKING;
}

static void check_promote(const struct site_plan *plan, json_t *result)
{
    const char *name = plan->group->name,
               *host = tree_get_text(plan->call, "host");
    const struct sites *sites = &plan->sites;
    bool answers = tree_has(plan->call, "agent"),
         trial = sites->own.role == SITE_TRIAL,
         standby = trial || site_is_standby(&plan->record);

    if ((answers || sites->heard) && site_plan_is_alive(&sites->other)) {
        findings_add(result, SITES_OTHER_ACTIVE, name, name);
        return;
    }
    if (sites_rejects(plan->call)) {
        findings_add(result, SITES_OTHER_SECRET, name, host);
        return;
    }
    if (standby && (!sites->reported || sites->own.position.count == 0)) {
        findings_add(result, SITES_NO_DATA, name, name);
        return;
    }
    if (trial && plan->keeps_trial)
        findings_add(result, SITES_TRIAL_KEPT, name);
    else if (trial)
        findings_add(result, SITES_TRIAL_RUNS, name, name);
    /*
     * A commit that arrived after the other site's last report also counts as
     * contact.
     */
    int64_t contact_ms = (int64_t)sites->other.at_ms;
    if (standby && sites->own.lag.commit_ms > contact_ms)
        contact_ms = sites->own.lag.commit_ms;
    const char *contact = add_time(result, "last_contact", contact_ms);
    if (standby)
        findings_add(
            result, SITES_LOSS, name,
            add_time(result, "newest_commit", sites->own.lag.commit_ms),
            contact);
    else
        findings_add(result, SITES_LOSS_CLOSED, name, contact);
    findings_add(result, SITES_MUST_BE_OFF, name);
    if (answers)
        findings_add(result, SITES_STILL_ANSWERS, name, host);
}

static void check_trial(const struct site_plan *plan, json_t *result)
{
    const char *name = plan->group->name;

    if (!plan->sites.reported || plan->sites.own.position.count == 0 ||
        plan->record.ending ||
        !record_is_primary(&plan->record, plan->sites.own.node))
        findings_add(result, SITES_NO_DATA, name, name);
    findings_add(result, SITES_TRIAL_CLIENTS, name);
    findings_add(result, SITES_TRIAL_EXPOSED, name);
}

bool site_plan_make(const struct site_plan *plan, json_t *result)
{
    const struct group *group = plan->group;
    const struct record_site *site = &plan->record.site;
    struct record next = plan->record;
    enum site_answer answer = site_order(&next, plan->order, NULL, 0);

    tree_string(
        result, "summary",
        answer != SITE_ALREADY              ? summaries[plan->order]
        : plan->order == SITE_ORDER_DISCARD ? "This site is in no trial."
        : site->role == SITE_STANDBY
            ? "This site is the standby already. To make it the active "
              "one, type hotwarm site move at the other site."
        : site->role == SITE_ACTIVE ? "This site is the active one already."
                                    : "That is under way already.");
    if ((site->epoch == 0 && answer == SITE_REFUSED) ||
        !tree_has(result, "site_role"))
        findings_add(result, SITES_NONE, group->name);
    else if (*cluster_parameter(group->resource, "site_nodes") == '\0')
        findings_add(result, SITES_NO_NODES, group->name, group->name);
    else if (answer == SITE_REFUSED)
        findings_add(result, SITES_WRONG_ROLE, group->name,
                     choices[site_reported_role(&plan->record)]);
    else if (answer == SITE_ALREADY)
        return false;
    else if (!cluster_is_managed(group->cluster, group->resource))
        findings_add(result, SITES_UNMANAGED, group->name);
    else if (plan->order == SITE_ORDER_MOVE)
        check_move(plan, result);
    else if (plan->order == SITE_ORDER_PROMOTE)
        check_promote(plan, result);
    else if (plan->order == SITE_ORDER_OPEN)
        findings_add(
            result, SITES_MAY_BE_PROMOTED, group->name,
            add_time(result, "last_contact", (int64_t)plan->sites.other.at_ms));
    else if (plan->order == SITE_ORDER_TRIAL)
        check_trial(plan, result);
    else if (plan->order == SITE_ORDER_DISCARD &&
             !tree_has(plan->call, "agent"))
        findings_add(result, SITES_TRIAL_APART, group->name);
    else if (plan->order == SITE_ORDER_FOLLOW)
        findings_add(result, SITES_SET_ASIDE, group->name);
    return true;
}
