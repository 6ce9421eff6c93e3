#include "agents/database/mysql/server/group.h"

#include <stdlib.h>
#include <string.h>

#include "agents/common/instance.h"
#include "agents/common/paths.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/mysql/server/conn.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/runtime/budget.h"

/*
 * Long enough for the store to find out that the group is silent. Later calls
 * then need not wait again.
 */
enum { GROUP_MS = RECORD_STORE_PROMPT_MS + 500 };

static void open_store(const struct database *database,
                       struct record_store_conn *store)
{
    record_store_open(store, ocf_text(database->ocf, DATABASE_GROUP),
                      ocf_instance(database->ocf),
                      budget_within_ms(database, BUDGET_WAIT, GROUP_MS));
}

bool mysql_group_read(const struct database *database, struct record *record)
{
    struct record_store_conn store;
    bool ok;

    open_store(database, &store);
    ok = record_store_group.read(&store, record) == 0;
    record_store_close(&store);
    return ok;
}

bool mysql_group_has_crowded_out(const struct database *database)
{
    struct health health[RECORD_NODES];
    struct record_store_conn store;
    struct record record;
    bool found = false;

    open_store(database, &store);
    if (record_store_group.read(&store, &record) == 0 &&
        record_store_group.read_health(&store, &record, health) == 0) {
        for (size_t i = 0; i < record.count; i++)
            found |= strstr(health[i].why, MYSQL_SERVER_FULL) != NULL &&
                     strcmp(record.nodes[i].name, database->self) != 0 &&
                     record.nodes[i].delay_s == 0 &&
                     mysql_param_acknowledges(
                         database->ocf, record.nodes[i].name, database->self) &&
                     !mysql_group_misses(database, record.nodes[i].name);
    }
    record_store_close(&store);
    return found;
}

bool mysql_group_misses(const struct database *database, const char *node)
{
    char online[INSTANCE_WHY_MAX], *rest = online;
    struct instance instance;
    unsigned id = 0;

    for (size_t i = 0; i < database->nodes.count; i++) {
        if (strcmp(database->nodes.list[i].name, node) == 0)
            id = database->nodes.list[i].id;
    }
    instance_init(&instance, paths_run_dir(),
                  ocf_text(database->ocf, DATABASE_GROUP), NULL);
    instance_value(&instance, "online",
                   budget_within_ms(database, BUDGET_WAIT, GROUP_MS), online);
    if (id == 0 || *online == '\0')
        return false;
    while (rest != NULL) {
        if (strtoul(strsep(&rest, " "), NULL, 10) == id)
            return false;
    }
    return true;
}
