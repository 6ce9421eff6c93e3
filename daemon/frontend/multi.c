#include "daemon/frontend/multi.h"

#include <assert.h>
#include <string.h>

#include "daemon/frontend/session.h"
#include "daemon/keyspace/reply.h"

static const char QUEUED[] = "QUEUED";

void multi_end(struct multi *multi)
{
    transaction_free(&multi->transaction);
    memset(multi, 0, sizeof(*multi));
}

/* ---- the commands ---- */

static enum multi_next take_multi(struct multi *multi, struct buf *reply)
{
    if (multi->open)
        reply_error(reply, "ERR MULTI calls can not be nested");
    else
        reply_status(reply, "OK");
    multi->open = true;
    return MULTI_ANSWERED;
}

static enum multi_next take_exec(struct multi *multi, struct buf *reply)
{
    if (multi->open && !multi->broken)
        return MULTI_EXECUTES;
    if (multi->open)
        reply_error(reply, "EXECABORT Transaction discarded because of "
                           "previous errors.");
    else
        reply_error(reply, "ERR EXEC without MULTI");
    if (multi->open)
        multi_end(multi);
    return MULTI_ANSWERED;
}

static enum multi_next take_discard(struct multi *multi, struct buf *reply)
{
    if (multi->open)
        reply_status(reply, "OK");
    else
        reply_error(reply, "ERR DISCARD without MULTI");
    if (multi->open)
        multi_end(multi);
    return MULTI_ANSWERED;
}

static enum multi_next take_watch(struct multi *multi, struct buf *reply)
{
    if (!multi->open)
        return MULTI_WATCHES;
    reply_error(reply, "ERR WATCH inside MULTI is not allowed");
    return MULTI_ANSWERED;
}

static enum multi_next take_unwatch(struct multi *multi, struct buf *reply)
{
    struct buf said = {0};

    reply_status(&said, "OK");
    if (multi->open) {
        multi_say(multi, &said, reply); /* EXEC ends all watching anyway */
    } else {
        multi_end(multi);
        buf_bytes(reply, said.data, said.len);
    }
    buf_free(&said);
    return MULTI_ANSWERED;
}

static const struct {
    const char *name;
    size_t least, most; /* words */
    enum multi_next (*take)(struct multi *multi, struct buf *reply);
} takes[] = {
    {"MULTI", 1, 1, take_multi},     {"EXEC", 1, 1, take_exec},
    {"DISCARD", 1, 1, take_discard}, {"WATCH", 2, SIZE_MAX, take_watch},
    {"UNWATCH", 1, 1, take_unwatch},
};

enum { TAKES = sizeof(takes) / sizeof(takes[0]) };

static size_t find(const struct core_arg *argv, size_t argc)
{
    size_t at = 0;

    while (at < TAKES && !session_word(argv, argc, 0, takes[at].name))
        at++;
    return at;
}

/* Wrong arguments break a transaction; EXEC's end it. */
static void wrong_arity(struct multi *multi, const struct core_arg *argv,
                        bool exec, struct buf *reply)
{
    struct buf error = {0};

    reply_wrong_arity(&error, argv[0].data, argv[0].len);
    if (exec) {
        buf_printf(reply, "-EXECABORT Transaction discarded because of: ");
        buf_bytes(reply, error.data + strlen("-ERR "),
                  error.len - strlen("-ERR "));
        multi_end(multi);
    } else {
        buf_bytes(reply, error.data, error.len);
        multi->broken |= multi->open;
    }
    buf_free(&error);
}

bool multi_takes(const struct core_arg *argv, size_t argc)
{
    return find(argv, argc) < TAKES;
}

enum multi_next multi_take(struct multi *multi, const struct core_arg *argv,
                           size_t argc, struct buf *reply)
{
    size_t at = find(argv, argc);

    if (at == TAKES)
        return multi->open ? MULTI_QUEUES : MULTI_NOT;
    if (argc >= takes[at].least && argc <= takes[at].most)
        return takes[at].take(multi, reply);
    wrong_arity(multi, argv, takes[at].take == take_exec, reply);
    return MULTI_ANSWERED;
}

/* ---- what it gathers ---- */

static bool has_room(const struct multi *multi, size_t bytes)
{
    return transaction_bytes(&multi->transaction) + bytes <= TRANSACTION_MAX;
}

bool multi_watch(struct multi *multi, const struct core_arg *name,
                 uint64_t changed)
{
    if (!has_room(multi, name->len + TRANSACTION_ITEM)) {
        multi->broken = true;
        return false;
    }
    transaction_watch(&multi->transaction, name->data, name->len, changed);
    return true;
}

void multi_refuse(struct multi *multi, const void *error, size_t len,
                  struct buf *reply)
{
    multi->broken = true;
    buf_bytes(reply, error, len);
}

static void refuse_too_large(struct multi *multi, struct buf *reply)
{
    static const char text[] =
        "-ERR the transaction would take more than 16.5 MiB\r\n";
    static_assert(TRANSACTION_MAX == 33 * 512 * 1024, "it says another number");

    multi_refuse(multi, text, sizeof(text) - 1, reply);
}

void multi_run(struct multi *multi, const struct core_arg *argv, size_t argc,
               uint64_t heard, struct buf *reply)
{
    const struct command *command = command_find(argv, argc, reply);
    size_t bytes = TRANSACTION_ITEM;

    if (command == NULL) {
        multi->broken = true;
        return;
    }
    for (size_t i = 0; i < argc; i++)
        bytes += sizeof(uint32_t) + argv[i].len;
    if (!has_room(multi, bytes)) {
        refuse_too_large(multi, reply);
        return;
    }
    /* A broken one only learns what else is wrong with it. */
    if (!multi->broken)
        transaction_run(&multi->transaction, command, argv, argc, heard);
    reply_status(reply, QUEUED);
}

void multi_say(struct multi *multi, const struct buf *said, struct buf *reply)
{
    if (!has_room(multi, said->len + TRANSACTION_ITEM)) {
        refuse_too_large(multi, reply);
        return;
    }
    transaction_say(&multi->transaction, said);
    reply_status(reply, QUEUED);
}

void multi_exec(struct multi *multi, struct buf *script)
{
    transaction_encode(script, &multi->transaction);
    multi_end(multi);
}
