/* give-order KIND CALL...: calls tools/order/order.h for the database db, until a call fails.
 * A CALL is begin, finish, hurry, impatient, override, note TEXT, noted, or task NODES WORD... */
#include <string.h>

#include "agents/common/paths.h"
#include "tools/order/order.h"
#include "tools/output/report.h"

static int task(struct order *order, char **words)
{
    const int code = order_task(order, *words, (const char *const *)words + 1);

    for (size_t i = 0; i < order->count; i++)
        printf("%s %d [%s]\n", order->answers[i].node, order->answers[i].code,
               order->answers[i].output);
    if (tree_has(order->answers[0].values, "some_name"))
        printf("value [%s]\n",
               tree_get_text(order->answers[0].values, "some_name"));
    return code;
}

int main(int argc, char **argv)
{
    const struct call call = {.run_dir = paths_run_dir()};
    json_t *cluster =
        json_pack("{s[{ssss}]}", "nodes", "name", "old", "state", "online");
    json_t *resource = json_pack("{sssss{ss}}", "name", "db", "agent", "pgsql",
                                 "parameters", "replica_group", "g");
    struct order order;

    report_begin(argc, argv);
    int code = order_open(&order, &call, cluster, resource, argv[1]);
    for (argv += 2; code == 0 && *argv != NULL; argv++) {
        if (strcmp(*argv, "step") == 0) {
            code = task(&order, argv + 1);
            break;
        }
        if (strcmp(*argv, "begin") == 0)
            code = order_begin(&order, "once more");
        else if (strcmp(*argv, "finish") == 0)
            code = order_finish(&order);
        else if (strcmp(*argv, "hurry") == 0)
            order.timeout_s = 1;
        else if (strcmp(*argv, "impatient") == 0)
            order.patience_ms = 100;
        else if (strcmp(*argv, "override") == 0)
            order.overrides = true;
        else if (strcmp(*argv, "note") == 0)
            code = order_note(&order, "text", *++argv);
        else
            printf("noted [%s]\n", order_noted(&order, "text"));
    }
    order_close(&order);
    json_decref(cluster);
    json_decref(resource);
    return report_end(code);
}
