/* restart_state: the options and the state of one restart, which the modules of this folder share. */
#ifndef HOTWARM_RESTART_RESTART_STATE_H
#define HOTWARM_RESTART_RESTART_STATE_H

#include "tools/order/order.h"
#include "tools/restart/restart.h"

enum {
    RESTART_OPTION_CHECK,
    RESTART_OPTION_LONG,
    RESTART_OPTION_ALONE,
    RESTART_OPTION_TIMEOUT,
    RESTART_OPTIONS
};

struct restart {
    const struct call *call;
    const json_t *resource;
    const json_t *replicas; /* the group that restarts too, or alone; or NULL */
    const char *name;
    json_t *result;
    const json_t *planned; /* the database's tree when the plan was made */
    uint64_t timeout_s;
    bool admits_unready; /* a restarted standby only has to stream */
    const struct restart_guide *guide; /* or NULL */
    struct order *logins;              /* for config_login.h; or NULL */
};

#endif
