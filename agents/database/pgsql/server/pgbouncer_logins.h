/* pgbouncer_logins: how PgBouncer checks a client's password without having it.
 *
 * WHAT
 *   It logs in to the client's database as the role hotwarm_pooler, and asks a function for the client's
 *   SCRAM verifier. PgBouncer 1.18 cannot ask another database, so each one has the function. It is in
 *   information_schema, where only superusers create objects, and which neither pg_dump nor pg_upgrade copies.
 *
 * INVARIANTS (tests/ocf/run-pgbouncer)
 *   The function answers only that role. It tells nothing of superusers and replication roles, of roles that
 *   cannot log in to this database, or of MD5 hashes, which are as good as passwords.
 *   A role of that name without the comment 'hotwarm' stays as it is, and gets no function.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_LOGINS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_PGBOUNCER_LOGINS_H

#include "agents/database/pgsql/session.h"

#define PGSQL_PGBOUNCER_ROLE "hotwarm_pooler"

/* The role's password, from the replication password. False if that is "". */
bool pgsql_pgbouncer_logins_password(const char *secret, char *password,
                                     size_t size);

/* On a primary. It is cheap unless the role, the databases or `secret_id` have changed. With many databases,
 * the next call continues. A failure is logged, and the next call tries again. */
void pgsql_pgbouncer_logins_provide(struct pgsql_session *session,
                                    const char *secret, uint64_t secret_id);

/* On a primary: drops the functions and the role. False: something is left, which is logged. */
bool pgsql_pgbouncer_logins_remove(struct pgsql_session *session);

#endif
