#include "agents/database/actions/standby.h"

#include <poll.h>
#include <stdlib.h>

#include "agents/database/actions/reinit.h"
#include "agents/database/node/role.h"
#include "agents/database/rules/node_list.h"

enum {
    /* How long an action waits for replication that it has started. */
    CONNECT_MS = 1000,
    PAUSE_MS = 50,
    CONNECT_PAUSES = 3 /* before it checks that the primary is up */
};

static bool is_primary_down(struct action *action)
{
    const struct failover *failover = &action->failover;

    return !failover->is_online(action, failover->out.primary) ||
           failover->try_port(action, failover->out.primary) ==
               FAILOVER_PORT_CLOSED;
}

/*
 * Replication that was started just now usually runs a moment later, so wait
 * for it. Otherwise the node would count as stalled until its next monitor. But
 * stop if the primary is down, because the next promotion waits for this
 * action.
 */
enum failover_result standby_monitor(struct action *action)
{
    struct failover *failover = &action->failover;
    enum failover_result result = failover_monitor_standby(failover);
    enum failover_reads reads = failover->out.reads;
    uint64_t until = ocf_now_ms() + CONNECT_MS;
    unsigned pauses = 0;

    while (failover->out.followed && failover->out.state == HEALTH_STALLED &&
           failover->out.reason.code != HEALTH_CANNOT_RECEIVE &&
           (result == FAILOVER_DONE || result == FAILOVER_WAITS) &&
           ocf_now_ms() < until) {
        if (pauses++ == CONNECT_PAUSES && is_primary_down(action))
            break;
        poll(NULL, 0, PAUSE_MS);
        result = failover_monitor_standby(failover);
    }
    failover->out.reads = reads;
    return role_publish(action, result, false);
}

/*
 * Whether a start should not try to follow the record's primary. Nothing can
 * interrupt that attempt, so the next promotion would wait for it. A primary
 * that starts too, as after an outage, comes up read-only.
 */
static bool is_primary_away(struct action *action)
{
    struct record record;

    return record_store_group.read(&action->store, &record) == 0 &&
           record.term > 0 && record_is_primary(&record, record.primary) &&
           (node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_start_uname"),
                          record.primary) ||
            action->failover.try_port(action, record.primary) ==
                FAILOVER_PORT_SILENT);
}

enum failover_result standby_join(struct action *action)
{
    const enum failover_result result =
        failover_isolate_and_report(&action->failover, false);

    return result == FAILOVER_DONE && !is_primary_away(action)
               ? standby_monitor(action)
               : role_publish_health(action, result, false);
}

enum failover_result standby_heed_reinit(struct action *action,
                                         enum failover_result result)
{
    if (!reinit_is_due(action))
        return result;
    if (result == FAILOVER_BUSY || result == FAILOVER_FAILED)
        return reinit_start_empty(action) == OCF_SUCCESS ? standby_join(action)
                                                         : FAILOVER_FAILED;
    if (action->failover.out.state == HEALTH_COPYING)
        reinit_dismiss(action);
    return result;
}
