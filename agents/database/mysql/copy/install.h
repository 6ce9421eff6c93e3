/* install: creates the system tables in an empty data directory.
 *
 * WHAT
 *   They are made in a subdirectory and then moved in, like a copy (copy.h). So a failure or a
 *   power cut leaves all of them or none.
 *
 * INVARIANTS (tests/ocf/run-mysql-settings)
 *   A setting that the server rejects is named in its words, and no file is left behind.
 *   Files of earlier data in the configured directories are never overwritten.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_INSTALL_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_INSTALL_H

#include "agents/common/argv.h"
#include "lib/ocf.h"

#define MYSQL_INSTALL_FRESH "hotwarm.fresh"

/* `server` is the command that will start the server. Needs hotwarm-program. Returns an enum
 * ocf_exit. */
int mysql_install(const struct ocf *ocf, bool mysql, const struct argv *server);

#endif
