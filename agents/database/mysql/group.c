#include "agents/database/mysql/group.h"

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
