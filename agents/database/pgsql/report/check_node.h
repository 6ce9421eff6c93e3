/* check_node: the preconditions that concern the node's files, programs and addresses. */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_NODE_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_NODE_H

#include "agents/database/pgsql/report/check.h"

void pgsql_check_node(struct pgsql_session *session,
                      struct inspection *inspection);

#endif
