#include "agents/database/site/link_hosts.h"

#include <stdio.h>
#include <string.h>

#include "agents/common/nodes.h"
#include "agents/database/rules/node_list.h"
#include "agents/database/site/link_protocol.h"
#include "agents/vip/ip.h"

bool link_hosts_are_valid(const char *text)
{
    size_t count = 0;

    while (*(text += strspn(text, NODE_LIST_SEPARATORS)) != '\0') {
        const size_t len = strcspn(text, NODE_LIST_SEPARATORS);
        char host[NODES_NAME_BYTES];
        struct ip ip;

        snprintf(host, sizeof host, "%.*s", (int)len, text);
        text += len;
        if (++count > LINK_NODES || len >= sizeof host ||
            !node_list_is_list(host) || node_list_has(text, host) ||
            (strchr(host, ':') != NULL && !ip_parse(host, &ip)))
            return false;
    }
    return count > 0;
}
