#include "agents/database/mysql/copy/blank.h"

#include <syslog.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/start.h"

static int turn_clients_away(struct mysql_session *session)
{
    struct position position;

    if (mysql_start_is_blank(session->ocf) ||
        !mysql_dialect_state(session->conn) ||
        !mysql_dialect_position(session->conn, &position) ||
        position.count > 0 ||
        !mysql_adoption_is_empty(session->ocf, session->conn))
        return 0;
    ocf_log(session->ocf, LOG_NOTICE,
            "restarting the empty server without networking, until it has its "
            "copy");
    mysql_conn_close(session->conn);
    session->conn = NULL;
    return mysql_start_set_blank(session->database, true) != 0 ||
                   mysql_start_launch(session->ocf) != OCF_SUCCESS
               ? 1
               : mysql_session_await(session);
}

int mysql_blank_receive(struct mysql_session *session, const char *donor,
                        char ticket[RECORD_TICKET_BYTES])
{
    int rc = turn_clients_away(session);

    if (rc == 0)
        rc = mysql_copy_receive(session, donor, ticket);
    return rc == 0 && mysql_start_is_blank(session->ocf)
               ? mysql_start_set_blank(session->database, false)
               : rc;
}
