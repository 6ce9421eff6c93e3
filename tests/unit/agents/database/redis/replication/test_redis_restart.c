#include <stdio.h>
#include <string.h>

#include "agents/database/redis/replication/restart.h"
#include "tests/unit/unit.h"

#define ALL "9223372036854775807"

/* A server that was seen at c:9,b:7 with five keys, and is started again. */
struct scene {
    struct redis_history history;
    struct redis_info info;
    struct redis_restart found;
};

static struct scene with_aof(enum redis_state state, enum redis_aof_change aof)
{
    struct scene scene = {.history = {.state = state,
                                      .boot_id = "boot",
                                      .has_last = true,
                                      .keys = 5,
                                      .last = {"c", 9},
                                      .aof.file = 1},
                          .info = {.run_id = "run",
                                   .keys = 5,
                                   .replid = {"x", 0},
                                   .aof_enabled = true},
                          .found = {.boot_id = "boot", .aof = aof}};

    assert_true(position_parse("c:9,b:7", &scene.history.position));
    scene.history.durable = scene.history.position;
    return scene;
}

/* The dump that was last seen is of second 100. */
static struct scene with_rdb(enum redis_state state, const char *id,
                             uint64_t last, uint64_t ctime)
{
    struct scene scene = with_aof(state, REDIS_AOF_REPLACED);

    scene.info.aof_enabled = false;
    scene.history.aof.file = 0;
    scene.history.durable.count = 0;
    scene.history.rdb = (struct redis_rdb){.sum = 100, .ctime = 100};
    scene.found.rdb = (struct redis_rdb){.sum = ctime, .ctime = ctime};
    snprintf(scene.info.replid.id, sizeof scene.info.replid.id, "%s", id);
    scene.info.replid.offset = last;
    return scene;
}

static void assert_outcome(struct scene *scene, const char *wanted)
{
    const struct redis_history *history = &scene->history;
    char position[POSITION_TEXT_BYTES], text[POSITION_TEXT_BYTES + 64];

    redis_restart_evaluate(&scene->history, &scene->info, &scene->found);
    redis_position_update(&scene->history, &scene->info, true);
    position_print(&history->position, position);
    snprintf(text, sizeof text, "%s%s%s%s%s", position,
             history->unverified ? " unverified" : "",
             history->foreign ? " foreign" : "",
             history->damaged ? " damaged" : "",
             history->stray ? " stray" : "");
    assert_string_equal(text, wanted);
}

static void a_clean_stop_is_verified_by_the_keys(void **state)
{
    struct scene scene = with_aof(REDIS_ISOLATED, REDIS_AOF_SAME);

    (void)state;
    assert_outcome(&scene, "c:9,b:7");
    scene.info.keys = 4;
    assert_outcome(&scene, "c:9,b:7 damaged");
    scene.info.keys = 5;
    assert_outcome(&scene, "c:9,b:7");
    scene = with_rdb(REDIS_ISOLATED, "c", 9, 101);
    assert_outcome(&scene, "c:9,b:7");
    scene.info.keys = 4;
    assert_outcome(&scene, "c:9,b:7 damaged");
}

static void a_dump_saved_while_awaiting_a_copy_is_its_own(void **state)
{
    struct scene scene = with_rdb(REDIS_ISOLATED, "n", 9, 101), other;

    (void)state;
    strcpy(scene.history.empty_id, "n");
    strcpy(scene.history.last.id, "n");
    scene.history.stopped = true;
    other = scene;
    assert_outcome(&scene, "c:9,b:7");
    other.info.replid.offset = 10;
    assert_outcome(&other, "run:10 foreign");
}

static void the_length_of_an_aof_adds_nothing(void **state)
{
    static const enum redis_state states[] = {REDIS_PRIMARY, REDIS_STANDBY,
                                              REDIS_ISOLATED};

    (void)state;
    for (size_t i = 0; i < sizeof states / sizeof states[0]; i++) {
        struct scene scene = with_aof(states[i], REDIS_AOF_GROWN);

        assert_outcome(&scene, "c:9,b:7 unverified");
        assert_true(scene.history.may_have_more);
        scene.found.aof = REDIS_AOF_SAME;
        assert_outcome(&scene, "c:9,b:7 unverified");
    }
}

static void a_primary_that_flushed_each_write_has_them_all(void **state)
{
    struct scene scene = with_aof(REDIS_PRIMARY, REDIS_AOF_GROWN), before;

    (void)state;
    scene.history.fsync_always = true;
    before = scene;
    assert_outcome(&scene, "c:" ALL ",b:7 unverified");
    strcpy(before.found.boot_id, "later");
    scene = before;
    assert_outcome(&scene, "c:" ALL ",b:7");
    scene = before;
    scene.found.aof = REDIS_AOF_REWRITTEN;
    assert_outcome(&scene, "c:" ALL ",b:7");
    scene = before;
    scene.found.aof = REDIS_AOF_SHORTER;
    assert_outcome(&scene, "- unverified");
    scene = before;
    scene.info.errors = 1;
    assert_outcome(&scene, "c:" ALL ",b:7 damaged");
}

static void a_copy_that_was_only_in_memory_does_not_count(void **state)
{
    struct scene scene = with_aof(REDIS_ISOLATED, REDIS_AOF_SAME);

    (void)state;
    assert_true(position_parse("b:2", &scene.history.durable));
    assert_outcome(&scene, "b:2 unverified");
    scene = with_aof(REDIS_COPYING, REDIS_AOF_REWRITTEN);
    assert_outcome(&scene, "- unverified");

    /* A new standby that was never seen with its first copy. */
    scene = with_aof(REDIS_STANDBY, REDIS_AOF_REWRITTEN);
    scene.history.position.count = scene.history.durable.count = 0;
    assert_outcome(&scene, "- unverified");
}

static void an_rdb_file_provides_its_position(void **state)
{
    struct scene scene = with_rdb(REDIS_PRIMARY, "b", 6, 100);

    (void)state;
    assert_outcome(&scene, "b:6 unverified");
    scene = with_rdb(REDIS_PRIMARY, "c", 12, 105);
    assert_outcome(&scene, "c:12,b:7 unverified");
    scene = with_rdb(REDIS_STANDBY, "d", 30, 105);
    strcpy(scene.history.old_id, "c");
    assert_true(position_parse("c:11,b:7", &scene.history.source_base));
    assert_outcome(&scene, "d:30,c:11,b:7 unverified");
}

static void a_dump_without_an_id_inherits_no_later_writes(void **state)
{
    struct scene scene = with_rdb(REDIS_PRIMARY, "x", 0, 100);

    (void)state;
    assert_true(position_parse("b:7", &scene.history.durable));
    assert_outcome(&scene, "b:7 unverified");
    scene = with_rdb(REDIS_ISOLATED, "x", 0, 0);
    scene.info.keys = 0;
    assert_outcome(&scene, "- unverified");
}

static void restored_files_are_foreign(void **state)
{
    struct scene scene = with_rdb(REDIS_PRIMARY, "x", 0, 105);

    (void)state;
    assert_outcome(&scene, "run:0 foreign");
    scene = with_rdb(REDIS_PRIMARY, "b", 6, 50);
    assert_outcome(&scene, "run:6 foreign");
    scene = with_rdb(REDIS_ISOLATED, "c", 8, 105);
    scene.history.stopped = true;
    assert_outcome(&scene, "run:8 foreign");
    scene = with_rdb(REDIS_ISOLATED, "c", 8, 100);
    scene.history.stopped = true;
    scene.history.aof.file = 1;
    assert_outcome(&scene, "run:8 foreign");
    scene = with_aof(REDIS_PRIMARY, REDIS_AOF_REPLACED);
    assert_outcome(&scene, "run:0 foreign");
    for (int aof = REDIS_AOF_GROWN; aof <= REDIS_AOF_REPLACED; aof++) {
        scene = with_aof(REDIS_ISOLATED, (enum redis_aof_change)aof);
        scene.history.stopped = true;
        assert_outcome(&scene, "run:0 foreign");
    }

    /* A backup of the whole directory, made while the server ran. */
    scene = with_aof(REDIS_PRIMARY, REDIS_AOF_GROWN);
    scene.history.fsync_always = scene.found.reported = true;
    assert_outcome(&scene, "run:0 foreign");
}

static void data_from_before_the_cluster_keep_their_id(void **state)
{
    struct scene scene = with_rdb(REDIS_UNKNOWN, "old", 44, 50);

    (void)state;
    scene.found.first = true;
    assert_outcome(&scene, "old:44 foreign");
    scene = with_aof(REDIS_UNKNOWN, REDIS_AOF_REWRITTEN);
    scene.info.keys = 0;
    assert_outcome(&scene, "- unverified");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_clean_stop_is_verified_by_the_keys),
        cmocka_unit_test(a_dump_saved_while_awaiting_a_copy_is_its_own),
        cmocka_unit_test(the_length_of_an_aof_adds_nothing),
        cmocka_unit_test(a_primary_that_flushed_each_write_has_them_all),
        cmocka_unit_test(a_copy_that_was_only_in_memory_does_not_count),
        cmocka_unit_test(an_rdb_file_provides_its_position),
        cmocka_unit_test(a_dump_without_an_id_inherits_no_later_writes),
        cmocka_unit_test(restored_files_are_foreign),
        cmocka_unit_test(data_from_before_the_cluster_keep_their_id),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
