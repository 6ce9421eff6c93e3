#include "tools/facts/parameter.h"

#include <string.h>

#include "agents/balancer/balancer_param.h"
#include "agents/replica/replica_param.h"
#include "agents/service/service_param.h"
#include "agents/vip/vip_param.h"
#include "lib/ocf.h"
#include "tools/output/tree.h"

#define DATABASE_KIND(name, ...)                                               \
    extern const struct ocf_param name##_param_table[];                        \
    extern const size_t name##_param_count;
#include "agents/database/kinds.def"
#undef DATABASE_KIND

static const struct ocf_param *find(const char *agent, const char *name)
{
    const struct {
        const char *agent;
        const struct ocf_param *rows;
        size_t count;
    } tables[] = {
#define DATABASE_KIND(kind, ...)                                               \
    {#kind, kind##_param_table, kind##_param_count},
#include "agents/database/kinds.def"
#undef DATABASE_KIND
        {"balancer", balancer_params, BALANCER_PARAMS},
        {"replica", replica_params, REPLICA_PARAMS},
        {"service", service_params, SERVICE_PARAMS},
        {"vip", vip_params, VIP_PARAMS}};

    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        if (strcmp(tables[i].agent, agent) != 0)
            continue;
        for (size_t row = 0; row < tables[i].count; row++) {
            if (strcmp(tables[i].rows[row].name, name) == 0)
                return &tables[i].rows[row];
        }
    }
    return NULL;
}

const char *parameter_default(const char *agent, const char *name)
{
    const struct ocf_param *row = find(agent, name);

    return row != NULL && row->fallback != NULL ? row->fallback : "";
}

const char *parameter_text(const json_t *resource, const char *name)
{
    const char *given =
        tree_get_text(json_object_get(resource, "parameters"), name);

    return *given != '\0'
               ? given
               : parameter_default(tree_get_text(resource, "agent"), name);
}

int64_t parameter_number(const json_t *resource, const char *name)
{
    const struct ocf_param *row = find(tree_get_text(resource, "agent"), name);
    int64_t number;

    if (row == NULL)
        return 0;
    if (ocf_parse(row, parameter_text(resource, name), &number) == 0)
        return number;
    return row->fallback != NULL && ocf_parse(row, row->fallback, &number) == 0
               ? number
               : 0;
}
