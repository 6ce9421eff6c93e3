#include "tools/facts/unfinished.h"

#include <string.h>

#include "agents/common/paths.h"
#include "agents/database/flow/record_store.h"
#include "tools/order/order_wire.h"
#include "tools/output/text.h"

enum { ASK_MS = 3000 };

bool unfinished_parse(const json_t *resource, const char *stored, json_t *notes)
{
    const char *name = tree_get_text(resource, "name");
    struct order_message message;
    char key[GROUP_KEY_BYTES], kind[16];
    int len;

    if (sscanf(stored, "%15[a-z-] %n", kind, &len) != 1)
        return false;
    record_store_key(key, ORDER_KEY, name, NULL);
    tree_string(notes, "kind", kind);
    if (order_wire_has_key())
        tree_text(notes, "command",
                  "redis-cli -s %s/%s.sock DEL %s # abandons it, because it "
                  "was not begun with this Corosync key",
                  paths_run_dir(), cluster_parameter(resource, "replica_group"),
                  key);
    else
        tree_text(notes, "command", "sudo hotwarm status %s", name);
    if (!order_wire_open(&message, key, stored + len))
        return false;
    while (*(name = order_wire_next(&message)) != '\0')
        json_object_set_new_nocheck(
            notes, name, json_string_nocheck(order_wire_next(&message)));
    buf_free(&message.texts);
    return true;
}

void unfinished_take(const struct group *group, const char *run_dir)
{
    struct record_store_conn store;

    if (group->indirect)
        return;
    json_t *notes = json_object();
    record_store_open(&store,
                      cluster_parameter(group->resource, "replica_group"),
                      group->name, ocf_now_ms() + ASK_MS);
    snprintf(store.path, sizeof store.path, "%s/%s.sock", run_dir, store.group);
    unfinished_parse(group->resource,
                     record_store_text(GROUP_QUERY(
                         &store, "GET", GROUP_KEY(&store, ORDER_KEY, NULL))),
                     notes);
    if (tree_has(notes, "kind")) {
        tree_string(group->tree, "order", tree_get_text(notes, "kind"));
        if (record_store_number(GROUP_ASK(
                &store, "EXISTS", GROUP_KEY(&store, ORDER_HOLDER_KEY, NULL))) ==
            0)
            tree_string(group->tree, "order_command",
                        tree_get_text(notes, "command"));
    }
    record_store_close(&store);
    json_decref(notes);
}

void unfinished_print(const json_t *tree)
{
    const char *name = tree_get_text(tree, "name");
    const bool replaces = tree_is(tree, "order", "restore");
    const char *kind = replaces ? "backup" : tree_get_text(tree, "order");

    if (tree_has(tree, "order_command")) {
        text_paragraph(TEXT_DOUBTFUL, "! ",
                       "%s: hotwarm %s is unfinished. To continue, type:", name,
                       kind);
        printf("    %s\n", tree_get_text(tree, "order_command"));
        if (replaces)
            printf("  To give it up, and start the database:\n    hotwarm "
                   "backup %s discard\n",
                   name);
    } else if (*kind != '\0') {
        text_plain("%s: hotwarm %s is in progress.", name, kind);
    }
}
