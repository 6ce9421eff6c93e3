#include "agents/database/pgsql/server/libpq.h"

#include <assert.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <libpq-fe.h>

#include "agents/common/as_user.h"
#include "agents/common/library.h"
#include "agents/database/runtime/budget.h"
#include "lib/mem.h"

#define FUNCTIONS(F)                                                           \
    F(PQconnectStartParams)                                                    \
    F(PQconnectPoll)                                                           \
    F(PQstatus)                                                                \
    F(PQsocket)                                                                \
    F(PQerrorMessage)                                                          \
    F(PQsetNoticeProcessor)                                                    \
    F(PQsendQuery)                                                             \
    F(PQflush)                                                                 \
    F(PQconsumeInput)                                                          \
    F(PQisBusy)                                                                \
    F(PQgetResult)                                                             \
    F(PQgetCopyData)                                                           \
    F(PQfreemem)                                                               \
    F(PQresultStatus)                                                          \
    F(PQresultErrorMessage)                                                    \
    F(PQresultErrorField)                                                      \
    F(PQclear)                                                                 \
    F(PQgetvalue)                                                              \
    F(PQencryptPasswordConn)                                                   \
    F(PQfinish)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

static const char UNDEFINED_FILE[] = "58P01";

struct pgsql_libpq {
    PGconn *pq;
    PGresult *result;
    uint64_t deadline_ms;
    bool rejected; /* with ERROR; a server that is stopping sends FATAL */
    bool lacks_file;
    char error[PGSQL_CONN_WHY_BYTES];
};

/* Pacemaker's environment must not affect a connection. Without HOME, libpq searches the
 * home directory of the server's user for certificates, as the WAL receiver does. */
static void clear_environment(void)
{
    char name[64];

    unsetenv("HOME");
    for (size_t i = 0; environ[i] != NULL; i++) {
        size_t len = strcspn(environ[i], "=");

        if (strncmp(environ[i], "PG", 2) != 0 || len >= sizeof name)
            continue;
        memcpy(name, environ[i], len);
        name[len] = '\0';
        if (unsetenv(name) == 0)
            i = (size_t)-1; /* unsetenv has moved the entries: start again */
    }
}

static bool load(char why[PGSQL_CONN_WHY_BYTES])
{
    if (library.handle != NULL)
        return true;
    library.handle = library_open("libpq.so.5", "Debian: libpq5, RHEL: libpq",
                                  functions, why, PGSQL_CONN_WHY_BYTES);
    clear_environment();
    return library.handle != NULL;
}

static void ignore_notice(void *context, const char *message)
{
    (void)context;
    (void)message;
}

/* Keeps the first line of the first error, which is the cause of any later ones. */
static bool set_error(struct pgsql_libpq *conn, const char *text)
{
    if (conn->error[0] == '\0')
        snprintf(conn->error, sizeof conn->error, "%.*s",
                 (int)strcspn(text, "\n"), text);
    return false;
}

static bool await(struct pgsql_libpq *conn, short events)
{
    return budget_poll(library.PQsocket(conn->pq), events, conn->deadline_ms) >
               0 ||
           set_error(conn, "no answer in time");
}

static bool connect_to(struct pgsql_libpq *conn, const char *conninfo,
                       const char *replication)
{
    const char *const names[] = {"dbname", "replication", NULL};
    const char *const values[] = {conninfo, replication, NULL};
    PostgresPollingStatusType next = PGRES_POLLING_WRITING;

    conn->pq = library.PQconnectStartParams(names, values, 1);
    if (conn->pq == NULL)
        abort();
    library.PQsetNoticeProcessor(conn->pq, ignore_notice, NULL);
    while (next != PGRES_POLLING_OK) {
        if (library.PQstatus(conn->pq) == CONNECTION_BAD ||
            next == PGRES_POLLING_FAILED)
            return set_error(conn, library.PQerrorMessage(conn->pq));
        if (!await(conn, next == PGRES_POLLING_WRITING ? POLLOUT : POLLIN))
            return false;
        next = library.PQconnectPoll(conn->pq);
    }
    return true;
}

/* The password file and any certificates belong to the server's user. */
struct pgsql_libpq *pgsql_libpq_open(const char *conninfo,
                                     const char *replication, uid_t uid,
                                     uint64_t deadline_ms,
                                     char why[PGSQL_CONN_WHY_BYTES])
{
    struct pgsql_libpq *conn;
    struct as_user user;
    bool good;

    if (!load(why))
        return NULL;
    conn = mem_calloc(1, sizeof *conn);
    conn->deadline_ms = deadline_ms;
    good = as_user_begin(&user, uid, AS_USER_GROUP) == 0
               ? connect_to(conn, conninfo, replication)
               : set_error(conn, "cannot act as the server's user");
    as_user_end(&user);
    if (good)
        return conn;
    snprintf(why, PGSQL_CONN_WHY_BYTES, "%s", conn->error);
    pgsql_libpq_close(conn);
    return NULL;
}

void pgsql_libpq_close(struct pgsql_libpq *conn)
{
    if (conn == NULL)
        return;
    library.PQclear(conn->result);
    library.PQfinish(conn->pq);
    free(conn);
}

void pgsql_libpq_set_deadline(struct pgsql_libpq *conn, uint64_t deadline_ms)
{
    conn->deadline_ms = deadline_ms;
}

/* NULL after the last result, and at the deadline. */
static PGresult *next_result(struct pgsql_libpq *conn)
{
    while (library.PQflush(conn->pq) > 0) {
        if (!await(conn, POLLOUT))
            return NULL;
    }
    while (library.PQisBusy(conn->pq) &&
           library.PQstatus(conn->pq) != CONNECTION_BAD) {
        if (!await(conn, POLLIN))
            return NULL;
        if (library.PQconsumeInput(conn->pq) == 0)
            break;
    }
    return library.PQgetResult(conn->pq);
}

/* Keeps the last result that has rows. Returns at the start of a COPY. */
static bool read_results(struct pgsql_libpq *conn)
{
    PGresult *result;

    while ((result = next_result(conn)) != NULL) {
        ExecStatusType status = library.PQresultStatus(result);
        const char *severity =
            library.PQresultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
        const char *code = library.PQresultErrorField(result, PG_DIAG_SQLSTATE);

        if (status == PGRES_TUPLES_OK) {
            library.PQclear(conn->result);
            conn->result = result;
            continue;
        }
        set_error(conn, library.PQresultErrorMessage(result));
        if (severity != NULL && strcmp(severity, "ERROR") == 0)
            conn->rejected = true;
        if (code != NULL && strcmp(code, UNDEFINED_FILE) == 0)
            conn->lacks_file = true;
        library.PQclear(result);
        if (status == PGRES_COPY_BOTH || status == PGRES_COPY_OUT ||
            status == PGRES_COPY_IN)
            break;
    }
    return conn->error[0] == '\0';
}

static bool run(struct pgsql_libpq *conn, const char *command)
{
    assert(conn->error[0] == '\0');
    return library.PQsendQuery(conn->pq, command) == 1
               ? read_results(conn)
               : set_error(conn, library.PQerrorMessage(conn->pq));
}

const char *pgsql_libpq_value(struct pgsql_libpq *conn, const char *command)
{
    return run(conn, command) ? library.PQgetvalue(conn->result, 0, 0) : NULL;
}

const char *pgsql_libpq_history(struct pgsql_libpq *conn, unsigned timeline)
{
    char command[32];

    snprintf(command, sizeof command, "TIMELINE_HISTORY %u", timeline);
    return run(conn, command) ? library.PQgetvalue(conn->result, 0, 1) : NULL;
}

bool pgsql_libpq_identify(struct pgsql_libpq *conn, unsigned *timeline,
                          uint64_t *lsn)
{
    uint32_t high, low;

    if (!run(conn, "IDENTIFY_SYSTEM") ||
        sscanf(library.PQgetvalue(conn->result, 0, 1), "%u", timeline) != 1 ||
        sscanf(library.PQgetvalue(conn->result, 0, 2), "%" SCNx32 "/%" SCNx32,
               &high, &low) != 2)
        return false;
    *lsn = (uint64_t)high << 32 | low;
    return true;
}

bool pgsql_libpq_lacks_file(const struct pgsql_libpq *conn)
{
    return conn->lacks_file;
}

/* A WAL sender sends a message at once, even if it has no new WAL. If the requested segment
 * is gone, that message is the error. */
bool pgsql_libpq_can_stream(struct pgsql_libpq *conn, const char *slot,
                            uint64_t lsn, unsigned timeline)
{
    char command[256], *data = NULL;
    int got;

    snprintf(command, sizeof command,
             "START_REPLICATION %s%s%sPHYSICAL %" PRIX64 "/%" PRIX64
             " TIMELINE %u",
             *slot != '\0' ? "SLOT \"" : "", slot, *slot != '\0' ? "\" " : "",
             lsn >> 32, lsn & UINT32_MAX, timeline);
    if (conn->error[0] != '\0')
        return true;
    if (run(conn, command)) {
        while ((got = library.PQgetCopyData(conn->pq, &data, 1)) == 0) {
            if (!await(conn, POLLIN) || library.PQconsumeInput(conn->pq) == 0)
                return true;
        }
        library.PQfreemem(data);
        if (got < 0)
            read_results(conn);
    }
    return !conn->rejected;
}

const char *pgsql_libpq_error(const struct pgsql_libpq *conn)
{
    return conn->error;
}

bool pgsql_libpq_encrypt(const char *user, const char *password, char *verifier,
                         size_t size, char why[PGSQL_CONN_WHY_BYTES])
{
    /* libpq needs a PGconn, but no server: the invalid port prevents a connection. */
    const char *const names[] = {"port", NULL};
    const char *const values[] = {"none", NULL};
    PGconn *pq;
    char *text;

    if (!load(why))
        return false;
    pq = library.PQconnectStartParams(names, values, 0);
    text = library.PQencryptPasswordConn(pq, password, user, "scram-sha-256");
    snprintf(verifier, size, "%s", text != NULL ? text : "");
    if (text == NULL)
        snprintf(why, PGSQL_CONN_WHY_BYTES, "%s", library.PQerrorMessage(pq));
    else
        explicit_bzero(text, strlen(text));
    library.PQfreemem(text);
    library.PQfinish(pq);
    return verifier[0] != '\0';
}
