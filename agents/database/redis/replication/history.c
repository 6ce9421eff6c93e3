#include "agents/database/redis/replication/history.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/runtime/durable.h"
#include "agents/database/runtime/smallfile.h"

#define HEAD "format 1\nstate "

enum { TEXT_BYTES = 4096 };
_Static_assert(TEXT_BYTES >= 3 * POSITION_TEXT_BYTES + 750,
               "all lines must fit");

static const char *const states[] = {"unknown", "closed", "follows", "open",
                                     "copies"};

enum field_type { FIELD_FLAG, FIELD_NUMBER, FIELD_ID, FIELD_POSITION };

#define AT(member) offsetof(struct redis_history, member)

static const struct field {
    const char *name;
    enum field_type type;
    size_t offset;
} fields[] = {
    {"run", FIELD_ID, AT(run_id)},
    {"boot", FIELD_ID, AT(boot_id)},
    {"fresh", FIELD_ID, AT(empty_id)},
    {"position", FIELD_POSITION, AT(position)},
    {"lossy", FIELD_FLAG, AT(unverified)},
    {"stray", FIELD_FLAG, AT(stray)},
    {"foreign", FIELD_FLAG, AT(foreign)},
    {"more", FIELD_FLAG, AT(may_have_more)},
    {"kept", FIELD_FLAG, AT(kept)},
    {"unused", FIELD_FLAG, AT(unused)},
    {"damaged", FIELD_FLAG, AT(damaged)},
    {"evicted", FIELD_FLAG, AT(evicted)},
    {"rejected", FIELD_FLAG, AT(rejected)},
    {"gaps", FIELD_NUMBER, AT(gaps)},
    {"tallied", FIELD_FLAG, AT(has_counters)},
    {"evictions", FIELD_NUMBER, AT(evictions)},
    {"errors", FIELD_NUMBER, AT(errors)},
    {"awaited", FIELD_POSITION, AT(source_base)},
    {"since", FIELD_ID, AT(old_id)},
    {"copied", FIELD_FLAG, AT(copied)},
    {"counted", FIELD_FLAG, AT(has_last)},
    {"id", FIELD_ID, AT(last.id)},
    {"offset", FIELD_NUMBER, AT(last.offset)},
    {"keys", FIELD_NUMBER, AT(keys)},
    {"stored", FIELD_POSITION, AT(durable)},
    {"dump", FIELD_NUMBER, AT(rdb.sum)},
    {"dumped", FIELD_NUMBER, AT(rdb.ctime)},
    {"unlogged", FIELD_FLAG, AT(aof_disabled)},
    {"synced", FIELD_FLAG, AT(fsync_always)},
    {"stopped", FIELD_FLAG, AT(stopped)},
};

static void parse_field(const struct field *field, const char *value,
                        struct redis_history *history)
{
    void *member = (char *)history + field->offset;

    if (field->type == FIELD_FLAG)
        *(bool *)member = value[0] == '1';
    else if (field->type == FIELD_NUMBER)
        *(uint64_t *)member = strtoull(value, NULL, 10);
    else if (field->type == FIELD_ID)
        snprintf(member, REDIS_ID_BYTES, "%s", value);
    else
        position_parse(value, member);
}

static void print_field(const struct field *field,
                        const struct redis_history *history,
                        char value[POSITION_TEXT_BYTES])
{
    const void *member = (const char *)history + field->offset;

    if (field->type == FIELD_FLAG)
        snprintf(value, POSITION_TEXT_BYTES, "%d", *(const bool *)member);
    else if (field->type == FIELD_NUMBER)
        snprintf(value, POSITION_TEXT_BYTES, "%" PRIu64,
                 *(const uint64_t *)member);
    else if (field->type == FIELD_ID)
        snprintf(value, POSITION_TEXT_BYTES, "%.40s", (const char *)member);
    else
        position_print(member, value);
}

static void parse_line(struct redis_history *history, const char *name,
                       const char *value)
{
    struct redis_aof_mark aof = {.file = 0};

    for (size_t i = 0; i < sizeof states / sizeof states[0]; i++) {
        if (strcmp(name, "state") == 0 && strcmp(states[i], value) == 0)
            history->state = (enum redis_state)i;
    }
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        if (strcmp(name, fields[i].name) == 0)
            parse_field(&fields[i], value, history);
    }
    if (strcmp(name, "log") == 0 &&
        sscanf(value, "%u %" SCNu64 " %u %" SCNu64 " %" SCNu64, &aof.file,
               &aof.bytes, &aof.base, &aof.sum, &aof.base_sum) >= 2)
        history->aof = aof;
}

/*
 * Earlier agents wrote the history and its spare as root. Such a file is given
 * to the server's user, who could not read it otherwise.
 */
static void hand_over(const struct smallfile_dir *data, const char *name)
{
    int fd = as_user_open_roots(data->uid, data->path, name);
    char head[sizeof HEAD] = "";

    if (fd < 0)
        return;
    if (read(fd, head, sizeof head - 1) > 0 && strcmp(head, HEAD) == 0)
        (void)!fchown(fd, data->uid, (gid_t)-1);
    close(fd);
}

bool redis_history_read(struct redis_history *history,
                        const struct smallfile_dir *dir, const char *name)
{
    char text[TEXT_BYTES], *rest = text, *line;

    *history = (struct redis_history){.state = REDIS_UNKNOWN};
    if (!smallfile_read(dir, name, text, sizeof text) ||
        strncmp(text, "format 1\n", 9) != 0)
        return false;
    while ((line = strsep(&rest, "\n")) != NULL) {
        const char *field = strsep(&line, " ");

        if (line != NULL)
            parse_line(history, field, line);
    }
    return true;
}

void redis_history_load(struct redis_history *history,
                        const struct redis_config *config)
{
    const struct smallfile_dir data = redis_config_dir(config);

    if (redis_history_read(history, &data, REDIS_FILE_HISTORY) ||
        errno != EACCES)
        return;
    hand_over(&data, REDIS_FILE_HISTORY ".new");
    hand_over(&data, REDIS_FILE_HISTORY);
    redis_history_read(history, &data, REDIS_FILE_HISTORY);
}

int redis_history_write(const struct redis_history *history,
                        const struct smallfile_dir *dir, const char *name,
                        unsigned flags)
{
    struct as_user user;
    int rc;
    char text[TEXT_BYTES] = "", old[TEXT_BYTES], value[POSITION_TEXT_BYTES];
    const struct redis_aof_mark *aof = &history->aof;
    size_t len = (size_t)snprintf(text, sizeof text,
                                  HEAD "%s\nlog %u %" PRIu64 " %u %" PRIu64
                                       " %" PRIu64 "\n",
                                  states[history->state], aof->file, aof->bytes,
                                  aof->base, aof->sum, aof->base_sum);

    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        print_field(&fields[i], history, value);
        len += (size_t)snprintf(text + len, sizeof text - len, "%s %s\n",
                                fields[i].name, value);
    }
    smallfile_read(dir, name, old, sizeof old);
    if (strcmp(old, text) == 0)
        return 0;
    /*
     * The whole buffer is written each time. So the file never grows, and its
     * spare has room for it on a full disk.
     */
    rc = as_user_begin(&user, dir->uid, dir->gid);
    if (rc == 0)
        rc = durable_write(dir->path, name, text, sizeof text, flags);
    as_user_end(&user);
    return rc;
}

int redis_history_save(const struct redis_history *history,
                       const struct redis_config *config)
{
    const struct smallfile_dir data = redis_config_dir(config);

    return redis_history_write(history, &data, REDIS_FILE_HISTORY,
                               DURABLE_KEEP_SPARE);
}
