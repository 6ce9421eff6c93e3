/* relay: a program's output, to its log files or to syslog, and so to the journal.
 *
 * WHAT
 *   A process of its own between the two: where syslog or a disk does not take more, the
 *   program waits, and not who watches over it.
 *
 *     --logfile   --errlogfile     output    errors
 *     -           -                syslog    syslog
 *     a file      - or the same    the file  the file
 *     -           a file           syslog    the file
 *     a file      another one      the file  the other one
 *
 *   Without --logfile, the output also goes to the file --log-copy.
 *
 *   A log file is opened as the program's user, lest root write where that one has put a
 *   link, and anew when it has been moved away or removed: whoever rotates it need tell
 *   nobody. What a file does not take goes to syslog.
 *
 * INVARIANTS (tests/supervise/run-program)
 *   Nothing that the program has written is lost when the relay is killed: another one
 *   takes over its pipes. One that hangs between two writes is killed.
 */
#ifndef HOTWARM_SUPERVISE_PROGRAM_RELAY_H
#define HOTWARM_SUPERVISE_PROGRAM_RELAY_H

#include <stddef.h>

#include <qb/qbloop.h>

#include "supervise/program/options.h"

struct relay;

/* What `options` points to has to outlive it; lines will have the resource's name. 0 or
 * errno. */
int relay_make(const struct program_options *options, struct relay **relay);

/* Starts its process, unless that runs. 0 or errno. */
int relay_start(struct relay *relay, qb_loop_t *loop);

/* Kills its process, and keeps the pipes for another relay_start. */
void relay_suspend(struct relay *relay);

/* For the guard, which only keeps the pipes from breaking. A fork of it can call relay_start. */
void relay_stop_writing(struct relay *relay);

/* Where the program is to write. */
int relay_output(const struct relay *relay);
int relay_errors(const struct relay *relay);

/* Forgets the line of errors that says why the program ended; gives it, "" when there was
 * none since. It is the last one, or the first with `cause_word`. The second waits a moment
 * for what was written just before. */
void relay_forget(struct relay *relay);
void relay_last(const struct relay *relay, char *line, size_t size);

/* After relay_last: creates that file for the program's user, with the last 32 kB of errors
 * since relay_forget. */
void relay_save(const struct relay *relay, const char *path);

/* When nobody writes any more: waits a moment for the last lines. NULL is allowed. */
void relay_end(struct relay *relay);

#endif
