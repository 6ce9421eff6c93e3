#include "agents/database/pgsql/role/rebuild.h"

#include <errno.h>
#include <string.h>

#include "agents/database/pgsql/copy/copy.h"
#include "agents/database/pgsql/replication/status.h"
#include "agents/database/pgsql/role/demote.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/position.h"
#include "agents/database/pgsql/server/site.h"

void pgsql_rebuild_allow_rewind(void *context, bool allowed)
{
    struct pgsql_session *session = context;

    if (!allowed)
        session->lacks_primary = true;
    else if (pgsql_session_find_paths(session))
        pgsql_paths_note(&session->paths, PGSQL_FILE("rewinds"), "planned\n");
}

/*
 * The copy must wait while a standby replicates from this server. It may bring
 * a timeline of the other site that has the same number as the present one, and
 * the standby would stream that over its own WAL.
 */
void pgsql_rebuild_hold_copy(void *context)
{
    struct pgsql_session *session = context;

    session->holds_copy = true;
}

int pgsql_rebuild_forget_copy(void *context)
{
    struct pgsql_session *session = context;

    return !pgsql_session_find_paths(session) ||
           pgsql_copy_drop(&session->paths) != OCF_SUCCESS;
}

int pgsql_rebuild_set_aside(void *context)
{
    struct pgsql_session *session = context;

    return pgsql_session_find_paths(session)
               ? pgsql_copy_set_aside(&session->paths)
               : OCF_ERR_INSTALLED;
}

/* Why the planned rewind cannot take place; NULL: it can. */
static const char *find_obstacle(const struct pgsql_session *session,
                                 const struct driver_status *old)
{
    if (ocf_number(session->ocf, PGSQL_REWIND) == 0)
        return "the resource has rewind=false";
    if (!pgsql_installation_is_tested(&session->paths))
        return "a rewind is not tested on this version of PostgreSQL";
    /*
     * A server that stays unready without a source, as it does with damaged
     * WAL, would never report its position.
     */
    if (session->unready)
        return "a rewind needs the server's position, but it accepts no "
               "connections";
    if (session->lacks_primary && !pgsql_copy_has_arrived(&session->paths))
        return "a rewind needs a primary, but this node is the one to be "
               "promoted";
    if (old != NULL && !pgsql_position_is_promotion(&old->position, 0))
        return "a rewind would not keep the rows that were written outside the "
               "cluster";
    return NULL;
}

static int take_copy(struct pgsql_session *session, const char *node)
{
    /*
     * The keepalives detect a dead source. primary_conninfo_opt can override
     * them.
     */
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES + 64] =
        "keepalives_idle=5 keepalives_interval=3 keepalives_count=4 ";
    struct driver_status old = {.writable = false};
    struct pgsql_copy_request request = {.source = conninfo,
                                         .remote =
                                             pgsql_site_is_standby(session),
                                         .held = session->holds_copy};
    const bool planned =
        pgsql_paths_has(&session->paths, PGSQL_FILE("rewinds"));
    /*
     * A rewind needs the final position. After a start, the server accepts
     * queries before it has replayed all that the rewind must undo, so `demote`
     * waits for the rest.
     */
    int rc = planned ? pgsql_demote(session) : 0;

    if (rc != 0)
        return rc;
    if (pgsql_session_require_conn(session) == 0 &&
        pgsql_status_read(session, &old) == 0)
        request.old = &old;
    if (planned)
        request.obstacle = find_obstacle(session, request.old);
    if (request.obstacle != NULL)
        pgsql_copy_drop(&session->paths);
    else if (planned && request.remote) /* pg_rewind needs a primary */
        node = SITE_NODE;
    pgsql_session_conninfo(session, node, PGSQL_SESSION_COPY,
                           conninfo + strlen(conninfo));
    rc = pgsql_copy_receive(session->database, &session->paths, &request);
    return rc == 0 ? pgsql_session_restart(session) : rc;
}

/* A copy is complete when its WAL is replayed, which can take several calls. */
int pgsql_rebuild(void *context, const char *node,
                  char ticket[RECORD_TICKET_BYTES])
{
    struct pgsql_session *session = context;
    int rc = 0;

    (void)ticket;
    if (!pgsql_session_find_paths(session))
        return 1;
    /*
     * A rewind takes two rounds: the first freezes the position, and the second
     * runs the job (copy.h).
     */
    while (rc == 0 && !pgsql_paths_has(&session->paths, PGSQL_FILE("fresh")))
        rc = take_copy(session, node);
    if (rc == 0)
        rc = pgsql_demote(session);
    return rc == EBUSY ? EINPROGRESS : rc;
}
