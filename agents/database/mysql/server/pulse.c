#include "agents/database/mysql/server/pulse.h"

#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/mysql/start.h"
#include "agents/vip/connections.h"
#include "lib/overdue.h"

enum { LOGS = 3, PATIENCE_MS = 300, PORTS_BYTES = 1024 };

static const char REPLICAS_FILE[] = "replicas";

void mysql_pulse_note_replicas(const struct ocf *ocf, struct mysql_conn *conn)
{
    char noted[PORTS_BYTES];

    mysql_paths_read(ocf, MYSQL_IN_RUN, REPLICAS_FILE, noted, sizeof noted);
    if (mysql_conn_exec(
            conn,
            "SELECT GROUP_CONCAT(SUBSTRING_INDEX(host, ':', -1) ORDER BY id "
            "SEPARATOR ' ') AS ports FROM information_schema.processlist "
            "WHERE command LIKE 'Binlog Dump%%'") &&
        strcmp(noted, mysql_conn_text(conn, "ports")) != 0)
        mysql_paths_write(ocf, MYSQL_IN_RUN, REPLICAS_FILE,
                          mysql_conn_text(conn, "ports"));
}

struct replicas {
    uid_t uid;
    uint16_t own_port;
    char ports[PORTS_BYTES];
    unsigned ended;
};

static struct peer next_replica(char **ports, uint16_t own_port)
{
    return (struct peer){.port =
                             (uint16_t)strtoul(strsep(ports, " "), NULL, 10),
                         .own_port = own_port};
}

/* When a semi-synchronous standby connects again, MariaDB ends its old connection. For that it waits,
 * and accepts no client, until anything arrives from a standby. After a cut, that can take minutes. */
static void end_silent(void *context)
{
    struct replicas *replicas = context;

    for (char *rest = replicas->ports; rest != NULL;) {
        const struct peer peer = next_replica(&rest, replicas->own_port);
        unsigned ended = 0;

        if (peer.port != 0)
            connections_end_silent(replicas->uid, &peer, &ended);
        replicas->ended += ended;
    }
}

/*
 * A silent connection of a replica can cause the hang that end_silent ends. So
 * the pulse greets at once while there is one, and not only when a login is
 * due.
 */
bool mysql_pulse_needs_greeting(const struct ocf *ocf)
{
    char ports[PORTS_BYTES];
    bool silent = false;

    mysql_paths_read(ocf, MYSQL_IN_RUN, REPLICAS_FILE, ports, sizeof ports);
    for (char *rest = ports; !silent && rest != NULL;) {
        const struct peer peer = next_replica(
            &rest, (uint16_t)ocf_number(ocf, MYSQL_REPLICATION_PORT));

        silent =
            peer.port != 0 && connections_is_silent(mysql_user_id(ocf), &peer);
    }
    return silent;
}

/*
 * The greeting is a full login. The server would log a connection that ends
 * before that, and count it as an error.
 */
bool mysql_pulse_greet(const struct ocf *ocf, uint64_t until_ms)
{
    struct replicas replicas = {
        .own_port = (uint16_t)ocf_number(ocf, MYSQL_REPLICATION_PORT)};
    struct overdue overdue;
    bool answered;

    if (mysql_start_is_pending(ocf))
        return true;
    mysql_paths_read(ocf, MYSQL_IN_RUN, REPLICAS_FILE, replicas.ports,
                     sizeof replicas.ports);
    if (replicas.ports[0] == '\0')
        return mysql_login_try(ocf, until_ms);
    replicas.uid = mysql_user_id(ocf);
    overdue_begin(&overdue, ocf_now_ms() + PATIENCE_MS, end_silent, &replicas);
    answered = mysql_login_try(ocf, until_ms);
    overdue_end(&overdue);
    if (replicas.ended > 0)
        ocf_log(ocf, LOG_NOTICE,
                "the server was slow to answer, so %u silent connections of "
                "replicas were reset",
                replicas.ended);
    return answered;
}

int mysql_pulse_note_logs(const struct ocf *ocf, struct mysql_conn *conn,
                          bool started)
{
    if (!started && mysql_paths_has(ocf, MYSQL_IN_RUN, MYSQL_PULSE_LOGS))
        return 0;
    if (!mysql_conn_exec(
            conn,
            "SELECT CONCAT_WS('\n', @@log_bin_basename, @@relay_log_basename, "
            "CONCAT(@@innodb_log_group_home_dir, '/redo')) AS files"))
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    return mysql_paths_write(ocf, MYSQL_IN_RUN, MYSQL_PULSE_LOGS,
                             mysql_conn_text(conn, "files"));
}

uid_t mysql_pulse_list_disks(const struct ocf *ocf, struct argv *directories)
{
    char text[LOGS * MYSQL_PATH_BYTES], *rest = text, *file;

    argv_add(directories, "%s", mysql_paths_datadir(ocf));
    mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_PULSE_LOGS, text, sizeof text);
    while ((file = strsep(&rest, "\n")) != NULL) {
        if (*file == '/')
            argv_add(directories, "%s", dirname(file));
        else
            argv_add(directories, "%s/%s", mysql_paths_datadir(ocf),
                     dirname(file));
    }
    return mysql_user_id(ocf);
}
