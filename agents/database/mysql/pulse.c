#include "agents/database/mysql/pulse.h"

#include <libgen.h>

#include "agents/database/mysql/login.h"
#include "agents/database/mysql/paths.h"
#include "agents/database/mysql/start.h"
#include "agents/database/mysql/user.h"

enum { LOGS = 3 };

static const char FILE_NAME[] = "logs";

/* A connection that ends before its login would be logged, and counted as an error. */
bool mysql_pulse_greet(const struct ocf *ocf, uint64_t until_ms)
{
    return mysql_start_is_pending(ocf) || mysql_login_try(ocf, until_ms);
}

int mysql_pulse_note_logs(const struct ocf *ocf, struct mysql_conn *conn,
                          bool started)
{
    if (!started && mysql_paths_has(ocf, MYSQL_IN_RUN, FILE_NAME))
        return 0;
    if (!mysql_conn_exec(
            conn,
            "SELECT CONCAT_WS('\n', @@log_bin_basename, @@relay_log_basename, "
            "CONCAT(@@innodb_log_group_home_dir, '/redo')) AS files"))
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    return mysql_paths_write(ocf, MYSQL_IN_RUN, FILE_NAME,
                             mysql_conn_text(conn, "files"));
}

uid_t mysql_pulse_list_disks(const struct ocf *ocf, struct argv *directories)
{
    char text[LOGS * MYSQL_PATH_BYTES], *rest = text, *file;

    argv_add(directories, "%s", mysql_paths_datadir(ocf));
    mysql_paths_read(ocf, MYSQL_IN_RUN, FILE_NAME, text, sizeof text);
    while ((file = strsep(&rest, "\n")) != NULL) {
        if (*file == '/')
            argv_add(directories, "%s", dirname(file));
        else
            argv_add(directories, "%s/%s", mysql_paths_datadir(ocf),
                     dirname(file));
    }
    return mysql_user_id(ocf);
}
