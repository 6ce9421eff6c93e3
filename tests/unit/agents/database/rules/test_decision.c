/* The decisions one by one, with the record as people would see it. What they do together,
 * tests/database/model shows. */
#include <stdio.h>
#include <string.h>

#include "agents/database/flow/failover.h"
#include "agents/database/rules/decision.h"
#include "agents/database/rules/members.h"
#include "agents/database/rules/override.h"
#include "tests/unit/unit.h"

static struct record record;
static struct decision decision;
static struct decision_policy policy;

static void given(const char *lines)
{
    char text[2048];

    snprintf(text, sizeof text, "format 1\n%s", lines);
    assert_int_equal(record_parse(text, &record), 0);
    policy =
        (struct decision_policy){.resource = "db", .acks = 1, .expected = 3};
}

static enum verdict promote(const char *node)
{
    decision_promote(&record, node, &policy, &decision);
    return decision.verdict;
}

#define TERM_2 "term 2\nprimary a\nacks 1\nbase 1:10\n"

static void best_is_fetched(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\n"
                 "node c 2 member,closed 2:20,1:10\n"
                 "node a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_FETCH);
    assert_string_equal(decision.node, "c");
    assert_int_equal(decision.until.parts[0].last, 20);
    assert_int_equal(promote("c"), VERDICT_GO);
    assert_int_equal(decision.next.term, 3);
    assert_string_equal(decision.next.primary, "c");
    assert_int_equal(decision.next.acks, 1);
    assert_true(record_get(&decision.next, "b")->member);
    assert_false(record_get(&decision.next, "a")->member);
}

static void store(const struct record *next)
{
    static char text[RECORD_TEXT_BYTES];

    record_print(next, text);
    assert_int_equal(record_parse(text, &record), 0);
}

static void report_at(const char *node, const char *position)
{
    struct provenance_data data = {.copied = false};

    assert_true(position_parse(position, &data.position));
    decision_report(&record, node, &data);
    store(&record);
}

static bool diverges_at(const char *node, const char *position,
                        bool author_per_term)
{
    struct provenance_data data = {.author_per_term = author_per_term};
    struct record next = record;

    assert_true(position_parse(position, &data.position));
    decision_report(&next, node, &data);
    return record_get(&next, node)->diverged;
}

static void a_member_past_the_fork_has_diverged(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode c 2 member 1:8\n");
    assert_true(diverges_at("c", "1:11", true));
    assert_false(diverges_at("c", "1:11", false));
    assert_false(diverges_at("c", "1:10", true));
    assert_false(diverges_at("c", "2:11,1:10", true));
    assert_false(diverges_at("a", "1:11", true));
    report_at("a", "1:11");
    assert_false(diverges_at("c", "1:11", true));
    record.site.role = SITE_STANDBY;
    assert_false(diverges_at("c", "1:12", true));
}

static enum verdict c_joins(void)
{
    decision_join(&record, "c", &record_get(&record, "c")->position,
                  POSITION_BEHIND, &decision);
    return decision.verdict;
}

/* b is promoted, and c then reports that position. */
static enum verdict after_promotion(const char *position)
{
    assert_int_equal(promote("b"), VERDICT_GO);
    store(&decision.next);
    report_at("c", position);
    assert_true(record_get(&record, "c")->diverged);
    return c_joins();
}

#define MOVED                                                                  \
    TERM_2 "node b 2 member,closed 2:20,1:10\nnode a 2 closed 2:20,1:10\n"

static void a_standby_diverges_only_by_dropped_writes(void **state)
{
    (void)state;
    given(MOVED "node c 1 - 1:10\n\nunbroken c 2\n");
    assert_int_equal(after_promotion("3:25,2:20,1:10"), VERDICT_WAIT);
    given(MOVED "node c 1 - 1:10\n");
    assert_int_equal(after_promotion("1:11"), VERDICT_REBUILD);
    given(
        TERM_2
        "node b 2 member,closed 2:20,1:10\nnode a 2 - 1:10\nnode c 2 - 1:10\n");
    assert_int_equal(after_promotion("2:21,1:10"), VERDICT_REBUILD);
}

/* Term 2 began with `base`, and its primary a has closed at `last`. Now b is at `primary`. It compares while
 * it serves, or else at its next promotion. */
static bool diverges_after_move(const char *base, const char *last,
                                const char *primary, const char *position)
{
    static struct record in_doubt;
    struct position now;
    char lines[512];

    snprintf(lines, sizeof lines,
             "term 2\nprimary a\nacks 1\nbase %s\nnode a 2 closed %s\n"
             "node b 2 member,closed %s\nnode c 2 member %s\n",
             base, last, last, base);
    given(lines);
    assert_int_equal(after_promotion(position), VERDICT_WAIT);
    in_doubt = record;
    assert_true(position_parse(primary, &now));
    decision_end_doubts(&record, &now);
    const bool diverged = record_get(&record, "c")->diverged;

    assert_int_equal(c_joins(), diverged ? VERDICT_REBUILD : VERDICT_GO);
    record = in_doubt;
    report_at("a", last);
    report_at("b", primary);
    assert_int_equal(promote("b"), VERDICT_GO);
    assert_int_equal(record_get(&decision.next, "c")->diverged, diverged);
    return diverged;
}

static void only_the_new_primary_continues_the_base(void **state)
{
    const char *const base = "O:10,*1:10", *const last = "A:5,O:10,*2:15",
                      *const now = "B:9,A:5,O:10,*4:24";

    (void)state;
    assert_false(diverges_after_move(base, last, now, "B:3,A:5,O:10,*3:18"));
    /* b has been the primary before, or it has not. */
    assert_false(
        diverges_after_move(base, last, "O:14,A:5,*4:19", "O:13,A:5,*3:18"));
    assert_true(diverges_after_move(base, last, now, "O:13,A:5,*3:18"));
    assert_true(diverges_after_move(base, last, now, "B:3,A:6,O:10,*3:19"));
    /* a has restarted, with the new UUID N. */
    assert_true(diverges_after_move(base, last, now, "B:3,A:5,O:10,N:1,*3:19"));
    assert_true(diverges_after_move(base, last, now, "N:1,A:5,O:10,*3:16"));
    /* a has made its first write as a standby. */
    assert_true(diverges_after_move(base, base, base, "A:1,O:10,*3:11"));
    assert_true(diverges_after_move(base, base, "B:9,O:10,*4:19",
                                    "B:3,A:1,O:10,*3:14"));
    assert_true(diverges_after_move("-", "-", "B:9,*4:9", "A:1,*3:1"));
    /* MariaDB: an idle domain, and a copy that lacks the end of an old term. */
    assert_false(diverges_after_move("0-1:4,1-1:6,&1:10", "0-1:4,1-1:6,&1:10",
                                     "0-1:4,1-3:9,1-1:6,&4:13",
                                     "0-1:4,1-3:8,1-1:6,&3:12"));
    assert_false(diverges_after_move("0-1:10", "0-2:20,0-1:10",
                                     "0-3:25,0-2:20,0-1:10",
                                     "0-3:25,0-2:20,0-1:12"));
    /* Redis: REPLICAOF NO ONE has given a the replication ID X. */
    assert_true(diverges_after_move("A:10", "A:20", "B:30,A:20", "X:25,A:20"));
}

static void a_standby_that_lost_writes_reports_no_backlog(void **state)
{
    struct position received;

    (void)state;
    given(TERM_2
          "ending 1\nnode b 2 member 2:15,1:10\nnode c 2 member,doubtful 1:10\n"
          "node d 2 member 2:21,1:10\n");
    assert_true(position_parse("2:20,1:10", &received));
    assert_true(decision_report_backlog(&record, "b", &received));
    assert_false(decision_report_backlog(&record, "c", &received));
    assert_false(decision_report_backlog(&record, "d", &received));
}

static void the_backlog_of_a_running_standby_is_no_accepted_loss(void **state)
{
    struct position received;

    (void)state;
    given(TERM_2 "ending 1\nnode b 2 member,closed 2:20,1:10\nnode c 2 member "
                 "-\nnode a 2 - 1:10\n");
    assert_true(position_parse("2:21,1:10", &received));
    assert_true(decision_report_backlog(&record, "c", &received));
    policy.despite_loss = true;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    policy.absent[1] = true;
    assert_int_equal(promote("b"), VERDICT_GO);
}

static void one_that_is_silent_is_waited_for(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:20,1:10\nnode c 2 member -\n"
                 "node a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "c, a"));
    policy.despite_loss = true;
    assert_int_equal(promote("b"), VERDICT_GO);
    /* The old primary knows everything, too. */
    policy.despite_loss = false;
    given(TERM_2 "node b 2 member,closed 2:20,1:10\nnode c 2 member -\n"
                 "node a 2 closed 2:21,1:10\n");
    assert_int_equal(promote("b"), VERDICT_FETCH);
    assert_string_equal(decision.node, "a");
    /* Not if a power cut may have taken something from the only one that was heard. */
    given(TERM_2 "node b 2 member,closed,lossy 2:20,1:10\nnode a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    /* When all have spoken, there is nothing to wait for. */
    given(TERM_2 "node b 2 member,closed,lossy 2:20,1:10\n"
                 "node a 2 closed,lossy 2:18,1:10\n");
    assert_int_equal(promote("b"), VERDICT_GO);
}

/* A member whose directory was emptied has said less than before: it proves nothing. */
static void what_was_emptied_proves_nothing(void **state)
{
    const struct provenance_data nothing = {.empty = true};

    (void)state;
    given(TERM_2 "node b 2 member,closed 2:20,1:10\nnode c 2 member 2:21,1:10\n"
                 "node a 2 - 1:10\n");
    decision_report(&record, "c", &nothing);
    assert_int_equal(promote("b"), VERDICT_WAIT);
    policy.despite_loss = true;
    assert_int_equal(promote("b"), VERDICT_GO);
}

/* Nor does a primary that comes back with an emptied directory, or an older backup. */
static void a_primary_that_lost_data_proves_nothing(void **state)
{
    (void)state;
    given("term 1\nprimary a\nacks 1\nbase -\ncomplete 1\n"
          "node a 1 closed,blank -\nnode b 1 member -\nnode c 1 member -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    given(
        "term 1\nprimary a\nacks 1\nbase -\ncomplete 1\n"
        "node a 1 closed 1:5\nnode b 1 member,closed 1:9\nnode c 1 member -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    given("term 1\nprimary a\nacks 1\nbase -\ncomplete 1\n"
          "node a 1 closed,blank -\nnode b 1 member,closed 1:9\n");
    assert_int_equal(promote("a"), VERDICT_REBUILD);
    /* A database that nobody has written to is empty everywhere. */
    given("term 1\nprimary a\nacks 1\nbase -\ncomplete 1\n"
          "node a 1 closed,blank -\nnode b 1 member,closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_GO);
}

/* What has closed is known, also when its data are gone: in the middle of a long copy, or
 * because people emptied the directory. */
static void what_closed_had_stays_known(void **state)
{
    const struct provenance_data half = {.truncated = true};
    struct provenance_data whole = {.truncated = false};

    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\n"
                 "node c 2 member,closed 2:20,1:10\nnode a 2 - 1:10\n");
    decision_report(&record, "b", &half);
    assert_int_equal(record_get(&record, "b")->had.parts[0].last, 15);
    assert_int_equal(promote("b"), VERDICT_FETCH);
    assert_int_equal(promote("c"), VERDICT_GO);
    /* Half of a copy is never opened. */
    policy.despite_loss = policy.silent[1] = true;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    policy.despite_loss = policy.silent[1] = false;
    assert_true(position_parse("2:20,1:10", &whole.position));
    decision_report(&record, "b", &whole);
    assert_int_equal(record_get(&record, "b")->had.count, 0);
    assert_int_equal(promote("b"), VERDICT_GO);
}

/* Only a whole copy helps where the log does not go back so far. What can do without it
 * does. */
static void purged_log_needs_a_copy(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\n"
                 "node c 2 member,closed 2:20,1:10\nnode a 2 - 1:10\n");
    policy.forgot[1] = true;
    assert_int_equal(promote("b"), VERDICT_REBUILD);
    assert_string_equal(decision.node, "c");
    given(TERM_2
          "node b 2 member,closed 2:20,1:10\n"
          "node c 2 member,closed 2:15,1:10\nnode a 2 closed 2:21,1:10\n");
    policy.forgot[2] = true;
    assert_int_equal(promote("b"), VERDICT_GO);
}

/* The best that answers, when people have said so. */
static void despite_loss(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\n"
                 "node c 2 member,closed 2:20,1:10\n"
                 "node d 2 member -\nnode a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    policy.despite_loss = true;
    assert_int_equal(promote("b"), VERDICT_FETCH);
    policy.silent[1] = true;
    assert_int_equal(promote("b"), VERDICT_GO);
}

static void alone_only_the_primary_knows(void **state)
{
    (void)state;
    given("term 2\nprimary a\nacks 0\nbase 1:10\n"
          "node b 2 member,closed 2:20,1:10\nnode a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
}

static void who_does_not_answer_gives_nothing(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 closed 2:21,1:10\n"
                 "node b 2 member,closed 2:20,1:10\n");
    assert_int_equal(promote("b"), VERDICT_FETCH);
    policy.silent[0] = true;
    /* What only the old primary has was never acknowledged. */
    assert_int_equal(promote("b"), VERDICT_GO);
}

static void first_promotion(void **state)
{
    (void)state;
    given("node a 0 closed,blank -\nnode b 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "may hold data"));
    given("node a 0 closed,blank -\nnode b 0 closed,blank -\n"
          "node c 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_GO);
    assert_true(decision.next.complete);
    assert_int_equal(decision.next.acks, 1);
    /* Data win over none, without a log too. */
    given("node a 0 closed,blank -\nnode b 0 closed -\nnode c 0 closed,blank "
          "-\n");
    assert_int_equal(promote("a"), VERDICT_REBUILD);
    assert_string_equal(decision.node, "b");
    assert_int_equal(promote("b"), VERDICT_GO);
    assert_false(decision.next.complete);
    assert_int_equal(decision.next.acks, 0);
    /* Of two, people choose. */
    given(
        "node a 0 closed 1:5\nnode b 0 closed 2:5\nnode c 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "a and b hold different data"));
    given("node a 0 closed -\nnode b 0 closed -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    /* Two that replicated before go on together. */
    given(
        "node a 0 closed 1:5\nnode b 0 closed 1:7\nnode c 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_FETCH);
    assert_int_equal(promote("b"), VERDICT_GO);
}

static enum verdict join(const char *node, const char *position)
{
    struct position own;

    assert_true(position_parse(position, &own));
    decision_join(&record, node, &own, POSITION_BEHIND, &decision);
    return decision.verdict;
}

/* Two that are behind would give their copies to each other for ever. */
static void donors(void **state)
{
    const bool nobody[RECORD_NODES] = {false};

    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member 1:8\nnode c 2 closed 1:8\n"
                 "node d 2 closed,blank -\n");
    assert_string_equal(members_donor(&record, "c", nobody, "a"), "a");
    assert_string_equal(members_donor(&record, "d", nobody, "a"), "b");
    /* hotwarm reinit has asked for a copy, and b has not noticed yet. */
    record_find(&record, "b")->copies = 2;
    assert_string_equal(members_donor(&record, "d", nobody, "a"), "a");
}

/* A copy that was taken from one that was replaced meanwhile. */
static void old_copy(void **state)
{
    struct provenance_data copy = {.copied = true};

    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 1 - 1:8\ncopies b 1\n");
    assert_true(position_parse("1:12", &copy.position));
    decision_report(&record, "b", &copy);
    assert_int_equal(join("b", "1:12"), VERDICT_REBUILD);
    given(TERM_2 "node a 2 - 1:10\nnode b 2 - 1:8\ncopies b 2\n");
    assert_int_equal(join("b", "1:8"), VERDICT_REBUILD);
    assert_true(position_parse("2:12,1:10", &copy.position));
    decision_report(&record, "b", &copy);
    assert_int_equal(join("b", "2:12,1:10"), VERDICT_GO);
}

static void joining(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 1 - 1:8\nnode c 1 - 1:12\n");
    assert_int_equal(join("b", "1:8"), VERDICT_GO);
    assert_true(record_get(&decision.next, "b")->member);
    assert_string_equal(decision.node, "a");
    /* Its last two writes are nobody's. */
    assert_int_equal(join("c", "1:12"), VERDICT_REBUILD);
    assert_int_equal(join("a", "1:10"), VERDICT_WAIT);
    given(TERM_2 "ending 1\nnode a 2 - 1:10\nnode b 1 - 1:8\n");
    assert_int_equal(join("b", "1:8"), VERDICT_WAIT);
    assert_string_equal(decision.why, "");
    /* An empty one can follow a history that began with nothing. */
    given(TERM_2 "complete 1\nnode a 2 - 1:10\nnode b 2 closed,blank -\n");
    assert_int_equal(join("b", "-"), VERDICT_GO);
    given(TERM_2 "node a 2 - 1:10\nnode b 2 closed,blank -\n");
    assert_int_equal(join("b", "-"), VERDICT_REBUILD);
}

static void weaker_and_stronger(void **state)
{
    const bool nobody[RECORD_NODES] = {false};
    struct position now;

    (void)state;
    given("term 2\nprimary a\nacks 0\nbase 1:10\n"
          "node a 2 - 1:10\nnode b 2 member 1:10\n");
    assert_int_equal(members_wanted(&record, &policy, nobody), 1);
    assert_true(position_parse("2:30", &now));
    members_change(&record, 1, nobody, &now);
    assert_int_equal(record.acks, 0); /* until b has said that it is there */
    assert_false(members_settle(&record));
    assert_true(position_parse("2:29", &now));
    assert_false(members_confirm(&record, "b", &now));
    assert_true(position_parse("2:31", &now));
    assert_true(members_confirm(&record, "b", &now));
    assert_true(members_settle(&record));
    assert_int_equal(record.acks, 1);
    /* After a power cut, also if nothing was written meanwhile. */
    record_find(&record, "b")->unconfirmed = true;
    assert_int_equal(members_wanted(&record, &policy, nobody), 1);
    members_change(&record, 1, nobody, &now);
    assert_false(members_settle(&record));
    assert_true(members_confirm(&record, "b", &now));
    assert_true(members_settle(&record));
    assert_int_equal(members_wanted(&record, &policy, nobody), 0);
    assert_false(members_weaken(&record, 1));
    assert_true(members_weaken(&record, 0));
    assert_int_equal(record.acks, 0);
}

static const struct record_node *report(const char *node, const char *position,
                                        struct provenance_data data)
{
    assert_true(position_parse(position, &data.position));
    decision_report(&record, node, &data);
    return record_get(&record, node);
}

#define STOPPED                                                                \
    TERM_2 "node a 2 closed 2:20,1:10\nnode b 2 member,closed 2:20,1:10\n"
#define PLAIN ((struct provenance_data){.empty = false})

static void the_first_promotion_waits_for_every_node(void **state)
{
    (void)state;
    given("node a 0 closed 1:5\nnode b 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "hotwarm adopt db a"));
}

static bool note(const char *position)
{
    struct position own;

    assert_true(position_parse(position, &own));
    return decision_note(&record, &own);
}

/* It was asked for in term 1, and comes from the primary of term 2, or of term 1. */
static void a_copy_from_before_a_failover_stays_if_it_is_history(void **state)
{
    static const struct {
        const char *copy;
        enum verdict verdict;
    } cases[] = {{"1:9", VERDICT_GO},
                 {"2:12,1:10", VERDICT_GO},
                 {"2:30,1:10", VERDICT_GO},
                 {"1:11", VERDICT_REBUILD},
                 {"7:30,1:10", VERDICT_REBUILD}};

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        given(TERM_2 "node a 2 - 1:10\nnode b 1 closed 1:8\ncopies b 1\n");
        assert_false(note("1:10"));
        assert_true(note("2:15,1:10"));
        assert_false(note("2:16,1:10"));
        report("b", cases[i].copy, (struct provenance_data){.copied = true});
        assert_int_equal(join("b", cases[i].copy), cases[i].verdict);
    }
}

/* Either b is the primary and a lags, or b is a standby that was written to. */
static void sets_of_several_servers_need_a_decision_if_they_differ(void **state)
{
    (void)state;
    given("node a 0 closed set-x:2,p:9,q:5,*x:14\nnode b 0 closed "
          "set-y:2,p:9,q:6,*y:15\n"
          "node c 0 closed set-x:2,p:9,q:5,*x:14\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "different data"));
    assert_int_equal(override_adopt(&record, "b", true), OVERRIDE_DONE);
    assert_int_equal(record_get(&record, "a")->copies, 0);
    assert_int_equal(promote("a"), VERDICT_WAIT);
    report("a", "set-x:2,p:9,q:5,*x:14", PLAIN);
    assert_int_equal(promote("a"), VERDICT_FETCH);
    given("node a 0 closed p:8,*x:8\nnode b 0 closed p:9,*y:9\nnode c 0 closed "
          "p:9\n");
    assert_int_equal(promote("a"), VERDICT_FETCH);
}

#define LESS "closed set-x:2,p:9,q:5,*x:14"
#define MORE "closed set-y:2,p:9,q:6,*y:15"
#define SOURCE ",set-source:1"

static void replicas_that_lag_behind_their_former_primary_catch_up(void **state)
{
    static const char *const different[] = {
        /* A replica was written to. */
        "node a 0 " LESS SOURCE "\nnode b 0 " LESS "\nnode c 0 " MORE "\n",
        /* It was detached first. */
        "node a 0 " LESS SOURCE "\nnode b 0 " LESS "\nnode c 0 " MORE SOURCE
        "\n",
        /* One lags, and was written to. */
        "node a 0 " LESS
        "\nnode b 0 closed set-z:2,p:10,q:4,*z:14\nnode c 0 " MORE SOURCE "\n"};

    (void)state;
    given("node a 0 " LESS "\nnode b 0 " MORE "\nnode c 0 " MORE SOURCE "\n");
    assert_int_equal(promote("a"), VERDICT_FETCH);
    assert_int_equal(promote("b"), VERDICT_GO);
    for (size_t i = 0; i < sizeof different / sizeof different[0]; i++) {
        given(different[i]);
        assert_int_equal(promote("c"), VERDICT_WAIT);
        assert_non_null(strstr(decision.why, "different data"));
    }
}

#define IMPORTED "2:20,1:10,+i:2,*x:530"

static void a_standby_with_an_import_is_preferred(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member,closed " IMPORTED "\n"
                 "node c 2 member,closed 2:21,1:10,*y:31\n");
    assert_int_equal(promote("c"), VERDICT_WAIT);
    assert_int_equal(promote("b"), VERDICT_FETCH);
    /* A copy would take the import from it. */
    policy.forgot[2] = true;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    policy.forgot[2] = false;
    policy.silent[1] = true;
    assert_int_equal(promote("c"), VERDICT_GO);
    policy.silent[1] = false;
    report("b", "2:21,1:10,+i:2,*z:531", PLAIN);
    assert_int_equal(promote("c"), VERDICT_REBUILD);
    assert_int_equal(promote("b"), VERDICT_GO);
    record = decision.next;
    assert_false(record_get(&record, "c")->member);
    assert_int_equal(join("c", "2:21,1:10,*y:31"), VERDICT_REBUILD);
}

static void an_import_that_the_database_lacks_is_not_replaced(void **state)
{
    const char *const later =
        "term 3\nprimary b\nacks 1\nbase 2:20,1:10,*y:30\n"
        "node a 2 - 1:10\nnode b 3 - 2:20,1:10,*y:30\n"
        "node c 2 closed 2:9,1:10\ncopies c 2\n";

    (void)state;
    given(later);
    assert_true(report("a", IMPORTED, PLAIN)->foreign);
    assert_true(report("a", IMPORTED, PLAIN)->foreign);
    assert_int_equal(join("a", IMPORTED), VERDICT_WAIT);
    assert_true(report("c", IMPORTED, (struct provenance_data){.copied = true})
                    ->foreign);
    assert_int_equal(override_reinit(&record, "a"), OVERRIDE_DONE);
    assert_false(report("a", IMPORTED, PLAIN)->foreign);
    /* It had reported the import, and was stopped before any standby had a copy. */
    given(TERM_2 "node a 2 closed " IMPORTED "\n"
                 "node b 2 member,closed 2:20,1:10,*y:30\n");
    policy.silent[0] = true;
    assert_int_equal(promote("b"), VERDICT_GO);
    record = decision.next;
    assert_true(report("a", IMPORTED, PLAIN)->foreign);
    assert_true(report("a", IMPORTED, PLAIN)->foreign);
    assert_int_equal(join("a", IMPORTED), VERDICT_WAIT);
    /* In its own term, only the primary may import. */
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member 1:10\n");
    assert_true(report("b", IMPORTED, PLAIN)->foreign);
    assert_false(report("a", IMPORTED, PLAIN)->diverged);
    assert_false(report("a", IMPORTED, PLAIN)->diverged);
}

static void a_restore_keeps_the_database_closed(void **state)
{
    (void)state;
    given(STOPPED);
    assert_true(report("b", "2:15,1:10", PLAIN)->contests);
    policy.despite_loss = true;
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "hotwarm adopt db b"));
    assert_true(report("b", "2:15,1:10", PLAIN)->contests);
    /* The original data are put back. */
    assert_false(report("b", "2:20,1:10", PLAIN)->diverged);
    assert_int_equal(promote("a"), VERDICT_GO);
    /* A server that knows of its loss was not restored. */
    given(STOPPED);
    assert_false(
        report("b", "2:15,1:10", (struct provenance_data){.truncated = true})
            ->foreign);
}

static void unknown_data_are_not_replaced(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member,closed 2:20,1:10\n");
    assert_true(report("c", "9:5", PLAIN)->foreign);
    assert_int_equal(join("c", "9:5"), VERDICT_WAIT);
    assert_true(report("d", "-", PLAIN)->foreign);
    assert_int_equal(promote("b"), VERDICT_GO);
    /* An older copy goes on, and an emptied directory gets a new one. */
    assert_false(report("e", "1:7", PLAIN)->foreign);
    assert_int_equal(join("e", "1:7"), VERDICT_GO);
    assert_false(
        report("c", "-", (struct provenance_data){.empty = true})->foreign);
    assert_int_equal(join("c", "-"), VERDICT_REBUILD);
}

static void a_write_on_a_standby_is_not_history(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 closed 2:20,1:10\nnode b 2 member 1:10\n"
                 "node c 2 member,closed 2:20,1:10\n");
    assert_true(
        report("b", "7:21,2:20,1:10", (struct provenance_data){.stray = true})
            ->diverged);
    assert_int_equal(promote("b"), VERDICT_REBUILD);
    assert_int_equal(promote("c"), VERDICT_GO);
    assert_int_equal(decision.next.base.parts[0].last, 20);
}

static void a_restarted_server_never_wins(void **state)
{
    const struct provenance_data restarted = {.unverified = true};

    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member,closed 2:20,1:10\n");
    policy.current[1] = true;
    report("a", "2:25,1:10", restarted);
    assert_int_equal(promote("a"), VERDICT_REBUILD);
    assert_int_equal(promote("b"), VERDICT_GO);
    /* It had gone on alone, so its claim may be true. */
    record.acks = 0;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "hotwarm adopt db"));
    policy.acks = 0;
    assert_int_equal(promote("b"), VERDICT_GO);
    /* After an outage of all nodes, the one with the most writes counts. */
    policy.acks = 1;
    policy.current[1] = false;
    assert_int_equal(promote("a"), VERDICT_GO);
}

static void a_stopped_primary_is_no_restarted_one(void **state)
{
    (void)state;
    given(TERM_2
          "node a 2 closed 2:25,1:10\nnode b 2 member,closed 2:20,1:10\n");
    record.acks = policy.acks = 0;
    policy.absent[0] = policy.current[1] = true;
    assert_int_equal(promote("b"), VERDICT_FETCH);
}

static void an_empty_primary_does_not_let_a_stale_node_win(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 1 closed 1:7\n");
    record.acks = 0;
    report("a", "-", (struct provenance_data){.empty = true});
    report("b", "1:7", PLAIN);
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "on a is empty"));
    /* A server that keeps nothing on its disk is expected to come back empty. */
    report("a", "-",
           (struct provenance_data){
               .empty = true, .unsaved = true, .truncated = true});
    assert_int_equal(promote("b"), VERDICT_GO);
    /* With its volume, it goes on. */
    report("a", "2:30,1:10", PLAIN);
    assert_int_equal(promote("a"), VERDICT_GO);
}

static void a_discarded_primary_holds_nobody_up(void **state)
{
    (void)state;
    given(STOPPED);
    record.acks = 0;
    assert_true(report("a", "2:15,1:10", PLAIN)->contests);
    assert_int_equal(override_reinit(&record, "a"), OVERRIDE_DONE);
    assert_int_equal(promote("b"), VERDICT_GO);
}

static void a_copy_of_adopted_stray_writes_is_history(void **state)
{
    (void)state;
    given("term 3\nprimary a\nacks 0\nbase 7:21,2:20\nnode a 3 - 7:21,2:20\n"
          "node b 3 closed,apart 2:25\ncopies b 3\n");
    assert_false(report("b", "7:21,2:20",
                        (struct provenance_data){.stray = true, .copied = true})
                     ->diverged);
}

/* A second copy would replace the data that the first one has kept. */
static void one_copy_is_enough_after_an_adoption(void **state)
{
    (void)state;
    given("node a 0 closed 7:20\nnode b 0 closed 8:20\n");
    assert_int_equal(override_adopt(&record, "a", false), OVERRIDE_DONE);
    assert_int_equal(promote("a"), VERDICT_GO);
    record = decision.next;
    assert_false(
        report("b", "2:25,7:20", (struct provenance_data){.copied = true})
            ->diverged);
}

static void an_unfinished_restore_is_not_adopted(void **state)
{
    (void)state;
    given(STOPPED);
    report("a", RECORD_RESTORING ":0",
           (struct provenance_data){.foreign = true});
    assert_int_equal(override_adopt(&record, "a", true), OVERRIDE_NO_DATA);
}

/* The power failed while b took a copy from c. */
static void an_author_without_writes_does_not_count(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 closed 9:14,1:10\n"
                 "node c 2 member,closed,lossy 9:14,2:20,1:10\n"
                 "node a 2 closed,lossy 2:25,1:10\n");
    assert_int_equal(promote("c"), VERDICT_REBUILD);
    assert_int_equal(promote("a"), VERDICT_GO);
}

static void strict_never_goes_on_alone(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 closed 2:20,1:10\n");
    policy.strict = true;
    assert_int_equal(promote("a"), VERDICT_GO);
    assert_int_equal(decision.next.acks, 1);
}

static void a_closed_database_names_the_node_that_loses_least(void **state)
{
    (void)state;
    given(
        "term 2\nprimary a\nacks 0\nbase 1:10\nnode a 2 - 1:10\n"
        "node b 2 member,closed 2:15,1:10\nnode c 2 member,closed 2:20,1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_string_equal(decision.why,
                        "a may hold writes that b lacks. Accept the loss: "
                        "hotwarm adopt db c (or on_possible_loss=promote)");
    assert_int_equal(decision.reason.code, HEALTH_POSSIBLE_LOSS);
    assert_string_equal(decision.reason.node, "c");
    assert_int_equal(override_adopt(&record, "c", true), OVERRIDE_DONE);
    assert_int_equal(promote("c"), VERDICT_GO);
    /* The next loss is a new question. */
    record = decision.next;
    decision_report(&record, "b",
                    &(struct provenance_data){.position = record.base});
    assert_int_equal(promote("b"), VERDICT_WAIT);
}

static void a_new_database_names_the_nodes_that_it_waits_for(void **state)
{
    (void)state;
    given("node a 0 closed,blank -\nnode b 0 closed 1:5\n");
    strcpy(policy.unreported, "c");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_string_equal(decision.why,
                        "c may hold data. Start it, or do without: hotwarm "
                        "adopt db b (or on_possible_loss=promote)");
    /* The setting does not open an empty database. */
    given("node a 0 closed,blank -\nnode b 0 closed,blank -\n");
    assert_int_equal(promote("a"), VERDICT_WAIT);
    assert_null(strstr(decision.why, "on_possible_loss"));
}

static void a_nofailover_node_is_only_a_source(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\nnode c 2 member,closed "
                 "2:20,1:10\nnode a 2 - 1:10\n");
    policy.nofailover = "c";
    policy.despite_loss = true;
    assert_int_equal(promote("c"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "update db nofailover="));
    assert_int_equal(promote("b"), VERDICT_FETCH);
    assert_string_equal(decision.node, "c");
}

static void nosync_and_leaving_members_are_not_waited_for(void **state)
{
    const bool gone[RECORD_NODES] = {false};

    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\nnode c 2 member,closed "
                 "2:20,1:10\nnode a 2 - 1:10\n");
    policy.nosync = "b";
    assert_int_equal(promote("c"), VERDICT_GO);
    assert_int_equal(decision.next.acks, 0);
    assert_true(record_get(&decision.next, "b")->member);
    given("term 2\nprimary a\nacks 0\nnode a 2 - 1:10\nnode b 2 member -\nnode "
          "c 2 member -\n");
    policy.nosync = "b";
    assert_int_equal(members_wanted(&record, &policy, gone), 1);
    policy.leaving = "c";
    assert_int_equal(members_wanted(&record, &policy, gone), 0);
}

static void an_empty_node_takes_a_copy_instead_of_fetching(void **state)
{
    (void)state;
    given("term 1\nprimary a\nacks 0\nbase -\ncomplete 1\nnode a 1 closed "
          "1:67\nnode b 1 member,closed,blank -\n");
    assert_int_equal(promote("b"), VERDICT_REBUILD);
}

static void no_needless_loss_is_advised(void **state)
{
    (void)state;
    given(TERM_2 "node b 2 member,closed 2:15,1:10\nnode c 2 member -\nnode a "
                 "2 - 1:10\n");
    policy.current[1] = true;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_string_equal(decision.why,
                        "c has not reported its replication position");
    policy.current[1] = false;
    policy.answers[1] = true;
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_null(strstr(decision.why, "adopt"));
    given(TERM_2 "node b 2 closed,blank -\nnode a 2 - 1:10\n");
    assert_int_equal(promote("b"), VERDICT_WAIT);
    assert_non_null(strstr(decision.why, "adopt db NODE"));
    assert_null(strstr(decision.why, "on_possible_loss"));
}

static enum failover_instruction order_for(const char *self)
{
    const struct failover failover = {.self = self, .policy.acks = 1};
    const struct failover_lease lease = {
        .managed = true, .wanted = true, .backed = true, .filtered = true};

    return failover_instruction(&failover, &record, &lease);
}

static void an_overtaken_primary_keeps_its_filter_shut(void **state)
{
    (void)state;
    given(TERM_2 "node a 2 - 1:10\nnode b 2 member -\n\nleased 2\n");
    assert_int_equal(order_for("a"), FAILOVER_HOLD);
    assert_int_equal(order_for("b"), FAILOVER_WATCH);
    record.ending = true;
    record.ahead_term = 3;
    record.ahead[0] = 'b';
    assert_int_equal(order_for("a"), FAILOVER_BARRED);
    record.ending = false;
    record.term = 3;
    record.primary[0] = 'b';
    assert_int_equal(order_for("a"), FAILOVER_BARRED);
    record_find(&record, "a")->final = true;
    assert_int_equal(order_for("a"), FAILOVER_IDLE);
}

#define LATER_TERMS                                                            \
    "30:30,29:29,28:28,27:27,26:26,25:25,24:24,23:23,22:22,21:21,20:20,19:19," \
    "18:18"

static bool is_foreign(enum site_role role, const char *node,
                       const char *position)
{
    given(TERM_2 "node a 2 - 2:12,1:10\nnode b 2 member 2:15,1:10\n"
                 "node c 2 member,closed 2:15,1:10\n");
    record.site.role = role;
    report(node, position, PLAIN);
    return report(node, position, PLAIN)->foreign;
}

static void only_a_standby_site_replicates_beyond_its_authors(void **state)
{
    (void)state;
    assert_false(is_foreign(SITE_STANDBY, "a", LATER_TERMS ",17:17"));
    assert_false(is_foreign(SITE_STANDBY, "b", LATER_TERMS ",17:17"));
    assert_true(is_foreign(SITE_STANDBY, "c", LATER_TERMS ",17:17"));
    assert_true(is_foreign(SITE_STANDBY, "b", LATER_TERMS ",2:14"));
    assert_true(is_foreign(SITE_STANDBY, "b", LATER_TERMS));
    assert_true(is_foreign(SITE_NONE, "b", LATER_TERMS ",17:17"));
    /* Also if a standby has reported them first. */
    assert_false(is_foreign(SITE_STANDBY, "b", LATER_TERMS ",17:17"));
    assert_false(report("a", LATER_TERMS ",17:17", PLAIN)->foreign);
}

/* After `writes` of the ten writes of term `term`, as a position of that kind has it. */
static const char *after_term(unsigned term, unsigned writes, bool whole)
{
    static char text[POSITION_TEXT_BYTES];
    const size_t most = whole ? POSITION_FULL - 1 : POSITION_AUTHORS;
    struct position position = {0};

    for (unsigned i = term; i > 0 && position.count < most; i--) {
        struct position_part *part = &position.parts[position.count++];

        snprintf(part->author, sizeof part->author, "%u", i);
        part->last = 10 * (i - 1) + (i == term ? writes : 10);
    }
    if (whole) {
        struct position_part *summary = &position.parts[position.count++];

        summary->last = position.parts[0].last;
        snprintf(summary->author, sizeof summary->author, POSITION_INEXACT "%u",
                 (unsigned)summary->last);
    }
    position_print(&position, text);
    return text;
}

/* b has been off since term 2. False: it needs a copy. */
static bool rejoins(unsigned term, bool whole)
{
    char lines[1024];
    const char *base = after_term(term - 1, 10, whole);

    snprintf(lines, sizeof lines,
             "term %u\nprimary a\nacks 0\nbase %s\nnode a %u - %s\n"
             "node b 2 - 1:10\n",
             term, base, term, base);
    given(lines);
    assert_false(report("b", after_term(2, 5, whole), PLAIN)->foreign);
    if (join("b", after_term(2, 5, whole)) != VERDICT_GO)
        return false;
    record = decision.next;
    return true;
}

static void a_node_may_forget_its_authors_as_it_catches_up(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 2 * 11; i++) {
        const unsigned term = 12 + i / 2;
        const bool whole = i % 2;
        struct position position;

        assert_int_equal(rejoins(term, whole), term <= (whole ? 15 : 18));
        if (!rejoins(term, whole))
            continue;
        assert_false(report("b", after_term(term, 5, whole), PLAIN)->foreign);
        assert_false(record_get(&record, "b")->unconfirmed);
        /* It has joined under an earlier relay, and its site has taken over. */
        rejoins(term, whole);
        record.site.role = SITE_ACTIVE;
        record_find(&record, "b")->term--;
        assert_false(report("b", after_term(term, 5, whole), PLAIN)->foreign);
        /* It misses the end of the term, with a write that the next primary lacks. */
        rejoins(term, whole);
        assert_true(position_parse(after_term(term, 2, whole), &position));
        members_note(&record, "b", &position);
        record.term++;
        record.base = position;
        assert_false(report("b", after_term(term, 5, whole), PLAIN)->foreign);
    }
}

static void replaced_data_are_foreign_after_many_terms(void **state)
{
    (void)state;
    /* They lack the base. */
    assert_true(rejoins(18, false));
    assert_true(report("b", after_term(50, 5, false), PLAIN)->foreign);
    /* The node was isolated. */
    assert_true(rejoins(18, false));
    report("b", after_term(2, 5, false), PLAIN);
    assert_true(report("b", after_term(18, 5, false), PLAIN)->foreign);
    /* It has not followed this primary. */
    assert_true(rejoins(18, false));
    record_find(&record, "b")->term--;
    assert_true(report("b", after_term(18, 5, false), PLAIN)->foreign);
    /* Nor any other lately, at a site that may always have been active. */
    assert_true(rejoins(18, false));
    record.site.role = SITE_ACTIVE;
    record_find(&record, "b")->term -= 3;
    assert_true(report("b", after_term(18, 5, false), PLAIN)->foreign);
    /* They continue the base, but not the node's later writes. */
    assert_true(rejoins(18, false));
    assert_int_equal(join("b", after_term(18, 5, false)), VERDICT_GO);
    record = decision.next;
    assert_true(report("b", "99:171,17:170," LATER_TERMS, PLAIN)->foreign);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(best_is_fetched),
        cmocka_unit_test(a_standby_that_lost_writes_reports_no_backlog),
        cmocka_unit_test(the_backlog_of_a_running_standby_is_no_accepted_loss),
        cmocka_unit_test(one_that_is_silent_is_waited_for),
        cmocka_unit_test(what_was_emptied_proves_nothing),
        cmocka_unit_test(a_primary_that_lost_data_proves_nothing),
        cmocka_unit_test(what_closed_had_stays_known),
        cmocka_unit_test(purged_log_needs_a_copy),
        cmocka_unit_test(despite_loss),
        cmocka_unit_test(alone_only_the_primary_knows),
        cmocka_unit_test(who_does_not_answer_gives_nothing),
        cmocka_unit_test(first_promotion),
        cmocka_unit_test(donors),
        cmocka_unit_test(old_copy),
        cmocka_unit_test(joining),
        cmocka_unit_test(
            sets_of_several_servers_need_a_decision_if_they_differ),
        cmocka_unit_test(
            replicas_that_lag_behind_their_former_primary_catch_up),
        cmocka_unit_test(a_copy_from_before_a_failover_stays_if_it_is_history),
        cmocka_unit_test(a_standby_with_an_import_is_preferred),
        cmocka_unit_test(an_import_that_the_database_lacks_is_not_replaced),
        cmocka_unit_test(weaker_and_stronger),
        cmocka_unit_test(the_first_promotion_waits_for_every_node),
        cmocka_unit_test(a_restore_keeps_the_database_closed),
        cmocka_unit_test(a_standby_diverges_only_by_dropped_writes),
        cmocka_unit_test(only_the_new_primary_continues_the_base),
        cmocka_unit_test(unknown_data_are_not_replaced),
        cmocka_unit_test(a_write_on_a_standby_is_not_history),
        cmocka_unit_test(a_restarted_server_never_wins),
        cmocka_unit_test(a_stopped_primary_is_no_restarted_one),
        cmocka_unit_test(an_empty_primary_does_not_let_a_stale_node_win),
        cmocka_unit_test(a_discarded_primary_holds_nobody_up),
        cmocka_unit_test(a_copy_of_adopted_stray_writes_is_history),
        cmocka_unit_test(one_copy_is_enough_after_an_adoption),
        cmocka_unit_test(an_unfinished_restore_is_not_adopted),
        cmocka_unit_test(an_author_without_writes_does_not_count),
        cmocka_unit_test(a_member_past_the_fork_has_diverged),
        cmocka_unit_test(strict_never_goes_on_alone),
        cmocka_unit_test(an_overtaken_primary_keeps_its_filter_shut),
        cmocka_unit_test(no_needless_loss_is_advised),
        cmocka_unit_test(an_empty_node_takes_a_copy_instead_of_fetching),
        cmocka_unit_test(a_closed_database_names_the_node_that_loses_least),
        cmocka_unit_test(a_new_database_names_the_nodes_that_it_waits_for),
        cmocka_unit_test(a_nofailover_node_is_only_a_source),
        cmocka_unit_test(nosync_and_leaving_members_are_not_waited_for),
        cmocka_unit_test(only_a_standby_site_replicates_beyond_its_authors),
        cmocka_unit_test(a_node_may_forget_its_authors_as_it_catches_up),
        cmocka_unit_test(replaced_data_are_foreign_after_many_terms),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
