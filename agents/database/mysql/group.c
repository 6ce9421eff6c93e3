#include "agents/database/mysql/group.h"

#include <stdlib.h>
#include <string.h>

#include "agents/common/instance.h"
#include "agents/common/paths.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/mysql/param.h"
#include "agents/database/support/budget.h"

/* Long enough to find out that the group is silent, which spares later calls the wait. */
enum { GROUP_MS = RECORD_STORE_PROMPT_MS + 500 };

bool mysql_group_read(const struct database *database, struct record *record)
{
    struct record_store_conn store;
    bool ok;

    record_store_open(&store, ocf_text(database->ocf, DATABASE_GROUP),
                      ocf_instance(database->ocf),
                      budget_within_ms(database, BUDGET_WAIT, GROUP_MS));
    ok = record_store_group.read(&store, record) == 0;
    record_store_close(&store);
    return ok;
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
