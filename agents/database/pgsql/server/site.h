/* site: what a server does differently with a second site (rules/site.h).
 *
 * WHAT
 *   The relay streams under the name PGSQL_SITE_NAME, which no node can have. So it is never in
 *   synchronous_standby_names. It uses no slot: see retention.h.
 *
 *   Two promotions can give their timelines the same number. A WAL receiver reconnects by itself, and would
 *   write the second one over the first. So it connects through LINK_TO_ADMITTED, which leads to a new
 *   primary only after pgsql_receiver_admit has compared the history files.
 *
 *   The archive is the other way in, and may hold either timeline. So restore_command always runs within
 *   the wrapper of restoring.h. That includes the active site, whose standbys keep the setting through a move.
 *
 * INVARIANTS (tests/ocf/run-pgsql-sites, tests/ocf/run-pgsql-twins)
 *   No node streams or restores another timeline of the same number over its own.
 *   The other site acknowledges no commit, whatever its nodes are called.
 *   Only a move to the other site makes a shutdown wait for it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_SITE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_SITE_H

#include "agents/database/pgsql/session.h"

#define PGSQL_SITE_NAME "hotwarm site"

/* For the FROM of a query: the WAL senders, without that of the other site. */
#define PGSQL_SITE_LOCAL_SENDERS                                               \
    "(SELECT * FROM pg_stat_get_wal_senders() w WHERE NOT EXISTS (SELECT "     \
    "FROM pg_stat_get_activity(w.pid) WHERE application_name = "               \
    "'" PGSQL_SITE_NAME "')) w"

static inline bool pgsql_site_is_node(const char *node)
{
    return strcmp(node, SITE_NODE) == 0;
}

static inline bool pgsql_site_is_standby(const struct pgsql_session *session)
{
    return session->site == SITE_STANDBY || session->site == SITE_TAKING;
}

/* `note_site` and `measure` of driver.h. */
void pgsql_site_note(void *context, const struct record_site *site);
void pgsql_site_measure(void *context, const struct position *theirs,
                        struct site_lag *lag);

#endif
