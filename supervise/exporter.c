#include "supervise/exporter.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { PAUSE_MIN_MS = 1000, PAUSE_MAX_MS = 64000, USUAL_LINES = 4 };

static void restart_later(struct exporter *exporter, const char *why)
{
    if (timer_now_ms() - exporter->started_ms > PAUSE_MAX_MS)
        exporter->pause_ms = PAUSE_MIN_MS;
    log_warn(
        "%s: the server for metrics has failed (%s): restarting it in %" PRIu64
        " s",
        exporter->options->group, why, exporter->pause_ms / 1000);
    timer_arm(&exporter->restart, exporter->pause_ms);
    if (exporter->pause_ms < PAUSE_MAX_MS)
        exporter->pause_ms *= 2;
}

static void exporter_on_line(void *context, const char *line)
{
    struct exporter *exporter = context;
    const char *group = exporter->options->group;

    if (exporter->lines < USUAL_LINES) {
        exporter->lines++;
        log_info("%s: metrics: %s", group, line);
    } else {
        log_warn_seldom(&exporter->more_lines, "%s: metrics: %s", group, line);
    }
}

static void exporter_on_ended(void *context, const struct process_end *end)
{
    char text[64];

    restart_later(context, process_end_text(end, text, sizeof text));
}

static void exporter_run(void *context)
{
    static const struct helper_calls calls = {.line = exporter_on_line,
                                              .ended = exporter_on_ended,
                                              .hears_errors = true};
    struct exporter *exporter = context;
    const struct options *options = exporter->options;
    const char *argv[] = {
        options->tool,     "metrics",   "--wait",         "--listen",
        exporter->address, "--run-dir", options->run_dir, NULL};

    helper_free(exporter->helper);
    exporter->started_ms = timer_now_ms();
    exporter->lines = 0;
    int rc = helper_start(exporter->restart.loop, argv, &calls, exporter,
                          &exporter->helper);
    if (rc != 0)
        restart_later(exporter, strerror(rc));
}

void exporter_start(struct exporter *exporter, qb_loop_t *loop,
                    const struct options *options)
{
    *exporter = (struct exporter){
        .options = options,
        .restart = {.loop = loop, .fire = exporter_run, .context = exporter},
        .pause_ms = PAUSE_MIN_MS};
    if (options->metrics != NULL)
        exporter_move(exporter, options->metrics);
}

void exporter_move(struct exporter *exporter, const char *address)
{
    exporter_stop(exporter);
    snprintf(exporter->address, sizeof exporter->address, "%s", address);
    if (*address != '\0')
        exporter_run(exporter);
}

void exporter_stop(struct exporter *exporter)
{
    timer_stop(&exporter->restart);
    helper_free(exporter->helper);
    exporter->helper = NULL;
}
