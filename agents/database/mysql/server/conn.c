#include "agents/database/mysql/server/conn.h"

#include <assert.h>
#include <dlfcn.h>
#include <errmsg.h>
#include <errno.h>
#include <fcntl.h>
#include <mysql.h>
#include <nss.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/common/library.h"
#include "agents/database/rules/phrases.h"
#include "agents/database/runtime/budget.h"
#include "lib/buf.h"
#include "lib/mem.h"

/* The functions of libmariadb that are used. */
#define FUNCTIONS(F)                                                           \
    F(mysql_init)                                                              \
    F(mysql_optionsv)                                                          \
    F(mysql_real_connect)                                                      \
    F(mysql_real_query)                                                        \
    F(mysql_send_query)                                                        \
    F(mysql_real_escape_string)                                                \
    F(mysql_store_result)                                                      \
    F(mysql_fetch_row)                                                         \
    F(mysql_fetch_fields)                                                      \
    F(mysql_num_fields)                                                        \
    F(mysql_field_count)                                                       \
    F(mysql_free_result)                                                       \
    F(mysql_errno)                                                             \
    F(mysql_error)                                                             \
    F(mysql_get_server_info)                                                   \
    F(mysql_close)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

struct quoted {
    struct quoted *next;
    char text[];
};

struct mysql_conn {
    MYSQL *mysql;
    struct quoted *quoted; /* the results of mysql_conn_quote */
    MYSQL_RES *result;
    MYSQL_ROW row;
    uint64_t deadline_ms;
    unsigned error;
    bool lacks_tmpdir; /* the process list could not be read as a table */
    char text[MYSQL_ERROR_BYTES];
};

/* Global, because libmariadb passes no context to its I/O callback. */
static uint64_t deadline;

/* Before the first connection, libmariadb looks up its port in every NSS services database,
 * and OpenSSL reads its configuration. That takes a quarter of a monitor's time, and a socket
 * connection needs neither. */
static bool load(char why[MYSQL_ERROR_BYTES])
{
    const uint64_t no_load_config = 0x80;
    int (*init)(uint64_t, const void *);

    library.handle = library_open(
        "libmariadb.so.3", "Debian: libmariadb3, RHEL: mariadb-connector-c",
        functions, why, MYSQL_ERROR_BYTES);
    if (library.handle == NULL)
        return false;
    __nss_configure_lookup("services", "files");
    *(void **)&init = dlsym(library.handle, "OPENSSL_init_crypto");
    if (init != NULL)
        init(no_load_config, NULL);
    return true;
}

static int await(my_socket handle, my_bool reads, int timeout_ms)
{
    (void)timeout_ms;
    return budget_poll(handle, reads ? POLLIN : POLLOUT, deadline);
}

/*
 * A client that has asked for TLS gets an error of the client library instead
 * of 1040, whose text quotes the server's error.
 */
bool mysql_conn_is_full(uint64_t error, const char *text)
{
    return error == 1040 ||
           (error == CR_CONNECTION_ERROR && strstr(text, ": 1040 - ") != NULL);
}

/* libmariadb reports a timeout in `await` as a lost connection. */
static const char *error_text(const struct mysql_conn *conn)
{
    const unsigned error = library.mysql_errno(conn->mysql);
    const char *text = library.mysql_error(conn->mysql);

    if (ocf_now_ms() >= deadline &&
        (error == CR_SERVER_LOST || error == CR_SERVER_GONE_ERROR))
        return "no answer in time";
    return mysql_conn_is_full(error, text) ? MYSQL_SERVER_FULL : text;
}

static void free_result(struct mysql_conn *conn)
{
    if (conn->result != NULL)
        library.mysql_free_result(conn->result);
    conn->result = NULL;
    conn->row = NULL;
}

void mysql_conn_set_deadline(struct mysql_conn *conn, uint64_t deadline_ms)
{
    conn->deadline_ms = deadline = deadline_ms;
}

/* The socket's directory belongs to the server's user, who must not be able to lead root to
 * another program's socket. Returns a descriptor that names the socket, or -1 with errno. */
static int find_socket(const struct mysql_conn_target *target)
{
    struct as_user user;
    struct stat info;
    int fd = -1;

    errno = as_user_begin(&user, target->uid, target->gid);
    if (errno == 0)
        fd = open(target->socket, O_PATH | O_CLOEXEC);
    as_user_end(&user);
    if (fd < 0 || (fstat(fd, &info) == 0 && info.st_uid == target->uid))
        return fd;
    close(fd);
    errno = EACCES;
    return -1;
}

/* NULL, or why it failed. */
static const char *log_in(struct mysql_conn *conn,
                          const struct mysql_conn_target *target)
{
    const int fd = target->socket != NULL ? find_socket(target) : -1;
    char path[32];
    bool connected;

    if (target->socket != NULL && fd < 0)
        return errno == EACCES ? "the socket is not the server's user's"
                               : strerror(errno);
    snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    connected = library.mysql_real_connect(
                    conn->mysql, target->host, target->user, target->password,
                    NULL, target->port, fd >= 0 ? path : NULL, 0) != NULL;
    if (fd >= 0)
        close(fd);
    if (connected)
        return NULL;
    conn->error = library.mysql_errno(conn->mysql);
    return fd >= 0 && conn->error == CR_CONNECTION_ERROR
               ? "no server accepts connections there"
               : error_text(conn);
}

struct mysql_conn *mysql_conn_open(const struct mysql_conn_target *target,
                                   struct mysql_conn_failure *failure)
{
    const my_bool off = 0, tls = target->tls;
    const unsigned second = 1, protocol = target->socket != NULL
                                              ? MYSQL_PROTOCOL_SOCKET
                                              : MYSQL_PROTOCOL_TCP;
    const unsigned never = 0;
    struct mysql_conn *conn;
    const char *why;

    assert(target->socket != NULL || target->host != NULL);
    failure->refusal = 0;
    failure->hopeless = library.handle == NULL && !load(failure->why);
    if (failure->hopeless)
        return NULL;
    conn = mem_calloc(1, sizeof *conn);
    mysql_conn_set_deadline(conn, target->deadline_ms);
    conn->mysql = library.mysql_init(NULL);
    if (conn->mysql == NULL)
        abort();
    library.mysql_optionsv(conn->mysql, MYSQL_OPT_CONNECT_TIMEOUT, &second);
    library.mysql_optionsv(conn->mysql, MYSQL_OPT_PROTOCOL, &protocol);
    library.mysql_optionsv(conn->mysql, MARIADB_OPT_IO_WAIT, await);
    /*
     * Otherwise libmariadb 3.4 refuses a server without TLS, even on these
     * connections.
     */
    library.mysql_optionsv(conn->mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &off);
    library.mysql_optionsv(conn->mysql, MYSQL_OPT_SSL_ENFORCE, &tls);
    if (target->socket == NULL && !target->remote)
        library.mysql_optionsv(conn->mysql, MYSQL_OPT_BIND,
                               strchr(target->host, ':') != NULL ? "::1"
                                                                 : "127.0.0.1");
    /* Otherwise the server could ask for any file that root can read. */
    library.mysql_optionsv(conn->mysql, MYSQL_OPT_LOCAL_INFILE, &never);
    why = log_in(conn, target);
    if (why == NULL)
        return conn;
    if (mysql_conn_is_refusal(conn))
        failure->refusal = conn->error;
    snprintf(failure->why, sizeof failure->why,
             PHRASES_CANNOT_CONNECT "%.100s as %.60s: %s",
             target->socket != NULL ? target->socket : target->host,
             target->user, why);
    mysql_conn_close(conn);
    return NULL;
}

void mysql_conn_close(struct mysql_conn *conn)
{
    if (conn == NULL)
        return;
    free_result(conn);
    library.mysql_close(conn->mysql);
    for (struct quoted *next, *each = conn->quoted; each != NULL; each = next) {
        next = each->next;
        explicit_bzero(each->text, strlen(each->text));
        free(each);
    }
    free(conn);
}

void mysql_conn_send(struct mysql_conn *conn, const char *statement)
{
    deadline = conn->deadline_ms;
    library.mysql_send_query(conn->mysql, statement, strlen(statement));
}

static bool run(struct mysql_conn *conn, const char *sql)
{
    free_result(conn);
    conn->error = 0;
    deadline = conn->deadline_ms;
    if (library.mysql_real_query(conn->mysql, sql, strlen(sql)) == 0) {
        conn->result = library.mysql_store_result(conn->mysql);
        mysql_conn_next(conn);
        if (conn->result != NULL || library.mysql_field_count(conn->mysql) == 0)
            return true;
    }
    conn->error = library.mysql_errno(conn->mysql);
    snprintf(conn->text, sizeof conn->text, "%s", error_text(conn));
    return false;
}

/* --- the process list without a temporary file --- */

#define SCHEMA "information_schema."
static const char PROCESS_LIST[] = SCHEMA "processlist";

/*
 * Adds a column of the process list as an SQL literal. The text is cut, because
 * a longer column would need a temporary file again, and the server ends a
 * session that exceeds max_allowed_packet. A client's statement may have any
 * bytes, so those beyond ASCII are replaced.
 */
static void add_literal(struct mysql_conn *conn, const char *text, bool is_info,
                        struct buf *sql)
{
    enum { CROWDED_BYTES = 512 << 10, BRIEF_BYTES = 32 };
    char cut[500], escaped[2 * sizeof cut];

    if (text == NULL) {
        buf_printf(sql, ",NULL");
        return;
    }
    snprintf(cut, sizeof cut, "%s", text);
    if (is_info && sql->len > CROWDED_BYTES)
        cut[BRIEF_BYTES] = '\0';
    for (char *at = cut; is_info && *at != '\0'; at++) {
        if ((unsigned char)*at > 127)
            *at = '?';
    }
    library.mysql_real_escape_string(conn->mysql, escaped, cut, strlen(cut));
    buf_printf(sql, ",'%s'", escaped);
}

static bool run_on_shown_list(struct mysql_conn *conn, char *query)
{
    enum { ID, USER, HOST, DB, COMMAND, TIME, STATE, INFO };
    static const int texts[] = {USER, HOST, DB, COMMAND, STATE, INFO};
    struct buf sql = {0};

    if (!run(conn, "SHOW FULL PROCESSLIST"))
        return false;
    buf_printf(&sql, "WITH processlist (id, time, time_ms, user, host, db, "
                     "command, state, info) AS (VALUES ");
    while (conn->row != NULL) {
        const char *time = conn->row[TIME] != NULL ? conn->row[TIME] : "0";

        buf_printf(&sql, "(%s,%s,%s000", conn->row[ID], time, time);
        for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
            add_literal(conn, conn->row[texts[i]], texts[i] == INFO, &sql);
        buf_printf(&sql, ")%s", mysql_conn_next(conn) ? "," : "");
    }
    for (char *at = query; (at = strstr(at, PROCESS_LIST)) != NULL;)
        memset(at, ' ', strlen(SCHEMA));
    buf_printf(&sql, ") %s", query);
    conn->lacks_tmpdir = run(conn, buf_text(&sql));
    buf_free(&sql);
    return conn->lacks_tmpdir;
}

/*
 * Any error of the server leads to the fallback. A tmpdir that is full, missing
 * or read-only gives a different error number in each case.
 */
static bool run_on_list(struct mysql_conn *conn, char *query)
{
    if (conn->lacks_tmpdir)
        return run_on_shown_list(conn, query);
    return run(conn, query) ||
           (mysql_conn_is_refusal(conn) && run_on_shown_list(conn, query));
}

/* --- statements --- */

static bool send_statement(struct mysql_conn *conn, const char *format,
                           va_list list)
{
    char *sql = NULL;
    const int len = vasprintf(&sql, format, list);

    if (len < 0)
        abort();
    const bool ok = strncmp(sql, "SELECT ", 7) == 0 &&
                            strstr(sql, PROCESS_LIST) != NULL &&
                            mysql_conn_is_mariadb(conn)
                        ? run_on_list(conn, sql)
                        : run(conn, sql);

    /* The statement may contain a password. */
    explicit_bzero(sql, (size_t)len);
    free(sql);
    return ok;
}

bool mysql_conn_exec(struct mysql_conn *conn, const char *format, ...)
{
    va_list list;
    bool ok;

    va_start(list, format);
    ok = send_statement(conn, format, list);
    va_end(list);
    return ok;
}

uint64_t mysql_conn_count(struct mysql_conn *conn, const char *format, ...)
{
    va_list list;

    va_start(list, format);
    send_statement(conn, format, list);
    va_end(list);
    return conn->row != NULL && conn->row[0] != NULL
               ? strtoull(conn->row[0], NULL, 10)
               : 0;
}

bool mysql_conn_next(struct mysql_conn *conn)
{
    conn->row =
        conn->result != NULL ? library.mysql_fetch_row(conn->result) : NULL;
    return conn->row != NULL;
}

const char *mysql_conn_text(const struct mysql_conn *conn, const char *column)
{
    MYSQL_FIELD *fields;

    if (conn->row == NULL)
        return "";
    fields = library.mysql_fetch_fields(conn->result);
    for (unsigned i = 0; i < library.mysql_num_fields(conn->result); i++) {
        if (strcasecmp(fields[i].name, column) == 0)
            return conn->row[i] != NULL ? conn->row[i] : "";
    }
    return "";
}

uint64_t mysql_conn_number(const struct mysql_conn *conn, const char *column)
{
    return strtoull(mysql_conn_text(conn, column), NULL, 10);
}

const char *mysql_conn_quote(struct mysql_conn *conn, const char *text)
{
    struct quoted *quoted =
        mem_calloc(1, sizeof *quoted + 2 * strlen(text) + 3);
    unsigned long len = library.mysql_real_escape_string(
        conn->mysql, quoted->text + 1, text, strlen(text));

    quoted->text[0] = quoted->text[len + 1] = '\'';
    quoted->next = conn->quoted;
    conn->quoted = quoted;
    return quoted->text;
}

const char *mysql_conn_quoted(struct mysql_conn *conn, const char *column)
{
    return mysql_conn_quote(conn, mysql_conn_text(conn, column));
}

unsigned mysql_conn_errno(const struct mysql_conn *conn)
{
    return conn->error;
}

const char *mysql_conn_error(const struct mysql_conn *conn)
{
    return conn->text;
}

bool mysql_conn_is_refusal(const struct mysql_conn *conn)
{
    unsigned error = conn->error;

    return error != 0 && (error < CR_MIN_ERROR ||
                          (error > CR_MAX_ERROR && error < CER_MIN_ERROR));
}

bool mysql_conn_is_denial(unsigned error)
{
    static const unsigned denials[] = {1045, 1130, 1698, 1820,
                                       1862, 3118, 4151};

    for (size_t i = 0; i < sizeof denials / sizeof denials[0]; i++) {
        if (error == denials[i])
            return true;
    }
    return false;
}

void mysql_conn_set_error(struct mysql_conn *conn, const char *why)
{
    snprintf(conn->text, sizeof conn->text, "%s", why);
}

bool mysql_conn_is_mariadb(const struct mysql_conn *conn)
{
    return strstr(library.mysql_get_server_info(conn->mysql), "MariaDB") !=
           NULL;
}

/* MariaDB 10 puts "5.5.5-" first, for old clients. The library removes that only if it recognizes the server. */
void mysql_conn_version(const struct mysql_conn *conn,
                        char version[SERVER_VERSION_BYTES])
{
    const char *number = library.mysql_get_server_info(conn->mysql);

    if (strncmp(number, "5.5.5-", 6) == 0)
        number += 6;
    server_version_print(mysql_conn_is_mariadb(conn) ? "MariaDB" : "MySQL",
                         number, version);
}
