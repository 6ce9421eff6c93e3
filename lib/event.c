#include "lib/event.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

const struct event_row event_kinds[EVENT_KINDS] = {
    [EVENT_STARTED] = {"started", LOG_INFO, "5bbac18a99ee42eba2c38864d4498414"},
    [EVENT_STOPPED] = {"stopped", LOG_INFO, "0e5a348b9dd64d9b91eb4d0a90deab5d"},
    [EVENT_FAILED] = {"failed", LOG_ERR, "5c620e3c9dae4caf9483e01d366ce051"},
    [EVENT_LEADER] = {"leader", LOG_INFO, "b8cc6b63f0be483e833109cc4e6cfdff"},
    [EVENT_PROMOTED] = {"promoted", LOG_NOTICE,
                        "d2630a4b6b56477590999aa344b940f3"},
    [EVENT_DEMOTED] = {"demoted", LOG_NOTICE,
                       "7d72f115725f434aa0ca001b6c4f3ede"},
    [EVENT_FAILOVER] = {"failover", LOG_NOTICE,
                        "7b9a98ed37164b66b45932093e09bdcc"},
    [EVENT_INTERRUPTION] = {"interruption", LOG_WARNING,
                            "1fdbab717b6b4a609a1ec3e7c954726a"},
    [EVENT_VOTERS] = {"voters", LOG_NOTICE, "a2b1e749bcff49fab6ac6bb465159c1f"},
    [EVENT_QUARANTINED] = {"quarantined", LOG_CRIT,
                           "57c5f924447343a0bd8d12ea6c6ec8b5"},
    [EVENT_REFUSED] = {"refused", LOG_ERR, "56231b8b1da4452daa73f56737c269c6"},
    [EVENT_DISK_FULL] = {"disk-full", LOG_ERR,
                         "edebe71dc1c84884b81c4d90d1d3096e"},
    [EVENT_DISK_FREE] = {"disk-free", LOG_NOTICE,
                         "9281d01cddbb48b4b275999b30b9f584"},
    [EVENT_DATA_LOST] = {"data-lost", LOG_WARNING,
                         "3c351af140864932968ecc4919732c53"},
    [EVENT_SNAPSHOT_RECEIVED] = {"snapshot-received", LOG_INFO,
                                 "a30f2c4560d54088a04bf4b654ee4110"},
    [EVENT_FORCED] = {"forced", LOG_WARNING,
                      "14d027b364f94d4a80e2b7d5ab613402"},
    [EVENT_RESET] = {"reset", LOG_NOTICE, "7c07d793f4474042a8f64e09b00df51f"},
    [EVENT_RESTORED] = {"restored", LOG_WARNING,
                        "8b921076073d4247bbf29dcfeae6966d"},
    [EVENT_DIED] = {"died", LOG_ERR, "85eaee3e05f047718cf8834a57932712"},
    [EVENT_NODE_LOST] = {"node-lost", LOG_WARNING,
                         "12dbbbb0e69149658349d96744359830"},
    [EVENT_NODE_JOINED] = {"node-joined", LOG_NOTICE,
                           "cb1dafe8819d456a907f0e7cd82cafaa"},
    [EVENT_FENCED] = {"fenced", LOG_WARNING,
                      "6125a8a0c5c14b8685861cae3fdb0b46"},
    [EVENT_FENCING_FAILED] = {"fencing-failed", LOG_ERR,
                              "3872300dbe7c498295d2c53a466b59fb"},
    [EVENT_ACTION] = {"action", LOG_INFO, "9f98be37816a40089cbcdeb2e0651d7d"},
    [EVENT_ACTION_FAILED] = {"action-failed", LOG_ERR,
                             "6fb994c9cf144540b576f039b05affb8"},
    [EVENT_CLOSED] = {"closed", LOG_WARNING,
                      "0381263c91754a78b57d2ddf3b7f683c"},
    [EVENT_REWIND] = {"rewind", LOG_NOTICE, "44c8d72fd4cc48c68f7afbaa2d05ed9a"},
    [EVENT_COPY] = {"copy", LOG_NOTICE, "29c69f9b28514377a8f041e32a0e39f8"},
    [EVENT_GIVEN_UP] = {"given-up", LOG_WARNING,
                        "5f9ce76b6a844da689fb9dfc262e4631"},
};

bool event_is_incident(enum event_kind kind)
{
    return kind >= EVENT_CLOSED && kind <= EVENT_GIVEN_UP;
}

static void replace_below(char *text, uint8_t lowest, char by)
{
    for (; *text != '\0'; text++) {
        if ((uint8_t)*text < lowest || *text == 0x7f)
            *text = by;
    }
}

uint64_t event_now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

void event_make(struct event *event, enum event_kind kind, const char *format,
                ...)
{
    va_list list;

    event->at_ms = event_now_ms();
    event->kind = kind;
    event->count = 0;
    va_start(list, format);
    vsnprintf(event->text, sizeof event->text, format, list);
    va_end(list);
    replace_below(event->text, ' ', '?');
}

void event_add(struct event *event, const char *name, const char *value)
{
    size_t at = event->count;

    if (at == EVENT_FIELDS)
        return;
    snprintf(event->fields[at].name, sizeof event->fields[at].name, "%s", name);
    snprintf(event->fields[at].value, sizeof event->fields[at].value, "%s",
             value);
    replace_below(event->fields[at].value, '!', '_');
    event->count++;
}

void event_add_number(struct event *event, const char *name, uint64_t value)
{
    char text[24];

    snprintf(text, sizeof text, "%" PRIu64, value);
    event_add(event, name, text);
}

const char *event_get(const struct event *event, const char *name)
{
    for (size_t i = 0; i < event->count; i++) {
        if (strcmp(event->fields[i].name, name) == 0)
            return event->fields[i].value;
    }
    return "";
}

uint64_t event_get_number(const struct event *event, const char *name)
{
    return strtoull(event_get(event, name), NULL, 10);
}

/* ---- lines ---- */

void event_print(const struct event *event, struct buf *lines)
{
    buf_printf(lines, "%" PRIu64 " %s", event->at_ms,
               event_kinds[event->kind].name);
    for (size_t i = 0; i < event->count; i++)
        buf_printf(lines, " %s=%s", event->fields[i].name,
                   event->fields[i].value);
    buf_printf(lines, " : %s\n", event->text);
}

static bool parse_line(char *line, struct event *event)
{
    enum { TIME_DIGITS = 14 };
    char *text = strstr(line, " : "), *word;
    size_t digits = strspn(line, "0123456789"), kind = 0;

    if (text == NULL || digits == 0 || digits > TIME_DIGITS ||
        line[digits] != ' ' || line + digits == text)
        return false;
    *text = '\0';
    char *rest = line + digits + 1;
    const char *name = strsep(&rest, " ");
    while (kind < EVENT_KINDS && strcmp(event_kinds[kind].name, name) != 0)
        kind++;
    if (kind == EVENT_KINDS)
        return false;
    event_make(event, (enum event_kind)kind, "%s", text + 3);
    event->at_ms = strtoull(line, NULL, 10);
    while ((word = strsep(&rest, " ")) != NULL) {
        name = strsep(&word, "=");
        if (word == NULL)
            return false;
        event_add(event, name, word);
    }
    return true;
}

bool event_parse(const struct buf *lines, size_t *at, struct event *event)
{
    char line[sizeof *event];

    while (*at < lines->len) {
        const uint8_t *from = lines->data + *at;
        const uint8_t *end = memchr(from, '\n', lines->len - *at);
        if (end == NULL)
            break;
        size_t len = (size_t)(end - from);
        *at += len + 1;
        if (len >= sizeof line)
            continue;
        memcpy(line, from, len);
        line[len] = '\0';
        if (parse_line(line, event))
            return true;
    }
    return false;
}

/* ---- files ---- */

/* A descriptor; or -1 and errno. */
static int open_plain(const char *path, int flags, struct stat *status)
{
    int fd = open(path, flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0640);

    if (fd < 0 || (fstat(fd, status) == 0 && S_ISREG(status->st_mode)))
        return fd;
    close(fd);
    errno = EINVAL;
    return -1;
}

/* With the lock: only while the file still has that name. */
static int rotate(const char *path, int fd)
{
    char old[PATH_MAX];
    struct stat ours, named;

    if (fstat(fd, &ours) < 0 || ours.st_size < EVENT_FILE_BYTES ||
        lstat(path, &named) < 0 || named.st_ino != ours.st_ino)
        return 0;
    snprintf(old, sizeof old, "%s.old", path);
    return renameat(AT_FDCWD, path, AT_FDCWD, old) < 0 ? errno : 0;
}

static int append(int fd, const void *bytes, size_t len)
{
    ssize_t written = write(fd, bytes, len);

    return written < 0 ? errno : (size_t)written < len ? ENOSPC : 0;
}

int event_store(const char *path, const struct buf *lines)
{
    struct stat status;
    char last = '\n';
    int fd = open_plain(path, O_RDWR | O_APPEND | O_CREAT, &status);

    if (fd < 0)
        return errno;
    int rc = flock(fd, LOCK_EX) < 0 ? errno : 0;
    off_t end = lseek(fd, 0, SEEK_END);
    if (rc == 0 && end > 0 && pread(fd, &last, 1, end - 1) == 1 && last != '\n')
        rc = append(fd, "\n", 1);
    if (rc == 0)
        rc = append(fd, lines->data, lines->len);
    if (rc == 0)
        rc = rotate(path, fd);
    flock(fd, LOCK_UN); /* a child that was forked meanwhile would keep it */
    close(fd);
    return rc;
}

static int load_one(const char *path, struct buf *lines)
{
    struct stat status;
    int fd = open_plain(path, O_RDONLY, &status);

    if (fd < 0)
        return errno;
    off_t size = status.st_size < 2 * EVENT_FILE_BYTES ? status.st_size
                                                       : 2 * EVENT_FILE_BYTES;
    size_t before = lines->len;
    ssize_t got = pread(fd, buf_extend(lines, (size_t)size + 1), (size_t)size,
                        status.st_size - size);
    int rc = got < 0 ? errno : 0;
    lines->len = before + (got < 0 ? 0 : (size_t)got);
    if (got > 0 && lines->data[lines->len - 1] != '\n')
        buf_u8(lines, '\n');
    close(fd);
    return rc;
}

int event_load(const char *path, struct buf *lines)
{
    char old[PATH_MAX];

    snprintf(old, sizeof old, "%s.old", path);
    int older = load_one(old, lines), newer = load_one(path, lines);
    return newer == ENOENT ? older : newer;
}
