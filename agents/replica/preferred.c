#include "agents/replica/preferred.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "agents/common/nodes.h"
#include "agents/common/paths.h"
#include "agents/replica/arguments.h"
#include "agents/replica/marks.h"

enum { TELL_MS = 500, UNKNOWN_BYTES = 48 };

/* A node that is not in the list may still be this one. */
static bool is_absent(const struct nodes *nodes, const char *name)
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");

    return (self == NULL || strcasecmp(name, self) != 0) &&
           nodes_look(nodes, name, NULL) == NODES_ABSENT;
}

/* Appends to a list, which ends in "…" when it is full. */
static void add(char *list, size_t size, const char *name)
{
    static const char more[] = "…";
    size_t len = strlen(list);

    if (len >= sizeof more && strcmp(list + len + 1 - sizeof more, more) == 0)
        return;
    if (len + strlen(name) + 2 + sizeof more <= size)
        snprintf(list + len, size - len, "%s%s", len > 0 ? " " : "", name);
    else if (len > 0)
        snprintf(list + len, size - len, " %s", more);
    else
        snprintf(list, size, "%.*s%s", (int)(size - sizeof more), name, more);
}

/* Warns if failback is set without preferred nodes. */
static void check_failback(const struct ocf *ocf, char text[PREFERRED_BYTES])
{
    const char *failback = ocf_text(ocf, REPLICA_FAILBACK);

    if (ocf_good(ocf, REPLICA_FAILBACK) && strcmp(failback, "never") != 0)
        snprintf(text, PREFERRED_BYTES,
                 "failback=\"%s\" has no effect: preferred_nodes is not set",
                 failback);
}

void preferred_warning(const struct ocf *ocf, char text[PREFERRED_BYTES])
{
    char copy[REPLICA_NODES_BYTES], *rest = copy;
    char unknown[UNKNOWN_BYTES] = "";
    struct nodes nodes;
    const char *name;

    text[0] = '\0';
    if (!ocf_given(ocf, REPLICA_PREFERRED_NODES))
        check_failback(ocf, text);
    if (!ocf_given(ocf, REPLICA_PREFERRED_NODES) ||
        !ocf_good(ocf, REPLICA_PREFERRED_NODES) ||
        nodes_read(paths_corosync_conf(), &nodes) != 0)
        return;
    snprintf(copy, sizeof copy, "%s", ocf_text(ocf, REPLICA_PREFERRED_NODES));
    while ((name = strsep(&rest, " ,")) != NULL) {
        if (*name != '\0' && is_absent(&nodes, name))
            add(unknown, sizeof unknown, name);
    }
    if (unknown[0] == '\0')
        return;
    int len = snprintf(text, PREFERRED_BYTES,
                       "preferred_nodes: no node is called %s; the nodes are ",
                       unknown);
    for (size_t i = 0; i < nodes.count; i++)
        add(text + len, PREFERRED_BYTES - (size_t)len, nodes.list[i].name);
}

void preferred_tell(const struct ocf *ocf, const struct instance *instance,
                    const char *lines)
{
    char text[PREFERRED_BYTES], shown[PREFERRED_BYTES];
    char line[PREFERRED_BYTES + 8], answer[64], names[ARGUMENT_BYTES];

    if (arguments_differ(ocf, lines, ARGUMENTS_PENDING, names))
        snprintf(text, sizeof text, MARKS_PENDING "%.100s", names);
    else
        preferred_warning(ocf, text);
    instance_field(lines, "warned ", shown, sizeof shown);
    if (strcmp(text, shown) == 0)
        return;
    if (text[0] != '\0')
        ocf_log(ocf, LOG_WARNING, "%s", text);
    snprintf(line, sizeof line, "warn %s\n", text);
    instance_ask_supervisor(instance, line, ocf_now_ms() + TELL_MS, answer,
                            sizeof answer);
}
