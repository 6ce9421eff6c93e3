# hotwarm-supervise, hotwarm-program, hotwarm-fencewatch.

noinst_LIBRARIES += libsupervise.a
libsupervise_a_SOURCES = \
	supervise/child.c supervise/child.h \
	supervise/cluster.c supervise/cluster.h \
	supervise/command.c supervise/command.h \
	supervise/control.c supervise/control.h \
	supervise/crmmon.c supervise/crmmon.h \
	supervise/exporter.c supervise/exporter.h \
	supervise/fencewatch.h \
	supervise/fencing.c supervise/fencing.h \
	supervise/helper.c supervise/helper.h \
	supervise/launch.c supervise/launch.h \
	supervise/life.c supervise/life.h \
	supervise/lines.c supervise/lines.h \
	supervise/link.c supervise/link.h \
	supervise/options.c supervise/options.h \
	supervise/process.c supervise/process.h \
	supervise/rows.c supervise/rows.h \
	supervise/sockets.c supervise/sockets.h \
	supervise/startup.c supervise/startup.h \
	supervise/timer.c supervise/timer.h
libsupervise_a_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS) \
	-DHOTWARM_DAEMON='"$(sbindir)/hotwarmd"' \
	-DHOTWARM_TOOL='"$(sbindir)/hotwarm"' \
	-DHOTWARM_FENCEWATCH='"$(pkglibexecdir)/hotwarm-fencewatch"'
supervise_libs = libsupervise.a libocf.a $(places_libs) $(tcp_libs) $(ground_libs) $(event_libs) \
	$(pure_libs) $(XML_LIBS) libusage.a

pkglibexec_PROGRAMS += hotwarm-fencewatch hotwarm-program hotwarm-supervise
dist_pkglibexec_SCRIPTS = supervise/hotwarm-await
hotwarm_supervise_SOURCES = supervise/main.c
hotwarm_supervise_LDADD = $(supervise_libs)

# What it is to hotwarmd, to any other program.
noinst_LIBRARIES += libprogram.a
libprogram_a_SOURCES = \
	agents/common/as_user.c agents/common/as_user.h \
	supervise/program/agentcheck.c supervise/program/agentcheck.h \
	supervise/program/cause.c supervise/program/cause.h \
	supervise/program/ending.c supervise/program/ending.h \
	supervise/program/enter.c supervise/program/enter.h \
	supervise/program/execute.c supervise/program/execute.h \
	supervise/program/family.c supervise/program/family.h \
	supervise/program/guard.c supervise/program/guard.h \
	supervise/program/host.c supervise/program/host.h supervise/program/host_state.h \
	supervise/program/options.c supervise/program/options.h \
	supervise/program/pidfile.c supervise/program/pidfile.h \
	supervise/program/ready.c supervise/program/ready.h \
	supervise/program/relay.c supervise/program/relay.h \
	supervise/program/score.c supervise/program/score.h \
	supervise/program/takeover.c supervise/program/takeover.h \
	supervise/program/trial.c supervise/program/trial.h \
	supervise/program/words.c
hotwarm_program_SOURCES = supervise/program/main.c
hotwarm_program_LDADD = libprogram.a $(supervise_libs)

# Pacemaker's library is opened at run time: without it all else works.
hotwarm_fencewatch_SOURCES = supervise/fencewatch.c supervise/fencewatch.h
hotwarm_fencewatch_CPPFLAGS = $(AM_CPPFLAGS) $(FENCING_CFLAGS)
hotwarm_fencewatch_LDADD = libusage.a $(DLOPEN_LIBS)
