#include "agents/database/site/gateway/channel.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/site/link_protocol.h"
#include "lib/mem.h"
#include "lib/now.h"

enum {
    CONNECT_MS = 3000,
    HANDSHAKE_MS = 10000,
    HANDSHAKE_BYTES = 32768,
    CHECK_MS = 1000,
    PROBE_S = 2,
    CHUNK_BYTES = 16384 /* one record */
};

static const char LABEL[] = "hotwarm site link 1";

/* --- the key --- */

struct key {
    unsigned char bytes[SHA256_DIGEST_LENGTH];
    char identity[2 * SHA256_DIGEST_LENGTH + 1];
};

static unsigned give_key(SSL *channel, const char *identity, unsigned char *psk,
                         unsigned size)
{
    const struct key *key = SSL_CTX_get_app_data(SSL_get_SSL_CTX(channel));

    if (size < sizeof key->bytes || strcmp(identity, key->identity) == 0)
        return 0;
    memcpy(psk, key->bytes, sizeof key->bytes);
    return sizeof key->bytes;
}

static unsigned offer_key(SSL *channel, const char *hint, char *identity,
                          unsigned identity_size, unsigned char *psk,
                          unsigned size)
{
    const struct key *key = SSL_CTX_get_app_data(SSL_get_SSL_CTX(channel));

    (void)hint;
    snprintf(identity, identity_size, "%s", key->identity);
    return give_key(channel, "", psk, size);
}

SSL_CTX *channel_context(const struct secret *secret, const char *site)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    struct key *key = mem_calloc(1, sizeof *key);
    unsigned char digest[SHA256_DIGEST_LENGTH];

    /* A key from these callbacks works only with SHA-256. */
    if (context == NULL ||
        HMAC(EVP_sha256(), secret->bytes, (int)secret->len,
             (const unsigned char *)LABEL, strlen(LABEL), key->bytes,
             NULL) == NULL ||
        SHA256((const unsigned char *)site, strlen(site), digest) == NULL ||
        SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256") != 1 ||
        SSL_CTX_set_num_tickets(context, 0) != 1 ||
        SSL_CTX_set_app_data(context, key) != 1) {
        SSL_CTX_free(context);
        free(key);
        return NULL;
    }
    for (size_t i = 0; i < sizeof digest; i++)
        snprintf(key->identity + 2 * i, 3, "%02x", digest[i]);
    SSL_CTX_set_psk_server_callback(context, give_key);
    SSL_CTX_set_psk_client_callback(context, offer_key);
    SSL_CTX_set_read_ahead(context, 1);
    return context;
}

/* --- waiting --- */

static void set_option(int fd, int level, int name, int value)
{
    setsockopt(fd, level, name, &value, sizeof value);
}

/*
 * Keepalive finds a lost peer only on an idle connection. TCP_USER_TIMEOUT is
 * not used, because it would also end a connection whose reader merely pauses,
 * as a copy to a slow disk does.
 */
bool channel_is_lost(const SSL *channel)
{
    struct tcp_info info;
    socklen_t len = sizeof info;

    return getsockopt(SSL_get_fd(channel), IPPROTO_TCP, TCP_INFO, &info,
                      &len) != 0 ||
           info.tcpi_state == TCP_CLOSE ||
           (info.tcpi_retransmits + info.tcpi_probes > 1 &&
            info.tcpi_last_ack_recv >= CHANNEL_SILENCE_MS);
}

/* The event that a call with this result waits for; 0: the connection has ended. */
static short awaited(const SSL *channel, int result)
{
    const int error = SSL_get_error(channel, result);

    if (error == SSL_ERROR_WANT_READ)
        return POLLIN;
    return error == SSL_ERROR_WANT_WRITE ? POLLOUT : 0;
}

/* Whether to repeat the call. */
static bool await(const SSL *channel, int result, uint64_t until_ms)
{
    struct pollfd peer = {SSL_get_fd(channel), awaited(channel, result), 0};
    const uint64_t now = now_ms();

    if (peer.events == 0 || now >= until_ms)
        return false;
    poll(&peer, 1, until_ms - now < INT_MAX ? (int)(until_ms - now) : -1);
    return true;
}

/* --- connecting --- */

static int connect_one(int fd, const struct addrinfo *to, const char *source)
{
    struct sockaddr_in from = {.sin_family = AF_INET};
    int error = ETIMEDOUT;
    socklen_t len = sizeof error;

    if (source != NULL &&
        (inet_pton(AF_INET, source, &from.sin_addr) != 1 ||
         bind(fd, (struct sockaddr *)&from, sizeof from) != 0))
        return EADDRNOTAVAIL;
    if (connect(fd, to->ai_addr, to->ai_addrlen) != 0 && errno != EINPROGRESS)
        return errno;
    if (poll(&(struct pollfd){fd, POLLOUT, 0}, 1, CONNECT_MS) == 1)
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &len);
    return error;
}

int channel_connect(const char *host, const char *port, const char *source,
                    int *fd)
{
    struct addrinfo *list, hints = {.ai_socktype = SOCK_STREAM,
                                    .ai_family = source != NULL ? AF_INET : 0};
    int error = CHANNEL_UNRESOLVED;

    *fd = -1;
    if (getaddrinfo(host, port, &hints, &list) != 0)
        return error;
    for (const struct addrinfo *each = list; each != NULL && error != 0;
         each = each->ai_next) {
        int attempt = socket(each->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);

        error = attempt >= 0 ? connect_one(attempt, each, source) : errno;
        if (error == 0)
            *fd = attempt;
        else if (attempt >= 0)
            close(attempt);
    }
    freeaddrinfo(list);
    return error;
}

static int shake_hands(SSL *channel, int fd, int (*step)(SSL *))
{
    const uint64_t until_ms = now_ms() + HANDSHAKE_MS;
    int result;

    set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, PROBE_S);
    set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, PROBE_S);
    set_option(fd, IPPROTO_TCP, TCP_KEEPCNT,
               CHANNEL_SILENCE_MS / 1000 / PROBE_S - 1);
    set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    ERR_clear_error();
    if (channel == NULL || SSL_set_fd(channel, fd) != 1)
        return ENOMEM;
    do
        result = step(channel);
    while (result != 1 &&
           BIO_number_read(SSL_get_rbio(channel)) < HANDSHAKE_BYTES &&
           await(channel, result, until_ms));
    /*
     * OpenSSL counts a handshake with a pre-shared key as a resumption. Any
     * other handshake has not proved that the peer has the key.
     */
    if (result == 1)
        return SSL_session_reused(channel) ? 0 : EPROTO;
    if (SSL_get_shutdown(channel) & SSL_RECEIVED_SHUTDOWN)
        return CHANNEL_REJECTED;
    return now_ms() >= until_ms ? ETIMEDOUT : EPROTO;
}

static int open_on(SSL_CTX *context, int fd, int (*step)(SSL *), SSL **channel)
{
    int error;

    *channel = SSL_new(context);
    error = shake_hands(*channel, fd, step);
    if (error != 0) {
        SSL_free(*channel);
        *channel = NULL;
    }
    return error;
}

int channel_dial(SSL_CTX *context, const char *host, const char *port,
                 SSL **channel)
{
    int fd, error = channel_connect(host, port, NULL, &fd);

    *channel = NULL;
    if (error == 0 && (error = open_on(context, fd, SSL_connect, channel)) != 0)
        close(fd);
    return error;
}

SSL *channel_accept(SSL_CTX *context, int fd)
{
    SSL *channel;

    open_on(context, fd, SSL_accept, &channel);
    return channel;
}

const char *channel_error_text(int error)
{
    switch (error) {
    case CHANNEL_UNRESOLVED:
        return "the name cannot be resolved";
    case CHANNEL_REJECTED:
        return LINK_REJECTED;
    case ECONNREFUSED:
        return "connection refused: no database with site_nodes runs there, or "
               "a firewall rejects it";
    case ETIMEDOUT:
        return "no answer: the node is down, or a firewall drops the packets";
    case EPROTO:
        return "the TLS handshake has failed: another program may have that "
               "port";
    default:
        return strerror(error);
    }
}

bool channel_is_open(const SSL *channel)
{
    return poll(&(struct pollfd){SSL_get_fd(channel), POLLIN, 0}, 1, 0) == 0;
}

void channel_close(SSL *channel)
{
    if (channel != NULL)
        close(SSL_get_fd(channel));
    SSL_free(channel);
}

/* --- carrying --- */

bool channel_put(SSL *channel, const void *bytes, int len, uint64_t until_ms)
{
    int result;

    do
        result = SSL_write(channel, bytes, len);
    while (result <= 0 && await(channel, result, until_ms));
    return result > 0;
}

int channel_get(SSL *channel, void *bytes, int size, uint64_t until_ms)
{
    int result;

    do
        result = SSL_read(channel, bytes, size);
    while (result <= 0 && await(channel, result, until_ms));
    return result > 0 ? result : 0;
}

/* One direction. Its step sets `waits`, or returns false at the end of the connection. */
struct flow {
    struct pollfd waits; /* fd -1: for ever */
    ssize_t len, done;
    char bytes[CHUNK_BYTES];
};

static bool wait_for(struct flow *flow, int fd, short events)
{
    flow->waits = (struct pollfd){fd, events, 0};
    return events != 0;
}

/*
 * When the local end has closed, wait until the peer closes too. Closing first
 * could cause a reset, which would discard what is still on its way.
 */
static bool pass_out(struct flow *flow, SSL *channel, int fd)
{
    int result;

    if (flow->len <= 0)
        flow->len = recv(fd, flow->bytes, CHUNK_BYTES, MSG_DONTWAIT);
    if (flow->len < 0 && errno == EAGAIN)
        return wait_for(flow, fd, POLLIN);
    result = flow->len > 0 ? SSL_write(channel, flow->bytes, (int)flow->len)
                           : SSL_shutdown(channel);
    if (flow->len <= 0 && result >= 0)
        return wait_for(flow, -1, POLLIN);
    if (result <= 0)
        return wait_for(flow, SSL_get_fd(channel), awaited(channel, result));
    flow->len = 0;
    return wait_for(flow, fd, POLLIN);
}

/* What the local end no longer takes is dropped, and pass_out finds that it has closed. */
static bool pass_in(struct flow *flow, SSL *channel, int fd)
{
    ssize_t sent;

    if (flow->done == flow->len) {
        const int result = SSL_read(channel, flow->bytes, CHUNK_BYTES);

        if (result <= 0)
            return wait_for(flow, SSL_get_fd(channel),
                            awaited(channel, result));
        flow->len = result;
        flow->done = 0;
    }
    sent = send(fd, flow->bytes + flow->done, (size_t)(flow->len - flow->done),
                MSG_DONTWAIT);
    if (sent >= 0 || errno != EAGAIN)
        flow->done = sent >= 0 ? flow->done + sent : flow->len;
    return flow->done < flow->len || SSL_has_pending(channel)
               ? wait_for(flow, fd, POLLOUT)
               : wait_for(flow, SSL_get_fd(channel), POLLIN);
}

void channel_pump(SSL *channel, int fd, bool (*is_stale)(const SSL *channel))
{
    struct pollfd polls[2] = {{.revents = POLLIN}, {.revents = POLLIN}};
    struct flow in = {.len = 0}, out = {.len = 0};
    uint64_t check_ms = now_ms();

    set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    while ((polls[0].revents == 0 || pass_in(&in, channel, fd)) &&
           (polls[1].revents == 0 || pass_out(&out, channel, fd))) {
        polls[0] = in.waits;
        polls[1] = out.waits;
        poll(polls, 2, CHECK_MS);
        if (now_ms() - check_ms < CHECK_MS)
            continue;
        if (channel_is_lost(channel) || (is_stale != NULL && is_stale(channel)))
            return;
        check_ms = now_ms();
    }
}
