/* exchange: messages between the nodes' keepers, in a closed process group of Corosync.
 *
 * WHAT
 *   A node has one message under way at a time, and repeats it until Corosync has delivered it.
 *   So the keepers cannot fill Corosync's queue. Nothing is stored on a disk.
 */
#ifndef HOTWARM_AGENTS_VIP_EXCHANGE_H
#define HOTWARM_AGENTS_VIP_EXCHANGE_H

#include "lib/buf.h"
#include "lib/cursor.h"

/* The caller sets the first four, with fd -1, and zeroes the rest. It must not move. */
struct exchange {
    void (*on_message)(struct cursor message, void *data); /* of another node */
    void (*on_join)(void *data); /* also this node's */
    void *data;
    int fd; /* readable: there is work. -1: not connected */
    struct buf
        message; /* to be sent; the caller may fill it when it is empty */
    uint64_t handle, due_ms;
    unsigned node;
    bool joined;
};

/* Whether Corosync runs on this node. It is not asked. */
bool exchange_is_possible(void);

/* Calls the two functions for what has arrived. */
void exchange_receive(struct exchange *exchange);

/* Connects and sends. Without Corosync, the message is dropped. Returns when to call again. */
uint64_t exchange_send(struct exchange *exchange, uint64_t now_ms);

#endif
