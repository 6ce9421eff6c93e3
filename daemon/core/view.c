#include "daemon/core/view.h"

#include <string.h>

#include "daemon/core/forward.h"
#include "daemon/core/hello.h"
#include "daemon/core/lead.h"
#include "daemon/core/membership.h"
#include "daemon/core/pair.h"
#include "daemon/core/promise.h"
#include "daemon/core/replicate.h"
#include "daemon/core/rival.h"
#include "daemon/core/transfer.h"
#include "daemon/core/voters.h"

enum {
    VIEW_DOUBLINGS = 3, /* of leader_timeout, for an election at most */
    VIEW_SILENCES = 4,  /* of silence_ns, after false alarms at most */
    VIEW_VOTE_MS = 200  /* for a vote to arrive, besides the time of its disk */
};

/* The view is over: what was learnt in it counts no more. */
static void view_end(struct core *core)
{
    struct view *view = &core->view;

    view->epoch = 0;
    memset(&view->leader, 0, sizeof(view->leader));
    view->leader_run = 0;
    memset(&view->leader_member, 0, sizeof(view->leader_member));
    view->alone = false;
    view->said = false;
    view->chosen_run = 0;
    view->tied_epoch = 0;
    view->tie_ns = 0;
    view->handover_ns = 0;
    replicate_reset(core);
    membership_reset(core);
    transfer_reset(core);
}

void view_wait(struct core *core, const char *why)
{
    struct view *view = &core->view;

    core->role =
        uuid_is_none(&core->group) ? CORE_ROLE_BLANK : CORE_ROLE_WAITING;
    core->why = why;
    view_end(core);
    view->ranked_ns = 0;
    hello_soon(core);
}

/* ---- an election's time ---- */

/* The wait for the others begins when the promise is stored. */
static void view_promise(struct core *core, uint64_t epoch)
{
    core->view.promised_ns = core->now_ns;
    core->view.deadline_ns = STATE_NEVER;
    promise_make(core, epoch);
}

/* The others have to store a promise too. The limit keeps one stalled flush from
 * delaying the next election; no latency is too long for it, as late votes count. */
static void view_set_deadline(struct core *core)
{
    struct view *view = &core->view;
    uint64_t most = core->options.leader_timeout_ns << VIEW_DOUBLINGS;
    uint64_t wait = core->options.leader_timeout_ns;

    for (unsigned i = 1; i < view->attempt && wait < most; i++)
        wait *= 2;
    wait += view->store_ns;
    view->deadline_ns = core->now_ns + (wait < most ? wait : most);
}

/* By then the votes are in, if the others' disks are like this one. */
static uint64_t view_soon_ns(const struct core *core)
{
    return core->now_ns + core->view.store_ns + VIEW_VOTE_MS * STATE_MS;
}

static bool view_is_electing(const struct core *core)
{
    return core->role == CORE_ROLE_CANDIDATE || core->role == CORE_ROLE_VOTED;
}

/* ---- candidates ---- */

static void view_stand(struct core *core)
{
    core->role = CORE_ROLE_CANDIDATE;
    core->why = "this replica asks for the lead";
    core->view.leader = core->uuid;
    core->view.leader_run = core->run;
    core->view.chosen = core->uuid;
    core->view.chosen_run = core->run;
}

void view_campaign(struct core *core, uint64_t epoch)
{
    view_end(core);
    peers_forget_view(&core->peers);
    view_stand(core);
    core->view.attempt++;
    view_promise(core, epoch);
}

/* Does that run have this one's vote in that epoch, whose leader is not known yet? */
static bool view_has_chosen(const struct core *core, uint64_t epoch,
                            const struct uuid *uuid, uint64_t run)
{
    const struct view *view = &core->view;

    return (view_is_electing(core) || core->role == CORE_ROLE_WAITING) &&
           epoch == core->promise.epoch && view->chosen_run != 0 &&
           view->chosen_run == run && uuid_equal(&view->chosen, uuid);
}

static bool view_asks_for(const struct core *core, uint64_t epoch)
{
    return view_has_chosen(core, epoch, &core->uuid, core->run);
}

/* An election that had timed out goes on. */
static void view_resume(struct core *core)
{
    if (core->role != CORE_ROLE_WAITING)
        return;
    core->view.said = true;
    view_stand(core);
    view_set_deadline(core);
}

static void candidate_say(struct core *core)
{
    struct message message = core_message(core, WIRE_VIEW, core->promise.epoch);

    message.point = log_last(&core->log);
    core_multicast(core, &message);
}

static bool peer_is_ready(const struct peer *peer, uint64_t epoch)
{
    return peer->ready_epoch == epoch;
}

static void view_lead(struct core *core)
{
    struct view *view = &core->view;

    core->role = CORE_ROLE_LEADER;
    core->why = "";
    view->alone = !voters_majority(core, peer_is_ready, core->promise.epoch);
    view->epoch = core->promise.epoch;
    view->attempt = 0;
    view->heard_ns = core->now_ns;
    view->handover_retry_ns = core->now_ns;
    core->counters.views++;
    pair_vote(core, view->epoch);
    replicate_lead(core);
    forward_rewind(core);
}

static void candidate_settle(struct core *core)
{
    struct view *view = &core->view;

    if (!promise_is_stored(core) || !core->quorate)
        return;
    if (!view->said) {
        candidate_say(core);
        view->said = true;
        /* Who waited may be storing its vote from now on: no reason to ask again. */
        peers_forget_view(&core->peers);
        struct peer *self = peers_find(&core->peers, &core->uuid);
        if (self != NULL)
            self->ready_epoch = core->promise.epoch;
    }
    if (view->tied_epoch != 0 && view->tie_ns == 0)
        view->tie_ns = view_soon_ns(core);
    if (lead_has_enough(core, peer_is_ready, core->promise.epoch))
        view_lead(core);
}

void view_on_handover(struct core *core, const struct message *message)
{
    if (core->role == CORE_ROLE_FOLLOWER && core->quorate && !core->leaving &&
        core->full == NULL && lead_is_of(core, message) &&
        core_is_me(core, &message->to) && message->to_run == core->run &&
        core_is_voter(core))
        view_campaign(core, core->promise.epoch + 1);
}

/* ---- voters ---- */

/* May that candidate lead, by our log? (Raft, section 5.4.1.) Two logs that
 * end at one place must also be one history. */
static bool view_agrees(const struct core *core, const struct log_point *theirs)
{
    struct log_point own = log_last(&core->log);
    int order = log_compare(theirs, &own);

    return order > 0 || (order == 0 && theirs->hash == own.hash);
}

static void view_vote(struct core *core, uint64_t epoch,
                      const struct peer *candidate)
{
    struct view *view = &core->view;

    view_end(core);
    peers_forget_view(&core->peers);
    core->role = CORE_ROLE_VOTED;
    core->why = "this replica waits for the leader that it voted for";
    view->leader = view->chosen = candidate->uuid;
    view->leader_run = view->chosen_run = candidate->run;
    view->leader_member = candidate->member;
    pair_vote(core, epoch);
    if (epoch > core->promise.epoch)
        view_promise(core, epoch);
    else if (view->deadline_ns != STATE_NEVER)
        view_set_deadline(core);
}

/* Another replica asks for that epoch, and does not get this candidate's vote. */
static void view_tie(struct core *core, uint64_t epoch)
{
    view_resume(core);
    if (core->view.tied_epoch < epoch)
        core->view.tied_epoch = epoch;
}

/* Two ask for the same epoch. Only a candidate itself counts its own vote, so one that
 * withdraws still has that vote to give. Of two that have both said VIEW, the better log
 * remains, then the lower node. */
static void view_on_same_epoch(struct core *core, const struct message *message,
                               const struct peer *peer)
{
    struct log_point own = log_last(&core->log);
    bool said = core->view.said || core->role == CORE_ROLE_WAITING;
    int order = log_compare(&message->point, &own);

    if (order < 0 || (order == 0 && said && message->node > core->options.node))
        view_tie(core, message->epoch);
    else if (view_agrees(core, &message->point))
        view_vote(core, message->epoch, peer);
}

/* This replica may have to ask in the place of a candidate whose log is behind. That one
 * says no HELLO for now, so its VIEW counts as one. */
static void view_refuse(struct core *core, const struct message *message,
                        struct peer *peer)
{
    if (core->role == CORE_ROLE_LEADER || message->epoch <= core->promise.epoch)
        return;
    if (core->role == CORE_ROLE_CANDIDATE)
        view_tie(core, message->epoch);
    peer->hello = true;
    peer->hello_ns = core->now_ns;
    peer->group = message->group;
    peer->promised = message->epoch;
    peer->last = message->point;
    peer->leads = false;
    peer->full = false;
}

void view_on_view(struct core *core, const struct message *message,
                  struct peer *peer)
{
    if (!core->quorate || core_is_me(core, &message->sender))
        return;
    if (view_asks_for(core, message->epoch))
        view_on_same_epoch(core, message, peer);
    else if (!view_agrees(core, &message->point))
        view_refuse(core, message, peer);
    else if (message->epoch > core->promise.epoch)
        view_vote(core, message->epoch, peer);
}

/* The candidate that has this replica's vote has withdrawn for another, whose log is not
 * behind its own, and so not behind ours. The vote goes along. */
static void view_move_vote(struct core *core, const struct message *message)
{
    const struct peer *next = peers_find(&core->peers, &message->to);

    if (core->quorate && next != NULL && next->run == message->to_run &&
        !core_is_me(core, &next->uuid))
        view_vote(core, message->epoch, next);
}

static void voted_say(struct core *core)
{
    struct message message =
        core_message(core, WIRE_READY, core->promise.epoch);

    message.to = core->view.leader;
    message.to_run = core->view.leader_run;
    core_multicast(core, &message);
}

void view_on_ready(struct core *core, const struct message *message,
                   struct peer *peer)
{
    peer->hello = false; /* it waits for the leader that it voted for */
    if (view_has_chosen(core, message->epoch, &message->sender, message->run))
        view_move_vote(core, message);
    if (!core_is_me(core, &message->to) || message->to_run != core->run)
        return;
    /* This replica has withdrawn, and the voter heard that before it voted. */
    if (core->role == CORE_ROLE_VOTED &&
        message->epoch == core->promise.epoch && core->view.said &&
        core->quorate)
        voted_say(core);
    if (!view_asks_for(core, message->epoch))
        return;
    view_resume(core);
    peer->ready_epoch = message->epoch;
    peer->ready_run = message->run;
}

static void voted_settle(struct core *core)
{
    struct view *view = &core->view;

    if (view->said || !promise_is_stored(core) || !core->quorate)
        return;
    voted_say(core);
    view->said = true;
}

void view_on_rerouted(struct core *core)
{
    if (!core->view.said || !core->quorate)
        return;
    if (core->role == CORE_ROLE_CANDIDATE)
        candidate_say(core);
    else if (core->role == CORE_ROLE_VOTED)
        voted_say(core);
}

/* ---- followers ---- */

static void view_follow(struct core *core, const struct message *message,
                        struct core_member from)
{
    struct view *view = &core->view;
    bool promise = message->epoch > core->promise.epoch;

    view_end(core);
    peers_forget_view(&core->peers);
    if (uuid_is_none(&core->group)) {
        core->group = message->group;
        core->machine.group = message->group;
        promise = true;
    }
    core->role = CORE_ROLE_FOLLOWER;
    core->why = "";
    promise_follow(core, message->epoch);
    view->epoch = message->epoch;
    view->leader = message->sender;
    view->leader_run = message->run;
    view->leader_member = from;
    view->heard_ns = core->now_ns;
    view->attempt = 0;
    view->late_heirs = 0;
    pair_renew(core);
    if (promise)
        promise_store(core);
    forward_rewind(core);
}

void view_on_append(struct core *core, const struct message *message,
                    struct core_member from, bool by_lane)
{
    if (core_is_me(core, &message->sender))
        return; /* of this lead, or of one that is over */
    if (core->role != CORE_ROLE_FOLLOWER || !lead_is_of(core, message))
        view_follow(core, message, from);
    core->view.heard_ns = core->now_ns;
    core->view.by_lane = by_lane;
}

void view_on_hello(struct core *core, const struct message *message,
                   struct peer *peer)
{
    peer->hello = true;
    peer->hello_ns = core->now_ns;
    peer->group = message->group;
    peer->promised = message->epoch;
    peer->last = message->point;
    peer->promoted = (message->flags & WIRE_PROMOTED) != 0;
    peer->lost = (message->flags & WIRE_LOST) != 0;
    peer->leaving = (message->flags & WIRE_LEAVING) != 0;
    peer->leads = (message->flags & WIRE_LEADS) != 0;
    peer->full = (message->flags & WIRE_FULL) != 0;
    peer->former = message->former;
    if ((message->flags & WIRE_SETTLED) != 0) {
        voters_on_told(core, &message->config);
        promise_voters(core);
    }
    /* It may have been starting, or without quorum, when VIEW came. */
    if (core->role == CORE_ROLE_CANDIDATE && core->view.said && core->quorate &&
        message->epoch < core->promise.epoch)
        candidate_say(core);
    if (core->role != CORE_ROLE_LEADER || peer->leads ||
        core_is_me(core, &message->sender))
        return;
    /* Who promised more cannot hear this leader: lead above that. */
    if (message->epoch > core->promise.epoch && core->quorate)
        view_campaign(core, message->epoch + 1);
    else
        replicate_speak(core);
}

void view_on_members(struct core *core)
{
    const struct view *view = &core->view;

    core->view.members_ns = core->now_ns;
    hello_soon(core);
    if (core->role != CORE_ROLE_FOLLOWER && core->role != CORE_ROLE_VOTED)
        return;
    for (size_t i = 0; i < core->peers.member_count; i++) {
        const struct core_member *member = &core->peers.members[i];
        if (member->node == view->leader_member.node &&
            member->pid == view->leader_member.pid)
            return;
    }
    view_wait(core, "the leader left");
}

/* ---- time ---- */

/* How many false alarms still count. */
static unsigned view_alarms(const struct core *core)
{
    uint64_t past =
        (core->now_ns - core->view.alarm_ns) / (VIEW_EASE_S * 1000 * STATE_MS);

    return past < core->view.alarms ? core->view.alarms - (unsigned)past : 0;
}

/* How long false alarms can make the wait for a leader that has a lane. */
static uint64_t view_most_patience_ns(const struct core *core)
{
    uint64_t most = VIEW_SILENCES * core->options.silence_ns;

    return most < core->options.leader_timeout_ns
               ? most
               : core->options.leader_timeout_ns;
}

/* How long the leader may say nothing. */
static uint64_t view_patience_ns(const struct core *core)
{
    uint64_t most = view_most_patience_ns(core);
    uint64_t patience = core->options.silence_ns;

    if (patience == 0 || !core->view.by_lane)
        return core->options.leader_timeout_ns;
    for (unsigned i = view_alarms(core); i > 0 && patience < most; i--)
        patience *= 2;
    return patience < most ? patience : most;
}

void view_on_heard(struct core *core, const struct message *message)
{
    struct view *view = &core->view;

    /* A leader below P is alive, and its followers may refuse their votes. If so, HELLO
     * makes it lead above P. */
    if (view_is_electing(core) && view->said && message->type == WIRE_APPEND &&
        message->epoch < core->promise.epoch &&
        view_soon_ns(core) < view->deadline_ns)
        view->deadline_ns = view_soon_ns(core);
    if (view->silent_run == 0 || message->run != view->silent_run ||
        !uuid_equal(&message->sender, &view->silent) ||
        (message->type != WIRE_APPEND && message->type != WIRE_HELLO))
        return;
    view->silent_run = 0;
    if (core->now_ns - view->silent_ns > view_most_patience_ns(core))
        return;
    view->alarms = view_alarms(core) + 1;
    view->alarm_ns = core->now_ns;
}

/* If the timer is late, this replica has paused, which says nothing about the leader. */
static void view_give_up(struct core *core)
{
    struct view *view = &core->view;
    uint64_t silent_ns = core->now_ns - view->heard_ns;

    if (silent_ns < core->options.leader_timeout_ns &&
        silent_ns < view_patience_ns(core) + core->options.silence_ns) {
        view->silent = view->leader;
        view->silent_run = view->leader_run;
        view->silent_ns = view->heard_ns;
    }
    view_wait(core, "the leader does not answer");
}

static uint64_t view_election_ends_ns(const struct core *core)
{
    const struct view *view = &core->view;

    return view->tie_ns != 0 && view->tie_ns < view->deadline_ns
               ? view->tie_ns
               : view->deadline_ns;
}

/* After a tie the votes may be split: an older build does not withdraw. The voters say no
 * HELLO while they wait, so the remaining candidate asks again without one. */
static void view_time_out(struct core *core)
{
    uint64_t chosen_run = core->view.said ? core->view.chosen_run : 0;

    if (core->view.tied_epoch != 0 && core->quorate && !core->leaving &&
        core->full == NULL) {
        view_campaign(core, core->view.tied_epoch + 1);
        return;
    }
    view_wait(core, "the last election had no result");
    core->view.chosen_run = chosen_run; /* late votes count */
}

void view_on_tick(struct core *core)
{
    const struct view *view = &core->view;

    if (view_is_electing(core) && core->now_ns >= view_election_ends_ns(core))
        view_time_out(core);
    else if (core->role == CORE_ROLE_FOLLOWER &&
             core->now_ns >= view->heard_ns + view_patience_ns(core))
        view_give_up(core);
}

/* Who has a leader says HELLO too while its disk is full, and once when it has
 * room again: nobody gives such a one the lead, or counts on it. Not a leader that
 * cannot commit: what leads and says HELLO is a group that serves (rival.h). */
static bool view_tells_full(const struct core *core)
{
    return (core->full != NULL || core->hello.full_said) &&
           (core->role == CORE_ROLE_FOLLOWER || lead_can_commit(core));
}

void view_settle(struct core *core)
{
    if (view_tells_full(core) &&
        (core->hello.full_said != (core->full != NULL) ||
         core->now_ns >= core->hello.due_ns))
        hello_say(core);
    if (!promise_is_stored(core))
        return;
    if (core->role == CORE_ROLE_OFFLINE && core->connected && core->run != 0)
        view_wait(core, "this replica has just started");
    if ((core->role == CORE_ROLE_WAITING || core->role == CORE_ROLE_BLANK) &&
        core->now_ns >= core->hello.due_ns)
        hello_say(core);
    if (view_is_electing(core) && core->view.deadline_ns == STATE_NEVER) {
        core->view.store_ns = core->now_ns - core->view.promised_ns;
        view_set_deadline(core);
    }
    if (core->role == CORE_ROLE_CANDIDATE)
        candidate_settle(core);
    if (core->role == CORE_ROLE_VOTED)
        voted_settle(core);
}

void view_explain(struct core *core)
{
    if (core->role != CORE_ROLE_LEADER && core->role != CORE_ROLE_FOLLOWER)
        return;
    if (!core->quorate)
        core->why = "Corosync has no quorum on this node";
    else if (rival_prevails(core))
        core->why =
            "another group uses this name, and has at least as many voters";
    else if (core->gate.replaced)
        core->why = "the promotion of this replica was replaced; Pacemaker has "
                    "to demote it";
    else if (core->transfer.active && transfer_is_damaged(core))
        core->why =
            "this replica received a damaged snapshot, and asks for it again";
    else if (core->gate.resumes && core->role == CORE_ROLE_FOLLOWER)
        core->why = "this replica is renewing its promotion";
    else
        core->why = core->role == CORE_ROLE_LEADER ? lead_lacks(core) : "";
}

uint64_t view_deadline(const struct core *core)
{
    if (!promise_is_stored(core) && core->role != CORE_ROLE_FOLLOWER)
        return STATE_NEVER; /* STORED comes first */
    switch (core->role) {
    case CORE_ROLE_BLANK:
    case CORE_ROLE_WAITING:
        return core->hello.due_ns;
    case CORE_ROLE_VOTED:
    case CORE_ROLE_CANDIDATE:
        return view_election_ends_ns(core);
    case CORE_ROLE_FOLLOWER: {
        uint64_t silent = core->view.heard_ns + view_patience_ns(core);
        return view_tells_full(core) && core->hello.due_ns < silent
                   ? core->hello.due_ns
                   : silent;
    }
    case CORE_ROLE_LEADER:
        return view_tells_full(core) ? core->hello.due_ns : STATE_NEVER;
    default:
        return STATE_NEVER;
    }
}
