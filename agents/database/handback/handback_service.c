#include "agents/database/handback/handback_service.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agents/common/argv.h"
#include "agents/common/launch.h"

/* `output` is as for launch_start_as. */
static bool systemctl(const struct ocf *ocf, const char *command,
                      const char *unit, int output)
{
    struct argv argv = {0};
    struct launch launch;
    bool good;

    argv_add(&argv, "/bin/systemctl");
    argv_add_text(&argv, command);
    argv_add(&argv, "--");
    argv_add(&argv, "%s", unit);
    good = launch_start_as(&launch, argv.words, 0, output) == 0 &&
           launch_finish(&launch, ocf_deadline_ms(ocf)) && launch.status == 0;
    argv_free(&argv);
    return good;
}

static bool is_loaded(const struct ocf *ocf, const char *unit)
{
    int fd = memfd_create("state", MFD_CLOEXEC);
    char state[16] = "";
    bool loaded = fd >= 0 &&
                  systemctl(ocf, "show --value -p LoadState", unit, fd) &&
                  pread(fd, state, sizeof state - 1, 0) > 0 &&
                  strcmp(state, "loaded\n") == 0;

    if (fd >= 0)
        close(fd);
    return loaded;
}

int handback_service_choose(const struct ocf *ocf, struct handback *handback,
                            const char *service)
{
    char names[UNIT_TEXT_BYTES], *rest = names;
    const char *name;

    if (strcmp(service, "default") == 0)
        service = handback->unit.names;
    else if (strcmp(service, handback->unit.names) != 0)
        handback->unit.umbrella = "";
    if (*service == '\0')
        return OCF_FAIL(ocf, 1,
                        "the distribution has no service for this program, "
                        "configuration and directory: add --service UNIT or "
                        "--service none");
    snprintf(names, sizeof names, "%s", service);
    do
        name = strsep(&rest, " ");
    while (name != NULL && strcmp(name, "none") != 0 && !is_loaded(ocf, name));
    if (name == NULL || (*handback->unit.umbrella != '\0' &&
                         !is_loaded(ocf, handback->unit.umbrella)))
        return OCF_FAIL(ocf, 1,
                        "the unit %s is missing or masked: unmask it, or add "
                        "--service UNIT or --service none",
                        name == NULL ? names : handback->unit.umbrella);
    snprintf(handback->unit.names, sizeof handback->unit.names, "%s", name);
    return 0;
}

/* Clients wait for the start, so it comes first. */
int handback_service_start(const struct ocf *ocf,
                           const struct handback *handback)
{
    const char *unit = handback->unit.names;
    const char *at_boot =
        *handback->unit.umbrella != '\0' ? handback->unit.umbrella : unit;

    if (unit_release(ocf) != OCF_SUCCESS)
        return 1;
    if (strcmp(unit, "none") == 0)
        return 0;
    systemctl(ocf, "reset-failed", unit, -1);
    if (!systemctl(ocf, "start", unit, -1))
        return OCF_FAIL(ocf, 1, "the service does not start: journalctl -u %s",
                        unit);
    if (!systemctl(ocf, "enable", at_boot, -1))
        return OCF_FAIL(ocf, 1, "this has failed: systemctl enable %s",
                        at_boot);
    /*
     * Start the umbrella unit too, because only an active one passes a stop on.
     * Ignore its dependencies, so that it starts no other server.
     */
    if (at_boot != unit)
        systemctl(ocf, "start --job-mode=ignore-dependencies", at_boot, -1);
    return 0;
}
