#include "tools/commands/snapshot.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "lib/ocf.h"
#include "lib/result.h"
#include "tools/command.h"
#include "tools/commands/path.h"
#include "tools/facts/group.h"
#include "tools/facts/replica.h"
#include "tools/facts/wording.h"
#include "tools/output/report.h"
#include "tools/output/text.h"

enum {
    ANSWER_MS = 10000,
    /* The daemon sorts all keys before it sends the first one. */
    SILENT_MS = 15 * 60000,
    /*
     * Flush this often, so that a large flush does not hold up the replica's
     * log on the same disk.
     */
    UNFLUSHED = 8 * 1024 * 1024
};

static const char FROM_DISK[] =
    "The replica did not run, so this backup comes from its disk. It lacks "
    "what the group has written without this replica, and may hold writes that "
    "were never acknowledged.";

/* ---- what a backup holds ---- */

json_t *snapshot_tree(const char *file, const struct archive *archive)
{
    json_t *tree = json_object();

    tree_string(tree, "file", file);
    tree_string(tree, "group", archive->group);
    tree_string(tree, "mode", archive->hot ? "hot" : "warm");
    tree_number(tree, "keys", archive->keys);
    tree_number(tree, "epoch", archive->epoch);
    tree_number(tree, "seq", archive->seq);
    tree_number(tree, "taken_ms", archive->taken_ms);
    tree_flag(tree, "from_disk", archive->from_disk);
    return tree;
}

void snapshot_print(const char *file, const struct archive *archive)
{
    time_t taken = (time_t)(archive->taken_ms / 1000);
    char when[64] = "";
    struct tm parts;

    if (gmtime_r(&taken, &parts) != NULL)
        strftime(when, sizeof when, "%F %T UTC", &parts);
    printf("The backup %s holds:\n"
           "    group          %s (%s)\n"
           "    keys           %" PRIu64 "\n"
           "    last entry     epoch %" PRIu64 ", sequence %" PRIu64 "\n"
           "    taken          %s\n",
           file, archive->group, archive->hot ? "hot" : "warm", archive->keys,
           archive->epoch, archive->seq, when);
    if (archive->from_disk)
        text_paragraph(TEXT_DOUBTFUL, "Note: ", "%s", FROM_DISK);
}

/* ---- from a daemon ---- */

static int cannot_write(const struct call *call, int rc)
{
    return report_failure(COMMAND_CANNOT_CREATE, "cannot write %s: %s",
                          call->words[0], path_error(rc));
}

static int cannot_receive(int rc)
{
    return report_failure(
        COMMAND_FAILED,
        "the daemon did not send the whole backup: %s; see its log",
        result_text(rc));
}

/* Exactly so many bytes. 0 or errno. */
static int receive(int socket, void *bytes, size_t len)
{
    struct pollfd more = {.fd = socket, .events = POLLIN};

    for (size_t done = 0; done < len;) {
        ssize_t got = recv(socket, (char *)bytes + done, len - done, 0);
        if (got > 0)
            done += (size_t)got;
        else if (got == 0)
            return ECONNRESET;
        else if (errno != EAGAIN && errno != EINTR)
            return errno;
        else if (poll(&more, 1, SILENT_MS) == 0)
            return ETIMEDOUT;
    }
    return 0;
}

static int receive_line(int socket, char *line, size_t size)
{
    for (size_t len = 0; len < size; len++) {
        int rc = receive(socket, &line[len], 1);
        if (rc != 0)
            return rc;
        if (line[len] == '\n' && len > 0) {
            line[len - 1] = '\0';
            return 0;
        }
    }
    return RESULT_MALFORMED;
}

static int copy(const struct call *call, int socket, int file, uint64_t len)
{
    char piece[64 * 1024];

    for (uint64_t at = 0; at < len; at += sizeof piece) {
        size_t part =
            len - at < sizeof piece ? (size_t)(len - at) : sizeof piece;
        int rc = receive(socket, piece, part);
        if (rc != 0)
            return cannot_receive(rc);
        for (size_t done = 0; done < part;) {
            ssize_t written = write(file, piece + done, part - done);
            if (written < 0)
                return cannot_write(call, errno);
            done += (size_t)written;
        }
        if ((at + part) % UNFLUSHED == 0 && fdatasync(file) < 0)
            return cannot_write(call, errno);
    }
    return COMMAND_GOOD;
}

static int refused(const char *error)
{
    const char *advice = "";

    if (strstr(error, "CLUSTERDOWN") == error)
        advice = "; to save what this replica holds, stop it and try again";
    else if (wording_is_unknown_request(error))
        advice = "; it is older than this tool: restart it";
    return report_failure(COMMAND_FAILED, "the daemon refuses the backup: %s%s",
                          error, advice);
}

/*
 * Reads the socket directly, because ctl.h would hold the whole reply in
 * memory.
 */
static int from_daemon(const struct call *call, int socket, int file)
{
    static const char ask[] = "HOTWARM SNAPSHOT\r\n";
    char line[512] = "";

    if (send(socket, ask, sizeof ask - 1, MSG_NOSIGNAL) < 0 ||
        shutdown(socket, SHUT_WR) < 0)
        return cannot_receive(errno);
    int rc = receive_line(socket, line, sizeof line);
    if (rc != 0)
        return cannot_receive(rc);
    if (line[0] != '$')
        return refused(line + 1);
    int code = copy(call, socket, file, strtoull(line + 1, NULL, 10));
    /* Only CR LF follows. The daemon closes when it is ready for another backup. */
    if (code == COMMAND_GOOD)
        (void)receive(socket, line, sizeof line);
    return code;
}

/* ---- the command ---- */

static int from_disk(const struct call *call, int file)
{
    struct replica replica;
    struct ctl_status status;
    char state_dir[COMMAND_DIR_BYTES];
    struct call located = *call;

    located.state_dir = state_dir;
    if (group_locate(call, state_dir))
        return report_failure(
            COMMAND_FAILED,
            "the replica of group '%s' does not run, and a backup "
            "from its disk would make its start fail; take the "
            "backup on another node, or put this one in standby",
            call->group);
    if (replica_take(&replica, &located) != 0)
        return COMMAND_FAILED;
    replica.backup = file;
    if (replica_do(&replica, "snapshot", &status) != 0)
        return COMMAND_FAILED;
    ctl_status_free(&status);
    return COMMAND_GOOD;
}

static int fetch(const struct call *call, int file)
{
    static const char *const ping[] = {"PING"};
    uint64_t deadline_ms = ocf_now_ms() + ANSWER_MS;
    struct redisReply *reply = NULL;
    char path[PATH_MAX];
    struct ctl *ctl;
    int code = COMMAND_FAILED;

    snprintf(path, sizeof path, "%s/%s.ctl", call->run_dir, call->group);
    int rc = ctl_open(&ctl, path, deadline_ms);
    if (rc == ENOENT || rc == ECONNREFUSED)
        return from_disk(call, file);
    if (rc ==
        0) /* a daemon that hangs is not waited for as long as a backup is */
        rc = ctl_command(ctl, deadline_ms, 1, ping, &reply);
    if (rc == 0)
        code = from_daemon(call, ctl_socket(ctl), file);
    else
        command_error("cannot ask the daemon on %s: %s", path, result_text(rc));
    freeReplyObject(reply);
    ctl_close(ctl);
    return code;
}

/* Why the backup in `file` must not be replaced by that one; NULL: it may. */
static const char *why_keep(int file, const struct archive *newer)
{
    struct archive older;

    if (file < 0 || archive_read(file, &older, NULL) != NULL)
        return NULL;
    if (strcmp(older.group, newer->group) != 0)
        return "it is a backup of another group; give another name";
    if (newer->from_disk &&
        (!older.from_disk || older.epoch > newer->epoch ||
         (older.epoch == newer->epoch && older.seq > newer->seq)))
        return "it may hold more than the disk of this stopped replica; give "
               "another name";
    return NULL;
}

static int save(const struct call *call, struct path *path)
{
    const char *name = call->words[0];
    struct archive archive;

    if (path->file >= 0 && lseek(path->file, 0, SEEK_END) != 0 &&
        !archive_is_one(path->file))
        return report_failure(
            COMMAND_CANNOT_CREATE,
            "%s exists and is not a backup of hotwarm; give another name",
            name);
    int rc = path_draft(path);
    if (rc != 0)
        return cannot_write(call, rc);
    int code = fetch(call, path->draft);
    if (code != COMMAND_GOOD)
        return code;
    const char *why = archive_read(path->draft, &archive, NULL);
    if (why == NULL)
        why = why_keep(path->file, &archive);
    if (why != NULL)
        return report_failure(COMMAND_FAILED, "%s was not written: %s", name,
                              why);
    rc = path_publish(path);
    if (rc != 0)
        return cannot_write(call, rc);
    if (report_is_text())
        snapshot_print(name, &archive);
    report_result("backup", snapshot_tree(name, &archive), NULL);
    return COMMAND_GOOD;
}

static int snapshot_run(const struct call *call)
{
    struct path path;
    int rc = path_open(&path, call->words[0]);
    int code = rc == 0 ? save(call, &path) : cannot_write(call, rc);

    path_close(&path);
    return code;
}

const struct command command_snapshot = {
    .name = "snapshot",
    .words = "GROUP FILE",
    .summary =
        "Writes a backup of the group's data to FILE, while the group serves.",
    .details =
        "The backup holds every write that was acknowledged before the "
        "command. Any replica can supply it, if it reaches a majority. If this "
        "node's replica does not run, the backup comes from its disk, and the "
        "command reports that.\n\n"
        "FILE gets mode 0600. An older backup there is replaced once the new "
        "one is complete. Exit status 73: FILE cannot be written.",
    .run = snapshot_run,
};
