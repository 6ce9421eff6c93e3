/* balancer_config: the configuration that a balancer should have, and has.
 *
 * WHAT
 *   The parameters make a text; with configfile, it is that file's. The program
 *   runs with a copy, which only what the program itself has accepted replaces:
 *
 *      parameters, or configfile --> new --(its own check)--> config
 *
 *   So a file that somebody is just writing, or that is wrong, changes nothing, not
 *   even if the program begins anew.
 *
 * INVARIANTS (tests/ocf/run-balancer)
 *   Nothing is forked to see that nothing has changed.
 *
 * NOT HERE
 *   The text: balance.h. When it is taken in: balancer.c.
 */
#ifndef HOTWARM_AGENTS_BALANCER_CONFIG_H
#define HOTWARM_AGENTS_BALANCER_CONFIG_H

#include <stdbool.h>

#include "agents/balancer/balancer_param.h"
#include "lib/buf.h"
#include "lib/ocf.h"

enum { BALANCER_PATH_BYTES = 512 };

/* One of the balancer's own files, in program_dir. The macro's result lasts until the end of
 * the enclosing block. */
const char *balancer_path(const struct ocf *ocf, const char *name,
                          char path[BALANCER_PATH_BYTES]);
#define BALANCER_PATH(ocf, name)                                               \
    balancer_path(ocf, name, (char[BALANCER_PATH_BYTES]){0})

/* Its program; the socket of its run-time API. */
const char *balancer_binary(const struct ocf *ocf);
#define BALANCER_STATS(ocf)                                                    \
    (ocf_given(ocf, BALANCER_STATS_SOCKET)                                     \
         ? ocf_text(ocf, BALANCER_STATS_SOCKET)                                \
         : BALANCER_PATH(ocf, "stats"))

/* What its parameters, which are good, want. An enum ocf_exit, with a reason. */
int balancer_config_wanted(const struct ocf *ocf, struct buf *text);

/* The text of config; false when there is none. */
bool balancer_config_read(const struct ocf *ocf, struct buf *text);

/* That text, if the program is known to run by it; else nothing. */
void balancer_config_now(const struct ocf *ocf, struct buf *text);

/* Has the program check it, and makes it config if `keep`. An enum ocf_exit;
 * other than OCF_SUCCESS with a reason, and then nothing has changed. */
int balancer_config_take(const struct ocf *ocf, struct buf *text, bool keep);

/* The program runs by config from now on. If nobody comes to say so after
 * balancer_config_take, the change is still to be made. */
void balancer_config_in_force(const struct ocf *ocf);

/* Removes its files. */
void balancer_config_forget(const struct ocf *ocf);

#endif
