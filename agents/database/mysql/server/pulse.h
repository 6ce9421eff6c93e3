/* pulse: `greet`, `needs_greeting` and `list_disks` of struct database_kind. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PULSE_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_PULSE_H

#include "agents/database/driver.h"
#include "agents/database/mysql/server/conn.h"

/* In the run directory. Its first line is log_bin_basename. */
#define MYSQL_PULSE_LOGS "logs"

bool mysql_pulse_greet(const struct ocf *ocf, uint64_t until_ms);
bool mysql_pulse_needs_greeting(const struct ocf *ocf);
uid_t mysql_pulse_list_disks(const struct ocf *ocf, struct argv *directories);

/* Notes where the server has its logs, if it was just `started` or there is no note. 0, or 1 with a reason. */
int mysql_pulse_note_logs(const struct ocf *ocf, struct mysql_conn *conn,
                          bool started);

/* On a semi-synchronous MariaDB primary: notes which connections are those of replicas. If a greeting
 * gets no answer, the silent ones are reset. */
void mysql_pulse_note_replicas(const struct ocf *ocf, struct mysql_conn *conn);

#endif
