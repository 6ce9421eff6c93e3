#include "agents/database/mysql/role/promote.h"

#include <errno.h>

#include "agents/database/mysql/copy/myisam.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/former_replica.h"
#include "agents/database/mysql/replication/lockout.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/replication/tail.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/errant_primary.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/role/rebuild.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/overrides.h"

int mysql_promote_set_sync(void *context, const struct driver_sync *members)
{
    static const char what[] = "cannot configure semi-synchronous replication";
    struct mysql_session *session = context;
    const struct database *database = session->database;
    bool semi = members->acks > 0, enabling, read_only;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    if (!mysql_dialect_state(session->conn))
        return mysql_session_fail(session, "cannot query the server");
    read_only = mysql_conn_number(session->conn, "is_read_only") != 0;
    enabling =
        semi && !read_only && mysql_conn_number(session->conn, "acks") == 0;
    /* Commits that still wait on a read-only server do not belong to this term: kill them
     * before semi-sync is turned off. */
    if (read_only && !semi && !mysql_read_only_set(database, session->conn))
        return mysql_session_fail(session, what);
    if (!semi)
        mysql_tail_release(session->ocf);
    /* Commits that need no standby do not depend on the tables of accounts. */
    if (!semi && !mysql_sync_set_acks(session->conn, 0))
        return mysql_session_fail(session, what);
    if (semi && !read_only &&
        mysql_clients_hold_grants(session->conn, DRIVER_DOUBT_MS))
        return database_trouble(database,
                                "a change of an account waits for a standby");
    rc = mysql_lockout_admit(database, session->conn, members);
    if (rc == EBUSY)
        return rc;
    if (rc != 0 ||
        (semi && (!mysql_lockout_expel(database, session->conn) ||
                  !mysql_sync_set_acks(session->conn, members->acks))))
        return mysql_session_spare(session, what);
    mysql_account_restore(database, session->conn);
    /* If no standby acknowledges yet, clients would block, so turn semi-sync off again. That
     * is safe: the record does not rely on it until the status reports acks. */
    if (enabling && !members->strict &&
        !mysql_sync_probe(database, session->conn) &&
        !mysql_sync_set_acks(session->conn, 0))
        return mysql_session_fail(session, what);
    return 0;
}

int mysql_promote(void *context, uint64_t term)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    if (rc != 0)
        return rc;
    session->has_status = false;
    /* From now on, all of this server's data belong to the term's history. */
    if (mysql_errant_primary_adopt(session, term) != 0 ||
        mysql_errant_promote(session->ocf, session->conn, term) != 0 ||
        mysql_former_replica_forget(session->ocf) != 0 ||
        mysql_myisam_forget(session->ocf) != 0 ||
        mysql_crash_marker_remove(session->ocf) != 0 ||
        mysql_logging_end_term(session->ocf) != 0)
        return 1;
    mysql_tail_note(session->ocf, session->conn);
    if (!mysql_sync_enable(session->conn, session->dialect->standby, false) ||
        !mysql_logging_set_format(session->ocf, session->conn, true) ||
        !mysql_overrides_distrust(session->ocf, session->conn) ||
        !mysql_read_only_clear(session->database, session->conn, term))
        return mysql_session_fail(session, "cannot make the server read-write");
    mysql_rebuild_drop_copy(session);
    return 0;
}
