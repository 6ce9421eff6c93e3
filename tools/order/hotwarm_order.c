/* hotwarm-order: listens beside a replica for the tasks of orders (order_wire.h). For each, a worker
 * runs the database's agent and answers. The listener ends with the replica; a worker, with its task. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/order_listener.h"
#include "agents/common/paths.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/order/order_task.h"
#include "lib/usage.h"
#include "lib/version.h"
#include "tools/order/order_wire.h"
#include "tools/rules.h"

enum { GROUP_MS = 5000, BEAT_MS = 1000, PAUSE_MS = 10, RETRY_MS = 200 };
enum { TICKETS = 64, TICKET_MS = 60000, LINE_BYTES = 2048 };

#define REASON "ocf-exit-reason:"

struct listener {
    const char *group, *node;
    struct {
        char text[ORDER_ID_BYTES];
        uint64_t until_ms;
    } tickets[TICKETS];
    size_t newest;
};

struct job {
    struct order_message request;
    struct record_store_conn store;
    char key[GROUP_KEY_BYTES];
    char busy[GROUP_KEY_BYTES]; /* "" unless it has the lock */
    uint64_t beat_ms, until_ms;
};

/*
 * A ticket is stored only if there is no answer yet. Otherwise a late ticket
 * would replace the answer of a task.
 */
static bool answer(struct job *job, const char *const *texts)
{
    struct order_message message = {0};

    order_wire_add(&message, texts);
    char *sealed = order_wire_seal(&message, job->key);
    job->store.deadline_ms = ocf_now_ms() + GROUP_MS;
    const bool good =
        GROUP_QUERY(&job->store, "SET", job->key, sealed, "EX", "600",
                    strcmp(*texts, "ticket") == 0 ? "NX" : NULL) != NULL;

    free(sealed);
    return good;
}
#define ANSWER(job, ...) answer(job, (const char *const[]){__VA_ARGS__, NULL})

/* ---- the worker ---- */

__attribute__((noreturn)) static void end(struct job *job, int code,
                                          const char *text, const char *output)
{
    const uint64_t until_ms = ocf_now_ms() + TICKET_MS;

    if (*job->busy != '\0') {
        GROUP_ASK(&job->store, "DEL", job->busy);
        flock(ORDER_TASK_LOCK_FD, LOCK_UN);
    }
    while (!ANSWER(job, "ended", RULES_NUMBER(code), text, output) &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, RETRY_MS);
    _exit(0);
}

static bool mark_busy(struct job *job)
{
    job->store.deadline_ms = ocf_now_ms() + GROUP_MS;
    return GROUP_QUERY(&job->store, "SET", job->busy, "1", "EX", "10") != NULL;
}

/* False: the time is over. */
static bool keep_waiting(struct job *job, const char *text)
{
    if (ocf_now_ms() >= job->beat_ms) {
        ANSWER(job, "working", RULES_NUMBER(job->beat_ms), text);
        if (*job->busy != '\0')
            mark_busy(job);
        job->beat_ms = ocf_now_ms() + BEAT_MS;
    }
    poll(NULL, 0, PAUSE_MS);
    return ocf_now_ms() < job->until_ms;
}

/*
 * Runs one task at a time on this node. The agent inherits the lock, so the
 * next task waits for it even if this process is killed. The lock file has the
 * HOLDER of the last task.
 */
static void await_turn(struct job *job, const char *holder)
{
    char path[PATH_MAX], last[2 * ORDER_ID_BYTES] = "";

    snprintf(path, sizeof path, "%s/.step-%s", paths_run_dir(),
             job->store.resource);
    const int lock = dup2(open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600),
                          ORDER_TASK_LOCK_FD);
    if (lock < 0)
        end(job, 1, strerror(errno), "");
    while (flock(lock, LOCK_EX | LOCK_NB) != 0) {
        if (!keep_waiting(job, "waiting for a step of an earlier command"))
            end(job, 1, "a step of an earlier command does not end", "");
    }
    record_store_key(job->busy, ORDER_BUSY_KEY, job->store.resource,
                     getenv("OCF_RESKEY_CRM_meta_on_node"));
    /*
     * The task marks itself busy first and reads the holder second. Then either
     * the next holder sees the mark, or this task sees that holder.
     */
    while (!mark_busy(job) ||
           GROUP_ASK(&job->store, "GET",
                     GROUP_KEY(&job->store, ORDER_HOLDER_KEY, NULL)) == NULL) {
        if (!keep_waiting(job, ""))
            end(job, 1, "the replica group does not answer", "");
    }
    if (strncmp(record_store_text(job->store.reply), holder,
                ORDER_ID_BYTES - 1) != 0 ||
        (pread(lock, last, sizeof last - 1, 0) > 0 &&
         strncmp(last, holder, ORDER_ID_BYTES - 1) == 0 &&
         strcmp(last, holder) > 0))
        end(job, 1, "the command has lost contact with the replica group", "");
    if (pwrite(lock, holder, strlen(holder), 0) < 0)
        end(job, 1, strerror(errno), "");
}

static const char *last_line(int file, char text[LINE_BYTES])
{
    struct stat is = {0};

    fstat(file, &is);
    ssize_t len =
        pread(file, text, LINE_BYTES - 1,
              is.st_size < LINE_BYTES ? 0 : is.st_size - LINE_BYTES + 1);
    while (len > 0 && text[len - 1] == '\n')
        len--;
    text[len > 0 ? len : 0] = '\0';
    const char *line =
        strrchr(text, '\n') != NULL ? strrchr(text, '\n') + 1 : text;
    return strstr(line, REASON) == line ? line + strlen(REASON) : line;
}

static void become_agent(struct job *job, const char *agent, const int files[3])
{
    struct order_message *request = &job->request;

    for (const char *each; *(each = order_wire_next(request)) != '\0';)
        putenv((char *)each);
    const char *words = (const char *)request->texts.data + request->at;
    const size_t len = request->texts.len - request->at;
    syslog(LOG_INFO, "%s: step %s", job->store.resource, words);
    alarm((unsigned)((job->until_ms + TICKET_MS - ocf_now_ms()) / 1000));
    if (setpgid(0, 0) == 0 && dup2(files[0], 0) == 0 &&
        dup2(files[1], 1) == 1 && dup2(files[2], 2) == 2 &&
        pwrite(0, words, len, 0) == (ssize_t)len)
        execl(paths_libexec("agent"), agent, "order", (char *)NULL);
    perror("cannot run the agent");
    _exit(OCF_ERR_INSTALLED);
}

static void work(struct job *job)
{
    const char *agent = order_wire_next(&job->request);
    const char *holder = order_wire_next(&job->request);
    const uint64_t limit_ms =
        strtoull(order_wire_next(&job->request), NULL, 10) * 1000;
    char line[LINE_BYTES], output[ORDER_TEXT_BYTES + 1] = "";
    int files[3], status = -1;

    signal(SIGCHLD, SIG_DFL);
    job->beat_ms = ocf_now_ms() + RETRY_MS;
    job->until_ms = ocf_now_ms() + limit_ms;
    if (*holder != '\0')
        await_turn(job, holder);
    job->until_ms = ocf_now_ms() + limit_ms;
    setenv("OCF_RESKEY_CRM_meta_timeout", RULES_NUMBER(limit_ms), 1);
    for (size_t i = 0; i < 3; i++)
        files[i] = memfd_create("step", MFD_CLOEXEC);
    const pid_t pid = fork();
    if (pid == 0)
        become_agent(job, agent, files);
    if (pid < 0)
        end(job, 1, strerror(errno), "");
    while (waitpid(pid, &status, WNOHANG) == 0) {
        if (!keep_waiting(job, last_line(files[2], line))) {
            kill(-pid, SIGKILL);
            waitpid(pid, NULL, 0);
            end(job, 124, "the step was not done in time", "");
        }
    }
    if (!WIFEXITED(status)) {
        kill(-pid, SIGKILL);
        end(job, 128 + WTERMSIG(status), "the step was killed", "");
    }
    if (pread(files[1], output, sizeof output, 0) == sizeof output)
        end(job, 1, "the step's result is too long", "");
    end(job, WEXITSTATUS(status), last_line(files[2], line), output);
}

/* ---- the listener ---- */

static bool redeem(struct listener *listener, const char *ticket)
{
    for (size_t i = 0; i < TICKETS; i++) {
        if (ocf_now_ms() < listener->tickets[i].until_ms &&
            strcmp(listener->tickets[i].text, ticket) == 0) {
            listener->tickets[i].until_ms = 0;
            return true;
        }
    }
    return false;
}

static void take(struct listener *listener, struct ctl *ctl,
                 const char *channel, const char *sealed)
{
    struct job job = {0};

    if (!order_wire_open(&job.request, channel, sealed))
        return;
    const char *verb = order_wire_next(&job.request);
    record_store_open(&job.store, listener->group,
                      order_wire_next(&job.request), 0);
    record_store_key(job.key, ORDER_ANSWER_KEY, job.store.resource,
                     order_wire_next(&job.request));
    if (strcmp(verb, "hello") == 0) {
        const size_t at = ++listener->newest % TICKETS;

        order_wire_new_id(listener->tickets[at].text);
        listener->tickets[at].until_ms = ocf_now_ms() + TICKET_MS;
        ANSWER(&job, "ticket", listener->tickets[at].text);
    } else if (strcmp(verb, "step") == 0 &&
               redeem(listener, order_wire_next(&job.request)) && fork() == 0) {
        ctl_close(ctl);
        setenv("OCF_RESOURCE_INSTANCE", job.store.resource, 1);
        work(&job);
    }
    record_store_close(&job.store);
    buf_free(&job.request.texts);
}

static bool is_replaced(void)
{
    char path[PATH_MAX] = "";

    return readlink("/proc/self/exe", path, sizeof path - 1) > 0 &&
           strstr(path, " (deleted)") != NULL;
}

/* False: the replica is stopped, or a newer program is installed. */
static bool serve(struct listener *listener)
{
    char path[PATH_MAX], channel[GROUP_KEY_BYTES];
    struct redisReply *reply = NULL;
    struct ctl *ctl;

    snprintf(path, sizeof path, "%s/%s.sock", paths_run_dir(), listener->group);
    record_store_key(channel, ORDER_CHANNEL, listener->node, NULL);
    if (is_replaced() || ctl_open(&ctl, path, ocf_now_ms() + GROUP_MS) != 0)
        return false;
    int rc = ctl_command(ctl, ocf_now_ms() + GROUP_MS, 2,
                         (const char *[]){"SUBSCRIBE", channel}, &reply);
    while (rc == 0 ? reply->elements == 3 : rc == ETIMEDOUT && !is_replaced()) {
        if (rc == 0)
            take(listener, ctl, channel, record_store_text(reply->element[2]));
        freeReplyObject(reply);
        rc = ctl_await(ctl, ocf_now_ms() + GROUP_MS, &reply);
    }
    freeReplyObject(reply);
    ctl_close(ctl);
    return true;
}

int main(int argc, char **argv)
{
    static const char help[] =
        "usage: hotwarm-order GROUP NODE\n"
        "Performs this node's part of commands such as hotwarm config.\n"
        "The agent ocf:hotwarm:replica starts it.\n";
    char path[PATH_MAX];

    if (usage_told(argc, argv, "hotwarm-order", version_text, help))
        return 0;
    if (argc != 3) {
        fprintf(stderr, "hotwarm-order: '%.100s' is not GROUP NODE\n",
                argc > 1 ? argv[1] : "");
        return 2;
    }
    struct listener listener = {.group = argv[1], .node = argv[2]};
    snprintf(path, sizeof path, ORDER_LISTENER_LOCK, paths_run_dir(),
             listener.group);
    if (daemon(0, 0) != 0 ||
        lockf(open(path, O_RDWR | O_CLOEXEC), F_TLOCK, 0) != 0)
        return 1;
    umask(022);
    openlog("hotwarm-order", LOG_PID, LOG_DAEMON);
    setenv("HA_LOGFACILITY", "daemon", 1);
    setenv("OCF_RESKEY_CRM_meta_on_node", listener.node, 1);
    signal(SIGCHLD, SIG_IGN);
    while (serve(&listener))
        poll(NULL, 0, RETRY_MS);
    if (is_replaced())
        execv(argv[0], argv);
    return 0;
}
