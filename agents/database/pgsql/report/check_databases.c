#include "agents/database/pgsql/report/check_databases.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/runtime/run_dir.h"

enum { VISITS = 20, SQL_BYTES = 2048 };
enum subject { LOGIN, LIBRARIES, COLLATIONS, UNLOGGED, SUBJECTS };

#define OPEN_DATABASES                                                         \
    "FROM pg_database WHERE datallowconn AND NOT datistemplate AND "           \
    "datconnlimit <> -2"

/*
 * Whether a login to the database would wait for a lock. The agent avoids such
 * a login, because its backend would outlast the monitor, and use up a WAL
 * sender. Each login holds a RowExclusiveLock until it is complete, so only
 * several of those count.
 */
#define IS_LOCKED                                                              \
    "oid IN (SELECT coalesce(objid, database) "                                \
    "FROM pg_lock_status() WHERE locktype = 'object' AND classid = "           \
    "'pg_database'::regclass AND mode <> 'AccessShareLock' OR locktype = "     \
    "'relation' AND relation < 16384 AND mode = 'AccessExclusiveLock' GROUP "  \
    "BY 1 HAVING count(*) > 4 OR bool_or(mode <> 'RowExclusiveLock'))"

#define USED_COLLATIONS                                                        \
    "FROM pg_collation WHERE oid IN (SELECT refobjid FROM pg_depend WHERE "    \
    "refclassid = 'pg_collation'::regclass)"

static const char libraries[] =
    "SELECT format('database %I needs the library %s', current_database(), "
    "library) AS fault, 'r' AS needs, " PGSQL_CHECK_LIBRARY_PATHS " AS paths "
    "FROM (SELECT DISTINCT probin AS library FROM pg_proc WHERE oid >= 12000 "
    "AND probin <> '' UNION SELECT btrim(name, ' \"') FROM "
    "pg_db_role_setting, unnest(setconfig) c, string_to_table(substring(c, "
    "'^session_preload_libraries=(.*)'), ',') name WHERE setdatabase IN (0, "
    "(SELECT oid FROM pg_database WHERE datname = current_database()))) l "
    "WHERE library <> '' UNION ALL "
    "SELECT format('database %I has version %s of the extension %I, but only "
    "%s is installed', current_database(), extversion, name, default_version), "
    "'', '' FROM pg_extension JOIN pg_available_extensions() ON name = extname "
    "WHERE oid >= 16384 AND CASE WHEN extversion || '.' || default_version ~ "
    "'^[0-9]+([.][0-9]+)*$' THEN string_to_array(extversion, '.')::numeric[] > "
    "string_to_array(default_version, '.')::numeric[] END";

static const char collations[] =
    "SELECT format('database %I was sorted by version %s of %s, but this node "
    "has %s', current_database(), recorded, what, actual) AS fault FROM "
    "(SELECT 'its collation', datcollversion, "
    "pg_database_collation_actual_version(oid) FROM pg_database WHERE datname "
    "= current_database() UNION ALL SELECT format('the collation %I', "
    "collname), collversion, pg_collation_actual_version(oid) " USED_COLLATIONS
    ") c (what, recorded, actual) WHERE recorded <> actual";

/*
 * Makes a query that compares two strings in each collation, because only a
 * comparison makes the server load the locale. The LIMIT keeps that query
 * within PGSQL_CONN_SQL_BYTES.
 */
static const char comparisons[] =
    "SELECT 'SELECT ' || string_agg(format('''a'' < ''b'' COLLATE %s', "
    "oid::regcollation), ', ') AS sql FROM (SELECT oid " USED_COLLATIONS
    " AND collprovider = 'c' LIMIT 40) c";

static const char unlogged[] =
    "SELECT format('a failover empties the unlogged tables of database %I: "
    "%s', current_database(), min(oid::regclass::text)) || coalesce(' and ' || "
    "nullif(count(*) - 1, 0) || ' more', '') AS fault FROM pg_class WHERE NOT "
    "pg_is_in_recovery() AND relpersistence = 'u' AND relkind = 'r' HAVING "
    "count(*) > 0";

static const struct {
    enum precondition row;
    const char *sql;
} subjects[SUBJECTS] = {
    [LOGIN] = {PRECONDITION_PGSQL_DATABASE, NULL},
    [LIBRARIES] = {PRECONDITION_PGSQL_LIBRARY, libraries},
    [COLLATIONS] = {PRECONDITION_PGSQL_COLLATION, collations},
    [UNLOGGED] = {PRECONDITION_PGSQL_UNLOGGED, unlogged}};

struct visit {
    uint64_t oid;
    bool in_turn, locked;
    char name[PGSQL_SESSION_NAME_MAX + 1];
};

struct tour {
    struct pgsql_session *session;
    struct inspection *inspection;
    uint64_t last;             /* of those that were visited in turn */
    uint64_t faulty[SUBJECTS]; /* one database with that defect, or 0 */
    uint64_t noted[SUBJECTS];  /* the same, of the previous tour */
    bool unanswered[SUBJECTS];
    struct visit visits[VISITS];
    size_t count;
};

static const char note_name[] = "inspected";

static bool plan(struct tour *tour)
{
    struct pgsql_conn *conn = tour->session->conn;
    char note[RUN_DIR_NOTE_BYTES], sql[SQL_BYTES];

    snprintf(sql, sizeof sql,
             "SELECT oid, datname, (oid <> ALL (noted[2:]) AND oid < max(oid) "
             "OVER ())::int AS in_turn, locked::int FROM (SELECT oid, datname, "
             "'{%s}'::oid[] AS noted, " IS_LOCKED " AS locked " OPEN_DATABASES
             ") d WHERE NOT locked OR oid = ANY (noted[2:]) ORDER BY 3, oid <= "
             "noted[1], oid LIMIT %d",
             run_dir_read_note(tour->session->ocf, note_name, note), VISITS);
    char *at = note + strcspn(note, ",");

    for (size_t i = 0; i < SUBJECTS && *at == ','; i++)
        tour->noted[i] = strtoull(at + 1, &at, 10);
    if (!pgsql_check_query(tour->session, conn, sql))
        return false;
    for (bool more = pgsql_conn_number(conn, "oid") != 0;
         more && tour->count < VISITS; more = pgsql_conn_next(conn)) {
        struct visit *visit = &tour->visits[tour->count++];

        visit->oid = pgsql_conn_number(conn, "oid");
        visit->in_turn = pgsql_conn_number(conn, "in_turn") == 1;
        visit->locked = pgsql_conn_number(conn, "locked") == 1;
        snprintf(visit->name, sizeof visit->name, "%s",
                 pgsql_conn_text(conn, "datname"));
    }
    return true;
}

static struct pgsql_conn *log_in(const struct pgsql_session *session,
                                 const char *database, bool *refused,
                                 char why[PGSQL_CONN_WHY_BYTES])
{
    char directory[PGSQL_PATHS_BYTES];
    const int port = pgsql_paths_socket(&session->paths, directory);

    return pgsql_conn_open(
        &session->paths, directory, port, database,
        budget_within_ms(session->database, BUDGET_WAIT, INSPECTION_WAIT_MS),
        refused, why);
}

/*
 * Whether the database itself is the cause of a refused login. The server's
 * message may be in any language, so the agent rules out other causes instead:
 * the database must still be open, and the server must admit the agent to
 * another one. WAL senders must be to spare too, because a shortage may have
 * ended since the refusal.
 */
static bool is_to_blame(const struct pgsql_session *session,
                        const struct visit *visit)
{
    char why[PGSQL_CONN_WHY_BYTES], quoted[2 * sizeof visit->name + 4];
    bool refused;
    struct pgsql_conn *other = log_in(session, "postgres", &refused, why);
    const bool is_open =
        other != NULL &&
        PGSQL_CONN_HOLDS(
            other,
            "SELECT (SELECT count(*) + 2 FROM pg_stat_get_wal_senders()) < "
            "current_setting('max_wal_senders')::int " OPEN_DATABASES
            " AND NOT " IS_LOCKED " AND oid = %" PRIu64 " AND datname = %s",
            visit->oid, pgsql_conn_quote(visit->name, quoted));

    pgsql_conn_close(other);
    return is_open;
}

/*
 * A refused login makes the cluster move the primary. So it counts only if a
 * second login is refused too.
 */
static struct pgsql_conn *enter(const struct pgsql_session *session,
                                const struct visit *visit, bool *refused,
                                char why[PGSQL_CONN_WHY_BYTES])
{
    struct pgsql_conn *conn = log_in(session, visit->name, refused, why);

    *refused = conn == NULL && *refused && is_to_blame(session, visit);
    return *refused ? log_in(session, visit->name, refused, why) : conn;
}

static void report_refusal(struct tour *tour, const struct visit *visit,
                           const char *why)
{
    struct pgsql_conn *conn = tour->session->conn;
    char sql[SQL_BYTES];

    snprintf(sql, sizeof sql,
             "SELECT concat_ws(' and ', datcollate, nullif(datctype, "
             "datcollate)) AS locale FROM pg_database WHERE oid = %" PRIu64,
             visit->oid);
    pgsql_check_query(tour->session, conn, sql);
    inspection_fail(tour->inspection, subjects[LOGIN].row,
                    "nobody can log in to database %s (%s): %s", visit->name,
                    pgsql_conn_text(conn, "locale"), why);
    tour->faulty[LOGIN] = visit->oid;
}

static void load_locales(struct tour *tour, const struct visit *visit,
                         struct pgsql_conn *conn)
{
    if (!pgsql_check_query(tour->session, conn, comparisons) ||
        *pgsql_conn_text(conn, "sql") == '\0' ||
        pgsql_check_query(tour->session, conn, pgsql_conn_text(conn, "sql")) ||
        strstr(pgsql_conn_error(conn), "could not create locale") == NULL)
        return;
    inspection_fail(tour->inspection, subjects[COLLATIONS].row,
                    "a collation of database %s is unusable: %s", visit->name,
                    pgsql_conn_error(conn));
    tour->faulty[COLLATIONS] = visit->oid;
}

static void examine(struct tour *tour, const struct visit *visit,
                    struct pgsql_conn *conn)
{
    const uint64_t until_ms = ocf_now_ms() + INSPECTION_WAIT_MS;

    load_locales(tour, visit, conn);
    for (size_t i = LIBRARIES; i < SUBJECTS; i++) {
        if (ocf_now_ms() >= until_ms ||
            !pgsql_check_query(tour->session, conn, subjects[i].sql))
            tour->unanswered[i] = true;
        else if (pgsql_check_report(tour->session, conn, tour->inspection,
                                    subjects[i].row))
            tour->faulty[i] = visit->oid;
    }
}

static void pay_visit(struct tour *tour, const struct visit *visit)
{
    char why[PGSQL_CONN_WHY_BYTES];
    struct pgsql_conn *conn;
    bool refused;

    if (visit->locked) {
        for (size_t i = 0; i < SUBJECTS; i++)
            tour->unanswered[i] |= tour->noted[i] == visit->oid;
        return;
    }
    if (strcmp(visit->name, "postgres") == 0) {
        examine(tour, visit, tour->session->conn);
        return;
    }
    conn = enter(tour->session, visit, &refused, why);
    if (conn != NULL)
        examine(tour, visit, conn);
    else if (refused)
        report_refusal(tour, visit, why);
    else
        memset(tour->unanswered, true, sizeof tour->unanswered);
    pgsql_conn_close(conn);
}

void pgsql_check_databases(struct pgsql_session *session,
                           struct inspection *inspection)
{
    const uint64_t until_ms = ocf_now_ms() + INSPECTION_WAIT_MS;
    struct tour tour = {.session = session, .inspection = inspection};
    bool due = false;

    for (size_t i = 0; i < SUBJECTS; i++)
        due = inspection_is_due(inspection, subjects[i].row) || due;
    if (!due || !plan(&tour))
        return;
    for (size_t i = 0;
         i < tour.count && (tour.last == 0 || ocf_now_ms() < until_ms); i++) {
        pay_visit(&tour, &tour.visits[i]);
        if (tour.visits[i].in_turn)
            tour.last = tour.visits[i].oid;
    }
    for (size_t i = 0; i < SUBJECTS; i++) {
        if (!tour.unanswered[i])
            inspection_checked(inspection, subjects[i].row);
        else if (tour.faulty[i] == 0)
            tour.faulty[i] = tour.noted[i];
    }
    run_dir_note(session->ocf, note_name,
                 "%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64,
                 tour.last, tour.faulty[LOGIN], tour.faulty[LIBRARIES],
                 tour.faulty[COLLATIONS], tour.faulty[UNLOGGED]);
}

/* The query's result stays readable, because is_to_blame has its own connection. */
bool pgsql_check_databases_admit(const struct pgsql_session *session,
                                 uint64_t until_ms, struct buf *refusal)
{
    struct pgsql_conn *list = session->conn;
    char why[PGSQL_CONN_WHY_BYTES];
    struct buf example = {0};
    size_t count = 0;
    bool whole = pgsql_conn_query(list, "SELECT oid, datname " OPEN_DATABASES
                                        " AND NOT " IS_LOCKED " ORDER BY oid");
    bool more = whole && pgsql_conn_number(list, "oid") != 0;

    for (; more && ocf_now_ms() < until_ms; more = pgsql_conn_next(list)) {
        struct visit visit = {.oid = pgsql_conn_number(list, "oid")};

        snprintf(visit.name, sizeof visit.name, "%s",
                 pgsql_conn_text(list, "datname"));
        bool refused;
        struct pgsql_conn *conn = enter(session, &visit, &refused, why);

        if (conn == NULL && refused && count++ == 0)
            buf_printf(&example, "%s: %s", visit.name, why);
        pgsql_conn_close(conn);
    }
    if (count > 0)
        buf_printf(refusal, "%zu in all, such as %s", count,
                   buf_text(&example));
    buf_free(&example);
    return whole && !more;
}
