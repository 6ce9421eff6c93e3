#include "agents/database/actions/checkup.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <syslog.h>

#include "agents/common/argv.h"
#include "agents/common/as_user.h"
#include "agents/common/callback.h"
#include "agents/common/runfile.h"
#include "agents/common/started.h"
#include "agents/database/node/ports.h"
#include "agents/database/pulse/reaction.h"
#include "agents/database/report/inspection.h"
#include "agents/database/report/pulse.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/runtime/setback.h"
#include "agents/database/site/link_secret.h"

enum { CHECKUP_MS = 3000, ENOUGH_MB = 10 * 1024, SPACE_PERCENT = 5 };

/* --- the shared rows --- */

static void check_parameters(struct inspection *inspection,
                             enum precondition row, const char *changed)
{
    if (!inspection_is_due(inspection, row))
        return;
    inspection_checked(inspection, row);
    if (*changed != '\0')
        inspection_fail(inspection, row, PRECONDITION_CHANGE "%s", changed);
}

/*
 * Reports a path in the parameters of the next start that does not exist. For
 * pgctl, the agent runs the `postgres` in the same directory. A name that ends
 * in _safe is skipped, because mysqld_safe is never run.
 */
static void check_pending_paths(struct inspection *inspection)
{
    static const char *const names[] = {"config", "bin", "binary", "pgctl",
                                        "passwd_file"};
    char path[PATH_MAX];
    struct stat info;

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *next = started_next(names[i]);

        if (next == NULL || *next != '/' || fnmatch("*_safe", next, 0) == 0)
            continue;
        if (strcmp(names[i], "pgctl") == 0)
            snprintf(path, sizeof path, "%.*s/postgres",
                     (int)(strrchr(next, '/') - next), next);
        else
            snprintf(path, sizeof path, "%s", next);
        if (stat(path, &info) != 0 && (errno == ENOENT || errno == ENOTDIR))
            inspection_add(inspection, PRECONDITION_CONFIGURATION,
                           "the parameter %s: %s does not exist", names[i],
                           path);
    }
}

static void check_site_secret(const struct ocf *ocf,
                              struct inspection *inspection)
{
    const char *path = ocf_text(ocf, DATABASE_SITE_SECRET);

    inspection_checked(inspection, PRECONDITION_SITE_SECRET);
    if (link_secret_has_blank(path))
        inspection_fail(inspection, PRECONDITION_SITE_SECRET, LINK_SECRET_BLANK,
                        path);
}

static void check_promotion(const struct ocf *ocf,
                            struct inspection *inspection)
{
    struct setback setback;

    inspection_checked(inspection, PRECONDITION_PROMOTION);
    if (setback_pauses(ocf, &setback))
        inspection_fail(inspection, PRECONDITION_PROMOTION,
                        "it has failed as the primary %u times in a row: %s",
                        setback.failures, setback.cause);
}

static void check_series(const struct failover_out *out,
                         struct inspection *inspection)
{
    inspection_checked(inspection, PRECONDITION_SERIES);
    if (server_version_compare(out->version, out->primary_version) != 0)
        inspection_fail(inspection, PRECONDITION_SERIES,
                        "it runs %s, and the primary %s", out->version,
                        out->primary_version);
}

static void check_installed(const struct action *action,
                            struct inspection *inspection)
{
    const char *running = action->failover.out.version;
    char installed[SERVER_VERSION_BYTES];

    action->kind->program_version(action->ocf, installed);
    const char *obstacle = server_version_obstacle(running, installed);

    inspection_checked(inspection, PRECONDITION_INSTALLED);
    if (obstacle != NULL)
        inspection_fail(inspection, PRECONDITION_INSTALLED,
                        "it runs %s, and %s is installed, but %s", running,
                        installed, obstacle);
}

static void check_disk(struct inspection *inspection, const char *path,
                       const struct statvfs *disk)
{
    if (disk->f_bavail * 100 < disk->f_blocks * SPACE_PERCENT &&
        ((uint64_t)disk->f_bavail * disk->f_frsize) >> 20 < ENOUGH_MB)
        inspection_fail(inspection, PRECONDITION_DISK_SPACE,
                        "the disk of %s has less than %d %% of its space left",
                        path, SPACE_PERCENT);
    else if (disk->f_favail < disk->f_files / 100)
        inspection_fail(inspection, PRECONDITION_DISK_SPACE,
                        "the disk of %s has less than 1 %% of its inodes left",
                        path);
}

/* A directory that does not exist would be created in its parent. */
static bool find_disk(char *path, struct stat *info, struct statvfs *disk)
{
    char *slash = strrchr(path, '/');

    if (stat(path, info) != 0 && slash != NULL)
        *slash = '\0';
    return stat(path, info) == 0 && statvfs(path, disk) == 0;
}

static void check_disks(const struct action *action,
                        struct inspection *inspection)
{
    struct argv paths = {0};
    const uid_t uid = action->kind->list_disks(action->ocf, &paths);
    struct as_user user;
    struct statvfs disk;
    struct stat info;

    /* A start writes there. */
    argv_add(&paths, "%s", run_dir_of(action->ocf)->path);
    if (as_user_begin(&user, uid, AS_USER_GROUP) == 0) {
        dev_t last = 0;

        inspection_checked(inspection, PRECONDITION_DISK_SPACE);
        for (size_t i = 0; i < paths.count; i++) {
            if (!find_disk(paths.words[i], &info, &disk) || info.st_dev == last)
                continue;
            last = info.st_dev;
            check_disk(inspection, paths.words[i], &disk);
        }
    }
    as_user_end(&user);
    argv_free(&paths);
}

static void inspect(const struct action *action, struct inspection *inspection)
{
    const struct failover *failover = &action->failover;

    check_parameters(inspection, PRECONDITION_PARAMETERS, started_outdated());
    check_parameters(inspection, PRECONDITION_PENDING, started_pending());
    if (failover->site != NULL &&
        inspection_is_due(inspection, PRECONDITION_SITE_SECRET))
        check_site_secret(action->ocf, inspection);
    if (inspection_is_due(inspection, PRECONDITION_DISK_SPACE))
        check_disks(action, inspection);
    check_promotion(action->ocf, inspection);
    check_series(&failover->out, inspection);
    if (action->kind->program_version != NULL &&
        inspection_is_due(inspection, PRECONDITION_INSTALLED))
        check_installed(action, inspection);
    ports_inspect(action, inspection);
    const bool complete =
        failover->driver->inspect == NULL ||
        failover->driver->inspect(failover->driver_context, inspection);

    check_pending_paths(inspection);
    inspection_conclude(inspection, complete);
}

/* --- traits --- */

/*
 * Reads the primary's traits. Leaves `theirs` empty unless they are of this
 * term.
 */
static void read_traits(struct action *action, struct buf *theirs)
{
    struct record_store_conn *store = &action->store;
    const char *text = record_store_text(
        GROUP_ASK(store, "GET", GROUP_KEY(store, TRAITS_KEY, NULL)));
    uint64_t term;

    if (sscanf(text, "term %" SCNu64, &term) == 1 &&
        term == action->failover.out.term)
        buf_printf(theirs, "%s", text);
}

static void print_traits(const struct action *action,
                         struct inspection *inspection, struct buf *text)
{
    buf_printf(text, "term %" PRIu64 "\n", action->failover.out.term);
    inspection_print_traits(inspection, text);
}

static bool is_primary(const struct action *action)
{
    return strcmp(action->failover.out.primary, action->self) == 0;
}

/*
 * A primary raises an alarm while it does not serve. A standby repeats the
 * primary's alarm once it has checked whether it would serve. `last` is the
 * alarm of this server's previous monitor in its present role.
 */
static uint64_t next_alarm(const struct inspection *inspection, uint64_t last,
                           const char *theirs)
{
    if (!inspection_is_promoted(inspection))
        return *theirs != '\0' && inspection_knows_service(inspection)
                   ? precondition_alarm(theirs)
                   : last;
    if (!inspection_finds_unserving(inspection, false))
        return 0;
    return last != 0 ? last : ocf_now_ms();
}

static void print_alarm(uint64_t alarm, struct buf *text)
{
    if (alarm != 0)
        buf_printf(text, PRECONDITION_ALARM "%" PRIu64 "\n", alarm);
}

/* `before`: this node's traits before the inspection; NULL if it has just started. */
static void exchange_traits(struct action *action,
                            struct inspection *inspection, const char *before,
                            const char *theirs, uint64_t alarm)
{
    struct record_store_conn *store = &action->store;
    const char *key = GROUP_KEY(store, TRAITS_KEY, NULL);
    struct buf own = {0};

    print_traits(action, inspection, &own);
    const bool changed = before != NULL && strcmp(buf_text(&own), before) != 0;

    print_alarm(alarm, &own);
    const bool differ = strcmp(buf_text(&own), theirs) != 0;

    if (is_primary(action)) {
        inspection_compare(inspection, "");
        if (differ)
            GROUP_ASK(store, "SET", key, buf_text(&own));
    } else if (*theirs != '\0') {
        inspection_compare(inspection, theirs);
        if (differ && changed)
            GROUP_ASK(store, "DEL", key);
    }
    buf_free(&own);
}

/* --- the result --- */

/*
 * A primary that does not serve is moved under the same conditions as one that
 * stalls: the rate limit and Pacemaker must allow it.
 */
static bool may_resign(struct action *action)
{
    const char *refusal = reaction_find_refusal(action);

    if (refusal != NULL) {
        ocf_log(action->ocf, LOG_WARNING, "no failover: %s", refusal);
        return false;
    }
    if (action->failover.resigns_term != action->failover.out.term) {
        pulse_count_move(&action->store);
        ocf_log(action->ocf, LOG_WARNING,
                "this node does not serve: Pacemaker is asked to promote "
                "another node");
    }
    return true;
}

/* Logs the rows that have a defect in `these`, and none in `those`. */
static void log_difference(const struct ocf *ocf, const char *these,
                           const char *those, int level, const char *what)
{
    struct precondition_defect defect, other;

    while (precondition_next_defect(&these, &defect)) {
        if (!precondition_has_defect(those, defect.id, &other))
            ocf_log(ocf, level, "%s (%s): %s", what, defect.code, defect.text);
    }
}

/*
 * Stores `defects`, which then belong to the action. False: they have not
 * changed.
 */
static bool keep_defects(struct action *action, struct buf *defects)
{
    const char *before = buf_text(&action->defects), *now = buf_text(defects);
    const bool changed = strcmp(before, now) != 0;
    char path[PATH_MAX];

    if (changed) {
        log_difference(action->ocf, now, before, LOG_WARNING, "defect");
        log_difference(action->ocf, before, now, LOG_NOTICE, "resolved");
        callback_store(run_dir_path(action->ocf, ACTION_DEFECTS, path),
                       defects);
    }
    action_take_defects(action, defects);
    return changed;
}

/* --- the occasion --- */

/*
 * The tool asks for an inspection by removing the node's settings from the
 * group. A busy server cannot report its settings, so there a missing key is no
 * request.
 */
static bool is_requested(struct action *action)
{
    struct record_store_conn *store = &action->store;

    return action->failover.out.state != HEALTH_BUSY &&
           !record_store_number(GROUP_ASK(
               store, "EXISTS",
               GROUP_KEY(store, DETAILS_SETTINGS_KEY, action->self))) &&
           store->ctl != NULL;
}

static bool begins_with(struct buf *text, struct buf *head)
{
    return strncmp(buf_text(text), buf_text(head), head->len) == 0;
}

static void renew_deadline(struct action *action)
{
    action->store.deadline_ms =
        budget_soon_ms(action->ocf, BUDGET_PUBLISH, INSPECTION_WAIT_MS);
}

bool checkup_run(struct action *action, int server, bool promoted)
{
    const struct failover *failover = &action->failover;
    struct buf old = {0}, saved = {0}, theirs = {0}, before = {0},
               defects = {0};
    char path[PATH_MAX];

    /*
     * While the pulse has a fault, a check would only hang with the server or
     * the disk. The pulse reports that fault itself.
     */
    if (failover->out.successor == FAILOVER_UNREAD ||
        pulse_look(action->ocf).fault != PULSE_WELL ||
        ocf_now_ms() >= budget_action_ms(action->ocf, BUDGET_STOP))
        return false;
    renew_deadline(action);
    read_traits(action, &theirs);
    runfile_read(run_dir_path(action->ocf, "inspection", path), &old);
    buf_printf(&saved, "server %d %d ", server, promoted);
    const bool continues = begins_with(&old, &saved);
    uint64_t alarm = continues ? failover->defects.alarm : 0;
    const bool answered = alarm != 0 && action->replaceable;

    buf_printf(&saved, "%" PRIu64 "\n",
               is_primary(action) ? answered
                                  : inspection_digest(buf_text(&theirs)));
    /*
     * While no primary serves, a standby skips the costly checks, so that it
     * does not delay a failover. The exception is an alarm: a primary that
     * refuses even the agent does not count as serving, but still needs an
     * answer.
     */
    const uint64_t asked = precondition_alarm(buf_text(&theirs));
    const bool requested = is_requested(action),
               vacant = !failover->out.serves && failover->out.term > 0 &&
                        !is_primary(action) &&
                        (asked == 0 ||
                         (asked == alarm && !failover->defects.unserving));
    const struct inspection_occasion occasion = {
        .now_ms = ocf_now_ms(),
        .until_ms = budget_soon_ms(action->ocf, BUDGET_STOP, CHECKUP_MS),
        .promoted = promoted,
        .theirs = buf_text(&theirs),
        .in_failover = failover->out.successor != FAILOVER_NOBODY ||
                       (vacant && !requested),
        .all_due = !begins_with(&old, &saved) || requested ||
                   (is_primary(action) && theirs.len == 0)};
    struct inspection *inspection = inspection_begin(&occasion, buf_text(&old));

    print_traits(action, inspection, &before);
    inspect(action, inspection);
    renew_deadline(action);
    alarm = next_alarm(inspection, alarm, buf_text(&theirs));
    exchange_traits(action, inspection, continues ? buf_text(&before) : NULL,
                    buf_text(&theirs), alarm);
    if (promoted && answered &&
        inspection_finds_unserving(inspection, failover->resigns_term !=
                                                   failover->out.term) &&
        may_resign(action))
        buf_printf(&defects, "resigns %" PRIu64 "\n", failover->out.term);
    buf_printf(&defects, PRECONDITION_INSPECTED);
    print_alarm(alarm, &defects);
    inspection_print_defects(inspection, &defects);
    inspection_end(inspection, &saved);
    callback_store(path, &saved);
    buf_free(&old);
    buf_free(&saved);
    buf_free(&theirs);
    buf_free(&before);
    return keep_defects(action, &defects);
}
