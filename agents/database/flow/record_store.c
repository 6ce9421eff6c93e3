#include "agents/database/flow/record_store.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/paths.h"
#include "agents/database/rules/compat.h"
#include "agents/database/rules/precondition.h"
#include "lib/buf.h"
#include "lib/mem.h"
#include "lib/result.h"

enum {
    HEALTH_LASTS_MS = 60000,
    DOUBT_MS = 500,  /* without a reply, until the group is tested */
    RETEST_MS = 100, /* for a group that has failed that test */
    ELECTION_MS = 10000,
    PAUSE_MS = 20
};

/* Not of a connection, because the drivers open their own. */
static bool prompt, silent, awaits_election, makes_way;

void record_store_be_prompt(void)
{
    prompt = true;
}

void record_store_await_election(void)
{
    awaits_election = true;
}

bool record_store_is_silent(void)
{
    return silent;
}

void record_store_open(struct record_store_conn *store, const char *group,
                       const char *resource, uint64_t deadline_ms)
{
    *store = (struct record_store_conn){.group = group,
                                        .resource = resource,
                                        .deadline_ms = deadline_ms,
                                        .defects = "",
                                        .health_lasts_ms = HEALTH_LASTS_MS};
    snprintf(store->path, sizeof store->path, "%s/%s.sock", paths_run_dir(),
             group);
}

void record_store_close(struct record_store_conn *store)
{
    ctl_close(store->ctl);
    freeReplyObject(store->reply);
    store->ctl = NULL;
    store->reply = NULL;
}

const char *record_store_key(char key[GROUP_KEY_BYTES], const char *format,
                             const char *resource, const char *name)
{
    snprintf(key, GROUP_KEY_BYTES, "%.*s%s%s%s", (int)strcspn(format, "%"),
             format, resource, name != NULL ? ":" : "",
             name != NULL ? name : "");
    return key;
}

static uint64_t soon_ms(const struct record_store_conn *store, uint64_t ms)
{
    const uint64_t until_ms = ocf_now_ms() + ms;

    return until_ms < store->deadline_ms ? until_ms : store->deadline_ms;
}

/* A read needs a majority, but no disk. A test that the deadline cuts short proves nothing. */
static bool answers_reads(const struct record_store_conn *store, uint64_t ms)
{
    const char *const argv[] = {"EXISTS", GROUP_KEY(store, RECORD_KEY, NULL)};
    const uint64_t until_ms = soon_ms(store, ms);
    struct redisReply *reply;
    const bool answers =
        ctl_ask(store->path, until_ms, 2, argv, &reply) != ETIMEDOUT &&
        (reply == NULL || reply->type != REDIS_REPLY_ERROR);

    freeReplyObject(reply);
    if (answers || until_ms < store->deadline_ms)
        silent = prompt && !answers;
    return answers;
}

/* The caller frees it. NULL: no answer. */
static struct redisReply *ask_status(const struct record_store_conn *store,
                                     uint64_t ms)
{
    static const char *const argv[] = {"HOTWARM", "STATUS"};
    char path[RECORD_STORE_PATH_BYTES];
    struct redisReply *reply;

    snprintf(path, sizeof path, "%s/%s.ctl", paths_run_dir(), store->group);
    ctl_ask(path, soon_ms(store, ms), 2, argv, &reply);
    return reply;
}

static bool status_has(const struct record_store_conn *store, const char *line,
                       uint64_t ms)
{
    struct redisReply *reply = ask_status(store, ms);
    const bool has = strstr(record_store_text(reply), line) != NULL;

    freeReplyObject(reply);
    return has;
}

static size_t count_nodes(const char *status, const char *line)
{
    const char *at = strstr(status, line);
    size_t count = 0;

    for (; at != NULL && *at != '\r' && *at != '\0'; at++)
        count +=
            isdigit((unsigned char)at[0]) && !isdigit((unsigned char)at[1]);
    return count;
}

enum lack { LACKS_NOTHING, LACKS_QUORUM, LACKS_REPLICAS };

/* Pacemaker may start the missing replicas only after this action. One of two voters may be about to
 * continue alone. */
static enum lack find_lack(const struct record_store_conn *store)
{
    struct redisReply *reply = ask_status(store, RETEST_MS);
    const char *status = record_store_text(reply);
    const size_t voters = count_nodes(status, "\nvoters:");
    enum lack lack = LACKS_NOTHING;

    if (strstr(status, "\nquorate:0") != NULL)
        lack = LACKS_QUORUM;
    else if (!awaits_election && voters > 2 &&
             2 * count_nodes(status, "\nonline:") <= voters)
        lack = LACKS_REPLICAS;
    freeReplyObject(reply);
    return lack;
}

void record_store_make_way(const struct record_store_conn *store)
{
    makes_way = find_lack(store) == LACKS_QUORUM;
}

static bool is_worth_waiting(const struct record_store_conn *store,
                             uint64_t sent_ms)
{
    if (find_lack(store) != LACKS_NOTHING)
        return answers_reads(store, DOUBT_MS);
    if (answers_reads(store, RECORD_STORE_PROMPT_MS - DOUBT_MS))
        return true;
    if (!awaits_election || ocf_now_ms() >= sent_ms + ELECTION_MS ||
        !status_has(store, "\nquorate:1", RECORD_STORE_PROMPT_MS))
        return false;
    silent = false;
    return true;
}

static int run_command(struct record_store_conn *store, size_t argc,
                       const char *const *argv)
{
    const uint64_t sent_ms = ocf_now_ms();

    if ((silent || (makes_way && find_lack(store) == LACKS_REPLICAS)) &&
        !answers_reads(store, RETEST_MS))
        return ETIMEDOUT;
    int rc = ctl_command(store->ctl,
                         prompt ? soon_ms(store, DOUBT_MS) : store->deadline_ms,
                         argc, argv, &store->reply);

    while (rc == ETIMEDOUT && ocf_now_ms() < store->deadline_ms &&
           is_worth_waiting(store, sent_ms))
        rc = ctl_await(store->ctl, soon_ms(store, DOUBT_MS), &store->reply);
    return rc;
}

/* A replica refuses writes until it has renewed its promotion, which may have happened just now. */
static bool is_renewing(const struct record_store_conn *store)
{
    return strstr(store->reply->str, "READONLY") != NULL &&
           (status_has(store, "\nresuming:1", RECORD_STORE_PROMPT_MS) ||
            status_has(store, "\nopen:1", RECORD_STORE_PROMPT_MS));
}

/* After a failure: whether to try again. A replica without a majority renews nothing. */
static bool is_restarting(struct record_store_conn *store)
{
    if (!store->interrupted || ocf_now_ms() + PAUSE_MS >= store->deadline_ms)
        return false;
    poll(NULL, 0, PAUSE_MS);
    if (!answers_reads(store, prompt ? RECORD_STORE_PROMPT_MS : ELECTION_MS))
        return false;
    store->why[0] = '\0';
    return true;
}

const struct redisReply *record_store_send(struct record_store_conn *store,
                                           bool needed, const char *const *argv)
{
    size_t argc = 0;
    int rc = 0;

    while (argv[argc] != NULL)
        argc++;
    freeReplyObject(store->reply);
    store->reply = NULL;
    if (store->ctl == NULL)
        rc = needed ? ctl_open(&store->ctl, store->path, store->deadline_ms)
                    : ENOTCONN;
    if (rc == 0)
        rc = run_command(store, argc, argv);
    store->interrupted =
        rc == ECONNRESET || rc == EPIPE ||
        (needed && rc == 0 && store->reply->type == REDIS_REPLY_ERROR &&
         is_renewing(store));
    if (rc == 0 && store->reply->type != REDIS_REPLY_ERROR)
        return store->reply;
    if (needed && rc != 0)
        snprintf(store->why, sizeof store->why,
                 "the replica group does not answer on %.120s: %s", store->path,
                 result_text(rc));
    else if (needed)
        snprintf(store->why, sizeof store->why,
                 "the replica group refuses %s: %s", argv[0],
                 store->reply->str);
    if (needed || rc != 0)
        record_store_close(store);
    return NULL;
}

/* For a command that may be repeated, and is no part of a transaction. */
static const struct redisReply *insist(struct record_store_conn *store,
                                       const char *const *argv)
{
    const struct redisReply *reply;

    do {
        reply = record_store_send(store, true, argv);
    } while (reply == NULL && is_restarting(store));
    return reply;
}

#define INSIST(store, ...)                                                     \
    insist(store, (const char *const[]){__VA_ARGS__, NULL})

const char *record_store_text(const struct redisReply *reply)
{
    return reply != NULL && reply->type == REDIS_REPLY_STRING ? reply->str : "";
}

long long record_store_number(const struct redisReply *reply)
{
    return reply != NULL ? reply->integer : 0;
}

void record_store_report(struct record_store_conn *store, const char *key,
                         const char *text)
{
    char lasts[24];

    snprintf(lasts, sizeof lasts, "%" PRIu64, store->health_lasts_ms);
    GROUP_ASK(store, "SET", key, text, "PX", lasts);
}

/* Of a reply to MGET. */
static const char *value_of(const struct redisReply *reply, size_t i)
{
    return record_store_text(i < reply->elements ? reply->element[i] : NULL);
}

/* It never continues on another connection, which would have no WATCH. */
static int try_read(struct record_store_conn *store, struct record *record)
{
    const char *key = GROUP_KEY(store, RECORD_KEY, NULL);
    const struct redisReply *reply = GROUP_QUERY(
        store, "MGET", key, GROUP_KEY(store, RECORD_APPENDIX_KEY, NULL));
    int rc;

    if (reply == NULL)
        return 1;
    rc = record_parse(value_of(reply, 0), record);
    if (rc == 0)
        compat_restore_appendix(value_of(reply, 0), value_of(reply, 1), record);
    if (rc == 0)
        return 0;
    snprintf(store->why, sizeof store->why,
             rc == RESULT_VERSION
                 ? "%.120s was written by a newer hotwarm: upgrade this node"
                 : "%.120s is not a record of a database: delete it if nobody "
                   "needs it",
             key);
    return 1;
}

static int read_record(void *context, struct record *record)
{
    while (try_read(context, record) != 0) {
        if (!is_restarting(context))
            return 1;
    }
    return 0;
}

void record_store_alert_primary(struct record_store_conn *store,
                                const char *standby)
{
    struct record record;
    const struct record_node *own;
    unsigned members = 0;

    if (read_record(store, &record) != 0 || record.ending)
        return;
    own = record_get(&record, standby);
    for (size_t i = 0; i < record.count; i++)
        members += record.nodes[i].member && !record.nodes[i].final;
    if (own != NULL && own->member && !own->final &&
        members <= (record.changing ? record.next_acks : record.acks))
        GROUP_ASK(store, "PUBLISH", GROUP_KEY(store, RECORD_KEY, NULL),
                  "falters");
}

static bool same(const struct record *a, const struct record *b)
{
    char *texts = mem_calloc(2, RECORD_TEXT_BYTES);
    bool equal;

    record_print(a, texts);
    record_print(b, texts + RECORD_TEXT_BYTES);
    equal = strcmp(texts, texts + RECORD_TEXT_BYTES) == 0;
    free(texts);
    return equal;
}

/* Between WATCH and EXEC. */
static int exchange(struct record_store_conn *store,
                    const struct record *record, bool publish, bool *sent)
{
    char *text = mem_calloc(1, RECORD_TEXT_BYTES);
    const char *key = GROUP_KEY(store, RECORD_KEY, NULL);
    const struct redisReply *reply = NULL;

    record_print(record, text);
    if (GROUP_QUERY(store, "MULTI") &&
        GROUP_QUERY(store, "MSET", key, text,
                    GROUP_KEY(store, RECORD_APPENDIX_KEY, NULL),
                    record_appendix(text)) &&
        (!publish || GROUP_QUERY(store, "PUBLISH", key,
                                 record->ending ? RECORD_STORE_ENDING
                                                : RECORD_STORE_CHANGED))) {
        *sent = true;
        reply = GROUP_QUERY(store, "EXEC");
    }
    free(text);
    if (reply == NULL)
        return 1;
    return reply->type == REDIS_REPLY_ARRAY ? 0 : EAGAIN;
}

/* *sent: an earlier attempt may have taken effect, or may still do so. Then EAGAIN could be untrue. */
static int try_write(struct record_store_conn *store, const struct record *old,
                     const struct record *record, bool *sent)
{
    const bool repeats = *sent;
    struct record now;

    if (!GROUP_QUERY(store, "WATCH", GROUP_KEY(store, RECORD_KEY, NULL)) ||
        try_read(store, &now) != 0)
        return 1;
    const int rc = same(old, &now)
                       ? exchange(store, record,
                                  store->publishes && !same(old, record), sent)
                   : GROUP_QUERY(store, "UNWATCH") ? EAGAIN
                                                   : 1;

    if (rc != EAGAIN || !repeats)
        return rc;
    if (same(record, &now))
        return 0;
    snprintf(store->why, sizeof store->why,
             "the replica group has restarted during a change of the record");
    return 1;
}

static int write_record(void *context, const struct record *old,
                        const struct record *record)
{
    bool sent = false;
    int rc;

    do {
        rc = try_write(context, old, record, &sent);
    } while (rc == 1 && is_restarting(context));
    return rc;
}

static int read_health(void *context, const struct record *record,
                       struct health health[RECORD_NODES])
{
    struct record_store_conn *store = context;
    char keys[RECORD_NODES][2][GROUP_KEY_BYTES];
    const char *get[2 + 2 * RECORD_NODES] = {"MGET"};
    const struct redisReply *reply;

    if (record->count == 0)
        return 0;
    for (size_t i = 0; i < record->count; i++) {
        const char *node = record->nodes[i].name;

        get[1 + 2 * i] =
            record_store_key(keys[i][0], HEALTH_KEY, store->resource, node);
        get[2 + 2 * i] = record_store_key(keys[i][1], HEALTH_REPORTS_KEY,
                                          store->resource, node);
    }
    reply = insist(store, get);
    if (reply == NULL)
        return 1;
    for (size_t i = 0; i < record->count; i++) {
        health_parse(value_of(reply, 2 * i), &health[i]);
        health[i].defects = precondition_summarize(value_of(reply, 2 * i));
        health[i].withdrawn = health[i].state == HEALTH_UNKNOWN &&
                              *value_of(reply, 2 * i + 1) != '\0';
    }
    return 0;
}

static int write_health(void *context, const char *node,
                        const struct health *health)
{
    struct record_store_conn *store = context;
    const char *key = GROUP_KEY(store, HEALTH_KEY, node);
    char text[HEALTH_TEXT_BYTES], lasts[24];
    struct buf report = {0};

    if (health == NULL)
        return !INSIST(store, "SET", GROUP_KEY(store, HEALTH_REPORTS_KEY, node),
                       "1") ||
               !INSIST(store, "DEL", key);
    health_print(health, text);
    snprintf(lasts, sizeof lasts, "%" PRIu64, store->health_lasts_ms);
    buf_printf(&report, "%s%s", text, store->defects);
    const int rc = !INSIST(store, "SET", key, buf_text(&report), "PX", lasts);

    buf_free(&report);
    return rc;
}

const struct record_store record_store_group = {.read = read_record,
                                                .write = write_record,
                                                .read_health = read_health,
                                                .write_health = write_health};
