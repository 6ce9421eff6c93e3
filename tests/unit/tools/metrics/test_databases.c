/* NOLINTNEXTLINE(bugprone-suspicious-include): the public function needs a replica group */
#include "tools/metrics/databases.c"

#include "tests/unit/unit.h"

#define RECORD "format 1\nterm 1\nprimary a\nnode a 1 - -\n"

/* The primary reports that it is well, and one replica has answered. Takes over its `report`. */
static bool serves_by(const char *text, json_t *report)
{
    char health[] = "state primary\nterm 1\npromoted 1\nfitness 2\n";
    redisReply none = {.type = REDIS_REPLY_NIL},
               well = {.type = REDIS_REPLY_STRING, .str = health};
    redisReply *values[] = {&none, &well};
    const redisReply reply = {
        .type = REDIS_REPLY_ARRAY, .elements = 2, .element = values};
    struct group holder = {.tree =
                               json_pack("{s[{sssi}{sssi}]}", "members", "node",
                                         "a", "id", 1, "node", "b", "id", 2),
                           .reports = json_pack("[o]", report)};
    struct group group = {.name = "db",
                          .details = json_object(),
                          .tree =
                              json_pack("{s[{ss}]}", "members", "node", "a")};
    struct record record;

    assert_int_equal(record_parse(text, &record), 0);
    add_states(&(struct search){.holder = &holder}, &group, &record, &reply);
    const bool serving = tree_get_flag(group.tree, "serving");

    group_free(&group);
    group_free(&holder);
    return serving;
}

static bool is_serving(const char *text, const char *denied)
{
    return serves_by(text,
                     json_pack("{siss}", "node", 1, "leases_denied", denied));
}

static bool serves_with_holder(int voter, const char *holders)
{
    return serves_by(RECORD "\nleased 1\n",
                     json_pack("{sissss}", "node", voter, "leases_backed",
                               "db db2 ", "lease_holders", holders));
}

static void the_lease_of_a_successor_is_not_the_primarys(void **state)
{
    (void)state;
    for (int voter = 1; voter <= 2; voter++) {
        assert_true(serves_with_holder(voter, "db=1 db2=2 "));
        assert_false(serves_with_holder(voter, "db=2 db2=1 "));
    }
}

static void a_primary_that_the_record_has_closed_does_not_serve(void **state)
{
    (void)state;
    assert_false(
        is_serving("format 1\nterm 1\nprimary a\nnode a 1 closed -\n", ""));
    assert_false(is_serving(RECORD "ending 1\n\nahead 2 b\n", ""));
}

static void a_primary_without_its_lease_does_not_serve(void **state)
{
    (void)state;
    assert_false(is_serving(RECORD "\nleased 1\n", "db2 db "));
    assert_true(is_serving(RECORD "\nleased 1\n", "db2 "));
    assert_true(is_serving(RECORD, "db "));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_primary_without_its_lease_does_not_serve),
        cmocka_unit_test(the_lease_of_a_successor_is_not_the_primarys),
        cmocka_unit_test(a_primary_that_the_record_has_closed_does_not_serve),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
