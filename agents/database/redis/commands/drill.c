/* The client and the scratch data of hotwarm drill. */
#include <string.h>

#include "agents/database/order/drill_task.h"
#include "agents/database/redis/server/endpoint.h"
#include "agents/database/redis/session.h"
#include "lib/mem.h"

static bool scratch(struct drill_link *link, enum drill_scratch what)
{
    struct redis_session *redis = link->context;

    return redis_session_connect(redis) == 0 &&
           (what == DRILL_CHECK ||
            REDIS_COMMAND(redis->conn, "DEL", DRILL_NAME) != NULL ||
            drill_task_fail(link, redis->conn->error));
}

static bool open_conn(struct drill_link *link)
{
    struct redis_session *redis = link->context;
    struct redis_endpoint *own = link->settings;
    struct redis_conn *conn;

    if (own == NULL) {
        link->settings = own = mem_calloc(1, sizeof *own);
        if (redis_session_connect(redis) != 0)
            return false;
        if (!redis_endpoint_read(redis->conn, &redis->config, own))
            return drill_task_fail(link, redis->conn->error);
    }
    link->conn = conn = redis_conn_open_tcp(
        link->host, own->port, own->encrypted ? &own->tls : NULL,
        (struct redis_limits){link->deadline_ms, 0}, link->why);
    if (conn == NULL)
        return false;
    conn->renames[0] = &redis->renames;
    return (*link->user != '\0'
                ? REDIS_COMMAND(conn, "AUTH", link->user, link->password) !=
                      NULL
                : redis_account_log_in(conn, &redis->logins, false)) ||
           drill_task_fail(link, conn->error);
}

static bool query(struct drill_link *link, unsigned number)
{
    struct redis_conn *conn = link->conn;
    char text[16];

    snprintf(text, sizeof text, "%u ", number);
    conn->limits.deadline_ms = link->deadline_ms;
    if (number > 0 ? !REDIS_COMMAND(conn, "APPEND", DRILL_NAME, text)
                   : !REDIS_COMMAND(conn, "GET", DRILL_NAME))
        return drill_task_fail(link,
                               strncmp(conn->error, "NOPERM", 6) == 0
                                   ? "the user needs the rights ~" DRILL_NAME
                                     " +append +get on every node"
                                   : conn->error);
    if (conn->reply->str != NULL)
        buf_printf(&link->numbers, "%s", conn->reply->str);
    return true;
}

const struct drill_driver redis_drill = {scratch, open_conn, query};
