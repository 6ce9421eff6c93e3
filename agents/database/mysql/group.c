#include "agents/database/mysql/group.h"

#include "agents/database/flow/record_store.h"
#include "agents/database/mysql/param.h"
#include "agents/database/support/budget.h"

enum { GROUP_MS = 2000 };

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

bool mysql_group_read_followed(const struct database *database,
                               struct position *position)
{
    struct site_report other = {.role = SITE_NONE};
    struct record_store_conn store;
    struct record record;
    bool ok;

    open_store(database, &store);
    ok = record_store_group.read(&store, &record) == 0 &&
         GROUP_QUERY(&store, "GET", GROUP_KEY(&store, SITE_OTHER_KEY, ""));
    if (ok && site_is_standby(&record))
        site_report_parse(record_store_text(store.reply), &other);
    record_store_close(&store);
    *position = other.position;
    return ok;
}
