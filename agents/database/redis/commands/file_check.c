#include "agents/database/redis/commands/file_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/order/config_certificate.h"
#include "agents/database/redis/commands/handshake.h"
#include "agents/database/redis/commands/spelling.h"
#include "agents/database/redis/report/accounts.h"
#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/clients.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"

enum { HANDSHAKE_MS = 3000, HANDSHAKES = 20 };
enum { DEFAULT_TIMEOUT_S = 60, DEFAULT_PING_S = 10 };

struct reading {
    const char *name;
    struct buf value;
};

static void read_directive(void *context, const char *directive,
                           const char *rest)
{
    struct reading *reading = context;
    char name[CONFIG_NAME_BYTES], word[REDIS_SETTING_BYTES];

    redis_spelling_name_of(directive, name);
    if (strcmp(name, reading->name) != 0)
        return;
    if (strcmp(name, "save") != 0)
        buf_reset(&reading->value);
    while (redis_config_next_argument(&rest, word, sizeof word)) {
        if (*word == '\0')
            buf_reset(&reading->value);
        buf_printf(&reading->value, "%s ", word);
    }
}

/* Whether the change concerns a setting that matches the pattern. */
static bool concerns(const char *const *words, const char *pattern)
{
    char name[CONFIG_NAME_BYTES];

    for (; words != NULL && *words != NULL; words++) {
        redis_spelling_name_of(*words, name);
        if (config_task_matches(pattern, name))
            return true;
    }
    return false;
}

enum eviction { EVICTS_NONE, EVICTS_EXPIRING, EVICTS_ANY };

/* Which keys the server may evict with that file. */
static enum eviction read_eviction(const char *path, uid_t uid)
{
    struct reading policy = {.name = "maxmemory-policy"};
    char why[REDIS_CONFIG_WHY_BYTES];

    redis_config_each(path, uid, read_directive, &policy, why);
    const char *value = buf_text(&policy.value);
    const enum eviction evicts =
        config_task_matches("allkeys-*", value)    ? EVICTS_ANY
        : config_task_matches("volatile-*", value) ? EVICTS_EXPIRING
                                                   : EVICTS_NONE;

    buf_free(&policy.value);
    return evicts;
}

/* Whether the policy of that file can free `excess` bytes. The server does not tell how large the keys with
 * an expiry are, so they count as average ones. */
static bool makes_room(const struct redis_session *redis, const char *path,
                       uint64_t excess)
{
    const struct redis_info *info = &redis->info;
    const enum eviction evicts = read_eviction(path, redis->config.uid);

    if (evicts != EVICTS_EXPIRING)
        return evicts == EVICTS_ANY;
    if (info->expiring == 0 ||
        info->dataset_bytes / info->keys * info->expiring < excess)
        return false;
    if (info->expiring < info->keys)
        puts("warning\tOnly keys with an expiry are evicted. If the others "
             "alone exceed maxmemory, the primary then refuses writes.");
    return true;
}

/* For a server whose data have reached maxmemory. */
static void warn_of_policy(const struct redis_session *redis, const char *path)
{
    const uid_t uid = redis->config.uid;
    const enum eviction present =
                            read_eviction(redis_paths_config(redis->ocf), uid),
                        wanted = read_eviction(path, uid);

    if (wanted != present)
        printf("warning\tThe data have reached maxmemory, so with this policy "
               "the primary %s.\n",
               wanted > present ? "evicts keys at once" : "may refuse writes");
}

static uint64_t backlog_of(const struct redis_config *config)
{
    const char *given = config->values[REDIS_SET_BACKLOG];

    return *given != '\0' ? redis_config_bytes(given)
                          : redis_config_derive_backlog(config);
}

/* For data that fit now in `needed` bytes. The backlog counts towards maxmemory, but takes its memory only
 * as writes fill it. A change that leaves no less room than before passes. */
static int check_backlog_fits(const struct redis_session *redis,
                              const char *path,
                              const struct redis_config *present,
                              const struct redis_config *wanted,
                              uint64_t needed, bool live)
{
    const uint64_t bytes = redis_config_maxmemory(wanted),
                   before = redis_config_maxmemory(present);
    /* Only a start derives a smaller backlog from a lower maxmemory. */
    const bool stays = live && (before == 0 || bytes < before) &&
                       *present->values[REDIS_SET_BACKLOG] == '\0' &&
                       *wanted->values[REDIS_SET_BACKLOG] == '\0';
    const uint64_t running = stays ? redis_conn_config_number(
                                         redis->conn, "repl-backlog-size")
                                   : 0,
                   derived = backlog_of(wanted);
    const uint64_t backlog = running > derived ? running : derived,
                   filled = redis_conn_info_number(redis->conn, "replication",
                                                   "repl_backlog_histlen");

    if (bytes + filled >= needed + backlog ||
        (before > 0 && bytes + backlog_of(present) >= before + backlog))
        return 0;
    if (makes_room(redis, path, needed + backlog - bytes - filled))
        return printf("warning\trepl-backlog-size counts towards maxmemory, so "
                      "the primary evicts keys as writes fill it.\n") < 0;
    /* The advice has a margin, because a derived backlog grows with maxmemory. */
    return ORDER_TASK_FAIL(
        "repl-backlog-size counts towards maxmemory, so the primary would "
        "evict keys or refuse writes as the backlog fills: lower it, or set "
        "maxmemory to at least %jumb",
        (uintmax_t)((needed + backlog + backlog / 8 - filled) >> 20) + 1);
}

/* A database without keys may be in use too, as for a queue. */
static void warn_of_databases(const struct redis_session *redis,
                              uint64_t databases)
{
    struct buf users = {0};

    redis_clients_list_beyond(redis->conn, databases, &users);
    if (users.len > 0)
        printf("warning\tThese connected clients could not select their "
               "database again:%s.\n",
               buf_text(&users));
    if (strcasecmp(redis->config.values[REDIS_SET_APPENDONLY], "yes") == 0)
        puts("note\tIf a dropped database was written since the last rewrite "
             "of the append-only file, first run BGREWRITEAOF on each node.");
    buf_free(&users);
}

/* What counts towards maxmemory when all keys are evicted. The server trims a backlog that is too long. */
static uint64_t bytes_without_keys(const struct redis_session *redis,
                                   const struct redis_config *wanted)
{
    const char *given = wanted->values[REDIS_SET_BACKLOG];
    const uint64_t filled = redis_conn_info_number(redis->conn, "replication",
                                                   "repl_backlog_histlen"),
                   most = *given != '\0' ? redis_config_bytes(given) : filled;

    return redis_conn_info_number(redis->conn, "memory",
                                  "used_memory_startup") +
           (filled < most ? filled : most) + (1 << 20);
}

/* After a reset, a default or an included line counts. A standby ignores maxmemory, so trying it there
 * shows nothing. With `words`, the server may take the file without a restart. */
static int check_data_fit(const struct redis_session *redis, const char *path,
                          const char *const *words)
{
    const bool live = words != NULL && *words != NULL;
    const uid_t uid = redis->config.uid;
    struct redis_config present, wanted;
    char why[REDIS_CONFIG_WHY_BYTES];

    redis_config_read(redis_paths_config(redis->ocf), uid, &present, why);
    if (redis_config_read(path, uid, &wanted, why) != 0)
        return config_task_fail("", why);
    const uint64_t bytes = redis_config_maxmemory(&wanted),
                   needed = redis->info.counted_bytes + (1 << 20),
                   databases =
                       strtoull(wanted.values[REDIS_SET_DATABASES], NULL, 10);

    if (databases < redis->info.databases)
        return ORDER_TASK_FAIL("databases would be %ju, which is less than the "
                               "data use: set at least %ju",
                               (uintmax_t)databases,
                               (uintmax_t)redis->info.databases);
    if (databases < strtoull(present.values[REDIS_SET_DATABASES], NULL, 10))
        warn_of_databases(redis, databases);
    if (bytes == 0)
        return 0;
    if (bytes >= needed)
        return check_backlog_fits(redis, path, &present, &wanted, needed, live);
    /* CONFIG SET may have given the server more than its file has. */
    if (bytes == (concerns(words, "maxmemory")
                      ? redis->info.maxmemory
                      : redis_config_maxmemory(&present))) {
        warn_of_policy(redis, path);
        return 0;
    }
    const uint64_t least = bytes_without_keys(redis, &wanted);

    /* No undo would bring the keys back. */
    if (bytes < least)
        return ORDER_TASK_FAIL(
            "maxmemory would be %ju bytes, but the server and its backlog need "
            "%jumb even without keys. The primary would refuse writes, and a "
            "cache would first evict keys: give a unit, and set at least %jumb "
            "to keep all keys",
            (uintmax_t)bytes, (uintmax_t)(least >> 20) + 1,
            (uintmax_t)(needed >> 20) + 1);
    if (makes_room(redis, path, needed - bytes))
        return printf("warning\tmaxmemory is less than the data need, so the "
                      "primary evicts keys at once.\n") < 0;
    return ORDER_TASK_FAIL(
        "maxmemory would be %s, so the primary would evict "
        "keys or refuse writes: set at least %jumb, or for "
        "a cache that may lose any key also maxmemory-policy=allkeys-lru",
        wanted.values[REDIS_SET_MAXMEMORY], (uintmax_t)(needed >> 20) + 1);
}

static uintmax_t read_number(const char *path, uid_t uid, const char *name,
                             uintmax_t fallback)
{
    struct reading reading = {.name = name};
    char why[REDIS_CONFIG_WHY_BYTES];

    redis_config_each(path, uid, read_directive, &reading, why);
    const uintmax_t number = reading.value.len > 0
                                 ? strtoull(buf_text(&reading.value), NULL, 10)
                                 : fallback;

    buf_free(&reading.value);
    return number;
}

/* Whether an idle replication link times out before the primary's next ping. */
static bool drops_idle_links(const char *path, uid_t uid)
{
    return read_number(path, uid, "repl-timeout", DEFAULT_TIMEOUT_S) <=
           read_number(path, uid, "repl-ping-replica-period", DEFAULT_PING_S);
}

static int check_timeout(const struct redis_session *redis, const char *path)
{
    const uid_t uid = redis->config.uid;

    return drops_idle_links(path, uid) &&
           !drops_idle_links(redis_paths_config(redis->ocf), uid) &&
           ORDER_TASK_FAIL("the standbys would lose their link whenever nobody "
                           "writes: set repl-timeout above "
                           "repl-ping-replica-period, which would be %ju",
                           read_number(path, uid, "repl-ping-replica-period",
                                       DEFAULT_PING_S));
}

/* Whether a server with that file refuses writes after a failed save. A lone "" ends the save rules. */
static bool stops_writes(const char *path, uid_t uid)
{
    struct reading rules = {.name = "save"},
                   stops = {.name = "stop-writes-on-bgsave-error"};
    char why[REDIS_CONFIG_WHY_BYTES];

    redis_config_each(path, uid, read_directive, &rules, why);
    redis_config_each(path, uid, read_directive, &stops, why);
    const bool does = strcmp(buf_text(&rules.value), " ") != 0 &&
                      strcasecmp(buf_text(&stops.value), "no ") != 0;

    buf_free(&rules.value);
    buf_free(&stops.value);
    return does;
}

/* A standby takes its primary's writes in any case, so trying it there shows nothing. */
static int check_saves(const struct redis_session *redis, const char *path)
{
    const uid_t uid = redis->config.uid;

    return redis->info.save_failed && stops_writes(path, uid) &&
           !stops_writes(redis_paths_config(redis->ocf), uid) &&
           ORDER_TASK_FAIL("the last save has failed, so the server would "
                           "refuse writes: first correct what its log names, "
                           "and run BGSAVE there");
}

/* A standby that lacks one of the primary's users could not take over, so the restart would not end. */
static int check_users(const struct redis_session *redis, const char *path)
{
    struct redis_config wanted;
    char why[REDIS_CONFIG_WHY_BYTES];
    struct buf lost = {0};

    if (redis_config_read(path, redis->config.uid, &wanted, why) != 0)
        return config_task_fail("", why);
    const char *file = wanted.values[REDIS_SET_ACLFILE];

    if (strcmp(file, redis->config.values[REDIS_SET_ACLFILE]) != 0)
        redis_accounts_list_lost(redis, path, &wanted, &lost);
    const int rc =
        lost.len > 0 &&
        ORDER_TASK_FAIL("these users would lose their passwords and rights: "
                        "%s. First copy their lines of ACL LIST to %s on every "
                        "node",
                        buf_text(&lost),
                        *file != '\0' ? file : redis_paths_config(redis->ocf));

    buf_free(&lost);
    return rc;
}

/* The value of a setting that has one word; "" if that file does not set it. */
static void read_word(const char *path, uid_t uid, const char *name,
                      char word[REDIS_TLS_PATH_BYTES])
{
    struct reading reading = {.name = name};
    char why[REDIS_CONFIG_WHY_BYTES];

    redis_config_each(path, uid, read_directive, &reading, why);
    snprintf(word, REDIS_TLS_PATH_BYTES, "%.*s",
             (int)reading.value.len - (reading.value.len > 0),
             buf_text(&reading.value));
    buf_free(&reading.value);
}

static uint64_t read_bytes(const char *path, uid_t uid, const char *name,
                           uint64_t fallback)
{
    char word[REDIS_TLS_PATH_BYTES];

    read_word(path, uid, name, word);
    return *word != '\0' ? redis_config_bytes(word) : fallback;
}

/* A key keeps its compact encoding until it is loaded or written, and a standby ignores maxmemory. So neither
 * the change nor the restart of a standby shows this. */
static void warn_of_encodings(const struct redis_session *redis,
                              const char *path)
{
    static const struct {
        const char *name;
        uint64_t fallback;
    } limits[] = {
        {"hash-max-listpack-entries", 512}, {"hash-max-listpack-value", 64},
        {"zset-max-listpack-entries", 128}, {"zset-max-listpack-value", 64},
        {"set-max-listpack-entries", 128},  {"set-max-listpack-value", 64},
        {"set-max-intset-entries", 512}};
    const uid_t uid = redis->config.uid;

    for (size_t i = 0; i < sizeof limits / sizeof limits[0]; i++) {
        const char *name = limits[i].name;
        const uint64_t wanted = read_bytes(path, uid, name, limits[i].fallback),
                       before = read_bytes(redis_paths_config(redis->ocf), uid,
                                           name, limits[i].fallback);

        if (redis->info.keys > 0 && wanted != before &&
            (wanted < before ||
             wanted < redis_conn_config_number(redis->conn, name)))
            printf(
                "warning\tWith a lower %s, the keys above that limit can need "
                "several times their memory after the next restart or write. "
                "Leave room for that in maxmemory and on the nodes, or the "
                "primary then evicts keys or refuses writes.\n",
                name);
    }
}

/* Those that a server with that file would show to its clients, or as a `standby` to its primary. */
static void read_tls_files(const char *path, const struct redis_config *config,
                           bool standby, struct redis_tls_files *tls)
{
    char word[REDIS_TLS_PATH_BYTES];

    read_word(path, config->uid, "tls-client-cert-file", word);
    const bool client = standby && *word != '\0';
    const struct {
        const char *name;
        char *path;
    } files[] = {{client ? "tls-client-cert-file" : "tls-cert-file", tls->cert},
                 {client ? "tls-client-key-file" : "tls-key-file", tls->key},
                 {"tls-ca-cert-file", tls->ca_file},
                 {"tls-ca-cert-dir", tls->ca_dir}};

    *tls = (struct redis_tls_files){.uid = config->uid};
    read_word(path, config->uid,
              client ? "tls-client-key-file-pass" : "tls-key-file-pass",
              tls->key_pass);
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        read_word(path, config->uid, files[i].name, word);
        if (*word != '\0')
            redis_config_path(config, word, files[i].path,
                              REDIS_TLS_PATH_BYTES);
    }
}

/* With TLS 1.3, a server rejects a client after the handshake, and its reset can overtake the alert that says why.
 * A server at maxclients only closes the connection. */
static bool is_distrusted(const char *address, const char *port,
                          const struct redis_tls_files *tls,
                          char why[REDIS_WHY_BYTES])
{
    const struct redis_limits limits = {ocf_now_ms() + HANDSHAKE_MS, 0};
    bool reset = true, distrusted = false;

    for (int i = 0; reset && i < HANDSHAKES; i++) {
        struct redis_conn *conn =
            redis_conn_open_tcp(address, port, tls, limits, why);
        const bool failed = conn != NULL && !REDIS_COMMAND(conn, "PING");

        snprintf(why, REDIS_WHY_BYTES, "%s", failed ? conn->error : "");
        reset = config_task_matches("*@(reset by peer|Broken pipe)*", why);
        distrusted = config_task_matches("*@(certificate|TLS: )*", why) &&
                     strstr(why, "unexpected eof") == NULL;
        redis_conn_close(conn);
    }
    return distrusted;
}

/* When replication moves to TLS, a restarted standby connects to a server that still has its present
 * certificate and authority. Any node may be that server. One that does not answer is no obstacle. */
static int check_trust(const struct redis_session *redis, const char *path)
{
    const struct database *database = redis->database;
    char why[REDIS_WHY_BYTES], fault[REDIS_CONFIG_WHY_BYTES];
    struct redis_config wanted;
    struct redis_tls_files tls;
    int rc = 0;

    if (redis_config_replicates_with_tls(&redis->config) ||
        redis_config_read(path, redis->config.uid, &wanted, fault) != 0 ||
        !redis_config_replicates_with_tls(&wanted))
        return 0;
    read_tls_files(path, &wanted, true, &tls);
    for (size_t i = 0; rc == 0 && i < database->nodes.count; i++) {
        const char *node = database->nodes.list[i].name;

        if (is_distrusted(database_address(database, node),
                          wanted.values[REDIS_SET_TLS_PORT], &tls, why))
            rc = ORDER_TASK_FAIL(
                "it could not replicate from %s: %s. First give all nodes "
                "certificates from one authority, and set tls-ca-cert-file, "
                "tls-cert-file and tls-key-file",
                node, why);
    }
    explicit_bzero(&tls, sizeof tls);
    return rc;
}

/* A standby shows its server's certificate, unless it has another. Public authorities issue them only for servers. */
static int check_purpose(const struct redis_session *redis, const char *path)
{
    char fault[REDIS_CONFIG_WHY_BYTES], verifies[REDIS_TLS_PATH_BYTES];
    struct redis_config wanted;
    struct redis_tls_files tls;

    read_word(path, redis->config.uid, "tls-auth-clients", verifies);
    if (strcasecmp(verifies, "no") == 0 ||
        redis_config_read(path, redis->config.uid, &wanted, fault) != 0 ||
        !redis_config_replicates_with_tls(&wanted))
        return 0;
    read_tls_files(path, &wanted, true, &tls);
    const int rc =
        config_certificate_excludes_clients(tls.cert, tls.uid) &&
        ORDER_TASK_FAIL("no standby could log in with %s, which lacks the "
                        "purpose clientAuth: also set tls-client-cert-file and "
                        "tls-client-key-file to a certificate that has it",
                        tls.cert);

    explicit_bzero(&tls, sizeof tls);
    return rc;
}

/* The test login does not use a TLS port that is only for clients. */
static int check_handshake(const struct redis_session *redis, const char *path)
{
    const uid_t uid = redis->config.uid;
    char fault[REDIS_CONFIG_WHY_BYTES];
    struct redis_config wanted;
    struct redis_handshake tls;

    if (redis_config_read(path, uid, &wanted, fault) != 0 ||
        (atoi(wanted.values[REDIS_SET_TLS_PORT]) == 0 &&
         !redis_config_replicates_with_tls(&wanted)))
        return 0;
    read_word(path, uid, "tls-protocols", tls.protocols);
    read_word(path, uid, "tls-ciphers", tls.ciphers);
    read_word(path, uid, "tls-ciphersuites", tls.suites);
    read_tls_files(path, &wanted, false, &tls.files);
    const int rc = redis_handshake_try(&tls);

    explicit_bzero(&tls, sizeof tls);
    return rc;
}

/* The server and its rehearsals have the groups that its user had at the last start. */
static int refuse_start(const struct redis_session *redis, const char *fault)
{
    struct buf text = {0};

    buf_printf(&text, "%s", fault);
    if (strstr(fault, "Permission denied") != NULL)
        buf_printf(&text,
                   ". If the server's user has joined a group for this, first "
                   "type: hotwarm restart %s",
                   ocf_instance(redis->ocf));
    config_task_fail(REDIS_FILE_CHECK_NO_START, buf_text(&text));
    buf_free(&text);
    return 1;
}

/* A copy may add a line with the default, which would override an included one. */
static int check_aof_place(const struct redis_session *redis, const char *path)
{
    const uid_t uid = redis->config.uid;
    char why[REDIS_CONFIG_WHY_BYTES];
    struct redis_config present, wanted;

    return redis_config_read(redis_paths_config(redis->ocf), uid, &present,
                             why) == 0 &&
           redis_config_read(path, uid, &wanted, why) == 0 &&
           strcmp(present.values[REDIS_SET_APPENDDIRNAME],
                  wanted.values[REDIS_SET_APPENDDIRNAME]) != 0 &&
           ORDER_TASK_FAIL(
               "appenddirname would be %s instead of %s, and the node's data "
               "depend on it. On a new node, first make that the same by hand",
               wanted.values[REDIS_SET_APPENDDIRNAME],
               present.values[REDIS_SET_APPENDDIRNAME]);
}

int redis_file_check_try(void *context, const char *path,
                         const char *const *words)
{
    const struct redis_session *redis = context;
    const bool edits = words != NULL && *words != NULL;
    char fault[REDIS_CONFIG_WHY_BYTES];

    if (check_aof_place(redis, path) != 0)
        return 1;
    if (!redis_accepted_try(redis->ocf, path, redis->database->deadline_ms,
                            fault))
        return refuse_start(redis, fault);
    if (redis->conn != NULL)
        warn_of_encodings(redis, path);
    return redis->conn != NULL &&
           (check_timeout(redis, path) != 0 || check_saves(redis, path) != 0 ||
            check_users(redis, path) != 0 ||
            (concerns(words, "tls-*") && (check_handshake(redis, path) != 0 ||
                                          check_purpose(redis, path) != 0)) ||
            (edits && check_trust(redis, path) != 0) ||
            check_data_fit(redis, path, words) != 0);
}

int redis_file_check_foresee(void *context, const char *path,
                             const struct argv *names, struct argv *values)
{
    const struct redis_session *redis = context;
    char why[REDIS_CONFIG_WHY_BYTES];
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < names->count; i++) {
        struct reading reading = {.name = names->words[i]};

        rc = redis_config_each(path, redis->config.uid, read_directive,
                               &reading, why);
        argv_add(values, "%s", buf_text(&reading.value));
        buf_free(&reading.value);
    }
    return rc != 0 && ORDER_TASK_FAIL("%s", why);
}
