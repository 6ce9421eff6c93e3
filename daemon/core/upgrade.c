#include "daemon/core/upgrade.h"

#include "daemon/core/lead.h"
#include "daemon/core/replicate.h"

void upgrade_on_able(const struct message *message, struct peer *peer)
{
    peer->format = message->number;
}

static bool upgrade_is_wanted(const struct core *core)
{
    return (core->role == CORE_ROLE_LEADER ||
            core->role == CORE_ROLE_FOLLOWER) &&
           core->options.format > FORMAT_FIRST &&
           core->machine.format < core->options.format;
}

static bool peer_is_able(const struct peer *peer, uint64_t format)
{
    return peer->present && peer->format >= format;
}

/* Neither a voter nor an online learner. An offline voter may return as an older build;
 * and of two voters, the offline one has no vote until it returns (pair.h). */
static bool upgrade_leaves_nobody(const struct core *core, unsigned format)
{
    if (core->config.count < core_wanted_voters(core))
        return false;
    for (size_t i = 0; i < core->peers.count; i++) {
        const struct peer *peer = &core->peers.list[i];
        if (peer->present && peer->ack_epoch == core->view.epoch &&
            !peer_is_able(peer, format))
            return false;
    }
    return peers_count(&core->peers, &core->config, peer_is_able, format) ==
           core->config.count;
}

static void upgrade_say(struct core *core)
{
    struct message message = core_message(core, WIRE_ABLE, core->view.epoch);

    if (core->now_ns < core->upgrade.say_ns)
        return;
    message.number = core->options.format;
    core_multicast(core, &message);
    core->upgrade.say_ns = core->now_ns + core->options.leader_timeout_ns;
}

/* The newest format that all read; 0 if it is no newer than what the group has, or
 * than what was proposed in this view. */
static unsigned upgrade_next(const struct core *core)
{
    unsigned has = core->machine.format;

    if (core->upgrade.epoch == core->view.epoch && core->upgrade.format > has)
        has = core->upgrade.format;
    for (unsigned format = core->options.format;
         format > has && format > FORMAT_FIRST; format--) {
        if (upgrade_leaves_nobody(core, format))
            return format;
    }
    return 0;
}

static void upgrade_propose(struct core *core)
{
    const uint8_t format = (uint8_t)upgrade_next(core);
    const struct entry entry = {
        .kind = ENTRY_FORMAT, .payload = &format, .length = sizeof(format)};

    if (format == 0 || !core->quorate || !lead_takes(core) ||
        core->config.seq != core->committed.seq)
        return;
    core->upgrade.format = format;
    core->upgrade.epoch = core->view.epoch;
    core->upgrade.seq = replicate_propose(core, &entry);
}

bool upgrade_is_read(const struct core *core, const struct peer *peer)
{
    return core->upgrade.epoch != core->view.epoch ||
           peer->ack_seq >= core->upgrade.seq;
}

void upgrade_settle(struct core *core)
{
    if (!upgrade_is_wanted(core))
        return;
    upgrade_say(core);
    if (core->role == CORE_ROLE_LEADER)
        upgrade_propose(core);
}

uint64_t upgrade_deadline(const struct core *core)
{
    return upgrade_is_wanted(core) ? core->upgrade.say_ns : STATE_NEVER;
}
