#include "agents/database/actions/reinit.h"

#include <syslog.h>

#include "agents/database/node/halt.h"
#include "agents/database/node/turn.h"

static bool has_source(struct failover *failover, const struct record *record)
{
    struct site_report other = {.sound = false};

    if (failover->site != NULL && record->site.role == SITE_STANDBY)
        failover->site->load(failover->online_context, true, &other);
    return (other.sound && other.lasts_ms > 0 && other.role == SITE_ACTIVE) ||
           failover_another_serves(failover);
}

bool reinit_is_due(struct action *action)
{
    struct record_store_conn *store = &action->store;
    struct record record;

    if (action->kind->set_aside == NULL ||
        !record_store_number(GROUP_ASK(
            store, "EXISTS", GROUP_KEY(store, REINIT_KEY, action->self))) ||
        record_store_group.read(store, &record) != 0)
        return false;
    const struct record_node *own = record_get(&record, action->self);

    if (own != NULL && own->copies > 0)
        return has_source(&action->failover, &record);
    reinit_dismiss(action);
    return false;
}

void reinit_dismiss(struct action *action)
{
    GROUP_ASK(&action->store, "DEL",
              GROUP_KEY(&action->store, REINIT_KEY, action->self));
}

/*
 * Makes a new context for the driver, because the old one describes a server
 * and data that are gone.
 */
static void renew_driver(struct action *action)
{
    action->kind->leave(action->failover.driver_context);
    action->failover.driver_context = action->kind->enter(&action->database);
    action->routes.context = action->failover.driver_context;
    action->trouble[0] = '\0';
}

int reinit_start_empty(struct action *action)
{
    int code;

    ocf_log(action->ocf, LOG_WARNING,
            "the server does not work on its data, which are moved aside for "
            "hotwarm reinit");
    turn_yield(false);
    code = program_stop(action->ocf);
    if (code == OCF_SUCCESS)
        code = halt_unmanaged(action->ocf, OCF_ERR_ARGS);
    renew_driver(action);
    if (code == OCF_SUCCESS)
        code = action->kind->set_aside(action->failover.driver_context);
    if (code != OCF_SUCCESS)
        return code;
    action->store.deadline_ms = budget_action_ms(action->ocf, BUDGET_LAST);
    reinit_dismiss(action);
    renew_driver(action);
    return action->kind->begin(action->failover.driver_context, false);
}
