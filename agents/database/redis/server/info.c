#include "agents/database/redis/server/info.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { EVICTION_MS = 10000 };

/* Copies the value of the line "name:value". False, with "", if there is no such line. */
static bool find(const char *text, const char *name, char *value, size_t size)
{
    size_t len = strlen(name);

    value[0] = '\0';
    for (const char *line = strstr(text, name); line != NULL;
         line = strstr(line + 1, name)) {
        if ((line != text && line[-1] != '\n') || line[len] != ':')
            continue;
        line += len + 1;
        snprintf(value, size, "%.*s", (int)strcspn(line, "\r\n"), line);
        return true;
    }
    return false;
}

static uint64_t number(const char *text, const char *name)
{
    char value[32];

    find(text, name, value, sizeof value);
    return value[0] == '-' ? 0 : strtoull(value, NULL, 10);
}

static bool equals(const char *text, const char *name, const char *wanted)
{
    char value[32];

    return find(text, name, value, sizeof value) && strcmp(value, wanted) == 0;
}

/* slave0:ip=10.0.0.2,port=6379,state=online,offset=247,lag=0 */
static void list_standbys(const char *text, struct redis_info *info)
{
    struct redis_standby standby;
    char name[32], value[256];

    for (unsigned i = 0;; i++) {
        snprintf(name, sizeof name, "slave%u", i);
        if (!find(text, name, value, sizeof value))
            break;
        if (sscanf(
                value,
                "ip=%127[^,],port=%*u,state=online,offset=%" SCNu64 ",lag=%u",
                standby.address, &standby.acknowledged, &standby.silent_s) != 3)
            continue;
        /* Replicas acknowledge once a second. */
        info->good_replicas += standby.silent_s <= 1;
        if (info->standby_count < REDIS_STANDBYS)
            info->standbys[info->standby_count++] = standby;
    }
    /* The server's own count is reported only if min-replicas-to-write is set. */
    if (find(text, "min_slaves_good_slaves", value, sizeof value))
        info->good_replicas = (unsigned)strtoul(value, NULL, 10);
}

/* db0:keys=51,expires=0,avg_ttl=0 */
static void count_keys(const char *text, struct redis_info *info)
{
    uint64_t keys;
    unsigned index;

    info->keys = number(text, "number_of_libraries");
    info->expiring = 0;
    while ((text = strstr(text, "\ndb")) != NULL) {
        uint64_t expiring = 0;

        text++;
        if (sscanf(text, "db%u:keys=%" SCNu64 ",expires=%" SCNu64, &index,
                   &keys, &expiring) >= 2) {
            info->keys += keys;
            info->expiring += expiring;
            info->databases = index + 1;
        }
    }
}

/*
 * A server that evicts keys is above its limit only for moments. So it counts
 * as out of memory only if that lasts.
 */
static void parse_memory(const char *text, struct redis_info *info)
{
    const uint64_t used = number(text, "used_memory"),
                   exempt = number(text, "mem_not_counted_for_evict");

    info->counted_bytes = used > exempt ? used - exempt : 0;
    info->maxmemory = number(text, "maxmemory");
    info->out_of_memory =
        info->maxmemory > 0 && info->counted_bytes > info->maxmemory &&
        (equals(text, "maxmemory_policy", "noeviction") ||
         number(text, "current_eviction_exceeded_time") >= EVICTION_MS);
}

/* Valkey reports a redis_version too, for clients. */
static void parse_version(const char *text, struct redis_info *info)
{
    char number[16];
    const bool is_valkey = find(text, "valkey_version", number, sizeof number);

    if (!is_valkey)
        find(text, "redis_version", number, sizeof number);
    server_version_print(is_valkey ? "Valkey" : "Redis", number, info->version);
}

bool redis_info_can_load(const struct redis_info *reader,
                         const struct redis_info *writer)
{
    return server_version_obstacle(writer->version, reader->version) == NULL;
}

bool redis_info_client_host(const char *line, char host[REDIS_HOST_BYTES])
{
    const char *text = strstr(line, " addr=");

    return text != NULL && (sscanf(text, " addr=[%127[^]]", host) == 1 ||
                            sscanf(text, " addr=%127[^:]", host) == 1);
}

void redis_info_parse(const char *text, struct redis_info *info)
{
    uint64_t second_offset = number(text, "second_repl_offset");
    char overflows[32];

    *info = (struct redis_info){
        .loading = equals(text, "loading", "1"),
        .channels = number(text, "pubsub_channels"),
        .errors = number(text, "unexpected_error_replies"),
        .evicted = number(text, "evicted_keys"),
        .replid.offset = number(text, "master_repl_offset"),
        .master = equals(text, "role", "master"),
        .master_port = number(text, "master_port"),
        .link_up = equals(text, "master_link_status", "up"),
        .syncing = equals(text, "master_sync_in_progress", "1"),
        .sync_bytes = number(text, "master_sync_read_bytes"),
        .sync_total = number(text, "master_sync_total_bytes"),
        .writable = equals(text, "slave_read_only", "0"),
        .silent_s = number(text, equals(text, "master_sync_in_progress", "1")
                                     ? "master_sync_last_io_seconds_ago"
                                     : "master_last_io_seconds_ago"),
        .backlog_begin = number(text, "repl_backlog_first_byte_offset"),
        .has_backlog = equals(text, "repl_backlog_active", "1"),
        .connected_replicas = (unsigned)number(text, "connected_slaves"),
        .full_syncs = number(text, "sync_full"),
        .forks = number(text, "total_forks"),
        .dataset_bytes = number(text, "used_memory_dataset"),
        .saving = equals(text, "rdb_bgsave_in_progress", "1"),
        .save_failed = equals(text, "rdb_last_bgsave_status", "err"),
        .aof_rewriting = equals(text, "aof_rewrite_in_progress", "1") ||
                         equals(text, "aof_rewrite_scheduled", "1"),
        .aof_rewrite_scheduled = equals(text, "aof_rewrite_scheduled", "1"),
        .aof_rewrite_failed = equals(text, "aof_last_bgrewrite_status", "err"),
        .aof_enabled = equals(text, "aof_enabled", "1"),
        .unsaved = number(text, "rdb_changes_since_last_save"),
        .aof_write_failed = equals(text, "aof_last_write_status", "err"),
        .aof_buffer_bytes = number(text, "aof_buffer_length")};
    info->counts_overflows =
        find(text, "client_output_buffer_limit_disconnections", overflows,
             sizeof overflows);
    info->overflows = strtoull(overflows, NULL, 10);
    count_keys(text, info);
    parse_memory(text, info);
    parse_version(text, info);
    list_standbys(text, info);
    find(text, "run_id", info->run_id, sizeof info->run_id);
    find(text, "master_replid", info->replid.id, sizeof info->replid.id);
    find(text, "master_host", info->master_host, sizeof info->master_host);
    /* replid2 is valid up to the offset at which the current ID began. */
    if (second_offset > 0) {
        find(text, "master_replid2", info->replid2.id, sizeof info->replid2.id);
        info->replid2.offset = second_offset - 1;
    }
}

uint64_t redis_info_number(const char *text, const char *name)
{
    char key[64];
    const int len = snprintf(key, sizeof key, "\n%s:", name);
    const char *line = strstr(text, key);

    return line != NULL ? strtoull(line + len, NULL, 10) : 0;
}
