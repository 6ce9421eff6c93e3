#include "tools/facts/backups.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "tools/output/text.h"

void backups_take(json_t *tree, const char *line)
{
    static const char *const keys[] = {"backup_at_ms", "backup_tested_ms",
                                       "backup_every_ms"};
    char *rest;

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++, line = rest) {
        const uint64_t ms = 1000 * (strtoull(line, &rest, 10) & UINT32_MAX);

        if (ms >= tree_get_number(tree, keys[i]))
            tree_number(tree, keys[i], ms);
    }
}

void backups_take_range(json_t *tree, const char *line)
{
    char *rest;
    const uint64_t from_ms = 1000 * (strtoull(line, &rest, 10) & UINT32_MAX);
    const uint64_t until_ms = 1000 * (strtoull(rest, NULL, 10) & UINT32_MAX);

    if (until_ms <= tree_get_number(tree, "restorable_until_ms"))
        return;
    tree_number(tree, "restorable_from_ms", from_ms);
    tree_number(tree, "restorable_until_ms", until_ms);
}

/* As --to takes it. */
static const char *moment(const json_t *tree, const char *key, char text[32])
{
    const time_t at = (time_t)(tree_get_number(tree, key) / 1000);
    struct tm utc;

    strftime(text, 32, "%F %T+00", gmtime_r(&at, &utc));
    return text;
}

static const char *age(const json_t *tree, const char *key, char text[32])
{
    const uint64_t at = tree_get_number(tree, key) / 1000,
                   now = (uint64_t)time(NULL),
                   minutes = now > at ? (now - at) / 60 : 0;

    if (minutes < 120)
        snprintf(text, 32, "%" PRIu64 " min ago", minutes);
    else if (minutes / 60 < 48)
        snprintf(text, 32, "%" PRIu64 " h ago", minutes / 60);
    else
        snprintf(text, 32, "%" PRIu64 " days ago", minutes / 60 / 24);
    return at == 0 ? "never" : text;
}

void backups_print(const json_t *tree)
{
    char taken[32], tested[32];

    if (tree_has(tree, "backup_at_ms"))
        printf("\nLast backup: %s. Last tested restore: %s.\n",
               age(tree, "backup_at_ms", taken),
               age(tree, "backup_tested_ms", tested));
    if (tree_has(tree, "restorable_until_ms"))
        printf("Restorable: from %s to %s.\n",
               moment(tree, "restorable_from_ms", taken),
               moment(tree, "restorable_until_ms", tested));
    TREE_EACH (member, tree, "members") {
        if (tree_has(member, "backup_failure"))
            text_paragraph(TEXT_BAD, "! ", "Backups fail on %s: %s",
                           tree_get_text(member, "node"),
                           tree_get_text(member, "backup_failure"));
        if (tree_has(member, "backup_warning"))
            text_paragraph(TEXT_DOUBTFUL, "! ", "The last backup on %s: %s",
                           tree_get_text(member, "node"),
                           tree_get_text(member, "backup_warning"));
        if (tree_has(member, "restored_to"))
            text_plain("%s has a copy that was restored to %s. To delete it, "
                       "type: hotwarm backup %s discard",
                       tree_get_text(member, "node"),
                       tree_get_text(member, "restored_to"),
                       tree_get_text(tree, "name"));
    }
}
