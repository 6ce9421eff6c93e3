/* hosts: the numeric addresses of the cluster's nodes, for the server's accounts.
 *
 * WHAT
 *   Corosync's configuration may name a node by a host name, which the server may not
 *   resolve (skip_name_resolve), or resolve differently. So the agent resolves it, and keeps
 *   the result: a monitor does not depend on a name server. The file in the run directory
 *   outlasts a full copy, and the one in the data directory a reboot.
 *
 * INVARIANTS (tests/ocf/run-mysql-rebuild)
 *   A name that does not resolve keeps its last addresses, and never widens an account.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_HOSTS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_HOSTS_H

#include "agents/database/driver.h"
#include "lib/buf.h"

enum { MYSQL_HOSTS_BYTES = 256 };

/* Resolves all host names, within two seconds. Logs those that have no known address. */
void mysql_hosts_resolve(const struct database *database);

/* Whether a name has not resolved since the reboot, and the last attempt was a minute ago. */
bool mysql_hosts_retry_is_due(const struct database *database);

/* The addresses of a ring0_addr as the server prints them, separated by commas. False if none
 * is known: `list` is then `address` itself. */
bool mysql_hosts_list(const struct ocf *ocf, const char *address,
                      char list[MYSQL_HOSTS_BYTES]);

/* Appends the addresses of all nodes, each with a comma after it. If `named`, also the names by which
 * a server on this node knows them, as far as they resolve within two seconds. */
void mysql_hosts_list_all(const struct database *database, bool named,
                          struct buf *hosts);

/* The addresses from which this node connects to that host, as such a list. Takes at most two
 * seconds. False if the host has no known address, or there is no route to it. */
bool mysql_hosts_sources(const struct ocf *ocf, const char *address,
                         char sources[MYSQL_HOSTS_BYTES]);

#endif
