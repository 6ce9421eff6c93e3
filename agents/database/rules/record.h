/* record: the state of one database, which a replica group keeps for all nodes.
 *
 * WHAT
 *   It tells which node was promoted last, which nodes may hold acknowledged writes, and the
 *   position of each node:
 *
 *      format 1
 *      term 4                      the fourth promotion
 *      primary node1
 *      acks 1                      a write is acknowledged when one member has it
 *      base 3:1048                 the primary's position when the term began
 *      complete 1                  the history began with an empty database, so that an
 *                                  empty node can follow without a copy
 *      ending 1                    another node is about to be promoted
 *      change 1 4:1102             the members are being changed (members.h)
 *      node node2 4 member,closed 4:1102     name, term, flags, position
 *      node node3 4 member -
 *      had node3 4:1100            its final position, if it has lost writes since
 *      copies node3 4              its data are being replaced since that term
 *      copy node3 node2 40123:9f…  node3 asks node2 for a copy, with this ticket; "-" for
 *                                  node2 once the copy is being sent, or if none is asked.
 *                                  Without this line, no copy that node3 has received counts
 *
 *                                  an empty line, and after it the appendix:
 *      foreign node3 1             1: it contests the database
 *      unverified node1
 *      unsaved node2
 *      delayed node3 3600          node3 follows with a delay of so many seconds. It is no member,
 *                                  acknowledges nothing, and reports only when its delay ends
 *      leased 4                    the primary of that term serves only under the lease
 *      ahead 5 node2               node2 takes over for that term, ahead of Pacemaker;
 *                                  without `leased`, the primary has named it
 *      noted 4 4:1090              a position that the primary of that term has had
 *      unlogged 4                  the primary of that term has writes that its log does not
 *                                  bring to a standby, whatever their positions say. No other node
 *                                  is promoted. Once the log is whole again, all others get a copy
 *      received node3 4:1102       node3 acknowledges nothing more, and is still applying its
 *                                  backlog up to this position
 *      unbroken node3 6            node3 has not joined since an earlier term, and no promotion up to
 *                                  that of term 6 has dropped a write. See record_is_in_doubt
 *
 *   With a second site (site.h) it has format 2, which older agents refuse, and more lines:
 *
 *      site taking 1 2 6 3 4:1102    role, side, epoch, move, skipped, until
 *      pair 1798246800000
 *
 *   It has format 3 during a trial, and for as long as a node may have unreported writes of one:
 *
 *      trial 9 4:1102                the last term of a discarded trial, or 0; where the last trial began
 *
 *   `received` is written only while the term is ending, when no standby begins to follow. So it
 *   is gone before that node acknowledges again. Any write by an older agent drops it too.
 *
 *   Agents from before the appendix stop reading at the empty line, and drop the rest when
 *   they write (record_store.h restores it). Unknown lines in it are skipped.
 *
 *   It is one text under one key, so that each change is compared with all that it was
 *   decided on.
 *
 * FLAGS OF A NODE (state.h names their legal combinations)
 *   in C          in the text
 *   member        member      it may hold acknowledged writes: a promotion must consider it
 *   next          next        it stays a member when the change is done
 *   final         closed      it was isolated in its `term`, so its position cannot grow
 *   truncated     lossy       a power cut may have taken acknowledged writes from it
 *   unconfirmed   doubtful    it was truncated or lost data, and has not yet confirmed that
 *                             it has caught up
 *   empty         blank       it holds no data
 *   diverged      apart       it holds writes that the database's history lacks
 *   foreign       foreign     nothing proves that its data come from this database: they
 *                             stay untouched
 *   contests                  they may be a restore that is meant to count: no node is made
 *                             writable until the administrator decides
 *   unverified    unverified  its data may lack writes that its position names
 *   unsaved       unsaved     it is empty because a restart took data that were in memory
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_record.c)
 *   What record_print writes, record_parse reads, to the same record.
 *   A record of a newer format is refused, not misread.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_RECORD_H
#define HOTWARM_AGENTS_DATABASE_RULES_RECORD_H

#include "agents/database/rules/position.h"

enum {
    RECORD_FORMAT_SITE = 2,
    RECORD_FORMAT_TRIAL = 3,
    RECORD_FORMAT = 3, /* the newest that this build reads */
    RECORD_NODES = 16,
    RECORD_NAME_BYTES = 128,
    RECORD_TICKET_BYTES = 64,
    RECORD_TEXT_BYTES = (RECORD_NODES + 2) * (3 * POSITION_TEXT_BYTES + 1440)
};

/* The author of the position of a node whose restore is unfinished. */
#define RECORD_RESTORING "restore"

/*
 * Tickets that name no donor. The first marks any copy that has begun. The
 * second marks a copy from the other site that replaces `unlogged` data.
 */
#define RECORD_TICKET_BEGUN "begun"
#define RECORD_TICKET_REBASE "rebase"

struct record_node {
    char name[RECORD_NAME_BYTES];
    uint64_t term;     /* in which it last reported or joined */
    uint64_t unbroken; /* see the line `unbroken` above */
    bool member, next, final, truncated, unconfirmed, empty, diverged;
    bool foreign, unverified, unsaved, contests;
    struct position position;
    unsigned delay_s;
    struct position had;      /* none: it has lost nothing */
    struct position received; /* none: it has reported no backlog */
    uint64_t copies;          /* the term in which its copy began; 0: none */
    char ticket[RECORD_TICKET_BYTES]; /* "": its copy has yet to begin */
    char donor[RECORD_NAME_BYTES];    /* "": none is being asked */
};

enum site_role {
    SITE_NONE = 0, /* there has never been a second site */
    SITE_ACTIVE,
    SITE_CLOSING,   /* a move is ordered; the primary may still take writes */
    SITE_OFFERED,   /* it has closed, and the other site may take over */
    SITE_RECALLING, /* the other site is asked to give that up */
    SITE_STANDBY,
    SITE_TAKING, /* a standby site that opens when it has `until` */
    SITE_UNSURE, /* it was active, then down, and has not asked the other yet */
    SITE_DEPOSED, /* the other site was promoted without an offer */
    SITE_TRYING,  /* a standby site that is about to open for a trial */
    SITE_TRIAL,   /* it takes writes that will be discarded */
    SITE_KEEPING, /* a trial that opens as the active site in its next term */
    SITE_ROLES
};

struct record_site {
    enum site_role role;
    uint64_t pair;  /* the same at both sites: when the newer one was founded */
    uint64_t side;  /* 0 at one site, and 1 at the other */
    uint64_t epoch; /* 0: it has not heard from the other site yet */
    uint64_t move;  /* the last offer that it has made, taken or given up */
    uint64_t skipped; /* see site_term_name */
    struct position until;
    uint64_t discarded; /* these two are the line `trial` */
    struct position fork;
};

/* All zeros: no node was ever promoted. */
struct record {
    uint64_t term;
    char primary[RECORD_NAME_BYTES];
    unsigned acks; /* 0: only the primary has every write */
    struct position base;
    bool complete;
    bool ending;
    bool unlogged;
    bool changing;
    unsigned next_acks;
    struct position confirm;
    /*
     * Each of these counts only in the term that it names, so read them with
     * record_is_leased, record_successor and record_noted.
     */
    uint64_t leased, ahead_term, noted_term;
    char ahead[RECORD_NAME_BYTES];
    struct position noted;
    struct record_site site;
    size_t count;
    struct record_node nodes[RECORD_NODES];
};

/* The node's entry; NULL if it has none. */
struct record_node *record_find(struct record *record, const char *name);
const struct record_node *record_get(const struct record *record,
                                     const char *name);

/* As record_find, but adds a missing entry. NULL: the record is full. */
struct record_node *record_node(struct record *record, const char *name);

/* Whether it has reported its final position in the current term. `node` may be NULL. */
bool record_is_final(const struct record *record,
                     const struct record_node *node);

/* Whether it has reported what it has received, and not yet its final position. `node` may be
 * NULL. */
bool record_is_applying(const struct record_node *node);

/* Whether a term has begun without its final position, and it has not reported since. `node` may
 * be NULL. */
bool record_is_left_behind(const struct record *record,
                           const struct record_node *node);

/* Whether `node` is the primary, and has not reported its final position. */
bool record_is_primary(const struct record *record, const char *node);

/* Whether the primary stops serving when its lease ends (fast/fast.h). */
bool record_is_leased(const struct record *record);

/* Whether a successor has to get the lease. It need not if the primary has named it. */
bool record_awaits_lease(const struct record *record);

/* The node that has taken over ahead of Pacemaker, or is about to; else "". */
const char *record_successor(const struct record *record);

/*
 * Whether the node has missed a promotion, and has writes beyond the term's
 * base. These may be this term's writes, which reached it through the old
 * primary, or writes that somebody made there by hand. The node counts as
 * diverged, but takes no copy until a primary has compared its position.
 */
bool record_is_in_doubt(const struct record *record,
                        const struct record_node *node);

/* What the primary is known to have had: its last note (decision_note), or else the base. */
const struct position *record_noted(const struct record *record);

/* The node's reported position, before any later loss. */
const struct position *record_had(const struct record_node *node);

const char *record_role_name(enum site_role role);
bool record_parse_role(const char *name, enum site_role *role);

/* 0; RESULT_MALFORMED; RESULT_VERSION: a newer format. "" is an empty record. */
int record_parse(const char *text, struct record *record);
void record_print(const struct record *record, char text[RECORD_TEXT_BYTES]);

/* Of a record's text, from the empty line on; "" if it has none. */
const char *record_appendix(const char *text);

#endif
