#include "tests/database/servers.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/flow/failover.h"
#include "tests/database/cluster.h"

struct database_server servers[NODES];
unsigned servers_count;
const struct servers_kind *servers_kind;
const char *servers_broken;
size_t servers_told;
unsigned servers_least_acks;

static const struct servers_kind kinds[] = {
    {.name = "mariadb", .relays = true, .asks = true},
    {.name = "postgresql"},
    {.name = "redis", .in_place = true},
};

/* Each has the place of its number. */
static struct write told[WRITES];
static unsigned last_id;
static size_t adopted; /* writes that people have declared history */

static void breaks(const char *what)
{
    if (servers_broken == NULL)
        servers_broken = what;
}

void servers_reset(unsigned count, unsigned kind)
{
    servers_count = count;
    servers_kind = &kinds[kind % (sizeof kinds / sizeof kinds[0])];
    servers_table.sends_backlog =
        !servers_kind->relays && !servers_kind->in_place;
    servers_broken = NULL;
    servers_told = adopted = 0;
    last_id = 0;
    for (unsigned i = 0; i < NODES; i++) {
        struct database_server *server = &servers[i];

        memset(server, 0, sizeof *server);
        snprintf(server->name, sizeof server->name, "n%u", i + 1);
        server->up = true;
        server->source = server->ack_to = -1;
    }
}

void servers_forgive(void)
{
    servers_told = 0;
}

int servers_find(const char *name)
{
    for (unsigned i = 0; i < servers_count; i++) {
        if (strcmp(servers[i].name, name) == 0)
            return (int)i;
    }
    abort();
}

/* --- histories --- */

static bool has(const struct database_server *server, const struct write *write)
{
    return server->len >= write->number &&
           server->log[write->number - 1].id == write->id;
}

/* Whoever has a write has all that was before it. */
static bool has_all_of(const struct database_server *server,
                       const struct database_server *other)
{
    return other->got == 0 || has(server, &other->log[other->got - 1]);
}

/* How much of its log `source` sends to `server`. */
static size_t sendable(const struct database_server *source,
                       const struct database_server *server)
{
    return server->fetching && servers_table.sends_backlog ? source->got
                                                           : source->len;
}

static bool continues(const struct database_server *source,
                      const struct database_server *server)
{
    return server->got == 0 ||
           (server->got <= sendable(source, server) &&
            source->log[server->got - 1].id == server->log[server->got - 1].id);
}

/* From then on, a client counts on it. */
static void tell(const struct database_server *server, size_t number)
{
    struct write write = server->log[number - 1];

    for (unsigned i = 0; i < servers_count; i++) {
        if (servers[i].open && !servers[i].by_hand &&
            servers[i].author > server->author && !has(&servers[i], &write))
            breaks("a write is acknowledged that a newer primary lacks");
    }
    if (number <= servers_told && told[number - 1].id != write.id)
        breaks("two writes were acknowledged in the same place");
    while (servers_told < number) {
        told[servers_told] = server->log[servers_told];
        servers_told++;
    }
}

/* Whoever reads here sees all writes, also those that nobody acknowledged. */
static void check_open(const struct database_server *server)
{
    for (size_t i = 0; i < servers_told; i++) {
        if (!has(server, &told[i])) {
            model_say("%s lacks %u:%u", server->name, told[i].author,
                      told[i].number);
            breaks("a server is open without a write that was acknowledged");
            return;
        }
    }
    for (size_t i = 0; i < server->len; i++) {
        if (server->log[i].number != i + 1)
            breaks("a write is there twice");
        if (server->log[i].author >= AUTHOR_STRAY && i >= adopted)
            breaks("a write that no primary made has become history");
    }
    if (server->hollow)
        breaks("a server is open without the writes of its position");
    for (unsigned i = 0; i < servers_count; i++) {
        if (servers[i].precious && servers[i].contests)
            breaks("the database is open although people have restored it");
    }
    if (server->len > 0)
        tell(server, server->len);
}

/* --- what they do by themselves --- */

static bool can_talk(const struct database_server *a,
                     const struct database_server *b)
{
    return a->runs && b->runs && (a->side == b->side || a->wired || b->wired);
}

static void append(struct database_server *server)
{
    if (server->len == WRITES)
        return;
    server->log[server->len] =
        (struct write){server->author, (unsigned)server->len + 1, ++last_id};
    server->got = server->synced = ++server->len;
}

/* What clients may be told, once it was so. */
static void count_acks(struct database_server *server)
{
    while (server->sure < server->len) {
        unsigned count = 0;

        for (unsigned i = 0; i < servers_count; i++)
            count += server->admits[i] && server->acked[i] > server->sure;
        if (count < server->acks)
            break;
        server->sure++;
    }
}

void servers_write(struct database_server *server)
{
    if (!server->up || !server->runs || !server->open || server->by_hand)
        return;
    if (server->acks < servers_least_acks)
        breaks("a primary goes on with fewer standbys than sync_strict allows");
    append(server);
    count_acks(server);
}

static void change_data(const struct database_server *server)
{
    if (server->precious)
        breaks("data that people put there are changed without asking");
}

static void begin_copy(struct database_server *server, int donor)
{
    if (servers_kind->in_place)
        change_data(server);
    server->copying = COPY_COMES;
    server->donor = donor;
    server->given_up = false;
    server->parts = 3 + model_chance(20);
}

void servers_receive(struct database_server *server)
{
    const struct database_server *source;

    if (server->source < 0 || server->open || server->refused || server->busy ||
        server->deaf || server->stopped || server->copying == COPY_COMES)
        return;
    source = &servers[server->source];
    if (!can_talk(server, source) ||
        (servers_kind->in_place && !source->open && !server->fetching))
        return;
    if (source->oldest > server->got || !continues(source, server) ||
        server->unverified) {
        if (servers_kind->in_place)
            begin_copy(server, server->source);
        else
            server->refused = true;
        return;
    }
    if (server->got < sendable(source, server)) {
        change_data(server);
        server->log[server->got] = source->log[server->got];
        server->got++;
    } else if (servers_kind->relays) {
        return;
    }
    if (!servers_kind->relays)
        server->synced = server->got;
    if (!server->fetching && server->delay_s == 0) {
        server->ack_to = server->source;
        server->ack = server->got;
    }
}

static void apply(struct database_server *server)
{
    if (server->len == server->got)
        return;
    server->len++;
    if (server->synced < server->len)
        server->synced = server->len;
}

void servers_apply(struct database_server *server)
{
    if (server->up && server->runs && !server->busy && !server->lags &&
        (server->delay_s == 0 || model_chance(4) == 0))
        apply(server);
}

/* It arrives, also if whoever sent it has left since. */
void servers_acknowledge(struct database_server *server, bool faults)
{
    struct database_server *source;

    if (server->ack_to < 0)
        return;
    source = &servers[server->ack_to];
    server->ack_to = -1;
    if (!can_talk(server, source) || (faults && model_chance(6) == 0))
        return;
    if (source->acked[server - servers] < server->ack)
        source->acked[server - servers] = server->ack;
    count_acks(source);
}

void servers_tell(struct database_server *server)
{
    if (server->up && server->runs && (server->open || server->closing) &&
        server->told < server->sure)
        tell(server, ++server->told);
}

/* Everything that it was is gone. */
static void take_copy(struct database_server *server)
{
    change_data(server);
    memcpy(server->log, server->copy, server->copy_len * sizeof *server->log);
    server->taken++;
    server->unverified = server->hollow = false;
    server->len = server->got = server->synced = server->copy_len;
    server->oldest = server->len;
    server->torn = server->replaces = false;
    server->copying = COPY_NONE;
}

void servers_copy(struct database_server *server, bool faults)
{
    const struct database_server *donor = &servers[server->donor];

    if (!server->up || server->copying == COPY_NONE)
        return;
    if (server->copying == COPY_WAITS && model_chance(200) == 0)
        server->copying = COPY_FAILED;
    if (server->copying != COPY_COMES)
        return;
    if (!can_talk(server, donor) || (faults && model_chance(100) == 0)) {
        server->copying = servers_kind->in_place ? COPY_NONE : COPY_FAILED;
        return;
    }
    if (server->crawls || server->parts-- > 1)
        return;
    if (donor->hollow)
        breaks(
            "a standby copies a server that lacks the writes of its position");
    memcpy(server->copy, donor->log, donor->len * sizeof *donor->log);
    server->copy_len = donor->len;
    server->copying = COPY_DONE;
    model_say("%s has a copy of %s: %zu writes", server->name, donor->name,
              donor->len);
    if (servers_kind->in_place)
        take_copy(server);
}

/* Room for new ones is made without asking who needs the old ones. */
void servers_purge(struct database_server *server)
{
    if (server->len > server->oldest)
        server->oldest +=
            model_chance((unsigned)(server->len - server->oldest) + 1);
}

/* --- starts and ends --- */

static void forget(struct database_server *server)
{
    server->open = server->closing = server->refused = server->fetching = false;
    server->stopped = server->by_hand = false;
    server->source = -1;
    server->acks = 0;
    server->sure = server->told = 0;
    memset(server->acked, 0, sizeof server->acked);
    for (unsigned i = 0; i < NODES; i++)
        server->admits[i] = true;
}

void servers_end(struct database_server *server)
{
    if (!server->runs)
        return;
    server->runs = false;
    server->unverified =
        server->unverified || (servers_kind->in_place && server->len > 0 &&
                               (server->open || server->source >= 0));
    forget(server);
    /* A copy that replaces the data is of no use, nor are they. */
    if (servers_kind->in_place && server->copying == COPY_COMES) {
        server->copying = COPY_NONE;
        server->torn = true;
        if (server->replaces && model_chance(2) == 0)
            server->len = server->got = server->synced = server->oldest = 0;
    }
    server->replaces = false;
}

void servers_cut_power(struct database_server *server)
{
    model_say("%s loses its power", server->name);
    if (servers_kind->relays &&
        (server->got > server->len || server->source >= 0))
        server->torn = true;
    if (server->got > server->synced)
        server->got =
            server->synced +
            model_chance((unsigned)(server->got - server->synced) + 1);
    if (server->len > server->got)
        server->len = server->got;
    servers_end(server);
    server->up = false;
    server->ack_to = -1;
}

/* What is left of a copy is removed. */
void servers_start(struct database_server *server)
{
    server->runs = true;
    server->copying = COPY_NONE;
    server->unread = false;
    forget(server);
}

/* --- what people do --- */

static void keep_only(struct database_server *server, size_t writes)
{
    server->len = server->got = server->synced = writes;
    server->oldest = 0;
    server->torn = server->unverified = server->fresh = false;
    server->copying = COPY_NONE;
}

static void append_as(struct database_server *server, unsigned author)
{
    server->author = author;
    append(server);
}

void servers_give_data(struct database_server *server, size_t writes)
{
    for (unsigned i = 1; i <= writes; i++)
        told[i - 1] = server->log[i - 1] = (struct write){AUTHOR_BEFORE, i, i};
    keep_only(server, writes);
    if (servers_told < writes)
        servers_told = last_id = (unsigned)writes;
}

void servers_empty(struct database_server *server)
{
    keep_only(server, 0);
}

void servers_give_other_data(struct database_server *server)
{
    servers_empty(server);
    append_as(server, AUTHOR_FOREIGN);
    server->precious = true;
    server->contests = false;
}

void servers_restore(struct database_server *server, bool forks)
{
    keep_only(server, 1 + model_chance((unsigned)server->len - 1));
    if (forks)
        append_as(server, AUTHOR_FOREIGN);
    server->precious = server->contests = true;
}

void servers_take_as_history(const struct database_server *server)
{
    servers_told = adopted = server->len;
    memcpy(told, server->log, server->len * sizeof *told);
}

/* What it had received and not applied cannot be applied any more. */
void servers_write_by_hand(struct database_server *server)
{
    while (server->len < server->got)
        apply(server);
    append_as(server, AUTHOR_STRAY);
    server->stopped = true;
}

void servers_open_by_hand(struct database_server *server)
{
    servers_write_by_hand(server);
    forget(server);
    server->open = server->by_hand = true;
}

/* --- what failover.c calls --- */

static bool is_copied(const struct database_server *server)
{
    return servers_kind->in_place && server->replaces;
}

/* Those that could acknowledge a write at once. */
static unsigned count_ackers(const struct database_server *server)
{
    unsigned count = 0;

    for (unsigned i = 0; i < servers_count; i++)
        count += servers[i].source == server - servers && !servers[i].refused &&
                 !servers[i].deaf && !servers[i].stopped &&
                 !servers[i].fetching && servers[i].delay_s == 0 &&
                 can_talk(server, &servers[i]) &&
                 servers[i].copying != COPY_COMES && server->admits[i];
    return count;
}

static struct position position_after(const struct database_server *server,
                                      size_t writes)
{
    struct position position = {0};

    for (size_t i = 0; i < writes; i++) {
        const struct write *write = &server->log[i];
        char author[16];

        if (i + 1 < writes && write[1].author == write->author)
            continue;
        snprintf(author, sizeof author, "%u", write->author);
        position_add(&position, author, write->number);
    }
    return position;
}

static int look(void *context, struct driver_status *seen)
{
    struct database_server *server = context;

    model_others();
    if (!server->runs || model_is_unlucky(300))
        return 1;
    if (server->refuses)
        return EBUSY;
    *seen =
        (struct driver_status){.writable = server->open,
                               .stopped = server->stopped,
                               .delay_s = server->delay_s,
                               .unverified = server->unverified,
                               .truncated = server->torn || is_copied(server),
                               .empty = server->len == 0,
                               .refused = server->refused,
                               .acks = server->acks,
                               .ackers = count_ackers(server)};
    seen->alone = server->open && seen->ackers == 0;
    if (server->open && server->sure < server->len)
        seen->waits_ms = 1 + model_chance(2) * DRIVER_PATIENCE_MS;
    if (server->source >= 0)
        snprintf(seen->source, sizeof seen->source, "%s",
                 servers[server->source].name);
    if (server->source >= 0 &&
        (server->deaf || server->stopped || server->refused ||
         server->copying == COPY_COMES || server->unverified ||
         !can_talk(server, &servers[server->source])))
        snprintf(seen->trouble, sizeof seen->trouble, "nothing comes");
    if (is_copied(server) || server->unread) {
        seen->truncated = true;
        return 0;
    }
    if (server->len > 0) {
        unsigned newest = server->log[server->len - 1].author;

        seen->stray = newest == AUTHOR_STRAY;
        seen->foreign = newest == AUTHOR_BEFORE || newest == AUTHOR_FOREIGN;
    }
    seen->position = position_after(server, server->len);
    return 0;
}

/* Until all that came is in the data. */
static int settle(struct database_server *server)
{
    server->delay_s = 0;
    server->hurried = true;
    while (server->len < server->got) {
        if (server->lags)
            return EINPROGRESS;
        apply(server);
        if (model_chance(4) == 0)
            model_others();
        if (!server->runs)
            return 1;
        if (model_is_unlucky(300))
            return EINPROGRESS;
    }
    server->synced = server->len;
    return 0;
}

static int close_server(void *context)
{
    struct database_server *server = context;

    model_others();
    if (!server->runs)
        return 1;
    if (server->refuses)
        return EBUSY;
    if (is_copied(server))
        return 0;
    server->closing = server->open && !server->by_hand;
    server->open = false;
    model_others();
    if (!server->runs)
        return 1;
    forget(server);
    if (servers_kind->in_place)
        server->copying = COPY_NONE;
    int rc = settle(server);
    model_others();
    return rc;
}

static bool stop_receiving(void *context, struct position *received)
{
    struct database_server *server = context;

    if (servers_kind->in_place || !server->runs || server->refuses ||
        server->open || server->torn || server->len == server->got ||
        !(server->lags || model_is_unlucky(2)))
        return false;
    model_others();
    forget(server);
    *received = position_after(server, server->got);
    model_others();
    return true;
}

static bool has_applied(void *context, uint64_t until_ms)
{
    struct database_server *server = context;
    const size_t received = server->got;

    (void)until_ms;
    model_others();
    if (!server->runs || server->refuses)
        return false;
    while (server->len < server->got && !server->busy && !server->lags &&
           !model_is_unlucky(10))
        apply(server);
    return server->len >= received;
}

static int read_copy(struct database_server *server)
{
    model_others();
    if (!server->runs)
        return 1;
    server->unread = false;
    return 0;
}

/* Writes that are in the data already come again. */
static void take_writes(const struct database_server *server)
{
    if (server->unread && server->len > 0)
        breaks("a write is there twice");
}

static int follow(void *context, const char *name)
{
    struct database_server *server = context;

    model_others();
    if (!server->runs)
        return 1;
    forget(server);
    if (settle(server) != 0)
        return server->lags ? EBUSY : 1;
    take_writes(server);
    server->source = servers_find(name);
    servers[server->source].acked[server - servers] = 0;
    server->torn = server->replaces = server->fresh = false;
    server->copying = COPY_NONE;
    model_others();
    return 0;
}

static bool is_delayed(void *context)
{
    return ((const struct database_server *)context)->delay_s > 0;
}

static int suspend(void *context, const struct position *base)
{
    struct database_server *server = context;

    if (server->open || server->refuses)
        return close_server(server);
    model_others();
    if (!server->runs)
        return 1;
    forget(server);
    while (base != NULL && server->got > server->len) {
        const struct position received = position_after(server, server->got);

        if (position_has(base, &received))
            break;
        server->synced = --server->got;
    }
    model_others();
    return 0;
}

static int follow_delayed(void *context, const char *name, unsigned delay_s)
{
    struct database_server *server = context;
    const int rc = suspend(server, NULL);

    if (rc != 0 || !server->runs)
        return 1;
    server->delay_s = delay_s;
    server->source = servers_find(name);
    server->torn = server->fresh = false;
    server->copying = COPY_NONE;
    return 0;
}

static int follow_successor(void *context, const char *name)
{
    const struct database_server *server = context;

    if (server->runs && !server->by_hand &&
        (server->open || server->source >= 0))
        breaks("a server follows a successor without having been isolated");
    return follow(context, name);
}

static int fetch(void *context, const char *name, const struct position *until)
{
    struct database_server *server = context;
    const struct database_server *source = &servers[servers_find(name)];
    int rc = 1;

    (void)until;
    model_others();
    if (!server->runs)
        return 1;
    forget(server);
    take_writes(server);
    server->source = servers_find(name);
    server->fetching = true;
    while (rc == 1 && can_talk(server, source) && !model_is_unlucky(300)) {
        servers_receive(server);
        apply(server);
        servers_copy(server, false);
        server->replaces = server->copying == COPY_COMES;
        if (server->replaces && model_chance(30) == 0)
            return EINPROGRESS;
        if (server->refused)
            rc = ENODATA;
        else if (server->len >= source->len && has_all_of(server, source))
            rc = 0;
        if (model_chance(4) == 0)
            model_others();
        if (!server->runs)
            return 1;
    }
    forget(server);
    return rc;
}

/* The server ends, and comes back with the other one's data. */
static int swap(struct database_server *server)
{
    model_others();
    if (!server->runs || server->copying != COPY_DONE)
        return 1;
    forget(server);
    if (server->given_up)
        breaks("a copy from before an adoption is put in place");
    take_copy(server);
    server->unread = server->fresh = true;
    return read_copy(server);
}

static int replace(struct database_server *server, int donor)
{
    if (server->copying == COPY_NONE) {
        server->replaces = true;
        begin_copy(server, donor);
        server->source = donor;
        server->fetching = true;
    }
    while (!model_is_unlucky(40)) {
        model_others();
        if (!server->runs)
            return 1;
        if (server->copying == COPY_NONE && !server->replaces) {
            forget(server);
            return settle(server);
        }
        if (server->copying == COPY_NONE)
            break;
    }
    return EINPROGRESS;
}

static int rebuild(void *context, const char *name,
                   char ticket[RECORD_TICKET_BYTES])
{
    static unsigned tickets;
    struct database_server *server = context;
    int donor = servers_find(name);

    model_others();
    if (!server->runs)
        return 1;
    if (servers_kind->in_place)
        return replace(server, donor);
    if (server->unread || server->fresh)
        return read_copy(server);
    if (server->copying == COPY_DONE)
        return swap(server);
    if (server->copying == COPY_NONE || server->copying == COPY_FAILED) {
        server->ticket = ++tickets;
        server->copying = COPY_WAITS;
        if (!servers_kind->asks)
            begin_copy(server, donor);
    }
    if (servers_kind->asks)
        snprintf(ticket, RECORD_TICKET_BYTES, "%u", server->ticket);
    return EINPROGRESS;
}

static int forget_copy(void *context)
{
    struct database_server *server = context;
    const struct record_node *own = record_get(&cluster.record, server->name);
    const struct position position = position_after(server, server->len);

    if (server->fresh && own->copies > 0 && own->ticket[0] != '\0' &&
        position_compare(&own->position, &position) != POSITION_SAME)
        breaks("a copy is forgotten before it is recorded");
    server->fresh = server->unread = false;
    if (!servers_kind->in_place)
        server->copying = COPY_NONE;
    return 0;
}

static int give(void *context, const char *name, const char *ticket)
{
    struct database_server *server = context,
                           *other = &servers[servers_find(name)];

    if (!servers_kind->asks)
        return 0;
    model_others();
    if (!server->runs || model_is_unlucky(10) || other->copying != COPY_WAITS ||
        strtoul(ticket, NULL, 10) != other->ticket)
        return 1;
    begin_copy(other, (int)(server - servers));
    return 0;
}

static int require(void *context, const struct driver_sync *members)
{
    struct database_server *server = context;

    model_others();
    if (!server->runs)
        return 1;
    for (unsigned i = 0; i < NODES; i++)
        server->admits[i] = true;
    for (size_t i = 0; i < members->count; i++)
        server->admits[servers_find(members->list[i].name)] =
            members->list[i].delayed ||
            (members->list[i].counts &&
             (!members->list[i].nosync || servers_kind->in_place));
    model_others();
    if (!server->runs)
        return 1;
    server->acks = members->acks;
    /* Only a new write makes them acknowledge what they have. */
    if (servers_kind->relays && server->open && server->sure < server->len)
        append(server);
    count_acks(server);
    model_others();
    return 0;
}

static int open_server(void *context, uint64_t term)
{
    struct database_server *server = context;

    model_others();
    if (!server->runs)
        return 1;
    model_say("%s opens in term %u with %u acks", server->name, (unsigned)term,
              server->acks);
    take_writes(server);
    server->torn = server->unverified = server->fresh = false;
    server->copying = COPY_NONE;
    server->author = (unsigned)term;
    check_open(server);
    server->open = true;
    server->sure = server->told = server->len;
    model_others();
    return 0;
}

static bool drain(void *context, const char *node)
{
    const struct database_server *server = context;

    return server->open && model_chance(2) == 0 && close_server(context) == 0 &&
           has_all_of(&servers[servers_find(node)], server);
}

struct driver servers_table = {.monitor = look,
                               .drain = drain,
                               .demote = close_server,
                               .stop_receiving = stop_receiving,
                               .has_applied = has_applied,
                               .follow = follow,
                               .follow_delayed = follow_delayed,
                               .suspend = suspend,
                               .is_delayed = is_delayed,
                               .follow_successor = follow_successor,
                               .fetch = fetch,
                               .rebuild = rebuild,
                               .forget_copy = forget_copy,
                               .send_copy = give,
                               .set_sync = require,
                               .promote = open_server};
