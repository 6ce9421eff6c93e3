#include "agents/database/redis/server/pulse.h"

#include "agents/database/redis/server/accepted.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/session.h"

/*
 * The greeting is QUIT, which needs no login, and is no error in any state. The
 * server logs no refusal, so this always returns true.
 */
bool redis_pulse_greet(const struct ocf *ocf, uint64_t until_ms)
{
    const struct database database = {.ocf = ocf};
    struct redis_session *redis = redis_session_enter(&database);
    char why[REDIS_WHY_BYTES];

    if (!smallfile_exists(&redis->run_dir, REDIS_FILE_LOADING))
        redis->conn = redis_session_open(
            redis, (struct redis_limits){.deadline_ms = until_ms}, why);
    if (redis->conn != NULL)
        REDIS_COMMAND(redis->conn, "QUIT");
    redis_session_leave(redis);
    return true;
}

/*
 * The pulse greets in every beat, because a greeting leaves no line in any log.
 */
bool redis_pulse_needs_greeting(const struct ocf *ocf)
{
    (void)ocf;
    return true;
}

/* Without an append-only file, this directory does not exist, and a write needs no disk. */
uid_t redis_pulse_list_disks(const struct ocf *ocf, struct argv *directories)
{
    uid_t uid = redis_paths_uid(ocf);
    struct redis_config config = {.uid = uid};
    char why[REDIS_CONFIG_WHY_BYTES];

    if (redis_accepted_read(ocf, uid, &config, why) == 0)
        argv_add(directories, "%s/%s", config.values[REDIS_SET_DIR],
                 config.values[REDIS_SET_APPENDDIRNAME]);
    return uid;
}
