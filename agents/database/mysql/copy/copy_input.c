#include "agents/database/mysql/copy/copy_input.h"

#include <inttypes.h>
#include <string.h>

#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "lib/buf.h"

static void add(struct buf *text, const char *name, const char *value)
{
    if (*value != '\0')
        buf_printf(text, "%s %s\n", name, value);
}

static int save(const struct ocf *ocf, const char *name, struct buf *text)
{
    int rc = mysql_paths_write(ocf, MYSQL_IN_DATA, name, buf_text(text));

    explicit_bzero(text->data, text->len);
    buf_free(text);
    return rc;
}

static bool add_variables(struct mysql_conn *conn,
                          void (*print)(struct buf *, const char *,
                                        const char *),
                          const char *condition, struct buf *text)
{
    if (!mysql_conn_exec(conn, "SHOW GLOBAL VARIABLES WHERE %s", condition))
        return false;
    do {
        if (*mysql_conn_text(conn, "Value") != '\0')
            print(text, mysql_conn_text(conn, "Variable_name"),
                  mysql_conn_text(conn, "Value"));
    } while (mysql_conn_next(conn));
    return true;
}

/*
 * Lists MySQL's tablespaces that have an absolute path, for data that stay for
 * good. Such data have these paths only in their dictionary, where the script's
 * `browse` cannot see them. The system tablespace and the usual undo files are
 * left out: the swap moves them, and the server finds them by its options. A
 * path that is more than one line becomes "/", which `browse` always refuses.
 */
static bool add_outside(const struct ocf *ocf, struct mysql_conn *conn,
                        struct buf *text)
{
    if (mysql_conn_is_mariadb(conn) ||
        !mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_UNIQUE))
        return true;
    if (!mysql_conn_exec(
            conn, "SELECT CONCAT(space, ' ', IF(INSTR(path, CHAR(10)), '/', "
                  "path)) AS line FROM "
                  "information_schema.innodb_datafiles WHERE space>0 "
                  "AND path LIKE '/%%' AND path NOT RLIKE '/undo_00[12]$'"))
        return false;
    do {
        add(text, "outside", mysql_conn_text(conn, "line"));
    } while (mysql_conn_next(conn));
    return true;
}

/* The files that the server only reads. No copy and no backup has them. */
static void add_own_files(const struct ocf *ocf, struct buf *text)
{
    static const char *const options[] = {"init_file",
                                          "ft_stopword_file",
                                          "des_key_file",
                                          "ssl_capath",
                                          "ssl_crlpath",
                                          "gssapi_keytab_path",
                                          "hashicorp_key_management_vault_ca",
                                          "validate_password.dictionary_file"};
    char path[MYSQL_PATH_BYTES];

    add(text, "own_file", ocf_text(ocf, MYSQL_CONFIG));
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        if (mysql_paths_option(ocf, options[i], path))
            add(text, "own_file", path);
    }
}

int mysql_copy_input_layout(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct buf text = {0};

    if (!add_variables(
            conn, add,
            "Variable_name IN ("
            /* The data. */
            "'innodb_log_group_home_dir','innodb_undo_directory',"
            "'innodb_data_home_dir','innodb_data_file_path',"
            "'innodb_doublewrite_dir','aria_log_dir_path','log_bin_basename',"
            "'log_bin_index','relay_log_basename','relay_log_index',"
            /* What the server does not start without. */
            "'log_error','slow_query_log_file','general_log_file','socket',"
            "'pid_file','tmpdir','innodb_tmpdir','secure_file_priv',"
            "'innodb_temp_tablespaces_dir',"
            /* For the server that repairs a copy. mariadb-backup ignores it. */
            "'innodb_use_native_aio',"
            /* What a server on the replaced data needs besides. */
            "'innodb_page_size','innodb_undo_tablespaces','aria_block_size',"
            "'lower_case_table_names','plugin_dir',"
            "'file_key_management_encryption_algorithm',"
            /* Keys and certificates. */
            "'file_key_management_filename','file_key_management_filekey',"
            "'keyring_file_data','keyring_encrypted_file_data') OR "
            "Variable_name REGEXP 'ssl_(ca|cert|crl|key)$'",
            &text) ||
        !add_outside(ocf, conn, &text)) {
        buf_free(&text);
        return OCF_FAIL(ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(conn));
    }
    if (!mysql_conn_is_mariadb(conn) &&
        mysql_conn_exec(conn, "SELECT status_value AS path FROM "
                              "performance_schema.keyring_component_status "
                              "WHERE status_key='Data_file'"))
        add(&text, "keyring_file_data", mysql_conn_text(conn, "path"));
    if (mysql_conn_exec(conn,
                        "SELECT GROUP_CONCAT(DISTINCT plugin_library SEPARATOR "
                        "';') AS list FROM information_schema.plugins WHERE "
                        "plugin_type IN ('ENCRYPTION','KEYRING','STORAGE "
                        "ENGINE') OR plugin_name LIKE 'provider%%'"))
        add(&text,
            mysql_conn_is_mariadb(conn) ? "plugin_load" : "early_plugin_load",
            mysql_conn_text(conn, "list"));
    add_own_files(ocf, &text);
    return save(ocf, "hotwarm.layout", &text);
}

/* `names` ends with NULL. */
static void add_configured(const struct ocf *ocf, const char *const *names,
                           struct buf *text)
{
    char value[MYSQL_PATH_BYTES];

    for (; *names != NULL; names++) {
        if (mysql_paths_option(ocf, *names, value))
            add(text, *names, value);
    }
}

/*
 * Adds a log's base name as the server would derive it from the option, which
 * is without an extension.
 */
static void add_basename(const struct ocf *ocf, const char *log,
                         bool with_index, struct buf *text)
{
    char value[MYSQL_PATH_BYTES], *dot;

    if (!mysql_paths_option(ocf, log, value) || value[0] == '\0')
        return;
    dot = strrchr(value, '.');
    if (dot != NULL && strchr(dot, '/') == NULL)
        *dot = '\0';
    buf_printf(text, "%s_basename %s\n", log, value);
    if (with_index)
        buf_printf(text, "%s_index %s.index\n", log, value);
}

static const char *const INITIALIZED[] = {
    "innodb_log_group_home_dir", "innodb_undo_directory",
    "innodb_data_home_dir",      "innodb_data_file_path",
    "aria_log_dir_path",         NULL};

int mysql_copy_input_install(const struct ocf *ocf)
{
    struct buf text = {0};

    add_configured(ocf, INITIALIZED, &text);
    add_basename(ocf, "log_bin", false, &text);
    return save(ocf, "hotwarm.layout", &text);
}

int mysql_copy_input_stopped(const struct ocf *ocf)
{
    static const char *const names[] = {"innodb_doublewrite_dir",
                                        "log_bin_index",
                                        "relay_log_index",
                                        "log_error",
                                        "slow_query_log_file",
                                        "general_log_file",
                                        "tmpdir",
                                        "innodb_tmpdir",
                                        "secure_file_priv",
                                        "innodb_temp_tablespaces_dir",
                                        "file_key_management_filename",
                                        "file_key_management_filekey",
                                        "keyring_file_data",
                                        "keyring_encrypted_file_data",
                                        "ssl_ca",
                                        "ssl_cert",
                                        "ssl_crl",
                                        "ssl_key",
                                        NULL};
    struct buf text = {0};

    add_configured(ocf, INITIALIZED, &text);
    add_configured(ocf, names, &text);
    add_basename(ocf, "log_bin", true, &text);
    add_basename(ocf, "relay_log", true, &text);
    add(&text, "log_error", ocf_text(ocf, MYSQL_LOG));
    add_own_files(ocf, &text);
    /*
     * Only a running server can list the tablespaces outside its directory.
     * This line makes the script's `browse` refuse the data.
     */
    add(&text, "outside", "0 /");
    return save(ocf, "hotwarm.layout", &text);
}

/*
 * CLONE refuses a recipient on which these differ from the donor's, although
 * they say nothing about the files.
 */
#define COMPARED                                                               \
    "'character_set_server','collation_server','character_set_filesystem'"

void mysql_copy_input_option(struct buf *text, const char *name,
                             const char *value)
{
    if (value == NULL) {
        buf_printf(text, "loose-%s\n", name);
        return;
    }
    buf_printf(text, "loose-%s=\"", name);
    for (; *value != '\0'; value++) {
        if (strchr("\\\"\n", *value) != NULL)
            buf_u8(text, '\\');
        buf_u8(text, *value == '\n' ? 'n' : (uint8_t)*value);
    }
    buf_printf(text, "\"\n");
}

static int write_options(const struct mysql_session *session, const char *donor)
{
    char plugins[MYSQL_PATH_BYTES];
    struct mysql_conn_failure failure;
    struct mysql_conn *remote;
    struct buf text = {0};

    buf_printf(&text, "[mysqld]\n");
    if (!add_variables(session->conn, mysql_copy_input_option,
                       "Variable_name IN (" COMPARED ",'basedir','plugin_dir',"
                       "'character_sets_dir','lc_messages_dir',"
                       "'lower_case_table_names','innodb_page_size',"
                       "'innodb_use_native_aio','tls_version') OR "
                       "Variable_name REGEXP '^(clone_|keyring_[a-z]+_)'",
                       &text)) {
        buf_free(&text);
        return OCF_FAIL(session->ocf, 1, "cannot query the server: %s",
                        mysql_conn_error(session->conn));
    }
    /*
     * CLONE encrypts the keys of encrypted tables again, so the empty server
     * needs this node's keyring.
     */
    if (mysql_paths_option(session->ocf, "early_plugin_load", plugins))
        mysql_copy_input_option(&text, "early_plugin_load", plugins);
    /* If the donor does not answer, CLONE will say why. */
    remote =
        mysql_account_await_donor(session->database, true, donor, &failure);
    if (remote != NULL)
        add_variables(remote, mysql_copy_input_option,
                      "Variable_name IN (" COMPARED ")", &text);
    mysql_conn_close(remote);
    mysql_conn_set_deadline(session->conn, session->database->deadline_ms);
    return save(session->ocf, "hotwarm.options", &text);
}

int mysql_copy_input_clone(const struct mysql_session *session,
                           const char *donor, int64_t rate_mb)
{
    const struct ocf *ocf = session->ocf;
    struct mysql_conn *conn = session->conn;
    struct mysql_account_login login;
    char path[MYSQL_PATH_BYTES];
    struct buf text = {0};

    if (mysql_account_login_at(session->database, conn, donor, &login) != 0 ||
        write_options(session, donor) != 0)
        return 1;
    mysql_paths_file(ocf, MYSQL_IN_DATA, MYSQL_COPY_DIRECTORY "/new", path);
    /*
     * CLONE opens more connections while it is slow. On a saturated link
     * between the sites, they would starve each other and time out.
     */
    if (strcmp(donor, SITE_NODE) == 0)
        buf_printf(&text, "SET GLOBAL clone_max_concurrency=1;\n");
    buf_printf(&text,
               "SET GLOBAL clone_max_data_bandwidth=%" PRId64 ";\n"
               "SET GLOBAL clone_valid_donor_list='%s:%u';\n"
               "CLONE INSTANCE FROM %s@'%s':%u"
               " IDENTIFIED BY %s DATA DIRECTORY=%s;\n",
               rate_mb, login.host, login.port, login.clone_user, login.host,
               login.port, login.password, mysql_conn_quote(conn, path));
    return save(ocf, "hotwarm.statements", &text);
}
