/* check: a precondition (report/inspection.h) that is written as a query.
 *
 * WHAT
 *   Each row of the result is a defect or a trait, with these columns:
 *
 *      trait   the text of a trait, or
 *      fault   that of a defect. It is none if the server's user has the access
 *      needs   "r", "w" and "x" as in chmod, and "?" if the file may be absent, to one of the
 *      paths   which are separated by line ends, and relative to the data directory
 *
 *   A query may use the table agent (bin, repuser, sync).
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_H

#include "agents/database/pgsql/session.h"
#include "agents/database/report/inspection.h"

/* SQL for the `paths` at which the server looks for the library in the column `library`. Loading it
 * would run its code, which may write or crash. */
#define PGSQL_CHECK_LIBRARY_PATHS                                              \
    "(SELECT string_agg(replace(p, '$libdir', (SELECT setting FROM "           \
    "pg_config() WHERE name = 'PKGLIBDIR')) || suffix, chr(10)) FROM (SELECT " \
    "library UNION ALL SELECT d || '/' || replace(library, '$libdir/', '') "   \
    "FROM string_to_table(current_setting('dynamic_library_path'), ':') d) "   \
    "places (p), unnest(ARRAY['', '.so']) suffix)"

/*
 * Once a minute, looks for new WAL, a reload or a new package, and only then
 * makes the rarely checked rows due. So an idle server is spared these costly
 * checks.
 */
void pgsql_check_watch(struct pgsql_session *session,
                       struct inspection *inspection);

/* Runs a SELECT within the time of an inspection. It changes the connection's deadline. */
bool pgsql_check_query(const struct pgsql_session *session,
                       struct pgsql_conn *conn, const char *sql);

/* Reports the rows of that query. Returns whether one is a defect. */
bool pgsql_check_report(const struct pgsql_session *session,
                        struct pgsql_conn *conn, struct inspection *inspection,
                        enum precondition row);

/* Does both on the session's connection, if the row is due. True: the row has a new result. */
bool pgsql_check(struct pgsql_session *session, struct inspection *inspection,
                 enum precondition row, const char *sql);

#endif
