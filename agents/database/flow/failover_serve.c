/* failover_serve: a writable primary keeps the record's members up to date. See failover.h. */
#include "agents/database/flow/failover_parts.h"
#include "agents/database/rules/members.h"

bool failover_note_first_write(struct record *record, const char *self,
                               const struct driver_status *status)
{
    struct record_node *own = record_find(record, self);

    if (own == NULL || own->position.count > 0 || status->position.count == 0)
        return false;
    own->position = status->position;
    return true;
}

/* The awaited standbys that are online, but show signs of a failure. Commits do not begin to wait
 * for a doubtful one, and stop waiting for one that is also lost. */
struct doubts {
    unsigned doubtful, lost;
};

/* A single sign may be wrong: a voter can fail beside a server that works, health expires in
 * maintenance mode, and a firewall may hide a port. So a standby is lost only with two. A busy
 * node's kernel still answers on the port. */
static struct doubts find_doubts(struct failover *failover,
                                 const struct driver_status *status,
                                 unsigned needed)
{
    struct doubts doubts = {0, 0};
    const char *faltering[RECORD_NODES];
    void *context = failover->online_context;
    struct fitness_view view;
    unsigned count = 0;

    if (failover->policy.strict || failover->policy.acks == 0 ||
        failover_read_view(failover, &view) != 0)
        return doubts;
    for (size_t i = 0; i < view.record.count; i++) {
        const struct record_node *node = &view.record.nodes[i];

        if (!node->member || node->final || !view.online[i] ||
            !members_is_awaited(&failover->policy, node->name))
            continue;
        if (failover->falters(context, node->name))
            faltering[count++] = node->name;
        else if (view.health[i].withdrawn)
            doubts.lost +=
                failover->try_port(context, node->name) == FAILOVER_PORT_CLOSED;
    }
    doubts.doubtful = doubts.lost + count;
    if (failover_count_awaited(failover, &view.record) >=
        doubts.doubtful + needed)
        return doubts;
    for (unsigned i = 0; i < count; i++)
        doubts.lost +=
            status->waits_ms >= DRIVER_DOUBT_MS ||
            failover->try_port(context, faltering[i]) != FAILOVER_PORT_OPEN;
    failover->out.in_doubt = doubts.lost < doubts.doubtful;
    return doubts;
}

static unsigned without(unsigned all, unsigned some)
{
    return all > some ? all - some : 0;
}

/* Starts a change to more acknowledgements or other members. The server applies it
 * first. */
static enum failover_result strengthen_sync(struct failover *failover,
                                            const struct record *record,
                                            unsigned doubtful)
{
    unsigned trusted =
        without(failover_count_awaited(failover, record), doubtful);
    struct decision_policy policy = failover->policy;
    struct record next = *record;
    struct driver_status now;
    bool gone[RECORD_NODES] = {false};
    unsigned wanted;
    int rc;

    for (size_t i = 0; i < record->count; i++)
        gone[i] = !failover->is_online(failover->online_context,
                                       record->nodes[i].name);
    if (doubtful > 0 && trusted < policy.acks)
        policy.acks = trusted;
    wanted = members_wanted(record, &policy, gone);
    if (wanted == 0)
        return failover_driver_result(failover,
                                      failover_set_sync(failover, record));
    members_change(&next, wanted, gone, &record->base);
    rc = failover_set_sync(failover, &next);
    if (rc == 0)
        rc = failover_monitor_server(failover, &now);
    /* A server may wait for no standby until one has connected. The record must not claim
     * more: even disconnected standbys can confirm the position of an idle primary. */
    if (rc != 0 || now.acks == 0)
        return failover_driver_result(failover, rc);
    next.confirm = now.position;
    return failover_write_result(
        failover_write_record(failover, STATE_ON_MEMBERS, record, &next));
}

/* The members that have reported, and are about to follow this primary. The standbys of a successor, or of a
 * primary that has cancelled a claim, join in steps of their own, perhaps after this one. If they did not count,
 * the primary would give up synchronous replication meanwhile. */
static unsigned count_joining(struct failover *failover,
                              const struct record *record)
{
    struct fitness_view view;
    unsigned count = 0;

    if (failover->mode.step == NULL && !failover->mode.confirms &&
        !record_is_leased(record) && *record_successor(record) == '\0')
        return 0;
    /* This updates `absent`, whose indices also fit `record`, because an entry keeps its place. If the read fails,
     * `absent` stays as it was. */
    failover_read_view(failover, &view);
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        count += node->member && node->final &&
                 (node->term < record->term ||
                  (record_is_leased(record) &&
                   state_of(record, node) == STATE_REPORTED)) &&
                 !failover->policy.absent[i] &&
                 members_is_awaited(&failover->policy, node->name);
    }
    return count;
}

/* How many members will acknowledge a write. The server notices a power cut late, so the
 * cluster's membership counts. A standby that restarts has DRIVER_PATIENCE_MS. */
static unsigned count_ackers(struct failover *failover,
                             const struct record *record,
                             const struct driver_status *status, unsigned lost)
{
    unsigned online = without(failover_count_awaited(failover, record), lost) +
                      count_joining(failover, record);

    return status->waits_ms >= DRIVER_PATIENCE_MS && status->ackers < online
               ? status->ackers
               : online;
}

/* A member that should confirm the change has left. The change starts again without it. */
static bool is_change_stuck(struct failover *failover,
                            const struct record *record)
{
    for (size_t i = 0; record->changing && i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->next &&
            (node->final ||
             !failover->is_online(failover->online_context, node->name)))
            return true;
    }
    return false;
}

/* Whether a primary without synchronous standbys stays so. The only standby that streams may be marked nosync.
 * With such a mark only a monitor decides, because its write of the record starts a step, which would undo the
 * decision at once. */
static bool stays_alone(const struct failover *failover,
                        const struct record *record,
                        const struct driver_status *status)
{
    const char *nosync = failover->policy.nosync;

    return record->acks == 0 &&
           (status->alone ||
            (failover->mode.step != NULL && nosync != NULL && *nosync != '\0'));
}

static enum failover_result update_members(struct failover *failover,
                                           struct record *record,
                                           const struct driver_status *status)
{
    struct record next = *record;
    unsigned needed = record->changing ? record->next_acks : record->acks;
    struct doubts doubts = find_doubts(failover, status, needed);
    unsigned ackers = count_ackers(failover, record, status, doubts.lost);
    bool changed = record->ending;
    int rc;

    next.ending = false;
    changed =
        failover_note_first_write(&next, failover->self, status) || changed;
    changed = decision_note(&next, &status->position) || changed;
    if (failover->policy.strict || ackers > failover->policy.acks)
        ackers = failover->policy.acks;
    if (ackers < needed) {
        changed = members_weaken(&next, ackers) || changed;
    } else if (is_change_stuck(failover, record)) {
        members_cancel(&next);
        changed = true;
    } else {
        changed = members_settle(&next) || changed;
    }
    if (!changed && !record->changing && !stays_alone(failover, record, status))
        return strengthen_sync(failover, record, doubts.doubtful);
    rc = changed
             ? failover_write_record(failover, STATE_ON_MEMBERS, record, &next)
             : 0;
    if (rc != 0)
        return failover_write_result(rc);
    failover->out.weakened = next.acks < record->acks;
    return failover_driver_result(failover, failover_set_sync(failover, &next));
}

/* Makes the record's `unlogged` follow the server's. A driver may clear its own as soon as the record
 * has it. Returns as a store does. */
static int note_unlogged(struct failover *failover, struct record *record,
                         const struct driver_status *first)
{
    struct driver_status status = *first;

    while (record->unlogged != status.unlogged) {
        struct record next = *record;
        int rc;

        if (status.unlogged)
            next.unlogged = true;
        else
            decision_rebase(&next, &status.position);
        rc = failover_write_record(failover, STATE_ON_REBASE, record, &next);
        if (rc != 0)
            return rc;
        *record = next;
        if (!next.unlogged || failover_monitor_server(failover, &status) != 0 ||
            !status.writable)
            break;
    }
    return 0;
}

/* The server is asked again, because its status is older than the record. Returns as a store does. */
static int end_doubts(struct failover *failover, struct record *record)
{
    struct record next = *record;
    struct driver_status status;
    int rc;

    if (!decision_has_doubts(record) ||
        failover_monitor_server(failover, &status) != 0 || !status.writable)
        return 0;
    decision_end_doubts(&next, &status.position);
    rc = failover_write_record(failover, STATE_ON_MEMBERS, record, &next);
    if (rc == 0)
        *record = next;
    return rc;
}

enum failover_result failover_keep_serving(struct failover *failover,
                                           struct record *record,
                                           const struct driver_status *status)
{
    enum failover_result result;

    if (!failover_site_admits(failover, record))
        return failover_site_lead(failover);
    failover->out.state = HEALTH_PRIMARY;
    if (failover->policy.strict && status->waits_ms >= DRIVER_PATIENCE_MS) {
        if (status->trouble_code == HEALTH_UNACKNOWLEDGED)
            failover->out.reason =
                health_make_reason(HEALTH_UNACKNOWLEDGED, "");
        else if (status->ackers < status->acks)
            failover->out.reason = health_make_reason(HEALTH_UNFOLLOWED, "");
    }
    int rc = note_unlogged(failover, record, status);

    if (rc == 0)
        rc = end_doubts(failover, record);
    if (rc != 0)
        return failover_write_result(rc);
    result = update_members(failover, record, status);
    if (result != FAILOVER_DONE || failover_read_record(failover, record) != 0)
        return result;
    result = failover_copy_send(failover, record);
    if (result != FAILOVER_DONE || status->trouble[0] == '\0')
        return result;
    failover->out.state = HEALTH_WAITING;
    failover_explain(failover, "%s", status->trouble);
    return FAILOVER_WAITS;
}
