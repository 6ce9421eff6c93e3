#include "agents/database/order/config_edit.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

bool config_edit_is_among(const char *pattern, const char *name)
{
    return pattern != NULL &&
           fnmatch(pattern, name, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

/* --- settings --- */

void config_edit_add_line(const struct config_edit *edit, struct buf *text)
{
    const char quote = edit->driver->quote;

    if (edit->driver->cumulative != NULL && *edit->setting->value != '\0' &&
        config_edit_is_among(edit->driver->cumulative, edit->setting->name))
        buf_printf(text, "%s%s%c%c\n", edit->setting->name,
                   edit->driver->equals, quote, quote);
    buf_printf(text, "%s%s%s%c", edit->setting->loose ? "loose-" : "",
               edit->setting->name, edit->driver->equals, quote);
    for (const char *at = edit->setting->value; *at != '\0'; at++)
        buf_printf(text, *at == quote || *at == '\\' ? "\\%c" : "%c", *at);
    buf_printf(text, "%c\n", quote);
}

/*
 * A rival is an include, or the same setting under another heading that the
 * server reads or for several classes. The edit leaves it in place, and it would
 * override an earlier line. Returns the number of lines up to the last rival.
 */
static size_t count_rivals(struct config_edit *edit, const struct argv *lines)
{
    const struct config_driver *driver = edit->driver;
    char name[CONFIG_NAME_BYTES];
    bool other = false;
    size_t count = 0;

    edit->grouped = false;
    for (size_t i = 0; i < lines->count; i++) {
        const char *line = lines->words[i] + strspn(lines->words[i], " \t");

        driver->name_of(line, name);
        if (*line == '[' && driver->heading != NULL)
            other = strstr(line, driver->heading) != line &&
                    config_edit_is_among(driver->groups, line);
        const bool rival = other && strcasecmp(name, edit->setting->name) == 0;

        edit->grouped |= rival;
        if (rival || config_edit_is_among("*([ \t!])include*", line) ||
            (strcmp(name, edit->setting->name) == 0 &&
             config_edit_is_among(driver->classed, name)))
            count = i + 1;
    }
    return count;
}

static bool has_other_class(const char *line, const char *value)
{
    char class[CONFIG_NAME_BYTES];

    for (line += strcspn(line, " \t"); *line != '\0';
         line += strcspn(line, " \t")) {
        line += strspn(line, " \t\"'");
        snprintf(class, sizeof class, "%.*s", (int)strcspn(line, " \t\r='#"),
                 line);
        if (isalpha((unsigned char)*class) && strcasestr(value, class) == NULL)
            return true;
    }
    return false;
}

/* Whether a line for the present setting stays beside the new one. A value such as ITEM=OFF replaces
 * ITEM=ON, which could otherwise come later in the file, and win. */
static bool adds_another(const struct config_edit *edit, const char *line)
{
    const char *value = edit->setting->value, *old = line + strcspn(line, "=");

    if (value != NULL &&
        config_edit_is_among(edit->driver->classed, edit->setting->name))
        return has_other_class(line, value);
    if (value == NULL ||
        !config_edit_is_among(edit->driver->additive, edit->setting->name))
        return false;
    const size_t len = strcspn(value, "=");

    old += strspn(old, "= \t'\"");
    /* The old line may be a list, as of several plugins. */
    if (strchr(old, ';') != NULL && strchr(value, ';') == NULL)
        return true;
    return strncmp(old, value, len) != 0 ||
           strchr("= \t\r'\"#", old[len]) == NULL;
}

/* The new line takes the place of the first old one that no rival follows. */
static void edit_setting(struct config_edit *edit, const struct argv *lines)
{
    bool wanted = edit->setting->value != NULL,
         ours = edit->driver->heading == NULL;
    const size_t free_from = count_rivals(edit, lines);
    char name[CONFIG_NAME_BYTES];

    for (size_t i = 0; i < lines->count; i++) {
        const char *line = lines->words[i] + strspn(lines->words[i], " \t");

        edit->driver->name_of(line, name);
        if (*line == '[' && edit->driver->heading != NULL)
            ours = strstr(line, edit->driver->heading) == line;
        if (!ours || strcasecmp(name, edit->setting->name) != 0 ||
            adds_another(edit, line)) {
            buf_printf(&edit->text, "%s\n", lines->words[i]);
        } else if (wanted && i >= free_from) {
            config_edit_add_line(edit, &edit->text);
            wanted = false;
        }
    }
    if (wanted && !ours)
        buf_printf(&edit->text, "%s\n", edit->driver->heading);
    if (wanted)
        config_edit_add_line(edit, &edit->text);
}

/* --- rules --- */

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

/* A line that ends with a backslash continues on the next. Returns the index after the rule at `from`. */
static size_t join_rule(const struct argv *lines, size_t from, struct buf *rule)
{
    for (bool continues = true; continues && from < lines->count; from++) {
        const char *line = lines->words[from];
        int len = (int)strcspn(line, "\r");

        continues = len > 0 && line[len - 1] == '\\';
        buf_printf(rule, "%.*s", len - continues, line);
    }
    return from;
}

static void edit_rule(struct config_edit *edit, const struct argv *lines,
                      const char *rule)
{
    bool first = strcmp(edit->verb, "add-first") == 0,
         last = strcmp(edit->verb, "add") == 0;

    for (size_t i = 0; i < lines->count;) {
        struct buf joined = {0};
        const size_t end = join_rule(lines, i, &joined);
        const char *line = buf_text(&joined) + strspn(buf_text(&joined), " \t");
        const bool same = is_same_rule(line, rule + strspn(rule, " \t"));

        if (first && strchr("#\r", *line) == NULL) {
            buf_printf(&edit->text, "%s\n", rule);
            first = false;
        }
        for (; i < end; i++) {
            if (!same || last)
                buf_printf(&edit->text, "%s\n", lines->words[i]);
        }
        last &= !same;
        buf_free(&joined);
    }
    if (first || last)
        buf_printf(&edit->text, "%s\n", rule);
}

bool config_edit_apply(struct config_edit *edit, const char *text,
                       const char *word)
{
    struct buf before = {0};
    struct argv lines = {0};

    config_file_split(text, &lines);
    for (size_t i = 0; i < lines.count; i++)
        buf_printf(&before, "%s\n", lines.words[i]);
    buf_reset(&edit->text);
    if (strcmp(edit->verb, "settings") == 0)
        edit_setting(edit, &lines);
    else if (strcmp(edit->verb, "load") == 0)
        buf_printf(&edit->text, "%s", word);
    else
        edit_rule(edit, &lines, word);
    const bool changed = strcmp(buf_text(&before), buf_text(&edit->text)) != 0;
    buf_free(&before);
    argv_free(&lines);
    return changed;
}

/* --- copies --- */

/* Appends the line's value, without quotes, a comment or a last slash. */
static void add_value(const char *line, struct buf *value)
{
    line += strcspn(line, " \t=");
    line += strspn(line, " \t=");
    const char quote[] = {*line == '"' || *line == '\'' ? *line++ : '#', 0};
    size_t len = strcspn(line, quote);

    while (len > 0 && strchr(" \t\r/", line[len - 1]) != NULL)
        len--;
    buf_printf(value, "%.*s", (int)len, line);
}

bool config_edit_has_line(const struct config_driver *driver, const char *text,
                          const char *line)
{
    char wanted_name[CONFIG_NAME_BYTES], name[CONFIG_NAME_BYTES];
    struct buf wanted = {0}, value = {0};
    struct argv lines = {0};
    bool found = false;

    driver->name_of(line, wanted_name);
    add_value(line, &wanted);
    config_file_split(text, &lines);
    for (size_t i = 0; !found && i < lines.count; i++) {
        const char *other = lines.words[i] + strspn(lines.words[i], " \t");

        driver->name_of(other, name);
        buf_reset(&value);
        add_value(other, &value);
        found = strcmp(name, wanted_name) == 0 &&
                strcmp(buf_text(&value), buf_text(&wanted)) == 0;
    }
    argv_free(&lines);
    buf_free(&wanted);
    buf_free(&value);
    return found;
}

void config_edit_adapt(struct config_edit *edit, const char *own,
                       const char *primarys)
{
    struct argv theirs = {0}, ours = {0};

    config_file_split(primarys, &theirs);
    config_file_split(own, &ours);
    for (size_t i = 0; i < theirs.count + ours.count; i++) {
        const bool is_ours = i >= theirs.count;
        const char *whole =
                       is_ours ? ours.words[i - theirs.count] : theirs.words[i],
                   *line = whole + strspn(whole, " \t");

        if (!config_edit_is_among(edit->driver->uncopied, line)
                ? !is_ours
                : config_edit_has_line(edit->driver, is_ours ? primarys : own,
                                       line) != is_ours)
            buf_printf(&edit->text, "%s\n", whole);
    }
    argv_free(&theirs);
    argv_free(&ours);
}
