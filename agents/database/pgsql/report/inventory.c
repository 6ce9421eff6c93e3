#include "agents/database/pgsql/report/inventory.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/pgsql/server/conn.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/paths.h"
#include "agents/database/report/inventory.h"

static bool read_replication(const struct database *database,
                             struct pgsql_conn *conn,
                             struct inventory *inventory)
{
    if (!pgsql_conn_query(
            conn,
            "SELECT CASE WHEN pg_is_in_recovery() THEN "
            "pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS "
            "lsn, (SELECT sender_host FROM pg_stat_wal_receiver) AS source, "
            "current_setting('wal_keep_size') AS keeps, (SELECT "
            "string_agg(slot_name, ', ') FROM pg_replication_slots "
            "WHERE slot_type = 'physical' AND NOT temporary) AS slots"))
        return false;
    inventory_set(inventory->position, pgsql_conn_text(conn, "lsn"));
    inventory_set(inventory->source,
                  database_node(database, pgsql_conn_text(conn, "source")));
    if (strcmp(inventory->role, "primary") == 0 &&
        strcmp(pgsql_conn_text(conn, "keeps"), "0") == 0)
        inventory_warn(inventory,
                       "With wal_keep_size = 0, its shutdown can remove WAL "
                       "that the standbys need: set it to 1GB first.");
    if (*pgsql_conn_text(conn, "slots") != '\0')
        inventory_warn(inventory,
                       "It has the physical replication slots %.200s. Drop "
                       "those of the standbys after the takeover, or they "
                       "will retain WAL.",
                       pgsql_conn_text(conn, "slots"));
    return true;
}

/* The settings that the agent overrides (docs/servers/postgresql.md), if somebody has given them another
 * value. Those without a value here depend on the node's role. */
static const char overridden[] =
    "SELECT name || coalesce('=' || wanted, '') AS line FROM pg_settings JOIN "
    "(VALUES ('listen_addresses', %s), ('port', %s), ('cluster_name', %s), "
    "('hot_standby', 'on'), ('wal_log_hints', 'on'), "
    "('full_page_writes', 'on'), ('track_activities', 'on'), "
    "('restart_after_crash', 'off'), ('recovery_min_apply_delay', '0'), "
    "('recovery_target_timeline', 'latest'), "
    "('wal_receiver_status_interval', '1'), "
    "('wal_retrieve_retry_interval', '500'), ('max_wal_senders', '20'), "
    "('allow_alter_system', 'on'), "
    "('fsync', 'on'), ('synchronous_commit', 'on'), "
    "('primary_conninfo', NULL), ('synchronous_standby_names', NULL), "
    "('restore_command', NULL), ('promote_trigger_file', NULL)) "
    "AS agent (name, wanted) USING (name) WHERE CASE "
    "WHEN name IN ('listen_addresses', 'port') THEN setting <> wanted "
    "WHEN name = 'max_wal_senders' THEN setting::int < 20 AND source <> "
    "'default' "
    /* The agent's session overrides this one, so the files are read. */
    "WHEN name = 'synchronous_commit' THEN %s AND (SELECT lower(f.setting) "
    "FROM pg_file_settings f WHERE f.name = 'synchronous_commit' "
    "ORDER BY seqno DESC LIMIT 1) NOT IN ('on', 'true', 'remote_apply') "
    "WHEN name = 'fsync' THEN %s AND setting <> wanted "
    "ELSE source <> 'default' AND setting <> coalesce(wanted, '') END "
    "ORDER BY name";

static bool read_overrides(const struct database *database,
                           struct pgsql_conn *conn, struct inventory *inventory)
{
    const struct ocf *ocf = database->ocf;
    const char *values[] = {ocf_text(ocf, PGSQL_PGHOST),
                            ocf_text(ocf, PGSQL_PGPORT), database->self};
    const char *sync = pgsql_param_is_sync(ocf) ? "true" : "false";
    char value[256], quoted[3][2 * sizeof value + 4];

    for (size_t i = 0; i < 3; i++) {
        snprintf(value, sizeof value, "%s", values[i]);
        pgsql_conn_quote(value, quoted[i]);
    }
    if (!pgsql_conn_query(conn, overridden, quoted[0], quoted[1], quoted[2],
                          sync, sync))
        return false;
    for (; *pgsql_conn_text(conn, "line") != '\0'; pgsql_conn_next(conn))
        inventory_add_override(inventory, pgsql_conn_text(conn, "line"));
    return true;
}

void pgsql_inventory_take(const struct database *database,
                          struct inventory *inventory)
{
    char why[PGSQL_CONN_WHY_BYTES], unfit[PGSQL_INSTALLATION_WHY_BYTES];
    char directory[PGSQL_PATHS_BYTES];
    struct pgsql_paths paths;
    struct pgsql_conn *conn;
    uint64_t system;
    bool refused;

    if (!pgsql_paths_find_data(database->ocf, &paths) ||
        access(paths.data, F_OK) != 0) {
        inventory_warn(inventory, "The data directory is missing, or there "
                                  "are several: set the parameter pgdata.");
        return;
    }
    inventory_set(inventory->role,
                  !pgsql_paths_has(&paths, "PG_VERSION")      ? "empty"
                  : pgsql_paths_has(&paths, "standby.signal") ? "standby"
                                                              : "primary");
    /* In every version, pg_control begins with the system identifier. */
    system = pgsql_paths_control(&paths).system;
    if (system != 0)
        snprintf(inventory->identity, sizeof inventory->identity, "%" PRIu64,
                 system);
    if (!pgsql_paths_find_programs(&paths))
        paths.bin[0] = '\0';
    if (pgsql_installation_is_unfit(&paths, unfit))
        inventory_set(inventory->refusal, unfit);
    /*
     * A server on data that are too old never counts as the resource's, so
     * `running` is not set for it yet. It would also refuse the agent's
     * connection.
     */
    if (pgsql_installation_has_old_data(&paths)) {
        inventory->running =
            pgsql_paths_process(&paths, "postmaster.pid", ".") != 0;
        return;
    }
    if (!inventory->running)
        return;
    /* The server may have another port than the resource. */
    conn = pgsql_conn_open(&paths, directory,
                           pgsql_paths_socket(&paths, directory), "postgres",
                           database->deadline_ms, &refused, why);
    if (conn == NULL || !read_replication(database, conn, inventory) ||
        !read_overrides(database, conn, inventory))
        inventory_warn(inventory, "The server cannot be queried: %s.",
                       conn != NULL ? pgsql_conn_error(conn) : why);
    pgsql_conn_close(conn);
}
