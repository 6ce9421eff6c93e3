#include "agents/database/node/retention.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/node/action.h"
#include "agents/database/report/details.h"
#include "agents/database/runtime/incident.h"

struct survey {
    struct action *action;
    const struct tally_lags *lags;
    struct record record;
    struct health health[RECORD_NODES];
    struct buf stored; /* REACHED_KEY */
    struct retention retention;
};

static const char *read_key(struct action *action, const char *key,
                            const char *node)
{
    struct record_store_conn *store = &action->store;

    store->deadline_ms =
        budget_soon_ms(action->ocf, BUDGET_PUBLISH, DETAILS_WAIT_MS);
    return record_store_text(
        GROUP_ASK(store, "GET", GROUP_KEY(store, key, node)));
}

/* --- the members --- */

/* Returns what follows it. */
static const char *parse_position(const char *text, struct position *position)
{
    const size_t len = strcspn(text, " \n");
    char word[POSITION_TEXT_BYTES];

    snprintf(word, sizeof word, "%.*s", (int)len, text);
    position_parse(word, position);
    return text + len;
}

/*
 * The member as REACHED_KEY has it. Without a line there, it has no position.
 */
static struct retention_member recall(struct survey *survey, const char *name)
{
    const struct retention_member unknown = {.name = name,
                                             .kept = RETENTION_UNKNOWN,
                                             .room_bytes = RETENTION_UNKNOWN,
                                             .room_ms = RETENTION_UNKNOWN};
    char ending[RECORD_NAME_BYTES + 2];

    snprintf(ending, sizeof ending, " %s\n", name);
    for (const char *line = buf_text(&survey->stored), *end;
         (end = strchr(line, '\n')) != NULL && end - line > 2; line = end + 1) {
        struct retention_member member = unknown;

        member.given_up = *line == '1';
        if (strncmp(parse_position(line + 2, &member.position), ending,
                    strlen(ending)) == 0)
            return member;
    }
    return unknown;
}

/*
 * A member that does not follow may report less than it did before, as while
 * its server replays its own log again. Its known position does not go back
 * then.
 */
static void advance(struct retention_member *member,
                    const struct position *reported)
{
    if (reported->count > 0 && (member->presence == RETENTION_FOLLOWS ||
                                !position_has(&member->position, reported)))
        member->position = *reported;
}

static bool is_connected(const struct survey *survey, const char *name)
{
    for (size_t i = 0; i < survey->lags->count; i++) {
        if (strcmp(survey->lags->list[i].node, name) == 0)
            return true;
    }
    return false;
}

static enum retention_presence find_presence(const struct survey *survey,
                                             size_t index)
{
    const struct failover *failover = &survey->action->failover;
    const enum health_state state = survey->health[index].state;
    const char *name = survey->record.nodes[index].name;

    /*
     * No log needs to be kept for the record's primary: until it is replaced,
     * no node has more. So it counts as following, and its successor does no
     * work for it during the takeover.
     */
    if (strcmp(name, survey->record.primary) == 0)
        return RETENTION_FOLLOWS;
    if (!failover->is_online(failover->online_context, name))
        return RETENTION_AWAY;
    if (state == HEALTH_STREAMING)
        return RETENTION_FOLLOWS;
    if (is_connected(survey, name))
        return RETENTION_RETURNS;
    return state == HEALTH_UNKNOWN || state == HEALTH_STALLED ||
                   state == HEALTH_PRIMARY
               ? RETENTION_AWAY
               : RETENTION_RETURNS;
}

static bool has_left(const struct action *action, const char *name)
{
    return strcmp(name, SITE_NODE) == 0
               ? action->failover.site == NULL
               : nodes_look(&action->database.nodes, name, NULL) ==
                     NODES_ABSENT;
}

static void add_node(struct survey *survey, size_t index)
{
    static const char label[] = "\nhistory ";
    const struct record_node *node = &survey->record.nodes[index];
    struct retention_member member = recall(survey, node->name);
    struct action *action = survey->action;
    struct position reported = {0};

    if (node->foreign || has_left(action, node->name))
        return;
    member.delayed = node->delay_s > 0;
    if (node->final || member.position.count == 0)
        advance(&member, &node->position);
    if (strcmp(node->name, action->self) == 0) {
        member.presence = RETENTION_FOLLOWS;
        reported = *survey->retention.own;
    } else {
        member.presence = find_presence(survey, index);
        const char *line =
            strstr(read_key(action, DETAILS_KEY, node->name), label);

        if (line != NULL)
            parse_position(line + strlen(label), &reported);
    }
    advance(&member, &reported);
    survey->retention.members[survey->retention.count++] = member;
}

static void add_site(struct survey *survey)
{
    const struct failover *failover = &survey->action->failover;
    struct retention_member member = recall(survey, SITE_NODE);
    struct site_report other;

    if (failover->site == NULL || site_is_standby(&survey->record))
        return;
    failover->site->load(failover->online_context, true, &other);
    if (other.role == SITE_NONE)
        return;
    if (other.lasts_ms > 0)
        member.presence = other.sound && other.role == SITE_STANDBY
                              ? RETENTION_FOLLOWS
                              : RETENTION_RETURNS;
    advance(&member, &other.position);
    survey->retention.members[survey->retention.count++] = member;
}

static bool read_members(struct survey *survey)
{
    struct record_store_conn *store = &survey->action->store;

    buf_printf(&survey->stored, "%s",
               read_key(survey->action, REACHED_KEY, NULL));
    if (store->ctl == NULL ||
        record_store_group.read(store, &survey->record) != 0 ||
        record_store_group.read_health(store, &survey->record,
                                       survey->health) != 0)
        return false;
    for (size_t i = 0; i < survey->record.count; i++)
        add_node(survey, i);
    add_site(survey);
    return store->ctl != NULL;
}

/* --- what the promoted node says --- */

static void report_departure(struct survey *survey, const char *name)
{
    const struct retention_member member = recall(survey, name);

    if (has_left(survey->action, name) && member.position.count > 0 &&
        !member.given_up)
        incident_note(
            survey->action->ocf, EVENT_GIVEN_UP,
            "%s is given up: it has been removed, so no log is kept for it",
            name);
}

/*
 * Whether the node's server runs, but reports no health, as at the end of
 * maintenance mode. Its known position may be old.
 */
static bool is_unmonitored(const struct survey *survey, const char *name)
{
    const struct failover *failover = &survey->action->failover;
    const struct record_node *node = record_get(&survey->record, name);

    return node != NULL &&
           survey->health[node - survey->record.nodes].state ==
               HEALTH_UNKNOWN &&
           failover->is_online(failover->online_context, name) &&
           failover->try_port(failover->online_context, name) ==
               FAILOVER_PORT_OPEN;
}

static void report_member(const struct survey *survey,
                          struct retention_member *member, struct buf *details)
{
    const struct record_node *node = record_get(&survey->record, member->name);

    /* A trial keeps that log for its own rewind. */
    if (node == NULL && survey->record.site.role == SITE_TRIAL)
        return;
    if (member->presence == RETENTION_FOLLOWS)
        member->given_up = false;
    if (member->presence == RETENTION_FOLLOWS ||
        member->kept == RETENTION_UNKNOWN || (node != NULL && node->copies > 0))
        return;
    if (member->kept == RETENTION_GONE && !member->given_up) {
        /*
         * The known position is the applied one, and may be old. A standby that
         * is connected, or runs without monitors, may have received more, and
         * so may not need the removed log.
         */
        if (is_connected(survey, member->name) ||
            is_unmonitored(survey, member->name))
            return;
        incident_note(survey->action->ocf, EVENT_GIVEN_UP,
                      "%s is given up: the log that it needs has been removed "
                      "(%s), so it will need a full copy",
                      member->name, survey->retention.limit);
        member->given_up = true;
    }
    buf_printf(details, "retained %" PRId64 " %" PRId64 " %" PRId64 " %s\n",
               member->kept, member->room_bytes, member->room_ms, member->name);
}

static void report(struct survey *survey, struct buf *details)
{
    struct record_store_conn *store = &survey->action->store;
    char position[POSITION_TEXT_BYTES];
    struct buf lines = {0};

    for (size_t i = 0; i < survey->record.count; i++)
        report_departure(survey, survey->record.nodes[i].name);
    report_departure(survey, SITE_NODE);
    for (size_t i = 0; i < survey->retention.count; i++) {
        struct retention_member *member = &survey->retention.members[i];

        report_member(survey, member, details);
        position_print(&member->position, position);
        buf_printf(&lines, "%d %s %s\n", member->given_up, position,
                   member->name);
    }
    store->deadline_ms =
        budget_soon_ms(survey->action->ocf, BUDGET_PUBLISH, DETAILS_WAIT_MS);
    if (strcmp(buf_text(&lines), buf_text(&survey->stored)) != 0)
        GROUP_ASK(store, "SET", GROUP_KEY(store, REACHED_KEY, NULL),
                  buf_text(&lines));
    buf_free(&lines);
}

void retention_tend(struct action *action, bool promoted,
                    const struct tally_lags *lags, struct buf *details)
{
    const struct failover *failover = &action->failover;
    struct survey survey = {
        .action = action,
        .lags = lags,
        .retention = {.promoted =
                          promoted && failover->out.state == HEALTH_PRIMARY,
                      .own = &failover->out.position}};

    if (failover->driver->retain == NULL || failover->out.position.count == 0 ||
        failover->out.state == HEALTH_COPYING ||
        failover->out.state == HEALTH_FOREIGN ||
        budget_is_spent(&action->database, BUDGET_STOP))
        return;
    survey.retention.known = read_members(&survey);
    failover->driver->retain(failover->driver_context, &survey.retention);
    if (survey.retention.known && survey.retention.promoted)
        report(&survey, details);
    buf_free(&survey.stored);
}
