#include "agents/vip/keeper.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/common/netns.h"
#include "agents/vip/connections.h"
#include "agents/vip/custody.h"
#include "agents/vip/exchange.h"
#include "lib/deadman.h"
#include "lib/newer_calls.h"

enum {
    ADDRESSES_MAX = 256,
    MESSAGE_BYTES = 16384,
    LAZY_MS = 2000, /* news of ended connections can wait */
    IDLE_MS = 10000,
    HUNG_MS = 60000,
    END_MS = 1000,
    NICE = -10
};
enum { NOTES, EXCHANGE, OWN_FDS };
enum { KEPT_FDS = CUSTODY_FDS + SYN_FORWARD_FDS };

struct kept {
    char resource[NAME_MAX + 1];
    struct ip ip;
    struct roster roster;
    struct custody *custody; /* NULL: it is not here */
    struct held held;        /* its last stay */
    struct syn_forward
        *forward; /* from that stay, if it is a database's; or NULL */
    struct syn_forward *retired; /* is ended once the clients have been woken */
    bool has_sockets;            /* perhaps, from that stay */
};

struct keeper {
    DIR *dir; /* held_dir, whose lock says that a keeper runs */
    struct exchange exchange;
    uint64_t lazy_ms;
    size_t count, turn;
    struct kept *kept[ADDRESSES_MAX];
    struct pollfd fds[OWN_FDS + ADDRESSES_MAX * KEPT_FDS];
};

/* --- the addresses --- */

static struct pollfd *fds_of(struct keeper *keeper, size_t index)
{
    return &keeper->fds[OWN_FDS + index * KEPT_FDS];
}

/* NULL: there is no room. */
static struct kept *find_or_add(struct keeper *keeper, const char *resource,
                                const struct ip *ip)
{
    struct kept *kept = NULL;

    for (size_t i = 0; i < keeper->count; i++) {
        struct kept *other = keeper->kept[i];

        if (ip_equal(&other->ip, ip) && strcmp(other->resource, resource) == 0)
            return other;
        if (other->custody == NULL && other->forward == NULL &&
            (!other->has_sockets || keeper->count == ADDRESSES_MAX) &&
            other->roster.entries.count == 0)
            kept = other;
    }
    if (kept != NULL)
        roster_free(&kept->roster);
    else if (keeper->count < ADDRESSES_MAX &&
             (kept = calloc(1, sizeof *kept)) != NULL)
        keeper->kept[keeper->count++] = kept;
    else
        return NULL;
    snprintf(kept->resource, sizeof kept->resource, "%s", resource);
    kept->ip = *ip;
    kept->has_sockets = false;
    roster_init(&kept->roster, ip_len(ip));
    return kept;
}

/* Any other address may come before its service listens, which would refuse the SYNs that TCP repeats
 * later. */
static struct syn_forward *begin_forwarding(const struct kept *kept)
{
    struct syn_forward *forward =
        kept->held.follows ? syn_forward_begin(&kept->held) : NULL;

    if (kept->held.follows && forward == NULL && errno != 0)
        syslog(LOG_WARNING, "%s: cannot pass new connections to %s on: %s",
               kept->resource, kept->held.place.ip, strerror(errno));
    return forward;
}

static void take(struct keeper *keeper, const char *resource)
{
    struct held held;
    struct kept *kept;
    struct ip ip;

    if (!held_recall(resource, &held) || !ip_parse(held.place.ip, &ip))
        return;
    kept = find_or_add(keeper, resource, &ip);
    if (kept != NULL && kept->custody == NULL) {
        kept->held = held;
        kept->has_sockets = true;
        kept->retired = kept->forward;
        kept->forward = begin_forwarding(kept);
        kept->custody =
            custody_begin(kept->resource, &held, &kept->roster, kept->forward);
    }
    if (kept == NULL || kept->custody == NULL)
        syslog(LOG_WARNING, "%s: cannot watch %s: %s", resource, held.place.ip,
               kept == NULL ? "there are too many addresses" : strerror(errno));
}

static void read_notes(struct keeper *keeper)
{
    char events[PATH_MAX];
    struct held held;

    while (read(keeper->fds[NOTES].fd, events, sizeof events) > 0)
        continue;
    for (size_t i = 0; i < keeper->count; i++) {
        struct kept *kept = keeper->kept[i];

        if (kept->custody != NULL && (!held_recall(kept->resource, &held) ||
                                      held.since_ms != kept->held.since_ms)) {
            custody_end(kept->custody);
            kept->custody = NULL;
        }
    }
    rewinddir(keeper->dir);
    for (const char *name; (name = held_next(keeper->dir)) != NULL;)
        take(keeper, name);
}

/* Once another node has clients, the sockets here are dead. If the address returned, one of them
 * would pass for a later connection between the same ports, whose client would get no reset. */
static void end_old_sockets(struct kept *kept)
{
    unsigned ended;
    int home;

    if (!kept->has_sockets || !kept->roster.inherited ||
        kept->roster.entries.count == 0)
        return;
    kept->has_sockets = false;
    if (netns_visit(kept->held.place.netns, &home) == 0)
        connections_end_abandoned(&kept->ip, &ended);
    netns_return(home);
}

/* --- the other nodes --- */

static void on_message(struct cursor message, void *data)
{
    for (;;) {
        size_t name_len, host_len, news_len;
        const uint8_t *name = cursor_blob(&message, &name_len);
        const uint8_t *host = cursor_blob(&message, &host_len);
        const uint8_t *news = cursor_blob(&message, &news_len);
        struct ip ip = {.family = host_len == IP_BYTES ? AF_INET6 : AF_INET};
        char resource[NAME_MAX + 1] = "";
        struct kept *kept;

        if (message.bad || name_len > NAME_MAX || host_len != ip_len(&ip))
            return;
        memcpy(resource, name, name_len);
        memcpy(ip.bytes, host, host_len);
        kept = find_or_add(data, resource, &ip);
        if (kept != NULL)
            roster_read(&kept->roster, cursor_make(news, news_len),
                        kept->custody != NULL);
    }
}

static void on_join(void *data)
{
    struct keeper *keeper = data;

    for (size_t i = 0; i < keeper->count; i++)
        roster_repeat(&keeper->kept[i]->roster);
}

/* The addresses take turns in being first. */
static void write_news(struct keeper *keeper, struct buf *message)
{
    keeper->turn++;
    for (size_t i = 0; i < keeper->count && message->len < MESSAGE_BYTES; i++) {
        struct kept *kept = keeper->kept[(keeper->turn + i) % keeper->count];
        size_t at;

        if (!roster_has_news(&kept->roster))
            continue;
        buf_blob(message, kept->resource, strlen(kept->resource));
        buf_blob(message, kept->ip.bytes, ip_len(&kept->ip));
        buf_u32(message, 0);
        at = message->len;
        roster_write(&kept->roster, message, MESSAGE_BYTES);
        buf_patch_u32(message, at - 4, (uint32_t)(message->len - at));
    }
}

static uint64_t news_due_ms(const struct keeper *keeper)
{
    uint64_t due_ms = UINT64_MAX;

    for (size_t i = 0; i < keeper->count && keeper->exchange.message.len == 0;
         i++) {
        if (keeper->kept[i]->roster.urgent)
            return 0;
        if (roster_has_news(&keeper->kept[i]->roster))
            due_ms = keeper->lazy_ms;
    }
    return due_ms;
}

/* Returns when to call again. */
static uint64_t share(struct keeper *keeper)
{
    struct buf *message = &keeper->exchange.message;
    uint64_t now_ms = ocf_now_ms(), due_ms, news_ms;

    if (news_due_ms(keeper) <= now_ms) {
        write_news(keeper, message);
        keeper->lazy_ms = message->len < MESSAGE_BYTES ? now_ms + LAZY_MS : 0;
    }
    due_ms = exchange_send(&keeper->exchange, now_ms);
    news_ms = news_due_ms(keeper);
    keeper->fds[EXCHANGE] =
        (struct pollfd){.fd = keeper->exchange.fd, .events = POLLIN};
    return MIN(due_ms, news_ms);
}

/* --- the process --- */

static bool is_needed(DIR *dir)
{
    rewinddir(dir);
    return held_next(dir) != NULL || exchange_is_possible();
}

static bool goes_on(const struct keeper *keeper)
{
    int fd = dirfd(keeper->dir);
    struct stat status;

    if (fstat(fd, &status) != 0 || status.st_nlink == 0)
        return false;
    if (keeper->exchange.fd >= 0 || is_needed(keeper->dir))
        return true;
    /* An agent may have written a note, and seen the lock, since then. */
    flock(fd, LOCK_UN);
    return is_needed(keeper->dir) && flock(fd, LOCK_EX | LOCK_NB) == 0;
}

/* Returns when to call again. */
static uint64_t tend(struct kept *kept, struct pollfd fds[KEPT_FDS])
{
    uint64_t due_ms = UINT64_MAX, forward_ms = 0;

    if (kept->custody != NULL) {
        due_ms = custody_work(kept->custody, fds);
    } else {
        end_old_sockets(kept);
        for (size_t i = 0; i < CUSTODY_FDS; i++)
            fds[i].fd = -1;
    }
    syn_forward_end(kept->retired);
    kept->retired = NULL;
    if (kept->forward != NULL)
        forward_ms = syn_forward_work(kept->forward, kept->custody != NULL,
                                      fds + CUSTODY_FDS);
    if (forward_ms != 0)
        return MIN(due_ms, forward_ms);
    syn_forward_end(kept->forward);
    kept->forward = NULL;
    for (size_t i = CUSTODY_FDS; i < KEPT_FDS; i++)
        fds[i].fd = -1;
    return due_ms;
}

static void step(struct keeper *keeper)
{
    uint64_t due_ms = ocf_now_ms() + IDLE_MS, next_ms, now_ms;

    deadman_arm(HUNG_MS);
    for (size_t i = 0; i < keeper->count; i++) {
        next_ms = tend(keeper->kept[i], fds_of(keeper, i));
        due_ms = MIN(due_ms, next_ms);
    }
    next_ms = share(keeper);
    due_ms = MIN(due_ms, next_ms);
    now_ms = ocf_now_ms();
    poll(keeper->fds, OWN_FDS + keeper->count * KEPT_FDS,
         due_ms > now_ms ? (int)(due_ms - now_ms) : 0);
    if (keeper->fds[NOTES].revents != 0)
        read_notes(keeper);
    if (keeper->fds[EXCHANGE].revents != 0)
        exchange_receive(&keeper->exchange);
}

static void serve(DIR *dir, const char *path)
{
    struct keeper keeper = {
        .dir = dir,
        .exchange = {.on_message = on_message,
                     .on_join = on_join,
                     .data = &keeper,
                     .fd = -1},
        .fds[NOTES] = {.fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC),
                       .events = POLLIN}};

    if (inotify_add_watch(keeper.fds[NOTES].fd, path, IN_MOVED_TO | IN_DELETE) <
        0) {
        syslog(LOG_WARNING, "cannot watch %s: %s", path, strerror(errno));
        return;
    }
    read_notes(&keeper);
    while (goes_on(&keeper))
        step(&keeper);
}

int keeper_main(void)
{
    /* Unlike SIG_IGN, this does not pass to the actions that it starts. */
    struct sigaction no_zombies = {.sa_handler = SIG_DFL,
                                   .sa_flags = SA_NOCLDWAIT};
    char path[PATH_MAX];
    DIR *dir = opendir(held_dir(path));

    if (dir != NULL && flock(dirfd(dir), LOCK_EX | LOCK_NB) == 0 &&
        launch_become_daemon(KEEPER_NAME)) {
        sigaction(SIGCHLD, &no_zombies, NULL);
        setpriority(PRIO_PROCESS, 0, NICE);
        serve(dir, path);
    }
    _exit(EXIT_SUCCESS);
}

void keeper_tend(void)
{
    char path[PATH_MAX];
    DIR *dir = opendir(held_dir(path));
    bool starts;

    if (dir == NULL) {
        starts = exchange_is_possible() && mkdir(path, 0700) == 0;
    } else {
        starts = is_needed(dir) && flock(dirfd(dir), LOCK_EX | LOCK_NB) == 0;
        closedir(dir);
    }
    if (starts)
        launch_self(KEEPER_NAME);
}

bool keeper_is_idle(void)
{
    char path[PATH_MAX];
    DIR *dir = opendir(held_dir(path));

    if (dir == NULL)
        return false;
    bool idle = held_next(dir) == NULL;
    closedir(dir);
    return idle;
}

void keeper_replace(int pid)
{
    struct pollfd end = {.fd = pidfd_open(pid, 0), .events = POLLIN};

    if (end.fd < 0)
        return;
    if (keeper_is_idle() && pidfd_send_signal(end.fd, SIGKILL, NULL, 0) == 0)
        poll(&end, 1, END_MS);
    close(end.fd);
    keeper_tend();
}
