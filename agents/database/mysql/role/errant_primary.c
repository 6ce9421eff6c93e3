#include "agents/database/mysql/role/errant_primary.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/binlog.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/site.h"

/*
 * MariaDB: logs an empty write of this term in each domain whose newest write
 * is errant. The primary's own writes go to only one domain, so every standby
 * would otherwise count as stray. Semi-sync is off meanwhile, because no
 * standby is connected yet.
 */
static bool continue_domains(struct mysql_conn *conn, uint64_t term)
{
    const struct position_part *stray;
    struct position position;

    while (mysql_dialect_state(conn)) {
        bool semi = mysql_conn_number(conn, "acks") > 0;

        if (!mysql_dialect_position(conn, &position) ||
            !position_is_whole(&position) ||
            (stray = mysql_position_stray(&position)) == NULL)
            return true;
        if (!mysql_sync_enable(conn, "master", false) ||
            !mysql_conn_exec(
                conn, "SET SESSION server_id=%" PRIu64 ", gtid_domain_id=%.*s",
                MYSQL_GTID_TERM_ID + term, (int)strcspn(stray->author, "-"),
                stray->author) ||
            !mysql_adoption_empty_write(conn) ||
            !mysql_sync_enable(conn, "master", semi))
            break;
    }
    return false;
}

/*
 * Bars older data (logging.h) if replication cannot reproduce this server's
 * rows. For adopted errant writes, override_distrust_log has noted that in the
 * record. If the group does not answer, a fast failover goes on without this
 * check.
 */
static int note_irreproducible(const struct mysql_session *session)
{
    struct driver_status status = {.writable = false};
    struct record record;

    if (mysql_errant_is_marked(session->ocf))
        return mysql_logging_note_gap(session->ocf);
    if (!mysql_dialect_state(session->conn))
        return mysql_session_fail(session, "cannot query the server");
    if (!mysql_dialect_position(session->conn, &status.position) ||
        !position_is_whole(&status.position))
        return 0;
    mysql_errant_detect(session->ocf, session->conn, &status);
    if (!status.stray && !status.foreign)
        return 0;
    if (!mysql_group_read(session->database, &record))
        return session->database->urgent
                   ? 0
                   : OCF_FAIL(session->ocf, 1,
                              "the replica group does not answer");
    return record.unlogged ? mysql_logging_note_gap(session->ocf) : 0;
}

int mysql_errant_primary_adopt(const struct mysql_session *session,
                               uint64_t term)
{
    if (note_irreproducible(session) != 0)
        return 1;
    return !mysql_conn_is_mariadb(session->conn) ||
                   continue_domains(session->conn, term)
               ? 0
               : mysql_session_fail(session,
                                    "cannot make the server read-write");
}

/*
 * Whether the write has the server_id of another node as a standby, at either
 * site. That node would skip it.
 */
static bool is_by_other_node(const struct database *database,
                             const struct position_part *write)
{
    const uint64_t id = mysql_position_server_id(write);

    return mysql_position_is_by_standby(write) &&
           id != mysql_site_server_id(database) &&
           (mysql_site_has_server_id(database, id) ||
            (link_is_set(database->ocf) &&
             mysql_site_has_server_id(
                 database, MYSQL_GTID_STANDBY_ID + MYSQL_GTID_NODE(id, true))));
}

/*
 * Whether the write still needs copies. Those that follow `unlogged` begin with
 * a new base, so a write that the base includes has been dealt with.
 */
static bool is_unhandled(const struct database *database,
                         const struct position_part *write)
{
    struct record record;

    if (!mysql_group_read(database, &record) || record.unlogged ||
        !record_is_primary(&record, database->self))
        return false;
    const struct position_part *head =
        mysql_position_head(&record.base, write->author);

    return head == NULL || write->last > head->last;
}

void mysql_errant_primary_tend(const struct mysql_session *session,
                               struct driver_status *status)
{
    const struct database *database = session->database;
    const struct position *position = &status->position;
    char settings[64];

    if (!mysql_conn_is_mariadb(session->conn))
        return;
    for (size_t i = 0; i < position->count && !status->unlogged; i++) {
        const struct position_part *write = &position->parts[i];

        if (!is_by_other_node(database, write) ||
            !is_unhandled(database, write))
            continue;
        ocf_log(session->ocf, LOG_WARNING,
                "the transaction %s-%" PRIu64
                " has the server_id of a standby, which skips it: the standbys "
                "will be rebuilt",
                write->author, write->last);
        status->unlogged = true;
        mysql_logging_note_gap(session->ocf);
    }
    const struct position_part *stray = mysql_position_stray(position);

    if (stray == NULL || !position_is_whole(position))
        return;
    snprintf(settings, sizeof settings, "sql_log_bin=1, gtid_domain_id=%.*s",
             (int)strcspn(stray->author, "-"), stray->author);
    mysql_sync_write(database, session->conn, settings,
                     MYSQL_BINLOG_MARIADB_PROBE);
}
