#include "tools/facts/cluster.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/textfile.h"
#include "tools/facts/corosync.h"
#include "tools/facts/lines.h"
#include "tools/facts/pacemaker.h"
#include "tools/facts/parameter.h"
#include "tools/facts/run.h"
#include "tools/facts/sbd.h"
#include "tools/output/report.h"

#define CIB_FILE "/var/lib/pacemaker/cib/cib.xml"

enum { CIB_MAX = 16 * 1024 * 1024, SCORE_INFINITY = 1000000 };

/* ---- reading ---- */

static bool take_output(json_t *cluster, const char *const *argv,
                        bool (*take)(json_t *cluster, const char *xml))
{
    char *xml;
    bool good = run_tool(argv, RUN_ASK_MS, &xml) == 0 && take(cluster, xml);

    free(xml);
    return good;
}

static bool take_file(json_t *cluster)
{
    struct textfile file = {0};
    char error[256];
    bool good =
        textfile_open(CIB_FILE, CIB_MAX, &file, error, sizeof error) == 0 &&
        pacemaker_take_configuration(cluster, file.text);

    textfile_free(&file);
    return good;
}

static void find_local(json_t *cluster, const json_t *corosync)
{
    uint64_t id =
        corosync_number(corosync, "runtime.votequorum.this_node_id", 0);
    char host[256] = "";

    gethostname(host, sizeof host - 1);
    tree_string(cluster, "local", host);
    TREE_EACH (node, cluster, "nodes") {
        const char *name = tree_get_text(node, "name");
        size_t len = strcspn(name, ".");
        if (id != 0 ? tree_get_number(node, "id") == id
                    : len == strcspn(host, ".") &&
                          strncasecmp(name, host, len) == 0)
            tree_string(cluster, "local", name);
    }
}

/* Pacemaker 2.1.5 lists a removed node again whenever another one joins or leaves. */
static void drop_removed(json_t *cluster, const json_t *corosync)
{
    for (size_t i = tree_size(cluster, "nodes"); i-- > 0;) {
        const json_t *node = tree_item(cluster, "nodes", i);
        const char *id;
        size_t place = 0;

        while (*(id = corosync_of_node(corosync, place, "nodeid")) != '\0' &&
               strtoull(id, NULL, 10) != tree_get_number(node, "id"))
            place++;
        if (*id != '\0' || place == 0 || !tree_is(node, "state", "offline"))
            continue;
        tree_string(tree_list(cluster, "removed"), NULL,
                    tree_get_text(node, "name"));
        json_array_remove(tree_list(cluster, "nodes"), i);
    }
}

json_t *cluster_read(void)
{
    static const char *const cibadmin[] = {"cibadmin", "--query",
                                           "--scope=configuration", NULL};
    static const char *const crm_mon[] = {"crm_mon", "--output-as=xml",
                                          "--include=all",
                                          "--exclude=operations,fencing", NULL};
    json_t *cluster = json_object(),
           *corosync = tree_object(cluster, "corosync");
    bool asked = take_output(cluster, cibadmin, pacemaker_take_configuration);
    bool live = asked && take_output(cluster, crm_mon, pacemaker_take_status);
    bool configured = asked || take_file(cluster);

    tree_flag(cluster, "runs", asked);
    tree_flag(cluster, "live", live);
    tree_flag(cluster, "configured", configured);
    tree_list(cluster, "notes");
    corosync_read(corosync);
    drop_removed(cluster, corosync);
    sbd_read("", tree_object(cluster, "sbd"));
    find_local(cluster, corosync);
    tree_flag(
        cluster, "needs_device",
        corosync_read_device(corosync, json_object_get(cluster, "nodes")));
    if (!live)
        cluster_note(cluster, "Pacemaker does not answer on this node. %s",
                     configured ? "Nodes and resources are those of its last "
                                  "configuration on the disk."
                     : geteuid() != 0 ? "Type the command as root."
                                      : "It has no configuration here.");
    return cluster;
}

int cluster_run(const struct call *call,
                int (*run)(json_t *cluster, const struct call *call))
{
    json_t *cluster = cluster_read();
    int code = run(cluster, call);

    json_decref(cluster);
    return code;
}

bool cluster_require(const json_t *cluster)
{
    if (!tree_get_flag(cluster, "configured"))
        command_error("Pacemaker's configuration cannot be read; type the "
                      "command as root, on a node of a cluster");
    return tree_get_flag(cluster, "configured");
}

bool cluster_has_alert(const json_t *cluster)
{
    TREE_EACH (alert, cluster, "alerts") {
        if (strstr(tree_get_text(alert, "path"), "/hotwarm-alert") != NULL)
            return true;
    }
    return false;
}

void cluster_note(json_t *cluster, const char *format, ...)
{
    json_t *notes = tree_list(cluster, "notes");
    size_t count = json_array_size(notes);
    va_list list;

    va_start(list, format);
    tree_vtext(notes, NULL, format, list);
    va_end(list);
    for (size_t i = 0; i < count; i++) {
        if (json_equal(json_array_get(notes, i), json_array_get(notes, count)))
            json_array_remove(notes, count);
    }
}

/* ---- nodes ---- */

json_t *cluster_find_node(const json_t *cluster, const char *word)
{
    bool number = word[0] != '\0' && word[strspn(word, "0123456789")] == '\0';
    struct buf names = {0};

    TREE_EACH (node, cluster, "nodes") {
        if (strcasecmp(tree_get_text(node, "name"), word) == 0 ||
            (number && tree_get_number(node, "id") == strtoull(word, NULL, 10)))
            return node;
    }
    TREE_EACH (node, cluster, "nodes")
        buf_printf(&names, " %s", tree_get_text(node, "name"));
    buf_u8(&names, 0);
    command_error("'%.100s' is not a node of this cluster; the nodes are:%s",
                  word, (const char *)names.data);
    buf_free(&names);
    return NULL;
}

const char *cluster_node_name(json_t *cluster, uint64_t id)
{
    char name[32];

    TREE_EACH (node, cluster, "nodes") {
        if (tree_get_number(node, "id") == id)
            return tree_get_text(node, "name");
    }
    snprintf(name, sizeof name, "node-%" PRIu64, id);
    json_t *added = pacemaker_add_node(cluster, name, id);
    if (tree_get_flag(cluster, "live"))
        tree_text(added, "state", "offline");
    return tree_get_text(added, "name");
}

const char *cluster_node_state(const json_t *cluster, const char *node)
{
    return tree_get_text(tree_find(cluster, "nodes", "name", node), "state");
}

bool cluster_node_is_up(const json_t *cluster, const char *node)
{
    return lines_has_word("online standby maintenance",
                          cluster_node_state(cluster, node));
}

/* ---- resources ---- */

json_t *cluster_group(const json_t *cluster, const char *group)
{
    TREE_EACH (resource, cluster, "resources") {
        if (tree_is(resource, "agent", "replica") &&
            strcmp(cluster_parameter(resource, "replica_group"), group) == 0)
            return resource;
    }
    return NULL;
}

json_t *cluster_resource(const json_t *cluster, const char *name)
{
    json_t *resource = tree_find(cluster, "resources", "name", name);

    if (resource == NULL)
        resource = tree_find(cluster, "resources", "top", name);
    return resource != NULL ? resource : cluster_group(cluster, name);
}

int cluster_find_resource(const json_t *cluster, const char *name,
                          const json_t **resource)
{
    *resource = cluster_resource(cluster, name);
    if (!tree_get_flag(cluster, "live"))
        return report_failure(
            COMMAND_NO_CLUSTER,
            "Pacemaker does not answer; run the command as root, on "
            "a node where the cluster runs");
    if (*resource != NULL)
        return COMMAND_GOOD;
    return report_failure(
        COMMAND_NO_SUCH,
        "'%.100s' is not a resource of hotwarm; hotwarm status -1 lists them",
        name);
}

/*
 * From this version of Pacemaker on, a property's new name wins over its old
 * one. Earlier versions ignore the new name.
 */
static const char RENAMED_IN[] = "3.0.2";
static const struct {
    const char *name, *old;
} renamed[] = {{"fencing-enabled", "stonith-enabled"},
               {"fencing-watchdog-timeout", "stonith-watchdog-timeout"}};

const char *cluster_property_name(const json_t *cluster, const char *name)
{
    const json_t *properties = json_object_get(cluster, "properties");
    const char *version = tree_get_text(properties, "dc-version");

    for (size_t i = 0; i < sizeof renamed / sizeof renamed[0]; i++) {
        const char *old = renamed[i].old;

        if (strcmp(name, renamed[i].name) != 0)
            continue;
        if (version[0] != '\0' && strverscmp(version, RENAMED_IN) < 0)
            return old;
        if (tree_has(properties, name))
            return name;
        return version[0] == '\0' || tree_has(properties, old) ? old : name;
    }
    return name;
}

const char *cluster_property(const json_t *cluster, const char *name)
{
    return tree_get_text(json_object_get(cluster, "properties"),
                         cluster_property_name(cluster, name));
}

const char *cluster_parameter(const json_t *resource, const char *name)
{
    return tree_get_text(json_object_get(resource, "parameters"), name);
}

const char *cluster_meta(const json_t *resource, const char *name)
{
    return tree_get_text(json_object_get(resource, "meta"), name);
}

bool cluster_is_true(const char *text, bool otherwise)
{
    return text[0] == '\0' ? otherwise
                           : strchr("tTyY1", text[0]) != NULL ||
                                 strcasecmp(text, "on") == 0;
}

static const struct kind {
    const char *agent, *sync_parameter, *async_value;
} kinds[] = {
#define DATABASE_KIND(name, ...) {#name, __VA_ARGS__},
#include "agents/database/kinds.def"
#undef DATABASE_KIND
};

static const struct kind *kind_of(const json_t *resource)
{
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (tree_is(resource, "agent", kinds[i].agent))
            return &kinds[i];
    }
    return NULL;
}

bool cluster_is_database(const json_t *resource)
{
    return kind_of(resource) != NULL;
}

bool cluster_is_asynchronous(const json_t *resource)
{
    const struct kind *kind = kind_of(resource);

    return kind != NULL &&
           (kind->sync_parameter == NULL ||
            strcasecmp(cluster_parameter(resource, kind->sync_parameter),
                       kind->async_value) == 0);
}

bool cluster_needs_members(const json_t *resource)
{
    return !cluster_is_asynchronous(resource) ||
           kind_of(resource)->sync_parameter == NULL;
}

bool cluster_is_strict(const json_t *resource)
{
    return parameter_number(resource, "sync_strict") == 1;
}

uint64_t cluster_standbys_wanted(const json_t *resource)
{
    /* Also a number that the agent refuses, so that doctor can name it. */
    const uint64_t wanted =
        strtoull(parameter_text(resource, "sync_standbys"), NULL, 10);

    /* An agent without the parameter waits for one. */
    return wanted > 0 ? wanted : 1;
}

bool cluster_is_sticky(const json_t *resource)
{
    const char *text = cluster_meta(resource, "resource-stickiness");

    return text[0] != '\0' && text[0] != '-' && strcmp(text, "0") != 0;
}

bool cluster_is_disabled(const json_t *resource)
{
    return strcasecmp(cluster_meta(resource, "target-role"), "Stopped") == 0;
}

bool cluster_is_managed(const json_t *cluster, const json_t *resource)
{
    return cluster_is_true(cluster_meta(resource, "is-managed"), true) &&
           !cluster_is_true(cluster_meta(resource, "maintenance"), false) &&
           !cluster_is_true(cluster_property(cluster, "maintenance-mode"),
                            false);
}

bool cluster_is_managed_on(const json_t *cluster, const json_t *resource,
                           const char *node)
{
    return cluster_is_managed(cluster, resource) &&
           strcmp(cluster_node_state(cluster, node), "maintenance") != 0;
}

uint64_t cluster_promoted_max(const json_t *resource)
{
    const char *most = cluster_meta(resource, "promoted-max");

    if (!cluster_is_true(cluster_meta(resource, "promotable"), false))
        return 0;
    if (most[0] == '\0')
        most = cluster_meta(resource, "master-max");
    return most[0] == '\0' ? 1 : strtoull(most, NULL, 10);
}

uint64_t cluster_instances(const json_t *cluster, const json_t *resource)
{
    const char *most = cluster_meta(resource, "clone-max");

    if (!tree_get_flag(resource, "clone"))
        return 1;
    return most[0] == '\0' ? tree_size(cluster, "nodes")
                           : strtoull(most, NULL, 10);
}

uint64_t cluster_expected_voters(const json_t *cluster, const json_t *resource)
{
    /* Also a number that the agent refuses, so that doctor can name it. */
    uint64_t given =
        strtoull(parameter_text(resource, "expected_voters"), NULL, 10);
    uint64_t instances = cluster_instances(cluster, resource);

    return given != 0 ? given
                      : instances - (instances > 2 && instances % 2 == 0);
}

const char *cluster_failure_reason(const json_t *failure)
{
    if (failure == NULL)
        return "Pacemaker gives no reason";
    if (tree_has(failure, "cause"))
        return tree_get_text(failure, "cause");
    if (tree_is(failure, "task", "asyncmon"))
        return "its process ended or hung";
    if (!tree_is(failure, "exitreason", ""))
        return tree_get_text(failure, "exitreason");
    return tree_get_text(failure, tree_is(failure, "status", "complete")
                                      ? "exitstatus"
                                      : "status");
}

bool cluster_is_single(const json_t *resource)
{
    return !tree_get_flag(resource, "clone") ||
           cluster_promoted_max(resource) == 1;
}

const char *cluster_role(const json_t *cluster, const json_t *resource,
                         const char *node)
{
    return cluster_node_is_up(cluster, node)
               ? tree_get_text(tree_find(resource, "instances", "node", node),
                               "role")
               : "";
}

/* Of an action that has ended. `condition` is XPath. Returns the exit code of cibadmin. */
static int find_result(const json_t *resource, const char *node,
                       const char *condition)
{
    char path[1024];

    snprintf(path, sizeof path,
             "//node_state[@uname='%s']//lrm_resource[@id='%s']"
             "/lrm_rsc_op[@op-status='0' and (%s)]",
             node, tree_get_text(resource, "name"), condition);
    return run_tool(
        (const char *[]){"cibadmin", "--query", "--xpath", path, NULL},
        RUN_ASK_MS, NULL);
}

/*
 * Looks for a result that says that the resource does not run. Any result would
 * not do: a probe may have found it running since the roles were read.
 */
static int find_stop(const json_t *resource, const char *node)
{
    return find_result(
        resource, node,
        "@operation='stop' or "
        "not(contains(' 0 8 190 191 ', concat(' ', @rc-code, ' ')))");
}

/* Pacemaker keeps only the last action that has succeeded, beside monitors and the last failure. */
bool cluster_has_demoted(const json_t *resource, const char *node)
{
    return find_result(resource, node,
                       "@operation='demote' and @rc-code='0'") == 0;
}

bool cluster_is_unprobed(const json_t *resource, const char *node)
{
    enum { NO_SUCH_OBJECT = 105 };

    return find_stop(resource, node) == NO_SUCH_OBJECT;
}

bool cluster_is_stopped(const json_t *cluster, const json_t *resource,
                        const char *node)
{
    const json_t *known = tree_find(cluster, "nodes", "name", node);

    if (!tree_get_flag(cluster, "quorate") ||
        !cluster_is_managed(cluster, resource) ||
        tree_get_flag(known, "pending") ||
        tree_find(resource, "instances", "node", node) != NULL)
        return false;
    if (known == NULL || tree_is(known, "state", "offline"))
        return cluster_is_true(cluster_property(cluster, "fencing-enabled"),
                               true);
    return lines_has_word("online standby", tree_get_text(known, "state")) &&
           find_stop(resource, node) == 0;
}

bool cluster_serves(const json_t *cluster, const json_t *resource,
                    const char *node)
{
    return strcmp(cluster_role(cluster, resource, node),
                  cluster_promoted_max(resource) > 0 ? "Promoted"
                                                     : "Started") == 0;
}

/* ---- constraints ---- */

bool cluster_names(const json_t *constraint, const char *attribute,
                   const json_t *resource)
{
    return resource != NULL &&
           (tree_is(constraint, attribute, tree_get_text(resource, "name")) ||
            tree_is(constraint, attribute, tree_get_text(resource, "top")));
}

static long long score_of(const json_t *constraint, const char *attribute)
{
    const char *text = tree_get_text(constraint, attribute);

    if (strstr(text, "INFINITY") == NULL)
        return atoll(text);
    return text[0] == '-' ? -SCORE_INFINITY : SCORE_INFINITY;
}

json_t *cluster_anchor(const json_t *cluster, const json_t *resource)
{
    json_t *followed = tree_find(cluster, "resources", "name",
                                 cluster_parameter(resource, "follows"));

    if (tree_is(resource, "agent", "vip") && tree_get_flag(resource, "clone") &&
        cluster_is_database(followed))
        return followed;
    TREE_EACH (colocation, cluster, "colocations") {
        json_t *with =
            cluster_resource(cluster, tree_get_text(colocation, "with-rsc"));
        if (with != NULL && cluster_names(colocation, "rsc", resource) &&
            score_of(colocation, "score") >= SCORE_INFINITY &&
            cluster_is_single(with) &&
            (!tree_get_flag(with, "clone") ||
             tree_is(colocation, "with-rsc-role", "Promoted")))
            return with;
    }
    return NULL;
}

json_t *cluster_ban(const json_t *cluster, const json_t *resource,
                    const char *node)
{
    TREE_EACH (ban, cluster, "bans") {
        if (cluster_names(ban, "resource", resource) &&
            tree_is(ban, "node", node) &&
            score_of(ban, "weight") <= -SCORE_INFINITY)
            return ban;
    }
    return NULL;
}

json_t *cluster_preference(const json_t *cluster, const json_t *resource)
{
    json_t *best = NULL;

    TREE_EACH (location, cluster, "locations") {
        if (cluster_names(location, "rsc", resource) &&
            score_of(location, "score") > score_of(best, "score"))
            best = location;
    }
    return best;
}

size_t cluster_rank(const json_t *resource, const char *node)
{
    const char *at = cluster_parameter(resource, "preferred_nodes");

    for (size_t rank = 1; *(at += strspn(at, " ,")) != '\0'; rank++) {
        size_t len = strcspn(at, " ,");
        if (len == strlen(node) && strncasecmp(at, node, len) == 0)
            return rank;
        at += len;
    }
    return SIZE_MAX;
}
