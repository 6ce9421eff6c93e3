#include "tools/doctor/doctor.h"
#include "tools/facts/address.h"
#include "tools/facts/fast.h"

void doctor_stop_order(json_t *result, const json_t *cluster,
                       const json_t *address)
{
    const json_t *database = address_stops_before(cluster, address);
    const json_t *opposite = address_opposite_order(cluster, address, database);
    const char *name = tree_get_text(address, "name");

    if (database == NULL)
        return;
    /* In the remaining cases, doctor_fast advises to delete the opposite order. */
    if (opposite == NULL)
        findings_add(
            result, DOCTOR_STOP_ORDER, name, tree_get_text(database, "name"),
            tree_get_text(database, "top"), tree_get_text(address, "top"));
    else if (!fast_is_set(database) && !tree_get_flag(address, "clone"))
        findings_add(result, DOCTOR_STOP_ORDER_OPPOSITE, name,
                     tree_get_text(database, "name"),
                     tree_get_text(opposite, "id"),
                     tree_get_text(database, "top"), name);
}
