#include "agents/database/redis/replication/history_store.h"

#include <string.h>

#include "agents/database/redis/server/paths.h"

#define COPY "history"
#define ONLY_COPY "history.only"

void redis_history_store_load(const struct redis_session *redis,
                              struct redis_history *history)
{
    const struct redis_state_file moved =
        redis_paths_state_file(redis->ocf, REDIS_STATE_HISTORY);
    struct redis_history copy;

    if (!redis_history_read(history, &redis->run_dir, ONLY_COPY) &&
        !redis_history_read(history, &moved.dir, moved.name))
        redis_history_load(history, &redis->config);
    if (strcmp(history->run_id, redis->info.run_id) != 0 &&
        redis_history_read(&copy, &redis->run_dir, COPY) &&
        strcmp(copy.run_id, redis->info.run_id) == 0)
        *history = copy;
}

/*
 * Looks for the file first, because a removal would flush the directory even if
 * there is none.
 */
static int remove_any(const struct smallfile_dir *dir, const char *name)
{
    return smallfile_exists(dir, name) ? smallfile_remove(dir, name) : 0;
}

int redis_history_store_save(struct redis_session *redis,
                             enum redis_state state)
{
    const struct redis_state_file moved =
        redis_paths_state_file(redis->ocf, REDIS_STATE_HISTORY);
    struct redis_history *history = &redis->history;
    const enum redis_state before = history->state;

    history->state = state;
    redis->history_error = redis_history_save(history, &redis->config);
    int rc = redis->history_error == 0
                 ? remove_any(&moved.dir, moved.name)
                 : redis_history_write(history, &moved.dir, moved.name, 0);

    if (rc == 0) {
        redis_history_write(history, &redis->run_dir, COPY, 0);
        rc = remove_any(&redis->run_dir, ONLY_COPY);
    } else if (state == before || state == REDIS_ISOLATED) {
        /*
         * No disk takes the history, so it is kept only in the run directory.
         * After a reboot, the older file may make the data count as foreign
         * (restart.c). But if this failed instead, a successor could not fetch
         * writes that exist only in this server's memory.
         */
        rc = redis_history_write(history, &redis->run_dir, ONLY_COPY, 0);
    }
    if (rc == 0)
        return 0;
    history->state = before;
    return database_trouble(
        redis->database, "cannot write %.160s/" REDIS_FILE_HISTORY ": %s",
        redis_session_dir(redis),
        strerror(redis->history_error != 0 ? redis->history_error : rc));
}
