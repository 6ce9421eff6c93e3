#include "agents/database/redis/replication/resync.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "agents/database/copy/copy_attempts.h"
#include "agents/database/copy/copy_cause.h"
#include "agents/database/redis/replication/observe.h"
#include "agents/database/redis/replication/replication.h"
#include "agents/database/redis/server/paths.h"

enum {
    SOURCE_TIMEOUT_MS = 1000,
    NOTE_BYTES = 512,
    SIZE_BYTES = 24,
    MEGABYTE = 1 << 20
};

enum figure {
    AT_MS,
    /* Of the local server. */
    SERVER,
    OWN_OFFSET,
    LINK_UP,
    SYNCING,
    SILENT_S,
    /* Of the source. */
    OFFSET,
    FULL_SYNCS,
    FORKS,
    OVERFLOWS,
    /* Of this standby's connection there; 0: it has none. */
    CLIENT,
    AGE_S,
    BUFFERED,
    FIGURES
};

/* What one monitor has seen. */
struct sight {
    char run_id[REDIS_ID_BYTES]; /* of the source */
    uint64_t of[FIGURES];
};

struct inquiry {
    struct redis_session *redis;
    const char *node;
    struct redis_conn *remote;
    struct redis_info source;
    struct sight before, now;
    char cause[COPY_ATTEMPTS_CAUSE_BYTES];
};

/* --- the note: a struct sight, as its run ID and its numbers --- */

static bool read_note(const struct redis_session *redis, struct sight *sight)
{
    char text[NOTE_BYTES], *at = text;

    if (!smallfile_read_line(&redis->run_dir, REDIS_FILE_RESYNC, text,
                             sizeof text))
        return false;
    snprintf(sight->run_id, sizeof sight->run_id, "%.40s", strsep(&at, " "));
    for (size_t i = 0; at != NULL && i < FIGURES; i++)
        sight->of[i] = strtoull(at, &at, 10);
    return true;
}

static void write_note(const struct redis_session *redis,
                       const struct sight *sight)
{
    char text[NOTE_BYTES];
    size_t len = (size_t)snprintf(text, sizeof text, "%s", sight->run_id);

    for (size_t i = 0; i < FIGURES; i++)
        len += (size_t)snprintf(text + len, sizeof text - len, " %" PRIu64,
                                sight->of[i]);
    smallfile_write(&redis->run_dir, REDIS_FILE_RESYNC, text);
}

/* --- looking --- */

static uint64_t field(const char *line, const char *name)
{
    const char *found = strstr(line, name);

    return found != NULL ? strtoull(found + strlen(name), NULL, 10) : 0;
}

static bool find_client(struct inquiry *inquiry)
{
    char *list = redis_conn_query(
        inquiry->remote, REDIS_ARGV("CLIENT", "LIST", "TYPE", "replica"));
    char user[REDIS_USER_BYTES + 8], *rest = list;
    uint64_t *now = inquiry->now.of;

    if (list == NULL)
        return false;
    snprintf(user, sizeof user, " user=" REDIS_ACCOUNT_STANDBY " ",
             inquiry->redis->database->self);
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
        /*
         * The newest connection counts. An older one may still be listed, if
         * the source has not yet found it dead.
         */
        if (strstr(line, user) == NULL || field(line, "id=") < now[CLIENT])
            continue;
        now[CLIENT] = field(line, "id=");
        now[AGE_S] = field(line, " age=");
        now[BUFFERED] = field(line, " omem=");
    }
    free(list);
    return true;
}

static bool look(struct inquiry *inquiry, int server)
{
    const struct redis_info *own = &inquiry->redis->info,
                            *source = &inquiry->source;

    inquiry->now = (struct sight){.of = {[AT_MS] = ocf_now_ms(),
                                         [SERVER] = (uint64_t)server,
                                         [OWN_OFFSET] = own->replid.offset,
                                         [LINK_UP] = own->link_up,
                                         [SYNCING] = own->syncing,
                                         [SILENT_S] = own->silent_s,
                                         [OFFSET] = source->replid.offset,
                                         [FULL_SYNCS] = source->full_syncs,
                                         [FORKS] = source->forks,
                                         [OVERFLOWS] = source->overflows}};
    memcpy(inquiry->now.run_id, source->run_id, sizeof source->run_id);
    return find_client(inquiry);
}

static uint64_t growth(const struct inquiry *inquiry, enum figure figure)
{
    uint64_t before = inquiry->before.of[figure], now = inquiry->now.of[figure];

    return now > before ? now - before : 0;
}

/* As in redis.conf. It lives until the end of the enclosing block. */
#define SIZE_TEXT(bytes) size_text(bytes, (char[SIZE_BYTES]){0})

static const char *size_text(uint64_t bytes, char text[SIZE_BYTES])
{
    if (bytes > 0 && bytes % MEGABYTE == 0)
        snprintf(text, SIZE_BYTES, "%" PRIu64 "mb", bytes / MEGABYTE);
    else
        snprintf(text, SIZE_BYTES, "%" PRIu64, bytes);
    return text;
}

/* --- causes: each sets `cause` if it fits --- */

#define CAUSE(inquiry, ...)                                                    \
    (snprintf((inquiry)->cause, COPY_ATTEMPTS_CAUSE_BYTES, __VA_ARGS__) > 0)

static bool cannot_save(struct inquiry *inquiry)
{
    const struct redis_info *source = &inquiry->source;

    if (growth(inquiry, FORKS) == 0 && inquiry->before.of[SYNCING] == 0 &&
        inquiry->before.of[LINK_UP] == 0 && growth(inquiry, OWN_OFFSET) == 0 &&
        !source->saving && !source->aof_rewriting)
        return CAUSE(
            inquiry,
            "the server on %.60s has not forked to send it. Its log says why: "
            "set vm.overcommit_memory=1 there, and check its free memory and "
            "its limit of processes",
            inquiry->node);
    if (source->save_failed &&
        redis_conn_config_is(inquiry->remote, "repl-diskless-sync", "no"))
        return CAUSE(
            inquiry,
            "the server on %.60s cannot write its RDB file. Free space "
            "there, or set repl-diskless-sync yes",
            inquiry->node);
    return false;
}

/*
 * Older servers do not count overflows, so the agent also estimates the buffer:
 * it held at most what it had at the last monitor, plus the writes since. The
 * server raises a hard limit that is below the backlog's size to that size.
 */
static bool overflows(struct inquiry *inquiry)
{
    const uint64_t *before = inquiry->before.of;
    uint64_t most = before[BUFFERED] + growth(inquiry, OFFSET),
             age_s = before[AGE_S] + growth(inquiry, AT_MS) / 1000, hard, soft,
             soft_s;
    char limits[200];
    const char *class;

    if (!redis_conn_config_get(inquiry->remote, "client-output-buffer-limit",
                               limits, sizeof limits) ||
        ((class = strstr(limits, "slave ")) == NULL &&
         (class = strstr(limits, "replica ")) == NULL) ||
        sscanf(class, "%*s %" SCNu64 " %" SCNu64 " %" SCNu64, &hard, &soft,
               &soft_s) != 3)
        return false;
    if (inquiry->source.counts_overflows && growth(inquiry, OVERFLOWS) == 0)
        return false;
    if (!(hard > 0 && most >= hard &&
          most >=
              redis_conn_config_number(inquiry->remote, "repl-backlog-size")) &&
        !(soft > 0 && most >= soft && age_s >= soft_s))
        return false;
    return CAUSE(
        inquiry,
        "up to %" PRIu64
        " MB of writes arrived meanwhile, more than client-output-buffer-limit "
        "(replica %s %s %" PRIu64
        ") lets %.60s hold. Raise that on every node, or write less until the "
        "copy is complete",
        most / MEGABYTE + 1, SIZE_TEXT(hard), SIZE_TEXT(soft), soft_s,
        inquiry->node);
}

/* Only a complete copy changes the offset of a standby that has no link. */
static bool is_outrun(struct inquiry *inquiry)
{
    if (inquiry->before.of[LINK_UP] == 0 &&
        inquiry->before.of[OWN_OFFSET] == inquiry->now.of[OWN_OFFSET])
        return false;
    return CAUSE(
        inquiry,
        "it was complete, but %.60s no longer had the writes that follow it. "
        "Raise repl-backlog-size (%s) on every node, and repl-timeout (%" PRIu64
        " s) if loading the data takes longer",
        inquiry->node,
        SIZE_TEXT(
            redis_conn_config_number(inquiry->remote, "repl-backlog-size")),
        redis_conn_config_number(inquiry->remote, "repl-timeout"));
}

/* The bytes of the next copy, which may be arriving already, count as room. */
static bool lacks_room(struct inquiry *inquiry)
{
    const char *dir = redis_session_dir(inquiry->redis);
    struct statvfs disk;
    uint64_t room;

    if (statvfs(dir, &disk) != 0)
        return false;
    room = (uint64_t)disk.f_bavail * disk.f_frsize +
           inquiry->redis->info.sync_bytes;
    if (room >= inquiry->source.dataset_bytes ||
        redis_conn_config_is(inquiry->redis->conn, "repl-diskless-load",
                             "swapdb"))
        return false;
    return CAUSE(inquiry,
                 "the disk of %.100s has room for %" PRIu64
                 " MB, and %.60s has %" PRIu64 " MB of data. Free some space",
                 dir, room / MEGABYTE, inquiry->node,
                 inquiry->source.dataset_bytes / MEGABYTE + 1);
}

static bool times_out(struct inquiry *inquiry)
{
    uint64_t own_s =
                 redis_conn_config_number(inquiry->redis->conn, "repl-timeout"),
             other_s =
                 redis_conn_config_number(inquiry->remote, "repl-timeout"),
             limit_s = own_s < other_s ? own_s : other_s;

    if (limit_s == 0 ||
        inquiry->before.of[SILENT_S] + growth(inquiry, AT_MS) / 1000 + 1 <
            limit_s)
        return false;
    return CAUSE(
        inquiry,
        "the transfer from %.60s may have paused for longer than repl-timeout "
        "(%" PRIu64
        " s). Raise that on every node, and check the network and the disks",
        inquiry->node, limit_s);
}

/* --- judging --- */

/* The source also counts the copies of other standbys. So unless the last monitor saw this one's
 * connection, only a cause that would end any copy for it counts. */
static bool has_failed(struct inquiry *inquiry)
{
    const uint64_t *before = inquiry->before.of, *now = inquiry->now.of;

    if (before[SERVER] != now[SERVER] || now[LINK_UP] != 0)
        return false;
    if (strcmp(inquiry->before.run_id, inquiry->now.run_id) != 0)
        return before[CLIENT] != 0 && now[CLIENT] != 0 && is_outrun(inquiry);
    if (before[CLIENT] == 0)
        return growth(inquiry, FULL_SYNCS) > (now[CLIENT] != 0 ? 1U : 0U) &&
               (cannot_save(inquiry) || lacks_room(inquiry));
    if (before[CLIENT] == now[CLIENT] || growth(inquiry, FULL_SYNCS) == 0)
        return false;
    return cannot_save(inquiry) || overflows(inquiry) || is_outrun(inquiry) ||
           lacks_room(inquiry) || times_out(inquiry) ||
           CAUSE(inquiry,
                 "its connection to %.60s ended. The logs of both servers say "
                 "why",
                 inquiry->node);
}

/*
 * Whether this look has come between two copies: the old connection has ended,
 * and the counters do not include the next copy yet. They are read before the
 * list of clients, so that copy's connection may be listed already.
 */
static bool is_between(const struct inquiry *inquiry)
{
    const uint64_t *before = inquiry->before.of, *now = inquiry->now.of;

    return (now[CLIENT] == 0 ||
            (now[CLIENT] != before[CLIENT] && now[LINK_UP] == 0)) &&
           now[FULL_SYNCS] == before[FULL_SYNCS] &&
           strcmp(inquiry->before.run_id, inquiry->now.run_id) == 0;
}

static void report_copy(const struct redis_session *redis, const char *node,
                        const char *lack)
{
    char why[REDIS_WHY_BYTES];

    snprintf(why, sizeof why, "%.60s %.100s", node, lack);
    copy_cause_keep(redis->ocf, why);
    copy_cause_report(redis->ocf, EVENT_COPY, NULL);
}

void redis_resync_foresee(const struct redis_session *redis, const char *node,
                          const struct redis_info *source)
{
    const struct redis_replid *own = &redis->info.replid;

    if (strcmp(own->id, source->replid.id) != 0 &&
        (strcmp(own->id, source->replid2.id) != 0 ||
         own->offset > source->replid2.offset))
        report_copy(redis, node,
                    "does not continue this server's replication ID, as after "
                    "a start of either");
    else if (!source->has_backlog || own->offset + 1 < source->backlog_begin)
        report_copy(
            redis, node,
            "no longer has the missing writes within its repl-backlog-size");
}

void redis_resync_watch(struct redis_session *redis,
                        const struct details *details)
{
    struct inquiry inquiry = {.redis = redis};
    const bool noted = read_note(redis, &inquiry.before);
    char why[REDIS_WHY_BYTES];

    if (noted && details->sound)
        smallfile_remove(&redis->run_dir, REDIS_FILE_RESYNC);
    if (details->sound || redis->info.master ||
        redis_observe_is_isolated(redis) || (redis->info.link_up && !noted))
        return;
    if (redis->info.link_up)
        copy_attempts_complete(redis->ocf);
    inquiry.node = database_node(redis->database, redis->info.master_host);
    inquiry.remote = redis_replication_connect(
        redis, inquiry.node, SOURCE_TIMEOUT_MS, &inquiry.source, why);
    if (inquiry.remote != NULL && redis->info.syncing)
        redis_resync_foresee(redis, inquiry.node, &inquiry.source);
    if (inquiry.remote != NULL && look(&inquiry, details->server) &&
        !is_between(&inquiry)) {
        if (noted && has_failed(&inquiry))
            copy_attempts_fail(redis->ocf, inquiry.cause);
        write_note(redis, &inquiry.now);
    }
    redis_conn_close(inquiry.remote);
}
