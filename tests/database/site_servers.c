#include "tests/database/site_servers.h"

#include <errno.h>
#include <stdio.h>

struct world world;

struct site *site_servers_other(const struct site *site)
{
    return &world.sites[site == world.sites];
}

struct site_node *site_servers_find(const struct site_node *node,
                                    const char *name)
{
    bool remote = strcmp(name, SITE_NODE) == 0;
    struct site *site = remote ? site_servers_other(node->site) : node->site;

    for (unsigned i = 0; i < site->count; i++) {
        struct site_node *each = &site->nodes[i];

        if (each->runs && (remote ? each->promoted && !world.cut
                                  : strcmp(each->name, name) == 0))
            return each;
    }
    return NULL;
}

static bool has(const struct site_node *node, size_t len, unsigned id)
{
    return len == 0 || (node->len >= len && node->log[len - 1].id == id);
}

bool site_servers_has_told(const struct site_node *node)
{
    return has(node, world.told, world.told_id);
}

bool site_servers_has_trial(const struct site_node *node)
{
    for (size_t i = 0; i < node->len; i++) {
        if (world.tried[node->log[i].author % NAMES])
            return true;
    }
    return false;
}

static bool has_all(const struct site_node *source,
                    const struct site_node *node)
{
    return node->len == 0 ||
           has(source, node->len, node->log[node->len - 1].id);
}

static bool continues(const struct site_node *source,
                      const struct site_node *node)
{
    return source != NULL && source->oldest <= node->len &&
           has_all(source, node);
}

static void take(struct site_node *node, const struct site_node *source,
                 size_t from)
{
    if (node->precious)
        model_breaks("data that people put there are changed without asking");
    memmove(node->log + from, source->log + from,
            (source->len - from) * sizeof *node->log);
    node->len = source->len;
}

static void commit(struct site_node *node)
{
    unsigned acks = 0;

    for (unsigned i = 0; i < NODES; i++)
        acks += node->admits[i] && node->acked[i] == node->len;
    if (acks < node->acks)
        return;
    if (node->len > 0 && !node->site->given_up &&
        !world.tried[node->author % NAMES]) {
        world.told = node->len;
        world.told_id = node->log[node->len - 1].id;
    }
    if (node->site->given_up && !world.split)
        model_breaks(
            "a site that is no longer the active one writes to the archive");
    if (node->len < WRITES)
        node->log[node->len++] = (struct write){node->author, ++world.last_id};
}

void site_servers_work(struct site_node *node)
{
    struct site_node *source = site_servers_find(node, node->source);

    if (node->open)
        commit(node);
    if (!continues(source, node))
        return;
    take(node, source, node->len);
    if (source->site == node->site)
        source->acked[node - node->site->nodes] = node->len;
}

void site_servers_isolate(struct site_node *node)
{
    node->open = false;
    node->source[0] = '\0';
    memset(node->acked, 0, sizeof node->acked);
}

/* --- what the flow calls --- */

static void find_position(const struct site_node *node,
                          struct position *position)
{
    const size_t most = world.sets ? POSITION_FULL - 1 : POSITION_AUTHORS;

    *position = (struct position){0};
    for (size_t i = node->len; i > 0 && position->count < most; i--) {
        struct position_part *part = &position->parts[position->count];

        if (i < node->len && node->log[i].author == node->log[i - 1].author)
            continue;
        snprintf(part->author, sizeof part->author, "%u",
                 node->log[i - 1].author);
        part->last = i;
        position->count++;
    }
    if (world.sets && node->len > 0) {
        struct position_part *summary = &position->parts[position->count++];

        snprintf(summary->author, sizeof summary->author, POSITION_INEXACT "%u",
                 node->log[node->len - 1].id);
        summary->last = node->len;
    }
}

static int monitor(void *context, struct driver_status *status)
{
    struct site_node *node = context, *source;

    if (!model_others(node))
        return 1;
    source = site_servers_find(node, node->source);
    *status = (struct driver_status){.writable = node->open,
                                     .empty = node->len == 0,
                                     .foreign = node->precious,
                                     .refused = source != NULL &&
                                                source->oldest > node->len,
                                     .acks = node->acks};
    status->stray =
        node->len > 0 && node->log[node->len - 1].author == STRAY_AUTHOR;
    memcpy(status->source, node->source, sizeof status->source);
    if (node->source[0] != '\0' && !continues(source, node))
        snprintf(status->trouble, sizeof status->trouble, "nothing comes");
    find_position(node, &status->position);
    return 0;
}

static int demote(void *context)
{
    if (!model_others(context))
        return 1;
    site_servers_isolate(context);
    return 0;
}

static bool close_early(void *context, struct position *last)
{
    if (model_chance(2) == 0 || demote(context) != 0)
        return false;
    find_position(context, last);
    return true;
}

static bool stop_receiving(void *context, struct position *received)
{
    (void)context;
    (void)received;
    return false;
}

static int follow(void *context, const char *name)
{
    struct site_node *node = context;

    if (demote(node) != 0)
        return 1;
    snprintf(node->source, sizeof node->source, "%s", name);
    return 0;
}

static int fetch(void *context, const char *name, const struct position *until)
{
    struct site_node *node = context, *source;

    (void)until;
    if (demote(node) != 0 || (source = site_servers_find(node, name)) == NULL)
        return 1;
    if (!continues(source, node))
        return ENODATA;
    take(node, source, node->len);
    return 0;
}

static int is_behind(void *context, const char *name,
                     const struct position *own, const struct position *theirs)
{
    const struct site_node *source;

    (void)own, (void)theirs;
    if (!model_others(context) ||
        (source = site_servers_find(context, name)) == NULL)
        return 1;
    return has_all(source, context) ? 0 : ENODATA;
}

static void hold_copy(void *context)
{
    ((struct site_node *)context)->holds_copy = true;
}

static int rebuild(void *context, const char *name,
                   char ticket[RECORD_TICKET_BYTES])
{
    struct site_node *node = context, *source;

    (void)ticket;
    if (demote(node) != 0)
        return 1;
    source = site_servers_find(node, name);
    if (strcmp(name, SITE_NODE) != 0)
        node->copies_nearby = true;
    else if (node->copies_nearby && node->site->record.unlogged)
        model_breaks("a copy of unlogged writes passes for the other site's");
    if (source == NULL || node->holds_copy || model_chance(2) == 0)
        return EINPROGRESS;
    for (unsigned i = 0; i < NODES && source->site != node->site; i++) {
        if (strcmp(node->site->nodes[i].source, node->name) == 0)
            model_breaks("a relay's data are replaced under its standby");
    }
    take(node, source, 0);
    node->oldest = 0;
    node->site->copies++;
    return 0;
}

static int forget_copy(void *context)
{
    if (!model_others(context))
        return 1;
    ((struct site_node *)context)->copies_nearby = false;
    return 0;
}

static int set_sync(void *context, const struct driver_sync *members)
{
    struct site_node *node = context;

    if (!model_others(node))
        return 1;
    node->acks = members->acks;
    for (size_t i = 0; i < members->count; i++)
        node->admits[members->list[i].name[1] - '1'] = members->list[i].counts;
    return 0;
}

static int promote(void *context, uint64_t term)
{
    struct site_node *node = context;
    const struct site *other = site_servers_other(node->site);
    const bool trial = node->site->record.site.role == SITE_TRIAL;

    if (!model_others(node))
        return 1;
    world.tried[term % NAMES] = trial;
    if (!trial && site_servers_has_trial(node))
        model_breaks("the writes of a trial become part of the database");
    for (unsigned i = 0; i < other->count; i++) {
        if (other->nodes[i].open && !world.split && !trial &&
            !world.tried[other->nodes[i].author % NAMES])
            model_breaks("both sites take writes");
    }
    if (!trial && !node->site->given_up && !site_servers_has_told(node))
        model_breaks("a server is open without a write that clients count on");
    if (world.users[term % NAMES] == other->name)
        model_breaks("two histories have one name");
    if (node->source[0] != '\0')
        model_breaks("a server is promoted while it replicates");
    if (world.calm && node->site->count > 1 && node->acks == 0)
        model_breaks("a move gives up synchronous replication");
    world.users[term % NAMES] = node->site->name;
    node->author = (unsigned)term;
    node->open = true;
    return 0;
}

const struct driver site_servers_driver = {.monitor = monitor,
                                           .demote = demote,
                                           .close_early = close_early,
                                           .stop_receiving = stop_receiving,
                                           .follow = follow,
                                           .fetch = fetch,
                                           .is_behind = is_behind,
                                           .rebuild = rebuild,
                                           .hold_copy = hold_copy,
                                           .forget_copy = forget_copy,
                                           .set_sync = set_sync,
                                           .promote = promote};
