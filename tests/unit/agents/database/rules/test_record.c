#include <stdio.h>
#include <string.h>

#include "agents/database/rules/compat.h"
#include "agents/database/rules/site.h"
#include "lib/result.h"
#include "tests/unit/unit.h"

static const char whole[] = "format 1\n"
                            "term 4\n"
                            "primary node1\n"
                            "acks 1\n"
                            "base 3:1048\n"
                            "complete 1\n"
                            "ending 0\n"
                            "change 1 4:1102\n"
                            "node node2 4 member,closed 4:1102\n"
                            "node node3 4 member,next,lossy,doubtful -\n"
                            "had node3 4:1100\n"
                            "copies node3 4\n"
                            "copy node3 node2 40123:9f\n"
                            "node node4 2 blank,apart 2:7\n"
                            "copy node4 - 1:2\n"
                            "node node1 4 - 4:1000\n";

static void read_back(void **state)
{
    static char text[RECORD_TEXT_BYTES];
    static struct record record;
    const struct record_node *node;

    (void)state;
    assert_int_equal(record_parse(whole, &record), 0);
    record_print(&record, text);
    assert_string_equal(text, whole);
    assert_int_equal(record.count, 4);
    node = record_get(&record, "node2");
    assert_true(node->member && node->final && !node->truncated);
    assert_true(record_is_final(&record, node));
    node = record_get(&record, "node4");
    assert_false(record_is_final(&record, node));
    assert_string_equal(node->ticket, "1:2");
    assert_string_equal(node->donor, "");
    assert_null(record_get(&record, "node9"));
    /* Nothing at all is nobody promoted. */
    assert_int_equal(record_parse("", &record), 0);
    assert_int_equal(record.term, 0);
    record_print(&record, text);
    assert_int_equal(record_parse(text, &record), 0);
}

/* As the first build with format 2 has stored it. */
static void format_2(void **state)
{
    static const char stored[] = "format 2\nterm 4\nprimary node1\nacks "
                                 "0\nbase 3:1048\ncomplete 0\nending 0\n"
                                 "site taking 1 2 6 3 8:1102,3:1050\n"
                                 "pair 1798246800000\n"
                                 "node node1 4 - 3:1048\n";
    static char text[RECORD_TEXT_BYTES];
    static struct record record;

    (void)state;
    assert_int_equal(record_parse(stored, &record), 0);
    assert_int_equal(record.site.role, SITE_TAKING);
    assert_int_equal(record.site.epoch, 2);
    assert_int_equal(record.site.move, 6);
    assert_int_equal(site_term_name(&record), 15);
    record_print(&record, text);
    assert_string_equal(text, stored);
}

static void refused(void **state)
{
    static const char *const bad[] = {
        "x",
        "format\n",
        "format x\n",
        "format 1\nterm\n",
        "format 1\nterm -1\n",
        "format 1\nacks 17\n",
        "format 1\nbase 1\n",
        "format 1\nending 2\n",
        "format 1\nchange 1\n",
        "format 1\nnode a 1 -\n",
        "format 1\nnode a 1 what -\n",
        "format 1\nnode a 1 - -\nnode a 1 - -\n",
        "format 1\ncopy a b 1:2\n",
        "format 1\nhad a 1:2\n",
        "format 1\nnode a 1 - -\nhad a -\n",
        "format 1\nnode a 1 - -\ncopies a 0\n",
        "format 1\nwhat 1\n",
        "format 2\n",
        "format 1\nsite active 0 2 0 0 -\n",
        "format 2\nsite active 2 2 0 0 -\n",
        "format 2\nsite active 0 2\n",
        "format 2\nsite what 0 2 0 0 -\n",
    };
    static struct record record, before;

    (void)state;
    assert_int_equal(record_parse(whole, &record), 0);
    before = record;
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        assert_int_equal(record_parse(bad[i], &record), RESULT_MALFORMED);
        assert_memory_equal(&record, &before, sizeof record);
    }
    assert_int_equal(record_parse("format 4\nelse 7\n", &record),
                     RESULT_VERSION);
}

static void nodes(void **state)
{
    static struct record record;
    char name[] = "a";

    (void)state;
    record = (struct record){.term = 0};
    for (int i = 0; i < RECORD_NODES; i++, name[0]++)
        assert_non_null(record_node(&record, name));
    assert_null(record_node(&record, name));
    assert_ptr_equal(record_node(&record, "b"), &record.nodes[1]);
}

/* Released agents read up to the empty line. */
static void appendix(void **state)
{
    static const char head[] =
        "format 1\nterm 4\nprimary a\nacks 1\nbase 3:9\ncomplete 0\nending 0\n"
        "node a 4 closed,apart 7:1\nnode b 4 member,closed,lossy 4:12\n";
    static char text[RECORD_TEXT_BYTES], given[512];
    static struct record record;

    (void)state;
    snprintf(given, sizeof given, "%s\nforeign a 1\nunverified b\n", head);
    assert_int_equal(record_parse(given, &record), 0);
    assert_true(record.nodes[0].foreign && record.nodes[0].contests);
    assert_true(record.nodes[1].unverified && !record.nodes[1].foreign);
    record_print(&record, text);
    assert_string_equal(text, given);
    snprintf(given, sizeof given, "%s\nunlogged 4\n", head);
    assert_int_equal(record_parse(given, &record), 0);
    assert_true(record.unlogged);
    record_print(&record, text);
    assert_string_equal(text, given);
    snprintf(given, sizeof given, "%s\nunbroken %s 99\n", head,
             record.nodes[0].name);
    assert_int_equal(record_parse(given, &record), 0);
    assert_int_equal(record.nodes[0].unbroken, 99);
    record_print(&record, text);
    assert_string_equal(text, given);
    snprintf(given, sizeof given, "%s\nof a later version\n", head);
    assert_int_equal(record_parse(given, &record), 0);
    record_print(&record, text);
    assert_string_equal(text, head);
    snprintf(given, sizeof given, "%s\nforeign nobody 1\n", head);
    assert_int_equal(record_parse(given, &record), RESULT_MALFORMED);
}

static void a_trial_and_a_delay_are_stored(void **state)
{
    static const char given[] =
        "format 3\nterm 5\nprimary a\nacks 0\nbase 2:7\ncomplete 0\nending 1\n"
        "site standby 1 2 0 0 -\ntrial 4 2:7\npair 9\nnode a 5 closed,apart "
        "9:8,2:7\nnode b 4 - 2:5\n\ndelayed b 3600\n";
    static char text[RECORD_TEXT_BYTES];
    struct record record;

    (void)state;
    assert_int_equal(record_parse(given, &record), 0);
    assert_int_equal(record.site.discarded, 4);
    assert_int_equal(record.nodes[1].delay_s, 3600);
    record_print(&record, text);
    assert_string_equal(text, given);
    record.nodes[1].term++;
    record_print(&record, text);
    assert_memory_equal(text, "format 2", 8);
}

/* The old primary's report must not look like a handover. */
static void a_claim_keeps_its_lease(void **state)
{
    static const char claimed[] =
        "format 1\nterm 4\nprimary a\nacks 1\nbase 3:9\ncomplete 0\nending 1\n"
        "node a 4 closed 4:12\nnode b 4 member 4:12\n\nleased 4\nahead 5 b\n";
    static char text[RECORD_TEXT_BYTES];
    static struct record record;

    (void)state;
    assert_int_equal(record_parse(claimed, &record), 0);
    assert_true(record_awaits_lease(&record));
    record_print(&record, text);
    assert_string_equal(text, claimed);
    record.leased = 0;
    assert_false(record_awaits_lease(&record));
    assert_string_equal(record_successor(&record), "b");
}

static void a_note_counts_for_its_term(void **state)
{
    static const char noted[] =
        "format 1\nterm 4\nprimary a\nacks 1\nbase 3:9\ncomplete 0\nending 0\n"
        "node a 4 - 3:9\n\nnoted 4 4:12,3:9,+5f:2,*c0:21\n";
    static char text[RECORD_TEXT_BYTES];
    static struct record record;

    (void)state;
    assert_int_equal(record_parse(noted, &record), 0);
    assert_int_equal(record_noted(&record)->parts[0].last, 12);
    record_print(&record, text);
    assert_string_equal(text, noted);
    record.term++;
    assert_ptr_equal(record_noted(&record), &record.base);
}

static void a_backlog_counts_while_the_term_is_ending(void **state)
{
    static const char sample[] =
        "format 1\nterm 4\nprimary a\nacks 1\nbase 3:9\ncomplete 0\nending 1\n"
        "node b 4 member 3:9\n\nreceived b 4:12,3:9\n";
    static char text[RECORD_TEXT_BYTES];
    static struct record record;

    (void)state;
    assert_int_equal(record_parse(sample, &record), 0);
    assert_true(record_is_applying(record.nodes));
    record_print(&record, text);
    assert_string_equal(text, sample);
    /* As an agent from before the appendix writes it. */
    text[record_appendix(text) - text] = '\0';
    compat_restore_appendix(text, record_appendix(sample), &record);
    assert_false(record_is_applying(record.nodes));
    assert_int_equal(record_parse(sample, &record), 0);
    record.ending = false;
    record_print(&record, text);
    assert_string_equal(record_appendix(text), "");
    assert_int_equal(record_parse("format 1\n\nreceived b 4:12\n", &record),
                     RESULT_MALFORMED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_trial_and_a_delay_are_stored),
        cmocka_unit_test(read_back),
        cmocka_unit_test(format_2),
        cmocka_unit_test(refused),
        cmocka_unit_test(nodes),
        cmocka_unit_test(appendix),
        cmocka_unit_test(a_backlog_counts_while_the_term_is_ending),
        cmocka_unit_test(a_claim_keeps_its_lease),
        cmocka_unit_test(a_note_counts_for_its_term),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
