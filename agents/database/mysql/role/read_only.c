#include "agents/database/mysql/role/read_only.h"

#include <assert.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <syslog.h>

#include "agents/database/mysql/copy/backup.h"
#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/runtime/budget.h"

enum { PAUSE_MS = 5, ACK_MS = 1000, ROUND_MS = 500, WHICH_BYTES = 512 };
enum { ROOM_MS = 2500 };

static const char READ_LOCK[] = "FLUSH TABLES WITH READ LOCK";

/* --- killing the commits that wait --- */

/*
 * MySQL's KILL does not end a wait for an acknowledgement, so this turns
 * semi-sync off and on again. It does both in one statement, so that the
 * agent's death cannot leave it off. A commit that begins to wait only
 * afterwards needs another round.
 */
static bool interrupt_waits(const struct database *database,
                            struct mysql_conn *conn)
{
    mysql_tail_release(database->ocf);
    return mysql_conn_exec(conn, "SET GLOBAL rpl_semi_sync_source_enabled=0, "
                                 "GLOBAL rpl_semi_sync_source_enabled=1");
}

static bool end_clients(const struct database *database,
                        struct mysql_conn *conn, const char *which)
{
    if (mysql_conn_is_mariadb(conn))
        return mysql_clients_end(conn, which,
                                 budget_end_ms(database, BUDGET_WAIT));
    while (!mysql_clients_end(conn, which, ocf_now_ms() + ROUND_MS)) {
        if (budget_is_spent(database, BUDGET_WAIT) ||
            !mysql_clients_kill(conn, which) ||
            (mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) > 0 &&
             !interrupt_waits(database, conn)))
            return false;
    }
    return true;
}

/* A pending request for the global read lock blocks new writes. A second connection makes the
 * request, because this one has to kill clients meanwhile. Returns that connection, or NULL. */
static struct mysql_conn *kill_writers(const struct database *database,
                                       struct mysql_conn *conn,
                                       const char *clients, bool awaits)
{
    char which[WHICH_BYTES];
    uint64_t id = 0, until = ocf_now_ms() + ACK_MS;
    struct mysql_conn *other = mysql_login_send(
        database, "lock_wait_timeout=86400, wait_timeout=86400", READ_LOCK,
        &id);

    if (other == NULL) {
        mysql_conn_set_error(conn, "cannot open a second connection");
        return NULL;
    }
    snprintf(which, sizeof which,
             "id=%" PRIu64 " AND state LIKE 'Waiting for%%lock'", id);
    while (mysql_clients_count(conn, which) == 0 && ocf_now_ms() < until)
        poll(NULL, 0, PAUSE_MS);
    snprintf(which, sizeof which, "%s AND id<>%" PRIu64, clients, id);
    if (awaits ? end_clients(database, conn, which)
               : mysql_clients_kill(conn, which))
        return other;
    mysql_conn_close(other);
    return NULL;
}

struct mysql_conn *mysql_read_only_bar(const struct database *database,
                                       struct mysql_conn *conn)
{
    return kill_writers(database, conn, MYSQL_CLIENTS_ALL, false);
}

/*
 * Whether a copy that this server sends waits for the waiting commits. A MySQL
 * donor shows that only in its error log, every 5 s. If that log cannot be
 * queried, any copy counts as blocked.
 */
static bool is_copy_blocked(struct mysql_conn *conn)
{
    if (mysql_conn_is_mariadb(conn))
        return mysql_clients_count(
                   conn,
                   "user='" MYSQL_LOGIN_USER "' AND info LIKE "
                   "'BACKUP STAGE%' AND state='Waiting for backup lock'") > 0;
    return mysql_clients_count(conn, "command='clone'") > 0 &&
           mysql_conn_count(
               conn,
               "SELECT NOT @@performance_schema OR @@log_error_verbosity<2 OR "
               "EXISTS (SELECT 1 FROM performance_schema.error_log WHERE "
               "logged > NOW() - INTERVAL 10 SECOND AND data LIKE '%%Waiting "
               "for prepared transaction%%')") == 1;
}

/*
 * Whether waiting commits have used up the connections that a standby needs.
 * Such a commit keeps its connection even after its client has given up. A
 * standby must have reported the shortage, because ending the commits makes
 * them visible without an acknowledgement.
 */
static bool is_standby_crowded_out(const struct database *database,
                                   struct mysql_conn *conn)
{
    const uint64_t most = mysql_conn_count(conn, "SELECT @@max_connections");

    return most > 0 &&
           mysql_conn_exec(conn,
                           "SHOW GLOBAL STATUS LIKE 'Threads_connected'") &&
           mysql_conn_number(conn, "Value") >= most &&
           mysql_group_has_crowded_out(database);
}

/*
 * Keeps connections free until another standby has connected. A standby or its
 * copy retries about once a second, and clients that reconnect sooner would
 * fill the server again. So they are disconnected while the caller's barrier
 * stops their writes, which is before they commit.
 */
static void keep_room(const struct database *database, struct mysql_conn *conn,
                      uint64_t standbys)
{
    const uint64_t until = budget_within_ms(database, BUDGET_WAIT, ROOM_MS);

    while (
        mysql_sync_standbys(conn) <= standbys && ocf_now_ms() < until &&
        mysql_clients_end(conn,
                          MYSQL_CLIENTS_ALL
                          " AND command<>'clone' AND user<>'" MYSQL_LOGIN_USER
                          "' AND state LIKE 'Waiting for%lock'",
                          budget_end_ms(database, BUDGET_WAIT)))
        poll(NULL, 0, PAUSE_MS);
}

void mysql_read_only_unblock(const struct database *database,
                             struct mysql_conn *conn, bool grants)
{
    const bool full = is_standby_crowded_out(database, conn);
    const uint64_t standbys = mysql_sync_standbys(conn);
    struct mysql_conn *barrier;

    if (!(full || grants || is_copy_blocked(conn)) ||
        mysql_tail_must_wait(database, conn) != 0)
        return;
    ocf_log(database->ocf, LOG_WARNING,
            "commits wait for a standby (sync_strict), whose %s waits for "
            "them: disconnecting the clients",
            full     ? "connection"
            : grants ? "account"
                     : "copy");
    barrier = kill_writers(database, conn,
                           MYSQL_CLIENTS_ALL
                           " AND command<>'clone' AND (user<>'" MYSQL_LOGIN_USER
                           "' OR " MYSQL_CLIENTS_WAITING ")",
                           true);
    if (full && barrier != NULL)
        keep_room(database, conn, standbys);
    mysql_conn_close(barrier);
}

static bool may_retry(const struct database *database,
                      const struct mysql_conn *conn)
{
    return mysql_conn_errno(conn) == MYSQL_LOCK_TIMEOUT &&
           !budget_is_spent(database, BUDGET_WAIT);
}

/*
 * MariaDB: disconnects the writers, and takes the read lock. That may need
 * several attempts, because the lock waits for the rollback of a killed
 * statement.
 */
static bool force_read_lock(const struct database *database,
                            struct mysql_conn *conn)
{
    struct mysql_conn *barrier =
        kill_writers(database, conn, MYSQL_CLIENTS_ALL, true);
    bool ok = barrier != NULL;

    while (ok && !mysql_dialect_exec(conn, READ_LOCK))
        ok = may_retry(database, conn);
    mysql_conn_close(barrier);
    return ok;
}

/* Runs `statement`, which waits for all commits. `writable`: the server is read-write. Returns as
 * mysql_read_only_close. */
static int await_commits(const struct database *database,
                         struct mysql_conn *conn, const char *statement,
                         uint64_t patience_ms, bool writable)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    if (!mysql_conn_exec(conn, "SET SESSION lock_wait_timeout=1"))
        return 1;
    while (!mysql_dialect_exec(conn, statement)) {
        const int rc = may_retry(database, conn)
                           ? mysql_tail_must_wait(database, conn)
                           : 1;

        if (rc != 0)
            return rc;
        /*
         * Only commits that wait for a standby get more time. A long statement
         * gets none, because all other writes are blocked meanwhile.
         */
        if (ocf_now_ms() < patience_ms &&
            mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) > 0)
            continue;
        if (statement == READ_LOCK) {
            /*
             * If no commit waits yet, the agent adds a probe. Without a
             * standby, the probe holds up all later commits while their clients
             * are disconnected (read_only.h).
             */
            if (writable &&
                mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) == 0)
                mysql_sync_probe(database, conn);
            return !force_read_lock(database, conn);
        }
        mysql_tail_release(database->ocf);
        if (mysql_dialect_exec(conn, dialect->set_offline) &&
            mysql_clients_kill(conn, MYSQL_CLIENTS_ALL))
            mysql_dialect_exec(conn, dialect->end_waits);
    }
    return 0;
}

/* --- changing state --- */

int mysql_read_only_close(const struct database *database,
                          struct mysql_conn *conn, uint64_t patience_ms)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    const unsigned id = mysql_site_server_id(database);
    bool mariadb = mysql_conn_is_mariadb(conn), read_only, semi;
    int rc = 0;

    if (!mysql_dialect_state(conn))
        return 1;
    read_only = mysql_conn_number(conn, "is_read_only") != 0;
    semi = mysql_conn_number(conn, "acks") > 0;
    if (read_only &&
        (!mariadb || (mysql_conn_number(conn, "id") == id &&
                      mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) == 0)))
        return 0;
    if (mariadb && semi)
        rc = await_commits(database, conn, READ_LOCK,
                           read_only ? 0 : patience_ms, !read_only);
    if (rc == 0)
        rc = await_commits(database, conn, dialect->set_read_only, patience_ms,
                           false);
    if (rc != 0)
        return rc;
    if (!mysql_dialect_exec(conn, dialect->hold) ||
        (mariadb && !mysql_conn_exec(conn, "SET GLOBAL server_id=%u", id)))
        return 1;
    mysql_clients_end(conn, MYSQL_CLIENTS_ALL,
                      budget_end_ms(database, BUDGET_WAIT));
    return !mysql_conn_exec(conn, "UNLOCK TABLES");
}

bool mysql_read_only_set(const struct database *database,
                         struct mysql_conn *conn)
{
    return mysql_read_only_close(database, conn, 0) == 0;
}

bool mysql_read_only_hold(const struct database *database,
                          struct mysql_conn *conn)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    mysql_backup_fix_gtid(database->ocf, conn);
    return mysql_dialect_exec(conn, dialect->hold) &&
           mysql_sync_enable(conn, dialect->primary,
                             mysql_param_is_semi(database->ocf));
}

bool mysql_read_only_release(const struct database *database,
                             struct mysql_conn *conn)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    return mysql_read_only_set(database, conn) &&
           mysql_events_pause(database->ocf, conn) &&
           mysql_sync_enable(conn, dialect->primary, false) &&
           mysql_dialect_exec(conn, dialect->unhold);
}

/* A MariaDB connection keeps the server_id and the transaction access mode that it started
 * with, so existing connections are killed. */
bool mysql_read_only_clear(const struct database *database,
                           struct mysql_conn *conn, uint64_t term)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    bool new_term;

    assert(term > 0);
    if (!mysql_dialect_state(conn))
        return false;
    new_term = mysql_conn_is_mariadb(conn) &&
               mysql_conn_number(conn, "id") != MYSQL_GTID_TERM_ID + term;
    return (!new_term || mysql_read_only_set(database, conn)) &&
           dialect->begin_term(conn, term) &&
           mysql_dialect_exec(conn, dialect->unhold) &&
           (!new_term || mysql_clients_kill(conn, MYSQL_CLIENTS_ALL)) &&
           mysql_conn_exec(conn, "SET GLOBAL read_only=0") &&
           mysql_events_resume(database, conn);
}
