#include "agents/database/pgsql/server/installation.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/launch.h"

enum { OLDEST = 15, NEWEST_TESTED = 18, VERSION_MS = 5000 };

bool pgsql_installation_is_tested(const struct pgsql_paths *paths)
{
    const char *tested = getenv("HOTWARM_PGSQL_TESTED");

    return pgsql_paths_version(paths) <=
           (tested != NULL ? strtoul(tested, NULL, 10) : NEWEST_TESTED);
}

static bool is_old(unsigned version)
{
    return version > 0 && version < OLDEST;
}

bool pgsql_installation_has_old_data(const struct pgsql_paths *paths)
{
    return is_old(pgsql_paths_version(paths));
}

/* 0 if it is not known. */
static unsigned server_version(const struct pgsql_paths *paths)
{
    static const char before[] = "(PostgreSQL) ";
    const char *const command[] = {
        "/bin/sh", "-c", "exec \"$0/postgres\" -V >&2", paths->bin, NULL};
    struct launch launch;
    const char *found;

    if (launch_start_as(&launch, (char *const *)(uintptr_t)command,
                        paths->dir.uid, -1) != 0)
        return 0;
    launch_poll(&launch, VERSION_MS);
    launch_end(&launch);
    found = strstr(launch.line, before);
    return found != NULL ? (unsigned)strtoul(found + strlen(before), NULL, 10)
                         : 0;
}

bool pgsql_installation_is_unfit(const struct pgsql_paths *paths,
                                 char why[PGSQL_INSTALLATION_WHY_BYTES])
{
    unsigned data = pgsql_paths_version(paths);
    unsigned version =
        data > 0 || paths->bin[0] == '\0' ? data : server_version(paths);

    if (is_old(version)) {
        snprintf(why, PGSQL_INSTALLATION_WHY_BYTES,
                 "PostgreSQL %u is too old: install %d or newer%s (RHEL 9: "
                 "module postgresql:15 or postgresql:16)",
                 version, OLDEST, data > 0 ? ", and run pg_upgrade" : "");
        return true;
    }
    /* Without pg_waldump, each rewind becomes a full copy. */
    if (paths->bin[0] == '\0' ||
        pgsql_paths_can(paths->bin, "pg_waldump", X_OK))
        return false;
    snprintf(why, PGSQL_INSTALLATION_WHY_BYTES,
             "%s/pg_waldump is missing: install it (RHEL: dnf install "
             "postgresql-contrib)",
             paths->bin);
    /*
     * Only the first start is refused. A database that the cluster already runs
     * must not stay down because pg_waldump is missing.
     */
    if (!pgsql_paths_has(paths, "hotwarm.origin"))
        return true;
    ocf_log(paths->ocf, LOG_WARNING, "%s", why);
    return false;
}

int pgsql_installation_check(const struct pgsql_paths *paths)
{
    char why[PGSQL_INSTALLATION_WHY_BYTES];

    if (!pgsql_installation_is_tested(paths))
        ocf_log(paths->ocf, LOG_WARNING,
                PGSQL_INSTALLATION_UNTESTED
                ", so an old primary gets a full "
                "copy, and only failover slots survive a failover: upgrade "
                "hotwarm");
    if (!pgsql_installation_is_unfit(paths, why))
        return OCF_SUCCESS;
    return OCF_FAIL(paths->ocf, OCF_ERR_INSTALLED, "%s", why);
}
