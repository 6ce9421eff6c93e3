/* The client and the scratch data of hotwarm drill. */
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/session.h"
#include "agents/database/order/drill_task.h"

/*
 * The drill uses a temporary account. Accounts are replicated, so that proves
 * as much as the application's account would.
 */
static bool scratch(struct drill_link *link, enum drill_scratch what)
{
    struct mysql_session *session = link->context;

    if (mysql_session_connect(session) != 0)
        return false;
    struct mysql_conn *conn = session->conn;
    /*
     * read_only does not stop the agent's account, and its writes would make a
     * standby diverge.
     */
    if (mysql_conn_count(conn, "SELECT @@read_only IN ('0', 'OFF')") != 1)
        return drill_task_fail(link, "the server is read-only");
    if (mysql_conn_count(
            conn,
            "SELECT COUNT(*) = 0 FROM information_schema.tables WHERE "
            "table_schema='" DRILL_NAME "' AND table_name<>'writes'") != 1)
        return drill_task_fail(link, DRILL_NAME " has other tables; move them");
    if (what == DRILL_CHECK)
        return true;
    bool good = mysql_conn_exec(conn, "SET SESSION sql_log_bin=1") &&
                mysql_conn_exec(conn, "DROP USER IF EXISTS " DRILL_NAME) &&
                mysql_conn_exec(conn, "DROP DATABASE IF EXISTS " DRILL_NAME);
    if (good && what == DRILL_CREATE)
        good =
            mysql_conn_exec(conn, "CREATE DATABASE " DRILL_NAME) &&
            mysql_conn_exec(conn, "CREATE TABLE " DRILL_TABLE
                                  " (number INT PRIMARY KEY) ENGINE=InnoDB") &&
            mysql_conn_exec(conn, "CREATE USER " DRILL_NAME " IDENTIFIED BY %s",
                            mysql_conn_quote(conn, link->password)) &&
            mysql_conn_exec(conn, "GRANT INSERT, SELECT ON " DRILL_TABLE
                                  " TO " DRILL_NAME);
    /*
     * This exempts the account from init_connect, which may need rights that it
     * lacks. MySQL's account does not get the privilege, because there it would
     * also override read_only.
     */
    if (good && what == DRILL_CREATE && mysql_conn_is_mariadb(conn) &&
        mysql_conn_count(conn, "SELECT @@init_connect <> ''") == 1)
        good = mysql_conn_exec(conn,
                               "GRANT CONNECTION ADMIN ON *.* TO " DRILL_NAME);
    return good || drill_task_fail(link, mysql_conn_error(conn));
}

static bool open_conn(struct drill_link *link)
{
    const struct mysql_session *session = link->context;
    struct mysql_conn_failure failure;
    struct mysql_conn_target target = {
        .remote = true,
        .host = link->host,
        .port = (unsigned)ocf_number(session->ocf, MYSQL_REPLICATION_PORT),
        .user = DRILL_NAME,
        .password = link->password,
        .deadline_ms = link->deadline_ms};

    link->conn = mysql_conn_open(&target, &failure);
    target.tls = true;
    if (link->conn == NULL && failure.refusal != 0)
        link->conn = mysql_conn_open(&target, &failure);
    if (link->conn == NULL)
        return drill_task_fail(link, failure.why);
    return mysql_conn_exec(link->conn, "SET autocommit=1") ||
           drill_task_fail(link, mysql_conn_error(link->conn));
}

static bool query(struct drill_link *link, unsigned number)
{
    struct mysql_conn *conn = link->conn;

    mysql_conn_set_deadline(conn, link->deadline_ms);
    if (number > 0 ? !mysql_conn_exec(conn, DRILL_INSERT, number)
                   : !mysql_conn_exec(conn, "SELECT number FROM " DRILL_TABLE
                                            " LIMIT 9999999"))
        return drill_task_fail(link, mysql_conn_error(conn));
    for (bool more = number == 0; more; more = mysql_conn_next(conn))
        buf_printf(&link->numbers, "%s ", mysql_conn_text(conn, "number"));
    return true;
}

const struct drill_driver mysql_drill = {scratch, open_conn, query};
