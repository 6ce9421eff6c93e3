#include "agents/database/pgsql/session.h"

#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/replication/unready.h"
#include "agents/database/pgsql/server/account.h"
#include "agents/database/pgsql/server/config.h"
#include "agents/database/pgsql/server/login.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/site.h"
#include "agents/database/pgsql/start.h"
#include "agents/database/report/pulse.h"
#include "agents/database/server/startup.h"
#include "lib/mem.h"

enum {
    /* A standby counts as unready after it has waited this long for WAL. */
    UNREADY_MS = 2000,
    READY_MS = UNREADY_MS + 1000,
    RESTART_MS = 10000,
    FAREWELL_MS = 500,
    RECEIVER_CONNINFO_MAX = 1023,
    RELOAD_ROUNDS = 200,
    SENDERS = 256
};

void pgsql_session_disconnect(struct pgsql_session *session)
{
    pgsql_conn_close(session->conn);
    session->conn = NULL;
}

int pgsql_session_fail(const struct pgsql_session *session, const char *what)
{
    return OCF_FAIL(session->ocf, 1, "%s: %s", what,
                    pgsql_conn_error(session->conn));
}

int pgsql_session_change_failed(const struct pgsql_session *session,
                                const char *what)
{
    const char *error = pgsql_conn_error(session->conn);

    if (*error != '\0' && !pgsql_conn_refused(session->conn))
        return pgsql_session_fail(session, what);
    return database_trouble(
        session->database, "%s: %s", what,
        *error != '\0' ? error : "the configuration files have an error");
}

int pgsql_session_query_failed(const struct pgsql_session *session)
{
    if (pgsql_conn_refused(session->conn))
        return database_trouble(session->database,
                                "cannot query the server: %s",
                                pgsql_conn_error(session->conn));
    return pgsql_session_fail(session, "cannot query the server");
}

uint64_t pgsql_session_patience(const struct pgsql_session *session,
                                uint64_t least_ms)
{
    uint64_t now = ocf_now_ms(), progress_ms = session->database->progress_ms;

    return budget_within_ms(session->database, BUDGET_WAIT,
                            progress_ms > now + least_ms ? progress_ms - now
                                                         : least_ms);
}

/* --- the connection --- */

static struct pgsql_conn *connect_until(const struct pgsql_session *session,
                                        const char *database, uint64_t until_ms,
                                        bool *refused,
                                        char why[PGSQL_CONN_WHY_BYTES])
{
    char directory[PGSQL_PATHS_BYTES];
    struct pgsql_conn *conn;

    pgsql_paths_socket(&session->paths, directory);
    if (directory[0] == '\0') {
        *refused = false;
        snprintf(why, PGSQL_CONN_WHY_BYTES, "the server is starting");
        return NULL;
    }
    conn = pgsql_conn_open(&session->paths, directory,
                           ocf_number(session->ocf, PGSQL_PGPORT), database,
                           until_ms, refused, why);
    if (conn != NULL)
        pulse_note_login(session->ocf);
    return conn;
}

struct pgsql_conn *pgsql_session_connect_until(
    const struct pgsql_session *session, const char *database,
    uint64_t until_ms, char why[PGSQL_CONN_WHY_BYTES])
{
    bool refused;

    return connect_until(session, database, until_ms, &refused, why);
}

struct pgsql_conn *pgsql_session_connect(const struct pgsql_session *session,
                                         const char *database,
                                         char why[PGSQL_CONN_WHY_BYTES])
{
    return pgsql_session_connect_until(session, database,
                                       session->database->deadline_ms, why);
}

struct pgsql_conn *pgsql_session_peek(struct pgsql_session *session,
                                      uint64_t until_ms, bool *refused)
{
    char why[PGSQL_CONN_WHY_BYTES];

    *refused = true;
    if (!ocf_good(session->ocf, PGSQL_PGPORT) ||
        (!session->found &&
         !pgsql_paths_find_data(session->ocf, &session->paths)))
        return NULL;
    return connect_until(session, "postgres", until_ms, refused, why);
}

bool pgsql_session_find_paths(struct pgsql_session *session)
{
    if (!session->found)
        session->found =
            pgsql_paths_find(session->ocf, &session->paths) == OCF_SUCCESS;
    return session->found;
}

struct attempt {
    struct pgsql_session *session;
    uint64_t until_ms;
    uint64_t waiting_ms; /* when the wait for WAL began, or 0 */
};

static enum startup_state probe(void *context,
                                char trouble[DRIVER_TROUBLE_BYTES])
{
    struct attempt *attempt = context;
    struct pgsql_session *session = attempt->session;
    char why[PGSQL_CONN_WHY_BYTES], text[2 * PGSQL_PATHS_BYTES];
    bool refused;

    session->conn = connect_until(
        session, "postgres", session->database->deadline_ms, &refused, why);
    if (session->conn != NULL)
        return STARTUP_READY;
    snprintf(trouble, DRIVER_TROUBLE_BYTES, "%.255s", why);
    pgsql_login_recover(&session->paths, why);
    if (!pgsql_unready_is_waiting(&session->paths)) {
        attempt->waiting_ms = 0;
    } else if (attempt->waiting_ms == 0) {
        attempt->waiting_ms = ocf_now_ms();
    } else if (ocf_now_ms() - attempt->waiting_ms >= UNREADY_MS) {
        session->unready = !pgsql_start_was_primary(&session->paths);
        session->why_unready = pgsql_unready_trouble(&session->paths);
        if (session->unready)
            return STARTUP_READY;
        ocf_log(session->ocf, LOG_NOTICE,
                "aborting the transactions that a crash interrupted");
        if (pgsql_start_recover(&session->paths) != OCF_SUCCESS)
            return STARTUP_FAILED;
        attempt->waiting_ms = 0;
        attempt->until_ms = pgsql_session_patience(session, READY_MS);
        return STARTUP_SILENT;
    }
    /* A server that is shutting down also refuses connections, but waiting does not help. */
    smallfile_read(&session->paths.dir, "postmaster.pid", text, sizeof text);
    return refused && strstr(text, "\nstopping") == NULL ? STARTUP_LOADING
                                                         : STARTUP_SILENT;
}

int pgsql_session_await(struct pgsql_session *session, uint64_t until_ms)
{
    struct attempt attempt = {.session = session, .until_ms = until_ms};
    int rc;

    assert(session->found);
    pgsql_session_disconnect(session);
    session->unready = false;
    rc = startup_await(session->database, &attempt.until_ms, probe, &attempt);
    session->waited = session->waited || rc == EBUSY;
    return rc;
}

int pgsql_session_attach(struct pgsql_session *session)
{
    if (!pgsql_session_find_paths(session))
        return 1;
    if (session->conn != NULL || session->unready)
        return 0;
    return pgsql_session_await(
        session, budget_within_ms(session->database, BUDGET_WAIT,
                                  session->waited ? 0 : READY_MS));
}

int pgsql_session_require_conn(struct pgsql_session *session)
{
    int rc = pgsql_session_attach(session);

    return rc == 0 && session->unready
               ? database_trouble(session->database, "%s", session->why_unready)
               : rc;
}

bool pgsql_session_is_paused(struct pgsql_session *session)
{
    return PGSQL_CONN_HOLDS(session->conn, "pg_is_wal_replay_paused()");
}

const char *pgsql_session_node_senders(struct pgsql_session *session)
{
    struct buf *sql = &session->senders;
    const struct nodes *nodes = &session->database->nodes;
    char name[PGSQL_SESSION_NAME_MAX + 1], quoted[2 * sizeof name + 4];

    buf_reset(sql);
    buf_printf(sql,
               "SELECT pid FROM pg_stat_replication WHERE usename = '%s' AND "
               "(lower(application_name) IN (NULL",
               ocf_text(session->ocf, PGSQL_REPUSER));
    for (size_t i = 0; i < nodes->count; i++) {
        snprintf(name, sizeof name, "%.*s", PGSQL_SESSION_NAME_MAX,
                 nodes->list[i].name);
        buf_printf(sql, ", lower(%s)", pgsql_conn_quote(name, quoted));
    }
    /* If corosync.conf lacks names, any client that replays WAL may be a node. */
    buf_printf(sql, ")%s)",
               nodes_look(nodes, session->database->self, NULL) == NODES_PRESENT
                   ? ""
                   : " OR replay_lsn IS NOT NULL");
    return buf_text(sql);
}

/* Opens a pidfd for each WAL sender that serves no node. Returns their number. */
static size_t find_senders(struct pgsql_session *session, int senders[SENDERS])
{
    size_t count = 0;
    bool more =
        session->conn != NULL &&
        pgsql_conn_query(session->conn,
                         "SELECT pid FROM pg_stat_get_wal_senders() WHERE "
                         "pid <> pg_backend_pid() EXCEPT %s",
                         pgsql_session_node_senders(session));

    for (; more && count < SENDERS; more = pgsql_conn_next(session->conn)) {
        int fd = (int)syscall(
            SYS_pidfd_open, (pid_t)pgsql_conn_number(session->conn, "pid"), 0);

        if (fd >= 0)
            senders[count++] = fd;
    }
    return count;
}

/* A shutdown waits until every WAL sender has delivered all WAL. If a client does not
 * answer, that takes its whole wal_sender_timeout, so a child process ends those
 * that remain after `senders_ms`. That time includes the shutdown checkpoint, so the cluster's
 * standbys are exempt: they need the last WAL, and have a short timeout of their own. */
int pgsql_session_shut_down_after(struct pgsql_session *session,
                                  uint64_t senders_ms)
{
    int senders[SENDERS], code;
    size_t count;
    uint64_t until_ms = ocf_now_ms() + senders_ms;
    pid_t child;

    if (session->conn != NULL && ocf_given(session->ocf, DATABASE_SITE_NODES) &&
        session->site != SITE_CLOSING)
        pgsql_conn_query(
            session->conn,
            "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL) "
            "WHERE application_name = '" PGSQL_SITE_NAME "'");
    count = find_senders(session, senders);
    pgsql_session_disconnect(session);
    child = count > 0 ? fork() : -1;
    if (child == 0 && as_user_become(session->paths.dir.uid) != 0)
        _exit(1);
    for (size_t i = 0; i < count; i++) {
        /* After the first signal, it may block while it sends its error. */
        for (unsigned sent = 0;
             child == 0 && sent < 2 &&
             budget_poll(senders[i], POLLIN,
                         until_ms + (uint64_t)sent * FAREWELL_MS) == 0;
             sent++)
            syscall(SYS_pidfd_send_signal, senders[i], SIGTERM, NULL, 0);
        close(senders[i]);
    }
    if (child == 0)
        _exit(0);
    code = program_end(session->ocf);
    if (child > 0)
        waitpid(child, NULL, 0);
    return code;
}

int pgsql_session_shut_down(struct pgsql_session *session)
{
    return pgsql_session_shut_down_after(session, PGSQL_SESSION_SENDERS_MS);
}

int pgsql_session_restart(struct pgsql_session *session)
{
    if (pgsql_session_shut_down(session) != OCF_SUCCESS ||
        pgsql_start_standby(&session->paths) != OCF_SUCCESS)
        return 1;
    return pgsql_session_await(session,
                               pgsql_session_patience(session, RESTART_MS));
}

/* --- settings --- */

/*
 * Checks first whether the file has the value already. ALTER SYSTEM flushes
 * several times, and in a failover clients would wait for that.
 */
bool pgsql_session_set(struct pgsql_session *session, const char *name,
                       const char *value)
{
    char *quoted = mem_calloc(2 * strlen(value) + 4, 1);
    bool good =
        PGSQL_CONN_HOLDS(
            session->conn,
            "SELECT setting = %s AND sourcefile LIKE '%%/" PGSQL_PATHS_AUTO_CONF
            "' FROM pg_show_all_file_settings() WHERE lower(name) = '%s' ORDER "
            "BY seqno DESC LIMIT 1",
            pgsql_conn_quote(value, quoted), name) ||
        (pgsql_config_prepare_reload(&session->paths, session->conn) &&
         pgsql_conn_query(session->conn, "ALTER SYSTEM SET %s = %s", name,
                          quoted));

    free(quoted);
    return good;
}

/*
 * Somebody may put an error into a file between the check and the signal, and
 * the server then ignores the reload. So both are repeated until the server has
 * read the files.
 */
bool pgsql_session_reload(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;
    char before[64];

    while (pgsql_config_prepare_reload(&session->paths, conn) &&
           pgsql_conn_query(
               conn, "SELECT pg_conf_load_time() AS at, pg_reload_conf()")) {
        snprintf(before, sizeof before, "%s", pgsql_conn_text(conn, "at"));
        for (unsigned round = 0; round < RELOAD_ROUNDS; round++) {
            if (!pgsql_conn_query(conn, "SELECT pg_conf_load_time() AS at"))
                return false;
            if (strcmp(pgsql_conn_text(conn, "at"), before) != 0)
                return true;
            poll(NULL, 0, 1);
        }
    }
    return false;
}

/* --- other nodes --- */

/*
 * Without the first option, a login trigger's commit would wait for the very
 * standby that is trying to connect. Without the second, the server would
 * compile pg_rewind's query for the files, which is slow, and fails if LLVM
 * does not fit.
 */
#define COPY_OPTIONS "-csynchronous_commit=local -cjit=off"

/* The defaults for clients must not fail a query: a standby refuses all serializable ones. */
#define QUERY_OPTIONS                                                          \
    " -cstatement_timeout=0 -clock_timeout=0 -cidle_session_timeout=0 "        \
    "-csearch_path=pg_catalog "                                                \
    "-cdefault_transaction_isolation=read\\\\ committed"

/* Appends primary_conninfo_opt. Its host=%n overrides the earlier host, and is the name that
 * the certificate must have. hostaddr keeps the connection on the node's address. */
int pgsql_session_append_options(const struct pgsql_session *session,
                                 const char *node, const char *address,
                                 char text[PGSQL_SESSION_CONNINFO_BYTES])
{
    static const char mark[] = "host=%n";
    const char *options = ocf_text(session->ocf, PGSQL_CONNINFO);
    const char *host = strstr(options, mark);
    size_t len = strlen(text), room = PGSQL_SESSION_CONNINFO_BYTES - len;
    struct in_addr ipv4;
    bool numeric =
        strchr(address, ':') != NULL || inet_pton(AF_INET, address, &ipv4) == 1;

    /*
     * The link between the sites encrypts by itself. The time-out is long,
     * because a reply may queue behind much WAL on that link.
     */
    if (pgsql_site_is_node(node))
        return snprintf(text + len, room,
                        "sslmode=disable gssencmode=disable "
                        "options='-cwal_sender_timeout=60s " COPY_OPTIONS "'");
    if (host == NULL)
        return snprintf(text + len, room, "%s", options);
    return snprintf(text + len, room, "hostaddr='%s' %.*shost=%s%s",
                    numeric ? address : "", (int)(host - options), options,
                    node, host + strlen(mark));
}

/*
 * Whether the running server has this cluster_name on its command line. A
 * server that an earlier version of the agent has started lacks it.
 */
static bool has_name(const struct pgsql_paths *paths, const char *name)
{
    static char text[PGSQL_PATHS_CONF_BYTES];
    char option[512];

    snprintf(option, sizeof option, "\"cluster_name=%s\"", name);
    return smallfile_read(&paths->dir, "postmaster.opts", text, sizeof text) &&
           strstr(text, option) != NULL;
}

/* Returns how many bytes did not fit, if that is positive. */
static int make_conninfo(const struct pgsql_session *session, const char *node,
                         const char *address, const char *as,
                         char text[PGSQL_SESSION_CONNINFO_BYTES])
{
    char name[PGSQL_SESSION_NAME_MAX + 32] = "";
    bool streams = strcmp(as, session->database->self) == 0;
    bool relays = streams && pgsql_site_is_node(node);
    /*
     * Only a standby gets the short wal_sender_timeout. A copy may stall for
     * longer, and cannot hold up a shutdown, because the agent then ends its
     * WAL senders. tcp_user_timeout is set because the WAL receiver ignores
     * connect_timeout. TCP alone would try a primary behind a closed filter
     * again only after 7, 15 and 31 s.
     */
    const char *options = streams
                              ? "-cwal_sender_timeout=5s tcp_user_timeout=5000"
                              : "'" COPY_OPTIONS QUERY_OPTIONS "'";
    int len;

    if (relays)
        as = PGSQL_SITE_NAME;
    if (!streams || !has_name(&session->paths, as))
        snprintf(name, sizeof name, " application_name='%.*s'",
                 PGSQL_SESSION_NAME_MAX, as);
    len = snprintf(
        text, PGSQL_SESSION_CONNINFO_BYTES,
        "host='%s' port=%u"
        " user='%s'%s passfile='%s/hotwarm.pgpass' "
        "dbname=postgres connect_timeout=5 options=%s ",
        relays ? LINK_TO_ADMITTED : address,
        database_port(session->database, node,
                      (unsigned)ocf_number(session->ocf, PGSQL_PGPORT)),
        ocf_text(session->ocf, PGSQL_REPUSER), name, session->paths.data,
        options);
    len += pgsql_session_append_options(session, node, address, text);
    /*
     * The link's `options` replace the earlier ones, so QUERY_OPTIONS has to be
     * added again. They are the end of the text, so it goes before the last
     * quote.
     */
    if (!streams && pgsql_site_is_node(node)) {
        const size_t quote = strlen(text) - 1;

        snprintf(text + quote, PGSQL_SESSION_CONNINFO_BYTES - quote,
                 QUERY_OPTIONS "'");
    }
    return len - (streams ? 0 : (int)strlen(QUERY_OPTIONS)) -
           RECEIVER_CONNINFO_MAX;
}

void pgsql_session_conninfo(const struct pgsql_session *session,
                            const char *node, const char *as,
                            char text[PGSQL_SESSION_CONNINFO_BYTES])
{
    make_conninfo(session, node, database_address(session->database, node), as,
                  text);
}

/* It is enough to check a copy's connection string, which is the longest. */
int pgsql_session_check_options(const struct pgsql_session *session)
{
    const struct nodes *links = &session->database->links;
    const int len = (int)strlen(ocf_text(session->ocf, PGSQL_CONNINFO));
    char text[PGSQL_SESSION_CONNINFO_BYTES];
    int most = 0;

    for (size_t i = 0; i < links->count; i++) {
        const int excess =
            make_conninfo(session, links->list[i].name, links->list[i].address,
                          PGSQL_SESSION_COPY, text);

        most = excess > most ? excess : most;
    }
    return most == 0 ? OCF_SUCCESS
                     : OCF_FAIL(session->ocf, OCF_ERR_ARGS,
                                "primary_conninfo_opt has %d bytes: at most %d "
                                "fit beside the agent's own options",
                                len, len - most);
}

struct pgsql_libpq *pgsql_session_connect_to(
    const struct pgsql_session *session, const char *node,
    const char *replication, uint64_t until_ms, char why[PGSQL_CONN_WHY_BYTES])
{
    const struct pgsql_paths *paths = &session->paths;
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES], again[PGSQL_CONN_WHY_BYTES];
    struct pgsql_libpq *conn;

    pgsql_session_conninfo(session, node, "hotwarm", conninfo);
    conn =
        pgsql_libpq_open(conninfo, replication, paths->dir.uid, until_ms, why);
    /*
     * The message is in the server's language, so the agent cannot recognize a
     * wrong password. It tries the previous one after any refusal by the
     * server.
     */
    if (conn != NULL || strstr(why, ":  ") == NULL ||
        !pgsql_account_use_old_password(paths))
        return conn;
    conn = pgsql_libpq_open(conninfo, replication, paths->dir.uid, until_ms,
                            again);
    if (conn == NULL) {
        pgsql_paths_remove(paths, PGSQL_FILE("key"));
        pgsql_account_apply_key(paths, NULL);
    }
    return conn;
}

void pgsql_session_source_node(const struct pgsql_session *session,
                               const char *conninfo,
                               char name[RECORD_NAME_BYTES])
{
    char address[RECORD_NAME_BYTES] = "";

    /* In a configuration file each quote is doubled. */
    if (sscanf(conninfo, "host=%*['']%127[^']", address) != 1)
        snprintf(address, sizeof address, "%s", conninfo);
    snprintf(name, RECORD_NAME_BYTES, "%s",
             database_node(session->database, address));
}
