#include "agents/database/runtime/process.h"

#include <string.h>

#include "tests/unit/agents/database/node/in_action.h"

static char identities[PROCESS_ROLE][PROCESS_IDENTITY_BYTES];

static int identify(struct ocf *ocf)
{
    for (enum process which = 0; which < PROCESS_ROLE; which++)
        process_identify(ocf, which, "", identities[which]);
    return OCF_SUCCESS;
}

/* A bit for each process that setting this parameter restarts. */
static unsigned restarted_by(const char *variable, const char *value)
{
    char before[PROCESS_ROLE][PROCESS_IDENTITY_BYTES];
    unsigned restarted = 0;

    assert_int_equal(in_action(identify), OCF_SUCCESS);
    memcpy(before, identities, sizeof before);
    setenv(variable, value, 1);
    assert_int_equal(in_action(identify), OCF_SUCCESS);
    unsetenv(variable);
    for (enum process which = 0; which < PROCESS_ROLE; which++) {
        if (strcmp(before[which], identities[which]) != 0)
            restarted |= 1U << which;
    }
    return restarted;
}

static void a_parameter_restarts_only_the_processes_that_keep_it(void **state)
{
    (void)state;
    assert_int_equal(restarted_by("OCF_RESKEY_nofailover", "node3"),
                     1U << PROCESS_PULSE);
    assert_int_equal(restarted_by("OCF_RESKEY_http_port", "8008"),
                     1U << PROCESS_HTTP);
    assert_int_equal(restarted_by("OCF_RESKEY_site_port", "7421"),
                     1U << PROCESS_SITE);
    assert_int_equal(restarted_by("OCF_RESKEY_role_timeout", "5s"), 0);
}

static void a_default_that_is_written_out_is_a_change(void **state)
{
    (void)state;
    assert_int_equal(restarted_by("OCF_RESKEY_stall_timeout", "10s"),
                     1U << PROCESS_PULSE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_parameter_restarts_only_the_processes_that_keep_it),
        cmocka_unit_test(a_default_that_is_written_out_is_a_change)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
