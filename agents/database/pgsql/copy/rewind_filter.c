/* hotwarm-rewind-filter.so: keeps pg_rewind from fetching files that the job would discard.
 *
 * pg_rewind copies the source's whole pg_wal and its kept data, which may be larger than the database, and has
 * no option to leave them out. So hotwarm-postgresql-rewind preloads this, which adds a condition to the query
 * for the source's files. Without it, or with another query, the rewind has the same result, and takes longer.
 */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char LISTING[] =
    "WITH RECURSIVE files (path, filename, size, isdir) AS (";
static const char DISCARDED[] =
    "^(pg_wal/(archive_status/)?[0-9A-F]{24}|pgsql_tmp_hotwarm)";

/* NOLINTNEXTLINE(readability-identifier-naming): libpq's name */
void *PQexec(void *conn, const char *query);

void *PQexec(void *conn, const char *query)
{
    void *const symbol = dlsym(RTLD_NEXT, "PQexec");
    void *(*execute)(void *, const char *), *result;
    char *filtered;

    memcpy((void *)&execute, (const void *)&symbol, sizeof execute);
    if (strncmp(query, LISTING, strlen(LISTING)) != 0 ||
        asprintf(&filtered,
                 "SELECT * FROM (%s) listed (name) WHERE name !~ '%s'", query,
                 DISCARDED) < 0)
        return execute(conn, query);
    result = execute(conn, filtered);
    free(filtered);
    return result;
}
