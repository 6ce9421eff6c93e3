#include "agents/database/rules/site.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/*
 * A promotion without an offer skips this many term names, because the other
 * site may have begun terms since its last report.
 */
enum { UNHEARD_TERMS = 16 };

bool site_is_standby(const struct record *record)
{
    return record->site.role == SITE_STANDBY ||
           record->site.role == SITE_TAKING || record->site.role == SITE_TRYING;
}

bool site_is_trial(enum site_role role)
{
    return role == SITE_TRYING || role == SITE_TRIAL;
}

bool site_is_opening(enum site_role role)
{
    return role == SITE_TAKING || role == SITE_TRYING || role == SITE_KEEPING;
}

enum site_role site_reported_role(const struct record *record)
{
    return record->site.role == SITE_KEEPING ? SITE_TAKING : record->site.role;
}

bool site_has_trial_writes(const struct record *record, uint64_t term,
                           const struct position *position)
{
    return term > 0 && term <= record->site.discarded &&
           !position_has(&record->site.fork, position);
}

bool site_is_forced(const struct record *record)
{
    const struct record_site *site = &record->site;

    return site->role == SITE_TAKING && site->move == 0 &&
           site->epoch % 2 == site->side;
}

bool site_may_open(const struct record *record)
{
    return record->site.role == SITE_NONE || record->site.role == SITE_ACTIVE ||
           record->site.role == SITE_TRIAL;
}

uint64_t site_term_name(const struct record *record)
{
    const struct record_site *site = &record->site;

    if (site->role == SITE_NONE)
        return record->term;
    return 2 * (record->term + site->skipped) + site->side;
}

void site_explain(const struct record *record, const char *resource,
                  char why[SITE_WHY_BYTES])
{
    static const char *const texts[SITE_ROLES] = {
        [SITE_OFFERED] = "the other site has not taken over yet. To take the "
                         "move back: hotwarm site cancel",
        [SITE_RECALLING] =
            "the other site has not confirmed that the move is cancelled. If "
            "it is lost, and off: hotwarm site promote",
        [SITE_TAKING] =
            "this site lacks writes that it is to open with. Cancel a move at "
            "the other site; or, to accept the loss: hotwarm site promote",
        [SITE_UNSURE] =
            "this site was down or has a new record, and cannot ask the other "
            "one. If that is not the active one: hotwarm site open",
        [SITE_DEPOSED] = "the other site has been promoted. To become its "
                         "standby: hotwarm site follow"};
    const char *text = texts[record->site.role];

    why[0] = '\0';
    if (text != NULL)
        snprintf(why, SITE_WHY_BYTES, "%s %s", text, resource);
}

/* --- reports --- */

/*
 * A report must outlast one missed monitor, and a next one that waits for its
 * call to the other site.
 */
uint64_t site_report_lasts_ms(uint64_t monitor_ms)
{
    enum { USUAL_MONITOR_MS = 5000, CALL_MS = 10000 };

    return CALL_MS +
           2 * (monitor_ms > USUAL_MONITOR_MS ? monitor_ms : USUAL_MONITOR_MS);
}

/* Copies the value of the line with that name; "" if there is none. */
static const char *find(const char *text, const char *name, char *value,
                        size_t size)
{
    size_t len = strlen(name);

    while (*text != '\0' &&
           (strncmp(text, name, len) != 0 || text[len] != ' ')) {
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    text += *text != '\0' ? len + 1 : 0;
    snprintf(value, size, "%.*s", (int)strcspn(text, "\n"), text);
    return value;
}

/* -1 if there is none. */
static int64_t number(const char *text, const char *name)
{
    char value[19], *end;
    int64_t read = strtoll(find(text, name, value, sizeof value), &end, 10);

    return end == value || *end != '\0' || read < 0 ? -1 : read;
}

bool site_report_parse(const char *text, struct site_report *report)
{
    char value[POSITION_TEXT_BYTES];
    struct site_report read = {.side = (uint64_t)number(text, "side"),
                               .epoch = (uint64_t)number(text, "epoch"),
                               .move = (uint64_t)number(text, "move"),
                               .term = (uint64_t)number(text, "term"),
                               .name = (uint64_t)number(text, "name"),
                               .sound = number(text, "sound") == 1,
                               .lag = {number(text, "lag_bytes"),
                                       number(text, "lag_ms"),
                                       number(text, "commit")},
                               .at_ms = (uint64_t)number(text, "at"),
                               .lasts_ms = (uint64_t)number(text, "lasts")};

    *report = (struct site_report){.lag = {-1, -1, -1}};
    if (read.side > 1 ||
        (read.epoch | read.move | read.term | read.name | read.at_ms) >
            INT64_MAX ||
        !record_parse_role(find(text, "role", value, sizeof value),
                           &read.role) ||
        !position_parse(find(text, "position", value, sizeof value),
                        &read.position))
        return false;
    read.pair = strtoull(find(text, "pair", value, sizeof value), NULL, 10);
    position_parse(find(text, "lacks", value, sizeof value), &read.lacks);
    find(text, "node", read.node, sizeof read.node);
    find(text, "why", read.why, sizeof read.why);
    find(text, "defects", read.defects, sizeof read.defects);
    *report = read;
    return true;
}

/* The role comes last, so that a text that was cut off is no report. */
void site_report_print(const struct site_report *report,
                       char text[SITE_REPORT_BYTES])
{
    char position[POSITION_TEXT_BYTES], lacks[POSITION_TEXT_BYTES];

    position_print(&report->position, position);
    position_print(&report->lacks, lacks);
    snprintf(text, SITE_REPORT_BYTES,
             "lacks %s\npair %" PRIu64 "\nside %" PRIu64 "\nepoch %" PRIu64
             "\nmove %" PRIu64 "\nterm %" PRIu64 "\nname %" PRIu64
             "\nnode %s\nposition %s\nsound %d\nwhy %.*s\nlag_bytes %" PRId64
             "\nlag_ms %" PRId64 "\ncommit %" PRId64 "\nat %" PRIu64
             "\nlasts %" PRIu64 "\ndefects %s\nrole %s\n",
             lacks, report->pair, report->side, report->epoch, report->move,
             report->term, report->name, report->node, position, report->sound,
             (int)strcspn(report->why, "\n"), report->why, report->lag.bytes,
             report->lag.ms, report->lag.commit_ms, report->at_ms,
             report->lasts_ms, report->defects, record_role_name(report->role));
}

void site_report_update(struct site_report *report, const struct record *record)
{
    const struct record_site *site = &record->site;
    const enum site_role role = site_reported_role(record);
    bool current = report->term == record->term &&
                   strcmp(report->node, record->primary) == 0;

    if (!current || role == SITE_OFFERED)
        report->position = *record_noted(record);
    if (!current || (report->role != role && role != SITE_CLOSING) ||
        !record_is_primary(record, report->node))
        report->sound = false;
    report->role = role;
    report->pair = site->pair;
    report->side = site->side;
    report->epoch = site->epoch;
    report->move = site->move;
    report->term = record->term;
    report->name = site_term_name(record);
}

/* --- changes of the role --- */

static void drop_acks(struct record *record)
{
    record->acks = 0;
    record->changing = false;
    for (size_t i = 0; i < record->count; i++)
        record->nodes[i].next = false;
}

/*
 * Also drops what the new role cannot have: only an active site's primary holds
 * a lease, and no commit waits for a standby at a standby site.
 */
static void set_role(struct record *record, enum site_role role)
{
    record->site.role = role;
    record->site.until.count = 0;
    if (role != SITE_ACTIVE && !record->ending)
        record->leased = 0;
    if (role != SITE_STANDBY)
        return;
    record->leased = record->ahead_term = 0;
    drop_acks(record);
}

/*
 * Ends a trial with a term that has no writes, and whose base is where the
 * trial began. Every node has to report in that term, which finds those with
 * writes of the trial.
 */
static void discard(struct record *record)
{
    record->site.discarded = record->term++;
    record->base = record->site.fork;
    record->ending = true;
    record->unlogged = false;
}

enum site_answer site_order(struct record *record, enum site_order order,
                            const struct position *until, uint64_t now_ms)
{
    static const enum site_role next[][SITE_ROLES] = {
        [SITE_ORDER_MOVE] = {[SITE_ACTIVE] = SITE_CLOSING,
                             [SITE_CLOSING] = SITE_CLOSING,
                             [SITE_OFFERED] = SITE_OFFERED,
                             [SITE_STANDBY] = SITE_STANDBY},
        [SITE_ORDER_CANCEL] = {[SITE_ACTIVE] = SITE_ACTIVE,
                               [SITE_CLOSING] = SITE_ACTIVE,
                               [SITE_OFFERED] = SITE_RECALLING,
                               [SITE_RECALLING] = SITE_RECALLING},
        [SITE_ORDER_PROMOTE] = {[SITE_ACTIVE] = SITE_ACTIVE,
                                [SITE_STANDBY] = SITE_TAKING,
                                [SITE_TAKING] = SITE_TAKING,
                                [SITE_TRYING] = SITE_TAKING,
                                [SITE_TRIAL] = SITE_KEEPING,
                                [SITE_KEEPING] = SITE_KEEPING,
                                [SITE_OFFERED] = SITE_ACTIVE,
                                [SITE_RECALLING] = SITE_ACTIVE,
                                [SITE_DEPOSED] = SITE_ACTIVE},
        [SITE_ORDER_OPEN] =
            {[SITE_ACTIVE] = SITE_ACTIVE, [SITE_UNSURE] = SITE_ACTIVE},
        [SITE_ORDER_TRIAL] = {[SITE_STANDBY] = SITE_TRYING,
                              [SITE_TRYING] = SITE_TRYING,
                              [SITE_TRIAL] = SITE_TRIAL},
        [SITE_ORDER_DISCARD] = {[SITE_STANDBY] = SITE_STANDBY,
                                [SITE_TRYING] = SITE_STANDBY,
                                [SITE_TRIAL] = SITE_STANDBY},
        [SITE_ORDER_FOLLOW] = {
            [SITE_DEPOSED] = SITE_STANDBY, [SITE_STANDBY] = SITE_STANDBY}};
    struct record_site *site = &record->site;
    enum site_role role = next[order][site->role];

    if (role == SITE_NONE || (site->epoch == 0 && order != SITE_ORDER_OPEN))
        return SITE_REFUSED;
    if (role == site->role && role != SITE_TAKING)
        return SITE_ALREADY;
    if (site->role == SITE_TRIAL && order == SITE_ORDER_DISCARD)
        discard(record);
    set_role(record, role);
    if (order != SITE_ORDER_PROMOTE)
        return SITE_DONE;
    if (site->epoch < now_ms / 1000)
        site->epoch = now_ms / 1000;
    site->epoch += site->epoch % 2 == site->side ? 2 : 1;
    site->move = 0;
    if (site_is_opening(role))
        site->skipped += UNHEARD_TERMS;
    if (role == SITE_TAKING && until != NULL)
        site->until = *until;
    return SITE_DONE;
}

/*
 * The record begins with a term, so that any data that a node brings along are
 * foreign, and are neither promoted nor replaced unasked.
 */
void site_found(struct record *record, uint64_t now_ms)
{
    *record = (struct record){.term = 1,
                              .ending = true,
                              .site = {.role = SITE_STANDBY, .pair = now_ms}};
}

static bool is_in_charge(enum site_role role)
{
    return role == SITE_ACTIVE || role == SITE_CLOSING || role == SITE_UNSURE;
}

/* Acts on the report of a site that is in the same epoch as this one. */
static void hear_of_move(struct record *record, const struct site_report *other,
                         bool fresh)
{
    struct record_site *site = &record->site;
    bool offers = site->role == SITE_OFFERED || site->role == SITE_RECALLING;

    /*
     * The other site knows of a later move, or is active after the same one. So
     * this site's record was restored from an older backup, and its primary
     * must not serve.
     */
    if ((is_in_charge(site->role) && other->move > site->move) ||
        (site->role == SITE_UNSURE && other->move == site->move &&
         (other->role == SITE_ACTIVE || other->role == SITE_CLOSING)))
        set_role(record, SITE_DEPOSED);
    if (offers && (other->move > site->move ||
                   (other->move == site->move && is_in_charge(other->role))))
        set_role(record, SITE_STANDBY);
    if (offers && other->role == SITE_STANDBY && other->move == site->move)
        set_role(record, fresh ? SITE_ACTIVE : SITE_UNSURE);
    if (!site_is_standby(record) || other->move <= site->move)
        return;
    if (other->role == SITE_OFFERED) {
        set_role(record, SITE_TAKING);
        site->until = other->position;
        site->move = other->move - 1;
    } else {
        set_role(record, SITE_STANDBY);
        site->move = other->move;
    }
}

/*
 * Pairs a site that has had no partner, and is not a standby site, with the
 * site that reports. It does not pair with a standby site that has followed
 * before: this site's database may be empty, and would then replace the only
 * data that are left.
 */
static void meet(struct record *record, const struct site_report *other,
                 bool fresh)
{
    struct record_site *site = &record->site;

    if (other->epoch == 0) {
        site->role = site->role == SITE_NONE ? SITE_ACTIVE : site->role;
        site->epoch = 2;
    }
    if (other->epoch == 0 || other->role != SITE_STANDBY)
        site->pair = other->pair;
    else if (site->role == SITE_UNSURE && fresh)
        set_role(record, SITE_ACTIVE);
}

/* A site in a trial gives up every offer, by storing the offer's number. */
static void hear_in_trial(struct record_site *site,
                          const struct site_report *other)
{
    if (other->epoch < site->epoch ||
        (other->epoch == site->epoch && other->move < site->move))
        return;
    site->epoch = other->epoch;
    site->move = other->move;
}

static void hear(struct record *record, const struct site_report *other,
                 bool fresh)
{
    struct record_site *site = &record->site;

    if (site->epoch == 0 && !site_is_standby(record))
        meet(record, other, fresh);
    if (site->role == SITE_ACTIVE && other->epoch == 0)
        site->pair = other->pair;
    if (is_in_charge(site->role) && other->role == SITE_ACTIVE &&
        other->epoch > site->epoch)
        site->pair = other->pair;
    if (other->pair != site->pair)
        return;
    if (site_is_trial(site->role)) {
        hear_in_trial(site, other);
        return;
    }
    if (other->epoch > site->epoch) {
        if (site->epoch == 0)
            site->side = 1 - other->side;
        set_role(record, site_is_standby(record) ? SITE_STANDBY : SITE_DEPOSED);
        site->epoch = other->epoch;
        site->move = 0;
    }
    if (other->epoch == site->epoch)
        hear_of_move(record, other, fresh);
    /*
     * An unsure site opens once a fresh report has not deposed it. But if both
     * sites are unsure at the same epoch and move, one record is from a backup,
     * and the administrator decides.
     */
    if (site->role == SITE_UNSURE && fresh &&
        !(other->role == SITE_UNSURE && other->epoch == site->epoch &&
          other->move == site->move))
        set_role(record, SITE_ACTIVE);
    /*
     * A standby site keeps the names of its terms above the other site's.
     * Otherwise it could reuse a name from before the pairing, or one of a
     * standby site that it has replaced.
     */
    if (site_is_standby(record) &&
        other->name / 2 > record->term + site->skipped)
        site->skipped = other->name / 2 - record->term;
}

bool site_hear(struct record *record, const struct site_report *other,
               bool fresh)
{
    const struct record_site old = record->site, *site = &record->site;

    if (record->term > 0 && (other->epoch > 0 || other->role == SITE_STANDBY))
        hear(record, other, fresh);
    return site->role != old.role || site->pair != old.pair ||
           site->epoch != old.epoch || site->move != old.move ||
           site->skipped != old.skipped ||
           position_compare(&site->until, &old.until) != POSITION_SAME;
}

void site_doubt(struct record *record)
{
    set_role(record, SITE_UNSURE);
}

void site_offer(struct record *record, const struct position *position)
{
    set_role(record, SITE_OFFERED);
    record->site.move++;
    record->noted = *position;
    record->noted_term = record->term;
}

void site_decline(struct record *record)
{
    set_role(record, SITE_STANDBY);
    record->site.move++;
}

/* --- the terms of a standby site --- */

/*
 * The last relay may have been rewound, so a node that is ahead of it may be on
 * a discarded branch. The relay's own branch counts.
 */
bool site_has_more(const struct record *record, const struct record_node *node,
                   const struct record_node *own)
{
    if (node == NULL || node->empty || node->diverged ||
        node->term <= record->site.discarded)
        return false;
    if (own == NULL || own->empty || own->diverged)
        return true;
    if (!node->final || node->copies > 0 ||
        strcmp(own->name, record->primary) == 0)
        return false;
    return position_compare(&own->position, &node->position) ==
               POSITION_BEHIND ||
           (position_has(&node->position, record_noted(record)) &&
            !position_has(&own->position, record_noted(record)));
}

static void begin_term(struct record *record, struct record_node *own,
                       const struct position *position)
{
    record->term++;
    record->base = *position;
    record->ending = false;
    memcpy(record->primary, own->name, sizeof record->primary);
    *own = (struct record_node){.term = record->term, .position = record->base};
    memcpy(own->name, record->primary, sizeof own->name);
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *node = &record->nodes[i];

        node->truncated = node->unconfirmed = node->contests = false;
        node->had.count = 0;
    }
}

void site_begin_relay(struct record *record, const char *self)
{
    struct record_node *own = record_find(record, self);

    for (size_t i = 0; i < record->count; i++)
        record->nodes[i].member = false;
    record->complete = own->empty;
    begin_term(record, own, &own->position);
}

bool site_take(struct record *record, const struct position *position,
               const bool gone[RECORD_NODES])
{
    if (!position_has(position, &record->site.until))
        return false;
    for (size_t i = 0; i < record->count; i++) {
        struct record_node *node = &record->nodes[i];

        node->member = node->member && !node->final && node->copies == 0 &&
                       node->term == record->term && !gone[i];
        node->term += node->member;
    }
    drop_acks(record);
    begin_term(record, record_find(record, record->primary), position);
    if (record->site.role == SITE_TRYING) {
        set_role(record, SITE_TRIAL);
        record->site.fork = *position;
        return true;
    }
    set_role(record, SITE_ACTIVE);
    record->site.move++;
    return true;
}
