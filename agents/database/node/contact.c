#include "agents/database/node/contact.h"

#include <inttypes.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/node/pooler.h"
#include "agents/database/node/role.h"
#include "agents/database/node/turn.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/rules/precondition.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/site/link.h"
#include "lib/event.h"

enum {
    ANSWER_MS = 5000,
    LATELY_MS = 7000,
    PROGRESS_MS = 10000,
    RESTART_MS = 60000 /* from the stop of a crashed server to its start */
};

/* --- for the flow --- */

static void load_key(struct action *action, const char *key,
                     struct site_report *report)
{
    struct record_store_conn *store = &action->store;

    site_report_parse(record_store_text(GROUP_QUERY(
                          store, "GET", GROUP_KEY(store, key, NULL))),
                      report);
}

static void save_key(struct action *action, const char *key,
                     const struct site_report *report)
{
    struct record_store_conn *store = &action->store;
    struct site_report dated = *report;
    char text[SITE_REPORT_BYTES];

    dated.at_ms = event_now_ms();
    site_report_print(&dated, text);
    GROUP_ASK(store, "SET", GROUP_KEY(store, key, NULL), text);
}

/* The sites' clocks may differ, so a report is sent with the time that it has left. */
static void load(void *context, bool other, struct site_report *report)
{
    uint64_t now_ms = event_now_ms(), age_ms;

    load_key(context, other ? SITE_OTHER_KEY : SITE_KEY, report);
    age_ms = now_ms > report->at_ms ? now_ms - report->at_ms : 0;
    report->lasts_ms -= age_ms < report->lasts_ms ? age_ms : report->lasts_ms;
    report->at_ms = now_ms;
}

static void list_defects(const char *text, char codes[SITE_DEFECTS_BYTES])
{
    struct precondition_defect defect;
    size_t len = 0;

    codes[0] = '\0';
    while (precondition_next_defect(&text, &defect)) {
        if (defect.effect >= PRECONDITION_UNREADY &&
            !node_list_has(codes, defect.code) &&
            len + strlen(defect.code) + 1 < SITE_DEFECTS_BYTES)
            len += (size_t)snprintf(codes + len, SITE_DEFECTS_BYTES - len,
                                    "%s ", defect.code);
    }
}

static void save(void *context, const struct site_report *own)
{
    struct action *action = context;
    struct site_report old, renewed = *own;

    list_defects(action->store.defects, renewed.defects);
    load(action, false, &old);
    renewed.lasts_ms = site_report_lasts_ms((uint64_t)ocf_meta("interval", 0));
    /*
     * Only a monitor knows its interval, so another action must not shorten the
     * time for which the report counts.
     */
    if (renewed.lasts_ms < old.lasts_ms && ocf_meta("interval", 0) == 0)
        renewed.lasts_ms = old.lasts_ms;
    if (old.role != own->role)
        ocf_log(action->ocf, LOG_NOTICE, "this site's role is now: %s",
                record_role_name(own->role));
    save_key(action, SITE_KEY, &renewed);
}

static void ask(void *context, const struct site_report *own,
                struct site_report *other)
{
    struct action *action = context;
    char question[SITE_REPORT_BYTES], answer[SITE_REPORT_BYTES];

    site_report_print(own, question);
    if (link_ask(action->ocf, question, answer, sizeof answer,
                 budget_soon_ms(action->ocf, BUDGET_PROGRESS, ANSWER_MS),
                 other->why) != 0)
        return;
    if (!site_report_parse(answer, other))
        snprintf(other->why, sizeof other->why,
                 "its answer cannot be read: upgrade this site");
    else if (other->pair == own->pair || other->role == SITE_NONE ||
             own->role == SITE_NONE)
        save_key(action, SITE_OTHER_KEY, other);
}

static void note(void *context, enum failover_site_event event)
{
    struct action *action = context;

    if (event == FAILOVER_SITE_INFORMED) {
        run_dir_note(action->ocf, "informed", "1");
        return;
    }
    if (event != FAILOVER_SITE_ROUTINE)
        turn_yield(false);
    else if (ocf_meta("interval", 0) > 0 || action->database.urgent)
        turn_yield_promoted();
    if (event == FAILOVER_SITE_STAYS)
        ocf_log(action->ocf, LOG_WARNING,
                "cancelling the move to " SITE_NODE ": %s",
                action->failover.out.why);
    if (event == FAILOVER_SITE_MOVES) {
        ocf_log(action->ocf, LOG_NOTICE, "closing for a move to " SITE_NODE);
        pooler_pause(action);
    }
    if (event == FAILOVER_SITE_MOVES || event == FAILOVER_SITE_CLOSES)
        role_tell(action->ocf, ROLE_SITE_CLOSING);
}

static uint64_t read_note(const struct ocf *ocf, const char *name)
{
    char text[RUN_DIR_NOTE_BYTES];

    return strtoull(run_dir_read_note(ocf, name, text), NULL, 10);
}

static void attach(struct action *action)
{
    static const struct failover_site site = {ask, load, save, note};
    struct failover *failover = &action->failover;

    failover->founds = ocf_number(action->ocf, DATABASE_SITE_STANDBY) == 1;
    if (!link_is_set(action->ocf))
        return;
    failover->site = &site;
    failover->format = read_note(action->ocf, "format");
    failover->mode.informed = read_note(action->ocf, "informed") == 1;
}

void contact_begin(struct action *action, struct ocf *ocf)
{
    action_begin(action, ocf);
    attach(action);
}

void contact_note_start(struct action *action)
{
    const struct ocf *ocf = action->ocf;

    if (ocf_now_ms() < read_note(ocf, "informed.until"))
        note(action, FAILOVER_SITE_INFORMED);
    else
        run_dir_remove(ocf, "informed");
    run_dir_remove(ocf, "informed.until");
    run_dir_note(ocf, "format", "%d", RECORD_FORMAT);
    attach(action);
}

void contact_note_stop(const struct ocf *ocf, bool crashed)
{
    run_dir_remove(ocf, "format");
    if (run_dir_remove(ocf, "informed") && crashed)
        run_dir_note(ocf, "informed.until", "%" PRIu64,
                     ocf_now_ms() + RESTART_MS);
}

/* --- beside the actions --- */

/*
 * Whether the site's role asks this node, as the record's primary, to open or
 * close. `moves`: closing for a move counts too. That takes long, so it is only
 * for a process whose answer the other site does not wait for.
 */
static bool is_due(struct action *action, bool moves)
{
    struct site_report own;
    struct record record;

    if (record_store_group.read(&action->store, &record) != 0 ||
        strcmp(record.primary, action->self) != 0)
        return false;
    if (record.site.role != SITE_DEPOSED)
        return site_is_opening(record.site.role) ||
               (moves && record.site.role == SITE_CLOSING);
    load(action, false, &own);
    return own.role != SITE_DEPOSED;
}

/* Does now what the next monitor would do. */
static void hasten(struct action *apart, bool moves)
{
    struct ocf *ocf = apart->ocf;
    struct program_seen program;
    struct action action;

    if (!is_due(apart, moves) ||
        !turn_take(ocf, TURN_AWAITED, ocf_now_ms() + ANSWER_MS) ||
        !is_due(apart, moves))
        return;
    program_look(ocf, &program);
    if (program.state != PROGRAM_RUNS || !program.promoted)
        return;
    contact_begin(&action, ocf);
    action.database.purpose = DATABASE_TO_TEND;
    action.failover.mode.unhurried = moves;
    action_limit_progress(&action, PROGRESS_MS);
    role_publish(&action, failover_monitor_primary(&action.failover), true);
    action_end(&action);
}

void contact_tend(struct action *action)
{
    struct site_report other;

    if (action->failover.site == NULL || !action->failover.out.writable ||
        action->store.ctl == NULL)
        return;
    load_key(action, SITE_OTHER_KEY, &other);
    if (action->failover.out.move_is_due || other.role != SITE_STANDBY ||
        event_now_ms() - other.at_ms >= LATELY_MS)
        process_call(action->ocf, PROCESS_SITE, "site-call", NULL, -1);
}

int contact_run_call(struct ocf *ocf)
{
    struct action action;

    alarm((unsigned)((ocf_deadline_ms(ocf) - ocf_now_ms()) / 1000) + 1);
    action_begin_apart(&action, ocf);
    attach(&action);
    if (failover_site_call(&action.failover))
        hasten(&action, true);
    action_end(&action);
    return OCF_SUCCESS;
}

void contact_answer(struct ocf *ocf, const char *report, struct buf *answer)
{
    struct site_report other, own;
    char text[SITE_REPORT_BYTES];
    struct action action;

    if (!link_is_set(ocf) || !site_report_parse(report, &other)) {
        ocf_reason(ocf, "its agent cannot read the question: upgrade it");
        return;
    }
    action_begin_apart(&action, ocf);
    attach(&action);
    if (failover_site_hear(&action.failover, &other))
        hasten(&action, false);
    if (failover_site_report(&action.failover, &own)) {
        if (other.pair == own.pair || own.role == SITE_NONE)
            save_key(&action, SITE_OTHER_KEY, &other);
        site_report_print(&own, text);
        buf_printf(answer, "%s", text);
    } else {
        ocf_reason(ocf, "%s", action.store.why);
    }
    action_end(&action);
}
