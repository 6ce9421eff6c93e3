#include "tools/setup/setup_pooler.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/rules/node_list.h"
#include "tools/facts/cluster.h"
#include "tools/facts/corosync.h"
#include "tools/facts/parameter.h"
#include "tools/facts/pooler.h"
#include "tools/facts/run.h"
#include "tools/facts/systemd.h"
#include "tools/output/findings.h"
#include "tools/output/text.h"

/* The first minor version that follows prepared statements from one connection to the next. */
enum { PREPARES = 21 };

/* Of version 1; 0: it is not installed. */
static unsigned installed_minor(void)
{
    unsigned minor = 0;
    char *said;

    run_tool((const char *[]){"pgbouncer", "--version", NULL}, RUN_ASK_MS,
             &said);
    sscanf(said, "PgBouncer 1.%u", &minor);
    free(said);
    return minor;
}

/* ---- the plan ---- */

/*
 * Finds only an address that follows the primary by itself. One that
 * constraints place would arrive after the poolers are resumed.
 */
static const char *find_address(const struct setup_wish *wish,
                                const json_t *cluster, const json_t *database)
{
    if (wish->fast && tree_has(wish->address, "ip"))
        return tree_get_text(wish->address, "ip");
    TREE_EACH (other, cluster, "resources") {
        if (tree_is(other, "agent", "vip") && database != NULL &&
            tree_is(database, "name", cluster_parameter(other, "follows")))
            return cluster_parameter(other, "ip");
    }
    return NULL;
}

static void check_node(json_t *result, const char *name)
{
    json_t *unit = systemd_show("pgbouncer", "ActiveState,UnitFileState");

    if (installed_minor() == 0)
        findings_add(result, SETUP_INVALID, name,
                     "--pooler needs PgBouncer. On every node, type: apt "
                     "install pgbouncer; systemctl disable --now pgbouncer");
    else if (tree_is(unit, "ActiveState", "active") ||
             tree_is(unit, "UnitFileState", "enabled"))
        findings_add(result, SETUP_INVALID, name,
                     "systemd runs PgBouncer too. On every node, type: "
                     "systemctl disable --now pgbouncer");
    json_decref(unit);
}

static void check_port(const json_t *cluster, const json_t *database,
                       const char *port, json_t *result)
{
    char ready[32], why[512];

    snprintf(ready, sizeof ready, "port:%s", port);
    TREE_EACH (other, cluster, "resources") {
        if (other == database ||
            (strcmp(cluster_parameter(other, "ready"), ready) != 0 &&
             (*cluster_parameter(other, "pooler_address") == '\0' ||
              strcmp(pooler_port(other), port) != 0)))
            continue;
        snprintf(why, sizeof why,
                 "%s uses the pooler's port, %s. Delete that resource, or add "
                 "--parameters pooler_port=PORT",
                 tree_get_text(other, "name"), port);
        findings_add(result, SETUP_INVALID, tree_get_text(result, "name"), why);
    }
}

/* It leaves what --parameters has. */
#define WISH(key, ...)                                                         \
    do {                                                                       \
        tree_flag(wish->additions, key, true);                                 \
        if (!tree_has(wish->parameters, key))                                  \
            tree_text(wish->parameters, key, __VA_ARGS__);                     \
    } while (0)

void setup_pooler_wish(const struct setup_wish *wish, const json_t *cluster,
                       const json_t *database, json_t *result)
{
    const char *name = tree_get_text(result, "name"),
               *address = find_address(wish, cluster, database),
               *hosts = cluster_parameter(database, "poolers"),
               *port = tree_get_text(wish->parameters, "pooler_port");

    if (address == NULL) {
        findings_add(result, SETUP_INVALID, name,
                     "--pooler needs an address that follows the database. Add "
                     "--address IP and --fast");
        return;
    }
    if (!tree_has(wish->roles, tree_get_text(cluster, "local")) &&
        (database == NULL ||
         cluster_ban(cluster, database, tree_get_text(cluster, "local")) ==
             NULL))
        check_node(result, name);
    check_port(cluster, database, *port != '\0' ? port : pooler_port(database),
               result);
    tree_flag(wish->additions, "pooler_port", true);
    WISH("pooler_address", "%s", address);
    WISH("poolers", "%s%s%s", node_list_has(hosts, "@nodes") ? "" : "@nodes",
         node_list_has(hosts, "@nodes") || *hosts == '\0' ? "" : " ", hosts);
    WISH("pooler_pause_command",
         HOTWARM_PGBOUNCER " pause " POOLER_DIRECTORY "%s", name);
    WISH("pooler_resume_command",
         HOTWARM_PGBOUNCER " resume " POOLER_DIRECTORY "%s", name);
}

/* At SIGINT, PgBouncer lets running transactions end. From 1.23 on, SIGTERM waits for idle clients too. */
void setup_pooler_values(const json_t *result, const json_t *database,
                         json_t *values)
{
    tree_text(values, "binfile", HOTWARM_PGBOUNCER);
    tree_text(values, "cmdline_options", POOLER_OPTIONS "%s",
              tree_get_text(result, "name"));
    tree_string(values, "user", parameter_text(database, "pgdba"));
    tree_text(values, "term_signals", "INT");
    tree_text(values, "stop_timeout", "5s");
}

/* ---- after the change ---- */

bool setup_pooler_works(const json_t *cluster, const char *name, char **why)
{
    const json_t *database = cluster_resource(cluster, name);
    char dir[PATH_MAX];

    if (!*cluster_role(cluster, database, tree_get_text(cluster, "local")))
        return true;
    snprintf(dir, sizeof dir, POOLER_DIRECTORY "%s", name);
    TREE_EACH (node, cluster, "nodes") {
        const char *const argv[] = {
            HOTWARM_PGBOUNCER, "try", dir,
            corosync_address(json_object_get(cluster, "corosync"),
                             tree_get_number(node, "id")),
            NULL};

        if (!*cluster_role(cluster, database, tree_get_text(node, "name")))
            continue;
        if (run_tool_with_errors(argv, RUN_ASK_MS, why) != 0) {
            (*why)[strcspn(*why, "\n")] = '\0';
            return false;
        }
        free(*why);
    }
    return true;
}

/* The directory is that of the server's user, so root does not read it. */
static void add_file(json_t *result, const char *user, const char *name)
{
    char path[PATH_MAX], *text;

    snprintf(path, sizeof path, POOLER_DIRECTORY "%s/application/%s",
             tree_get_text(result, "name"), name);
    if (run_tool((const char *[]){"runuser", "-u", user, "cat", path, NULL},
                 RUN_ASK_MS, &text) == 0) {
        json_t *file = tree_append(result, "files");

        tree_string(file, "path", path);
        json_t *lines = tree_list(file, "lines");

        for (char *rest = text; rest != NULL && *rest != '\0';)
            tree_string(lines, NULL, strsep(&rest, "\n"));
    }
    free(text);
}

void setup_pooler_describe(json_t *result)
{
    json_t *cluster = cluster_read();
    const json_t *database =
        cluster_resource(cluster, tree_get_text(result, "name"));
    const char *user =
        cluster_parameter(pooler_find(cluster, database), "user");
    const unsigned minor = installed_minor();

    tree_string(result, "pooler_port", pooler_port(database));
    tree_string(result, "poolers", cluster_parameter(database, "poolers"));
    if (minor > 0)
        tree_text(result, "pooler_version", "1.%u", minor);
    add_file(result, user, "pgbouncer.ini");
    add_file(result, user, "pg_hba.conf");
    json_decref(cluster);
}

static void print_drivers(const char *version)
{
    text_paragraph(
        TEXT_DOUBTFUL, "Warning: ",
        "Some drivers can lose commits through PgBouncer without an "
        "error. PDO before PHP 8.4 needs PDO::PGSQL_ATTR_DISABLE_PREPARES, and "
        "Perl's DBD::Pg needs pg_server_prepare => 0. "
        "Go's lib/pq needs binary_parameters=yes.");
    if (*version != '\0' && atoi(version + strlen("1.")) < PREPARES)
        text_paragraph(TEXT_DOUBTFUL, "Warning: ",
                       "PgBouncer %s gives errors to drivers that prepare "
                       "statements. Set prepareThreshold=0 for JDBC, and "
                       "prepare_threshold=None for psycopg 3. Without that, "
                       "JDBC's autosave loses commits. From 1.%d on, "
                       "as in Debian 13, these need no setting.",
                       version, PREPARES);
}

void setup_pooler_print(const json_t *result)
{
    const char *name = tree_get_text(result, "name");

    if (!tree_has(result, "pooler_port"))
        return;
    putchar('\n');
    text_plain("The pooler is on port %s of each node. pg_hba.conf must admit "
               "both the client and that node. SET, LISTEN, advisory locks and "
               "temporary tables end with each transaction, so use the "
               "server's own port for them.",
               tree_get_text(result, "pooler_port"));
    print_drivers(tree_get_text(result, "pooler_version"));
    putchar('\n');
    if (tree_size(result, "files") == 0) {
        text_plain("To try the poolers, and for the files of one beside the "
                   "application, repeat the command on a node with a server.");
        return;
    }
    text_plain("Only a pooler beside the application outlasts the reboot of "
               "any node. Install pgbouncer on that HOST, and type:");
    /* Unlike scp, tar follows no link that the server's user has put there. */
    printf("    tar -c -C " POOLER_DIRECTORY
           "%s/application pgbouncer.ini pg_hba.conf "
           "userlist.txt | ssh HOST tar -x -C /etc/pgbouncer\n"
           "    ssh HOST systemctl restart pgbouncer\n"
           "    pcs resource update %s poolers='%s HOST'\n",
           name, name, tree_get_text(result, "poolers"));
    text_plain("That copies userlist.txt, with the pooler's own password, and "
               "these files:");
    TREE_EACH (file, result, "files") {
        printf("\n%s\n", tree_get_text(file, "path"));
        TREE_EACH (line, file, "lines")
            printf("    %s\n", json_string_value(line));
    }
}
