#include "tools/availability/availability.h"

#include <math.h>
#include <string.h>

#include "lib/buf.h"
#include "tools/facts/failovers.h"
#include "tools/facts/fast.h"
#include "tools/facts/fencing.h"

enum { FEWEST = 3, FEWEST_DAYS = 30, FAILED_MIN = 5, FAST_SWITCH_MS = 300 };

struct sums {
    double span_s;
    unsigned failovers, failed, returns;
    double detection_s, switch_s, manual_s, repair_s;
};

static double seconds_of(const json_t *object, const char *key_ms)
{
    return (double)tree_get_number(object, key_ms) / 1000;
}

/*
 * Adds the time until the lost node returned. Of a replica group, only the
 * latest events of other nodes are known. If they begin after the loss, the
 * first of them may be much later than the real return, so it is not counted.
 */
static void add_return(struct sums *sums, const json_t *history,
                       const json_t *failover, bool database)
{
    const char *node = tree_get_text(failover, "from");
    double lost_s = seconds_of(failover, "at_ms");
    bool covered = database;

    TREE_EACH (event, history, "events") {
        if (!tree_is(event, "kind", database ? "started" : "leader") ||
            !tree_is(event, "node", node))
            continue;
        if (seconds_of(event, "at_ms") > lost_s) {
            sums->returns += covered;
            sums->repair_s += covered ? seconds_of(event, "at_ms") - lost_s : 0;
            return;
        }
        covered = true;
    }
}

static struct sums sum_up(const json_t *history, bool database)
{
    struct sums sums = {0};

    if (tree_has(history, "since_ms"))
        sums.span_s = fmax(0, seconds_of(history, "until_ms") -
                                  seconds_of(history, "since_ms"));
    TREE_EACH (failover, history, "failovers") {
        if (tree_is(failover, "cause", "planned"))
            continue;
        double gap_s = seconds_of(failover, "gap_ms");
        double detection_s = seconds_of(
            tree_find(failover, "phases", "name", "detected"), "took_ms");
        sums.failovers++;
        if (gap_s > 60 * FAILED_MIN) {
            sums.failed++;
            sums.manual_s += gap_s;
        } else {
            sums.detection_s += detection_s;
            sums.switch_s += gap_s - detection_s;
        }
        add_return(&sums, history, failover, database);
    }
    return sums;
}

/* `vital` is the number of nodes whose loss causes a failover. */
static void offer_history(struct inputs *inputs, const struct sums *sums,
                          unsigned vital)
{
    unsigned good = sums->failovers - sums->failed;

    if (sums->failovers < FEWEST)
        return;
    if (sums->span_s >= FEWEST_DAYS * QUANTITY_DAY_S)
        inputs_offer(inputs, INPUT_FAILURE_RATE, INPUTS_HISTORY,
                     sums->failovers / sums->span_s / vital);
    if (good >= FEWEST) {
        inputs_offer(inputs, INPUT_DETECTION, INPUTS_HISTORY,
                     sums->detection_s / good);
        inputs_offer(inputs, INPUT_SWITCH, INPUTS_HISTORY,
                     sums->switch_s / good);
    }
    if (sums->failed > 0) {
        inputs_offer(inputs, INPUT_SWITCH_SUCCESS, INPUTS_HISTORY,
                     round(1e4 * good / sums->failovers) / 1e4);
        inputs_offer(inputs, INPUT_MANUAL_FIX, INPUTS_HISTORY,
                     sums->manual_s / sums->failed);
    }
    if (sums->returns >= FEWEST)
        inputs_offer(inputs, INPUT_REPAIR, INPUTS_HISTORY,
                     fmax(1, sums->repair_s / sums->returns));
}

static void offer_setup(struct inputs *inputs, const struct group *group)
{
    uint64_t voters = tree_get_number(group->tree, "voters");
    bool fencing =
        strcmp(cluster_parameter(group->resource, "fencing"), "none") != 0 &&
        fencing_is_enabled(group->cluster);

    if (!inputs_offer(inputs, INPUT_REPLICAS, INPUTS_GROUP, (double)voters))
        return;
    inputs_offer(inputs, INPUT_MODE, INPUTS_GROUP,
                 tree_is(group->tree, "mode", "hot"));
    if (voters == 2 && inputs->value[INPUT_REPLICAS] == 2 &&
        group->resource != NULL)
        inputs_offer(inputs, INPUT_QUORUM, INPUTS_GROUP, fencing ? 1 : 2);
}

/* A database needs the majority of its replica group, and takes writes on one node. */
static void offer_database(struct inputs *inputs, const struct group *group,
                           const struct call *call, json_t *notes)
{
    const json_t *resource = cluster_group(
        group->cluster, cluster_parameter(group->resource, "replica_group"));
    struct group holder;

    if (resource != NULL) {
        group_read_resource(&holder, group->cluster, call, resource);
        offer_setup(inputs, &holder);
        group_free(&holder);
    }
    inputs_offer(inputs, INPUT_MODE, INPUTS_GROUP, 0);
    if (fast_reaches_clients(group->cluster, group->resource)) {
        inputs_offer(inputs, INPUT_DETECTION, INPUTS_GROUP,
                     (double)fast_lease_ms(group->resource) / 1000);
        inputs_offer(inputs, INPUT_SWITCH, INPUTS_GROUP,
                     FAST_SWITCH_MS / 1000.0);
    }
    if (cluster_needs_members(group->resource) ||
        strcmp(cluster_parameter(group->resource, "on_possible_loss"),
               "promote") == 0)
        return;
    inputs_offer(inputs, INPUT_SWITCH_SUCCESS, INPUTS_GROUP, 0);
    tree_text(notes, NULL,
              "It replicates asynchronously, so after the loss of the "
              "primary's node it waits until you accept a loss of writes.");
}

static void add_notes(json_t *notes, const struct inputs *inputs,
                      const struct sums *sums)
{
    char span[QUANTITY_BYTES];
    struct buf left = {0};

    if (sums->span_s == 0)
        tree_text(notes, NULL, "The history is empty.");
    else
        tree_text(notes, NULL,
                  "The history covers %s. Unplanned failovers: %u. Counted as "
                  "failed, for taking over %d min: %u. Known returns of the "
                  "lost replica: %u.",
                  quantity_text(QUANTITY_TIME, sums->span_s, span),
                  sums->failovers, FAILED_MIN, sums->failed, sums->returns);
    /* Two standard errors of the logarithm of a Poisson count. */
    if (inputs->source[INPUT_FAILURE_RATE] == INPUTS_HISTORY)
        tree_text(
            notes, NULL,
            "By chance alone, the true failure rate may be about %.1f times as "
            "high or as low. Failures that you caused as a test count, too.",
            exp(2 / sqrt(sums->failovers)));
    for (enum input input = INPUT_FAILURE_RATE; input < INPUTS; input++) {
        if (inputs->source[input] == INPUTS_DEFAULT)
            buf_printf(&left, "%s%s", left.len > 0 ? ", " : "",
                       inputs_options[input].name);
    }
    if (left.len > 0)
        tree_text(notes, NULL,
                  "The history is too short to estimate: %.*s. Defaults are "
                  "used instead.",
                  (int)left.len, (const char *)left.data);
    buf_free(&left);
}

static void observe(const struct group *group, const struct call *call,
                    struct inputs *inputs, json_t *result)
{
    json_t *history = failovers_read(group, call);
    json_t *notes = tree_list(result, "notes");
    bool database = !group->replicated;
    struct sums sums = sum_up(history, database);
    /* Use the group's actual size: an option may ask about a different one. */
    bool pair = tree_has(group->tree, "voters")
                    ? tree_get_number(group->tree, "voters") == 2
                    : inputs->value[INPUT_REPLICAS] == 2;

    json_decref(history);
    if (database)
        offer_database(inputs, group, call, notes);
    else
        offer_setup(inputs, group);
    offer_history(inputs, &sums, pair && !database ? 2 : 1);
    tree_string(result, "group", call->group);
    json_array_extend(notes, tree_list(group->cluster, "notes"));
    add_notes(notes, inputs, &sums);
    if (!database && json_array_size(group->reports) == 0 && sums.span_s > 0)
        tree_text(notes, NULL,
                  "Failovers that happened while this node was down are "
                  "missing, so the result may be too good.");
}

int observed_read(const struct call *call, struct inputs *inputs,
                  json_t *result)
{
    json_t *cluster = cluster_read();
    struct group group;
    int code = group_read(&group, cluster, call, call->group);

    if (code == COMMAND_GOOD && !group.replicated &&
        !cluster_is_database(group.resource)) {
        command_error(
            "'%s' is not a replica group or a database; name one, or give the "
            "inputs by options",
            call->group);
        code = COMMAND_NO_SUCH;
    }
    if (code == COMMAND_GOOD)
        observe(&group, call, inputs, result);
    group_free(&group);
    json_decref(cluster);
    return code;
}
