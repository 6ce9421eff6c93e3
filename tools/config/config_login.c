#include "tools/config/config_login.h"

#include <stdlib.h>
#include <string.h>

#include "tools/facts/lines.h"
#include "tools/output/report.h"
#include "tools/rules.h"

#define FAILED(check) RULES_FORMAT("failed_%s=", check)
#define PASSED(node)                                                           \
    record_store_key((char[GROUP_KEY_BYTES]){0}, "config-%s", "passed", node)

static const struct {
    const char *name, *failure;
    bool
        of_primary; /* a standby passes it without a try, and may become the primary */
    bool only_noted; /* it is no fault, and no node reports it as "ok" */
    bool counts;     /* a failure begins with the number of faulty objects */
} checks[] = {
    {.name = "client", .failure = "a new client is refused"},
    {.name = "standby", .failure = "a standby cannot connect"},
    {.name = "databases", .failure = "databases refuse logins", .counts = true},
    {.name = "slow_databases",
     .failure = "not all databases were tried",
     .only_noted = true},
    {.name = "tables", .failure = "tables cannot be opened", .counts = true},
    {.name = "slow_tables",
     .failure = "not all tables were tried",
     .only_noted = true},
    {.name = "write",
     .failure = "a new client cannot write",
     .of_primary = true},
    {.name = "archive", .failure = "WAL is not archived", .of_primary = true},
    {.name = "slow_archive",
     .failure = "WAL is not archived yet",
     .only_noted = true}};

enum { CHECKS = sizeof checks / sizeof checks[0] };

static void ask(struct order *order, const char *nodes,
                const char *const *settings)
{
    const char *words[CONFIG_WORDS + 4] = {"config-login", "", "settings"};
    const bool quiet = order->quiet;

    for (size_t i = 0; settings != NULL && settings[i] != NULL; i++)
        words[i + 3] = settings[i];
    order->quiet = true;
    order_task(order, nodes, words);
    order->quiet = quiet;
}

static bool all_pass(const struct order *order, const char *check)
{
    for (size_t i = 0; i < order->count; i++) {
        if (tree_has(order->answers[i].values, check) &&
            !tree_is(order->answers[i].values, check, "ok"))
            return false;
    }
    return true;
}

static unsigned long count_failed(const struct order_answer *answer,
                                  const char *check)
{
    return strtoul(tree_get_text(answer->values, check), NULL, 10);
}

/* An object that was damaged before must not hide what the change does to the others. */
static bool fails_more(const char *passed, const struct order_answer *answer,
                       const char *check)
{
    const char *before = strstr(passed, FAILED(check));
    const unsigned long now = count_failed(answer, check);

    return before != NULL &&
           (now == 0 || now > strtoul(strchr(before, '=') + 1, NULL, 10));
}

void config_login_prepare(struct order *order, const char *nodes,
                          const char *const *settings)
{
    ask(order, nodes, settings);
    for (size_t i = 0; i < order->count; i++) {
        const struct order_answer *answer = &order->answers[i];
        struct buf passed = {0};

        for (size_t at = 0; at < CHECKS; at++) {
            if (tree_is(answer->values, checks[at].name, "ok") &&
                (!checks[at].of_primary || all_pass(order, checks[at].name)))
                buf_printf(&passed, "%s ", checks[at].name);
            if (checks[at].counts && count_failed(answer, checks[at].name) > 0)
                buf_printf(&passed, "%s%lu ", FAILED(checks[at].name),
                           count_failed(answer, checks[at].name));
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
        if (lines_has_word(passed, checks[at].name) ||
            fails_more(passed, answer, checks[at].name))
            return report_failure(COMMAND_FAILED, "%s: %s: %s", answer->node,
                                  checks[at].failure, why);
        if (result != NULL)
            cluster_note(
                result, "On %s, %s%s: %s", answer->node, checks[at].failure,
                checks[at].only_noted ? "" : ", as before this command", why);
    }
    return COMMAND_GOOD;
}

int config_login_check(struct order *order, const char *nodes,
                       const char *const *settings, json_t *result)
{
    int code = COMMAND_GOOD;

    ask(order, nodes, settings);
    for (size_t i = 0; code == COMMAND_GOOD && i < order->count; i++)
        code = judge(order, &order->answers[i], result);
    return code;
}
