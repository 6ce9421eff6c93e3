/* order_listener: keeps hotwarm-order running beside each replica that a database uses.
 *
 * WHAT
 *   The replica's agent starts it, because a stopped database has no monitor. The database's agent,
 *   also in a probe, asks for that by creating the listener's lock file.
 */
#ifndef HOTWARM_AGENTS_COMMON_ORDER_LISTENER_H
#define HOTWARM_AGENTS_COMMON_ORDER_LISTENER_H

/* Takes the run directory and the group. */
#define ORDER_LISTENER_LOCK "%s/.orders-%s"

void order_listener_want(const char *group);
void order_listener_tend(const char *group);

#endif
