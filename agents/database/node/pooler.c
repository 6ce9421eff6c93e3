#include "agents/database/node/pooler.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/cib.h"
#include "agents/common/followers.h"
#include "agents/common/launch.h"
#include "agents/database/runtime/run_dir.h"

enum {
    RESUME_MS = 10000,
    ADDRESS_MS = 2000,
    GROUP_MS = 1000,
    GRACE_MS = 200,  /* for a pause to start, and to report its own time-out */
    HELD_MS = 10000, /* from a notification to its demotion */
    DELETE_MS = 3000,
    POLL_MS = 2,
    TOKEN_BYTES = 32,
    XPATH_BYTES = 128,
    MOST = DATABASE_POOLERS_BYTES / 2 + NODES_MAX
};

#define VARIABLE "HOTWARM_POOLER"
#define BLANKS " ,\t\n"
#define HELD "pooler.held"
#define PAUSING_LASTS_S "120"

/* PgBouncer's error for a RESUME that has nothing to do. */
#define NOT_PAUSED "is not paused"

struct debt {
    bool owed; /* the pooler may be paused */
    /* The count of pauses that a successful resume settles. "": none. */
    char pauses[24];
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

struct poolers {
    size_t count;
    const char *names[MOST]; /* NULL: a node that is left out now */
    char text[DATABASE_POOLERS_BYTES];
};

/* A node without the database, such as a witness, has no pooler. */
static void add_nodes(struct action *action, const struct record *record,
                      struct poolers *poolers)
{
    const struct nodes *nodes = &action->database.nodes;

    for (size_t i = 0; i < nodes->count && poolers->count < MOST; i++) {
        const struct node *node = &nodes->list[i];

        poolers->names[poolers->count++] =
            record_get(record, node->name) != NULL &&
                    action->failover.is_online(action, node->name)
                ? node->address
                : NULL;
    }
}

/* Without the parameter there is one pooler, which has no name. */
static void list_poolers(struct action *action, struct poolers *poolers)
{
    char *rest = poolers->text;
    struct record record;

    snprintf(rest, sizeof poolers->text, "%s",
             ocf_text(action->ocf, DATABASE_POOLERS));
    if (rest[strspn(rest, BLANKS)] == '\0')
        poolers->names[poolers->count++] = "";
    for (const char *word;
         poolers->count < MOST && (word = strsep(&rest, BLANKS)) != NULL;) {
        if (strcmp(word, "@nodes") != 0 && *word != '\0')
            poolers->names[poolers->count++] = word;
        else if (*word != '\0' &&
                 record_store_group.read(&action->store, &record) == 0)
            add_nodes(action, &record, poolers);
    }
}

/*
 * The process gets the pooler's lock file as its standard output. A resume
 * takes the lock before it starts, so that it cannot arrive after the next
 * pause and undo it. -1: not started.
 */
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

static bool can_pause(const struct ocf *ocf)
{
    return ocf_given(ocf, DATABASE_PAUSE) && ocf_given(ocf, DATABASE_RESUME);
}

/* Returns the status of waitpid; -1 if there is no process. */
static int await_pause(pid_t pid, uint64_t until_ms)
{
    int status = -1;

    while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
        if (ocf_now_ms() >= until_ms) {
            kill(pid, SIGKILL);
            kill(-pid, SIGKILL);
            return SIGKILL;
        }
        poll(NULL, 0, POLL_MS);
    }
    return status;
}

/* Returns the name of a pooler whose pause has not ended in time, or NULL. */
static const char *pause_all(struct action *action, struct poolers *poolers,
                             bool goes_on)
{
    const struct ocf *ocf = action->ocf;
    const uint64_t ms = (uint64_t)ocf_number(ocf, DATABASE_POOLER_TIMEOUT);
    const char *late = NULL;
    pid_t pids[MOST];

    list_poolers(action, poolers);
    for (size_t i = 0; i < poolers->count; i++)
        pids[i] = poolers->names[i] != NULL
                      ? start(ocf, false, i, poolers->names[i])
                      : 0;
    const uint64_t until_ms =
        budget_within_ms(&action->database, BUDGET_STOP, ms + GRACE_MS);

    for (size_t i = 0; i < poolers->count; i++) {
        const int status = pids[i] != 0 ? await_pause(pids[i], until_ms) : 0;

        if (status == SIGKILL)
            late = poolers->names[i];
        if (status != 0 && (goes_on || status != SIGKILL))
            ocf_log(ocf, LOG_WARNING,
                    "the move goes on without a pause of the pooler %s",
                    poolers->names[i]);
    }
    return late;
}

/* Whether pooler_prepare has paused them for a demotion that is about to come. */
static bool is_held(const struct ocf *ocf, uint64_t for_ms)
{
    char until[RUN_DIR_NOTE_BYTES];

    return ocf_now_ms() + for_ms <
           strtoull(run_dir_read_note(ocf, HELD, until), NULL, 10);
}

void pooler_pause(struct action *action)
{
    struct poolers poolers = {0};

    if (can_pause(action->ocf) && !is_held(action->ocf, GROUP_MS) &&
        is_serving(action))
        pause_all(action, &poolers, true);
    run_dir_remove(action->ocf, HELD);
}

void pooler_resume(struct action *action)
{
    const bool opened = action->failover.out.opened;
    struct poolers poolers = {0};

    if (!ocf_given(action->ocf, DATABASE_RESUME) ||
        (!opened && is_held(action->ocf, 0)))
        return;
    list_poolers(action, &poolers);
    if (action->failover.out.relays || action->failover.out.in_trial)
        setenv("HOTWARM_SITE", "standby", 1);
    for (size_t i = 0; i < poolers.count; i++) {
        if (poolers.names[i] != NULL &&
            (opened || read_debt(&action->store, poolers.names[i]).owed))
            start(action->ocf, true, i, poolers.names[i]);
    }
    unsetenv("HOTWARM_SITE");
}

/* --- a move that must end no transaction --- */

static bool find_careful_move(struct record_store_conn *store,
                              char token[TOKEN_BYTES])
{
    if (GROUP_ASK(store, "HKEYS", GROUP_KEY(store, MOVES_KEY, NULL)) == NULL)
        return false;
    struct redisReply *moves = store->reply;
    bool found = false;

    store->reply = NULL; /* the next command would free it */
    for (size_t i = 0; i < moves->elements && !found; i++)
        found = sscanf(record_store_text(moves->element[i]), "%31[0-9-]",
                       token) == 1 &&
                strcmp(record_store_text(GROUP_ASK(
                           store, "GET", GROUP_KEY(store, MOVE_KEY, token))),
                       POOLER_CAREFUL) == 0;
    freeReplyObject(moves);
    return found;
}

/*
 * Removing the move's constraint makes Pacemaker abort the transition before
 * the demotion.
 */
static void cancel_move(struct action *action, const char *token,
                        const char *pooler)
{
    struct record_store_conn *store = &action->store;
    char text[XPATH_BYTES];

    run_dir_remove(action->ocf, HELD);
    snprintf(text, sizeof text, POOLER_CANCELLED, token);
    store->deadline_ms = ocf_now_ms() + GROUP_MS;
    GROUP_ASK(store, "SETEX", GROUP_KEY(store, MOVE_KEY, text), PAUSING_LASTS_S,
              *pooler != '\0' ? pooler : "(without a name)");
    snprintf(text, sizeof text, MOVE_XPATH, token);
    if (!cib_delete(text, budget_soon_ms(action->ocf, BUDGET_STOP, DELETE_MS)))
        return;
    ocf_log(action->ocf, LOG_NOTICE,
            "cancelled the move: the pooler %s has not paused in time", pooler);
    store->deadline_ms = ocf_now_ms() + GROUP_MS;
    pooler_resume(action);
}

void pooler_prepare(struct ocf *ocf)
{
    const uint64_t ms = (uint64_t)ocf_number(ocf, DATABASE_POOLER_TIMEOUT);
    const char *successor = getenv("OCF_RESKEY_CRM_meta_notify_promote_uname");
    char token[TOKEN_BYTES];
    struct poolers poolers = {0};
    struct action action;

    if (!can_pause(ocf) || successor == NULL ||
        successor[strspn(successor, " ")] == '\0')
        return;
    action_begin_apart(&action, ocf);
    action.store.deadline_ms = ocf_now_ms() + GROUP_MS;
    if (is_serving(&action) && find_careful_move(&action.store, token)) {
        run_dir_note(ocf, HELD, "%" PRIu64, ocf_now_ms() + ms + HELD_MS);
        const char *late = pause_all(&action, &poolers, false);

        if (late != NULL)
            cancel_move(&action, token, late);
    }
    action_end(&action);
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

/* The record is read only to connect to the group. */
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
    /*
     * Wait for the addresses first. If PgBouncer's first connection to the
     * server failed, it would reject clients until another one succeeds.
     */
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
