#include "agents/database/fast/fast.h"

#include <poll.h>
#include <signal.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/fast/packet_filter.h"
#include "agents/database/param.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"

enum { PAUSE_MS = 10, ASSESSMENT_MS = 1000 };

bool fast_is_wanted(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, DATABASE_FAILOVER), "fast") == 0;
}

void fast_tend(const struct ocf *ocf, bool changed)
{
    if (!fast_is_wanted(ocf) && !process_is_saved(ocf, PROCESS_LEASE))
        return;
    changed |= process_save(ocf, PROCESS_LEASE) == 0;
    if (!process_signal(ocf, PROCESS_LEASE, changed ? SIGUSR1 : 0) &&
        !process_start(ocf, PROCESS_LEASE))
        ocf_log(ocf, LOG_WARNING, "cannot start the resident process");
}

void fast_await_assessment(const struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + ASSESSMENT_MS;

    while (run_dir_signal(ocf, "assess.lock", 0) != 0 &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
}

static void remove_filter(const struct ocf *ocf)
{
    struct packet_filter filter = {.exists = false};

    if (packet_filter_begin(&filter, ocf_instance(ocf))) {
        packet_filter_remove(&filter);
        packet_filter_end(&filter);
    }
}

void fast_drop_saved_filter(const struct ocf *ocf)
{
    if (!process_is_saved(ocf, PROCESS_LEASE))
        remove_filter(ocf);
}

void fast_end(const struct ocf *ocf)
{
    if (!process_is_saved(ocf, PROCESS_LEASE))
        return;
    process_end(ocf, PROCESS_LEASE);
    remove_filter(ocf);
    process_forget(ocf, PROCESS_LEASE);
}
