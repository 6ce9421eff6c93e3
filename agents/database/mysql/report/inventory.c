#include "agents/database/mysql/report/inventory.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/conn.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/socket.h"
#include "agents/database/report/inventory.h"

static bool read_replication(const struct database *database,
                             struct mysql_conn *conn,
                             struct inventory *inventory)
{
    bool mariadb = mysql_conn_is_mariadb(conn);
    const char *host;

    if (!mysql_conn_exec(conn, "SHOW %s STATUS",
                         mariadb ? "ALL SLAVES" : "REPLICA"))
        return false;
    host = mysql_conn_text(conn, mariadb ? "Master_Host" : "Source_Host");
    inventory_set(inventory->role, *host != '\0' ? "standby" : "primary");
    inventory_set(inventory->source, database_node(database, host));
    if (mysql_conn_number(conn, "SQL_Delay") > 0)
        inventory_warn(inventory, "Its replication delay will be removed.");
    if (!mysql_conn_exec(conn, "SELECT @@GLOBAL.%s AS position",
                         mariadb ? "gtid_current_pos" : "gtid_executed"))
        return false;
    inventory_set(inventory->position, mysql_conn_text(conn, "position"));
    if (mariadb && strchr(inventory->position, ',') != NULL)
        inventory_warn(
            inventory,
            "It has several GTID domains, and will not start: remove "
            "the unused ones, as docs/servers/mariadb-takeover.md describes.");
    return true;
}

/* The settings with a fixed value (docs/servers/mariadb.md). A server lacks the other one's. */
static bool read_overrides(const struct ocf *ocf, struct mysql_conn *conn,
                           struct inventory *inventory)
{
    const char *durable = mysql_param_is_semi(ocf) ? "1" : NULL;
    const char *const settings[][2] = {
        {"bind_address", ocf_text(ocf, MYSQL_BIND)},
        {"port", ocf_text(ocf, MYSQL_REPLICATION_PORT)},
        {"log_bin", "ON"},
        {"log_slave_updates", "ON"},
        {"gtid_strict_mode", "ON"},
        {"gtid_mode", "ON"},
        {"slave_skip_errors", "OFF"},
        {"relay_log_recovery", "OFF"},
        {"sync_binlog", durable},
        {"innodb_flush_log_at_trx_commit", durable}};
    char line[MYSQL_PATH_BYTES];

    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        const char *name = settings[i][0], *wanted = settings[i][1], *value;

        if (!mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES LIKE '%s'", name))
            return false;
        value = mysql_conn_text(conn, "Value");
        snprintf(line, sizeof line, "%s=%s", name,
                 wanted != NULL ? wanted : "");
        if (wanted != NULL && *value != '\0' && strcmp(value, wanted) != 0)
            inventory_add_override(inventory, line);
    }
    return true;
}

static bool read_plugins(struct mysql_conn *conn, struct inventory *inventory)
{
    if (mysql_conn_is_mariadb(conn))
        return true;
    if (!mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ("
                               "'rpl_semi_sync_master_enabled', "
                               "'rpl_semi_sync_slave_enabled')"))
        return false;
    if (*mysql_conn_text(conn, "Value") != '\0')
        inventory_warn(
            inventory,
            "The plugins rpl_semi_sync_source and "
            "rpl_semi_sync_replica will replace its semi-synchronous "
            "plugins: monitoring must use their variables' names.");
    return true;
}

void mysql_inventory_take(const struct database *database,
                          struct inventory *inventory)
{
    struct mysql_conn_failure failure = {.why =
                                             "test_passwd_file is unreadable"};
    char too_old[LAUNCH_LINE_MAX], path[MYSQL_PATH_BYTES];
    struct mysql_conn *conn;

    mysql_config_product(database->ocf, too_old);
    if (too_old[0] != '\0')
        inventory_warn(inventory, "It will not start. %s.", too_old);
    if (!inventory->running)
        return;
    /* The agent's own account does not exist yet. */
    mysql_socket_find(database->ocf, path);
    conn = mysql_login_open_as_test_user(database->ocf, path,
                                         database->deadline_ms, &failure);
    if (conn == NULL || !read_replication(database, conn, inventory) ||
        !read_overrides(database->ocf, conn, inventory) ||
        !read_plugins(conn, inventory))
        inventory_warn(inventory,
                       "The server cannot be queried as test_user: %s.",
                       conn != NULL ? mysql_conn_error(conn) : failure.why);
    mysql_conn_close(conn);
}
