/* libpq: replication connections to other nodes, which need passwords and TLS.
 *
 * WHAT
 *   libpq is loaded on first use. A monitor of a healthy server does not need it (conn.h).
 *   PG* variables and HOME are ignored. Every call returns by the connection's deadline.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_LIBPQ_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_LIBPQ_H

#include "agents/database/pgsql/server/conn.h"

struct pgsql_libpq;

/* Connects as a WAL receiver that runs as `uid` would. `replication` is "true", or "database"
 * to allow SQL. On failure returns NULL and sets `why`. */
struct pgsql_libpq *pgsql_libpq_open(const char *conninfo,
                                     const char *replication, uid_t uid,
                                     uint64_t deadline_ms,
                                     char why[PGSQL_CONN_WHY_BYTES]);
void pgsql_libpq_close(struct pgsql_libpq *conn); /* NULL is allowed */

void pgsql_libpq_set_deadline(struct pgsql_libpq *conn, uint64_t deadline_ms);

/* Runs a command and returns its first value, valid until the next command; NULL on failure. */
const char *pgsql_libpq_value(struct pgsql_libpq *conn, const char *command);

/* The same for the server's history file of that timeline. */
const char *pgsql_libpq_history(struct pgsql_libpq *conn, unsigned timeline);

/* Asks for the server's timeline, and for how far it can send that. False on failure. */
bool pgsql_libpq_identify(struct pgsql_libpq *conn, unsigned *timeline,
                          uint64_t *lsn);

/* Whether a command has failed because a file does not exist on the server. */
bool pgsql_libpq_lacks_file(const struct pgsql_libpq *conn);

/* False if the server rejects START_REPLICATION at that position with that slot ("" for
 * none); true also if it does not answer, or after an earlier error. Then call only _error and _close. */
bool pgsql_libpq_can_stream(struct pgsql_libpq *conn, const char *slot,
                            uint64_t lsn, unsigned timeline);

/* The connection's first error, or "". */
const char *pgsql_libpq_error(const struct pgsql_libpq *conn);

/* Makes the SCRAM verifier of a password. The caller wipes it. On failure sets `why`. */
bool pgsql_libpq_encrypt(const char *user, const char *password, char *verifier,
                         size_t size, char why[PGSQL_CONN_WHY_BYTES]);

#endif
