#include "lib/envfile.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/result.h"
#include "lib/rootpath.h"
#include "lib/textfile.h"

enum {
    FILE_MAX = 16 << 20,
    /* The kernel's MAX_ARG_STRLEN, with pages of 4 KiB: for one variable, its end
     * included. */
    VARIABLE_MAX = 128 << 10
};

struct reader {
    const char *path;
    const struct textfile *file;
    const char *at;
    struct buf value; /* with its NUL */
    int (*take)(struct reader *reader, const char *line, const char *name);
    void (*visit)(void *context, const char *name, const char *value);
    void *context;
    char *error;
    size_t error_size;
};

__attribute__((format(printf, 3, 4))) static int refuse(
    const struct reader *reader, const char *where, const char *format, ...)
{
    va_list list;
    char why[200];

    va_start(list, format);
    vsnprintf(why, sizeof(why), format, list);
    va_end(list);
    snprintf(reader->error, reader->error_size, "%s, line %u: %s", reader->path,
             textfile_line(reader->file, where), why);
    return EINVAL;
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

static void keep(struct reader *reader, char c)
{
    buf_u8(&reader->value, (uint8_t)c);
}

/* Without "export" and the blanks after it. */
static const char *skip_export(const char *text)
{
    static const char word[] = "export";

    if (strncmp(text, word, sizeof(word) - 1) != 0 ||
        !is_blank(text[sizeof(word) - 1]))
        return text;
    text += sizeof(word) - 1;
    return text + strspn(text, " \t");
}

/* Does the line begin with NAME= ? */
static bool is_assignment(const char *line)
{
    size_t len = strcspn(line, "= \t\"'\n");

    return len > 0 && line[len] == '=';
}

/* The value from `text` on, read literally, and its length. */
static const char *literal_value(const char *text, size_t *len)
{
    *len = strcspn(text, "\n");
    while (*len > 0 && is_blank(text[*len - 1]))
        --*len;
    if (*len < 2 || (text[0] != '"' && text[0] != '\'') ||
        text[*len - 1] != text[0])
        return text;
    *len -= 2;
    return text + 1;
}

/* Is the quote at `at` in the middle of a later assignment or comment? */
static bool is_of_later_line(const char *opened, const char *at)
{
    const char *line = memrchr(opened, '\n', (size_t)(at - opened));

    if (line == NULL || at[1 + strspn(at + 1, " \t")] == '\n')
        return false;
    line += 1 + strspn(line + 1, " \t");
    return *line == '#' || is_assignment(skip_export(line));
}

/* After the opening quote. False: it is not closed. */
static bool take_quoted(struct reader *reader, char quote)
{
    const char *opened = reader->at - 1;

    for (; *reader->at != '\0'; reader->at++) {
        const char *at = reader->at;
        if (*at == quote) {
            reader->at++;
            return !is_of_later_line(opened, at);
        }
        if (quote == '"' && *at == '\\' && at[1] != '\0') {
            reader->at++;
            if (at[1] == '\n')
                continue;
            if (strchr("\"\\`$", at[1]) == NULL)
                keep(reader, '\\');
        }
        keep(reader, *reader->at);
    }
    return false;
}

/* To the line's end; quotes are text in it. */
static void take_plain(struct reader *reader)
{
    size_t len = reader->value.len; /* without blanks at its end */

    for (; *reader->at != '\0' && *reader->at != '\n'; reader->at++) {
        bool escaped = *reader->at == '\\' && reader->at[1] != '\0';
        if (escaped)
            reader->at++;
        if (!escaped || *reader->at != '\n')
            keep(reader, *reader->at);
        if (escaped || !is_blank(*reader->at))
            len = reader->value.len;
    }
    reader->value.len = len;
}

/* After the "=": quoted parts, which may have blanks between them, then plain text. */
static void take_value(struct reader *reader)
{
    const char *from = reader->at;
    bool closed = true;

    buf_reset(&reader->value);
    while (closed && *reader->at != '\0' && *reader->at != '\n') {
        if (*reader->at == '"' || *reader->at == '\'') {
            reader->at++;
            closed = take_quoted(reader, reader->at[-1]);
        } else if (is_blank(*reader->at)) {
            reader->at++;
        } else {
            take_plain(reader);
        }
    }
    if (!closed) {
        size_t len;
        const char *literal = literal_value(from, &len);
        buf_reset(&reader->value);
        buf_bytes(&reader->value, literal, len);
        reader->at = from + strcspn(from, "\n");
    }
    keep(reader, '\0');
}

static int set(struct reader *reader, const char *line, const char *name)
{
    (void)line;
    return setenv(name, (const char *)reader->value.data, 1) < 0 ? errno : 0;
}

static int pass_on(struct reader *reader, const char *line, const char *name)
{
    (void)line;
    reader->visit(reader->context, name, (const char *)reader->value.data);
    return 0;
}

/* EEXIST: it found one. What the literal reading refuses had no earlier meaning. */
static int compare(struct reader *reader, const char *line, const char *name)
{
    const char *next = line;
    size_t len;

    for (; next < reader->at; next += strcspn(next, "\n") + 1) {
        next += strspn(next, " \t");
        if (*next != '\n' && *next != '#' && !is_assignment(next))
            return 0;
    }
    const char *literal = literal_value(strchr(line, '=') + 1, &len);
    if (len + 1 == reader->value.len &&
        memcmp(literal, reader->value.data, len) == 0)
        return 0;
    snprintf(reader->error, reader->error_size,
             "line %u: %.24s is read as by systemd, no longer literally; put "
             "its value in single quotes",
             textfile_line(reader->file, line), name);
    return EEXIST;
}

static int found(struct reader *reader, const char *where, const char *name,
                 size_t len)
{
    char *copy = strndup(name, len);
    int rc = 0;

    if (copy == NULL)
        return ENOMEM;
    if (len == 0 || strcspn(copy, " \t\"'") != len)
        rc = refuse(reader, where,
                    "the line must be NAME=VALUE, without blanks or quotes in "
                    "the name");
    else if (len + 1 + reader->value.len > VARIABLE_MAX)
        rc = refuse(reader, where, "%.40s has %zu bytes; Linux allows up to %d",
                    copy, reader->value.len - 1, VARIABLE_MAX - 2 - (int)len);
    else
        rc = reader->take(reader, where, copy);
    free(copy);
    return rc;
}

/* One assignment, or a line "export NAME…", which changes nothing. */
static int take_assignment(struct reader *reader)
{
    const char *from = reader->at, *name = skip_export(from);
    size_t len = strcspn(name, "=\n");

    reader->at = name + len;
    if (*reader->at != '=')
        return name != from && len > 0
                   ? 0
                   : refuse(reader, from, "the line must be NAME=VALUE");
    while (len > 0 && is_blank(name[len - 1]))
        len--;
    reader->at++;
    take_value(reader);
    return found(reader, from, name, len);
}

static int open_guarded(const char *path, struct textfile *file, char *error,
                        size_t error_size)
{
    char why[96];
    int fd, rc = rootpath_open(path, 0, &fd);

    *file = (struct textfile){0};
    if (rc == 0) {
        rc = textfile_read(fd, FILE_MAX, file, why, sizeof(why));
        close(fd);
    } else {
        snprintf(why, sizeof(why), "%s",
                 rc == EXDEV ? ROOTPATH_FOREIGN : result_text(rc));
    }
    if (rc != 0)
        snprintf(error, error_size, "%s: %s", path, why);
    return rc;
}

/* `reader` has only its callbacks yet. */
static int read_file(const char *path, bool guarded, struct reader reader,
                     char *error, size_t error_size)
{
    bool optional = path[0] == '-';
    struct textfile file;
    int rc = guarded ? open_guarded(path + optional, &file, error, error_size)
                     : textfile_open(path + optional, FILE_MAX, &file, error,
                                     error_size);

    reader.path = path + optional;
    reader.file = &file;
    reader.at = file.text;
    reader.error = error;
    reader.error_size = error_size;
    if (rc == ENOENT && optional)
        return 0;
    while (rc == 0 && *reader.at != '\0') {
        reader.at += strspn(reader.at, " \t\n");
        if (*reader.at == '#' || *reader.at == ';')
            reader.at += strcspn(reader.at, "\n");
        else if (*reader.at != '\0')
            rc = take_assignment(&reader);
    }
    buf_free(&reader.value);
    textfile_free(&file);
    return rc;
}

int envfile_load(const char *path, char *error, size_t error_size)
{
    return read_file(path, false, (struct reader){.take = set}, error,
                     error_size);
}

int envfile_load_guarded(const char *path, char *error, size_t error_size)
{
    return read_file(path, true, (struct reader){.take = set}, error,
                     error_size);
}

bool envfile_is_ambiguous(const char *path, char *warning, size_t size)
{
    return read_file(path, true, (struct reader){.take = compare}, warning,
                     size) == EEXIST;
}

int envfile_each(const char *path,
                 void (*visit)(void *context, const char *name,
                               const char *value),
                 void *context)
{
    struct reader reader = {
        .take = pass_on, .visit = visit, .context = context};
    char error[256];

    return read_file(path, false, reader, error, sizeof error);
}
