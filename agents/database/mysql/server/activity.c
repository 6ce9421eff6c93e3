#include "agents/database/mysql/server/activity.h"

#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/session.h"
#include "lib/buf.h"

struct transaction {
    uint64_t thread, id, seconds;
};

/*
 * An entry begins "---TRANSACTION 27, ACTIVE 0 sec", and names its thread a few
 * lines later. A transaction that has written nothing shows a memory address
 * instead of an ID, and the session's next transaction shows the same one.
 */
static void parse_transactions(const char *status, struct buf *found)
{
    static const char HEAD[] = "\n---TRANSACTION ", THREAD[] = " thread id ";

    for (const char *at = strstr(status, HEAD), *next; at != NULL; at = next) {
        const char *head = at + strlen(HEAD);
        const size_t head_len = strcspn(head, "\n");
        const char *active = memmem(head, head_len, "ACTIVE ", 7), *thread;

        next = strstr(head, HEAD);
        if (active == NULL)
            continue;
        thread =
            memmem(head, next != NULL ? (size_t)(next - head) : strlen(head),
                   THREAD, strlen(THREAD));
        if (thread == NULL)
            continue;
        const struct transaction transaction = {
            .thread = strtoull(thread + strlen(THREAD), NULL, 10),
            .id = strtoull(head, NULL, 10),
            .seconds =
                strtoull(active + strcspn(active, "0123456789"), NULL, 10)};

        buf_bytes(found, &transaction, sizeof transaction);
    }
}

static const struct transaction *find(const struct buf *transactions,
                                      uint64_t thread)
{
    const struct transaction *all = (const void *)transactions->data;

    for (size_t i = 0; i < transactions->len / sizeof *all; i++) {
        if (all[i].thread == thread)
            return &all[i];
    }
    return NULL;
}

/*
 * The server computes both ages as differences of whole seconds, so an age of 1
 * may be only a moment. MySQL sets bit 48 in the ID of a transaction that only
 * reads, and such an ID is not used.
 */
static struct session read_session(const struct mysql_conn *conn,
                                   const struct transaction *transaction)
{
    struct session session = {.port = (uint16_t)mysql_conn_number(conn, "port"),
                              .state = SESSION_BUSY};
    const bool sleeps = strcmp(mysql_conn_text(conn, "command"), "Sleep") == 0;

    if (sleeps && transaction == NULL)
        session.state = SESSION_IDLE;
    else if (mysql_conn_number(conn, "is_long") == 1 ||
             (transaction != NULL && transaction->seconds > 1))
        session.state = SESSION_LASTING;
    else if (transaction != NULL && transaction->id >> 48 == 0)
        session.transaction = transaction->id;
    return session;
}

static bool list(struct mysql_conn *conn, struct sessions *sessions)
{
    struct buf transactions = {0};

    if (!mysql_conn_exec(conn, "SHOW ENGINE INNODB STATUS"))
        return false;
    parse_transactions(mysql_conn_text(conn, "Status"), &transactions);
    const bool listed = mysql_conn_exec(
        conn,
        "SELECT id, SUBSTRING_INDEX(host, ':', -1) AS port, command, "
        "time>1 /*M! OR time_ms>%d */ OR command LIKE 'Binlog Dump%%' AS "
        "is_long FROM information_schema.processlist WHERE host LIKE '%%:%%' "
        "AND command<>'Connect'",
        SESSIONS_SHORT_MS);

    for (bool more = listed && *mysql_conn_text(conn, "id") != '\0'; more;
         more = mysql_conn_next(conn)) {
        const struct session session = read_session(
            conn, find(&transactions, mysql_conn_number(conn, "id")));

        sessions_note(sessions, &session);
    }
    buf_free(&transactions);
    return listed;
}

bool mysql_activity_list(void *context, struct sessions *sessions,
                         uint64_t until_ms)
{
    struct mysql_session *session = context;
    struct mysql_conn_failure failure;

    if (session->conn == NULL)
        session->conn = mysql_login_open(session->ocf, until_ms, &failure);
    if (session->conn == NULL)
        return false;
    mysql_conn_set_deadline(session->conn, until_ms);
    if (list(session->conn, sessions)) {
        mysql_conn_set_deadline(session->conn, session->database->deadline_ms);
        return true;
    }
    mysql_conn_close(session->conn);
    session->conn = NULL;
    return false;
}
