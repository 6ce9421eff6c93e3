#include "agents/common/cib.h"

#include "agents/common/launch.h"

/* Exit codes of cibadmin and env. */
enum { EXIT_DISCONNECTED = 102, EXIT_NO_SUCH = 105, EXIT_NO_PROGRAM = 127 };

static enum cib_answer run(const char *const *argv, uint64_t until_ms)
{
    struct launch launch;

    if (launch_start(&launch, (char *const *)argv) != 0 ||
        !launch_finish(&launch, until_ms))
        return CIB_UNKNOWN;
    switch (launch.status) {
    case 0:
        return CIB_FOUND;
    case EXIT_NO_SUCH:
        return CIB_MISSING;
    case EXIT_DISCONNECTED:
    case EXIT_NO_PROGRAM:
        return CIB_NO_PACEMAKER;
    default:
        return CIB_UNKNOWN;
    }
}

enum cib_answer cib_find(const char *xpath, uint64_t until_ms)
{
    return run((const char *const[]){"/usr/bin/env", "cibadmin", "--query",
                                     "--xpath", xpath, NULL},
               until_ms);
}

void cib_delete(const char *xpath, uint64_t until_ms)
{
    run((const char *const[]){"/usr/bin/env", "cibadmin", "--delete-all",
                              "--force", "--xpath", xpath, NULL},
        until_ms);
}

/* Some versions of crmadmin print to standard error. */
bool cib_is_settled(uint64_t until_ms)
{
    static const char script[] =
        "crmadmin --status \"$(crmadmin --quiet --dc_lookup 2>&1)\" 2>&1 | "
        "grep -q S_IDLE";

    return run((const char *const[]){"/bin/sh", "-c", script, NULL},
               until_ms) == CIB_FOUND;
}
