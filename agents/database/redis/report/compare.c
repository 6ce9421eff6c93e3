#include "agents/database/redis/report/compare.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/ctl.h"

/* Each check returns false if it has no result. */

/* --- accounts --- */

#define SEPARATORS " ()"

static bool has_rule(const char *rules, const char *rule, size_t len)
{
    while (*(rules += strspn(rules, SEPARATORS)) != '\0') {
        const size_t found = strcspn(rules, SEPARATORS);

        if (found == len && strncmp(rules, rule, len) == 0)
            return true;
        rules += found;
    }
    return false;
}

/* Whether `rules` has each rule of `wanted` that begins with one of `kinds`. Redis 7.0 lists
 * commands in a random order. */
static bool has_rules(const char *rules, const char *wanted, const char *kinds)
{
    while (*(wanted += strspn(wanted, SEPARATORS)) != '\0') {
        const size_t len = strcspn(wanted, SEPARATORS);

        if (strchr(kinds, *wanted) != NULL && !has_rule(rules, wanted, len))
            return false;
        wanted += len;
    }
    return true;
}

static bool is_same_version(const struct redis_session *redis)
{
    return strcmp(redis->info.version, redis->source_info.version) == 0;
}

/*
 * Different versions list the same rights to commands differently, so those are
 * compared only between equal versions. Rules that begin with "n" are nopass,
 * and those with "a" and "d" are Valkey's databases.
 */
static const char *find_difference(const struct redis_session *redis,
                                   const char *own, const char *theirs)
{
    if (own == NULL)
        return "is missing";
    if (!has_rule(own, "on", 2))
        return "is disabled";
    if (!has_rules(own, theirs, "#n"))
        return "has another password";
    if (!has_rules(own, theirs, "~%&") ||
        (is_same_version(redis) &&
         !(has_rules(own, theirs, "+ad") && has_rules(theirs, own, "-"))))
        return "has other rights";
    return NULL;
}

/* What follows the first `len` bytes of `line`, "user NAME ", in that reply to ACL LIST. */
static const char *find_rules(const struct redisReply *users, const char *line,
                              size_t len)
{
    for (size_t i = 0; i < users->elements; i++) {
        const char *other = users->element[i]->str;

        if (other != NULL && strncmp(other, line, len) == 0)
            return other + len;
    }
    return NULL;
}

/*
 * Whether the server has refused the command itself. It may be disabled, so
 * that no later attempt would give a result.
 */
static bool is_final_error(const struct redis_conn *conn)
{
    return conn->ctl != NULL &&
           (conn->failure == REDIS_FAILED || conn->failure == REDIS_DENIED);
}

static bool check_accounts(struct redis_session *redis,
                           struct inspection *inspection)
{
    const struct redisReply *own = REDIS_COMMAND(redis->conn, "ACL", "LIST");
    const struct redisReply *theirs =
        REDIS_COMMAND(redis->source, "ACL", "LIST");

    if (own == NULL || theirs == NULL)
        return is_final_error(own == NULL ? redis->conn : redis->source);
    for (size_t i = 0; i < theirs->elements; i++) {
        const char *line = theirs->element[i]->str;
        char name[256];
        int len = 0;

        if (line == NULL || sscanf(line, "user %255s %n", name, &len) != 1 ||
            !has_rule(line + len, "on", 2) ||
            fnmatch("hotwarm-@(agent|standby-*)", name, FNM_EXTMATCH) == 0)
            continue;
        const char *difference = find_difference(
            redis, find_rules(own, line, (size_t)len), line + len);

        if (difference != NULL)
            inspection_fail(inspection, PRECONDITION_REDIS_ACCOUNT,
                            "the primary's account %s %s on this standby", name,
                            difference);
    }
    return true;
}

/* --- the program --- */

/*
 * Newer servers list some of their own parts as modules. These are skipped, so
 * that an older standby gets no defect for them.
 */
static bool check_modules(struct redis_session *redis,
                          struct inspection *inspection)
{
    const struct redisReply *own =
        REDIS_COMMAND(redis->conn, "INFO", "modules");
    const struct redisReply *theirs =
        REDIS_COMMAND(redis->source, "INFO", "modules");
    char name[64], entry[96];

    if (own == NULL || theirs == NULL || own->str == NULL ||
        theirs->str == NULL)
        return false;
    for (const char *at = theirs->str;
         (at = strstr(at, "\nmodule:name=")) != NULL; at++) {
        if (sscanf(at, " module:name=%63[^,]", name) != 1 ||
            strcmp(name, "lua") == 0 || strcmp(name, "vectorset") == 0)
            continue;
        snprintf(entry, sizeof entry, "\nmodule:name=%s,", name);
        if (strstr(own->str, entry) == NULL)
            inspection_fail(inspection, PRECONDITION_REDIS_MODULE,
                            "unlike the primary, it lacks the module %s", name);
    }
    return true;
}

static bool check_commands(struct redis_session *redis,
                           struct inspection *inspection)
{
    if (!redis_info_can_load(&redis->info, &redis->source_info))
        inspection_fail(inspection, PRECONDITION_REDIS_COMMANDS,
                        "%s cannot load a copy from the primary's %s, and may "
                        "lack commands",
                        redis->info.version, redis->source_info.version);
    if (!is_same_version(redis))
        return true;
    const struct redisReply *own =
        REDIS_COMMAND(redis->conn, "COMMAND", "COUNT");
    const struct redisReply *theirs =
        REDIS_COMMAND(redis->source, "COMMAND", "COUNT");

    if (own == NULL || theirs == NULL)
        return is_final_error(own == NULL ? redis->conn : redis->source);
    if (own->integer < theirs->integer)
        inspection_fail(inspection, PRECONDITION_REDIS_COMMANDS,
                        "it knows %lld commands, and the primary %lld",
                        own->integer, theirs->integer);
    return true;
}

static uint64_t count_scripts(const char *info)
{
    return redis_info_number(info, "number_of_cached_scripts");
}

bool redis_compare_needs_scripts(const char *info, uint64_t kept)
{
    return kept < count_scripts(info) &&
           strstr(info, "\ncmdstat_evalsha") != NULL &&
           strstr(info, "\nerrorstat_NOSCRIPT:") == NULL;
}

/* Redis does not replicate cached scripts. */
static bool check_scripts(struct redis_session *redis,
                          struct inspection *inspection)
{
    const struct redisReply *own = REDIS_COMMAND(redis->conn, "INFO", "memory");
    const struct redisReply *theirs =
        REDIS_COMMAND(redis->source, "INFO", "all");

    if (own == NULL || theirs == NULL || own->str == NULL ||
        theirs->str == NULL)
        return false;
    if (redis_compare_needs_scripts(theirs->str, count_scripts(own->str)))
        inspection_fail(inspection, PRECONDITION_REDIS_SCRIPTS,
                        "clients use EVALSHA, and it lacks scripts that the "
                        "primary has cached");
    return true;
}

/* --- settings --- */

/*
 * The standbys of a full cache are always near their limit, so the same limit
 * is only too small for data that are clearly larger than the primary's. The
 * buffers of a standby's readers do not count for that.
 */
static bool check_capacity(struct redis_session *redis,
                           struct inspection *inspection)
{
    const struct redis_info *theirs = &redis->source_info;
    const uint64_t limit = redis->info.maxmemory,
                   needed = redis->info.counted_bytes,
                   similar = theirs->dataset_bytes + theirs->dataset_bytes / 8 +
                             (1 << 20);

    if (limit > 0 && limit < needed &&
        (theirs->maxmemory == 0 || limit < theirs->maxmemory ||
         redis->info.dataset_bytes > similar))
        inspection_fail(
            inspection, PRECONDITION_REDIS_CAPACITY,
            "the data exceed its maxmemory (%" PRIu64
            " bytes), so as the primary it would evict keys or refuse writes",
            limit);
    return true;
}

static const char *find_value(const struct redisReply *settings,
                              const char *name)
{
    for (size_t i = 0; i + 1 < settings->elements; i += 2) {
        if (settings->element[i]->str != NULL &&
            strcmp(settings->element[i]->str, name) == 0)
            return settings->element[i + 1]->str;
    }
    return NULL;
}

static bool check_settings(struct redis_session *redis,
                           struct inspection *inspection)
{
    static const char *const query[] = {"CONFIG",
                                        "GET",
                                        "appendonly",
                                        "appendfsync",
                                        "save",
                                        "databases",
                                        "maxmemory",
                                        "maxmemory-policy",
                                        "maxclients",
                                        "notify-keyspace-events",
                                        "proto-max-bulk-len",
                                        "port",
                                        "tls-port",
                                        "tls-auth-clients",
                                        NULL};
    const struct redisReply *own = redis_conn_ask(redis->conn, query);
    const struct redisReply *theirs = redis_conn_ask(redis->source, query);

    if (own == NULL || theirs == NULL)
        return false;
    for (const char *const *name = query + 2; *name != NULL; name++) {
        const char *value = find_value(own, *name),
                   *wanted = find_value(theirs, *name);

        if (value != NULL && wanted != NULL && strcmp(value, wanted) != 0)
            inspection_fail(inspection, PRECONDITION_REDIS_SETTING,
                            "%s is \"%s\", but \"%s\" on the primary", *name,
                            value, wanted);
    }
    return true;
}

static const struct {
    enum precondition row;
    bool (*run)(struct redis_session *redis, struct inspection *inspection);
} checks[] = {
    {PRECONDITION_REDIS_ACCOUNT, check_accounts},
    {PRECONDITION_REDIS_MODULE, check_modules},
    {PRECONDITION_REDIS_COMMANDS, check_commands},
    {PRECONDITION_REDIS_SCRIPTS, check_scripts},
    {PRECONDITION_REDIS_CAPACITY, check_capacity},
    {PRECONDITION_REDIS_SETTING, check_settings},
};

bool redis_compare(struct redis_session *redis, struct inspection *inspection)
{
    char source[17];

    if (inspection_is_promoted(inspection))
        return true;
    /* A timeout is no result: the primary may be slow, or a firewall may drop new connections. */
    if (inspection_is_due(inspection, PRECONDITION_REDIS_PEER) &&
        (redis->source != NULL || !redis->info.link_up))
        inspection_checked(inspection, PRECONDITION_REDIS_PEER);
    if (*redis->source_refusal != '\0')
        inspection_fail(inspection, PRECONDITION_REDIS_PEER,
                        "it replicates, but cannot open another connection to "
                        "the primary: %s",
                        redis->source_refusal);
    if (redis->source == NULL)
        return false;
    snprintf(source, sizeof source, "%.16s", redis->source_info.run_id);
    for (size_t i = 0; i < sizeof checks / sizeof checks[0]; i++) {
        inspection_watch(inspection, checks[i].row, strtoull(source, NULL, 16));
        if (inspection_is_due(inspection, checks[i].row) &&
            checks[i].run(redis, inspection))
            inspection_checked(inspection, checks[i].row);
    }
    return true;
}
