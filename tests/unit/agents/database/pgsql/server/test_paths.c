/* agents/database/pgsql/server/paths, start, unready: files in the data directory. */
#include "agents/database/pgsql/replication/unready.h"
#include "agents/database/pgsql/server/paths.h"
#include "agents/database/pgsql/start.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/unit/unit.h"

static struct pgsql_paths paths;

static int make_directory(void **state)
{
    char path[] = "/tmp/hotwarm-test-pgsql_paths-XXXXXX";

    (void)state;
    paths = (struct pgsql_paths){.dir.path = paths.data};
    if (mkdtemp(path) == NULL)
        return -1;
    snprintf(paths.data, sizeof paths.data, "%s", path);
    return 0;
}

static int remove_directory(void **state)
{
    (void)state;
    smallfile_remove(&paths.dir, "postgresql.auto.conf");
    smallfile_remove(&paths.dir, "postmaster.pid");
    smallfile_remove(&paths.dir, "standby.signal");
    smallfile_remove(&paths.dir, "pgsql_tmp_hotwarm.role");
    return rmdir(paths.data);
}

static void the_last_primary_conninfo_wins(void **state)
{
    (void)state;
    assert_string_equal(pgsql_unready_conninfo(&paths), "");
    assert_true(smallfile_write(
                    &paths.dir, "postgresql.auto.conf",
                    "primary_conninfo = ''\nport = '1'\n"
                    "primary_conninfo = 'host=''10.0.0.1'' port=1'\n") == 0);
    assert_string_equal(pgsql_unready_conninfo(&paths),
                        "host=''10.0.0.1'' port=1");
    assert_true(smallfile_append(&paths.dir, "postgresql.auto.conf",
                                 "primary_conninfo = ''\n") == 0);
    assert_string_equal(pgsql_unready_conninfo(&paths), "");
}

static void the_socket_directory_comes_from_postmaster_pid(void **state)
{
    char directory[PGSQL_PATHS_BYTES];

    (void)state;
    pgsql_paths_socket(&paths, directory);
    assert_string_equal(directory, "");
    assert_true(smallfile_write(&paths.dir, "postmaster.pid",
                                "1\n/data\n0\n5432\n/run/postgresql\n*\n") ==
                0);
    pgsql_paths_socket(&paths, directory);
    assert_string_equal(directory, "/run/postgresql");
    assert_true(smallfile_write(&paths.dir, "postmaster.pid",
                                "1\n/data\n0\n5432\n.\n*\n") == 0);
    pgsql_paths_socket(&paths, directory);
    assert_memory_equal(directory, paths.data, strlen(paths.data));
    assert_string_equal(directory + strlen(paths.data), "/.");
}

static void following_clears_the_mark_of_a_former_primary(void **state)
{
    (void)state;
    assert_false(pgsql_start_was_primary(&paths));
    assert_true(
        smallfile_write(&paths.dir, "standby.signal", "was a primary\n") == 0);
    assert_true(pgsql_start_was_primary(&paths));
    pgsql_start_mark_standby(&paths, true);
    assert_false(pgsql_start_was_primary(&paths));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_last_primary_conninfo_wins,
                                        make_directory, remove_directory),
        cmocka_unit_test_setup_teardown(
            the_socket_directory_comes_from_postmaster_pid, make_directory,
            remove_directory),
        cmocka_unit_test_setup_teardown(
            following_clears_the_mark_of_a_former_primary, make_directory,
            remove_directory),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
