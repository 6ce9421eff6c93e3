/* order_wire: the messages between a command (order.h) and each node's hotwarm-order.
 *
 * WHAT
 *   A message is a list of texts. Requests are published on the node's ORDER_CHANNEL until they are
 *   answered in ORDER_ANSWER_KEY (agents/database/flow/keys.h).
 *
 *      hello RESOURCE ID                                 ticket TICKET
 *      task RESOURCE ID TICKET AGENT HOLDER SECONDS      working BEAT TEXT
 *           VARIABLE=VALUE… "" TASK ARGUMENT…            ended CODE TEXT OUTPUT
 *
 *   HOLDER is the command's value of ORDER_HOLDER_KEY and the task's number, or "". ORDER_KEY has
 *   "KIND MESSAGE", with the names and texts of the notes. Others can delete that, or put an earlier one
 *   back, so a destructive task must also check its node's state.
 *
 * INVARIANTS (tests/tool/order)
 *   Others can write to the replica group. So each message is sealed with AES-256-GCM, for its own key or
 *   channel, by a hash of Corosync's key that is used for nothing else.
 *   A ticket is good for one task, so a recorded request does nothing.
 */
#ifndef HOTWARM_TOOLS_ORDER_WIRE_H
#define HOTWARM_TOOLS_ORDER_WIRE_H

#include <stdbool.h>

#include "lib/buf.h"

enum { ORDER_ID_BYTES = 33, ORDER_TEXT_BYTES = 512 * 1024 };

/* Begins as {0}; buf_free(&message.texts). */
struct order_message {
    struct buf texts; /* each is ended by NUL */
    size_t at;        /* of the next one to read */
};

void order_wire_add(struct order_message *message, const char *const *texts);
#define ORDER_WIRE_ADD(message, ...)                                           \
    order_wire_add(message, (const char *const[]){__VA_ARGS__, NULL})

/* "" after the last. */
const char *order_wire_next(struct order_message *message);

/* Frees the message, and returns a text that is to be freed. "": Corosync's key cannot be read. */
char *order_wire_seal(struct order_message *message, const char *place);

/* False, with an empty message: it was not sealed for this place in this cluster. */
bool order_wire_open(struct order_message *message, const char *place,
                     const char *sealed);

bool order_wire_has_key(void);
void order_wire_new_id(char id[ORDER_ID_BYTES]);

#endif
