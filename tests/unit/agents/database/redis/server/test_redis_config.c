#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/redis/server/config.h"
#include "tests/unit/unit.h"

static struct redis_config config;
static char path[] = "/tmp/hotwarm-test-redis-XXXXXX";
static char why[REDIS_CONFIG_WHY_BYTES];

static int read_text(const char *text)
{
    memcpy(path + sizeof path - 7, "XXXXXX", 6);
    int fd = mkstemp(path);
    size_t len = strlen(text);

    assert_true(fd >= 0 && write(fd, text, len) == (ssize_t)len);
    close(fd);
    int rc = redis_config_read(path, 0, &config, why);
    unlink(path);
    return rc;
}

static void missing_directives_have_defaults(void **state)
{
    (void)state;
    assert_int_equal(read_text("# port 1\n\n"), 0);
    assert_string_equal(config.values[REDIS_SET_PORT], "6379");
    assert_string_equal(config.values[REDIS_SET_TLS_PORT], "0");
    assert_string_equal(config.values[REDIS_SET_TLS_REPLICATION], "no");
    assert_string_equal(config.values[REDIS_SET_DBFILENAME], "dump.rdb");
    assert_string_equal(config.values[REDIS_SET_APPENDONLY], "no");
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "");
    assert_string_equal(config.values[REDIS_SET_MAX_LAG], "");
}

static void any_editor_and_spelling(void **state)
{
    (void)state;
    assert_int_equal(read_text("\xef\xbb\xbf"
                               "DIR /data\r\n"
                               "  appendOnly\tyes  \r\n"
                               "min-slaves-max-lag 7\r\n"
                               "dir /srv/redis"),
                     0);
    assert_string_equal(config.values[REDIS_SET_DIR], "/srv/redis");
    assert_string_equal(config.values[REDIS_SET_APPENDONLY], "yes");
    assert_string_equal(config.values[REDIS_SET_MAX_LAG], "7");
}

static void passwords_in_quotes(void **state)
{
    (void)state;
    assert_int_equal(read_text("requirepass \"a #\\\"b\\x41\\\\ c\"\n"), 0);
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "a #\"bA\\ c");
    assert_int_equal(read_text("requirepass 'a \\' \\n'\n"), 0);
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "a ' \\n");
    assert_int_equal(read_text("requirepass \"\"\n"), 0);
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "");
    assert_int_equal(read_text("requirepass \"no end\n"), 0);
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "");
}

static void included_files(void **state)
{
    char one[] = "/tmp/hotwarm-test-redis-one.XXXXXX", text[256];
    int fd = mkstemp(one);

    (void)state;
    assert_true(fd >= 0 &&
                write(fd, "requirepass inside\ndir /in\n", 27) == 27);
    close(fd);
    snprintf(text, sizeof text, "requirepass before\ninclude %.*s*\ndir /out\n",
             (int)sizeof one - 4, one);
    assert_int_equal(read_text(text), 0);
    assert_string_equal(config.values[REDIS_SET_REQUIREPASS], "inside");
    assert_string_equal(config.values[REDIS_SET_DIR], "/out");
    unlink(one);
    assert_int_equal(read_text("include /nonexistent/file\n"), ENOENT);
    assert_non_null(strstr(why, "/nonexistent/file"));
}

static void a_file_that_includes_itself(void **state)
{
    char self[] = "/tmp/hotwarm-test-redis-self.XXXXXX", text[64];
    int fd = mkstemp(self);

    (void)state;
    snprintf(text, sizeof text, "include %s\n", self);
    assert_true(fd >= 0 && write(fd, text, strlen(text)) > 0);
    close(fd);
    assert_int_equal(redis_config_read(self, 0, &config, why), ELOOP);
    unlink(self);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(missing_directives_have_defaults),
        cmocka_unit_test(any_editor_and_spelling),
        cmocka_unit_test(passwords_in_quotes),
        cmocka_unit_test(included_files),
        cmocka_unit_test(a_file_that_includes_itself),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
