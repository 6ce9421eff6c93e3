#include "agents/database/mysql/copy/backup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>

#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"

static const char RESTORED[] = "hotwarm.restored";
static const char REFUSED[] = "hotwarm.refused";
static const char UNUSED[] = "hotwarm.unused";

void mysql_backup_identify(const struct database *database,
                           struct mysql_conn *conn)
{
    char statement[128];
    uint64_t id;

    if ((*ocf_text(database->ocf, MYSQL_COPY_COMMAND) == '\0' &&
         *ocf_text(database->ocf, MYSQL_BACKUP_REPOSITORY) == '\0' &&
         ocf_number(database->ocf, MYSQL_COPY_IN_PLACE) == 0) ||
        mysql_conn_count(conn, "SELECT COUNT(*)=0 FROM "
                               "information_schema.tables WHERE "
                               "table_schema='mysql' AND "
                               "table_name LIKE 'hotwarm_id_%%'") == 0 ||
        getrandom(&id, sizeof id, 0) != sizeof id)
        return;
    snprintf(statement, sizeof statement,
             "CREATE TABLE mysql.hotwarm_id_%016" PRIx64
             " (unused INT PRIMARY KEY) ENGINE=InnoDB",
             id);
    mysql_sync_write(database, conn, "sql_log_bin=1", statement);
}

/* mariabackup records gtid_current_pos. That is gtid_slave_pos, unless the newest write has
 * the server's present server_id, which changes at each promotion and demotion. */
void mysql_backup_fix_gtid(const struct ocf *ocf, struct mysql_conn *conn)
{
    if (*ocf_text(ocf, MYSQL_COPY_COMMAND) != '\0' &&
        mysql_conn_is_mariadb(conn) &&
        mysql_conn_count(conn, "SELECT @@gtid_binlog_pos NOT IN "
                               "('', @@gtid_slave_pos)") != 0 &&
        !mysql_conn_exec(conn, "SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos"))
        ocf_log(ocf, LOG_WARNING, "cannot set gtid_slave_pos: %s",
                mysql_conn_error(conn));
}

int mysql_backup_note_restore(const struct ocf *ocf, const char *gtid)
{
    return mysql_paths_write(ocf, MYSQL_IN_DATA, UNUSED, gtid) != 0 ||
           (mysql_paths_has(ocf, MYSQL_IN_DATA, RESTORED) &&
            mysql_paths_write(ocf, MYSQL_IN_DATA, RESTORED, gtid) != 0);
}

/* Whether the file exists, and has the GTID of the newest write. */
static bool is_newest(const struct ocf *ocf, struct mysql_conn *conn,
                      const char *file)
{
    char gtid[MYSQL_GTID_BYTES];

    return mysql_paths_read(ocf, MYSQL_IN_DATA, file, gtid, sizeof gtid) &&
           mysql_conn_exec(conn, "SELECT @@gtid_binlog_pos AS newest") &&
           strcmp(mysql_conn_text(conn, "newest"), gtid) == 0;
}

bool mysql_backup_is_unused(const struct ocf *ocf, struct mysql_conn *conn)
{
    return is_newest(ocf, conn, UNUSED);
}

void mysql_backup_note_use(const struct ocf *ocf)
{
    mysql_paths_remove(ocf, MYSQL_IN_DATA, UNUSED);
}

int mysql_backup_note_refusal(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, RESTORED) &&
           !mysql_paths_has(ocf, MYSQL_IN_DATA, REFUSED) &&
           mysql_paths_write(ocf, MYSQL_IN_DATA, REFUSED, "") != 0;
}

bool mysql_backup_is_stuck(const struct ocf *ocf, struct mysql_conn *conn)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, REFUSED) ||
           is_newest(ocf, conn, RESTORED);
}
