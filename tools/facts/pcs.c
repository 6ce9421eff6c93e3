#include "tools/facts/pcs.h"

#include <stdlib.h>
#include <string.h>

#include "tools/facts/run.h"

static bool is_at_least(const char *version)
{
    char *output = NULL;
    bool newer = run_tool((const char *[]){"pcs", "--version", NULL},
                          RUN_ASK_MS, &output) == 0 &&
                 strverscmp(output, version) >= 0;

    free(output);
    return newer;
}

const char *pcs_location_score(bool ban)
{
    if (is_at_least("0.12"))
        return ban ? "score=-INFINITY" : "score=0";
    /* Without "--", pcs would take a negative score for an option. */
    return ban ? "-- -INFINITY" : "0";
}
