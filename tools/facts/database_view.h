/* database_view: a database's record and reports, while database_amend judges them. */
#ifndef HOTWARM_TOOLS_FACTS_DATABASE_VIEW_H
#define HOTWARM_TOOLS_FACTS_DATABASE_VIEW_H

#include "agents/database/rules/health.h"
#include "tools/facts/reports.h"

struct view {
    struct group *group;
    const char *name;
    struct record record;
    char unreadable[256]; /* why the group cannot be read; "": it can */
    redisReply *reply;    /* reports.h */
    bool promoted;        /* by Pacemaker, on any node */
};

/* One node on which Pacemaker runs the database. */
struct place {
    const struct view *view;
    json_t *member;
    const char *node;
    const struct record_node *recorded; /* NULL: the record lacks it */
    struct health health;
    const char *details;
};

/* Whether Pacemaker lists the member's server as running, in any role. A successor serves already
 * while Pacemaker promotes it. */
bool view_runs(const struct view *view, const json_t *member);

/* `at`: the index of `member` among the group's. The result points into the view and its tree. */
struct place view_place(const struct view *view, json_t *member, size_t at);

/*
 * Whether the primary must wait for standbys to count as redundant. For hotwarm
 * restart it need not if synchronous replication is only pending: the primary
 * was started asynchronous, and only that restart can change it.
 */
bool view_needs_acks(const struct view *view);

#endif
