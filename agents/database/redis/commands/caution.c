#include "agents/database/redis/commands/caution.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/redis/commands/file_check.h"
#include "agents/database/redis/session.h"

const struct config_caution redis_caution_rows[] = {
#include "agents/database/redis/commands/cautions.def"
    {0}};

/* --- client-output-buffer-limit --- */

static const char BUFFER_LIMIT[] = "client-output-buffer-limit";

static const struct {
    const char *names, *lowered, *lifted;
} classes[] = {
    {"normal", "disconnects an ordinary client whose unread replies exceed it",
     "an ordinary client"},
    {"@(replica|slave)",
     "disconnects a standby that lags by more than that. If the writes during "
     "a full copy exceed it, the copy begins again, and may never end",
     "a standby"},
    {"pubsub",
     "disconnects a subscriber whose unread messages exceed it, and those "
     "messages are lost",
     "a subscriber"}};

enum { CLASSES = sizeof classes / sizeof classes[0] };

struct buffer_limit {
    uint64_t hard, soft, seconds; /* UINT64_MAX: no such limit */
};

static uint64_t limit_of(const char *word)
{
    const uint64_t bytes = redis_config_bytes(word);

    return bytes != 0 ? bytes : UINT64_MAX;
}

#define WORD "%*[ \t\"']%31[^ \t\r\"']"

/* The server splits a quoted value too, so quotes count as blanks. */
static void read_limits(void *context, const char *name, const char *rest)
{
    struct buffer_limit *limits = context;
    char words[4][32];
    struct buf text = {0};
    int len;

    buf_printf(&text, " %s", rest);
    for (const char *at = buf_text(&text);
         strcasecmp(name, BUFFER_LIMIT) == 0 &&
         sscanf(at, WORD WORD WORD WORD "%n", words[0], words[1], words[2],
                words[3], &len) == 4;
         at += len) {
        for (size_t i = 0; i < CLASSES; i++) {
            if (config_task_matches(classes[i].names, words[0]))
                limits[i] = (struct buffer_limit){limit_of(words[1]),
                                                  limit_of(words[2]),
                                                  strtoull(words[3], NULL, 10)};
        }
    }
    buf_free(&text);
}

static bool is_unlimited(const struct buffer_limit *limit)
{
    return limit->hard == UINT64_MAX && limit->soft == UINT64_MAX;
}

static void judge_buffers(const char *path, uid_t uid, const char *running,
                          struct buf *warnings)
{
    struct buffer_limit old[CLASSES] = {0}, new[CLASSES] = {0};
    char why[REDIS_CONFIG_WHY_BYTES];

    read_limits(old, BUFFER_LIMIT, running);
    read_limits(new, BUFFER_LIMIT,
                "normal 0 0 0 replica 256mb 64mb 60 pubsub 32mb 8mb 60");
    redis_config_each(path, uid, read_limits, new, why);
    for (size_t i = 0; i < CLASSES; i++) {
        if (new[i].hard < old[i].hard || new[i].soft < old[i].soft ||
            (new[i].soft < old[i].hard &&new[i].seconds < old[i].seconds))
            buf_printf(warnings, "warning\t%s %s.\n", BUFFER_LIMIT,
                       classes[i].lowered);
        else if (is_unlimited(&new[i]) && !is_unlimited(&old[i]))
            buf_printf(warnings,
                       "warning\t%s lets %s that stops reading fill the "
                       "server's memory.\n",
                       BUFFER_LIMIT, classes[i].lifted);
    }
}

/* --- notify-keyspace-events --- */

/* A stands for all classes except those that a server prints beside it. */
static bool has_flag(const char *flags, char flag)
{
    return strchr(flags, flag) != NULL ||
           (strchr(flags, 'A') != NULL && strchr("g$lshzxetda", flag) != NULL);
}

static bool notifies(const char *flags)
{
    static const char channels[] = "KESTIV";

    return strpbrk(flags, channels) != NULL &&
           flags[strspn(flags, channels)] != '\0';
}

static void judge_events(const char *old, const char *new, struct buf *warnings)
{
    struct buf lost = {0};

    for (const char *flag = old; notifies(old) && *flag != '\0'; flag++) {
        const char *meant = *flag == 'A' ? "g$lshzxetd" : (char[]){*flag, '\0'};

        for (; *meant != '\0'; meant++) {
            if (!has_flag(new, *meant))
                buf_printf(&lost, "%c", *meant);
        }
    }
    if (lost.len > 0)
        buf_printf(warnings,
                   "warning\tnotify-keyspace-events loses the flags %s, so "
                   "subscribers miss those events without an error.\n",
                   buf_text(&lost));
    if (*new != '\0' && !notifies(new))
        buf_printf(warnings, "warning\tnotify-keyspace-events sends nothing "
                             "unless it has K or E, and a class of events.\n");
    buf_free(&lost);
}

/* --- save --- */

static bool next_rule(const char **rules, uint64_t *seconds, uint64_t *changes)
{
    char *end;

    *seconds = strtoull(*rules, &end, 10);
    if (end == *rules)
        return false;
    *changes = strtoull(end, &end, 10);
    *rules = end;
    return true;
}

/* Whether `new` saves later than `old` at some rate of writes. */
static bool saves_later(const char *old, const char *new)
{
    uint64_t seconds, changes, new_seconds, new_changes;
    bool kept = true;

    while (kept && next_rule(&old, &seconds, &changes)) {
        kept = false;
        for (const char *at = new; next_rule(&at, &new_seconds, &new_changes);)
            kept |= new_seconds <= seconds && new_changes <= changes;
    }
    return !kept;
}

static void judge_save(const char *old, const char *new, struct buf *warnings)
{
    if (*old != '\0' && new[strspn(new, " ")] == '\0')
        buf_printf(warnings,
                   "warning\tWithout save and appendonly, a stop of all nodes "
                   "loses the writes since the last dump.\n");
    else if (saves_later(old, new))
        buf_printf(warnings,
                   "warning\tsave leaves more time between some dumps. Without "
                   "appendonly, a power cut of all nodes loses the writes "
                   "since the last one.\n");
}

/* --- what the node has --- */

/* The kernel refuses a list in which no processor exists, and the server ignores that. */
static bool names_processor(const char *list)
{
    const long processors = sysconf(_SC_NPROCESSORS_CONF);

    while (atol(list) >= processors) {
        list = strchr(list, ',');
        if (list++ == NULL)
            return false;
    }
    return true;
}

static void judge_node(const char *node, const char *name, const char *old,
                       const char *new, struct buf *warnings)
{
    const uint64_t memory =
        (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);

    if (strcmp(name, "maxmemory") == 0 && strcmp(old, new) != 0 &&
        redis_config_bytes(new) > memory)
        buf_printf(warnings,
                   "warning\tmaxmemory exceeds the %" PRIu64 " MB of %s, so "
                   "the server swaps or is killed before it reaches that "
                   "limit.\n",
                   memory >> 20, node);
    if (strcmp(name, "io-threads") == 0 && atol(new) > atol(old) &&
        atol(new) > sysconf(_SC_NPROCESSORS_ONLN))
        buf_printf(warnings,
                   "warning\tio-threads exceeds the processors of %s. The "
                   "threads then wait for each other, "
                   "which can slow a busy server down severely.\n",
                   node);
    if (config_task_matches("*_cpulist", name) && !names_processor(new))
        buf_printf(warnings,
                   "warning\t%s has no effect on %s, which has none of these "
                   "processors.\n",
                   name, node);
}

/* As the server would print it, which is in bytes for a size. False: the file leaves the default, which the
 * server does not tell. */
static bool foresee(void *context, const char *path, const char *name,
                    struct buf *value)
{
    struct argv names = {0}, values = {0};

    ARGV_ADD(&names, name);
    redis_file_check_foresee(context, path, &names, &values);
    const char *line = values.words[0];
    const bool is_set = *line != '\0';

    if (config_task_matches("+([0-9])[kmg]?(b) ", line))
        buf_printf(value, "%" PRIu64, redis_config_bytes(line));
    else if (is_set)
        buf_printf(value, "%.*s", (int)strlen(line) - 1, line);
    argv_free(&names);
    argv_free(&values);
    return is_set;
}

void redis_caution_judge(void *context, const char *path,
                         struct config_setting *setting, struct buf *warnings)
{
    const struct redis_session *redis = context;
    struct buf value = {0};
    const bool is_set = foresee(context, path, setting->name, &value);
    const char *name = setting->name, *old = buf_text(&setting->running),
               *new = buf_text(&value);

    config_caution_judge(redis_caution_rows, name, old, is_set ? new : NULL,
                         warnings);
    judge_node(redis->database->self, name, old, new, warnings);
    if (strcmp(name, BUFFER_LIMIT) == 0)
        judge_buffers(path, redis->config.uid, old, warnings);
    if (strcmp(name, "unixsocketperm") == 0 &&
        (strtoul(old, NULL, 8) & ~strtoul(new, NULL, 8) & 022) != 0)
        buf_printf(warnings,
                   "warning\tunixsocketperm locks out the users who could "
                   "write to the socket only with the old mode.\n");
    if (strcmp(name, "notify-keyspace-events") == 0)
        judge_events(old, new, warnings);
    if (strcmp(name, "save") == 0 && !redis->info.aof_enabled)
        judge_save(old, is_set ? new : "3600 1 300 100 60 10000", warnings);
    buf_free(&value);
}

/* --- settings that depend on another --- */

void redis_caution_note_unused(void *context, const char *path,
                               const char *name)
{
    static const struct {
        const char *names, *other, *fallback, *off;
    } rows[] = {{"@(appendfsync|?(auto-)aof-*|no-appendfsync-on-rewrite)",
                 "appendonly", "no", "no"},
                {"maxmemory-@(policy|samples|eviction-tenacity)", "maxmemory",
                 "0", "0"},
                {"lfu-*", "maxmemory-policy", "noeviction", "!(*-lfu)"},
                {"active-defrag-*", "activedefrag", "no", "no"},
                {"io-threads-do-reads", "io-threads", "1", "1"},
                {"oom-score-adj-values", "oom-score-adj", "no", "no"},
                {"syslog-@(ident|facility)", "syslog-enabled", "no", "no"},
                {"proc-title-template", "set-proc-title", "yes", "no"},
                {"tls-!(cluster|replication)", "tls-port", "0", "0"},
                {"cluster-*", "cluster-enabled", "no", "no"}};

    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct buf read = {0};

        /* The resource's parameter may give the port on which the standbys use TLS. */
        if (!config_task_matches(rows[i].names, name) ||
            (strcmp(rows[i].other, "tls-port") == 0 &&
             redis_config_replicates_with_tls(
                 &((struct redis_session *)context)->config)))
            continue;
        const char *value = foresee(context, path, rows[i].other, &read)
                                ? buf_text(&read)
                                : rows[i].fallback;

        if (config_task_matches(rows[i].off, value))
            printf("note\t%s does not serve its purpose while %s is %s.\n",
                   name, rows[i].other, value);
        buf_free(&read);
    }
}
