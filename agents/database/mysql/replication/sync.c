#include "agents/database/mysql/replication/sync.h"

#include <inttypes.h>
#include <poll.h>

#include "agents/database/mysql/server/binlog.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/login.h"

enum { PAUSE_MS = 5, ACK_MS = 1000, PROBES = 2 };

bool mysql_sync_enable(struct mysql_conn *conn, const char *role, bool on)
{
    return mysql_conn_exec(conn, "SET GLOBAL rpl_semi_sync_%s_enabled=%d", role,
                           on);
}

bool mysql_sync_set_acks(struct mysql_conn *conn, unsigned acks)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    return (acks == 0 || mysql_dialect_exec(conn, dialect->wait_forever)) &&
           (acks == 0 || mysql_conn_is_mariadb(conn) ||
            mysql_conn_exec(
                conn,
                "SET GLOBAL rpl_semi_sync_source_wait_for_replica_count=%u",
                acks)) &&
           mysql_sync_enable(conn, dialect->primary, acks > 0);
}

static uint64_t count_unacknowledged(struct mysql_conn *conn,
                                     const char *statement)
{
    return mysql_conn_count(
        conn,
        "SELECT COUNT(*) FROM information_schema.processlist "
        "WHERE info=%s AND IFNULL(state, '') NOT LIKE '%%lock%%'",
        mysql_conn_quote(conn, statement));
}

/*
 * If the write only waits for a lock, during a backup for example, that says
 * nothing about the standbys. The exception is an earlier write of this kind
 * that still waits for a standby, and may hold that lock.
 */
bool mysql_sync_write(const struct database *database, struct mysql_conn *conn,
                      const char *settings, const char *statement)
{
    const uint64_t until = ocf_now_ms() + ACK_MS;
    const uint64_t earlier = count_unacknowledged(conn, statement);
    struct mysql_conn *other;
    uint64_t id = 0;

    /* With sync_strict, unacknowledged writes would pile up. */
    if (earlier >= PROBES)
        return false;
    other = mysql_login_send(database, settings, statement, &id);
    if (other == NULL)
        return true;
    mysql_conn_close(other);
    do {
        poll(NULL, 0, PAUSE_MS);
        if (!mysql_conn_exec(
                conn,
                "SELECT id, IFNULL(state, '') NOT LIKE '%%lock%%' AS "
                "waits FROM information_schema.processlist WHERE "
                "id=%" PRIu64,
                id) ||
            mysql_conn_number(conn, "id") == 0)
            return true;
    } while (ocf_now_ms() < until);
    return mysql_conn_number(conn, "waits") == 0 &&
           (earlier == 0 || count_unacknowledged(conn, statement) == 0);
}

/* A standby that was disconnected before it could acknowledge does so only with the next write,
 * which the probe provides. A standby with a full disk never does. */
bool mysql_sync_probe(const struct database *database, struct mysql_conn *conn)
{
    return mysql_sync_write(database, conn, "sql_log_bin=1",
                            mysql_conn_is_mariadb(conn)
                                ? MYSQL_BINLOG_MARIADB_PROBE
                                : MYSQL_EMPTY_WRITE);
}

uint64_t mysql_sync_standbys(struct mysql_conn *conn)
{
    mysql_conn_exec(conn, "SHOW STATUS LIKE 'Rpl_semi_sync_%s_clients'",
                    mysql_dialect_of(conn)->primary);
    return mysql_conn_number(conn, "Value");
}
