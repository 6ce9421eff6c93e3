#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/runtime/durable.h"
#include "tests/unit/unit.h"

static char dir[64];

static int enter(void **state)
{
    (void)state;
    snprintf(dir, sizeof dir, "/tmp/hotwarm-durable.XXXXXX");
    return mkdtemp(dir) != NULL ? chdir(dir) : -1;
}

static int leave(void **state)
{
    (void)state;
    remove("a");
    remove("a.new");
    remove("other");
    return rmdir(dir);
}

static const char *content(const char *name)
{
    static char text[32];
    int fd = open(name, O_RDONLY);
    ssize_t len = read(fd, text, sizeof text - 1);

    assert_true(len >= 0);
    close(fd);
    text[len] = '\0';
    return text;
}

static void replaced_and_removed(void **state)
{
    (void)state;
    assert_int_equal(durable_write(dir, "a", "longer", 6, 0), 0);
    assert_int_equal(durable_write(dir, "a", "new", 3, 0), 0);
    assert_string_equal(content("a"), "new");
    assert_int_not_equal(access("a.new", F_OK), 0);
    assert_int_equal(durable_remove(dir, "a"), 0);
    assert_int_not_equal(access("a", F_OK), 0);
    assert_int_equal(durable_remove(dir, "a"), 0);
    assert_int_equal(durable_write("/no/such", "a", "", 0, 0), ENOENT);
}

static void the_spare_file_is_used_again(void **state)
{
    struct stat first, third;

    (void)state;
    assert_int_equal(durable_write(dir, "a", "first", 5, DURABLE_KEEP_SPARE),
                     0);
    assert_int_equal(stat("a", &first), 0);
    assert_int_equal(durable_write(dir, "a", "two", 3, DURABLE_KEEP_SPARE), 0);
    assert_int_equal(durable_write(dir, "a", "3", 1, DURABLE_KEEP_SPARE), 0);
    assert_int_equal(stat("a", &third), 0);
    assert_int_equal(first.st_ino, third.st_ino);
    assert_string_equal(content("a"), "3");
}

static void links_are_not_followed(void **state)
{
    (void)state;
    assert_int_equal(durable_write(dir, "other", "kept", 4, 0), 0);
    assert_int_equal(symlink("other", "a.new"), 0);
    assert_int_equal(symlink("other", "a"), 0);
    assert_int_equal(durable_write(dir, "a", "x", 1, DURABLE_KEEP_SPARE), 0);
    assert_int_equal(durable_write(dir, "a", "y", 1, DURABLE_KEEP_SPARE), 0);
    assert_string_equal(content("other"), "kept");
    assert_string_equal(content("a"), "y");
}

static void a_failed_write_leaves_the_old_content(void **state)
{
    (void)state;
    assert_int_equal(durable_write(dir, "a", "old", 3, 0), 0);
    assert_int_equal(mkdir("a.new", 0700), 0);
    assert_int_not_equal(durable_write(dir, "a", "new", 3, 0), 0);
    assert_string_equal(content("a"), "old");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(replaced_and_removed, enter, leave),
        cmocka_unit_test_setup_teardown(the_spare_file_is_used_again, enter,
                                        leave),
        cmocka_unit_test_setup_teardown(links_are_not_followed, enter, leave),
        cmocka_unit_test_setup_teardown(a_failed_write_leaves_the_old_content,
                                        enter, leave),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
