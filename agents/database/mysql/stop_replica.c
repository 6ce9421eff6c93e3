#include "agents/database/mysql/stop_replica.h"

#include <poll.h>
#include <pwd.h>
#include <stdatomic.h>
#include <string.h>

#include "agents/database/mysql/param.h"
#include "agents/database/mysql/source.h"
#include "agents/vip/connections.h"
#include "lib/overdue.h"

enum { PATIENCE_MS = 15, PAUSE_MS = 3 };

struct attempts {
    uid_t uid;
    struct ip host;
    uint16_t port;
    atomic_bool stopped;
};

static void abort_attempts(void *context)
{
    struct attempts *attempts = context;

    while (!attempts->stopped &&
           connections_abort_attempts(attempts->uid, &attempts->host,
                                      attempts->port) == 0)
        poll(NULL, 0, PAUSE_MS);
}

bool mysql_stop_replica(struct mysql_session *session, const char *threads)
{
    const struct ocf *ocf = session->ocf;
    const struct passwd *user =
        strcmp(ocf_text(ocf, DATABASE_FAILOVER), "fast") == 0
            ? getpwnam(ocf_text(ocf, MYSQL_USER))
            : NULL;
    bool hurries = user != NULL && mysql_source_query(session->conn);
    struct attempts attempts = {
        .port = (uint16_t)ocf_number(ocf, MYSQL_REPLICATION_PORT)};
    struct overdue overdue;
    bool done;

    if (hurries) {
        attempts.uid = user->pw_uid;
        ip_parse(mysql_source_host(session->conn), &attempts.host);
        overdue_begin(&overdue, ocf_now_ms() + PATIENCE_MS, abort_attempts,
                      &attempts);
    }
    done = mysql_conn_exec(session->conn, "STOP %s %s",
                           session->dialect->standby, threads);
    attempts.stopped = true;
    if (hurries)
        overdue_end(&overdue);
    return done;
}
