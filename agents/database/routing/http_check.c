#include "agents/database/routing/http_check.h"

#include <stdlib.h>

#include "agents/common/followers.h"
#include "agents/database/report/pulse.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"

enum { LOOK_MS = 1000 };

/* --- the role --- */

/* Returns the word, which lies in `note`. */
static const char *read_role(const struct ocf *ocf,
                             char note[RUN_DIR_NOTE_BYTES], int *pid)
{
    char *rest;

    *pid =
        (int)strtol(run_dir_read_note(ocf, HTTP_CHECK_ROLE, note), &rest, 10);
    return rest + strspn(rest, " ");
}

static bool lives(int pid)
{
    return pid > 0 && kill(pid, 0) == 0;
}

void http_check_note(const struct ocf *ocf, const char *word)
{
    char note[RUN_DIR_NOTE_BYTES];
    struct program_seen program = {.answered = false};
    int pid;

    if (!ocf_given(ocf, DATABASE_HTTP_PORT))
        return;
    read_role(ocf, note, &pid);
    if (!lives(pid))
        program_look_until(ocf, ocf_now_ms() + LOOK_MS, &program);
    if (word != NULL || (program.answered && program.pid != pid))
        run_dir_note(ocf, HTTP_CHECK_ROLE, "%d %s",
                     program.answered ? program.pid : pid,
                     word != NULL ? word : "closed");
}

void http_check_resign(const struct ocf *ocf)
{
    char note[RUN_DIR_NOTE_BYTES];
    int pid;
    const char *word = read_role(ocf, note, &pid);

    if (strcmp(word, "primary") == 0 || strcmp(word, "relay") == 0)
        run_dir_note(ocf, HTTP_CHECK_ROLE, "%d closed", pid);
}

/*
 * A standby that stalls is down at once, because readers can go elsewhere. A
 * primary is down only after the whole stall_timeout, because a balancer may
 * then end its sessions.
 */
enum http_role http_check_role(const struct ocf *ocf)
{
    struct pulse_view pulse = pulse_look(ocf);
    bool held = followers_is_promoted(ocf_instance(ocf));
    bool stalls = pulse.fault == PULSE_SERVER || pulse.fault == PULSE_DISK;
    char note[RUN_DIR_NOTE_BYTES];
    int pid;
    const char *word = read_role(ocf, note, &pid);

    if (!lives(pid) || (stalls && (pulse.unfit || !held)))
        return HTTP_DOWN;
    if (held && strcmp(word, "relay") == 0)
        return HTTP_RELAY;
    if (strcmp(word, held ? "primary" : "standby") != 0)
        return HTTP_CLOSED;
    return held ? HTTP_PRIMARY : HTTP_STANDBY;
}

/* --- the process --- */

/*
 * Of nosync, the identity has only whether this node is named. A restart of the
 * process closes the port for a moment, so a change for another node must not
 * cause one.
 */
static const char *identity(const struct ocf *ocf,
                            char text[PROCESS_IDENTITY_BYTES])
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    const bool nosync =
        self != NULL && node_list_has(ocf_text(ocf, DATABASE_NOSYNC), self);

    return process_identify(ocf, PROCESS_HTTP, nosync ? "nosync" : "", text);
}

bool http_check_is_current(const struct ocf *ocf)
{
    char wanted[RUN_DIR_NOTE_BYTES], own[PROCESS_IDENTITY_BYTES];

    return strcmp(run_dir_read_note(ocf, HTTP_CHECK_WANTED, wanted),
                  identity(ocf, own)) == 0;
}

void http_check_tend(const struct ocf *ocf)
{
    char own[PROCESS_IDENTITY_BYTES];

    if (ocf_number(ocf, DATABASE_HTTP_PORT) == 0) {
        process_end(ocf, PROCESS_HTTP);
        return;
    }
    if (!http_check_is_current(ocf))
        process_signal(ocf, PROCESS_HTTP, SIGKILL);
    else if (process_signal(ocf, PROCESS_HTTP, 0))
        return;
    run_dir_note(ocf, HTTP_CHECK_WANTED, "%s", identity(ocf, own));
    process_save(ocf, PROCESS_HTTP);
    process_start(ocf, PROCESS_HTTP);
}
