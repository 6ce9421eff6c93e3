#include "agents/database/support/config_step.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#include "agents/common/callback.h"
#include "agents/common/paths.h"
#include "agents/database/support/durable.h"
#include "agents/database/support/run_dir.h"

#define TRIAL ".hotwarm-trial"
#define OLD ".hotwarm-old"

struct job {
    const struct config_driver *driver;
    void *context;
    const char *id, *verb;
    const char *const *words;
    bool rules;
    struct config_file file;
    struct config_setting setting;
    struct buf edited, added;
    struct buf
        kept; /* ID, the text, and NAME=VALUE for each word; each is ended by NUL */
    char kept_name[NAME_MAX];
};

bool config_step_matches(const char *pattern, const char *text)
{
    return fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

void config_step_name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    snprintf(name, CONFIG_NAME_BYTES, "%.*s", (int)strcspn(line, " \t\r='#"),
             line);
    for (; *name != '\0'; name++)
        *name = (char)tolower((unsigned char)*name);
}

static struct config_setting *take(struct job *job, const char *word)
{
    struct config_setting *setting = &job->setting;

    buf_free(&setting->running);
    buf_free(&setting->place);
    buf_free(&setting->refusal);
    *setting = (struct config_setting){
        .value = strchr(word, '=') != NULL ? strchr(word, '=') + 1 : NULL};
    job->driver->name_of(word, setting->name);
    return setting;
}

static int look(struct job *job, const char *word)
{
    return job->driver->look(job->context, take(job, word));
}

static bool is_in_force(struct config_setting *setting)
{
    return setting->value != NULL &&
           strcmp(setting->value, buf_text(&setting->running)) == 0;
}

/* --- editing --- */

static void add_line(const struct job *job, struct buf *text)
{
    const char quote = job->driver->quote;

    buf_printf(text, "%s%s%c", job->setting.name, job->driver->equals, quote);
    for (const char *at = job->setting.value; *at != '\0'; at++)
        buf_printf(text, *at == quote || *at == '\\' ? "\\%c" : "%c", *at);
    buf_printf(text, "%c\n", quote);
}

/* The new line takes the place of the first old one that no `include` follows. */
static void edit_setting(struct job *job, const struct argv *lines)
{
    bool wanted = job->setting.value != NULL,
         ours = job->driver->heading == NULL;
    char name[CONFIG_NAME_BYTES];
    size_t free_from = lines->count;

    while (free_from > 0 && !config_step_matches("*([ \t!])include*",
                                                 lines->words[free_from - 1]))
        free_from--;
    for (size_t i = 0; i < lines->count; i++) {
        const char *line = lines->words[i] + strspn(lines->words[i], " \t");

        job->driver->name_of(line, name);
        if (*line == '[' && job->driver->heading != NULL)
            ours = strstr(line, job->driver->heading) == line;
        if (!ours || strcasecmp(name, job->setting.name) != 0) {
            buf_printf(&job->edited, "%s\n", lines->words[i]);
        } else if (wanted && i >= free_from) {
            add_line(job, &job->edited);
            wanted = false;
        }
    }
    if (wanted && !ours)
        buf_printf(&job->edited, "%s\n", job->driver->heading);
    if (wanted)
        add_line(job, &job->edited);
}

/* Blanks and comments do not count, except within quotes. */
static bool is_same_rule(const char *one, const char *other)
{
    for (bool quoted = false;; quoted ^= *one++ == '"', other++) {
        if (!quoted && strchr(" \t\r#", *one) != NULL &&
            strchr(" \t\r#", *other) != NULL) {
            one += strspn(one, " \t\r");
            other += strspn(other, " \t\r");
            if (strchr("#", *one) != NULL && strchr("#", *other) != NULL)
                return true;
        }
        if (*one != *other || *one == '\0')
            return false;
    }
}

static void edit_rule(struct job *job, const struct argv *lines,
                      const char *rule)
{
    bool first = strcmp(job->verb, "add-first") == 0,
         last = strcmp(job->verb, "add") == 0;

    for (size_t i = 0; i < lines->count; i++) {
        const char *line = lines->words[i] + strspn(lines->words[i], " \t");
        const bool same = is_same_rule(line, rule + strspn(rule, " \t"));

        if (first && strchr("#\r", *line) == NULL) {
            buf_printf(&job->edited, "%s\n", rule);
            first = false;
        }
        if (!same || last)
            buf_printf(&job->edited, "%s\n", lines->words[i]);
        last &= !same;
    }
    if (first || last)
        buf_printf(&job->edited, "%s\n", rule);
}

/* Edits `text`, which may be the last result. False: that has changed nothing. */
static bool edit(struct job *job, const char *text, const char *word)
{
    struct buf before = {0};
    struct argv lines = {0};

    config_file_split(text, &lines);
    for (size_t i = 0; i < lines.count; i++)
        buf_printf(&before, "%s\n", lines.words[i]);
    buf_reset(&job->edited);
    if (!job->rules)
        edit_setting(job, &lines);
    else if (strcmp(job->verb, "load") == 0)
        buf_printf(&job->edited, "%s", word);
    else
        edit_rule(job, &lines, word);
    const bool changed = strcmp(buf_text(&before), buf_text(&job->edited)) != 0;
    buf_free(&before);
    argv_free(&lines);
    return changed;
}

/* --- the steps --- */

static int show(struct job *job)
{
    struct config_setting *setting = &job->setting;
    const bool all = *job->words == NULL;
    struct argv names = {0};
    int rc = 0;

    if (all)
        job->driver->list(job->context, &names);
    for (const char *const *name = all ? (const char *const *)names.words
                                       : job->words;
         rc == 0 && name != NULL && *name != NULL &&
         (rc = look(job, *name)) == 0;
         name++) {
        const bool hidden =
            all &&
            config_step_matches("*@(pass|password|auth|conninfo|secret|token)",
                                setting->name);

        if (setting->known)
            printf("%s\t%s\t%s\n", setting->name,
                   hidden ? "(hidden)"
                          : ocf_one_line(buf_text(&setting->running),
                                         setting->running.len),
                   buf_text(&setting->place));
        else if (!all)
            rc = ORDER_STEP_FAIL("the server has no setting %s", setting->name);
    }
    argv_free(&names);
    return rc;
}

static int check_setting(struct job *job, bool changed)
{
    struct config_setting *setting = &job->setting;
    const char *name = setting->name, *place = buf_text(&setting->place);
    const bool resets = setting->value == NULL;

    if (setting->refusal.len > 0)
        return ORDER_STEP_FAIL("%s %s", name, buf_text(&setting->refusal));
    if (resets && !changed && *place != '\0')
        return ORDER_STEP_FAIL("%s is set in %s, an included file or another "
                               "section: set another value instead",
                               name, place);
    if (!setting->known && !(resets && changed))
        return ORDER_STEP_FAIL("the server has no setting %s", name);
    if (*place != '\0' && strstr(place, job->file.path) != place)
        printf("note\t%s is also set in %s, which %s counts.\n", name, place,
               resets ? "still" : "no longer");
    if (!resets && config_step_matches("'*'", setting->value))
        printf("note\tThe quotes become part of the value of %s.\n", name);
    if (setting->restarts && (changed || setting->pending) &&
        !is_in_force(setting))
        printf("restart\t%s\n", name);
    if (!resets)
        add_line(job, &job->added);
    return 0;
}

static int try_text(struct job *job, const char *text)
{
    char path[PATH_MAX + sizeof TRIAL];

    snprintf(path, sizeof path, "%s" TRIAL, job->file.real);
    const int rc =
        config_file_write(&job->file, TRIAL, text) != 0 ||
        job->driver->try_file(job->context, path,
                              job->rules ? NULL : buf_text(&job->added)) != 0;
    config_file_write(&job->file, TRIAL, NULL);
    return rc;
}

static int check(struct job *job)
{
    const char *text = buf_text(&job->file.text);

    printf("file\t%s\n", job->file.path);
    for (const char *const *word = job->words; *word != NULL; word++) {
        if (job->rules)
            edit(job, text, *word);
        else if (look(job, *word) != 0 ||
                 check_setting(job, edit(job, text, *word)) != 0)
            return 1;
        text = buf_text(&job->edited);
    }
    if (strcmp(job->verb, "add") == 0)
        puts("note\tThe first rule that matches counts. --first puts this one "
             "before the others.");
    return config_file_print_difference(&job->file, text) != 0 ||
           try_text(job, text) != 0;
}

static int keep(struct job *job)
{
    buf_printf(&job->kept, "%s%c%s%c", job->id, 0, buf_text(&job->file.text),
               0);
    for (const char *const *word = job->words; !job->rules && *word != NULL;
         word++) {
        if (look(job, *word) != 0)
            return 1;
        buf_printf(&job->kept, "%s=%s%c", job->setting.name,
                   buf_text(&job->setting.running), 0);
    }
    const int rc = durable_write(paths_state_dir(), job->kept_name,
                                 job->kept.data, job->kept.len, 0);
    return rc != 0 && ORDER_STEP_FAIL("cannot write to %s: %s",
                                      paths_state_dir(), strerror(rc));
}

/* Returns the saved text, and edits it. NULL: the file is neither of the two. */
static const char *recall(struct job *job)
{
    const char *now = buf_text(&job->file.text);
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/%s", paths_state_dir(), job->kept_name);
    if (!callback_load(path, &job->kept) ||
        strcmp(buf_text(&job->kept), job->id) != 0)
        return NULL;
    const char *before = strchr(buf_text(&job->kept), '\0') + 1, *text = before;
    for (const char *const *word = job->words; *word != NULL; word++) {
        take(job, *word);
        edit(job, text, *word);
        text = buf_text(&job->edited);
    }
    return strcmp(now, before) == 0 || strcmp(now, text) == 0 ? before : NULL;
}

static int confirm(struct job *job)
{
    return job->driver->confirm != NULL ? job->driver->confirm(job->context)
                                        : 0;
}

static int change(struct job *job, bool undoes)
{
    const struct config_driver *driver = job->driver;
    const char *kept = recall(job),
               *text = undoes ? kept : buf_text(&job->edited);

    if (kept == NULL) {
        order_step_say("%s was changed by somebody else, and stays as it is",
                       job->file.path);
        return undoes ? printf("left\n") < 0 : 1;
    }
    if (strcmp(text, buf_text(&job->file.text)) != 0 &&
        config_file_write(&job->file, "", text) != 0)
        return 1;
    const int reloaded =
        driver->reload != NULL ? driver->reload(job->context) : 0;
    if (driver->connect(job->context) != 0)
        return undoes ? printf("restart\n") < 0 : 1;
    for (const char *const *word = job->words;
         driver->set != NULL && *word != NULL; word++) {
        kept = strchr(kept, '\0') + 1;
        if (look(job, undoes ? kept : *word) != 0 ||
            (job->setting.known && !job->setting.restarts &&
             !is_in_force(&job->setting) &&
             driver->set(job->context, &job->setting) != 0))
            return undoes ? printf("restart\n") < 0 : 1;
    }
    return reloaded != 0 ||
           (!undoes && driver->reload != NULL && confirm(job) != 0);
}

static bool has_line(const char *text, const char *line)
{
    for (const char *at = text; (at = strstr(at, line)) != NULL; at++) {
        if ((at == text || at[-1] == '\n') && strcspn(at, "\n") == strlen(line))
            return true;
    }
    return false;
}

/* Fails for a line that `other` lacks, and that says where the node's own files are. */
static int check_places(struct job *job, const char *text, const char *other)
{
    struct argv lines = {0};
    int rc = 0;

    config_file_split(text, &lines);
    for (size_t i = 0; rc == 0 && i < lines.count; i++) {
        const char *line = lines.words[i],
                   *name = take(job, line + strspn(line, " \t"))->name;

        if (config_step_matches("@(*dir?(name)|*@(data|undo)_directory|*[bd]"
                                "filename|*_file_path|hba_file|@(log_bin|relay_"
                                "log)?(_index)|log_basename|appendonly)",
                                name) &&
            !has_line(other, line))
            rc = ORDER_STEP_FAIL("%s differs from the primary's, and the "
                                 "node's data depend on it: use set instead",
                                 name);
    }
    argv_free(&lines);
    return rc;
}

static int copy(struct job *job)
{
    const char *before = buf_text(&job->file.text);

    printf("file\t%s\n", job->file.path);
    if (config_file_print_difference(&job->file, *job->words) != 0)
        return 1;
    if (!job->rules && strcmp(job->id, "back") != 0 &&
        (check_places(job, before, *job->words) != 0 ||
         check_places(job, *job->words, before) != 0 ||
         try_text(job, *job->words) != 0))
        return 1;
    if (*job->id == '\0' || strcmp(before, *job->words) == 0)
        return 0;
    printf("note\tThe old file is %s" OLD ".\n", job->file.real);
    return config_file_write(&job->file, OLD, before) != 0 ||
           config_file_write(&job->file, "", *job->words) != 0;
}

static int run(struct job *job, const char *step)
{
    if (strcmp(step, "end") == 0)
        return durable_remove(paths_state_dir(), job->kept_name) != 0;
    if (job->driver->locate(job->context, job->rules, &job->file) != 0 ||
        config_file_read(&job->file) != 0)
        return 1;
    if (strcmp(step, "read") == 0)
        return fputs(buf_text(&job->file.text), stdout) < 0;
    if (strcmp(step, "copy") == 0 && *job->words != NULL)
        return copy(job);
    if (strcmp(step, "apply") == 0 || strcmp(step, "undo") == 0)
        return change(job, strcmp(step, "undo") == 0);
    if (job->driver->connect(job->context) != 0)
        return 1;
    return strcmp(step, "show") == 0    ? show(job)
           : strcmp(step, "check") == 0 ? check(job)
           : strcmp(step, "keep") == 0  ? keep(job)
           : strcmp(step, "confirm") == 0
               ? confirm(job)
               : ORDER_STEP_FAIL("upgrade its hotwarm first");
}

int config_step_run(const struct order_call *call,
                    const struct config_driver *driver)
{
    struct job job = {.driver = driver,
                      .context = call->context,
                      .id = call->words[0],
                      .verb = call->words[1],
                      .words = call->words + 2,
                      .rules = strcmp(call->words[1], "settings") != 0};

    snprintf(job.kept_name, sizeof job.kept_name, "%s.config",
             ocf_instance(call->ocf));
    /* Checks run beside other commands. Without a run directory, there is no server to check. */
    if (smallfile_exists(run_dir_of(call->ocf), ".") &&
        !run_dir_lock(call->ocf, "config.lock", ocf_deadline_ms(call->ocf)))
        return ORDER_STEP_FAIL("another hotwarm config does not end");
    const int rc = run(&job, strchr(call->name, '-') + 1);
    if (rc != 0 && *call->database->trouble != '\0')
        order_step_say("%s", call->database->trouble);
    take(&job, "");
    buf_free(&job.file.text);
    buf_free(&job.edited);
    buf_free(&job.added);
    buf_free(&job.kept);
    return rc != 0;
}
