#include "agents/database/fast/gate.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>
#include <xxhash.h>

#include "agents/common/followers.h"
#include "agents/database/fast/packet_filter.h"
#include "agents/database/runtime/run_dir.h"

#define NOTE "gate"
#define SET "closed"

/*
 * The gate's table must not be named like the lease's tables, because the
 * manual tells administrators to wait until those are gone.
 */
static const char *name_table(const struct ocf *ocf,
                              char name[PACKET_FILTER_WHY_BYTES])
{
    char resource[PACKET_FILTER_WHY_BYTES];

    snprintf(resource, sizeof resource, "gate/%s", ocf_instance(ocf));
    return packet_filter_table_name(resource, name);
}

/* --- the timer --- */

struct timer {
    int socket;
    char table[PACKET_FILTER_WHY_BYTES];
    struct netfilter_object set;
};

/* False: this node has made no table. */
static bool timer_begin(const struct ocf *ocf, struct timer *timer)
{
    char text[RUN_DIR_NOTE_BYTES];

    if (*run_dir_read_note(ocf, NOTE, text) == '\0')
        return false;
    name_table(ocf, timer->table);
    timer->set = (struct netfilter_object){NETFILTER_INET, timer->table, SET};
    timer->socket =
        socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER);
    return timer->socket >= 0;
}

/* Pacemaker has demoted the server, and has yet to stop an address that constraints place. */
static bool is_address_left(const struct ocf *ocf)
{
    char addresses[GATE_ADDRESSES_BYTES];

    followers_colocated(ocf, addresses, sizeof addresses);
    return addresses[0] != '\0' && !followers_is_promoted(ocf_instance(ocf));
}

/* False: the table is missing. */
static bool stop_timer(const struct ocf *ocf)
{
    struct netfilter_batch batch = {.len = 0};
    struct timer timer;

    if (!timer_begin(ocf, &timer))
        return false;
    const bool exists = netfilter_find_set(timer.socket, timer.set) == 0;

    if (exists && netfilter_find_element(timer.socket, timer.set, 0) == 0 &&
        !is_address_left(ocf)) {
        netfilter_flush_set(&batch, timer.set);
        netfilter_commit(timer.socket, &batch);
    }
    close(timer.socket);
    return exists;
}

/* The socket stays open. Closing it would wait for the kernel to clean up after the transaction, and
 * clients wait from now on. */
bool gate_close(const struct ocf *ocf, uint64_t ms)
{
    struct netfilter_batch batch = {.len = 0};
    struct timer timer;

    if (!timer_begin(ocf, &timer))
        return false;
    netfilter_add_zero(&batch, timer.set, ms);
    return netfilter_commit(timer.socket, &batch) == 0;
}

void gate_open(const struct ocf *ocf)
{
    stop_timer(ocf);
}

/* --- the table --- */

/* A reset that answers a SYN is the only one with the sequence number 0 and an acknowledgement. */
static void add_rules(const char *table, const char *address, unsigned port,
                      struct buf *commands)
{
    const char *ip = strchr(address, ':') != NULL ? "ip6" : "ip";
    struct in6_addr parsed;

    if (port == 0 ||
        inet_pton(ip[2] == '6' ? AF_INET6 : AF_INET, address, &parsed) != 1)
        return;
    buf_printf(commands,
               "add rule inet %1$s input %2$s daddr %3$s "
               "tcp dport %4$u tcp flags & (syn | ack) == syn "
               "meta mark & 0 @" SET " drop\n"
               "add rule inet %1$s output %2$s saddr %3$s "
               "tcp sport %4$u tcp flags == rst | ack tcp sequence 0 drop\n",
               table, ip, address, port);
}

/*
 * The gate's chains run before that of packet_filter_refuse, so a closed gate drops a
 * SYN before it can be refused.
 */
static void add_table(const char *table, const struct gate_scope *scope,
                      struct buf *commands)
{
    char addresses[GATE_ADDRESSES_BYTES], *rest = addresses;

    buf_printf(
        commands,
        "add table inet %1$s\n"
        "add set inet %1$s " SET " { type mark; flags timeout; }\n"
        "add chain inet %1$s input { type filter hook input priority -7; }\n"
        "add chain inet %1$s output { type filter hook output priority -7; }\n",
        table);
    memcpy(addresses, scope->addresses, sizeof addresses);
    for (const char *address; (address = strsep(&rest, " ")) != NULL;) {
        for (size_t i = 0; i < GATE_PORTS; i++)
            add_rules(table, address, scope->ports[i], commands);
    }
}

/* `scope` NULL: only removes it. */
static bool replace_table(const struct ocf *ocf, const struct gate_scope *scope)
{
    struct packet_filter filter = {.exists = false};
    struct buf commands = {0};
    char table[PACKET_FILTER_WHY_BYTES];
    bool done = packet_filter_begin(&filter, ocf_instance(ocf));

    if (!done)
        return false;
    name_table(ocf, table);
    buf_printf(&commands,
               "add table inet %1$s\n"
               "delete table inet %1$s\n",
               table);
    if (scope != NULL)
        add_table(table, scope, &commands);
    done = packet_filter_run(&filter, &commands);
    if (!done)
        ocf_log(ocf, LOG_INFO,
                "new connections cannot be made to wait during a move: %s",
                filter.why);
    packet_filter_end(&filter);
    return done;
}

void gate_remove(const struct ocf *ocf)
{
    if (run_dir_remove(ocf, NOTE))
        replace_table(ocf, NULL);
}

bool gate_tend(const struct ocf *ocf, const struct gate_scope *scope)
{
    char wanted[RUN_DIR_NOTE_BYTES], noted[RUN_DIR_NOTE_BYTES];

    if (scope->addresses[0] == '\0') {
        gate_remove(ocf);
        return false;
    }
    snprintf(wanted, sizeof wanted, "%u %u %" PRIx64, scope->ports[0],
             scope->ports[1],
             (uint64_t)XXH64(scope->addresses, strlen(scope->addresses), 0));
    if (strcmp(run_dir_read_note(ocf, NOTE, noted), wanted) == 0 &&
        stop_timer(ocf))
        return true;
    /* If this process is killed, the next one replaces or removes whichever table there is. */
    run_dir_note(ocf, NOTE, "unknown");
    if (!replace_table(ocf, scope))
        return false;
    run_dir_note(ocf, NOTE, "%s", wanted);
    return true;
}
