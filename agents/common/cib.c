#include "agents/common/cib.h"

#include "agents/common/launch.h"

/* Exit codes of cibadmin and env. */
enum { EXIT_DISCONNECTED = 102, EXIT_NO_SUCH = 105, EXIT_NO_PROGRAM = 127 };

enum { SETTLED_MS = 3000 };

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

bool cib_delete(const char *xpath, uint64_t until_ms)
{
    const enum cib_answer answer =
        run((const char *const[]){"/usr/bin/env", "cibadmin", "--delete-all",
                                  "--force", "--xpath", xpath, NULL},
            until_ms);

    return answer == CIB_FOUND || answer == CIB_MISSING;
}

/* crmadmin can spin if the DC changes, so `timeout` ends the whole pipeline. */
bool cib_is_settled(void)
{
    static const char script[] = CIB_SETTLED_SCRIPT;

    return run((const char *const[]){"/usr/bin/env", "timeout", "--signal=KILL",
                                     "1", "sh", "-c", script, NULL},
               ocf_now_ms() + SETTLED_MS) == CIB_FOUND;
}
