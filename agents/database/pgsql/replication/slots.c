#include "agents/database/pgsql/replication/slots.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/pgsql/replication/slot_copies.h"
#include "agents/database/pgsql/replication/slot_frozen.h"
#include "agents/database/pgsql/replication/slot_list.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/start.h"

/* The names that name_slot makes, also for a node that has left the cluster. */
#define HEX4 "[0-9a-f][0-9a-f][0-9a-f][0-9a-f]"
#define NODE_SLOT_GLOB "hotwarm_*_n" HEX4 HEX4

#define FAILED_BEFORE "a promotion with slots has failed"

enum {
    NAME_BYTES = 64,
    TEXT_BYTES = 512,
    LIST_BYTES = RECORD_NODES * (2 * NAME_BYTES + 8) + 16,
    QUERY_MS = 5000,
    PAUSE_MS = 5,
    RETRY_MS = 2000,
    RETRY_PAUSE_MS = 200,
    REPLAY_BYTES_PER_MS = 16 << 10, /* a low estimate */
    ABSENT_S = 60 /* after which a standby's slot is dropped */
};

/* The hash (FNV-1a) tells db-1 from db.1. */
static void name_slot(const char *node, char slot[NAME_BYTES])
{
    uint32_t hash = 2166136261U;

    for (const char *c = node; *c != '\0'; c++)
        hash = (uint32_t)((hash ^ (uint64_t)tolower((unsigned char)*c)) *
                          16777619U);
    snprintf(slot, NAME_BYTES, "hotwarm_%.45s_n%08" PRIx32, node, hash);
    for (; *slot != '\0'; slot++)
        *slot = isalnum((unsigned char)*slot)
                    ? (char)tolower((unsigned char)*slot)
                    : '_';
}

static void warn(const struct pgsql_session *session, const char *what)
{
    ocf_log(session->ocf, LOG_WARNING, "%s: %s", what,
            pgsql_conn_error(session->conn));
}

/* --- stale slots --- */

/* A standby has a mark while it may have slots that were made for a primary:
 *   taken    it has made or copied some for its promotion
 *   unused   those are out of date
 *   stale    all are out of date, because it was a primary */
static bool is_marked(const struct pgsql_session *session, const char *mark)
{
    return pgsql_paths_is(&session->paths, PGSQL_FILE("slots"), mark);
}

static bool set_mark(const struct pgsql_session *session, const char *mark)
{
    return pgsql_paths_write(&session->paths, PGSQL_FILE("slots"), mark) ==
           OCF_SUCCESS;
}

static void remove_mark(const struct pgsql_session *session, bool dropped)
{
    if (dropped)
        pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.list"));
    smallfile_remove(&session->paths.dir, PGSQL_FILE("slots.installed"));
    smallfile_remove(&session->paths.dir, PGSQL_FILE("slots"));
}

bool pgsql_slots_mark_stale(const struct pgsql_session *session)
{
    if (pgsql_start_was_primary(&session->paths))
        return set_mark(session, "stale");
    return !is_marked(session, "taken") || set_mark(session, "unused");
}

bool pgsql_slots_are_taken(const struct pgsql_session *session)
{
    return pgsql_paths_has(&session->paths, PGSQL_FILE("slots"));
}

static void forget_attempt(const struct pgsql_session *session)
{
    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.gap"));
    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.attempt"));
    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.deferred"));
}

void pgsql_slots_mark_own(const struct pgsql_session *session)
{
    forget_attempt(session);
    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.frozen"));
    if (pgsql_slots_are_taken(session))
        remove_mark(session, false);
}

static bool are_stale(const struct pgsql_session *session)
{
    return is_marked(session, "stale") || is_marked(session, "unused");
}

/*
 * A standby that has begun a promotion reports nothing, because it may have
 * copies of the primary's slots, which are not its own.
 */
void pgsql_slots_list(struct pgsql_session *session)
{
    if (pgsql_start_is_primary(&session->paths))
        pgsql_slot_list_update(session, PGSQL_SLOT_LIST_PRIMARY);
    else if (is_marked(session, "stale"))
        pgsql_slot_list_update(session, PGSQL_SLOT_LIST_OUTDATED);
    else if (pgsql_start_was_primary(&session->paths))
        pgsql_slot_list_update(session, are_stale(session)
                                            ? PGSQL_SLOT_LIST_OUTDATED
                                            : PGSQL_SLOT_LIST_FORMER);
    else if (!pgsql_slots_are_taken(session))
        pgsql_slot_list_update(session, PGSQL_SLOT_LIST_STANDBY);
}

/*
 * The slots that the agent may drop as stale. Takes a condition. Synchronized
 * slots are left out, because the server updates or drops them itself. On a
 * primary nothing matches: its slots are its own, even if a mark was left
 * behind.
 */
#define SLOTS                                                                  \
    "FROM pg_replication_slots s WHERE pg_is_in_recovery() AND NOT temporary " \
    "AND "                                                                     \
    "to_jsonb(s)->>'synced' IS DISTINCT FROM 'true' AND (%s)"

static bool drop_slots(struct pgsql_session *session, const char *condition)
{
    struct pgsql_conn *conn = session->conn;
    uint64_t until_ms =
        budget_within_ms(session->database, BUDGET_WAIT, QUERY_MS);

    if (!pgsql_conn_query(conn,
                          "SELECT string_agg(slot_name, ', ') AS names " SLOTS,
                          condition))
        return false;
    if (*pgsql_conn_text(conn, "names") == '\0')
        return true;
    ocf_log(session->ocf, LOG_NOTICE,
            "dropping the slots that this node had as a primary: %s",
            pgsql_conn_text(conn, "names"));
    /* A slot in use cannot be dropped, and its consumer may reconnect at once. */
    while (!pgsql_conn_query(
        conn, "SELECT pg_drop_replication_slot(slot_name) " SLOTS, condition)) {
        if (ocf_now_ms() >= until_ms ||
            !pgsql_conn_query(conn,
                              "SELECT pg_terminate_backend(active_pid) " SLOTS,
                              condition))
            return false;
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

static const char *stale_condition(const struct pgsql_session *session)
{
    static const char installed[] =
        PGSQL_SLOT_OF_NODE " OR " PGSQL_SLOT_LISTED("slots.installed");

    return is_marked(session, "stale") ? "true" : installed;
}

void pgsql_slots_drop_stale(struct pgsql_session *session)
{
    if (!are_stale(session))
        return;
    pgsql_slots_list(session);
    if (drop_slots(session, stale_condition(session)))
        remove_mark(session, true);
    else
        warn(session, "cannot drop outdated replication slots");
}

/* An older agent left a former primary its slots, and no marker. Before version 16 a standby
 * cannot create a logical slot, so those are known to be stale. Others may be its own. */
static void review_unmarked(struct pgsql_session *session)
{
    const char *names;

    if (!drop_slots(session,
                    "slot_type = 'logical' AND "
                    "current_setting('server_version_num')::int < 160000") ||
        !pgsql_conn_query(session->conn,
                          "SELECT left(string_agg(slot_name, ', ' ORDER BY "
                          "slot_name), 400) AS names " SLOTS,
                          "NOT active AND slot_name <> 'hotwarm_keeper'")) {
        warn(session, "cannot check the standby's replication slots");
        return;
    }
    names = pgsql_conn_text(session->conn, "names");
    if (*names == '\0' ||
        !pgsql_paths_note(&session->paths, PGSQL_FILE("slots.reported"), names))
        return;
    ocf_log(session->ocf, LOG_WARNING,
            "this standby has idle replication slots: %s. Drop those from its "
            "time as a primary with "
            "pg_drop_replication_slot: they retain WAL, and can make a "
            "subscriber skip rows",
            names);
}

/* --- a standby --- */

/* Empties `slot` if the node lacks it. False if the node does not answer. */
static bool look_up(const struct pgsql_session *session, const char *node,
                    char slot[NAME_BYTES])
{
    char command[TEXT_BYTES], why[PGSQL_CONN_WHY_BYTES];
    struct pgsql_libpq *source = pgsql_session_connect_to(
        session, node, "true",
        budget_within_ms(session->database, BUDGET_WAIT, QUERY_MS), why);
    const char *type;

    snprintf(command, sizeof command, "READ_REPLICATION_SLOT \"%s\"", slot);
    type = source != NULL ? pgsql_libpq_value(source, command) : NULL;
    if (type != NULL && *type == '\0')
        slot[0] = '\0';
    pgsql_libpq_close(source);
    return type != NULL;
}

static bool follow_slot(struct pgsql_session *session, const char *node)
{
    struct pgsql_conn *conn = session->conn;
    char now[NAME_BYTES], wanted[NAME_BYTES] = "";

    if (!pgsql_conn_query(
            conn, "SELECT current_setting('primary_slot_name') AS slot, "
                  "current_setting('sync_replication_slots', true) AS syncs, "
                  "(SELECT status FROM pg_stat_get_wal_receiver()) AS status"))
        return false;
    snprintf(now, sizeof now, "%s", pgsql_conn_text(conn, "slot"));
    /*
     * A slot that the administrator has chosen stays in use. If the standby
     * abandoned it, it would retain WAL on the source for ever.
     */
    if (now[0] != '\0' && fnmatch(NODE_SLOT_GLOB, now, 0) != 0)
        snprintf(wanted, sizeof wanted, "%s", now);
    else if (strcmp(pgsql_conn_text(conn, "syncs"), "on") == 0)
        name_slot(session->database->self, wanted);
    if (pgsql_site_is_node(node))
        wanted[0] = '\0';
    if (strcmp(now, wanted) == 0 &&
        strcmp(pgsql_conn_text(conn, "status"), "streaming") == 0)
        return true;
    if ((wanted[0] != '\0' && !look_up(session, node, wanted)) ||
        strcmp(now, wanted) == 0)
        return true;
    ocf_log(session->ocf, LOG_NOTICE,
            "changing primary_slot_name from '%s' to '%s'", now, wanted);
    return pgsql_session_set(session, "primary_slot_name", wanted) &&
           pgsql_session_reload(session);
}

void pgsql_slots_follow(struct pgsql_session *session, const char *node)
{
    pgsql_slots_drop_stale(session);
    if (!pgsql_slots_are_taken(session))
        forget_attempt(session);
    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.lost"));
    review_unmarked(session);
    pgsql_slot_copies_keep_wal(session, node);
    if (!follow_slot(session, node))
        warn(session, "cannot set primary_slot_name");
}

/* --- a promotion --- */

/* For the stopped server, with the mark "unused". */
static void install(const struct pgsql_session *session)
{
    if (!pgsql_slot_copies_install(session) || !set_mark(session, "taken"))
        pgsql_slot_list_note_lost(session, PGSQL_SLOT_LIST_UNNAMED
                                  "are missing (" PGSQL_SLOT_LIST_COPIES
                                  " cannot be installed)");
}

int pgsql_slots_take_over(struct pgsql_session *session, const char *node)
{
    uint64_t until_ms =
        budget_within_ms(session->database, BUDGET_WAIT, RETRY_MS);
    int fetched;

    pgsql_slots_drop_stale(session);
    if (pgsql_slots_are_taken(session))
        return 0;
    while ((fetched = pgsql_slot_copies_fetch(session, node)) < 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, RETRY_PAUSE_MS);
    session->has_slots = fetched >= 0;
    if (fetched <= 0 || !set_mark(session, "unused"))
        return 0;
    if (pgsql_session_shut_down(session) != OCF_SUCCESS)
        return 1;
    install(session);
    return pgsql_session_restart(session);
}

/*
 * A restart replays all WAL since the last restartpoint. The agent allows that
 * half of the action's time.
 */
static bool has_time_to_restart(struct pgsql_session *session)
{
    uint64_t now = ocf_now_ms();
    uint64_t until_ms = budget_end_ms(session->database, BUDGET_STOP);

    return now < until_ms &&
           PGSQL_CONN_HOLDS(session->conn,
                            "SELECT greatest(pg_last_wal_replay_lsn() - "
                            "redo_lsn, 0) < %" PRIu64
                            " FROM pg_control_checkpoint()",
                            (until_ms - now) * REPLAY_BYTES_PER_MS);
}

static bool has_keeper(struct pgsql_session *session)
{
    return PGSQL_CONN_HOLDS(session->conn,
                            "SELECT true FROM pg_get_replication_slots() WHERE "
                            "slot_name = 'hotwarm_keeper'");
}

/*
 * Shortens the replay after a restart, because the last restartpoint can be a
 * whole checkpoint cycle old. This costs no extra time: the shutdown would make
 * a restartpoint anyway.
 */
static bool make_restartpoint(struct pgsql_session *session)
{
    uint64_t now = ocf_now_ms();
    uint64_t until_ms = budget_end_ms(session->database, BUDGET_QUICK);
    bool good =
        now < until_ms && has_keeper(session) &&
        pgsql_conn_query(session->conn, "SET statement_timeout = %" PRIu64,
                         until_ms - now) &&
        pgsql_conn_query(session->conn, "CHECKPOINT");

    pgsql_conn_query(session->conn, "RESET statement_timeout");
    return good;
}

bool pgsql_slots_defer_promotion(struct pgsql_session *session)
{
    return budget_is_spent(session->database, BUDGET_QUICK) &&
           !pgsql_paths_has(&session->paths, PGSQL_FILE("slots.deferred")) &&
           !pgsql_paths_has(&session->paths, PGSQL_FILE("slots.attempt")) &&
           has_keeper(session) && !has_time_to_restart(session) &&
           smallfile_write(&session->paths.dir, PGSQL_FILE("slots.deferred"),
                           "") == 0;
}

static void report_stale(struct pgsql_session *session)
{
    char text[2 * TEXT_BYTES];
    const char *names =
        pgsql_conn_query(
            session->conn,
            "SELECT left(string_agg(slot_name, ' '), 400) AS "
            "names " SLOTS " OR " PGSQL_SLOT_LISTED("slots.frozen"),
            are_stale(session) ? stale_condition(session) : "false")
            ? pgsql_conn_text(session->conn, "names")
            : PGSQL_SLOT_LIST_UNNAMED "remain";

    snprintf(text, sizeof text, "%.500s (they are out of date: drop them)",
             names);
    if (*names != '\0')
        pgsql_slot_list_note_lost(session, text);
}

/* Reports the installed copies as lost, and marks them as out of date. False if there are
 * none. */
static bool give_up_installed(const struct pgsql_session *session)
{
    char names[TEXT_BYTES], text[2 * TEXT_BYTES];

    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.gap"));
    if (!pgsql_slots_are_taken(session) || is_marked(session, "stale") ||
        !smallfile_read(&session->paths.dir, PGSQL_FILE("slots.installed"),
                        names, sizeof names))
        return false;
    for (char *c = names; (c = strchr(c, '\n')) != NULL;)
        *c = c[1] != '\0' ? ' ' : '\0';
    snprintf(text, sizeof text, "%s (" FAILED_BEFORE ")", names);
    pgsql_slot_list_note_lost(session, text);
    set_mark(session, "unused");
    return true;
}

enum pgsql_slots_need pgsql_slots_prepare(struct pgsql_session *session,
                                          bool restarts)
{
    bool failed = pgsql_paths_has(&session->paths, PGSQL_FILE("slots.attempt"));
    bool has_slots =
        (failed && give_up_installed(session)) || session->has_slots ||
        pgsql_start_was_primary(&session->paths) ||
        (is_marked(session, "taken") &&
         pgsql_paths_has(&session->paths, PGSQL_FILE("slots.installed")));
    const char *refusal = "";
    int copies = 0;
    bool frozen;

    pgsql_slots_drop_stale(session);
    if (failed)
        refusal = FAILED_BEFORE;
    else if (!restarts && !has_time_to_restart(session) &&
             !(make_restartpoint(session) && has_time_to_restart(session)))
        refusal = ocf_meta("interval", 0) > 0
                      ? "too much WAL to replay within the timeout of the "
                        "promoted monitor"
                      : "too much WAL to replay within the timeout of promote";
    if (!has_slots)
        copies = pgsql_slot_copies_extract(session, refusal);
    if (copies < 0)
        pgsql_slot_list_note_lost(session, "all (" PGSQL_SLOT_LIST_COPIES
                                           " cannot be read)");
    /*
     * An installed copy may have the flag of a synchronized slot, but must not
     * be removed as a frozen one.
     */
    frozen = pgsql_slot_frozen_note(
        session, "NOT (" PGSQL_SLOT_CURRENT
                 ") AND NOT " PGSQL_SLOT_LISTED("slots.installed"));
    if (copies <= 0 && !are_stale(session) && !frozen)
        return PGSQL_SLOTS_NOTHING;
    if (*refusal != '\0' && !restarts) {
        report_stale(session);
        return PGSQL_SLOTS_NOTHING;
    }
    smallfile_write(&session->paths.dir, PGSQL_FILE("slots.attempt"), "");
    return copies > 0 ? PGSQL_SLOTS_COPIES : PGSQL_SLOTS_RESTART;
}

/* In the stopped server. */
static bool remove_stale(const struct pgsql_session *session)
{
    if (!are_stale(session))
        return true;
    ocf_log(session->ocf, LOG_WARNING,
            "removing outdated replication slots while the server is stopped");
    if (PGSQL_SCRIPT(&session->paths, "remove_slots", session->paths.data) !=
        OCF_SUCCESS)
        return false;
    remove_mark(session, true);
    return true;
}

int pgsql_slots_start_as_primary(const struct pgsql_session *session,
                                 enum pgsql_slots_need need)
{
    int code;

    if (!pgsql_slot_frozen_remove(&session->paths) || !remove_stale(session))
        pgsql_slot_list_note_lost(session, PGSQL_SLOT_LIST_UNNAMED
                                  "remain (they are out of date: drop them)");
    else if (need == PGSQL_SLOTS_COPIES && set_mark(session, "unused"))
        install(session);
    else if (need == PGSQL_SLOTS_COPIES)
        pgsql_slot_list_note_lost(session, "all (" PGSQL_SLOT_LIST_COPIES
                                           " cannot be installed)");
    code = pgsql_start_as_primary(&session->paths);
    /*
     * The server does not start with a slot that it cannot load, so the agent
     * tries again without the copies. That is safe while recovery.signal
     * exists, which shows that no new timeline has begun.
     */
    if (code != OCF_SUCCESS && need == PGSQL_SLOTS_COPIES &&
        pgsql_paths_has(&session->paths, "recovery.signal") &&
        give_up_installed(session) && remove_stale(session))
        code = pgsql_start_as_primary(&session->paths);
    return code;
}

/* --- the primary --- */

/* Makes the rows (node, slot) of an SQL VALUES list. */
static void list_members(const struct pgsql_session *session,
                         const struct driver_sync *members,
                         char list[LIST_BYTES])
{
    size_t len = (size_t)snprintf(list, LIST_BYTES, "(NULL, NULL)");
    char slot[NAME_BYTES];

    for (size_t i = 0; members != NULL && i < members->count; i++) {
        const struct driver_standby *member = &members->list[i];

        if (!member->counts ||
            strcmp(member->name, session->database->self) == 0)
            continue;
        name_slot(member->name, slot);
        len +=
            (size_t)snprintf(list + len, LIST_BYTES - len, ", ('%.*s', '%s')",
                             PGSQL_SESSION_NAME_MAX, member->name, slot);
    }
}

/* Subscribers wait for the members that use their slot, or for all members if those are fewer
 * than a commit needs. A member may stream through a slot of the administrator's. Takes that
 * number and list_members. */
#define MEMBERS                                                                \
    "WITH m AS (SELECT slot, slot_name IS NULL AS missing, active IS TRUE OR " \
    "count(*) FILTER (WHERE active) OVER () < %u AS awaited, "                 \
    "pg_is_in_recovery() OR node IN "                                          \
    "(SELECT application_name FROM pg_stat_replication) AS present FROM "      \
    "(SELECT node, coalesce((SELECT min(slot_name::text) FROM "                \
    "pg_replication_slots JOIN pg_stat_replication ON pid = active_pid WHERE " \
    "application_name = node AND slot_type = 'physical' AND NOT temporary), "  \
    "own) AS slot FROM (VALUES %s) v (node, own)) u LEFT JOIN "                \
    "pg_replication_slots ON slot_name = slot WHERE slot IS NOT NULL) "

/* Sets synchronized_standby_slots to the members' slots that meet the condition. */
static bool await_slots(struct pgsql_session *session, unsigned acks,
                        const char *list, const char *condition)
{
    struct pgsql_conn *conn = session->conn;
    char awaited[LIST_BYTES];

    if (!pgsql_conn_query(
            conn,
            MEMBERS "SELECT string_agg(slot, ',' ORDER BY slot) AS awaited, "
                    "current_setting('synchronized_standby_slots') AS now FROM "
                    "m WHERE %s",
            acks, list, condition))
        return false;
    snprintf(awaited, sizeof awaited, "%s", pgsql_conn_text(conn, "awaited"));
    return strcmp(awaited, pgsql_conn_text(conn, "now")) == 0 ||
           (pgsql_session_set(session, "synchronized_standby_slots", awaited) &&
            pgsql_session_reload(session));
}

static bool maintain_slots(struct pgsql_session *session,
                           const struct driver_sync *members)
{
    struct pgsql_conn *conn = session->conn;
    char list[LIST_BYTES];
    bool syncs, ours;

    if (!pgsql_conn_query(
            conn,
            "SELECT current_setting('sync_replication_slots', true) AS syncs, "
            "current_setting('synchronized_standby_slots', true) AS awaited, "
            "pg_is_in_recovery()::int AS standby, count(*) AS slots FROM "
            "pg_get_replication_slots() WHERE " PGSQL_SLOT_OF_NODE))
        return false;
    syncs = strcmp(pgsql_conn_text(conn, "syncs"), "on") == 0;
    ours = fnmatch("*" NODE_SLOT_GLOB "*", pgsql_conn_text(conn, "awaited"),
                   0) == 0;
    if (*pgsql_conn_text(conn, "syncs") == '\0' ||
        (!syncs && !ours && pgsql_conn_number(conn, "slots") == 0))
        return true;
    /*
     * This standby gets slots for a promotion that may not take place. The mark
     * lets the agent drop them if it follows another node instead.
     */
    if (pgsql_conn_number(conn, "standby") == 1 &&
        !pgsql_slots_are_taken(session))
        set_mark(session, "taken");
    list_members(session, syncs ? members : NULL, list);
    /*
     * A standby cannot stream through a slot that the server has invalidated.
     * So such a slot is dropped, and created again below.
     */
    pgsql_conn_query(conn,
                     "SELECT pg_drop_replication_slot(slot_name) FROM "
                     "pg_get_replication_slots() WHERE " PGSQL_SLOT_OF_NODE
                     " AND wal_status = 'lost'");
    /*
     * A failure is only logged. A standby without its slot still replicates,
     * and subscribers wait for it.
     */
    if (!pgsql_conn_query(
            conn,
            MEMBERS "SELECT pg_create_physical_replication_slot(slot, true) "
                    "FROM m WHERE missing AND (awaited OR present)",
            members->acks, list))
        warn(session, "cannot create a standby's slot");
    /*
     * Early releases of version 17 refuse the name of a missing slot. The
     * second attempt then names only the slots that exist.
     */
    if ((syncs || ours) &&
        !await_slots(session, members->acks, list, "awaited")) {
        warn(session, "subscribers cannot wait for every standby, so a "
                      "failover can make them skip rows");
        if (!await_slots(session, members->acks, list,
                         "awaited AND NOT missing"))
            return false;
    }
    /*
     * Drops the slots of standbys that have been away for long. That fails if
     * one has just returned, which does no harm.
     */
    pgsql_conn_query(
        conn,
        MEMBERS "SELECT pg_drop_replication_slot(slot_name) FROM "
                "pg_replication_slots WHERE " PGSQL_SLOT_OF_NODE
                " AND NOT active AND "
                "inactive_since < now() - interval '%d s' AND slot_name NOT IN "
                "(SELECT slot FROM m WHERE awaited OR present)",
        members->acks, list, ABSENT_S);
    return true;
}

void pgsql_slots_set_sync(struct pgsql_session *session,
                          const struct driver_sync *members)
{
    /*
     * A promotion can complete after its action has ended, and then nothing
     * else removes the notes of that attempt.
     */
    if (pgsql_start_is_primary(&session->paths))
        forget_attempt(session);
    pgsql_slots_drop_stale(session);
    if (!maintain_slots(session, members))
        warn(session, "cannot maintain the standbys' replication slots");
    pgsql_slot_copies_store(session);
}
