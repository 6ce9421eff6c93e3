#include "agents/database/mysql/role/closing.h"

#include <errno.h>
#include <poll.h>
#include <syslog.h>

#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/start.h"
#include "agents/database/runtime/budget.h"

enum {
    PAUSE_MS = 10,
    STANDBY_MS = 2000,
    RECOVERY_MS = 3000,
    ROLLBACK_MS = 500
};

/*
 * A statement that has changed fewer rows is rolled back in a moment, so the
 * agent just waits for it.
 */
static const char LARGE_STATEMENT[] =
    "info IS NOT NULL AND id IN (SELECT trx_mysql_thread_id FROM "
    "information_schema.innodb_trx WHERE trx_rows_modified>1000)";

static bool is_primary(const struct mysql_session *session)
{
    return mysql_dialect_state(session->conn) &&
           mysql_conn_number(session->conn, "is_read_only") == 0 &&
           mysql_errant_is_promoted(session->ocf, session->conn);
}

static bool kill_server(struct mysql_session *session, const char *why)
{
    ocf_log(session->ocf, LOG_WARNING,
            "%s: the server is killed, so that its crash recovery does the "
            "rollback",
            why);
    session->killed = program_kill(session->ocf) == OCF_SUCCESS;
    return session->killed;
}

static int start_again(struct mysql_session *session)
{
    const struct database *database = session->database;
    int rc;

    mysql_conn_close(session->conn);
    session->conn = NULL;
    session->killed = false;
    if (database->purpose == DATABASE_TO_STOP)
        return database_trouble(database, "the server has been killed");
    if (mysql_start_again(database) != 0)
        return 1;
    rc = mysql_session_await_until(
        session, budget_within_ms(database, BUDGET_PROGRESS, RECOVERY_MS));
    return rc == EBUSY ? EINPROGRESS : rc;
}

/* --- a large statement --- */

static bool has_all_writes(const struct mysql_session *session,
                           const char *node)
{
    const uint64_t until_ms = ocf_now_ms() + STANDBY_MS;
    struct mysql_conn *standby =
        mysql_account_open_donor(session->database, false, node);
    struct position own, theirs;
    bool has = false;

    while (standby != NULL && ocf_now_ms() < until_ms &&
           mysql_dialect_state(standby) &&
           mysql_dialect_position(standby, &theirs) &&
           mysql_dialect_state(session->conn) &&
           mysql_dialect_position(session->conn, &own) &&
           !(has = position_has(&theirs, &own)))
        poll(NULL, 0, PAUSE_MS);
    mysql_conn_close(standby);
    return has;
}

/* Whether a promotion can do without this node's report. */
static bool read_if_dispensable(const struct database *database,
                                struct record *record)
{
    return mysql_group_read(database, record) && record->acks > 0 &&
           record_is_primary(record, database->self) && !record->ending &&
           !record->unlogged && site_may_open(record);
}

/*
 * Whether every member answers, and has all of this server's writes. Otherwise
 * the promotion would have to wait for this node's crash recovery. All clients
 * are disconnected by now, so no client is told of a later commit.
 */
static bool have_all_writes(const struct mysql_session *session,
                            const struct record *record)
{
    unsigned count = 0;

    for (size_t i = 0; i < record->count; i++) {
        if (!record->nodes[i].member)
            continue;
        if (!has_all_writes(session, record->nodes[i].name))
            return false;
        count++;
    }
    return count > 0;
}

/*
 * Disconnects the clients while a large statement runs. True: its rollback did
 * not end soon, and the server has been killed.
 */
static bool end_large_statement(struct mysql_session *session)
{
    const struct database *database = session->database;
    struct mysql_conn *conn = session->conn, *barrier;
    struct record record;

    if (session->drained || !is_primary(session) ||
        mysql_clients_count(conn, LARGE_STATEMENT) == 0 ||
        !read_if_dispensable(database, &record) ||
        mysql_clients_count(conn, MYSQL_CLIENTS_WAITING " AND time>1") > 0)
        return false;
    session->drained = true;
    mysql_events_update(database, conn);
    if (!mysql_sync_probe(database, conn) ||
        !mysql_dialect_exec(conn, session->dialect->hold))
        return false;
    barrier = mysql_read_only_bar(database, conn);
    if (barrier == NULL)
        return false;
    /*
     * Closes the tables before the server may be killed. A MyISAM table that is
     * open would count as crashed (myisam.h).
     */
    mysql_conn_close(mysql_login_send(database, "lock_wait_timeout=1",
                                      "FLUSH LOCAL TABLES", &(uint64_t){0}));
    if (!mysql_clients_await(conn, MYSQL_CLIENTS_KILLED " AND info IS NOT NULL",
                             ocf_now_ms() + ROLLBACK_MS) &&
        have_all_writes(session, &record))
        kill_server(session, "a large statement is still being rolled back");
    mysql_conn_close(barrier);
    return session->killed;
}

/*
 * `node` needs no check of its own: it is one of the members, and all of them
 * are checked.
 */
bool mysql_closing_drain(void *context, const char *node)
{
    (void)node;
    return mysql_session_connect(context) == 0 && end_large_statement(context);
}

/* --- the demotion --- */

/* Returns as mysql_read_only_close. */
static int set_read_only(struct mysql_session *session)
{
    const struct database *database = session->database;
    struct mysql_conn *conn = session->conn;

    if (is_primary(session)) {
        if (mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) > 0 &&
            mysql_tail_must_wait(database, conn) == ESTALE)
            return ESTALE;
        if (!mysql_clients_hold_grants(conn, 0))
            mysql_events_update(database, conn);
    }
    /*
     * In a step of the resident process, waiting commits get no time for their
     * acknowledgement. That process demotes only a primary that is being
     * replaced, and its standbys have left.
     */
    return mysql_read_only_close(
        database, conn,
        database->urgent
            ? 0
            : budget_within_ms(database, BUDGET_QUICK, DRIVER_PATIENCE_MS));
}

int mysql_closing_close(struct mysql_session *session)
{
    const int rc = session->killed ? 0 : mysql_session_connect(session);

    if (rc != 0)
        return rc == EBUSY && mysql_start_is_demotion(session->ocf)
                   ? EINPROGRESS
                   : rc;
    session->has_status = false;
    if (session->killed || end_large_statement(session))
        return start_again(session);
    switch (set_read_only(session)) {
    case 0:
        return 0;
    case ESTALE:
        return kill_server(session,
                           "another node was promoted during this one's writes")
                   ? start_again(session)
                   : 1;
    case EBUSY:
        /*
         * The server is killed, because a shutdown would end the waits, and may
         * report those writes as committed.
         */
        if (session->database->purpose == DATABASE_TO_STOP)
            program_kill(session->ocf);
        return database_trouble(session->database,
                                "writes are unfinished, and the replica group "
                                "does not answer");
    default:
        return mysql_session_fail(session, "cannot make the server read-only");
    }
}
