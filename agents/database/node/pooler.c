#include "agents/database/node/pooler.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/followers.h"
#include "agents/common/launch.h"
#include "agents/database/support/run_dir.h"

enum {
    RESUME_MS = 10000,
    ADDRESS_MS = 2000,
    GROUP_MS = 1000,
    GRACE_MS = 200, /* for a pause to start, and to report its own time-out */
    POLL_MS = 2
};

#define VARIABLE "HOTWARM_POOLER"
#define PAUSING_LASTS_S "120"

/* PgBouncer's error for a RESUME that has nothing to do. */
#define NOT_PAUSED "is not paused"

struct debt {
    bool owed;       /* the pooler may be paused */
    char pauses[24]; /* what a resume settles; "": nothing */
};

/* --- what the group knows --- */

static struct debt read_debt(struct record_store_conn *store,
                             const char *pooler)
{
    const struct redisReply *reply =
        GROUP_ASK(store, "MGET", GROUP_KEY(store, PAUSES_KEY, pooler),
                  GROUP_KEY(store, RESUMED_KEY, pooler),
                  GROUP_KEY(store, PAUSING_KEY, pooler));
    struct debt debt = {.owed = false};

    if (reply != NULL && reply->elements == 3 &&
        reply->element[0]->str != NULL) {
        const char *pauses = reply->element[0]->str;
        const char *resumed = reply->element[1]->str;

        debt.owed = resumed == NULL || strcmp(pauses, resumed) != 0;
        if (debt.owed && reply->element[2]->str == NULL)
            snprintf(debt.pauses, sizeof debt.pauses, "%s", pauses);
    }
    return debt;
}

/* --- in an action or a step --- */

/* Without the parameter there is one pooler, which has no name. */
static size_t list_poolers(const struct ocf *ocf,
                           char text[DATABASE_POOLERS_BYTES],
                           const char *poolers[DATABASE_POOLERS_BYTES])
{
    size_t count = 0;

    snprintf(text, DATABASE_POOLERS_BYTES, "%s",
             ocf_text(ocf, DATABASE_POOLERS));
    poolers[0] = "";
    for (const char *word; (word = strsep(&text, " ,\t\n")) != NULL;) {
        if (*word != '\0')
            poolers[count++] = word;
    }
    return count > 0 ? count : 1;
}

/* The process gets the pooler's lock file as its standard output. A resume has the lock from
 * the start, so it cannot follow the next pause. -1: not started. */
static pid_t start(const struct ocf *ocf, bool resumes, size_t number,
                   const char *pooler)
{
    char text[sizeof VARIABLE + DATABASE_POOLERS_BYTES], path[PATH_MAX];
    pid_t pid = -1;
    int lock;

    snprintf(text, sizeof text, "pooler.%zu.lock", number);
    lock =
        open(run_dir_path(ocf, text, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (lock < 0)
        return -1;
    snprintf(text, sizeof text, VARIABLE "=%s", pooler);
    callback_save(ocf, run_dir_path(ocf, "pooler", path));
    if (!resumes || flock(lock, LOCK_EX | LOCK_NB) == 0)
        pid = callback_start(path, resumes ? "resume-pooler" : "pause-pooler",
                             text, lock);
    close(lock);
    return pid;
}

static bool is_serving(struct action *action)
{
    struct record record;

    return record_store_group.read(&action->store, &record) == 0 &&
           record_is_primary(&record, action->self) && !record.ending;
}

void pooler_pause(struct action *action)
{
    const struct ocf *ocf = action->ocf;
    uint64_t ms = (uint64_t)ocf_number(ocf, DATABASE_POOLER_TIMEOUT);
    uint64_t until_ms;
    const char *poolers[DATABASE_POOLERS_BYTES];
    char text[DATABASE_POOLERS_BYTES];
    pid_t pids[DATABASE_POOLERS_BYTES];
    size_t count = list_poolers(ocf, text, poolers);

    if (!ocf_given(ocf, DATABASE_PAUSE) || !ocf_given(ocf, DATABASE_RESUME) ||
        !is_serving(action))
        return;
    for (size_t i = 0; i < count; i++)
        pids[i] = start(ocf, false, i, poolers[i]);
    until_ms = budget_within_ms(&action->database, BUDGET_STOP, ms + GRACE_MS);
    for (size_t i = 0; i < count; i++) {
        int status = -1;

        while (pids[i] > 0 && waitpid(pids[i], &status, WNOHANG) == 0) {
            if (ocf_now_ms() >= until_ms) {
                kill(pids[i], SIGKILL);
                kill(-pids[i], SIGKILL);
                break;
            }
            poll(NULL, 0, POLL_MS);
        }
        if (status != 0)
            ocf_log(ocf, LOG_WARNING,
                    "the move goes on without a pause of the pooler %s",
                    poolers[i]);
    }
}

void pooler_resume(struct action *action)
{
    const char *poolers[DATABASE_POOLERS_BYTES];
    char text[DATABASE_POOLERS_BYTES];
    size_t count = ocf_given(action->ocf, DATABASE_RESUME)
                       ? list_poolers(action->ocf, text, poolers)
                       : 0;

    if (action->failover.out.relays || action->failover.out.in_trial)
        setenv("HOTWARM_SITE", "standby", 1);
    for (size_t i = 0; i < count; i++) {
        if (action->failover.out.opened ||
            read_debt(&action->store, poolers[i]).owed)
            start(action->ocf, true, i, poolers[i]);
    }
    unsetenv("HOTWARM_SITE");
}

bool pooler_lacks_resume(const struct ocf *ocf)
{
    return ocf_given(ocf, DATABASE_PAUSE) && !ocf_given(ocf, DATABASE_RESUME);
}

const char *pooler_clash(const struct ocf *ocf, size_t *param)
{
    *param = DATABASE_PAUSE;
    return pooler_lacks_resume(ocf) &&
                   strcmp(ocf_action_name(ocf), "validate-all") == 0
               ? "needs pooler_resume_command"
               : NULL;
}

/* --- in a pooler's own process --- */

static const char *own_pooler(void)
{
    const char *pooler = getenv(VARIABLE);

    return pooler != NULL ? pooler : "";
}

/* Reading the record connects to the group. */
static void begin(const struct ocf *ocf, struct record_store_conn *store,
                  uint64_t until_ms)
{
    struct record record;

    setsid();
    record_store_open(store, ocf_text(ocf, DATABASE_GROUP), ocf_instance(ocf),
                      until_ms);
    record_store_group.read(store, &record);
}

/* At `until_ms`, kills this process with all that the command has started. A failure whose
 * message has `harmless` (may be NULL) counts as a success. */
static bool run_command(const struct ocf *ocf, size_t param, const char *verb,
                        const char *harmless, uint64_t until_ms)
{
    char shell[] = "/bin/sh", option[] = "-c";
    char *argv[] = {shell, option, strdup(ocf_text(ocf, param)), NULL};
    struct launch launch;
    int rc = launch_start(&launch, argv);

    free(argv[2]);
    launch.word = harmless;
    while (rc == 0 && !launch.ended && ocf_now_ms() < until_ms)
        launch_poll(&launch, POLL_MS);
    launch_end(&launch);
    if (launch.ended && (launch.status == 0 ||
                         (harmless != NULL && strstr(launch.line, harmless))))
        return true;
    ocf_log(ocf, LOG_WARNING, "cannot %s the pooler %s: %s", verb, own_pooler(),
            rc != 0          ? strerror(rc)
            : !launch.ended  ? "the command has not ended in time"
            : launch.len > 0 ? launch.line
                             : "the command has failed");
    if (!launch.ended)
        kill(-getpid(), SIGKILL);
    return false;
}

int pooler_run_pause(struct ocf *ocf)
{
    uint64_t until_ms =
        ocf_now_ms() + (uint64_t)ocf_number(ocf, DATABASE_POOLER_TIMEOUT);
    struct record_store_conn store;
    bool paused;

    begin(ocf, &store, until_ms);
    while (flock(STDOUT_FILENO, LOCK_EX | LOCK_NB) != 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, POLL_MS);
    paused =
        ocf_now_ms() < until_ms &&
        GROUP_ASK(&store, "SETEX", GROUP_KEY(&store, PAUSING_KEY, own_pooler()),
                  PAUSING_LASTS_S, "1") &&
        GROUP_ASK(&store, "INCR",
                  GROUP_KEY(&store, PAUSES_KEY, own_pooler())) &&
        run_command(ocf, DATABASE_PAUSE, "pause", NULL, until_ms);
    if (paused)
        GROUP_ASK(&store, "DEL", GROUP_KEY(&store, PAUSING_KEY, own_pooler()));
    record_store_close(&store);
    return paused ? OCF_SUCCESS : OCF_ERR_GENERIC;
}

int pooler_run_resume(struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + ADDRESS_MS;
    struct record_store_conn store;
    struct debt debt;
    bool resumed;

    begin(ocf, &store, ocf_now_ms() + GROUP_MS);
    debt = read_debt(&store, own_pooler());
    /* After one connection that fails, PgBouncer rejects clients until another succeeds. */
    while (followers_count_absent(ocf, NULL) > 0 && ocf_now_ms() < until_ms)
        poll(NULL, 0, POLL_MS);
    resumed = run_command(ocf, DATABASE_RESUME, "resume", NOT_PAUSED,
                          ocf_now_ms() + RESUME_MS);
    store.deadline_ms = ocf_now_ms() + GROUP_MS;
    if (resumed && debt.pauses[0] != '\0')
        GROUP_ASK(&store, "SET", GROUP_KEY(&store, RESUMED_KEY, own_pooler()),
                  debt.pauses);
    record_store_close(&store);
    return resumed ? OCF_SUCCESS : OCF_ERR_GENERIC;
}
