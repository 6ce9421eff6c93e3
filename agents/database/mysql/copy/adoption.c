#include "agents/database/mysql/copy/adoption.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/replication/events.h"
#include "agents/database/mysql/replication/former_replica.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"

/* The contents of MYSQL_JOINED. */
static const char EMPTY[] = "blank\n", DATA[] = "data\n";

static const char SOURCE[] = "hotwarm.source";

/* The tables of MariaDB and MySQL in the schema mysql. */
static const char SYSTEM_TABLES[] =
    "^(columns_priv|column_stats|component|db|default_roles|engine_cost|event|"
    "func|general_log|global_grants|global_priv|gtid_.*|help_.*|host|"
    "index_stats|innodb_.*|ndb_.*|password_.*|plugin|proc|procs_priv|"
    "proxies_priv|replication_.*|role_edges|roles_mapping|server_cost|servers|"
    "slave_.*|slow_log|tables_priv|table_stats|time_zone.*|"
    "transaction_registry|user|sys_config)$";

#define OWN_SCHEMAS                                                            \
    "FROM information_schema.schemata WHERE schema_name NOT IN "               \
    "('mysql','sys',"                                                          \
    "'test','information_schema','performance_schema')"

/*
 * Whether there is a schema that an installation does not create. MariaDB lists
 * any directory as a schema, also one that a copy in place has left. So a
 * directory counts only if it has a db.opt or a table. True on an error.
 */
static bool has_schemas(const struct ocf *ocf, struct mysql_conn *conn)
{
    char path[MYSQL_PATH_BYTES];

    if (!mysql_conn_is_mariadb(conn))
        return mysql_conn_count(conn, "SELECT COUNT(*)=0 " OWN_SCHEMAS) == 0;
    if (!mysql_conn_exec(conn, "SELECT CAST(CONVERT(schema_name USING "
                               "filename) AS BINARY) AS name " OWN_SCHEMAS))
        return true;
    if (*mysql_conn_text(conn, "name") == '\0')
        return false;
    do {
        snprintf(path, sizeof path, "%s/db.opt", mysql_conn_text(conn, "name"));
        if (mysql_paths_has(ocf, MYSQL_IN_DATA, path))
            return true;
    } while (mysql_conn_next(conn));
    return !mysql_conn_exec(
               conn,
               "SELECT COUNT(*) AS n FROM information_schema.tables "
               "WHERE table_schema IN (SELECT schema_name " OWN_SCHEMAS ")") ||
           mysql_conn_number(conn, "n") > 0;
}

bool mysql_adoption_is_empty(const struct ocf *ocf, struct mysql_conn *conn)
{
    /*
     * MariaDB's information_schema needs a temporary file to list routines and
     * events, and the tmpdir may be full. So its own tables are read.
     */
    const char *programs =
        mysql_conn_is_mariadb(conn)
            ? "(SELECT COUNT(*) FROM mysql.proc WHERE db<>'sys' AND name NOT "
              "LIKE '%GeometryColumn') + (SELECT COUNT(*) FROM mysql.event)"
            : "(SELECT COUNT(*) FROM information_schema.routines WHERE "
              "routine_schema<>'sys' AND routine_name NOT LIKE "
              "'%GeometryColumn') + "
              "(SELECT COUNT(*) FROM information_schema.events)";

    return !has_schemas(ocf, conn) &&
           mysql_conn_exec(
               conn,
               "SELECT (SELECT COUNT(*) FROM mysql.user WHERE user NOT IN "
               "('','root','mysql',"
               "'mariadb.sys','PUBLIC','mysql.sys','mysql.session',"
               "'mysql.infoschema','debian-sys-maint','" MYSQL_LOGIN_USER
               "','" MYSQL_SITE_USER "',%s,%s)) + "
               "(SELECT COUNT(*) FROM information_schema.tables WHERE "
               "table_schema='test') + "
               "(SELECT COUNT(*) FROM information_schema.tables WHERE "
               "table_schema='mysql' AND table_name NOT REGEXP '%s') + "
               "%s AS n",
               mysql_account_user(ocf, conn),
               mysql_account_clone_user(ocf, conn), SYSTEM_TABLES, programs) &&
           mysql_conn_number(conn, "n") == 0;
}

bool mysql_adoption_empty_write(struct mysql_conn *conn)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);

    return mysql_dialect_exec(conn, dialect->unlock) &&
           mysql_conn_exec(conn, "SET SESSION sql_log_bin=1") &&
           mysql_conn_exec(conn, MYSQL_EMPTY_WRITE) &&
           mysql_conn_exec(conn, "SET SESSION sql_log_bin=0") &&
           mysql_dialect_exec(conn, dialect->lock);
}

/* MariaDB: this connection's writes get that server_id, in the domain of the history. */
static bool write_as(struct mysql_conn *conn, unsigned server_id)
{
    return mysql_dialect_mariadb_domain(conn) &&
           mysql_conn_exec(conn,
                           "SET SESSION server_id=%u, gtid_domain_id=%" PRIu64,
                           server_id, mysql_conn_number(conn, "domain"));
}

static unsigned origin_id(const struct database *database)
{
    return MYSQL_GTID_ORIGIN_ID +
           MYSQL_GTID_NODE(database->self_id,
                           ocf_number(database->ocf, DATABASE_SITE_STANDBY) !=
                               0);
}

bool mysql_adoption_set_apart(const struct database *database,
                              struct mysql_conn *conn)
{
    return write_as(conn, origin_id(database)) &&
           mysql_adoption_empty_write(conn);
}

static bool mark_mariadb(const struct database *database,
                         struct mysql_conn *conn)
{
    bool claimed = false;

    if (mysql_paths_has(database->ocf, MYSQL_IN_DATA, MYSQL_UNLOGGED)
            ? !write_as(conn, MYSQL_GTID_UNLOGGED_ID) ||
                  !mysql_adoption_empty_write(conn)
            : !mysql_former_replica_claim(database, conn, &claimed))
        return false;
    /*
     * The scheduled events are listed now, and not at the first promotion. One
     * of this server's replicas may be promoted first, and needs the list
     * (events.h).
     */
    return claimed ||
           (write_as(conn, origin_id(database)) && mysql_events_adopt(conn) &&
            mysql_adoption_empty_write(conn));
}

static bool make_history_unique(const struct database *database,
                                struct mysql_conn *conn, bool joined)
{
    bool empty = mysql_adoption_is_empty(database->ocf, conn);
    bool inherited = mysql_account_is_inherited(database->ocf, conn), logged;

    if (!mysql_dialect_state(conn))
        return false;
    logged = *mysql_conn_text(conn, "all_gtids") != '\0';
    if (logged ? joined || inherited : empty)
        return true;
    if (mysql_conn_is_mariadb(conn))
        return empty ? mysql_conn_exec(conn, "RESET MASTER")
                     : mark_mariadb(database, conn);
    /* MySQL's GTIDs are already unique. But after a filter, nodes with the same GTIDs may have
     * different rows. */
    return (logged &&
            !mysql_paths_has(database->ocf, MYSQL_IN_DATA, MYSQL_UNLOGGED) &&
            mysql_source_query(conn) && mysql_source_filter(conn) == NULL) ||
           mysql_adoption_empty_write(conn);
}

/*
 * Whether MariaDB's GTIDs have a single domain, which the check of a replica's
 * claim needs (former_replica.h). Gtid_Slave_Pos is read too, because a replica
 * without log_slave_updates does not have those GTIDs in its binary log. True
 * on an error.
 */
static bool has_one_domain(struct mysql_conn *conn)
{
    if (!mysql_conn_is_mariadb(conn))
        return true;
    if (mysql_dialect_state(conn) &&
        strchr(mysql_conn_text(conn, "newest"), ',') != NULL)
        return false;
    return !mysql_conn_exec(conn, "SHOW ALL SLAVES STATUS") ||
           strchr(mysql_conn_text(conn, "Gtid_Slave_Pos"), ',') == NULL;
}

int mysql_adoption_check(const struct ocf *ocf, struct mysql_conn *conn)
{
    return !has_one_domain(conn) && !mysql_adoption_is_empty(ocf, conn) &&
           OCF_FAIL(ocf, true,
                    "the binary log has several GTID domains: remove the old "
                    "ones, as docs/servers/mariadb-takeover.md describes");
}

/*
 * Notes the position of a MySQL server that replicates from nobody. That shows
 * it to be the source of the others, which only lack its newest writes. A
 * server whose log was filtered gets no note, because its replicas lack older
 * writes too.
 */
static int note_source(const struct ocf *ocf, struct mysql_conn *conn)
{
    char text[POSITION_TEXT_BYTES];
    struct position position;

    if (mysql_conn_is_mariadb(conn) ||
        mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_UNLOGGED))
        return 0;
    if (!mysql_source_query(conn))
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    if (*mysql_source_host(conn) != '\0')
        return 0;
    if (!mysql_dialect_state(conn))
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    if (!mysql_dialect_position(conn, &position) || position.count == 0)
        return 0;
    position_print(&position, text);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, SOURCE, text);
}

/*
 * The mark is left out if it would make the position full. A full position is
 * taken to have forgotten its oldest authors.
 */
void mysql_adoption_add_source(const struct ocf *ocf, struct position *position)
{
    static const struct position mark = {.count = 1,
                                         .parts = {{POSITION_SOURCE, 1}}};
    char text[POSITION_TEXT_BYTES];
    struct position noted;

    if (position->count + 1 < POSITION_FULL &&
        mysql_paths_read(ocf, MYSQL_IN_DATA, SOURCE, text, sizeof text) &&
        position_parse(text, &noted) &&
        position_compare(position, &noted) == POSITION_SAME)
        position_extend(position, &mark);
}

int mysql_adoption_mark(const struct database *database,
                        struct mysql_conn *conn)
{
    const struct ocf *ocf = database->ocf;
    char text[16];
    bool joined =
        mysql_paths_read(ocf, MYSQL_IN_DATA, MYSQL_JOINED, text, sizeof text);

    if (mysql_copy_is_new(ocf) || (joined && strcmp(text, EMPTY) != 0))
        return 0;
    /*
     * The start is refused before the first write, so that data which the agent
     * cannot manage stay as they are.
     */
    if (!joined &&
        (mysql_adoption_check(ocf, conn) != 0 || note_source(ocf, conn) != 0))
        return 1;
    if (make_history_unique(database, conn, joined))
        return 0;
    return OCF_FAIL(ocf, 1, "cannot write to the binary log: %s",
                    mysql_conn_error(conn));
}

int mysql_adoption_join(const struct ocf *ocf, struct mysql_conn *conn)
{
    char text[16];

    mysql_paths_read(ocf, MYSQL_IN_DATA, MYSQL_JOINED, text, sizeof text);
    if (strcmp(text, DATA) == 0)
        return 0;
    return mysql_paths_write(ocf, MYSQL_IN_DATA, MYSQL_JOINED,
                             mysql_adoption_is_empty(ocf, conn) ? EMPTY : DATA);
}
