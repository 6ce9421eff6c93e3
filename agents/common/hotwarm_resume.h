/* hotwarm_resume: helps Pacemaker when it loses track of a recurring monitor that was degraded or has failed.
 *
 * WHAT
 *   Maintenance mode cancels the monitors. A degraded result stays in the history as the last
 *   failure, and the scheduler takes that entry for the monitor itself, so it starts no new one.
 *   No action follows in which the agent could notice that, so a process does: when the monitor
 *   has not ended for longer than its interval and time-out, and Pacemaker manages the resource
 *   and is idle, it runs `crm_resource --refresh` for this node.
 *
 *   A DC takes the deletion of a monitor's entry as the confirmation of its cancellation. But after
 *   an election, such a monitor is only the last failure, which is not deleted, and the node's direct
 *   reply is dropped because it names the old DC. The whole cluster would wait for 90 s. So while the
 *   monitor has failed or is overdue, the process looks for that state, and deletes an entry of that name.
 *
 *      RUN_DIR/RESOURCE.degraded/INTERVAL
 *          Such a result creates this file, and each later run of that monitor touches it. It is
 *          empty unless the last run has failed.
 *          An action that restarts the monitors removes it (first_monitor_follows). The process
 *          locks the file, and ends when the file is gone.
 *
 * INVARIANTS (tests/cluster/one-primary, the soak's failed-cancel and degraded-cancel)
 *   Nothing is refreshed during maintenance. No action waits for the process.
 */
#ifndef HOTWARM_AGENTS_COMMON_HOTWARM_RESUME_H
#define HOTWARM_AGENTS_COMMON_HOTWARM_RESUME_H

/* With this argument, the agents' binary calls hotwarm_resume_main. */
#define HOTWARM_RESUME_NAME "hotwarm-resume"

/* After each action, with the code that Pacemaker is given. */
void hotwarm_resume_note(const char *action, int code);

/* With the environment of a recurring monitor. */
int hotwarm_resume_main(void);

#endif
