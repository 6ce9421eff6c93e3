#include "tools/rules.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"

const struct rule_row rules[RULES] = {
#define RULE(id, name, severity, ...) {name, SEVERITY_##severity, __VA_ARGS__},
#include "tools/rules.def"
#undef RULE
};

/* The rules of members come first in the table. */
const struct rule_row *rules_of(const json_t *member)
{
    for (enum rule rule = 0; rule < RULES; rule++) {
        if (rules_match(member, rule))
            return &rules[rule];
    }
    return NULL;
}

bool rules_match(const json_t *item, enum rule rule)
{
    return tree_is(item, "rule", rules[rule].name);
}

/* A node's name may come from the replica group, to which others can write. */
static const char *word_for(const char *placeholder, const char *value)
{
    if (strncmp(placeholder, "<node>", strlen("<node>")) != 0 &&
        strncmp(placeholder, "<primary>", strlen("<primary>")) != 0)
        return value;
    for (const char *at = value; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) &&
            (at == value || strchr("._:-", *at) == NULL))
            return "NODE";
    }
    return value;
}

/* `seen` has the placeholders found so far; a new one gets the next value. */
static void fill(json_t *item, const char *key, const char *pattern,
                 const char *const *values, const char **seen)
{
    struct buf text = {0};

    for (const char *open; (open = strchr(pattern, '<')) != NULL;) {
        size_t len = strcspn(open, ">") + 1, i = 0;
        while (seen[i] != NULL && strncmp(seen[i], open, len) != 0)
            i++;
        seen[i] = open;
        if (values[i] == NULL) {
            buf_free(&text);
            return;
        }
        buf_printf(&text, "%.*s%s", (int)(open - pattern), pattern,
                   strcmp(key, "command") == 0 ? word_for(open, values[i])
                                               : values[i]);
        pattern = open + len;
        /* A value that was shortened ends the sentence itself. */
        pattern += *pattern == '.' && text.len >= 3 &&
                   memcmp(text.data + text.len - 3, "...", 3) == 0;
    }
    buf_printf(&text, "%s", pattern);
    tree_text(item, key, "%.*s", (int)text.len, (const char *)text.data);
    buf_free(&text);
}

void rules_apply(json_t *item, const char *text_key, enum rule rule,
                 const char *const *values)
{
    const char *seen[RULES_VALUES_MAX] = {0};
    const char *command = rules[rule].command;

    tree_string(item, "rule", rules[rule].name);
    fill(item, text_key, rules[rule].text, values, seen);
    if (strncmp(command, "apt ", 4) == 0 &&
        access("/etc/redhat-release", F_OK) == 0)
        tree_text(item, "command", "dnf %s", command + 4);
    else if (command[0] != '\0')
        fill(item, "command", command, values, seen);
}

const char *rules_format(char text[RULES_NUMBER_BYTES], const char *format, ...)
{
    va_list list;

    va_start(list, format);
    vsnprintf(text, RULES_NUMBER_BYTES, format, list);
    va_end(list);
    return text;
}
