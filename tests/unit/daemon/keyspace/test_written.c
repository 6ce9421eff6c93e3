#include "daemon/keyspace/written.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/frontend/catalog.h"
#include "tests/unit/unit.h"

enum { ARGS = 8 };

static struct core_arg word(const char *text)
{
    return (struct core_arg){(const uint8_t *)text, strlen(text)};
}

/* Does version 0.1.0 know a command of that name? */
static bool was_there(const struct core_arg *name)
{
    static const char names[] =
        " "
        "APPEND BLMOVE BLPOP BRPOP DBSIZE DECR DECRBY DEL EXISTS EXPIRE "
        "EXPIREAT FLUSHDB GET GETDEL GETEX GETSET HDEL HEXISTS HGET HGETALL "
        "HINCRBY HKEYS HLEN HMGET HSET HVALS INCR INCRBY KEYS LINDEX LLEN "
        "LMOVE "
        "LPOP LPUSH LPUSHX LRANGE LREM LSET LTRIM MGET MSET PERSIST PEXPIRE "
        "PEXPIREAT PSETEX PTTL PUBLISH RENAME RPOP RPOPLPUSH RPUSH RPUSHX SCAN "
        "SET SETEX SETNX STRLEN TTL TYPE UNLINK ";
    char wanted[32];

    snprintf(wanted, sizeof(wanted), " %.*s ", (int)name->len,
             (const char *)name->data);
    return strstr(names, wanted) != NULL;
}

static void entries_name_old_commands(void **state)
{
    const struct command *command;
    size_t other = 0;

    (void)state;
    for (size_t at = 0; (command = command_at(at)) != NULL; at++) {
        struct core_arg argv[ARGS] = {word(command->name)};
        size_t argc = (size_t)abs(command->arity);
        for (size_t i = 1; i < argc; i++)
            argv[i] = word("1");
        if (!written_may(command)) {
            assert_int_equal(command->effect, COMMAND_READS);
            continue;
        }
        if (written_has_condition(command, argv, argc))
            continue; /* refused before format 4 */
        struct written written = written_make(argv, argc);
        if (!was_there(&written.argv[0]))
            fail_msg("%s is written as %.*s", command->name,
                     (int)written.argv[0].len,
                     (const char *)written.argv[0].data);
        other += written.argv != argv;
        written_free(&written);
    }
    assert_int_equal(other, 4);
}

static void arguments_stay(void **state)
{
    const struct core_arg argv[] = {word("brpoplpush"), word("a"), word("b"),
                                    word("2.5")};
    static const char *const expected[] = {"BLMOVE", "a",    "b",
                                           "RIGHT",  "LEFT", "2.5"};
    struct written written = written_make(argv, 4);

    (void)state;
    assert_int_equal(written.argc, 6);
    for (size_t i = 0; i < 6; i++) {
        assert_int_equal(written.argv[i].len, strlen(expected[i]));
        assert_memory_equal(written.argv[i].data, expected[i],
                            written.argv[i].len);
    }
    written_free(&written);
}

/* docs/tables/commands.md and COMMAND say of each what the key space does. */
static void the_catalog_has_them_all(void **state)
{
    const struct command *command;

    (void)state;
    for (size_t at = 0; (command = command_at(at)) != NULL; at++) {
        const struct core_arg name = word(command->name);
        const struct catalog_row *row = catalog_find(&name);
        if (row == NULL) {
            fail_msg("the catalog has no %s", command->name);
            return;
        }
        assert_int_equal(row->arity, command->arity);
        assert_int_equal(row->first_key, command->first_key);
        assert_int_equal(row->last_key, command->last_key);
        assert_int_equal(row->key_step, command->key_step);
    }
    for (size_t at = 1; catalog_at(at) != NULL; at++)
        assert_true(strcmp(catalog_at(at - 1)->name, catalog_at(at)->name) < 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(entries_name_old_commands),
        cmocka_unit_test(arguments_stay),
        cmocka_unit_test(the_catalog_has_them_all),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
