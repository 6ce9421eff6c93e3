#include "agents/database/pgsql/role/upkeep.h"

#include <errno.h>
#include <inttypes.h>
#include <syslog.h>

#include "agents/database/pgsql/copy/copy.h"
#include "agents/database/pgsql/replication/restoring.h"
#include "agents/database/pgsql/replication/slot_copies.h"
#include "agents/database/pgsql/replication/slot_frozen.h"
#include "agents/database/pgsql/replication/slots.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/role/demote.h"
#include "agents/database/pgsql/server/account.h"
#include "agents/database/pgsql/server/config.h"
#include "agents/database/pgsql/server/full_disk.h"
#include "agents/database/pgsql/server/hba.h"
#include "agents/database/pgsql/server/mode.h"
#include "agents/database/pgsql/server/pgbouncer.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/server/standby_settings.h"
#include "agents/database/pgsql/start.h"
#include "agents/database/report/details.h"
#include "agents/database/runtime/run_dir.h"

/*
 * This work comes before the status, which depends on it: reading the status
 * logs in to the source, and stale slots would keep the data from counting as
 * empty.
 */
static int tend_before(struct pgsql_session *session)
{
    const struct pgsql_paths *paths = &session->paths;
    struct pgsql_conn *conn = session->conn;
    bool reloads = pgsql_hba_refresh(paths, conn), primary;

    if (!pgsql_conn_query(
            conn,
            "SELECT pg_is_in_recovery()::int AS standby, date_part('epoch', "
            "pg_conf_load_time())::numeric * 1000 AS loaded"))
        return pgsql_session_query_failed(session);
    primary = pgsql_conn_number(conn, "standby") == 0;
    session->loaded = pgsql_conn_number(conn, "loaded");
    if (ocf_meta("interval", 0) > 0 && pgsql_config_resume(paths, conn))
        reloads = true;
    if (ocf_meta("interval", 0) > 0 &&
        pgsql_standby_settings_apply(session, !primary))
        reloads = true;
    if (reloads && !pgsql_session_reload(session))
        return pgsql_session_change_failed(session, "cannot reload");
    pgsql_copy_shrink_kept(paths);
    pgsql_paths_hide_secrets(paths);
    pgsql_account_apply_key(paths, primary ? conn : NULL);
    if (ocf_meta("interval", 0) > 0 && !session->database->urgent)
        pgsql_pgbouncer_tend(session);
    if (primary)
        return 0;
    /*
     * Reports the slots that were created or dropped in this node's last
     * moments as a primary. Otherwise the next primary would look for a dropped
     * slot, and report it as lost.
     */
    if (pgsql_start_was_primary(paths))
        pgsql_slots_list(session);
    pgsql_slots_drop_stale(session);
    return 0;
}

/*
 * Makes the primary commit an empty transaction, because a delayed replay waits
 * only at a commit. Without an earlier commit to wait at, the standby would
 * take the lock of a DROP TABLE at once, and nobody could read that table
 * during the delay.
 */
static void commit_on_primary(const struct pgsql_session *session,
                              const char *source)
{
    enum { COMMIT_MS = 2000 };
    char why[PGSQL_CONN_WHY_BYTES];
    struct pgsql_libpq *conn = pgsql_session_connect_to(
        session, pgsql_site_is_standby(session) ? SITE_NODE : source, "false",
        budget_within_ms(session->database, BUDGET_WAIT, COMMIT_MS), why);

    if (conn != NULL)
        pgsql_libpq_value(conn, "SELECT pg_catalog.txid_current()");
    pgsql_libpq_close(conn);
}

static void tend_after(struct pgsql_session *session,
                       struct driver_status *status)
{
    if (status->stray)
        pgsql_paths_note(&session->paths, PGSQL_FILE("stray"),
                         status->position.parts[0].author);
    if (status->writable) {
        pgsql_start_complete_archive(&session->paths);
    } else if (status->source[0] != '\0' && status->trouble[0] == '\0') {
        pgsql_restoring_resume(session, status);
        pgsql_slots_follow(session, status->source);
        /* The note changes after each reload, and 60 times in each delay. */
        if (status->delay_s > 0 &&
            run_dir_note(session->ocf, "committed", "%" PRIu64,
                         session->loaded +
                             ocf_now_ms() / 1000 * 60 / status->delay_s))
            commit_on_primary(session, status->source);
        if (pgsql_slot_frozen_review(session))
            status->stopped = true;
    } else if (status->source[0] != '\0') {
        if (status->refused && pgsql_restoring_may_catch_up(session, status))
            status->refused = false;
        if (status->refused)
            run_dir_note(session->ocf, DETAILS_REFUSAL, "%.*s",
                         RUN_DIR_NOTE_BYTES - 1, status->trouble);
        pgsql_slot_copies_keep_wal(session, NULL);
        pgsql_slot_frozen_review(session);
    }
}

/*
 * A server that was started as blank (mode.h) turns out to have data. They are
 * in one of initdb's databases, or were loaded while the cluster did not run
 * the server. Other nodes may need to copy them, so the server has to listen
 * before the agent first reports them.
 */
static int listen_after_all(struct pgsql_session *session,
                            struct driver_status *status)
{
    ocf_log(session->ocf, LOG_NOTICE,
            "restarting the standby to let it listen, because it has data");
    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        pgsql_mode_end_blank(&session->paths) != OCF_SUCCESS)
        return 1;
    int rc = pgsql_session_restart(session);

    if (rc == 0)
        rc = pgsql_demote(session);
    if (rc == EINPROGRESS)
        return database_trouble(session->database, "it replays its WAL");
    *status = (struct driver_status){.writable = false};
    return rc == 0 ? pgsql_status_read(session, status) : rc;
}

int pgsql_upkeep_and_report(void *context, struct driver_status *status)
{
    struct pgsql_session *session = context;
    int rc = pgsql_session_attach(session);

    if (rc == 0 && !session->unready)
        rc = tend_before(session);
    if (rc == 0)
        rc = pgsql_status_read(session, status);
    if (rc == 0 && !session->unready && !status->writable && !status->empty &&
        pgsql_mode_is_blank(&session->paths))
        rc = listen_after_all(session, status);
    if (rc != 0 || session->unready)
        return rc;
    tend_after(session, status);
    return status->ackers > 0 && pgsql_full_disk_refuse(&session->paths);
}
