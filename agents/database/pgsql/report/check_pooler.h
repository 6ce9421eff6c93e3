/* check_pooler: whether the poolers of pgbouncer.h answer. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_POOLER_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_POOLER_H

#include "agents/database/pgsql/report/check.h"

void pgsql_check_pooler(const struct pgsql_session *session,
                        struct inspection *inspection);

#endif
