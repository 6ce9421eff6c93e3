/* hotwarm backup: its command line, and its result. */
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/backup/backup.h"
#include "tools/commands/confirm.h"
#include "tools/facts/lines.h"
#include "tools/facts/sites.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { STANZA_BYTES = 64 };

static const struct usage_option options[BACKUP_OPTIONS] = {
    [BACKUP_CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [BACKUP_REPOSITORY] = {.name = "repository",
                           .value = "DIR",
                           .text =
                               "A directory that all nodes share. Without it: "
                               "the one in use, or " BACKUP_DIRECTORY
                               ". For PostgreSQL, it replaces "
                               "repo1-path in pgbackrest.conf, and restore and "
                               "test also take repo2, and so on."},
    [BACKUP_STANZA] = {.name = "stanza",
                       .value = "NAME",
                       .text = "The database's name in the repository. Without "
                               "it: the one in use, or the resource's."},
    [BACKUP_KEEP] = {.name = "keep",
                     .value = "N",
                     .text = "setup: how many full backups are kept. Without "
                             "it: as many as are kept now, or 2 for PostgreSQL "
                             "and 7 for others.",
                     .low = 1,
                     .high = 9999},
    [BACKUP_EVERY] = {.name = "every",
                      .value = "HOURS",
                      .text = "setup: the time between backups; 0: no timer.",
                      .fallback = "24",
                      .high = 168},
    [BACKUP_HOUR] = {.name = "hour",
                     .value = "HOUR",
                     .text = "setup: the local time from which that counts.",
                     .fallback = "2",
                     .high = 23},
    [BACKUP_TEST_EVERY] = {.name = "test-every",
                           .value = "DAYS",
                           .text = "setup: the time between tests of a "
                                   "restore; 0: no timer. Without it: as now.",
                           .high = 35},
    [BACKUP_BARE] = {.name = "without-redundancy",
                     .text = "setup: as for restart; two nodes need it."},
    [BACKUP_LONG] = {.name = "long-statements",
                     .value = "WHAT",
                     .text = "setup: as for restart.",
                     .words = {"refuse", "end"},
                     .fallback = "refuse"},
    [BACKUP_FULL] = {.name = "full", .text = "run: takes a full backup."},
    [BACKUP_TO] = {.name = "to",
                   .value = "TIME",
                   .text = "restore: a time with its zone, or latest."},
    [BACKUP_REPLACE] = {.name = "replace",
                        .text = "restore: the copy becomes the database."},
    [BACKUP_NODE] = {.name = "node",
                     .value = "NODE",
                     .text = "restore, test: where. Without it: a standby."},
};

static int run(struct backup *backup)
{
    const struct order *order = &backup->order;
    const bool checks = backup->given[BACKUP_CHECK] != NULL,
               full = backup->given[BACKUP_FULL] != NULL;
    int code = COMMAND_GOOD;

    tree_string(backup->result, "node", backup_choose_worker(backup));
    const char *node = tree_get_text(backup->result, "node");

    if (!backup->pgbackrest &&
        !tree_has(order->parameters, "backup_repository"))
        return report_failure(
            COMMAND_UNSAFE,
            "%s has no repository: type hotwarm backup %s setup", order->name,
            order->name);
    backup->order.timeout_s = BACKUP_LONG_S;
    if (checks || full)
        code = BACKUP_TASK(backup, node, "backup-run", "check",
                           full ? "full" : NULL);
    if (code != COMMAND_GOOD)
        return code;
    /* It is an estimate, so only a check fails for it. */
    if (checks && *backup_answer(backup, "overfills") != '\0')
        return report_failure(COMMAND_UNSAFE, "%s: %s", node,
                              backup_answer(backup, "overfills"));
    const bool overfills = full && backup_warn_of(backup, "overfills"),
               shortens = full && backup_warn_of(backup, "shortens");

    if ((overfills || shortens) && !checks &&
        !confirm_on_terminal(order->call, order->name))
        return COMMAND_UNSAFE;
    if (!checks)
        code = backup_run(backup, node, full ? "full" : "auto");
    backup_take(backup, "label");
    if (tree_has(backup->result, "label"))
        tree_text(backup->result, "summary", "%s has taken the backup %s.",
                  node, backup_answer(backup, "label"));
    return code;
}

static const struct action {
    const char *name, *options;
    bool needs_primary;
    int (*run)(struct backup *backup);
} actions[] = {
    {"setup",
     "check repository stanza keep every hour test-every without-redundancy "
     "long-statements",
     true, backup_setup},
    {"run", "check full", true, run},
    {"test", "check repository stanza node", false, backup_restore},
    {"restore", "check repository stanza node to replace", false,
     backup_restore},
    {"discard", "check", false, backup_discard},
    {0}};

static int check_line(struct backup *backup, const struct action *action)
{
    const char *to = backup->given[BACKUP_TO],
               *path = backup->given[BACKUP_REPOSITORY],
               *stanza = backup->given[BACKUP_STANZA];
    const char *fault = backup_time_parse(to != NULL ? to : "latest",
                                          time(NULL), backup->target);

    if (action->name == NULL)
        return report_failure(COMMAND_USAGE,
                              "the resource must be followed by setup, run, "
                              "test, restore or discard");
    for (size_t i = 0; i < BACKUP_OPTIONS; i++) {
        if (backup->given[i] != NULL &&
            !lines_has_word(action->options, options[i].name))
            return report_failure(COMMAND_USAGE, "%s does not take --%s",
                                  action->name, options[i].name);
    }
    if (fault != NULL || (to == NULL && lines_has_word(action->options, "to")))
        return report_failure(COMMAND_USAGE,
                              "--to %s; give a time such as '2026-03-01 "
                              "12:00:00+01', or latest",
                              fault != NULL ? fault : "is missing");
    if (path != NULL && action->run == backup_restore &&
        fnmatch("repo[1-9]?([0-9])?([0-9])", path, FNM_EXTMATCH) == 0)
        path = NULL;
    if (path != NULL && (strlen(path) >= COMMAND_DIR_BYTES || *path != '/' ||
                         fnmatch("*[!-A-Za-z0-9_./+@:]*", path, 0) == 0))
        return report_failure(
            COMMAND_USAGE,
            "--repository must be an absolute path of "
            "letters, digits and -_.+@:; for PostgreSQL, set any other in "
            "/etc/pgbackrest.conf. restore and test also "
            "take a name from there, such as repo2");
    if (stanza != NULL &&
        (strlen(stanza) > STANZA_BYTES ||
         fnmatch("[A-Za-z0-9_]*([-A-Za-z0-9_.])", stanza, FNM_EXTMATCH)))
        return report_failure(
            COMMAND_USAGE,
            "--stanza is '%s', but must have 1 to %d "
            "letters, digits or -_. and not begin with - or .",
            stanza, STANZA_BYTES);
    return COMMAND_GOOD;
}

static void print(const json_t *result)
{
    if (tree_has(result, "reached") && tree_is(result, "verdict", "done"))
        text_plain("The last restored commit is of %s.",
                   tree_get_text(result, "reached"));
    if (tree_is(result, "verdict", "possible"))
        text_paragraph(TEXT_GOOD, "Yes: ", "it is possible.");
    if (tree_has(result, "summary"))
        text_paragraph(TEXT_GOOD, "Done: ", "%s",
                       tree_get_text(result, "summary"));
    text_command(result, 6);
}

static int act(struct backup *backup, const struct action *action)
{
    const char *name = backup->order.name;
    const bool checks = backup->given[BACKUP_CHECK] != NULL;
    const uint64_t begin_ms = ocf_now_ms();

    if (!sites_is_passive(backup->group.tree))
        snprintf(backup->primary, sizeof backup->primary, "%s",
                 tree_get_text(backup->group.primary, "node"));
    if (action->needs_primary && *backup->primary == '\0')
        return report_failure(COMMAND_UNSAFE,
                              "%s has no primary in this cluster; see hotwarm "
                              "explain %s",
                              name, name);
    snprintf(backup->token, sizeof backup->token, "hotwarm-%" PRIu64 "-%d",
             (uint64_t)time(NULL), (int)getpid());
    backup->result = json_pack("{ssss}", "name", name, "action", action->name);
    const int code = action->run(backup);

    tree_string(backup->result, "verdict",
                code == COMMAND_GOOD ? (checks ? "possible" : "done")
                : checks || code == COMMAND_UNSAFE ? "refused"
                                                   : "failed");
    tree_number(backup->result, "took_ms", ocf_now_ms() - begin_ms);
    report_result("database_backup", backup->result, print);
    return code;
}

static int check_resource(struct backup *backup, const json_t *resource)
{
    const char *path = backup->given[BACKUP_REPOSITORY];

    backup->pgbackrest = tree_is(resource, "agent", "pgsql");
    if (!backup->pgbackrest && !tree_is(resource, "agent", "mysql") &&
        !tree_is(resource, "agent", "redis"))
        return report_failure(COMMAND_USAGE,
                              "the command is for a database; see hotwarm "
                              "snapshot for a replica group");
    if (!backup->pgbackrest && path != NULL && *path != '/')
        return report_failure(COMMAND_USAGE,
                              "--repository is '%s', but must be an absolute "
                              "path: only PostgreSQL has named repositories",
                              path);
    return COMMAND_GOOD;
}

static int backup_command_run(const struct call *call)
{
    struct backup backup = {.given = call->given};
    const struct action *action = actions;
    const json_t *resource;

    while (action->name != NULL && strcmp(action->name, call->words[1]) != 0)
        action++;
    if (check_line(&backup, action) != COMMAND_GOOD)
        return COMMAND_USAGE;
    setvbuf(stdout, NULL, _IOLBF, 0);
    json_t *cluster = cluster_read();
    int code = cluster_find_resource(cluster, call->words[0], &resource);

    if (code == COMMAND_GOOD)
        code = check_resource(&backup, resource);
    if (code == COMMAND_GOOD) {
        code = order_open(&backup.order, call, cluster, resource,
                          action->run == backup_setup ? "backup" : "restore");
        group_read_resource(&backup.group, cluster, call, resource);
        if (code == COMMAND_GOOD)
            code = act(&backup, action);
        group_free(&backup.group);
        order_close(&backup.order);
    }
    json_decref(cluster);
    return code;
}

const struct command command_backup = {
    .name = "backup",
    .words = "RESOURCE ACTION",
    .summary = "Backs up and restores a database. "
               "ACTION is setup, run, test, restore or discard.",
    .details =
        "setup takes a backup, and has one taken every day. It turns on the "
        "archive of PostgreSQL's WAL, which restarts the servers in turn, "
        "or that of MariaDB's and MySQL's binary log. run takes a backup now. "
        "test restores "
        "the latest state, and checks it.\n\n"
        "restore starts a read-only copy beside the database, and discard "
        "deletes it. With --replace, the database restarts with that copy, "
        "after you type the name of the resource or give it with --confirm. "
        "The old data are kept. discard gives up an interrupted "
        "replacement.\n\n"
        "Type it as root on any node, and again after an interruption.",
    .options = options,
    .option_count = BACKUP_OPTIONS,
    .run = backup_command_run,
};
