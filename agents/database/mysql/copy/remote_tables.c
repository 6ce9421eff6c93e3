#include "agents/database/mysql/copy/remote_tables.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

static bool is_in_word(unsigned char each)
{
    return each < 128 && (isalnum(each) || each == '_');
}

static bool has_word(const struct log_text *statement, const char *word)
{
    const unsigned char *text = statement->bytes;
    const size_t len = strlen(word);

    for (size_t at = 0; at + len <= statement->len; at++) {
        /* A number before it may be the version in a comment. */
        if ((at == 0 || !is_in_word(text[at - 1]) || isdigit(text[at - 1])) &&
            strncasecmp((const char *)text + at, word, len) == 0 &&
            (at + len == statement->len || !is_in_word(text[at + len])))
            return true;
    }
    return false;
}

/* A statement has its own character set. So only a name's first word is compared, and all characters beyond
 * ASCII count as alike. */
static bool may_name(const struct log_text *statement, const char *hex)
{
    char word[256] = {0};
    unsigned char next = 0;

    for (size_t len = 0;
         len + 1 < sizeof word && sscanf(hex + 2 * len, "%2hhX", &next) == 1 &&
         is_in_word(next);
         len++)
        word[len] = (char)next;
    if (*word != '\0')
        return has_word(statement, word);
    for (size_t at = 0; at < statement->len; at++) {
        if (next < 128 ? statement->bytes[at] == next
                       : statement->bytes[at] >= 128)
            return true;
    }
    return false;
}

/* Removes from the list each table that the statement may name. False: there was none. */
static bool drop_named(const struct log_text *statement, char *list)
{
    bool dropped = false;

    for (char *end; (end = strchr(list, ';')) != NULL;) {
        if (statement->bytes == NULL ||
            may_name(statement, list + strcspn(list, ".;") + 1)) {
            memmove(list, end + 1, strlen(end));
            dropped = true;
        } else {
            list = end + 1;
        }
    }
    return dropped;
}

/* Drops `prefix` from the beginning of the text, if it is there. */
static bool take(struct log_text *text, const char *prefix)
{
    const size_t len = strlen(prefix);

    if (text->len < len ||
        strncasecmp((const char *)text->bytes, prefix, len) != 0)
        return false;
    *text = (struct log_text){text->bytes + len, text->len - len};
    return true;
}

static void take_through(struct log_text *text, const char *end)
{
    while (text->len > 0 && !take(text, end))
        *text = (struct log_text){text->bytes + 1, text->len - 1};
}

/* Skips blanks and comments, but not the kind that the server runs. */
static bool begins_with(struct log_text text, const char *verb)
{
    while (text.len > 0 && !take(&text, "/*!") && !take(&text, "/*M!")) {
        if (take(&text, "/*"))
            take_through(&text, "*/");
        else if (take(&text, "#") || take(&text, "--"))
            take_through(&text, "\n");
        else if (isspace(*text.bytes))
            text = (struct log_text){text.bytes + 1, text.len - 1};
        else
            return take(&text, verb);
    }
    return false;
}

/* ALTER TABLE may copy rows into another engine. */
static enum remote_pause effect_of(const struct log_reader *log,
                                   const struct log_text *statement)
{
    static const char *const definers[] = {
        "CREATE", "DROP", "RENAME", "GRANT", "REVOKE", "ANALYZE", "FLUSH"};

    if (!log->standalone ||
        (begins_with(*statement, "CREATE") && has_word(statement, "TABLE") &&
         (has_word(statement, "SELECT") || has_word(statement, "VALUES"))))
        return REMOTE_WRITES;
    for (size_t i = 0; i < sizeof definers / sizeof definers[0]; i++) {
        if (begins_with(*statement, definers[i]))
            return REMOTE_DEFINES;
    }
    return begins_with(*statement, "TRUNCATE") ? REMOTE_TRUNCATES
                                               : REMOTE_WRITES;
}

static bool is_listed(const char *list, const char *name)
{
    const char *found = strstr(list, name);

    while (found != NULL && found != list && found[-1] != ';')
        found = strstr(found + 1, name);
    return found != NULL;
}

bool remote_tables_admit(struct remote_tables *tables,
                         const struct log_reader *log)
{
    struct log_text statement;
    struct buf name = {0};

    if (*tables->skipped == '\0')
        return true;
    if (log_reader_statement(log, &statement)) {
        const enum remote_pause effect = effect_of(log, &statement);

        if (effect == REMOTE_WRITES)
            drop_named(&statement, tables->spared);
        if (log->is_ddl && drop_named(&statement, tables->skipped))
            tables->pause = effect;
    }
    const bool skips = log_reader_mapped(log, &name) &&
                       is_listed(tables->skipped, buf_text(&name));

    buf_free(&name);
    return !skips;
}
