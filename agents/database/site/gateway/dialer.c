#include "agents/database/site/gateway/dialer.h"

#include <errno.h>
#include <pthread.h>

#include "lib/mem.h"
#include "lib/now.h"

enum { SPARES = 3, RETRY_MS = 1000, SEARCH_MS = 2000 };

struct peer {
    struct dialer *dialer;
    const char *host;
    uint8_t rank; /* 0: it is not connected, because of `error` */
    int error;
    bool silent;     /* that attempt took long */
    uint64_t search; /* the dialer's, when that attempt began */
    uint64_t
        since_ms; /* a leader's: when it got its rank; else its last sign */
};

struct dialer {
    SSL_CTX *context;
    const char *port;
    pthread_mutex_t
        mutex; /* for the rest; nobody waits for the network with it */
    pthread_cond_t changed;
    uint64_t search; /* grows when nodes should be tried again at once */
    struct peer peers[LINK_NODES];
    SSL *spares[SPARES];
    size_t peer_count, spare_count;
    const struct peer *leader; /* of `tenure`; NULL: there is none */
    uint64_t tenure, admitted;
};

/* False: the time is over. */
static bool await_change(struct dialer *dialer, uint64_t until_ms)
{
    const struct timespec until = {(time_t)(until_ms / 1000),
                                   (long)(until_ms % 1000) * 1000000};

    return pthread_cond_clockwait(&dialer->changed, &dialer->mutex,
                                  CLOCK_MONOTONIC, &until) == 0;
}

/*
 * The peer with the highest rank. If none is connected, it prefers one that has
 * rejected the key, because that error tells more than that a node is down.
 */
static struct peer *best_peer(struct dialer *dialer)
{
    struct peer *best = dialer->peers;

    for (size_t i = 1; i < dialer->peer_count; i++) {
        struct peer *peer = &dialer->peers[i];

        if (peer->rank != best->rank ? peer->rank > best->rank
            : peer->rank > 0         ? peer->since_ms > best->since_ms
                                     : peer->error == CHANNEL_REJECTED)
            best = peer;
    }
    return best;
}

/* Releases the mutex meanwhile. */
static int dial(struct peer *peer, SSL **channel)
{
    struct dialer *dialer = peer->dialer;
    int error;

    pthread_mutex_unlock(&dialer->mutex);
    error = channel_dial(dialer->context, peer->host, dialer->port, channel);
    pthread_mutex_lock(&dialer->mutex);
    if (error == 0)
        SSL_set_app_data(*channel, peer);
    return error;
}

/* A failure shows in the next read. */
static void request(SSL *channel, enum link_service service)
{
    channel_put(channel, &(uint8_t){(uint8_t)service}, 1, 0);
}

static void drop_spares(struct dialer *dialer)
{
    const struct peer *best = best_peer(dialer);

    for (size_t i = dialer->spare_count; i-- > 0;) {
        SSL *spare = dialer->spares[i];

        if (SSL_get_app_data(spare) == best && best->rank > LINK_FOLLOWS &&
            channel_is_open(spare))
            continue;
        channel_close(spare);
        dialer->spares[i] = dialer->spares[--dialer->spare_count];
    }
}

/* --- the threads --- */

static void note_leader(struct dialer *dialer)
{
    const struct peer *best = best_peer(dialer),
                      *leader = best->rank > LINK_FOLLOWS ? best : NULL;

    dialer->tenure += leader != dialer->leader;
    dialer->leader = leader;
}

/* Returns why it has ended. */
static int hear_ranks(struct peer *peer, SSL *channel)
{
    struct dialer *dialer = peer->dialer;
    uint64_t until_ms;

    request(channel, LINK_WATCH);
    do {
        uint8_t rank = 0;

        until_ms = now_ms() + CHANNEL_SILENCE_MS;
        pthread_mutex_unlock(&dialer->mutex);
        channel_get(channel, &rank, 1, until_ms);
        pthread_mutex_lock(&dialer->mutex);
        if (rank != peer->rank || rank == LINK_FOLLOWS)
            peer->since_ms = now_ms();
        if (rank != peer->rank)
            pthread_cond_broadcast(&dialer->changed);
        peer->rank = rank;
        note_leader(dialer);
    } while (peer->rank != 0);
    channel_close(channel);
    drop_spares(dialer);
    return now_ms() >= until_ms ? ETIMEDOUT : ECONNRESET;
}

static void *watch(void *context)
{
    struct peer *peer = context;
    struct dialer *dialer = peer->dialer;

    pthread_mutex_lock(&dialer->mutex);
    for (;;) {
        const uint64_t search = dialer->search, next_ms = now_ms() + RETRY_MS;
        SSL *channel;
        const int error = dial(peer, &channel);

        peer->error = error != 0 ? error : hear_ranks(peer, channel);
        peer->silent = error != 0 && now_ms() >= next_ms;
        peer->search = search;
        pthread_cond_broadcast(&dialer->changed);
        while (dialer->search == search && await_change(dialer, next_ms))
            continue;
    }
    return NULL;
}

static void *keep_spares(void *context)
{
    struct dialer *dialer = context;

    pthread_mutex_lock(&dialer->mutex);
    for (;;) {
        struct peer *best = best_peer(dialer);
        SSL *channel;

        drop_spares(dialer);
        if (dialer->spare_count < SPARES && best->rank > LINK_FOLLOWS &&
            dial(best, &channel) == 0)
            dialer->spares[dialer->spare_count++] = channel;
        else
            await_change(dialer, now_ms() + SEARCH_MS);
    }
    return NULL;
}

struct dialer *dialer_start(SSL_CTX *context, const char *const *hosts,
                            const char *port)
{
    struct dialer *dialer = mem_calloc(1, sizeof *dialer);
    pthread_t thread;
    int error;

    *dialer = (struct dialer){.context = context,
                              .port = port,
                              /* Above the tenures of any earlier process. */
                              .tenure = now_ms() * 1000,
                              .mutex = PTHREAD_MUTEX_INITIALIZER,
                              .changed = PTHREAD_COND_INITIALIZER};
    for (; *hosts != NULL; hosts++)
        dialer->peers[dialer->peer_count++] =
            (struct peer){.dialer = dialer, .host = *hosts, .error = ETIMEDOUT};
    error = pthread_create(&thread, NULL, keep_spares, dialer);
    for (size_t i = 0; error == 0 && i < dialer->peer_count; i++)
        error = pthread_create(&thread, NULL, watch, &dialer->peers[i]);
    return error == 0 ? dialer : NULL;
}

/* --- for connections --- */

static bool is_searching(const struct dialer *dialer, uint64_t search)
{
    for (size_t i = 0; i < dialer->peer_count; i++) {
        const struct peer *peer = &dialer->peers[i];

        if (peer->rank == 0 && !peer->silent && peer->search < search)
            return true;
    }
    return false;
}

/* Without a leader, nodes that may have started since their last attempt get another one. */
static struct peer *find_peer(struct dialer *dialer)
{
    const uint64_t until_ms = now_ms() + SEARCH_MS, search = ++dialer->search;

    pthread_cond_broadcast(&dialer->changed);
    while (best_peer(dialer)->rank <= LINK_FOLLOWS &&
           is_searching(dialer, search) && await_change(dialer, until_ms))
        continue;
    return best_peer(dialer);
}

static int dial_follower(struct dialer *dialer, SSL **channel)
{
    for (size_t i = 0; i < dialer->peer_count; i++) {
        if (dialer->peers[i].rank == LINK_FOLLOWS)
            return dial(&dialer->peers[i], channel);
    }
    return EAGAIN;
}

SSL *dialer_open(struct dialer *dialer, enum link_service service,
                 char why[LINK_WHY_BYTES])
{
    struct peer *peer;
    SSL *channel = NULL;
    int error = 0;

    pthread_mutex_lock(&dialer->mutex);
    peer = find_peer(dialer);
    drop_spares(dialer);
    if (service == LINK_FOLLOWER)
        error = dial_follower(dialer, &channel);
    else if (dialer->spare_count > 0)
        channel = dialer->spares[--dialer->spare_count];
    else if (peer->rank > (service == LINK_QUESTION ? 0 : LINK_FOLLOWS))
        error = dial(peer, &channel);
    else
        error = peer->rank == 0 ? peer->error : EAGAIN;
    pthread_mutex_unlock(&dialer->mutex);
    if (channel != NULL)
        request(channel, service);
    else
        snprintf(why, LINK_WHY_BYTES, "%s port %s: %s", peer->host,
                 dialer->port, channel_error_text(error));
    return channel;
}

uint64_t dialer_admit(struct dialer *dialer, uint64_t tenure)
{
    uint64_t waiting;

    pthread_mutex_lock(&dialer->mutex);
    if (tenure == dialer->tenure)
        dialer->admitted = tenure;
    waiting = dialer->leader != NULL && dialer->admitted != dialer->tenure
                  ? dialer->tenure
                  : 0;
    pthread_mutex_unlock(&dialer->mutex);
    return waiting;
}

/* 0: the current one is not admitted. */
static uint64_t admitted_tenure(struct dialer *dialer)
{
    uint64_t tenure;

    pthread_mutex_lock(&dialer->mutex);
    tenure = dialer->admitted == dialer->tenure ? dialer->tenure : 0;
    pthread_mutex_unlock(&dialer->mutex);
    return tenure;
}

SSL *dialer_open_admitted(struct dialer *dialer)
{
    const uint64_t tenure = admitted_tenure(dialer);
    char why[LINK_WHY_BYTES];
    SSL *channel = tenure != 0 ? dialer_open(dialer, LINK_SERVER, why) : NULL;

    if (admitted_tenure(dialer) == tenure)
        return channel;
    channel_close(channel);
    return NULL;
}

bool dialer_is_stale(const SSL *channel)
{
    const struct peer *peer = SSL_get_app_data(channel);
    bool stale;

    pthread_mutex_lock(&peer->dialer->mutex);
    stale = peer->dialer->leader != NULL && peer->dialer->leader != peer;
    pthread_mutex_unlock(&peer->dialer->mutex);
    return stale;
}
