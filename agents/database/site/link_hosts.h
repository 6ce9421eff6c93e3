/* link_hosts: the form of the parameter site_nodes. */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_LINK_HOSTS_H
#define HOTWARM_AGENTS_DATABASE_SITE_LINK_HOSTS_H

#include <stdbool.h>

/* Whether it has 1 to LINK_NODES different hosts without ports. */
bool link_hosts_are_valid(const char *text);

#endif
