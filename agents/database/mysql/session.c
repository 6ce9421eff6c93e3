#include "agents/database/mysql/session.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/copy/install.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/former_replica.h"
#include "agents/database/mysql/replication/log_reset.h"
#include "agents/database/mysql/role/logging.h"
#include "agents/database/mysql/server/accepted.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/error_log.h"
#include "agents/database/mysql/server/listeners.h"
#include "agents/database/mysql/server/login.h"
#include "agents/database/mysql/server/old_notes.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/pulse.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/mysql/start.h"
#include "agents/database/server/startup.h"
#include "lib/mem.h"

enum { CONNECT_MS = 2000, RECONSIDER_MS = 250 };

static const char STARTING[] = "the server is starting or recovering its data";

/* A backup locks the system tables, and loading a dump drops them for a moment. */
static bool is_table_unavailable(unsigned error)
{
    return error == MYSQL_LOCK_TIMEOUT || error == MYSQL_NO_TABLE ||
           error == MYSQL_INVALID_VIEW;
}

int mysql_session_fail(const struct mysql_session *session, const char *what)
{
    assert(session->conn != NULL);
    if (is_table_unavailable(mysql_conn_errno(session->conn)))
        return database_trouble(session->database, "%s: %s", what,
                                mysql_conn_error(session->conn));
    return OCF_FAIL(session->ocf, 1, "%s: %s", what,
                    mysql_conn_error(session->conn));
}

int mysql_session_spare(const struct mysql_session *session, const char *what)
{
    struct mysql_conn *conn = session->conn;
    char error[MYSQL_ERROR_BYTES];

    if (!session->writable || is_table_unavailable(mysql_conn_errno(conn)))
        return mysql_session_fail(session, what);
    snprintf(error, sizeof error, "%s", mysql_conn_error(conn));
    if (mysql_dialect_exec(conn, session->dialect->standbys) &&
        mysql_conn_number(conn, "Server_id") == 0)
        return database_trouble(session->database, "%s: %s", what, error);
    return OCF_FAIL(session->ocf, 1, "%s: %s", what, error);
}

/* The steps that need a running server, once after each start. */
static int finish_start(struct mysql_session *session)
{
    const struct database *database = session->database;
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;

    mysql_overrides_trust(ocf, conn, false);
    /*
     * The replication password is checked before the data are changed, because
     * the start cannot finish without it.
     */
    return mysql_paths_remove(ocf, MYSQL_IN_DATA, MYSQL_INSTALL_FRESH) != 0 ||
           mysql_account_password(ocf, conn) == NULL ||
           mysql_adoption_mark(database, conn) != 0 ||
           mysql_account_create(database, conn) != 0 ||
           mysql_adoption_join(ocf, conn) != 0 ||
           mysql_former_replica_drop_name(ocf, conn) != 0 ||
           (mysql_copy_is_new(ocf) &&
            (mysql_copy_continue(database, conn) != 0 ||
             mysql_crash_marker_remove(ocf) != 0)) ||
           mysql_start_done(ocf) != 0;
}

int mysql_session_connect(struct mysql_session *session)
{
    const struct database *database = session->database;
    bool starting = mysql_start_is_pending(session->ocf);
    uint64_t attempt_ms = ocf_now_ms() + CONNECT_MS;
    struct mysql_conn_failure failure;

    if (session->conn == NULL)
        session->conn =
            mysql_login_open(session->ocf,
                             starting && attempt_ms < database->deadline_ms
                                 ? attempt_ms
                                 : database->deadline_ms,
                             &failure);
    if (session->conn != NULL) {
        mysql_conn_set_deadline(session->conn, database->deadline_ms);
        session->dialect = mysql_dialect_of(session->conn);
        if (mysql_listeners_note(session->ocf, session->conn, starting) != 0 ||
            mysql_pulse_note_logs(session->ocf, session->conn, starting) != 0)
            return 1;
        if (!mysql_site_correct_id(database, session->conn))
            return mysql_session_fail(session, "cannot set server_id");
        if (!mysql_log_reset_finish(session->ocf, session->conn))
            return database_trouble(database, "cannot restore the GTIDs: %s",
                                    mysql_conn_error(session->conn));
        mysql_logging_note(session->ocf, session->conn);
        return starting ? finish_start(session) : 0;
    }
    session->denied = mysql_conn_is_denial(failure.refusal);
    if (session->denied)
        return database_trouble(
            database,
            "Access denied for " MYSQL_LOGIN_USER
            " and for test_user: set test_passwd_file. Details: %s",
            failure.why);
    if (failure.refusal != 0)
        return database_trouble(database, "%s", failure.why);
    if (starting && !failure.hopeless)
        return database_trouble(database, "%s", STARTING);
    return OCF_FAIL(session->ocf, 1, "%s", failure.why);
}

bool mysql_session_answers(void *context, uint64_t until_ms)
{
    const struct mysql_session *session = context;
    struct mysql_conn_failure failure;
    struct mysql_conn *conn =
        mysql_login_open(session->ocf, until_ms, &failure);
    bool answers = conn != NULL || failure.refusal != 0;

    mysql_conn_close(conn);
    return answers || (session->database->purpose != DATABASE_TO_STOP &&
                       mysql_start_is_demotion(session->ocf));
}

struct attempt {
    struct mysql_session *session;
    int rc;
};

/* Any outcome other than "still starting" ends the wait, and is passed on in `rc`. */
static enum startup_state probe(void *context, char why[DRIVER_TROUBLE_BYTES])
{
    struct attempt *attempt = context;
    const char *trouble = attempt->session->database->trouble;

    attempt->rc = mysql_session_connect(attempt->session);
    snprintf(why, DRIVER_TROUBLE_BYTES, "%s", STARTING);
    return attempt->rc == EBUSY && strcmp(trouble, STARTING) == 0
               ? STARTUP_LOADING
               : STARTUP_READY;
}

int mysql_session_await_until(struct mysql_session *session, uint64_t until_ms)
{
    const struct database *database = session->database;
    struct attempt attempt = {.session = session};
    int rc = startup_await(database, &until_ms, probe, &attempt);

    if (rc != 0 && rc != EBUSY) {
        mysql_start_note_failure(session->ocf);
        mysql_error_log_explain(session->ocf);
    }
    if (rc == 0 && attempt.rc == 0)
        database->trouble[0] = '\0';
    return rc != 0 ? rc : attempt.rc;
}

int mysql_session_await(struct mysql_session *session)
{
    return mysql_session_await_until(session, session->database->progress_ms);
}

/*
 * Waits for crash recovery, and keeps checking whether another node has been
 * promoted (mysql_start_reconsider). If that were left to the next monitor, the
 * recovery could commit the tail (tail.h) before then.
 */
static int await_recovery(struct mysql_session *session)
{
    const struct database *database = session->database;

    while (ocf_now_ms() + RECONSIDER_MS < database->progress_ms) {
        const int rc =
            mysql_session_await_until(session, ocf_now_ms() + RECONSIDER_MS);

        if (rc != EBUSY || strcmp(database->trouble, STARTING) != 0)
            return rc;
        if (mysql_start_reconsider(database) != 0)
            return 1;
    }
    return mysql_session_await(session);
}

static int try_start(struct mysql_session *session, bool replaced)
{
    struct program_seen program;
    int rc = OCF_SUCCESS;

    program_look(session->ocf, &program);
    if (program.state != PROGRAM_RUNS)
        rc = mysql_start_server(session->database, replaced);
    if (rc != OCF_SUCCESS)
        return rc;
    rc = await_recovery(session);
    return rc == 0 || rc == EBUSY ? OCF_SUCCESS : OCF_ERR_GENERIC;
}

int mysql_session_begin(void *context, bool replaced)
{
    struct mysql_session *session = context;
    int code = try_start(session, replaced);
    struct program_seen program;

    /*
     * A failed start is repeated at most twice: once without the cut of the
     * tail, and once with the last options that worked.
     */
    for (int i = 0; i < 2 && code != OCF_SUCCESS && session->conn == NULL &&
                    mysql_start_is_pending(session->ocf);
         i++) {
        program_look(session->ocf, &program);
        if (!program_has_ended(&program) ||
            !mysql_accepted_can_help(session->ocf) ||
            program_stop(session->ocf) != OCF_SUCCESS)
            break;
        code = try_start(session, replaced);
    }
    return code;
}

int mysql_session_start_empty(struct mysql_session *session)
{
    mysql_conn_close(session->conn);
    session->conn = NULL;
    return mysql_start_server(session->database, false) != OCF_SUCCESS
               ? 1
               : mysql_session_await(session);
}

void *mysql_session_enter(const struct database *database)
{
    struct mysql_session *session = mem_calloc(1, sizeof *session);

    session->database = database;
    session->ocf = database->ocf;
    mysql_old_notes_hand_over(session->ocf, mysql_paths_datadir(session->ocf));
    return session;
}

void mysql_session_leave(void *context)
{
    struct mysql_session *session = context;

    mysql_conn_close(session->conn);
    free(session);
}
