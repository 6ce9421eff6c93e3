# The ground floor.

# What the core may be linked with: no I/O, no clock, no random numbers.
noinst_LIBRARIES += libpure.a
libpure_a_SOURCES = \
	lib/buf.c lib/buf.h \
	lib/cursor.c lib/cursor.h \
	lib/mem.c lib/mem.h \
	lib/region.c lib/region.h \
	lib/result.c lib/result.h \
	lib/shorten.c lib/shorten.h \
	lib/stream.c lib/stream.h \
	lib/table.c lib/table.h \
	lib/uuid.c lib/uuid.h
pure_libs = libpure.a $(XXHASH_LIBS)

# Files that users write, and clients by TCP.
noinst_LIBRARIES += libtext.a libtcp.a
libtext_a_SOURCES = \
	lib/corosync_conf.c lib/corosync_conf.h \
	lib/envfile.c lib/envfile.h \
	lib/rootpath.c lib/rootpath.h \
	lib/textfile.c lib/textfile.h
libtcp_a_SOURCES = \
	lib/endpoint.c lib/endpoint.h \
	lib/knock.c lib/knock.h \
	lib/resolver.c lib/resolver.h \
	lib/secret.c lib/secret.h \
	lib/tls_files.c lib/tls_files.h
tcp_libs = libtcp.a libtext.a

# The file that holds a backup.
noinst_LIBRARIES += libarchive.a
libarchive_a_SOURCES = lib/archive.c lib/archive.h

# --help, --version and manual pages.
noinst_LIBRARIES += libusage.a
libusage_a_SOURCES = lib/usage.c lib/usage.h lib/version.h
nodist_libusage_a_SOURCES = build-version.c
CLEANFILES += build-version.c
# git refuses another user's clone, so root's `make install` keeps the version that `make` found.
build-version.c: always
	@version=$$($(srcdir)/packaging/version) && { grep -qsF "\"$$version\"" $@ || \
	    { test -s $@ && test "$${version##*.}" = unknown; } || \
	    printf '#include "lib/version.h"\nconst char version_text[] = "%s";\n' "$$version" >$@; }
.PHONY: always

noinst_LIBRARIES += libground.a
libground_a_SOURCES = \
	lib/lease_limits.h \
	lib/link.h \
	lib/log.c lib/log.h \
	lib/newer_calls.h \
	lib/now.h \
	lib/uuid_random.c
ground_libs = libground.a $(QB_LIBS)

# What has happened: histories, and the journal.
noinst_LIBRARIES += libevents.a
libevents_a_SOURCES = \
	lib/event.c lib/event.h \
	lib/journal.c lib/journal.h
event_libs = libevents.a $(SYSTEMD_LIBS)

# What runs as root needs: directories, the lock, and how to be root no more.
noinst_LIBRARIES += libplaces.a
libplaces_a_SOURCES = \
	lib/groups.c lib/groups.h \
	lib/places.c lib/places.h \
	lib/privilege.c lib/privilege.h \
	lib/signals.c lib/signals.h
places_libs = libplaces.a $(XXHASH_LIBS)

# What an agent or a tool is linked with: no libqb, no Corosync.
noinst_LIBRARIES += libocf.a
libocf_a_SOURCES = \
	lib/ctl.c lib/ctl.h \
	lib/ocf.c lib/ocf.h lib/ocf_manual.c lib/ocf_metadata.c lib/ocf_param.c \
	lib/overdue.c lib/overdue.h \
	lib/stall.c lib/stall.h \
	lib/deadman.c lib/deadman.h \
	lib/tally.c lib/tally.h
ocf_libs = libocf.a libevents.a $(HIREDIS_LIBS) -lpthread
