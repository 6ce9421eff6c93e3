#include "daemon/frontend/frontend.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/core/blocked.h"
#include "daemon/frontend/clients_info.h"
#include "daemon/frontend/control.h"
#include "daemon/frontend/session.h"
#include "daemon/shell/clock.h"
#include "lib/buf.h"

/* A blocking pop has at most so many bytes, and what the server adds to them. */
static_assert(SERVER_CLIENTS * (BLOCKED_BYTES_MAX + 512u) <
                  SERVER_UNDER_WAY_ALL / 2,
              "clients that all wait would keep the server crowded");

/* ---- commands ---- */

/* What is there of many clients' commands becomes one message: on_settle. */
static void on_ask(void *context, uint64_t request, uint64_t line,
                   enum core_request kind, const struct core_arg *argv,
                   size_t argc)
{
    struct frontend *frontend = context;
    struct core_event event = {.kind = CORE_CLIENT};
    bool local = frontend->options->reads_local;

    event.u.client.request = request;
    event.u.client.kind = !local                 ? kind
                          : kind == CORE_COMMAND ? CORE_COMMAND_LOCAL
                          : kind == CORE_BARRIER ? CORE_BARRIER_LOCAL
                                                 : kind;
    event.u.client.argv = argv;
    event.u.client.argc = argc;
    event.u.client.line = line;
    event.u.client.hold = true;
    frontend->event(frontend->context, &event);
}

struct session_facts frontend_facts(const struct frontend *frontend,
                                    struct server_peer *peer)
{
    struct session_facts facts = {
        .core = frontend->core,
        .group = frontend->options->group,
        .node = frontend->node,
        .mode = frontend->options->mode,
        .clients = server_clients(frontend->server),
        .max_clients = server_clients_max(frontend->server),
        .max_memory = frontend->options->max_memory,
        .wall_us = clock_wall_ms() * 1000,
        .resp3 = &peer->resp3,
        .peer = peer,
        .server = frontend->server,
        .options = frontend->options,
        .pubsub = &frontend->connections.pubsub,
        .stats = &frontend->stats,
        .list_silent = frontend->list_silent,
        .lease_context = frontend->lease_context,
    };

    return facts;
}

/* HOTWARM …: the control socket's own commands. */
static void on_control(struct frontend *frontend,
                       const struct session_facts *facts, uint64_t number,
                       const struct core_arg *argv, size_t argc)
{
    struct core_event event;
    struct buf reply = {0};

    if (session_word(argv, argc, 1, "STATUS")) {
        session_status(facts, &reply);
    } else if (session_word(argv, argc, 1, "SNAPSHOT")) {
        if (backup_ask(&frontend->backup, number, argc, &event, &reply))
            frontend->event(frontend->context, &event);
    } else if (session_word(argv, argc, 1, "LEASE")) {
        frontend->lease(frontend->lease_context, number, argv, argc, &reply);
    } else if (!frontend->control(frontend->control_context, number, argv, argc,
                                  &reply) &&
               control_parse(argv, argc, &event, &reply)) {
        if (event.kind == CORE_CLIENT)
            event.u.client.request = number;
        frontend->event(frontend->context, &event);
    }
    if (reply.len > 0)
        server_reply(frontend->server, number, reply.data, reply.len);
    buf_free(&reply);
}

/* ---- the server's events ---- */

static void take(struct frontend *frontend, uint64_t number,
                 struct server_peer *peer, const struct core_arg *argv,
                 size_t argc)
{
    struct session_facts facts = frontend_facts(frontend, peer);

    if (auth_takes(&frontend->auth, number, peer, argv, argc))
        return;
    if (peer->access == SERVER_CONTROL &&
        session_word(argv, argc, 0, "HOTWARM"))
        on_control(frontend, &facts, number, argv, argc);
    else
        connection_command(&frontend->connections, &facts, number, peer, argv,
                           argc);
}

static void on_command(void *context, uint64_t number, struct server_peer *peer,
                       const struct core_arg *argv, size_t argc)
{
    struct frontend *frontend = context;
    const struct catalog_row *row = catalog_find(&argv[0]);
    uint64_t now_ns = clock_monotonic_ns();
    size_t mark = stats_asked(&frontend->stats, row, now_ns);

    server_mark(frontend->server, number, mark);
    persona_asks(peer, row, now_ns);
    take(frontend, number, peer, argv, argc);
    stats_taken(&frontend->stats, mark, clock_monotonic_ns() - now_ns);
}

static void on_replied(void *context, size_t mark, uint64_t took_ns,
                       const void *reply, size_t len)
{
    struct frontend *frontend = context;

    stats_replied(&frontend->stats, mark, took_ns, reply, len);
}

static int on_kind(void *context, const struct server_peer *peer,
                   const struct core_arg *argv, size_t argc)
{
    (void)context;
    return connection_kind(peer, argv, argc);
}

static size_t on_reply_size(void *context, const struct server_peer *peer,
                            const struct core_arg *argv, size_t argc)
{
    const struct frontend *frontend = context;

    return connection_reply_size(&frontend->connections, peer, argv, argc);
}

static void on_settle(void *context)
{
    const struct frontend *frontend = context;
    struct core_event event = {.kind = CORE_SETTLE};

    frontend->event(frontend->context, &event);
}

static void on_gone(void *context, uint64_t number)
{
    const struct frontend *frontend = context;
    struct core_event event = {.kind = CORE_GONE, .u.request = number};

    frontend->event(frontend->context, &event);
}

static void on_closed(void *context, struct server_peer *peer)
{
    struct frontend *frontend = context;

    connection_closed(&frontend->connections, peer);
    persona_end(peer);
}

/* ---- its life ---- */

static int frontend_open_tcp(struct frontend *frontend, qb_loop_t *loop,
                             char *error, size_t error_size)
{
    const struct options *options = frontend->options;
    int rc = auth_open(&frontend->auth, loop, frontend->server,
                       options->secret_fd, error, error_size);

    if (rc == 0)
        rc = certificates_open(&frontend->certificates, loop, frontend->server,
                               options, error, error_size);
    if (rc != 0)
        return rc;
    close(options->secret_fd);
    server_listen(frontend->server, options->tcp_fd, SERVER_STRANGER);
    return 0;
}

int frontend_open(struct frontend *frontend, qb_loop_t *loop, char *error,
                  size_t error_size)
{
    const struct options *options = frontend->options;
    struct server_events events = {on_command, on_kind, on_reply_size,
                                   on_settle,  on_gone, on_closed,
                                   frontend};
    const struct server_watcher watcher = {on_replied, frontend};
    int rc = server_open(&frontend->server, loop, &events);

    if (rc != 0) {
        snprintf(error, error_size, "cannot start the server for clients: %s",
                 strerror(rc));
        return rc;
    }
    stats_begin(&frontend->stats, clock_monotonic_ns());
    server_watch(frontend->server, &watcher);
    frontend->connections.server = frontend->server;
    frontend->connections.core = frontend->core;
    frontend->connections.ask = on_ask;
    frontend->connections.context = frontend;
    backup_open(&frontend->backup, loop, frontend->server, frontend->core,
                options->group);
    server_listen(frontend->server, options->data_fd, SERVER_DATA);
    server_listen(frontend->server, options->control_fd, SERVER_CONTROL);
    return options->tcp_fd < 0
               ? 0
               : frontend_open_tcp(frontend, loop, error, error_size);
}

bool frontend_listens(const struct frontend *frontend)
{
    return frontend->options->reads_local ||
           frontend->connections.pubsub.entries.count > 0;
}

void frontend_close(struct frontend *frontend)
{
    auth_close(&frontend->auth);
    certificates_close(&frontend->certificates);
    server_close(frontend->server);
    connections_end(&frontend->connections);
    stats_end(&frontend->stats);
}
