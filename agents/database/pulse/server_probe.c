#include "agents/database/pulse/server_probe.h"

#include <poll.h>
#include <stdlib.h>

#include "agents/common/runfile.h"
#include "agents/database/report/pulse.h"
#include "lib/stall.h"

enum {
    GREETING_MS = 60000,
    GREETINGS_PER_TIMEOUT = 5,
    LEAD_MS = 4000,
    BEYOND_MONITOR_MS = 6000, /* a primary's monitor logs in every 5 s */
    AFTER_REFUSAL_MS = 10000,
    PAUSE_MS = 20,
    TEXT_BYTES = 4096
};

/* What follows `key` in that file of the process; "" if there is none. */
static const char *read_field(pid_t pid, const char *file, const char *key,
                              char text[TEXT_BYTES])
{
    const char *found;

    runfile_head(text, TEXT_BYTES, "/proc/%d/%s", (int)pid, file);
    found = strstr(text, key);
    return found != NULL ? found + strlen(key) : "";
}

static char state_of_process(pid_t pid)
{
    char text[TEXT_BYTES];

    return *read_field(pid, "status", "\nState:\t", text);
}

static bool is_stopped(pid_t pid)
{
    char state = state_of_process(pid);

    return state == 'T' || state == 't';
}

/*
 * Checks the main loop of a server that forks, without a login. That loop
 * accepts clients and also handles SIGCHLD, for which it finds nothing to do.
 * So the signal stays pending only while the loop hangs.
 */
static void nudge(pid_t pid)
{
    const uint64_t bit = UINT64_C(1) << (SIGCHLD - 1);
    char text[TEXT_BYTES];

    kill(pid, SIGCHLD);
    poll(NULL, 0, 1);
    while ((strtoull(read_field(pid, "status", "\nShdPnd:\t", text), NULL, 16) &
            bit) != 0)
        poll(NULL, 0, PAUSE_MS);
}

static void greet(struct server_probe *probe, const struct ocf *ocf)
{
    const struct database_kind *kind = ocf_kind(ocf);
    uint64_t until_ms;

    do {
        until_ms = ocf_now_ms() + GREETING_MS;
        probe->refused = !kind->greet(ocf, until_ms);
    } while (ocf_now_ms() >= until_ms);
    probe->greeted_ms = ocf_now_ms();
}

/*
 * The pause between two logins. A login that hangs is noticed that much later,
 * so the pause must be short enough that a standby knows of a stall that it
 * shares with the primary before the primary is unfit.
 */
static uint64_t pause_ms(const struct ocf *ocf)
{
    const uint64_t timeout_ms = (uint64_t)ocf_number(ocf, DATABASE_STALL);
    const uint64_t least_ms = timeout_ms / GREETINGS_PER_TIMEOUT;

    if (least_ms >= BEYOND_MONITOR_MS || timeout_ms <= least_ms + LEAD_MS)
        return least_ms;
    return timeout_ms - LEAD_MS < BEYOND_MONITOR_MS ? timeout_ms - LEAD_MS
                                                    : BEYOND_MONITOR_MS;
}

static bool is_due(const struct server_probe *probe, const struct ocf *ocf)
{
    const struct database_kind *kind = ocf_kind(ocf);
    const uint64_t login_ms = pulse_last_login_ms(ocf), now_ms = ocf_now_ms();

    if (probe->refused)
        return now_ms - probe->greeted_ms >= AFTER_REFUSAL_MS;
    return (now_ms - probe->greeted_ms >= pause_ms(ocf) &&
            now_ms - login_ms >= pause_ms(ocf)) ||
           (kind->needs_greeting != NULL && kind->needs_greeting(ocf));
}

bool server_probe_run(struct server_probe *probe, const struct ocf *ocf,
                      bool full)
{
    const struct database_kind *kind = ocf_kind(ocf);
    bool greets = full || probe->greeted_ms == 0 || is_due(probe, ocf);

    /*
     * Wait while the process is stopped. With a full listen queue it would seem
     * to refuse the connection, which counts as an answer.
     */
    while (is_stopped(probe->pid))
        poll(NULL, 0, PAUSE_MS);
    if (greets)
        greet(probe, ocf);
    else if (kind->forks)
        nudge(probe->pid);
    return greets;
}

static bool is_working(struct server_probe *probe)
{
    struct stall stall = {.state = STALL_NONE};
    uint64_t before = probe->bytes;
    char text[TEXT_BYTES];

    if (is_stopped(probe->pid))
        return false;
    /*
     * The main process is at work if it runs a long command, even one that
     * sleeps.
     */
    runfile_head(text, sizeof text, "/proc/%d/wchan", (int)probe->pid);
    if (state_of_process(probe->pid) == 'R' ||
        strstr(text, "nanosleep") != NULL)
        return true;
    stall_look(probe->pid, &stall);
    if (stall.running > 0 || stall.state != STALL_DISK)
        return stall.running > 0;
    probe->bytes =
        strtoull(read_field(stall.pid, "io", "\nread_bytes:", text), NULL, 10);
    probe->bytes +=
        strtoull(read_field(stall.pid, "io", "\nwrite_bytes:", text), NULL, 10);
    return probe->bytes != before;
}

/* One look proves nothing: the timers of a server that hangs still wake its threads. */
bool server_probe_progresses(struct server_probe *probe)
{
    bool worked = probe->worked;

    probe->worked = is_working(probe);
    return worked && probe->worked;
}
