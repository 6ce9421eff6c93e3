/* state: the inside of one replica, shared by the rooms of the core.
 *
 * WHAT
 *   struct core holds one struct for each room, which only the files named here write
 *   (tests/unit/modules):
 *
 *      promise     what this replica must not forget    promise.c
 *      view        who leads                            view.c election.c handover.c
 *      hello       what this replica says of itself     hello.c
 *      config      the newest voters …                  voters.c
 *      committed   … and those known to be committed    voters.c
 *      replicate   entries out, and acknowledgements    replicate.c commit.c
 *      abreast     when the leader knew what was known  abreast.c
 *      unapplied   what is committed, and not applied   commit.c state.c
 *      pending     own writes that wait                 pending.c
 *      forward     their way to the leader              forward.c
 *      lines       clients with commands under way      line.c
 *      blocked     pops that wait                       blocked.c
 *      held        replies that wait                    held.c
 *      durability  who waits for more disks             durability.c
 *      gate        whether this replica writes          gate.c
 *      barrier     linearizable reads                   barrier.c
 *      transfer    snapshots in and out                 transfer.c
 *      membership  configuration changes                membership.c
 *      removal     a voter whose node is gone           removal.c
 *      score       what Pacemaker is offered            score.c
 *      revoke      promotions of lost replicas          revoke.c
 *      pair        two voters, one without the other    pair.c
 *      rival       another group of this name           rival.c
 *      upgrade     when a newer format begins           upgrade.c
 *      expiry      the leader's clock                   expiry.c
 *      leftover    ended keys that are still there      leftover.c
 *      trail       hashes of the last applied entries   trail.c
 *
 *   A room offers: X_on_MESSAGE for its messages; X_settle, which does all that can
 *   be done now; and X_deadline, when it wants to settle again (UINT64_MAX: never).
 *   core.c alone calls these. What is wished for after the X_settle that does it is
 *   due at once (law undone).
 *
 *   Rooms call only those below them: no circle of calls (tests/unit/modules). So a room
 *   that others ask asks none of them, and questions stand apart from acts: lead.h asks
 *   what view.h does, voters.h what membership.h changes.
 *
 * NOT HERE
 *   The public contract: core.h.
 */
#ifndef HOTWARM_CORE_STATE_H
#define HOTWARM_CORE_STATE_H

#include "daemon/core/backlog.h"
#include "daemon/core/core.h"
#include "daemon/core/effects.h"
#include "daemon/core/log.h"
#include "daemon/core/machine.h"
#include "daemon/core/peers.h"
#include "daemon/core/wire.h"

#define STATE_NEVER UINT64_MAX
#define STATE_MS 1000000ull /* nanoseconds */

struct promise {
    uint64_t epoch;  /* P: nothing below it is listened to */
    uint64_t joined; /* P when it joined its group in this process, or 0 */
    uint64_t op;     /* the disk effect that stores P, group and run */
    unsigned format; /* the newest of which an entry may be on this disk */
    bool quarantined;
};

struct view {
    uint64_t epoch;      /* the leader's, when there is one; else 0 */
    struct uuid leader;  /* leader, candidate voted for, or none */
    uint64_t leader_run;
    struct core_member leader_member;
    uint64_t heard_ns;    /* when the leader was last heard … */
    bool by_lane;         /* … by one */
    struct uuid silent;   /* who was given up after silence_ns … */
    uint64_t silent_run;  /* … in that run; 0: nobody … */
    uint64_t silent_ns;   /* … and was last heard then */
    unsigned alarms;      /* such that were false, lately … */
    uint64_t alarm_ns;    /* … the last one then */
    uint64_t members_ns;  /* when CPG's membership last changed */
    uint64_t ranked_ns;   /* since when a majority's HELLOs are here; 0: not */
    uint64_t promised_ns; /* when this election's promise went to the disk … */
    uint64_t store_ns;    /* … and how long it took to store */
    uint64_t deadline_ns; /* VOTED, CANDIDATE: STATE_NEVER until it is stored */
    struct uuid chosen;   /* who has this run's vote in P, perhaps itself … */
    uint64_t chosen_run;  /* … also after the deadline; 0: nobody */
    uint64_t tied_epoch;  /* CANDIDATE: a worse one asks for it; 0: none … */
    uint64_t tie_ns;      /* … so it asks for the next one then; 0: not set */
    unsigned attempt;     /* elections since the last leader, for backing off */
    bool alone;           /* LEADER: by its own vote alone (pair.h) */
    bool said;            /* VIEW, or READY, of this epoch is out */
    uint64_t handover_ns; /* LEADER: no intake until then: it hands over */
    bool handover_said;
    unsigned late_heirs; /* handovers that failed because the heir was slow */
    uint64_t handover_retry_ns;
};

struct hello {
    uint64_t due_ns; /* when to say the next one */
    bool full_said;  /* the last one said that the disk is full */
};

/* Committed, and perhaps not applied. */
struct unapplied {
    size_t bytes;        /* in memory, about; counted since all was applied */
    uint64_t office_seq; /* the last that is more than a write: who is promoted,
                            or votes, is decided by those */
};

struct replicate {
    uint64_t next_seq;   /* LEADER: the first entry not yet multicast */
    uint64_t flight_seq; /* LEADER: end of the APPEND not yet self-delivered */
    uint64_t heartbeat_ns;  /* LEADER: when to speak though there is nothing */
    uint64_t clock_base_ms; /* LEADER: group clock when it took office … */
    uint64_t clock_from_ns; /* … and the monotonic time then */
    uint64_t matched_seq;   /* equal to the leader's log up to here */
    uint64_t leader_seq;    /* the end of the leader's log, as heard */
    uint64_t leader_commit; /* LEADER: as others told; abreast.h */
    bool gap;             /* the leader has entries that we lack */
    uint64_t fetch_ns;    /* when FETCH may be said (again) */
    uint64_t differs_seq; /* the lowest place seen to differ from it; 0: none */
    uint64_t ack_seq;     /* the last ACK said in this epoch */
    uint64_t ack_ns;      /* … then */
    bool ack_flight;      /* … not yet self-delivered */
    uint64_t awaited_seq; /* LEADER: the last entry that others wait for */
    uint64_t quiet_ns;    /* LEADER: its ACK may go unsaid until then … */
    bool ack_held;        /* … and does */
    uint64_t own_number;  /* the last write of this run in the log */
    struct sessions tail; /* LEADER: sessions at the end of the log */
};

struct abreast {
    uint64_t seq;     /* committed here when the leader last was abreast */
    uint64_t next_ns; /* when it may be told (again) */
};

struct barrier_read {
    uint64_t request;
    uint64_t deadline_ns; /* while it waits for a barrier */
    bool mute;            /* it is told nothing: the moment counts */
    struct line *line;    /* … and whose it is, or NULL */
    bool local;           /* it waits for its line alone */
    struct buf command;   /* command_encode */
};

struct barrier_batch {
    struct barrier_read *list; /* of a barrier: ascending by deadline */
    size_t count, cap;
};

/* A connection that has commands under way (line.h). */
struct line {
    struct table_item item; /* in core->lines */
    uint64_t id;
    size_t writes;               /* without an answer */
    struct barrier_batch behind; /* reads that came after them */
    size_t asked;                /* reads that wait for a barrier */
};

struct pending {
    uint64_t number;
    enum entry_kind kind;
    uint64_t token;
    uint8_t *payload;
    size_t length;
    uint64_t request;
    struct waiter *waiter; /* of a blocking pop, until it is answered */
    struct line *line;     /* of its client, until it is answered, or NULL */
    struct barrier_batch before; /* reads that are to see the state before it */
    bool answered;         /* its client was told "unknown", or has none */
    bool dropped;          /* it was never sent, and never will be */
    uint64_t until;        /* the last of those that went out with it, or 0 */
    uint64_t came_ns;      /* its client's command did; 0: it has none */
    uint64_t deadline_ns;
    uint64_t sent_at; /* forward.sent_bytes before it was last sent */
};

struct pending_list {
    struct pending *list; /* ascending by number, from head */
    size_t head, count, cap;
    uint64_t last_number; /* given out in this run */
};

struct forward {
    uint64_t next_number;  /* the first not yet sent in this view */
    uint64_t sent_number;  /* the highest ever sent in this run */
    uint64_t timed_number; /* the first not yet checked for its deadline */
    bool flight;           /* a FORWARD is not yet self-delivered */
    uint64_t sent_bytes;   /* in FORWARDs of this run */
    uint64_t awaited; /* the oldest that is not in the log; unless it comes … */
    uint64_t retry_ns; /* … it is sent again then */
};

struct blocked {
    struct waiter *first, *last;
    uint64_t last_number;
    struct table lists; /* that somebody waits for, by name */
    uint64_t due_ns;    /* no more of them are out of time before that */
    bool late;          /* some are, and wait for a barrier */
    uint64_t heard;     /* the last barrier that has passed … */
    uint64_t heard_ns;  /* … then, or nobody waited */
};

struct durability_wait {
    uint64_t request;
    uint64_t seq;    /* that others are to hold; 0: not known yet … */
    uint64_t others; /* … so many, from 1 */
    uint64_t deadline_ns;
};

struct durability_row {
    struct durability_wait *list; /* ascending by seq, from head */
    size_t head, count, cap;
};

struct durability {
    /* By how many others: so an ACK is compared with the first of each. [0]: those
     * whose seq is not known yet; the last: of more than there can be. */
    struct durability_row rows[CONFIG_MAX + 2];
    size_t count;      /* of all */
    uint64_t due_ns;   /* no more of them are out of time before that */
    uint64_t ask_ns;   /* when all are to acknowledge anew … */
    uint64_t pause_ns; /* … so long after the last time */
};

struct gate {
    bool wanted;      /* Pacemaker wants this replica promoted */
    uint64_t token;   /* under which writes are accepted; 0: closed */
    uint64_t revoke;  /* our own promotion that is still to be revoked */
    bool replaced;    /* closed by the log; Pacemaker has not demoted it yet */
    bool resumes;     /* wanted only because it was promoted before */
    bool busy;        /* a PROMOTE or DEMOTE of ours is out */
    uint64_t request; /* CORE_PROMOTE to be answered */
    bool has_request;
};

struct barrier {
    uint64_t last_id;
    uint64_t id;     /* the round that is out; 0: none */
    uint64_t wanted; /* the last round that blocked.c waits for … */
    uint64_t passed; /* … and the last one that was answered and applied */
    uint64_t retry_ns;
    uint64_t since_ns; /* all of `asked` had come by then */
    bool moves;        /* an entry is out that moves time for them */
    uint64_t more_ns; /* when to go on with those of `asked` that may be run */
    struct barrier_batch asked;   /* the reads of that round */
    struct barrier_batch waiting; /* those of the next */
};

struct transfer {
    struct log_point own;    /* our newest durable snapshot; seq 0: none */
    struct log_point taking; /* a SNAPSHOT effect is out for it; seq 0: none */
    uint64_t applied_bytes;  /* of log applied since the last one, in memory */
    uint64_t served_ns;      /* when a part of it was last asked for */
    bool given;   /* its last part was sent since it was asked for … */
    bool doubted; /* … and somebody began again: another one is due */
    bool active;  /* we are fetching one: */
    struct log_point wanted;
    struct uuid donor;
    struct region_bytes bytes; /* what we have of it */
    uint64_t heard_ns; /* when it was chosen, or a part of it came last */
    struct log_point damaged; /* that one was, on its donor's disk or way */
    uint64_t pull_ns;         /* when to ask (again) */
    struct snapshot *reader;  /* reads `bytes`, which are complete */
    uint64_t read_ns; /* when it may read on; or when the last step began … */
    bool has_read;    /* … if that has read a part */
};

/* An entry that a leader appended to hear who is alive. */
struct fresh {
    uint64_t epoch;
    uint64_t seq; /* 0: none yet */
    uint64_t at_ns, until_ns;
    bool answered;
    uint64_t latency_ns; /* of the last one that was answered */
    uint64_t stepped_ns; /* the leader's last step */
};

struct membership {
    bool pausing;       /* no intake: a configuration change waits for quiet */
    struct fresh fresh; /* one voter's, that is to become two */
};

struct removal {
    bool asked; /* and not answered: */
    uint64_t request;
    uint32_t node; /* whose voter */
    uint64_t epoch;
    uint64_t asked_ns;
    uint64_t deadline_ns;
    uint64_t first;       /* the first entry appended for it, 0: none … */
    uint64_t before;      /* … the last but one, 0: none … */
    struct fresh fresh;   /* … and the last one */
    uint64_t answered_ns; /* another voter has acknowledged the first; 0: no */
    uint64_t changed;     /* the configuration without it; 0: not proposed */
    uint64_t known;       /* an entry behind its commit; 0: not proposed */
};

struct score {
    uint64_t applied_seq; /* a new offer waits until this is applied; 0: none */
    int value; /* as Pacemaker was told last */
    bool offered;
    bool preferred;
    uint64_t since_ns; /* offered without a break */
};

struct revoke {
    uint64_t epoch;    /* LEADER: in that epoch … */
    uint64_t last_seq; /* … the last DEMOTE that it proposed */
};

struct pair {
    uint64_t voted;  /* the epoch it last voted for, until it has entered it */
    bool entered;    /* in this run, a view that it voted for */
    uint64_t mark;   /* the last one made … */
    uint64_t marked; /* … and the last one answered */
    bool fenced;     /* the other one's node, since that answer */
    uint64_t leaving_ns; /* when to say again that this one leaves */
};

struct rival {
    struct uuid group; /* the last one heard of, or none */
    uint64_t heard_ns;
    uint64_t told_ns; /* its leader said how many voters it has … */
    unsigned voters;  /* … so many */
    bool answer;      /* it was heard since our last HELLO to it … */
    uint64_t said_ns; /* … which was then */
};

struct upgrade {
    uint64_t say_ns; /* when to say ABLE (again) */
    uint64_t epoch;  /* LEADER: in that epoch it has proposed FORMAT … */
    uint64_t seq;    /* … there, */
    unsigned format; /* … with that number */
};

/* The leader's clock as the last of our own entries told it. */
struct expiry {
    uint64_t epoch;    /* that leader's; 0: none was applied */
    uint64_t clock_ms; /* what it bears … */
    uint64_t came_ns;  /* … and when it was made here */
};

/* Ended keys that are still there. */
struct leftover {
    uint64_t seq; /* since that entry … */
    uint64_t
        since_ns; /* … and nothing has come since then; 0: there are none */
};

struct core {
    struct core_options options;
    struct core_tuning tuning;
    struct effects *effects; /* of the step under way */
    size_t spent;            /* … what it took of options.reply_bytes */
    uint64_t now_ns;
    uint64_t wall_ms;
    bool listened;

    struct uuid uuid;
    struct uuid former;
    bool lost; /* had data, and has none since (boot.h) */
    struct uuid group;
    uint64_t run;
    bool resetting; /* the disk has to be moved aside first */
    struct backlog backlog;
    uint64_t op;        /* the last disk effect */
    uint64_t stored_op; /* the last known durable */

    enum core_role role;
    const char *why;
    const char *full; /* why the disk takes no more; NULL: it does */
    bool connected;
    bool quorate;
    size_t lanes; /* how many members one reaches */
    bool leaving;
    uint64_t leaving_ns; /* LEAVE at the latest */
    uint64_t timer_ns;
    bool tidies;        /* memory is still to be given back … */
    uint64_t tidied_ns; /* … and some was then */

    struct log log;
    struct machine machine;
    uint64_t commit_seq;
    struct unapplied unapplied;
    struct config config;    /* the newest in the log: in force */
    struct config committed; /* the newest known committed, and stored so */
    uint64_t config_told;    /* one of that sequence is committed, others say */
    uint64_t config_op;      /* the PROMISE that stores `config` so; 0: none */

    struct peers peers;
    struct promise promise;
    struct view view;
    struct hello hello;
    struct replicate replicate;
    struct abreast abreast;
    struct pending_list pending;
    struct forward forward;
    struct table lines; /* line.c */
    struct blocked blocked;
    struct durability durability;
    struct held *held; /* held.h */
    struct gate gate;
    struct barrier barrier;
    struct transfer transfer;
    struct membership membership;
    struct removal removal;
    struct score score;
    struct revoke revoke;
    struct pair pair;
    struct rival rival;
    struct upgrade upgrade;
    struct expiry expiry;
    struct leftover leftover;
    struct trail_point *trail; /* trail.h */
    struct core_counters counters;
};

/* A message of this replica with its header filled in (its epoch is `epoch`). */
struct message core_message(const struct core *core, enum wire_type type,
                            uint64_t epoch);
void core_multicast(struct core *core, const struct message *message);

/* Answers a client: RESP `text`, of `len` bytes. `seq`: see effects.h. */
void core_reply(struct core *core, uint64_t request, enum outcome outcome,
                uint64_t seq, const void *text, size_t len);
void core_reply_text(struct core *core, uint64_t request, enum outcome outcome,
                     const char *text);

/* A command was carried out, and took that many bytes besides its work
 * (keyspace.h). */
void core_spend(struct core *core, size_t bytes);

/* Is there room for another one in this step? Nothing may hold up the loop for
 * long. */
bool core_may_spend(const struct core *core);

/* More waits for the disk than may (ahead_bytes): nothing is added. */
bool core_is_ahead(const struct core *core);

/* The next disk effect, with its op, and a copy of `len` bytes; valid until the
 * next effect. */
struct effect *core_disk(struct core *core, enum effect_kind kind,
                         const void *data, size_t len);

/* The same with all of `bytes` (effects_add_whole). */
struct effect *core_disk_whole(struct core *core, enum effect_kind kind,
                               struct region_bytes *bytes);

bool core_is_me(const struct core *core, const struct uuid *uuid);
bool core_is_voter(const struct core *core);

/* All up to there is committed, and nothing of it is left to apply: the state begins
 * with a snapshot, or with nothing. */
void core_reach(struct core *core, uint64_t seq);

/* Silent from here on, in this process. `why`: static text. */
void core_quarantine(struct core *core);
void core_refuse(struct core *core, const char *why);
void core_leave(struct core *core); /* because Pacemaker stops it */
bool core_is_silent(const struct core *core);

/* Up to how many voters a group grows. Its creation depends on the options alone. */
static inline unsigned core_wanted_voters(const struct core *core)
{
    return core->tuning.voters != 0 ? core->tuning.voters
                                    : core->options.expected_voters;
}

#endif
