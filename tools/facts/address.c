#include "tools/facts/address.h"

static const json_t *database_of(const json_t *cluster, const json_t *address)
{
    if (tree_get_flag(address, "clone")) {
        const char *name = cluster_parameter(address, "follows");
        const json_t *followed = cluster_resource(cluster, name);
        return tree_is(followed, "name", name) ? followed : NULL;
    }
    return tree_is(address, "top", tree_get_text(address, "name"))
               ? cluster_anchor(cluster, address)
               : NULL;
}

static bool is_symmetrical(const json_t *order)
{
    return cluster_is_true(tree_get_text(order, "symmetrical"), true);
}

const json_t *address_stops_before(const json_t *cluster, const json_t *address)
{
    const json_t *database = database_of(cluster, address);

    if (!tree_is(address, "agent", "vip") || !cluster_is_database(database) ||
        tree_find(cluster, "set_members", "id",
                  tree_get_text(address, "top")) != NULL)
        return NULL;
    TREE_EACH (order, cluster, "orders") {
        if (cluster_names(order, "first", database) &&
            cluster_names(order, "then", address) &&
            tree_is(order, "first-action", "demote"))
            return NULL;
        /* What starts before the database stops after it. */
        if (cluster_names(order, "first", address) &&
            cluster_names(order, "then", database) && is_symmetrical(order))
            return NULL;
    }
    return database;
}

const json_t *address_opposite_order(const json_t *cluster,
                                     const json_t *address,
                                     const json_t *database)
{
    TREE_EACH (order, cluster, "orders") {
        if (cluster_names(order, "first", database) &&
            cluster_names(order, "then", address) && is_symmetrical(order))
            return order;
    }
    return NULL;
}
