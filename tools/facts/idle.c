#include "tools/facts/idle.h"

#include <stdlib.h>
#include <string.h>

#include "lib/ocf.h"
#include "tools/facts/run.h"

/*
 * The controller can be idle for a moment between two transitions, so it must
 * be found idle several times in a row.
 */
enum { ROUND_MS = 5000, IDLE_ROUNDS = 3 };

/* Some versions of crmadmin print to standard error. */
static bool is_controller_idle(void)
{
    const char *const lookup[] = {"crmadmin", "--quiet", "--dc_lookup", NULL};
    char *dc = NULL, *state = NULL;
    bool idle = run_tool_with_errors(lookup, ROUND_MS, &dc) == 0;

    if (idle) {
        const char *const status[] = {"crmadmin", "--status", dc, NULL};

        dc[strcspn(dc, "\n")] = '\0';
        idle = run_tool_with_errors(status, ROUND_MS, &state) == 0 &&
               strstr(state, "S_IDLE") != NULL;
    }
    free(dc);
    free(state);
    return idle;
}

bool idle_await(uint64_t wait_ms, bool (*gives_up)(void))
{
    const char *const argv[] = {"crm_resource", "--wait", NULL};
    const uint64_t until_ms = ocf_now_ms() + wait_ms;

    for (unsigned idle = 0; idle < IDLE_ROUNDS;
         idle = is_controller_idle() ? idle + 1 : 0) {
        const uint64_t now_ms = ocf_now_ms();
        int code;

        if (now_ms >= until_ms || (gives_up != NULL && gives_up()))
            return false;
        code = run_tool(
            argv, until_ms - now_ms < ROUND_MS ? until_ms - now_ms : ROUND_MS,
            NULL);
        if (code != RUN_TIMEOUT)
            return code == 0;
    }
    return true;
}
