#include "agents/database/routing/role_command.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/file.h>
#include <syslog.h>
#include <unistd.h>

#include <xxhash.h>

#include "agents/common/launch.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/rules/site.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/buf.h"
#include "lib/shorten.h"

enum { POLL_MS = 20, RETRY_MS = 200, GROUP_MS = 2000, KILL_MS = 1000 };

struct call {
    char role[16]; /* "": none is wanted */
    uint64_t term;
};

static struct call read_wanted(const struct ocf *ocf)
{
    char note[RUN_DIR_NOTE_BYTES], *rest;
    struct call call = {
        .term = strtoull(run_dir_read_note(ocf, ROLE_COMMAND_WANTED, note),
                         &rest, 10)};

    snprintf(call.role, sizeof call.role, "%s", rest + strspn(rest, " "));
    return call;
}

static bool is_primary(const struct call *call)
{
    return strcmp(call->role, "primary") == 0;
}

static bool is_wanted(const struct ocf *ocf, const struct call *call)
{
    struct call now = read_wanted(ocf);

    return strcmp(now.role, call->role) == 0 &&
           (now.term == call->term || !is_primary(call));
}

/*
 * The text that notes a call as done. It includes a hash of the command, so
 * that a changed command is called again for the same role.
 */
static const char *receipt(const struct ocf *ocf, const struct call *call,
                           char text[RUN_DIR_NOTE_BYTES])
{
    const char *command = ocf_text(ocf, DATABASE_ROLE_COMMAND);

    snprintf(text, RUN_DIR_NOTE_BYTES, "%s %" PRIx64, call->role,
             (uint64_t)XXH64(command, strlen(command),
                             is_primary(call) ? call->term : 0));
    return text;
}

static bool is_due(const struct ocf *ocf, const struct call *call)
{
    char done[RUN_DIR_NOTE_BYTES], text[RUN_DIR_NOTE_BYTES];

    return call->role[0] != '\0' &&
           strcmp(run_dir_read_note(ocf, ROLE_COMMAND_DONE, done),
                  receipt(ocf, call, text)) != 0;
}

/* --- in an action or a step --- */

static void want(const struct ocf *ocf, const char *role, uint64_t term)
{
    if (run_dir_note(ocf, ROLE_COMMAND_WANTED, "%" PRIu64 " %s", term, role))
        process_start(ocf, PROCESS_ROLE);
}

void role_command_note(const struct ocf *ocf, bool primary, uint64_t term)
{
    /* The command may have been changed while the server was stopped. */
    if (strcmp(ocf_action_name(ocf), "start") == 0)
        process_save(ocf, PROCESS_ROLE);
    want(ocf, primary ? "primary" : "standby", term);
}

void role_command_resign(const struct ocf *ocf)
{
    struct call call = read_wanted(ocf);

    if (is_primary(&call))
        want(ocf, "standby", call.term);
}

void role_command_stop(const struct ocf *ocf)
{
    struct call call = read_wanted(ocf);

    if (call.role[0] != '\0')
        want(ocf, "stopped", call.term);
}

void role_command_tend(const struct ocf *ocf)
{
    struct call call = read_wanted(ocf);

    if (ocf_given(ocf, DATABASE_ROLE_COMMAND)) {
        process_save(ocf, PROCESS_ROLE);
        if (is_due(ocf, &call))
            process_start(ocf, PROCESS_ROLE);
    } else if (call.role[0] != '\0') {
        process_end(ocf, PROCESS_ROLE);
    }
}

/* --- in its own process --- */

/*
 * Whether the running call must be killed. A call for `primary` that ends late
 * would send clients to the wrong node. Any other call must not delay one for
 * `primary`, for which clients are waiting.
 */
static bool is_superseded(const struct ocf *ocf, const struct call *call)
{
    struct call now = read_wanted(ocf);

    return (is_primary(call) || is_primary(&now)) && !is_wanted(ocf, call);
}

/*
 * Asks the record whether this node is the primary. The run directory is no
 * proof: a node that is cut off still has the role there.
 */
static bool is_confirmed(const struct ocf *ocf, const struct call *call,
                         const char *self)
{
    struct record_store_conn store;
    struct record record;
    bool confirmed;

    record_store_open(&store, ocf_text(ocf, DATABASE_GROUP), ocf_instance(ocf),
                      ocf_now_ms() + GROUP_MS);
    confirmed = record_store_group.read(&store, &record) == 0 &&
                site_term_name(&record) == call->term && !record.ending &&
                record_is_primary(&record, self) && site_may_open(&record);
    record_store_close(&store);
    return confirmed && is_wanted(ocf, call);
}

/* In a process group of its own, and without the agent's environment. */
static int launch_command(const struct ocf *ocf, const struct call *call,
                          const char *self, struct launch *launch)
{
    struct argv argv = {0};
    int rc;

    argv_add(&argv, "/usr/bin/env");
    argv_add(&argv, "HOTWARM_ROLE=%s", call->role);
    argv_add(&argv, "HOTWARM_NODE=%s", self);
    argv_add(&argv, "HOTWARM_TERM=%" PRIu64, call->term);
    argv_add(&argv, "HOTWARM_RESOURCE=%s", ocf_instance(ocf));
    ARGV_ADD(&argv, "setsid", "/bin/sh", "-c",
             ocf_text(ocf, DATABASE_ROLE_COMMAND));
    rc = launch_start_as(launch, argv.words, 0, -1);
    argv_free(&argv);
    return rc;
}

/* `why` stays empty after a success. */
static void run(const struct ocf *ocf, const struct call *call,
                const char *self, struct buf *why)
{
    uint64_t ms = (uint64_t)ocf_number(ocf, DATABASE_ROLE_TIMEOUT);
    uint64_t until_ms = ocf_now_ms() + ms;
    struct launch launch;
    int rc;

    while (is_primary(call) && !is_confirmed(ocf, call, self)) {
        if (ocf_now_ms() >= until_ms || is_superseded(ocf, call)) {
            buf_printf(why, "was not called: the replica group has not "
                            "confirmed that role");
            return;
        }
        poll(NULL, 0, RETRY_MS);
    }
    until_ms = ocf_now_ms() + ms;
    rc = launch_command(ocf, call, self, &launch);
    if (rc != 0) {
        buf_printf(why, "cannot start: %s", strerror(rc));
        return;
    }
    while (!launch.ended && ocf_now_ms() < until_ms &&
           !is_superseded(ocf, call))
        launch_poll(&launch, POLL_MS);
    if (!launch.ended) {
        kill(launch.pid, SIGKILL);
        kill(-launch.pid, SIGKILL);
        buf_printf(why, "was killed %s",
                   is_superseded(ocf, call) ? "at the end of that role"
                                            : "after role_timeout");
    } else if (launch.status != 0) {
        buf_printf(why, "has failed with status %d", launch.status);
    }
    launch_finish(&launch, ocf_now_ms() + KILL_MS);
    if (why->len > 0 && launch.len > 0)
        buf_printf(
            why, ": %s",
            ocf_one_line(shorten(launch.line, OCF_REASON_MAX), OCF_REASON_MAX));
}

static void call_once(const struct ocf *ocf, const struct call *call,
                      const char *self)
{
    char text[RUN_DIR_NOTE_BYTES];
    struct buf why = {0};
    bool failed;

    run_dir_remove(ocf, ROLE_COMMAND_DONE);
    run(ocf, call, self, &why);
    failed = why.len > 0;
    snprintf(text, sizeof text, "role_command for %s in term %" PRIu64 " %s",
             call->role, call->term, failed ? buf_text(&why) : "has succeeded");
    buf_free(&why);
    ocf_log(ocf, failed ? LOG_WARNING : LOG_NOTICE, "%s", text);
    if (!failed) {
        run_dir_remove(ocf, ROLE_COMMAND_FAILURE);
        run_dir_note(ocf, ROLE_COMMAND_DONE, "%s", receipt(ocf, call, text));
    } else if (is_wanted(ocf, call)) {
        run_dir_note(ocf, ROLE_COMMAND_FAILURE, "%s", text);
    }
}

/*
 * A process that finds the lock taken exits, and relies on the holder to notice
 * the new role. So the holder looks at the wanted role once more after it has
 * released the lock. If it looked before, a change in between would be lost.
 */
int role_command_run(struct ocf *ocf)
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    char path[PATH_MAX];
    struct call call;
    int lock = open(run_dir_path(ocf, "role.lock", path),
                    O_RDWR | O_CREAT | O_CLOEXEC, 0600);

    if (lock < 0)
        return OCF_ERR_GENERIC;
    if (self == NULL || flock(lock, LOCK_EX | LOCK_NB) != 0) {
        close(lock);
        return OCF_SUCCESS;
    }
    setsid();
    call = read_wanted(ocf);
    if (is_due(ocf, &call))
        call_once(ocf, &call, self);
    close(lock);
    if (!is_wanted(ocf, &call))
        process_start(ocf, PROCESS_ROLE);
    return OCF_SUCCESS;
}
