/* hotwarm-supervise: options, and the order in which everything is started.
 *
 *   options      checked before anything is made
 *   places       run directory, state directory, lock
 *   sockets      with the lock held
 *   background   errors up to here are on stderr; later ones are passed on
 *   life         the daemon, and the loop until the end
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/places.h"
#include "lib/usage.h"
#include "lib/version.h"
#include "supervise/exporter.h"
#include "supervise/life.h"
#include "supervise/startup.h"

struct supervisor {
    struct options options;
    struct account account;
    char host[STARTUP_NODE_MAX];
    const char *node;
    int lock_fd;
    struct sockets sockets;
    struct tls_files tls_files;
    struct launch launch;
    qb_loop_t *loop;
    struct startup_stop stop;
    struct child_settings child;
    struct life *life;
    struct exporter exporter;
    char error[LINK_MAX];
};

/* Everything that can be refused while the caller still listens to stderr. */
static int prepare(struct supervisor *supervisor)
{
    const struct options *options = &supervisor->options;
    char *error = supervisor->error;
    size_t size = sizeof(supervisor->error);
    int dir = -1;

    if (geteuid() != 0) {
        snprintf(error, size, "only root can start this program");
        return EPERM;
    }
    supervisor->node = startup_node(options->node, supervisor->host);
    int rc = supervisor->node != NULL ? 0 : errno;
    if (rc == 0)
        rc = places_account(options->user, &supervisor->account, error, size);
    if (rc == 0)
        rc = places_run_dir(options->run_dir, error, size);
    if (rc == 0)
        rc = places_state_dir(options->state_dir, &supervisor->account, &dir,
                              error, size);
    if (rc == 0) {
        rc = places_lock(options->state_dir, dir, &supervisor->lock_fd, error,
                         size);
        close(dir);
    }
    if (rc == 0)
        rc = sockets_make(&supervisor->sockets, options->run_dir,
                          options->group, options->socket_group, error, size);
    if (rc != 0)
        return rc;
    rc = sockets_link(&supervisor->sockets, options->run_dir, options->resource,
                      options->group, options->state_dir, error, size);
    if (rc == 0 && options->listen != NULL)
        rc = sockets_open_tcp(&supervisor->sockets, options->listen,
                              options->passwd_file, error, size);
    memcpy(supervisor->tls_files.paths, options->tls_files,
           sizeof(options->tls_files));
    if (rc == 0)
        rc = tls_files_open(&supervisor->tls_files, supervisor->sockets.tls,
                            error, size);
    if (rc != 0)
        sockets_remove(&supervisor->sockets);
    else if (strcmp(options->mode, "hot") == 0)
        sockets_open_kept(&supervisor->sockets, options->run_dir,
                          options->group, options->resume);
    return rc;
}

static void on_stop(void *supervisor)
{
    life_stop(((struct supervisor *)supervisor)->life);
}

static int begin(struct supervisor *supervisor)
{
    struct life_settings settings = {.options = &supervisor->options,
                                     .node = supervisor->node,
                                     .child = &supervisor->child,
                                     .exporter = &supervisor->exporter,
                                     .sockets = &supervisor->sockets,
                                     .launch = &supervisor->launch,
                                     .lock_fd = &supervisor->lock_fd};

    supervisor->child = (struct child_settings){
        .options = &supervisor->options,
        .uid = supervisor->account.uid,
        .gid = supervisor->account.gid,
        .data_fd = supervisor->sockets.fds[SOCKETS_DATA],
        .control_fd = supervisor->sockets.fds[SOCKETS_CONTROL],
        .tcp_fd = supervisor->sockets.tcp,
        .secret_fd = supervisor->sockets.secret,
        .tls_files = supervisor->options.tls_files[TLS_CERT] != NULL
                         ? &supervisor->tls_files
                         : NULL,
        .tls_fds = supervisor->sockets.tls,
        .lock_fd = supervisor->lock_fd,
        .kept_fd = supervisor->sockets.kept,
        .keep_output = supervisor->options.foreground,
    };
    supervisor->stop = (struct startup_stop){on_stop, supervisor};
    int rc = startup_loop(&supervisor->loop, &supervisor->stop);
    if (rc != 0)
        return rc;
    return life_start(supervisor->loop, &settings, &supervisor->life,
                      supervisor->error, sizeof(supervisor->error));
}

/* From here on there may be nobody at stderr. */
static int supervise(struct supervisor *supervisor)
{
    int status = EXIT_FAILED;

    log_open("hotwarm-supervise",
             supervisor->options.foreground ? LOG_TO_STDERR : LOG_TO_SYSLOG);
    places_sign(supervisor->lock_fd);
    int rc = sockets_serve(supervisor->sockets.fds[SOCKETS_SUPERVISOR]);
    if (rc == 0)
        rc = begin(supervisor);
    if (rc == 0) {
        exporter_start(&supervisor->exporter, supervisor->loop,
                       &supervisor->options);
        qb_loop_run(supervisor->loop);
        exporter_stop(&supervisor->exporter);
        status = life_status(supervisor->life);
    } else {
        if (supervisor->error[0] == '\0')
            snprintf(supervisor->error, sizeof(supervisor->error), "%s",
                     strerror(rc));
        log_err("%s: %s", supervisor->options.group, supervisor->error);
        launch_failed(&supervisor->launch, supervisor->error);
        sockets_remove(&supervisor->sockets);
    }
    life_free(supervisor->life);
    if (supervisor->loop != NULL)
        qb_loop_destroy(supervisor->loop);
    log_close();
    return status;
}

int main(int argc, char **argv)
{
    struct supervisor supervisor = {.lock_fd = -1, .launch = {.pipe = -1}};
    char *error = supervisor.error;

    startup_descriptors();
    if (usage_told(argc, argv, "hotwarm-supervise", version_text,
                   options_usage()))
        return EXIT_GOOD;
    if (options_parse(&supervisor.options, argc, argv, error,
                      sizeof(supervisor.error)) != 0) {
        fprintf(stderr, "hotwarm-supervise: %s%s\n", error,
                argc > 1 ? "" : "; see hotwarm-supervise --help");
        return EXIT_USAGE;
    }
    if (supervisor.options.help) {
        fputs(options_usage(), stdout);
        return EXIT_GOOD;
    }
    int rc = prepare(&supervisor);
    if (rc == 0 && !supervisor.options.foreground) {
        rc = launch_detach(&supervisor.launch);
        if (rc != 0)
            sockets_remove(&supervisor.sockets);
    }
    if (rc != 0) {
        fprintf(stderr, "hotwarm-supervise: %s\n",
                error[0] != '\0' ? error : strerror(rc));
        return EXIT_FAILED;
    }
    return supervise(&supervisor);
}
