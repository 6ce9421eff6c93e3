/* myisam: tables that a crash or a copy may have left different from the binary log.
 *
 * WHAT
 *   MyISAM has no crash recovery. A statement may be half done, or be applied twice, and the
 *   server's GTIDs do not show it. MySQL's CLONE copies only InnoDB's rows.
 *
 *   The functions that return an int return 0, or fail with a reason.
 *
 * INVARIANTS (tests/ocf/run-mysql-standby, run-mysql-import)
 *   A MariaDB server that crashed with such a table open replicates only after a copy.
 *   A MySQL standby with an emptied table is not ready, and is promoted only on request.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_MYISAM_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_MYISAM_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"
#include "lib/ocf.h"

/* Before MariaDB starts. */
int mysql_myisam_check(const struct ocf *ocf);

/* When MySQL runs on a new copy. */
int mysql_myisam_check_clone(const struct ocf *ocf, struct mysql_conn *conn);

/* Asks for a copy after such a crash. Reports an emptied table as trouble. */
void mysql_myisam_report(const struct ocf *ocf, struct driver_status *status);

/* For an isolated server. EBUSY, as in driver.h: this node is being promoted although a table is
 * emptied, and neither hotwarm adopt nor on_possible_loss allows that. Otherwise 0. */
int mysql_myisam_bar_promotion(const struct database *database);

/* At a promotion. */
int mysql_myisam_forget(const struct ocf *ocf);

#endif
