#include "agents/database/pgsql/report/check_node.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/start.h"

static const char files[] =
    "SELECT 'the server cannot use ' || paths AS fault, needs, paths FROM "
    "(SELECT 'rwx', current_setting('data_directory') || d FROM "
    "unnest('{/,/base,/global,/pg_wal,/pg_wal/archive_status,/pg_xact,"
    "/pg_replslot,/pg_twophase,/pg_logical}'::text[]) d "
    "UNION ALL SELECT 'rw', 'global/pg_control' "
    "UNION ALL SELECT 'rwx', pg_tablespace_location(oid) FROM pg_tablespace "
    "WHERE oid >= 16384 "
    "UNION ALL SELECT 'wx?', current_setting('log_directory') WHERE "
    "current_setting('logging_collector')::bool "
    "UNION ALL SELECT '', 'standby.signal' WHERE pg_is_in_recovery() "
    "UNION ALL SELECT 'x', bin || p FROM agent, "
    "unnest('{/postgres,/pg_controldata}'::text[]) p) f (needs, paths) "
    "WHERE paths <> ''";

static const char copies[] =
    "SELECT 'a copy to this node needs ' || bin || p AS fault, 'x' AS needs, "
    "bin || p AS paths FROM agent, unnest('{/psql,/pg_basebackup,/pg_rewind,"
    "/pg_waldump,/pg_receivewal,/pg_isready}'::text[]) p UNION ALL "
    "SELECT format('a copy from this node cannot read %s/%s', "
    "current_setting('data_directory'), f), 'r?', f FROM pg_ls_dir('.') f "
    "WHERE NOT f ^@ 'pgsql_tmp'";

static void check_start(const struct pgsql_paths *paths,
                        struct inspection *inspection)
{
    const char *recovery = pgsql_start_recovery_file(paths);
    struct as_user user;
    struct stat data;

    if (recovery != NULL)
        inspection_fail(inspection, PRECONDITION_PGSQL_FILES,
                        "the server does not start while %s/%s exists",
                        paths->data, recovery);
    if (as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0 &&
        stat(paths->data, &data) == 0 &&
        (data.st_uid != paths->dir.uid ||
         (data.st_mode & (S_IWGRP | S_IRWXO)) != 0))
        inspection_fail(inspection, PRECONDITION_PGSQL_FILES,
                        "the server starts only if %s belongs to %s, with the "
                        "mode 0700 or 0750",
                        paths->data, ocf_text(paths->ocf, PGSQL_PGDBA));
    as_user_end(&user);
}

static void check_certificate(struct pgsql_session *session,
                              struct inspection *inspection)
{
    if (inspection_is_due(inspection, PRECONDITION_CERTIFICATE) &&
        pgsql_check_query(
            session, session->conn,
            "SELECT CASE WHEN f ^@ '/' THEN f ELSE "
            "concat(current_setting('data_directory'), '/', f) END AS file "
            "FROM current_setting('ssl_cert_file') f WHERE "
            "current_setting('ssl') = 'on'"))
        inspection_certificate(inspection,
                               pgsql_conn_text(session->conn, "file"),
                               session->paths.dir.uid);
}

/* False for a host name. The kernel lists the listening sockets, with the state 0A, first. */
static bool lacks_listener(const char *address, unsigned port)
{
    const bool v6 = strchr(address, ':') != NULL;
    char wanted[64], line[256];
    bool found = false;
    uint32_t words[4];
    size_t len = 0;
    FILE *table;

    if (inet_pton(v6 ? AF_INET6 : AF_INET, address, words) != 1)
        return false;
    for (size_t i = 0; i < (v6 ? 4U : 1U); i++)
        len += (size_t)snprintf(wanted + len, sizeof wanted - len, "%08X",
                                words[i]);
    snprintf(wanted + len, sizeof wanted - len, ":%04X ", port);
    table = fopen(v6 ? "/proc/net/tcp6" : "/proc/net/tcp", "re");
    if (table == NULL)
        return false;
    while (!found && fgets(line, sizeof line, table) != NULL &&
           (strstr(line, " 0A ") != NULL || strstr(line, " st ") != NULL))
        found = strstr(line, wanted) != NULL;
    fclose(table);
    return !found;
}

/*
 * The server starts as long as it can bind one of its addresses, so it may run
 * without listening on the others.
 */
static void check_addresses(struct pgsql_session *session,
                            struct inspection *inspection)
{
    struct pgsql_conn *conn = session->conn;

    if (!inspection_is_due(inspection, PRECONDITION_PGSQL_ADDRESS) ||
        !pgsql_check_query(
            session, conn,
            "SELECT btrim(a) AS address, current_setting('port') AS port FROM "
            "current_setting('listen_addresses') l, string_to_table(l, ',') a "
            "WHERE l !~ '[*]|0[.]0[.]0[.]0'"))
        return;
    inspection_checked(inspection, PRECONDITION_PGSQL_ADDRESS);
    do {
        const char *address = pgsql_conn_text(conn, "address");

        if (lacks_listener(address, (unsigned)pgsql_conn_number(conn, "port")))
            inspection_fail(inspection, PRECONDITION_PGSQL_ADDRESS,
                            "the server does not listen on %s", address);
    } while (pgsql_conn_next(conn));
}

void pgsql_check_node(struct pgsql_session *session,
                      struct inspection *inspection)
{
    check_certificate(session, inspection);
    if (pgsql_check(session, inspection, PRECONDITION_PGSQL_FILES, files))
        check_start(&session->paths, inspection);
    pgsql_check(session, inspection, PRECONDITION_PGSQL_COPY, copies);
    check_addresses(session, inspection);
}
