#include "agents/database/mysql/role/rebuild.h"

#include <errno.h>

#include "agents/database/mysql/copy/blank.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/start.h"

int mysql_rebuild_drop_copy(const struct mysql_session *session)
{
    return mysql_copy_forget(session->ocf) != 0 ||
           mysql_copy_clean_up(session->ocf) != OCF_SUCCESS;
}

/*
 * The first connection after a swap marks that copy as complete. So the agent
 * connects before it drops the copy, or the mark would appear afterwards.
 */
int mysql_rebuild_forget_copy(void *context)
{
    struct mysql_session *session = context;
    const int rc = mysql_session_connect(session);

    return rc != 0 ? rc : mysql_rebuild_drop_copy(session);
}

int mysql_rebuild(void *context, const char *node,
                  char ticket[RECORD_TICKET_BYTES])
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (mysql_copy_is_complete(session->ocf))
        return 0;
    rc = mysql_blank_receive(session, node, ticket);
    if (rc == ENOSPC) {
        rc = mysql_session_start_empty(session);
        return rc == 0 ? EINPROGRESS : rc;
    }
    if (rc != 0)
        return rc;
    if (mysql_accepted_can_relaunch(session->ocf)
            ? mysql_start_launch(session->ocf) != OCF_SUCCESS
            : program_stop(session->ocf) != OCF_SUCCESS ||
                  mysql_start_server(session->database, false) != OCF_SUCCESS)
        return 1;
    mysql_conn_close(session->conn);
    session->conn = NULL;
    return mysql_session_await(session);
}

/*
 * Resets MariaDB's gtid_slave_pos if it names writes that this server lacks.
 * Loading a dump with --gtid sets it to another server's position, and a copy
 * would inherit that. A correct value is left alone, because a primary refuses
 * the change if a client commits meanwhile.
 */
static bool correct_slave_pos(struct mysql_conn *conn)
{
    struct position applied, logged;

    if (!mysql_conn_is_mariadb(conn))
        return true;
    if (!mysql_source_query(conn))
        return false;
    if (*mysql_source_host(conn) != '\0')
        return true;
    if (mysql_conn_exec(conn, "SELECT @@gtid_slave_pos AS applied") &&
        mysql_position_parse(mysql_conn_text(conn, "applied"), "", &applied) &&
        mysql_dialect_state(conn) && mysql_dialect_position(conn, &logged) &&
        position_has(&logged, &applied))
        return true;
    return mysql_conn_exec(conn, "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos");
}

int mysql_rebuild_send_copy(void *context, const char *node, const char *ticket)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (!correct_slave_pos(session->conn))
        return mysql_session_fail(session, "cannot set gtid_slave_pos");
    return mysql_copy_send(session->database, session->conn, node, ticket);
}
