/* encryption: checks that a MariaDB has the keys of its InnoDB tables.
 *
 * WHAT
 *   A server starts without a table's key, and replicates until that table is written. Only opening a table shows
 *   a wrong key, so a few are opened for each. Plugins other than the one for files would ask another machine.
 *
 * INVARIANTS (tests/ocf/run-mysql-preconditions)
 *   A missing key and a wrong one are defects. The right key ends the defect, and the table opens again.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_ENCRYPTION_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPORT_ENCRYPTION_H

#include "agents/database/mysql/session.h"
#include "agents/database/report/inspection.h"

/* The first call after a start makes the server open all tablespaces, which can outlast the connection's
 * deadline. So it comes after all other checks. */
void mysql_encryption_inspect(const struct mysql_session *session,
                              struct inspection *inspection);

#endif
