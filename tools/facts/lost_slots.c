#include "tools/facts/lost_slots.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/flow/keys.h"
#include "agents/database/pgsql/replication/slot_list.h"
#include "lib/ctl.h"
#include "tools/facts/defects.h"
#include "tools/facts/hearsay.h"
#include "tools/output/findings.h"
#include "tools/output/text.h"

enum { ASK_MS = 3000, NAME_MOST = 63 };

/* In the key lost_slots, this is between a name and its reason. */
#define BEFORE_REASON " ("

enum list { LOST, PRESENT };

/* `name` and `value` may be NULL. NULL after a failure. */
static redisReply *ask(const json_t *resource, const char *run_dir,
                       const char *command, enum list list, const char *name,
                       const char *value)
{
    char path[PATH_MAX], key[PATH_MAX];
    const char *const words[] = {command, key, name, value};
    const size_t count = value != NULL ? 4 : name != NULL ? 3 : 2;
    redisReply *reply = NULL;

    snprintf(path, sizeof path, "%s/%s.sock", run_dir,
             cluster_parameter(resource, "replica_group"));
    snprintf(key, sizeof key,
             list == LOST ? PGSQL_SLOT_LIST_LOST_KEY : SLOTS_KEY,
             tree_get_text(resource, "name"));
    if (ctl_ask(path, ocf_now_ms() + ASK_MS, count, words, &reply) == 0 &&
        reply->type != REDIS_REPLY_ERROR)
        return reply;
    freeReplyObject(reply);
    return NULL;
}

/*
 * A name becomes part of a printed command, so only those that PostgreSQL
 * allows for a slot are accepted.
 */
static bool is_name(const char *text, size_t len)
{
    return len > 0 && len <= NAME_MOST &&
           strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_") == len;
}

static void add_slot(json_t *slots, const char *name, const char *stored)
{
    char *reason = hearsay_copy(stored);

    if (is_name(name, strlen(name)))
        tree_string(slots, name, reason);
    free(reason);
}

static bool read_list(const json_t *resource, const char *run_dir,
                      enum list list, json_t *slots)
{
    redisReply *reply = ask(resource, run_dir, "HGETALL", list, NULL, NULL);

    if (reply == NULL)
        return false;
    for (size_t i = 0; i + 1 < reply->elements; i += 2)
        add_slot(slots, reply->element[i]->str, reply->element[i + 1]->str);
    freeReplyObject(reply);
    return true;
}

bool lost_slots_read(const json_t *resource, const char *run_dir, json_t *slots)
{
    return read_list(resource, run_dir, LOST, slots);
}

bool lost_slots_read_present(const json_t *resource, const char *run_dir,
                             json_t *slots)
{
    return read_list(resource, run_dir, PRESENT, slots);
}

static bool is_done(redisReply *reply)
{
    const bool good = reply != NULL;

    freeReplyObject(reply);
    return good;
}

bool lost_slots_remove(const json_t *resource, const char *run_dir,
                       const char *name)
{
    return is_done(ask(resource, run_dir, "HDEL", LOST, name, NULL));
}

bool lost_slots_add(const json_t *resource, const char *run_dir,
                    const char *name, const char *reason)
{
    return is_done(ask(resource, run_dir, "HSET", LOST, name, reason));
}

void lost_slots_take(const struct group *group, const char *run_dir)
{
    json_t *slots = json_object(), *reason;
    struct buf text = {0};
    const char *name;

    if (!group->indirect && tree_is(group->tree, "agent", "pgsql") &&
        !lost_slots_read(group->resource, run_dir, slots))
        cluster_note(group->cluster,
                     "It is not known whether %s has lost replication slots.",
                     group->name);
    json_object_foreach (slots, name, reason) {
        buf_printf(&text, "%s%s" BEFORE_REASON "%s)", text.len > 0 ? " " : "",
                   name, json_string_value(reason));
    }
    if (text.len > 0)
        tree_text(group->tree, "lost_slots", "%.*s", (int)text.len,
                  (const char *)text.data);
    TREE_EACH (member, group->tree, "members") {
        if (tree_get_flag(member, "serves"))
            tree_copy(member, group->tree, "lost_slots");
        if (member == group->primary && text.len > 0)
            defects_add(member, group->name, PRECONDITION_LOST_SLOTS,
                        buf_text(&text));
    }
    buf_free(&text);
    json_decref(slots);
}

void lost_slots_add_finding(json_t *result, const json_t *tree)
{
    const char *slots = tree_get_text(tree, "lost_slots");
    const char *database = tree_get_text(tree, "name");
    struct buf names = {0};

    for (const char *at = slots; *at != '\0'; at += strspn(at, ") ")) {
        const size_t len = strcspn(at, " ");

        /* A reason may have parentheses of its own. */
        if (is_name(at, len) &&
            strncmp(at + len, BEFORE_REASON, strlen(BEFORE_REASON)) == 0)
            buf_printf(&names, "%s%.*s", names.len > 0 ? "," : "", (int)len,
                       at);
        at += strcspn(at, ")");
    }
    buf_u8(&names, '\0');
    if (*slots != '\0')
        findings_add(result, DOCTOR_LOST_SLOTS, database, slots, database,
                     (const char *)names.data);
    buf_free(&names);
}

void lost_slots_print(const json_t *tree, const char *lead)
{
    json_t *result = json_object();

    tree_list(result, "findings");
    lost_slots_add_finding(result, tree);
    TREE_EACH (finding, result, "findings") {
        text_paragraph(TEXT_BAD, lead, "%s: %s", tree_get_text(tree, "name"),
                       tree_get_text(finding, "text"));
        text_command(finding, strlen(lead));
    }
    json_decref(result);
}
