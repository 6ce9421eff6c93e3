#include "agents/database/mysql/errant_primary.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/adoption.h"
#include "agents/database/mysql/binlog.h"
#include "agents/database/mysql/errant.h"
#include "agents/database/mysql/group.h"
#include "agents/database/mysql/logging.h"
#include "agents/database/mysql/position.h"
#include "agents/database/mysql/site.h"
#include "agents/database/mysql/sync.h"

/* MariaDB: the primary's writes go to one domain, so an adopted errant write would stay the newest
 * of another. No standby is connected yet, so semi-sync is off meanwhile. */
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

static bool has_members(const struct record *record)
{
    for (size_t i = 0; i < record->count; i++) {
        if (record->nodes[i].member)
            return true;
    }
    return false;
}

/* If the order of the writes is in doubt, override_adopt leaves no node that could be a member. */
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
        return OCF_FAIL(session->ocf, 1, "the replica group does not answer");
    return !has_members(&record) && position_has(&record.base, &status.position)
               ? mysql_logging_note_gap(session->ocf)
               : 0;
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

void mysql_errant_primary_tend(const struct mysql_session *session,
                               struct driver_status *status)
{
    const struct position_part *stray;
    char settings[64];

    if (!mysql_conn_is_mariadb(session->conn) ||
        !position_is_whole(&status->position) ||
        (stray = mysql_position_stray(&status->position)) == NULL)
        return;
    if (mysql_position_server_id(stray) !=
        mysql_site_server_id(session->database)) {
        ocf_log(session->ocf, LOG_WARNING,
                "the transaction %s-%" PRIu64
                " has the server_id of a standby, which skips it: the standbys "
                "will be rebuilt",
                stray->author, stray->last);
        status->unlogged = true;
        if (mysql_logging_note_gap(session->ocf) != 0)
            return;
    }
    snprintf(settings, sizeof settings, "sql_log_bin=1, gtid_domain_id=%.*s",
             (int)strcspn(stray->author, "-"), stray->author);
    mysql_sync_write(session->database, session->conn, settings,
                     MYSQL_BINLOG_MARIADB_PROBE);
}
