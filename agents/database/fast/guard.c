#include "agents/database/fast/guard.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <endian.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

static const char *const FAMILIES[] = {"inet", "arp"};
enum { FAMILY_COUNT = 2, TIMERS = 2 };

/* Runs and frees the commands, as one transaction. */
static bool run(struct guard *guard, struct buf *commands)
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

/* Also if another process has made them. */
static bool has_rules(struct guard *guard)
{
    struct buf commands = {0};
    char why[GUARD_WHY_BYTES];
    bool found;

    memcpy(why, guard->why, sizeof why);
    buf_printf(&commands, "list chain inet %s input", guard->table);
    found = run(guard, &commands);
    memcpy(guard->why, why, sizeof why);
    return found;
}

bool guard_begin(struct guard *guard, const char *resource)
{
    static const struct library_function functions[] = {
        NFT(LIBRARY_FUNCTION){0}};

    if (library_open("libnftables.so.1", "package nftables", functions,
                     guard->why, sizeof guard->why) == NULL)
        return false;
    /* Without it, libnftables would end the process. */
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
    snprintf(guard->table, sizeof guard->table, "hotwarm_%s", resource);
    for (char *at = guard->table; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && strchr("_.-", *at) == NULL)
            *at = '/';
    }
    guard->exists = guard->enforced = has_rules(guard);
    guard->why[0] = '\0';
    return true;
}

/* --- the tables --- */

static void add_tables(const struct guard *guard, struct buf *commands)
{
    for (size_t i = 0; i < FAMILY_COUNT; i++) {
        const char *family = FAMILIES[i], *table = guard->table;

        buf_printf(commands, "add table %s %s\n", family, table);
        for (unsigned timer = 0; timer < TIMERS; timer++)
            buf_printf(commands,
                       "add set %s %s timer%u { type mark; flags timeout; }\n"
                       "add set %s %s granted%u { type mark; }\n",
                       family, table, timer, family, table, timer);
    }
}

/* Every packet has the key 0, so a set only says whether it has an element. */
static void add_chains(const char *family, const char *table,
                       struct buf *commands)
{
    buf_printf(
        commands,
        "add chain %1$s %2$s lease\n"
        "add chain %1$s %2$s input { type filter hook input priority -10; }\n"
        "add chain %1$s %2$s output { type filter hook output priority -10; }\n"
        "flush chain %1$s %2$s lease\n"
        "flush chain %1$s %2$s input\n"
        "flush chain %1$s %2$s output\n",
        family, table);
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

    for (size_t i = 0; i < FAMILY_COUNT; i++)
        add_chains(FAMILIES[i], table, commands);
    snprintf(words, sizeof words, "%s", scope);
    while ((word = strsep(&rest, " ")) != NULL) {
        if (inet_pton(AF_INET, word, &address) == 1) {
            add_jumps("inet", table, "ip daddr", "ip saddr", word, commands);
            add_jumps("arp", table, "arp daddr ip", "arp saddr ip", word,
                      commands);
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

/* libnftables takes too long for these, which run twenty times a second. */
struct batch {
    size_t len;
    uint64_t bytes[512];
};

static struct nlmsghdr *begin_message(struct batch *batch, uint16_t type,
                                      uint8_t family)
{
    struct nlmsghdr *message =
        mnl_nlmsg_put_header((char *)batch->bytes + batch->len);
    struct nfgenmsg *header =
        mnl_nlmsg_put_extra_header(message, sizeof *header);

    message->nlmsg_type = type;
    message->nlmsg_flags = NLM_F_REQUEST;
    header->nfgen_family = family;
    header->res_id = htons(NFNL_SUBSYS_NFTABLES);
    return message;
}

static void add_mark(struct batch *batch, uint16_t type)
{
    batch->len += begin_message(batch, type, AF_UNSPEC)->nlmsg_len;
}

static void put_element(struct nlmsghdr *message, uint64_t ms)
{
    struct nlattr *list, *element, *key;

    list = mnl_attr_nest_start(message, NFTA_SET_ELEM_LIST_ELEMENTS);
    element = mnl_attr_nest_start(message, NFTA_LIST_ELEM);
    key = mnl_attr_nest_start(message, NFTA_SET_ELEM_KEY);
    mnl_attr_put_u32(message, NFTA_DATA_VALUE, 0);
    mnl_attr_nest_end(message, key);
    if (ms > 0)
        mnl_attr_put_u64(message, NFTA_SET_ELEM_TIMEOUT, htobe64(ms));
    mnl_attr_nest_end(message, element);
    mnl_attr_nest_end(message, list);
}

/* Empties the current set of that name in both tables, or adds its element. */
static void change_set(const struct guard *guard, struct batch *batch,
                       enum nf_tables_msg_types type, const char *name,
                       uint64_t ms)
{
    static const uint8_t families[FAMILY_COUNT] = {NFPROTO_INET, NFPROTO_ARP};
    char set[16];

    if (batch->len == 0)
        add_mark(batch, NFNL_MSG_BATCH_BEGIN);
    snprintf(set, sizeof set, "%s%u", name, guard->timer);
    for (size_t i = 0; i < FAMILY_COUNT; i++) {
        struct nlmsghdr *message = begin_message(
            batch, (uint16_t)(NFNL_SUBSYS_NFTABLES << 8 | type), families[i]);

        mnl_attr_put_strz(message, NFTA_SET_ELEM_LIST_TABLE, guard->table);
        mnl_attr_put_strz(message, NFTA_SET_ELEM_LIST_SET, set);
        if (type == NFT_MSG_NEWSETELEM)
            put_element(message, ms);
        batch->len += message->nlmsg_len;
    }
}

/* The kernel does the work within the call, and answers only with errors. */
static bool commit(struct guard *guard, struct batch *batch)
{
    const struct nlmsghdr *answer = (const struct nlmsghdr *)batch->bytes;
    int error = 0;

    add_mark(batch, NFNL_MSG_BATCH_END);
    if (send(guard->socket, batch->bytes, batch->len, 0) < 0)
        error = errno;
    while (recv(guard->socket, batch->bytes, sizeof batch->bytes,
                MSG_DONTWAIT) > 0)
        error =
            -((const struct nlmsgerr *)mnl_nlmsg_get_payload(answer))->error;
    guard->why[0] = '\0';
    if (error != 0)
        snprintf(guard->why, sizeof guard->why, "nftables: %s",
                 strerror(error));
    return error == 0;
}

static bool start_timer(struct guard *guard, uint64_t ms)
{
    struct batch batch = {.len = 0};

    change_set(guard, &batch, NFT_MSG_DELSETELEM, "granted", 0);
    change_set(guard, &batch, NFT_MSG_DELSETELEM, "timer", 0);
    change_set(guard, &batch, NFT_MSG_NEWSETELEM, "timer", ms);
    return commit(guard, &batch);
}

bool guard_arm(struct guard *guard, uint64_t ms)
{
    struct buf commands = {0};

    if (guard->nft == NULL)
        return false;
    if (guard->exists && start_timer(guard, ms))
        return true;
    add_tables(guard, &commands);
    if (guard->scope[0] != '\0')
        add_rules(guard, guard->scope, &commands);
    guard->exists = run(guard, &commands);
    return guard->exists && start_timer(guard, ms);
}

bool guard_open(struct guard *guard, const char *scope)
{
    struct batch batch = {.len = 0};
    struct buf commands = {0};

    change_set(guard, &batch, NFT_MSG_NEWSETELEM, "granted", 0);
    if (!commit(guard, &batch))
        return false;
    guard->timer = (guard->timer + 1) % TIMERS;
    if (strcmp(scope, guard->scope) == 0)
        return true;
    add_rules(guard, scope, &commands);
    if (!run(guard, &commands))
        return false;
    snprintf(guard->scope, sizeof guard->scope, "%s", scope);
    guard->enforced = true;
    return true;
}

bool guard_close(struct guard *guard)
{
    struct batch batch = {.len = 0};

    for (unsigned i = 0; i < TIMERS; i++) {
        change_set(guard, &batch, NFT_MSG_DELSETELEM, "granted", 0);
        guard->timer = (guard->timer + 1) % TIMERS;
    }
    return !guard->exists || commit(guard, &batch);
}

void guard_remove(struct guard *guard)
{
    struct buf commands = {0};

    if (!guard->exists && !guard->enforced &&
        (guard->nft == NULL || !has_rules(guard)))
        return;
    for (size_t i = 0; i < FAMILY_COUNT; i++)
        buf_printf(&commands, "add table %1$s %2$s\ndelete table %1$s %2$s\n",
                   FAMILIES[i], guard->table);
    if (!run(guard, &commands))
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
    return run(guard, &commands);
}

void guard_admit(struct guard *guard)
{
    struct buf commands = {0};

    buf_printf(&commands, "delete table inet %s/logins", guard->table);
    run(guard, &commands);
}

void guard_end(struct guard *guard)
{
    library.nft_ctx_free(guard->nft);
    close(guard->socket);
    guard->nft = NULL;
}
