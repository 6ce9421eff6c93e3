/* lost_monitor: gets back a recurring monitor that Pacemaker does not resume after maintenance.
 *
 * WHAT
 *   Maintenance mode cancels the monitors. A degraded result stays in the history as the last
 *   failure, and the scheduler takes that entry for the monitor itself, so it starts no new one.
 *   No action follows in which the agent could notice that, so a process does: when the monitor
 *   has not ended for longer than its interval and time-out, and Pacemaker manages the resource
 *   and is idle, it runs `crm_resource --refresh` for this node.
 *
 *      RUN_DIR/RESOURCE.degraded/INTERVAL
 *          A degraded result creates this file, and each later run of that monitor touches it.
 *          An action that restarts the monitors removes it (first_monitor_follows). The process
 *          locks the file, and ends when the file is gone.
 *
 * INVARIANTS (tests/cluster/one-primary)
 *   Nothing is refreshed during maintenance. No action waits for the process.
 */
#ifndef HOTWARM_AGENTS_COMMON_LOST_MONITOR_H
#define HOTWARM_AGENTS_COMMON_LOST_MONITOR_H

/* With this argument, the agents' binary calls lost_monitor_main. */
#define LOST_MONITOR_NAME "hotwarm-resume"

/* After each action, with the code that Pacemaker is given. */
void lost_monitor_note(const char *action, int code);

/* With the environment of a recurring monitor. */
int lost_monitor_main(void);

#endif
