#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/server/last_good.h"
#include "tests/unit/unit.h"

/* A driver whose files are one number, which is also their fingerprint. */
struct files {
    int version;
    enum last_good answer; /* of the server */
    bool refused, cannot_keep;
    int judged; /* the version of `verdict` */
    enum last_good verdict;
    int kept, rehearsals, checks, notes;
};

static bool recall(void *context, enum last_good *verdict)
{
    const struct files *files = context;

    *verdict = files->verdict;
    return files->judged == files->version;
}

static void remember(void *context, enum last_good verdict)
{
    struct files *files = context;

    files->judged = files->version;
    files->verdict = verdict;
    files->notes++;
}

static enum last_good rehearse(void *context)
{
    struct files *files = context;

    files->rehearsals++;
    return files->answer;
}

static bool is_refused(void *context)
{
    struct files *files = context;

    files->checks++;
    return files->refused;
}

static bool keep(void *context)
{
    struct files *files = context;

    if (!files->cannot_keep)
        files->kept = files->version;
    return !files->cannot_keep;
}

static const struct last_good_calls CALLS = {recall, remember, rehearse,
                                             is_refused, keep};

static enum last_good judge(struct files *files)
{
    return last_good_judge(&CALLS, files, true);
}

static void files_are_rehearsed_once_after_each_change(void **state)
{
    struct files files = {.version = 1, .answer = LAST_GOOD_ACCEPTED};

    (void)state;
    assert_int_equal(judge(&files), LAST_GOOD_ACCEPTED);
    files.answer = LAST_GOOD_REJECTED;
    assert_int_equal(judge(&files), LAST_GOOD_ACCEPTED);
    assert_int_equal(files.rehearsals, 1);
    files.version = 2;
    assert_int_equal(judge(&files), LAST_GOOD_REJECTED);
    assert_int_equal(judge(&files), LAST_GOOD_REJECTED);
    assert_int_equal(files.rehearsals, 2);
    assert_int_equal(files.notes, 2);
}

static void only_accepted_files_replace_the_copy(void **state)
{
    static const struct {
        enum last_good answer;
        bool refused;
        enum last_good result;
        int checks, kept;
    } rows[] = {{LAST_GOOD_ACCEPTED, false, LAST_GOOD_ACCEPTED, 1, 2},
                {LAST_GOOD_ACCEPTED, true, LAST_GOOD_REJECTED, 1, 1},
                {LAST_GOOD_UNDECIDED, false, LAST_GOOD_UNDECIDED, 1, 1},
                {LAST_GOOD_UNDECIDED, true, LAST_GOOD_REJECTED, 1, 1},
                {LAST_GOOD_REJECTED, false, LAST_GOOD_REJECTED, 0, 1},
                {LAST_GOOD_REJECTED, true, LAST_GOOD_REJECTED, 0, 1}};

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct files files = {.version = 2,
                              .kept = 1,
                              .answer = rows[i].answer,
                              .refused = rows[i].refused};

        assert_int_equal(judge(&files), rows[i].result);
        assert_int_equal(files.checks, rows[i].checks);
        assert_int_equal(files.kept, rows[i].kept);
    }
}

static void a_refusal_ends_with_its_cause(void **state)
{
    struct files files = {
        .version = 1, .answer = LAST_GOOD_ACCEPTED, .refused = true};

    (void)state;
    assert_int_equal(judge(&files), LAST_GOOD_REJECTED);
    files.refused = false;
    assert_int_equal(judge(&files), LAST_GOOD_ACCEPTED);
    assert_int_equal(files.rehearsals, 1);
    assert_int_equal(files.kept, 1);
}

static void a_failed_copy_is_attempted_again(void **state)
{
    struct files files = {
        .version = 1, .answer = LAST_GOOD_ACCEPTED, .cannot_keep = true};

    (void)state;
    assert_int_equal(judge(&files), LAST_GOOD_ACCEPTED);
    assert_int_equal(files.judged, 0);
    files.cannot_keep = false;
    assert_int_equal(judge(&files), LAST_GOOD_ACCEPTED);
    assert_int_equal(files.kept, 1);
    assert_int_equal(files.judged, 1);
}

static void files_can_be_judged_without_a_copy(void **state)
{
    struct files files = {.version = 1, .answer = LAST_GOOD_ACCEPTED};

    (void)state;
    assert_int_equal(last_good_judge(&CALLS, &files, false),
                     LAST_GOOD_ACCEPTED);
    assert_int_equal(files.kept, 0);
    assert_int_equal(files.judged, 1);
}

static void a_driver_needs_only_two_calls(void **state)
{
    const struct last_good_calls calls = {.rehearse = rehearse, .keep = keep};
    struct files files = {.version = 1, .answer = LAST_GOOD_ACCEPTED};

    (void)state;
    assert_int_equal(last_good_judge(&calls, &files, true), LAST_GOOD_ACCEPTED);
    assert_int_equal(files.kept, 1);
}

static void only_another_text_is_written(void **state)
{
    static const char *const texts[] = {"", "one", "one two", "one", ""};
    char path[] = "/tmp/hotwarm-last-good.XXXXXX", text[16];
    const struct smallfile_dir dir = {.path = path};
    struct stat before, after;

    (void)state;
    assert_non_null(mkdtemp(path));
    assert_int_equal(chdir(path), 0);
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        assert_int_equal(last_good_store(&dir, "copy", texts[i]), 0);
        assert_true(smallfile_read(&dir, "copy", text, sizeof text));
        assert_string_equal(text, texts[i]);
        assert_int_equal(stat("copy", &before), 0);
        assert_int_equal(last_good_store(&dir, "copy", texts[i]), 0);
        assert_int_equal(stat("copy", &after), 0);
        assert_int_equal(after.st_ino, before.st_ino);
    }
    assert_int_equal(last_good_store(&dir, "missing/copy", "one"), ENOENT);
    assert_int_equal(unlink("copy"), 0);
    assert_int_equal(rmdir(path), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(files_are_rehearsed_once_after_each_change),
        cmocka_unit_test(only_accepted_files_replace_the_copy),
        cmocka_unit_test(a_refusal_ends_with_its_cause),
        cmocka_unit_test(a_failed_copy_is_attempted_again),
        cmocka_unit_test(files_can_be_judged_without_a_copy),
        cmocka_unit_test(a_driver_needs_only_two_calls),
        cmocka_unit_test(only_another_text_is_written)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
