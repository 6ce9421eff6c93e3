#include "daemon/shell/client.h"

#include <errno.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/keyspace/resp3.h"
#include "daemon/shell/clock.h"
#include "daemon/shell/resp.h"
#include "lib/mem.h"

enum {
    CLIENT_READ = 64 * 1024,
    CLIENT_TURN_MS = 20 /* then its next command waits for another turn */
};

void client_count(struct client *client)
{
    size_t holds = resp_bytes(client->resp) + client->output.memory +
                   client->line.replied + client->peer.holds;

    client->all->held += holds - client->held;
    client->held = holds;
}

/* It waits for one command, which may take long, and has not left yet. */
static bool client_waits_long(const struct client *client)
{
    const struct slot *first = client->line.first;

    return first != NULL && client->kind < 0 && !first->ready && !first->missed;
}

/* It sends no more while it waits. Perhaps it still reads: so it stays until it
 * has its reply, or none can reach it. */
static void client_missed(struct client *client)
{
    const struct server_events *events = &client->all->events;

    client->line.first->missed = true;
    events->gone(events->context, client->line.first->number);
}

/* ---- how much it may have under way ---- */

/* Replies that it has not got yet, as far as there are any. */
static size_t client_unread(const struct client *client)
{
    return client->output.unread + client->line.replied;
}

/* As many may wait for it as all together leave free: one alone may have half of
 * SERVER_HELD, and each of many less, without a share that is kept for nobody. */
static size_t client_unread_max(const struct clients *all)
{
    size_t taken = all->held + all->slots.expected;
    size_t left = taken < SERVER_HELD ? SERVER_HELD - taken : 0;

    return left > SERVER_OUTPUT_LOW ? left : SERVER_OUTPUT_LOW;
}

static bool client_is_halted(const struct client *client)
{
    return client_unread(client) + client->line.expected >=
           client_unread_max(client->all);
}

/* It has so much under way that no more is taken from it. */
static bool client_stuffed(const struct client *client)
{
    const struct clients *all = client->all;

    return client->line.waiting >=
               (client->peer.access == SERVER_STRANGER ? 1 : SERVER_PIPELINE) ||
           client->line.under_way >= SERVER_UNDER_WAY ||
           (resp_holds(client->resp) && client->line.waiting > 0) ||
           client_is_halted(client) ||
           (all->crowded && client->peer.access != SERVER_CONTROL);
}

/* ---- its socket ---- */

void client_answered(struct client *client)
{
    struct clients *all = client->all;

    if (client->answered)
        return;
    client->answered = true;
    client->next_answered = all->answered;
    all->answered = client;
}

/* One that has read all there is waits for replies that are still to come. */
static void client_note_halt(struct client *client)
{
    if (!client_is_halted(client) || client->output.unread == 0 ||
        client->ended || client->closing) {
        client->halted_ns = 0;
    } else if (client->halted_ns == 0) {
        client->halted_ns = clock_monotonic_ns();
        client->all->halted = true;
    }
}

bool client_says_more(const struct client *client)
{
    char byte;

    return recv(client->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT) > 0;
}

/* TLS has to send something before it can read on. */
static uint32_t client_reads_on(const struct client *client)
{
    return client->tls != NULL && tls_waits_to_send(client->tls) ? EPOLLOUT
                                                                 : EPOLLIN;
}

/* What the loop should wait for, as things stand. */
static void client_watch(struct client *client)
{
    struct epoll_event event = {.data.ptr = client};

    client_note_halt(client);
    if (!client_stuffed(client) && !client->ended && !client->closing &&
        !client->more)
        event.events |= client_reads_on(client);
    if (client->output.unread > 0)
        event.events |= EPOLLOUT;
    if (client_waits_long(client))
        event.events |= EPOLLRDHUP;
    if (event.events != client->watched)
        epoll_ctl(client->all->poll, EPOLL_CTL_MOD, client->fd, &event);
    client->watched = event.events;
}

/* Sends what can be sent. False when it is to be closed. */
static bool client_write(struct client *client)
{
    size_t unread = client->output.unread;
    int rc = output_send(&client->output, client->fd);

    client->all->sent += unread - client->output.unread;
    if (client->output.unread < unread)
        client->halted_ns = 0;
    if (rc != 0)
        return rc == EAGAIN;
    return !(client->closing && client->line.first == NULL);
}

/* False when the connection is lost. */
static bool client_read(struct client *client)
{
    char bytes[CLIENT_READ];
    ssize_t count = client->tls != NULL
                        ? tls_receive(client->tls, bytes, sizeof(bytes))
                        : recv(client->fd, bytes, sizeof(bytes), 0);

    if (count < 0 && errno == EPROTO && client->tls != NULL) {
        log_warn_seldom(&client->all->malformed,
                        "closing a client of the %s socket: TLS has failed: %s",
                        client->listener->name, tls_failure(client->tls));
        return false;
    }
    if (count < 0)
        return errno == EAGAIN || errno == EINTR;
    if (count == 0)
        client->ended = true;
    client->all->received += (size_t)count;
    resp_feed(client->resp, bytes, (size_t)count);
    return true;
}

/* ---- commands ---- */

static struct slot *client_add(struct client *client, size_t bytes)
{
    struct clients *all = client->all;
    struct slot *slot = slots_add(&all->slots, &client->line, bytes);

    if (all->slots.under_way >= SERVER_UNDER_WAY_ALL)
        all->crowded = true;
    return slot;
}

/* Behind the replies to what it sent before. */
static void client_error(struct client *client, const char *what,
                         const char *error)
{
    struct slot *slot = client_add(client, 0);

    buf_printf(&slot->reply, "-%s%s\r\n", what, error);
    slots_ready(&client->all->slots, slot);
}

/* So much of a text goes into a log: what comes from a client may be any byte. */
static int printable(const char *text)
{
    int len = 0;

    while (text[len] >= ' ' && text[len] <= '~')
        len++;
    return len;
}

static void client_end(struct client *client, const char *why)
{
    client->closing = true;
    log_warn_seldom(&client->all->malformed,
                    "closing a client of the %s socket: %.*s",
                    client->listener->name, printable(why), why);
}

static void client_malformed(struct client *client, const char *error)
{
    client_error(client, "ERR Protocol error: ", error);
    client_end(client, error);
}

/* One that is too large: its client goes on without it. */
static void client_refuse(struct client *client, const char *error)
{
    client_error(client, "", error);
    client->peer.refused = true;
    client->peer.refused_watch |=
        strcasecmp(resp_refused_name(client->resp), "WATCH") == 0;
}

/* True when it is done with; false when it has to wait. */
static bool client_command(struct client *client, const struct core_arg *argv,
                           size_t argc)
{
    const struct server_events *events = &client->all->events;

    int kind = events->kind(events->context, &client->peer, argv, argc);
    if (client->line.waiting > 0 && (kind != client->kind || kind < 0))
        return false;
    client->kind = kind;
    if (kind < 0 && client->peer.access == SERVER_CONTROL) {
        client_error(client, "ERR ",
                     "commands that wait work only on the data socket");
        return true;
    }
    struct slot *slot = client_add(client, resp_command_bytes(client->resp));
    uint64_t number = slot->number;
    slots_expect(
        &client->all->slots, slot,
        events->reply_size(events->context, &client->peer, argv, argc));
    client->all->commands = true;
    events->command(events->context, number, &client->peer, argv, argc);
    client->closing = client->peer.leaves;
    return true;
}

/* There is no whole command. */
static void client_waits(struct client *client)
{
    if (client->peer.access == SERVER_STRANGER &&
        resp_command_bytes(client->resp) > SERVER_STRANGER_COMMAND)
        client_malformed(client, "unauthenticated bulk length");
    else
        client->closing = client->ended;
}

/* Commands that are whole in what was read, until it is stuffed, or its turn over. */
static void client_parse(struct client *client)
{
    uint64_t end_ns = clock_monotonic_ns() + CLIENT_TURN_MS * 1000000ull;
    const struct core_arg *argv;
    const char *error;
    size_t argc;

    while (!client->closing && !client_stuffed(client)) {
        if (clock_monotonic_ns() > end_ns) {
            client->more = client->all->more = true;
            return;
        }
        switch (resp_next(client->resp, &argv, &argc, &error)) {
        case RESP_COMMAND:
            if (client_command(client, argv, argc))
                resp_done(client->resp);
            break;
        case RESP_REFUSED:
            client_refuse(client, error);
            resp_done(client->resp);
            break;
        case RESP_NOTHING:
            client_waits(client);
            return;
        case RESP_HTTP:
            client_end(client, "it speaks HTTP");
            return;
        case RESP_BAD:
            client_malformed(client, error);
            return;
        }
    }
}

/* ---- a turn ---- */

bool client_turn(struct client *client, uint32_t revents)
{
    bool gone = (revents & (EPOLLHUP | EPOLLERR)) != 0;
    bool stuffed = client_stuffed(client);

    if (client->dropped)
        return false;
    if ((revents & EPOLLRDHUP) != 0 && client_waits_long(client) && !gone)
        client_missed(client);
    if (stuffed || client->ended || client->closing) {
        if (gone)
            return false; /* nobody is there to read a reply */
    } else if ((gone || (revents & client_reads_on(client)) != 0) &&
               !client_read(client)) {
        return false;
    }
    do {
        /* Commands may lie in the reader, left there when it was stuffed. */
        if (!client->more)
            client_parse(client);
        stuffed = client_stuffed(client);
        slots_collect(&client->all->slots, &client->line, &client->output);
        if (!client_write(client))
            return false;
    } while (stuffed && !client_stuffed(client) && !client->closing &&
             !client->more);
    client_watch(client);
    client_count(client);
    return true;
}

/* ---- what it has not asked for ---- */

/* What it has not read can be sent, or left with it. */
static bool client_keeps_up(struct client *client, size_t most)
{
    return client_unread(client) < most ||
           (client_write(client) && client_unread(client) < most);
}

/* One message may go to very many: what is long, or comes while all hold too much, is
 * not kept for all of them. */
static bool client_takes(struct client *client, const void *bytes, size_t len)
{
    const struct clients *all = client->all;
    size_t most = client_unread_max(all);
    struct buf message = {0};

    if (!client_keeps_up(client, most < SERVER_UNHEARD ? most : SERVER_UNHEARD))
        return false;
    resp3_write(&message, bytes, len, client->peer.resp3);
    output_add(&client->output, &message);
    client_count(client);
    if (client_unread(client) >= SERVER_OUTPUT_LOW && !client_write(client))
        return false;
    client_count(client);
    return all->held <= SERVER_HELD || client_keeps_up(client, 1);
}

void client_push(struct client *client, const void *bytes, size_t len)
{
    if (client->dropped)
        return;
    slots_collect(&client->all->slots, &client->line, &client->output);
    if (!client_takes(client, bytes, len)) {
        log_warn_seldom(&client->all->unheard,
                        "closing a client of the %s socket because it has not "
                        "read %zu KiB of messages",
                        client->listener->name, client_unread(client) >> 10);
        output_free(&client->output);
        client->dropped = true;
    }
    client_count(client);
    client_answered(client);
}

/* ---- its life ---- */

int client_open(struct clients *all, struct listener *listener, int fd,
                enum server_access access)
{
    struct client *client = mem_calloc(1, sizeof(*client));
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = client};

    if (epoll_ctl(all->poll, EPOLL_CTL_ADD, fd, &event) < 0) {
        int rc = errno;
        free(client);
        return rc;
    }
    client->peer.access = access;
    client->peer.id = ++all->last_id;
    client->all = all;
    client->listener = listener;
    client->opened_ns = clock_monotonic_ns();
    client->fd = fd;
    if (access == SERVER_STRANGER && all->tls != NULL)
        client->tls = client->output.tls = tls_open(all->tls, fd);
    client->watched = EPOLLIN;
    client->resp = resp_open();
    client->line.client = client;
    client->next = all->first;
    client->link = &all->first;
    if (client->next != NULL)
        client->next->link = &client->next;
    all->first = client;
    all->strangers += access == SERVER_STRANGER;
    return 0;
}

static void client_unlink(struct client *client)
{
    struct clients *all = client->all;

    *client->link = client->next;
    if (client->next != NULL)
        client->next->link = client->link;
    if (client->answered) {
        struct client **at = &all->answered;
        while (*at != client)
            at = &(*at)->next_answered;
        *at = client->next_answered;
    }
    all->held -= client->held;
    all->strangers -= client->peer.access == SERVER_STRANGER;
}

void client_close(struct client *client)
{
    struct clients *all = client->all;
    const struct server_events *events = &all->events;
    uint64_t waits = client_waits_long(client) ? client->line.first->number : 0;

    client_unlink(client);
    epoll_ctl(all->poll, EPOLL_CTL_DEL, client->fd, NULL);
    tls_free(client->tls);
    shutdown(client->fd, SHUT_RDWR); /* a snapshot's child may hold it too */
    close(client->fd);
    slots_leave(&all->slots, &client->line);
    if (waits != 0)
        events->gone(events->context, waits);
    if (client->peer.own != NULL || client->peer.persona != NULL)
        events->closed(events->context, &client->peer);
    resp_close(client->resp);
    output_free(&client->output);
    listener_gone(client->listener);
    free(client);
}
