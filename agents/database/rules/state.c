#include "agents/database/rules/state.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* --- states --- */

enum flag {
    MEMBER = 1 << 0,
    NEXT = 1 << 1,
    FINAL = 1 << 2,
    TRUNCATED = 1 << 3,
    UNCONFIRMED = 1 << 4,
    IS_EMPTY = 1 << 5,
    HAS_DIVERGED = 1 << 6,
    IS_FOREIGN = 1 << 7,
    CONTESTS = 1 << 8,
    UNVERIFIED = 1 << 9,
    UNSAVED = 1 << 10,
    /* What a node keeps from its time as a standby, and from its last report. */
    MEMBERSHIP = MEMBER | NEXT | UNCONFIRMED,
    QUALITY = TRUNCATED | UNVERIFIED | UNSAVED
};

static unsigned flags_of(const struct record_node *node)
{
    return node->member * MEMBER | node->next * NEXT | node->final * FINAL |
           node->truncated * TRUNCATED | node->unconfirmed * UNCONFIRMED |
           node->empty * IS_EMPTY | node->diverged * HAS_DIVERGED |
           node->foreign * IS_FOREIGN | node->contests * CONTESTS |
           node->unverified * UNVERIFIED | node->unsaved * UNSAVED;
}

static const struct {
    const char *name;
    unsigned must, may; /* flags */
    const char *meaning;
} STATES[STATE_COUNT] = {
    [STATE_NEW] = {"new", 0, 0, "The record has no entry for the node."},
    [STATE_PRIMARY] = {"primary", 0, 0,
                       "It was promoted in this term, and may accept writes."},
    [STATE_STANDBY] = {"standby", MEMBER, MEMBERSHIP,
                       "It follows the primary, and may acknowledge writes."},
    [STATE_REPORTED] = {"reported", FINAL, MEMBERSHIP | QUALITY,
                        "It is isolated, and its position is final."},
    [STATE_EMPTY] = {"empty", FINAL | IS_EMPTY, MEMBERSHIP | QUALITY,
                     "It is isolated, and has no data."},
    [STATE_DETACHED] = {"detached", 0, FINAL | IS_EMPTY | MEMBERSHIP | QUALITY,
                        "It has not reported or joined in this term, or the "
                        "primary has excluded it, or it is delayed."},
    [STATE_DIVERGED] = {"diverged", FINAL | HAS_DIVERGED,
                        IS_EMPTY | MEMBERSHIP | QUALITY,
                        "It has writes that the database's history lacks."},
    [STATE_COPYING] =
        {"copying", 0, FINAL | IS_EMPTY | HAS_DIVERGED | MEMBERSHIP | QUALITY,
         "Its data are being rewound, or replaced by a whole copy."},
    [STATE_FOREIGN] = {"foreign", FINAL | HAS_DIVERGED | IS_FOREIGN,
                       CONTESTS | IS_EMPTY | MEMBERSHIP | QUALITY,
                       "Its data may not be this database's. They stay "
                       "untouched until the administrator decides."}};

enum state state_of(const struct record *record, const struct record_node *node)
{
    if (node == NULL)
        return STATE_NEW;
    if (node->foreign)
        return STATE_FOREIGN;
    if (node->copies > 0)
        return STATE_COPYING;
    if (node->diverged)
        return STATE_DIVERGED;
    if (node->term != record->term)
        return STATE_DETACHED;
    if (node->final)
        return node->empty ? STATE_EMPTY : STATE_REPORTED;
    if (strcmp(node->name, record->primary) == 0)
        return STATE_PRIMARY;
    return node->member ? STATE_STANDBY : STATE_DETACHED;
}

bool state_is_legal(const struct record *record, char why[STATE_WHY_BYTES])
{
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];
        enum state state = state_of(record, node);
        unsigned flags = flags_of(node), must = STATES[state].must;
        unsigned wrong = (must & ~flags) | (flags & ~must & ~STATES[state].may);

        if (node->term > record->term || (node->foreign && node->copies > 0)) {
            snprintf(why, STATE_WHY_BYTES,
                     "%s is %s, with a wrong term or copy", node->name,
                     STATES[state].name);
            return false;
        }
        if (wrong != 0) {
            snprintf(why, STATE_WHY_BYTES, "%s is %s, with wrong flags %#x",
                     node->name, STATES[state].name, wrong);
            return false;
        }
    }
    return true;
}

/* --- transitions --- */

enum state_set {
    NEW = 1 << STATE_NEW,
    PRIMARY = 1 << STATE_PRIMARY,
    STANDBY = 1 << STATE_STANDBY,
    REPORTED = 1 << STATE_REPORTED,
    EMPTY = 1 << STATE_EMPTY,
    DETACHED = 1 << STATE_DETACHED,
    DIVERGED = 1 << STATE_DIVERGED,
    COPYING = 1 << STATE_COPYING,
    FOREIGN = 1 << STATE_FOREIGN,
    ANY = (1 << STATE_COUNT) - 1
};

static const char *const EVENTS[] = {
    [STATE_ON_UPDATE] = "update",   [STATE_ON_REPORT] = "report",
    [STATE_ON_PROMOTE] = "promote", [STATE_ON_JOIN] = "join",
    [STATE_ON_COPY] = "copy",       [STATE_ON_MEMBERS] = "change of members",
    [STATE_ON_ADOPT] = "adopt",     [STATE_ON_REINIT] = "reinit",
    [STATE_ON_REBASE] = "new base"};

/* Besides these, a node may always keep its state. */
static const struct transition {
    enum state_event event;
    enum { SELF, OTHER } node;
    unsigned from, to;
    const char *when;
} TRANSITIONS[] = {
    {STATE_ON_REPORT, SELF, ANY, REPORTED | EMPTY | DIVERGED | FOREIGN,
     "The agent has isolated the server: at start, stop and demote, before "
     "any promotion, and after a copy."},
    {STATE_ON_PROMOTE, SELF, REPORTED | EMPTY | COPYING, PRIMARY,
     "It has every acknowledged write. A new term begins."},
    {STATE_ON_PROMOTE, OTHER, PRIMARY | STANDBY | REPORTED | EMPTY, DETACHED,
     "Their term has ended."},
    {STATE_ON_PROMOTE, OTHER, DIVERGED, DETACHED,
     "It had missed a move, and the primary has all of its writes."},
    {STATE_ON_PROMOTE, OTHER, ANY & ~(NEW | COPYING | FOREIGN), COPYING,
     "A relay has copied the other site, in place of unlogged writes."},
    {STATE_ON_JOIN, SELF, NEW | REPORTED | EMPTY | DETACHED, STANDBY | DETACHED,
     "The primary's log continues its data. With a delay, it is no member."},
    {STATE_ON_COPY, SELF, REPORTED | EMPTY | DETACHED | DIVERGED, COPYING,
     "No log continues its data."},
    {STATE_ON_MEMBERS, OTHER, STANDBY, DETACHED,
     "The primary has stopped counting on a standby that is offline."},
    {STATE_ON_MEMBERS, OTHER, DIVERGED, REPORTED,
     "It had missed a move, and the primary has all of its writes."},
    {STATE_ON_REBASE, OTHER, ANY & ~(NEW | PRIMARY | FOREIGN), COPYING,
     "The primary's log was filtered or reset, and is whole again."},
    {STATE_ON_ADOPT, SELF, ANY & ~(NEW | PRIMARY | STANDBY), REPORTED | EMPTY,
     "`hotwarm adopt` has declared its data to be the database."},
    {STATE_ON_ADOPT, OTHER, ANY & ~NEW, DETACHED | COPYING,
     "Older data can follow; all others are replaced."},
    {STATE_ON_REINIT, SELF, ANY & ~NEW, COPYING,
     "`hotwarm reinit` has asked for a copy. A primary must be a relay."}};

enum { TRANSITION_COUNT = sizeof TRANSITIONS / sizeof TRANSITIONS[0] };

static bool is_listed(enum state_event event, bool self, enum state from,
                      enum state to)
{
    for (size_t i = 0; i < TRANSITION_COUNT; i++) {
        const struct transition *row = &TRANSITIONS[i];

        if (row->event == event && (row->node == SELF) == self &&
            (row->from & 1U << from) != 0 && (row->to & 1U << to) != 0)
            return true;
    }
    return from == to;
}

bool state_allows(const struct record *old, const struct record *next,
                  enum state_event event, const char *self,
                  char why[STATE_WHY_BYTES])
{
    for (size_t i = 0; i < next->count; i++) {
        const char *name = next->nodes[i].name;
        enum state from = state_of(old, record_get(old, name));
        enum state to = state_of(next, &next->nodes[i]);

        if (!is_listed(event, strcmp(name, self) == 0, from, to)) {
            snprintf(why, STATE_WHY_BYTES, "%s does not take %s from %s to %s",
                     EVENTS[event], name, STATES[from].name, STATES[to].name);
            return false;
        }
    }
    return state_is_legal(next, why);
}

void state_assert(const struct record *old, const struct record *next,
                  enum state_event event, const char *self)
{
    char why[STATE_WHY_BYTES];
    bool allowed =
        !state_is_legal(old, why) || state_allows(old, next, event, self, why);

    if (!allowed)
        fprintf(stderr, "bug in hotwarm, please report it: %s\n", why);
    assert(allowed);
}
