#include "agents/database/mysql/server/login.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/mysql/copy/install.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/report/pulse.h"
#include "lib/buf.h"
#include "lib/secret.h"

#define ACCOUNT "`" MYSQL_LOGIN_USER "`@`%s`"
#define IGNORE_ERRORS "DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END; "

enum {
    PASSWORD_BYTES = 41,
    INIT_FILE_BYTES = 64 << 20,
    /* Above Linux's ephemeral port range. */
    FIRST_PORT = 61000,
    PORTS = 4000,
    /* Those of them that SELinux lets the server bind: mysqld_port_t. */
    FIRST_CONFINED_PORT = 63132,
    CONFINED_PORTS = 33,
    TOO_MANY_CONNECTIONS = 1040,
    TLS_REQUIRED = 3159
};

/* In the run directory: the server was started with a thread pool. It has "tls" if the server requires that. */
static const char POOLED[] = "pooled";

static const char OPTIONS_HEAD[] =
    "[mariabackup]\nuser=" MYSQL_LOGIN_USER "\npassword=";

/* --- the account --- */

/* The password has every class of character, to satisfy password validation plugins. */
static int new_password(const struct ocf *ocf, char password[PASSWORD_BYTES])
{
    static const char *const classes[] = {
        "abcdefghijklmnop", "ABCDEFGHIJKLMNOP", "0123456789", "+-./:@_"};
    unsigned char bytes[PASSWORD_BYTES - 1];
    char text[sizeof OPTIONS_HEAD + PASSWORD_BYTES + 1];

    if (getentropy(bytes, sizeof bytes) != 0)
        return OCF_FAIL(ocf, 1, "cannot generate the agent's password: %s",
                        strerror(errno));
    for (size_t i = 0; i < sizeof bytes; i++)
        password[i] = classes[i % 4][bytes[i] % strlen(classes[i % 4])];
    password[sizeof bytes] = '\0';
    snprintf(text, sizeof text, "%s%s\n", OPTIONS_HEAD, password);
    return mysql_paths_share(ocf, MYSQL_LOGIN_OPTIONS, text);
}

static bool read_password(const struct ocf *ocf, char password[PASSWORD_BYTES])
{
    char text[sizeof OPTIONS_HEAD + PASSWORD_BYTES + 1] = "";

    mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_LOGIN_OPTIONS, text, sizeof text);
    return sscanf(text + strlen(OPTIONS_HEAD), "%40s", password) == 1;
}

/* Adds the statements that create the account, one on each line. `renew`: with a new password.
 * The time limit overrides the server's for MariaDB's own tools; 0 would not. */
static bool add_account(const struct ocf *ocf, bool renew, bool hashed,
                        struct buf *sql)
{
    static const char *const hosts[] = {"localhost", "127.0.0.1", "::1"};
    char password[PASSWORD_BYTES];

    if ((renew || !read_password(ocf, password)) &&
        new_password(ocf, password) != 0)
        return false;
    for (size_t i = 0; i < sizeof hosts / sizeof hosts[0]; i++) {
        buf_printf(sql, "DROP USER IF EXISTS " ACCOUNT ";\n", hosts[i]);
        buf_printf(sql,
                   hashed ? "EXECUTE IMMEDIATE CONCAT('CREATE USER " ACCOUNT
                            " IDENTIFIED BY PASSWORD ', QUOTE(PASSWORD('%s')), "
                            "' WITH MAX_STATEMENT_TIME 31536000 "
                            "PASSWORD EXPIRE NEVER');\n"
                          : "CREATE USER " ACCOUNT
                            " IDENTIFIED BY '%s' /*M! WITH MAX_STATEMENT_TIME "
                            "31536000 */ PASSWORD EXPIRE NEVER;\n",
                   hosts[i], password);
        buf_printf(sql, "GRANT ALL ON *.* TO " ACCOUNT " WITH GRANT OPTION;\n",
                   hosts[i]);
    }
    return true;
}

/* --- before the server starts --- */

static bool is_free(unsigned port)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons((uint16_t)port)};
    int on = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool bound =
        fd >= 0 &&
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        bind(fd, (struct sockaddr *)&address, sizeof address) == 0;

    if (fd >= 0)
        close(fd);
    return bound;
}

static unsigned choose_port(const struct ocf *ocf, bool mysql)
{
    const bool confined = paths_has_selinux();
    const unsigned lowest = confined ? FIRST_CONFINED_PORT : FIRST_PORT;
    const unsigned count = confined ? CONFINED_PORTS : PORTS;
    unsigned first = (unsigned)ocf_number(ocf, MYSQL_REPLICATION_PORT);
    char value[MYSQL_PATH_BYTES];

    if (ocf_given(ocf, MYSQL_ADMIN_PORT))
        return (unsigned)ocf_number(ocf, MYSQL_ADMIN_PORT);
    if (mysql_paths_option(ocf, mysql ? "admin[-_]port" : "extra[-_]port",
                           value))
        return (unsigned)strtoul(value, NULL, 10);
    for (unsigned i = 0; i < count; i++) {
        if (is_free(lowest + (first + i) % count))
            return lowest + (first + i) % count;
    }
    return 0;
}

unsigned mysql_login_add_options(const struct ocf *ocf, bool mysql,
                                 struct argv *argv)
{
    unsigned port = choose_port(ocf, mysql);
    char value[MYSQL_PATH_BYTES];

    mysql_paths_file(ocf, MYSQL_IN_RUN, MYSQL_LOGIN_INIT, value);
    argv_add(argv, "--init-file=%s", value);
    if (port == 0)
        return 0;
    argv_add(argv, "--%s-port=%u", mysql ? "admin" : "extra", port);
    if (!mysql_paths_option(
            ocf, mysql ? "admin[-_]address" : "extra[-_]max[-_]connections",
            value))
        argv_add(argv, "%s",
                 mysql ? "--admin-address=127.0.0.1"
                       : "--extra-max-connections=8");
    return port;
}

/* A new MySQL root has no password. Switch it to socket authentication, as in MariaDB, before
 * anyone can connect. */
static const char SECURE_ROOT[] =
    "ALTER USER root@localhost IDENTIFIED WITH auth_socket;\n";

/* CLONE refuses a donor whose max_allowed_packet is below 2 MB. */
static const char CLONE_PACKET[] =
    "SET GLOBAL max_allowed_packet="
    "CAST(GREATEST(@@GLOBAL.max_allowed_packet, 2097152) AS UNSIGNED);\n";

/* The server accepts only one --init-file, so the administrator's is appended to the
 * agent's. */
static bool append_configured(const struct ocf *ocf, struct buf *sql)
{
    char name[MYSQL_PATH_BYTES], path[MYSQL_PATH_BYTES], bytes[4096];
    struct as_user user;
    ssize_t len = -1;
    int fd = -1;

    if (!mysql_paths_option(ocf, "init_file", name) || name[0] == '\0')
        return true;
    mysql_paths_file(ocf, MYSQL_IN_DATA, name, path);
    errno = mysql_user_begin(ocf, &user);
    if (errno == 0)
        fd = open(name[0] == '/' ? name : path,
                  O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    while (fd >= 0 && (len = read(fd, bytes, sizeof bytes)) > 0 &&
           sql->len < INIT_FILE_BYTES)
        buf_bytes(sql, bytes, (size_t)len);
    as_user_end(&user);
    if (len != 0)
        ocf_reason(ocf, "init_file=%.60s: the user %.20s cannot read it: %s",
                   name, ocf_text(ocf, MYSQL_USER),
                   strerror(len > 0 ? EFBIG : errno));
    if (fd >= 0)
        close(fd);
    return len == 0;
}

/*
 * Until MariaDB 11.5, the current rows of a system-versioned table end in
 * January 2038. A later server takes them for history until the table is
 * rebuilt, so clients would see no rows, and replication would fail. That is
 * why this cannot wait for mariadb-upgrade, which reports a table that fails.
 * With NO_ZERO_DATE, a rebuild would leave the rows as they are. It must not
 * fail at a name that the server's character set lacks, or at rows that were
 * loaded past a CHECK constraint.
 */
static const char REBUILD_VERSIONED[] =
    "SET SESSION sql_mode='', max_statement_time=0, "
    "character_set_client=utf8mb4, collation_connection=utf8mb4_general_ci, "
    "check_constraint_checks=0;\n"
    "IF 0 /*M!110500 + 1 */ THEN BEGIN " IGNORE_ERRORS
    "FOR t IN (SELECT CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', "
    "REPLACE(table_name, '`', '``'), '`') name FROM information_schema.tables "
    "WHERE table_type='SYSTEM VERSIONED') DO BEGIN " IGNORE_ERRORS
    "EXECUTE IMMEDIATE CONCAT('SET @old=IF(EXISTS (SELECT 1 FROM ', t.name, "
    "' FOR SYSTEM_TIME AS OF ''2038-02-01''), 0, EXISTS (SELECT 1 FROM ', "
    "t.name, ' FOR SYSTEM_TIME AS OF ''2038-01-01''))'); "
    "IF @old THEN EXECUTE IMMEDIATE CONCAT('ALTER TABLE ', t.name, ' FORCE'); "
    "END IF; END; END FOR; END; END IF;\n"
    "SET SESSION sql_mode=DEFAULT, max_statement_time=DEFAULT, "
    "character_set_client=DEFAULT, collation_connection=DEFAULT, "
    "check_constraint_checks=DEFAULT;\n";

static int note_pool(const struct ocf *ocf)
{
    char value[MYSQL_PATH_BYTES];
    const bool pooled = mysql_paths_option(ocf, "thread_handling", value) &&
                        strncasecmp(value, "pool", 4) == 0;

    if (!pooled)
        return mysql_paths_remove(ocf, MYSQL_IN_RUN, POOLED);
    const bool secure =
        mysql_paths_option(ocf, "require_secure_transport", value) &&
        strcmp(value, "0") != 0 && strcasecmp(value, "OFF") != 0 &&
        strcasecmp(value, "FALSE") != 0;

    return mysql_paths_write(ocf, MYSQL_IN_RUN, POOLED, secure ? "tls" : "");
}

int mysql_login_prepare(const struct ocf *ocf)
{
    const bool mysql = mysql_paths_has(ocf, MYSQL_IN_DATA, "mysql.ibd");
    const bool fresh = mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_INSTALL_FRESH);
    struct buf sql = {0};
    bool ok;

    buf_printf(&sql, "SET SESSION sql_log_bin=0;\n"
                     "SET SESSION TRANSACTION READ WRITE;\n");
    if (mysql)
        buf_printf(&sql, "SET GLOBAL super_read_only=0;\n%s",
                   fresh ? SECURE_ROOT : "");
    else /* password_reuse_check rejects all passwords while transactions are read-only. */
        buf_printf(&sql,
                   "SET @strict=@@strict_password_validation, sql_log_off=1;\n"
                   "SET GLOBAL strict_password_validation=0;\n");
    ok = add_account(ocf, true, !mysql, &sql);
    if (mysql)
        buf_printf(&sql, "SET GLOBAL super_read_only=1;\n%s", CLONE_PACKET);
    else
        buf_printf(&sql, "SET GLOBAL strict_password_validation=@strict, "
                         "SESSION sql_log_off=0;\n");
    if (!mysql && mysql_paths_has_tables_before(ocf, "MariaDB 11.5"))
        buf_printf(&sql, "%s", REBUILD_VERSIONED);
    ok = ok && append_configured(ocf, &sql) && note_pool(ocf) == 0 &&
         mysql_paths_share(ocf, MYSQL_LOGIN_INIT, buf_text(&sql)) == 0;
    buf_free(&sql);
    return ok ? 0 : 1;
}

/* --- connecting --- */

static struct mysql_conn *open_reserved_port(const struct ocf *ocf,
                                             struct mysql_conn_target target)
{
    struct mysql_conn_failure failure;
    char port[16], host[MYSQL_PATH_BYTES];
    struct mysql_conn *conn;

    mysql_paths_read(ocf, MYSQL_IN_RUN, MYSQL_LOGIN_PORT, port, sizeof port);
    target.port = (unsigned)strtoul(port, NULL, 10);
    if (target.port == 0)
        return NULL;
    /* MariaDB's extra_port listens on the same addresses as its main port. */
    snprintf(host, sizeof host, "%s", ocf_text(ocf, MYSQL_BIND));
    host[strcspn(host, ",")] = '\0';
    target.socket = NULL;
    target.host = strcmp(host, "*") == 0 || strcmp(host, "0.0.0.0") == 0 ||
                          mysql_paths_has(ocf, MYSQL_IN_DATA, "mysql.ibd")
                      ? "127.0.0.1"
                  : strcmp(host, "::") == 0 ? "::1"
                                            : host;
    conn = mysql_conn_open(&target, &failure);
    /* If MariaDB 10.11 requires TLS, it answers as for a wrong password. */
    if (conn != NULL || target.tls ||
        (failure.refusal != TLS_REQUIRED &&
         !mysql_conn_is_denial(failure.refusal)))
        return conn;
    target.tls = true;
    return mysql_conn_open(&target, &failure);
}

/* NULL also without a thread pool. The server would log each attempt that lacks the TLS which it requires. */
static struct mysql_conn *open_past_pool(const struct ocf *ocf,
                                         struct mysql_conn_target target)
{
    char needs[8];

    if (!mysql_paths_has(ocf, MYSQL_IN_RUN, POOLED))
        return NULL;
    mysql_paths_read(ocf, MYSQL_IN_RUN, POOLED, needs, sizeof needs);
    target.tls = *needs != '\0';
    return open_reserved_port(ocf, target);
}

static struct mysql_conn_target own_target(const struct ocf *ocf,
                                           const char *password,
                                           uint64_t deadline_ms)
{
    const struct smallfile_dir owner = mysql_user_dir(ocf, "/");

    return (struct mysql_conn_target){.socket = ocf_text(ocf, MYSQL_SOCKET),
                                      .uid = owner.uid,
                                      .gid = owner.gid,
                                      .user = MYSQL_LOGIN_USER,
                                      .password = password,
                                      .deadline_ms = deadline_ms};
}

struct mysql_conn *mysql_login_open_as_test_user(
    const struct ocf *ocf, const char *socket_path, uint64_t deadline_ms,
    struct mysql_conn_failure *failure)
{
    char password[SECRET_MAX + 1] = "";
    struct mysql_conn_target target = own_target(ocf, password, deadline_ms);
    struct mysql_conn *conn = NULL;

    snprintf(password, sizeof password, "%s", ocf_text(ocf, MYSQL_TEST_PASSWD));
    target.user = ocf_text(ocf, MYSQL_TEST_USER);
    target.socket = socket_path;
    if (!ocf_given(ocf, MYSQL_TEST_PASSWD_FILE) ||
        mysql_param_password(ocf, MYSQL_TEST_PASSWD_FILE, password,
                             sizeof password) == 0)
        conn = mysql_conn_open(&target, failure);
    explicit_bzero(password, sizeof password);
    return conn;
}

/* Overrides the server's session defaults. Returns `conn`, which may be NULL; or closes it. */
static struct mysql_conn *begin_session(struct mysql_conn *conn,
                                        struct mysql_conn_failure *failure)
{
    /* A strict sql_mode would refuse a value above an option like maximum-tmp-table-size. MariaDB allocates
     * a part of tmp_table_size for each SHOW, and its query logs would show passwords. */
    static const char limits[] =
        "SET SESSION sql_select_limit=~0, max_join_size=~0, "
        "tmp_table_size=64<<20, max_heap_table_size=64<<20, "
        "group_concat_max_len=1<<20, wait_timeout=28800, max_error_count=64 "
        "/*M! , max_session_mem_used=1<<62, sql_log_off=1, slow_query_log=0, "
        "tmp_disk_table_size=~0, default_regex_flags='' */";

    if (conn == NULL ||
        (mysql_conn_exec(conn,
                         "SET SESSION sql_log_bin=0, sql_mode='', "
                         "autocommit=1, lock_wait_timeout=3, %s=0, "
                         "sql_safe_updates=0, completion_type=0",
                         mysql_dialect_of(conn)->time_limit) &&
         mysql_conn_exec(conn, "%s", limits) &&
         mysql_conn_exec(conn, "SET SESSION TRANSACTION READ WRITE")))
        return conn;
    failure->refusal = mysql_conn_is_refusal(conn) ? mysql_conn_errno(conn) : 0;
    snprintf(failure->why, sizeof failure->why, "cannot query the server: %s",
             mysql_conn_error(conn));
    mysql_conn_close(conn);
    return NULL;
}

/*
 * Creates the agent's account again. It keeps the stored password, which the
 * server may still have. A new one is made only if the account was dropped, and
 * a password policy refuses to create it with the old one.
 */
static void restore_account(const struct ocf *ocf, struct mysql_conn *conn)
{
    bool again = mysql_dialect_exec(conn, mysql_dialect_of(conn)->unlock);
    bool ok = false;

    for (bool renew = false; again; renew = true) {
        struct buf sql = {0};
        const char *last = "";

        ok = add_account(ocf, renew, false, &sql);
        for (char *rest = buf_text(&sql); ok && *rest != '\0';) {
            last = strsep(&rest, "\n");
            ok = mysql_conn_exec(conn, "%s", last);
        }
        again = !ok && !renew && strstr(last, "CREATE") == last &&
                mysql_conn_is_refusal(conn) &&
                mysql_conn_errno(conn) != MYSQL_LOCK_TIMEOUT;
        buf_free(&sql);
    }
    if (!ok)
        ocf_log(ocf, LOG_WARNING, "cannot create the account %s: %s",
                MYSQL_LOGIN_USER, mysql_conn_error(conn));
    mysql_dialect_exec(conn, mysql_dialect_of(conn)->lock);
}

static struct mysql_conn *open_plainly(const struct ocf *ocf, bool past_pool,
                                       uint64_t deadline_ms)
{
    char password[PASSWORD_BYTES] = "";
    const struct mysql_conn_target target =
        own_target(ocf, password, deadline_ms);
    struct mysql_conn_failure failure;

    if (!read_password(ocf, password))
        return NULL;
    struct mysql_conn *conn = past_pool ? open_past_pool(ocf, target) : NULL;

    return conn != NULL ? conn : mysql_conn_open(&target, &failure);
}

struct mysql_conn *mysql_login_peek(const struct ocf *ocf, uint64_t deadline_ms)
{
    struct mysql_conn_failure failure;

    return begin_session(open_plainly(ocf, true, deadline_ms), &failure);
}

bool mysql_login_try(const struct ocf *ocf, uint64_t deadline_ms)
{
    struct mysql_conn *conn = open_plainly(ocf, false, deadline_ms);

    mysql_conn_close(conn);
    return conn != NULL;
}

struct mysql_conn *mysql_login_open(const struct ocf *ocf, uint64_t deadline_ms,
                                    struct mysql_conn_failure *failure)
{
    char password[PASSWORD_BYTES] = "";
    const struct mysql_conn_target target =
        own_target(ocf, password, deadline_ms);
    struct mysql_conn *conn = NULL;
    bool restore = !read_password(ocf, password);

    *failure = (struct mysql_conn_failure){.refusal = 0};
    if (!restore)
        conn = open_past_pool(ocf, target);
    /* A login that bypasses the pool does not prove that clients get an answer. */
    const bool past_pool = conn != NULL;

    if (!restore && conn == NULL) {
        conn = mysql_conn_open(&target, failure);
        restore = conn == NULL && failure->refusal != 0 &&
                  failure->refusal != TOO_MANY_CONNECTIONS;
        if (conn == NULL && !restore && ocf_now_ms() < deadline_ms)
            conn = open_reserved_port(ocf, target);
    }
    if (restore)
        conn = mysql_login_open_as_test_user(ocf, target.socket, deadline_ms,
                                             failure);
    conn = begin_session(conn, failure);
    if (conn != NULL && restore)
        restore_account(ocf, conn);
    if (conn != NULL && !past_pool)
        pulse_note_login(ocf);
    return conn;
}

struct mysql_conn *mysql_login_send(const struct database *database,
                                    const char *setting, const char *statement,
                                    uint64_t *id)
{
    struct mysql_conn_failure failure;
    struct mysql_conn *other =
        mysql_login_open(database->ocf, database->deadline_ms, &failure);

    if (other == NULL || !mysql_conn_exec(other, "SET SESSION %s", setting) ||
        !mysql_conn_exec(other, "SELECT CONNECTION_ID() AS id")) {
        mysql_conn_close(other);
        return NULL;
    }
    *id = mysql_conn_number(other, "id");
    mysql_conn_send(other, statement);
    return other;
}
