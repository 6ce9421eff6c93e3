#include "tools/http/http.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "lib/now.h"
#include "tools/metrics/sandbox.h"

/*
 * The library's own limit is higher, to leave room for connections that were
 * dismissed, but are not closed yet.
 */
enum { LIBRARY_CONNECTIONS = 2 * HTTP_CONNECTIONS };

struct visitor {
    struct MHD_Connection *connection; /* NULL: the place is free */
    uint64_t number;                   /* in the order of arrival; 0: free */
    uint64_t due_ms;                   /* 0: it has made its request */
};

struct http {
    const struct http_site *site;
    struct visitor visitors[HTTP_CONNECTIONS];
    uint64_t arrivals;
};

/* --- connections: the library has only a timeout between two bytes --- */

static struct visitor *find_visitor(struct http *http,
                                    const struct MHD_Connection *connection)
{
    for (size_t i = 0; i < HTTP_CONNECTIONS; i++) {
        if (http->visitors[i].connection == connection)
            return &http->visitors[i];
    }
    return NULL;
}

/* The library then finds the connection ended, and closes it. */
static void dismiss(struct visitor *visitor)
{
    if (visitor->connection != NULL)
        shutdown(MHD_get_connection_info(visitor->connection,
                                         MHD_CONNECTION_INFO_CONNECTION_FD)
                     ->connect_fd,
                 SHUT_RDWR);
    *visitor = (struct visitor){.connection = NULL};
}

static void on_connection(void *context, struct MHD_Connection *connection,
                          void **own, enum MHD_ConnectionNotificationCode event)
{
    struct http *http = context;
    struct visitor *visitor = find_visitor(http, connection);

    (void)own;
    if (event == MHD_CONNECTION_NOTIFY_STARTED) {
        visitor = http->visitors;
        for (size_t i = 0; i < HTTP_CONNECTIONS; i++) {
            if (http->visitors[i].number < visitor->number)
                visitor = &http->visitors[i];
        }
        dismiss(visitor);
        *visitor = (struct visitor){connection, ++http->arrivals,
                                    now_ms() + HTTP_REQUEST_S * UINT64_C(1000)};
    } else if (visitor != NULL) {
        *visitor = (struct visitor){.connection = NULL};
    }
}

/* `read_ms`: the library has read what had arrived by then. */
static void dismiss_late(struct http *http, uint64_t read_ms)
{
    for (size_t i = 0; i < HTTP_CONNECTIONS; i++) {
        if (http->visitors[i].due_ms != 0 && http->visitors[i].due_ms < read_ms)
            dismiss(&http->visitors[i]);
    }
}

/* --- requests --- */

/* An answer to the headers alone also closes the connection: no body is read. */
static enum MHD_Result answer(void *context, struct MHD_Connection *connection,
                              const char *path, const char *method,
                              const char *version, const char *body,
                              size_t *body_len, void **request)
{
    struct http *http = context;
    struct visitor *visitor = find_visitor(http, connection);

    (void)version, (void)body, (void)body_len, (void)request;
    if (visitor != NULL)
        visitor->due_ms = 0;
    return http->site->answer(http->site->context, connection, method, path);
}

static void run_loop(struct MHD_Daemon *server, struct http *http)
{
    struct pollfd waits[] = {
        {.fd = http->site->link, .events = POLLIN},
        {.fd = MHD_get_daemon_info(server, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd,
         .events = POLLIN}};

    for (uint64_t now = now_ms();
         waits[0].revents == 0 && MHD_run(server) == MHD_YES; now = now_ms()) {
        dismiss_late(http, now);
        /*
         * At its limit the library stops listening, and begins again only in
         * the run after the one that closed connections. So the wait is
         * bounded, and such a run always comes.
         */
        MHD_UNSIGNED_LONG_LONG wait_ms = 0;
        if (MHD_get_timeout(server, &wait_ms) == MHD_NO || wait_ms > 1000)
            wait_ms = 1000;
        poll(waits, 2, (int)wait_ms);
    }
}

int http_serve(const struct http_site *site)
{
    struct http http = {.site = site};
    struct MHD_Daemon *server = MHD_start_daemon(
        MHD_USE_EPOLL, 0, NULL, NULL, answer, &http, MHD_OPTION_LISTEN_SOCKET,
        site->listener, MHD_OPTION_CONNECTION_LIMIT,
        (unsigned)LIBRARY_CONNECTIONS, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        (size_t)HTTP_REQUEST_BYTES, MHD_OPTION_NOTIFY_CONNECTION, on_connection,
        &http, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)HTTP_IDLE_S,
        MHD_OPTION_STRICT_FOR_CLIENT, site->lenient ? -1 : 0, MHD_OPTION_END);
    int rc = sandbox_enter();

    if (server == NULL)
        return ELIBBAD;
    if (rc == 0)
        run_loop(server, &http);
    return rc;
}
