#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/redis/copy/old_data.h"
#include "agents/database/redis/server/persistence.h"
#include "tests/unit/unit.h"

static char dir[64];
static struct redis_config config;

static void put(const char *name, const char *text)
{
    char path[256];

    snprintf(path, sizeof path, "%s/%s", dir, name);
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    assert_true(fd >= 0 &&
                write(fd, text, strlen(text)) == (ssize_t)strlen(text));
    close(fd);
}

static int set_up(void **state)
{
    char path[256];

    (void)state;
    strcpy(dir, "/tmp/hotwarm-test-redis-XXXXXX");
    assert_non_null(mkdtemp(dir));
    snprintf(config.values[REDIS_SET_DIR], REDIS_SETTING_BYTES, "%s", dir);
    strcpy(config.values[REDIS_SET_DBFILENAME], "dump.rdb");
    strcpy(config.values[REDIS_SET_APPENDDIRNAME], "log");
    strcpy(config.values[REDIS_SET_APPENDFILENAME], "a.aof");
    strcpy(config.values[REDIS_SET_APPENDONLY], "yes");
    assert_false(redis_persistence_has_aof(&config));
    snprintf(path, sizeof path, "%s/log", dir);
    assert_int_equal(mkdir(path, 0700), 0);
    return 0;
}

static int tear_down(void **state)
{
    char command[128];

    (void)state;
    snprintf(command, sizeof command, "rm -r '%s'", dir);
    return system(command);
}

#define BASE(N) "file a.aof." #N ".base.rdb seq " #N " type b\n"
#define INCR(N) "file a.aof." #N ".incr.aof seq " #N " type i\n"

static void aof_changes_since_a_mark_are_classified(void **state)
{
    static const struct {
        const char *file, *text;
        enum redis_aof_change change;
    } steps[] = {
        {"log/a.aof.9.incr.aof", "one", REDIS_AOF_SAME},
        {"log/a.aof.9.incr.aof", "on", REDIS_AOF_SHORTER},
        {"log/a.aof.9.incr.aof", "two", REDIS_AOF_REPLACED},
        {"log/a.aof.9.incr.aof", "one more", REDIS_AOF_GROWN},
        {"log/a.aof.9.incr.aof", "one", REDIS_AOF_SAME},
        {"log/a.aof.2.base.rdb", "other", REDIS_AOF_REPLACED},
        {"log/a.aof.2.base.rdb", "base", REDIS_AOF_SAME},
        {"log/a.aof.10.incr.aof", "", REDIS_AOF_SAME},
        {"log/a.aof.manifest", BASE(2) INCR(9) INCR(10), REDIS_AOF_SAME},
        {"log/a.aof.10.incr.aof", "two", REDIS_AOF_GROWN},
        {"log/a.aof.3.base.rdb", "newer", REDIS_AOF_GROWN},
        {"log/a.aof.manifest", BASE(3) INCR(10), REDIS_AOF_REWRITTEN},
        {"log/a.aof.manifest", BASE(1) INCR(1), REDIS_AOF_REPLACED},
    };
    struct redis_aof_mark mark;

    (void)state;
    /* A directory without a manifest is no log: the server would start empty. */
    assert_false(redis_persistence_has_aof(&config));
    assert_false(redis_persistence_mark_aof(&config, true, &mark));
    put("log/a.aof.2.base.rdb", "base");
    put("log/a.aof.9.incr.aof", "one");
    put("log/a.aof.manifest", BASE(2) INCR(9));
    assert_true(redis_persistence_has_aof(&config));
    assert_true(redis_persistence_mark_aof(&config, true, &mark));
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        put(steps[i].file, steps[i].text);
        assert_int_equal(redis_persistence_compare_aof(&config, &mark),
                         steps[i].change);
    }
}

static void put_with_zeros(const char *name, const char *text, off_t zeros)
{
    char path[256];

    put(name, text);
    snprintf(path, sizeof path, "%s/%s", dir, name);
    assert_int_equal(truncate(path, (off_t)strlen(text) + zeros), 0);
}

static void only_zeros_after_the_last_write_are_removed(void **state)
{
    static const off_t counts[] = {0, 1, BUFSIZ - 1, BUFSIZ, 100000};
    struct redis_aof_mark mark;

    (void)state;
    assert_int_equal(redis_persistence_trim_aof(&config), 0);
    put_with_zeros("log/a.aof.2.base.rdb", "base", 8);
    put("log/a.aof.manifest", BASE(2));
    assert_int_equal(redis_persistence_trim_aof(&config), 0);
    put_with_zeros("log/a.aof.8.incr.aof", "one", 8);
    put("log/a.aof.9.incr.aof", "two");
    put("log/a.aof.manifest", BASE(2) INCR(8) INCR(9));
    assert_true(redis_persistence_mark_aof(&config, true, &mark));
    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        put_with_zeros("log/a.aof.9.incr.aof", "two", counts[i]);
        assert_int_equal(redis_persistence_trim_aof(&config), counts[i]);
        assert_int_equal(redis_persistence_compare_aof(&config, &mark),
                         REDIS_AOF_SAME);
    }
    put_with_zeros("log/a.aof.9.incr.aof", "", 3);
    assert_int_equal(redis_persistence_trim_aof(&config), 8 + 3);
    assert_int_equal(redis_persistence_compare_aof(&config, &mark),
                     REDIS_AOF_SHORTER);
}

static void rdb_creation_time_is_read(void **state)
{
    struct redis_rdb rdb;

    (void)state;
    redis_persistence_read_rdb(&config, &rdb);
    assert_int_equal(rdb.sum, 0);
    put("dump.rdb", "REDIS0010\372\005ctime\302\004\003\002\001");
    redis_persistence_read_rdb(&config, &rdb);
    assert_int_not_equal(rdb.sum, 0);
    assert_int_equal(rdb.ctime, 0x01020304);
}

static void old_data_are_linked_into_a_new_directory(void **state)
{
    char kept[OLD_DATA_NAME_BYTES], path[REDIS_PATH_BYTES];

    (void)state;
    put("log/a.aof.1.incr.aof", "one");
    assert_int_equal(redis_old_data_link(&config, true, kept), 0);
    assert_int_equal(redis_old_data_link(&config, true, kept), 0);
    snprintf(path, sizeof path, "%s/%s/log/a.aof.1.incr.aof", dir, kept);
    assert_int_equal(access(path, F_OK), 0);
}

static void only_the_newest_three_old_directories_stay(void **state)
{
    const struct smallfile_dir data = {.path = dir};
    char kept[4][OLD_DATA_NAME_BYTES];

    (void)state;
    put("dump.rdb", "one");
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(redis_old_data_link(&config, false, kept[i]), 0);
    for (size_t i = 0; i < 4; i++)
        assert_int_equal(smallfile_exists(&data, kept[i]), i > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(aof_changes_since_a_mark_are_classified,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(
            only_zeros_after_the_last_write_are_removed, set_up, tear_down),
        cmocka_unit_test_setup_teardown(rdb_creation_time_is_read, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(
            old_data_are_linked_into_a_new_directory, set_up, tear_down),
        cmocka_unit_test_setup_teardown(
            only_the_newest_three_old_directories_stay, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
