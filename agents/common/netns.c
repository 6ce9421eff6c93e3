#include "agents/common/netns.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <unistd.h>

int netns_enter(const char *name)
{
    char path[PATH_MAX];
    int fd, code;

    if (*name == '\0')
        return 0;
    snprintf(path, sizeof path, "/run/netns/%s", name);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return errno;
    code = setns(fd, CLONE_NEWNET) < 0 ? errno : 0;
    close(fd);
    return code;
}

int netns_home(void)
{
    return open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
}

int netns_visit(const char *name, int *home)
{
    int fd, code;

    *home = -1;
    if (*name == '\0')
        return 0;
    fd = netns_home();
    if (fd < 0)
        return errno;
    code = netns_enter(name);
    if (code == 0)
        *home = fd;
    else
        close(fd);
    return code;
}

void netns_return(int home)
{
    if (home < 0)
        return;
    setns(home, CLONE_NEWNET);
    close(home);
}
