#include "agents/database/server/last_error.h"

#include <stdio.h>
#include <unistd.h>

#include "agents/database/driver.h"
#include "agents/database/runtime/run_dir.h"

enum { READ_MS = 2000 };

bool last_error_find(const struct ocf *ocf, char text[LAST_ERROR_BYTES])
{
    const struct database_kind *kind = ocf_kind(ocf);
    char output[PATH_MAX];

    return kind->last_error != NULL &&
           access(run_dir_path(ocf, "output", output), F_OK) == 0 &&
           kind->last_error(ocf, output, text);
}

bool last_error_ask(const char *const *argv, uid_t uid,
                    char text[LAST_ERROR_BYTES])
{
    struct launch launch;

    if (launch_start_as(&launch, (char *const *)(uintptr_t)argv, uid, -1) !=
            0 ||
        !launch_finish(&launch, ocf_now_ms() + READ_MS) || launch.status != 0)
        return false;
    snprintf(text, LAST_ERROR_BYTES, "%s", launch.line);
    return *ocf_one_line(text, LAST_ERROR_BYTES - 1) != '\0';
}
