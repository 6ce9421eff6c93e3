#include "daemon/frontend/session.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/core/blocked.h"
#include "daemon/core/durability.h"
#include "daemon/frontend/catalog.h"
#include "daemon/frontend/clients_info.h"
#include "daemon/frontend/info.h"
#include "daemon/keyspace/command.h"
#include "daemon/keyspace/reply.h"

static void reply_word(struct buf *reply, const char *word)
{
    reply_bulk(reply, word, strlen(word));
}

/* ---- what the replica is ---- */

void session_status_lines(const struct session_facts *facts, struct buf *text)
{
    char uuid[UUID_TEXT_SIZE], former[UUID_TEXT_SIZE] = "";
    char rival[UUID_TEXT_SIZE] = "", group[UUID_TEXT_SIZE] = "";
    char leader[UUID_TEXT_SIZE];
    struct core_status status;
    struct config newest, committed;

    core_status(facts->core, &status);
    core_configuration(facts->core, &newest, &committed);
    buf_printf(text, "group:%s\r\nnode:%u\r\nuuid:%s\r\n", facts->group,
               facts->node, uuid_text(&status.uuid, uuid));
    if (!uuid_is_none(&status.former))
        uuid_text(&status.former, former);
    if (!uuid_is_none(&status.rival))
        uuid_text(&status.rival, rival);
    if (!uuid_is_none(&status.group))
        uuid_text(&status.group, group);
    buf_printf(text, "former:%s\r\nlost:%d\r\nrival:%s\r\n", former,
               status.lost, rival);
    buf_printf(text, "role:%s\r\nwhy:%s\r\nmode:%s\r\n",
               session_role(status.role), status.why,
               facts->mode == CORE_HOT ? "hot" : "warm");
    buf_printf(text, "run:%" PRIu64 "\r\nepoch:%" PRIu64 "\r\nleader:%s\r\n",
               status.run, status.epoch, uuid_text(&status.leader, leader));
    buf_printf(text,
               "promoted:%d\r\nopen:%d\r\nreplaced:%d\r\nwritable:%d\r\n"
               "token:%" PRIu64 "\r\n",
               status.promoted, status.open, status.replaced, status.writable,
               status.token);
    buf_printf(text, "resuming:%d\r\n", status.resuming);
    buf_printf(text, "voter:%d\r\nquorate:%d\r\nscore:%d\r\n", status.voter,
               status.quorate, status.score);
    buf_printf(text, "group_uuid:%s\r\nvoters:", group);
    config_print_nodes(&newest, NULL, text);
    buf_printf(text, "\r\nvoters_settled:%d\r\nlast_epoch:%" PRIu64 "\r\n",
               newest.seq != 0 && newest.seq == committed.seq,
               status.last_epoch);
    buf_printf(text,
               "last_seq:%" PRIu64 "\r\ndurable_seq:%" PRIu64
               "\r\ncommit_seq:%" PRIu64 "\r\napplied_seq:%" PRIu64
               "\r\napplied_hash:%016" PRIx64 "\r\npending:%" PRIu64
               "\r\nbytes:%zu\r\nformat:%u\r\ndisk_full:%d\r\n",
               status.last_seq, status.durable_seq, status.commit_seq,
               status.applied_seq, status.applied_hash, status.pending,
               status.bytes, status.format, status.disk_full);
    buf_printf(text, "online:");
    core_online(facts->core, text);
    buf_printf(text, "\r\nlanes:%zu\r\n", status.lanes);
}

void session_status(const struct session_facts *facts, struct buf *reply)
{
    struct buf text = {0};

    session_status_lines(facts, &text);
    if (facts->list_silent != NULL) {
        buf_printf(&text, "silent:");
        facts->list_silent(facts->lease_context, &text);
        buf_printf(&text, "\r\n");
    }
    reply_bulk(reply, text.data, text.len);
    buf_free(&text);
}

static void answer_role(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    struct core_status status;

    (void)argv, (void)argc;
    core_status(facts->core, &status);
    if (status.open)
        buf_printf(reply, "*3\r\n$6\r\nmaster\r\n:%" PRIu64 "\r\n*0\r\n",
                   status.applied_seq);
    else
        buf_printf(reply,
                   "*5\r\n$5\r\nslave\r\n$0\r\n\r\n:0\r\n$9\r\nconnected\r\n"
                   ":%" PRIu64 "\r\n",
                   status.applied_seq);
}

/* Within a transaction: elsewhere it may wait (connection.h). */
static void answer_wait(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    durability_tell(facts->core, argv, argc, reply);
}

/* ---- what the connection is ---- */

static void answer_ping(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    (void)facts;
    if (argc == 1)
        buf_printf(reply, "+PONG\r\n");
    else if (argc == 2)
        reply_bulk(reply, argv[1].data, argv[1].len);
    else
        reply_wrong_arity(reply, argv[0].data, argv[0].len);
}

static void answer_echo(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    (void)facts, (void)argc;
    reply_bulk(reply, argv[1].data, argv[1].len);
}

static void answer_select(const struct session_facts *facts,
                          const struct core_arg *argv, size_t argc,
                          struct buf *reply)
{
    int64_t number;

    (void)facts, (void)argc;
    if (!session_number(&argv[1], &number))
        reply_error(reply, REPLY_NOT_INTEGER);
    else
        buf_printf(reply, number == 0 ? "+OK\r\n"
                                      : "-ERR DB index is out of range\r\n");
}

/* HELLO's options, as without a password: any goes for the default user. False
 * when one was refused. */
static bool hello_options(const struct session_facts *facts,
                          const struct core_arg *argv, size_t argc,
                          struct buf *reply)
{
    for (size_t at = 2; at < argc;) {
        if (session_word(argv, argc, at, "AUTH") && at + 2 < argc) {
            if (!session_word(argv, argc, at + 1, "default")) {
                buf_printf(reply, "-WRONGPASS invalid username-password pair "
                                  "or user is disabled.\r\n");
                return false;
            }
            at += 3;
        } else if (session_word(argv, argc, at, "SETNAME") && at + 1 < argc) {
            if (facts->peer != NULL &&
                !persona_set_name(facts->peer, &argv[at + 1], reply))
                return false;
            at += 2;
        } else {
            session_quote(reply, "ERR Syntax error in HELLO option", &argv[at]);
            return false;
        }
    }
    return true;
}

static void answer_hello(const struct session_facts *facts,
                         const struct core_arg *argv, size_t argc,
                         struct buf *reply)
{
    struct core_status status;
    int64_t version = *facts->resp3 ? 3 : 2;

    if (argc > 1 && !session_number(&argv[1], &version)) {
        buf_printf(reply, "-ERR Protocol version is not an integer or out of "
                          "range\r\n");
        return;
    }
    if (version != 2 && version != 3) {
        buf_printf(reply, "-NOPROTO unsupported protocol version\r\n");
        return;
    }
    if (!hello_options(facts, argv, argc, reply))
        return;
    *facts->resp3 = version == 3;
    core_status(facts->core, &status);
    const char *const words[] = {"server", "redis", "version",
                                 SESSION_REDIS_VERSION, "proto"};
    reply_map(reply, 7);
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        reply_word(reply, words[i]);
    reply_integer(reply, version);
    buf_printf(reply,
               "$2\r\nid\r\n:%" PRIu64 "\r\n$4\r\nmode\r\n"
               "$10\r\nstandalone\r\n$4\r\nrole\r\n",
               facts->peer != NULL ? facts->peer->id : 1);
    reply_word(reply, status.open ? "master" : "replica");
    buf_printf(reply, "$7\r\nmodules\r\n*0\r\n");
}

/* There is no password: any goes for the default user, but whoever gives one
 * alone believes that there is. */
static void answer_auth(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    (void)facts;
    if (argc > 3)
        reply_error(reply, REPLY_SYNTAX);
    else if (argc == 2)
        reply_error(reply, "ERR AUTH <password> called without any password "
                           "configured for the default user. Are you sure your "
                           "configuration is correct?");
    else if (session_word(argv, argc, 1, "default"))
        reply_status(reply, "OK");
    else
        reply_error(reply, "WRONGPASS invalid username-password pair or user "
                           "is disabled.");
}

static void answer_time(const struct session_facts *facts,
                        const struct core_arg *argv, size_t argc,
                        struct buf *reply)
{
    struct buf text = {0};

    (void)argv, (void)argc;
    buf_printf(reply, "*2\r\n");
    buf_printf(&text, "%" PRIu64, facts->wall_us / 1000000);
    reply_bulk(reply, text.data, text.len);
    buf_reset(&text);
    buf_printf(&text, "%" PRIu64, facts->wall_us % 1000000);
    reply_bulk(reply, text.data, text.len);
    buf_free(&text);
}

/* ---- the table ---- */

static const struct answer {
    const char *name;
    int arity; /* as Redis': negative: at least */
    void (*answer)(const struct session_facts *facts,
                   const struct core_arg *argv, size_t argc, struct buf *reply);
} answers[] = {
    {"AUTH", -2, answer_auth},       {"CLIENT", -2, clients_info_answer},
    {"COMMAND", -1, catalog_answer}, {"CONFIG", -2, info_answer_config},
    {"ECHO", 2, answer_echo},        {"HELLO", -1, answer_hello},
    {"INFO", -1, info_answer},       {"PING", -1, answer_ping},
    {"ROLE", 1, answer_role},        {"SELECT", 2, answer_select},
    {"TIME", 1, answer_time},        {"WAIT", 3, answer_wait},
};

enum session_kind session_kind(const struct core_arg *argv, size_t argc)
{
    const struct command *command = command_find(argv, argc, NULL);

    if (command == NULL)
        return session_word(argv, argc, 0, "WAIT") ? SESSION_WAITS
                                                   : SESSION_OTHER;
    if (blocked_takes(command))
        return SESSION_WAITS;
    return command->effect == COMMAND_READS ? SESSION_READS : SESSION_WRITES;
}

static const struct answer *find(const struct core_arg *argv, size_t argc)
{
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        if (session_word(argv, argc, 0, answers[i].name))
            return &answers[i];
    }
    return NULL;
}

bool session_knows(const struct core_arg *argv, size_t argc)
{
    return find(argv, argc) != NULL;
}

enum session_answered session_answer(const struct session_facts *facts,
                                     const struct core_arg *argv, size_t argc,
                                     struct buf *reply)
{
    const struct answer *answer = find(argv, argc);

    if (answer == NULL)
        return SESSION_PASSES;
    size_t arity = (size_t)abs(answer->arity);
    if (argc < arity || (answer->arity > 0 && argc != arity)) {
        reply_wrong_arity(reply, argv[0].data, argv[0].len);
        return SESSION_MALFORMED;
    }
    if (argc > SESSION_ARGS_MAX) {
        reply_error(reply, "ERR this command takes up to 1024 arguments");
        return SESSION_MALFORMED;
    }
    answer->answer(facts, argv, argc, reply);
    return SESSION_ANSWERED;
}
