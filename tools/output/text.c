#include "tools/output/text.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CELL_BYTES = 32, NARROWEST = 16 };

static bool has_colour(void)
{
    const char *no = getenv("NO_COLOR"), *terminal = getenv("TERM");

    return isatty(STDOUT_FILENO) && (no == NULL || no[0] == '\0') &&
           terminal != NULL && strcmp(terminal, "dumb") != 0;
}

/* The line has `at` columns already. A word is never split, because the user may copy it. */
static void wrap(const char *text, size_t at)
{
    size_t indent = at + NARROWEST > TEXT_COLUMNS ? 4 : at;

    for (size_t blank = 0; *text != '\0'; blank = 1) {
        size_t word = strcspn(text, " ");
        if (at > indent && at + blank + word > TEXT_COLUMNS) {
            printf("\n%*s", (int)indent, "");
            at = indent, blank = 0;
        }
        printf("%*s%.*s", (int)blank, "", (int)word, text);
        at += blank + word;
        text += word + strspn(text + word, " ");
    }
    putchar('\n');
}

void text_paragraph(enum text_tone tone, const char *lead, const char *format,
                    ...)
{
    static const int colours[] = {
        [TEXT_GOOD] = 32, [TEXT_DOUBTFUL] = 33, [TEXT_BAD] = 31};
    va_list list;
    char *text;

    va_start(list, format);
    int len = vasprintf(&text, format, list);
    va_end(list);
    if (len < 0)
        abort();
    if (tone != TEXT_PLAIN && has_colour())
        printf("\033[1;%dm%s\033[0m", colours[tone], lead);
    else
        fputs(lead, stdout);
    wrap(text, strlen(lead));
    free(text);
}

/* `row` NULL: the heading. */
static const char *cell(const json_t *row, const char *column,
                        char text[CELL_BYTES])
{
    int heading = (int)strcspn(column, ":");
    const json_t *value = json_object_get(row, column + heading + 1);

    if (row == NULL)
        snprintf(text, CELL_BYTES, "%.*s", heading, column);
    else if (json_is_integer(value))
        snprintf(text, CELL_BYTES, "%" JSON_INTEGER_FORMAT,
                 json_integer_value(value));
    else if (json_is_boolean(value))
        return json_is_true(value) ? "yes" : "no";
    else
        return json_string_length(value) > 0 ? json_string_value(value) : "-";
    return text;
}

static size_t item_length(const char *list)
{
    size_t len = strcspn(list, ",");

    return len + (list[len] == ',');
}

/* As wrap, for a text without blanks: it breaks after commas. */
static void wrap_list(const char *list, size_t at)
{
    size_t indent = at;

    for (const char *item = list; *item != '\0'; item += item_length(item)) {
        if (at + item_length(item) > TEXT_COLUMNS)
            indent = 4;
    }
    for (size_t len; (len = item_length(list)) > 0; list += len) {
        if (at > indent && at + len > TEXT_COLUMNS) {
            printf("\n%*s", (int)indent, "");
            at = indent;
        }
        printf("%.*s", (int)len, list);
        at += len;
    }
    putchar('\n');
}

/* A negative width: at the left. */
static void print_row(const json_t *row, const char *const *columns,
                      const int *widths)
{
    char text[CELL_BYTES];
    int at = 0;

    for (size_t i = 0; columns[i] != NULL; i++) {
        at += printf("  ");
        if (columns[i + 1] == NULL && widths[i] < 0) {
            const char *last = cell(row, columns[i], text);
            (strchr(last, ' ') != NULL ? wrap : wrap_list)(last, (size_t)at);
            return;
        }
        at += printf("%*s", widths[i], cell(row, columns[i], text));
    }
    putchar('\n');
}

void text_columns(const json_t *object, const char *list,
                  const char *const *columns)
{
    int widths[TEXT_CELLS] = {0};
    char text[CELL_BYTES];

    for (size_t i = 0; columns[i] != NULL; i++) {
        size_t width = strcspn(columns[i], ":");
        const char *key = columns[i] + width + 1;
        bool numbers = false;
        assert(i < TEXT_CELLS);
        TREE_EACH (row, object, list) {
            const json_t *value = json_object_get(row, key);
            size_t len = strlen(cell(row, columns[i], text));
            width = len > width ? len : width;
            numbers |= json_is_integer(value);
        }
        widths[i] = numbers ? (int)width : -(int)width;
    }
    print_row(NULL, columns, widths);
    TREE_EACH (row, object, list)
        print_row(row, columns, widths);
}

void text_command(const json_t *item, size_t indent)
{
    const char *text = tree_get_text(item, "command");
    int margin = indent + NARROWEST * 3 > TEXT_COLUMNS ? 4 : (int)indent;
    bool quoted = false;

    if (*text == '\0')
        return;
    int at = printf("%*s$", margin, "");
    while (*text != '\0') {
        int word = 0;
        for (; text[word] != '\0' && (quoted || text[word] != ' '); word++)
            quoted ^= text[word] == '\'';
        if (at + 1 + word + (text[word] == '\0' ? 0 : 2) > TEXT_COLUMNS) {
            puts(" \\");
            at = printf("%*s", margin + 3, "");
        }
        at += printf(" %.*s", word, text);
        text += word + (text[word] == ' ');
    }
    putchar('\n');
}

void text_warnings(const json_t *result)
{
    static const char *const keys[] = {"warning", "fast_warning",
                                       "site_warning"};

    if (tree_has(result, "site_summary"))
        text_plain("%s", tree_get_text(result, "site_summary"));
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (tree_has(result, keys[i]))
            text_paragraph(TEXT_BAD, "Warning: ", "%s",
                           tree_get_text(result, keys[i]));
    }
}

void text_notes(const json_t *result)
{
    if (tree_size(result, "notes") > 0)
        putchar('\n');
    TREE_EACH (note, result, "notes")
        text_paragraph(TEXT_DOUBTFUL, "Note: ", "%s", json_string_value(note));
}
