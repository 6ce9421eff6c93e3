#include "tools/facts/retained.h"

#include <inttypes.h>
#include <stdio.h>

#include "lib/buf.h"
#include "tools/output/findings.h"
#include "tools/output/text.h"

void retained_take(json_t *tree, const char *value)
{
    int64_t kept, bytes, ms;
    char name[128];

    if (sscanf(value, "%" SCNd64 " %" SCNd64 " %" SCNd64 " %127[^\n]", &kept,
               &bytes, &ms, name) != 4 ||
        tree_find(tree, "absentees", "name", name) != NULL ||
        tree_is(tree_find(tree, "members", "node", name), "health",
                "streaming"))
        return;
    json_t *absentee = tree_append(tree, "absentees");

    tree_string(absentee, "name", name);
    tree_flag(absentee, "needs_copy", kept < 0);
    if (kept >= 0)
        tree_number(absentee, "kept_bytes", (uint64_t)kept);
    if (bytes >= 0)
        tree_number(absentee, "room_bytes", (uint64_t)bytes);
    if (ms >= 0)
        tree_number(absentee, "room_ms", (uint64_t)ms);
}

void retained_add_findings(json_t *result, const char *database,
                           const json_t *tree)
{
    TREE_EACH (absentee, tree, "absentees") {
        if (tree_get_flag(absentee, "needs_copy"))
            findings_add(result, DOCTOR_NEEDS_COPY, database,
                         tree_get_text(absentee, "name"), database);
    }
}

static void add_size(struct buf *text, const char *before, uint64_t bytes)
{
    const bool large = bytes >= 1 << 30;

    buf_printf(text, "%s %.1f %s", before,
               (double)bytes / (large ? 1 << 30 : 1 << 20),
               large ? "GB" : "MB");
}

static void print_room(const json_t *absentee)
{
    struct buf text = {0};

    add_size(&text, "can catch up from",
             tree_get_number(absentee, "kept_bytes"));
    buf_printf(&text, " of kept log");
    if (tree_has(absentee, "room_bytes"))
        add_size(&text, ". There is room for another",
                 tree_get_number(absentee, "room_bytes"));
    if (tree_has(absentee, "room_ms"))
        buf_printf(&text, ". It begins to expire in %.1f hours",
                   (double)tree_get_number(absentee, "room_ms") / 3600000);
    text_paragraph(TEXT_PLAIN, "Log: ", "%s %s.",
                   tree_get_text(absentee, "name"), buf_text(&text));
    buf_free(&text);
}

void retained_print(const json_t *tree)
{
    TREE_EACH (absentee, tree, "absentees") {
        if (tree_get_flag(absentee, "needs_copy"))
            text_paragraph(TEXT_DOUBTFUL, "Log: ",
                           "%s will need a full copy: the log that it needs "
                           "has been removed.",
                           tree_get_text(absentee, "name"));
        else
            print_room(absentee);
    }
}
