#include "agents/database/mysql/server/init_connect.h"

#include <stdio.h>
#include <string.h>

/*
 * Administrators are exempt from init_connect, so the agent's own login does
 * not show an error in it. PREPARE checks the text without running it, but
 * takes only a single statement.
 */
static bool prepare_statement(struct mysql_conn *conn, struct buf *why)
{
    enum {
        SCHEMA = 1049,
        COLUMN = 1054,
        SYNTAX = 1064,
        CHARACTER_SET = 1115,
        VARIABLE = 1193,
        COLLATION = 1273
    };
    unsigned error;

    if (mysql_conn_count(conn, "SELECT @text<>'' AND TRIM(TRAILING "
                               "';' FROM @text) NOT LIKE '%%;%%'") == 0)
        return mysql_conn_errno(conn) == 0;
    if (!mysql_conn_exec(conn, "SET SESSION sql_mode=@@GLOBAL.sql_mode"))
        return false;
    mysql_conn_exec(conn, "PREPARE trial FROM @text");
    error = mysql_conn_errno(conn);
    if (error == SYNTAX || error == MYSQL_NO_TABLE || error == SCHEMA ||
        error == COLUMN || error == CHARACTER_SET || error == VARIABLE ||
        error == COLLATION)
        buf_printf(why, "fails with error %u", error);
    return mysql_conn_exec(conn, "SET SESSION sql_mode=0");
}

/* PREPARE does not check that a called procedure exists. This looks up only names of ASCII letters, digits, _ and $.
 * It reports nothing if the server has a package, because the list of routines omits the procedures in packages. */
static bool find_procedure(struct mysql_conn *conn, struct buf *why)
{
    char name[130], next = ';';

    if (!mysql_conn_exec(conn, "SELECT LOWER(REPLACE(@text, '`', '')) AS text"))
        return false;
    if (sscanf(mysql_conn_text(conn, "text"),
               " call%*[ \t\n]%129[a-z0-9_$.] %c", name, &next) < 1 ||
        strchr("(;", next) == NULL)
        return true;
    if (mysql_conn_count(
            conn,
            "SELECT COUNT(*)=0 FROM information_schema.routines "
            "WHERE routine_type='PACKAGE' OR "
            "routine_type='PROCEDURE' AND %s IN (LOWER(routine_name), "
            "LOWER(CONCAT(routine_schema, '.', routine_name)))",
            mysql_conn_quote(conn, name)) == 1)
        buf_printf(why, "calls the missing procedure %s", name);
    return mysql_conn_errno(conn) == 0;
}

bool mysql_init_connect_find_fault(struct mysql_conn *conn, const char *text,
                                   struct buf *fault)
{
    return mysql_conn_exec(conn, "SET @text=%s", text) &&
           prepare_statement(conn, fault) &&
           (fault->len > 0 || find_procedure(conn, fault));
}

bool mysql_init_connect_check(struct mysql_conn *conn, struct buf *why)
{
    struct buf fault = {0};
    const bool asked =
        mysql_init_connect_find_fault(conn, "@@init_connect", &fault);

    /* A long name of a procedure may be cut, so that comes last. */
    if (fault.len > 0)
        buf_printf(why,
                   "only administrators can log in, because init_connect %s",
                   buf_text(&fault));
    buf_free(&fault);
    return asked;
}
