#include "tools/rules.h"

#include <string.h>
#include <unistd.h>

#include "tests/unit/unit.h"

static const char *only_file;

/* In place of the C library's. */
int access(const char *name, int type)
{
    (void)type;
    return only_file != NULL && strcmp(name, only_file) == 0 ? 0 : -1;
}

static void assert_command(enum rule rule, const char *wanted)
{
    json_t *finding = json_object();

    rules_apply(finding, "text", rule, RULES_VALUES("node1"));
    assert_string_equal(tree_get_text(finding, "command"), wanted);
    json_decref(finding);
}

static void advice_names_the_package_manager_of_the_system(void **state)
{
    (void)state;
    only_file = "/etc/debian_version";
    assert_command(DOCTOR_NO_NFTABLES, "apt install nftables");
    only_file = "/etc/redhat-release";
    assert_command(DOCTOR_NO_NFTABLES, "dnf install nftables");
    assert_command(MEMBER_NODE_OFFLINE, "pcs cluster start node1");
}

static void a_command_of_apt_has_no_placeholder(void **state)
{
    (void)state;
    for (enum rule rule = 0; rule < RULES; rule++) {
        if (strncmp(rules[rule].command, "apt ", 4) == 0)
            assert_null(strchr(rules[rule].command, '<'));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(advice_names_the_package_manager_of_the_system),
        cmocka_unit_test(a_command_of_apt_has_no_placeholder),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
