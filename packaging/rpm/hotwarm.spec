# packaging/rpm/build fills in version and changelog.
%bcond_without tests
# RHEL has jemalloc only in EPEL, and no MkDocs.
%if 0%{?rhel}
%bcond_with html
%bcond_with jemalloc
%else
%bcond_without html
%bcond_without jemalloc
%endif

Name:           hotwarm
Version:        @VERSION@
Release:        1%{?dist}
Summary:        Replicated data on the nodes of a Pacemaker cluster
License:        GPL-2.0-or-later
Source0:        %{name}-%{version}.tar.xz

BuildRequires:  autoconf
BuildRequires:  automake
BuildRequires:  bzip2
BuildRequires:  checkpolicy
BuildRequires:  gcc
BuildRequires:  libxcrypt-devel
BuildRequires:  make
BuildRequires:  nftables
BuildRequires:  pkgconfig(cmocka)
BuildRequires:  pkgconfig(hiredis)
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(libcmap)
BuildRequires:  pkgconfig(libcorosync_common)
BuildRequires:  pkgconfig(libcpg)
BuildRequires:  pkgconfig(libmariadb)
BuildRequires:  pkgconfig(libmicrohttpd)
BuildRequires:  pkgconfig(libmnl)
BuildRequires:  pkgconfig(libpq)
BuildRequires:  pkgconfig(libqb)
BuildRequires:  pkgconfig(libquorum)
BuildRequires:  pkgconfig(libseccomp)
BuildRequires:  pkgconfig(libsystemd)
BuildRequires:  pkgconfig(libxml-2.0)
BuildRequires:  pkgconfig(libxxhash)
BuildRequires:  pkgconfig(openssl)
BuildRequires:  pkgconfig(pacemaker-cib)
BuildRequires:  pkgconfig(pacemaker-fencing)
BuildRequires:  policycoreutils
%if %{with html}
BuildRequires:  mkdocs
%endif
%if %{with jemalloc}
BuildRequires:  pkgconfig(jemalloc)
%endif

Requires(pre):  shadow-utils
Requires:       (%{name}-selinux = %{version}-%{release} if selinux-policy-targeted)
Recommends:     %{name}-resource-agents = %{version}-%{release}
Recommends:     corosync
Recommends:     pacemaker
Suggests:       %{name}-doc

%description
hotwarmd keeps the same data on 1 to 16 nodes of a cluster. Programs read and
write them with any Redis client. An acknowledged write is on the disks of a
majority of the nodes. Messages between the nodes go through the cluster's own
Corosync, and Pacemaker decides which node takes writes.

This package has the daemon, its supervisor, and the administrator's tool
hotwarm.

%package resource-agents
Summary:        OCF resource agents for replicated data, services and addresses
Requires:       %{name}%{?_isa} = %{version}-%{release}
Requires:       diffutils
Requires:       findutils
Requires:       gawk
Requires:       util-linux
Recommends:     nftables
Recommends:     pacemaker
Recommends:     pcs
Suggests:       haproxy
Suggests:       mariadb-server
Suggests:       postgresql-server
Suggests:       pgbackrest
Suggests:       nginx

%description resource-agents
Pacemaker starts, watches and moves with these agents:

 * ocf:hotwarm:replica: data that hotwarmd replicates
 * ocf:hotwarm:service: any program
 * ocf:hotwarm:vip: an IP address that moves between the nodes
 * ocf:hotwarm:balancer: HAProxy or nginx in front of a service
 * ocf:hotwarm:mysql, pgsql, redis: a database server with standbys

%package selinux
Summary:        SELinux policy for the servers that hotwarm starts
BuildArch:      noarch
Requires:       selinux-policy-targeted
Requires(post): policycoreutils
Requires(post): selinux-policy-targeted
Requires(postun): policycoreutils

%description selinux
With this module, MariaDB, MySQL, HAProxy and nginx may use the files that the
agents of hotwarm make for them, and a database may reach its other site.

%package doc
Summary:        Manual of hotwarm
BuildArch:      noarch

%description doc
The manual of hotwarm: how to set up a group of replicas, recipes for services
behind an address, and what to do after a fault.

%prep
%setup -q

%build
autoreconf --install --force
%configure --disable-werror %{!?with_jemalloc:--without-jemalloc}
make %{?_smp_mflags}
%if %{with html}
make html
%endif
packaging/selinux/build .
bzip2 -9 hotwarm.pp

%install
make install DESTDIR=%{buildroot}
install -D -p -m 644 hotwarm.pp.bz2 \
    %{buildroot}%{_datadir}/selinux/packages/targeted/hotwarm.pp.bz2
install -p -m 644 packaging/selinux/hotwarm-port.cil \
    %{buildroot}%{_datadir}/selinux/packages/targeted/

%check
%if %{with tests}
make %{?_smp_mflags} check-unit
%endif

# Newer versions of rpm do the same by the file in sysusers.d.
%pre
getent group hotwarm >/dev/null || groupadd -r hotwarm
getent passwd hotwarm >/dev/null ||
    useradd -r -g hotwarm -d /var/lib/hotwarm -M -s /sbin/nologin \
        -c "hotwarm daemon" hotwarm
exit 0

# A running Corosync admits the new user once it has read uidgid.d again.
%post
if [ "$1" -eq 1 ] && corosync-cfgtool -s >/dev/null 2>&1 &&
    ! corosync-cfgtool -R >/dev/null; then
    echo "hotwarm: Corosync did not read /etc/corosync/uidgid.d/hotwarm." >&2
    echo "hotwarm: Before you create a replica, run: corosync-cfgtool -R" >&2
fi
exit 0

# A stand-in for a server's unit needs this package.
%preun
if [ "$1" -eq 0 ]; then
    %{_libexecdir}/hotwarm/hotwarm-unit release
fi
exit 0

%postun
if [ "$1" -eq 0 ] && [ -d /var/lib/hotwarm ]; then
    echo "hotwarm: the replicas' data are still in /var/lib/hotwarm." >&2
    echo "hotwarm: If nobody needs them, delete that directory." >&2
fi
exit 0

%post selinux
semodule -n -s targeted -X 200 \
    -i %{_datadir}/selinux/packages/targeted/hotwarm.pp.bz2 \
    -i %{_datadir}/selinux/packages/targeted/hotwarm-port.cil
if selinuxenabled; then
    load_policy
    restorecon -Ri /run/hotwarm
fi
exit 0

%postun selinux
if [ "$1" -eq 0 ]; then
    semodule -n -s targeted -X 200 -r hotwarm >/dev/null
    semodule -n -s targeted -X 200 -r hotwarm-port >/dev/null
    selinuxenabled && load_policy && restorecon -RiF /run/hotwarm
fi
exit 0

%files
%license COPYING LICENSE
%config(noreplace) %{_sysconfdir}/corosync/uidgid.d/hotwarm
%{_sbindir}/hotwarm
%{_sbindir}/hotwarmd
%dir %{_libexecdir}/hotwarm
%{_libexecdir}/hotwarm/hotwarm-*
%dir %{_prefix}/lib/firewalld
%{_prefix}/lib/firewalld/services
%{_prefix}/lib/systemd/catalog/hotwarm.catalog
%{_prefix}/lib/systemd/system/corosync.service.d
%{_prefix}/lib/systemd/system/pacemaker.service.d
%{_prefix}/lib/sysusers.d/hotwarm.conf
%{_datadir}/bash-completion/completions/hotwarm
%dir %{_datadir}/hotwarm
%{_datadir}/hotwarm/api
%{_datadir}/hotwarm/monitoring
%{_mandir}/man8/hotwarm*.8*
%dir %{_localstatedir}/lib/hotwarm

%files resource-agents
%license COPYING LICENSE
%{_libexecdir}/hotwarm/agent
%dir %{_prefix}/lib/ocf
%dir %{_prefix}/lib/ocf/resource.d
%{_prefix}/lib/ocf/resource.d/hotwarm
%{_datadir}/hotwarm/agent-metadata.rng
%{_mandir}/man7/ocf_hotwarm_*.7*

%files selinux
%license COPYING LICENSE
%dir %{_datadir}/selinux/packages
%dir %{_datadir}/selinux/packages/targeted
%{_datadir}/selinux/packages/targeted/hotwarm.pp.bz2
%{_datadir}/selinux/packages/targeted/hotwarm-port.cil

%files doc
%license COPYING LICENSE
%doc CONTRIBUTING.md HACKING.md NEWS.md README.md SECURITY.md docs
%if %{with html}
%doc html
%endif

%changelog
@CHANGELOG@
