#include "agents/database/mysql/replication/former_replica.h"

#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/server/account.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"

enum { CLAIM_BYTES = 1024, ASK_MS = 3000 };

static const char CLAIM[] = "hotwarm.replica";

struct claim {
    char source[RECORD_NAME_BYTES], gtid[64];
    char offset[24], file[MYSQL_PATH_BYTES];
    bool logged; /* the source's binary log has that GTID at that offset */
};

bool mysql_former_replica_has_claim(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, CLAIM);
}

int mysql_former_replica_forget(const struct ocf *ocf)
{
    return mysql_paths_remove(ocf, MYSQL_IN_DATA, CLAIM);
}

static void log_refusal(const struct ocf *ocf, const char *source,
                        const char *why)
{
    ocf_log(ocf, LOG_WARNING,
            "this replica of %s cannot be taken over without a copy: %s",
            source, why);
}

/* --- the claim --- */

static bool share_address(const char *host, const char *other)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *these = NULL, *those = NULL;
    bool shared = false;

    if (getaddrinfo(host, NULL, &hints, &these) != 0)
        return false;
    if (getaddrinfo(other, NULL, &hints, &those) == 0) {
        for (const struct addrinfo *a = these; a != NULL; a = a->ai_next) {
            for (const struct addrinfo *b = those; b != NULL; b = b->ai_next)
                shared = shared ||
                         (a->ai_addrlen == b->ai_addrlen &&
                          memcmp(a->ai_addr, b->ai_addr, a->ai_addrlen) == 0);
        }
        freeaddrinfo(those);
    }
    freeaddrinfo(these);
    return shared;
}

/* Names are resolved only if no node is spelled like `host`, since that can take long. */
static const struct node *find_node(const struct nodes *nodes, const char *host)
{
    for (size_t i = 0; i < nodes->count; i++) {
        if (strcasecmp(host, nodes->list[i].address) == 0 ||
            strcasecmp(host, nodes->list[i].name) == 0)
            return &nodes->list[i];
    }
    for (size_t i = 0; i < nodes->count; i++) {
        if (share_address(host, nodes->list[i].address) ||
            share_address(host, nodes->list[i].name))
            return &nodes->list[i];
    }
    return NULL;
}

/* The name of a setting that lets replication skip writes, or NULL. Needs the row of
 * SHOW ALL SLAVES STATUS. */
static const char *find_skipping(const struct ocf *ocf,
                                 const struct mysql_conn *conn)
{
    static const char *const columns[] = {"replicate_do_domain_ids",
                                          "replicate_ignore_domain_ids",
                                          "replicate_ignore_server_ids"};
    /* Each with its harmless value. */
    static const char *const options[][2] = {
        {"slave_skip_errors", "OFF"},
        {"slave_exec_mode", "STRICT"},
        {"replicate_events_marked_for_skip", "REPLICATE"}};
    char value[MYSQL_PATH_BYTES];

    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
        if (*mysql_conn_text(conn, columns[i]) != '\0')
            return columns[i] + strlen("replicate_");
    }
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        if (mysql_paths_option(ocf, options[i][0], value) && value[0] != '\0' &&
            strcasecmp(value, options[i][1]) != 0)
            return options[i][0];
    }
    return mysql_source_filter(conn);
}

/* Why the GTIDs in the current row are not those of a replica; or NULL. */
static const char *judge_gtids(const struct ocf *ocf,
                               const struct mysql_conn *conn)
{
    const char *logged = mysql_conn_text(conn, "logged"),
               *text = mysql_conn_text(conn, "applied");
    char id[MYSQL_PATH_BYTES];
    struct position applied;

    if (!mysql_position_parse(text, "", &applied) ||
        position_is_whole(&applied))
        return "gtid_slave_pos has several domains";
    if (applied.count == 0)
        return "it has not replicated any write";
    /* In a ring of two, the writing server also has a source, and gets its own GTIDs back. */
    if ((*logged != '\0' && strcmp(logged, text) != 0) ||
        (mysql_paths_option(ocf, "server_id", id) &&
         strcmp(strchr(applied.parts[0].author, '-') + 1, id) == 0))
        return "it has writes of its own";
    return NULL;
}

bool mysql_former_replica_claim(const struct database *database,
                                struct mysql_conn *conn, bool *claimed)
{
    const struct ocf *ocf = database->ocf;
    char text[CLAIM_BYTES];
    const struct node *node;
    struct claim claim;
    const char *why;

    *claimed = false;
    if (!mysql_conn_exec(conn, "SHOW ALL SLAVES STATUS"))
        return false;
    if (*mysql_source_host(conn) == '\0')
        return true;
    node = find_node(&database->links, mysql_source_host(conn));
    snprintf(claim.source, sizeof claim.source, "%.*s", RECORD_NAME_BYTES - 1,
             node != NULL ? node->name : mysql_source_host(conn));
    snprintf(claim.file, sizeof claim.file, "%s",
             mysql_conn_text(conn, "Relay_Master_Log_File"));
    snprintf(claim.offset, sizeof claim.offset, "%" PRIu64,
             mysql_conn_number(conn, "Exec_Master_Log_Pos"));
    why = find_skipping(ocf, conn);
    if (why != NULL) {
        snprintf(text, sizeof text, "%s skips writes", why);
        why = text;
    } else if (node == NULL || node->id == database->self_id) {
        why = "its source is not another node of this cluster";
    } else if (mysql_conn_next(conn)) {
        why = "it has several sources";
    } else if (mysql_conn_exec(conn, "SELECT @@gtid_binlog_pos AS logged, "
                                     "@@gtid_slave_pos AS applied")) {
        why = judge_gtids(ocf, conn);
    } else {
        return false;
    }
    if (why != NULL) {
        log_refusal(ocf, claim.source, why);
        return true;
    }
    snprintf(claim.gtid, sizeof claim.gtid, "%s",
             mysql_conn_text(conn, "applied"));
    snprintf(text, sizeof text, "%s %s %s %s\n", claim.source, claim.gtid,
             claim.offset, claim.file);
    if (mysql_paths_write(ocf, MYSQL_IN_DATA, CLAIM, text) != 0) {
        mysql_conn_set_error(conn, "cannot write hotwarm.replica");
        return false;
    }
    *claimed = true;
    /*
     * Without log_slave_updates, the replica's binary log is empty. It is made
     * to begin at the claimed GTID.
     */
    return *mysql_conn_text(conn, "logged") != '\0' ||
           mysql_conn_exec(conn, "SET GLOBAL gtid_binlog_state=%s",
                           mysql_conn_quote(conn, claim.gtid));
}

int mysql_former_replica_drop_name(const struct ocf *ocf,
                                   struct mysql_conn *conn)
{
    if (!mysql_former_replica_has_claim(ocf) ||
        (mysql_conn_exec(conn, "SHOW ALL SLAVES STATUS") &&
         (*mysql_conn_text(conn, "Connection_name") == '\0' ||
          mysql_conn_exec(
              conn, "RESET SLAVE %s ALL",
              mysql_conn_quote(conn,
                               mysql_conn_text(conn, "Connection_name"))))))
        return 0;
    return OCF_FAIL(ocf, 1, "cannot reset replication: %s",
                    mysql_conn_error(conn));
}

/* --- its proof --- */

/* Logs in as a standby does. On failure, returns NULL and fills in `failure`. */
static struct mysql_conn *open_node(const struct database *database,
                                    struct mysql_conn *own, const char *node,
                                    struct mysql_conn_failure *failure)
{
    const struct ocf *ocf = database->ocf;
    const char *quoted = mysql_account_password(ocf, own);
    const uint64_t until = ocf_now_ms() + ASK_MS;
    struct mysql_conn_target target = {
        .remote = true,
        .tls = true,
        .host = database_address(database, node),
        .port = (unsigned)ocf_number(ocf, MYSQL_REPLICATION_PORT),
        .user = ocf_text(ocf, MYSQL_REPLICATION_USER),
        .deadline_ms =
            until < database->deadline_ms ? until : database->deadline_ms};
    struct mysql_conn *conn;

    snprintf(failure->why, sizeof failure->why, "cannot read the password");
    if (quoted == NULL || !mysql_conn_exec(own, "SELECT %s AS text", quoted))
        return NULL;
    target.password = mysql_conn_text(own, "text");
    conn = mysql_conn_open(&target, failure);
    target.tls = false;
    return conn == NULL && failure->refusal == 0
               ? mysql_conn_open(&target, failure)
               : conn;
}

static bool ask(const struct database *database, struct mysql_conn *own,
                const char *node, struct claim *claim,
                struct position *position)
{
    struct mysql_conn_failure failure = {.refusal = 0};
    struct mysql_conn *conn = open_node(database, own, node, &failure);
    bool ok = conn != NULL && mysql_dialect_state(conn) &&
              mysql_dialect_position(conn, position);

    /* The source reads its log file up to that offset, which can take a while. */
    if (ok && claim != NULL) {
        mysql_conn_set_deadline(conn, database->deadline_ms);
        ok =
            mysql_conn_exec(conn, "SELECT BINLOG_GTID_POS(%s, %s) AS gtid",
                            mysql_conn_quote(conn, claim->file), claim->offset);
        claim->logged = strcmp(mysql_conn_text(conn, "gtid"), claim->gtid) == 0;
    }
    if (!ok)
        database_trouble(
            database, "%s must confirm this former replica's position: %s",
            node, conn != NULL ? mysql_conn_error(conn) : failure.why);
    mysql_conn_close(conn);
    return ok;
}

/* Why the source's answer refutes the claim; or NULL. */
static const char *judge_answer(const struct claim *claim,
                                const struct position *source,
                                const struct position *own)
{
    if (!claim->logged)
        return "the source's binary log does not have its position";
    for (size_t i = 0; i < own->count; i++) {
        if (position_last(source, own->parts[i].author) < own->parts[i].last)
            return "it has writes of its own";
    }
    for (size_t i = 0; i < source->count; i++) {
        if (mysql_position_server_id(&source->parts[i]) ==
            MYSQL_GTID_UNLOGGED_ID)
            return "the source's binary log left out databases";
    }
    return NULL;
}

/*
 * Whether the newest write has a server_id that the agent has assigned. Any
 * node that has such a write also has its whole history.
 */
static bool is_unique(const struct position *position)
{
    return position->count > 0 &&
           mysql_position_server_id(&position->parts[0]) > MYSQL_GTID_ORIGIN_ID;
}

int mysql_former_replica_verify(const struct database *database,
                                struct mysql_conn *conn, const char *node,
                                bool patient, char source[RECORD_NAME_BYTES],
                                struct position *until)
{
    struct claim claim = {.source = ""};
    struct position own, old, new;
    char text[CLAIM_BYTES];
    const char *why;

    until->count = 0;
    mysql_paths_read(database->ocf, MYSQL_IN_DATA, CLAIM, text, sizeof text);
    if (sscanf(text, "%127s %63s %20[0-9] %511[^\n]", claim.source, claim.gtid,
               claim.offset, claim.file) != 4)
        why = "the source's binary log position is unknown";
    else if (!mysql_dialect_state(conn) || !mysql_dialect_position(conn, &own))
        return database_trouble(database, "cannot query the server: %s",
                                mysql_conn_error(conn));
    else if (!ask(database, conn, claim.source, &claim, &old))
        return EBUSY;
    else
        why = judge_answer(&claim, &old, &own);
    if (why == NULL && strcasecmp(claim.source, node) != 0) {
        if (patient && !is_unique(&old))
            return database_trouble(
                database, "its former source %s must catch up", claim.source);
        if (!ask(database, conn, node, NULL, &new))
            return EBUSY;
        if (!is_unique(&old) || !position_has(&new, &old))
            why = "the source has other data than the database";
        memcpy(source, claim.source, RECORD_NAME_BYTES);
        *until = old;
    }
    if (why == NULL)
        return 0;
    log_refusal(database->ocf, claim.source, why);
    return ENODATA;
}
