/* keys: everything that the database agents keep in the replica group.
 *
 * WHAT
 *   Each is a printf format that takes the resource, and then the node or pooler if there are
 *   two places. The comment names the module that writes it, and says how long it lasts. Without
 *   a time, it stays until it is deleted by hand.
 */
#ifndef HOTWARM_AGENTS_DATABASE_FLOW_KEYS_H
#define HOTWARM_AGENTS_DATABASE_FLOW_KEYS_H

/* record_store. The second repeats the record's appendix (compat.h). */
#define RECORD_KEY "hotwarm:database:%s"
#define RECORD_APPENDIX_KEY "hotwarm:appendix:%s"
/* record_store. The first lasts until a start or stop, or a few missed monitors (health.h). */
#define HEALTH_KEY "hotwarm:health:%s:%s"
#define HEALTH_REPORTS_KEY "hotwarm:reports:%s:%s"
/* checkup: the primary's term and traits; until a standby's own change. */
#define TRAITS_KEY "hotwarm:traits:%s"
/* `hotwarm reinit`; until that node has acted on it (reinit.h), or for a day. */
#define REINIT_KEY "hotwarm:reinit:%s:%s"
/* `hotwarm switchover` and `restart` (node/moves.h). The first is a hash from a token to a node, while
 * the constraint with that token exists. The second takes the token, and expires unless it is renewed. */
#define MOVES_KEY "hotwarm:moves:%s"
#define MOVE_KEY "hotwarm:move:%s:%s"
/* The id of that constraint's rule, and the constraint. These take only the token. */
#define MOVE_RULE "hotwarm-switchover-%s"
#define MOVE_XPATH "//rsc_location[rule/@id='" MOVE_RULE "']"
/* step: why the primary has no lease; "" if it has one. */
#define RECORD_FALLBACK_KEY "hotwarm:fallback:%s"
/* step: "1" if that standby would take a lease that ends, else "0". */
#define HEALTH_WATCHES_KEY "hotwarm:watches:%s:%s"
/* step: the number of false alarms; for an hour after the last. */
#define ALARMS_KEY "hotwarm:alarms:%s"
/* pulse: "server|disk|link SINCE_MS_SINCE_1970 TEXT", while that node does not serve. It expires
 * within seconds. */
#define STALL_KEY "hotwarm:stall:%s:%s"
/* pulse: the number of failovers for such faults; for ten minutes after the first. */
#define STALLS_KEY "hotwarm:stalls:%s"
/* details. The first lasts as the health does, the second until a start or stop, or until
 * the tool asks for new settings. */
#define DETAILS_KEY "hotwarm:details:%s:%s"
#define DETAILS_SETTINGS_KEY "hotwarm:settings:%s:%s"
/* details: why the server had ended before that node's last stop; until its next. */
#define DETAILS_END_KEY "hotwarm:ended:%s:%s"
/* ports; until all can be reached, or a few monitors are missed. */
#define PORTS_KEY "hotwarm:ports:%s:%s"
/* contact: this site's report, and the last one of the other site (rules/site.h). */
#define SITE_KEY "hotwarm:site:%s"
#define SITE_OTHER_KEY "hotwarm:other-site:%s"
/* events. */
#define EVENTS_KEY "hotwarm:events:%s"
#define HEARD_KEY "hotwarm:heard:%s"
/* retention. */
#define REACHED_KEY "hotwarm:reached:%s"
/* probe; for a week. */
#define INVENTORY_KEY "hotwarm:inventory:%s:%s"
/* pooler. The third lasts until the pause has succeeded, or for two minutes. */
#define PAUSES_KEY "hotwarm:pauses:%s:%s"
#define RESUMED_KEY "hotwarm:resumed:%s:%s"
#define PAUSING_KEY "hotwarm:pausing:%s:%s"
/* `hotwarm leave`, during its check; handback_node, until that command ends (handback_order.h). */
#define HANDBACK_CHECK_KEY "hotwarm:leave-check:%s"
#define HANDBACK_KEY "hotwarm:leave:%s:%s"
/* tools/order/order_wire.h: an unfinished order; the command that works on it, for 15 s; the answer to
 * the request with that id, for ten minutes. The channel takes only a node. */
#define ORDER_KEY "hotwarm:order:%s"
#define ORDER_HOLDER_KEY "hotwarm:order-holder:%s"
#define ORDER_ANSWER_KEY "hotwarm:order-answer:%s:%s"
#define ORDER_CHANNEL "hotwarm:orders:%s"
/* hotwarm-order: that node performs a task of the holder; it expires within seconds. */
#define ORDER_BUSY_KEY "hotwarm:order-busy:%s:%s"
/* mysql/replication/lockout: the addresses from which that node replicates. */
#define ADDRESSES_KEY "hotwarm:addresses:%s:%s"
/* pgsql/replication/slot_list. A slot is in the second until its loss is acknowledged. */
#define SLOTS_KEY "hotwarm:slots:%s"
#define PGSQL_SLOT_LIST_LOST_KEY "hotwarm:lost-slots:%s"

#endif
