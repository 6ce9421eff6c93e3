#include "agents/database/pgsql/driver.h"

#include "agents/database/pgsql/commands/upgrade.h"
#include "agents/database/pgsql/replication/receiver.h"
#include "agents/database/pgsql/replication/retention.h"
#include "agents/database/pgsql/replication/sync.h"
#include "agents/database/pgsql/report/describe.h"
#include "agents/database/pgsql/report/inspect.h"
#include "agents/database/pgsql/role/backlog.h"
#include "agents/database/pgsql/role/demote.h"
#include "agents/database/pgsql/role/follow.h"
#include "agents/database/pgsql/role/promote.h"
#include "agents/database/pgsql/role/rebuild.h"
#include "agents/database/pgsql/role/shutdown.h"
#include "agents/database/pgsql/role/upkeep.h"
#include "agents/database/pgsql/server/clients.h"
#include "agents/database/pgsql/server/site.h"

static int monitor(void *context, struct driver_status *status)
{
    const int rc = pgsql_upgrade_before_monitor(context);

    return rc == 0 ? pgsql_upkeep_and_report(context, status) : rc;
}

const struct driver pgsql_driver = {.monitor = monitor,
                                    .inspect = pgsql_inspect,
                                    .describe = pgsql_describe,
                                    .retain = pgsql_retention_tend,
                                    .demote = pgsql_demote,
                                    .stop_receiving =
                                        pgsql_backlog_stop_receiving,
                                    .sends_backlog = true,
                                    .unblock = pgsql_backlog_unblock,
                                    .await_replay = pgsql_backlog_await,
                                    .has_applied = pgsql_backlog_has_applied,
                                    .list_sessions = pgsql_clients_list,
                                    .flush = pgsql_shutdown_flush,
                                    .drain = pgsql_shutdown_drain,
                                    .close_early = pgsql_shutdown_close_early,
                                    .note_site = pgsql_site_note,
                                    .measure = pgsql_site_measure,
                                    .is_behind = pgsql_receiver_is_behind,
                                    .has_aside = pgsql_upgrade_has_aside,
                                    .follow = pgsql_follow,
                                    .follow_delayed = pgsql_follow_delayed,
                                    .is_delayed = pgsql_demote_is_delayed,
                                    .suspend = pgsql_demote_suspend,
                                    .follow_successor = pgsql_follow_successor,
                                    .fetch = pgsql_follow_fetch,
                                    .rebuild = pgsql_upgrade_rebuild,
                                    .take_over = pgsql_promote_take_over,
                                    .allow_rewind = pgsql_rebuild_allow_rewind,
                                    .forget_copy = pgsql_rebuild_forget_copy,
                                    .hold_copy = pgsql_rebuild_hold_copy,
                                    .set_sync = pgsql_sync_set,
                                    .promote = pgsql_promote};
