/* failover_site_parts: what the three files about a second site share. See failover_parts.h. */
#ifndef HOTWARM_AGENTS_DATABASE_FLOW_FAILOVER_SITE_PARTS_H
#define HOTWARM_AGENTS_DATABASE_FLOW_FAILOVER_SITE_PARTS_H

#include "agents/database/flow/failover_parts.h"

static inline enum failover_result waits(struct failover *failover,
                                         const char *why)
{
    failover->out.state = HEALTH_WAITING;
    failover_explain(failover, "%s", why);
    return FAILOVER_WAITS;
}

static inline void note(const struct failover *failover,
                        enum failover_site_event event)
{
    if (failover->site != NULL)
        failover->site->note(failover->online_context, event);
}

static inline bool leads(const struct failover *failover,
                         const struct record *record)
{
    return record_is_primary(record, failover->self) && !record->ending;
}

/* The record is read again, whether this node or another one has changed it. */
static inline enum failover_result change(struct failover *failover,
                                          enum state_event event,
                                          const struct record *old,
                                          const struct record *next)
{
    return failover_again(failover_write_result(
        failover_write_record(failover, event, old, next)));
}

/* --- failover_site_report.c --- */

/* Exchanges reports, and reads *record again. Without an answer, *other has no role, and a `why`. Returns
 * as a store does. */
int failover_site_exchange(struct failover *failover, struct record *record,
                           struct site_report *other);

/* --- failover_relay.c --- */

/* Makes this node the relay, after a copy if it needs one. It must have reported. */
enum failover_result failover_relay_begin(struct failover *failover,
                                          const struct record *record);

/* For the relay: follows the other site, or takes a copy from it. */
enum failover_result failover_relay_tend(struct failover *failover);

#endif
