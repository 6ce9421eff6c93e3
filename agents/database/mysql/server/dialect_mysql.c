/* Behaviour of MySQL 8.0 and 8.4 that this file depends on:
 *   - A replica with writes that its source lacks replicates without any error. Only the
 *     comparison of positions finds them (agents/database/rules/decision.h).
 *   - super_read_only reads 1 as soon as a session starts to set it, read_only only after the
 *     last commit has ended. The server is read-only when both are 1.
 *   - KILL does not end a commit that waits for an acknowledgement. It does close the
 *     connection, so the client is not told that the write committed.
 *   - The relay log survives a restart. START REPLICA SQL_THREAD applies the rest of it, and
 *     skips what is already applied.
 *   - server_uuid cannot change at run time, and gtid_executed does not show which UUID wrote
 *     last. gtid_set.h describes the solution.
 */
#include "agents/database/mysql/server/dialect.h"

#include <crypt.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/server/gtid_set.h"

/* On a primary, the transactions that are being committed count too. */
static const char state[] =
    "SELECT @@read_only AND @@super_read_only AS is_read_only, "
    "@@read_only AND NOT @@super_read_only AS is_unlocked, "
    "@@server_uuid AS id, @@rpl_semi_sync_source_enabled * "
    "@@rpl_semi_sync_source_wait_for_replica_count AS acks, "
    "SHA2(@@GLOBAL.gtid_purged, 256) AS purged, "
    "IF(@@read_only AND @@super_read_only, "
    "@@GLOBAL.gtid_executed, GTID_SUBTRACT(CONCAT(REGEXP_REPLACE("
    "@@GLOBAL.gtid_owned, '#[0-9]+', ''), ',', @@GLOBAL.gtid_executed), '')) "
    "AS all_gtids";

static bool has_applied(struct mysql_conn *conn, const char *received)
{
    return mysql_conn_count(conn,
                            "SELECT GTID_SUBSET('%s', @@GLOBAL.gtid_executed)",
                            received) == 1;
}

/*
 * source_ssl fails with a source that has no TLS. The agent assumes that the
 * source has TLS if this server has it.
 */
static bool follow(struct mysql_conn *conn, const char *address, int64_t port,
                   const char *user, const char *password)
{
    bool tls = mysql_conn_exec(
                   conn, "SHOW GLOBAL STATUS LIKE 'Ssl_server_not_after'") &&
               *mysql_conn_text(conn, "Value") != '\0';

    return mysql_conn_exec(conn, "SET GLOBAL replica_net_timeout=%d",
                           MYSQL_NET_TIMEOUT_S) &&
           mysql_conn_exec(conn,
                           "CHANGE REPLICATION SOURCE TO source_host=%s, "
                           "source_port=%" PRId64 ", source_user=%s, "
                           "source_password=%s, source_auto_position=1, "
                           "source_heartbeat_period=2, source_delay=0, "
                           "source_connect_retry=1, get_source_public_key=1, "
                           "source_ssl=%d",
                           address, port, user, password, tls);
}

/*
 * Replication needs no UNTIL: the source is read-only, so it has nothing beyond
 * `until`.
 */
static bool fetch(struct mysql_conn *conn, const struct position *until)
{
    (void)until;
    return mysql_conn_exec(conn, "START REPLICA");
}

/*
 * Semi-sync is turned off meanwhile. No standby is connected yet, so the commit
 * would wait for ever.
 */
bool mysql_dialect_mysql_log_empty(struct mysql_conn *conn, const char *gtid)
{
    return mysql_conn_exec(conn, "SET @semi=@@rpl_semi_sync_source_enabled") &&
           mysql_conn_exec(conn, "SET GLOBAL rpl_semi_sync_source_enabled=0") &&
           mysql_conn_exec(conn, "SET SESSION sql_log_bin=1") &&
           mysql_conn_exec(conn, "SET SESSION gtid_next='%s'", gtid) &&
           mysql_conn_exec(conn, "BEGIN") && mysql_conn_exec(conn, "COMMIT") &&
           mysql_conn_exec(conn, "SET SESSION gtid_next='AUTOMATIC'") &&
           mysql_conn_exec(conn, "SET SESSION sql_log_bin=0") &&
           mysql_conn_exec(conn,
                           "SET GLOBAL rpl_semi_sync_source_enabled=@semi");
}

bool mysql_dialect_mysql_mark(struct mysql_conn *conn, const char *uuid,
                              uint64_t term)
{
    char gtid[MYSQL_GTID_SET_MARK_BYTES];

    mysql_gtid_set_term_mark(uuid, term, gtid);
    return mysql_dialect_mysql_log_empty(conn, gtid);
}

static bool begin_term(struct mysql_conn *conn, uint64_t term)
{
    char uuid[POSITION_AUTHOR_BYTES], origin[MYSQL_GTID_SET_MARK_BYTES];

    if (!mysql_conn_exec(conn, "%s", state))
        return false;
    snprintf(uuid, sizeof uuid, "%s", mysql_conn_text(conn, "id"));
    return (!mysql_gtid_set_origin_mark(mysql_conn_text(conn, "all_gtids"),
                                        origin) ||
            mysql_dialect_mysql_log_empty(conn, origin)) &&
           mysql_dialect_mysql_mark(conn, uuid, term);
}

/*
 * Computes the hash of caching_sha2_password with crypt. That hash is crypt's
 * SHA-256 with a salt of 20 characters, where crypt allows only 16. But the
 * server reads a prefix "rounds=5000$" in the salt as crypt does, and that
 * leaves only 8 characters.
 */
static bool set_hash(struct mysql_conn *conn, const char *user,
                     const char *host, const char *password)
{
    const char *salt = crypt_gensalt("$5$", 0, NULL, 0), *hash;
    char setting[32];

    if (salt == NULL)
        return false;
    snprintf(setting, sizeof setting, "$5$rounds=5000$%.8s", salt + 3);
    hash = crypt(password, setting);
    return hash != NULL && hash[0] == '$' &&
           mysql_conn_exec(conn,
                           "ALTER USER %s@%s IDENTIFIED WITH "
                           "caching_sha2_password AS '$A$005$%s%s'",
                           user, host, setting + 3, strrchr(hash, '$') + 1);
}

const struct mysql_dialect mysql_dialect_mysql = {
    .primary = "SOURCE",
    .standby = "REPLICA",
    .host = "Source_Host",
    .behind_s = "Seconds_Behind_Source",
    .time_limit = "max_execution_time",
    .standbys = "SHOW REPLICAS",
    .waits_ms = "time * 1000",
    .state = state,
    .position_error = "cannot read gtid_executed",
    .received = "Retrieved_Gtid_Set",
    .diverged_errno = 13114,
    .unreadable_errno = 13121,
    .has_applied = has_applied,
    .end_delay = {"START REPLICA IO_THREAD", "STOP REPLICA SQL_THREAD",
                  "CHANGE REPLICATION SOURCE TO source_delay=0"},
    .set_read_only = "SET GLOBAL super_read_only=1",
    .wait_forever = "SET GLOBAL rpl_semi_sync_source_timeout=4294967295, "
                    "GLOBAL rpl_semi_sync_source_wait_no_replica=1",
    .set_offline = "SET GLOBAL offline_mode=1",
    .end_waits = "SET GLOBAL rpl_semi_sync_source_enabled=0",
    .set_online = "SET GLOBAL offline_mode=0",
    .unlock = "SET GLOBAL super_read_only=0",
    .lock = "SET GLOBAL super_read_only=@@GLOBAL.read_only",
    .follow = follow,
    .fetch = fetch,
    .set_hash = set_hash,
    .no_login = "caching_sha2_password AS '$A$005$--------------------"
                "-------------------------------------------'",
    .begin_term = begin_term,
    .clone_grants = "BACKUP_ADMIN"};
