#include "agents/database/mysql/server/listeners.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/fast/packet_filter.h"
#include "agents/database/mysql/server/paths.h"

static const char FILE_NAME[] = "listeners";

int mysql_listeners_note(const struct ocf *ocf, struct mysql_conn *conn,
                         bool started)
{
    char words[DATABASE_PORTS_BYTES] = "";
    bool more;

    if (!started && mysql_paths_has(ocf, MYSQL_IN_RUN, FILE_NAME))
        return 0;
    more = mysql_conn_exec(
        conn, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('mysqlx_port', "
              "'admin_port', 'extra_port', 'handlersocket_port', "
              "'handlersocket_port_wr')");
    if (!more)
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    for (; more; more = mysql_conn_next(conn)) {
        const char *name = mysql_conn_text(conn, "Variable_name");
        const bool reserved =
            strcmp(name, "admin_port") == 0 || strcmp(name, "extra_port") == 0;
        const uint16_t port = (uint16_t)mysql_conn_number(conn, "Value");
        const size_t len = strlen(words);

        if (port != 0)
            snprintf(words + len, sizeof words - len, "%s%u ",
                     reserved ? PACKET_FILTER_REMOTE : "", port);
    }
    return mysql_paths_write(ocf, MYSQL_IN_RUN, FILE_NAME, words);
}

void mysql_listeners_scope(const struct ocf *ocf,
                           char words[DATABASE_PORTS_BYTES])
{
    mysql_paths_read(ocf, MYSQL_IN_RUN, FILE_NAME, words, DATABASE_PORTS_BYTES);
}
