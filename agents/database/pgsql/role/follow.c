#include "agents/database/pgsql/role/follow.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/copy/copy.h"
#include "agents/database/pgsql/replication/receiver.h"
#include "agents/database/pgsql/replication/restoring.h"
#include "agents/database/pgsql/replication/slot_frozen.h"
#include "agents/database/pgsql/replication/slots.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/replication/unready.h"
#include "agents/database/pgsql/role/demote.h"
#include "agents/database/pgsql/server/mode.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/position.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/standby_settings.h"
#include "agents/database/pgsql/start.h"

enum {
    REPLAY_PAUSE_MS = 25,
    PAUSE_MS = 5,
    LEAST_MS = 5000,
    RETRY_MS = 80,
    RESTART_MS = 2000
};

/* If cluster_name in the configuration were the node's name, a server started from a backup
 * would acknowledge commits. */
static bool clear_cluster_name(struct pgsql_session *session)
{
    return pgsql_conn_query(
               session->conn,
               "SELECT count(*) AS n FROM pg_show_all_file_settings() "
               "WHERE lower(name) = 'cluster_name' AND lower(setting) = "
               "lower(current_setting('cluster_name')) "
               "AND " PGSQL_PATHS_NOT_REPEATED) &&
           (pgsql_conn_number(session->conn, "n") == 0 ||
            pgsql_session_set(session, "cluster_name", ""));
}

/* Sets primary_conninfo, also on an unready standby. 0, or 1 with a reason. */
static int set_source(struct pgsql_session *session, const char *node)
{
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES];

    if (!pgsql_slots_mark_stale(session))
        return 1;
    /*
     * A former primary now archives the WAL that it left unarchived, unless the
     * other site may have been promoted. That site's history may not include
     * this WAL.
     */
    pgsql_start_mark_standby(&session->paths,
                             session->site != SITE_UNSURE &&
                                 session->site != SITE_DEPOSED);
    pgsql_session_conninfo(session, node, session->database->self, conninfo);
    pgsql_receiver_admit(session, node, NULL);
    pgsql_restoring_reset(session);
    if (session->unready)
        return pgsql_unready_follow(&session->paths, conninfo) != OCF_SUCCESS;
    pgsql_slots_follow(session, node);
    return clear_cluster_name(session) &&
                   pgsql_session_set(session, "primary_conninfo", conninfo) &&
                   pgsql_session_reload(session)
               ? 0
               : pgsql_session_fail(session, "cannot follow another node");
}

/* Lets an adopted standby compare its WAL with that of `node`. Returns as a driver does. */
static int prove_origin(struct pgsql_session *session, const char *node)
{
    const struct pgsql_paths *paths = &session->paths;
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES], trouble[DRIVER_TROUBLE_BYTES];
    char origin[PGSQL_POSITION_ORIGIN_BYTES];
    struct pgsql_position_text end;
    struct position position;
    int rc;

    if (!pgsql_paths_has(paths, PGSQL_FILE("unproven")))
        return 0;
    if (pgsql_receiver_origin(session, node, trouble) == PGSQL_RECEIVER_UNKNOWN)
        return database_trouble(session->database, "%s", trouble);
    rc = pgsql_status_position(session, &position);
    if (rc != 0)
        return rc;
    pgsql_position_end(&position, &end);
    pgsql_session_conninfo(session, node, "hotwarm", conninfo);
    if (PGSQL_SCRIPT(paths, "prove", paths->bin, paths->data, conninfo,
                     end.timeline, end.lsn) != OCF_SUCCESS)
        return database_trouble(session->database,
                                "cannot compare the WAL with that of %s", node);
    smallfile_read(&paths->dir, "hotwarm.origin", origin, sizeof origin);
    return pgsql_session_set(session, "hotwarm.origin", origin) &&
                   pgsql_session_reload(session)
               ? 0
               : pgsql_session_fail(session, "cannot set hotwarm.origin");
}

/*
 * Removes an incomplete last record that the new primary never finishes
 * (pgsql_receiver_is_abandoned). Only a restart makes the server read that
 * place again. The server has to get past it without restore_command, which
 * would bring the record back from the archive.
 */
static int drop_abandoned_record(struct pgsql_session *session,
                                 const char *node)
{
    const struct pgsql_paths *paths = &session->paths;
    struct pgsql_position_text end = {.lsn = ""};
    struct position position;
    uint64_t until_ms;
    int rc = pgsql_status_position(session, &position);

    if (rc != 0 || pgsql_paths_has(paths, PGSQL_FILE("unproven")) ||
        !pgsql_receiver_is_abandoned(session, node, &position))
        return rc;
    pgsql_position_end(&position, &end);
    ocf_log(session->ocf, LOG_NOTICE,
            "restarting the standby without the incomplete WAL record at %s",
            end.lsn);
    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        PGSQL_SCRIPT(paths, "end_wal", paths->bin, paths->data, end.timeline,
                     end.lsn) != OCF_SUCCESS)
        return 1;
    rc = pgsql_session_restart(session);
    if (rc == 0)
        rc = set_source(session, node);
    if (rc == 0)
        rc = pgsql_session_require_conn(session);
    until_ms = pgsql_session_patience(session, LEAST_MS);
    while (rc == 0 && ocf_now_ms() < until_ms &&
           PGSQL_CONN_HOLDS(session->conn, "pg_last_wal_replay_lsn() <= '%s'",
                            end.lsn))
        poll(NULL, 0, REPLAY_PAUSE_MS);
    return rc;
}

/* For an isolated server that accepts queries, and has replayed all whole records. */
static int prepare_to_follow(struct pgsql_session *session, const char *node)
{
    int rc = drop_abandoned_record(session, node);

    if (rc != 0)
        return rc;
    if (strcmp(ocf_text(session->ocf, DATABASE_FAILOVER), "fast") == 0)
        pgsql_standby_settings_join(session);
    return 0;
}

/* For an isolated standby. Returns as pgsql_demote. */
static int discard_frozen_slots(struct pgsql_session *session)
{
    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        !pgsql_slot_frozen_remove(&session->paths))
        return 1;
    const int rc = pgsql_session_restart(session);

    /*
     * After the restart, the server replays its WAL again, and `demote` waits
     * for that. A delayed standby must keep its backlog instead.
     */
    return rc == 0 && pgsql_mode_delay_s(&session->paths) == 0
               ? pgsql_demote(session)
               : rc;
}

int pgsql_follow(void *context, const char *node)
{
    return pgsql_follow_delayed(context, node, 0);
}

int pgsql_follow_delayed(void *context, const char *node, unsigned delay_s)
{
    struct pgsql_session *session = context;
    char trouble[DRIVER_TROUBLE_BYTES];
    enum pgsql_receiver_origin origin;
    int rc = pgsql_session_find_paths(session)
                 ? pgsql_mode_apply(session, delay_s, true)
                 : 1;

    if (rc == 0)
        rc = delay_s > 0 ? pgsql_demote_suspend(session, NULL)
                         : pgsql_demote(session);
    if (rc == 0 && pgsql_slot_frozen_confirm(session))
        rc = discard_frozen_slots(session);
    if (rc == EINPROGRESS)
        return database_trouble(
            session->database,
            "the standby is still replaying the WAL that it has received");
    if (rc != 0)
        return rc;
    /* An unused copy would be out of date when the next one is needed. */
    pgsql_copy_drop(&session->paths);
    if (session->unready)
        return set_source(session, node);
    rc = prepare_to_follow(session, node);
    if (rc == 0)
        rc = prove_origin(session, node);
    if (rc != 0)
        return rc;
    /* A standby with a different database stays isolated, and the next status reports it as
     * refused. A source that cannot be queried is not followed yet. */
    origin = pgsql_receiver_origin(session, node, trouble);
    if (origin == PGSQL_RECEIVER_UNKNOWN)
        return database_trouble(session->database, "%s", trouble);
    if (origin == PGSQL_RECEIVER_SAME)
        return set_source(session, node);
    return pgsql_paths_write(&session->paths, PGSQL_FILE("refused"), node);
}

/*
 * A successor that has slots to restore restarts for its promotion, so this
 * standby's first connection may fail. The new primary's commits would then
 * wait until the standby tries again by itself. So the agent signals the
 * startup process, which tries again at once.
 */
static void hasten_retries(struct pgsql_session *session)
{
    const uint64_t until_ms =
        budget_within_ms(session->database, BUDGET_WAIT, RESTART_MS);

    while (session->conn != NULL && ocf_now_ms() < until_ms &&
           pgsql_conn_query(
               session->conn,
               "SELECT pid FROM pg_get_replication_slots(), "
               "pg_stat_get_activity(NULL) WHERE "
               "slot_name = 'hotwarm_keeper' AND backend_type = 'startup' AND "
               "(SELECT status FROM "
               "pg_stat_get_wal_receiver()) IS DISTINCT FROM 'streaming'")) {
        const int startup = (int)pgsql_conn_number(session->conn, "pid");

        if (startup <= 1)
            return;
        as_user_kill(session->paths.dir.uid, startup, SIGHUP);
        poll(NULL, 0, RETRY_MS);
    }
}

/*
 * The positions have shown that both servers have the same origin, so the agent
 * need not ask the successor. An adopted standby only claims its origin
 * (position.h), and goes through all checks.
 */
int pgsql_follow_successor(void *context, const char *node)
{
    struct pgsql_session *session = context;
    int rc;

    if (session->conn == NULL ||
        pgsql_paths_has(&session->paths, PGSQL_FILE("unproven")))
        return pgsql_follow(session, node);
    pgsql_copy_drop(&session->paths);
    rc = prepare_to_follow(session, node);
    if (rc == 0)
        rc = set_source(session, node);
    if (rc == 0)
        hasten_retries(session);
    return rc;
}

int pgsql_follow_fetch(void *context, const char *node,
                       const struct position *until)
{
    struct pgsql_session *session = context;
    char trouble[DRIVER_TROUBLE_BYTES] = "";
    struct position now = {0};
    uint64_t checked_ms = ocf_now_ms();
    uint64_t until_ms = pgsql_session_patience(session, LEAST_MS);
    int rc = pgsql_session_attach(session);

    if (rc == 0 && session->unready)
        rc = set_source(session, node);
    /*
     * An unready standby accepts connections once the fetched WAL shows how the
     * open transactions have ended (unready.h).
     */
    while (rc == 0 && session->unready && ocf_now_ms() < until_ms)
        rc = pgsql_session_await(session, until_ms);
    if (rc != 0 || session->unready)
        return rc != 0 ? rc : 1;
    if (pgsql_paths_has(&session->paths, PGSQL_FILE("unproven"))) {
        if (prove_origin(session, node) != 0)
            return 1;
        if (pgsql_receiver_origin(session, node, trouble) ==
            PGSQL_RECEIVER_OTHER)
            return ENODATA;
    }
    if (set_source(session, node) != 0)
        return 1;
    while (rc == 0 && ocf_now_ms() < until_ms &&
           !pgsql_session_is_paused(session)) {
        rc = pgsql_status_position(session, &now);
        if (rc != 0)
            return rc;
        if (position_has(&now, until))
            return pgsql_demote(session);
        if (ocf_now_ms() - checked_ms > 1000) {
            checked_ms = ocf_now_ms();
            if (pgsql_receiver_admit(session, node, &now) !=
                    PGSQL_RECEIVER_NO_CONFLICT ||
                pgsql_receiver_is_refused(session, node, false, "", &now, 0,
                                          trouble))
                rc = ENODATA;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    if (rc == 0)
        rc = PGSQL_CONN_HOLDS(
                 session->conn,
                 "SELECT status = 'streaming' FROM pg_stat_wal_receiver")
                 ? EINPROGRESS
                 : 1;
    if (rc != EINPROGRESS)
        ocf_log(session->ocf, LOG_WARNING, "cannot fetch WAL from %s: %s", node,
                trouble);
    /* Isolates the server again. It keeps the WAL that has arrived so far. */
    pgsql_demote(session);
    return rc;
}
