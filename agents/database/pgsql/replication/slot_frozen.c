#include "agents/database/pgsql/replication/slot_frozen.h"

#include <syslog.h>

#include "agents/database/pgsql/server/script.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/start.h"

static const char note[] = PGSQL_FILE("slots.frozen");

/*
 * A primary's slots keep the flag `synced` from its time as a standby. A former
 * primary does not note them, because they are its own until it follows another
 * node.
 */
bool pgsql_slot_frozen_note(struct pgsql_session *session,
                            const char *condition)
{
    const struct pgsql_paths *paths = &session->paths;
    const bool some =
        pgsql_paths_version(paths) >= 17 && !pgsql_start_was_primary(paths) &&
        pgsql_conn_query(
            session->conn,
            "SELECT string_agg(slot_name, chr(10)) AS names FROM "
            "pg_get_replication_slots() s WHERE pg_is_in_recovery() "
            "AND synced AND NOT temporary AND (%s)",
            condition) &&
        *pgsql_conn_text(session->conn, "names") != '\0';

    if (some)
        pgsql_paths_note(paths, note, pgsql_conn_text(session->conn, "names"));
    else
        pgsql_paths_remove(paths, note);
    return some;
}

bool pgsql_slot_frozen_review(struct pgsql_session *session)
{
    return pgsql_slot_frozen_note(
               session, pgsql_site_is_standby(session)
                            ? "true"
                            : "current_setting('primary_slot_name') = '' OR "
                              "NOT (" PGSQL_SLOT_SYNC_IS_ON ")") &&
           session->site == SITE_STANDBY &&
           pgsql_paths_has(&session->paths, note);
}

void pgsql_slot_frozen_inspect(const struct pgsql_session *session,
                               struct inspection *inspection)
{
    char names[PRECONDITION_TEXT_BYTES / 2];

    if (smallfile_read(&session->paths.dir, note, names, sizeof names))
        inspection_fail(
            inspection, PRECONDITION_PGSQL_FROZEN,
            "slots that are no longer synchronized keep WAL and dead rows: %s",
            names);
}

bool pgsql_slot_frozen_remove(const struct pgsql_paths *paths)
{
    if (!pgsql_paths_has(paths, note))
        return true;
    ocf_log(paths->ocf, LOG_NOTICE,
            "removing replication slots that are no longer synchronized");
    return PGSQL_SCRIPT(paths, "remove_frozen", paths->data) == OCF_SUCCESS;
}

bool pgsql_slot_frozen_confirm(struct pgsql_session *session)
{
    return session->conn != NULL && pgsql_paths_has(&session->paths, note) &&
           pgsql_slot_frozen_note(session, PGSQL_SLOT_LISTED("slots.frozen"));
}
