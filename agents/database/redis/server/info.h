/* info: parses the reply to INFO. No I/O. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_INFO_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_INFO_H

#include <stdbool.h>
#include <stdint.h>

#include "agents/database/rules/server_version.h"

enum { REDIS_ID_BYTES = 41, REDIS_HOST_BYTES = 128, REDIS_STANDBYS = 16 };

/* A replication ID ("": none), and the offset of the last byte written under it. */
struct redis_replid {
    char id[REDIS_ID_BYTES];
    uint64_t offset;
};

struct redis_info {
    char run_id[REDIS_ID_BYTES]; /* changes with each start */
    char version[SERVER_VERSION_BYTES];
    bool loading;      /* from disk, or from a primary */
    uint64_t keys;     /* in all databases; a function library counts as one */
    uint64_t expiring; /* those of them that have an expiry */
    uint64_t errors;   /* failed commands from the AOF or the primary */
    uint64_t evicted;  /* keys, in any role */
    struct redis_replid replid, replid2;
    bool master;
    bool has_backlog; /* without one, a primary's offset does not advance */
    uint64_t backlog_begin; /* the offset of its first byte */

    /* Of a replica. */
    char master_host[REDIS_HOST_BYTES];
    uint64_t master_port;
    bool link_up;
    bool syncing;        /* a full resynchronization is in progress */
    uint64_t sync_bytes; /* how much of it has arrived */
    uint64_t sync_total; /* 0: the primary streams it, and announces no size */
    bool writable;       /* replica-read-only no */
    uint64_t silent_s;   /* since data last arrived from the primary */

    /* Its own replicas. */
    unsigned connected_replicas; /* including those that are syncing */
    unsigned good_replicas;      /* online, with a recent acknowledgement */
    unsigned standby_count;      /* online, whatever their lag */
    struct redis_standby {
        char address[REDIS_HOST_BYTES];
        uint64_t acknowledged; /* an offset */
        unsigned silent_s;
    } standbys[REDIS_STANDBYS];

    /* Since its start. Overflows of a client's output buffer are counted only by newer servers. */
    uint64_t full_syncs, forks, overflows;
    bool counts_overflows;
    uint64_t dataset_bytes; /* in memory */

    uint64_t maxmemory,
        counted_bytes;  /* the limit (0: none), and what counts towards it */
    bool out_of_memory; /* and it finds nothing to evict */
    unsigned databases; /* up to the last one that has keys */
    uint64_t channels;  /* that have subscribers */

    bool saving, save_failed; /* BGSAVE */
    uint64_t unsaved;         /* changes since the last save */
    bool aof_enabled, aof_write_failed;
    bool aof_rewriting; /* in progress or scheduled */
    bool aof_rewrite_scheduled, aof_rewrite_failed;
    uint64_t aof_buffer_bytes; /* not yet written to the AOF */
};

void redis_info_parse(const char *text, struct redis_info *info);

/* False if the RDB files of `writer`, and so its full copies, may have a format that `reader`
 * does not know. */
bool redis_info_can_load(const struct redis_info *reader,
                         const struct redis_info *writer);

/* The address in a line of CLIENT LIST, without its port. */
bool redis_info_client_host(const char *line, char host[REDIS_HOST_BYTES]);

/* A number in such a text that struct redis_info lacks; 0 if it is missing. */
uint64_t redis_info_number(const char *text, const char *name);

#endif
