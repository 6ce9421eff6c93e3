/* check_server: the preconditions that the server's settings, statistics and shared catalogs show. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_SERVER_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_SERVER_H

#include "agents/database/pgsql/report/check.h"

void pgsql_check_server(struct pgsql_session *session,
                        struct inspection *inspection);

#endif
