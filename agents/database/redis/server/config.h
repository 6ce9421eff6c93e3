/* config: reads the directives that the agent needs from redis.conf.
 *
 * WHAT
 *   Parses the file as the server does: directives are case-insensitive, the last one wins,
 *   arguments may be quoted and escaped, and `include` takes patterns. A missing directive
 *   has the server's default.
 *
 *   The server's user may own the file, and so choose every path in it. All files are read as
 *   that user (agents/common/as_user.h).
 *
 * NOT HERE
 *   Validation: rehearsal.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CONFIG_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "agents/database/redis/server/rename.h"
#include "agents/database/runtime/smallfile.h"
#include "lib/buf.h"

enum redis_setting {
    REDIS_SET_DIR,
    REDIS_SET_DBFILENAME,
    REDIS_SET_APPENDONLY,
    REDIS_SET_APPENDDIRNAME,
    REDIS_SET_APPENDFILENAME,
    REDIS_SET_REQUIREPASS,
    REDIS_SET_MAX_LAG, /* min-replicas-max-lag; "": not set */
    REDIS_SET_BACKLOG, /* repl-backlog-size; "": not set */
    REDIS_SET_MAXMEMORY,
    REDIS_SET_LOGFILE, /* "": standard output */
    REDIS_SET_CLUSTER, /* cluster-enabled */
    REDIS_SET_PORT,
    REDIS_SET_TLS_PORT,        /* "0": none */
    REDIS_SET_TLS_REPLICATION, /* "yes": standbys use tls-port */
    REDIS_SET_TLS_AUTH,        /* tls-auth-clients */
    REDIS_SET_ACLFILE,
    REDIS_SET_SOCKET,    /* unixsocket; "": none */
    REDIS_SET_PROTECTED, /* protected-mode */
    REDIS_SET_DATABASES,
    REDIS_SET_SERVE_STALE, /* replica-serve-stale-data */
    REDIS_SETTINGS
};

enum { REDIS_SETTING_BYTES = 513, REDIS_CONFIG_WHY_BYTES = 256 };

struct redis_config {
    uid_t uid; /* the server's user, as whom all files are accessed */
    char values[REDIS_SETTINGS][REDIS_SETTING_BYTES];
    struct redis_renames renames;
    uint64_t
        stamp; /* changes with each file that was read, or that a start would read */
    struct buf *flat; /* only for redis_config_flatten */
    /* Only for redis_config_each. */
    void (*visit)(void *context, const char *name, const char *rest);
    void *context;
};

/* Returns 0, or errno with a message in `why`. */
int redis_config_read(const char *path, uid_t uid, struct redis_config *config,
                      char why[REDIS_CONFIG_WHY_BYTES]);

/* The same, and adds to `flat` an equivalent file without `include`. Each directive, also one
 * that cannot be included, follows a line "# PATH line NUMBER". */
int redis_config_flatten(const char *path, uid_t uid,
                         struct redis_config *config, struct buf *flat,
                         char why[REDIS_CONFIG_WHY_BYTES]);

/* The same, but visits each directive instead; `rest` is its line after the name. */
int redis_config_each(const char *path, uid_t uid,
                      void (*visit)(void *context, const char *name,
                                    const char *rest),
                      void *context, char why[REDIS_CONFIG_WHY_BYTES]);

/* Unquotes the next argument of the line at *at. False at the end of the line, or if a quote
 * is not terminated. */
bool redis_config_next_argument(const char **at, char *argument, size_t size);

/* The data directory. It points into `config`. */
struct smallfile_dir redis_config_dir(const struct redis_config *config);

/* The file that a setting with this value names. */
void redis_config_path(const struct redis_config *config, const char *value,
                       char *path, size_t size);

/* Makes `stamp` depend on that file too. */
void redis_config_stamp_file(struct redis_config *config, const char *name);

/* Reads a size such as 64mb. */
uint64_t redis_config_bytes(const char *value);

/* In bytes. 0: no limit. */
uint64_t redis_config_maxmemory(const struct redis_config *config);

/* The repl-backlog-size, in bytes, that the agent sets if the files have none. */
uint64_t redis_config_derive_backlog(const struct redis_config *config);

/* True with tls-replication, and also if tls-port is the only port. */
bool redis_config_replicates_with_tls(const struct redis_config *config);

#endif
