/* unmanaged: a database server that the cluster did not start.
 *
 * WHAT
 *   People and systemd start servers too. Such a server is found by what it works on, not
 *   by a pid file: every kind of server makes its data directory its working directory.
 *
 * INVARIANTS (tests/ocf/database)
 *   A server of another directory is never found.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SERVER_UNMANAGED_H
#define HOTWARM_AGENTS_DATABASE_SERVER_UNMANAGED_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* A process that works in `directory`, whose name begins with one of `names` (ends with
 * NULL), and whose parent is no such process. 0: there is none. */
pid_t unmanaged_find(const char *directory, const char *const *names);

/* Sends the signal, and waits for the end of the process. False: it still runs at
 * `until_ms` (ocf_now_ms). */
bool unmanaged_end(pid_t pid, int signal, uint64_t until_ms);

#endif
