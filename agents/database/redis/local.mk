# ocf:hotwarm:redis

agent_names += redis
dist_agent_SCRIPTS += agents/database/redis/scripts/hotwarm-backup-redis

driver_sources += \
	agents/database/redis/agent.c \
	agents/database/redis/commands/drill.c \
	agents/database/redis/commands/handback.c agents/database/redis/commands/handback.h \
	agents/database/redis/commands/append_only.c agents/database/redis/commands/append_only.h \
	agents/database/redis/commands/file_check.c agents/database/redis/commands/file_check.h \
	agents/database/redis/commands/handshake.c agents/database/redis/commands/handshake.h \
	agents/database/redis/commands/caution.c agents/database/redis/commands/caution.h \
	agents/database/redis/commands/cautions.def \
	agents/database/redis/commands/reconfigure.c agents/database/redis/commands/reconfigure.h \
	agents/database/redis/commands/spelling.c agents/database/redis/commands/spelling.h \
	agents/database/redis/commands/upgrade.c agents/database/redis/commands/upgrade.h \
	agents/database/redis/copy/copy.c agents/database/redis/copy/copy.h \
	agents/database/redis/copy/old_data.c agents/database/redis/copy/old_data.h \
	agents/database/redis/copy/repository.c agents/database/redis/copy/repository.h \
	agents/database/redis/driver.c agents/database/redis/driver.h \
	agents/database/redis/replication/history.c agents/database/redis/replication/history.h \
	agents/database/redis/replication/history_store.c agents/database/redis/replication/history_store.h \
	agents/database/redis/replication/observe.c agents/database/redis/replication/observe.h \
	agents/database/redis/replication/replication.c agents/database/redis/replication/replication.h \
	agents/database/redis/replication/restart.c agents/database/redis/replication/restart.h \
	agents/database/redis/replication/resync.c agents/database/redis/replication/resync.h \
	agents/database/redis/replication/status.c agents/database/redis/replication/status.h \
	agents/database/redis/replication/reads.c agents/database/redis/replication/reads.h \
	agents/database/redis/replication/sync.c agents/database/redis/replication/sync.h \
	agents/database/redis/report/accounts.c agents/database/redis/report/accounts.h \
	agents/database/redis/report/compare.c agents/database/redis/report/compare.h \
	agents/database/redis/report/describe.c agents/database/redis/report/describe.h \
	agents/database/redis/report/inspect.c agents/database/redis/report/inspect.h \
	agents/database/redis/report/inventory.c agents/database/redis/report/inventory.h \
	agents/database/redis/server/accepted.c agents/database/redis/server/accepted.h \
	agents/database/redis/server/account.c agents/database/redis/server/account.h \
	agents/database/redis/server/clients.c agents/database/redis/server/clients.h \
	agents/database/redis/server/config.c agents/database/redis/server/config.h \
	agents/database/redis/server/conn.c agents/database/redis/server/conn.h \
	agents/database/redis/server/endpoint.c agents/database/redis/server/endpoint.h \
	agents/database/redis/server/info.c agents/database/redis/server/info.h \
	agents/database/redis/server/param.c agents/database/redis/server/param.h \
	agents/database/redis/server/paths.c agents/database/redis/server/paths.h \
	agents/database/redis/server/persistence.c agents/database/redis/server/persistence.h \
	agents/database/redis/server/position.c agents/database/redis/server/position.h \
	agents/database/redis/server/pulse.c agents/database/redis/server/pulse.h \
	agents/database/redis/server/refusal.c agents/database/redis/server/refusal.h \
	agents/database/redis/server/rename.c agents/database/redis/server/rename.h \
	agents/database/redis/server/tls.c agents/database/redis/server/tls.h \
	agents/database/redis/server/rehearsal.c agents/database/redis/server/rehearsal.h \
	agents/database/redis/session.c agents/database/redis/session.h \
	agents/database/redis/start.c agents/database/redis/start.h
