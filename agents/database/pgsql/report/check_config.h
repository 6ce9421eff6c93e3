/* check_config: the preconditions that depend on the server's configuration files. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_CONFIG_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_CONFIG_H

#include "agents/database/pgsql/session.h"
#include "agents/database/report/inspection.h"

/* Checks the settings also without a connection. It changes the connection's deadline. */
void pgsql_check_config(struct pgsql_session *session,
                        struct inspection *inspection);

#endif
