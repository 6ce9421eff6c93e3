#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/pulse/disk_probe.h"
#include "lib/places.h"
#include "tools/doctor/doctor.h"
#include "tools/facts/fencing.h"
#include "tools/facts/run.h"
#include "tools/facts/systemd.h"

#define UNITS "/etc/systemd/system/"
#define LINKS "{pg_wal,pg_tblspc/*}"

/* What the distribution's own server uses. */
static const struct server {
    const char *agent, *port_parameter, *port;
    const char *data_parameter, *data_pattern;
} servers[] = {
    {"pgsql", "pgport", "5432", "pgdata",
     "/var/lib/postgresql{,/*/main,/*/main/" LINKS "}"},
    {"mysql", "replication_port", "3306", "datadir", "/var/lib/mysql"},
    {"redis", "port", "6379", "", "/var/lib/{redis,valkey}"},
};

static bool has_load_state(const char *name, const char *state)
{
    json_t *unit = systemd_show(name, "LoadState");
    bool has = tree_is(unit, "LoadState", state);

    json_decref(unit);
    return has;
}

/* ---- the cluster ---- */

/*
 * Lets Corosync test its configuration. The added section turns logging off,
 * because the test would otherwise write "exiting normally" to Corosync's log.
 */
static void check_corosync_files(json_t *result, const char *node)
{
    static const char TEST[] =
        "printf '\\nlogging {\\nto_logfile: no\\nto_syslog: no\\n}\\n' | "
        "cat /etc/corosync/corosync.conf - | corosync -t -c /dev/stdin";
    enum { BAD_CONFIGURATION = 8 };

    /* Only root can read the key. */
    if (geteuid() == 0 && run_tool((const char *[]){"sh", "-c", TEST, NULL},
                                   RUN_ASK_MS, NULL) == BAD_CONFIGURATION)
        findings_add(result, DOCTOR_BOOT_COROSYNC, node);
}

static void check_sbd(json_t *result, const json_t *cluster)
{
    if (systemd_is_enabled("sbd")) {
        json_t *unit = systemd_show("sbd", DOCTOR_SBD_PROPERTIES);

        doctor_watchdog_start(result, cluster, unit);
        json_decref(unit);
    } else if (fencing_by_watchdog(cluster)) {
        findings_add(result, DOCTOR_BOOT_SBD, tree_get_text(cluster, "local"));
    }
}

bool doctor_boot_cluster(json_t *result, const json_t *cluster)
{
    const char *node = tree_get_text(cluster, "local");

    if (has_load_state("pacemaker", "masked"))
        findings_add(result, DOCTOR_BOOT_MASKED, node, "pacemaker");
    else if (!has_load_state("pacemaker", "loaded"))
        return false;
    else if (!systemd_is_enabled("pacemaker"))
        findings_add(result, DOCTOR_BOOT_CLUSTER, node);
    /*
     * Only a masked Corosync is a fault: Pacemaker's unit starts Corosync's
     * even if that is disabled.
     */
    if (has_load_state("corosync", "masked"))
        findings_add(result, DOCTOR_BOOT_MASKED, node, "corosync");
    check_corosync_files(result, node);
    if (tree_has(json_object_get(cluster, "corosync"), "quorum.device.model") &&
        !systemd_is_enabled("corosync-qdevice"))
        findings_add(result, DOCTOR_BOOT_DEVICE, node);
    check_sbd(result, cluster);
    return true;
}

/* ---- a server's unit ---- */

/* Returns whether the database has any. */
static bool check_stand_ins(json_t *result, const char *database)
{
    char pattern[PATH_MAX];
    glob_t found;

    snprintf(pattern, sizeof pattern, UNITS "*.d" SYSTEMD_STAND_IN "%s.conf",
             database);
    if (glob(pattern, 0, NULL, &found) != 0)
        return false;
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *name = found.gl_pathv[i] + strlen(UNITS);
        char unit[NAME_MAX];
        snprintf(unit, sizeof unit, "%.*s",
                 (int)(strcspn(name, "/") - strlen(".d")), name);
        if (systemd_is_enabled(unit))
            findings_add(result, DOCTOR_BOOT_STAND_IN, database, unit);
    }
    globfree(&found);
    return true;
}

static void check_unit(json_t *result, const struct group *database,
                       const struct server *server)
{
    const char *port =
        cluster_parameter(database->resource, server->port_parameter);
    bool claimed = check_stand_ins(result, database->name);

    /* With another port, the distribution's unit may rightly run another server. */
    if (port[0] != '\0' && strcmp(port, server->port) != 0)
        return;
    struct systemd_server service = systemd_find_server(server->agent, false);
    struct systemd_server socket = systemd_find_server(server->agent, true);

    if (service.enabled && !claimed)
        findings_add(result, DOCTOR_BOOT_SERVER, database->name, service.unit);
    if (socket.enabled)
        findings_add(result, DOCTOR_BOOT_SERVER, database->name, socket.unit);
}

/* ---- its directories ---- */

static void check_matches(json_t *result, const char *database,
                          const char *pattern)
{
    glob_t found;

    if (glob(pattern, GLOB_BRACE, NULL, &found) != 0)
        return;
    for (size_t i = 0; i < found.gl_pathc; i++)
        doctor_mounts(result, database, found.gl_pathv[i]);
    globfree(&found);
}

/* With the links of PostgreSQL's data directory, if it is one. */
static void check_directory(json_t *result, const char *database,
                            const char *directory)
{
    char pattern[PATH_MAX];

    doctor_mounts(result, database, directory);
    snprintf(pattern, sizeof pattern, "%s/" LINKS, directory);
    check_matches(result, database, pattern);
}

/* Those that the pulse has listed. False: the server has not run since the boot. */
static bool check_used_directories(json_t *result, const char *database,
                                   const char *run_dir)
{
    char dir[PLACES_DIR_BYTES], path[PATH_MAX], *directory = NULL;
    size_t size = 0;

    places_resource_dir(run_dir, database, dir);
    snprintf(path, sizeof path, "%s/" DISK_PROBE_LIST, dir);
    FILE *list = fopen(path, "re");
    if (list == NULL)
        return false;
    while (getdelim(&directory, &size, '\0', list) > 0)
        check_directory(result, database, directory);
    free(directory);
    fclose(list);
    return true;
}

void doctor_boot_resource(json_t *result, const struct group *group,
                          const char *run_dir)
{
    const json_t *local = tree_find(group->tree, "members", "node",
                                    tree_get_text(group->cluster, "local"));

    /* A stalled disk would block this process, too. */
    if (rules_match(local, MEMBER_BANNED) ||
        rules_match(local, MEMBER_DISK_STUCK) ||
        rules_match(local, MEMBER_DISK_STALLS))
        return;
    if (group->replicated)
        doctor_mounts(result, group->name, group->state_dir);
    bool listed = check_used_directories(result, group->name, run_dir);
    for (size_t i = 0; i < sizeof servers / sizeof servers[0]; i++) {
        if (!tree_is(group->resource, "agent", servers[i].agent))
            continue;
        const char *given =
            cluster_parameter(group->resource, servers[i].data_parameter);
        check_unit(result, group, &servers[i]);
        if (!listed && given[0] != '\0')
            check_directory(result, group->name, given);
        else if (!listed)
            check_matches(result, group->name, servers[i].data_pattern);
    }
}
