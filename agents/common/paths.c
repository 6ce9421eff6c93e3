#include "agents/common/paths.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

const char *paths_run_dir(void)
{
    return "/run/hotwarm";
}

const char *paths_state_dir(void)
{
    return "/var/lib/hotwarm";
}

const char *paths_supervise(void)
{
    return HOTWARM_LIBEXECDIR "/hotwarm-supervise";
}

const char *paths_program(void)
{
    return HOTWARM_LIBEXECDIR "/hotwarm-program";
}

const char *paths_corosync_conf(void)
{
    return "/etc/corosync/corosync.conf";
}

const char *paths_corosync_key(void)
{
    return "/etc/corosync/authkey";
}

bool paths_has_systemd(void)
{
    return access("/run/systemd/system", F_OK) == 0;
}

bool paths_has_selinux(void)
{
    return access("/sys/fs/selinux/enforce", F_OK) == 0;
}

const char *paths_libexec(const char *name)
{
    static char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/%s", HOTWARM_LIBEXECDIR, name);
    return path;
}
