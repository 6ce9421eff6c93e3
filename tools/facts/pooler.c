#include "tools/facts/pooler.h"

#include <string.h>

#include "tools/facts/cluster.h"
#include "tools/facts/parameter.h"

const json_t *pooler_find(const json_t *cluster, const json_t *database)
{
    const size_t len = strlen(POOLER_OPTIONS);

    TREE_EACH (other, cluster, "resources") {
        const char *options = cluster_parameter(other, "cmdline_options");

        if (strncmp(options, POOLER_OPTIONS, len) == 0 &&
            tree_is(database, "name", options + len))
            return other;
    }
    return NULL;
}

const char *pooler_port(const json_t *database)
{
    return database != NULL ? parameter_text(database, "pooler_port")
                            : parameter_default("pgsql", "pooler_port");
}
