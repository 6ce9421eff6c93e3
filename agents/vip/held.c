#include "agents/vip/held.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/paths.h"
#include "agents/vip/exchange.h"
#include "lib/buf.h"

enum { PAUSE_MS = 2 };
enum { IP, NIC, NETNS, PREFIX, SECONDARY, SINCE, FOLLOWS, FIELDS };

static const char *note_of(const char *resource, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/.addresses/%s", paths_run_dir(), resource);
    return path;
}

static const char *callback_of(const char *resource, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s.restore", paths_run_dir(), resource);
    return path;
}

const char *held_dir(char path[PATH_MAX])
{
    return note_of("", path);
}

/* Leaves out a file that is being written. */
const char *held_next(DIR *dir)
{
    const struct dirent *entry;

    while ((entry = readdir(dir)) != NULL) {
        if (entry->d_name[0] != '.' && strchr(entry->d_name, '~') == NULL)
            return entry->d_name;
    }
    return NULL;
}

static bool is_same(const struct vip_started *noted,
                    const struct vip_started *place)
{
    return strcmp(noted->ip, place->ip) == 0 &&
           strcmp(noted->netns, place->netns) == 0 &&
           (place->nic[0] == '\0' || strcmp(noted->nic, place->nic) == 0);
}

int held_keep(const struct ocf *ocf, const struct held *held)
{
    const struct vip_started *place = &held->place;
    char path[PATH_MAX];
    struct buf text = {0};
    struct held old;
    int code = callback_save(ocf, callback_of(ocf_instance(ocf), path));

    if (code != 0 && code != EALREADY)
        return code;
    if (held_recall(ocf_instance(ocf), &old) && old.prefix == held->prefix &&
        old.follows == held->follows && is_same(&old.place, place))
        return 0;
    buf_printf(&text, "%s/%s/%s/%u/%d/%" PRIu64 "/%d", place->ip, place->nic,
               place->netns, held->prefix, held->secondary, held->since_ms,
               held->follows);
    buf_u8(&text, 0);
    /* Another resource's stop may remove the directory at any time. */
    do {
        code = callback_store(note_of(ocf_instance(ocf), path), &text);
    } while (code == ENOENT &&
             (mkdir(held_dir(path), 0700) == 0 || errno == EEXIST) &&
             ocf_now_ms() < ocf_part_ms(ocf, 1, 2));
    buf_free(&text);
    return code == EALREADY ? 0 : code;
}

bool held_recall(const char *resource, struct held *held)
{
    char path[PATH_MAX], *fields[FIELDS], *rest;
    struct vip_started *place = &held->place;
    struct buf text = {0};
    size_t count = 0;

    rest =
        callback_load(note_of(resource, path), &text) ? buf_text(&text) : NULL;
    while (rest != NULL && count < FIELDS)
        fields[count++] = strsep(&rest, "/");
    /* Version 1.0 wrote one field less. */
    if (count >= FOLLOWS) {
        snprintf(place->ip, sizeof place->ip, "%s", fields[IP]);
        snprintf(place->nic, sizeof place->nic, "%s", fields[NIC]);
        snprintf(place->netns, sizeof place->netns, "%s", fields[NETNS]);
        held->prefix = (unsigned)strtoul(fields[PREFIX], NULL, 10);
        held->secondary = *fields[SECONDARY] == '1';
        held->since_ms = strtoull(fields[SINCE], NULL, 10);
        held->follows = count > FOLLOWS && *fields[FOLLOWS] == '1';
    }
    buf_free(&text);
    return count >= FOLLOWS;
}

void held_lock(const struct ocf *ocf)
{
    char path[PATH_MAX];
    int fd = open(note_of(ocf_instance(ocf), path), O_RDONLY | O_CLOEXEC);

    while (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 &&
           ocf_now_ms() < ocf_part_ms(ocf, 1, 2))
        poll(NULL, 0, PAUSE_MS);
}

pid_t held_restore(const char *resource)
{
    char path[PATH_MAX];

    return callback_start(callback_of(resource, path), "restore", NULL, -1);
}

bool held_may_restore(const char *resource)
{
    char path[PATH_MAX];

    return access(callback_of(resource, path), F_OK) == 0;
}

void held_forbid_restore(const char *resource)
{
    char path[PATH_MAX];

    unlink(callback_of(resource, path));
}

void held_forget(const char *resource)
{
    char path[PATH_MAX];

    held_forbid_restore(resource);
    unlink(note_of(resource, path));
    if (!exchange_is_possible())
        rmdir(held_dir(path));
}

void held_forget_aliases(const char *resource, const struct vip_started *place)
{
    char path[PATH_MAX];
    DIR *dir = opendir(held_dir(path));
    struct held held;

    if (dir == NULL)
        return;
    for (const char *name; (name = held_next(dir)) != NULL;) {
        if (strcmp(name, resource) != 0 && held_recall(name, &held) &&
            is_same(&held.place, place))
            held_forget(name);
    }
    closedir(dir);
}
