#include <stdlib.h>

#include "agents/database/redis/server/info.h"
#include "tests/unit/unit.h"

static void a_primary_with_standbys(void **state)
{
    struct redis_info info;

    (void)state;
    redis_info_parse(
        "# Server\r\nrun_id:4b\r\n# Persistence\r\nloading:0\r\n"
        "aof_rewrite_in_progress:0\r\naof_buffer_length:12\r\n"
        "# Replication\r\nrole:master\r\nconnected_slaves:3\r\n"
        "slave0:ip=10.0.0.2,port=6379,state=online,offset=1,lag=0\r\n"
        "slave1:ip=10.0.0.3,port=6379,state=online,offset=1,lag=9\r\n"
        "slave2:ip=10.0.0.4,port=6379,state=send_bulk,offset=0,lag=0\r\n"
        "master_replid:08\r\nmaster_replid2:a7\r\n"
        "master_repl_offset:247\r\nsecond_repl_offset:181\r\n"
        "# Keyspace\r\ndb0:keys=9,expires=0,avg_ttl=0\r\n",
        &info);
    assert_true(info.master);
    assert_int_equal(info.keys, 9);
    assert_false(info.loading);
    assert_int_equal(info.good_replicas, 1);
    assert_int_equal(info.standby_count, 2);
    assert_string_equal(info.standbys[1].address, "10.0.0.3");
    assert_int_equal(info.standbys[1].acknowledged, 1);
    assert_int_equal(info.standbys[1].silent_s, 9);
    assert_int_equal(info.aof_buffer_bytes, 12);
    assert_string_equal(info.run_id, "4b");
    assert_string_equal(info.replid.id, "08");
    assert_int_equal(info.replid.offset, 247);
    assert_string_equal(info.replid2.id, "a7");
    assert_int_equal(info.replid2.offset, 180);
}

static void min_slaves_good_slaves_is_preferred(void **state)
{
    struct redis_info info;

    (void)state;
    redis_info_parse("role:master\r\nmin_slaves_good_slaves:0\r\n"
                     "slave0:ip=::1,port=1,state=online,offset=1,lag=0\r\n",
                     &info);
    assert_int_equal(info.good_replicas, 0);
}

static void a_standby_that_gets_a_copy(void **state)
{
    struct redis_info info;

    (void)state;
    redis_info_parse(
        "role:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\n"
        "master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
        "master_link_down_since_seconds:-1\r\n"
        "master_replid:3e\r\nmaster_replid2:00\r\n"
        "master_repl_offset:0\r\nsecond_repl_offset:-1\r\n",
        &info);
    assert_false(info.master);
    assert_false(info.link_up);
    assert_true(info.syncing);
    assert_int_equal(info.keys, 0);
    assert_int_equal(info.silent_s, 0);
    assert_string_equal(info.master_host, "10.0.0.1");
    assert_string_equal(info.replid2.id, "");
}

#define REDIS(V) "redis_version:" V "\r\n"
#define VALKEY(V) REDIS("7.2.4") "valkey_version:" V "\r\n"

static void an_older_server_cannot_load_a_copy(void **state)
{
    static const struct {
        const char *reader, *writer;
        bool loads;
    } pairs[] = {{REDIS("7.0.2"), REDIS("7.0.15"), true},
                 {REDIS("7.0.15"), REDIS("7.2.0"), false},
                 {REDIS("8.10.0"), REDIS("8.8.0"), true},
                 {REDIS("8.8.0"), VALKEY("8.1.0"), true},
                 {REDIS("8.8.0"), VALKEY("9.1.0"), false},
                 {VALKEY("9.1.0"), REDIS("7.0.15"), true},
                 {VALKEY("9.1.0"), REDIS("7.4.0"), false},
                 {VALKEY("9.0.3"), VALKEY("9.1.0"), true}};
    struct redis_info reader, writer;

    (void)state;
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        redis_info_parse(pairs[i].reader, &reader);
        redis_info_parse(pairs[i].writer, &writer);
        assert_int_equal(redis_info_can_load(&reader, &writer), pairs[i].loads);
    }
    assert_string_equal(writer.version, "Valkey 9.1.0");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_primary_with_standbys),
        cmocka_unit_test(min_slaves_good_slaves_is_preferred),
        cmocka_unit_test(a_standby_that_gets_a_copy),
        cmocka_unit_test(an_older_server_cannot_load_a_copy),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
