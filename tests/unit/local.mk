# One program for each module, test_MODULE.c in the module's folder.
# autogen.sh finds them (tests/runner/automake). One that needs other libraries than its folder has a line here.

check_PROGRAMS += $(unit_programs)

# What they share: replicas, clients and files to test with.
check_LIBRARIES = libunit.a
libunit_a_SOURCES = \
	tests/unit/alone.c \
	tests/unit/calls.c \
	tests/unit/faulty.c \
	tests/unit/follow.c \
	tests/unit/handmade.c \
	tests/unit/lead.c \
	tests/unit/turns.c

# A program that says nothing else is tests/unit/FOLDER/test_MODULE.c with these.
AM_DEFAULT_SOURCE_EXT = .c
LDADD = libunit.a $(daemon_libs) $(CMOCKA_LIBS)

unit_tools = $(tool_libs) $(CMOCKA_LIBS)
unit_agents = $(agent_libs) libpaths.a $(CMOCKA_LIBS)
tests_unit_agents_database_flow_test_placement_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS)
tests_unit_agents_database_flow_test_placement_LDADD = $(unit_agents) $(XML_LIBS)
tests_unit_agents_database_fast_test_resident_core_LDADD = $(CMOCKA_LIBS)
tests_unit_lib_test_corosync_conf_LDADD = $(tool_libs) $(CMOCKA_LIBS)
tests_unit_agents_database_pgsql_server_test_paths_SOURCES = tests/unit/agents/database/pgsql/server/test_paths.c tests/ocf/paths.c
tests_unit_agents_database_node_test_role_SOURCES = tests/unit/agents/database/node/test_role.c tests/ocf/paths.c
tests_unit_agents_database_node_test_turn_SOURCES = tests/unit/agents/database/node/test_turn.c tests/ocf/paths.c
tests_unit_lib_test_ocf_LDADD = $(unit_agents)
tests_unit_lib_test_overdue_LDADD = $(unit_agents)
tests_unit_lib_test_tally_LDADD = libocf.a libevents.a $(LDADD)
tests_unit_supervise_test_supervise_LDADD = $(supervise_libs) $(CMOCKA_LIBS)

# Calls that go through the test.
faulty_ldflags = $(AM_LDFLAGS) \
	-Wl,--wrap=openat,--wrap=openat64,--wrap=ftruncate64 \
	-Wl,--wrap=write,--wrap=fdatasync,--wrap=fsync \
	-Wl,--wrap=renameat,--wrap=unlinkat,--wrap=ftruncate,--wrap=mkdirat \
	-Wl,--wrap=read,--wrap=readdir,--wrap=readdir64,--wrap=fdopendir \
	-Wl,--wrap=pthread_cond_timedwait
tests_unit_lib_test_ocf_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=poll
tests_unit_lib_test_overdue_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=pthread_create
tests_unit_daemon_shell_test_reader_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=pread,--wrap=pread64
tests_unit_daemon_shell_test_renew_LDFLAGS = $(faulty_ldflags)
tests_unit_daemon_shell_test_store_LDFLAGS = $(faulty_ldflags)
