#include "agents/database/redis/server/config.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "agents/common/as_user.h"
#include "lib/textfile.h"

enum { FILE_MAX = 1024 * 1024, DEPTH = 16 };
enum { BACKLOG_BYTES = 64 << 20, BACKLOG_SHARE = 16 };

/* A setting can have two names: the "replica" and the "slave" spelling. */
static const struct {
    const char *name;
    enum redis_setting setting;
    const char *fallback;
} directives[] = {
    {"dir", REDIS_SET_DIR, "."},
    {"dbfilename", REDIS_SET_DBFILENAME, "dump.rdb"},
    {"appendonly", REDIS_SET_APPENDONLY, "no"},
    {"appenddirname", REDIS_SET_APPENDDIRNAME, "appendonlydir"},
    {"appendfilename", REDIS_SET_APPENDFILENAME, "appendonly.aof"},
    {"requirepass", REDIS_SET_REQUIREPASS, ""},
    {"min-replicas-max-lag", REDIS_SET_MAX_LAG, ""},
    {"min-slaves-max-lag", REDIS_SET_MAX_LAG, ""},
    {"repl-backlog-size", REDIS_SET_BACKLOG, ""},
    {"maxmemory", REDIS_SET_MAXMEMORY, "0"},
    {"logfile", REDIS_SET_LOGFILE, ""},
    {"cluster-enabled", REDIS_SET_CLUSTER, "no"},
    {"port", REDIS_SET_PORT, "6379"},
    {"tls-port", REDIS_SET_TLS_PORT, "0"},
    {"tls-replication", REDIS_SET_TLS_REPLICATION, "no"},
    {"tls-auth-clients", REDIS_SET_TLS_AUTH, "yes"},
    {"aclfile", REDIS_SET_ACLFILE, ""},
    {"unixsocket", REDIS_SET_SOCKET, ""},
    {"protected-mode", REDIS_SET_PROTECTED, "yes"},
    {"databases", REDIS_SET_DATABASES, "16"},
    {"replica-serve-stale-data", REDIS_SET_SERVE_STALE, "yes"},
    {"slave-serve-stale-data", REDIS_SET_SERVE_STALE, "yes"},
};

/* --- arguments --- */

/* Decodes what follows a backslash within double quotes. */
static char escaped(const char **at)
{
    static const char from[] = "nrtba", to[] = "\n\r\t\b\a";
    const char *text = *at, *found = strchr(from, *text);

    if (*text == 'x' && isxdigit((unsigned char)text[1]) &&
        isxdigit((unsigned char)text[2])) {
        *at += 3;
        return (char)strtol((const char[]){text[1], text[2], '\0'}, NULL, 16);
    }
    *at += 1;
    return found != NULL ? to[found - from] : *text;
}

bool redis_config_next_argument(const char **at, char *argument, size_t size)
{
    const char *text = *at + strspn(*at, " \t\r");
    char quote = '\0';
    size_t len = 0;

    if (*text == '\0' || *text == '\n')
        return false;
    while (quote != '\0' || strchr(" \t\r\n", *text) == NULL) {
        char next = *text;

        if (next == '\0' || next == '\n')
            return false;
        text++;
        if (quote != '\0' && next == quote) {
            quote = '\0';
            continue;
        }
        if (quote == '\0' && (next == '"' || next == '\'')) {
            quote = next;
            continue;
        }
        if (quote == '"' && next == '\\' && *text != '\0')
            next = escaped(&text);
        else if (quote == '\'' && next == '\\' && *text == '\'')
            next = *text++;
        if (len + 1 < size)
            argument[len++] = next;
    }
    argument[len] = '\0';
    *at = text;
    return true;
}

/* --- files --- */

void redis_config_stamp_file(struct redis_config *config, const char *name)
{
    char path[2 * REDIS_SETTING_BYTES];
    struct stat file;

    redis_config_path(config, name, path, sizeof path);
    config->stamp *= 1000003;
    if (stat(path, &file) == 0)
        config->stamp += (uint64_t)file.st_ctim.tv_sec * 1000000000 +
                         (uint64_t)file.st_ctim.tv_nsec +
                         (uint64_t)file.st_size + file.st_ino;
}

static void flatten(struct buf *flat, const char *path, unsigned number,
                    const char *line)
{
    const char *rest = line += strspn(line, " \t");
    char name[16];

    if (*line == '#' || *line == '\n')
        return;
    const bool includes =
        redis_config_next_argument(&rest, name, sizeof name) &&
        strcasecmp(name, "include") == 0;

    buf_printf(flat, "# %.*s line %u\n%s%.*s\n", (int)strcspn(path, "\n"), path,
               number, includes ? "#" : "", (int)strcspn(line, "\n"), line);
}

/* NOLINTBEGIN(misc-no-recursion): files include files, at most DEPTH deep. */
static int read_file(const char *path, struct redis_config *config,
                     unsigned depth, char *why);

static int include(const char *pattern, struct redis_config *config,
                   unsigned depth, char *why)
{
    glob_t found;
    int rc = 0;

    if (depth == DEPTH) {
        snprintf(why, REDIS_CONFIG_WHY_BYTES, "%.200s: includes itself",
                 pattern);
        return ELOOP;
    }
    if (glob(pattern, GLOB_NOMAGIC, NULL, &found) != 0)
        return 0;
    for (size_t i = 0; i < found.gl_pathc && rc == 0; i++)
        rc = read_file(found.gl_pathv[i], config, depth + 1, why);
    globfree(&found);
    return rc;
}

static int read_line(const char *line, struct redis_config *config,
                     unsigned depth, char *why)
{
    char name[64], value[REDIS_SETTING_BYTES], renamed[REDIS_RENAME_BYTES];

    line += strspn(line, " \t\r");
    if (*line == '#' || !redis_config_next_argument(&line, name, sizeof name))
        return 0;
    if (config->visit != NULL && strcasecmp(name, "include") != 0)
        config->visit(config->context, name, line);
    if (!redis_config_next_argument(&line, value, sizeof value))
        return 0;
    if (strcasecmp(name, "include") == 0)
        return include(value, config, depth, why);
    if (strcasecmp(name, "loadmodule") == 0 ||
        fnmatch("tls-*-file", name, FNM_CASEFOLD) == 0)
        redis_config_stamp_file(config, value);
    if (strcasecmp(name, "rename-command") == 0 &&
        redis_config_next_argument(&line, renamed, sizeof renamed))
        redis_rename_add(&config->renames, value, renamed);
    for (size_t i = 0; i < sizeof directives / sizeof directives[0]; i++) {
        if (strcasecmp(directives[i].name, name) == 0)
            memcpy(config->values[directives[i].setting], value, sizeof value);
    }
    explicit_bzero(value, sizeof value);
    return 0;
}

static int read_file(const char *path, struct redis_config *config,
                     unsigned depth, char *why)
{
    struct textfile file = {0};
    unsigned number = 0;

    redis_config_stamp_file(config, path);
    int rc = textfile_open(path, FILE_MAX, &file, why, REDIS_CONFIG_WHY_BYTES);

    for (const char *line = file.text; rc == 0 && line != NULL && *line != '\0';
         line = strchr(line, '\n') + 1) {
        if (config->flat != NULL)
            flatten(config->flat, path, ++number, line);
        rc = read_line(line, config, depth, why);
    }
    textfile_free(&file);
    return rc;
}

/* NOLINTEND(misc-no-recursion) */

static int read_as_user(const char *path, struct redis_config *config,
                        char *why)
{
    struct as_user user;
    int rc = as_user_begin(&user, config->uid, AS_USER_GROUP);

    if (rc == 0)
        rc = read_file(path, config, 0, why);
    else
        snprintf(why, REDIS_CONFIG_WHY_BYTES,
                 "cannot act as the server's user: %s", strerror(rc));
    if (rc == 0)
        redis_config_stamp_file(config, config->values[REDIS_SET_ACLFILE]);
    as_user_end(&user);
    if (rc == EACCES)
        snprintf(why + strlen(why), REDIS_CONFIG_WHY_BYTES - strlen(why),
                 ": the server's user must be able to read it");
    return rc;
}

int redis_config_flatten(const char *path, uid_t uid,
                         struct redis_config *config, struct buf *flat,
                         char why[REDIS_CONFIG_WHY_BYTES])
{
    for (size_t i = 0; i < sizeof directives / sizeof directives[0]; i++)
        snprintf(config->values[directives[i].setting], REDIS_SETTING_BYTES,
                 "%s", directives[i].fallback);
    config->renames = (struct redis_renames){0};
    config->visit = NULL;
    config->flat = flat;
    config->stamp = 0;
    config->uid = uid;
    return read_as_user(path, config, why);
}

int redis_config_read(const char *path, uid_t uid, struct redis_config *config,
                      char why[REDIS_CONFIG_WHY_BYTES])
{
    return redis_config_flatten(path, uid, config, NULL, why);
}

int redis_config_each(const char *path, uid_t uid,
                      void (*visit)(void *context, const char *name,
                                    const char *rest),
                      void *context, char why[REDIS_CONFIG_WHY_BYTES])
{
    struct redis_config config = {
        .uid = uid, .visit = visit, .context = context};
    int rc = read_as_user(path, &config, why);

    explicit_bzero(&config, sizeof config);
    return rc;
}

struct smallfile_dir redis_config_dir(const struct redis_config *config)
{
    return (struct smallfile_dir){.path = config->values[REDIS_SET_DIR],
                                  .uid = config->uid,
                                  .gid = AS_USER_GROUP};
}

void redis_config_path(const struct redis_config *config, const char *value,
                       char *path, size_t size)
{
    const bool relative = *value != '/' && *value != '\0';

    snprintf(path, size, "%s%s%s",
             relative ? config->values[REDIS_SET_DIR] : "", relative ? "/" : "",
             value);
}

/* "k" is 1000 and "kb" is 1024; likewise "m" and "g". */
uint64_t redis_config_bytes(const char *value)
{
    static const char units[] = "kmg";
    char *unit;
    uint64_t bytes = strtoull(value, &unit, 10);
    const char *found = *unit != '\0' ? strchr(units, *unit | 0x20) : NULL;

    for (const char *at = units; found != NULL && at <= found; at++)
        bytes *= (unit[1] | 0x20) == 'b' ? 1024 : 1000;
    return bytes;
}

uint64_t redis_config_maxmemory(const struct redis_config *config)
{
    return redis_config_bytes(config->values[REDIS_SET_MAXMEMORY]);
}

/*
 * The server's default backlog overflows so quickly that each failover would
 * need a full copy. But the backlog counts towards maxmemory, so it gets at
 * most a small share of that.
 */
uint64_t redis_config_derive_backlog(const struct redis_config *config)
{
    const uint64_t share = redis_config_maxmemory(config) / BACKLOG_SHARE;

    return share > 0 && share < BACKLOG_BYTES ? share : BACKLOG_BYTES;
}

bool redis_config_replicates_with_tls(const struct redis_config *config)
{
    return strcasecmp(config->values[REDIS_SET_TLS_REPLICATION], "yes") == 0 ||
           (atoi(config->values[REDIS_SET_PORT]) == 0 &&
            atoi(config->values[REDIS_SET_TLS_PORT]) != 0);
}
