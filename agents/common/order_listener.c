#include "agents/common/order_listener.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "lib/places.h"

static bool is_vacant(const char *group, int flags)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, ORDER_LISTENER_LOCK, paths_run_dir(), group);
    const int lock = open(path, O_RDWR | O_CLOEXEC | flags, 0600);
    const bool vacant = lock >= 0 && lockf(lock, F_TEST, 0) == 0;

    if (lock >= 0)
        close(lock);
    return vacant;
}

void order_listener_want(const char *group)
{
    char unused[OCF_REASON_MAX];

    if (places_run_dir(paths_run_dir(), unused, sizeof unused) == 0)
        is_vacant(group, O_CREAT);
}

void order_listener_tend(const char *group)
{
    char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
    struct launch launch;

    if (node != NULL && is_vacant(group, 0) &&
        launch_start_as(&launch,
                        (char *[]){(char *)paths_libexec("hotwarm-order"),
                                   (char *)group, node, NULL},
                        0, -1) == 0)
        launch_end(&launch);
}
