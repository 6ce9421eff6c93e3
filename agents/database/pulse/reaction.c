#include "agents/database/pulse/reaction.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <syslog.h>

#include "agents/common/paths.h"
#include "agents/database/fast/fast.h"
#include "agents/database/fast/simulation.h"
#include "agents/database/node/events.h"
#include "agents/database/node/role.h"
#include "agents/database/node/turn.h"
#include "agents/database/pulse/remedy.h"
#include "agents/database/report/pulse.h"
#include "agents/database/runtime/incident.h"
#include "lib/event.h"

enum {
    PAUSE_MS = 50,
    RENEW_MS = 1000,
    ROUND_MS = 100,
    GROUP_MS = 2000,
    PERMIT_MS = 5000,
    TAKEOVER_MS = 15000
};

#define NOTE_LASTS_MS "4000"

/* --- the note --- */

static void write_note(const struct ocf *ocf, const struct pulse_sheet *sheet)
{
    static const char *const names[PULSE_FAULTS] = {"", "server", "disk",
                                                    "link"};
    struct record_store_conn store;
    char text[PULSE_WHY_BYTES + 32];

    record_store_open(&store, ocf_text(ocf, DATABASE_GROUP), ocf_instance(ocf),
                      ocf_now_ms() + GROUP_MS);
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    const char *key = GROUP_KEY(&store, STALL_KEY, self);

    snprintf(text, sizeof text, "%s %" PRIu64 " %s", names[sheet->view.fault],
             event_now_ms() - (ocf_now_ms() - sheet->since_ms), sheet->why);
    if (sheet->view.fault == PULSE_WELL)
        GROUP_QUERY(&store, "DEL", key);
    else
        GROUP_QUERY(&store, "SET", key, text, "PX", NOTE_LASTS_MS);
    if (sheet->view.fault == PULSE_SERVER || sheet->view.fault == PULSE_DISK)
        record_store_alert_primary(&store, self);
    record_store_close(&store);
}

void reaction_note(struct ocf *ocf)
{
    enum pulse_fault noted = PULSE_WELL;
    struct pulse_sheet sheet;
    uint64_t due_ms = 0;
    bool unfit = false;

    while ((sheet = pulse_read(ocf)).view.fault != PULSE_WELL) {
        if (sheet.view.fault != noted || ocf_now_ms() >= due_ms) {
            due_ms = ocf_now_ms() + RENEW_MS;
            write_note(ocf, &sheet);
        }
        if (sheet.view.fault != noted)
            ocf_log(ocf, LOG_WARNING, "this node does not serve: %s",
                    sheet.why);
        if (sheet.view.unfit && !unfit && role_is_held(ocf))
            incident_note(ocf, EVENT_CLOSED, "the primary cannot serve: %s",
                          sheet.why);
        unfit = sheet.view.unfit;
        noted = sheet.view.fault;
        poll(NULL, 0, PAUSE_MS);
    }
    write_note(ocf, &sheet);
    if (sheet.proven_ms != 0)
        ocf_log(ocf, LOG_NOTICE, "this node serves again");
}

/* --- the remedy --- */

struct episode {
    struct action action;
    struct remedy_facts facts;
    /*
     * A node counts as noted for a while after its note has ended. A shared
     * fault does not end on all nodes at once, and the first to recover must
     * not look like a reason to fail over.
     */
    uint64_t noted_until_ms[RECORD_NODES];
    uint64_t permit_ms;   /* until when `refusal` holds */
    const char *refusal;  /* of a failover; NULL: it is allowed */
    uint64_t promoted_ms; /* when a node was last seen to be promoted */
    uint64_t ending_ms;   /* when a takeover first waited for a restart */
    bool moving;
};

/*
 * False until this node's own note is in the group. Before that, the notes of
 * other nodes with the same fault may not have arrived either, and those nodes
 * would look well.
 */
static bool read_group(struct episode *episode)
{
    struct action *action = &episode->action;
    struct remedy_facts *facts = &episode->facts;

    action->store.deadline_ms = ocf_now_ms() + GROUP_MS;
    if (record_store_group.read(&action->store, &facts->record) != 0 ||
        record_store_group.read_health(&action->store, &facts->record,
                                       facts->health) != 0 ||
        !pulse_is_noted(&action->store, action->self))
        return false;
    for (size_t i = 0; i < facts->record.count; i++) {
        const char *node = facts->record.nodes[i].name;

        if (pulse_is_noted(&action->store, node))
            episode->noted_until_ms[i] = ocf_now_ms() + JUDGEMENT_RECOVERY_MS;
        facts->noted[i] = ocf_now_ms() < episode->noted_until_ms[i];
        /*
         * Do not count on a standby whose voter is silent, even if it is still
         * online: Corosync takes seconds to notice a cut. If the server here
         * were killed for that standby, no node would serve.
         */
        if (!action->failover.is_online(action, node) ||
            (facts->pulse.fault != PULSE_LINK && !facts->noted[i] &&
             action->failover.falters(action, node)))
            facts->health[i] = (struct health){.state = HEALTH_UNKNOWN};
        if (facts->health[i].promoted)
            episode->promoted_ms = ocf_now_ms();
    }
    facts->vacant_ms = ocf_now_ms() - episode->promoted_ms;
    return action->store.why[0] == '\0';
}

static bool read_facts(struct episode *episode)
{
    const struct ocf *ocf = episode->action.ocf;
    struct remedy_facts *facts = &episode->facts;
    struct program_seen program;

    program_look(ocf, &program);
    facts->pulse = pulse_look(ocf);
    if (!read_group(episode))
        return false;
    facts->self = episode->action.self;
    facts->nofailover = episode->action.nofailover;
    facts->promoted = program.promoted;
    facts->has_role = role_is_held(ocf);
    facts->endures_disk =
        !fast_is_wanted(ocf) && !ocf_given(ocf, DATABASE_STALL);
    facts->pulse = pulse_look(ocf);
    return program.state == PROGRAM_RUNS;
}

const char *reaction_find_refusal(struct action *action)
{
    struct simulation simulation;

    if (!pulse_may_move(&action->store))
        return "there have been too many lately";
    if (!simulation_ask(paths_run_dir(), ocf_instance(action->ocf),
                        action->self, action->self, &simulation))
        return "`crm_simulate --live-check --run` gives no result";
    if (!simulation.managed)
        return "Pacemaker does not manage this database";
    return simulation.promotes ? NULL : "Pacemaker would promote no other node";
}

/*
 * Asking Pacemaker takes so long that the facts are out of date afterwards. So
 * this only stores the answer, and the next round acts on it with new facts.
 */
static bool begin_failover(struct episode *episode)
{
    struct action *action = &episode->action;

    if (ocf_now_ms() >= episode->permit_ms) {
        const char *refusal = reaction_find_refusal(action);

        if (refusal != NULL && refusal != episode->refusal)
            ocf_log(action->ocf, LOG_WARNING, "no failover: %s", refusal);
        episode->refusal = refusal;
        episode->permit_ms = ocf_now_ms() + PERMIT_MS;
        return false;
    }
    if (episode->refusal != NULL)
        return false;
    pulse_count_move(&action->store);
    ocf_log(action->ocf, LOG_WARNING,
            "Pacemaker is asked to promote another node");
    return true;
}

static void apply(struct episode *episode, enum remedy remedy)
{
    const struct ocf *ocf = episode->action.ocf;

    if ((remedy == REMEDY_MOVE || remedy == REMEDY_FAIL) && !episode->moving) {
        episode->moving = begin_failover(episode);
        if (!episode->moving)
            remedy = REMEDY_NONE;
    }
    if (remedy == REMEDY_NONE)
        episode->moving = false;
    if (remedy == REMEDY_FAIL || remedy == REMEDY_EVICT) {
        struct pulse_sheet sheet = pulse_read(ocf);

        if (!sheet.view.unfit)
            return;
        /*
         * Date the failure in the history now. The note of the stall ends when
         * the server is killed, and the outage would seem to begin with the
         * kill.
         */
        if (remedy == REMEDY_FAIL)
            events_note_primary(&episode->action, FAILOVER_FAILED);
        program_abandon(ocf);
        ocf_log(ocf, LOG_WARNING, "the server is killed: %s", sheet.why);
    } else {
        role_withhold(ocf, remedy != REMEDY_NONE);
    }
    if (remedy == REMEDY_FAIL || remedy == REMEDY_EVICT ||
        remedy == REMEDY_RESIGN)
        role_tell(ocf, ROLE_LOST);
}

/*
 * Ends this node's hanging monitor, so that Pacemaker can restart the server
 * that a takeover waits for. It does so only for TAKEOVER_MS: if the takeover
 * does not succeed, a monitor has to time out.
 */
static void free_pacemaker(struct episode *episode)
{
    if (!remedy_delays_restart(&episode->facts))
        return;
    if (episode->ending_ms == 0)
        episode->ending_ms = ocf_now_ms();
    if (ocf_now_ms() < episode->ending_ms + TAKEOVER_MS)
        turn_interrupt_monitor(episode->action.ocf);
}

void reaction_remedy(struct ocf *ocf)
{
    struct episode episode = {.promoted_ms = ocf_now_ms()};

    while (pulse_look(ocf).fault != PULSE_WELL) {
        ocf_renew_deadline(ocf);
        action_begin_apart(&episode.action, ocf);
        if (read_facts(&episode)) {
            free_pacemaker(&episode);
            apply(&episode, remedy_choose(&episode.facts));
        }
        action_end(&episode.action);
        poll(NULL, 0, ROUND_MS);
    }
    ocf_renew_deadline(ocf);
    role_withhold(ocf, false);
}
