/* hotwarm upgrade: a major upgrade of PostgreSQL. agents/database/pgsql/commands/upgrade.h has the tasks. */
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/flow/keys.h"
#include "agents/database/rules/node_list.h"
#include "lib/buf.h"
#include "tools/commands/confirm.h"
#include "tools/commands/ready.h"
#include "tools/facts/hearsay.h"
#include "tools/facts/lines.h"
#include "tools/facts/lost_slots.h"
#include "tools/order/order.h"
#include "tools/output/report.h"
#include "tools/output/text.h"
#include "tools/rules.h"

enum { TO, BINDIR, PGDATA, BACK, FINISH, CHECK, TIMEOUT, OPTIONS };
enum { PAUSE_MS = 500, SETTLE_S = 15, COPY_MB_S = 50, JOIN_S = 40 };

static const struct usage_option options[OPTIONS] = {
    [TO] = {.name = "to",
            .value = "VERSION",
            .text = "The new major version.",
            .low = 16,
            .high = 99},
    [BINDIR] =
        {.name = "bindir",
         .value = "DIR",
         .text = "Its programs, if they are not where its packages put them."},
    [PGDATA] = {.name = "pgdata",
                .value = "DIR",
                .text = "Its data directory, on the old one's file system. By "
                        "default, the old path with the new version's number."},
    [BACK] = {.name = "back",
              .text = "Returns to the old version, and discards all commits "
                      "since the upgrade."},
    [FINISH] = {.name = "finish",
                .text = "Deletes the data and the configuration of the version "
                        "that is not in use."},
    [CHECK] = {.name = "check", .text = "Only shows what would happen."},
    [TIMEOUT] = COMMAND_OPTION_TIMEOUT(
        "How long to wait for copies that show no progress."),
};

struct upgrade {
    struct order order;
    const char *const *given;
    const char *name;
    struct record record;
    struct buf nodes;
    json_t *answers; /* nodes[], with the lines "NAME VALUE" of their tasks */
    json_t *result;
    uint64_t version, other; /* the one that counts; the unused one, or 0 */
    bool undecided; /* a change of the version has not told its result */
};

#define REFUSE(...) report_failure(COMMAND_UNSAFE, __VA_ARGS__)
#define SETTINGS_OF(order, answer)                                             \
    GROUP_KEY(&(order)->store, DETAILS_SETTINGS_KEY,                           \
              tree_get_text(answer, "node"))

/* ---- what is known ---- */

static json_t *answer_of(const struct upgrade *upgrade, const char *node)
{
    return tree_find(upgrade->answers, "nodes", "node", node);
}

static uint64_t number_in(const json_t *answer, const char *key)
{
    return strtoull(tree_get_text(answer, key), NULL, 10);
}

static bool is_delayed(const struct upgrade *upgrade, const char *node)
{
    const struct record_node *entry = record_get(&upgrade->record, node);

    return (entry != NULL && entry->delay_s > 0) ||
           node_list_has(cluster_parameter(upgrade->order.resource, "delayed"),
                         node);
}

static bool may_be_promoted(const struct upgrade *upgrade, const char *node)
{
    const struct order *order = &upgrade->order;

    return !node_list_has(cluster_parameter(order->resource, "nofailover"),
                          node) &&
           !is_delayed(upgrade, node) &&
           cluster_ban(order->cluster, order->resource, node) == NULL;
}

static int perform(struct upgrade *upgrade, const char *nodes,
                   const char *const *words)
{
    const int code = order_task(&upgrade->order, nodes, words);
    const struct order_answer *answers = upgrade->order.answers;

    for (size_t i = 0; i < upgrade->order.count; i++)
        json_object_update(answer_of(upgrade, answers[i].node),
                           answers[i].values);
    return code;
}
#define PERFORM(upgrade, nodes, ...)                                           \
    perform(upgrade, nodes, (const char *const[]){__VA_ARGS__, NULL})
#define ON_ALL(upgrade, ...)                                                   \
    PERFORM(upgrade, buf_text(&(upgrade)->nodes), __VA_ARGS__)

/* Only the way back can do without a node that has had the database. */
static int find_nodes(struct upgrade *upgrade)
{
    struct order *order = &upgrade->order;

    if (record_store_group.read(order_store(order), &upgrade->record) != 0)
        return report_failure(COMMAND_UNDECIDED, "%s", order->store.why);
    TREE_EACH (each, order->cluster, "nodes") {
        const char *node = tree_get_text(each, "name");

        if (*cluster_role(order->cluster, order->resource, node) == '\0') {
            if (ready_is_banned(order->cluster, order->resource, node)) {
                text_plain("%s is left out, because of its ban.", node);
                continue;
            }
            if (upgrade->given[BACK] != NULL ||
                record_get(&upgrade->record, node) == NULL)
                continue;
            return REFUSE(
                "%s does not run on %s: bring that node back, or remove it",
                upgrade->name, node);
        }
        if (!cluster_is_managed_on(order->cluster, order->resource, node))
            return REFUSE(
                "Pacemaker does not manage %s on %s: end the maintenance",
                upgrade->name, node);
        tree_string(tree_append(upgrade->answers, "nodes"), "node", node);
        buf_printf(&upgrade->nodes, "%s ", node);
    }
    return upgrade->nodes.len > 0
               ? COMMAND_GOOD
               : REFUSE("%s runs on no node: see hotwarm explain %s",
                        upgrade->name, upgrade->name);
}

static int find_versions(struct upgrade *upgrade)
{
    const int code = ON_ALL(upgrade, "upgrade-state");

    if (code != COMMAND_GOOD)
        return code;
    upgrade->version =
        number_in(tree_item(upgrade->answers, "nodes", 0), "version");
    tree_number(upgrade->result, "version", upgrade->version);
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (number_in(answer, "version") != upgrade->version)
            return REFUSE("the nodes have data of different versions: see "
                          "hotwarm status %s",
                          upgrade->name);
        if (number_in(answer, "other") > 0)
            upgrade->other = number_in(answer, "other");
    }
    return COMMAND_GOOD;
}

struct lack {
    struct buf why; /* the database does not serve with all of its standbys */
    json_t
        *shown; /* the nodes' reports so far, as keys; NULL: none is printed */
    uint64_t since_ms; /* when a copy last made progress */
};

/* A copy that keeps failing repeats its reports, so only a new one is progress. On the way back, the
 * chosen data are foreign for a moment, and that report would advise to discard them. */
static void add_report(struct lack *lack, const char *node,
                       const struct health *health)
{
    char text[RECORD_NAME_BYTES + HEALTH_WHY_BYTES + 2];

    snprintf(text, sizeof text, "%s: %s", node,
             health->why[0] != '\0' ? health->why : "it is not ready");
    hearsay_filter(text, sizeof text);
    buf_printf(&lack->why, "%s%s", lack->why.len > 0 ? "; " : "", text);
    if (lack->shown == NULL || health->state == HEALTH_FOREIGN ||
        json_object_get(lack->shown, text) != NULL)
        return;
    json_object_set_new_nocheck(lack->shown, text, json_true());
    text_paragraph(TEXT_PLAIN, "     ", "%s", text);
    if (health->state == HEALTH_COPYING)
        lack->since_ms = ocf_now_ms();
}

/* Reads the record. False: nothing lacks. */
static bool find_lack(struct upgrade *upgrade, struct lack *lack)
{
    struct buf *why = &lack->why;
    struct record_store_conn *store = order_store(&upgrade->order);
    struct record *record = &upgrade->record;
    struct health all[RECORD_NODES];
    unsigned awaited = 0;

    buf_reset(why);
    if (record_store_group.read(store, record) != 0 ||
        record_store_group.read_health(store, record, all) != 0) {
        buf_printf(why, "%s", store->why);
        return true;
    }
    if (record->ending || answer_of(upgrade, record->primary) == NULL) {
        buf_printf(why, "no node takes writes");
        return true;
    }
    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *name = tree_get_text(answer, "node");
        const struct record_node *node = record_get(record, name);
        const struct health *health = node != NULL
                                          ? &all[node - record->nodes]
                                          : &(struct health){.why = ""};

        if (is_delayed(upgrade, name))
            continue;
        awaited +=
            !record_is_primary(record, name) &&
            !node_list_has(cluster_parameter(upgrade->order.resource, "nosync"),
                           name);
        if (record_is_primary(record, name)
                ? health->state != HEALTH_PRIMARY
                : !health_replicates(health, record))
            add_report(lack, name, health);
    }
    if (why->len == 0 && awaited > 0 &&
        (record->changing ||
         (record->acks == 0 && cluster_needs_members(upgrade->order.resource))))
        buf_printf(why, "commits do not wait for the standbys yet");
    return why->len > 0;
}

/* With `copies`, it prints their progress, and the time counts from the last. */
static int await_standbys(struct upgrade *upgrade, bool copies)
{
    const uint64_t limit_ms =
        1000 *
        (copies ? command_number(upgrade->order.call, TIMEOUT) : SETTLE_S);
    struct lack lack = {.shown = copies ? json_object() : NULL,
                        .since_ms = ocf_now_ms()};
    int code = COMMAND_GOOD;

    while (find_lack(upgrade, &lack) &&
           ocf_now_ms() < lack.since_ms + limit_ms) {
        fflush(stdout);
        poll(NULL, 0, PAUSE_MS);
    }
    if (lack.why.len > 0)
        code = report_failure(
            copies ? COMMAND_TIMEOUT : COMMAND_UNSAFE,
            "%s. Repeat the command when %s serves with all standbys",
            buf_text(&lack.why), upgrade->name);
    buf_free(&lack.why);
    json_decref(lack.shown);
    return code;
}

/* ---- the result ---- */

__attribute__((format(printf, 2, 3))) static void say(struct upgrade *upgrade,
                                                      const char *format, ...)
{
    json_t *notes = tree_list(upgrade->result, "notes");
    va_list list;

    va_start(list, format);
    tree_vtext(notes, NULL, format, list);
    va_end(list);
    text_paragraph(
        TEXT_PLAIN, "  - ", "%s",
        json_string_value(json_array_get(notes, json_array_size(notes) - 1)));
}

/* Those of the last task. */
static void say_warnings(struct upgrade *upgrade)
{
    static const char mark[] = "warning ";

    for (size_t i = 0; i < upgrade->order.count; i++) {
        for (const char *line = upgrade->order.answers[i].output, *end;
             (end = strchr(line, '\n')) != NULL; line = end + 1) {
            if (strncmp(line, mark, strlen(mark)) != 0)
                continue;
            line += strlen(mark);
            say(upgrade, "%.*s", (int)(end - line), line);
        }
    }
}

/* Stores the order. False: the command ends here, with *code. */
static bool commence(struct upgrade *upgrade, bool asks, int *code)
{
    tree_string(upgrade->result, "verdict", "possible");
    *code = upgrade->given[CHECK] != NULL ? COMMAND_GOOD : COMMAND_FAILED;
    if (upgrade->given[CHECK] != NULL ||
        (asks && !confirm_name(upgrade->order.call, "resource", upgrade->name)))
        return false;
    *code = order_begin_as_typed(&upgrade->order);
    tree_string(upgrade->result, "verdict", "failed");
    return *code == COMMAND_GOOD;
}

/* The login of tools/config/config_login.h. It is demanded even if it has failed before: otherwise a
 * repeated command would be done, and --finish would delete the way back. NULL: it works. */
static const char *try_login(struct order *order, const char *node)
{
    if (ORDER_TASK(order, node, "config-login", "", "settings") != COMMAND_GOOD)
        return order->answers[0].text;
    return tree_is(order->answers[0].values, "client", "ok")
               ? NULL
               : tree_get_text(order->answers[0].values, "client");
}

/* False, with an error: a database does not open there, the primary takes no writes, or a client is refused. */
static bool verify_node(struct upgrade *upgrade, const char *node)
{
    struct order *order = &upgrade->order;
    const struct order_answer *answer = &order->answers[0];
    const char *why = NULL, *what = "";

    order->quiet = true;
    const int code = ORDER_TASK(order, node, "upgrade-verify");

    if (code != COMMAND_GOOD && answer->code == OCF_ERR_UNIMPLEMENTED) {
        say(upgrade,
            "No login was tried on %s, which has an earlier release of "
            "hotwarm.",
            node);
    } else if (code != COMMAND_GOOD) {
        why = answer->text;
    } else if (record_is_primary(&upgrade->record, node) &&
               !tree_has(answer->values, "writes")) {
        why = "it takes no writes";
    } else {
        say_warnings(upgrade);
        what = "a new client is refused: ";
        why = try_login(order, node);
    }
    order->quiet = false;
    if (why != NULL)
        command_error("%s: %s%s", node, what, why);
    return why == NULL;
}

/* Waits for the standbys, which log in over the network, and then tries each server. */
static int verify(struct upgrade *upgrade, bool copies)
{
    int code = await_standbys(upgrade, copies);

    if (code != COMMAND_GOOD)
        return code;
    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node");

        if (!is_delayed(upgrade, node) && !verify_node(upgrade, node))
            code = copies ? COMMAND_FAILED : COMMAND_UNSAFE;
    }
    if (code != COMMAND_GOOD)
        command_error("%s has version %" PRIu64 ", but does not serve "
                      "fully. Correct that, and repeat the command%s",
                      upgrade->name, upgrade->version,
                      upgrade->other > 0 && upgrade->other < upgrade->version
                          ? "; or return to the old version with --back"
                          : "");
    return code;
}

/* Until each node has reported again, the status would compare the settings of two versions. */
static void renew_reports(struct upgrade *upgrade)
{
    const uint64_t until_ms = ocf_now_ms() + UINT64_C(1000) * SETTLE_S;
    struct order *order = &upgrade->order;

    TREE_EACH (answer, upgrade->answers, "nodes") {
        GROUP_QUERY(order_store(order), "DEL", SETTINGS_OF(order, answer));
    }
    TREE_EACH (answer, upgrade->answers, "nodes") {
        while (ocf_now_ms() < until_ms && record_store_number(GROUP_QUERY(
                                              order_store(order), "EXISTS",
                                              SETTINGS_OF(order, answer))) == 0)
            poll(NULL, 0, PAUSE_MS);
    }
}

static const char *join_slots(json_t *slots, struct buf *names)
{
    const char *name;
    json_t *value;

    json_object_foreach (slots, name, value) {
        buf_printf(names, "%s%s", names->len > 0 ? "," : "", name);
    }
    return buf_text(names);
}

/* After renew_reports, which waits for the monitor that finds them. */
static void say_lost_slots(struct upgrade *upgrade)
{
    json_t *slots = json_object();
    struct buf names = {0};

    lost_slots_read(upgrade->order.resource, upgrade->order.call->run_dir,
                    slots);
    if (*join_slots(slots, &names) != '\0')
        say(upgrade,
            "%s stays degraded, because it has lost replication slots. Create "
            "each again, resynchronize its consumer, and then type: hotwarm "
            "acknowledge %s %s",
            upgrade->name, upgrade->name, buf_text(&names));
    buf_free(&names);
    json_decref(slots);
}

static int conclude(struct upgrade *upgrade)
{
    int code = verify(upgrade, true);

    if (code != COMMAND_GOOD ||
        (code = order_finish(&upgrade->order)) != COMMAND_GOOD)
        return code;
    renew_reports(upgrade);
    tree_string(upgrade->result, "verdict", "done");
    text_paragraph(TEXT_GOOD,
                   "Done: ", "%s serves with PostgreSQL %" PRIu64 ".",
                   upgrade->name, upgrade->version);
    say_lost_slots(upgrade);
    if (upgrade->other > 0)
        say(upgrade,
            "To delete the data of version %" PRIu64
            ": hotwarm upgrade %s --finish",
            upgrade->other, upgrade->name);
    return COMMAND_GOOD;
}

static void note_change(struct upgrade *upgrade, uint64_t version)
{
    upgrade->other = upgrade->version;
    upgrade->version = version;
    tree_number(upgrade->result, "version", version);
}

/* ---- --to ---- */

/* Also for the way back. */
static int check_parameters(const struct upgrade *upgrade)
{
    if (*cluster_parameter(upgrade->order.resource, "site_nodes") != '\0')
        return REFUSE("the second site would keep its version, and could be "
                      "promoted: upgrade by hand (docs/operate/upgrading.md)");
    if (cluster_is_strict(upgrade->order.resource))
        return REFUSE("with sync_strict, writes would wait for the first copy; "
                      "first type: pcs resource update %s sync_strict=false",
                      upgrade->name);
    return COMMAND_GOOD;
}

static int check_nodes(const struct upgrade *upgrade)
{
    const char *name = upgrade->name;
    unsigned promotable = 0;

    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node");

        if (tree_has(answer, "other_used") ||
            (upgrade->other > 0 && upgrade->other < upgrade->version))
            return REFUSE(
                "version %" PRIu64
                " is still there; first type: hotwarm upgrade %s --finish",
                upgrade->other, name);
        if (is_delayed(upgrade, node))
            return REFUSE("%s cannot delay an upgrade; first type: pcs "
                          "resource update %s delayed=",
                          node, name);
        promotable += may_be_promoted(upgrade, node);
    }
    return promotable > 1 ? check_parameters(upgrade)
                          : REFUSE("without a standby that may be promoted, "
                                   "there would be no way back");
}

/* An earlier minor release may write values that a later one cannot read. */
static int check_releases(const struct upgrade *upgrade, const json_t *primary)
{
    const char *release = tree_get_text(primary, "release");

    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (*release != '\0' && tree_has(answer, "release") &&
            !tree_is(answer, "release", release))
            return REFUSE("%s has PostgreSQL %s, but %s has %s: install the "
                          "same release on all nodes",
                          tree_get_text(primary, "node"), release,
                          tree_get_text(answer, "node"),
                          tree_get_text(answer, "release"));
    }
    return COMMAND_GOOD;
}

static uint64_t estimate_copy_s(const struct upgrade *upgrade, uint64_t size_mb)
{
    static const struct ocf_param slower = {
        .type = OCF_TYPE_SIZE, .min = 1, .max = COPY_MB_S << 20};
    int64_t rate;

    if (ocf_parse(&slower,
                  cluster_parameter(upgrade->order.resource, "copy_rate"),
                  &rate) != 0)
        rate = slower.max;
    return JOIN_S + (size_mb << 20) / (uint64_t)rate;
}

static void describe(struct upgrade *upgrade, const json_t *primary)
{
    static const char *const paths[] = {"pgctl", "pgdata", "config"};
    const uint64_t size_mb = number_in(primary, "size_mb"),
                   alone_s = estimate_copy_s(upgrade, size_mb);

    tree_copy(upgrade->result, primary,
              "node pgctl pgdata config lost_slots kept_slots");
    tree_number(upgrade->result, "size_mb", size_mb);
    tree_number(upgrade->result, "expected_pause_s",
                number_in(primary, "pause_s"));
    tree_number(upgrade->result, "expected_alone_s", alone_s);
    text_paragraph(TEXT_GOOD, "Yes: ",
                   "%s can go from PostgreSQL %" PRIu64 " to %s, in %s.",
                   upgrade->name, upgrade->version, upgrade->given[TO],
                   tree_get_text(primary, "pgdata"));
    say(upgrade, "All connections end, and writes pause for about %s s.",
        tree_get_text(primary, "pause_s"));
    say(upgrade,
        "Then there is no redundancy for about %" PRIu64
        " s, while the standbys copy %" PRIu64
        " MB (assuming %d MB/s, or a lower copy_rate). If %s fails meanwhile, "
        "the database waits for it.",
        alone_s, size_mb, COPY_MB_S, tree_get_text(primary, "node"));
    if (tree_has(primary, "kept_slots"))
        say(upgrade,
            "These replication slots are kept: %s. If a consumer has not "
            "confirmed every change by the shutdown, the upgrade fails after "
            "the pause; so stop the writers for a slow one.",
            tree_get_text(primary, "kept_slots"));
    if (tree_has(primary, "lost_slots"))
        say(upgrade,
            "These replication slots are lost, so their consumers must "
            "resynchronize: %s.",
            tree_get_text(primary, "lost_slots"));
    else
        say(upgrade, "No replication slot of the primary is lost.");
    if (tree_has(primary, "outdated"))
        say(upgrade, "The new server's minor release is older than the present "
                     "one's, and lacks its fixes.");
    say(upgrade, "Earlier backups restore only the old version.%s",
        tree_has(primary, "archive")
            ? " Your archive must accept the WAL of a new database."
            : "");
    if (tree_has(primary, "archive") &&
        *cluster_parameter(upgrade->order.resource, "restore_command") == '\0')
        say(upgrade,
            "The new version counts its timelines from 1 again. In the old "
            "version's directory, archiving would fail or overwrite history "
            "files. So first give each version its own, as with /archive/$(cat "
            "PG_VERSION)/%%f, or set the parameter restore_command.");
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        const char *given =
            cluster_parameter(upgrade->order.resource, paths[i]);

        if (*given != '\0' && !tree_is(primary, paths[i], given))
            say(upgrade,
                "These nodes will use %s=%s. A new node needs that parameter; "
                "a change of pgdata restarts all servers.",
                paths[i], tree_get_text(primary, paths[i]));
    }
}

/* What a lost node keeps is deleted by the next command. */
static int give_up(struct upgrade *upgrade, int code)
{
    upgrade->order.quiet = true;
    ON_ALL(upgrade, "upgrade-discard");
    return code;
}

static int convert(struct upgrade *upgrade, const json_t *primary, uint64_t to)
{
    const char *words[RECORD_NODES + 3] = {
        "upgrade-convert",
        RULES_NUMBER(60 + 5 * number_in(primary, "pause_s"))};
    const char *node = tree_get_text(primary, "node");
    size_t count = 2;

    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (answer != primary && count < RECORD_NODES + 2)
            words[count++] = tree_get_text(answer, "node");
    }
    puts("Upgrading, which goes on even if this command is interrupted:");
    const int code = perform(upgrade, node, words);

    if (tree_has(primary, "pause_ms"))
        tree_number(upgrade->result, "pause_ms",
                    number_in(primary, "pause_ms"));
    if (code == COMMAND_GOOD) {
        note_change(upgrade, to);
        say(upgrade, "The new version takes writes, after %.1f s.",
            (double)number_in(primary, "pause_ms") / 1000);
        return code;
    }
    if (code == COMMAND_FAILED && find_versions(upgrade) == COMMAND_GOOD &&
        upgrade->version != to)
        return give_up(upgrade,
                       report_failure(code,
                                      "the upgrade has failed, and %s "
                                      "continues with version %" PRIu64,
                                      upgrade->name, upgrade->version));
    upgrade->undecided = true;
    return report_failure(code,
                          "the agents continue with one of the versions: see "
                          "hotwarm status %s, and then repeat this command",
                          upgrade->name);
}

static int prepare_and_convert(struct upgrade *upgrade, uint64_t to)
{
    const char *const *given = upgrade->given;
    int code = to > upgrade->version
                   ? check_nodes(upgrade)
                   : REFUSE("only --back returns to an older version");

    if (code != COMMAND_GOOD ||
        (code = await_standbys(upgrade, false)) != COMMAND_GOOD ||
        (upgrade->other > 0 &&
         (code = ON_ALL(upgrade, "upgrade-discard")) != COMMAND_GOOD))
        return code;
    puts("Checking:");
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (!verify_node(upgrade, tree_get_text(answer, "node")))
            return COMMAND_UNSAFE;
    }
    code = ON_ALL(upgrade, "upgrade-prepare", RULES_NUMBER(to),
                  given[BINDIR] != NULL ? given[BINDIR] : "",
                  given[PGDATA] != NULL ? given[PGDATA] : "");
    if (code != COMMAND_GOOD ||
        (code = await_standbys(upgrade, false)) != COMMAND_GOOD)
        return give_up(upgrade, code == COMMAND_FAILED ? COMMAND_UNSAFE : code);
    const json_t *primary = answer_of(upgrade, upgrade->record.primary);

    if (!tree_has(primary, "pause_s"))
        return give_up(upgrade,
                       REFUSE("the primary has moved: repeat the command"));
    if (check_releases(upgrade, primary) != COMMAND_GOOD)
        return give_up(upgrade, COMMAND_UNSAFE);
    describe(upgrade, primary);
    say_warnings(upgrade);
    return commence(upgrade, tree_has(primary, "lost_slots"), &code)
               ? convert(upgrade, primary, to)
               : give_up(upgrade, code);
}

static int go_forward(struct upgrade *upgrade)
{
    const uint64_t to = command_number(upgrade->order.call, TO);
    const bool analyzes =
        upgrade->version != to || upgrade->other > 0 || upgrade->order.resumes;
    int code;

    if (upgrade->version == to) {
        say(upgrade, "%s has version %" PRIu64 " already.", upgrade->name, to);
        commence(upgrade, false, &code);
    } else {
        code = prepare_and_convert(upgrade, to);
    }
    if (code != COMMAND_GOOD || upgrade->given[CHECK] != NULL)
        return code;
    if (analyzes && ORDER_TASK(&upgrade->order, upgrade->record.primary,
                               "upgrade-analyze") != COMMAND_GOOD)
        return report_failure(
            COMMAND_FAILED,
            "%s has the new version, but lacks statistics: repeat this command",
            upgrade->name);
    if (analyzes)
        say_warnings(upgrade);
    return conclude(upgrade);
}

/* ---- --back and --finish ---- */

/* The old data have the slots as they were at the upgrade. A consumer that has had a slot since then is
 * ahead of it, and would skip commits. So those slots count as lost, too. Only the administrator ends a report. */
static int return_to(struct upgrade *upgrade, const json_t *source,
                     json_t *present)
{
    const json_t *resource = upgrade->order.resource;
    const char *run_dir = upgrade->order.call->run_dir, *name;
    const char *primary = upgrade->record.primary;
    const char *node = tree_get_text(source, "node");
    json_t *now = cluster_read(), *value;
    const bool stopped =
        cluster_is_stopped(now, cluster_resource(now, upgrade->name), primary);

    json_decref(now);
    /* A consumer may have created its slot while the question waited. */
    if (!lost_slots_read_present(resource, run_dir, present))
        return report_failure(COMMAND_UNDECIDED,
                              "the replica group does not answer");
    json_object_foreach (present, name, value) {
        if (!lost_slots_add(resource, run_dir, name,
                            "used with the version that was given up"))
            return report_failure(COMMAND_UNDECIDED,
                                  "the replica group does not answer");
    }
    const int code =
        ORDER_TASK(&upgrade->order, stopped ? node : primary, "upgrade-back",
                   node, tree_get_text(source, "kept"), stopped ? primary : "");

    upgrade->undecided = code == COMMAND_TIMEOUT;
    if (code != COMMAND_GOOD)
        return code;
    note_change(upgrade, upgrade->other);
    return conclude(upgrade);
}

static int go_back(struct upgrade *upgrade)
{
    const char *primary = upgrade->record.primary;
    const json_t *source = NULL;
    int code;

    if (upgrade->other > upgrade->version) {
        say(upgrade, "%s has the old version already.", upgrade->name);
        return commence(upgrade, false, &code) ? conclude(upgrade) : code;
    }
    if (upgrade->other == 0)
        return REFUSE("no node has the data of an older version");
    TREE_EACH (answer, upgrade->answers, "nodes") {
        const char *node = tree_get_text(answer, "node");

        if (!tree_is(answer, "other_used", "whole"))
            return REFUSE("%s lacks the data, programs or configuration of an "
                          "older version; a new node has to be removed first",
                          node);
        if (tree_has(answer, "restored"))
            return REFUSE(
                "%s has a restored copy; first type: hotwarm backup %s discard",
                node, upgrade->name);
        if (!tree_is(answer, "kept", "") && may_be_promoted(upgrade, node) &&
            (source == NULL || strcmp(node, primary) == 0))
            source = answer;
    }
    if (check_parameters(upgrade) != COMMAND_GOOD)
        return COMMAND_UNSAFE;
    if (source == NULL)
        return REFUSE("no running node that may be promoted has set its old "
                      "data aside: start a standby, and wait for its monitor");
    const char *node = tree_get_text(source, "node");

    tree_copy(upgrade->result, source, "node");
    say(upgrade,
        "ALL COMMITS SINCE THE UPGRADE ARE LOST. %s returns to the data and "
        "the configuration of version %" PRIu64
        " on %s, without unlogged rows. It has no redundancy until another "
        "node has a copy.",
        upgrade->name, upgrade->other, node);
    json_t *present = json_object();
    struct buf names = {0};

    if (!lost_slots_read_present(upgrade->order.resource,
                                 upgrade->order.call->run_dir, present)) {
        code = report_failure(COMMAND_UNDECIDED,
                              "the replica group does not answer");
    } else {
        if (*join_slots(present, &names) != '\0')
            say(upgrade,
                "These replication slots are lost, so their consumers must "
                "resynchronize: %s.",
                buf_text(&names));
        if (commence(upgrade, true, &code))
            code = return_to(upgrade, source, present);
    }
    buf_free(&names);
    json_decref(present);
    return code;
}

/* Afterwards, a node overrides only the value that its server was started with (pgsql/server/versions.h). */
static int check_pending(const struct upgrade *upgrade, const char *name,
                         const char *key)
{
    const char *given = cluster_parameter(upgrade->order.resource, name);

    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (number_in(answer, "other") > 0 &&
            lines_has_word(tree_get_text(answer, "pending"), name) &&
            strstr(given, tree_get_text(answer, key)) == given)
            return REFUSE("the next start would use %s=%s, which belongs to "
                          "version %" PRIu64 "; first set that parameter back",
                          name, given, upgrade->other);
    }
    return COMMAND_GOOD;
}

static int finish(struct upgrade *upgrade)
{
    int code = verify(upgrade, false);

    if (code != COMMAND_GOOD)
        return code;
    if (check_pending(upgrade, "pgctl", "other_pgctl") ||
        check_pending(upgrade, "config", "other_config"))
        return COMMAND_UNSAFE;
    TREE_EACH (answer, upgrade->answers, "nodes") {
        if (number_in(answer, "other") > 0)
            say(upgrade,
                "%s: %s is deleted, with its tablespaces and configuration.",
                tree_get_text(answer, "node"),
                tree_get_text(answer, "other_data"));
    }
    if (upgrade->other == 0)
        say(upgrade, "There is nothing to delete.");
    if (!commence(upgrade, upgrade->other > 0, &code) ||
        (code = ON_ALL(upgrade, "upgrade-discard")) != COMMAND_GOOD)
        return code;
    say_warnings(upgrade);
    upgrade->other = 0;
    return conclude(upgrade);
}

/* ---- the command ---- */

/* The agents complete or undo every task, so an unfinished order only tells what to repeat. A command that has
 * told why it fails ends its order, which would keep out the commands that can correct the cause. */
static int work(struct upgrade *upgrade)
{
    const char *const *given = upgrade->given;
    const size_t mode = given[TO] != NULL     ? TO
                        : given[BACK] != NULL ? BACK
                                              : FINISH;
    char option[16];
    int code;

    if ((code = find_nodes(upgrade)) == COMMAND_GOOD &&
        (code = find_versions(upgrade)) == COMMAND_GOOD)
        code = mode == TO     ? go_forward(upgrade)
               : mode == BACK ? go_back(upgrade)
                              : finish(upgrade);
    snprintf(option, sizeof option, "--%s", options[mode].name);
    if (given[CHECK] == NULL && !upgrade->undecided &&
        lines_has_word(order_noted(&upgrade->order, "command"), option))
        order_finish(&upgrade->order);
    return code;
}

static int upgrade_database(json_t *cluster, const struct call *call)
{
    struct upgrade upgrade = {.given = call->given};
    const json_t *resource;
    int code = cluster_find_resource(cluster, call->words[0], &resource);

    if (code != COMMAND_GOOD)
        return code;
    upgrade.name = tree_get_text(resource, "name");
    if (!tree_is(resource, "agent", "pgsql"))
        return report_failure(COMMAND_USAGE,
                              "%s is not PostgreSQL; other servers are "
                              "upgraded one node at a time",
                              upgrade.name);
    upgrade.answers = json_object();
    upgrade.result =
        json_pack("{ssss}", "name", upgrade.name, "verdict", "refused");
    tree_list(upgrade.result, "notes");
    report_result("upgrade", upgrade.result, NULL);
    code = order_open(&upgrade.order, call, cluster, resource, "upgrade");
    upgrade.order.timeout_s = 86400;
    if (code == COMMAND_GOOD &&
        (code = order_hold(&upgrade.order)) == COMMAND_GOOD)
        code = work(&upgrade);
    order_close(&upgrade.order);
    json_decref(upgrade.answers);
    buf_free(&upgrade.nodes);
    return code;
}

static int upgrade_run(const struct call *call)
{
    const char *const *given = call->given;

    if ((given[TO] != NULL) + (given[BACK] != NULL) + (given[FINISH] != NULL) !=
        1)
        return report_failure(COMMAND_USAGE,
                              "give one of --to VERSION, --back and --finish");
    for (size_t i = BINDIR; i <= PGDATA; i++) {
        if (given[i] != NULL &&
            (given[TO] == NULL || *given[i] != '/' || strlen(given[i]) > 160))
            return report_failure(
                COMMAND_USAGE,
                "--%s needs --to, and an absolute path of at most 160 bytes",
                options[i].name);
    }
    return cluster_run(call, upgrade_database);
}

const struct command command_upgrade = {
    .name = "upgrade",
    .words = "RESOURCE",
    .summary =
        "Takes PostgreSQL to a new major version, with a pause of seconds.",
    .details =
        "Install the new version and your extensions on all nodes first. The "
        "command checks every node while the database serves, "
        "runs pg_upgrade --link on the primary, and waits until the standbys "
        "have a copy. Their old data remain as the way back. "
        "A failure before the new version opens returns to the old one. After "
        "an interruption, repeat the command.\n\n"
        "Before it loses replication slots, commits or old data, it asks for "
        "the name of the resource, unless you give that with --confirm.\n\n"
        "Exit status 107: refused. 124: a node or a copy did not finish. 102: "
        "the cluster does not run on this node. "
        "105: there is no such resource.",
    .options = options,
    .option_count = OPTIONS,
    .run = upgrade_run,
};
