#include "agents/replica/departed.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/cib.h"
#include "agents/common/nodes.h"
#include "agents/common/paths.h"
#include "agents/replica/marks.h"

static bool is_listed(const struct nodes *nodes, unsigned long id)
{
    for (size_t i = 0; i < nodes->count; i++) {
        if (nodes->list[i].id == id)
            return true;
    }
    return false;
}

void departed_remove(const struct ocf *ocf, const struct instance *instance)
{
    const uint64_t until_ms = ocf_part_ms(ocf, 1, 2);
    char voters[INSTANCE_WHY_MAX], text[INSTANCE_WHY_MAX], request[512],
        *at = voters;
    struct nodes nodes;
    unsigned long id;

    if (nodes_read(paths_corosync_conf(), &nodes) != 0 ||
        !instance_value(instance, "role", until_ms, text) ||
        strcmp(text, "leader") != 0 ||
        !instance_value(instance, "voters", until_ms, voters))
        return;
    while ((id = strtoul(at, &at, 10)) != 0) {
        snprintf(request, sizeof request,
                 "//*[.//primitive/@id='%s']/meta_attributes/"
                 "nvpair[@name='" MARKS_DEPARTED
                 "'][contains(@value, ',%lu,')]",
                 ocf_instance(ocf), id);
        if (is_listed(&nodes, id) || cib_find(request, until_ms) != CIB_FOUND)
            continue;
        snprintf(request, sizeof request, "REMOVE-VOTER %lu", id);
        if (instance_tell(instance, request, until_ms, text) !=
            INSTANCE_RUNNING)
            ocf_log(ocf, LOG_WARNING, "node %lu keeps its vote: %s", id, text);
    }
}
