#include "tools/restart/restart_losses.h"
#include "agents/database/rules/server_version.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/database/report/details.h"
#include "agents/database/report/inspection.h"
#include "agents/database/report/settings.h"
#include "tools/facts/database.h"
#include "tools/facts/lines.h"
#include "tools/facts/reports.h"
#include "tools/facts/sites.h"
#include "tools/restart/restart_check.h"

/* The primary's pending settings that its successor neither waits for nor has taken already. */
static void list_left_behind(const struct group *group, const json_t *successor,
                             struct buf *names)
{
    const char *theirs = tree_get_text(successor, "pending_settings"),
               *rest = tree_get_text(group->primary, "pending_settings");
    char name[128];

    for (int len; sscanf(rest, "%127s%n", name, &len) == 1; rest += len) {
        if (!lines_has_word(theirs, name) &&
            reports_agree(group, group->primary, successor, name))
            buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
}

static bool is_listed(const char *list, const char *name)
{
    char pattern[160];

    snprintf(pattern, sizeof pattern, "?(*, )%s?(, *)", name);
    return fnmatch(pattern, list, FNM_EXTMATCH) == 0;
}

/* Such as values of ALTER SYSTEM. A pending setting is about to change, and so is a server's version.
 * Redis' accounts are no setting, and another series has other defaults. */
static void list_differing(const struct group *group, const json_t *successor,
                           const char *named, struct buf *names)
{
    if (server_version_compare(
            tree_get_text(successor, "server_version"),
            tree_get_text(group->primary, "server_version")) != 0)
        return;
    json_t *found = json_object();

    reports_add_differences(group, found);
    reports_list_hidden_differences(group, group->primary, successor, names);
    TREE_EACH (setting, found, "differences") {
        const char *name = tree_get_text(setting, "name");
        const json_t *ours = tree_find(setting, "values", "node",
                                       tree_get_text(group->primary, "node")),
                     *theirs = tree_find(setting, "values", "node",
                                         tree_get_text(successor, "node"));

        if (ours != NULL && theirs != NULL &&
            !tree_is(ours, "text", tree_get_text(theirs, "text")) &&
            !lines_has_word(tree_get_text(successor, "pending_settings"),
                            name) &&
            !lines_has_word(tree_get_text(group->primary, "pending_settings"),
                            name) &&
            !is_listed(named, name) &&
            fnmatch("@(accounts|?(server_|innodb_)version*)", name,
                    FNM_EXTMATCH) != 0)
            buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
    json_decref(found);
}

/* Returns whether there are any. */
static bool note_emptied_tables(const struct group *group)
{
    bool any = false;

    TREE_EACH (defect, group->primary, "defects") {
        const char *text = tree_get_text(defect, "text");

        if (tree_is(defect, "code",
                    precondition_rows[PRECONDITION_PGSQL_UNLOGGED].code) ||
            (tree_is(defect, "code",
                     precondition_rows[PRECONDITION_MYSQL_ENGINES].code) &&
             strncmp(text, INSPECTION_MEMORY_TABLE,
                     strlen(INSPECTION_MEMORY_TABLE)) == 0)) {
            cluster_note(group->cluster, "This restart loses rows: %s.", text);
            any = true;
        }
    }
    return any;
}

/* The standbys' statements, such as a nightly dump, and base backups anywhere. Returns whether there are any. */
static bool note_ended_work(const struct group *group)
{
    bool any = false;

    TREE_EACH (member, group->tree, "members") {
        json_t *found = json_object();

        reports_add_statements_of(group, member, found);
        TREE_EACH (statement, found, "statements") {
            if (member == database_primary_or_candidate(group) &&
                !tree_is(statement, "kind", DETAILS_BASE_BACKUP))
                continue;
            cluster_note(
                group->cluster,
                "The restart of %s ends the %s of %s, which has run for "
                "%" PRIu64 " s.",
                tree_get_text(member, "node"), tree_get_text(statement, "kind"),
                tree_get_text(statement, "user"),
                tree_get_number(statement, "age_s"));
            any = true;
        }
        json_decref(found);
    }
    return any;
}

/* Whether a member's report of its settings has that text. */
static bool any_reports(const struct group *group, const char *text)
{
    TREE_EACH (member, group->tree, "members") {
        const json_t *reports =
            json_object_get(group->details, tree_get_text(member, "node"));

        if (strstr(tree_get_text(reports, "settings"), text) != NULL)
            return true;
    }
    return false;
}

bool restart_losses_note_settings(const struct group *group,
                                  const json_t *successor, json_t *into)
{
    struct buf unsaved = {0}, left = {0};

    reports_list_unsaved(group, &unsaved);
    list_left_behind(group, successor, &left);
    list_differing(group, successor, buf_text(&unsaved), &left);
    const bool loses = unsaved.len + left.len > 0;

    if (unsaved.len > 0)
        cluster_note(
            into,
            "A restart takes back what only the running servers have: %s. To "
            "keep a setting, first type: hotwarm config %s set NAME=VALUE",
            buf_text(&unsaved), group->name);
    if (is_listed(buf_text(&unsaved), "maxmemory?(-policy)"))
        cluster_note(
            into,
            "If the data have outgrown the file's maxmemory, the next primary "
            "evicts keys at once, "
            "on all nodes, or refuses writes. To keep the keys, first set the "
            "values that this "
            "prints: hotwarm config %s show maxmemory maxmemory-policy",
            group->name);
    if (any_reports(group, "\n" SETTINGS_UNSAVED_ACCOUNT " "))
        cluster_note(into,
                     "To keep a user, first run ACL SAVE on each node; without "
                     "an aclfile, CONFIG REWRITE.");
    if (left.len > 0)
        cluster_note(
            into,
            "The new primary will lack these values of %s: %s. To "
            "give one to all nodes, type: hotwarm config %s set NAME=VALUE",
            tree_get_text(group->primary, "node"), buf_text(&left),
            group->name);
    if (is_listed(buf_text(&left), "default_transaction_read_only"))
        cluster_note(into,
                     "hotwarm config refuses default_transaction_read_only=on. "
                     "If the new primary must get no writes, "
                     "stop the applications first.");
    buf_free(&unsaved);
    buf_free(&left);
    return loses;
}

/* Returns whether clients may depend on them. */
static bool note_scripts(const struct group *group)
{
    const bool used = any_reports(group, "\n" SETTINGS_USES_SCRIPTS);

    if (used)
        cluster_note(
            group->cluster,
            "Clients use EVALSHA, and this restart empties the cache of "
            "scripts. Unless the application sends them again after the "
            "error NOSCRIPT, repeat its SCRIPT LOAD on each node that has "
            "restarted.");
    return used;
}

/* Every switchover has this effect, so it is no reason to ask. */
static void note_statistics(const struct group *group)
{
    if (tree_is(group->tree, "agent", "pgsql") &&
        !sites_is_passive(group->tree))
        cluster_note(
            group->cluster,
            "The new primary will lack the present counters of "
            "pg_stat_user_tables, pg_stat_statements and similar views, which "
            "are not replicated. Autovacuum needs them to find dead rows. "
            "After the restart, type on the new primary, as postgres: "
            "vacuumdb --all --analyze-only");
}

bool restart_losses_note(const struct group *group, const struct call *call)
{
    const bool empties = note_emptied_tables(group);
    const bool forgets = note_scripts(group);
    const bool ends_work =
        note_ended_work(group) && restart_check_refuses_statements(call);

    note_statistics(group);
    return restart_losses_note_settings(
               group, restart_check_choose_successor(group), group->cluster) ||
           ends_work || empties || forgets;
}
