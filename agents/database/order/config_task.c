#include "agents/database/order/config_task.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/callback.h"
#include "agents/common/paths.h"
#include "agents/common/runfile.h"
#include "agents/database/order/config_edit.h"
#include "agents/database/order/config_secret.h"
#include "agents/database/runtime/durable.h"
#include "agents/database/runtime/run_dir.h"

#define REHEARSAL ".hotwarm-trial"
#define OLD ".hotwarm-old"

struct job {
    const struct config_driver *driver;
    void *context;
    const char *id, *verb;
    const char *const *words;
    bool rules;
    struct config_file file;
    struct config_setting setting;
    struct config_edit edit;
    struct buf added;
    struct argv names; /* of the added lines */
    struct buf refusals, remedies;
    struct buf
        kept; /* ID, the text, and NAME=VALUE for each word; each is ended by NUL */
    char kept_name[NAME_MAX];
};

bool config_task_matches(const char *pattern, const char *text)
{
    return fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

void config_task_name_of(const char *line, char name[CONFIG_NAME_BYTES])
{
    snprintf(name, CONFIG_NAME_BYTES, "%.*s", (int)strcspn(line, " \t\r='#"),
             line);
    for (; *name != '\0'; name++)
        *name = (char)tolower((unsigned char)*name);
}

const char *config_task_value_of(const char *word)
{
    return strchr(word, '=') != NULL ? strchr(word, '=') + 1 : NULL;
}

void config_task_refuse_agents(struct config_setting *setting,
                               const char *parameters, const char *page)
{
    char key[CONFIG_NAME_BYTES + 2];
    const int len = snprintf(key, sizeof key, " %s=", setting->name);
    const char *found = strstr(parameters, key);

    buf_printf(&setting->refusal, "is set by the agent");
    if (found == NULL)
        buf_printf(&setting->refusal,
                   ": leave it out (see Configuration in docs/servers/%s.md)",
                   page);
    else
        buf_printf(&setting->refusal,
                   ": change the resource's parameter %.*s instead%s",
                   (int)strcspn(found + len, " "), found + len,
                   config_task_matches("?(tls-)port", setting->name)
                       ? ", which stops all servers at once"
                       : "");
}

void config_task_refuse_durable(struct config_setting *setting,
                                const struct ocf *ocf, const char *mode)
{
    buf_printf(&setting->refusal,
               "is set by the agent, so that no commit is lost. To give up "
               "that and the automatic failover of a lost primary, first type: "
               "pcs resource update %s %s=async && hotwarm restart %s",
               ocf_instance(ocf), mode, ocf_instance(ocf));
}

void config_task_judge_backlog(struct config_setting *setting, const char *node)
{
    struct buf text = {0};

    runfile_read("/proc/sys/net/core/somaxconn", &text);
    const long most = strtol(buf_text(&text), NULL, 10);

    if (most > 0 && strtol(setting->value, NULL, 10) > most)
        buf_printf(&setting->warning,
                   "On %s, the kernel limits %s to %ld. For more, first raise "
                   "net.core.somaxconn with sysctl.",
                   node, setting->name, most);
    buf_free(&text);
}

void config_task_report(const char *check, const char *why)
{
    printf("%s %.*s\n", check, *why != '\0' ? (int)strcspn(why, "\n") : 2,
           *why != '\0' ? why : "ok");
}

int config_task_fail(const char *lead, const char *message)
{
    struct buf line = {0};

    config_secret_hide(message, &line);
    for (char *at = buf_text(&line); (at = strstr(at, REHEARSAL)) != NULL;)
        memmove(at, at + strlen(REHEARSAL), strlen(at + strlen(REHEARSAL)) + 1);
    order_task_say("%s%s", lead, (const char *)line.data);
    buf_free(&line);
    return 1;
}

void config_task_free_setting(struct config_setting *setting)
{
    buf_free(&setting->running);
    buf_free(&setting->place);
    buf_free(&setting->refusal);
    buf_free(&setting->remedy);
    buf_free(&setting->warning);
    buf_free(&setting->notes);
}

static struct config_setting *take(struct job *job, const char *word)
{
    struct config_setting *setting = &job->setting;

    config_task_free_setting(setting);
    *setting = (struct config_setting){.value = config_task_value_of(word)};
    job->driver->name_of(word, setting->name);
    setting->loose = config_task_matches("loose[-_]*", word) &&
                     !config_task_matches("loose*", setting->name);
    return setting;
}

static int look(struct job *job, const char *word)
{
    return job->driver->look(job->context, take(job, word));
}

static bool is_in_force(struct config_setting *setting)
{
    return setting->value != NULL && !setting->rereads &&
           strcmp(setting->value, buf_text(&setting->running)) == 0;
}

/* --- the tasks --- */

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
        struct buf shown = {0};

        ocf_one_line(buf_text(&setting->running), setting->running.len);
        config_secret_hide_value(setting->name, buf_text(&setting->running),
                                 &shown);
        /* A script that asks by name needs the value. The tool hides it on a terminal. */
        if (setting->known)
            printf("%s\t%s\t%s\n", setting->name,
                   buf_text(all ? &shown : &setting->running),
                   buf_text(&setting->place));
        else if (!all)
            rc = ORDER_TASK_FAIL("the server has no setting %s", setting->name);
        buf_free(&shown);
    }
    argv_free(&names);
    return rc;
}

/* All refusals are reported at once. */
#define REFUSE(job, format, ...)                                               \
    buf_printf(&(job)->refusals, "%s" format,                                  \
               (job)->refusals.len > 0 ? "; " : "", __VA_ARGS__)

static bool loads_plugin(const struct job *job)
{
    char name[CONFIG_NAME_BYTES];

    for (const char *const *word = job->words; *word != NULL; word++) {
        job->driver->name_of(*word, name);
        if (config_edit_is_among(job->driver->loaders, name) &&
            config_task_value_of(*word) != NULL)
            return true;
    }
    return false;
}

static bool is_refused(struct job *job, bool changed)
{
    struct config_setting *setting = &job->setting;
    const char *name = setting->name;
    const bool resets = setting->value == NULL;

    if (setting->refusal.len > 0)
        REFUSE(job, "%s %s", name, buf_text(&setting->refusal));
    else if (resets && !changed && setting->place.len > 0)
        REFUSE(job,
               "%s is set in %s, an included file or another section: "
               "remove that line on every node%s",
               name, buf_text(&setting->place),
               setting->known ? ", or set another value instead" : "");
    else if (!setting->known && !(resets && changed))
        REFUSE(job, "the server has no setting %s", name);
    else
        return false;
    if (setting->remedy.len > 0)
        buf_printf(&job->remedies, " %s;", buf_text(&setting->remedy));
    return true;
}

/* The last word after this one that replaces the present setting's value, or NULL. */
static const char *find_later(const struct job *job, const char *const *word)
{
    char name[CONFIG_NAME_BYTES];
    const char *found = NULL;

    while (*++word != NULL) {
        job->driver->name_of(*word, name);
        if (strcmp(name, job->setting.name) == 0 &&
            !config_edit_is_among(job->driver->classed, name))
            found = *word;
    }
    return found;
}

static void warn_of_later(const struct job *job, const char *const *word)
{
    const char *later = find_later(job, word), *name = job->setting.name;

    if (later != NULL && job->setting.value != NULL &&
        strcmp(config_task_value_of(later) != NULL ? config_task_value_of(later)
                                                   : "",
               job->setting.value) != 0 &&
        !config_edit_is_among(job->driver->additive, name))
        printf("warning\t%s is given more than once, and only the last value "
               "counts.\n",
               name);
}

static void check_setting(struct job *job, bool changed)
{
    struct config_setting *setting = &job->setting;
    const char *name = setting->name, *place = buf_text(&setting->place);
    const bool resets = setting->value == NULL,
               included = strstr(place, job->file.path) != place ||
                          place[strlen(job->file.path)] != ' ';

    /* Only the rehearsal knows the options of a new plugin. */
    if (!setting->known && !resets && loads_plugin(job)) {
        setting->known = setting->restarts = true;
        if (setting->loose)
            printf("warning\tThe server would ignore loose-%s if that name is "
                   "mistyped. An option of the new plugin "
                   "needs no prefix, and is then checked.\n",
                   name);
    }
    if (is_refused(job, changed))
        return;
    if (*place != '\0' &&
        (resets || !config_edit_is_among(job->driver->additive, name)) &&
        (resets || !config_edit_is_among(job->driver->classed, name)) &&
        (included || job->edit.grouped))
        printf(
            "note\t%s is also set in %s, which %s counts after this change.\n",
            name, included ? place : "another section",
            resets ? "still" : "no longer");
    if (!resets && strcmp(setting->value, buf_text(&setting->running)) != 0 &&
        config_task_matches(job->driver->quote == '"' ? "@('*'|\"*\")" : "'*'",
                            setting->value))
        printf("warning\tThe quotes become part of the value of %s. Give it "
               "without the file's quotes.\n",
               name);
    fputs(buf_text(&setting->notes), stdout);
    if (setting->warning.len > 0 && !is_in_force(setting))
        printf("warning\t%s\n", buf_text(&setting->warning));
    if (setting->restarts && (changed || setting->pending) &&
        !is_in_force(setting))
        printf("restart\t%s\n", name);
    if (!resets) {
        config_edit_add_line(&job->edit, &job->added);
        argv_add(&job->names, "%s", name);
    }
}

/*
 * A later line may set the same setting under another name, and would override
 * the new line. So the server must read the same values as it does with the new
 * lines repeated at the end.
 */
static int try_values(struct job *job, const char *path, const char *text)
{
    const struct config_driver *driver = job->driver;
    struct argv read = {0}, wanted = {0};
    struct buf repeated = {0};

    buf_printf(&repeated, "%s\n%s\n%s", text,
               driver->heading != NULL ? driver->heading : "",
               buf_text(&job->added));
    int rc = driver->foresee(job->context, path, &job->names, &read) != 0 ||
             config_file_write_tried(&job->file, REHEARSAL,
                                     buf_text(&repeated)) != 0 ||
             driver->foresee(job->context, path, &job->names, &wanted) != 0;

    for (size_t i = 0; rc == 0 && i < read.count && i < wanted.count; i++) {
        if (strcmp(read.words[i], wanted.words[i]) != 0)
            rc = ORDER_TASK_FAIL("a later line of %s sets %s under another "
                                 "name, and would win at the next start: "
                                 "remove that line",
                                 job->file.path, job->names.words[i]);
    }
    argv_free(&read);
    argv_free(&wanted);
    buf_free(&repeated);
    return rc;
}

static int warn_of_cautions(struct job *job, const char *path,
                            const char *const *words)
{
    struct buf warnings = {0};
    int rc = 0;

    for (; rc == 0 && !job->rules && *words != NULL; words++) {
        if (config_caution_covers(job->driver->cautions,
                                  take(job, *words)->name) &&
            (rc = look(job, *words)) == 0)
            job->driver->judge(job->context, path, &job->setting, &warnings);
    }
    fputs(buf_text(&warnings), stdout);
    buf_free(&warnings);
    return rc;
}

static int try_text(struct job *job, const char *text, const char *const *words)
{
    char path[PATH_MAX + sizeof REHEARSAL];

    if (strcmp(text, buf_text(&job->file.text)) != 0 &&
        config_file_check_replace(&job->file) != 0)
        return 1;
    snprintf(path, sizeof path, "%s" REHEARSAL, job->file.tried);
    const int rc = config_file_write_tried(&job->file, REHEARSAL, text) != 0 ||
                   job->driver->try_file(job->context, path,
                                         job->rules ? NULL : words) != 0 ||
                   warn_of_cautions(job, path, words) != 0 ||
                   (job->names.count > 0 && try_values(job, path, text) != 0);
    config_file_write_tried(&job->file, REHEARSAL, NULL);
    return rc;
}

static int check(struct job *job)
{
    const char *text = buf_text(&job->file.text);

    printf("file\t%s\n", job->file.path);
    for (const char *const *word = job->words; *word != NULL; word++) {
        if (job->rules)
            config_edit_apply(&job->edit, text, *word);
        else if (look(job, *word) != 0)
            return 1;
        else
            check_setting(job, config_edit_apply(&job->edit, text, *word));
        if (!job->rules)
            warn_of_later(job, word);
        text = buf_text(&job->edit.text);
    }
    if (job->refusals.len > 0)
        return ORDER_TASK_FAIL(
            "%s%s%s", buf_text(&job->refusals),
            job->remedies.len > 0
                ? ". Run each statement there by itself, without a reload:"
                : "",
            buf_text(&job->remedies));
    if (strcmp(job->verb, "add") == 0)
        puts("note\tThe first rule that matches counts. --first puts this one "
             "before the others.");
    return config_file_print_difference(&job->file, text) != 0 ||
           try_text(job, text, job->words) != 0;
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
    return rc != 0 && ORDER_TASK_FAIL("cannot write to %s: %s",
                                      paths_state_dir(), strerror(rc));
}

/*
 * Returns the text that config-keep has saved, and leaves its edited form in
 * `edit`. NULL: nothing was saved for this ID, or the file is now neither of
 * the two, so somebody else has changed it.
 */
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
        config_edit_apply(&job->edit, text, *word);
        text = buf_text(&job->edit.text);
    }
    return strcmp(now, before) == 0 || strcmp(now, text) == 0 ? before : NULL;
}

static int confirm(struct job *job)
{
    return job->driver->confirm != NULL
               ? job->driver->confirm(job->context, job->words)
               : 0;
}

/* With `kept`, the saved text, it sets the values that follow that. */
static int set(struct job *job, const char *kept)
{
    struct config_setting *setting = &job->setting;
    struct argv words = {0};
    int rc = 0;

    for (const char *const *word = job->words; rc == 0 && *word != NULL;
         word++) {
        if (kept != NULL)
            kept = strchr(kept, '\0') + 1;
        rc = look(job, kept != NULL ? kept : *word);
        /* The old content of such a file is gone, and the new one may be what has failed. */
        setting->rereads &=
            kept == NULL ||
            !config_task_matches("@(ssl_*|tls-*)", setting->name);
        if (rc == 0 && setting->known && !setting->restarts &&
            !is_in_force(setting) && find_later(job, word) == NULL)
            argv_add(&words, "%s%s", setting->name,
                     setting->value != NULL ? setting->value - 1 : "");
    }
    if (rc == 0 && words.count > 0)
        rc = job->driver->set(job->context, &words);
    argv_free(&words);
    return rc;
}

static int change(struct job *job, bool undoes)
{
    const struct config_driver *driver = job->driver;
    const char *kept = recall(job),
               *text = undoes ? kept : buf_text(&job->edit.text);

    if (kept == NULL) {
        order_task_say("%s was changed by somebody else, and stays as it is",
                       job->file.path);
        return undoes ? printf("left\n") < 0 : 1;
    }
    if (driver->prepare != NULL)
        driver->prepare(job->context, job->words);
    if (strcmp(text, buf_text(&job->file.text)) != 0 &&
        config_file_write(&job->file, "", text) != 0)
        return 1;
    const int reloaded =
        driver->reload != NULL ? driver->reload(job->context) : 0;
    if (driver->connect(job->context) != 0)
        return undoes ? printf("restart\n") < 0 : 1;
    const int rc = driver->set != NULL ? set(job, undoes ? kept : NULL) : 0;

    if (rc != 0 && !(undoes && rc == CONFIG_SET_ANYWAY))
        return undoes ? printf("restart\n") < 0 : 1;
    return reloaded != 0 ||
           (!undoes && driver->reload != NULL && confirm(job) != 0);
}

/* Fails for a line that `other` lacks, and that says where the node's own files are. */
static int check_places(struct job *job, const char *text, const char *other)
{
    struct argv lines = {0};
    int rc = 0;

    config_file_split(text, &lines);
    for (size_t i = 0; rc == 0 && i < lines.count; i++) {
        const char *line = lines.words[i] + strspn(lines.words[i], " \t"),
                   *name = take(job, line)->name;

        if (config_task_matches("@(*dir?(name)|*@(data|undo)_directory|*[bd]"
                                "filename|*_file_path|hba_file|@(log_bin|relay_"
                                "log)?(_index)|log_basename|appendonly)",
                                name) &&
            !config_task_matches("@(*tmpdir|include_dir|*cert-dir|*crl_dir|"
                                 "@(innodb_temp_data|server_audit)_file_path)",
                                 name) &&
            /* The files of Redis 6 and earlier lack this default. */
            !config_task_matches(
                "appenddirname+([ \t])?(\")appendonlydir?(\")*([ \t\r])",
                line) &&
            !config_edit_has_line(job->driver, other, line))
            rc = ORDER_TASK_FAIL("%s differs from the primary's, and the "
                                 "node's data depend on it. On a new node, "
                                 "first make that line the same by hand. "
                                 "Otherwise use set, if it allows this setting",
                                 name);
    }
    argv_free(&lines);
    return rc;
}

static int copy(struct job *job)
{
    const char *before = buf_text(&job->file.text), *text = *job->words;
    const bool checks = strcmp(job->id, "back") != 0;

    if (checks && job->driver->uncopied != NULL) {
        config_edit_adapt(&job->edit, before, text);
        text = buf_text(&job->edit.text);
    }
    printf("file\t%s\n", job->file.path);
    if (config_file_print_difference(&job->file, text) != 0)
        return 1;
    if (checks && !job->rules &&
        (check_places(job, before, text) != 0 ||
         check_places(job, text, before) != 0))
        return 1;
    if (checks && try_text(job, text, (const char *const[]){NULL}) != 0)
        return 1;
    if (*job->id == '\0' || strcmp(before, text) == 0)
        return 0;
    printf("note\tThe old file is %s" OLD ".\n", job->file.real);
    return config_file_write(&job->file, OLD, before) != 0 ||
           config_file_write(&job->file, "", text) != 0;
}

static int run(struct job *job, const char *task)
{
    if (strcmp(task, "end") == 0)
        return durable_remove(paths_state_dir(), job->kept_name) != 0;
    if (job->driver->locate(job->context, job->rules, &job->file) != 0 ||
        config_file_read(&job->file) != 0)
        return 1;
    if (strcmp(task, "read") == 0)
        return fputs(buf_text(&job->file.text), stdout) < 0;
    if (strcmp(task, "copy") == 0 && *job->words != NULL)
        return copy(job);
    if (strcmp(task, "apply") == 0 || strcmp(task, "undo") == 0)
        return change(job, strcmp(task, "undo") == 0);
    if (job->driver->connect(job->context) != 0)
        return 1;
    if (strcmp(task, "login") == 0)
        return job->driver->log_in(job->context, job->words), 0;
    return strcmp(task, "show") == 0    ? show(job)
           : strcmp(task, "check") == 0 ? check(job)
           : strcmp(task, "keep") == 0  ? keep(job)
           : strcmp(task, "confirm") == 0
               ? confirm(job)
               : ORDER_TASK_FAIL("upgrade its hotwarm first");
}

int config_task_run(const struct order_call *call,
                    const struct config_driver *driver)
{
    struct job job = {.driver = driver,
                      .context = call->context,
                      .id = call->words[0],
                      .verb = call->words[1],
                      .words = call->words + 2,
                      .rules = strcmp(call->words[1], "settings") != 0};

    job.edit = (struct config_edit){
        .driver = driver, .verb = job.verb, .setting = &job.setting};
    snprintf(job.kept_name, sizeof job.kept_name, "%s.config",
             ocf_instance(call->ocf));
    /*
     * A check may run beside another command, so tasks take a lock. Without a
     * run directory there is no lock, but also no server to check.
     */
    if (smallfile_exists(run_dir_of(call->ocf), ".") &&
        !run_dir_lock(call->ocf, "config.lock", ocf_deadline_ms(call->ocf)))
        return ORDER_TASK_FAIL("another hotwarm config does not end");
    const int rc = run(&job, strchr(call->name, '-') + 1);
    if (rc != 0 && *call->database->trouble != '\0')
        order_task_say("%s", call->database->trouble);
    config_task_free_setting(&job.setting);
    buf_free(&job.file.text);
    buf_free(&job.edit.text);
    buf_free(&job.added);
    argv_free(&job.names);
    buf_free(&job.refusals);
    buf_free(&job.remedies);
    buf_free(&job.kept);
    return rc != 0;
}
