#include "agents/database/redis/server/accepted.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/textfile.h"

enum {
    MONITOR_MS = 3000,
    START_MS = 15000,
    RETRY_MS = 60000,
    ACL_MAX = 16 << 20
};

#define NOTE_REHEARSAL "config.trial" /* stamp, verdict, time */
#define NOTE_FAULT "config.fault"

/* --- the copies --- */

/*
 * Finds a copy through the file in the state directory, because a broken
 * redis.conf may not tell where the data directory is.
 */
static bool find_copy(const struct ocf *ocf, const char *name,
                      char path[REDIS_PATH_BYTES])
{
    const struct redis_state_file file =
        redis_paths_state_file(ocf, REDIS_STATE_ACCEPTED);
    char text[2 * REDIS_PATH_BYTES], *dir = text;

    smallfile_read(&file.dir, file.name, text, sizeof text);
    if (strcmp(strsep(&dir, "\n"), redis_paths_config(ocf)) != 0 || dir == NULL)
        return false;
    snprintf(path, REDIS_PATH_BYTES, "%.600s/%s", dir, name);
    return smallfile_exists(&(struct smallfile_dir){.path = dir,
                                                    .uid = redis_paths_uid(ocf),
                                                    .gid = AS_USER_GROUP},
                            name);
}

static int read_acl(const struct redis_config *config, struct textfile *acl)
{
    char path[REDIS_PATH_BYTES], why[REDIS_CONFIG_WHY_BYTES];
    struct as_user user;
    int rc = as_user_begin(&user, config->uid, AS_USER_GROUP);

    redis_config_path(config, config->values[REDIS_SET_ACLFILE], path,
                      sizeof path);
    if (rc == 0 && *path != '\0')
        rc = textfile_open(path, ACL_MAX, acl, why, sizeof why);
    as_user_end(&user);
    return rc;
}

static void end_rehearsal(struct redis_rehearsal *rehearsal)
{
    explicit_bzero(buf_text(&rehearsal->flat), rehearsal->flat.len);
    buf_free(&rehearsal->flat);
    explicit_bzero(&rehearsal->config, sizeof rehearsal->config);
}

/* False: see the rehearsal's `fault`. end_rehearsal follows in either case. */
static bool begin_rehearsal(const struct ocf *ocf, const char *path,
                            const char *acl, struct redis_rehearsal *rehearsal)
{
    char why[REDIS_CONFIG_WHY_BYTES];

    *rehearsal = (struct redis_rehearsal){.ocf = ocf, .path = path, .acl = acl};
    const int rc = redis_config_flatten(
        path, redis_paths_uid(ocf), &rehearsal->config, &rehearsal->flat, why);

    redis_config_stamp_file(&rehearsal->config, redis_paths_binary(ocf));
    if (rc != 0)
        redis_rehearsal_reject(rehearsal, "include", why);
    return rc == 0;
}

static bool is_unchanged(const struct redis_rehearsal *rehearsal)
{
    struct redis_rehearsal now;
    const bool same =
        begin_rehearsal(rehearsal->ocf, rehearsal->path, "", &now) &&
        now.config.stamp == rehearsal->config.stamp;

    end_rehearsal(&now);
    return same;
}

/* A failure leaves the verdict valid, because each monitor calls this again. */
static bool keep(void *files)
{
    struct redis_rehearsal *rehearsal = files;
    const struct ocf *ocf = rehearsal->ocf;
    const struct redis_state_file file =
        redis_paths_state_file(ocf, REDIS_STATE_ACCEPTED);
    const struct smallfile_dir data = redis_config_dir(&rehearsal->config);
    char places[2 * REDIS_PATH_BYTES];
    struct textfile acl = {0};
    int rc = *rehearsal->acl == '\0' ? read_acl(&rehearsal->config, &acl) : 0;

    snprintf(places, sizeof places, "%s\n%s", rehearsal->path, data.path);
    if (rc == 0 && is_unchanged(rehearsal)) {
        if (acl.text != NULL)
            rc = last_good_store(&data, REDIS_FILE_ACL, acl.text);
        if (rc == 0)
            rc = last_good_store(&data, REDIS_FILE_CONF,
                                 buf_text(&rehearsal->flat));
        if (rc == 0)
            rc = last_good_store(&file.dir, file.name, places);
    }
    if (rc != 0)
        ocf_log(ocf, LOG_WARNING, "cannot keep a copy of %s: %s",
                rehearsal->path, strerror(rc));
    textfile_free(&acl);
    return true;
}

int redis_accepted_read(const struct ocf *ocf, uid_t uid,
                        struct redis_config *config,
                        char why[REDIS_CONFIG_WHY_BYTES])
{
    char path[REDIS_PATH_BYTES], fault[RUN_DIR_NOTE_BYTES];
    const int rc = redis_config_read(redis_paths_config(ocf), uid, config, why);

    if ((rc == 0 && *run_dir_read_note(ocf, NOTE_FAULT, fault) == '\0') ||
        !find_copy(ocf, REDIS_FILE_CONF, path))
        return rc;
    return redis_config_read(path, uid, config, why);
}

/* --- verdicts --- */

static bool can_log(const struct redis_config *config)
{
    char path[REDIS_PATH_BYTES];
    struct as_user user;
    struct stat is;

    redis_config_path(config, config->values[REDIS_SET_LOGFILE], path,
                      sizeof path);
    /*
     * These paths cannot be tested: /dev/stdout would be the agent's own
     * output, and not the server's.
     */
    if (*path == '\0' || strncmp(path, "/dev/", 5) == 0 ||
        strncmp(path, "/proc/", 6) == 0)
        return true;
    const bool can = as_user_begin(&user, config->uid, AS_USER_GROUP) == 0 &&
                     (stat(path, &is) != 0 || !S_ISDIR(is.st_mode)) &&
                     (faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0 ||
                      (errno == ENOENT && faccessat(AT_FDCWD, dirname(path),
                                                    W_OK, AT_EACCESS) == 0));

    as_user_end(&user);
    return can;
}

/*
 * Finds what prevents a start although the rehearsal has passed, such as a logfile
 * that the server cannot write.
 */
static bool is_refused(void *files)
{
    struct redis_rehearsal *rehearsal = files;
    const struct ocf *ocf = rehearsal->ocf;
    const struct redis_config *config = &rehearsal->config;
    char why[REDIS_CONFIG_WHY_BYTES];
    const char *directive = redis_paths_find_refused(ocf, config, why);

    if (directive != NULL)
        redis_rehearsal_reject(rehearsal, directive, why);
    else if (!can_log(config))
        redis_rehearsal_reject(
            rehearsal, "logfile",
            "the server's user cannot write to this logfile");
    else if (*config->values[REDIS_SET_REQUIREPASS] == '\0' &&
             !ocf_given(ocf, REDIS_PASSWD_FILE) &&
             strcasecmp(config->values[REDIS_SET_PROTECTED], "yes") == 0)
        /* hotwarm config hides what follows the name of a secret. */
        redis_rehearsal_reject(rehearsal, "protected-mode",
                               "no other node could connect: set "
                               "protected-mode no, or set requirepass");
    return *rehearsal->fault != '\0';
}

/* A verdict other than "accepted" expires, because its cause may be outside the files. */
static bool recall(void *files, enum last_good *verdict)
{
    struct redis_rehearsal *rehearsal = files;
    char note[RUN_DIR_NOTE_BYTES], *rest;

    run_dir_read_note(rehearsal->ocf, NOTE_REHEARSAL, note);
    if (strtoull(note, &rest, 10) != rehearsal->config.stamp)
        return false;
    *verdict = (enum last_good)strtol(rest, &rest, 10);
    if (*verdict != LAST_GOOD_ACCEPTED &&
        (rehearsal->before_start ||
         ocf_now_ms() >= strtoull(rest, NULL, 10) + RETRY_MS))
        return false;
    if (*verdict == LAST_GOOD_REJECTED)
        run_dir_read_note(rehearsal->ocf, NOTE_FAULT, rehearsal->fault);
    return true;
}

static void remember(void *files, enum last_good verdict)
{
    const struct redis_rehearsal *rehearsal = files;

    run_dir_note(rehearsal->ocf, NOTE_REHEARSAL, "%" PRIu64 " %d %" PRIu64,
                 rehearsal->config.stamp, (int)verdict, ocf_now_ms());
}

static void note_text(const struct ocf *ocf, const char *name, const char *text)
{
    if (*text != '\0')
        run_dir_note(ocf, name, "%s", text);
    else
        run_dir_remove(ocf, name);
}

/*
 * If the server ends for an unknown reason, the cause may be outside the files.
 * They are rejected only if their last accepted copy passes the same rehearsal.
 */
static enum last_good rehearse(void *files)
{
    struct redis_rehearsal *rehearsal = files;
    const struct ocf *ocf = rehearsal->ocf;
    const uint64_t until_ms = budget_soon_ms(
        ocf, BUDGET_STOP, rehearsal->before_start ? START_MS : MONITOR_MS);
    enum last_good verdict = redis_rehearsal_run(rehearsal, until_ms);
    char path[REDIS_PATH_BYTES];
    struct redis_rehearsal copy;

    if (verdict != LAST_GOOD_UNDECIDED || !rehearsal->ended ||
        !find_copy(ocf, REDIS_FILE_CONF, path))
        return verdict;
    if (begin_rehearsal(ocf, path, "", &copy) &&
        redis_rehearsal_run(&copy, until_ms) == LAST_GOOD_ACCEPTED)
        verdict = redis_rehearsal_reject(
            rehearsal, "",
            "the server crashes or exits with it: check the "
            "last change, such as a new module");
    end_rehearsal(&copy);
    return verdict;
}

static const struct last_good_calls CALLS = {recall, remember, rehearse,
                                             is_refused, keep};

bool redis_accepted_try(const struct ocf *ocf, const char *path,
                        uint64_t until_ms, char fault[REDIS_CONFIG_WHY_BYTES])
{
    struct redis_rehearsal rehearsal;
    const bool good =
        begin_rehearsal(ocf, path, "", &rehearsal) &&
        redis_rehearsal_run(&rehearsal, until_ms) == LAST_GOOD_ACCEPTED &&
        !is_refused(&rehearsal);

    snprintf(fault, REDIS_CONFIG_WHY_BYTES, "%s",
             *rehearsal.fault != '\0' ? rehearsal.fault : rehearsal.last_line);
    end_rehearsal(&rehearsal);
    return good;
}

enum last_good redis_accepted_judge(const struct ocf *ocf, bool keeps,
                                    char fault[REDIS_CONFIG_WHY_BYTES])
{
    struct redis_rehearsal rehearsal;
    const enum last_good verdict =
        begin_rehearsal(ocf, redis_paths_config(ocf), "", &rehearsal)
            ? last_good_judge(&CALLS, &rehearsal, keeps)
            : LAST_GOOD_REJECTED;

    note_text(ocf, NOTE_FAULT, rehearsal.fault);
    memcpy(fault, rehearsal.fault, sizeof rehearsal.fault);
    end_rehearsal(&rehearsal);
    return verdict;
}

/* --- a start --- */

static bool choose(const struct ocf *ocf, const char *conf, const char *acl,
                   struct redis_sources *sources)
{
    struct redis_rehearsal rehearsal;
    const bool works =
        begin_rehearsal(ocf, conf, acl, &rehearsal) &&
        (*acl == '\0' || *rehearsal.config.values[REDIS_SET_ACLFILE] != '\0') &&
        redis_paths_dir_error(&rehearsal.config) == 0 &&
        (strcmp(conf, redis_paths_config(ocf)) != 0 ||
         !is_refused(&rehearsal)) &&
        redis_rehearsal_run(&rehearsal,
                            budget_soon_ms(ocf, BUDGET_STOP, START_MS)) ==
            LAST_GOOD_ACCEPTED;

    end_rehearsal(&rehearsal);
    if (works) {
        snprintf(sources->conf, sizeof sources->conf, "%s", conf);
        snprintf(sources->acl, sizeof sources->acl, "%s", acl);
    }
    return works;
}

void redis_accepted_choose(const struct ocf *ocf, struct redis_sources *sources)
{
    const char *own = redis_paths_config(ocf);
    char conf[REDIS_PATH_BYTES], acl[REDIS_PATH_BYTES];
    struct redis_rehearsal rehearsal;
    const bool readable = begin_rehearsal(ocf, own, "", &rehearsal);
    const bool has_acl = find_copy(ocf, REDIS_FILE_ACL, acl);

    rehearsal.before_start = true;
    *sources = (struct redis_sources){.stamp = rehearsal.config.stamp};
    snprintf(sources->conf, sizeof sources->conf, "%s", own);
    if (find_copy(ocf, REDIS_FILE_CONF, conf) &&
        (!readable ||
         last_good_judge(&CALLS, &rehearsal, false) == LAST_GOOD_REJECTED) &&
        ((has_acl && choose(ocf, own, acl, sources)) ||
         choose(ocf, conf, "", sources) ||
         (has_acl && choose(ocf, conf, acl, sources)))) {
        memcpy(sources->fault, rehearsal.fault, sizeof rehearsal.fault);
        ocf_log(ocf, LOG_WARNING,
                "%s; starting with the last accepted configuration",
                rehearsal.fault);
    }
    /*
     * Only the ACL file has an error, so the server starts with redis.conf
     * itself. But while there is any fault, the agent reads the copy in its
     * place, so that copy must be current.
     */
    rehearsal.acl = sources->acl;
    if (*sources->acl != '\0' && strcmp(sources->conf, own) == 0)
        keep(&rehearsal);
    end_rehearsal(&rehearsal);
}

void redis_accepted_note_start(const struct ocf *ocf,
                               const struct redis_sources *sources)
{
    note_text(ocf, NOTE_FAULT, sources->fault);
    note_text(ocf, REDIS_NOTE_COPY,
              *sources->fault == '\0' ? ""
              : *sources->acl != '\0' ? sources->acl
                                      : sources->conf);
}

void redis_accepted_keep(const struct ocf *ocf,
                         const struct redis_sources *sources)
{
    struct redis_rehearsal rehearsal;

    if (*sources->fault != '\0')
        return;
    if (begin_rehearsal(ocf, sources->conf, "", &rehearsal) &&
        rehearsal.config.stamp == sources->stamp) {
        remember(&rehearsal, LAST_GOOD_ACCEPTED);
        keep(&rehearsal);
    }
    end_rehearsal(&rehearsal);
}
