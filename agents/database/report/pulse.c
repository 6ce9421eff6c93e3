#include "agents/database/report/pulse.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"

enum { RECENT_MS = 400, PAUSE_MS = 1 };

#define IDENTITY "pulse.parameters"
#define LOGIN "pulse.login"
#define MOVES_LAST_S "600"

/* --- the process --- */

void pulse_tend(const struct ocf *ocf)
{
    char identity[PROCESS_IDENTITY_BYTES], noted[RUN_DIR_NOTE_BYTES];
    int rc;

    if (strcmp(process_identify(ocf, PROCESS_PULSE, "", identity),
               run_dir_read_note(ocf, IDENTITY, noted)) == 0 &&
        process_signal(ocf, PROCESS_PULSE, 0))
        return;
    /* If /run is full, a pulse with older parameters is better than none. */
    rc = process_save(ocf, PROCESS_PULSE);
    if (rc == 0 || rc == EALREADY) {
        process_end(ocf, PROCESS_PULSE);
        run_dir_note(ocf, IDENTITY, "%s", identity);
    }
    if ((rc != 0 && rc != EALREADY) || !process_start(ocf, PROCESS_PULSE))
        ocf_log(ocf, LOG_WARNING, "cannot start hotwarm-pulse");
    process_forget(ocf, PROCESS_PULSE);
}

/* --- its judgement --- */

struct pulse_sheet pulse_read(const struct ocf *ocf)
{
    struct pulse_sheet sheet;
    char path[PATH_MAX];
    int fd = open(run_dir_path(ocf, PULSE_SHEET, path),
                  O_RDONLY | O_NOATIME | O_CLOEXEC);

    if (fd < 0 || read(fd, &sheet, sizeof sheet) != sizeof sheet ||
        ocf_now_ms() - sheet.judged_ms >= JUDGEMENT_GAP_MS)
        sheet = (struct pulse_sheet){.judged_ms = 0};
    if (fd >= 0)
        close(fd);
    return sheet;
}

struct pulse_view pulse_look(const struct ocf *ocf)
{
    return pulse_read(ocf).view;
}

void pulse_note_login(const struct ocf *ocf)
{
    run_dir_note(ocf, LOGIN, "%ju", (uintmax_t)ocf_now_ms());
}

uint64_t pulse_last_login_ms(const struct ocf *ocf)
{
    char note[RUN_DIR_NOTE_BYTES];

    return strtoull(run_dir_read_note(ocf, LOGIN, note), NULL, 10);
}

void pulse_hasten(const struct ocf *ocf)
{
    process_signal(ocf, PROCESS_PULSE, SIGUSR1);
}

bool pulse_confirm(const struct ocf *ocf, uint64_t until_ms)
{
    uint64_t from_ms = ocf_now_ms() - RECENT_MS;

    for (bool asked = false; process_signal(ocf, PROCESS_PULSE, 0);
         asked = true) {
        struct pulse_sheet sheet = pulse_read(ocf);

        if (sheet.view.fault != PULSE_WELL || sheet.unlinked)
            return false;
        if (sheet.proven_ms >= from_ms)
            break;
        if (!asked)
            pulse_hasten(ocf);
        if (ocf_now_ms() >= until_ms)
            return false;
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

/* --- the replica group --- */

bool pulse_is_noted(struct record_store_conn *store, const char *node)
{
    return *record_store_text(GROUP_QUERY(
               store, "GET", GROUP_KEY(store, STALL_KEY, node))) != '\0';
}

bool pulse_may_move(struct record_store_conn *store)
{
    const struct redisReply *reply =
        GROUP_QUERY(store, "GET", GROUP_KEY(store, STALLS_KEY, NULL));

    return reply != NULL &&
           strtol(record_store_text(reply), NULL, 10) < PULSE_MOVES;
}

/* A transaction, so that the counter is never left without its expiry. */
void pulse_count_move(struct record_store_conn *store)
{
    const char *key = GROUP_KEY(store, STALLS_KEY, NULL);

    if (GROUP_QUERY(store, "MULTI") == NULL)
        return;
    GROUP_ASK(store, "SET", key, "0", "NX", "EX", MOVES_LAST_S);
    GROUP_ASK(store, "INCR", key);
    GROUP_ASK(store, "EXEC");
}
