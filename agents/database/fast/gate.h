/* gate: makes new connections to a database's addresses wait while its server cannot take them.
 *
 * WHAT
 *   The nftables table hotwarm_gate/RESOURCE covers the server's ports at the addresses that follow it, or that
 *   constraints have put beside its primary:
 *
 *      always         drops the reset with which the kernel refuses a SYN when no server listens
 *      while closed   drops each SYN. Connections that exist go on
 *
 *   The address' keeper passes these SYNs to the next holder (agents/vip/syn_forward.h). A timer in the
 *   kernel ends a closing. The table only drops packets, so it cannot admit what the lease's filter
 *   (packet_filter.h) keeps out. Nothing but the clients' comfort depends on it: without nftables, there is no gate.
 *
 * INVARIANTS (tests/ocf/run-dismissal)
 *   The node's own addresses are not affected, so other nodes can tell that the server has ended.
 *   Only the holder of the turn (turn.h) calls these functions.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FAST_GATE_H
#define HOTWARM_AGENTS_DATABASE_FAST_GATE_H

#include "lib/ocf.h"

enum { GATE_PORTS = 2, GATE_ADDRESSES_BYTES = 1024 };

struct gate_scope {
    unsigned ports[GATE_PORTS];           /* 0: none */
    char addresses[GATE_ADDRESSES_BYTES]; /* with a space after each */
};

/* Creates the table, or corrects or removes it, and opens the gate. If all is as it should be, this makes
 * no transaction. False: there is no gate. */
bool gate_tend(const struct ocf *ocf, const struct gate_scope *scope);

/* After gate_tend. It lasts for `ms`, or until gate_open or gate_tend. */
bool gate_close(const struct ocf *ocf, uint64_t ms);

/*
 * Neither gate_open nor gate_tend opens the gate while a demoted node still has
 * an address that constraints place. Its clients would reach a read-only
 * server.
 */
void gate_open(const struct ocf *ocf);

void gate_remove(const struct ocf *ocf);

#endif
