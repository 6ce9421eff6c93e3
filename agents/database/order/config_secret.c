#include "agents/database/order/config_secret.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

static const char NAMES[] =
    "*@(pass|password|passwd*|passphrase*|pwd|auth|secret*|token|salt|"
    "@(file|account|access|api|[._-])key|[._-]pin|authorization)";

/* Names that match NAMES, but hold no secret: the path of a key, and flags. */
static const char HARMLESS[] = "@(*ssl[_-]key|*primary[_-]key|secure[_-]auth)";

/* Secrets that no name announces. Each follows the first `lead` after a word that begins with `program`. */
static const struct {
    const char *program, *lead;
} unnamed[] = {{"", "&sig="},
               {"", "?sig="},
               {"", "Signature="},
               {"openssl ", " -k "},
               {"openssl ", " -K "},
               {"7z", " -p"},
               {"zip ", " -P"},
               {"zip -", "P "},
               {"unzip ", " -P"},
               {"unzip -", "P "},
               {"redis-cli ", " -a "},
               {"smbclient ", " -U"},
               {"smbclient ", " --user"}};

static bool matches(const char *pattern, const char *text)
{
    return fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

bool config_secret_is_name(const char *name)
{
    return matches(NAMES, name) && !matches(HARMLESS, name);
}

static size_t word_length(const char *at)
{
    size_t len = 0;

    while (isalnum((unsigned char)at[len]) ||
           (at[len] != '\0' && strchr("_.-", at[len]) != NULL))
        len++;
    return len;
}

/* How much of the line comes before a secret. A name that is part of a path is none, nor is the shell's $PWD. */
static size_t open_length(const char *line)
{
    const bool account = matches("*([ \t#])user+([ \t])[!= \t]*", line);
    /* A command's new name serves as a password. */
    const bool renames = matches("*([ \t#])rename-command[ \t]*", line);
    char word[128];

    for (size_t at = 0, len; line[at] != '\0'; at += len > 0 ? len : 1) {
        const char *rest = line + at + (len = word_length(line + at));

        snprintf(word, sizeof word, "%.*s", (int)len, line + at);
        if (config_secret_is_name(word) && (at == 0 || line[at - 1] != '/') &&
            !(at > 0 && line[at - 1] == '$' && strcmp(word, "PWD") == 0) &&
            rest[strspn(rest, " \t\r")] != '\0')
            return at + len;
        if (matches("://*([!/@: ]):*@*", rest))
            return at + len + strcspn(rest + 1, ":") + 1;
        if (matches("@(-*([a-z])u|--user)", word) &&
            matches("+([ =])+([! :,])[:,][! ]*", rest))
            return at + len + strcspn(rest, ":,");
        if (matches("-u?*", word) && matches("[:,][! ]*", rest))
            return at + len;
        if (renames && len > 0 && strcasecmp(word, "rename-command") != 0 &&
            !matches("?([\"'])*([ \t])?(\"\"|'')*([ \t\r])", rest))
            return at + len;
        if (account && len > 0 &&
            matches("*([! \t])+([ \t])?([\"'])[<>#!]*", rest))
            return at + len + strcspn(rest, " \t");
    }
    return strlen(line);
}

static const char *find_word_start(const char *line, const char *start)
{
    const char *at = strstr(line, start);

    while (at != NULL && at > line && isalnum((unsigned char)at[-1]))
        at = strstr(at + 1, start);
    return at;
}

void config_secret_hide(const char *text, struct buf *shown)
{
    struct buf line = {0};

    buf_printf(&line, "%.*s", (int)strcspn(text, "\n"), text);
    size_t len = open_length(buf_text(&line));

    for (size_t i = 0; i < sizeof unnamed / sizeof unnamed[0]; i++) {
        const char *lead = unnamed[i].lead,
                   *at = find_word_start(buf_text(&line), unnamed[i].program);

        if (at == NULL || (at = strstr(at, lead)) == NULL)
            continue;
        const size_t end =
            (size_t)(at - buf_text(&line)) + 1 + strcspn(lead + 1, " =");

        len = end < len ? end : len;
    }
    buf_printf(shown, "%.*s%s", (int)len, text,
               len < line.len ? " " CONFIG_SECRET_HIDDEN : "");
    buf_free(&line);
}

void config_secret_hide_value(const char *name, const char *value,
                              struct buf *shown)
{
    if (config_secret_is_name(name) && *value != '\0' &&
        strcasecmp(value, "on") != 0 && strcasecmp(value, "off") != 0)
        buf_printf(shown, CONFIG_SECRET_HIDDEN);
    else
        config_secret_hide(value, shown);
}
