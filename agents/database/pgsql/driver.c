#include "agents/database/pgsql/driver.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/account.h"
#include "agents/database/pgsql/backlog.h"
#include "agents/database/pgsql/copy.h"
#include "agents/database/pgsql/describe.h"
#include "agents/database/pgsql/full_disk.h"
#include "agents/database/pgsql/hba.h"
#include "agents/database/pgsql/installation.h"
#include "agents/database/pgsql/param.h"
#include "agents/database/pgsql/position.h"
#include "agents/database/pgsql/receiver.h"
#include "agents/database/pgsql/script.h"
#include "agents/database/pgsql/session.h"
#include "agents/database/pgsql/shutdown.h"
#include "agents/database/pgsql/site.h"
#include "agents/database/pgsql/slot_copies.h"
#include "agents/database/pgsql/slots.h"
#include "agents/database/pgsql/standby_settings.h"
#include "agents/database/pgsql/start.h"
#include "agents/database/pgsql/status.h"
#include "agents/database/pgsql/sync.h"
#include "agents/database/pgsql/unready.h"
#include "agents/database/pgsql/upkeep.h"

enum {
    STANDBY_MS = 400,
    STANDBY_PAUSE_MS = 25,
    PAUSE_MS = 5,
    READERS_MS = 2000,
    RESTORE_MS = 3000,
    LEAST_MS = 5000
};

/* --- demoting --- */

/* How often a process has gone to sleep. */
static uint64_t count_sleeps(int pid)
{
    static const char field[] = "\nvoluntary_ctxt_switches:";
    char name[32], text[16384];
    const char *line;

    snprintf(name, sizeof name, "%d/status", pid);
    smallfile_read(&(struct smallfile_dir){.path = "/proc"}, name, text,
                   sizeof text);
    line = strstr(text, field);
    return line != NULL ? strtoull(line + strlen(field), NULL, 10) : 0;
}

static bool is_paused(struct pgsql_session *session)
{
    return PGSQL_CONN_HOLDS(session->conn, "pg_is_wal_replay_paused()");
}

/* May restart the server. Returns as pgsql_session_await. */
static int resume_replay(struct pgsql_session *session)
{
    if (!is_paused(session))
        return 0;
    if (pgsql_standby_settings_are_outgrown(session)) {
        ocf_log(session->ocf, LOG_NOTICE,
                "restarting the standby with the higher limits of its primary");
        return pgsql_session_restart(session);
    }
    return pgsql_conn_query(session->conn, "SELECT pg_wal_replay_resume()")
               ? 0
               : pgsql_session_fail(session, "pg_wal_replay_resume failed");
}

/* Waits until the WAL receiver has exited and all received WAL is replayed. The startup
 * process checks every source of WAL before it sleeps. So it is woken and must sleep again,
 * twice, because it may have been about to sleep the first time. EINPROGRESS if replay
 * takes longer. */
static int finish_replay(struct pgsql_session *session)
{
    struct pgsql_conn *conn;
    uint64_t slept = 0, now, started_ms = ocf_now_ms();
    uint64_t until_ms = pgsql_session_patience(session, LEAST_MS);
    unsigned rounds = 0;
    int receiver, startup, rc;

    while (rounds < 3) {
        rc = resume_replay(session);
        if (rc != 0 || session->unready)
            return rc;
        conn = session->conn;
        if (!pgsql_conn_query(
                conn,
                "SELECT max(pid) FILTER (WHERE backend_type = "
                "'walreceiver') AS receiver, max(pid) FILTER (WHERE "
                "backend_type = 'startup') AS startup, bool_or("
                "backend_type = 'startup' AND wait_event = "
                "'RecoveryRetrieveRetryInterval')::int AS idle, "
                "bool_or(wait_event = 'RestoreCommand')::int AS restores FROM "
                "pg_stat_activity"))
            return pgsql_session_query_failed(session);
        receiver = (int)pgsql_conn_number(conn, "receiver");
        startup = (int)pgsql_conn_number(conn, "startup");
        now = startup > 1 ? count_sleeps(startup) : 0;
        if (receiver > 1) {
            as_user_kill(session->paths.dir.uid, receiver, SIGTERM);
            rounds = 0;
        } else if (startup > 1 && pgsql_conn_number(conn, "idle") == 1 &&
                   (rounds == 0 || now > slept)) {
            rounds++;
            slept = now;
            as_user_kill(session->paths.dir.uid, startup, SIGHUP);
            continue;
        }
        /* It began before the setting was cleared, and only a shutdown ends it safely. */
        if (pgsql_conn_number(conn, "restores") == 1 &&
            ocf_now_ms() - started_ms > RESTORE_MS) {
            ocf_log(session->ocf, LOG_WARNING,
                    "restore_command hangs: restarting the standby");
            rc = pgsql_session_restart(session);
            if (rc != 0 || session->unready)
                return rc;
            rounds = 0;
            continue;
        }
        if (ocf_now_ms() >= until_ms)
            return EINPROGRESS;
        /* A query on a standby can block replay indefinitely. */
        if (ocf_now_ms() - started_ms > READERS_MS)
            pgsql_conn_query(
                conn,
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE "
                "backend_type = 'client backend' AND xact_start IS NOT NULL");
        poll(NULL, 0, 1);
    }
    return 0;
}

/* For a version on which finish_replay is not tested. If the received WAL ends within a record, the
 * LSNs differ for ever. After a restart no WAL arrives, so the first wait for more is the end. */
static bool is_end_in_doubt(struct pgsql_session *session)
{
    return !pgsql_installation_is_tested(&session->paths) &&
           !PGSQL_CONN_HOLDS(session->conn,
                             "pg_last_wal_replay_lsn() >= "
                             "coalesce(pg_last_wal_receive_lsn(), '0/0')");
}

/* Removes the history files of later timelines, from which the standby has replayed
 * nothing. If another node is promoted instead, those timelines are abandoned, and their
 * files would keep the standby from following. */
static bool remove_later_histories(struct pgsql_session *session, bool *removed)
{
    struct pgsql_conn *conn = session->conn;
    char name[64];

    *removed = false;
    if (!pgsql_conn_query(conn, "IDENTIFY_SYSTEM") ||
        !pgsql_conn_query(conn,
                          "SELECT name FROM pg_ls_waldir() WHERE name ~ "
                          "'^[0-9A-F]{8}[.]history$' AND name > '%08X.history'",
                          (unsigned)pgsql_conn_number(conn, "timeline")))
        return false;
    for (; *pgsql_conn_text(conn, "name") != '\0'; pgsql_conn_next(conn)) {
        snprintf(name, sizeof name, "pg_wal/%.20s",
                 pgsql_conn_text(conn, "name"));
        *removed = smallfile_remove(&session->paths.dir, name) == 0 || *removed;
    }
    return true;
}

static int stop_writes(struct pgsql_session *session)
{
    int rc;

    if (session->drained) {
        session->drained = false;
        pgsql_shutdown_admit_logins(session);
        return pgsql_session_restart(session);
    }
    rc = pgsql_session_attach(session);
    if (rc == 0 && !session->unready &&
        !pgsql_conn_query(session->conn,
                          "SELECT pg_is_in_recovery()::int AS standby"))
        rc = pgsql_session_query_failed(session);
    /* A server that accepts no queries is restarted, if it is a primary or has a source. */
    if (rc == EBUSY || (rc == 0 && session->unready))
        return *pgsql_unready_conninfo(&session->paths) != '\0' ||
                       pgsql_start_is_primary(&session->paths)
                   ? pgsql_session_restart(session)
                   : rc;
    if (rc != 0 || pgsql_conn_number(session->conn, "standby") == 1)
        return rc;
    pgsql_shutdown_prepare(session);
    return pgsql_session_restart(session);
}

static int demote(void *context)
{
    struct pgsql_session *session = context;
    int rc = stop_writes(session);
    bool stale;

    if (rc != 0 || session->unready)
        return rc;
    pgsql_copy_allow(&session->paths);
    pgsql_paths_remove(&session->paths, PGSQL_FILE("refused"));
    if (!pgsql_session_set(session, "primary_conninfo", "") ||
        !pgsql_session_set(session, "restore_command", "") ||
        !pgsql_session_set(session, "synchronous_standby_names",
                           PGSQL_START_NOBODY) ||
        !pgsql_session_reload(session))
        return pgsql_session_fail(session, "cannot stop replication");
    rc = finish_replay(session);
    if (rc != 0 || session->unready)
        return rc;
    if (!remove_later_histories(session, &stale))
        return pgsql_session_fail(session,
                                  "cannot list the timeline history files");
    if (!stale && !is_end_in_doubt(session))
        return 0;
    rc = pgsql_session_restart(session);
    return rc != 0 || session->unready ? rc : finish_replay(session);
}

/* --- replicating from another node --- */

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
    /* The other site may have left this WAL aside. */
    pgsql_start_mark_standby(&session->paths,
                             session->site != SITE_UNSURE &&
                                 session->site != SITE_DEPOSED);
    pgsql_session_conninfo(session, node, session->database->self, conninfo);
    pgsql_receiver_admit(session, node, NULL);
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

/* See pgsql_receiver_is_abandoned. Only a restart makes the server read the record again. It has to
 * get past that place without restore_command, which would bring the record back. */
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
        poll(NULL, 0, STANDBY_PAUSE_MS);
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
    if (ocf_given(session->ocf, PGSQL_RESTORE) &&
        !pgsql_site_set_restore_command(session))
        return pgsql_session_fail(session, "cannot follow another node");
    return 0;
}

static int follow(void *context, const char *node)
{
    struct pgsql_session *session = context;
    char trouble[DRIVER_TROUBLE_BYTES];
    enum pgsql_receiver_origin origin;
    int rc = demote(session);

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

/* The positions show that both have the same origin, unless this one is only claimed. */
static int follow_successor(void *context, const char *node)
{
    struct pgsql_session *session = context;
    int rc;

    if (session->conn == NULL ||
        pgsql_paths_has(&session->paths, PGSQL_FILE("unproven")))
        return follow(session, node);
    pgsql_copy_drop(&session->paths);
    rc = prepare_to_follow(session, node);
    return rc != 0 ? rc : set_source(session, node);
}

static int fetch(void *context, const char *node, const struct position *until)
{
    struct pgsql_session *session = context;
    char trouble[DRIVER_TROUBLE_BYTES] = "";
    struct position now = {0};
    uint64_t checked_ms = ocf_now_ms();
    uint64_t until_ms = pgsql_session_patience(session, LEAST_MS);
    int rc = pgsql_session_attach(session);

    if (rc == 0 && session->unready)
        rc = set_source(session, node);
    /* It accepts connections once the WAL shows how those transactions ended. */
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
    while (rc == 0 && ocf_now_ms() < until_ms && !is_paused(session)) {
        rc = pgsql_status_position(session, &now);
        if (rc != 0)
            return rc;
        if (position_has(&now, until))
            return demote(session);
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
    /* The WAL that has arrived is kept. */
    demote(session);
    return rc;
}

static void allow_rewind(void *context)
{
    struct pgsql_session *session = context;

    session->may_rewind = ocf_number(session->ocf, PGSQL_REWIND) != 0;
}

/* The other site may have a timeline with the same number. A standby would stream it over its own WAL. */
static void hold_copy(void *context)
{
    struct pgsql_session *session = context;

    session->holds_copy = true;
}

static int take_copy(struct pgsql_session *session, const char *node)
{
    /* Detects a dead source. primary_conninfo_opt can override these. */
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES + 64] =
        "keepalives_idle=5 keepalives_interval=3 keepalives_count=4 ";
    struct driver_status old = {.writable = false};
    bool known = pgsql_session_require_conn(session) == 0 &&
                 pgsql_status_read(session, &old) == 0;
    /* Only an old primary, or a node of a standby site: see rewind.h. */
    bool remote = pgsql_site_is_standby(session);
    bool rewinds = session->may_rewind && known &&
                   pgsql_installation_is_tested(&session->paths) &&
                   (remote || pgsql_start_was_primary(&session->paths)) &&
                   pgsql_position_is_promotion(&old.position, 0);
    int rc;

    session->may_rewind = false;
    /* A rewind needs its position, and without a source it stays unready, as with damaged WAL. */
    if (session->unready &&
        pgsql_paths_has(&session->paths, PGSQL_FILE("rewinds")))
        pgsql_copy_drop(&session->paths);
    /* pg_rewind needs a primary. */
    if (remote &&
        (rewinds || pgsql_paths_has(&session->paths, PGSQL_FILE("rewinds"))))
        node = SITE_NODE;
    pgsql_session_conninfo(session, node, "hotwarm copy",
                           conninfo + strlen(conninfo));
    rc = pgsql_copy_receive(session->database, &session->paths, conninfo,
                            known ? &old : NULL, rewinds, remote,
                            session->holds_copy);
    return rc == 0 ? pgsql_session_restart(session) : rc;
}

/* A copy is complete when its WAL is replayed, which can take several calls. */
static int rebuild(void *context, const char *node,
                   char ticket[RECORD_TICKET_BYTES])
{
    struct pgsql_session *session = context;
    int rc = 0;

    (void)ticket;
    if (!pgsql_session_find_paths(session))
        return 1;
    /* A rewind takes two rounds: copy.h. */
    while (rc == 0 && !pgsql_paths_has(&session->paths, PGSQL_FILE("fresh")))
        rc = take_copy(session, node);
    if (rc == 0)
        rc = demote(session);
    /* Without the time to record this copy, the next call would begin another one. */
    if (rc == 0 && budget_is_spent(session->database, BUDGET_STOP))
        return EINPROGRESS;
    if (rc == 0)
        pgsql_copy_drop(&session->paths);
    return rc == EBUSY ? EINPROGRESS : rc;
}

/* --- promoting --- */

static int take_over(void *context, const char *node)
{
    struct pgsql_session *session = context;
    int rc = pgsql_session_require_conn(session);

    if (rc == 0)
        rc = pgsql_slots_take_over(session, node);
    /* After a restart, the server replays its WAL again. */
    return rc == 0 && pgsql_slots_are_taken(session) ? demote(session) : rc;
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
    if (ocf_given(session->ocf, PGSQL_RESTORE) &&
        PGSQL_SCRIPT(&session->paths, "reserve", session->paths.data,
                     pgsql_conn_text(conn, "timeline"),
                     ocf_text(session->ocf, PGSQL_RESTORE),
                     PGSQL_SCRIPT_ARCHIVE_S) != OCF_SUCCESS)
        return 1;
    return pgsql_start_mark_primary(&session->paths) != OCF_SUCCESS;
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

/* Commits wait for standbys only once the checkpointer has read the configuration, so
 * clients are admitted after it has answered. */
static int promote_by_restart(struct pgsql_session *session,
                              enum pgsql_slots_need slots)
{
    int rc;

    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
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

/* In a step, the standbys connect at once, and the first commits wait for that. What is left of
 * the promotion would compete with them. Balancers and poolers are told only after it. */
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
    restarts = pgsql_start_has_unlogged(&session->paths) ||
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
    /* In data that an administrator copied, the role may be missing or have another password. */
    if (!pgsql_account_change_role(&session->paths, session->conn, 0))
        return *pgsql_conn_error(session->conn) == '\0' ||
               pgsql_session_fail(session, "repuser");
    pgsql_slot_copies_store(session);
    pgsql_slots_list(session);
    return 0;
}

/* A new timeline needs a new WAL segment. */
static int promote(void *context, uint64_t term)
{
    struct pgsql_session *session = context;
    int rc = make_writable(session, term);

    if (rc == 1 && session->found)
        pgsql_full_disk_explain(&session->paths);
    return rc;
}

const struct driver pgsql_driver = {.monitor = pgsql_upkeep_and_report,
                                    .describe = pgsql_describe,
                                    .demote = demote,
                                    .stop_receiving =
                                        pgsql_backlog_stop_receiving,
                                    .sends_backlog = true,
                                    .unblock = pgsql_backlog_unblock,
                                    .await_replay = pgsql_backlog_await,
                                    .has_applied = pgsql_backlog_has_applied,
                                    .flush = pgsql_shutdown_flush,
                                    .drain = pgsql_shutdown_drain,
                                    .close_early = pgsql_shutdown_close_early,
                                    .note_site = pgsql_site_note,
                                    .measure = pgsql_site_measure,
                                    .follow = follow,
                                    .follow_successor = follow_successor,
                                    .fetch = fetch,
                                    .rebuild = rebuild,
                                    .take_over = take_over,
                                    .allow_rewind = allow_rewind,
                                    .hold_copy = hold_copy,
                                    .set_sync = pgsql_sync_set,
                                    .promote = promote};
