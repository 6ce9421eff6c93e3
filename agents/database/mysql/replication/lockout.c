#include "agents/database/mysql/replication/lockout.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/database/flow/record_store.h"
#include "agents/database/mysql/replication/sync.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/clients.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/hosts.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/runtime/budget.h"

enum { WHICH_BYTES = 1024, LIST_BYTES = RECORD_NODES * 2 * MYSQL_HOSTS_BYTES };

/* Password validation plugins apply even to a locked account without privileges. */
#define UNUSED_PASSWORD "'Lk7-qZ2.xW9/vB4_mR6+tJ3:hN8@cF5-'"
#define IS_LOCK "max_questions=" MYSQL_MARK

/* The host of a connection in the process list, without its port. */
#define PEER                                                                   \
    "LEFT(host, LENGTH(host) - 1 - LENGTH(SUBSTRING_INDEX(host, ':', -1)))"

/*
 * Creates a locked account for that address. It takes precedence over the
 * replication account, whose host is a pattern.
 */
static bool lock_out(struct mysql_conn *conn, const char *user,
                     const char *host)
{
    return mysql_dialect_exec(conn, mysql_dialect_of(conn)->unlock) &&
           mysql_account_add(conn, user, host, UNUSED_PASSWORD,
                             "WITH MAX_QUERIES_PER_HOUR " MYSQL_MARK
                             " ACCOUNT LOCK") &&
           mysql_dialect_exec(conn, mysql_dialect_of(conn)->lock);
}

bool mysql_lockout_lift(struct mysql_conn *conn)
{
    return mysql_account_drop(conn, IS_LOCK " AND user<>''");
}

/* --- the cluster's nodes --- */

static void open_store(const struct database *database,
                       struct record_store_conn *store)
{
    record_store_open(store, ocf_text(database->ocf, DATABASE_GROUP),
                      ocf_instance(database->ocf),
                      budget_end_ms(database, BUDGET_RECORD));
}

int mysql_lockout_announce(const struct database *database,
                           struct mysql_conn *conn, const char *primary)
{
    const char *address = database_address(database, primary);
    char sources[MYSQL_HOSTS_BYTES], why[DRIVER_TROUBLE_BYTES];
    char hosts[MYSQL_HOSTS_BYTES + RECORD_NAME_BYTES];
    const struct record_node *own;
    struct record_store_conn store;
    struct record record;
    bool ok;

    if (!mysql_hosts_sources(database->ocf, address, sources))
        return database_trouble(
            database, "cannot resolve %.100s, or there is no route to it",
            address);
    snprintf(hosts, sizeof hosts, "%s,%s", sources, database->self);
    if (mysql_account_prevents_lock(database->ocf, conn, hosts, why))
        return database_trouble(database, "%s", why);
    /*
     * The record is read after the addresses are announced. If the primary has
     * excluded this node meanwhile, it did not know them, and may not have
     * locked them out. So the node must not connect before it has joined again.
     */
    open_store(database, &store);
    ok = GROUP_QUERY(&store, "SET",
                     GROUP_KEY(&store, ADDRESSES_KEY, database->self),
                     sources) &&
         record_store_group.read(&store, &record) == 0;
    record_store_close(&store);
    if (!ok)
        return database_trouble(database, "%s", store.why);
    own = record_get(&record, database->self);
    return own != NULL && (own->member || own->delay_s > 0)
               ? 0
               : database_trouble(database, "%s has to join again",
                                  database->self);
}

/* Addresses, separated by commas. */
struct addresses {
    char admitted[LIST_BYTES], excluded[LIST_BYTES];
    struct driver_sync unknown; /* excluded nodes without any address */
};

static void append(char list[LIST_BYTES], const char *more)
{
    const size_t len = strlen(list);

    if (*more != '\0')
        snprintf(list + len, LIST_BYTES - len, "%s%s", len > 0 ? "," : "",
                 more);
}

static bool is_excluded(const struct database *database,
                        const struct driver_standby *node)
{
    return !node->counts && !node->delayed &&
           strcasecmp(node->name, database->self) != 0;
}

/* If a semi-synchronous standby connects while its old connection is silent, MariaDB waits for
 * that one to end, and may accept no connections meanwhile. So a standby with several addresses
 * is admitted only at the announced one, and a new one after the old connection was killed. */
static bool can_move(const struct database *database)
{
    return database->links.count > database->nodes.count &&
           mysql_param_is_semi(database->ocf);
}

/* Standbys of earlier versions announce nothing, so the configured addresses count too. */
static int find_addresses(const struct database *database,
                          const struct driver_sync *members,
                          struct addresses *found)
{
    struct record_store_conn store;
    bool any = can_move(database);
    int rc = 0;

    assert(members->count <= RECORD_NODES);
    for (size_t i = 0; i < members->count; i++)
        any = any || is_excluded(database, &members->list[i]);
    open_store(database, &store);
    for (size_t i = 0; any && rc == 0 && i < members->count; i++) {
        const char *name = members->list[i].name;
        char *list = is_excluded(database, &members->list[i]) ? found->excluded
                                                              : found->admitted;
        char more[MYSQL_HOSTS_BYTES] = "";

        if (strcasecmp(name, database->self) != 0) {
            rc = !GROUP_QUERY(&store, "GET",
                              GROUP_KEY(&store, ADDRESSES_KEY, name));
            snprintf(more, sizeof more, "%s", record_store_text(store.reply));
        }
        append(list, more);
        bool known = *more != '\0';
        if (nodes_look(&database->links, name, NULL) != NODES_PRESENT)
            append(list, name);
        if (can_move(database) && *more != '\0')
            list = found->excluded;
        for (size_t j = 0; j < database->links.count; j++) {
            const struct node *link = &database->links.list[j];

            if (strcasecmp(link->name, name) != 0)
                continue;
            known =
                mysql_hosts_list(database->ocf, link->address, more) || known;
            append(list, more);
        }
        if (!known && is_excluded(database, &members->list[i]))
            found->unknown.list[found->unknown.count++] = members->list[i];
    }
    record_store_close(&store);
    return rc == 0 ? 0 : database_trouble(database, "%s", store.why);
}

/* Whether a node that must not acknowledge is connected as a replica. */
static bool excluded_is_connected(struct mysql_conn *conn,
                                  const struct driver_sync *members)
{
    if (!mysql_conn_exec(conn, "%s", mysql_dialect_of(conn)->standbys))
        return true;
    do {
        for (size_t i = 0; i < members->count; i++) {
            if (!members->list[i].counts && !members->list[i].delayed &&
                strcasecmp(members->list[i].name,
                           mysql_conn_text(conn, "Host")) == 0)
                return true;
        }
    } while (mysql_conn_next(conn));
    return false;
}

int mysql_lockout_admit(const struct database *database,
                        struct mysql_conn *conn,
                        const struct driver_sync *members)
{
    const char *user = mysql_account_user(database->ocf, conn);
    char locked[LIST_BYTES] = "", lifted[LIST_BYTES + WHICH_BYTES];
    char which[WHICH_BYTES];
    struct addresses found = {.admitted = ""};
    bool changed = false, escapes;
    int rc = find_addresses(database, members, &found);

    if (rc != 0)
        return rc;
    escapes = members->acks > 0 && found.unknown.count > 0 &&
              excluded_is_connected(conn, &found.unknown);
    for (char *rest = found.excluded; rest != NULL && *rest != '\0';) {
        const char *address = strsep(&rest, ",");
        const char *host = mysql_conn_quote(conn, address);

        /* A new node may have the address of one that was removed. */
        if (node_list_has(found.admitted, address))
            continue;
        append(locked, address);
        if (mysql_conn_count(conn,
                             "SELECT 1 FROM mysql.user WHERE user=%s AND "
                             "host=LOWER(%s)",
                             user, host) == 1)
            continue;
        if (!lock_out(conn, user, host))
            return 1;
        changed = true;
    }
    snprintf(lifted, sizeof lifted,
             IS_LOCK " AND user=%s AND NOT FIND_IN_SET(host, LOWER(%s))", user,
             mysql_conn_quote(conn, locked));
    if (can_move(database) &&
        mysql_conn_count(conn, "SELECT 1 FROM mysql.user WHERE %s", lifted) !=
            0)
        changed = true;
    /* Locking an account does not end its connections, so kill them, also if an earlier action
     * died before that step. The replicas that are not locked out reconnect at once. */
    snprintf(which, sizeof which, "user=%s", user);
    if ((changed ||
         (*found.excluded != '\0' && excluded_is_connected(conn, members))) &&
        !mysql_clients_end(conn, which, database->deadline_ms))
        return 1;
    if (!mysql_account_drop(conn, lifted))
        return 1;
    return escapes ? database_trouble(database,
                                      "cannot lock out %.60s, whose address is "
                                      "unknown: stop its server, or upgrade it",
                                      found.unknown.list[0].name)
                   : 0;
}

/* --- other replicas --- */

/*
 * Whether a replica outside the cluster acknowledges writes. The cluster's own
 * replicas are counted before and after the total, because they may connect or
 * leave meanwhile.
 */
static bool external_acknowledges(struct mysql_conn *conn, const char *own)
{
    char which[WHICH_BYTES];
    uint64_t before, all;

    snprintf(which, sizeof which, "user=%s", own);
    before = mysql_clients_count(conn, which);
    all = mysql_conn_errno(conn) == 0 ? mysql_sync_standbys(conn) : 0;
    return all > before && all > mysql_clients_count(conn, which) &&
           mysql_conn_errno(conn) == 0;
}

bool mysql_lockout_expel(const struct database *database,
                         struct mysql_conn *conn)
{
    const char *own = mysql_account_user(database->ocf, conn), *user, *host;
    char which[WHICH_BYTES];

    for (size_t i = 0; i < RECORD_NODES; i++) {
        if (!mysql_conn_exec(
                conn,
                "SELECT user, " PEER " AS address "
                "FROM information_schema.processlist WHERE user<>%s "
                "AND command LIKE 'Binlog Dump%%' AND host LIKE "
                "'%%:%%' ORDER BY user='" MYSQL_SITE_USER "' LIMIT 1",
                own))
            return false;
        if (*mysql_conn_text(conn, "user") == '\0')
            return true;
        user = mysql_conn_quoted(conn, "user");
        host = mysql_conn_quoted(conn, "address");
        if (!external_acknowledges(conn, own))
            return true;
        ocf_log(
            database->ocf, LOG_WARNING,
            "locking out the replica %s@%s: it acknowledges writes but is not "
            "in this cluster. Turn off semi-synchronous replication on it",
            user, host);
        snprintf(which, sizeof which,
                 "command LIKE 'Binlog Dump%%' AND user=%s AND "
                 "host LIKE CONCAT(%s, ':%%')",
                 user, host);
        if (!lock_out(conn, user, host) ||
            !mysql_clients_end(conn, which, database->deadline_ms))
            return false;
    }
    return true;
}
