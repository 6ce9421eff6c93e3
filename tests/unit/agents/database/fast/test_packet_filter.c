/* In a network namespace of its own, with the real kernel. Skipped without root. */
#include "agents/database/fast/packet_filter.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/unit.h"

enum { LONG_MS = 600000, LEASE_MS = 400, SHORT_MS = 20, TRIES = 3000 };

#define GUARDED "192.0.2.20"
#define UNGUARDED "192.0.2.21"
#define SCOPE "5432  " GUARDED " fd00::20 "

static struct packet_filter filter;
static int announcements;

/* The filter refuses a packet of this host at once. */
static bool passes(const char *address)
{
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(9)};
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    bool sent;

    inet_pton(AF_INET, address, &to.sin_addr);
    assert_int_equal(bind(fd, (struct sockaddr *)&to, sizeof to), 0);
    sent = sendto(fd, "x", 1, 0, (struct sockaddr *)&to, sizeof to) == 1;
    close(fd);
    return sent;
}

static void await_silence(void)
{
    for (int i = 0; i < TRIES && passes(GUARDED); i++)
        poll(NULL, 0, 10);
    assert_false(passes(GUARDED));
}

static void renew(uint64_t ms)
{
    assert_true(packet_filter_arm(&filter, ms));
    assert_true(packet_filter_open(&filter, SCOPE));
}

static void the_kernel_ends_the_lease(void **state)
{
    (void)state;
    assert_true(packet_filter_arm(&filter, LONG_MS));
    assert_true(passes(GUARDED));
    assert_true(packet_filter_open(&filter, SCOPE));
    assert_true(passes(GUARDED));
    assert_true(packet_filter_arm(&filter, SHORT_MS));
    assert_true(passes(GUARDED));
    assert_true(packet_filter_open(&filter, SCOPE));
    renew(SHORT_MS);
    await_silence();
    assert_true(passes("127.0.0.1"));
}

static void a_timer_admits_nobody_until_it_is_granted(void **state)
{
    (void)state;
    assert_true(packet_filter_arm(&filter, LONG_MS));
    assert_false(passes(GUARDED));
    assert_true(packet_filter_open(&filter, SCOPE));
    assert_true(passes(GUARDED));
}

static void removed_tables_return_closed(void **state)
{
    struct packet_filter other = {.exists = false};

    (void)state;
    assert_true(packet_filter_begin(&other, "my:db"));
    assert_true(other.enforced);
    packet_filter_remove(&other);
    packet_filter_end(&other);
    assert_true(passes(GUARDED));
    assert_true(packet_filter_arm(&filter, LONG_MS));
    assert_false(passes(GUARDED));
    packet_filter_remove(&filter);
    assert_true(passes(GUARDED));
}

static void closing_ends_both_timers(void **state)
{
    (void)state;
    for (int i = 0; i < 2; i++)
        assert_true(packet_filter_arm(&filter, LONG_MS) &&
                    packet_filter_open(&filter, SCOPE));
    assert_true(passes(GUARDED));
    assert_true(packet_filter_close(&filter));
    assert_false(passes(GUARDED));
    assert_true(packet_filter_arm(&filter, LONG_MS));
    assert_false(passes(GUARDED));
    assert_true(packet_filter_open(&filter, SCOPE));
    assert_true(passes(GUARDED));
    packet_filter_remove(&filter);
}

static void tables_of_a_saved_ruleset_are_removed(void **state)
{
    struct packet_filter other = {.exists = false};

    (void)state;
    assert_true(packet_filter_begin(&other, "my:db"));
    assert_true(packet_filter_arm(&other, LONG_MS) &&
                packet_filter_open(&other, SCOPE));
    packet_filter_end(&other);
    assert_false(filter.exists);
    packet_filter_remove(&filter);
    assert_true(packet_filter_begin(&other, "my:db"));
    assert_false(other.exists);
    packet_filter_end(&other);
}

/* --- the ring --- */

static bool set_loopback(short flags)
{
    struct ifreq request = {.ifr_name = "lo", .ifr_flags = flags};
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    bool done = ioctl(fd, SIOCSIFFLAGS, &request) == 0;

    close(fd);
    return done;
}

static int open_arp(void)
{
    int fd = socket(AF_PACKET, SOCK_DGRAM, htons(ETHERTYPE_ARP));

    assert_true(fd >= 0);
    return fd;
}

static void send_arp(int fd, const struct ether_arp *packet)
{
    const struct sockaddr_ll to = {.sll_family = AF_PACKET,
                                   .sll_protocol = htons(ETHERTYPE_ARP),
                                   .sll_ifindex = (int)if_nametoindex("lo"),
                                   .sll_halen = ETH_ALEN};

    assert_int_equal(sendto(fd, packet, sizeof *packet, 0,
                            (const struct sockaddr *)&to, sizeof to),
                     sizeof *packet);
}

/* On one processor, the replies come in the order of the requests. */
static bool answers_arp(void)
{
    struct ether_arp reply,
        request = {.ea_hdr = {htons(ARPHRD_LOOPBACK), htons(ETHERTYPE_IP),
                              ETH_ALEN, 4, htons(ARPOP_REQUEST)}};
    int fd = open_arp(), replies = 0;

    inet_pton(AF_INET, GUARDED, request.arp_tpa);
    send_arp(fd, &request);
    inet_pton(AF_INET, UNGUARDED, request.arp_tpa);
    send_arp(fd, &request);
    do {
        assert_int_equal(read(fd, &reply, sizeof reply), sizeof reply);
        replies += reply.arp_op == htons(ARPOP_REPLY);
    } while (memcmp(reply.arp_spa, request.arp_tpa, 4) != 0);
    close(fd);
    return replies == 2;
}

static bool is_open(void)
{
    return passes(GUARDED) && answers_arp();
}

static bool is_closed(void)
{
    return !passes(GUARDED) && !answers_arp();
}

static void await_closed(void)
{
    for (int i = 0; !is_closed(); i++) {
        assert_true(i < TRIES);
        poll(NULL, 0, 10);
    }
}

/* Whether the kernel has announced a transaction since the last call. */
static bool saw_transaction(void)
{
    bool seen = false;

    while (recv(announcements, NULL, 0, MSG_DONTWAIT) >= 0 || errno == ENOBUFS)
        seen = true;
    return seen;
}

/* Returns the number of renewals. */
static int reach_ring(uint64_t ms)
{
    int tries = 0;

    do {
        assert_true(tries++ < TRIES);
        renew(ms);
    } while (saw_transaction());
    return tries;
}

/* More renewals in a row than the ring has slots, and for longer than any other timer runs. */
static void steady_renewals_need_no_transaction(void **state)
{
    (void)state;
    renew(LEASE_MS);
    assert_true(saw_transaction());
    for (int i = 0, quiet = 0; quiet < 14; i++) {
        assert_true(i < TRIES / 5);
        poll(NULL, 0, LEASE_MS / 4);
        renew(LEASE_MS);
        quiet = !saw_transaction() && is_open() ? quiet + 1 : 0;
    }
    await_closed();
}

static void a_late_grant_admits_nobody(void **state)
{
    (void)state;
    reach_ring(LEASE_MS);
    await_closed();
    assert_true(packet_filter_arm(&filter, LEASE_MS));
    assert_true(is_closed());
    poll(NULL, 0, LEASE_MS + SHORT_MS);
    assert_true(packet_filter_open(&filter, SCOPE));
    assert_false(passes(GUARDED));
    /* Nor with the next timer of its slot. */
    for (int i = 0; i < 14; i++) {
        assert_true(packet_filter_arm(&filter, LEASE_MS));
        assert_false(passes(GUARDED));
    }
    assert_true(is_closed());
}

static void no_change_of_timers_leaves_a_gap(void **state)
{
    (void)state;
    reach_ring(LONG_MS);
    for (unsigned i = 0; i < 30; i++) {
        assert_true(packet_filter_arm(&filter, LONG_MS + i / 20));
        assert_true(passes(GUARDED));
        assert_true(packet_filter_open(&filter, i % 7 == 0 ? GUARDED : SCOPE));
        assert_true(is_open());
    }
}

static void a_closed_ring_needs_a_new_lease(void **state)
{
    struct packet_filter other = {.exists = false};

    (void)state;
    reach_ring(LONG_MS);
    assert_true(packet_filter_begin(&other, "my:db"));
    assert_true(packet_filter_close(&other));
    renew(LONG_MS);
    assert_true(is_open());
    reach_ring(LONG_MS);
    assert_true(packet_filter_close(&other));
    assert_true(is_closed());
    assert_true(packet_filter_arm(&other, SHORT_MS) &&
                packet_filter_open(&other, SCOPE));
    await_closed();
    packet_filter_remove(&other);
    packet_filter_end(&other);
    assert_true(packet_filter_arm(&filter, LONG_MS));
    assert_true(is_closed());
}

static void a_shorter_lease_ends_the_ring(void **state)
{
    (void)state;
    reach_ring(LONG_MS);
    renew(SHORT_MS);
    renew(SHORT_MS);
    await_closed();
}

static void lose_packet(void)
{
    assert_true(set_loopback(IFF_UP | IFF_NOARP));
    renew(LONG_MS);
    assert_true(saw_transaction());
    assert_true(set_loopback(IFF_UP));
    assert_true(is_open());
}

static void transactions_replace_lost_packets(void **state)
{
    (void)state;
    reach_ring(LONG_MS);
    lose_packet();
    assert_true(reach_ring(LONG_MS) > 90);
}

static void an_old_ring_is_replaced_at_once(void **state)
{
    (void)state;
    reach_ring(LONG_MS + 1);
    reach_ring(LONG_MS);
    assert_in_range(filter.until_retry, 90, 99);
    filter.until_retry = 0;
    lose_packet();
    assert_in_range(filter.until_ring, 2, 4);
    reach_ring(LONG_MS);
}

static void flushed_rules_return(void **state)
{
    struct netfilter_batch batch = {.len = 0};

    (void)state;
    reach_ring(LONG_MS);
    netfilter_flush_chain(&batch, (struct netfilter_object){
                                      NETFILTER_INET, filter.table, "output"});
    assert_int_equal(netfilter_commit(filter.socket, &batch), 0);
    renew(LONG_MS);
    assert_true(packet_filter_close(&filter));
    assert_true(is_closed());
}

static void late_packets_do_not_reach_the_next_ring(void **state)
{
    struct ether_arp packets[2];
    int fd = open_arp();

    (void)state;
    reach_ring(LONG_MS);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(read(fd, &packets[i], sizeof *packets),
                         sizeof *packets);
    reach_ring(LEASE_MS);
    await_closed();
    for (size_t i = 0; i < 2; i++)
        send_arp(fd, &packets[i]);
    assert_true(is_closed());
    close(fd);
    packet_filter_remove(&filter);
}

/* --- a server that shuts down --- */

static bool connects(const struct sockaddr_in *to)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    int rc =
        connect(fd, (const struct sockaddr *)to, sizeof *to) == 0 ? 0 : errno;

    close(fd);
    assert_true(rc == 0 || rc == ECONNREFUSED);
    return rc == 0;
}

static void logins_are_refused_only_while_the_process_lives(void **state)
{
    struct sockaddr_in to = {.sin_family = AF_INET,
                             .sin_port = htons(5433),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int server = socket(AF_INET, SOCK_STREAM, 0),
        client = socket(AF_INET, SOCK_STREAM, 0);
    struct packet_filter other = {.exists = false};
    int accepted, status;
    char byte;

    (void)state;
    assert_int_equal(bind(server, (struct sockaddr *)&to, sizeof to), 0);
    assert_int_equal(listen(server, 16), 0);
    assert_int_equal(connect(client, (struct sockaddr *)&to, sizeof to), 0);
    accepted = accept(server, NULL, NULL);
    assert_true(packet_filter_refuse(&filter, 5433));
    assert_false(connects(&to));
    assert_int_equal(write(client, "x", 1), 1);
    assert_int_equal(read(accepted, &byte, 1), 1);
    packet_filter_admit(&filter);
    assert_true(connects(&to));
    if (fork() == 0) {
        if (packet_filter_begin(&other, "my:db") &&
            packet_filter_refuse(&other, 5433))
            raise(SIGKILL);
        _exit(0);
    }
    assert_true(wait(&status) > 0 && WIFSIGNALED(status));
    assert_true(connects(&to));
}

static bool add_address(const char *label, const char *text)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    struct ifreq request = {0};

    inet_pton(AF_INET, text, &address.sin_addr);
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", label);
    memcpy(&request.ifr_addr, &address, sizeof address);
    return ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCSIFADDR, &request) == 0;
}

static bool prepare(void)
{
    const struct sockaddr_nl group = {.nl_family = AF_NETLINK,
                                      .nl_groups = 1 << (NFNLGRP_NFTABLES - 1)};
    cpu_set_t one;

    CPU_ZERO(&one);
    CPU_SET((size_t)sched_getcpu(), &one);
    announcements = socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
    return sched_setaffinity(0, sizeof one, &one) == 0 &&
           bind(announcements, (const struct sockaddr *)&group, sizeof group) ==
               0 &&
           set_loopback(IFF_UP) && add_address("lo:1", GUARDED) &&
           add_address("lo:2", UNGUARDED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_kernel_ends_the_lease),
        cmocka_unit_test(a_timer_admits_nobody_until_it_is_granted),
        cmocka_unit_test(removed_tables_return_closed),
        cmocka_unit_test(closing_ends_both_timers),
        cmocka_unit_test(tables_of_a_saved_ruleset_are_removed),
        cmocka_unit_test(steady_renewals_need_no_transaction),
        cmocka_unit_test(a_late_grant_admits_nobody),
        cmocka_unit_test(no_change_of_timers_leaves_a_gap),
        cmocka_unit_test(a_closed_ring_needs_a_new_lease),
        cmocka_unit_test(a_shorter_lease_ends_the_ring),
        cmocka_unit_test(transactions_replace_lost_packets),
        cmocka_unit_test(an_old_ring_is_replaced_at_once),
        cmocka_unit_test(flushed_rules_return),
        cmocka_unit_test(late_packets_do_not_reach_the_next_ring),
        cmocka_unit_test(logins_are_refused_only_while_the_process_lives),
    };

    if (unshare(CLONE_NEWNET) != 0)
        return 77;
    if (!prepare() || !packet_filter_begin(&filter, "my:db")) {
        fprintf(stderr, "cannot begin: %s\n", filter.why);
        return EXIT_FAILURE;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
