# ocf:hotwarm:redis

agent_names += redis

driver_sources += \
	agents/database/redis/accepted.c agents/database/redis/accepted.h \
	agents/database/redis/account.c agents/database/redis/account.h \
	agents/database/redis/agent.c \
	agents/database/redis/compare.c agents/database/redis/compare.h \
	agents/database/redis/config.c agents/database/redis/config.h \
	agents/database/redis/conn.c agents/database/redis/conn.h \
	agents/database/redis/clients.c agents/database/redis/clients.h \
	agents/database/redis/copy.c agents/database/redis/copy.h \
	agents/database/redis/describe.c agents/database/redis/describe.h \
	agents/database/redis/drill.c \
	agents/database/redis/driver.c agents/database/redis/driver.h \
	agents/database/redis/endpoint.c agents/database/redis/endpoint.h \
	agents/database/redis/handback.c agents/database/redis/handback.h \
	agents/database/redis/inventory.c agents/database/redis/inventory.h \
	agents/database/redis/history.c agents/database/redis/history.h \
	agents/database/redis/history_store.c agents/database/redis/history_store.h \
	agents/database/redis/info.c agents/database/redis/info.h \
	agents/database/redis/inspect.c agents/database/redis/inspect.h \
	agents/database/redis/observe.c agents/database/redis/observe.h \
	agents/database/redis/old_data.c agents/database/redis/old_data.h \
	agents/database/redis/param.c agents/database/redis/param.h \
	agents/database/redis/paths.c agents/database/redis/paths.h \
	agents/database/redis/persistence.c agents/database/redis/persistence.h \
	agents/database/redis/position.c agents/database/redis/position.h \
	agents/database/redis/pulse.c agents/database/redis/pulse.h \
	agents/database/redis/refusal.c agents/database/redis/refusal.h \
	agents/database/redis/rename.c agents/database/redis/rename.h \
	agents/database/redis/replication.c agents/database/redis/replication.h \
	agents/database/redis/restart.c agents/database/redis/restart.h \
	agents/database/redis/resync.c agents/database/redis/resync.h \
	agents/database/redis/reconfigure.c agents/database/redis/reconfigure.h \
	agents/database/redis/session.c agents/database/redis/session.h \
	agents/database/redis/start.c agents/database/redis/start.h \
	agents/database/redis/status.c agents/database/redis/status.h \
	agents/database/redis/sync.c agents/database/redis/sync.h \
	agents/database/redis/trial.c agents/database/redis/trial.h \
	agents/database/redis/tls.c agents/database/redis/tls.h
