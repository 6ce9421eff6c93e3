# The programs that the scripts of tests/list need.

# --- tests/ocf: the agents with paths of the tests' choice, and what answers in
# faulty ways.
check_PROGRAMS += tests/ocf/replica-agent tests/ocf/standin tests/ocf/test_ctl
tests_ocf_replica_agent_SOURCES = agents/main.c tests/ocf/paths.c
tests_ocf_replica_agent_LDADD = $(agent_libs)
tests_ocf_standin_LDADD =
tests_ocf_test_ctl_LDADD = $(unit_agents)

# --- tests/tool: both ends of an order, with such paths.
check_PROGRAMS += tests/tool/hotwarm-order tests/tool/give-order
tests_tool_hotwarm_order_SOURCES = tools/order/hotwarm_order.c tests/ocf/paths.c
tests_tool_hotwarm_order_LDADD = $(tool_libs)
tests_tool_give_order_SOURCES = tests/tool/give_order.c tests/ocf/paths.c
tests_tool_give_order_LDADD = $(tool_libs)

# --- tests/database: what becomes of databases on nodes that fail anywhere; and faults
# planted in that, which the model must find.
check_PROGRAMS += tests/database/model
tests_database_model_SOURCES = \
	tests/database/cluster.c tests/database/cluster.h \
	tests/database/model.c \
	tests/database/residents.c tests/database/residents.h \
	tests/database/delays.c tests/database/delays.h \
	tests/database/half_faults.c tests/database/half_faults.h \
	tests/database/rules.c tests/database/rules.h \
	tests/database/servers.c tests/database/servers.h \
	tests/database/trace.c tests/database/trace.h
tests_database_model_LDADD = $(agent_libs)
check_PROGRAMS += tests/database/sites
tests_database_sites_SOURCES = tests/database/sites.c \
	tests/database/site_model.c tests/database/site_model.h \
	tests/database/site_servers.c tests/database/site_servers.h \
	tests/database/trace.c tests/database/trace.h
tests_database_sites_LDADD = $(agent_libs)

# --- tests/supervise: a daemon and Pacemaker tools that do as they are told, and a
# client.
check_PROGRAMS += tests/supervise/daemon tests/supervise/say
tests_supervise_daemon_LDADD =
tests_supervise_say_LDADD =

# --- tests/daemon: hotwarmd itself, without Corosync; and a client.
check_PROGRAMS += tests/daemon/client
tests_daemon_client_LDADD = $(HIREDIS_LIBS)

# --- tests/tool: the tool hotwarm, without a cluster; and a state directory that only a
# cluster makes.
check_PROGRAMS += tests/tool/disk

# --- tests/redis: beside a real redis-server; and a part of docs/tables/commands.md.
check_PROGRAMS += tests/redis/driver tests/redis/page
tests_redis_driver_SOURCES = \
	tests/redis/driver.c \
	tests/redis/generate.c tests/redis/generate.h \
	tests/redis/ours.c tests/redis/ours.h \
	tests/redis/real.c tests/redis/real.h \
	tests/redis/resp.c tests/redis/resp.h
tests_redis_driver_LDADD = $(daemon_libs)
tests_redis_page_LDADD = $(daemon_libs)

# --- tests/bench: tests/bench/size compiles these itself. `make check` only makes sure that
# they still compile.
check_LIBRARIES += tests/bench/libturns.a
tests_bench_libturns_a_SOURCES = tests/bench/turns.c
check_PROGRAMS += tests/bench/fill tests/bench/load
tests_bench_load_SOURCES = tests/bench/load.c tests/bench/times.h
tests_bench_load_LDADD =
tests_bench_fill_LDADD =
