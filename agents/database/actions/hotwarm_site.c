#include "agents/database/actions/hotwarm_site.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/followers.h"
#include "agents/common/paths.h"
#include "agents/database/node/action.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/site/link.h"
#include "lib/buf.h"
#include "lib/newer_calls.h"

enum {
    TICK_MS = 1000,
    START_MS = 3000,
    PAUSE_MS = 2,
    ANSWERS = 64 /* at the same time */
};

#define STARTING "hotwarm-link is starting"

static void complain(const struct ocf *ocf, const char *why)
{
    if (run_dir_note(ocf, LINK_FAILURE, "%s", why))
        ocf_log(ocf, LOG_WARNING, "no link to the other site: %s", why);
}

/* --- for actions --- */

/*
 * Notes the parameters and the secret that the process depends on. True: they
 * have changed, so it must be restarted. False also if the secret cannot be
 * read, because a new process could not work.
 */
static bool note_wanted(const struct ocf *ocf)
{
    char secret[CLUSTER_SECRET_ID_BYTES], identity[PROCESS_IDENTITY_BYTES];

    return link_secret_identify(ocf, secret) &&
           run_dir_note(ocf, LINK_WANTED, "%s",
                        process_identify(ocf, PROCESS_SITE, secret, identity));
}

void hotwarm_site_tend(const struct ocf *ocf)
{
    const uint64_t until_ms = ocf_now_ms() + START_MS;
    char note[RUN_DIR_NOTE_BYTES];
    int rc;

    if (!link_is_set(ocf)) {
        process_end(ocf, PROCESS_SITE);
        return;
    }
    rc = process_save(ocf, PROCESS_SITE);
    if (rc != 0 && rc != EALREADY)
        return;
    if (note_wanted(ocf))
        process_signal(ocf, PROCESS_SITE, SIGKILL);
    else if (process_signal(ocf, PROCESS_SITE, 0))
        return;
    run_dir_note(ocf, LINK_FAILURE, STARTING);
    process_start(ocf, PROCESS_SITE);
    while (strcmp(run_dir_read_note(ocf, LINK_FAILURE, note), STARTING) == 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
}

/* --- the process --- */

struct keeper {
    const struct ocf *ocf;
    struct argv command;
    int link; /* -1: hotwarm-link does not run */
    unsigned children;
    bool promoted;
    uint8_t rank; /* as hotwarm-link was told */
    uint64_t tick_ms, hosted_ms;
};

/*
 * False: the database itself needs site_port. The link would take that port
 * while the server restarts, and so keep it from starting.
 */
static bool make_command(struct ocf *ocf, struct argv *command)
{
    const unsigned port = (unsigned)ocf_number(ocf, DATABASE_SITE_PORT);
    struct argv disks = {0};
    struct buf own = {0};
    struct action action;
    char path[PATH_MAX];
    unsigned server, copy = 0;

    action_begin(&action, ocf);
    server = action.kind->port(action.failover.driver_context);
    if (action.kind->copy_port != NULL)
        copy = action.kind->copy_port(action.failover.driver_context);
    for (size_t i = 0; i < action.database.links.count; i++) {
        const struct node *link = &action.database.links.list[i];

        if (strcasecmp(link->name, action.self) == 0)
            buf_printf(&own, "%s ", link->address);
    }
    ARGV_ADD(command, paths_libexec("hotwarm-link"), "serve",
             ocf_text(ocf, DATABASE_SITE_SECRET),
             ocf_text(ocf, DATABASE_SITE_NODES));
    argv_add(command, "%u", port);
    argv_add(command, "%s", run_dir_path(ocf, LINK_SOCKET, path));
    argv_add(command, "%u", action.kind->list_disks(ocf, &disks));
    argv_add(command, "%s127.0.0.1", buf_text(&own));
    argv_add(command, "%u", server);
    argv_add(command, "%u", copy);
    action_end(&action);
    argv_free(&disks);
    buf_free(&own);
    return port != server && port != copy;
}

/* The parameters, which may have passwords, are not passed on. */
static void start_link(struct keeper *keeper)
{
    char *const *words = keeper->command.words;
    int ends[2];
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
        return;
    run_dir_remove(keeper->ocf, LINK_SOCKET);
    child = fork();
    if (child == 0) {
        if (dup2(ends[1], STDIN_FILENO) >= 0 &&
            dup2(ends[1], STDERR_FILENO) >= 0 &&
            syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0) == 0)
            execve(words[0], words, (char *const[]){NULL});
        dprintf(STDERR_FILENO, "%s: %s", words[0], strerror(errno));
        _exit(1);
    }
    keeper->children += child > 0;
    keeper->link = ends[0];
    keeper->rank = 0;
    close(ends[1]);
}

static void start_answer(struct keeper *keeper, int fd)
{
    if (keeper->children <= ANSWERS &&
        process_call(keeper->ocf, PROCESS_SITE, "site-answer", NULL, fd) > 0)
        keeper->children++;
    close(fd);
}

/* There is room for exactly one descriptor. hotwarm-link ends when its socket is closed. */
static void hear_link(struct keeper *keeper)
{
    _Alignas(struct cmsghdr) char control[CMSG_LEN(sizeof(int))];
    char text[RUN_DIR_NOTE_BYTES] = "";
    struct msghdr message = {.msg_iov = &(struct iovec){text, sizeof text - 1},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    const ssize_t len = recvmsg(keeper->link, &message, MSG_CMSG_CLOEXEC);
    const struct cmsghdr *rights = len >= 0 ? CMSG_FIRSTHDR(&message) : NULL;
    int fd;

    /*
     * hotwarm-link has ended without reading its rank. The next read still
     * returns its last message, which says why.
     */
    if (len < 0 && errno == ECONNRESET)
        return;
    if (rights != NULL && rights->cmsg_type == SCM_RIGHTS) {
        memcpy(&fd, CMSG_DATA(rights), sizeof fd);
        start_answer(keeper, fd);
    } else if (strcmp(text, LINK_LISTENS) == 0) {
        run_dir_remove(keeper->ocf, LINK_FAILURE);
    } else {
        text[strcspn(text, "\n")] = '\0';
        complain(keeper->ocf, *text != '\0'
                                  ? ocf_one_line(text, sizeof text - 1)
                                  : "hotwarm-link has ended");
        close(keeper->link);
        keeper->link = -1;
    }
}

/* False: it is time to end. */
static bool tick(struct keeper *keeper)
{
    struct program_seen program;

    keeper->tick_ms = ocf_now_ms() + TICK_MS;
    const bool hosted =
        process_is_hosted(keeper->ocf, &keeper->hosted_ms, &program);
    if (program.answered)
        keeper->promoted = program.promoted;
    if (keeper->link < 0)
        start_link(keeper);
    return hosted;
}

static void tell_rank(struct keeper *keeper)
{
    uint8_t rank = keeper->promoted ? LINK_PROMOTED : LINK_FOLLOWS;

    if (followers_is_promoted(ocf_instance(keeper->ocf)))
        rank = LINK_HOLDS_ROLE;
    if (rank != keeper->rank && keeper->link >= 0 &&
        send(keeper->link, &rank, 1, MSG_DONTWAIT | MSG_NOSIGNAL) == 1)
        keeper->rank = rank;
}

/*
 * Watches the run directory, where the role's marker is, so that hotwarm-link
 * learns of a new rank at once.
 */
static void serve(struct ocf *ocf)
{
    struct keeper keeper = {.ocf = ocf, .link = -1, .hosted_ms = ocf_now_ms()};
    const int changes = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
    char events[4096];

    inotify_add_watch(changes, run_dir_of(ocf)->path,
                      IN_CREATE | IN_DELETE | IN_MOVE);
    if (!make_command(ocf, &keeper.command)) {
        complain(ocf, "choose another site_port: the database itself needs "
                      "this one");
        return;
    }
    while (ocf_now_ms() < keeper.tick_ms || tick(&keeper)) {
        struct pollfd polls[] = {{keeper.link, POLLIN, 0},
                                 {changes, POLLIN, 0}};

        tell_rank(&keeper);
        poll(polls, 2, TICK_MS);
        if (polls[0].revents != 0)
            hear_link(&keeper);
        while (polls[1].revents != 0 &&
               read(changes, events, sizeof events) > 0)
            continue;
        while (keeper.children > 0 && waitpid(-1, NULL, WNOHANG) > 0)
            keeper.children--;
    }
}

int hotwarm_site_run(struct ocf *ocf)
{
    if (fork() != 0)
        return OCF_SUCCESS;
    if (process_settle(ocf, PROCESS_SITE))
        serve(ocf);
    _exit(OCF_SUCCESS);
}
