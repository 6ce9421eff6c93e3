#include "supervise/program/takeover.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/newer_calls.h"
#include "supervise/program/host_state.h"

enum { WHY_MAX = 600 };

void takeover_write_will(const struct host *host)
{
    struct guard_will *will = host->settings.will;

    if (will == NULL)
        return;
    will->began_ms = host->began_ms;
    will->score = host->score.usual;
    will->enter = host->enter;
    will->check = *host->settings.check;
    snprintf(will->word, sizeof(will->word), "%s", host->settings.check->word);
    will->program =
        host->state == RUNNING && !host->stop_asked ? host->family.program : 0;
}

bool takeover_lacks_guard(const struct host *host)
{
    return host->settings.will != NULL && host->settings.will->program != 0 &&
           getppid() != host->family.guard;
}

static void on_beat(void *context)
{
    struct host *host = context;

    host->settings.will->beats++;
    timer_arm(&host->beat, GUARD_BEAT_MS);
    if (takeover_lacks_guard(host))
        qb_loop_stop(host->loop);
    else if (host->relay != NULL)
        relay_start(host->relay, host->loop);
}

/* From a hotwarm-program that has died. The agent's next monitor reports a port that is lost. */
static int take_over(struct host *host, const struct guard_will *will)
{
    struct process *process = &host->execute.process;
    char error[WHY_MAX];

    *process = (struct process){will->program, pidfd_open(will->program, 0)};
    if (process->fd < 0)
        return errno;
    host->state = RUNNING;
    host->ended = false;
    host->family.program = process->pid;
    host->began_ms = will->began_ms;
    host->enter = will->enter;
    if (will->check.fd >= 0)
        agentcheck_open(host->settings.check, will->check.where, error,
                        sizeof(error));
    memcpy(host->serves, will->word, sizeof(host->serves));
    host->settings.check->word = host->serves;
    log_warn("%s: hotwarm-program or its guard has died or hung: taking over "
             "the program (pid %d)",
             host->name, (int)process->pid);
    return 0;
}

int takeover_begin(struct host *host)
{
    const struct guard_will *will = host->settings.will;

    if (will == NULL)
        return 0;
    host->beat =
        (struct timer){.loop = host->loop, .fire = on_beat, .context = host};
    timer_arm(&host->beat, GUARD_BEAT_MS);
    return will->program != 0 ? take_over(host, will) : 0;
}
