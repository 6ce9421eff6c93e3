#include "daemon/frontend/connection.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/frontend/clients_info.h"
#include "daemon/keyspace/command.h"
#include "daemon/keyspace/reply.h"
#include "lib/mem.h"

/* Marks the requests that are barriers: the server counts its own up from 1. */
#define BARRIER (1ull << 63)

/* A command of the connection itself that waits for a barrier. */
struct waiting {
    struct waiting *next;
    uint64_t number;
    struct buf words; /* command_encode */
};

/* One command and who sent it. */
struct said {
    struct connections *all;
    const struct session_facts *facts;
    uint64_t number;
    struct server_peer *peer;
    struct connection *own;
    const struct core_arg *argv;
    size_t argc;
    struct buf reply; /* is given when it is not empty */
};

/* All that a client has under way is one line. An address may be that of a client
 * that is gone: then its commands stand first. */
static void ask(const struct said *said, enum core_request kind,
                const struct core_arg *argv, size_t argc)
{
    said->all->ask(said->all->context, said->number,
                   (uint64_t)(uintptr_t)said->peer, kind, argv, argc);
}

static struct connection *connection_of(struct server_peer *peer)
{
    struct connection *own = peer->own;

    if (own != NULL)
        return own;
    own = mem_calloc(1, sizeof(*own));
    own->last = &own->first;
    own->subscriber.peer = peer;
    peer->own = own;
    return own;
}

/* Brings what it holds up to date. */
static void connection_count(struct server_peer *peer)
{
    const struct connection *own = peer->own;

    if (own != NULL)
        peer->holds = sizeof(*own) + own->waiting + own->subscriber.bytes +
                      own->multi.transaction.watches.cap +
                      own->multi.transaction.steps.cap;
}

/* ---- what waits for a barrier ---- */

static void wait_for_barrier(struct said *said)
{
    const char *refusal = core_refuses(said->all->core, said->argv, said->argc);
    struct connection *own = said->own;

    if (refusal != NULL) {
        buf_bytes(&said->reply, refusal, strlen(refusal));
        if (session_word(said->argv, said->argc, 0, "WATCH"))
            multi_watch(&own->multi, &said->argv[1], UINT64_MAX);
        return;
    }
    struct waiting *waiting = mem_calloc(1, sizeof(*waiting));

    waiting->number = said->number;
    command_encode(&waiting->words, said->argv, said->argc);
    *own->last = waiting;
    own->last = &waiting->next;
    own->waiting += waiting->words.cap;
    said->all->ask(said->all->context, said->number | BARRIER, 0, CORE_BARRIER,
                   said->argv, said->argc);
}

static struct waiting *take_waiting(struct connection *own, uint64_t number)
{
    struct waiting **at = &own->first;

    while (*at != NULL && (*at)->number != number)
        at = &(*at)->next;
    struct waiting *waiting = *at;
    if (waiting == NULL)
        return NULL;
    *at = waiting->next;
    if (own->last == &waiting->next)
        own->last = at;
    own->waiting -= waiting->words.cap;
    return waiting;
}

static void free_waiting(struct waiting *waiting)
{
    buf_free(&waiting->words);
    free(waiting);
}

/* An old view may lack a key that exists, and would miss its deletion. No key has UINT64_MAX. */
static void watch(struct said *said, bool is_current)
{
    bool room = true;

    for (size_t at = 1; at < said->argc; at++) {
        const struct core_arg *name = &said->argv[at];
        const uint64_t changed =
            is_current ? core_changed(said->all->core, name->data, name->len)
                       : UINT64_MAX;

        room = room && multi_watch(&said->own->multi, name, changed);
    }
    if (room)
        reply_status(&said->reply, "OK");
    else
        reply_error(&said->reply, "ERR WATCH has too many keys: their names "
                                  "together may take 16.5 MiB");
}

/* ---- its own commands ---- */

static void take_unsubscribe(struct said *said)
{
    pubsub_unsubscribe(&said->all->pubsub, &said->own->subscriber,
                       session_word(said->argv, said->argc, 0, "PUNSUBSCRIBE"),
                       said->argv, said->argc, &said->reply);
}

static void take_pubsub(struct said *said)
{
    pubsub_answer(&said->all->pubsub, said->argv, said->argc, &said->reply);
    if (said->reply.len <= COMMAND_REPLY_MAX)
        return;
    buf_free(&said->reply);
    reply_error(&said->reply, REPLY_TOO_LONG);
}

static void take_quit(struct said *said)
{
    said->peer->leaves = true;
    reply_status(&said->reply, "OK");
}

static void take_reset(struct said *said)
{
    multi_end(&said->own->multi);
    pubsub_end(&said->all->pubsub, &said->own->subscriber);
    said->peer->resp3 = false;
    persona_reset(said->peer);
    reply_status(&said->reply, "RESET");
}

enum {
    IN_MULTI = 1,     /* is not queued, but done at once */
    IN_SUBSCRIBED = 2 /* may be said by a RESP2 client that has subscribed */
};

static const struct own_command {
    const char *name;
    size_t least; /* words */
    int flags;
    void (*take)(struct said *said);
} own_commands[] = {
    {"PSUBSCRIBE", 2, IN_SUBSCRIBED, wait_for_barrier},
    {"PUBSUB", 1, 0, take_pubsub},
    {"PUNSUBSCRIBE", 1, IN_SUBSCRIBED, take_unsubscribe},
    {"QUIT", 1, IN_MULTI | IN_SUBSCRIBED, take_quit},
    {"RESET", 1, IN_MULTI | IN_SUBSCRIBED, take_reset},
    {"SUBSCRIBE", 2, IN_SUBSCRIBED, wait_for_barrier},
    {"UNSUBSCRIBE", 1, IN_SUBSCRIBED, take_unsubscribe},
};

static const struct own_command *find_own(const struct core_arg *argv,
                                          size_t argc)
{
    for (size_t i = 0; i < sizeof(own_commands) / sizeof(own_commands[0]);
         i++) {
        if (session_word(argv, argc, 0, own_commands[i].name))
            return &own_commands[i];
    }
    return NULL;
}

/* ---- within MULTI ---- */

/* What changes the connection while EXEC is carried out elsewhere. */
static bool is_barred(const struct said *said, const struct own_command *own)
{
    return (own != NULL && own->take != take_pubsub) ||
           session_word(said->argv, said->argc, 0, "HELLO") ||
           session_word(said->argv, said->argc, 0, "AUTH");
}

static bool is_publish(const struct said *said)
{
    return said->argc == 3 && session_word(said->argv, 3, 0, "PUBLISH");
}

static uint64_t heard(const struct said *said)
{
    return is_publish(said) ? pubsub_heard(&said->all->pubsub, &said->argv[1])
                            : 0;
}

static void queue_run(struct said *said)
{
    struct multi *multi = &said->own->multi;

    multi_run(multi, said->argv, said->argc, heard(said), &said->reply);
    /* Beyond the limit of any reply they are errors. */
    if (multi->reply_size < COMMAND_REPLY_MAX)
        multi->reply_size +=
            core_reply_size(said->all->core, said->argv, said->argc);
}

static void queue(struct said *said, const struct own_command *own)
{
    static const char barred[] =
        "-ERR Command not allowed inside a transaction\r\n";
    struct multi *multi = &said->own->multi;
    enum session_answered answered = SESSION_ANSWERED;
    const char *refusal = NULL;
    struct buf answer = {0};

    if (is_barred(said, own))
        refusal = barred;
    else if (own != NULL)
        pubsub_answer(&said->all->pubsub, said->argv, said->argc, &answer);
    else
        answered = session_answer(said->facts, said->argv, said->argc, &answer);
    if (answered == SESSION_PASSES)
        refusal = core_refuses(said->all->core, said->argv, said->argc);
    if (refusal != NULL)
        multi_refuse(multi, refusal, strlen(refusal), &said->reply);
    else if (answered == SESSION_PASSES)
        queue_run(said);
    else if (answered == SESSION_ANSWERED)
        multi_say(multi, &answer, &said->reply);
    else
        multi_refuse(multi, answer.data, answer.len, &said->reply);
    buf_free(&answer);
}

/* ---- to the core ---- */

static void ask_script(const struct said *said, const struct buf *script)
{
    const struct core_arg argv[] = {{(const uint8_t *)"EXEC", 4},
                                    {script->data, script->len}};

    ask(said, CORE_COMMAND, argv, 2);
}

static void execute(struct said *said)
{
    struct buf script = {0};

    multi_exec(&said->own->multi, &script);
    ask_script(said, &script);
    buf_free(&script);
}

static void publish(const struct said *said)
{
    struct transaction alone = {.bare = true};
    struct buf script = {0};

    transaction_run(&alone, command_find(said->argv, said->argc, NULL),
                    said->argv, said->argc, heard(said));
    transaction_encode(&script, &alone);
    ask_script(said, &script);
    transaction_free(&alone);
    buf_free(&script);
}

/* None of the connection's own. */
static void carry_out(struct said *said)
{
    if (session_word(said->argv, said->argc, 0, "WAIT")) {
        ask(said, CORE_WAIT, said->argv, said->argc);
        return;
    }
    if (session_answer(said->facts, said->argv, said->argc, &said->reply) !=
        SESSION_PASSES)
        return;
    if (is_publish(said))
        publish(said);
    else
        ask(said, CORE_COMMAND, said->argv, said->argc);
}

/* ---- a RESP2 client that has subscribed ---- */

/* Its messages look like replies. */
static bool is_listening(const struct server_peer *peer)
{
    const struct connection *own = peer->own;

    return own != NULL && own->subscriber.count > 0 && !peer->resp3;
}

static void reply_pong(struct said *said)
{
    if (said->argc > 2) {
        reply_wrong_arity(&said->reply, said->argv[0].data, said->argv[0].len);
        return;
    }
    reply_array(&said->reply, 2);
    reply_bulk(&said->reply, "pong", 4);
    if (said->argc == 1)
        reply_bulk(&said->reply, "", 0);
    else
        reply_bulk(&said->reply, said->argv[1].data, said->argv[1].len);
}

static void reply_cannot(struct said *said)
{
    size_t from = said->reply.len;

    buf_printf(&said->reply, "-ERR Can't execute '");
    for (size_t i = 0; i < said->argv[0].len; i++)
        buf_u8(&said->reply, (uint8_t)tolower(said->argv[0].data[i]));
    buf_printf(
        &said->reply,
        "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET "
        "are allowed in this context");
    reply_one_line(&said->reply, from);
}

static void take_listening(struct said *said, const struct own_command *own)
{
    if (own != NULL && (own->flags & IN_SUBSCRIBED) != 0)
        own->take(said);
    else if (session_word(said->argv, said->argc, 0, "PING"))
        reply_pong(said);
    else if (own != NULL || multi_takes(said->argv, said->argc) ||
             session_knows(said->argv, said->argc) ||
             command_find(said->argv, said->argc, &said->reply) != NULL)
        reply_cannot(said);
}

/* ---- all together ---- */

static void take_multi(struct said *said, const struct own_command *own)
{
    switch (
        multi_take(&said->own->multi, said->argv, said->argc, &said->reply)) {
    case MULTI_NOT:
        carry_out(said);
        break;
    case MULTI_QUEUES:
        queue(said, own);
        break;
    case MULTI_ANSWERED:
        break;
    case MULTI_WATCHES:
        wait_for_barrier(said);
        break;
    case MULTI_EXECUTES:
        execute(said);
        break;
    }
}

static void take(struct said *said)
{
    const struct own_command *own = find_own(said->argv, said->argc);

    if (said->peer->own == NULL && own == NULL &&
        !multi_takes(said->argv, said->argc)) {
        carry_out(said);
        return;
    }
    said->own = connection_of(said->peer);
    struct multi *multi = &said->own->multi;
    multi->broken |=
        multi->open ? said->peer->refused : said->peer->refused_watch;
    said->peer->refused = said->peer->refused_watch = false;
    if (own != NULL && said->argc < own->least) {
        reply_wrong_arity(&said->reply, said->argv[0].data, said->argv[0].len);
        multi->broken |= multi->open;
    } else if (is_listening(said->peer)) {
        take_listening(said, own);
    } else if (own != NULL && (!multi->open || (own->flags & IN_MULTI) != 0)) {
        own->take(said);
    } else {
        take_multi(said, own);
    }
}

void connection_command(struct connections *all,
                        const struct session_facts *facts, uint64_t number,
                        struct server_peer *peer, const struct core_arg *argv,
                        size_t argc)
{
    struct said said = {.all = all,
                        .facts = facts,
                        .number = number,
                        .peer = peer,
                        .argv = argv,
                        .argc = argc};

    take(&said);
    connection_count(peer);
    if (said.reply.len > 0)
        server_reply(all->server, number, said.reply.data, said.reply.len);
    buf_free(&said.reply);
}

/* What its reply says does not depend on the replies before it, nor do those behind
 * it on what it does. */
static bool flows(const struct core_arg *argv, size_t argc)
{
    return multi_takes(argv, argc) || session_word(argv, argc, 0, "PING") ||
           session_word(argv, argc, 0, "ECHO");
}

int connection_kind(const struct server_peer *peer, const struct core_arg *argv,
                    size_t argc)
{
    const struct connection *own = peer->own;
    enum session_kind kind = session_kind(argv, argc);

    if (own != NULL && own->multi.open)
        return find_own(argv, argc) == NULL ? SESSION_WRITES : SESSION_OTHER;
    if (session_word(argv, argc, 0, "WATCH") ||
        session_word(argv, argc, 0, "SUBSCRIBE") ||
        session_word(argv, argc, 0, "PSUBSCRIBE"))
        return SESSION_IN_ORDER;
    return kind == SESSION_READS || flows(argv, argc) ? SESSION_WRITES
                                                      : (int)kind;
}

size_t connection_reply_size(const struct connections *all,
                             const struct server_peer *peer,
                             const struct core_arg *argv, size_t argc)
{
    const struct connection *own = peer->own;

    if (own == NULL || !own->multi.open)
        return core_reply_size(all->core, argv, argc);
    return session_word(argv, argc, 0, "EXEC") ? own->multi.reply_size : 0;
}

/* ---- what comes back ---- */

static void barrier_ended(struct said *said, enum outcome outcome,
                          const void *error, size_t len)
{
    struct subscriber *subscriber = &said->own->subscriber;

    if (session_word(said->argv, said->argc, 0, "WATCH"))
        watch(said, outcome == OUTCOME_OK);
    else if (outcome != OUTCOME_OK)
        buf_bytes(&said->reply, error, len);
    else
        pubsub_subscribe(&said->all->pubsub, subscriber,
                         session_word(said->argv, said->argc, 0, "PSUBSCRIBE"),
                         said->argv, said->argc, &said->reply);
    connection_count(said->peer);
}

void connection_reply(struct connections *all, uint64_t request,
                      enum outcome outcome, const void *bytes, size_t len)
{
    struct said said = {.all = all, .number = request & ~BARRIER};
    struct command_words words = {.argc = 0};

    if ((request & BARRIER) != 0)
        said.peer = server_peer(all->server, said.number);
    if (said.peer == NULL) {
        server_reply(all->server, said.number, bytes, len);
        return;
    }
    said.own = said.peer->own;
    struct waiting *waiting = take_waiting(said.own, said.number);
    struct cursor cursor = cursor_make(waiting->words.data, waiting->words.len);
    command_decode(&cursor, &words);
    said.argv = words.argv;
    said.argc = words.argc;
    barrier_ended(&said, outcome, bytes, len);
    server_reply(all->server, said.number, said.reply.data, said.reply.len);
    buf_free(&said.reply);
    command_words_free(&words);
    free_waiting(waiting);
}

void connection_closed(struct connections *all, struct server_peer *peer)
{
    struct connection *own = peer->own;

    if (own == NULL)
        return;
    multi_end(&own->multi);
    pubsub_end(&all->pubsub, &own->subscriber);
    while (own->first != NULL)
        free_waiting(take_waiting(own, own->first->number));
    free(own);
    peer->own = NULL;
}

void connections_end(struct connections *all)
{
    pubsub_free(&all->pubsub);
}
