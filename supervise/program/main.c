/* hotwarm-program: options, and the order in which everything is started.
 *
 *   options      checked before anything is made
 *   places       RUN_DIR/RESOURCE/ and its lock
 *   sockets      with the lock held
 *   background   errors up to here are on stderr; later ones are answers or logged
 *   guard        this process' parent from then on (guard.h)
 *   host         the program, and the loop until the end
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/groups.h"
#include "lib/log.h"
#include "lib/places.h"
#include "lib/usage.h"
#include "lib/version.h"
#include "supervise/launch.h"
#include "supervise/program/host.h"
#include "supervise/program/takeover.h"
#include "supervise/sockets.h"
#include "supervise/startup.h"

struct supervisor {
    struct program_options options;
    char system[STARTUP_NODE_MAX];
    const char *node;
    char dir[PLACES_DIR_BYTES];
    char socket_path[PLACES_DIR_BYTES + 8];
    char notify_path[PLACES_DIR_BYTES + 8];
    char trial_path[PLACES_DIR_BYTES + 8];
    char output_path[PLACES_DIR_BYTES + 8];
    int lock_fd;
    struct startup_stop stop;
    int socket;
    struct agentcheck check;
    struct launch launch;
    struct family family;
    struct guard_will *will;
    struct relay *relay;
    qb_loop_t *loop;
    struct host *host;
    char error[512];
};

static int make_paths(struct supervisor *supervisor)
{
    if (!places_resource_dir(supervisor->options.run_dir,
                             supervisor->options.resource, supervisor->dir)) {
        snprintf(supervisor->error, sizeof(supervisor->error),
                 "--run-dir %.200s is too long: the path of a socket in it "
                 "would not fit",
                 supervisor->options.run_dir);
        return ENAMETOOLONG;
    }
    snprintf(supervisor->socket_path, sizeof(supervisor->socket_path),
             "%s/socket", supervisor->dir);
    snprintf(supervisor->notify_path, sizeof(supervisor->notify_path),
             "%s/notify", supervisor->dir);
    snprintf(supervisor->trial_path, sizeof(supervisor->trial_path), "%s/soon",
             supervisor->dir);
    snprintf(supervisor->output_path, sizeof(supervisor->output_path),
             "%s/output", supervisor->dir);
    return 0;
}

/* Everything that can be refused while the caller still listens to stderr. */
static int prepare(struct supervisor *supervisor)
{
    const struct program_options *options = &supervisor->options;
    char *error = supervisor->error;
    size_t size = sizeof(supervisor->error);

    if (geteuid() != 0) {
        snprintf(error, size, "only root can start this program");
        return EPERM;
    }
    supervisor->node = startup_node(options->node, supervisor->system);
    int rc = supervisor->node != NULL ? make_paths(supervisor) : errno;
    if (rc == 0)
        rc = places_run_dir(options->run_dir, error, size);
    if (rc == 0)
        rc = places_run_dir(supervisor->dir, error, size);
    if (rc == 0) {
        /* Once, for every process that it will start. */
        groups_keep_in(options->run_dir, true);
        groups_of(options->uid);
        int dir = open(supervisor->dir, O_PATH | O_DIRECTORY | O_CLOEXEC);
        rc = places_lock(supervisor->dir, dir, &supervisor->lock_fd, error,
                         size);
        close(dir);
    }
    if (rc == 0)
        rc = agentcheck_open(&supervisor->check, options->agent_port, error,
                             size);
    if (rc == 0)
        rc = sockets_make_one(supervisor->socket_path, SOCK_STREAM, 0600, 0, 0,
                              &supervisor->socket);
    return rc;
}

static void on_stop(void *supervisor)
{
    host_stop(((struct supervisor *)supervisor)->host);
}

static int begin(struct supervisor *supervisor)
{
    struct host_settings settings = {.options = &supervisor->options,
                                     .node = supervisor->node,
                                     .family = &supervisor->family,
                                     .socket = supervisor->socket,
                                     .socket_path = supervisor->socket_path,
                                     .notify_path = supervisor->notify_path,
                                     .trial_path = supervisor->trial_path,
                                     .output_path = supervisor->output_path,
                                     .lock_fd = supervisor->lock_fd,
                                     .will = supervisor->will,
                                     .relay = supervisor->relay,
                                     .check = &supervisor->check};

    supervisor->stop = (struct startup_stop){on_stop, supervisor};
    int rc = startup_loop(&supervisor->loop, &supervisor->stop);
    if (rc != 0)
        return rc;
    return host_start(supervisor->loop, &settings, &supervisor->host);
}

static void let_go(void *context)
{
    struct supervisor *supervisor = context;

    close(supervisor->launch.pipe);
    supervisor->launch = (struct launch){.pipe = -1, .told = true};
    if (supervisor->check.fd >= 0)
        close(supervisor->check.fd);
    supervisor->check.fd = -1;
    relay_stop_writing(supervisor->relay);
}

/* `rc`: of the preparation. *unguarded: the program runs on, and needs another guard. */
static int serve(struct supervisor *supervisor, int rc, bool *unguarded)
{
    log_open("hotwarm-program", LOG_TO_SYSLOG);
    places_sign(supervisor->lock_fd);
    if (rc == 0)
        rc = sockets_serve(supervisor->socket);
    if (rc == 0)
        rc = begin(supervisor);
    if (rc == 0) {
        launch_ready(&supervisor->launch);
        qb_loop_run(supervisor->loop);
    } else {
        log_err("%s: %s", supervisor->options.resource, strerror(rc));
        launch_failed(&supervisor->launch, strerror(rc));
        /* A successor would inherit the socket. */
        if (supervisor->will == NULL || supervisor->will->program == 0)
            unlink(supervisor->socket_path);
    }
    *unguarded = rc == 0 && takeover_lacks_guard(supervisor->host);
    host_free(supervisor->host);
    supervisor->host = NULL;
    if (supervisor->loop != NULL)
        qb_loop_destroy(supervisor->loop);
    supervisor->loop = NULL;
    log_close();
    return rc;
}

static int fork_from_guard(struct supervisor *supervisor)
{
    return guard_begin(&supervisor->family, supervisor->lock_fd,
                       supervisor->will, let_go, supervisor);
}

/* From here on there may be nobody at stderr. */
static int supervise(struct supervisor *supervisor)
{
    int rc = relay_make(&supervisor->options, &supervisor->relay);
    bool unguarded;

    if (rc == 0 && supervisor->options.scored)
        rc = guard_make_will(&supervisor->will);
    if (rc == 0)
        rc = fork_from_guard(supervisor);
    while ((rc = serve(supervisor, rc, &unguarded)) == 0 && unguarded) {
        let_go(supervisor);
        /* It then serves on, and tries again after a beat. */
        if (fork_from_guard(supervisor) != 0)
            supervisor->family.guard = -1;
    }
    return rc == 0 ? EXIT_GOOD : EXIT_FAILED;
}

int main(int argc, char **argv)
{
    struct supervisor supervisor = {.lock_fd = -1, .launch = {.pipe = -1}};
    char *error = supervisor.error;

    startup_descriptors();
    if (usage_told(argc, argv, "hotwarm-program", version_text,
                   program_options_usage()))
        return EXIT_GOOD;
    if (program_options_parse(&supervisor.options, argc, argv, error,
                              sizeof(supervisor.error)) != 0) {
        fprintf(stderr, "hotwarm-program: %s%s\n", error,
                argc > 1 ? "" : "; see hotwarm-program --help");
        return EXIT_USAGE;
    }
    if (supervisor.options.help) {
        fputs(program_options_usage(), stdout);
        return EXIT_GOOD;
    }
    int rc = prepare(&supervisor);
    if (rc == 0)
        rc = launch_detach(&supervisor.launch);
    if (rc != 0) {
        fprintf(stderr, "hotwarm-program: %s\n",
                error[0] != '\0' ? error : strerror(rc));
        return EXIT_FAILED;
    }
    return supervise(&supervisor);
}
