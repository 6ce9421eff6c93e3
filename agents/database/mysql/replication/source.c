#include "agents/database/mysql/replication/source.h"

#include <assert.h>
#include <poll.h>
#include <pwd.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/hosts.h"
#include "agents/database/mysql/server/param.h"
#include "agents/vip/connections.h"
#include "lib/overdue.h"

bool mysql_source_query(struct mysql_conn *conn)
{
    return mysql_conn_exec(conn, "SHOW %s STATUS",
                           mysql_dialect_of(conn)->standby);
}

const char *mysql_source_host(const struct mysql_conn *conn)
{
    return mysql_conn_text(conn, mysql_dialect_of(conn)->host);
}

const char *mysql_source_text(const struct mysql_conn *conn, const char *before,
                              const char *after)
{
    char column[64];

    snprintf(column, sizeof column, "%s%s%s", before,
             mysql_conn_is_mariadb(conn) ? "Master" : "Source", after);
    return mysql_conn_text(conn, column);
}

static uint16_t port_of(const struct mysql_conn *conn)
{
    return (uint16_t)strtoul(mysql_source_text(conn, "", "_Port"), NULL, 10);
}

bool mysql_source_has_old_port(const struct ocf *ocf,
                               const struct mysql_conn *conn)
{
    return strcmp(mysql_source_host(conn), LINK_TO_SERVER) == 0 &&
           port_of(conn) != ocf_number(ocf, DATABASE_SITE_PORT);
}

static const char *running(const struct mysql_conn *conn, const char *thread)
{
    char column[sizeof "REPLICA_SQL_Running"];

    assert(strcmp(thread, "IO") == 0 || strcmp(thread, "SQL") == 0);
    snprintf(column, sizeof column, "%s_%s_Running",
             mysql_dialect_of(conn)->standby, thread);
    return mysql_conn_text(conn, column);
}

bool mysql_source_runs(const struct mysql_conn *conn, const char *thread)
{
    return strcmp(running(conn, thread), "Yes") == 0;
}

bool mysql_source_is_stopped(const struct mysql_conn *conn, const char *thread)
{
    return strcmp(running(conn, thread), "No") == 0;
}

const char *mysql_source_filter(const struct mysql_conn *conn)
{
    static const char *const filters[] = {
        "replicate_do_db",         "replicate_ignore_db",
        "replicate_do_table",      "replicate_ignore_table",
        "replicate_wild_do_table", "replicate_wild_ignore_table",
        "replicate_rewrite_db"};

    for (size_t i = 0; i < sizeof filters / sizeof filters[0]; i++) {
        if (*mysql_conn_text(conn, filters[i]) != '\0')
            return filters[i];
    }
    return NULL;
}

enum {
    FAST_MS = 15,     /* until an attempt to connect is aborted */
    FENCED_MS = 1500, /* the same without failover=fast */
    RESET_MS = 250,   /* from then until connections are reset too */
    PAUSE_MS = 3
};

struct stopping {
    uid_t uid;
    char hosts[MYSQL_HOSTS_BYTES];
    uint16_t port;
    atomic_bool stopped;
};

/* False if the kernel cannot. */
static bool abort_each(const struct stopping *stopping, bool all)
{
    char hosts[MYSQL_HOSTS_BYTES], *rest = hosts;
    struct ip host;

    memcpy(hosts, stopping->hosts, sizeof hosts);
    while (rest != NULL) {
        if (ip_parse(strsep(&rest, ","), &host) &&
            connections_abort(stopping->uid, &host, stopping->port, all) != 0)
            return false;
    }
    return true;
}

static void abort_connections(void *context)
{
    const struct stopping *stopping = context;
    const uint64_t reset_ms = ocf_now_ms() + RESET_MS;

    while (!stopping->stopped && abort_each(stopping, ocf_now_ms() >= reset_ms))
        poll(NULL, 0, PAUSE_MS);
}

bool mysql_source_stop(const struct ocf *ocf, struct mysql_conn *conn,
                       const char *threads)
{
    const bool fast = strcmp(ocf_text(ocf, DATABASE_FAILOVER), "fast") == 0;
    const struct passwd *user = getpwnam(ocf_text(ocf, MYSQL_USER));
    const bool hurries = user != NULL && mysql_source_query(conn) &&
                         port_of(conn) != 0 &&
                         !mysql_source_is_stopped(conn, "IO");
    struct stopping stopping = {.port = 0};
    struct overdue overdue;
    bool done;

    if (hurries) {
        stopping.uid = user->pw_uid;
        stopping.port = port_of(conn);
        mysql_hosts_list(ocf, mysql_source_host(conn), stopping.hosts);
        overdue_begin(&overdue, ocf_now_ms() + (fast ? FAST_MS : FENCED_MS),
                      abort_connections, &stopping);
    }
    done = mysql_conn_exec(conn, "STOP %s %s", mysql_dialect_of(conn)->standby,
                           threads);
    stopping.stopped = true;
    if (hurries)
        overdue_end(&overdue);
    return done;
}
