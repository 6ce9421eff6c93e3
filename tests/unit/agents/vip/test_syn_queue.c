/* agents/vip/syn_queue, with SYNs as Linux sends them over a veth pair: without their TCP checksum. */
#include "agents/vip/syn_queue.h"

#include <string.h>
#include <sys/socket.h>

#include "tests/unit/unit.h"

#define TCP_SYN                                                                \
    0x9c, 0x40, 0x15, 0x38, 1, 2, 3, 4, 0, 0, 0, 0, 0x60, 2, 0xfa, 0xf0, 0xde, \
        0xad, 0, 0, 2, 4, 5, 0xb4
#define FD01(last) 0xfd, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, last

enum {
    TCP_BYTES = 24,
    FOUR_BYTES = 20 + TCP_BYTES,
    SIX_BYTES = 40 + TCP_BYTES
};

static const uint8_t four[FOUR_BYTES] = {
    0x45, 0,  0, FOUR_BYTES, 0, 7,  0x40, 0, 64, 6,      0,
    0,    10, 1, 0,          2, 10, 1,    0, 5,  TCP_SYN};
static const uint8_t six[SIX_BYTES] = {
    0x60, 0, 0, 0, 0, TCP_BYTES, 6, 64, FD01(2), FD01(5), TCP_SYN};

static struct syn_queue queue;
static uint8_t out[SYN_QUEUE_BYTES];

static int begin(void **state)
{
    (void)state;
    syn_queue_init(&queue, &(struct ip){AF_INET, {10, 1, 0, 5}});
    return 0;
}

static int end(void **state)
{
    (void)state;
    syn_queue_free(&queue);
    return 0;
}

static void add_from_port(unsigned port, uint64_t now_ms)
{
    uint8_t packet[FOUR_BYTES];

    memcpy(packet, four, sizeof packet);
    packet[20] = (uint8_t)(port >> 8);
    packet[21] = (uint8_t)port;
    syn_queue_add(&queue, packet, sizeof packet, now_ms);
}

/* 0: the queue is empty. */
static unsigned take_port(uint64_t now_ms)
{
    return syn_queue_take(&queue, now_ms, out) > 0
               ? (unsigned)out[20] << 8 | out[21]
               : 0;
}

/* As a receiver tests a checksum. */
static void assert_sum(const uint8_t *bytes, size_t len, unsigned sum)
{
    for (size_t i = 0; i < len; i += 2)
        sum += bytes[i] * 256U + bytes[i + 1];
    assert_int_equal(sum % 0xffff, 0);
}

static void a_syn_leaves_with_valid_checksums_and_a_hop_less(void **state)
{
    uint8_t padded[FOUR_BYTES + 2] = {0};

    (void)state;
    memcpy(padded, four, sizeof four);
    syn_queue_add(&queue, padded, sizeof padded, 0);
    assert_int_equal(syn_queue_take(&queue, 0, out), FOUR_BYTES);
    assert_int_equal(out[8], 63);
    assert_memory_equal(out + 12, four + 12, 24);
    assert_sum(out, 20, 0);
    assert_sum(out + 12, 8 + TCP_BYTES, 6 + TCP_BYTES);
    assert_int_equal(syn_queue_take(&queue, 0, out), 0);

    syn_queue_free(&queue);
    syn_queue_init(&queue, &(struct ip){AF_INET6, {FD01(5)}});
    syn_queue_add(&queue, six, sizeof six, 0);
    assert_int_equal(syn_queue_take(&queue, 0, out), SIX_BYTES);
    assert_int_equal(out[7], 63);
    assert_sum(out + 8, 32 + TCP_BYTES, 6 + TCP_BYTES);
}

static void only_a_whole_syn_without_data_is_taken(void **state)
{
    static const struct {
        size_t at;
        uint8_t value;
    } changes[] = {
        {0, 0x65},  /* another version */
        {0, 0x44},  /* a short header */
        {0, 0x4f},  /* a header that is longer than the packet */
        {3, 200},   /* a longer packet */
        {6, 0x20},  /* the first fragment */
        {7, 1},     /* a later one */
        {8, 1},     /* its last hop */
        {9, 17},    /* UDP */
        {15, 5},    /* from the address itself */
        {19, 6},    /* to another address */
        {32, 0x50}, /* four bytes of data */
        {33, 0x12}, /* SYN-ACK */
        {33, 0x10}  /* ACK */
    };
    uint8_t packet[FOUR_BYTES];

    (void)state;
    for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
        memcpy(packet, four, sizeof packet);
        packet[changes[i].at] = changes[i].value;
        syn_queue_add(&queue, packet, sizeof packet, 0);
    }
    for (size_t len = 0; len < sizeof four; len++)
        syn_queue_add(&queue, four, len, 0);
    syn_queue_add(&queue, six, sizeof six, 0);
    assert_int_equal(take_port(0), 0);
}

static void a_repeated_syn_replaces_the_first(void **state)
{
    (void)state;
    add_from_port(1, 0);
    add_from_port(2, 0);
    add_from_port(1, 1000);
    assert_int_equal(take_port(1000), 2);
    assert_int_equal(take_port(1000), 1);
    assert_int_equal(take_port(1000), 0);
}

static void a_closed_connection_is_not_passed_on(void **state)
{
    (void)state;
    add_from_port(1, 0);
    add_from_port(2, 0);
    syn_queue_drop(&queue, &(struct peer){{10, 1, 0, 2}, 1, 5432});
    assert_int_equal(take_port(0), 2);
    assert_int_equal(take_port(0), 0);
}

static void the_queue_is_bounded_in_time_and_size(void **state)
{
    (void)state;
    add_from_port(1, 0);
    add_from_port(2, 1);
    assert_int_equal(take_port(SYN_QUEUE_MS + 1), 2);
    for (unsigned port = 1; port <= SYN_QUEUE_MAX + 5; port++)
        add_from_port(port, 0);
    assert_int_equal(queue.entries.count, SYN_QUEUE_MAX);
    assert_int_equal(take_port(0), 6);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_syn_leaves_with_valid_checksums_and_a_hop_less),
        TEST(only_a_whole_syn_without_data_is_taken),
        TEST(a_repeated_syn_replaces_the_first),
        TEST(a_closed_connection_is_not_passed_on),
        TEST(the_queue_is_bounded_in_time_and_size),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
