#include "agents/database/mysql/server/dialect.h"

#include <inttypes.h>

#include "agents/database/mysql/server/position.h"

/* Since MariaDB 12, read_only is an enumeration. */
static const char state[] =
    "SELECT CONCAT(@@read_only) NOT IN ('0','OFF') AS is_read_only, "
    "@@GLOBAL.server_id AS id, @@gtid_binlog_pos AS newest, "
    "@@gtid_binlog_state AS all_gtids, @@rpl_semi_sync_master_enabled AS acks";

static bool has_write(struct mysql_conn *conn, const char *gtid)
{
    struct position wanted, now;

    return mysql_position_parse(gtid, "", &wanted) &&
           mysql_conn_exec(conn, "%s", state) &&
           mysql_position_parse(mysql_conn_text(conn, "newest"),
                                mysql_conn_text(conn, "all_gtids"), &now) &&
           position_has(&now, &wanted);
}

/* Within a domain, sequence numbers continue from one primary to the next. */
static int64_t unapplied(const char *received, const struct position *applied)
{
    uint64_t all, done = mysql_position_writes(applied);
    struct position relayed;

    if (!mysql_position_parse(received, "", &relayed))
        return -1;
    all = mysql_position_writes(&relayed);
    return all > done ? (int64_t)(all - done) : 0;
}

/* Without verification, master_ssl uses TLS only if the source has it. */
static bool follow(struct mysql_conn *conn, const char *address, int64_t port,
                   const char *user, const char *password)
{
    return mysql_conn_exec(conn, "SELECT @@gtid_binlog_pos AS newest") &&
           (*mysql_conn_text(conn, "newest") == '\0' ||
            mysql_conn_exec(conn,
                            "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos")) &&
           mysql_conn_exec(conn, "SET GLOBAL slave_net_timeout=%d",
                           MYSQL_NET_TIMEOUT_S) &&
           mysql_conn_exec(
               conn,
               "CHANGE MASTER TO master_host=%s, master_port=%" PRId64
               ", master_user=%s, master_password=%s, "
               "master_use_gtid=slave_pos, master_connect_retry=1, "
               "master_heartbeat_period=2, master_delay=0, "
               "master_ssl=1, master_ssl_verify_server_cert=0",
               address, port, user, password);
}

static bool fetch(struct mysql_conn *conn, const struct position *until)
{
    char gtid[MYSQL_GTID_BYTES];

    mysql_position_newest(until, gtid);
    return mysql_conn_exec(conn, "START SLAVE UNTIL master_gtid_pos='%s'",
                           gtid);
}

bool mysql_dialect_mariadb_domain(struct mysql_conn *conn)
{
    return mysql_conn_exec(
        conn, "SELECT IF(@@gtid_binlog_pos='', @@GLOBAL.gtid_domain_id, "
              "SUBSTRING_INDEX(@@gtid_binlog_pos, '-', 1)) AS domain");
}

static bool begin_term(struct mysql_conn *conn, uint64_t term)
{
    return mysql_dialect_mariadb_domain(conn) &&
           mysql_conn_exec(conn,
                           "SET GLOBAL server_id=%" PRIu64
                           ", GLOBAL gtid_domain_id=%" PRIu64,
                           MYSQL_GTID_TERM_ID + term,
                           mysql_conn_number(conn, "domain"));
}

/* With strict_password_validation, ALTER USER accepts no hash. */
static bool set_hash(struct mysql_conn *conn, const char *user,
                     const char *host, const char *password)
{
    return mysql_conn_exec(conn,
                           "UPDATE mysql.global_priv SET priv=JSON_SET(priv, "
                           "'$.plugin', 'mysql_native_password', "
                           "'$.authentication_string', "
                           "CONCAT('*', UPPER(SHA1(UNHEX(SHA1(%s)))))) "
                           "WHERE user=%s AND host=%s",
                           mysql_conn_quote(conn, password), user, host) &&
           mysql_conn_exec(conn, "FLUSH LOCAL PRIVILEGES");
}

const struct mysql_dialect mysql_dialect_mariadb = {
    .primary = "MASTER",
    .standby = "SLAVE",
    .host = "Master_Host",
    .behind_s = "Seconds_Behind_Master",
    .time_limit = "max_statement_time",
    .standbys = "SHOW SLAVE HOSTS",
    .waits_ms = "time_ms",
    .state = state,
    .position_error =
        "the binary log has over 12 GTID domains: use a single gtid_domain_id",
    .received = "Gtid_IO_Pos",
    .diverged_errno = 1236,
    .unreadable_errno = 1594,
    .has_applied = has_write,
    .unapplied = unapplied,
    .end_delay = {"STOP SLAVE"},
    .set_read_only = "SET GLOBAL read_only=1",
    .hold = "SET GLOBAL TRANSACTION READ ONLY",
    .unhold = "SET GLOBAL TRANSACTION READ WRITE",
    .wait_forever =
        "SET GLOBAL rpl_semi_sync_master_timeout=18446744073709551615, "
        "GLOBAL rpl_semi_sync_master_wait_no_slave=1",
    .follow = follow,
    .fetch = fetch,
    .set_hash = set_hash,
    .no_login = "unix_socket",
    .begin_term = begin_term};
