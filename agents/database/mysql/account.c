#include "agents/database/mysql/account.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>

#include "agents/common/paths.h"
#include "agents/database/mysql/dialect.h"
#include "agents/database/mysql/hosts.h"
#include "agents/database/mysql/param.h"
#include "agents/database/mysql/paths.h"
#include "agents/database/support/budget.h"
#include "agents/database/support/cluster_secret.h"

#define DEFINITION                                                             \
    "%s@%s IDENTIFIED BY %s WITH MAX_UPDATES_PER_HOUR %d PASSWORD EXPIRE "     \
    "NEVER"

enum {
    PASSWORD_REJECTED = 1819,
    DONOR_MS = 3000,
    HOSTS_BYTES = NODES_MAX * MYSQL_HOSTS_BYTES,
    STAMP_BYTES = NODES_MAX * NODES_NAME_BYTES + 64
};

/* In the run directory: what the accounts were last created from. */
static const char STAMP[] = "accounts";

const char *mysql_account_user(const struct ocf *ocf, struct mysql_conn *conn)
{
    return mysql_conn_quote(conn, ocf_text(ocf, MYSQL_REPLICATION_USER));
}

static void name_clone_user(const struct ocf *ocf, char user[MYSQL_USER_BYTES])
{
    snprintf(user, MYSQL_USER_BYTES, "%.75s_copy",
             ocf_text(ocf, MYSQL_REPLICATION_USER));
}

const char *mysql_account_clone_user(const struct ocf *ocf,
                                     struct mysql_conn *conn)
{
    char user[MYSQL_USER_BYTES];

    name_clone_user(ocf, user);
    return mysql_conn_quote(conn, user);
}

/* False, with a reason. */
static bool find_password(const struct ocf *ocf,
                          char text[MYSQL_PASSWORD_BYTES])
{
    if (ocf_given(ocf, MYSQL_REPLICATION_PASSWD_FILE))
        return mysql_param_password(ocf, MYSQL_REPLICATION_PASSWD_FILE, text,
                                    MYSQL_PASSWORD_BYTES) == 0;
    if (ocf_given(ocf, MYSQL_REPLICATION_PASSWD)) {
        snprintf(text, MYSQL_PASSWORD_BYTES, "%s",
                 ocf_text(ocf, MYSQL_REPLICATION_PASSWD));
        return true;
    }
    if (cluster_secret(text, MYSQL_PASSWORD_BYTES))
        return true;
    return OCF_FAIL(ocf, false,
                    "cannot read %s to derive the replication password: set "
                    "replication_passwd_file",
                    paths_corosync_key());
}

const char *mysql_account_password(const struct ocf *ocf,
                                   struct mysql_conn *conn)
{
    char text[MYSQL_PASSWORD_BYTES];
    const char *quoted =
        find_password(ocf, text) ? mysql_conn_quote(conn, text) : NULL;

    explicit_bzero(text, sizeof text);
    return quoted;
}

struct mysql_conn *mysql_account_open_donor(const struct database *database,
                                            const char *donor)
{
    char user[MYSQL_USER_BYTES], password[MYSQL_PASSWORD_BYTES];
    struct mysql_conn_target target = {
        .remote = true,
        .host = database_address(database, donor),
        .port = (unsigned)ocf_number(database->ocf, MYSQL_REPLICATION_PORT),
        .user = user,
        .password = password,
        .tls = true,
        .deadline_ms = budget_within_ms(database, BUDGET_QUICK, DONOR_MS)};
    struct mysql_conn_failure failure;
    struct mysql_conn *conn = NULL;

    name_clone_user(database->ocf, user);
    if (find_password(database->ocf, password)) {
        conn = mysql_conn_open(&target, &failure);
        target.tls = false;
        if (conn == NULL)
            conn = mysql_conn_open(&target, &failure);
    }
    explicit_bzero(password, sizeof password);
    return conn;
}

static bool count_accounts(struct mysql_conn *conn, const char *user)
{
    return mysql_conn_exec(
        conn,
        "SELECT SUM(max_questions<>%d) AS every, SUM("
        "max_updates=%d) AS marked, "
        "SUM(host='%%') AS anywhere FROM mysql.user WHERE user=%s",
        MYSQL_MARK, MYSQL_MARK, user);
}

/* The server prefers an account for a host name to one for its address. */
bool mysql_account_prevents_lock(const struct ocf *ocf, struct mysql_conn *conn,
                                 const char *hosts,
                                 char why[DRIVER_TROUBLE_BYTES])
{
    const char *user = mysql_account_user(ocf, conn);
    const char *list = mysql_conn_quote(conn, hosts);

    if (!mysql_conn_exec(conn,
                         "SELECT host FROM mysql.user WHERE user=%s AND "
                         "max_questions<>%d AND (FIND_IN_SET(host, LOWER(%s)) "
                         "OR FIND_IN_SET(SUBSTRING_INDEX(host, '.', 1), "
                         "LOWER(%s)))",
                         user, MYSQL_MARK, list, list) ||
        *mysql_conn_text(conn, "host") == '\0')
        return false;
    snprintf(why, DRIVER_TROUBLE_BYTES,
             "the account %.30s@'%.40s' exists: set replication_user to an "
             "unused name",
             user, mysql_conn_text(conn, "host"));
    return true;
}

/* An administrator's account is used unchanged. */
static int check_existing(const struct database *database,
                          struct mysql_conn *conn, const char *user)
{
    const struct ocf *ocf = database->ocf;

    if (!ocf_given(ocf, MYSQL_REPLICATION_PASSWD) &&
        !ocf_given(ocf, MYSQL_REPLICATION_PASSWD_FILE)) {
        ocf_reason(ocf,
                   "the account %.30s exists: set replication_passwd_file to "
                   "its password, or choose another replication_user",
                   user);
        return 1;
    }
    for (size_t i = 0; i < database->links.count; i++) {
        const struct node *node = &database->links.list[i];
        char list[MYSQL_HOSTS_BYTES], why[DRIVER_TROUBLE_BYTES];
        char hosts[MYSQL_HOSTS_BYTES + 2 * NODES_NAME_BYTES];

        mysql_hosts_list(ocf, node->address, list);
        snprintf(hosts, sizeof hosts, "%s,%s,%s", list, node->address,
                 node->name);
        if (mysql_account_prevents_lock(ocf, conn, hosts, why)) {
            ocf_reason(ocf, "%s", why);
            return 1;
        }
    }
    return 0;
}

/* The nodes' addresses, separated by commas. Each has the wildcard _ for its first separator:
 * the account for the exact address is the one that locks a node out (lockout.h). */
static void list_hosts(const struct database *database, char hosts[HOSTS_BYTES])
{
    size_t len = 0;

    hosts[0] = '\0';
    for (size_t i = 0; i < database->links.count; i++) {
        char list[MYSQL_HOSTS_BYTES], *rest = list;

        if (!mysql_hosts_list(database->ocf, database->links.list[i].address,
                              list))
            continue;
        while (rest != NULL) {
            const char *address = strsep(&rest, ",");
            int first = (int)strcspn(address, ".:");

            if (address[first] != '\0')
                len += (size_t)snprintf(hosts + len, HOSTS_BYTES - len,
                                        "%s%.*s_%s", len > 0 ? "," : "", first,
                                        address, address + first + 1);
        }
    }
}

static bool define(const struct database *database, struct mysql_conn *conn,
                   const char *user, const char *password,
                   const char *privileges)
{
    char hosts[HOSTS_BYTES], *rest = hosts;

    list_hosts(database, hosts);
    while (rest != NULL && *rest != '\0') {
        const char *host = mysql_conn_quote(conn, strsep(&rest, ","));

        if (!mysql_conn_exec(conn, "CREATE USER IF NOT EXISTS " DEFINITION,
                             user, host, password, MYSQL_MARK) ||
            !mysql_conn_exec(conn, "ALTER USER " DEFINITION, user, host,
                             password, MYSQL_MARK) ||
            !mysql_conn_exec(conn, "GRANT %s ON *.* TO %s@%s", privileges, user,
                             host))
            return false;
    }
    return true;
}

/* Drops the agent's accounts for other hosts. Their connections stay. The one for any host is
 * dropped only under the default name: earlier versions also took over an existing account. */
static bool drop_others(const struct database *database,
                        struct mysql_conn *conn, const char *user,
                        bool inherited)
{
    bool own = strcmp(ocf_text(database->ocf, MYSQL_REPLICATION_USER),
                      mysql_param_table[MYSQL_REPLICATION_USER].fallback) == 0;
    char hosts[HOSTS_BYTES];

    list_hosts(database, hosts);
    while (mysql_conn_exec(
        conn,
        "SELECT host FROM mysql.user WHERE user=%s AND max_questions<>%d AND "
        "(max_updates=%d OR (%d AND host='%%')) AND (%d OR host<>'%%') AND "
        "NOT FIND_IN_SET(host, '%s')",
        user, MYSQL_MARK, MYSQL_MARK, inherited, own, hosts)) {
        if (*mysql_conn_text(conn, "host") == '\0')
            return true;
        if (!mysql_conn_exec(
                conn, "DROP USER %s@%s", user,
                mysql_conn_quote(conn, mysql_conn_text(conn, "host"))))
            return false;
    }
    return false;
}

static int create(const struct database *database, struct mysql_conn *conn,
                  const char *user, const char *password,
                  const char *privileges, bool inherited)
{
    const struct mysql_dialect *dialect = mysql_dialect_of(conn);
    bool ok = count_accounts(conn, user);

    if (ok && mysql_conn_number(conn, "every") > 0 &&
        mysql_conn_number(conn, "marked") == 0 &&
        !(inherited && mysql_conn_number(conn, "anywhere") > 0))
        return check_existing(database, conn, user);
    ok = ok && mysql_dialect_exec(conn, dialect->unlock) &&
         define(database, conn, user, password, privileges) &&
         (!mysql_hosts_are_known(database) ||
          drop_others(database, conn, user, inherited));
    if (!ok && mysql_conn_errno(conn) == PASSWORD_REJECTED)
        mysql_conn_set_error(conn, "password validation rejects its password: "
                                   "set replication_passwd_file");
    if (mysql_dialect_exec(conn, dialect->lock) && ok)
        return 0;
    ocf_reason(database->ocf, "cannot create the account %s: %s", user,
               mysql_conn_error(conn));
    return 1;
}

bool mysql_account_is_inherited(const struct ocf *ocf, struct mysql_conn *conn)
{
    char joined[8];

    if (mysql_dialect_of(conn)->clone_grants != NULL)
        return count_accounts(conn, mysql_account_clone_user(ocf, conn)) &&
               mysql_conn_number(conn, "anywhere") >
                   mysql_conn_number(conn, "marked");
    if (mysql_paths_read(ocf, MYSQL_IN_DATA, MYSQL_JOINED, joined,
                         sizeof joined))
        return joined[0] == '\0';
    /* Data from a copy or a backup do not include that file. */
    return (!ocf_given(ocf, MYSQL_REPLICATION_USER) ||
            (mysql_paths_has(ocf, MYSQL_IN_DATA, MYSQL_COPY_NOTE) &&
             !ocf_given(ocf, MYSQL_REPLICATION_PASSWD) &&
             !ocf_given(ocf, MYSQL_REPLICATION_PASSWD_FILE))) &&
           mysql_conn_count(
               conn,
               "SELECT 1 FROM mysql.user WHERE user=%s AND "
               "host='%%' AND repl_slave_priv='Y' AND select_priv='N'",
               mysql_account_user(ocf, conn)) == 1;
}

/* Changes with the nodes' addresses and with the password's file, and reveals no password. */
static void make_stamp(const struct database *database, char stamp[STAMP_BYTES])
{
    const struct ocf *ocf = database->ocf;
    struct stat info;
    size_t len;

    if (stat(ocf_given(ocf, MYSQL_REPLICATION_PASSWD_FILE)
                 ? ocf_text(ocf, MYSQL_REPLICATION_PASSWD_FILE)
                 : paths_corosync_key(),
             &info) != 0)
        info = (struct stat){.st_size = 0};
    len =
        (size_t)snprintf(stamp, STAMP_BYTES, "%lld.%ld",
                         (long long)info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
    for (size_t i = 0; i < database->links.count; i++)
        len += (size_t)snprintf(stamp + len, STAMP_BYTES - len, " %s",
                                database->links.list[i].address);
}

int mysql_account_create(const struct database *database,
                         struct mysql_conn *conn)
{
    const struct ocf *ocf = database->ocf;
    const char *grants = mysql_dialect_of(conn)->clone_grants, *password;
    bool inherited = mysql_account_is_inherited(ocf, conn);
    char stamp[STAMP_BYTES];

    /* If this attempt fails or is killed, the next monitor repeats it. */
    mysql_paths_remove(ocf, MYSQL_IN_RUN, STAMP);
    /* Before the password is read, so that no change is missed. */
    make_stamp(database, stamp);
    mysql_hosts_resolve(database);
    password = mysql_account_password(ocf, conn);
    return password == NULL ||
           create(database, conn, mysql_account_user(ocf, conn), password,
                  "REPLICATION SLAVE", inherited) != 0 ||
           (grants != NULL &&
            create(database, conn, mysql_account_clone_user(ocf, conn),
                   password, grants, inherited) != 0) ||
           mysql_paths_write(ocf, MYSQL_IN_RUN, STAMP, stamp) != 0;
}

void mysql_account_refresh(const struct database *database,
                           struct mysql_conn *conn)
{
    char before[STAMP_BYTES], now[STAMP_BYTES];

    make_stamp(database, now);
    mysql_paths_read(database->ocf, MYSQL_IN_RUN, STAMP, before, sizeof before);
    if (database->links.count > 0 &&
        (strcmp(before, now) != 0 || mysql_hosts_retry_is_due(database)) &&
        mysql_account_create(database, conn) != 0)
        ocf_log(database->ocf, LOG_WARNING,
                "the replication account is not up to date: the next monitor "
                "tries again");
}
