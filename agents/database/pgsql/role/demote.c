#include "agents/database/pgsql/role/demote.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/copy/backup.h"
#include "agents/database/pgsql/copy/copy.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/replication/unready.h"
#include "agents/database/pgsql/role/backlog.h"
#include "agents/database/pgsql/role/shutdown.h"
#include "agents/database/pgsql/server/config.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/mode.h"
#include "agents/database/pgsql/server/position.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/standby_settings.h"
#include "agents/database/pgsql/start.h"

enum { READERS_MS = 2000, RESTORE_MS = 3000, LEAST_MS = 5000, PAUSE_MS = 20 };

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

/* May restart the server. Returns as pgsql_session_await. */
static int resume_replay(struct pgsql_session *session)
{
    if (!pgsql_session_is_paused(session))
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

/*
 * Restarts a standby whose restore_command hangs. The command began before the
 * agent cleared the setting, and only a shutdown ends it safely.
 */
static int end_restore_command(struct pgsql_session *session)
{
    ocf_log(session->ocf, LOG_WARNING,
            "restore_command hangs: restarting the standby");
    pgsql_backup_note_hang(&session->paths);
    return pgsql_session_restart(session);
}

/*
 * Waits until the WAL receiver has exited and all received WAL is replayed. The
 * startup process checks every source of WAL before it sleeps. So the agent
 * wakes it, and waits until it sleeps again. It does that twice, because the
 * first signal may have arrived after the checks, just before the process went
 * to sleep. EINPROGRESS if replay takes longer.
 */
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
        if (pgsql_conn_number(conn, "restores") == 1 &&
            ocf_now_ms() - started_ms > RESTORE_MS) {
            rc = end_restore_command(session);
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

/*
 * On a version for which finish_replay is not tested, the agent trusts it only
 * if the replay LSN has reached the received one. That never happens if the
 * received WAL ends within a record. The caller then restarts the server: no
 * WAL arrives after that, so its first wait for more WAL is the end of replay.
 */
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

/*
 * Whether the settings that isolate the server are both in force and in the
 * file. From a start to a promotion, the agent isolates a server three times,
 * so this check saves needless changes.
 */
static bool has_isolating_settings(struct pgsql_conn *conn)
{
    return PGSQL_CONN_HOLDS(
        conn,
        "SELECT count(*) = 3 FROM pg_show_all_file_settings() WHERE CASE WHEN "
        "(name, setting) IN (('primary_conninfo', ''), ('restore_command', "
        "''), ('synchronous_standby_names', '" PGSQL_START_NOBODY "')) THEN "
        "setting = current_setting(name) END AND applied AND sourcefile LIKE "
        "'%%/" PGSQL_PATHS_AUTO_CONF "'");
}

static int stop_replication(struct pgsql_session *session)
{
    if (has_isolating_settings(session->conn))
        return 0;
    /*
     * If the files have an error, the server ignores a reload. Without the
     * generated file (config.h), it can fall back to the accepted settings only
     * at a start. So the agent restarts it, which also isolates it.
     */
    if (!pgsql_paths_has(&session->paths, PGSQL_FILE("conf")) &&
        !pgsql_config_prepare_reload(&session->paths, session->conn))
        return pgsql_session_restart(session);
    return pgsql_session_set(session, "primary_conninfo", "") &&
                   pgsql_session_set(session, "restore_command", "") &&
                   pgsql_session_set(session, "synchronous_standby_names",
                                     PGSQL_START_NOBODY) &&
                   pgsql_session_reload(session)
               ? 0
               : pgsql_session_fail(session, "cannot stop replication");
}

int pgsql_demote(void *context)
{
    struct pgsql_session *session = context;
    int rc = stop_writes(session);
    bool stale;

    if (rc == 0)
        rc = pgsql_mode_apply(session, 0, false);
    if (rc != 0 || session->unready)
        return rc;
    pgsql_copy_allow(&session->paths);
    pgsql_paths_remove(&session->paths, PGSQL_FILE("refused"));
    rc = stop_replication(session);
    if (rc == 0 && !session->unready)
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

/* --- a delayed standby --- */

bool pgsql_demote_is_delayed(void *context)
{
    struct pgsql_session *session = context;

    return pgsql_session_find_paths(session) &&
           pgsql_mode_delay_s(&session->paths) > 0;
}

/* Whether there may be a record at `fork`. After a start, the server does not know how far its WAL reaches. */
static bool has_wal_at(struct pgsql_conn *conn,
                       const struct pgsql_position_text *fork, uint64_t lsn)
{
    return !PGSQL_CONN_HOLDS(
        conn,
        "SELECT pg_last_wal_receive_lsn() <= '%s' OR "
        "coalesce(encode(pg_read_binary_file('pg_wal/%08lX%08" PRIX64
        "' || upper(lpad(to_hex(low / bytes_per_wal_segment), 8, '0')), low %% "
        "bytes_per_wal_segment, 8, true), 'hex'), '') "
        "~ '^0*$' FROM pg_control_init(), int8(%" PRIu64 ") low",
        fork->lsn, strtoul(fork->timeline, NULL, 10), lsn >> 32,
        lsn & UINT32_MAX);
}

/*
 * Cuts a delayed standby's WAL at the fork, where the history of `base` leaves
 * its timeline. Otherwise the server would replay all of its own WAL, also
 * beyond the fork, before it asks its source. It receives the next timeline
 * only after that, so there is only one timeline to cut.
 */
static int end_wal_at(struct pgsql_session *session,
                      const struct position *base)
{
    const struct pgsql_paths *paths = &session->paths;
    struct pgsql_position_text fork = {0};
    struct position position;
    bool stale;
    const int rc = pgsql_status_position(session, &position);

    if (rc != 0 || !position_has(base, &position))
        return rc;
    position.parts[0].last = position_last(base, position.parts[0].author);
    pgsql_position_end(&position, &fork);
    if (!remove_later_histories(session, &stale))
        return pgsql_session_query_failed(session);
    if (!has_wal_at(session->conn, &fork, position.parts[0].last))
        return stale ? pgsql_session_restart(session) : 0;
    ocf_log(session->ocf, LOG_NOTICE,
            "restarting the standby without its WAL after %s, which the "
            "primary lacks",
            fork.lsn);
    if (pgsql_session_shut_down(session) != OCF_SUCCESS)
        return 1;
    /*
     * The script fails if replay has passed the fork meanwhile. The result is
     * ignored, because the position after the restart shows that.
     */
    PGSQL_SCRIPT(paths, "end_wal", paths->bin, paths->data, fork.timeline,
                 fork.lsn);
    return pgsql_session_restart(session);
}

static int await_restore_command(struct pgsql_session *session)
{
    const uint64_t until_ms = ocf_now_ms() + RESTORE_MS;

    while (PGSQL_CONN_HOLDS(session->conn,
                            "EXISTS (SELECT FROM pg_stat_get_activity(NULL) "
                            "WHERE wait_event = 'RestoreCommand')")) {
        if (ocf_now_ms() >= until_ms)
            return end_restore_command(session);
        poll(NULL, 0, PAUSE_MS);
    }
    return 0;
}

/*
 * Unlike a demotion, this does not resume a replay that the administrator has
 * paused. The agent ends the WAL receiver itself, because the server would not
 * do that while its replay waits.
 */
int pgsql_demote_suspend(void *context, const struct position *base)
{
    struct pgsql_session *session = context;
    int rc = stop_writes(session);

    if (rc == 0 && !session->unready)
        rc = pgsql_session_is_paused(session) &&
                     pgsql_standby_settings_are_outgrown(session)
                 ? resume_replay(session)
                 : stop_replication(session);
    if (rc == 0 && !session->unready)
        rc = await_restore_command(session);
    if (rc != 0 || session->unready)
        return rc;
    if (!pgsql_backlog_end_receiver(session))
        return database_trouble(session->database,
                                "the WAL receiver has not ended yet");
    return base != NULL ? end_wal_at(session, base) : 0;
}
