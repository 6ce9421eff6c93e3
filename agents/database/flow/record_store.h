/* record_store: a database's record and health, as keys of a replica group.
 *
 * WHAT
 *   The record is the key hotwarm:database:RESOURCE, read and written through the group's
 *   socket on this node. A write succeeds only if the key still has the value that was read.
 *
 *      record_store_open --> record_store_group.read … write --> record_store_close
 *
 *   With `publishes`, each change is announced on the channel that has the record's key as
 *   its name. The message is RECORD_STORE_ENDING while the primary's term is ending.
 *
 *   Every node has to write, so the group is a hot one, with all its replicas promoted.
 *
 *   The calls of record_store_group outlast a restart of the local hotwarmd.
 *
 * INVARIANTS (tests/ocf/database)
 *   No call outlasts the deadline.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FLOW_RECORD_STORE_H
#define HOTWARM_AGENTS_DATABASE_FLOW_RECORD_STORE_H

#include "agents/database/flow/failover.h"
#include "agents/database/flow/keys.h"
#include "lib/ctl.h"
#include "lib/ocf.h"

#define RECORD_STORE_ENDING "ending"
#define RECORD_STORE_CHANGED "changed"

enum { RECORD_STORE_PATH_BYTES = 256, RECORD_STORE_WHY_BYTES = 256 };
enum { GROUP_KEY_BYTES = RECORD_STORE_PATH_BYTES + DATABASE_POOLERS_BYTES };

struct record_store_conn {
    char path[RECORD_STORE_PATH_BYTES];
    const char *group, *resource;
    uint64_t deadline_ms;
    uint64_t health_lasts_ms;
    const char *defects; /* lines that are appended to the health */
    bool publishes;
    bool
        interrupted; /* the last GROUP_QUERY has failed because the replica restarts */
    struct ctl *ctl;
    struct redisReply *reply;         /* the last one */
    char why[RECORD_STORE_WHY_BYTES]; /* why the last call failed */
};

/* Its context is a struct record_store_conn. */
extern const struct record_store record_store_group;

/* `deadline_ms`: as ocf_now_ms. Connects with the first call. The names must outlive it. */
void record_store_open(struct record_store_conn *store, const char *group,
                       const char *resource, uint64_t deadline_ms);
void record_store_close(struct record_store_conn *store);

/* For all connections of this process, from now on: a command is waited for only while the group
 * answers reads. So a slow disk is waited out, and a missing majority costs at most RECORD_STORE_PROMPT_MS once. */
enum { RECORD_STORE_PROMPT_MS = 2500 };
void record_store_be_prompt(void);

/* Whether it has failed the last such test. */
bool record_store_is_silent(void);

/* An exception to that: while the local replica has quorum, an election gets 10 s. */
void record_store_await_election(void);

/* Before a stop or demotion. If that begins without quorum, it does not wait for the replicas of the nodes
 * that return meanwhile: Pacemaker starts those only afterwards. */
void record_store_make_way(const struct record_store_conn *store);

/* A key of keys.h, which lasts to the end of the block. `name` is NULL if it has only one place. */
const char *record_store_key(char key[GROUP_KEY_BYTES], const char *format,
                             const char *resource, const char *name);
#define GROUP_KEY(store, format, name)                                         \
    record_store_key((char[GROUP_KEY_BYTES]){0}, format, (store)->resource,    \
                     name)

/* Send a command. The reply lasts until the next one, and is NULL after any failure.
 * GROUP_QUERY connects if necessary, and sets `why`. GROUP_ASK does neither: it is for what may
 * be left out, so that a group that has failed in this action is not waited for again. */
const struct redisReply *record_store_send(struct record_store_conn *store,
                                           bool needed,
                                           const char *const *argv);
#define GROUP_QUERY(store, ...)                                                \
    record_store_send(store, true, (const char *const[]){__VA_ARGS__, NULL})
#define GROUP_ASK(store, ...)                                                  \
    record_store_send(store, false, (const char *const[]){__VA_ARGS__, NULL})

/* Of a reply; "" and 0 for NULL, and for a missing key. */
const char *record_store_text(const struct redisReply *reply);
long long record_store_number(const struct redisReply *reply);

/* With GROUP_ASK: sets a key that expires with the health. */
void record_store_report(struct record_store_conn *store, const char *key,
                         const char *text);

/* For a standby that has reported its failure: starts a step of the primary, if commits cannot
 * go on without this node. */
void record_store_alert_primary(struct record_store_conn *store,
                                const char *standby);

#endif
