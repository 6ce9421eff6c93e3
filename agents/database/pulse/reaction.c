#include "agents/database/pulse/reaction.h"

#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <syslog.h>

#include "agents/database/pulse/pulse.h"
#include "lib/event.h"

enum { PAUSE_MS = 50, RENEW_MS = 1000, GROUP_MS = 2000 };

#define NOTE_LASTS_MS "4000"

/* --- the note --- */

static void write_note(const struct ocf *ocf, const struct pulse_sheet *sheet)
{
    static const char *const names[PULSE_FAULTS] = {"", "server", "disk",
                                                    "link"};
    struct record_store_conn store;
    char text[PULSE_WHY_BYTES + 32];

    record_store_open(&store, ocf_text(ocf, DATABASE_GROUP), ocf_instance(ocf),
                      ocf_now_ms() + GROUP_MS);
    const char *key =
        GROUP_KEY(&store, STALL_KEY, getenv("OCF_RESKEY_CRM_meta_on_node"));

    snprintf(text, sizeof text, "%s %" PRIu64 " %s", names[sheet->view.fault],
             event_now_ms() - (ocf_now_ms() - sheet->since_ms), sheet->why);
    if (sheet->view.fault == PULSE_WELL)
        GROUP_QUERY(&store, "DEL", key);
    else
        GROUP_QUERY(&store, "SET", key, text, "PX", NOTE_LASTS_MS);
    record_store_close(&store);
}

void reaction_note(struct ocf *ocf)
{
    enum pulse_fault noted = PULSE_WELL;
    struct pulse_sheet sheet;
    uint64_t due_ms = 0;

    while ((sheet = pulse_read(ocf)).view.fault != PULSE_WELL) {
        if (sheet.view.fault != noted || ocf_now_ms() >= due_ms) {
            due_ms = ocf_now_ms() + RENEW_MS;
            write_note(ocf, &sheet);
        }
        if (sheet.view.fault != noted)
            ocf_log(ocf, LOG_WARNING, "this node does not serve: %s",
                    sheet.why);
        noted = sheet.view.fault;
        poll(NULL, 0, PAUSE_MS);
    }
    write_note(ocf, &sheet);
    if (sheet.proven_ms != 0)
        ocf_log(ocf, LOG_NOTICE, "this node serves again");
}
