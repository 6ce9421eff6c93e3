/* Also the generator of the tables in docs/develop/states.md: test_state --tables. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/rules/members.h"
#include "agents/database/rules/override.h"
#include "agents/database/rules/site.h"
/* NOLINTNEXTLINE(bugprone-suspicious-include): its tables are private */
#include "agents/database/rules/state.c"
#include "tests/unit/unit.h"

enum { NODES = 3, WALKS = 3000, STEPS = 60, PAGE_BYTES = 65536 };

static const char *const NAMES[NODES] = {"a", "b", "c"};
static struct record record;
static unsigned seed;

/* For each row of TRANSITIONS: the states that it was seen to leave and to enter. */
static unsigned left[TRANSITION_COUNT], entered[TRANSITION_COUNT];

static unsigned pick(unsigned count)
{
    return (unsigned)rand_r(&seed) % count;
}

static struct position any_position(void)
{
    static const char *const texts[] = {"-",   "1:1",     "1:2",    "1:3",
                                        "3:1", "2:3,1:2", "2:4,1:2"};
    struct position position;

    assert_true(position_parse(texts[pick(7)], &position));
    return position;
}

static void step(const struct record *next, enum state_event event,
                 const char *self)
{
    char why[STATE_WHY_BYTES];

    if (!state_allows(&record, next, event, self, why))
        fail_msg("%s", why);
    for (size_t i = 0; i < next->count; i++) {
        const char *name = next->nodes[i].name;
        enum state from = state_of(&record, record_get(&record, name));
        enum state to = state_of(next, &next->nodes[i]);

        for (size_t row = 0; from != to && row < TRANSITION_COUNT; row++) {
            if (TRANSITIONS[row].event != event ||
                (TRANSITIONS[row].from & 1U << from) == 0 ||
                (TRANSITIONS[row].to & 1U << to) == 0 ||
                (TRANSITIONS[row].node == SELF) != (strcmp(name, self) == 0))
                continue;
            left[row] |= 1U << from;
            entered[row] |= 1U << to;
        }
    }
    record = *next;
}

/* A server may report anything. */
static void report(const char *self)
{
    struct record next = record;
    const struct provenance_data data = {.position = any_position(),
                                         .truncated = pick(6) == 0,
                                         .empty = pick(6) == 0,
                                         .stray = pick(8) == 0,
                                         .foreign = pick(8) == 0,
                                         .unverified = pick(8) == 0,
                                         .unsaved = pick(8) == 0,
                                         .copied = pick(4) == 0};

    decision_report(&next, self, &data);
    step(&next, STATE_ON_REPORT, self);
}

static void promote_or_join(const char *self)
{
    const struct decision_policy policy = {.resource = "db",
                                           .acks = pick(3),
                                           .expected = pick(NODES + 1),
                                           .despite_loss = pick(2) == 0};
    const struct position position = any_position();
    enum state_event event = pick(3) == 0 ? STATE_ON_PROMOTE : STATE_ON_JOIN;
    static struct decision decision;

    if (event == STATE_ON_PROMOTE)
        decision_promote(&record, self, &policy, &decision);
    else
        decision_join(&record, self, &position, POSITION_BEHIND, &decision);
    if (decision.verdict == VERDICT_GO && event == STATE_ON_JOIN &&
        record_is_final(&record, record_get(&record, self)) && pick(4) == 0 &&
        !members_delay(&record, self, 60, &decision.next))
        return;
    if (decision.verdict == VERDICT_GO)
        step(&decision.next, event, self);
}

static void change_members(const char *self)
{
    const bool gone[RECORD_NODES] = {pick(3) == 0, pick(3) == 0, pick(3) == 0};
    const struct position position = any_position();
    struct record next = record;

    if (strcmp(record.primary, self) != 0) {
        members_confirm(&next, self, &position);
        step(&next, STATE_ON_UPDATE, self);
        return;
    }
    decision_end_doubts(&next, &position);
    if (!record.changing)
        members_change(&next, pick(2), gone, &position);
    else if (pick(3) == 0)
        members_weaken(&next, pick(2));
    else
        members_settle(&next);
    step(&next, STATE_ON_MEMBERS, self);
}

/* Only a relay can be both the primary and copied. */
static bool reinit(struct record *next, const char *self)
{
    bool done;

    if (pick(4) == 0 && record_is_primary(next, self))
        next->site.role = SITE_STANDBY;
    done = override_reinit(next, self) == OVERRIDE_DONE;
    next->site.role = SITE_NONE;
    return done;
}

static void replace_data(const char *self)
{
    struct record next = record;
    struct record_node *own = record_find(&next, self);

    if (pick(4) == 0 &&
        override_adopt(&next, self, pick(2) == 0) == OVERRIDE_DONE) {
        step(&next, STATE_ON_ADOPT, self);
    } else if (pick(3) == 0 && reinit(&next, self)) {
        step(&next, STATE_ON_REINIT, self);
    } else if (record_is_primary(&next, self) && pick(3) == 0) {
        const struct position position = any_position();

        decision_rebase(&next, &position);
        step(&next, STATE_ON_REBASE, self);
    } else if (state_of(&next, own) == STATE_REPORTED && pick(8) == 0) {
        site_begin_relay(&next, self);
        decision_rebase(&next, &own->position);
        step(&next, STATE_ON_PROMOTE, self);
    } else if (own != NULL && own->final && !own->foreign) {
        own->copies = record.term; /* as failover.c's begin_copy */
        step(&next, STATE_ON_COPY, self);
    }
}

static void every_change_is_in_the_tables_and_every_row_is_needed(void **state)
{
    static void (*const events[])(const char *) = {
        report,         report,         promote_or_join, promote_or_join,
        change_members, change_members, replace_data};
    /* Chance leads there too rarely. */
    const char *in_doubt =
        "format 1\nterm 2\nprimary a\nbase 1:2\nnode a 2 - 1:2\n"
        "node c 2 closed,apart 2:3,1:2\n\nunbroken c 2\n";

    (void)state;
    for (unsigned walk = 0; walk < WALKS; walk++) {
        seed = walk;
        record = (struct record){.term = 0};
        if (walk % 10 == 9)
            assert_int_equal(record_parse(in_doubt, &record), 0);
        for (unsigned i = 0; i < STEPS; i++) {
            const char *self = NAMES[pick(NODES)];

            events[pick(sizeof events / sizeof events[0])](self);
        }
    }
    for (size_t row = 0; row < TRANSITION_COUNT; row++) {
        unsigned from = TRANSITIONS[row].from, to = TRANSITIONS[row].to;

        if ((from & ~to & ~left[row]) != 0 || entered[row] != to)
            fail_msg("row %zu: left %#x of %#x, entered %#x of %#x", row,
                     left[row], from, entered[row], to);
    }
}

static void other_changes_are_refused(void **state)
{
    char why[STATE_WHY_BYTES];
    struct record next;

    (void)state;
    assert_int_equal(record_parse("format 1\nterm 1\nprimary a\nnode a 1 - -\n"
                                  "node b 1 closed,apart 9:1\n",
                                  &record),
                     0);
    next = record;
    next.nodes[1] = (struct record_node){"b", .term = 1, .member = true};
    assert_false(state_allows(&record, &next, STATE_ON_JOIN, "b", why));
    assert_string_equal(why, "join does not take b from diverged to standby");
    next = record;
    next.nodes[0].member = true;
    assert_false(state_allows(&record, &next, STATE_ON_UPDATE, "a", why));
    assert_string_equal(why, "a is primary, with wrong flags 0x1");
}

/* Such records come from an older agent or an editor, and must not abort this one. */
static void records_that_we_never_write_are_not_legal(void **state)
{
    static const char *const texts[] = {
        "format 1\nterm 1\nprimary a\nnode b 2 closed 1:1\n",
        "format 1\nterm 1\nprimary a\nnode b 1 closed,apart 1:1\ncopies b "
        "1\n\nforeign b 0\n"};
    char why[STATE_WHY_BYTES];

    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        assert_int_equal(record_parse(texts[i], &record), 0);
        assert_false(state_is_legal(&record, why));
    }
}

/* --- docs/develop/states.md --- */

static const char *flag_name(size_t bit)
{
    static const char *const names[] = {
        "member",   "next",    "final",    "truncated",  "unconfirmed", "empty",
        "diverged", "foreign", "contests", "unverified", "unsaved"};

    return names[bit];
}

static const char *state_name(size_t bit)
{
    return STATES[bit].name;
}

static void print_set(FILE *out, unsigned set, const char *(*name)(size_t))
{
    for (size_t bit = 0; set >> bit != 0; bit++) {
        if ((set & 1U << bit) != 0)
            fprintf(out, " %s%s", name(bit), set >> bit > 1 ? "," : "");
    }
    fputs(" |", out);
}

static void print_tables(FILE *out)
{
    fputs("## States\n\n| state | meaning | required flags | optional flags |\n"
          "|---|---|---|---|\n",
          out);
    for (size_t i = 0; i < STATE_COUNT; i++) {
        fprintf(out, "| %s | %s |", STATES[i].name, STATES[i].meaning);
        print_set(out, STATES[i].must, flag_name);
        print_set(out, STATES[i].may & ~STATES[i].must, flag_name);
        fputc('\n', out);
    }
    fputs("\n## Transitions\n\n| event | node | from | to | when |\n"
          "|---|---|---|---|---|\n",
          out);
    for (size_t i = 0; i < TRANSITION_COUNT; i++) {
        const struct transition *row = &TRANSITIONS[i];

        fprintf(out, "| %s | %s |", EVENTS[row->event],
                row->node == SELF ? "this one" : "the others");
        print_set(out, row->from, state_name);
        print_set(out, row->to, state_name);
        fprintf(out, " %s |\n", row->when);
    }
}

static void the_manual_ends_with_the_tables(void **state)
{
    static char page[PAGE_BYTES], tables[PAGE_BYTES];
    const char *top = getenv("HOTWARM_SRCDIR");
    char path[4096];
    FILE *file;

    (void)state;
    snprintf(path, sizeof path, "%s/docs/develop/states.md",
             top != NULL ? top : ".");
    file = fopen(path, "re");
    assert_non_null(file);
    assert_true(fread(page, 1, sizeof page - 1, file) > 0);
    assert_true(feof(file));
    fclose(file);
    file = fmemopen(tables, sizeof tables, "w");
    assert_non_null(file);
    print_tables(file);
    fclose(file);
    assert_non_null(strstr(page, "## States\n"));
    assert_string_equal(strstr(page, "## States\n"), tables);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_change_is_in_the_tables_and_every_row_is_needed),
        cmocka_unit_test(other_changes_are_refused),
        cmocka_unit_test(records_that_we_never_write_are_not_legal),
        cmocka_unit_test(the_manual_ends_with_the_tables)};

    if (argc == 2 && strcmp(argv[1], "--tables") == 0) {
        print_tables(stdout);
        return 0;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
