#include "tools/config/config_login.h"

#include <string.h>

#include "tools/facts/lines.h"
#include "tools/output/report.h"

#define PASSED(node)                                                           \
    record_store_key((char[GROUP_KEY_BYTES]){0}, "config-%s", "passed", node)

static const struct {
    const char *name, *failure;
} checks[] = {{"client", "a new client is refused"},
              {"standby", "a standby cannot connect"},
              {"write", "a new client cannot write"}};

enum { CHECKS = sizeof checks / sizeof checks[0] };

static void ask(struct order *order, const char *nodes)
{
    const bool quiet = order->quiet;

    order->quiet = true;
    ORDER_STEP(order, nodes, "config-login", "", "settings");
    order->quiet = quiet;
}

/* A standby passes that check without writing, and may become the primary. */
static bool all_can_write(const struct order *order)
{
    for (size_t i = 0; i < order->count; i++) {
        if (tree_has(order->answers[i].values, "write") &&
            !tree_is(order->answers[i].values, "write", "ok"))
            return false;
    }
    return true;
}

void config_login_prepare(struct order *order, const char *nodes)
{
    ask(order, nodes);
    for (size_t i = 0; i < order->count; i++) {
        const struct order_answer *answer = &order->answers[i];
        struct buf passed = {0};

        for (size_t at = 0; at < CHECKS; at++) {
            if (tree_is(answer->values, checks[at].name, "ok") &&
                (strcmp(checks[at].name, "write") != 0 || all_can_write(order)))
                buf_printf(&passed, "%s ", checks[at].name);
        }
        tree_string(order->notes, PASSED(answer->node), buf_text(&passed));
        buf_free(&passed);
    }
}

static int judge(const struct order *order, const struct order_answer *answer,
                 json_t *result)
{
    const char *passed = order_noted(order, PASSED(answer->node));

    if (answer->state != ORDER_DONE && *passed != '\0')
        return report_failure(answer->state == ORDER_LOST ? COMMAND_TIMEOUT
                                                          : COMMAND_FAILED,
                              "%s: %s", answer->node, answer->text);
    if (answer->state != ORDER_DONE && result != NULL)
        cluster_note(result, "No login was tried on %s: %s.", answer->node,
                     answer->text);
    for (size_t at = 0; at < CHECKS; at++) {
        const char *why = tree_get_text(answer->values, checks[at].name);

        if (*why == '\0' || strcmp(why, "ok") == 0)
            continue;
        if (lines_has_word(passed, checks[at].name))
            return report_failure(COMMAND_FAILED, "%s: %s: %s", answer->node,
                                  checks[at].failure, why);
        if (result != NULL)
            cluster_note(result, "On %s, %s, as before this command: %s",
                         answer->node, checks[at].failure, why);
    }
    return COMMAND_GOOD;
}

int config_login_check(struct order *order, const char *nodes, json_t *result)
{
    int code = COMMAND_GOOD;

    ask(order, nodes);
    for (size_t i = 0; code == COMMAND_GOOD && i < order->count; i++)
        code = judge(order, &order->answers[i], result);
    return code;
}
