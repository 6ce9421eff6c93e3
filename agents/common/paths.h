/* paths: where things are, on an installed system.
 *
 * WHAT
 *   The only place that names them, so that the tests can put another paths.c
 *   in its place (tests/ocf/paths.c) and need neither root nor an installation.
 */
#ifndef HOTWARM_AGENTS_PATHS_H
#define HOTWARM_AGENTS_PATHS_H

#include <stdbool.h>

/* The directory of GROUP.sock, GROUP.ctl and GROUP.sup (lib/link.h). */
const char *paths_run_dir(void);

/* Below it each group has its state directory, unless told otherwise. */
const char *paths_state_dir(void);

/* The program hotwarm-supervise. */
const char *paths_supervise(void);

/* The program hotwarm-program. */
const char *paths_program(void);

/* Where Corosync lists the cluster's nodes. */
const char *paths_corosync_conf(void);

/* The key that all nodes of the cluster have. */
const char *paths_corosync_key(void);

/* Whether systemd runs this system. */
bool paths_has_systemd(void);

/* Whether SELinux is enabled, be it permissive or enforcing. */
bool paths_has_selinux(void);

/* An installed helper program, by its name. Valid until the next call. */
const char *paths_libexec(const char *name);

#endif
