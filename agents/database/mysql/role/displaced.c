#include "agents/database/mysql/role/displaced.h"

#include <string.h>

#include "agents/database/mysql/copy/backup.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/errant_log.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/site.h"

static uint64_t head_number(const struct position *position, const char *author)
{
    const struct position_part *head = mysql_position_head(position, author);

    return head != NULL ? head->last : 0;
}

/*
 * Whether the base may include this write of a standby, which was then adopted.
 * A full position has forgotten its oldest authors, so their absence proves
 * nothing.
 */
static bool may_be_adopted(const struct position *base,
                           const struct position_part *write)
{
    if (position_last(base, write->author) >= write->last)
        return true;
    if (base->count < POSITION_FULL ||
        write->last > head_number(base, write->author))
        return false;
    for (size_t i = 0; i < base->count; i++) {
        if (base->parts[i].last < write->last &&
            mysql_position_head(base, base->parts[i].author) ==
                mysql_position_head(base, write->author))
            return false;
    }
    return true;
}

static int postpone(const struct mysql_session *session, const char *why)
{
    return database_trouble(
        session->database,
        "cannot examine a statement that was logged on a standby yet: %s", why);
}

/*
 * Whether replay has stopped because a GTID's number was taken. The recovery of
 * a relay log after a crash has that error too (relay_log.h), and does not
 * count: it runs without GTIDs.
 */
static bool may_have_collided(struct mysql_conn *conn)
{
    return !mysql_source_query(conn) ||
           (mysql_conn_number(conn, "Last_SQL_Errno") == MYSQL_OUT_OF_ORDER &&
            strcmp(mysql_conn_text(conn, "Using_Gtid"), "No") != 0);
}

/*
 * Whether the write is newer than the node's last report. It then cannot have
 * come with a copy, because a node reports the position of a copy before it
 * replicates.
 */
static bool is_after_report(const struct record_node *node,
                            const struct position_part *write)
{
    return node != NULL && node->term > 0 && node->copies == 0 &&
           write->last > head_number(&node->position, write->author);
}

static int examine(const struct mysql_session *session,
                   const struct position_part *write, bool own)
{
    struct mysql_conn *conn = session->conn;
    const bool logged = mysql_errant_log_may_have(conn, write) ||
                        (own && may_have_collided(conn));
    struct record record;

    if (!mysql_dialect_state(conn))
        return postpone(session, mysql_conn_error(conn));
    if (!mysql_group_read(session->database, &record))
        return postpone(session, "the replica group does not answer");
    if (!logged &&
        !is_after_report(record_get(&record, session->database->self), write))
        return 0;
    /*
     * Whatever the active site's primary logs in its term belongs to the
     * history, whichever server_id it has.
     */
    const bool of_primary =
        !site_is_standby(&record) &&
        (strcmp(record.primary, session->database->self) == 0 ||
         (!own && write->last > head_number(&record.base, write->author)));

    if (record.term == 0 || of_primary || may_be_adopted(&record.base, write))
        return 0;
    /*
     * If the data came from copy_command, that backup must not be restored
     * again, because it could replay the same write.
     */
    return mysql_backup_note_refusal(session->ocf) != 0 ||
           mysql_errant_note_gap(session->ocf, write->author, write->last) != 0;
}

int mysql_displaced_note(const struct mysql_session *session)
{
    const struct ocf *ocf = session->ocf;
    const struct mysql_conn *conn = session->conn;
    const uint64_t own_id = mysql_conn_number(conn, "id");
    struct position all;
    int rc = 0;

    if (!mysql_conn_is_mariadb(conn) ||
        mysql_conn_number(conn, "is_read_only") == 0 ||
        !mysql_dialect_position(conn, &all))
        return 0;
    for (size_t i = 0; rc == 0 && i < all.count; i++) {
        const struct position_part *write = &all.parts[i];
        const uint64_t id = mysql_position_server_id(write);

        if (mysql_position_is_by_standby(write) &&
            write->last < head_number(&all, write->author) &&
            (id == own_id ||
             (link_is_set(ocf) &&
              mysql_site_has_server_id(session->database, id))) &&
            mysql_crash_marker_exists(ocf) && !mysql_errant_is_marked(ocf))
            rc = examine(session, write, id == own_id);
    }
    return rc;
}
