#include "agents/database/mysql/driver.h"

#include <errno.h>

#include "agents/database/mysql/copy/kept_writes.h"
#include "agents/database/mysql/copy/myisam.h"
#include "agents/database/mysql/replication/retention.h"
#include "agents/database/mysql/report/describe.h"
#include "agents/database/mysql/report/inspect.h"
#include "agents/database/mysql/report/site_lag.h"
#include "agents/database/mysql/role/backlog.h"
#include "agents/database/mysql/role/closing.h"
#include "agents/database/mysql/role/demote.h"
#include "agents/database/mysql/role/follow.h"
#include "agents/database/mysql/role/promote.h"
#include "agents/database/mysql/role/rebuild.h"
#include "agents/database/mysql/role/upkeep.h"
#include "agents/database/mysql/server/activity.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/site.h"
#include "agents/database/mysql/start.h"

static int upkeep_and_report(void *context, struct driver_status *status)
{
    struct mysql_session *session = context;
    int rc = mysql_session_connect(session);

    session->lags.count = 0;
    if (rc == EBUSY && session->conn == NULL &&
        mysql_start_reconsider(session->database) != 0)
        return 1;
    if (rc == 0)
        rc = mysql_upkeep(session, status);
    if (rc == 0 && session->conn != NULL)
        mysql_conn_version(session->conn, status->version);
    if (rc == 0 && !status->writable)
        mysql_myisam_report(session->ocf, status);
    return rc;
}

static void installed_version(void *context, char version[SERVER_VERSION_BYTES])
{
    mysql_config_version(((struct mysql_session *)context)->ocf, version);
}

const struct driver mysql_driver = {.monitor = upkeep_and_report,
                                    .inspect = mysql_inspect,
                                    .describe = mysql_describe,
                                    .retain = mysql_retention_measure,
                                    .note_site = mysql_site_note,
                                    .is_behind = mysql_kept_writes_is_behind,
                                    .measure = mysql_site_lag_measure,
                                    .demote = mysql_demote,
                                    .list_sessions = mysql_activity_list,
                                    .drain = mysql_closing_drain,
                                    .stop_receiving =
                                        mysql_backlog_stop_receiving,
                                    .unblock = mysql_demote_unblock,
                                    .await_replay = mysql_backlog_await,
                                    .has_applied = mysql_backlog_has_applied,
                                    .follow = mysql_follow,
                                    .follow_delayed = mysql_follow_delayed,
                                    .suspend = mysql_demote_suspend,
                                    .is_delayed = mysql_demote_is_delayed,
                                    .fetch = mysql_follow_fetch,
                                    .rebuild = mysql_rebuild,
                                    .forget_copy = mysql_rebuild_forget_copy,
                                    .installed_version = installed_version,
                                    .send_copy = mysql_rebuild_send_copy,
                                    .set_sync = mysql_promote_set_sync,
                                    .promote = mysql_promote};
