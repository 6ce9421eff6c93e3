#include "agents/database/pgsql/replication/sync.h"

#include <assert.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agents/database/pgsql/replication/slots.h"
#include "agents/database/pgsql/session.h"
#include "agents/database/pgsql/start.h"

enum { NAMES_BYTES = RECORD_NODES * 70 + 32 };

/* Excludes members whose name several standbys use, because the primary cannot tell the
 * node from a copy of it. `trouble` names one such member, or is "". */
static bool exclude_duplicates(struct pgsql_conn *conn,
                               struct driver_sync *members,
                               char trouble[DRIVER_TROUBLE_BYTES])
{
    trouble[0] = '\0';
    if (members->acks == 0)
        return true;
    if (!pgsql_conn_query(conn,
                          "SELECT lower(application_name) AS name, "
                          "string_agg(host(client_addr), ', ') AS hosts FROM "
                          "pg_stat_get_wal_senders() w, "
                          "pg_stat_get_activity(w.pid) WHERE w.state IN "
                          "('catchup', 'streaming') AND NOT "
                          "pg_is_in_recovery() GROUP BY 1 HAVING count(*) > 1"))
        return false;
    do {
        for (size_t i = 0; i < members->count; i++) {
            struct driver_standby *member = &members->list[i];

            if (!member->counts ||
                strncasecmp(member->name, pgsql_conn_text(conn, "name"),
                            PGSQL_SESSION_NAME_MAX) != 0)
                continue;
            member->counts = false;
            snprintf(trouble, DRIVER_TROUBLE_BYTES,
                     "several standbys are named %.63s (from %.80s), so none "
                     "of them acknowledges commits: stop the copy with pg_ctl "
                     "stop",
                     member->name, pgsql_conn_text(conn, "hosts"));
        }
    } while (pgsql_conn_next(conn));
    return true;
}

static void format_names(const struct pgsql_session *session,
                         const struct driver_sync *members,
                         char names[NAMES_BYTES])
{
    size_t len =
        (size_t)snprintf(names, NAMES_BYTES, "ANY %u (", members->acks);
    unsigned count = 0;
    bool strict = members->strict;

    assert(members->count <= RECORD_NODES);
    for (size_t i = 0; i < members->count; i++) {
        const struct driver_standby *member = &members->list[i];

        if (!member->counts ||
            strcmp(member->name, session->database->self) == 0)
            continue;
        /*
         * A member with `nosync` is left out of the list. But the record may
         * still rely on an acknowledgement, so commits must wait even if no
         * other member remains.
         */
        strict = strict || member->nosync;
        if (member->nosync)
            continue;
        len += (size_t)snprintf(names + len, NAMES_BYTES - len, "%s\"%.*s\"",
                                count++ > 0 ? ", " : "", PGSQL_SESSION_NAME_MAX,
                                member->name);
    }
    snprintf(names + len, NAMES_BYTES - len, "%s)",
             count == 0 ? PGSQL_START_NO_NAME : "");
    if (members->acks == 0 || (count == 0 && !strict))
        names[0] = '\0';
}

/* Makes every commit wait. Returns when a probe commit does wait, and no WAL sender can
 * release it. */
static int hold_with(struct pgsql_session *session, struct pgsql_conn *probe)
{
    bool waits = false;

    if (!pgsql_session_set(session, "synchronous_standby_names",
                           PGSQL_START_NOBODY) ||
        !pgsql_session_reload(session))
        return pgsql_session_change_failed(
            session, "cannot set synchronous_standby_names");
    while (!waits && !budget_is_spent(session->database, BUDGET_WAIT)) {
        if (pgsql_conn_is_done(probe) &&
            !pgsql_conn_send(
                probe, "SELECT pg_logical_emit_message(true, 'hotwarm', '')"))
            return OCF_FAIL(session->ocf, 1, "cannot query the server: %s",
                            pgsql_conn_error(probe));
        waits = PGSQL_CONN_HOLDS(
            session->conn,
            "(SELECT wait_event FROM pg_stat_activity WHERE pid = %d) = "
            "'SyncRep' AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE "
            "sync_priority > 0)",
            pgsql_conn_pid(probe));
        if (!waits)
            poll(NULL, 0, 1);
    }
    /* The probe would wait until a standby acknowledges it. */
    if (waits)
        pgsql_conn_query(session->conn, "SELECT pg_terminate_backend(%d)",
                         pgsql_conn_pid(probe));
    if (!waits)
        ocf_reason(session->ocf, "synchronous_standby_names did not take "
                                 "effect in time: see the server's log");
    return waits ? 0 : 1;
}

/*
 * If the server has no connection left for the probe, the agent changes
 * nothing, and returns EBUSY.
 */
static int hold_commits(struct pgsql_session *session)
{
    char why[PGSQL_CONN_WHY_BYTES] = "";
    struct pgsql_conn *probe = pgsql_session_connect(session, "postgres", why);
    const int rc =
        probe != NULL && pgsql_conn_query(probe, "SET synchronous_commit = on")
            ? hold_with(session, probe)
            : database_trouble(session->database, "cannot query the server: %s",
                               probe != NULL ? pgsql_conn_error(probe) : why);

    pgsql_conn_close(probe);
    return rc;
}

/* Whether a commit that satisfies the list `old` also satisfies `names`, of format_names. */
static bool only_adds(const char *old, const char *names)
{
    const size_t head = strcspn(names, "\"");

    if (strncmp(old, names, head) != 0)
        return false;
    for (old += head; *old == '"'; old += strspn(old, ", ")) {
        const char *end = strchr(old + 1, '"');

        if (end == NULL ||
            memmem(names, strlen(names), old, (size_t)(end + 1 - old)) == NULL)
            return false;
        old = end + 1;
    }
    return strcmp(old, ")") == 0;
}

/*
 * The list is set unless it is both in effect and in the file. Otherwise a
 * later reload could bring back an old list. A file that a reload would ignore
 * does not count.
 */
int pgsql_sync_set(void *context, const struct driver_sync *members)
{
    struct pgsql_session *session = context;
    struct driver_sync counted = *members;
    char names[NAMES_BYTES], trouble[DRIVER_TROUBLE_BYTES];
    struct pgsql_conn *conn;
    int rc = pgsql_session_require_conn(session);
    bool primary;

    if (rc != 0)
        return rc;
    conn = session->conn;
    if (!exclude_duplicates(conn, &counted, trouble))
        return pgsql_session_query_failed(session);
    /* The record still relies on those members, so commits must not go on without them. */
    counted.strict = counted.strict || trouble[0] != '\0';
    format_names(session, &counted, names);
    pgsql_slots_set_sync(session, &counted);
    if (!pgsql_conn_query(
            conn, "SELECT (NOT pg_is_in_recovery())::int AS writable, "
                  "current_setting('synchronous_standby_names') AS now, "
                  "(SELECT CASE WHEN bool_or(applied) THEN (array_agg(setting "
                  "ORDER BY seqno DESC) "
                  "FILTER (WHERE name = 'synchronous_standby_names'))[1] ELSE "
                  "current_setting('synchronous_standby_names') END FROM "
                  "pg_show_all_file_settings()) AS written"))
        return pgsql_session_query_failed(session);
    primary = pgsql_conn_number(conn, "writable") == 1;
    if (strcmp(pgsql_conn_text(conn, "now"), names) != 0 ||
        strcmp(pgsql_conn_text(conn, "written"), names) != 0) {
        const bool holds =
            primary && names[0] != '\0' &&
            !(only_adds(pgsql_conn_text(conn, "now"), names) &&
              only_adds(pgsql_conn_text(conn, "written"), names));

        rc = holds ? hold_commits(session) : 0;
        if (rc != 0)
            return rc;
        if (!pgsql_session_set(session, "synchronous_standby_names", names) ||
            !pgsql_session_reload(session))
            return pgsql_session_change_failed(
                session, "cannot set synchronous_standby_names");
        /*
         * The held commits are released by a standby's next reply, and an idle
         * standby replies only once a second. A new WAL record makes it reply
         * at once.
         */
        if (primary && names[0] != '\0')
            pgsql_conn_query(
                conn, "SELECT pg_logical_emit_message(true, 'hotwarm', '')");
    }
    return trouble[0] != '\0'
               ? database_trouble(session->database, "%s", trouble)
               : 0;
}
