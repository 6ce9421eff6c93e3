/* failover_site_report: the reports that two sites exchange (site.h). See failover_parts.h. */
#include <errno.h>
#include <stdio.h>

#include "agents/database/flow/failover_site_parts.h"

/* A node that may not be able to read a record with a site; NULL: there is none. */
static const char *find_older(const struct fitness_view *view)
{
    for (size_t i = 0; i < view->record.count; i++) {
        if (view->health[i].format < RECORD_FORMAT_SITE &&
            (view->online[i] || view->record.nodes[i].member))
            return view->record.nodes[i].name;
    }
    return NULL;
}

/* Returns as a store does. *record is the current one. */
static int hear(struct failover *failover, const struct site_report *other,
                bool fresh, struct record *record)
{
    struct fitness_view view;
    int rc;

    do {
        if (failover_read_view(failover, &view) != 0)
            return 1;
        *record = view.record;
        if ((other->epoch == 0 && record->site.role == SITE_NONE &&
             find_older(&view) != NULL) ||
            !site_hear(record, other, fresh))
            return 0;
        rc = failover_write_record(failover, STATE_ON_UPDATE, &view.record,
                                   record);
    } while (rc == EAGAIN);
    return rc;
}

bool failover_site_hear(struct failover *failover,
                        const struct site_report *other)
{
    struct record record;

    return hear(failover, other, false, &record) == 0;
}

bool failover_site_report(struct failover *failover, struct site_report *own)
{
    const struct record_node *relay;
    struct fitness_view view;

    failover->site->load(failover->online_context, false, own);
    if (failover_read_view(failover, &view) != 0)
        return false;
    site_report_update(own, &view.record);
    relay = record_get(&view.record, own->node);
    if (site_is_standby(&view.record) && relay != NULL &&
        view.health[relay - view.record.nodes].state == HEALTH_UNKNOWN) {
        own->sound = false;
        own->lag.bytes = own->lag.ms = -1;
        snprintf(own->why, sizeof own->why, "%s is stopped, or not monitored",
                 relay->name);
    }
    if (own->role == SITE_TRIAL)
        own->position = view.record.site.fork;
    if (site_is_trial(own->role)) {
        own->role = SITE_STANDBY;
        own->sound = false;
        snprintf(own->why, sizeof own->why,
                 "it is in a trial. To end that: hotwarm site discard %s",
                 failover->policy.resource);
    }
    if (own->role == SITE_NONE && find_older(&view) != NULL)
        snprintf(own->why, sizeof own->why,
                 "%s has not reported that it supports a second site. After an "
                 "upgrade, type there: hotwarm restart %s",
                 find_older(&view), failover->policy.resource);
    else if (own->role == SITE_NONE)
        snprintf(own->why, sizeof own->why,
                 "it has no primary yet, or is not the database that this site "
                 "has followed");
    return true;
}

int failover_site_exchange(struct failover *failover, struct record *record,
                           struct site_report *other)
{
    struct site_report own;

    *other = (struct site_report){.why = "site_nodes is not set"};
    if (failover->site != NULL && !failover_site_report(failover, &own))
        return 1;
    if (failover->site != NULL)
        failover->site->ask(failover->online_context, &own, other);
    if (hear(failover, other, true, record) != 0)
        return 1;
    if (other->role != SITE_NONE && other->pair != record->site.pair)
        *other =
            (struct site_report){.why = "it is paired with a different site"};
    return 0;
}

bool failover_site_call(struct failover *failover)
{
    struct site_report other;
    struct record record;

    return failover_site_exchange(failover, &record, &other) == 0;
}
