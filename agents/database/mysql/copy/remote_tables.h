/* remote_tables: keeps a replay of MariaDB's log away from the tables whose rows are on other servers.
 *
 * WHAT
 *   Only a server can tell what a statement does to a name. So the replay pauses after DDL that may name such a
 *   table, and its caller asks the server for the list again.
 *
 *   A list has "DATABASE.TABLE;" for each table, with both names in hex. It also has ".ENGINE;" for each of their
 *   engines, so that the replay pauses after the creation of a table too.
 *
 * INVARIANTS (tests/tool/binlog)
 *   No row is left out after DDL that may have given its table's name to a local table.
 */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COPY_REMOTE_TABLES_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COPY_REMOTE_TABLES_H

#include "agents/database/mysql/copy/log_reader.h"

/* What the transaction may do to such a table, after which the replay has to pause. */
enum remote_pause {
    REMOTE_NO_PAUSE,
    REMOTE_DEFINES,
    REMOTE_TRUNCATES,
    REMOTE_WRITES
};

struct remote_tables {
    char *skipped; /* the list of those whose rows are left out */
    char *spared;  /* of those to which no statement may have written */
    enum remote_pause pause;
};

/* Call it for each event of the transactions to be replayed. False: leave that event out. */
bool remote_tables_admit(struct remote_tables *tables,
                         const struct log_reader *log);

#endif
