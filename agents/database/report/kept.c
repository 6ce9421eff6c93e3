#include "agents/database/report/kept.h"

#include <stdlib.h>
#include <string.h>

#include "agents/database/runtime/run_dir.h"
#include "lib/mem.h"

void kept_describe(struct details *details, const char *command)
{
    const struct smallfile_dir *dir = run_dir_of(details->ocf);
    struct buf script = {0};

    buf_printf(&script, "%s\n", command);
    const size_t size = script.len + 2;
    char *stored = mem_calloc(size, 1);

    smallfile_read(dir, KEPT_SCRIPT, stored, size);
    if (strcmp(stored, buf_text(&script)) == 0 ||
        smallfile_write(dir, KEPT_SCRIPT, buf_text(&script)) == 0)
        details_add(details, "kept_script", "1");
    details_add(details, "kept_command", command);
    free(stored);
    buf_free(&script);
}
