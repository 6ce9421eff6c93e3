#include "agents/vip/roster.h"

#include <stdlib.h>
#include <string.h>

/* A list of sockets that change meanwhile may lack one. */
enum { MISSES = 2 };

struct roster_entry {
    struct table_item item;
    TAILQ_ENTRY(roster_entry) young, news;
    uint64_t due_ms; /* 0: not among the young */
    struct peer peer;
    bool is_news;
    bool shared;  /* other nodes have it */
    bool ended;   /* it is only kept to tell them */
    bool foreign; /* an earlier holder's */
    bool closing;
    bool found;     /* in this sweep */
    uint8_t misses; /* sweeps in a row that have not */
};

static struct roster_entry *next(const struct roster *roster,
                                 const struct roster_entry *entry)
{
    return (void *)table_next(&roster->entries, (const void *)entry);
}

static struct roster_entry *find(const struct roster *roster,
                                 const struct peer *peer)
{
    return (void *)table_find(&roster->entries, peer, sizeof *peer);
}

/* NULL: there is no room. */
static struct roster_entry *enter(struct roster *roster,
                                  const struct peer *peer)
{
    struct roster_entry *entry = find(roster, peer);

    if (entry == NULL) {
        entry = roster->entries.count < ROSTER_MAX ? calloc(1, sizeof *entry)
                                                   : NULL;
        if (entry == NULL)
            return NULL;
        entry->peer = *peer;
        entry->item.key = (const uint8_t *)&entry->peer;
        entry->item.key_len = sizeof *peer;
        table_add(&roster->entries, &entry->item);
    }
    entry->ended = entry->foreign = false;
    entry->misses = 0;
    return entry;
}

static void add_young(struct roster *roster, struct roster_entry *entry,
                      uint64_t now_ms)
{
    if (entry->due_ms != 0)
        return;
    entry->due_ms = now_ms + ROSTER_YOUNG_MS;
    TAILQ_INSERT_TAIL(&roster->young, entry, young);
}

static void remove_young(struct roster *roster, struct roster_entry *entry)
{
    if (entry->due_ms != 0)
        TAILQ_REMOVE(&roster->young, entry, young);
    entry->due_ms = 0;
}

static void add_news(struct roster *roster, struct roster_entry *entry)
{
    if (!entry->is_news)
        TAILQ_INSERT_TAIL(&roster->news, entry, news);
    entry->is_news = true;
    roster->urgent = roster->urgent || !entry->ended;
}

static void remove_news(struct roster *roster, struct roster_entry *entry)
{
    if (entry->is_news)
        TAILQ_REMOVE(&roster->news, entry, news);
    entry->is_news = false;
    roster->urgent = roster->urgent && roster_has_news(roster);
}

static void forget(struct roster *roster, struct roster_entry *entry)
{
    remove_young(roster, entry);
    remove_news(roster, entry);
    table_remove(&roster->entries, &entry->item);
    free(entry);
}

static void end(struct roster *roster, struct roster_entry *entry)
{
    entry->ended = true;
    if (entry->shared)
        add_news(roster, entry);
    else
        forget(roster, entry);
}

void roster_init(struct roster *roster, size_t host_len)
{
    *roster = (struct roster){.host_len = host_len};
    TAILQ_INIT(&roster->young);
    TAILQ_INIT(&roster->news);
}

void roster_free(struct roster *roster)
{
    for (struct roster_entry *entry = next(roster, NULL), *after; entry != NULL;
         entry = after) {
        after = next(roster, entry);
        forget(roster, entry);
    }
    table_free(&roster->entries);
}

/* --- on the holder --- */

void roster_inherit(struct roster *roster)
{
    for (struct roster_entry *entry = NULL;
         (entry = next(roster, entry)) != NULL;) {
        entry->foreign = true;
        entry->found = false;
        entry->misses = 0;
    }
    roster->inherited = true;
}

void roster_opening(struct roster *roster, const struct peer *peer,
                    uint64_t now_ms)
{
    struct roster_entry *entry = enter(roster, peer);

    if (entry == NULL)
        return;
    entry->closing = false;
    add_young(roster, entry, now_ms);
    if (!entry->shared && now_ms >= roster->quiet_ms)
        add_news(roster, entry);
}

void roster_closing(struct roster *roster, const struct peer *peer,
                    uint64_t now_ms)
{
    struct roster_entry *entry = find(roster, peer);

    if (entry == NULL || entry->ended)
        return;
    entry->closing = true;
    add_young(roster, entry, now_ms);
}

static bool is_neighbour(const struct roster_entry *entry)
{
    return entry->peer.port == 0 && entry->peer.own_port == 0;
}

void roster_neighbour(struct roster *roster, const struct peer *peer)
{
    struct peer host = *peer;

    host.port = host.own_port = 0;
    roster_found(roster, &host);
}

void roster_list_neighbours(const struct roster *roster,
                            void (*each)(const uint8_t *host, void *data),
                            void *data)
{
    for (const struct roster_entry *entry = NULL;
         (entry = next(roster, entry)) != NULL;) {
        if (is_neighbour(entry) && !entry->ended)
            each(entry->peer.host, data);
    }
}

uint64_t roster_settle(struct roster *roster, uint64_t now_ms,
                       bool (*is_open)(const struct peer *peer, void *data),
                       void *data)
{
    struct roster_entry *first = TAILQ_FIRST(&roster->young), *entry;

    while (first != NULL && first->due_ms <= now_ms) {
        entry = first;
        first = TAILQ_NEXT(entry, young);
        remove_young(roster, entry);
        if (entry->closing && !is_open(&entry->peer, data))
            end(roster, entry);
        else if (!entry->shared)
            add_news(roster, entry);
    }
    if (roster->urgent && now_ms != UINT64_MAX)
        roster->quiet_ms = now_ms + ROSTER_YOUNG_MS;
    /* The younger ones go along, so that messages stay ROSTER_YOUNG_MS apart. */
    for (entry = first; entry != NULL && roster->urgent;
         entry = TAILQ_NEXT(entry, young)) {
        if (!entry->shared && !entry->closing)
            add_news(roster, entry);
    }
    return first != NULL ? first->due_ms : UINT64_MAX;
}

void roster_found(struct roster *roster, const struct peer *peer)
{
    struct roster_entry *entry = enter(roster, peer);

    if (entry == NULL)
        return;
    entry->found = true;
    if (!entry->shared && entry->due_ms == 0)
        add_news(roster, entry);
}

bool roster_sweep(struct roster *roster, struct buf *sleepers)
{
    bool again = false;

    for (struct roster_entry *entry = next(roster, NULL), *after; entry != NULL;
         entry = after) {
        bool missing = !entry->found && !entry->ended && entry->due_ms == 0,
             last;

        after = next(roster, entry);
        entry->found = false;
        if (!missing)
            continue;
        if (is_neighbour(entry)) {
            if (++entry->misses >= ROSTER_NEIGHBOUR_SWEEPS)
                end(roster, entry);
            continue;
        }
        last = ++entry->misses >= (entry->foreign ? ROSTER_WAKES : MISSES);
        if (entry->foreign || (last && !entry->closing))
            buf_bytes(sleepers, &entry->peer, sizeof entry->peer);
        again = again || (entry->foreign && !last);
        if (last)
            end(roster, entry);
    }
    return again;
}

/* --- between nodes --- */

bool roster_has_news(const struct roster *roster)
{
    return !TAILQ_EMPTY(&roster->news);
}

void roster_write(struct roster *roster, struct buf *out, size_t limit)
{
    for (struct roster_entry *entry = TAILQ_FIRST(&roster->news), *after;
         entry != NULL && out->len < limit; entry = after) {
        after = TAILQ_NEXT(entry, news);
        buf_u8(out, !entry->ended);
        buf_bytes(out, entry->peer.host, roster->host_len);
        buf_u16(out, entry->peer.port);
        buf_u16(out, entry->peer.own_port);
        entry->shared = true;
        remove_news(roster, entry);
        if (entry->ended)
            forget(roster, entry);
    }
}

static void take(struct roster *roster, const struct peer *peer, bool open,
                 bool is_holder)
{
    struct roster_entry *entry = find(roster, peer);

    if (open) {
        if ((entry == NULL || entry->ended) &&
            (entry = enter(roster, peer)) != NULL)
            entry->foreign = roster->inherited = true;
        if (entry != NULL)
            entry->shared = true;
    } else if (entry != NULL && !is_holder) {
        forget(roster, entry);
    } else if (entry != NULL) {
        /* It was an earlier connection between the same ports, or this node has been replaced. In
         * the first case, a sweep will find this one, and tell the others again. */
        entry->shared = false;
    }
}

void roster_read(struct roster *roster, struct cursor news, bool is_holder)
{
    for (;;) {
        uint8_t open = cursor_u8(&news);
        const uint8_t *host = cursor_bytes(&news, roster->host_len);
        struct peer peer = {.port = cursor_u16(&news)};

        peer.own_port = cursor_u16(&news);
        if (news.bad || open > 1)
            return;
        memcpy(peer.host, host, roster->host_len);
        take(roster, &peer, open == 1, is_holder);
    }
}

void roster_repeat(struct roster *roster)
{
    for (struct roster_entry *entry = NULL;
         (entry = next(roster, entry)) != NULL;)
        add_news(roster, entry);
}
