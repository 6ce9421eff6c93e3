#include "agents/database/mysql/server/clients.h"

#include <inttypes.h>
#include <poll.h>

#include "lib/buf.h"
#include "lib/ocf.h"

enum { PAUSE_MS = 5, NO_SUCH_THREAD = 1094 };

/* InnoDB refreshes its list of transactions only after 0.1 s without a reader. */
enum { REFRESH_MS = 120 };

/* Kills the matching connections with ids up to `newest`. Returns their number, or -1. */
static int kill_matching(struct mysql_conn *conn, const char *which,
                         uint64_t newest)
{
    struct buf found = {0};

    if (!mysql_conn_exec(
            conn,
            "SELECT id FROM information_schema.processlist WHERE %s "
            "AND id <> CONNECTION_ID() AND id <= %" PRIu64
            " ORDER BY IFNULL(state, '') LIKE 'Waiting for semi-sync ACK%%'",
            which, newest))
        return -1;
    for (; *mysql_conn_text(conn, "id") != '\0'; mysql_conn_next(conn))
        buf_bytes(&found, &(uint64_t){mysql_conn_number(conn, "id")},
                  sizeof(uint64_t));
    const uint64_t *ids = (const void *)found.data;
    int count = (int)(found.len / sizeof *ids);

    for (int i = 0; i < count; i++) {
        /*
         * A failed KILL is an error, because that client could later be told
         * that its write has committed.
         */
        if (!mysql_conn_exec(conn, "KILL CONNECTION %" PRIu64, ids[i]) &&
            mysql_conn_errno(conn) != NO_SUCH_THREAD)
            count = -1;
    }
    buf_free(&found);
    return count;
}

uint64_t mysql_clients_count(struct mysql_conn *conn, const char *which)
{
    return mysql_conn_count(
        conn, "SELECT COUNT(*) FROM information_schema.processlist WHERE %s",
        which);
}

bool mysql_clients_kill(struct mysql_conn *conn, const char *which)
{
    return kill_matching(conn, which, INT64_MAX) >= 0;
}

static bool are_rolling_back(struct mysql_conn *conn, const char *which,
                             uint64_t newest)
{
    return mysql_conn_count(
               conn,
               "SELECT COUNT(*)=0 FROM information_schema.processlist WHERE %s "
               "AND id <> CONNECTION_ID() AND id <= %" PRIu64
               " AND id NOT IN (SELECT trx_mysql_thread_id FROM "
               "information_schema.innodb_trx WHERE trx_state='ROLLING BACK')",
               which, newest) == 1;
}

bool mysql_clients_await(struct mysql_conn *conn, const char *which,
                         uint64_t until_ms)
{
    while (mysql_clients_count(conn, which) > 0) {
        if (ocf_now_ms() >= until_ms)
            return false;
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

bool mysql_clients_await_rollbacks(struct mysql_conn *conn, uint64_t until_ms)
{
    while (mysql_conn_count(
               conn,
               "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE "
               "trx_state='ROLLING BACK' AND trx_mysql_thread_id>0") > 0) {
        if (ocf_now_ms() >= until_ms)
            return false;
        poll(NULL, 0, REFRESH_MS);
    }
    return true;
}

bool mysql_clients_end(struct mysql_conn *conn, const char *which,
                       uint64_t until_ms)
{
    /* Connections that are opened later are left alone. */
    const uint64_t newest = mysql_conn_count(
        conn, "SELECT MAX(id) FROM information_schema.processlist");
    uint64_t look_ms = ocf_now_ms() + REFRESH_MS;
    int count;

    if (newest == 0)
        return false;
    while ((count = kill_matching(conn, which, newest)) > 0 &&
           ocf_now_ms() < until_ms) {
        if (ocf_now_ms() >= look_ms) {
            if (are_rolling_back(conn, which, newest))
                return true;
            look_ms = ocf_now_ms() + REFRESH_MS;
        }
        poll(NULL, 0, PAUSE_MS);
    }
    if (count > 0)
        mysql_conn_set_error(conn, "killed connections did not end in time");
    return count == 0;
}

bool mysql_clients_hold_grants(struct mysql_conn *conn, uint64_t patience_ms)
{
    static const char granting[] =
        "IFNULL(state, '') NOT LIKE 'Waiting for%lock' AND "
        "LOWER(LEFT(info, 4096)) RLIKE '(?s-x)^([[:space:]]|/[*]m?![0-9]*|"
        "(?>/[*].*?[*]/|(#|--).*?\n|set statement.*? for))*(grant|revoke|"
        "(create([[:space:]]+or[[:space:]]+replace)?|drop|alter|rename|set)"
        "[[:space:]]+(user|role|password|default))[^a-z_]'";

    return mysql_conn_is_mariadb(conn) &&
           mysql_clients_count(conn, MYSQL_CLIENTS_WAITING) > 0 &&
           !mysql_clients_await(conn, granting, ocf_now_ms() + patience_ms) &&
           mysql_conn_count(
               conn,
               "SELECT COUNT(*) FROM information_schema.processlist WHERE %s "
               "AND time_ms>=%" PRIu64,
               MYSQL_CLIENTS_WAITING, patience_ms) > 0;
}
