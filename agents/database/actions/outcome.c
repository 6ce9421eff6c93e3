#include "agents/database/actions/outcome.h"

#include "agents/common/followers.h"
#include "agents/database/actions/pooler.h"
#include "agents/database/report/events.h"

/* Without the group or an answer of the server, announcements stay as they are. */
enum failover_result outcome_publish(struct action *action,
                                     enum failover_result result, bool promoted,
                                     bool *degraded)
{
    const struct failover *failover = &action->failover;
    bool primary = promoted || failover->state == HEALTH_PRIMARY;
    bool had = followers_is_promoted(ocf_instance(action->ocf));

    if (primary && result != FAILOVER_UNKNOWN && result != FAILOVER_BUSY)
        action_announce(action, result == FAILOVER_DONE ? "primary" : "closed");
    else if (!primary && failover->reads != FAILOVER_READS_AS_BEFORE)
        action_announce(action, failover->reads == FAILOVER_READS_GOOD
                                    ? "standby"
                                    : "closed");
    if (failover->writable)
        followers_open(action->ocf);
    if (primary)
        events_note_primary(action, result);
    action_publish(action, result, primary, degraded);
    if (failover->opened && failover->serves && action->store.publishes)
        GROUP_QUERY(&action->store, "PUBLISH",
                    GROUP_KEY(&action->store, RECORD_KEY, NULL), "opened");
    /* A notification has taken the role meanwhile, so the record that was read is out of date. */
    if (had && !followers_is_promoted(ocf_instance(action->ocf)))
        return result;
    if (failover->successor != FAILOVER_UNREAD)
        followers_tell(action->ocf, failover_has_role(failover, promoted, had));
    else if (promoted && failover->opened && result == FAILOVER_DONE)
        followers_tell(action->ocf, true);
    if (failover->serves || failover->overtaken)
        followers_announce(action->ocf, failover->serves, failover->primary);
    if (result == FAILOVER_DONE && failover->state == HEALTH_PRIMARY &&
        failover->serves)
        pooler_resume(action);
    return result;
}
