#include "agents/database/fast/simulation.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "tests/unit/unit.h"

#define INSTANCE(ID, ROLE, MANAGED, NODE)                                      \
    "  <resource id=\"" ID "\" role=\"" ROLE "\" managed=\"" MANAGED "\">\n"   \
    "    <node name=\"" NODE "\" id=\"1\" cached=\"true\"/>\n  </resource>\n"
#define SCORE(ID, VALUE, NODE)                                                 \
    "  <promotion_score id=\"" ID "\" score=\"" VALUE "\" node=\"" NODE "\"/"  \
    ">\n"

#define NOW                                                                    \
    "<pacemaker-result><cluster_status>" INSTANCE("db", "Promoted", "true",    \
                                                  "a")                         \
        INSTANCE("db", "Unpromoted", "true", "b") INSTANCE("db", "Unpromoted", \
                                                           "true", "c")        \
            INSTANCE("db", "Unpromoted", "true", "d")                          \
                INSTANCE("db", "Unpromoted", "true", "e")                      \
                    INSTANCE("db", "Unpromoted", "false", "f") INSTANCE(       \
                        "db2", "Unpromoted", "false",                          \
                        "b") "</cluster_status><promotion_score id=\"db:0\" "  \
                             "score=\"0\"/>\n" SCORE("db:1", "1", "b")         \
                                 SCORE("db:2", "1", "c")                       \
                                     SCORE("db:3", "-INFINITY", "d")           \
                                         SCORE("db:4", "1", "e") SCORE(        \
                                             "db2:0", "9",                     \
                                             "d") "<revised_cluster_status>\n"
#define END "</revised_cluster_status></pacemaker-result>"

static struct simulation seen_by(const char *self, const char *text)
{
    FILE *xml = tmpfile();
    struct simulation simulation;

    fputs(text, xml);
    rewind(xml);
    simulation = simulation_read(fileno(xml), "db", self);
    fclose(xml);
    return simulation;
}

static void pacemakers_choice_comes_first(void **state)
{
    const char *text = NOW INSTANCE("db2", "Promoted", "true", "d")
        INSTANCE("db", "Promoted", "true", "c") END;

    (void)state;
    assert_int_equal(seen_by("c", text).rank, 0);
    assert_int_equal(seen_by("b", text).rank, 1);
    assert_int_equal(seen_by("e", text).rank, 2);
    assert_int_equal(seen_by("d", text).rank, -1);
    assert_int_equal(seen_by("f", text).rank, -1);
    assert_true(seen_by("b", text).managed);
    assert_false(seen_by("f", text).managed);
}

static void nobody_goes_ahead_if_nobody_would_be_promoted(void **state)
{
    const char *text = NOW INSTANCE("db", "Unpromoted", "true", "b") END;

    (void)state;
    assert_int_equal(seen_by("b", text).rank, -1);
    assert_false(seen_by("b", text).promotes);
}

#define RUNS INSTANCE("db", "Unpromoted", "true", "a")
#define BUSY "<rsc_action action='stop' resource='state:0'/>"

static bool forbids(const char *score, const char *actions, const char *after)
{
    char text[1024];

    snprintf(text, sizeof text,
             "<pacemaker-result><cluster_status>" RUNS "</cluster_status>"
             "<promotion_score id='db:0' score='%s' node='a'/>"
             "<actions>%s</actions><revised_cluster_status>%s" END,
             score, actions, after);
    return seen_by("a", text).forbids;
}

/* The scores are those of Pacemaker 2.1.5. */
static void only_the_configuration_forbids_a_promotion(void **state)
{
    (void)state;
    assert_true(forbids("-INFINITY", BUSY, RUNS)); /* a ban, or target-role */
    assert_true(forbids("-48", "", RUNS));
    assert_true(forbids("2", "", RUNS));   /* promoted-max=0 */
    assert_false(forbids("-1", "", RUNS)); /* the scores are lost */
    assert_false(forbids("2", BUSY, RUNS));
    assert_false(forbids("-INFINITY", BUSY, ""));
    assert_false(forbids("-INFINITY", BUSY,
                         RUNS INSTANCE("db", "Promoted", "true", "b")));
}

static void no_answer_closes_no_primary(void **state)
{
    (void)state;
    assert_false(seen_by("a", "").managed);
    assert_true(seen_by("a", "").promotes);
}

/* As crm_simulate of Pacemaker 3.0 answers with --node-fail. */
static void a_simulation_that_ends_early_is_incomplete(void **state)
{
    struct simulation seen = seen_by(
        "b", "<pacemaker-result><cluster_status>" INSTANCE(
                 "db", "Unpromoted", "true",
                 "b") "</cluster_status><modifications/><modify_node "
                      "action='Failing' node='a'/>"
                      "<status code='0' message='OK'/></pacemaker-result>");

    (void)state;
    assert_true(seen.managed);
    assert_false(seen.complete);
    assert_true(seen.promotes);
    assert_int_equal(seen.rank, -1);
}

/* Pacemaker has forgotten the instance. Only a complete result tells that from a Pacemaker that is down. */
static void pacemaker_3_completes_a_simulation_during_a_cleanup(void **state)
{
    char dir[] = "/tmp/simulation.XXXXXX", text[128];
    struct simulation seen;
    FILE *tool;

    (void)state;
    assert_non_null(mkdtemp(dir));
    snprintf(text, sizeof text, "%s/crm_simulate", dir);
    tool = fopen(text, "w");
    fputs("#!/bin/sh\n"
          "echo '<pacemaker-result><cluster_status/>'\n"
          "[ $1 != --xml-pipe ] || echo '<revised_cluster_status/>'\n"
          "echo '</pacemaker-result>'\n",
          tool);
    fclose(tool);
    chmod(text, 0700);
    snprintf(text, sizeof text, "%s:/usr/bin:/bin", dir);
    setenv("PATH", text, 1);
    assert_true(simulation_ask(dir, "db", "b", "a", &seen));
    snprintf(text, sizeof text, "rm -r %s", dir);
    assert_int_equal(system(text), 0);
    assert_true(seen.complete && !seen.managed && !seen.maintained);
}

static void layout_quotes_and_entities_do_not_matter(void **state)
{
    const char *text =
        "<pacemaker-result><cluster_status><resource description='a/>b'\n"
        "managed = 'true' id='db:0'><node name='r&amp;d'/></resource>"
        "</cluster_status><revised_cluster_status><resource id='db:0' "
        "role='Master'><node name='r&#38;d'/></resource>" END;

    (void)state;
    assert_int_equal(seen_by("r&d", text).rank, 0);
}

static void an_error_is_no_maintenance(void **state)
{
    const char *text =
        "<pacemaker-result><status code='102'/></pacemaker-result>";

    (void)state;
    assert_false(seen_by("a", text).maintained);
    assert_false(seen_by("a", "not XML").maintained);
    assert_true(seen_by("f", NOW END).maintained);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pacemakers_choice_comes_first),
        cmocka_unit_test(nobody_goes_ahead_if_nobody_would_be_promoted),
        cmocka_unit_test(only_the_configuration_forbids_a_promotion),
        cmocka_unit_test(no_answer_closes_no_primary),
        cmocka_unit_test(a_simulation_that_ends_early_is_incomplete),
        cmocka_unit_test(pacemaker_3_completes_a_simulation_during_a_cleanup),
        cmocka_unit_test(layout_quotes_and_entities_do_not_matter),
        cmocka_unit_test(an_error_is_no_maintenance),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
