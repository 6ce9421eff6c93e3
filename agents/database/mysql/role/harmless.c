#include "agents/database/mysql/role/harmless.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/replication/log_reset.h"
#include "agents/database/mysql/replication/skipped.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/displaced.h"
#include "agents/database/mysql/role/errant.h"
#include "agents/database/mysql/role/errant_log.h"
#include "agents/database/mysql/role/import.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/group.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/runtime/budget.h"
#include "lib/buf.h"

enum { ROUNDS = 4 };

/* --- which they are --- */

/* MariaDB: the GTIDs in the row of `state` without that author, as a position and as a value for
 * gtid_binlog_state. The server takes the last of each domain for its newest. */
static bool without_author(const struct mysql_conn *conn, const char *author,
                           struct position *rest, struct buf *state)
{
    const size_t author_len = strlen(author);
    char newest[MYSQL_GTID_BYTES];

    for (const char *at = mysql_conn_text(conn, "all_gtids"); *at != '\0';) {
        const size_t len = strcspn(at, ",");

        if (strncmp(at, author, author_len) != 0 || at[author_len] != '-')
            buf_printf(state, "%.*s,", (int)len, at);
        at += len + (at[len] == ',');
    }
    if (!mysql_position_parse("", buf_text(state), rest))
        return false;
    mysql_position_newest(rest, newest);
    buf_printf(state, "%s", newest);
    return true;
}

static bool find_mariadb(const struct mysql_conn *conn,
                         struct mysql_errants *errants)
{
    const struct position_part *stray, *head;
    struct position all, rest;
    struct buf state = {0};
    bool known;

    if (!mysql_dialect_position(conn, &all) ||
        (stray = mysql_position_stray(&all)) == NULL)
        return false;
    known = without_author(conn, stray->author, &rest, &state);
    buf_free(&state);
    if (!known)
        return false;
    head = mysql_position_head(&rest, stray->author);
    memcpy(errants->author, stray->author, sizeof errants->author);
    errants->after = head != NULL ? head->last : 0;
    errants->last = stray->last;
    errants->received =
        mysql_position_server_id(stray) != mysql_conn_number(conn, "id");
    return true;
}

/*
 * MySQL: a relay that has dropped GTIDs refuses the standbys that still have
 * them. Such a standby asks the relay which GTIDs it has kept, so that it can
 * drop the others too.
 */
static void ask_relay(const struct mysql_session *session,
                      struct mysql_errants *errants)
{
    struct mysql_conn *conn = session->conn, *relay;

    if (!mysql_source_query(conn) ||
        mysql_conn_number(conn, "Last_IO_Errno") !=
            session->dialect->diverged_errno ||
        strcmp(mysql_source_host(conn), LINK_TO_SERVER) == 0)
        return;
    relay = mysql_account_open_donor(
        session->database, true,
        database_node(session->database, mysql_source_host(conn)));
    if (relay != NULL && mysql_dialect_state(relay)) {
        snprintf(errants->author, sizeof errants->author, "%s",
                 mysql_conn_text(relay, "id"));
        errants->after = mysql_gtid_set_highest(
            mysql_conn_text(relay, "all_gtids"), errants->author);
        errants->received = true;
    }
    mysql_conn_close(relay);
    mysql_conn_set_deadline(conn, session->database->deadline_ms);
}

static bool find_mysql(const struct mysql_session *session,
                       struct mysql_errants *errants)
{
    struct mysql_conn *conn = session->conn;
    struct position_part baseline;

    if (link_is_set(session->ocf)) {
        ask_relay(session, errants);
        if (!mysql_dialect_state(conn))
            return false;
    }
    const char *set = mysql_conn_text(conn, "all_gtids");

    if (mysql_errant_is_beyond(session->ocf, conn, &baseline)) {
        *errants = (struct mysql_errants){.after = baseline.last};
        memcpy(errants->author, baseline.author, sizeof errants->author);
    }
    if (errants->author[0] == '\0')
        return false;
    errants->last = mysql_gtid_set_highest(set, errants->author);
    /*
     * Nothing is dropped if the author has tagged GTIDs, because the baseline
     * does not tell them from the others.
     */
    return mysql_gtid_set_tagged(set, errants->author) == 0;
}

/* Needs the row of `state`, and leaves one, unless the connection is lost. */
static bool find(const struct mysql_session *session,
                 struct mysql_errants *errants)
{
    *errants = (struct mysql_errants){.last = 0};
    return mysql_conn_number(session->conn, "is_read_only") != 0 &&
           (mysql_conn_is_mariadb(session->conn)
                ? find_mariadb(session->conn, errants)
                : find_mysql(session, errants)) &&
           errants->last > errants->after;
}

static bool has_any(const struct position *position,
                    const struct mysql_errants *errants)
{
    return position_last(position, errants->author) > errants->after;
}

/*
 * Whether the record lets this node drop these GTIDs. Those that it knows, such
 * as adopted writes, belong to the history. The record's primary keeps its log
 * too, even if it is demoted, because its successor may have to fetch from it.
 */
static bool record_allows(const struct record *record, const char *self,
                          const struct mysql_errants *errants)
{
    const struct record_node *own = record_get(record, self);
    const bool leads = strcmp(record->primary, self) == 0;

    if (record->term == 0 || own == NULL || own->diverged || own->foreign ||
        own->copies > 0 || has_any(&record->base, errants) ||
        has_any(record_noted(record), errants) ||
        has_any(&own->position, errants) || has_any(&own->received, errants))
        return false;
    return site_is_standby(record) ? !(leads && errants->received)
                                   : !leads && !errants->received;
}

/*
 * MariaDB: whether replication was started from a position that includes the
 * errant GTIDs. A source ignores a domain that it has never had. If they were
 * dropped now, they would count as received, but never as applied.
 */
static bool are_requested(const struct mysql_session *session,
                          const struct mysql_errants *errants)
{
    struct mysql_conn *conn = session->conn;
    struct position requested;

    return mysql_conn_is_mariadb(conn) && !errants->received &&
           errants->after == 0 && mysql_source_query(conn) &&
           mysql_position_parse(
               mysql_conn_text(conn, session->dialect->received), "",
               &requested) &&
           has_any(&requested, errants);
}

/* --- dropping them --- */

/*
 * Whether replay has made a change that it could not log. MariaDB refuses a
 * GTID whose number is taken. Usually that happens before its transaction
 * begins, or rolls it back. But DDL and MyISAM's rows are applied by then, and
 * would be applied again.
 */
static bool has_unlogged_change(const struct mysql_conn *conn)
{
    const char *error = mysql_conn_text(conn, "Last_SQL_Error");

    return mysql_conn_is_mariadb(conn) &&
           mysql_conn_number(conn, "Last_SQL_Errno") == MYSQL_OUT_OF_ORDER &&
           (strstr(error, "on query") != NULL ||
            strstr(error, "Could not execute") != NULL);
}

/* Needs the row of `state`. */
static bool list_remaining(struct mysql_conn *conn,
                           const struct mysql_errants *errants,
                           struct buf *gtids)
{
    struct position rest;

    if (mysql_conn_is_mariadb(conn))
        return without_author(conn, errants->author, &rest, gtids);
    if (!mysql_conn_exec(conn,
                         "SELECT GTID_SUBTRACT(@@GLOBAL.gtid_executed, "
                         "CONCAT(%s, ':%" PRIu64 "-%" PRIu64 "')) AS gtids",
                         mysql_conn_quote(conn, errants->author),
                         errants->after + 1, errants->last))
        return false;
    buf_printf(gtids, "%s", mysql_conn_text(conn, "gtids"));
    return true;
}

/*
 * Resets replication, because errant transactions that were received would come
 * again from the relay log. A node without a source then joins again.
 */
static bool forget_source(const struct mysql_session *session)
{
    return mysql_source_stop(session->ocf, session->conn, "") &&
           mysql_conn_exec(session->conn, "RESET %s ALL",
                           session->dialect->standby);
}

/*
 * Takes the global read lock, because read_only does not stop MariaDB's root.
 * If a client's lock is in the way, the clients are disconnected: replay waits
 * for this, and perhaps a failover too.
 */
static bool lock_writes(const struct mysql_session *session)
{
    static const char lock[] = "FLUSH TABLES WITH READ LOCK";
    struct mysql_conn *conn = session->conn;

    if (mysql_dialect_exec(conn, lock))
        return true;
    if (mysql_conn_errno(conn) != MYSQL_LOCK_TIMEOUT)
        return false;
    ocf_log(session->ocf, LOG_WARNING,
            "a lock keeps this standby from dropping errant GTIDs: "
            "disconnecting its clients");
    return mysql_clients_kill(conn, MYSQL_CLIENTS_ALL
                              " AND user<>'" MYSQL_LOGIN_USER "'") &&
           mysql_dialect_exec(conn, lock);
}

/*
 * Resets the log without the errant GTIDs; replay must be stopped. If they have
 * changed since they were examined, it does nothing, and returns true.
 */
static bool reset_without(const struct mysql_session *session,
                          const struct mysql_errants *errants)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    struct buf gtids = {0};
    struct mysql_errants now;
    bool done;

    if ((mysql_conn_is_mariadb(conn) && !lock_writes(session)) ||
        !mysql_dialect_state(conn))
        return false;
    if (!find(session, &now) || now.last != errants->last ||
        now.after != errants->after || strcmp(now.author, errants->author) != 0)
        return true;
    done = list_remaining(conn, errants, &gtids) &&
           (errants->received || mysql_errant_retire(ocf, conn, errants->author,
                                                     errants->last) == 0) &&
           mysql_skipped_rebase(ocf) == 0 && mysql_logging_end_term(ocf) == 0 &&
           mysql_log_reset(ocf, conn, buf_text(&gtids));
    buf_free(&gtids);
    if (done)
        ocf_log(ocf, LOG_NOTICE,
                "this standby had logged statements that change no data, such "
                "as FLUSH without LOCAL: its binary log was reset without "
                "them. The old logs are kept as hotwarm.before-reset.*");
    return done && mysql_conn_exec(conn, "UNLOCK TABLES") &&
           (!errants->received || forget_source(session));
}

/*
 * Starts the SQL thread again, unless the IO thread is stopped too. MariaDB
 * would then delete the relay log, so the agent leaves it for a demotion to
 * apply.
 */
static bool resume_replay(const struct mysql_session *session)
{
    struct mysql_conn *conn = session->conn;

    return mysql_conn_exec(conn, "UNLOCK TABLES") && mysql_source_query(conn) &&
           (*mysql_source_host(conn) == '\0' ||
            mysql_source_is_stopped(conn, "IO") ||
            mysql_conn_exec(conn, "START %s SQL_THREAD",
                            session->dialect->standby));
}

static bool pause_and_reset(const struct mysql_session *session,
                            const struct mysql_errants *errants)
{
    struct mysql_conn *conn = session->conn;

    if (!mysql_conn_exec(conn, "STOP %s SQL_THREAD",
                         session->dialect->standby) ||
        !mysql_source_query(conn))
        return false;
    if (has_unlogged_change(conn))
        return mysql_errant_note_unlogged(session->ocf) == 0;
    return reset_without(session, errants) && resume_replay(session);
}

static int postpone(const struct mysql_session *session, const char *why)
{
    return database_trouble(session->database,
                            "cannot drop the GTIDs of statements that were "
                            "logged on this standby yet: %s",
                            why);
}

/*
 * Decides whether a failed reset is tried again. One that has failed at a file
 * is given up: the file may never become writable, and this node would then
 * never report its position.
 */
static int weigh_failure(const struct mysql_session *session)
{
    const char *error = mysql_conn_error(session->conn);

    if (mysql_conn_errno(session->conn) != 0 ||
        mysql_log_reset_is_pending(session->ocf))
        return postpone(session, error);
    ocf_log(session->ocf, LOG_WARNING,
            "cannot reset the binary log, so the errant transactions stay: %s",
            error);
    return ENODATA;
}

/*
 * The reset runs on a second connection. Closing that releases the lock, and a
 * timeout leaves the first connection usable.
 */
static int drop(const struct mysql_session *session,
                const struct mysql_errants *errants)
{
    struct mysql_session second = *session;
    struct mysql_conn_failure failure;
    int rc;

    if (mysql_clients_count(session->conn, MYSQL_CLIENTS_BLOCKED_REPLAY) > 0)
        return postpone(session, "a client's lock blocks replay");
    /*
     * On an isolated server, the errant statement may still be waiting for an
     * acknowledgement (read_only.h). This ends that wait.
     */
    if (!mysql_read_only_set(session->database, session->conn))
        return postpone(session, mysql_conn_error(session->conn));
    second.conn = mysql_login_open(
        session->ocf, budget_end_ms(session->database, BUDGET_PROGRESS),
        &failure);
    if (second.conn == NULL)
        return postpone(session, failure.why);
    rc = pause_and_reset(&second, errants) ? 0 : weigh_failure(&second);
    mysql_conn_close(second.conn);
    return rc;
}

/* As mysql_harmless_drop. ENODATA: they stay. */
static int examine(struct mysql_session *session,
                   const struct mysql_errants *errants)
{
    struct record record;
    /*
     * Imports and replayed logs are marked first, because the reset would hide
     * them.
     */
    int rc = mysql_import_mark(session);

    if (rc != 0)
        return rc;
    if (!mysql_group_read(session->database, &record))
        return postpone(session, "the replica group does not answer");
    if (!record_allows(&record, session->database->self, errants) ||
        are_requested(session, errants))
        return ENODATA;
    /*
     * MariaDB's reset forgets all writes of an author, so it would also lose
     * those that were adopted.
     */
    if (mysql_conn_is_mariadb(session->conn) &&
        position_find(&record.base, errants->author) != NULL)
        return ENODATA;
    if (mysql_errant_note_replay(session->ocf, session->conn) != 0)
        return 1;
    if (mysql_errant_is_marked(session->ocf) ||
        !mysql_errant_log_is_harmless(session, errants))
        return ENODATA;
    rc = drop(session, errants);
    if (rc == 0)
        mysql_errant_after_drop(session->ocf, session->conn);
    return rc;
}

int mysql_harmless_drop(struct mysql_session *session)
{
    struct mysql_errants errants;
    int rc = 0;

    for (int round = 0; rc == 0 && find(session, &errants); round++) {
        rc = round < ROUNDS ? examine(session, &errants)
                            : postpone(session, "more keep coming");
        if (rc != 0 && rc != ENODATA)
            return rc;
        mysql_dialect_state(session->conn);
    }
    rc = mysql_displaced_note(session);
    if (rc != 0)
        return rc;
    return *mysql_conn_text(session->conn, "id") != '\0'
               ? 0
               : mysql_session_fail(session, "cannot query the server");
}

bool mysql_harmless_may_exist(const struct mysql_session *session)
{
    struct mysql_errants errants;

    return mysql_dialect_state(session->conn) && find(session, &errants) &&
           !errants.received;
}
