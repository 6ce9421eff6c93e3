/* hotwarm-copy: pipes the output of a command on one node into a command on another.
 *
 *   hotwarm-copy receive PORT PORT-FILE NOTE-FILE COMMAND... <KEY-FILE
 *   hotwarm-copy send ADDRESS PORT NOTE COMMAND... <KEY-FILE
 *   hotwarm-copy spool DIRECTORY HURRY-FILE
 *
 * The receiver listens on PORT, writes that number to PORT-FILE, and accepts the first
 * connection that starts with the key and a note. It writes the note to NOTE-FILE, and the rest
 * to COMMAND's standard input. The sender sends COMMAND's standard output.
 *
 * Anybody can connect, so the receiver greets up to CALLERS connections side by side. Each has
 * GREETING_MS and CALLER_BYTES in all, and a new one replaces the oldest.
 *
 * The key is valid for one copy, and reaches the sender through the replica group. It is the
 * pre-shared key of a TLS 1.3 connection, and so authenticates both ends.
 *
 * Earlier versions have no TLS. Their keys do not begin with TLS_MARK, so the sender uses plain
 * TCP for those. The receiver accepts both, but only an earlier sender ever reveals the key.
 *
 * If HOTWARM_COPY_RATE_FILE names a file, its number limits the bytes per second. It is read once
 * a second; 0 means no limit.
 *
 * The transfer fails if the other node dies or is silent for too long. With TLS, it also fails at the
 * receiver if the sender's COMMAND fails.
 *
 * `spool` passes its input on. Once HURRY-FILE exists, the input no longer waits for the output: the
 * backlog goes into a nameless file in DIRECTORY. It fails if that takes more space than is left free.
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "lib/now.h"
#include "lib/usage.h"
#include "lib/version.h"

enum {
    WAIT_MS = 90000, /* for the sender to connect */
    PAUSE_MS = 100,
    CALLERS = 64,
    GREETING_MS = 10000,
    CALLER_BYTES = 32768, /* with the TLS handshake */
    TLS_MARK = 't',
    CHUNK_BYTES = 65536,
    GREETING_BYTES = 4096,
    PROBE_S = 5,
    PROBES = 3,
    /* A backup sends nothing while it waits for a lock. */
    RECEIVE_SILENCE_S = 120,
    /* Shorter, because a blocked backup may hold a lock that stops the donor's commits. */
    SEND_SILENCE_S = 60
};

static char key[128];

struct connection {
    int fd;
    SSL *tls; /* NULL: plain TCP */
};

/* Writes the file atomically. */
static void write_file(const char *path, const char *text)
{
    char other[4096];
    FILE *file = NULL;

    if (snprintf(other, sizeof other, "%s.new", path) < (int)sizeof other)
        file = fopen(other, "we");
    if (file == NULL || fprintf(file, "%s\n", text) <= 0 || fclose(file) != 0 ||
        rename(other, path) != 0)
        err(1, "%s", path);
}

static bool set_timeouts(int fd, int receive_s)
{
    const struct timeval in = {.tv_sec = receive_s},
                         out = {.tv_sec = SEND_SILENCE_S};
    const int on = 1, seconds = PROBE_S, probes = PROBES;

    return setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &seconds,
                      sizeof seconds) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &seconds,
                      sizeof seconds) == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes) ==
               0 &&
           setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &in, sizeof in) == 0 &&
           setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &out, sizeof out) == 0;
}

/* --- the connection --- */

static unsigned give_key(SSL *tls, const char *identity, unsigned char *psk,
                         unsigned size)
{
    size_t len = strnlen(key, size);

    (void)tls;
    (void)identity;
    memcpy(psk, key, len);
    return (unsigned)len;
}

static unsigned offer_key(SSL *tls, const char *hint, char *identity,
                          unsigned identity_size, unsigned char *psk,
                          unsigned size)
{
    snprintf(identity, identity_size, "hotwarm-copy");
    return give_key(tls, hint, psk, size);
}

/* The client trusts no certificate, so only the key can authenticate the server. */
static bool start_tls(struct connection *connection, bool server)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    SSL *tls = context != NULL ? SSL_new(context) : NULL;

    SSL_CTX_free(context);
    connection->tls = tls;
    errno = EPROTO;
    /* A key from these callbacks works only with SHA-256. */
    if (tls == NULL || SSL_set_min_proto_version(tls, TLS1_3_VERSION) != 1 ||
        SSL_set_ciphersuites(tls, "TLS_AES_128_GCM_SHA256") != 1 ||
        SSL_set_num_tickets(tls, 0) != 1 ||
        SSL_set_fd(tls, connection->fd) != 1)
        return false;
    if (server) {
        SSL_set_psk_server_callback(tls, give_key);
        SSL_set_accept_state(tls); /* reading makes the handshake */
        return true;
    }
    SSL_set_psk_client_callback(tls, offer_key);
    SSL_set_verify(tls, SSL_VERIFY_PEER, NULL);
    return SSL_connect(tls) == 1;
}

/*
 * As read(2). With TLS, the stream ends only if the sender has shut it down. A
 * lost connection is an error, so a truncated copy cannot pass for a whole one.
 */
static ssize_t get(const struct connection *from, char *bytes, int size)
{
    int len;

    if (from->tls == NULL)
        return read(from->fd, bytes, (size_t)size);
    errno = ECONNRESET;
    len = SSL_read(from->tls, bytes, size);
    if (len > 0)
        return len;
    return SSL_get_error(from->tls, len) == SSL_ERROR_ZERO_RETURN ? 0 : -1;
}

static bool put(const struct connection *to, const char *bytes, size_t len)
{
    while (len > 0) {
        ssize_t done = to->tls != NULL ? SSL_write(to->tls, bytes, (int)len)
                                       : write(to->fd, bytes, len);

        if (done <= 0)
            return false;
        bytes += done;
        len -= (size_t)done;
    }
    return true;
}

struct throttle {
    double rate, read_s;
    double due_s; /* when the bytes so far are allowed */
};

static double read_rate(void)
{
    const char *path = getenv("HOTWARM_COPY_RATE_FILE");
    FILE *file = path != NULL ? fopen(path, "re") : NULL;
    char text[32];
    bool found = file != NULL && fgets(text, sizeof text, file) != NULL;

    if (file != NULL)
        fclose(file);
    return found ? strtod(text, NULL) : 0;
}

/* Time without data earns almost no credit, so that no burst follows a pause. */
static void throttle_wait(struct throttle *throttle, size_t bytes)
{
    const double now_s = (double)now_us() / 1e6;

    if (now_s >= throttle->read_s + 1) {
        throttle->rate = read_rate();
        throttle->read_s = now_s;
    }
    if (throttle->rate <= 0)
        return;
    if (throttle->due_s < now_s - PAUSE_MS / 1e3)
        throttle->due_s = now_s;
    throttle->due_s += (double)bytes / throttle->rate;
    if (throttle->due_s > now_s)
        poll(NULL, 0, (int)((throttle->due_s - now_s) * 1e3));
}

static bool pump(const struct connection *from, const struct connection *to)
{
    static char chunk[CHUNK_BYTES];
    struct throttle throttle = {.rate = 0};
    ssize_t len;

    while ((len = get(from, chunk, sizeof chunk)) > 0) {
        throttle_wait(&throttle, (size_t)len);
        if (!put(to, chunk, (size_t)len))
            return false;
    }
    return len == 0;
}

/* Connects the command's standard input or output to the other node. Returns the exit status. */
static int run(const struct connection *peer, int standard, char **command)
{
    const bool input = standard == STDIN_FILENO;
    struct connection own = {.tls = NULL};
    int ends[2], status = 0, code;
    pid_t child;

    if (!set_timeouts(peer->fd, RECEIVE_SILENCE_S) ||
        pipe2(ends, O_CLOEXEC) != 0 || (child = fork()) < 0)
        err(1, "cannot use the connection");
    if (child == 0) {
        signal(SIGPIPE, SIG_DFL);
        if (dup2(ends[!input], standard) >= 0)
            execvp(command[0], command);
        warn("%s", command[0]);
        _exit(1);
    }
    close(ends[!input]);
    own.fd = ends[input];
    code = !(input ? pump(peer, &own) : pump(&own, peer));
    if (code != 0)
        warn("the transfer failed");
    close(own.fd);
    if (waitpid(child, &status, 0) != child || status != 0 || code != 0)
        return 1;
    return !input && peer->tls != NULL && SSL_shutdown(peer->tls) < 0;
}

/* --- receiving --- */

/* Listens on IPv6 and IPv4. */
static int listen_anywhere(const char *port)
{
    struct sockaddr_in6 address = {
        .sin6_family = AF_INET6,
        .sin6_port = htons((uint16_t)strtoul(port, NULL, 10))};
    int off = 0, on = 1, fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

    /* Fall back to IPv4. Both address structures have the port at the same offset. */
    if (fd < 0) {
        address.sin6_family = AF_INET;
        fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    }
    if (fd < 0 ||
        (address.sin6_family == AF_INET6 &&
         setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off) != 0) ||
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        bind(fd, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(fd, SOMAXCONN) != 0 || fcntl(fd, F_SETFL, O_NONBLOCK) != 0)
        err(1, "cannot listen on copy_port");
    return fd;
}

/* A connection that has not shown the key yet. It does not block. */
struct caller {
    struct connection peer; /* fd -1: none */
    uint64_t since_us;
    size_t len;
    char line[GREETING_BYTES];
};

static void dismiss(struct caller *caller)
{
    SSL_free(caller->peer.tls);
    if (caller->peer.fd >= 0)
        close(caller->peer.fd);
    *caller = (struct caller){.peer.fd = -1};
}

/*
 * Accepts a connection in place of the oldest caller. A free place has the time
 * 0, and so is taken first.
 */
static void admit(struct caller *callers, int listener)
{
    int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
    struct caller *oldest = callers;

    if (fd < 0)
        return;
    for (size_t i = 0; i < CALLERS; i++) {
        if (callers[i].since_us < oldest->since_us)
            oldest = &callers[i];
    }
    dismiss(oldest);
    *oldest = (struct caller){.peer.fd = fd, .since_us = now_us()};
}

/*
 * Whether to keep a caller after a read has returned -1. The handshake never
 * has to wait for a write, because its answers fit into the socket's buffer.
 */
static bool may_say_more(const struct connection *peer)
{
    if (peer->tls == NULL)
        return errno == EAGAIN;
    return SSL_get_error(peer->tls, -1) == SSL_ERROR_WANT_READ &&
           BIO_number_read(SSL_get_rbio(peer->tls)) < CALLER_BYTES;
}

/* Reads what has arrived, byte by byte, because the data after the line belong to the command.
 * Returns the note if this is the sender. */
static const char *hear(struct caller *caller)
{
    struct connection *peer = &caller->peer;
    char first, *note = caller->line;
    ssize_t got = 1;

    ERR_clear_error(); /* an earlier caller may have left one */
    if (peer->tls == NULL && caller->len == 0 &&
        recv(peer->fd, &first, 1, MSG_PEEK) == 1 &&
        first == SSL3_RT_HANDSHAKE && !start_tls(peer, true))
        got = 0;
    while (got == 1 && caller->len < GREETING_BYTES) {
        char *next = &caller->line[caller->len];

        got = get(peer, next, 1);
        if (got == 1 && *next == '\n') {
            *next = '\0';
            if (strcmp(key, strsep(&note, " ")) == 0 && note != NULL)
                return note;
            break;
        }
        caller->len += got == 1;
    }
    if (got >= 0 || !may_say_more(peer))
        dismiss(caller);
    return NULL;
}

/* Gives up when the port's file is removed, since the next copy needs the port. */
static struct caller *await_sender(struct caller *callers, int listener,
                                   const char *port_file, const char **note)
{
    const uint64_t until_ms = now_ms() + WAIT_MS;
    struct pollfd polls[CALLERS + 1] = {
        [CALLERS] = {.fd = listener, .events = POLLIN}};

    while (now_ms() < until_ms && access(port_file, F_OK) == 0) {
        for (size_t i = 0; i < CALLERS; i++)
            polls[i] =
                (struct pollfd){.fd = callers[i].peer.fd, .events = POLLIN};
        poll(polls, CALLERS + 1, PAUSE_MS);
        for (size_t i = 0; i < CALLERS; i++) {
            if (polls[i].revents != 0 && (*note = hear(&callers[i])) != NULL)
                return &callers[i];
            if (callers[i].peer.fd >= 0 &&
                now_ms() > callers[i].since_us / 1000 + GREETING_MS)
                dismiss(&callers[i]);
        }
        if (polls[CALLERS].revents != 0)
            admit(callers, listener);
    }
    return NULL;
}

static int receive(char **argv)
{
    static struct caller callers[CALLERS];
    int listener = listen_anywhere(argv[0]);
    const struct caller *sender;
    const char *note = NULL;

    write_file(argv[1], argv[0]);
    for (size_t i = 0; i < CALLERS; i++)
        callers[i].peer.fd = -1;
    sender = await_sender(callers, listener, argv[1], &note);
    errno = ETIMEDOUT;
    if (sender == NULL)
        err(1, "no donor connected to copy_port");
    close(listener);
    for (size_t i = 0; i < CALLERS; i++) {
        if (&callers[i] != sender)
            dismiss(&callers[i]);
    }
    if (fcntl(sender->peer.fd, F_SETFL, 0) != 0)
        err(1, "cannot use the connection");
    write_file(argv[2], note);
    return run(&sender->peer, STDIN_FILENO, argv + 3);
}

/* --- sending --- */

static int connect_to(const char *address, const char *port)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *list;
    int fd = -1;

    if (getaddrinfo(address, port, &hints, &list) != 0) {
        errno = EADDRNOTAVAIL;
        return -1;
    }
    for (struct addrinfo *each = list; each != NULL && fd < 0;
         each = each->ai_next) {
        fd = socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (fd >= 0 && connect(fd, each->ai_addr, each->ai_addrlen) != 0) {
            close(fd);
            fd = -1;
        }
    }
    freeaddrinfo(list);
    return fd;
}

static int send_to(char **argv)
{
    struct connection peer = {.fd = connect_to(argv[0], argv[1])};
    char line[GREETING_BYTES];

    if (peer.fd < 0 || !set_timeouts(peer.fd, SEND_SILENCE_S))
        err(1, "%s", argv[0]);
    snprintf(line, sizeof line, "%s %s\n", key, argv[2]);
    if ((key[0] == TLS_MARK && !start_tls(&peer, false)) ||
        !put(&peer, line, strlen(line)))
        err(1, "cannot send");
    return run(&peer, STDOUT_FILENO, argv + 3);
}

/* --- spooling --- */

struct spool {
    const char *directory;
    int fd; /* -1: not needed so far */
    off_t stored, loaded;
    bool ended; /* the input */
    size_t len, sent;
    char chunk[CHUNK_BYTES]; /* precedes what is not loaded yet */
};

/*
 * The reason goes to this node's log. The stream may be in the middle of a
 * file, so it cannot carry a message to the other node.
 */
static _Noreturn void give_up(const struct spool *spool, const char *why)
{
    openlog("hotwarm-copy", LOG_PERROR, LOG_DAEMON);
    syslog(LOG_WARNING, "cannot spool the end of the copy in %s: %s",
           spool->directory, why);
    exit(1);
}

static size_t take_input(struct spool *spool, char chunk[CHUNK_BYTES])
{
    const ssize_t len = read(STDIN_FILENO, chunk, CHUNK_BYTES);

    if (len < 0)
        err(1, "cannot read");
    spool->ended = len == 0;
    return (size_t)len;
}

static void store(struct spool *spool)
{
    static char chunk[CHUNK_BYTES];
    const size_t len = take_input(spool, chunk);
    char path[4096];

    if (spool->fd < 0) {
        snprintf(path, sizeof path, "%s/.hotwarm-spool-XXXXXX",
                 spool->directory);
        spool->fd = mkstemp(path);
        if (spool->fd < 0 || unlink(path) != 0)
            give_up(spool, strerror(errno));
    }
    if (!put(&(struct connection){.fd = spool->fd}, chunk, len))
        give_up(spool, strerror(errno));
    spool->stored += (off_t)len;
}

static void load(struct spool *spool)
{
    const ssize_t len =
        pread(spool->fd, spool->chunk, CHUNK_BYTES, spool->loaded);

    if (len <= 0)
        give_up(spool, strerror(errno));
    spool->len = (size_t)len;
    spool->loaded += len;
}

static void pass_on(struct spool *spool)
{
    const ssize_t len = write(STDOUT_FILENO, spool->chunk + spool->sent,
                              spool->len - spool->sent);

    if (len < 0 && errno != EAGAIN)
        err(1, "cannot write");
    spool->sent += len > 0 ? (size_t)len : 0;
    if (spool->sent < spool->len)
        return;
    spool->len = spool->sent = 0;
    if (spool->loaded < spool->stored)
        load(spool);
}

/*
 * The space is checked also while the spool file does not grow, because the
 * database on that disk still does.
 */
static void check_space(const struct spool *spool)
{
    struct statvfs disk;

    if (spool->fd >= 0 && fstatvfs(spool->fd, &disk) == 0 &&
        (uint64_t)disk.f_bavail * disk.f_frsize < (uint64_t)spool->stored)
        give_up(spool, "it needs more than half of the free space");
}

static int spool_input(const char *directory, const char *hurry_file)
{
    static struct spool spool;
    bool hurries = false;

    spool.directory = directory;
    spool.fd = -1;
    if (fcntl(STDOUT_FILENO, F_SETFL, O_NONBLOCK) != 0)
        err(1, "cannot write");
    while (!spool.ended || spool.len > 0) {
        const bool reads = !spool.ended && (hurries || spool.len == 0);
        struct pollfd polls[] = {
            {.fd = spool.len > 0 ? STDOUT_FILENO : -1, .events = POLLOUT},
            {.fd = reads ? STDIN_FILENO : -1, .events = POLLIN}};

        poll(polls, 2, PAUSE_MS);
        if (polls[0].revents != 0)
            pass_on(&spool);
        if (polls[1].revents != 0 && spool.len > 0)
            store(&spool);
        else if (polls[1].revents != 0)
            spool.len = take_input(&spool, spool.chunk);
        check_space(&spool);
        hurries = hurries || access(hurry_file, F_OK) == 0;
    }
    return 0;
}

int main(int argc, char **argv)
{
    static const char help[] =
        "usage: hotwarm-copy receive PORT PORT-FILE NOTE-FILE COMMAND... "
        "<KEY-FILE\n"
        "       hotwarm-copy send ADDRESS PORT NOTE COMMAND... <KEY-FILE\n"
        "       hotwarm-copy spool DIRECTORY HURRY-FILE\n";

    if (usage_told(argc, argv, "hotwarm-copy", version_text, help))
        return 0;
    signal(SIGPIPE, SIG_IGN);
    if (argc == 4 && strcmp(argv[1], "spool") == 0)
        return spool_input(argv[2], argv[3]);
    if (argc >= 6 && scanf("%127s", key) == 1) {
        if (strcmp(argv[1], "receive") == 0)
            return receive(argv + 2);
        if (strcmp(argv[1], "send") == 0)
            return send_to(argv + 2);
    }
    fputs(help, stderr);
    return 2;
}
