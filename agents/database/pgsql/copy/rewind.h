/* rewind: applies the result of pg_rewind to the data.
 *
 * WHAT
 *   pg_rewind may take longer than any action, and leaves useless data if it is interrupted
 *   or loses its source. But it never reads its target's tables, only their sizes and the
 *   WAL. So the job (copy.h) runs it on sparse files of those sizes, and adds the WAL that
 *   makes the result consistent. The server runs on the unchanged data meanwhile.
 *
 *   The job's `new` is then a copy in which each of those files holds only the parts that
 *   differ. Its file `patch` lists them, in lines "FILE OFFSET LENGTH" that are sorted by
 *   file. The rest needs no other node:
 *
 *      done --commit--> patching --------> patched ---> the swap of any copy
 *                       the parts are written into the stopped server's files, which
 *                       then replace the sparse ones as hard links
 *
 * TWO FAILOVERS, AND STANDBYS
 *   Two nodes that were apart may each have begun a timeline with the same number, which pg_rewind
 *   takes for one. So it is shown a timeline that no server has, and that begins at the real fork.
 *
 *   A standby sets hint bits without WAL, so pg_rewind does not see them. They are harmless unless a
 *   transaction from before the last common checkpoint has ended after the fork. Then it takes a full copy.
 *
 * INVARIANTS (tests/ocf/run-pgsql-rejoin, tests/cluster/outages)
 *   At any moment, the node has either its old data or all that it needs to finish.
 *   Data that are partly patched have no pg_control, so no server starts on them.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COPY_REWIND_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COPY_REWIND_H

#include "agents/database/pgsql/server/paths.h"

/* Patches the stopped server's data, if a rewind has been committed, also after an interruption.
 * Returns an enum ocf_exit, with a reason. */
int pgsql_rewind_finish(const struct pgsql_paths *paths);

/*
 * Puts the job's pg_control on a timeline that no server has (see above), with
 * data that end at `lsn`. If that fails, the job can rewind only data that need
 * no such disguise.
 */
void pgsql_rewind_disguise(const struct pgsql_paths *paths, uint64_t lsn);

#endif
