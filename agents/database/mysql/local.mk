# ocf:hotwarm:mysql

agent_names += mysql
dist_agent_SCRIPTS += agents/database/mysql/hotwarm-mariadb-copy
agent_PROGRAMS += hotwarm-copy
hotwarm_copy_SOURCES = agents/database/mysql/hotwarm_copy.c
hotwarm_copy_LDADD = libusage.a $(OPENSSL_LIBS)

driver_sources += \
	agents/database/mysql/accepted.c agents/database/mysql/accepted.h \
	agents/database/mysql/closing.c agents/database/mysql/closing.h \
	agents/database/mysql/compare.c agents/database/mysql/compare.h \
	agents/database/mysql/inspect.c agents/database/mysql/inspect.h \
	agents/database/mysql/logging.c agents/database/mysql/logging.h \
	agents/database/mysql/option_files.c agents/database/mysql/option_files.h \
	agents/database/mysql/account.c agents/database/mysql/account.h \
	agents/database/mysql/activity.c agents/database/mysql/activity.h \
	agents/database/mysql/adoption.c agents/database/mysql/adoption.h \
	agents/database/mysql/agent.c \
	agents/database/mysql/backlog.c agents/database/mysql/backlog.h \
	agents/database/mysql/backup.c agents/database/mysql/backup.h \
	agents/database/mysql/binlog.c agents/database/mysql/binlog.h \
	agents/database/mysql/blank.c agents/database/mysql/blank.h \
	agents/database/mysql/clients.c agents/database/mysql/clients.h \
	agents/database/mysql/config.c agents/database/mysql/config.h \
	agents/database/mysql/conn.c agents/database/mysql/conn.h \
	agents/database/mysql/copy.c agents/database/mysql/copy.h \
	agents/database/mysql/describe.c agents/database/mysql/describe.h \
	agents/database/mysql/crash_marker.c agents/database/mysql/crash_marker.h \
	agents/database/mysql/dialect.c agents/database/mysql/dialect.h \
	agents/database/mysql/dialect_mariadb.c \
	agents/database/mysql/dialect_mysql.c \
	agents/database/mysql/drill.c \
	agents/database/mysql/displaced.c agents/database/mysql/displaced.h \
	agents/database/mysql/driver.c agents/database/mysql/driver.h \
	agents/database/mysql/install.c agents/database/mysql/install.h \
	agents/database/mysql/handback.c agents/database/mysql/handback.h \
	agents/database/mysql/inventory.c agents/database/mysql/inventory.h \
	agents/database/mysql/errant.c agents/database/mysql/errant.h \
	agents/database/mysql/errant_log.c agents/database/mysql/errant_log.h \
	agents/database/mysql/errant_primary.c agents/database/mysql/errant_primary.h \
	agents/database/mysql/error_log.c agents/database/mysql/error_log.h \
	agents/database/mysql/events.c agents/database/mysql/events.h \
	agents/database/mysql/former_replica.c agents/database/mysql/former_replica.h \
	agents/database/mysql/group.c agents/database/mysql/group.h \
	agents/database/mysql/gtid_set.c agents/database/mysql/gtid_set.h \
	agents/database/mysql/harmless.c agents/database/mysql/harmless.h \
	agents/database/mysql/log_reset.c agents/database/mysql/log_reset.h \
	agents/database/mysql/import.c agents/database/mysql/import.h \
	agents/database/mysql/copy_input.c agents/database/mysql/copy_input.h \
	agents/database/mysql/listeners.c agents/database/mysql/listeners.h \
	agents/database/mysql/lockout.c agents/database/mysql/lockout.h \
	agents/database/mysql/login.c agents/database/mysql/login.h \
	agents/database/mysql/hosts.c agents/database/mysql/hosts.h \
	agents/database/mysql/myisam.c agents/database/mysql/myisam.h \
	agents/database/mysql/old_notes.c agents/database/mysql/old_notes.h \
	agents/database/mysql/overrides.c agents/database/mysql/overrides.h \
	agents/database/mysql/param.c agents/database/mysql/param.h \
	agents/database/mysql/paths.c agents/database/mysql/paths.h \
	agents/database/mysql/persisted.c agents/database/mysql/persisted.h \
	agents/database/mysql/position.c agents/database/mysql/position.h \
	agents/database/mysql/pulse.c agents/database/mysql/pulse.h \
	agents/database/mysql/read_only.c agents/database/mysql/read_only.h \
	agents/database/mysql/relay_log.c agents/database/mysql/relay_log.h \
	agents/database/mysql/disk_space.c agents/database/mysql/disk_space.h \
	agents/database/mysql/retention.c agents/database/mysql/retention.h \
	agents/database/mysql/reconfigure.c agents/database/mysql/reconfigure.h \
	agents/database/mysql/session.c agents/database/mysql/session.h \
	agents/database/mysql/shutdown.c agents/database/mysql/shutdown.h \
	agents/database/mysql/kept_writes.c agents/database/mysql/kept_writes.h \
	agents/database/mysql/log_files.c agents/database/mysql/log_files.h \
	agents/database/mysql/site.c agents/database/mysql/site.h \
	agents/database/mysql/site_lag.c agents/database/mysql/site_lag.h \
	agents/database/mysql/skipped.c agents/database/mysql/skipped.h \
	agents/database/mysql/socket.c agents/database/mysql/socket.h \
	agents/database/mysql/source.c agents/database/mysql/source.h \
	agents/database/mysql/start.c agents/database/mysql/start.h \
	agents/database/mysql/status.c agents/database/mysql/status.h \
	agents/database/mysql/sync.c agents/database/mysql/sync.h \
	agents/database/mysql/upkeep.c agents/database/mysql/upkeep.h \
	agents/database/mysql/tail.c agents/database/mysql/tail.h \
	agents/database/mysql/user.c agents/database/mysql/user.h
