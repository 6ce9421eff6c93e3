#include "agents/database/mysql/copy/myisam.h"

#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/copy/copy_attempts.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"

static const char MARKER[] = "hotwarm.myisam";
static const char EMPTIED[] = "hotwarm.emptied";

/*
 * The offset of the open count in the index file's header. The first write
 * raises that count, and closing the table lowers it.
 */
enum { OPEN_COUNT_AT = 24 };

static bool was_open(const char *index)
{
    int fd = open(index, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    uint16_t count = 0;
    bool closed =
        fd >= 0 &&
        pread(fd, &count, sizeof count, OPEN_COUNT_AT) == sizeof count &&
        count == 0;

    if (fd >= 0)
        close(fd);
    return !closed;
}

int mysql_myisam_check(const struct ocf *ocf)
{
    char index[MYSQL_PATH_BYTES] = "", pattern[MYSQL_PATH_BYTES];
    struct as_user user;
    glob_t found;
    int error;

    /*
     * A clean shutdown removes both files, so without them there was no crash.
     */
    if (!mysql_paths_has(ocf, MYSQL_IN_DATA, "ibtmp1") &&
        !mysql_paths_has(ocf, MYSQL_IN_DATA, "ddl_recovery.log"))
        return 0;
    mysql_paths_file(ocf, MYSQL_IN_DATA, "*/*.MYI", pattern);
    error = mysql_user_begin(ocf, &user);
    if (error == 0 && glob(pattern, 0, NULL, &found) == 0) {
        for (size_t i = 0; index[0] == '\0' && i < found.gl_pathc; i++) {
            if (was_open(found.gl_pathv[i]))
                snprintf(index, MYSQL_PATH_BYTES, "%s", found.gl_pathv[i]);
        }
        globfree(&found);
    }
    as_user_end(&user);
    if (error != 0)
        return OCF_FAIL(ocf, 1, "cannot check the MyISAM tables: %s",
                        strerror(error));
    if (index[0] == '\0')
        return 0;
    ocf_log(ocf, LOG_WARNING,
            "the MyISAM table %s was not closed, and may differ from the "
            "other nodes': as a standby, this server needs a full copy. "
            "Use InnoDB to avoid that",
            index);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, MARKER, index);
}

/*
 * Looks for a table whose rows CLONE has left out. The listed engines other
 * than InnoDB keep no rows on this node's disk, so they lose nothing.
 */
int mysql_myisam_check_clone(const struct ocf *ocf, struct mysql_conn *conn)
{
    const char *table;

    if (!mysql_conn_exec(
            conn,
            "SELECT MIN(CONCAT(TABLE_SCHEMA, '.', TABLE_NAME)) AS name FROM "
            "information_schema.TABLES WHERE TABLE_SCHEMA<>'mysql' AND "
            "UPPER(ENGINE) NOT IN ('INNODB','MEMORY','BLACKHOLE','FEDERATED',"
            "'PERFORMANCE_SCHEMA')"))
        return OCF_FAIL(ocf, 1, "cannot list the tables of the copy: %s",
                        mysql_conn_error(conn));
    table = mysql_conn_text(conn, "name");
    /*
     * This standby never counts as sound, so nothing else would reset its count
     * of copies. The next copy, which the administrator asks for, would be
     * reported as a repetition.
     */
    if (*table != '\0')
        copy_attempts_forget(ocf);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, EMPTIED,
                             *table != '\0' ? table : NULL);
}

void mysql_myisam_report(const struct ocf *ocf, struct driver_status *status)
{
    char table[MYSQL_PATH_BYTES];

    if (mysql_paths_read(ocf, MYSQL_IN_DATA, EMPTIED, table, sizeof table))
        snprintf(status->trouble, sizeof status->trouble,
                 "its copy lacks the rows of %.80s, because MySQL copies only "
                 "InnoDB tables. Convert all others on the primary with ALTER "
                 "TABLE, then give this node a new copy with reinit",
                 table);
    if (mysql_paths_has(ocf, MYSQL_IN_DATA, MARKER))
        status->refused = true;
}

/* A promotion that has to wait goes on in the monitors, and in the resident process's steps. */
static bool is_being_promoted(const struct database *database)
{
    struct program_seen program;

    if (database->purpose != DATABASE_TO_TEND)
        return false;
    program_look(database->ocf, &program);
    return program.promoted;
}

int mysql_myisam_bar_promotion(const struct database *database)
{
    const struct ocf *ocf = database->ocf;
    char table[MYSQL_PATH_BYTES];
    struct record record;

    if (!mysql_paths_read(ocf, MYSQL_IN_DATA, EMPTIED, table, sizeof table) ||
        strcmp(ocf_text(ocf, DATABASE_LOSS), "promote") == 0 ||
        !is_being_promoted(database) ||
        (mysql_group_read(database, &record) &&
         strcmp(record.primary, database->self) == 0))
        return 0;
    *database->reason = health_make_reason(HEALTH_CHOOSE_DATA, database->self);
    return database_trouble(database,
                            "its copy lacks the rows of %.60s. Start a node "
                            "that has them, or accept their loss: hotwarm "
                            "adopt %s %s",
                            table, ocf_instance(ocf), database->self);
}

int mysql_myisam_forget(const struct ocf *ocf)
{
    char index[MYSQL_PATH_BYTES];

    if (mysql_paths_read(ocf, MYSQL_IN_DATA, MARKER, index, sizeof index))
        ocf_log(ocf, LOG_WARNING,
                "this server is promoted after a crash, and its MyISAM table "
                "%s may differ from the standbys': switch over, then type "
                "hotwarm reinit %s NODE for this node",
                index, ocf_instance(ocf));
    return mysql_paths_remove(ocf, MYSQL_IN_DATA, MARKER);
}
