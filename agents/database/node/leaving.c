#include "agents/database/node/leaving.h"

#include <inttypes.h>
#include <stdlib.h>

#include "agents/common/cib.h"
#include "agents/database/runtime/run_dir.h"

#define NOTE_FILE "leaving"

void leaving_note(const struct ocf *ocf, const char *nodes)
{
    char text[LEAVING_BYTES];

    if (nodes == NULL) {
        smallfile_remove(run_dir_of(ocf), NOTE_FILE);
        return;
    }
    snprintf(text, sizeof text, "%" PRIu64 " %s",
             ocf_now_ms() + LEAVING_LASTS_MS, nodes);
    smallfile_write(run_dir_of(ocf), NOTE_FILE, text);
}

const char *leaving_read(const struct ocf *ocf, char text[LEAVING_BYTES])
{
    char *nodes;

    smallfile_read(run_dir_of(ocf), NOTE_FILE, text, LEAVING_BYTES);
    return ocf_now_ms() < strtoull(text, &nodes, 10) ? nodes : NULL;
}

void leaving_review(const struct ocf *ocf)
{
    char text[LEAVING_BYTES];

    if (leaving_read(ocf, text) != NULL && cib_is_settled())
        leaving_note(ocf, NULL);
}
