#include "agents/database/pgsql/role/promote.h"

#include <assert.h>
#include <poll.h>
#include <stdio.h>
#include <syslog.h>

#include "agents/database/pgsql/copy/copy.h"
#include "agents/database/pgsql/replication/slot_copies.h"
#include "agents/database/pgsql/replication/slots.h"
#include "agents/database/pgsql/role/demote.h"
#include "agents/database/pgsql/server/account.h"
#include "agents/database/pgsql/server/full_disk.h"
#include "agents/database/pgsql/server/hba.h"
#include "agents/database/pgsql/server/mode.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/position.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/server/versions.h"
#include "agents/database/pgsql/start.h"
#include "lib/buf.h"

enum { STANDBY_MS = 400, STANDBY_PAUSE_MS = 25, PAUSE_MS = 5 };
enum { ROLE_LOCK_MS = 1000 };

int pgsql_promote_take_over(void *context, const char *node)
{
    struct pgsql_session *session = context;
    int rc = pgsql_session_require_conn(session);

    if (rc == 0)
        rc = pgsql_slots_take_over(session, node);
    /*
     * If it has copied slots, the server has restarted and replays its WAL
     * again. `demote` waits for that.
     */
    return rc == 0 && pgsql_slots_are_taken(session) ? pgsql_demote(session)
                                                     : rc;
}

/* A restore_command that reads the pg_wal of these data. In such a command, %% stands for a percent sign. */
static void print_copy_command(struct buf *command, const char *data)
{
    struct buf path = {0};

    for (; *data != '\0'; data++)
        buf_printf(&path, "%s%c", *data == '%' ? "%" : "", *data);
    pgsql_script_quote(command, "cp ", buf_text(&path));
    buf_printf(command, "/pg_wal/%%f %%p");
    buf_free(&path);
}

/* Makes the promotion skip the timelines that the archive has. If that cannot be read, the other version
 * of an upgrade tells which ones it has put there. */
static bool reserve_timelines(struct pgsql_session *session,
                              const char *timeline)
{
    const char *restore = ocf_text(session->ocf, PGSQL_RESTORE);
    struct pgsql_versions versions;
    struct buf copy = {0};

    if (*restore == '\0' && pgsql_versions_read(session->ocf, &versions) &&
        versions.other.number[0] != '\0') {
        print_copy_command(&copy, versions.other.data);
        restore = buf_text(&copy);
    }
    const bool reserved =
        *restore == '\0' ||
        PGSQL_SCRIPT(&session->paths, "reserve", session->paths.data, timeline,
                     restore, PGSQL_SCRIPT_ARCHIVE_S) == OCF_SUCCESS;

    buf_free(&copy);
    return reserved;
}

/* Labels the next timeline with the term: position.h. */
static int record_term(struct pgsql_session *session, uint64_t term)
{
    char name[32], comment[PGSQL_POSITION_COMMENT_BYTES];
    struct pgsql_conn *conn = session->conn;

    assert(term > 0);
    if (!pgsql_conn_query(conn,
                          "SELECT pg_last_wal_replay_lsn() - '0/0' AS lsn"))
        return pgsql_session_query_failed(session);
    pgsql_position_comment(term, pgsql_conn_number(conn, "lsn"), comment);
    if (!pgsql_conn_query(conn, "IDENTIFY_SYSTEM"))
        return pgsql_session_query_failed(session);
    snprintf(name, sizeof name, "pg_wal/%08X.history",
             (unsigned)pgsql_conn_number(conn, "timeline"));
    if (smallfile_append(&session->paths.dir, name, comment) != 0)
        return pgsql_paths_write_failed(&session->paths, name);
    if (!reserve_timelines(session, pgsql_conn_text(conn, "timeline")))
        return 1;
    return pgsql_start_mark_primary(&session->paths,
                                    session->site != SITE_TRIAL) != OCF_SUCCESS;
}

static int promote_in_place(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;

    if (!pgsql_conn_query(conn, "SELECT pg_promote(false)"))
        return pgsql_session_fail(session, "pg_promote failed");
    while (
        pgsql_conn_query(conn, "SELECT pg_is_in_recovery()::int AS standby")) {
        if (pgsql_conn_number(conn, "standby") == 0)
            return 0;
        if (budget_is_spent(session->database, BUDGET_LAST))
            return OCF_FAIL(session->ocf, 1,
                            "the promotion timed out while the server was "
                            "still in recovery: see its log");
        poll(NULL, 0, PAUSE_MS);
    }
    return pgsql_session_fail(session, "cannot query the server");
}

/*
 * Commits wait for standbys only once the checkpointer has read the
 * configuration. A client that came earlier could commit without any standby.
 * So the agent admits clients only after the checkpointer has answered a
 * CHECKPOINT.
 */
static int promote_by_restart(struct pgsql_session *session,
                              enum pgsql_slots_need slots)
{
    int rc;

    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        pgsql_mode_update(session) != OCF_SUCCESS ||
        pgsql_mode_end_blank(&session->paths) != OCF_SUCCESS ||
        pgsql_slots_start_as_primary(session, slots) != OCF_SUCCESS)
        return 1;
    rc = pgsql_session_await(session,
                             budget_end_ms(session->database, BUDGET_WAIT));
    if (rc == 0)
        rc = pgsql_session_require_conn(session);
    if (rc != 0)
        return rc;
    if (!pgsql_conn_query(session->conn, "CHECKPOINT") ||
        !pgsql_hba_refresh(&session->paths, session->conn) ||
        !pgsql_session_reload(session))
        return pgsql_session_fail(session, "cannot admit clients");
    return 0;
}

/*
 * In a fast failover, the standbys connect at once, and the first commits wait
 * for them. The rest of the promotion would compete with those standbys, so the
 * agent pauses until one has caught up. It does not pause if there are
 * balancers or poolers, because they are told only after the promotion.
 */
static void await_standby(struct pgsql_session *session)
{
    uint64_t until_ms =
        budget_within_ms(session->database, BUDGET_WAIT, STANDBY_MS);

    if (!session->database->urgent ||
        ocf_given(session->ocf, DATABASE_AGENT_PORT) ||
        ocf_given(session->ocf, DATABASE_RESUME))
        return;
    while (ocf_now_ms() < until_ms &&
           PGSQL_CONN_HOLDS(
               session->conn,
               "SELECT current_setting('synchronous_standby_names') <> '' AND "
               "count(*) = 0 FROM " PGSQL_SITE_LOCAL_SENDERS " "
               "WHERE state = 'streaming' AND flush_lsn >= sent_lsn AND "
               "flush_lsn > pg_last_wal_replay_lsn()"))
        poll(NULL, 0, STANDBY_PAUSE_MS);
}

/*
 * Updates the replication role, which may be missing or have another password
 * in data that an administrator has copied. If a password policy or somebody's
 * open transaction prevents that, the promotion still succeeds: any other node
 * would fail in the same way, and this server already serves.
 */
static int renew_role(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;

    if (pgsql_account_change_role(&session->paths, conn, ROLE_LOCK_MS))
        return 0;
    if (!pgsql_conn_refused(conn))
        return *pgsql_conn_error(conn) == '\0' ||
               pgsql_session_fail(session, "repuser");
    ocf_log(session->ocf, LOG_WARNING, "cannot update the role of repuser: %s",
            pgsql_conn_error(conn));
    /* Without this note, the next monitor tries the change again. */
    pgsql_paths_remove(&session->paths, PGSQL_FILE("key"));
    return pgsql_account_refuse(&session->paths, conn);
}

static int make_writable(struct pgsql_session *session, uint64_t term)
{
    int rc = pgsql_session_require_conn(session);
    enum pgsql_slots_need slots;
    bool restarts;

    if (rc == 0 && pgsql_slots_defer_promotion(session))
        return database_trouble(
            session->database,
            "too little time is left to restore the replication slots: the "
            "next monitor completes the promotion");
    if (rc == 0)
        rc = record_term(session, term);
    if (rc != 0)
        return rc;
    pgsql_copy_drop(&session->paths);
    pgsql_paths_remove(&session->paths, PGSQL_FILE("unproven"));
    restarts = pgsql_mode_is_outdated(session) ||
               pgsql_mode_is_blank(&session->paths) ||
               pgsql_start_has_unlogged(&session->paths) ||
               pgsql_paths_has(&session->paths, PGSQL_FILE("held"));
    slots = pgsql_slots_prepare(session, restarts);
    if (!pgsql_conn_query(session->conn, "SELECT")) {
        pgsql_session_disconnect(session);
        rc = pgsql_session_require_conn(session);
    }
    restarts = restarts || slots != PGSQL_SLOTS_NOTHING;
    if (rc == 0)
        rc = restarts ? promote_by_restart(session, slots)
                      : promote_in_place(session);
    if (rc != 0)
        return rc;
    database_opened(session->database);
    if (!restarts)
        await_standby(session);
    pgsql_slots_mark_own(session);
    if (renew_role(session) != 0)
        return 1;
    pgsql_slot_copies_store(session);
    pgsql_slots_list(session);
    return 0;
}

/*
 * A new timeline needs a new WAL segment, so a full disk can be the cause of a
 * failure.
 */
int pgsql_promote(void *context, uint64_t term)
{
    struct pgsql_session *session = context;
    int rc = make_writable(session, term);

    if (rc == 1 && session->found)
        pgsql_full_disk_explain(&session->paths);
    return rc;
}
