#include "agents/database/node/moves.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/cib.h"

enum { DELETE_MS = 3000, TOKEN_BYTES = 32, XPATH_BYTES = 128 };

static bool has_lapsed(struct record_store_conn *store, const char *token)
{
    const struct redisReply *reply =
        GROUP_ASK(store, "EXISTS", GROUP_KEY(store, MOVE_KEY, token));

    return reply != NULL && reply->integer == 0;
}

static void abandon(struct action *action, const char *token, const char *why)
{
    struct record_store_conn *store = &action->store;
    char xpath[XPATH_BYTES];

    snprintf(xpath, sizeof xpath, MOVE_XPATH, token);
    if (!cib_delete(xpath,
                    budget_soon_ms(action->ocf, BUDGET_PUBLISH, DELETE_MS)))
        return;
    ocf_log(action->ocf, LOG_NOTICE,
            "removed the constraint of a switchover or restart: %s", why);
    GROUP_ASK(store, "HDEL", GROUP_KEY(store, MOVES_KEY, NULL), token);
}

void moves_review(struct action *action, bool has_failed)
{
    struct record_store_conn *store = &action->store;

    if (GROUP_ASK(store, "HGETALL", GROUP_KEY(store, MOVES_KEY, NULL)) == NULL)
        return;
    struct redisReply *moves = store->reply;

    store->reply = NULL; /* the next command would free it */
    for (size_t i = 0; i + 1 < moves->elements; i += 2) {
        const char *node = record_store_text(moves->element[i + 1]);
        char token[TOKEN_BYTES];

        if (sscanf(record_store_text(moves->element[i]), "%31[0-9-]", token) !=
            1)
            continue;
        if (has_failed && strcmp(node, action->self) == 0)
            abandon(action, token, "its target, this node, has failed");
        else if (has_lapsed(store, token))
            abandon(action, token, "its command no longer runs");
    }
    freeReplyObject(moves);
}
