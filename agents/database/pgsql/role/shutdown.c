#include "agents/database/pgsql/role/shutdown.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/fast/packet_filter.h"
#include "agents/database/pgsql/replication/slot_copies.h"
#include "agents/database/pgsql/replication/slot_list.h"
#include "agents/database/pgsql/replication/slots.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/site.h"
#include "lib/mem.h"

enum {
    PAUSE_MS = 2,
    SENDER_PAUSE_MS = 10,
    STANDBY_MS = 1000,
    SENDER_TIMEOUT_MS = 5000,
    CONSUMERS_MS = 60000
};

enum { SHUT_DOWN = 1 };

/* Shortens the shutdown checkpoint, during which clients would wait. */
static void checkpoint(struct pgsql_session *session)
{
    if (session->flushed || !pgsql_conn_send(session->conn, "CHECKPOINT"))
        return;
    session->flushed = true;
    while (!pgsql_conn_is_done(session->conn)) {
        if (budget_is_spent(session->database, BUDGET_QUICK)) {
            pgsql_session_disconnect(session);
            return;
        }
        poll(NULL, 0, PAUSE_MS);
    }
}

static bool is_primary(struct pgsql_session *session)
{
    return pgsql_session_attach(session) == 0 && !session->unready &&
           PGSQL_CONN_HOLDS(session->conn, "NOT pg_is_in_recovery()");
}

void pgsql_shutdown_prepare(struct pgsql_session *session)
{
    struct driver_status status = {.writable = false};
    bool archives = PGSQL_CONN_HOLDS(
        session->conn, "current_setting('archive_mode') <> 'off'");

    /*
     * Notes that an administrator has promoted this server by hand. After the
     * restart as a standby, nothing else would show that.
     */
    if (pgsql_status_read(session, &status) == 0 && status.stray)
        pgsql_paths_note(&session->paths, PGSQL_FILE("stray"),
                         status.position.parts[0].author);
    pgsql_slots_list(session);
    checkpoint(session);
    if (archives)
        PGSQL_SCRIPT(&session->paths, "hurry", session->paths.bin,
                     session->paths.data, PGSQL_SCRIPT_ARCHIVE_S);
}

/*
 * The shutdown checkpoint comes after the last commit. So a standby that has
 * received it has every write.
 */
static bool has_shutdown_checkpoint(const struct pgsql_session *session,
                                    struct pgsql_libpq *standby)
{
    struct pgsql_control control = pgsql_paths_control(&session->paths);
    const char *answer;
    char sql[128];

    snprintf(sql, sizeof sql,
             "SELECT pg_is_in_recovery() AND pg_last_wal_receive_lsn() - '0/0' "
             "> %" PRIu64,
             control.checkpoint);
    return control.state == SHUT_DOWN &&
           (answer = pgsql_libpq_value(standby, sql)) != NULL &&
           strcmp(answer, "t") == 0;
}

/*
 * Makes the packet filter refuse new connections, which would delay the
 * shutdown: the server starts a process for each, only to refuse it after the
 * TLS handshake, and does not exit before those have. This is done only if the
 * server listens on all addresses, because otherwise another program may use
 * the same port.
 */
static void refuse_logins(struct pgsql_session *session)
{
    unsigned port = (unsigned)ocf_number(session->ocf, PGSQL_PGPORT);
    struct packet_filter *filter =
        mem_copy(&(struct packet_filter){0}, sizeof *filter);

    if (strcmp(ocf_text(session->ocf, PGSQL_PGHOST), "*") == 0 &&
        packet_filter_begin(filter, ocf_instance(session->ocf))) {
        if (packet_filter_refuse(filter, port)) {
            session->logins = filter;
            return;
        }
        packet_filter_end(filter);
    }
    free(filter);
}

void pgsql_shutdown_admit_logins(struct pgsql_session *session)
{
    if (session->logins == NULL)
        return;
    packet_filter_admit(session->logins);
    packet_filter_end(session->logins);
    free(session->logins);
    session->logins = NULL;
}

static bool shut_down(struct pgsql_session *session, uint64_t senders_ms)
{
    pgsql_shutdown_prepare(session);
    session->drained = true;
    refuse_logins(session);
    return pgsql_session_shut_down_after(session, senders_ms) == OCF_SUCCESS;
}

bool pgsql_shutdown_close_early(void *context, struct position *last)
{
    struct pgsql_session *session = context;
    struct pgsql_control control;

    if (!is_primary(session) || !pgsql_installation_is_tested(&session->paths))
        return false;
    /*
     * The server shuts down early only if the other site streams with little
     * lag. Otherwise that site may have to fetch the last WAL, for which this
     * server must run.
     */
    if (!PGSQL_CONN_HOLDS(
            session->conn,
            "EXISTS (SELECT FROM pg_stat_replication WHERE application_name = "
            "'" PGSQL_SITE_NAME
            "' AND state = 'streaming' AND coalesce(flush_lag, '0') < '2 s')"))
        return false;
    pgsql_slot_copies_store(session);
    if (pgsql_status_position(session, last) != 0 ||
        !shut_down(session, PGSQL_SESSION_SENDERS_MS))
        return false;
    control = pgsql_paths_control(&session->paths);
    last->parts[0].last = control.checkpoint + 1;
    return control.state == SHUT_DOWN;
}

/*
 * Waits until each streaming standby has the present WAL. If one has just died,
 * a shutdown would wait until its WAL sender times out. Here that time passes
 * while the server still serves its clients.
 */
static void await_senders(struct pgsql_session *session)
{
    const uint64_t until_ms =
        budget_within_ms(session->database, BUDGET_QUICK, SENDER_TIMEOUT_MS);

    if (!pgsql_conn_query(session->conn,
                          "SELECT pg_current_wal_flush_lsn() - '0/0' AS lsn"))
        return;
    const uint64_t lsn = pgsql_conn_number(session->conn, "lsn");

    while (ocf_now_ms() < until_ms &&
           PGSQL_CONN_HOLDS(session->conn,
                            "EXISTS (%s AND state = 'streaming' AND write_lsn "
                            "- '0/0' < %" PRIu64 ")",
                            pgsql_session_node_senders(session), lsn))
        poll(NULL, 0, SENDER_PAUSE_MS);
}

void pgsql_shutdown_flush(void *context)
{
    struct pgsql_session *session = context;

    if (!is_primary(session))
        return;
    checkpoint(session);
    if (session->conn != NULL)
        await_senders(session);
}

bool pgsql_shutdown_drain(void *context, const char *node)
{
    struct pgsql_session *session = context;
    char why[PGSQL_CONN_WHY_BYTES];
    struct pgsql_libpq *standby;
    bool done = false;

    if (!is_primary(session) || !pgsql_installation_is_tested(&session->paths))
        return false;
    await_senders(session);
    standby = pgsql_session_connect_to(
        session, node, "database",
        budget_within_ms(session->database, BUDGET_WAIT, STANDBY_MS), why);
    if (standby == NULL)
        return false;
    /*
     * Brings the stored copies up to date. Otherwise the successor would
     * restore a slot that was dropped just now.
     */
    pgsql_slot_copies_store(session);
    /*
     * A primary with slots is not drained, because its successor can copy them
     * only after it runs again as a standby.
     */
    if (PGSQL_CONN_HOLDS(session->conn,
                         "NOT EXISTS (SELECT FROM pg_replication_slots "
                         "WHERE " PGSQL_SLOT_OF_USER ")")) {
        done = shut_down(session, PGSQL_SESSION_SENDERS_MS);
        pgsql_libpq_set_deadline(
            standby,
            budget_within_ms(session->database, BUDGET_WAIT, STANDBY_MS));
        done = done && has_shutdown_checkpoint(session, standby);
    }
    pgsql_libpq_close(standby);
    return done;
}

bool pgsql_shutdown_deliver(struct pgsql_session *session,
                            const char *const *standbys)
{
    char why[PGSQL_CONN_WHY_BYTES];
    bool done;

    if (!is_primary(session))
        return OCF_FAIL(session->ocf, false, "the server takes no writes");
    await_senders(session);
    /* pg_upgrade keeps these slots, but fails unless their consumers have every change. */
    const bool keeps_slots = PGSQL_CONN_HOLDS(
        session->conn,
        "current_setting('server_version_num')::int >= 170000 AND EXISTS "
        "(SELECT FROM pg_replication_slots WHERE slot_type = 'logical' "
        "AND " PGSQL_SLOT_OF_USER ")");

    done = shut_down(session,
                     keeps_slots ? CONSUMERS_MS : PGSQL_SESSION_SENDERS_MS);
    session->drained = false;
    pgsql_shutdown_admit_logins(session);
    for (; done && *standbys != NULL; standbys++) {
        struct pgsql_libpq *standby =
            pgsql_session_connect_to(session, *standbys, "database",
                                     ocf_now_ms() + SENDER_TIMEOUT_MS, why);

        if (standby == NULL || !has_shutdown_checkpoint(session, standby))
            done = OCF_FAIL(session->ocf, false,
                            "%s has not confirmed the last WAL", *standbys);
        if (standby != NULL)
            pgsql_libpq_close(standby);
    }
    return done;
}
