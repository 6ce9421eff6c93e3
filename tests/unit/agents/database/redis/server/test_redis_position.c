#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/redis/server/position.h"
#include "tests/unit/unit.h"

static const struct redis_config *in(const char *dir)
{
    static struct redis_config config;

    snprintf(config.values[REDIS_SET_DIR], REDIS_SETTING_BYTES, "%s", dir);
    return &config;
}

static struct redis_info info_of(const char *id, uint64_t last,
                                 const char *before, uint64_t until)
{
    struct redis_info info = {.keys = 5,
                              .has_backlog = true,
                              .replid.offset = last,
                              .replid2.offset = until,
                              .run_id = "r1"};

    snprintf(info.replid.id, sizeof info.replid.id, "%s", id);
    snprintf(info.replid2.id, sizeof info.replid2.id, "%s", before);
    return info;
}

static struct position position_of(const char *text)
{
    struct position position;

    assert_true(position_parse(text, &position));
    return position;
}

static struct redis_history history_of(enum redis_state state,
                                       const char *position)
{
    return (struct redis_history){.state = state,
                                  .boot_id = "boot",
                                  .run_id = "r1",
                                  .position = position_of(position),
                                  .durable = position_of(position)};
}

static void assert_position(struct redis_history *history,
                            struct redis_info info, const char *wanted)
{
    char text[POSITION_TEXT_BYTES];

    redis_position_update(history, &info, history->state == REDIS_ISOLATED);
    position_print(&history->position, text);
    assert_string_equal(text, wanted);
}

static void await(struct redis_history *history, struct redis_info info,
                  const char *base)
{
    struct position position = position_of(base);

    redis_position_expect(history, &info, &position);
}

static void older_replication_ids_come_from_the_history(void **state)
{
    struct redis_history history = history_of(REDIS_STANDBY, "b:5,a:3");

    (void)state;
    assert_position(&history, info_of("c", 9, "b", 7), "c:9,b:7,a:3");

    /* It has fetched more of b, from c. */
    history = history_of(REDIS_ISOLATED, "b:8,a:3");
    assert_position(&history, info_of("c", 9, "b", 7), "c:9,b:8,a:3");
}

/* It was behind when its primary was promoted. */
static void a_replica_has_its_primarys_base_once_it_has_received_it(
    void **state)
{
    struct redis_history history = history_of(REDIS_STANDBY, "b:5,a:3");

    (void)state;
    history.unverified = true;
    await(&history, info_of("b", 5, "", 0), "b:9,a:3");
    assert_position(&history, info_of("b", 5, "", 0), "b:5,a:3");
    assert_true(history.unverified);
    assert_position(&history, info_of("c", 6, "b", 5), "c:6,b:6,a:3");
    assert_position(&history, info_of("c", 12, "b", 5), "c:12,b:9,a:3");
    assert_false(history.unverified);
}

static void a_copy_ends_the_claim_to_diverged_writes(void **state)
{
    struct redis_history history = history_of(REDIS_COPYING, "b:20,a:3");

    (void)state;
    strcpy(history.empty_id, "x");
    await(&history, info_of("x", 20, "b", 20), "b:9,a:3");
    assert_position(&history, info_of("x", 20, "b", 20), "b:20,a:3");
    assert_position(&history, info_of("c", 12, "", 0), "c:12,b:9,a:3");
    assert_true(history.copied);
    assert_int_equal(history.durable.count, 0);
}

static void data_from_an_unknown_server_lose_the_position(void **state)
{
    struct redis_history history = history_of(REDIS_STANDBY, "b:5,a:3");

    (void)state;
    assert_position(&history, info_of("z", 70, "", 0), "r1:71");
    assert_true(history.stray);
}

static void keys_that_change_without_the_offset_are_stray(void **state)
{
    struct redis_history history = history_of(REDIS_STANDBY, "b:5");
    struct redis_info info = info_of("b", 5, "", 0);

    (void)state;
    assert_position(&history, info, "b:5");
    assert_false(history.stray);
    info.keys++;
    assert_position(&history, info, "r1:6,b:5");
    assert_true(history.stray);

    /* A copy could not be loaded. */
    history = history_of(REDIS_STANDBY, "b:5");
    assert_position(&history, info, "b:5");
    info.keys = 0;
    assert_position(&history, info, "r1:6");
}

static void only_a_whole_history_covers_an_unknown_end(void **state)
{
    struct redis_history history = history_of(REDIS_ISOLATED, "b:5");
    struct position other = position_of("b:9");

    (void)state;
    assert_true(redis_position_is_within(&history, &other));
    history.may_have_more = true;
    assert_false(redis_position_is_within(&history, &other));
    other.parts[0].last = REDIS_POSITION_ALL;
    assert_true(redis_position_is_within(&history, &other));
}

static void history_file_round_trips(void **state)
{
    char dir[] = "/tmp/hotwarm-test-redis-XXXXXX", path[128];
    struct redis_history history = history_of(REDIS_PRIMARY, "c:9,b:7"), read;

    (void)state;
    assert_non_null(mkdtemp(dir));
    history.aof = (struct redis_aof_mark){
        .file = 3, .bytes = 147, .base_sum = UINT64_MAX};
    history.unverified = history.stopped = true;
    history.keys = 51;
    assert_int_equal(redis_history_save(&history, in(dir)), 0);
    redis_history_load(&read, in(dir));
    assert_int_equal(read.state, REDIS_PRIMARY);
    assert_true(read.unverified && read.stopped && !read.stray);
    assert_string_equal(read.run_id, "r1");
    assert_string_equal(read.boot_id, "boot");
    assert_string_equal(read.empty_id, "");
    assert_int_equal(read.keys, 51);
    assert_memory_equal(&read.aof, &history.aof, sizeof read.aof);
    assert_int_equal(position_compare(&read.position, &history.position),
                     POSITION_SAME);
    snprintf(path, sizeof path, "%s/hotwarm.history", dir);
    assert_int_equal(truncate(path, 4), 0);
    redis_history_load(&read, in(dir));
    assert_int_equal(read.state, REDIS_UNKNOWN);
    unlink(path);
    rmdir(dir);
}

static void a_file_of_ccedc73_opens(void **state)
{
    static const char old[3824] =
        "format 1\nstate closed\nlossy 0\ncomplete 0\nrun r1\nboot boot\nfresh "
        "x\n"
        "position c:9,b:7\nstored c:9,b:7\nawaited -\nsince \nlog 3 147\n";
    char dir[] = "/tmp/hotwarm-test-redis-XXXXXX", path[128];
    const struct position position = position_of("c:9,b:7");
    struct redis_history read;
    FILE *file;

    (void)state;
    assert_non_null(mkdtemp(dir));
    snprintf(path, sizeof path, "%s/hotwarm.history", dir);
    file = fopen(path, "we");
    assert_non_null(file);
    assert_int_equal(fwrite(old, sizeof old, 1, file), 1);
    assert_int_equal(fclose(file), 0);
    redis_history_load(&read, in(dir));
    assert_int_equal(read.state, REDIS_ISOLATED);
    assert_int_equal(position_compare(&read.position, &position),
                     POSITION_SAME);
    assert_int_equal(position_compare(&read.durable, &position), POSITION_SAME);
    assert_true(read.aof.file == 3 && read.aof.bytes == 147 &&
                read.aof.sum == 0);
    assert_false(read.has_last || read.unverified);
    unlink(path);
    rmdir(dir);
}

/* On a full disk nothing can be made. */
static void history_file_needs_no_free_space(void **state)
{
    char dir[] = "/tmp/hotwarm-test-redis-XXXXXX", path[128], spare[136];
    struct redis_history history = history_of(REDIS_PRIMARY, "c:9,b:7"), read;
    struct stat before, after;

    (void)state;
    assert_non_null(mkdtemp(dir));
    snprintf(path, sizeof path, "%s/hotwarm.history", dir);
    snprintf(spare, sizeof spare, "%s.new", path);
    assert_int_equal(redis_history_save(&history, in(dir)), 0);
    history.keys++;
    assert_int_equal(redis_history_save(&history, in(dir)), 0);
    assert_int_equal(stat(spare, &before), 0);
    history = history_of(REDIS_ISOLATED, "d:9,c:9,b:7");
    assert_int_equal(redis_history_save(&history, in(dir)), 0);
    assert_int_equal(stat(path, &after), 0);
    assert_int_equal(after.st_ino, before.st_ino);
    assert_int_equal(after.st_size, before.st_size);
    redis_history_load(&read, in(dir));
    assert_int_equal(read.state, REDIS_ISOLATED);
    unlink(path);
    /* The server's user has put something else there. */
    unlink(spare);
    assert_int_equal(mkfifo(spare, 0600), 0);
    history.keys++;
    assert_int_equal(redis_history_save(&history, in(dir)), 0);
    redis_history_load(&read, in(dir));
    assert_int_equal(read.state, REDIS_ISOLATED);
    unlink(path);
    rmdir(dir);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(older_replication_ids_come_from_the_history),
        cmocka_unit_test(
            a_replica_has_its_primarys_base_once_it_has_received_it),
        cmocka_unit_test(a_copy_ends_the_claim_to_diverged_writes),
        cmocka_unit_test(data_from_an_unknown_server_lose_the_position),
        cmocka_unit_test(keys_that_change_without_the_offset_are_stray),
        cmocka_unit_test(only_a_whole_history_covers_an_unknown_end),
        cmocka_unit_test(history_file_round_trips),
        cmocka_unit_test(a_file_of_ccedc73_opens),
        cmocka_unit_test(history_file_needs_no_free_space),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
