#include "agents/database/redis/copy/old_data.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/redis/replication/observe.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/durable.h"

enum { PAUSE_MS = 20, KEPT_DIRS = 3, COPY_BYTES = 1 << 30 };

/* --- files: all of this runs as the server's user --- */

static int copy_file(int from_dir, int to_dir, const char *name)
{
    int from = openat(from_dir, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    int to = from < 0 ? -1
                      : openat(to_dir, name,
                               O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    ssize_t len = to < 0 ? -1 : 1;
    int rc;

    while (len > 0)
        len = sendfile(to, from, NULL, COPY_BYTES);
    rc = len < 0 ? errno : 0;
    if (from >= 0)
        close(from);
    if (to >= 0)
        close(to);
    return rc;
}

/* The kernel refuses a link to another user's file, such as a dump that root has restored. */
static int link_or_copy(int from_dir, int to_dir, const char *name)
{
    if (linkat(from_dir, name, to_dir, name, 0) == 0)
        return 0;
    return errno == EPERM ? copy_file(from_dir, to_dir, name) : errno;
}

static bool has_form(const char *file, const char *name, const char *suffixes)
{
    const size_t len = strlen(name);

    return strncmp(file, name, len) == 0 &&
           fnmatch(suffixes, file + len, FNM_EXTMATCH) == 0;
}

/* Servers with the same `dir` share the directory, and one's name may begin with the other's, or with "temp-". */
static bool is_part_of(const char *file, const char *name)
{
    return has_form(file, name,
                    "?(.manifest|.+([0-9]).@(base|incr).@(aof|rdb))") ||
           (strncmp(file, "temp-", 5) == 0 &&
            has_form(file + 5, name, ".@(incr|manifest)"));
}

/* A manifest that was renamed by hand lists files of another name. So any file that the server can read may be in it. */
static bool may_be_listed(int dir, const char *file, const char *name)
{
    struct stat st;

    return is_part_of(file, name) ||
           (file[0] != '.' && fstatat(dir, file, &st, 0) == 0 &&
            S_ISREG(st.st_mode) && faccessat(dir, file, R_OK, AT_EACCESS) == 0);
}

enum selection { THE_FILE, ITS_PARTS, POSSIBLE_PARTS };

/* Creates `to`, with files of the directory `from`. `name` is that of a file, or of an AOF. */
static int link_into(const char *from, const char *to, const char *name,
                     enum selection selection)
{
    const struct dirent *entry;
    DIR *dir = opendir(from);
    int rc = 0, target = -1;

    if (dir == NULL)
        return errno;
    if (mkdir(to, 0700) != 0 ||
        (target = open(to, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0)
        rc = errno;
    else if (selection == THE_FILE)
        rc = link_or_copy(dirfd(dir), target, name);
    while (rc == 0 && selection != THE_FILE && (entry = readdir(dir)) != NULL) {
        if (selection == ITS_PARTS
                ? is_part_of(entry->d_name, name)
                : may_be_listed(dirfd(dir), entry->d_name, name))
            rc = link_or_copy(dirfd(dir), target, entry->d_name);
    }
    if (target >= 0)
        close(target);
    closedir(dir);
    return rc;
}

static int remove_entry(const char *path, const struct stat *st, int type,
                        struct FTW *where)
{
    (void)st;
    (void)type;
    (void)where;
    return remove(path);
}

static bool remove_tree(const struct smallfile_dir *data, const char *name)
{
    char path[REDIS_PATH_BYTES];

    snprintf(path, sizeof path, "%s/%s", data->path, name);
    return nftw(path, remove_entry, 4, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) == 0;
}

static int keep(const struct redis_config *config, bool aof, const char *kept)
{
    const char *dir = config->values[REDIS_SET_DIR];
    const char *name = config->values[REDIS_SET_APPENDDIRNAME];
    char from[REDIS_PATH_BYTES], to[REDIS_PATH_BYTES], draft[REDIS_PATH_BYTES];
    int rc;

    snprintf(draft, sizeof draft, "%s/" REDIS_FILE_KEEPING, dir);
    snprintf(from, sizeof from, "%s/%s", dir, name);
    snprintf(to, sizeof to, "%s/" REDIS_FILE_KEEPING "/%s", dir, name);
    if (aof)
        rc = mkdir(draft, 0700) == 0
                 ? link_into(from, to, config->values[REDIS_SET_APPENDFILENAME],
                             POSSIBLE_PARTS)
                 : errno;
    else
        rc = link_into(dir, draft, config->values[REDIS_SET_DBFILENAME],
                       THE_FILE);
    snprintf(to, sizeof to, "%s/%s", dir, kept);
    if (rc == 0 && rename(draft, to) != 0)
        rc = errno;
    return rc == 0 ? durable_flush(dir) : rc;
}

int redis_old_data_link(const struct redis_config *config, bool aof,
                        char kept[OLD_DATA_NAME_BYTES])
{
    const struct smallfile_dir data = redis_config_dir(config);
    char oldest[OLD_DATA_NAME_BYTES];
    size_t age = KEPT_DIRS;
    struct as_user user;
    int rc = as_user_begin(&user, data.uid, data.gid);

    old_data_name(&data, REDIS_FILE_KEPT, kept);
    if (rc == 0) {
        remove_tree(&data, REDIS_FILE_KEEPING);
        rc = keep(config, aof, kept);
        if (rc != 0)
            remove_tree(&data, REDIS_FILE_KEEPING);
    }
    while (rc == 0 && old_data_find(&data, REDIS_FILE_KEPT, age, oldest)) {
        if (!remove_tree(&data, oldest))
            age++; /* it is still there */
    }
    as_user_end(&user);
    return rc;
}

static bool has_other_aof(const char *path, const char *name)
{
    const struct dirent *entry;
    DIR *dir = opendir(path);
    bool found = false;

    while (dir != NULL && !found && (entry = readdir(dir)) != NULL)
        found = fnmatch("*.manifest", entry->d_name, 0) == 0 &&
                !is_part_of(entry->d_name, name);
    if (dir != NULL)
        closedir(dir);
    return found;
}

/* Removes the files of the AOF `name`. The manifest is the last, because a start without it would append to the others. */
static int remove_aof(const char *path, const char *name)
{
    char manifest[REDIS_PATH_BYTES];
    const struct dirent *entry;
    DIR *dir = opendir(path);
    int rc = 0;

    if (dir == NULL)
        return errno;
    snprintf(manifest, sizeof manifest, "%s.manifest", name);
    while (rc == 0 && (entry = readdir(dir)) != NULL) {
        const char *file = entry->d_name;

        if (is_part_of(file, name) && strcmp(file, manifest) != 0 &&
            unlinkat(dirfd(dir), file, 0) != 0)
            rc = errno;
    }
    closedir(dir);
    return rc == 0 ? durable_remove(path, manifest) : rc;
}

/* A link to the AOF's directory stays, because others may read the files at its target. So does a shared directory. */
static int move_entry(const struct redis_config *config, const char *from,
                      const char *to)
{
    const char *name = config->values[REDIS_SET_APPENDFILENAME];
    struct stat st;

    if (lstat(from, &st) != 0 ||
        !(S_ISLNK(st.st_mode) || has_other_aof(from, name)) ||
        stat(from, &st) != 0 || !S_ISDIR(st.st_mode))
        return rename(from, to) == 0 || errno == ENOENT ? 0 : errno;
    int rc = link_into(from, to, name, ITS_PARTS);

    /* Redis cannot write an AOF on another file system than its `dir`, so such a link must go. */
    if (rc == EXDEV)
        return rmdir(to) == 0 && rename(from, to) == 0 ? 0 : errno;
    if (rc == 0)
        rc = durable_flush(to);
    return rc == 0 ? remove_aof(from, name) : rc;
}

/*
 * The dump is moved first. If the move were interrupted after the AOF had gone,
 * the next start would load the old dump.
 */
static int move_files(const struct redis_config *config, const char *kept)
{
    static const enum redis_setting files[] = {REDIS_SET_DBFILENAME,
                                               REDIS_SET_APPENDFILENAME,
                                               REDIS_SET_APPENDDIRNAME};
    const char *dir = config->values[REDIS_SET_DIR];
    char from[REDIS_PATH_BYTES], to[REDIS_PATH_BYTES];

    redis_config_path(config, kept, to, sizeof to);
    if (mkdir(to, 0700) != 0)
        return errno;
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        const char *name = config->values[files[i]];

        snprintf(from, sizeof from, "%s/%.512s", dir, name);
        snprintf(to, sizeof to, "%s/%s/%.512s", dir, kept, name);
        const int rc = move_entry(config, from, to);

        if (rc != 0)
            return rc;
    }
    return durable_flush(dir);
}

int redis_old_data_move(void *context)
{
    struct redis_session *redis = context;
    const struct smallfile_dir data = redis_config_dir(&redis->config);
    char kept[OLD_DATA_NAME_BYTES], why[REDIS_WHY_BYTES];
    struct as_user user;

    if (!redis_session_read_accepted(redis, why) ||
        redis_paths_find_refused(redis->ocf, &redis->config, why) != NULL)
        return OCF_FAIL(redis->ocf, OCF_ERR_INSTALLED, "%s", why);
    old_data_name(&data, REDIS_FILE_KEPT, kept);
    int rc = as_user_begin(&user, data.uid, data.gid);

    if (rc == 0)
        rc = move_files(&redis->config, kept);
    as_user_end(&user);
    if (rc != 0)
        return OCF_FAIL(redis->ocf, OCF_ERR_GENERIC,
                        "cannot set aside the old data in %s/%s: %s", data.path,
                        kept, strerror(rc));
    old_data_report(redis->ocf, &data, kept);
    return OCF_SUCCESS;
}

/* --- the server --- */

static int await_background_save(struct redis_session *redis)
{
    while (redis_conn_info(redis->conn, &redis->info)) {
        if (!redis->info.saving && !redis->info.aof_rewriting)
            return 0;
        if (budget_is_spent(redis->database, BUDGET_WAIT))
            return database_trouble(
                redis->database,
                "the server is saving data that may exist only on this node");
        poll(NULL, 0, PAUSE_MS);
    }
    return redis_session_fail(redis, "cannot query the server");
}

/*
 * With replica-serve-stale-data no, a replica without a primary refuses BGSAVE.
 * So the setting is changed for that moment, and a note lets a later action
 * restore it if this one is killed.
 */
static int save_in_background(struct redis_session *redis)
{
    char serves[8];
    int restored, rc = 0;

    if (!redis_conn_config_get(redis->conn, REDIS_SERVE_STALE, serves,
                               sizeof serves))
        return redis_session_fail(redis, "cannot query the server");
    if (strcmp(serves, "no") == 0) {
        rc = smallfile_write(&redis->run_dir, REDIS_FILE_STALE,
                             redis->info.run_id);
        if (rc != 0)
            rc = OCF_FAIL(redis->ocf, 1, "cannot write to %.80s: %s",
                          redis->run_path, strerror(rc));
        else if (!REDIS_COMMAND(redis->conn, "CONFIG", "SET", REDIS_SERVE_STALE,
                                "yes"))
            rc = redis_session_fail(redis, "cannot set " REDIS_SERVE_STALE);
    }
    if (rc == 0 && !REDIS_COMMAND(redis->conn, "BGSAVE"))
        rc = database_trouble(
            redis->database,
            "cannot save data that may exist only on this node: %.160s",
            redis->conn->error);
    restored = redis_session_restore_stale_data(redis);
    rc = rc != 0 ? rc : restored;
    return rc != 0 ? rc : await_background_save(redis);
}

int redis_old_data_save(struct redis_session *redis)
{
    const struct redis_info *info = &redis->info;
    struct redis_rdb rdb;
    int rc = await_background_save(redis);

    redis_persistence_read_rdb(&redis->config, &rdb);
    if (rc == 0 && !info->aof_enabled &&
        (info->unsaved > 0 || info->save_failed || rdb.sum == 0))
        rc = save_in_background(redis);
    if (rc != 0 ||
        !(info->aof_enabled ? info->aof_write_failed : info->save_failed))
        return rc;
    return database_trouble(
        redis->database,
        "cannot save data that may exist only on this node: "
        "check the free space and the owner of %s",
        redis_session_dir(redis));
}

int redis_old_data_set_aside(struct redis_session *redis)
{
    const struct smallfile_dir data = redis_config_dir(&redis->config);
    char kept[OLD_DATA_NAME_BYTES];
    int rc;

    assert(redis->history_loaded);
    if (redis->history.kept ||
        (redis->info.keys == 0 && !redis->history.damaged))
        return 0;
    rc = redis_old_data_save(redis);
    if (rc != 0)
        return rc;
    rc = redis_old_data_link(&redis->config, redis->info.aof_enabled, kept);
    if (rc != 0)
        return database_trouble(redis->database,
                                "cannot set aside the old data in %s/%s: %s",
                                data.path, kept, strerror(rc));
    old_data_report(redis->ocf, &data, kept);
    for (size_t age = KEPT_DIRS;
         old_data_find(&data, REDIS_FILE_KEPT, age, kept); age++)
        ocf_log(redis->ocf, LOG_WARNING,
                "the server's user cannot remove older data: rm -r %s/%s",
                data.path, kept);
    redis->history.kept = true;
    return redis_observe_save(redis, redis->history.state);
}
