#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/copy/old_data.h"
#include "agents/database/runtime/smallfile.h"
#include "tests/unit/unit.h"

enum { NOBODY = 65534 };

static char path[64];
static const struct smallfile_dir dir = {.path = path};

static int enter(void **state)
{
    (void)state;
    snprintf(path, sizeof path, "/tmp/hotwarm-smallfile.XXXXXX");
    return mkdtemp(path) != NULL ? chdir(path) : -1;
}

static int remove_entry(const char *name, const struct stat *is, int kind,
                        struct FTW *where)
{
    (void)is, (void)kind, (void)where;
    return remove(name);
}

static int leave(void **state)
{
    (void)state;
    return nftw(path, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
}

static void written_appended_and_removed(void **state)
{
    char text[16];

    (void)state;
    assert_int_equal(mkdir("sub", 0700), 0);
    assert_int_equal(smallfile_append(&dir, "sub/a", "one\n"), 0);
    assert_int_equal(smallfile_append(&dir, "sub/a", "two\n"), 0);
    assert_true(smallfile_read(&dir, "sub/a", text, sizeof text));
    assert_string_equal(text, "one\ntwo\n");
    assert_true(smallfile_read(&dir, "sub/a", text, 3));
    assert_string_equal(text, "on");
    assert_true(smallfile_read_line(&dir, "sub/a", text, sizeof text));
    assert_string_equal(text, "one");
    assert_int_equal(smallfile_write(&dir, "sub/a", ""), 0);
    assert_true(smallfile_read(&dir, "sub/a", text, sizeof text));
    assert_string_equal(text, "");
    assert_int_equal(smallfile_remove(&dir, "sub/a"), 0);
    assert_false(smallfile_exists(&dir, "sub/a"));
    assert_false(smallfile_read(&dir, "sub/a", text, sizeof text));
    assert_int_equal(errno, ENOENT);
}

static void links_and_fifos_give_nothing(void **state)
{
    char text[16];

    (void)state;
    assert_int_equal(smallfile_write(&dir, "a", "secret"), 0);
    assert_int_equal(symlink("a", "link"), 0);
    assert_false(smallfile_read(&dir, "link", text, sizeof text));
    assert_int_equal(smallfile_append(&dir, "link", "more"), ELOOP);
    assert_int_equal(mkfifo("fifo", 0600), 0);
    smallfile_read(&dir, "fifo", text, sizeof text);
    assert_string_equal(text, "");
}

/* Only root changes its user: for others, the file is simply their own. */
static void root_has_only_the_users_rights(void **state)
{
    const struct smallfile_dir theirs = {
        .path = path, .uid = NOBODY, .gid = NOBODY};
    uid_t self = geteuid();
    char text[16];

    (void)state;
    assert_int_equal(smallfile_write(&dir, "a", "secret"), 0);
    assert_int_equal(smallfile_read(&theirs, "a", text, sizeof text),
                     self != 0);
    assert_int_equal(smallfile_write(&theirs, "b", ""), self == 0 ? EACCES : 0);
    assert_int_equal(geteuid(), self);
    assert_int_equal(getegid(), getgid());
}

static void old_data_are_found_newest_first(void **state)
{
    char first[OLD_DATA_NAME_BYTES], second[OLD_DATA_NAME_BYTES],
        found[OLD_DATA_NAME_BYTES];

    (void)state;
    assert_int_equal(mkdir("kept-20200101-000000.mine", 0700), 0);
    assert_false(old_data_find(&dir, "kept-", 0, found));
    old_data_name(&dir, "kept-", first);
    assert_int_equal(mkdir(first, 0700), 0);
    old_data_name(&dir, "kept-", second);
    assert_int_equal(mkdir(second, 0700), 0);
    assert_true(old_data_find(&dir, "kept-", 0, found));
    assert_string_equal(found, second);
    assert_true(old_data_find(&dir, "kept-", 1, found));
    assert_string_equal(found, first);
    assert_false(old_data_find(&dir, "kept-", 2, found));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, enter, leave)

int main(void)
{
    const struct CMUnitTest tests[] = {TEST(written_appended_and_removed),
                                       TEST(links_and_fifos_give_nothing),
                                       TEST(root_has_only_the_users_rights),
                                       TEST(old_data_are_found_newest_first)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
