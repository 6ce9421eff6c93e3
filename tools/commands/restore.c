#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/command.h"
#include "tools/commands/confirm.h"
#include "tools/commands/path.h"
#include "tools/commands/snapshot.h"
#include "tools/facts/group.h"
#include "tools/facts/replica.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum { OPTION_CHECK, OPTION_NODE, OPTIONS };

static const struct usage_option options[OPTIONS] = {
    [OPTION_CHECK] = {.name = "check",
                      .text = "Only checks that FILE is complete and "
                              "undamaged, and shows what it contains."},
    [OPTION_NODE] =
        {.name = "node-id",
         .value = "N",
         .text = "This node's id in corosync.conf. Needed only if Corosync "
                 "does not run. For a standalone daemon it is 1.",
         .low = 1,
         .high = UINT32_MAX},
};

/* Takes the lock, and prints what would be replaced. */
static bool print_replaced(struct replica *replica, const struct call *call)
{
    struct ctl_status status;

    if (replica_take(replica, call) != 0 ||
        replica_do(replica, "status", &status) != 0)
        return false;
    if (strcmp(replica_get(&status, "holds"), "1") == 0)
        printf("It replaces the replica in %s, which holds:\n"
               "    last entry     epoch %s, sequence %s\n",
               call->state_dir, replica_get(&status, "last_epoch"),
               replica_get(&status, "last_seq"));
    ctl_status_free(&status);
    return true;
}

static void warn(const struct call *call)
{
    printf(
        "\nAfter restore, '%s' is a new group with the data of this backup.\n",
        call->group);
    text_paragraph(TEXT_PLAIN, "  * ",
                   "All writes to '%s' that the backup does not hold are LOST.",
                   call->group);
    text_paragraph(
        TEXT_PLAIN, "  * ",
        "Restore on this node only. Replicas of '%s' on other nodes must be "
        "off now, and stay off until you reset each one (`hotwarm reset %s`): "
        "together they could serve clients with the old data.",
        call->group, call->group);
    text_paragraph(TEXT_PLAIN, "  * ",
                   "Lock tokens continue from the backup, so they may repeat. "
                   "Database records are rolled back too: do not restore a "
                   "group whose databases have changed since the backup.");
    putchar('\n');
}

/* Creates the directory as the first start of the resource would. */
static bool make_state_dir(const struct call *call)
{
    struct account owner = {geteuid(), getegid()};
    char error[512];
    int dir = -1;

    if ((owner.uid == 0 &&
         places_account(call->user, &owner, error, sizeof error) != 0) ||
        places_state_dir(call->state_dir, &owner, &dir, error, sizeof error) !=
            0) {
        command_error("%s", error);
        return false;
    }
    close(dir);
    return true;
}

static void print_restored(const struct call *call,
                           const struct archive *archive,
                           const struct ctl_status *status)
{
    json_t *result = json_object();

    printf("restored: this replica is the only voter of a new group\n"
           "What it held before, if anything, is in %s\n"
           "Start '%s' with mode=%s. Replicas without data then join it.\n",
           replica_get(status, "aside"), call->group,
           archive->hot ? "hot" : "warm");
    tree_string(result, "group", call->group);
    tree_string(result, "group_uuid", replica_get(status, "group_uuid"));
    tree_string(result, "aside", replica_get(status, "aside"));
    json_object_set_new(result, "backup",
                        snapshot_tree(call->words[0], archive));
    report_result("restore", result, NULL);
}

static int restore(const struct call *call, const struct archive *archive,
                   int file)
{
    struct replica replica;
    struct ctl_status status;
    struct stat dir;
    bool is_new = lstat(call->state_dir, &dir) < 0 && errno == ENOENT;

    if (!is_new && !print_replaced(&replica, call))
        return COMMAND_FAILED;
    if (is_new)
        printf("It goes into the new directory %s\n", call->state_dir);
    warn(call);
    if (!confirm_group(call))
        return COMMAND_FAILED;
    if (is_new && (!make_state_dir(call) || replica_take(&replica, call) != 0))
        return COMMAND_FAILED;
    replica.backup = file;
    replica.node = call->given[OPTION_NODE];
    if (replica_do(&replica, "restore", &status) != 0)
        return COMMAND_FAILED;
    print_restored(call, archive, &status);
    ctl_status_free(&status);
    return COMMAND_GOOD;
}

/*
 * The file is checked before the daemon gets its descriptor. Otherwise the
 * daemon's user could read a file of root's that is no backup.
 */
static int check_and_restore(const struct call *call, int file)
{
    const char *name = call->words[0];
    char state_dir[COMMAND_DIR_BYTES];
    struct call located = *call;
    struct archive archive;
    const char *why = archive_read(file, &archive, NULL);

    if (why != NULL)
        return report_failure(COMMAND_BAD_DATA, "%s: %s; nothing was changed",
                              name, why);
    snapshot_print(name, &archive);
    if (call->given[OPTION_CHECK] != NULL) {
        report_result("backup", snapshot_tree(name, &archive), NULL);
        return COMMAND_GOOD;
    }
    group_locate(call, state_dir);
    located.state_dir = state_dir;
    return restore(&located, &archive, file);
}

static int restore_run(const struct call *call)
{
    struct path path;
    int rc = path_open(&path, call->words[0]), code = COMMAND_NO_INPUT;

    if (rc == 0 && path.file >= 0)
        code = check_and_restore(call, path.file);
    else
        command_error("cannot read %s: %s", call->words[0],
                      path_error(rc != 0 ? rc : ENOENT));
    path_close(&path);
    return code;
}

const struct command command_restore = {
    .name = "restore",
    .words = "GROUP FILE",
    .summary = "Makes this node's replica a new group with the data of the "
               "backup FILE. The replica must not run.",
    .details =
        "The backup may come from a group of another name, or from another "
        "cluster. Restore on one node, and reset the replicas of GROUP on the "
        "others: they then join. Exit status 65: FILE is damaged, incomplete "
        "or no backup; 66: it cannot be read.\n\n" CONFIRM_HELP,
    .options = options,
    .option_count = OPTIONS,
    .run = restore_run,
};
