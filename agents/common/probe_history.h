/* probe_history: lets Pacemaker reload an instance that it knows only from a probe.
 *
 * WHAT
 *   After a cleanup or a refresh, a probe finds the instance running. Pacemaker expected it to be
 *   stopped, so it records the result twice: as the last operation and as the last failure. The
 *   second entry lacks the digest of the parameters that need a restart, so any later change
 *   restarts the instance. It says nothing that the first one does not, and is deleted.
 *
 *      RUN_DIR/RESOURCE.probed     exists from such a probe until the next recurring monitor
 *
 * INVARIANTS (tests/cluster/one-primary)
 *   No entry of a failed operation is deleted, and none of another provider's resource.
 */
#ifndef HOTWARM_AGENTS_COMMON_PROBE_HISTORY_H
#define HOTWARM_AGENTS_COMMON_PROBE_HISTORY_H

#include <stdbool.h>

/* After each action, with its exit code. */
void probe_history_note(const char *action, int code);

/* Pacemaker writes the entries again when it elects a DC. Deleting one aborts the transition.
 * Does nothing from feature set 3.18 on: in Pacemaker 3.0, a deletion causes such an election. */
void probe_history_delete(void);
bool probe_history_is_editable(void);

#endif
