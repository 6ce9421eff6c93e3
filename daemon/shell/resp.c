#include "daemon/shell/resp.h"

#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <hiredis/sds.h>

#include "daemon/keyspace/integer.h"
#include "lib/buf.h"
#include "lib/mem.h"

/* A longer word is no word to Redis, whatever fits into a command here. */
#define WORD_MAX (512ll * 1024 * 1024)

enum { LINE_END = 2 /* bytes */ };

static const char TOO_LONG[] =
    "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
static const char TOO_LARGE[] = "ERR the command is too large";
static const char TOO_MANY[] = "ERR the command has too many arguments";

struct word {
    size_t at; /* from the command's beginning */
    size_t len;
};

struct resp {
    struct buf in;
    size_t from; /* where the command begins that is held or being read … */
    size_t at;   /* … and what follows that was looked at */
    size_t gone; /* bytes of it that are not kept */

    bool held;
    size_t wanted; /* words that it still lacks; 0: none, or it has not begun */
    bool begun;    /* a word's length is known: … */
    size_t length; /* … so much of it is missing, with the end of its line */
    bool named;    /* its first word has been seen */
    char name[8];  /* that word, if it fits */
    const char *refusal;
    const char *error;
    bool http;
    char text[32]; /* for `error` */

    struct word *words;
    struct core_arg *argv; /* for the caller; as many as `words` */
    size_t count, cap;
    sds *line; /* the words, if it was a line */
};

struct resp *resp_open(void)
{
    return mem_calloc(1, sizeof(struct resp));
}

static void resp_free_words(struct resp *resp)
{
    free(resp->words);
    free(resp->argv);
    resp->words = NULL;
    resp->argv = NULL;
    resp->cap = 0;
}

static void resp_free_line(struct resp *resp)
{
    if (resp->line != NULL)
        sdsfreesplitres(resp->line, (int)resp->count);
    resp->line = NULL;
}

void resp_close(struct resp *resp)
{
    resp_free_line(resp);
    resp_free_words(resp);
    buf_free(&resp->in);
    free(resp);
}

void resp_feed(struct resp *resp, const void *bytes, size_t len)
{
    if (resp->error != NULL || resp->http)
        return;
    if (resp->from > 0 && resp->from >= resp->in.len - resp->from) {
        memmove(resp->in.data, resp->in.data + resp->from,
                resp->in.len - resp->from);
        resp->in.len -= resp->from;
        resp->at -= resp->from;
        resp->from = 0;
    }
    buf_bytes(&resp->in, bytes, len);
}

/* ---- words ---- */

static void resp_make_room(struct resp *resp, size_t count)
{
    if (count <= resp->cap)
        return;
    resp->cap = resp->cap * 2 > count ? resp->cap * 2 : count;
    resp->words = mem_realloc(resp->words, resp->cap, sizeof(*resp->words));
    resp->argv = mem_realloc(resp->argv, resp->cap, sizeof(*resp->argv));
}

static void resp_add_word(struct resp *resp, size_t at, size_t len)
{
    resp_make_room(resp, resp->count + 1);
    resp->words[resp->count++] = (struct word){at, len};
}

/* What was looked at is not kept. */
static void resp_forget(struct resp *resp)
{
    resp->gone += resp->at - resp->from;
    resp->from = resp->at;
}

static void resp_refuse(struct resp *resp, const char *why)
{
    resp->refusal = why;
    resp->count = 0;
    resp_forget(resp);
}

/* ---- arrays ---- */

/* The number behind a type's letter, when its line is whole. */
static bool resp_header(struct resp *resp, const char *endless, bool *valid,
                        int64_t *number)
{
    const uint8_t *line = resp->in.data + resp->at;
    size_t left = resp->in.len - resp->at;
    const uint8_t *end = left == 0 ? NULL : memchr(line, '\r', left);

    if (end == NULL && left > RESP_LINE_MAX)
        resp->error = endless;
    if (end == NULL || (size_t)(end - line) + LINE_END > left)
        return false;
    *valid =
        end > line && integer_parse(line + 1, (size_t)(end - line) - 1, number);
    resp->at += (size_t)(end - line) + LINE_END;
    return true;
}

static bool resp_read_count(struct resp *resp)
{
    int64_t count = 0;
    bool valid;

    if (!resp_header(resp, "too big mbulk count string", &valid, &count))
        return false;
    if (!valid || count > INT_MAX) {
        resp->error = "invalid multibulk length";
        return false;
    }
    if (count <= 0) {
        resp->from = resp->at;
        return true;
    }
    resp->wanted = (size_t)count;
    if (count > RESP_ARGS)
        resp_refuse(resp, TOO_MANY);
    return true;
}

/* What stands where a word's length should. */
static void resp_expected(struct resp *resp, uint8_t byte)
{
    snprintf(resp->text, sizeof(resp->text), "expected '$', got '%c'",
             byte == '\r' || byte == '\n' || byte == '\0' ? ' ' : byte);
    resp->error = resp->text;
}

static bool resp_read_length(struct resp *resp)
{
    size_t line = resp->at;
    int64_t length = 0;
    bool valid;

    if (!resp_header(resp, "too big bulk count string", &valid, &length))
        return false;
    if (resp->in.data[line] != '$') {
        resp_expected(resp, resp->in.data[line]);
        return false;
    }
    if (!valid || length < 0 || length > WORD_MAX) {
        resp->error = "invalid bulk length";
        return false;
    }
    resp->begun = true;
    resp->length = (size_t)length + LINE_END;
    if (resp->refusal != NULL)
        return true;
    if (length > CORE_VALUE_MAX)
        resp_refuse(resp, TOO_LONG);
    else if (resp->at - resp->from + resp->length > RESP_COMMAND_MAX)
        resp_refuse(resp, TOO_LARGE);
    return true;
}

static bool resp_read_word(struct resp *resp)
{
    if (!resp->begun && !resp_read_length(resp))
        return false;
    size_t left = resp->in.len - resp->at;

    if (!resp->named && resp->length - LINE_END < sizeof resp->name) {
        if (left < resp->length)
            return false;
        memcpy(resp->name, resp->in.data + resp->at, resp->length - LINE_END);
    }
    resp->named = true;
    if (resp->refusal != NULL) {
        size_t step = left < resp->length ? left : resp->length;
        resp->at += step;
        resp->length -= step;
        resp_forget(resp);
        if (resp->length > 0)
            return false;
    } else if (left < resp->length) {
        return false;
    } else {
        resp_add_word(resp, resp->at - resp->from, resp->length - LINE_END);
        resp->at += resp->length;
    }
    resp->begun = false;
    resp->wanted--;
    resp->held = resp->wanted == 0;
    return true;
}

/* ---- lines ---- */

/* Whoever has a browser send this does not see the reply, but it would be done. */
static bool line_is_http(const sds word)
{
    return strcasecmp(word, "POST") == 0 || strcasecmp(word, "Host:") == 0;
}

static void resp_split(struct resp *resp, const uint8_t *line, size_t len)
{
    sds copy = sdsnewlen(line, len);
    int count = 0;

    if (copy == NULL)
        mem_exhausted();
    resp->line = sdssplitargs(copy, &count);
    sdsfree(copy);
    resp->count = (size_t)count;
    if (resp->line == NULL)
        resp->error = "unbalanced quotes in request";
    else if (count > 0 && line_is_http(resp->line[0]))
        resp->http = true;
    else if (count > RESP_ARGS)
        resp->refusal = TOO_MANY;
}

static bool resp_read_line(struct resp *resp)
{
    const uint8_t *line = resp->in.data + resp->at;
    size_t left = resp->in.len - resp->at;
    const uint8_t *end = memchr(line, '\n', left);
    size_t len = end == NULL ? left : (size_t)(end - line);
    size_t text = len > 0 && line[len - 1] == '\r' ? len - 1 : len;

    if (text > RESP_LINE_MAX)
        resp->error = "too big inline request";
    if (end == NULL || resp->error != NULL)
        return false;
    resp->at += len + 1;
    resp_split(resp, line, text);
    if (resp->error != NULL || resp->http)
        return false;
    resp->held = resp->count > 0;
    if (!resp->held) {
        resp_free_line(resp);
        resp->from = resp->at;
    }
    return true;
}

/* ---- commands ---- */

/* A step towards the next one; false when there is none for now. */
static bool resp_read(struct resp *resp)
{
    if (resp->wanted > 0)
        return resp_read_word(resp);
    if (resp->at == resp->in.len)
        return false;
    return resp->in.data[resp->at] == '*' ? resp_read_count(resp)
                                          : resp_read_line(resp);
}

static void resp_give(struct resp *resp)
{
    const uint8_t *from = resp->in.data + resp->from;

    resp_make_room(resp, resp->count);
    for (size_t i = 0; i < resp->count; i++) {
        if (resp->line != NULL)
            resp->argv[i] = (struct core_arg){(const uint8_t *)resp->line[i],
                                              sdslen(resp->line[i])};
        else
            resp->argv[i] =
                (struct core_arg){from + resp->words[i].at, resp->words[i].len};
    }
}

enum resp_found resp_next(struct resp *resp, const struct core_arg **argv,
                          size_t *argc, const char **error)
{
    while (!resp->held && resp->error == NULL && !resp->http) {
        if (!resp_read(resp))
            break;
    }
    *error = resp->error != NULL ? resp->error : resp->refusal;
    if (resp->http)
        return RESP_HTTP;
    if (resp->error != NULL)
        return RESP_BAD;
    if (!resp->held)
        return RESP_NOTHING;
    if (resp->refusal != NULL)
        return RESP_REFUSED;
    resp_give(resp);
    *argv = resp->argv;
    *argc = resp->count;
    return RESP_COMMAND;
}

void resp_done(struct resp *resp)
{
    resp_free_line(resp);
    resp->held = resp->named = false;
    memset(resp->name, 0, sizeof resp->name);
    resp->refusal = NULL;
    resp->count = resp->gone = 0;
    resp->from = resp->at;
    if (resp->cap * sizeof(*resp->words) > RESP_KEEP)
        resp_free_words(resp);
    if (resp->at < resp->in.len)
        return;
    buf_reset(&resp->in);
    resp->from = resp->at = 0;
    if (resp->in.cap > RESP_KEEP)
        buf_free(&resp->in);
}

const char *resp_refused_name(const struct resp *resp)
{
    return resp->name;
}

bool resp_holds(const struct resp *resp)
{
    return resp->held;
}

size_t resp_command_bytes(const struct resp *resp)
{
    size_t end = resp->held ? resp->at : resp->in.len;

    return resp->gone + end - resp->from;
}

size_t resp_bytes(const struct resp *resp)
{
    size_t line = resp->line != NULL ? resp->at - resp->from : 0;

    return resp->in.cap + line +
           resp->cap * (sizeof(*resp->words) + sizeof(*resp->argv));
}
