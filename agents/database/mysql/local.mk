# ocf:hotwarm:mysql

agent_names += mysql
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy-start
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy-backup
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy-clone
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy-swap
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-copy-browse
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-mariadb-upgrade
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-backup-mariadb
dist_agent_SCRIPTS += agents/database/mysql/scripts/hotwarm-backup-archive
agent_PROGRAMS += hotwarm-binlog
hotwarm_binlog_SOURCES = agents/database/mysql/copy/hotwarm_binlog.c \
	agents/database/mysql/copy/gtid_ranges.c agents/database/mysql/copy/gtid_ranges.h \
	agents/database/mysql/copy/log_reader.c agents/database/mysql/copy/log_reader.h \
	agents/database/mysql/copy/remote_tables.c agents/database/mysql/copy/remote_tables.h
hotwarm_binlog_LDADD = libusage.a libpure.a
agent_PROGRAMS += hotwarm-copy
hotwarm_copy_SOURCES = agents/database/mysql/copy/hotwarm_copy.c
hotwarm_copy_LDADD = libusage.a $(OPENSSL_LIBS)

driver_sources += \
	agents/database/mysql/agent.c \
	agents/database/mysql/commands/drill.c \
	agents/database/mysql/commands/handback.c agents/database/mysql/commands/handback.h \
	agents/database/mysql/server/synonyms.h \
	agents/database/mysql/commands/effects.c agents/database/mysql/commands/effects.h \
	agents/database/mysql/commands/effects_tables.c agents/database/mysql/commands/effects_tables.h \
	agents/database/mysql/commands/handshake.c agents/database/mysql/commands/handshake.h \
	agents/database/mysql/commands/outcome.c agents/database/mysql/commands/outcome.h \
	agents/database/mysql/commands/preview.c agents/database/mysql/commands/preview.h \
	agents/database/mysql/commands/cautions.def \
	agents/database/mysql/commands/reconfigure.c agents/database/mysql/commands/reconfigure.h \
	agents/database/mysql/commands/trial_login.c agents/database/mysql/commands/trial_login.h \
	agents/database/mysql/commands/upgrade.c agents/database/mysql/commands/upgrade.h \
	agents/database/mysql/commands/variable.c agents/database/mysql/commands/variable.h \
	agents/database/mysql/copy/adoption.c agents/database/mysql/copy/adoption.h \
	agents/database/mysql/copy/backup.c agents/database/mysql/copy/backup.h \
	agents/database/mysql/copy/blank.c agents/database/mysql/copy/blank.h \
	agents/database/mysql/copy/copy.c agents/database/mysql/copy/copy.h \
	agents/database/mysql/copy/copy_input.c agents/database/mysql/copy/copy_input.h \
	agents/database/mysql/copy/disk_space.c agents/database/mysql/copy/disk_space.h \
	agents/database/mysql/copy/install.c agents/database/mysql/copy/install.h \
	agents/database/mysql/copy/kept_writes.c agents/database/mysql/copy/kept_writes.h \
	agents/database/mysql/copy/myisam.c agents/database/mysql/copy/myisam.h \
	agents/database/mysql/copy/repository.c agents/database/mysql/copy/repository.h \
	agents/database/mysql/driver.c agents/database/mysql/driver.h \
	agents/database/mysql/replication/crash_marker.c agents/database/mysql/replication/crash_marker.h \
	agents/database/mysql/replication/events.c agents/database/mysql/replication/events.h \
	agents/database/mysql/replication/former_replica.c agents/database/mysql/replication/former_replica.h \
	agents/database/mysql/replication/lockout.c agents/database/mysql/replication/lockout.h \
	agents/database/mysql/replication/log_reset.c agents/database/mysql/replication/log_reset.h \
	agents/database/mysql/replication/relay_log.c agents/database/mysql/replication/relay_log.h \
	agents/database/mysql/replication/retention.c agents/database/mysql/replication/retention.h \
	agents/database/mysql/replication/skipped.c agents/database/mysql/replication/skipped.h \
	agents/database/mysql/replication/source.c agents/database/mysql/replication/source.h \
	agents/database/mysql/replication/status.c agents/database/mysql/replication/status.h \
	agents/database/mysql/replication/reads.c agents/database/mysql/replication/reads.h \
	agents/database/mysql/replication/sync.c agents/database/mysql/replication/sync.h \
	agents/database/mysql/replication/tail.c agents/database/mysql/replication/tail.h \
	agents/database/mysql/report/compare.c agents/database/mysql/report/compare.h \
	agents/database/mysql/report/encryption.c agents/database/mysql/report/encryption.h \
	agents/database/mysql/report/describe.c agents/database/mysql/report/describe.h \
	agents/database/mysql/server/init_connect.c agents/database/mysql/server/init_connect.h \
	agents/database/mysql/report/inspect.c agents/database/mysql/report/inspect.h \
	agents/database/mysql/report/inventory.c agents/database/mysql/report/inventory.h \
	agents/database/mysql/report/site_lag.c agents/database/mysql/report/site_lag.h \
	agents/database/mysql/role/backlog.c agents/database/mysql/role/backlog.h \
	agents/database/mysql/role/closing.c agents/database/mysql/role/closing.h \
	agents/database/mysql/role/demote.c agents/database/mysql/role/demote.h \
	agents/database/mysql/role/displaced.c agents/database/mysql/role/displaced.h \
	agents/database/mysql/role/errant.c agents/database/mysql/role/errant.h \
	agents/database/mysql/role/errant_log.c agents/database/mysql/role/errant_log.h \
	agents/database/mysql/role/errant_primary.c agents/database/mysql/role/errant_primary.h \
	agents/database/mysql/role/follow.c agents/database/mysql/role/follow.h \
	agents/database/mysql/role/harmless.c agents/database/mysql/role/harmless.h \
	agents/database/mysql/role/import.c agents/database/mysql/role/import.h \
	agents/database/mysql/role/logging.c agents/database/mysql/role/logging.h \
	agents/database/mysql/role/promote.c agents/database/mysql/role/promote.h \
	agents/database/mysql/role/read_only.c agents/database/mysql/role/read_only.h \
	agents/database/mysql/role/rebuild.c agents/database/mysql/role/rebuild.h \
	agents/database/mysql/role/shutdown.c agents/database/mysql/role/shutdown.h \
	agents/database/mysql/role/upkeep.c agents/database/mysql/role/upkeep.h \
	agents/database/mysql/server/accepted.c agents/database/mysql/server/accepted.h \
	agents/database/mysql/server/account.c agents/database/mysql/server/account.h \
	agents/database/mysql/server/activity.c agents/database/mysql/server/activity.h \
	agents/database/mysql/server/binlog.c agents/database/mysql/server/binlog.h \
	agents/database/mysql/server/binlog_layout.h \
	agents/database/mysql/server/clients.c agents/database/mysql/server/clients.h \
	agents/database/mysql/server/config.c agents/database/mysql/server/config.h \
	agents/database/mysql/server/conn.c agents/database/mysql/server/conn.h \
	agents/database/mysql/server/dialect.c agents/database/mysql/server/dialect.h \
	agents/database/mysql/server/dialect_mariadb.c \
	agents/database/mysql/server/dialect_mysql.c \
	agents/database/mysql/server/error_log.c agents/database/mysql/server/error_log.h \
	agents/database/mysql/server/group.c agents/database/mysql/server/group.h \
	agents/database/mysql/server/gtid_set.c agents/database/mysql/server/gtid_set.h \
	agents/database/mysql/server/hosts.c agents/database/mysql/server/hosts.h \
	agents/database/mysql/server/listeners.c agents/database/mysql/server/listeners.h \
	agents/database/mysql/server/log_files.c agents/database/mysql/server/log_files.h \
	agents/database/mysql/server/login.c agents/database/mysql/server/login.h \
	agents/database/mysql/server/old_notes.c agents/database/mysql/server/old_notes.h \
	agents/database/mysql/server/option_files.c agents/database/mysql/server/option_files.h \
	agents/database/mysql/server/overrides.c agents/database/mysql/server/overrides.h \
	agents/database/mysql/server/param.c agents/database/mysql/server/param.h \
	agents/database/mysql/server/paths.c agents/database/mysql/server/paths.h \
	agents/database/mysql/server/persisted.c agents/database/mysql/server/persisted.h \
	agents/database/mysql/server/position.c agents/database/mysql/server/position.h \
	agents/database/mysql/server/pulse.c agents/database/mysql/server/pulse.h \
	agents/database/mysql/server/site.c agents/database/mysql/server/site.h \
	agents/database/mysql/server/socket.c agents/database/mysql/server/socket.h \
	agents/database/mysql/server/user.c agents/database/mysql/server/user.h \
	agents/database/mysql/session.c agents/database/mysql/session.h \
	agents/database/mysql/start.c agents/database/mysql/start.h
