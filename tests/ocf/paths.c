/* Where the tests have things: the environment says so. */
#include "agents/common/paths.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *from(const char *variable)
{
    const char *path = getenv(variable);

    if (path == NULL) {
        fprintf(stderr, "%s is not set\n", variable);
        abort();
    }
    return path;
}

const char *paths_run_dir(void)
{
    return from("TEST_RUN_DIR");
}

const char *paths_state_dir(void)
{
    return getenv("TEST_STATE_DIR") != NULL ? from("TEST_STATE_DIR")
                                            : paths_run_dir();
}

const char *paths_supervise(void)
{
    return from("TEST_SUPERVISE");
}

const char *paths_program(void)
{
    return from("TEST_PROGRAM");
}

const char *paths_corosync_conf(void)
{
    return from("TEST_COROSYNC_CONF");
}

const char *paths_corosync_key(void)
{
    const char *path = getenv("TEST_COROSYNC_KEY");

    return path != NULL ? path : "/dev/null"; /* a cluster may have none */
}

bool paths_has_selinux(void)
{
    return getenv("TEST_SELINUX") != NULL;
}

/* The units of the machine that runs the tests stay as they are. */
bool paths_has_systemd(void)
{
    return getenv("TEST_UNIT") != NULL;
}

/* hotwarm-mariadb-copy is named by TEST_MARIADB_COPY. */
const char *paths_libexec(const char *name)
{
    char variable[64];

    if (strcmp(name, "agent") == 0)
        return from("TEST_AGENT");
    snprintf(variable, sizeof variable, "TEST%s", strchr(name, '-'));
    for (char *each = variable; *each != '\0'; each++)
        *each = *each == '-' ? '_' : (char)toupper((unsigned char)*each);
    return from(variable);
}
