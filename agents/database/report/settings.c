#include "agents/database/report/settings.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agents/common/program.h"
#include "agents/database/order/config_secret.h"
#include "agents/database/runtime/cluster_secret.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/runtime/smallfile.h"
#include "lib/mem.h"

enum {
    NAME_BYTES = 96,
    SHOWN_MAX = 200,
    AS_PRIMARY_BYTES = 800,
    KEY_BYTES = 64,
    STARTED_BYTES = 256 * 1024
};

/* In the run directory: the server's pid, and a hash of each configured setting. */
static const char started_file[] = "settings.started";

/* The pid and a hash of the files. Then, for each setting in force: the hashes of its lines and
 * of its last saved value, a mark, and the same two hashes from before the last edit of its lines. */
static const char saved_file[] = "settings.saved";

/* AWAITED: the setting's lines have changed, and the server's value has not yet. */
enum { SAVED = '=', UNSAVED = '!', AWAITED = '?' };

struct setting {
    struct setting *next;
    char name[NAME_BYTES];
    char *value;    /* the last one; NULL for an account */
    uint64_t hash;  /* of all its values */
    uint64_t lines; /* only of an account: the hash of its rules in the files */
    bool plain;
};

/* --- collecting --- */

bool settings_match(const char *const *patterns, const char *name)
{
    while (*patterns != NULL && fnmatch(*patterns, name, FNM_CASEFOLD) != 0)
        patterns++;
    return *patterns != NULL;
}

static bool is_name(const char *name)
{
    return name[0] != '\0' && strlen(name) < NAME_BYTES &&
           fnmatch("*[![:alnum:]_.-]*", name, 0) == FNM_NOMATCH;
}

/* The link to that setting, or else the NULL at the end of the list. */
static struct setting **find(struct setting **list, const char *name)
{
    while (*list != NULL && strcmp((*list)->name, name) != 0)
        list = &(*list)->next;
    return list;
}

static void forget_value(struct setting *setting)
{
    if (setting->value != NULL)
        explicit_bzero(setting->value, strlen(setting->value));
    free(setting->value);
}

static void put(struct setting **list, const char *name, const char *value,
                bool plain)
{
    struct setting **link = find(list, name), *setting = *link;
    size_t size = strlen(value) + 1;

    if (!is_name(name))
        return;
    if (setting == NULL) {
        setting = *link = mem_calloc(1, sizeof *setting);
        setting->hash = UINT64_C(0xcbf29ce484222325);
        snprintf(setting->name, sizeof setting->name, "%s", name);
    }
    forget_value(setting);
    setting->value = mem_copy(value, size);
    setting->plain = plain;
    for (size_t i = 0; i < size; i++) /* FNV-1a */
        setting->hash =
            (setting->hash ^ (uint8_t)value[i]) * UINT64_C(0x100000001b3);
}

void settings_add(struct settings *settings, const char *name,
                  const char *value, bool plain)
{
    put(&settings->running, name, value, plain);
}

void settings_add_configured(struct settings *settings, const char *name,
                             const char *value)
{
    put(&settings->configured, name, value, false);
}

void settings_add_account(struct settings *settings, const char *name,
                          uint64_t running, uint64_t configured)
{
    struct setting *account = mem_calloc(1, sizeof *account);

    *account = (struct setting){
        .next = settings->accounts, .hash = running, .lines = configured};
    settings->accounts = account;
    snprintf(account->name, sizeof account->name, "user %s", name);
}

void settings_add_pending(struct settings *settings, const char *name)
{
    if (is_name(name))
        buf_printf(&settings->remarks, "pending %s\n", name);
}

void settings_add_unsaved_account(struct settings *settings, const char *name)
{
    buf_printf(&settings->remarks, SETTINGS_UNSAVED_ACCOUNT " %.*s\n",
               NAME_BYTES, name);
}

void settings_add_invalid(struct settings *settings, const char *where)
{
    buf_printf(&settings->remarks, "invalid %.*s\n", (int)strcspn(where, "\n"),
               where);
}

void settings_free(struct settings *settings)
{
    struct setting *lists[] = {settings->running, settings->configured,
                               settings->accounts};

    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (struct setting *at = lists[i], *next; at != NULL; at = next) {
            next = at->next;
            forget_value(at);
            free(at);
        }
    }
    buf_free(&settings->exempt);
    buf_free(&settings->remarks);
}

/* --- values --- */

/* Reads a flag, or a number with an optional binary unit, such as 128M or 2gb. */
static bool read_number(const char *text, double *number)
{
    static const char *const yes[] = {"on", "yes", "true", NULL};
    static const char *const no[] = {"off", "no", "false", NULL};
    static const char units[] = "kmgt";
    const char *unit;
    char *end;

    *number = settings_match(yes, text);
    if (settings_match(yes, text) || settings_match(no, text))
        return true;
    *number = strtod(text, &end);
    if (end == text || strspn(text, "-.0123456789") != (size_t)(end - text))
        return false;
    if (*end == '\0')
        return true;
    unit = strchr(units, tolower((unsigned char)*end));
    for (const char *at = units; unit != NULL && at <= unit; at++)
        *number *= 1024;
    return unit != NULL && (end[1] == '\0' || strcasecmp(end + 1, "b") == 0);
}

static bool is_same(const char *one, const char *other)
{
    double a, b;

    return read_number(one, &a) && read_number(other, &b)
               ? !(a < b) && !(a > b)
               : strcasecmp(one, other) == 0;
}

static bool may_show(const struct setting *setting)
{
    double number;

    if (strlen(setting->value) > SHOWN_MAX ||
        fnmatch("*[[:cntrl:]]*", setting->value, 0) != FNM_NOMATCH)
        return false;
    return setting->value[0] == '\0' ||
           (!config_secret_is_name(setting->name) &&
            (setting->plain || read_number(setting->value, &number)));
}

void settings_add_as_primary(struct settings *settings, const char *name,
                             const char *value)
{
    char text[AS_PRIMARY_BYTES];

    snprintf(text, sizeof text, "%.*s", (int)strcspn(value, "\n"), value);
    if (is_name(name))
        buf_printf(&settings->remarks, SETTINGS_AS_PRIMARY " %s %s\n", name,
                   text);
}

void settings_select_as_primary(const char *report, struct buf *text)
{
    while ((report = strstr(report, "\n" SETTINGS_AS_PRIMARY " ")) != NULL) {
        report++;
        buf_printf(text, "%.*s\n", (int)strcspn(report, "\n"), report);
    }
}

/*
 * The digest is keyed, because a reader could otherwise test guessed passwords
 * against it. Without a key, none is printed.
 */
static void print_hidden(const struct setting *setting, const char *key,
                         struct buf *text)
{
    char phrase[KEY_BYTES + NAME_BYTES + 24], digest[9] = "";

    snprintf(phrase, sizeof phrase, "%s %s %" PRIx64, key, setting->name,
             setting->hash);
    if (key[0] != '\0')
        cluster_secret_hash(phrase, "$6$rounds=1000$hotwarm.setting$", digest,
                            sizeof digest);
    buf_printf(text, "setting %s (hidden%s%s)\n", setting->name,
               digest[0] != '\0' ? ":" : "", digest);
    explicit_bzero(phrase, sizeof phrase);
}

/* --- changes of the files --- */

/* `started` has the lines "NAME HASH" after that of the pid. */
static void find_pending(struct settings *settings, const char *started)
{
    char line[NAME_BYTES + 24];

    for (const struct setting *now = settings->configured; now != NULL;
         now = now->next) {
        const struct setting *running = *find(&settings->running, now->name);

        snprintf(line, sizeof line, "\n%s %" PRIx64 "\n", now->name, now->hash);
        if (strstr(started, line) == NULL &&
            (running == NULL || !is_same(running->value, now->value)))
            settings_add_pending(settings, now->name);
    }
    for (const char *at = strchr(started, '\n'); at != NULL && at[1] != '\0';
         at = strchr(at + 1, '\n')) {
        snprintf(line, sizeof line, "%.*s", (int)strcspn(at + 1, " \n"),
                 at + 1);
        if (*find(&settings->configured, line) == NULL)
            settings_add_pending(settings, line);
    }
}

void settings_note_applied(const struct ocf *ocf, const char *name)
{
    char line[NAME_BYTES + 24];

    snprintf(line, sizeof line, "%.*s applied\n", NAME_BYTES, name);
    smallfile_append(run_dir_of(ocf), started_file, line);
}

/*
 * Copies `started` to `text`. A setting that is marked as applied gets the hash
 * of its present value, as if the server had started with it.
 */
static void take_applied(struct settings *settings, const char *started,
                         struct buf *text)
{
    char name[NAME_BYTES], mark[NAME_BYTES + 24];

    for (const char *at = started, *end; (end = strchr(at, '\n')) != NULL;
         at = end + 1) {
        snprintf(name, sizeof name, "%.*s", (int)strcspn(at, " \n"), at);
        snprintf(mark, sizeof mark, "\n%s applied\n", name);
        const struct setting *now = *find(&settings->configured, name);
        const char *marked = strstr(started, mark);

        if (marked == NULL)
            buf_printf(text, "%.*s\n", (int)(end - at), at);
        else if (marked + 1 == at && now != NULL)
            buf_printf(text, "%s %" PRIx64 "\n", name, now->hash);
    }
}

static void compare_files(struct settings *settings, const struct ocf *ocf,
                          int server)
{
    char path[PROGRAM_PATH_MAX], *started = mem_calloc(1, STARTED_BYTES);
    const struct smallfile_dir dir = {.path = path};
    struct buf text = {0};

    program_dir(ocf, path);
    if (smallfile_read(&dir, started_file, started, STARTED_BYTES) &&
        strtol(started, NULL, 10) == server) {
        take_applied(settings, started, &text);
        find_pending(settings, buf_text(&text));
    } else {
        buf_printf(&text, "%d\n", server);
        for (const struct setting *at = settings->configured; at != NULL;
             at = at->next)
            buf_printf(&text, "%s %" PRIx64 "\n", at->name, at->hash);
    }
    if (strcmp(started, buf_text(&text)) != 0)
        smallfile_write(&dir, started_file, buf_text(&text));
    buf_free(&text);
    free(started);
}

/* --- changes of the running server --- */

const char *settings_family_of(const char *const *families, const char *name)
{
    for (; families != NULL && *families != NULL; families++) {
        if (fnmatch(*families, name, FNM_EXTMATCH) == 0)
            return *families;
    }
    return name;
}

/* The hash of the files' lines that set this setting, under any name. */
static uint64_t hash_lines(const struct settings *settings, const char *name)
{
    const char *family = settings_family_of(settings->families, name);
    uint64_t hash = 0;

    for (const struct setting *at = settings->configured; at != NULL;
         at = at->next) {
        if (family == name ? strcmp(at->name, name) == 0
                           : fnmatch(family, at->name, FNM_EXTMATCH) == 0)
            hash += at->hash;
    }
    return hash;
}

/* A line of saved_file. */
struct saved {
    uint64_t lines, value;
    char mark;
};

/*
 * After the files were `edited`, a new value is taken for the effect of that,
 * because one line may change several settings. If the setting's own lines have
 * changed first, its next value is taken for theirs, because the server may
 * spell it differently.
 */
static struct saved judge_saved(struct saved now, struct saved last,
                                bool edited)
{
    const bool same_lines = now.lines == last.lines;

    if (now.value == last.value) {
        if (same_lines ? last.mark == AWAITED : last.mark != UNSAVED)
            now.mark = AWAITED;
    } else if (same_lines &&
               (last.mark == UNSAVED || (last.mark == SAVED && !edited))) {
        now = (struct saved){last.lines, last.value, UNSAVED};
    }
    return now;
}

/*
 * If an edit was taken back, the value that was saved before it counts again.
 * `former` has that value and its lines, and is renewed by any other edit.
 */
static struct saved recall_former(struct saved now, struct saved last,
                                  struct saved *former)
{
    if (now.lines == last.lines)
        return now;
    if (now.mark == AWAITED && now.lines == former->lines)
        return (struct saved){former->lines, former->value,
                              now.value == former->value ? SAVED : UNSAVED};
    if (last.mark != AWAITED)
        *former = last;
    return now;
}

/* Whether the files give the value in force, in a spelling that can be compared. */
static bool is_configured(struct settings *settings,
                          const struct setting *running)
{
    const struct setting *configured =
        *find(&settings->configured, running->name);

    if (running->value == NULL)
        return running->hash == running->lines;
    return configured != NULL && is_same(running->value, configured->value);
}

/* Appends the line of a setting or an account to `text`. `before` is the last saved_file. */
static void follow_saved(struct settings *settings,
                         const struct setting *running, const char *before,
                         bool edited, struct buf *text)
{
    struct saved saved = {running->value != NULL
                              ? hash_lines(settings, running->name)
                              : running->lines,
                          running->hash, SAVED};
    struct saved former = saved, last;
    char lead[NAME_BYTES + 2], *rest;

    const int len = snprintf(lead, sizeof lead, "\n%s ", running->name);
    const char *found = strstr(before, lead);

    if (found != NULL) {
        last.lines = strtoull(found + len, &rest, 16);
        last.value = strtoull(rest, &rest, 16);
        last.mark = *rest;
        former = last;
        if (*rest != '\0' && rest[1] == ' ') {
            former.lines = strtoull(rest + 1, &rest, 16);
            former.value = strtoull(rest, NULL, 16);
        }
        if (!is_configured(settings, running))
            saved = judge_saved(saved, last, edited);
        saved = recall_former(saved, last, &former);
    } else if (running->value == NULL && running->hash == 0) {
        saved.mark = AWAITED; /* the files have a new account */
    }
    buf_printf(text, "%s%" PRIx64 " %" PRIx64 "%c %" PRIx64 " %" PRIx64, lead,
               saved.lines, saved.value, saved.mark, former.lines,
               former.value);
    if (saved.mark == UNSAVED)
        buf_printf(&settings->remarks, "unsaved %s\n", running->name);
}

static void find_unsaved(struct settings *settings, const struct ocf *ocf,
                         int server)
{
    char path[PROGRAM_PATH_MAX], *before = mem_calloc(1, STARTED_BYTES);
    const struct smallfile_dir dir = {.path = path};
    struct buf text = {0}, exempt = {0};
    uint64_t files = 0;

    program_dir(ocf, path);
    if (!smallfile_read(&dir, saved_file, before, STARTED_BYTES) ||
        strtol(before, NULL, 10) != server)
        *before = '\0';
    for (const struct setting *at = settings->configured; at != NULL;
         at = at->next)
        files += at->hash;
    buf_printf(&text, "%d %" PRIx64, server, files);
    const bool edited = strstr(before, buf_text(&text)) != before;

    buf_printf(&exempt, "@(%s)", buf_text(&settings->exempt));
    for (const struct setting *at = settings->running; at != NULL;
         at = at->next) {
        if (fnmatch(buf_text(&exempt), at->name, FNM_EXTMATCH) != 0)
            follow_saved(settings, at, before, edited, &text);
    }
    /* Only its own line changes an account, so no other edit explains a change. */
    for (const struct setting *at = settings->accounts; at != NULL;
         at = at->next)
        follow_saved(settings, at, before, false, &text);
    if (strcmp(before, buf_text(&text)) != 0)
        smallfile_write(&dir, saved_file, buf_text(&text));
    buf_free(&exempt);
    buf_free(&text);
    free(before);
}

void settings_print(struct settings *settings, const struct ocf *ocf,
                    int server, struct buf *text)
{
    char key[KEY_BYTES];

    cluster_secret(key, sizeof key);
    for (const struct setting *at = settings->running; at != NULL;
         at = at->next) {
        if (may_show(at))
            buf_printf(text, "setting %s %s\n", at->name, at->value);
        else
            print_hidden(at, key, text);
    }
    explicit_bzero(key, sizeof key);
    if (settings->has_files) {
        compare_files(settings, ocf, server);
        find_unsaved(settings, ocf, server);
    }
    buf_bytes(text, settings->remarks.data, settings->remarks.len);
}
