#include "agents/database/fast/guard.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agents/common/library.h"
#include "lib/buf.h"

/* Of libnftables(3), so that the build does not need its header. */
struct nft_ctx *nft_ctx_new(uint32_t flags);
void nft_ctx_free(struct nft_ctx *nft);
int nft_ctx_buffer_output(struct nft_ctx *nft);
int nft_ctx_buffer_error(struct nft_ctx *nft);
const char *nft_ctx_get_output_buffer(struct nft_ctx *nft);
const char *nft_ctx_get_error_buffer(struct nft_ctx *nft);
int nft_run_cmd_from_buffer(struct nft_ctx *nft, const char *commands);

#define NFT(F)                                                                 \
    F(nft_ctx_new)                                                             \
    F(nft_ctx_free)                                                            \
    F(nft_ctx_buffer_output)                                                   \
    F(nft_ctx_buffer_error)                                                    \
    F(nft_ctx_get_output_buffer)                                               \
    F(nft_ctx_get_error_buffer)                                                \
    F(nft_run_cmd_from_buffer)

static struct {
    NFT(LIBRARY_MEMBER)
} library;

enum {
    TIMERS = 2,
    /* Grants by transaction before a ring is created. They replace both timers, and keep that
     * work out of a takeover. */
    GRANTS_BEFORE_RING = 4,
    /* From the creation of a ring that fails to that of the next one. A busy kernel delays a packet
     * now and then, so a ring that has lasted this long is replaced without further delay. */
    GRANTS_BEFORE_RETRY = 100
};

bool guard_run(struct guard *guard, struct buf *commands)
{
    const char *error;
    int rc;

    buf_u8(commands, 0);
    rc = library.nft_run_cmd_from_buffer(guard->nft,
                                         (const char *)commands->data);
    buf_free(commands);
    library.nft_ctx_get_output_buffer(guard->nft);
    error = library.nft_ctx_get_error_buffer(guard->nft);
    if (rc == 0)
        guard->why[0] = '\0';
    else
        snprintf(guard->why, sizeof guard->why, "nftables: %.*s",
                 (int)strcspn(error, "\n"), error);
    return rc == 0;
}

/*
 * Whether the filter's tables have their rules, also if another process has
 * made them.
 */
static bool has_rules(struct guard *guard)
{
    struct buf commands = {0};
    char why[GUARD_WHY_BYTES];
    bool found;

    memcpy(why, guard->why, sizeof why);
    buf_printf(&commands, "list chain inet %s input", guard->table);
    found = guard_run(guard, &commands);
    memcpy(guard->why, why, sizeof why);
    return found;
}

const char *guard_table_name(const char *resource, char name[GUARD_WHY_BYTES])
{
    snprintf(name, GUARD_WHY_BYTES, "hotwarm_%s", resource);
    for (char *at = name; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && strchr("_.-", *at) == NULL)
            *at = '/';
    }
    return name;
}

bool guard_begin(struct guard *guard, const char *resource)
{
    static const struct library_function functions[] = {
        NFT(LIBRARY_FUNCTION){0}};

    if (library_open("libnftables.so.1", "package nftables", functions,
                     guard->why, sizeof guard->why) == NULL)
        return false;
    /*
     * Try a netlink socket first: libnftables would end the process if it could
     * not open one.
     */
    guard->socket =
        socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER);
    if (guard->socket < 0) {
        snprintf(guard->why, sizeof guard->why,
                 "this kernel has no nftables: %s", strerror(errno));
        return false;
    }
    guard->nft = library.nft_ctx_new(0);
    if (guard->nft == NULL || library.nft_ctx_buffer_output(guard->nft) != 0 ||
        library.nft_ctx_buffer_error(guard->nft) != 0)
        abort();
    guard_table_name(resource, guard->table);
    guard->ring =
        (struct guard_ring){.netlink = guard->socket, .table = guard->table};
    guard->until_ring = GRANTS_BEFORE_RING;
    guard->exists = guard->enforced = has_rules(guard);
    guard->why[0] = '\0';
    return true;
}

/* --- the tables --- */

static void add_tables(const struct guard *guard, struct buf *commands)
{
    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++) {
        const char *family = netfilter_family_name(i), *table = guard->table;

        buf_printf(commands, "add table %s %s\n", family, table);
        for (unsigned timer = 0; timer < TIMERS; timer++)
            buf_printf(commands,
                       "add set %s %s timer%u { type mark; flags timeout; }\n"
                       "add set %s %s granted%u { type mark; }\n",
                       family, table, timer, family, table, timer);
    }
}

/*
 * Every packet is given the key 0, so a lookup only tells whether the set has
 * an element. The ring admits packets only while a `granted` set has one too.
 * So a release that knows no ring still closes the filter when it flushes those
 * sets.
 */
static void add_chains(const struct guard *guard, enum netfilter_family which,
                       struct buf *commands)
{
    const char *family = netfilter_family_name(which), *table = guard->table;

    buf_printf(
        commands,
        "add chain %1$s %2$s lease\n"
        "add chain %1$s %2$s input { type filter hook input priority -10; }\n"
        "add chain %1$s %2$s output { type filter hook output priority -10; }\n"
        "flush chain %1$s %2$s lease\n"
        "flush chain %1$s %2$s input\n"
        "flush chain %1$s %2$s output\n",
        family, table);
    guard_ring_add_chains(&guard->ring, which, commands);
    for (unsigned timer = 0; timer < TIMERS; timer++)
        buf_printf(commands,
                   "add rule %s %s lease meta mark & 0 @granted%u jump ring\n",
                   family, table, timer);
    for (unsigned timer = 0; timer < TIMERS; timer++)
        buf_printf(commands,
                   "add rule %s %s lease meta mark & 0 @timer%u meta mark & 0 "
                   "@granted%u accept\n",
                   family, table, timer, timer);
    buf_printf(commands, "add rule %s %s lease drop\n", family, table);
}

/* `in` and `out` are what a packet of each direction has to match. */
static void add_jumps(const char *family, const char *table, const char *in,
                      const char *out, const char *value, struct buf *commands)
{
    buf_printf(commands,
               "add rule %1$s %2$s input %3$s %5$s jump lease\n"
               "add rule %1$s %2$s output %4$s %5$s jump lease\n",
               family, table, in, out, value);
}

static void add_rules(const struct guard *guard, const char *scope,
                      struct buf *commands)
{
    char words[GUARD_SCOPE_BYTES], port[6], *rest = words;
    const char *table = guard->table, *word;
    struct in6_addr address;

    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++)
        add_chains(guard, i, commands);
    snprintf(words, sizeof words, "%s", scope);
    while ((word = strsep(&rest, " ")) != NULL) {
        if (inet_pton(AF_INET, word, &address) == 1) {
            add_jumps("inet", table, "ip daddr", "ip saddr", word, commands);
            /*
             * Only outgoing ARP packets are filtered. The node must still hear
             * a successor's announcement, so that clients on this node find the
             * address.
             */
            buf_printf(commands,
                       "add rule arp %s output arp saddr ip %s jump lease\n",
                       table, word);
        } else if (inet_pton(AF_INET6, word, &address) == 1) {
            add_jumps("inet", table, "ip6 daddr", "ip6 saddr", word, commands);
        } else if (*word != '\0' && word[strspn(word, "0123456789")] == '\0') {
            add_jumps("inet", table, "tcp dport", "tcp sport", word, commands);
        } else if (sscanf(word, GUARD_REMOTE "%5[0-9]", port) == 1) {
            add_jumps("inet", table, "iif != lo tcp dport",
                      "oif != lo tcp sport", port, commands);
        }
    }
}

/* --- the timers --- */

static const char LOST[] = "a UDP or ARP packet on lo was lost or late";
static const char *const TIMER[TIMERS] = {"timer0", "timer1"};
static const char *const GRANTED[TIMERS] = {"granted0", "granted1"};

static void flush_sets(const struct guard *guard, struct netfilter_batch *batch,
                       const char *name)
{
    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++)
        netfilter_flush_set(batch,
                            (struct netfilter_object){i, guard->table, name});
}

static void fill_sets(const struct guard *guard, struct netfilter_batch *batch,
                      const char *name, uint64_t ms)
{
    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++)
        netfilter_add_zero(
            batch, (struct netfilter_object){i, guard->table, name}, ms);
}

static bool commit(struct guard *guard, struct netfilter_batch *batch)
{
    int error = netfilter_commit(guard->socket, batch);

    guard->why[0] = '\0';
    if (error != 0)
        snprintf(guard->why, sizeof guard->why, "nftables: %s",
                 strerror(error));
    return error == 0;
}

static bool start_timer(struct guard *guard)
{
    struct netfilter_batch batch = {.len = 0};

    flush_sets(guard, &batch, GRANTED[guard->timer]);
    flush_sets(guard, &batch, TIMER[guard->timer]);
    fill_sets(guard, &batch, TIMER[guard->timer], guard->ms);
    return commit(guard, &batch);
}

static bool grant_timer(struct guard *guard)
{
    struct netfilter_batch batch = {.len = 0};

    fill_sets(guard, &batch, GRANTED[guard->timer], 0);
    guard_ring_revoke(&guard->ring, &batch);
    if (!commit(guard, &batch))
        return false;
    guard->timer = (guard->timer + 1) % TIMERS;
    return true;
}

static void do_without_ring(struct guard *guard, const char *why)
{
    snprintf(guard->why_no_ring, sizeof guard->why_no_ring, "%s", why);
    guard->until_ring = MAX(guard->until_retry, GRANTS_BEFORE_RING);
    guard->why[0] = '\0';
}

static void create_ring(struct guard *guard)
{
    struct buf commands = {0};

    guard->until_retry = GRANTS_BEFORE_RETRY;
    if (!guard_ring_create(&guard->ring, guard->ms, &commands))
        do_without_ring(guard, "no UDP and packet sockets on lo");
    else if (!guard_run(guard, &commands))
        do_without_ring(guard, guard->why);
}

/* False if somebody has closed the filter, or has removed its tables. */
static bool has_last_grant(const struct guard *guard)
{
    const char *name = GRANTED[(guard->timer + 1) % TIMERS];

    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++) {
        const struct netfilter_object set = {i, guard->table, name};

        if (netfilter_find_element(guard->socket, set, 0) != 0)
            return false;
    }
    return true;
}

bool guard_arm(struct guard *guard, uint64_t ms)
{
    struct buf commands = {0};

    if (guard->nft == NULL)
        return false;
    if (ms != guard->ms ||
        (guard->until_ring == 0 &&
         !(has_last_grant(guard) && guard_ring_advance(&guard->ring))))
        guard->until_ring = GRANTS_BEFORE_RING;
    guard->ms = ms;
    guard->why[0] = '\0';
    if (guard->until_ring == 0 ? guard_ring_arm(&guard->ring)
                               : guard->exists && start_timer(guard))
        return true;
    if (guard->until_ring == 0)
        do_without_ring(guard, LOST);
    /*
     * The timer could not be started. Somebody may have removed the tables or
     * their rules, so create them again.
     */
    add_tables(guard, &commands);
    if (guard->scope[0] != '\0')
        add_rules(guard, guard->scope, &commands);
    guard->exists = guard_run(guard, &commands);
    return guard->exists && start_timer(guard);
}

static bool set_scope(struct guard *guard, const char *scope)
{
    struct buf commands = {0};

    if (strcmp(scope, guard->scope) == 0)
        return true;
    add_rules(guard, scope, &commands);
    if (!guard_run(guard, &commands))
        return false;
    snprintf(guard->scope, sizeof guard->scope, "%s", scope);
    guard->enforced = true;
    return true;
}

/*
 * If the packet with the ring's grant is lost, the filter stays open: the
 * previous timer lasts until the next renewal, which uses a transaction.
 */
bool guard_open(struct guard *guard, const char *scope)
{
    if (guard->until_ring == 0) {
        if (!guard_ring_grant(&guard->ring))
            do_without_ring(guard, LOST);
        else if (guard->until_retry > 0)
            guard->until_retry--;
        return set_scope(guard, scope);
    }
    if (!grant_timer(guard) || !set_scope(guard, scope))
        return false;
    if (--guard->until_ring == 0)
        create_ring(guard);
    return true;
}

bool guard_close(struct guard *guard)
{
    struct netfilter_batch batch = {.len = 0};

    guard->until_ring = GRANTS_BEFORE_RING;
    for (unsigned i = 0; i < TIMERS; i++)
        flush_sets(guard, &batch, GRANTED[i]);
    return !guard->exists || commit(guard, &batch);
}

void guard_remove(struct guard *guard)
{
    struct buf commands = {0};

    if (!guard->exists && !guard->enforced &&
        (guard->nft == NULL || !has_rules(guard)))
        return;
    for (unsigned i = 0; i < NETFILTER_FAMILIES; i++)
        buf_printf(&commands, "add table %1$s %2$s\ndelete table %1$s %2$s\n",
                   netfilter_family_name(i), guard->table);
    if (!guard_run(guard, &commands))
        return;
    guard->exists = guard->enforced = false;
    guard->scope[0] = '\0';
}

/* --- a server that shuts down --- */

bool guard_refuse(struct guard *guard, unsigned port)
{
    struct buf commands = {0};

    buf_printf(&commands,
               "add table inet %1$s/logins { flags owner; }\n"
               "add chain inet %1$s/logins input { type filter hook input "
               "priority -5; }\n"
               "add rule inet %1$s/logins input tcp dport %2$u tcp flags & "
               "(syn | ack) == syn reject with tcp reset\n",
               guard->table, port);
    return guard_run(guard, &commands);
}

void guard_admit(struct guard *guard)
{
    struct buf commands = {0};

    buf_printf(&commands, "delete table inet %s/logins", guard->table);
    guard_run(guard, &commands);
}

void guard_end(struct guard *guard)
{
    library.nft_ctx_free(guard->nft);
    guard_ring_end(&guard->ring);
    close(guard->socket);
    guard->nft = NULL;
}
