#include "agents/database/mysql/server/dialect.h"

#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/position.h"

const struct mysql_dialect *mysql_dialect_of(const struct mysql_conn *conn)
{
    return mysql_conn_is_mariadb(conn) ? &mysql_dialect_mariadb
                                       : &mysql_dialect_mysql;
}

bool mysql_dialect_state(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "%s", mysql_dialect_of(conn)->state);
}

bool mysql_dialect_exec(struct mysql_conn *conn, const char *statement)
{
    return statement == NULL || mysql_conn_exec(conn, "%s", statement);
}

bool mysql_dialect_position(const struct mysql_conn *conn,
                            struct position *position)
{
    const char *all = mysql_conn_text(conn, "all_gtids");

    if (!mysql_conn_is_mariadb(conn))
        return mysql_gtid_set_position(all, position);
    return mysql_position_parse(mysql_conn_text(conn, "newest"), all, position);
}
