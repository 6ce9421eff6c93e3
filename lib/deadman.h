/* deadman: the kernel kills this process if it hangs, also while it is stopped.
 *
 * WHAT
 *   For a process that somebody starts again, and whose death costs little: a pause of the whole
 *   node kills it too.
 */
#ifndef HOTWARM_LIB_DEADMAN_H
#define HOTWARM_LIB_DEADMAN_H

/* SIGKILL comes unless the next call does within `ms`; 0: never. A child starts without a limit.
 * For one thread. If the kernel has no timer left, nothing happens. */
void deadman_arm(unsigned ms);

#endif
