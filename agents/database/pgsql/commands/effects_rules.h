/* effects_rules: what an edited pg_hba.conf would do to the server's clients.
 *
 * WHAT
 *   The agent's own rules come first in the server's pg_hba.conf, so no login of the agent shows whom
 *   the others lock out. Files, patterns and host names are not resolved. A rule with one of those
 *   counts as admitting a client, but a warning names the clients whose login newly depends on it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_EFFECTS_RULES_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_EFFECTS_RULES_H

#include "agents/database/pgsql/session.h"

/* As the checks of effects.h. */
int pgsql_effects_rules_check(const struct pgsql_session *session,
                              const char *path, const char *present);

#endif
