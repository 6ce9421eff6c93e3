#include "daemon/core/core.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/core/abreast.h"
#include "daemon/core/barrier.h"
#include "daemon/core/batch.h"
#include "daemon/core/blocked.h"
#include "daemon/core/boot.h"
#include "daemon/core/client.h"
#include "daemon/core/commit.h"
#include "daemon/core/create.h"
#include "daemon/core/durability.h"
#include "daemon/core/election.h"
#include "daemon/core/expiry.h"
#include "daemon/core/force.h"
#include "daemon/core/forward.h"
#include "daemon/core/full.h"
#include "daemon/core/gate.h"
#include "daemon/core/handover.h"
#include "daemon/core/held.h"
#include "daemon/core/intake.h"
#include "daemon/core/leftover.h"
#include "daemon/core/membership.h"
#include "daemon/core/pair.h"
#include "daemon/core/promise.h"
#include "daemon/core/removal.h"
#include "daemon/core/replicate.h"
#include "daemon/core/revoke.h"
#include "daemon/core/rival.h"
#include "daemon/core/score.h"
#include "daemon/core/snapshot.h"
#include "daemon/core/state.h"
#include "daemon/core/transfer.h"
#include "daemon/core/upgrade.h"
#include "daemon/core/view.h"
#include "daemon/core/voters.h"
#include "daemon/keyspace/command.h"
#include "daemon/keyspace/reply_size.h"
#include "lib/mem.h"

/* No group reaches this epoch. A message that claims a higher one is ignored, so epochs
 * never overflow. */
#define CORE_EPOCH_MAX (1ull << 62)

static const char SILENT[] = "-CLUSTERDOWN this replica does not serve\r\n";

int core_open(struct core **out, const struct core_options *options,
              const struct core_boot *boot)
{
    struct core *core = mem_calloc(1, sizeof(*core));

    *out = NULL;
    assert(options->format < FORMAT_PARTS || options->part_bytes > 0);
    core->options = *options;
    core->why = "this replica is not connected to Corosync";
    forward_end(core);
    core->tuning.promoted_max = 1;
    int rc = boot_open(core, boot);
    if (rc != 0) {
        core_close(core);
        return rc;
    }
    if (core->machine.mode != 0 && core->machine.mode != options->mode)
        core_refuse(core,
                    "the group was created with the other mode: set mode back");
    else if (core->promise.quarantined)
        core_quarantine(core);
    *out = core;
    return 0;
}

void core_resume(struct core *core)
{
    if (core_is_silent(core))
        return;
    gate_resume(core);
    score_resume(core);
}

/* The run is over: every client that waits for a write is told what is known. */
static void core_end_writes(struct core *core)
{
    forward_end(core);
    held_end(core);
}

void core_close(struct core *core)
{
    struct effects unheard = {0};

    if (core == NULL)
        return;
    core->effects = &unheard;
    core_end_writes(core);
    blocked_end(core, "");
    durability_end(core, "");
    barrier_end(core);
    effects_free(&unheard);
    batch_free(&core->barrier.asked);
    batch_free(&core->barrier.waiting);
    table_free(&core->lines);
    snapshot_end(core->transfer.reader, NULL);
    region_clear(&core->transfer.bytes);
    sessions_free(&core->replicate.tail);
    peers_free(&core->peers);
    log_free(&core->log);
    backlog_free(&core->backlog);
    machine_free(&core->machine);
    free(core->trail);
    free(core);
}

/* ---- events ---- */

static void on_connected(struct core *core)
{
    core->connected = true;
    core->run++;
    replicate_begin(core);
    pair_begin(core);
    promise_store(core);
    if (core->resetting) {
        core_disk(core, EFFECT_RESET, NULL, 0);
        core->resetting = false;
        promise_store(core);
    }
    struct peer *self = peers_row(&core->peers, &core->uuid);
    self->node = core->options.node;
    self->run = core->run;
}

static void on_disconnected(struct core *core)
{
    core->connected = false;
    core->quorate = false;
    peers_set_members(&core->peers, NULL, 0);
    gate_suspend(core);
    core_end_writes(core);
    view_wait(core, "this replica is not connected to Corosync");
    core->role = CORE_ROLE_OFFLINE;
}

static void on_message(struct core *core, const struct message *message,
                       struct peer *peer, struct core_member from, bool by_lane)
{
    switch (message->type) {
    case WIRE_HELLO:
        view_on_hello(core, message, peer);
        create_on_hello(core, message);
        break;
    case WIRE_VIEW:
        view_on_view(core, message, peer);
        handover_on_view(core, message);
        break;
    case WIRE_READY:
        view_on_ready(core, message, peer);
        break;
    case WIRE_APPEND:
        view_on_append(core, message, from, by_lane);
        replicate_on_append(core, message);
        abreast_on_append(core, message);
        break;
    case WIRE_ACK:
        commit_on_ack(core, message, peer);
        break;
    case WIRE_FETCH:
        replicate_on_fetch(core, message);
        transfer_on_fetch(core, message);
        break;
    case WIRE_FORWARD:
        forward_on_forward(core, message);
        break;
    case WIRE_BARRIER:
        barrier_on_barrier(core, message);
        break;
    case WIRE_ANSWER:
        barrier_on_answer(core, message, peer);
        break;
    case WIRE_HANDOVER:
        view_on_handover(core, message);
        break;
    case WIRE_OFFER:
        transfer_on_offer(core, message);
        break;
    case WIRE_PULL:
        transfer_on_pull(core, message);
        break;
    case WIRE_CHUNK:
        transfer_on_chunk(core, message);
        break;
    case WIRE_ABLE:
        upgrade_on_able(message, peer);
        break;
    case WIRE_COMMITTED:
        abreast_on_committed(core, message);
        break;
    }
}

/* Queued messages outlive a view change and are delivered in the next one, so
 * all but these are heard only at or above P. */
static bool message_outlives_views(enum wire_type type)
{
    return type == WIRE_HELLO || type == WIRE_PULL || type == WIRE_CHUNK;
}

/* A blank replica belongs to no group: it may be named a voter of one (HELLO)
 * or follow a leader (APPEND). Any other hears only its own group, and the
 * blank. */
static bool message_is_for(const struct core *core,
                           const struct message *message)
{
    if (uuid_is_none(&core->group))
        return message->type == WIRE_HELLO || message->type == WIRE_APPEND;
    if (uuid_is_none(&message->group))
        return message->type == WIRE_HELLO;
    return uuid_equal(&core->group, &message->group);
}

static void on_deliver(struct core *core, const struct core_event *event)
{
    struct message message;

    if (core->role == CORE_ROLE_OFFLINE ||
        wire_decode(event->u.deliver.data, event->u.deliver.len, &message) !=
            0 ||
        message.epoch > CORE_EPOCH_MAX)
        return;
    if (!message_is_for(core, &message)) {
        rival_on_message(core, &message);
        create_on_other_group(core, &message);
        force_on_message(core, &message);
        if (!message_is_for(core, &message))
            return;
    }
    view_on_heard(core, &message);
    if (message.epoch < core->promise.epoch &&
        !message_outlives_views(message.type))
        return;
    if (core_is_me(core, &message.sender) && message.run != core->run)
        return;
    struct peer *peer =
        peers_hear(&core->peers, &message, event->u.deliver.sender,
                   core->now_ns);
    if (peer == NULL)
        return;
    /* A leader that speaks as a new run has started anew: its lead is over. */
    if (core->role == CORE_ROLE_FOLLOWER &&
        message.run > core->view.leader_run &&
        uuid_equal(&message.sender, &core->view.leader))
        view_wait(core, "the leader was restarted");
    on_message(core, &message, peer, event->u.deliver.sender,
               event->u.deliver.by_lane);
}

static void on_event(struct core *core, const struct core_event *event)
{
    switch (event->kind) {
    case CORE_CONNECTED:
        on_connected(core);
        break;
    case CORE_DISCONNECTED:
        on_disconnected(core);
        break;
    case CORE_MEMBERS:
        peers_set_members(&core->peers, event->u.members.list,
                          event->u.members.count);
        view_on_members(core);
        break;
    case CORE_DELIVER:
        on_deliver(core, event);
        break;
    case CORE_REROUTED:
        core->lanes = event->u.lanes;
        view_on_rerouted(core);
        replicate_on_rerouted(core);
        forward_on_rerouted(core);
        barrier_on_rerouted(core);
        break;
    case CORE_QUORUM:
        core->quorate = event->u.quorate;
        break;
    case CORE_CLIENT:
        client_on_event(core, event);
        break;
    case CORE_GONE:
        blocked_on_gone(core, event->u.request);
        durability_on_gone(core, event->u.request);
        break;
    case CORE_SETTLE:
        break;
    case CORE_TICK:
        view_on_tick(core);
        break;
    case CORE_STORED:
        core->stored_op = event->u.stored.op;
        backlog_stored(&core->backlog, core->stored_op);
        log_durable(&core->log, core->stored_op); /* moves the log's mark */
        voters_on_stored(core);
        break;
    case CORE_DISK:
        core->full = event->u.full;
        break;
    case CORE_SNAPSHOT_DONE:
        transfer_on_snapshot_done(core, event);
        break;
    case CORE_READ_DONE:
        transfer_on_read_done(core, event);
        break;
    case CORE_MARKED:
        pair_on_marked(core, event->u.mark);
        break;
    case CORE_FENCED:
        pair_on_fenced(core, event->u.node);
        break;
    case CORE_TUNE:
        core->tuning = event->u.tuning;
        break;
    }
}

/* What can still be said once this replica is silent: no. */
static void on_event_silent(struct core *core, const struct core_event *event)
{
    if (event->kind != CORE_CLIENT)
        return;
    if (event->u.client.kind == CORE_LEAVE)
        effects_add(core->effects, EFFECT_LEAVE);
    if (event->u.client.kind == CORE_DEMOTE ||
        event->u.client.kind == CORE_LEAVE)
        core_reply_text(core, event->u.client.request, OUTCOME_OK, "+OK\r\n");
    else
        core_reply_text(core, event->u.client.request, OUTCOME_REFUSED, SILENT);
}

static uint64_t core_deadline(const struct core *core)
{
    uint64_t deadlines[] = {
        view_deadline(core),     replicate_deadline(core),
        forward_deadline(core),  barrier_deadline(core),
        transfer_deadline(core), handover_deadline(core),
        score_deadline(core),    pair_deadline(core),
        rival_deadline(core),    removal_deadline(core),
        blocked_deadline(core),  expiry_deadline(core),
        commit_deadline(core),   durability_deadline(core),
        upgrade_deadline(core),  election_deadline(core),
        held_deadline(core),     leftover_deadline(core),
    };
    uint64_t earliest = core->tidies ? core->now_ns + 1 : STATE_NEVER;

    for (size_t i = 0; i < sizeof(deadlines) / sizeof(deadlines[0]); i++) {
        if (deadlines[i] < earliest)
            earliest = deadlines[i];
    }
    return earliest;
}

static void core_set_timer(struct core *core)
{
    uint64_t deadline =
        core_is_silent(core) ? STATE_NEVER : core_deadline(core);

    if (deadline == core->timer_ns)
        return;
    core->timer_ns = deadline;
    effects_add(core->effects, EFFECT_SET_TIMER)->at_ns = deadline;
}

/* What was proposed or learnt goes out, is acknowledged, committed and applied. */
static void core_settle_log(struct core *core)
{
    replicate_settle(core);
    commit_settle(core);
}

/* Each room does what can be done now, those first by which others go. */
static void core_settle(struct core *core)
{
    view_settle(core);
    create_settle(core);
    core_settle_log(core);
    transfer_settle(core);
    removal_settle(core);
    membership_settle(core);
    upgrade_settle(core);
    pair_settle(core);
    election_settle(core);
    handover_settle(core);
    rival_settle(core);
    revoke_settle(core);
    gate_settle(core);
    barrier_settle(core);
    durability_settle(core);
    forward_time_out(core);
    held_settle(core);
    blocked_settle(core);
    leftover_settle(core);
    forward_settle(core);
    expiry_settle(core);
    core_settle_log(core); /* what was proposed just now goes out at once */
    transfer_snapshot_due(core); /* nothing more is applied in this step */
    view_explain(core);
}

/* A part in each tick. If all events had one, a queue of them would wait for as many
 * parts. But no tick comes while there is always a message: so steps with much work have
 * one too, and others now and then. */
static void core_tidy(struct core *core, const struct core_event *event)
{
    enum { TIDY_MS = 5 };

    if (core->tidies && event->kind != CORE_TICK &&
        core->spent < core->options.batch_bytes / 2 &&
        core->now_ns < core->tidied_ns + TIDY_MS * STATE_MS)
        return;
    core->tidied_ns = core->now_ns;
    core->tidies = keyspace_tidy(&core->machine.keyspace);
    core->tidies = log_tidy(&core->log) || core->tidies;
}

/* It says no to everybody that still waits, and then nothing more. */
static void core_fall_silent(struct core *core)
{
    gate_end(core, OUTCOME_REFUSED, SILENT);
    core_end_writes(core);
    blocked_end(core, SILENT);
    durability_end(core, SILENT);
    barrier_end(core);
    removal_end(core);
    effects_add(core->effects, EFFECT_MESSAGES); /* no more will come */
    if (core->role == CORE_ROLE_LEFT)
        effects_add_data(core->effects, EFFECT_LEAVE, core->why,
                         strlen(core->why));
}

/* Many clients' commands become one message; and nothing becomes possible by a
 * client that is gone. */
static bool core_holds(const struct core_event *event)
{
    return event->kind == CORE_GONE ||
           (event->kind == CORE_CLIENT && event->u.client.hold);
}

void core_step(struct core *core, const struct core_event *event,
               struct effects *effects)
{
    bool was_silent = core_is_silent(core);

    core->effects = effects;
    core->spent = 0;
    core->now_ns = event->now_ns;
    core->wall_ms = event->wall_ms;
    core->listened = event->listened;
    if (was_silent) {
        on_event_silent(core, event);
    } else {
        on_event(core, event);
        if (!core_is_silent(core) && !core_holds(event)) {
            core_settle(core);
            core_tidy(core, event);
        }
        if (core_is_silent(core))
            core_fall_silent(core);
    }
    score_settle(core, core_is_silent(core));
    /* What is due already comes yet, and only a step that settles has done it. */
    if (core_is_silent(core) || !core_holds(event) ||
        core->timer_ns > core->now_ns)
        core_set_timer(core);
    core->effects = NULL;
}

/* ---- what can be seen ---- */

void core_snapshot(const struct core *core, struct buf *out)
{
    machine_encode(out, &core->machine);
}

struct stream_source core_snapshot_source(const struct core *core)
{
    return machine_source(&core->machine);
}

struct core_contents core_contents(const struct core *core)
{
    const struct machine *machine = &core->machine;

    return (struct core_contents){machine->mode, machine->at.epoch,
                                  machine->at.seq,
                                  machine->keyspace.keys.count};
}

/* With a full disk: its clients' writes become durable at the others, and it
 * hears of that. */
static bool core_writes_elsewhere(const struct core *core)
{
    return core->role == CORE_ROLE_FOLLOWER && full_steps_aside(core) &&
           !core_is_ahead(core);
}

void core_status(const struct core *core, struct core_status *status)
{
    struct log_point last = log_last(&core->log);

    memset(status, 0, sizeof(*status));
    status->role = core->role;
    status->why =
        core->full != NULL && !core_is_silent(core) ? core->full : core->why;
    status->uuid = core->uuid;
    status->former = core->former;
    status->lost = core->lost;
    status->group = core->group;
    status->run = core->run;
    status->promised = core->promise.epoch;
    status->epoch = core->view.epoch;
    status->leader = core->view.leader;
    status->first_seq = core->log.base.seq + 1;
    status->last_seq = last.seq;
    status->last_epoch = last.epoch;
    status->last_hash = last.hash;
    struct log log = core->log; /* log_durable moves its own mark */
    status->durable_seq = log_durable(&log, core->stored_op);
    status->matched_seq = core->replicate.matched_seq;
    status->commit_seq = core->commit_seq;
    status->applied_seq = core->machine.at.seq;
    status->applied_hash = core->machine.at.hash;
    status->bytes = core->machine.keyspace.bytes;
    status->state_digest = machine_digest(&core->machine);
    status->voter = core_is_voter(core);
    status->quorate = core->quorate;
    status->open = core->gate.token != 0;
    status->replaced = core->gate.replaced;
    status->resuming = core->gate.resumes;
    status->writable = status->open && core->why[0] == '\0' &&
                       (core->full == NULL || core_writes_elsewhere(core));
    status->alone = pair_alone(core) && core->quorate && !core->leaving;
    status->rival = rival_heard(core);
    const struct promotion *own =
        promotions_of(&core->machine.promotions, &core->uuid);
    status->promoted = own != NULL && own->run == core->run;
    status->token = status->promoted ? own->token : 0;
    status->pending = core->pending.count;
    status->score = core->score.value;
    status->format =
        core->machine.format == 0 ? FORMAT_FIRST : core->machine.format;
    status->disk_full = core->full != NULL && !core_is_silent(core);
    status->lanes = core->lanes;
    status->counters = core->counters;
}

bool core_entry(const struct core *core, uint64_t seq, struct entry *entry,
                uint64_t *hash)
{
    const struct log_item *item = log_at(&core->log, seq);

    if (item == NULL)
        return false;
    *entry = item->entry;
    *hash = item->hash;
    return true;
}

const char *core_refuses(const struct core *core, const struct core_arg *argv,
                         size_t argc)
{
    const struct command *command = command_find(argv, argc, NULL);

    if (core_is_silent(core))
        return SILENT;
    if (argc > COMMAND_ARGS_MAX)
        return CLIENT_ARGUMENTS;
    if (command == NULL || command->effect == COMMAND_READS)
        return NULL;
    return intake_refuses(core, command, argv, argc);
}

size_t core_reply_size(const struct core *core, const struct core_arg *argv,
                       size_t argc)
{
    return reply_size(&core->machine.keyspace, argv, argc);
}

uint64_t core_changed(const struct core *core, const void *name, size_t len)
{
    return keyspace_changed(&core->machine.keyspace, name, len);
}

void core_configuration(const struct core *core, struct config *newest,
                        struct config *committed)
{
    *newest = core->config;
    if (committed != NULL)
        *committed = core->committed;
}

bool core_is_wanted(const struct core *core)
{
    return core->gate.wanted;
}

void core_online(const struct core *core, struct buf *text)
{
    const struct peers *peers = &core->peers;
    const char *blank = "";
    uint32_t last = 0, next;

    do {
        next = 0;
        for (size_t i = 0; i < peers->member_count; i++) {
            uint32_t node = peers->members[i].node;
            if (node > last && (next == 0 || node < next))
                next = node;
        }
        if (next > 0)
            buf_printf(text, "%s%" PRIu32, blank, next);
        blank = " ";
        last = next;
    } while (next > 0);
}
