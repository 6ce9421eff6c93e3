/* check_databases: the preconditions for which the agent logs in to each database.
 *
 * WHAT
 *   One inspection visits a limited number: those that had defects, the newest, and then the others
 *   in turn. The note `inspected` in the run-time directory has their OIDs. Templates are left out.
 *
 * INVARIANTS (tests/ocf/run-pgsql-preconditions)
 *   A visit ends within the five seconds for which DROP DATABASE and CREATE DATABASE wait.
 *   A database that is locked, closed or just dropped is no defect, and no backend waits for it.
 *   A locked one keeps the defect that it had.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_DATABASES_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_REPORT_CHECK_DATABASES_H

#include "agents/database/pgsql/report/check.h"

void pgsql_check_databases(struct pgsql_session *session,
                           struct inspection *inspection);

/* Logs in to each database that is not locked, until that time. If some refuse, appends their number and an
 * example. False: it has not tried all. */
bool pgsql_check_databases_admit(const struct pgsql_session *session,
                                 uint64_t until_ms, struct buf *refusal);

#endif
