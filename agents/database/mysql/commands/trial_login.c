#include "agents/database/mysql/commands/trial_login.h"

#include <errno.h>
#include <string.h>

#include "agents/database/mysql/commands/effects_tables.h"
#include "agents/database/mysql/commands/variable.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/init_connect.h"

/* The server does not tell a client why init_connect has failed. Once that is in force, the next monitor
 * exempts the replication account (account.c). */
static void report_refusal(const char *why)
{
    struct buf text = {0};

    buf_printf(&text, "%s", why);
    if (strstr(why, "init_connect") != NULL)
        buf_printf(&text, ". This account has no rights to your objects. If "
                          "only those are missing, try the value with SET "
                          "GLOBAL on each node and a login of your "
                          "application, and then repeat this command");
    config_task_report("client", buf_text(&text));
    buf_free(&text);
}

/* The test login does not run init_connect if an earlier value has made it exempt. */
static void report_init_connect(struct mysql_conn *conn)
{
    struct buf why = {0};

    if (!mysql_init_connect_check(conn, &why) && why.len == 0)
        buf_printf(&why, "init_connect cannot be checked: %s",
                   mysql_conn_error(conn));
    config_task_report("client", buf_text(&why));
    buf_free(&why);
}

/* If TLS fails, the agent connects without it. A standby does not. */
static bool has_fallen_back(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES LIKE 'have_ssl'") &&
           strcmp(mysql_conn_text(conn, "Value"), "YES") == 0 &&
           mysql_conn_exec(conn, "SHOW SESSION STATUS LIKE 'Ssl_cipher'") &&
           *mysql_conn_text(conn, "Value") == '\0';
}

static void report_tables(const struct mysql_session *session)
{
    const struct mysql_conn *conn = session->conn;
    const int rc = mysql_effects_tables_open(session);
    struct buf why = {0};

    if (rc == ETIMEDOUT)
        buf_printf(&why, "30 seconds were too short");
    else if (rc != 0)
        buf_printf(&why, "%s", mysql_conn_error(conn));
    else if (mysql_conn_number(conn, "failed") > 0)
        buf_printf(&why, "%s in all, such as %s",
                   mysql_conn_text(conn, "failed"),
                   mysql_conn_text(conn, "example"));
    config_task_report(rc == ETIMEDOUT ? "slow_tables" : "tables",
                       buf_text(&why));
    buf_free(&why);
}

/* A server starts and replicates without the keys or plugins of tables that nobody writes to. */
static void try_tables(const struct mysql_session *session,
                       const char *const *words)
{
    char name[CONFIG_NAME_BYTES];

    for (; mysql_conn_is_mariadb(session->conn) && *words != NULL; words++) {
        mysql_variable_name_of(*words, name);
        if (config_task_matches("@(*key_management*|plugin_*)", name)) {
            report_tables(session);
            return;
        }
    }
}

/* The replication account has no privilege that would exempt it from a limit. */
void mysql_trial_login_run(void *context, const char *const *words)
{
    const struct database *database =
        ((struct mysql_session *)context)->database;
    struct mysql_conn_failure failure;
    struct mysql_conn *conn =
        mysql_account_await_donor(database, false, database->self, &failure);
    const bool answers =
        conn != NULL &&
        mysql_conn_exec(conn,
                        "SELECT @@%s_read_only AND @@read_only IN ('0', 'OFF') "
                        "AS refuses",
                        mysql_conn_is_mariadb(conn) ? "tx" : "transaction");

    if (answers) {
        report_init_connect(((struct mysql_session *)context)->conn);
        config_task_report("write", mysql_conn_number(conn, "refuses") == 1
                                        ? "its transactions are read-only"
                                        : "");
        config_task_report(
            "standby", has_fallen_back(conn)
                           ? "the server offers TLS, but its handshake fails"
                           : "");
    } else {
        report_refusal(conn != NULL ? mysql_conn_error(conn) : failure.why);
    }
    mysql_conn_close(conn);
    try_tables(context, words);
}
