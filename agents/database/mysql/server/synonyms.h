/* synonyms: the server's variables that have two names. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SYNONYMS_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_SERVER_SYNONYMS_H

/* An extended pattern for each. The two names may differ in their unit. */
#define MYSQL_SYNONYMS                                                         \
    "@(expire_logs_days|binlog_expire_logs_seconds)",                          \
        "@(slow_query_log|log_slow_query)",                                    \
        "@(slow_query_log|log_slow_query)_file",                               \
        "@(long|log_slow)_query_time", "?(log_slow_)min_examined_row_limit",   \
        "tmp_?(memory_)table_size", "@(alter_algorithm|old_alter_table)",      \
        "?(default_)storage_engine", "@(tx|transaction)_isolation"

#endif
