/* session: commands that are answered without the log.
 *
 * WHAT
 *   What a Redis client asks of its connection (PING, HELLO …), and the control
 *   socket's HOTWARM STATUS. All that touches keys, or changes who is promoted,
 *   goes to the core.
 *
 * NOT HERE
 *   The key space: daemon/keyspace/command.h. What has many answers: info.h (INFO, CONFIG),
 *   clients_info.h (CLIENT), catalog.h (COMMAND).
 */
#ifndef HOTWARM_DAEMON_SESSION_H
#define HOTWARM_DAEMON_SESSION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/core/core.h"
#include "daemon/frontend/session_word.h"
#include "lib/buf.h"

/* To some, each word is one more part of the reply, or one more look at every
 * client: so many hold up the loop for no longer than a moment. */
enum { SESSION_ARGS_MAX = 1024 };

/* The version whose commands, replies and errors these are. */
#define SESSION_REDIS_VERSION "7.0.0"

struct options;
struct pubsub;
struct server;
struct server_peer;
struct stats;

struct session_facts {
    const struct core *core;
    const char *group;
    uint32_t node;
    enum core_mode mode;
    size_t clients, max_clients;
    uint64_t max_memory; /* bytes; 0: no limit */
    uint64_t wall_us;
    bool *resp3; /* the client's protocol, which HELLO sets */
    /* NULL: not known, and what rests on it is left out. */
    struct server_peer *peer; /* who asks */
    const struct server *server;
    const struct options *options;
    const struct pubsub *pubsub;
    const struct stats *stats;
    /* Appends the node ids of the voters that leave requests for a lease unanswered. */
    void (*list_silent)(void *context, struct buf *text);
    void *lease_context;
};

enum session_answered {
    SESSION_PASSES = 0, /* it is none of these */
    SESSION_ANSWERED,   /* `reply` has the answer … */
    SESSION_MALFORMED /* … or says that it has too many arguments, or too few */
};

enum session_answered session_answer(const struct session_facts *facts,
                                     const struct core_arg *argv, size_t argc,
                                     struct buf *reply);

/* What may be under way together (server.h); what is no command of the key space
 * is like what is answered at once. */
enum session_kind {
    SESSION_WAITS = -1, /* for long, perhaps */
    SESSION_OTHER,
    SESSION_READS,
    SESSION_WRITES,
    SESSION_IN_ORDER /* waits for a barrier: connection.h */
};
enum session_kind session_kind(const struct core_arg *argv, size_t argc);

/* Is it one of those that session_answer answers? */
bool session_knows(const struct core_arg *argv, size_t argc);

/* HOTWARM STATUS: a bulk string of lines "key:value". */
void session_status(const struct session_facts *facts, struct buf *reply);

/* Adds these lines alone. */
void session_status_lines(const struct session_facts *facts, struct buf *text);

#endif
