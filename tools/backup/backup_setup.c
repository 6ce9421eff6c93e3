/* hotwarm backup setup: checks the repository on all nodes, and turns on the archive and the timer. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/backup/backup.h"
#include "tools/commands/confirm.h"
#include "tools/config/config_change.h"
#include "tools/config/config_state.h"
#include "tools/facts/reports.h"
#include "tools/output/report.h"
#include "tools/setup/setup_cib.h"

struct plan {
    char archive[2 * BACKUP_TEXT_BYTES], timeout[48];
    const char *settings[4];
    json_t *changes; /* of the parameters */
    bool asks;       /* backups are deleted or abandoned */
};

/* Without a given value, a parameter that is set stays as it is. */
static void choose(struct order *order, struct plan *plan, const char *name,
                   const char *given, const char *fallback)
{
    const char *old = cluster_parameter(order->resource, name);
    const char *value = given != NULL ? given : *old != '\0' ? old : fallback;

    if (strcmp(value, old) != 0)
        tree_string(plan->changes, name, value);
    json_object_update(order->parameters, plan->changes);
}

/* Leaves the primary's answer first. */
static int check_nodes(struct backup *backup)
{
    struct buf nodes = {0};

    if (BACKUP_TASK(backup, backup->primary, "backup-probe", backup->token) !=
        COMMAND_GOOD)
        return COMMAND_UNSAFE;
    buf_printf(&nodes, "%s", backup->primary);
    TREE_EACH (instance, backup->order.resource, "instances") {
        if (!tree_is(instance, "node", backup->primary))
            buf_printf(&nodes, " %s", tree_get_text(instance, "node"));
    }
    const int code =
        BACKUP_TASK(backup, buf_text(&nodes), "backup-check", backup->token);

    buf_free(&nodes);
    return code == COMMAND_GOOD ? code : COMMAND_UNSAFE;
}

static long timeout_s_of(const struct order *order, size_t answer)
{
    return strtol(
        tree_get_text(order->answers[answer].values, "archive_timeout"), NULL,
        10);
}

/*
 * After check_nodes: if the primary has no archive_timeout, all get the shortest
 * that is set. A resumed setup must decide and spell it the same. The primary's
 * own may be from ALTER SYSTEM, which no file overrides, so that is left alone.
 */
static void plan_timeout(struct backup *backup, struct plan *plan)
{
    enum { DEFAULT_S = 300 };
    const struct order *order = &backup->order;
    const bool sets = *order_noted(order, CONFIG_ID) != '\0'
                          ? *order_noted(order, "timeout") != '\0'
                          : timeout_s_of(order, 0) == 0;
    long shortest_s = 0;

    char uneven[BACKUP_TEXT_BYTES];

    snprintf(uneven, sizeof uneven,
             "Only some nodes have an archive_timeout. After a failover, "
             "commits can wait without a limit for the archive. Type: "
             "hotwarm config %s set archive_timeout=SECONDS",
             order->name);
    for (size_t i = 0; i < order->count; i++) {
        const long seconds = timeout_s_of(order, i);

        if (seconds == 0 && !sets)
            backup_warn(backup, order->answers[i].node, uneven);
        if (seconds > 0 && (shortest_s == 0 || seconds < shortest_s))
            shortest_s = seconds;
    }
    if (shortest_s == 0 || shortest_s == DEFAULT_S)
        strcpy(plan->timeout, "archive_timeout=5min");
    else
        snprintf(plan->timeout, sizeof plan->timeout, "archive_timeout=%lds",
                 shortest_s);
    if (sets)
        plan->settings[2] = plan->timeout;
}

static int plan_pgbackrest(struct backup *backup, struct plan *plan)
{
    struct order *order = &backup->order;
    const char *const *given = backup->given;
    char stanza[BACKUP_TEXT_BYTES];

    if (BACKUP_TASK(backup, backup->primary, "backup-commands",
                    given[BACKUP_REPOSITORY] != NULL ? given[BACKUP_REPOSITORY]
                                                     : "",
                    given[BACKUP_STANZA]) != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    snprintf(stanza, sizeof stanza, "--stanza=%s ",
             given[BACKUP_STANZA] != NULL ? given[BACKUP_STANZA] : "");
    if (given[BACKUP_STANZA] != NULL &&
        strstr(backup_answer(backup, "archive"), stanza) == NULL)
        return report_failure(COMMAND_UNSAFE,
                              "%s has an older hotwarm, which does not take "
                              "--stanza; upgrade it first",
                              backup->primary);
    plan->asks = backup_warn_of(backup, "abandons");
    snprintf(plan->archive, sizeof plan->archive, "archive_command=%s",
             backup_answer(backup, "archive"));
    choose(order, plan, "restore_command", backup_answer(backup, "restore"),
           "");
    choose(order, plan, "backup_keep", given[BACKUP_KEEP], "");
    const int code = check_nodes(backup);

    choose(order, plan, "backup_keep", given[BACKUP_KEEP],
           backup_answer(backup, "keep"));
    if (code == COMMAND_GOOD)
        plan_timeout(backup, plan);
    return code;
}

/* Only the primary is asked whose backups a repository has. New nodes may have got the parameter from a saved configuration. */
static int plan_directory(struct backup *backup, struct plan *plan)
{
    struct order *order = &backup->order;
    const char *old = cluster_parameter(order->resource, "backup_repository");
    char *path = backup_repository(backup), text[2 * BACKUP_TEXT_BYTES];

    choose(order, plan, "backup_repository", path, "");
    choose(order, plan, "backup_keep", backup->given[BACKUP_KEEP], "7");
    free(path);
    const bool is_new = tree_has(plan->changes, "backup_repository");

    if (check_nodes(backup) != COMMAND_GOOD ||
        BACKUP_TASK(backup, backup->primary, "backup-check", backup->token,
                    "new") != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    plan->asks = is_new && backup_warn_of(backup, "exposes");
    if (!is_new || *old == '\0')
        return COMMAND_GOOD;
    snprintf(text, sizeof text,
             "The present backups stay where they are, but are not continued "
             "and no longer expire. To restore an "
             "earlier time than now, you must then add --stanza %s "
             "--repository %.*s",
             strrchr(old, '/') + 1, (int)(strrchr(old, '/') - old), old);
    backup_warn(backup, backup->primary, text);
    plan->asks = true;
    return COMMAND_GOOD;
}

static int make_plan(struct backup *backup, struct plan *plan)
{
    struct order *order = &backup->order;
    const char *const *given = backup->given;
    const int code = backup->pgbackrest ? plan_pgbackrest(backup, plan)
                                        : plan_directory(backup, plan);
    char every[32];

    snprintf(every, sizeof every, "%uh",
             (unsigned)command_number(order->call, BACKUP_EVERY));
    choose(order, plan, "backup_every",
           given[BACKUP_EVERY] != NULL ? every : NULL, every);
    choose(order, plan, "backup_hour", given[BACKUP_HOUR], "");
    if (given[BACKUP_TEST_EVERY] != NULL) {
        snprintf(every, sizeof every, "%uh",
                 24 * (unsigned)command_number(order->call, BACKUP_TEST_EVERY));
        choose(order, plan, "backup_test_every", every, "");
    }
    if (code == COMMAND_GOOD && backup_warn_of(backup, "shortens"))
        plan->asks = true;
    BACKUP_TASK(backup, backup->primary, "backup-probe");
    return code;
}

static bool would_restart(const struct setup_cib *cib, const char *resource,
                          json_t *changes)
{
    for (void *at = json_object_iter(changes); at != NULL;
         at = json_object_iter_next(changes, at)) {
        if (setup_cib_would_restart(cib, resource, json_object_iter_key(at)))
            return true;
    }
    return false;
}

static int set_parameters(const struct order *order, json_t *changes)
{
    json_t *tasks = json_pack("[{sssssO}]", "kind", "parameters", "id",
                              order->name, "values", changes);
    struct setup_cib *cib = setup_cib_read();
    int code = COMMAND_UNSAFE;

    if (cib == NULL)
        command_error("Pacemaker does not answer; type the command again");
    else if (would_restart(cib, order->name, changes))
        command_error("an older hotwarm has started the servers; type hotwarm "
                      "restart %s, and then this command again",
                      order->name);
    else
        code = setup_cib_apply(cib, tasks);
    if (cib != NULL)
        setup_cib_free(cib);
    json_decref(tasks);
    return code;
}

/* Until then, the status says that there is no backup. */
static void await_report(const struct order *order)
{
    struct group group;

    group_read_now(&group, order->call, order->name, false);
    reports_refresh(&group, order->call->run_dir, false);
    group_free(&group);
}

static int turn_on_archive(struct backup *backup, const struct plan *plan)
{
    struct order *order = &backup->order;
    /* Only a stanza shows whether each node has the repository's key. */
    int code = check_nodes(backup);

    BACKUP_TASK(backup, backup->primary, "backup-probe");
    if (code != COMMAND_GOOD)
        return code;
    if (order_note(order, "timeout", plan->settings[2] != NULL ? "1" : "") ||
        order_begin_as_typed(order))
        return COMMAND_FAILED;
    code = config_change_settings(order, plan->settings, false);
    if (code == COMMAND_GOOD && json_object_size(plan->changes) > 0)
        code = set_parameters(order, plan->changes);
    /* Only settings that differ between the nodes need keep other commands out. */
    if (*order_noted(order, CONFIG_ID) == '\0' &&
        order_finish(order) != COMMAND_GOOD)
        return COMMAND_FAILED;
    return code;
}

static int apply(struct backup *backup, const struct plan *plan)
{
    struct order *order = &backup->order;
    int code = COMMAND_GOOD;

    if (plan->asks && !confirm_on_terminal(order->call, order->name))
        return COMMAND_UNSAFE;
    if (BACKUP_TASK(backup, backup->primary, "backup-create"))
        return COMMAND_FAILED;
    if (backup->pgbackrest)
        code = turn_on_archive(backup, plan);
    else if (json_object_size(plan->changes) > 0)
        code = set_parameters(order, plan->changes);
    if (code != COMMAND_GOOD)
        return code;
    if (backup_await_primary(backup) ||
        backup_run(backup, backup_choose_worker(backup), "first"))
        return COMMAND_FAILED;
    backup_take(backup, "label");
    await_report(order);
    tree_text(backup->result, "summary",
              "%s %shas the backup %s (backup_every=%s). "
              "%sNow try a restore:",
              order->name,
              backup->pgbackrest ? "archives its WAL, and "
              : tree_is(order->resource, "agent", "mysql")
                  ? "archives its binary log, and "
                  : "",
              backup_answer(backup, "label"),
              tree_get_text(order->parameters, "backup_every"),
              tree_has(order->parameters, "site_nodes")
                  ? "The other site needs its own setup once it is active. "
                  : "");
    tree_text(backup->result, "command", "hotwarm backup %s test", order->name);
    return code;
}

int backup_setup(struct backup *backup)
{
    struct order *order = &backup->order;
    const bool checks = backup->given[BACKUP_CHECK] != NULL;
    struct plan plan = {.settings = {"archive_mode=on", plan.archive},
                        .changes = json_object()};
    int code = checks ? order_check(order) : order_hold(order);

    if (code == COMMAND_GOOD)
        code = make_plan(backup, &plan);
    if (code == COMMAND_GOOD && !checks)
        code = apply(backup, &plan);
    else if (code == COMMAND_GOOD && backup->pgbackrest)
        code = config_change_settings(order, plan.settings, true);
    json_decref(plan.changes);
    return code;
}
