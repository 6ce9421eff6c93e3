/* source: a replica's source and its replication threads. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SOURCE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_REPLICATION_SOURCE_H

#include "agents/database/mysql/server/conn.h"
#include "lib/ocf.h"

/* Runs SHOW SLAVE STATUS. The other functions read that row. False: see mysql_conn_error. */
bool mysql_source_query(struct mysql_conn *conn);

/* "" if replication is not configured. */
const char *mysql_source_host(const struct mysql_conn *conn);

/* The column with Master or Source between these two. */
const char *mysql_source_text(const struct mysql_conn *conn, const char *before,
                              const char *after);

/* Whether the source is the other site, and site_port has changed. */
bool mysql_source_has_old_port(const struct ocf *ocf,
                               const struct mysql_conn *conn);

/* `thread` is "IO" or "SQL". An IO thread that is connecting is neither
 * running nor stopped. */
bool mysql_source_runs(const struct mysql_conn *conn, const char *thread);
bool mysql_source_is_stopped(const struct mysql_conn *conn, const char *thread);

/* The name of a replication filter that is set, or NULL. */
const char *mysql_source_filter(const struct mysql_conn *conn);

/*
 * STOP SLAVE, followed by `threads`; as mysql_conn_exec. A semi-synchronous
 * MariaDB replica then connects to its source once more, to end its thread
 * there. A silent source costs rpl_semi_sync_slave_kill_conn_timeout, a second
 * at least. The statement also waits for the IO thread, which may be reading
 * from a lost source. So the agent has the kernel abort that new connection,
 * and a little later the existing ones. That loses no acknowledged write,
 * because the server has acknowledged nothing that it has not read. If the
 * kernel cannot abort them, the statement just takes longer.
 */
bool mysql_source_stop(const struct ocf *ocf, struct mysql_conn *conn,
                       const char *threads);

#endif
