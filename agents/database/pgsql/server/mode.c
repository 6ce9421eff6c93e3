#include "agents/database/pgsql/server/mode.h"

#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>

unsigned pgsql_mode_delay_s(const struct pgsql_paths *paths)
{
    char text[16];

    smallfile_read(&paths->dir, PGSQL_FILE("delay"), text, sizeof text);
    return (unsigned)strtoul(text, NULL, 10);
}

bool pgsql_mode_is_outdated(const struct pgsql_session *session)
{
    return pgsql_paths_has(&session->paths, PGSQL_FILE("drill")) !=
           (session->site == SITE_TRIAL);
}

static int store(const struct pgsql_paths *paths, const char *name,
                 unsigned value)
{
    char text[16];

    snprintf(text, sizeof text, "%u\n", value);
    if (value > 0)
        return pgsql_paths_write(paths, name, text);
    pgsql_paths_remove(paths, name);
    return pgsql_paths_has(paths, name) ? pgsql_paths_write_failed(paths, name)
                                        : OCF_SUCCESS;
}

int pgsql_mode_update(const struct pgsql_session *session)
{
    return store(&session->paths, PGSQL_FILE("drill"),
                 session->site == SITE_TRIAL);
}

bool pgsql_mode_is_blank(const struct pgsql_paths *paths)
{
    return pgsql_paths_has(paths, PGSQL_FILE("blank"));
}

int pgsql_mode_end_blank(const struct pgsql_paths *paths)
{
    return store(paths, PGSQL_FILE("blank"), 0);
}

int pgsql_mode_apply(struct pgsql_session *session, unsigned delay_s,
                     bool follows)
{
    const bool updates = follows && pgsql_mode_is_outdated(session);

    if (!updates && pgsql_mode_delay_s(&session->paths) == delay_s)
        return 0;
    ocf_log(session->ocf, LOG_NOTICE, "restarting the standby, because %s",
            updates ? "a trial has begun or ended" : "its delay has changed");
    /*
     * If the shutdown has no restartpoint left to make, it records how far the
     * server has replayed. So the agent makes that restartpoint now. Otherwise
     * the delay could hide writes after the restart that the standby has
     * already applied.
     */
    if (delay_s > 0 && session->conn != NULL)
        pgsql_conn_query(session->conn, "CHECKPOINT");
    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        store(&session->paths, PGSQL_FILE("delay"), delay_s) != OCF_SUCCESS ||
        (updates && pgsql_mode_update(session) != OCF_SUCCESS))
        return 1;
    return pgsql_session_restart(session);
}
