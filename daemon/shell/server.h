/* server: the sockets, and RESP on them.
 *
 * WHAT
 *   Accepts clients on its listening sockets (data, control, TCP), reads
 *   commands with hiredis' reader, and hands each out under a number. Replies
 *   may be given in any order and at any time; they go to the client in the
 *   order of its commands.
 *
 *   A client's commands of one kind are under way together; one of another kind
 *   is handed out when they have their replies. So a read sees all that its
 *   client wrote before it, and nothing of what it wrote after.
 *
 *   A command that may wait for long is under way alone. Its client is gone once
 *   it sends no more; if it is only half closed, it gets the reply all the same.
 *   The control socket takes none: Pacemaker's agent needs its places.
 *
 *   A client that sends what is no command gets one error and is closed. One
 *   that sends no more (a half-closed connection) gets its replies first.
 *
 * LIMITS
 *   connections   SERVER_CLIENTS on the data socket, or as many as descriptors
 *                 allow; one more is refused, as by Redis. SERVER_CONTROLS on
 *                 the control socket, which have descriptors of their own: one
 *                 more takes the place of the oldest that waits for nothing.
 *                 Where there is TCP, its clients have half of the places.
 *   strangers     are clients by TCP until server_trust. SERVER_STRANGERS of them,
 *                 each with one command under way, of about
 *                 SERVER_STRANGER_COMMAND bytes, for SERVER_STRANGER_MS; one more
 *                 takes the place of the oldest. A TLS handshake counts to that
 *                 time and keeps them for longer, so then there may be
 *                 SERVER_TLS_STRANGERS.
 *   one client    is not read from while it has SERVER_PIPELINE commands, or
 *                 SERVER_UNDER_WAY bytes of them, without a reply. A command has
 *                 at most RESP_COMMAND_MAX bytes (resp.h).
 *                 Many clients write a whole pipeline before they read: so replies
 *                 wait for it, as in Redis, up to as many bytes as all clients
 *                 leave free of SERVER_HELD, and at least SERVER_OUTPUT_LOW: half
 *                 of it for one alone, a third for each of two. Beyond that it is
 *                 not read from until it reads. If it reads nothing for
 *                 SERVER_HALTED_MS and has sent more, it is closed: both would
 *                 wait for ever. Replies that are still to come count as well, by
 *                 their expected size.
 *                 One that leaves SERVER_UNHEARD bytes unread, or so many, and is
 *                 sent what it has not asked for, is closed at once.
 *   all clients   while SERVER_UNDER_WAY_ALL bytes of commands have no reply,
 *                 also those of clients that are gone, no more are taken from
 *                 data clients. While what they hold besides, commands that are
 *                 not whole, replies that they do not read, and what is kept for
 *                 them (server_peer), is more than
 *                 SERVER_HELD, the one that holds the most is closed. So a client
 *                 that does not read is closed when it costs the others their
 *                 room, and at SERVER_HELD by itself.
 *
 *   What is closed or refused is logged, at most every LOG_SELDOM_S seconds.
 *   The worst case, of memory:
 *
 *      10,064 connections with nothing to do, 2 KiB each           20 MiB
 *      SERVER_HELD, and a command of the one that is read last    276 MiB
 *      SERVER_UNDER_WAY_ALL, and the last command                 148 MiB
 *      the replies of one step of the core: MAIN_REPLIES and the
 *      largest one (COMMAND_REPLY_MAX), here and in the effects   129 MiB
 *                                                                 -------
 *                                                                 573 MiB
 *
 *   Twice that if every buffer has just grown, which it does by doubling. Not
 *   in it: what the kernel holds for the sockets (net.core.wmem_default for each
 *   direction of each), what OpenSSL holds for each connection, and the copy of a write in the log.
 *
 * OWNERSHIP
 *   Arguments live during the call of `command`, a peer until `closed`, or until
 *   its client is gone. Descriptors given to server_listen belong to the server.
 *
 * NOT HERE
 *   What commands mean: daemon/frontend/session.h, daemon/core.
 */
#ifndef HOTWARM_SHELL_SERVER_H
#define HOTWARM_SHELL_SERVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <qb/qbloop.h>

#include "daemon/core/core.h"

enum {
    SERVER_CLIENTS = 10000,
    SERVER_CONTROLS = 64,
    SERVER_DESCRIPTORS = 64, /* of the process, besides clients' */
    SERVER_PIPELINE = 1024,
    SERVER_UNDER_WAY = 4 * 1024 * 1024,
    SERVER_OUTPUT_LOW = 64 * 1024,
    SERVER_HALTED_MS = 10000,
    SERVER_UNHEARD = 32 * 1024 * 1024, /* Redis' own limit of subscribers */
    SERVER_UNDER_WAY_ALL = 128 * 1024 * 1024,
    SERVER_HELD = 256 * 1024 * 1024,
    SERVER_STRANGERS = 64,
    SERVER_TLS_STRANGERS = 1024,
    SERVER_STRANGER_COMMAND = 128 * 1024,
    SERVER_STRANGER_MS = 10000
};

/* Who sent a command. */
enum server_access {
    SERVER_DATA, /* by the data socket: who may connect may use it */
    SERVER_CONTROL,
    SERVER_STRANGER, /* by TCP, and not trusted */
    SERVER_KNOWN     /* by TCP, and trusted */
};

/* A client, to those who answer it. */
struct server_peer {
    enum server_access access; /* the server's */
    void *own;                 /* what they keep of it; NULL: nothing */
    size_t holds;              /* … and the bytes that it takes */
    bool refused; /* a command did not reach them, and its client was told so;
                     they take it back */
    bool refused_watch; /* likewise, and it was a WATCH */
    bool resp3;         /* they set it: its replies are in RESP3 */
    bool leaves;        /* they set it: no more commands; closed when it has its
                     replies */
    uint64_t id;        /* the server's: from 1 up, none twice */
    struct persona *persona; /* daemon/frontend/clients_info.h's; NULL: none */
};

struct server;
struct tls_context;

struct server_events {
    /* Each command. `number` names it in server_reply, which may be called at
     * once. */
    void (*command)(void *context, uint64_t number, struct server_peer *peer,
                    const struct core_arg *argv, size_t argc);
    /* What kind of command that is: any number; below 0: it may wait. */
    int (*kind)(void *context, const struct server_peer *peer,
                const struct core_arg *argv, size_t argc);
    /* About how many bytes its reply will have; 0: few. */
    size_t (*reply_size)(void *context, const struct server_peer *peer,
                         const struct core_arg *argv, size_t argc);
    /* After the last command that is there for now. */
    void (*settle)(void *context);
    /* The client of a command that may wait is gone, before its reply; and: one is
     * gone that had something of its `own`. Of the functions below only
     * server_reply may be called. */
    void (*gone)(void *context, uint64_t number);
    void (*closed)(void *context, struct server_peer *peer);
    void *context;
};

/* Raises the limit of open files as far as it needs and may. 0 or errno. */
int server_open(struct server **server, qb_loop_t *loop,
                const struct server_events *events);

/* Serves a listening socket, whose clients are all of that access: one each of
 * SERVER_DATA, SERVER_CONTROL and SERVER_STRANGER. 0 or errno. */
int server_listen(struct server *server, int fd, enum server_access access);

/* Clients that come by TCP from now on speak TLS with this context (tls.h), which is
 * the server's. Those that are connected go on as they are. */
void server_use_tls(struct server *server, struct tls_context *context);

/* The stranger that sent this command, which has no reply yet, is known from
 * now on. */
void server_trust(struct server *server, uint64_t number);

/* Sends what a client has not asked for (core/resp3.h), behind all replies that it
 * can have. One that leaves as much unread as it may is closed: messages cannot
 * wait for it. */
void server_push(struct server_peer *peer, const void *bytes, size_t len);

/* Closes a client, with the next server_flush. */
void server_drop(struct server_peer *peer);

/* Answers a command, in the form of core/resp3.h; nothing happens if its client is gone. Replies wait for
 * server_flush: many replies, one write. */
void server_reply(struct server *server, uint64_t number, const void *bytes,
                  size_t len);

/* Who counts replies: is told of those to marked commands, and how long after the
 * mark they came. */
struct server_watcher {
    void (*replied)(void *context, size_t mark, uint64_t took_ns,
                    const void *reply, size_t len);
    void *context;
};
void server_watch(struct server *server, const struct server_watcher *watcher);

/* Marks a command that has no reply yet, with any number above 0; once there is a
 * watcher. */
void server_mark(struct server *server, uint64_t number, size_t mark);

/* Who sent a command that has no reply yet; NULL: it is gone. */
struct server_peer *server_peer(const struct server *server, uint64_t number);

/* Sends what was replied, and does what that makes possible. Within one of the
 * events above it does nothing: the server does it by itself afterwards. */
void server_flush(struct server *server);

/* How many there are, and how many there may be besides those of the control
 * socket. */
size_t server_clients(const struct server *server);
size_t server_clients_max(const struct server *server);

/* The one that came before `peer`, or the newest for NULL; NULL behind the last. */
struct server_peer *server_next(const struct server *server,
                                const struct server_peer *peer);

/* Since server_open. */
struct server_totals {
    uint64_t opened;         /* connections */
    uint64_t turned_away;    /* … and those for which there was no place */
    uint64_t received, sent; /* bytes */
};
struct server_totals server_totals(const struct server *server);

void server_close(struct server *server);

#endif
