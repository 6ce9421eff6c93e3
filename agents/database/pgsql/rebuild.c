#include "agents/database/pgsql/rebuild.h"

#include <errno.h>
#include <string.h>

#include "agents/database/pgsql/copy.h"
#include "agents/database/pgsql/demote.h"
#include "agents/database/pgsql/installation.h"
#include "agents/database/pgsql/param.h"
#include "agents/database/pgsql/position.h"
#include "agents/database/pgsql/site.h"
#include "agents/database/pgsql/start.h"
#include "agents/database/pgsql/status.h"

void pgsql_rebuild_allow_rewind(void *context)
{
    struct pgsql_session *session = context;

    session->may_rewind = ocf_number(session->ocf, PGSQL_REWIND) != 0;
}

/* The other site may have a timeline with the same number. A standby would stream it over its own WAL. */
void pgsql_rebuild_hold_copy(void *context)
{
    struct pgsql_session *session = context;

    session->holds_copy = true;
}

void pgsql_rebuild_forget_copy(void *context)
{
    struct pgsql_session *session = context;

    if (pgsql_session_find_paths(session))
        pgsql_copy_drop(&session->paths);
}

int pgsql_rebuild_set_aside(void *context)
{
    struct pgsql_session *session = context;

    return pgsql_session_find_paths(session)
               ? pgsql_copy_set_aside(&session->paths)
               : OCF_ERR_INSTALLED;
}

static int take_copy(struct pgsql_session *session, const char *node)
{
    /* Detects a dead source. primary_conninfo_opt can override these. */
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES + 64] =
        "keepalives_idle=5 keepalives_interval=3 keepalives_count=4 ";
    struct driver_status old = {.writable = false};
    bool known = pgsql_session_require_conn(session) == 0 &&
                 pgsql_status_read(session, &old) == 0;
    /* Only an old primary, or a node of a standby site: see rewind.h. */
    bool remote = pgsql_site_is_standby(session);
    bool rewinds = session->may_rewind && known &&
                   pgsql_installation_is_tested(&session->paths) &&
                   (remote || pgsql_start_was_primary(&session->paths)) &&
                   pgsql_position_is_promotion(&old.position, 0);
    int rc;

    session->may_rewind = false;
    /* A rewind needs its position, and without a source it stays unready, as with damaged WAL. */
    if (session->unready &&
        pgsql_paths_has(&session->paths, PGSQL_FILE("rewinds")))
        pgsql_copy_drop(&session->paths);
    /* pg_rewind needs a primary. */
    if (remote &&
        (rewinds || pgsql_paths_has(&session->paths, PGSQL_FILE("rewinds"))))
        node = SITE_NODE;
    pgsql_session_conninfo(session, node, PGSQL_SESSION_COPY,
                           conninfo + strlen(conninfo));
    rc = pgsql_copy_receive(session->database, &session->paths, conninfo,
                            known ? &old : NULL, rewinds, remote,
                            session->holds_copy);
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
    /* A rewind takes two rounds: copy.h. */
    while (rc == 0 && !pgsql_paths_has(&session->paths, PGSQL_FILE("fresh")))
        rc = take_copy(session, node);
    if (rc == 0)
        rc = pgsql_demote(session);
    return rc == EBUSY ? EINPROGRESS : rc;
}
