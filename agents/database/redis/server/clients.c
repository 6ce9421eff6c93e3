#include "agents/database/redis/server/clients.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/redis/session.h"

/* Returns the value of a field in a line of CLIENT LIST, which a space ends. No value has one. */
static const char *field(const char *line, const char *name)
{
    const char *at = strstr(line, name);

    return at != NULL ? at + strlen(name) : "";
}

static bool has_flag(const char *line, const char *flags)
{
    const char *own = field(line, " flags=");

    return strcspn(own, flags) < strcspn(own, " ");
}

/*
 * The flags are S for a replica, P for a subscriber, O for a monitor, b for a
 * blocked client, and x for one in MULTI. `idle` counts whole seconds.
 */
static enum session_state state_of_client(const char *line)
{
    const bool waits = strncmp(field(line, " cmd="), "wait", 4) == 0;

    if (has_flag(line, waits ? "SPO" : "SPOb"))
        return SESSION_LASTING;
    if (!has_flag(line, "bx"))
        return SESSION_IDLE;
    return strtoul(field(line, " idle="), NULL, 10) > 1 ? SESSION_LASTING
                                                        : SESSION_BUSY;
}

/* The caller frees the result. NULL on failure. */
static char *ask(struct redis_session *redis, uint64_t until_ms)
{
    char why[REDIS_WHY_BYTES];

    if (redis->conn == NULL && !redis_session_try_connect(redis, why))
        return NULL;
    const struct redis_limits limits = redis->conn->limits;

    redis->conn->limits.deadline_ms = until_ms;
    char *list = redis_conn_query(redis->conn, REDIS_ARGV("CLIENT", "LIST"));

    redis->conn->limits = limits;
    if (list == NULL) {
        redis_conn_close(redis->conn);
        redis->conn = NULL;
    }
    return list;
}

bool redis_clients_list(void *context, struct sessions *sessions,
                        uint64_t until_ms)
{
    char *list = ask(context, until_ms), *rest = list;

    if (list == NULL)
        return false;
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *address = field(line, " addr=");
        const char *colon = memrchr(address, ':', strcspn(address, " "));

        if (colon != NULL)
            sessions_note(sessions,
                          &(struct session){
                              .port = (uint16_t)strtoul(colon + 1, NULL, 10),
                              .state = state_of_client(line)});
    }
    free(list);
    return true;
}

void redis_clients_list_beyond(struct redis_conn *conn, uint64_t databases,
                               struct buf *found)
{
    char *list = redis_conn_query(
             conn, REDIS_ARGV("CLIENT", "LIST", "TYPE", "normal")),
         *rest = list;
    char entry[320];

    for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *user = field(line, " user=");
        const uintmax_t database = strtoull(field(line, " db="), NULL, 10);

        snprintf(entry, sizeof entry, " %.*s (database %ju)",
                 (int)strcspn(user, " "), user, database);
        if (database >= databases && strstr(buf_text(found), entry) == NULL)
            buf_printf(found, "%s%s", found->len > 0 ? "," : "", entry);
    }
    free(list);
}
