# The OCF agents: one binary; a link per agent, under its name, is made on install.

agent_names = balancer replica service vip
agentdir = $(pkglibexecdir)
agent_PROGRAMS = agents/agent
dist_agent_SCRIPTS = agents/database/server/hotwarm-unit
dist_agent_SCRIPTS += agents/database/backup/hotwarm-backup agents/database/backup/hotwarm-backup-restore

# Each database of kinds.def adds to these lists.
driver_sources =
include $(top_srcdir)/agents/database/kinds.mk

# What the agents of databases store in a replica group; the tool reads it, too.
noinst_LIBRARIES += librecord.a
librecord_a_SOURCES = agents/database/flow/keys.h \
	agents/database/site/link_secret.c agents/database/site/link_secret.h \
	agents/database/rules/compat.c agents/database/rules/compat.h \
	agents/database/rules/health.c agents/database/rules/health.h \
	agents/database/report/inventory.c agents/database/report/inventory.h \
	agents/database/rules/node_list.c agents/database/rules/node_list.h \
	agents/database/rules/override.c agents/database/rules/override.h \
	agents/database/rules/position.c agents/database/rules/position.h \
	agents/database/rules/precondition.c agents/database/rules/precondition.h \
	agents/database/rules/preconditions.def agents/database/mysql/preconditions.def \
	agents/database/pgsql/preconditions.def agents/database/redis/preconditions.def \
	agents/database/rules/record.c agents/database/rules/record.h \
	agents/database/rules/server_version.c agents/database/rules/server_version.h \
	agents/database/rules/sessions.c agents/database/rules/sessions.h \
	agents/database/rules/site.c agents/database/rules/site.h \
	agents/database/rules/state.c agents/database/rules/state.h \
	agents/database/flow/record_store.c agents/database/flow/record_store.h

noinst_LIBRARIES += libagents.a
libagents_a_SOURCES = $(driver_sources) \
	agents/agents.h \
	agents/balancer/backends.c agents/balancer/backends.h \
	agents/balancer/balance.c agents/balancer/balance.h \
	agents/balancer/balancer.c \
	agents/balancer/balancer_config.c agents/balancer/balancer_config.h \
	agents/balancer/balancer_follow.c agents/balancer/balancer_follow.h \
	agents/balancer/balancer_names.c agents/balancer/balancer_names.h \
	agents/balancer/balancer_param.c agents/balancer/balancer_param.h \
	agents/balancer/balancer_reload.c agents/balancer/balancer_reload.h \
	agents/balancer/haproxy.c \
	agents/balancer/haproxy_change.c agents/balancer/haproxy_change.h \
	agents/balancer/haproxy_cli.c agents/balancer/haproxy_cli.h \
	agents/balancer/inlet.c agents/balancer/inlet.h \
	agents/balancer/nginx.c \
	agents/balancer/workers.c agents/balancer/workers.h \
	agents/common/accepted.c agents/common/accepted.h \
	agents/common/argv.c agents/common/argv.h \
	agents/common/as_user.c agents/common/as_user.h \
	agents/common/callback.c agents/common/callback.h \
	agents/common/cib.c agents/common/cib.h \
	agents/common/first_monitor.c agents/common/first_monitor.h \
	agents/common/followers.c agents/common/followers.h \
	agents/common/forgotten_role.c agents/common/forgotten_role.h \
	agents/common/holders.c agents/common/holders.h \
	agents/common/instance.c agents/common/instance.h \
	agents/common/launch.c agents/common/launch.h \
	agents/common/library.c agents/common/library.h \
	agents/common/hotwarm_resume.c agents/common/hotwarm_resume.h \
	agents/common/names.c agents/common/names.h \
	agents/common/netns.c agents/common/netns.h \
	agents/common/nodes.c agents/common/nodes.h \
	agents/common/order_listener.c agents/common/order_listener.h \
	agents/common/paths.h \
	agents/common/restart_list.c agents/common/restart_list.h \
	agents/common/started.c agents/common/started.h \
	agents/common/probe_history.c agents/common/probe_history.h \
	agents/common/program.c agents/common/program.h \
	agents/common/runfile.c agents/common/runfile.h \
	agents/database/node/action.c agents/database/node/action.h \
	agents/database/runtime/budget.c agents/database/runtime/budget.h \
	agents/database/order/config_certificate.c agents/database/order/config_certificate.h \
	agents/database/server/pem.c agents/database/server/pem.h \
	agents/database/order/config_edit.c agents/database/order/config_edit.h \
	agents/database/order/config_file.c agents/database/order/config_file.h \
	agents/database/order/config_caution.c agents/database/order/config_caution.h \
	agents/database/order/config_secret.c agents/database/order/config_secret.h \
	agents/database/order/config_task.c agents/database/order/config_task.h \
	agents/database/copy/copy_attempts.c agents/database/copy/copy_attempts.h \
	agents/database/copy/copy_cause.c agents/database/copy/copy_cause.h \
	agents/database/runtime/incident.c agents/database/runtime/incident.h \
	agents/database/copy/copy_job.c agents/database/copy/copy_job.h \
	agents/database/server/last_error.c agents/database/server/last_error.h \
	agents/database/server/last_good.c agents/database/server/last_good.h \
	agents/database/copy/old_data.c agents/database/copy/old_data.h \
	agents/database/order/order_task.c agents/database/order/order_task.h \
	agents/database/runtime/setback.c agents/database/runtime/setback.h \
	agents/database/runtime/smallfile.c agents/database/runtime/smallfile.h \
	agents/database/server/startup.c agents/database/server/startup.h \
	agents/database/runtime/cluster_secret.c agents/database/runtime/cluster_secret.h \
	agents/database/actions/database.c agents/database/actions/database.h \
	agents/database/rules/decision.c agents/database/rules/decision.h \
	agents/database/rules/decision_promote.c agents/database/rules/phrases.h \
	agents/database/rules/needed.c agents/database/rules/needed.h \
	agents/database/rules/decision_explain.c agents/database/rules/decision_explain.h \
	agents/database/node/contact.c agents/database/node/contact.h \
	agents/database/actions/demotion.c agents/database/actions/demotion.h \
	agents/database/report/details.c agents/database/report/details.h \
	agents/database/actions/checkup.c agents/database/actions/checkup.h \
	agents/database/report/inspection.c agents/database/report/inspection.h \
	agents/database/report/inspection_certificate.c \
	agents/database/actions/reinit.c agents/database/actions/reinit.h \
	agents/database/node/events.c agents/database/node/events.h \
	agents/database/node/retention.c agents/database/node/retention.h \
	agents/database/report/kept.c agents/database/report/kept.h \
	agents/database/report/outdated.c agents/database/report/outdated.h \
	agents/database/report/settings.c agents/database/report/settings.h \
	agents/database/runtime/disk.c agents/database/runtime/disk.h \
	agents/database/driver.h \
	agents/database/order/drill_task.c agents/database/order/drill_task.h \
	agents/database/runtime/durable.c agents/database/runtime/durable.h \
	agents/database/flow/failover.c agents/database/flow/failover.h \
	agents/database/flow/failover_lease.c \
	agents/database/flow/failover_copy.c agents/database/flow/failover_monitor.c \
	agents/database/flow/failover_serve.c agents/database/flow/failover_join.c \
	agents/database/flow/failover_promote.c agents/database/flow/failover_parts.h \
	agents/database/flow/failover_fast.c agents/database/flow/rows.def \
	agents/database/flow/failover_site.c agents/database/flow/failover_site_parts.h \
	agents/database/flow/failover_site_report.c agents/database/flow/failover_relay.c \
	agents/database/fast/fast.c agents/database/fast/fast.h \
	agents/database/fast/dismissal.c agents/database/fast/dismissal.h \
	agents/database/fast/gate.c agents/database/fast/gate.h \
	agents/database/fast/packet_filter.c agents/database/fast/packet_filter.h \
	agents/database/fast/packet_filter_ring.c agents/database/fast/packet_filter_ring.h \
	agents/database/fast/netfilter.c agents/database/fast/netfilter.h \
	agents/database/fast/priority.c agents/database/fast/priority.h \
	agents/database/fast/hotwarm_lease.c agents/database/fast/hotwarm_lease.h \
	agents/database/fast/resident_core.c agents/database/fast/resident_core.h \
	agents/database/fast/step.c agents/database/fast/step.h \
	agents/database/node/turn.c agents/database/node/turn.h \
	agents/database/handback/handback.c agents/database/handback/handback.h \
	agents/database/handback/handback_files.c agents/database/handback/handback_files.h \
	agents/database/handback/handback_node.c agents/database/handback/handback_node.h \
	agents/database/handback/handback_service.c agents/database/handback/handback_service.h \
	agents/database/handback/handback_driver.h agents/database/handback/handback_order.h \
	agents/database/pulse/hotwarm_pulse.c agents/database/pulse/hotwarm_pulse.h \
	agents/database/pulse/disk_probe.c agents/database/pulse/disk_probe.h \
	agents/database/rules/judgement.c agents/database/rules/judgement.h \
	agents/database/report/pulse.c agents/database/report/pulse.h \
	agents/database/pulse/reaction.c agents/database/pulse/reaction.h \
	agents/database/pulse/remedy.c agents/database/pulse/remedy.h \
	agents/database/pulse/server_probe.c agents/database/pulse/server_probe.h \
	agents/database/actions/lifecycle.c agents/database/actions/lifecycle.h \
	agents/database/actions/lifecycle_monitor.c \
	agents/database/actions/standby.c agents/database/actions/standby.h \
	agents/database/node/role.c agents/database/node/role.h \
	agents/database/runtime/process.c agents/database/runtime/process.h \
	agents/database/runtime/trouble.c \
	agents/database/runtime/run_dir.c agents/database/runtime/run_dir.h \
	agents/database/rules/fitness.c agents/database/rules/fitness.h \
	agents/database/node/halt.c agents/database/node/halt.h \
	agents/database/kinds.def \
	agents/database/node/leaving.c agents/database/node/leaving.h \
	agents/database/node/moves.c agents/database/node/moves.h \
	agents/database/rules/members.c agents/database/rules/members.h \
	agents/database/param.def agents/database/param.h \
	agents/database/flow/placement.c agents/database/flow/placement.h \
	agents/database/node/pooler.c agents/database/node/pooler.h \
	agents/database/node/ports.c agents/database/node/ports.h \
	agents/database/runtime/route.c agents/database/runtime/route.h \
	agents/database/actions/probe.c agents/database/actions/probe.h \
	agents/database/rules/provenance.c agents/database/rules/provenance.h \
	agents/database/server/unit.c agents/database/server/unit.h \
	agents/database/server/unmanaged.c agents/database/server/unmanaged.h \
	agents/database/backup/backup.c agents/database/backup/backup.h \
	agents/database/reads/gauge.c agents/database/reads/gauge.h \
	agents/database/reads/hotwarm_reads.c agents/database/reads/hotwarm_reads.h \
	agents/database/rules/freshness.c agents/database/rules/freshness.h \
	agents/database/rules/read_lease.c agents/database/rules/read_lease.h \
	agents/database/runtime/readers.c agents/database/runtime/readers.h \
	agents/database/routing/http_check.c agents/database/routing/http_check.h \
	agents/database/actions/hotwarm_check.c agents/database/actions/hotwarm_check.h \
	agents/database/routing/role_command.c agents/database/routing/role_command.h \
	agents/database/reads/reads_driver.h agents/database/routing/http_facts.h \
	agents/database/site/link.c agents/database/site/link.h \
	agents/database/site/link_hosts.c agents/database/site/link_hosts.h \
	agents/database/actions/link_answer.c agents/database/actions/link_answer.h \
	agents/database/actions/hotwarm_site.c agents/database/actions/hotwarm_site.h \
	agents/database/site/link_protocol.h \
	agents/replica/arguments.c agents/replica/arguments.h \
	agents/replica/departed.c agents/replica/departed.h \
	agents/replica/marks.h \
	agents/replica/preferred.c agents/replica/preferred.h \
	agents/replica/replica.c \
	agents/replica/replica_param.c agents/replica/replica_param.h \
	agents/service/service.c \
	agents/service/service_param.c agents/service/service_param.h \
	agents/vip/address.c agents/vip/address.h \
	agents/vip/announce.c agents/vip/announce.h \
	agents/vip/colocation.c agents/vip/colocation.h \
	agents/vip/connections.c agents/vip/connections.h \
	agents/vip/custody.c agents/vip/custody.h \
	agents/vip/duplicate.c agents/vip/duplicate.h \
	agents/vip/exchange.c agents/vip/exchange.h \
	agents/vip/held.c agents/vip/held.h \
	agents/vip/iface.c agents/vip/iface.h \
	agents/vip/ip.c agents/vip/ip.h \
	agents/vip/keeper.c agents/vip/keeper.h \
	agents/vip/neighbour.c agents/vip/neighbour.h \
	agents/vip/netlink.c agents/vip/netlink.h \
	agents/vip/roster.c agents/vip/roster.h \
	agents/vip/syn_forward.c agents/vip/syn_forward.h \
	agents/vip/syn_queue.c agents/vip/syn_queue.h \
	agents/vip/tap.c agents/vip/tap.h \
	agents/vip/vip.c \
	agents/vip/vip_follow.c agents/vip/vip_follow.h \
	agents/vip/vip_look.c agents/vip/vip_look.h \
	agents/vip/vip_param.c agents/vip/vip_param.h \
	agents/vip/vip_place.c agents/vip/vip_place.h \
	agents/vip/vip_started.c agents/vip/vip_started.h

# The part that needs more headers. It calls libagents.a, and is called by it.
noinst_LIBRARIES += libagentsxml.a
libagentsxml_a_SOURCES = \
	agents/database/fast/cib_watch.c agents/database/fast/cib_watch.h \
	agents/database/fast/shared_command.c agents/database/fast/shared_command.h \
	agents/database/fast/simulation.c agents/database/fast/simulation.h \
	agents/database/fast/xml.c agents/database/fast/xml.h
libagentsxml_a_CPPFLAGS = $(AM_CPPFLAGS) $(XML_CFLAGS) $(CIB_CFLAGS)

agent_libs = libagents.a libagentsxml.a libagents.a librecord.a libusage.a \
	$(ocf_libs) $(places_libs) $(tcp_libs) $(pure_libs) $(MNL_LIBS) -lcrypt $(DLOPEN_LIBS)

noinst_LIBRARIES += libpaths.a
libpaths_a_SOURCES = agents/common/paths.c
libpaths_a_CPPFLAGS = $(AM_CPPFLAGS) -DHOTWARM_LIBEXECDIR='"$(pkglibexecdir)"'
agents_agent_SOURCES = agents/main.c
agents_agent_LDADD = $(agent_libs) libpaths.a
agents_agent_LDFLAGS = $(AM_LDFLAGS) -Wl,--as-needed

# Preloaded into pg_rewind, which has no sanitizer.
agent_PROGRAMS += hotwarm-rewind-filter.so
hotwarm_rewind_filter_so_SOURCES = agents/database/pgsql/copy/rewind_filter.c
hotwarm_rewind_filter_so_CFLAGS = $(STANDARD_CFLAGS) $(WARN_CFLAGS) -fPIC
hotwarm_rewind_filter_so_LDFLAGS = -shared
hotwarm_rewind_filter_so_LDADD = $(DLOPEN_LIBS)

agent_PROGRAMS += hotwarm-restoring-links.so
hotwarm_restoring_links_so_SOURCES = agents/database/pgsql/replication/restoring_links.c
hotwarm_restoring_links_so_CFLAGS = $(STANDARD_CFLAGS) $(WARN_CFLAGS) -fPIC
hotwarm_restoring_links_so_LDFLAGS = -shared
hotwarm_restoring_links_so_LDADD =

# Between two sites.
agent_PROGRAMS += hotwarm-link
hotwarm_link_SOURCES = \
	agents/database/site/gateway/channel.c agents/database/site/gateway/channel.h \
	agents/database/site/gateway/dialer.c agents/database/site/gateway/dialer.h \
	agents/database/site/gateway/gateway.c agents/database/site/gateway/gateway.h \
	agents/database/site/gateway/hotwarm_link.c
hotwarm_link_LDADD = $(agent_libs) $(OPENSSL_LIBS)
hotwarm_link_LDFLAGS = $(AM_LDFLAGS) -Wl,--as-needed

# Their manual pages come from the same tables as their metadata.
agent_manuals = $(agent_names:%=ocf_hotwarm_%.7)
man7_MANS = $(agent_manuals)
CLEANFILES += $(agent_manuals)
$(agent_manuals): agents/agent$(EXEEXT)
	$(AM_V_GEN)name='$@'; name=$${name#ocf_hotwarm_}; \
		$(EMULATOR) agents/agent$(EXEEXT) $${name%.7} manual >$@.new && mv $@.new $@

install-exec-local:
	$(MKDIR_P) '$(DESTDIR)$(ocfdir)/hotwarm'
	for name in $(agent_names); do \
		ln -srf '$(DESTDIR)$(agentdir)/agent' \
			'$(DESTDIR)$(ocfdir)/hotwarm/'$$name || exit 1; \
	done

# Below it each replica makes a directory of its own.
statedir = $(localstatedir)/lib/hotwarm
install-data-local:
	$(MKDIR_P) '$(DESTDIR)$(statedir)'

uninstall-local:
	-rmdir '$(DESTDIR)$(statedir)'
	for name in $(agent_names); do \
		rm -f '$(DESTDIR)$(ocfdir)/hotwarm/'$$name; \
	done
	-rmdir '$(DESTDIR)$(ocfdir)/hotwarm'
