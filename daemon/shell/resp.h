/* resp: commands out of a client's bytes.
 *
 * WHAT
 *   A command is an array of bulk strings (RESP2), in pieces of any size; or, as
 *   in Redis, a line of words, which is what people type and health checks send.
 *   An empty line and an empty array are nothing.
 *
 *      resp_feed -> resp_next -> ( RESP_COMMAND -> resp_done )* -> RESP_NOTHING
 *
 *   What is wrong is told in Redis' words (tests/daemon/protocol compares them).
 *   RESP_BAD and RESP_HTTP are the end: what follows is not looked at. One that is
 *   too large is read to its end, kept nowhere, and refused; the next one is
 *   taken.
 *
 * INVARIANTS
 *   Of a command with more than RESP_COMMAND_MAX bytes, more than RESP_ARGS
 *   words, or a word of more than CORE_VALUE_MAX bytes, nothing is kept once that
 *   is seen, which is before it is whole.
 *   resp_bytes is what it all takes: also of what is not whole, and of room that
 *   is kept for the next. tests/unit/daemon/shell/test_server.c.
 *
 * OWNERSHIP
 *   Arguments live until resp_done or resp_feed; after the latter, resp_next gives
 *   them again. An error lives until the next call.
 *
 * NOT HERE
 *   Sockets, and who may send how much: server.h.
 */
#ifndef HOTWARM_SHELL_RESP_H
#define HOTWARM_SHELL_RESP_H

#include <stdbool.h>
#include <stddef.h>

#include "daemon/core/core.h"

/* Above all that the core takes, each word with the line of its length: so the core
 * says what is wrong with a command that can be kept at all. */
enum {
    RESP_COMMAND_MAX = CORE_VALUE_MAX + 4 * CORE_COMMAND_ROOM,
    RESP_LINE_MAX = 64 * 1024,
    RESP_ARGS = 256 * 1024
};

/* Room that an idle reader may keep. */
enum { RESP_KEEP = 8 * 1024 };

struct resp;

enum resp_found {
    RESP_NOTHING,
    RESP_COMMAND,
    RESP_REFUSED, /* a whole one: `error` says why; resp_done as for a command */
    RESP_BAD,     /* no command: `error` says why */
    RESP_HTTP     /* what browsers send: not to be answered */
};

struct resp *resp_open(void);
void resp_close(struct resp *resp);

void resp_feed(struct resp *resp, const void *bytes, size_t len);

/* The next command that is whole: argc words, at least one, in argv. The same one
 * again until resp_done. */
enum resp_found resp_next(struct resp *resp, const struct core_arg **argv,
                          size_t *argc, const char **error);
void resp_done(struct resp *resp);

/* After RESP_REFUSED: its first word, or "" if that has more than 7 bytes. */
const char *resp_refused_name(const struct resp *resp);

/* A command was found, and is not done with. */
bool resp_holds(const struct resp *resp);

/* The bytes, as they came, of the command that is held or being read. */
size_t resp_command_bytes(const struct resp *resp);

size_t resp_bytes(const struct resp *resp);

#endif
