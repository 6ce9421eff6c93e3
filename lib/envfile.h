/* envfile: variables from a file that systemd's EnvironmentFile= would take as well.
 *
 * WHAT
 *   systemd.exec(5) has the rules; the file may be saved by any editor (lib/textfile.h):
 *
 *      NAME=VALUE        blanks around both are dropped; export may precede it
 *      # …   ; …         a comment, at a line's beginning only
 *      \X                outside of quotes: X; \ at the line's end: continuation
 *      'TEXT'            literally, over several lines too
 *      "TEXT"            likewise, but \" \\ \$ \` and \ at a line's end are escapes
 *      $NAME             literally
 *
 *   A line without "=" is an error. Names may have any character but blanks and quotes.
 *   Bytes that are not UTF-8 are passed on as they are.
 *
 *   The first release read each line literally: all after the "=", without one pair of
 *   quotes around it. A value whose quote is not closed is still read that way. A quote
 *   in the middle of a later assignment or comment does not close it.
 */
#ifndef HOTWARM_LIB_ENVFILE_H
#define HOTWARM_LIB_ENVFILE_H

#include <stdbool.h>
#include <stddef.h>

/* Puts the file's variables into this process' environment; later ones win. With "-"
 * before it, the file may be missing. 0; or errno with a sentence in `error` that names
 * file and line; then some of the variables are there. */
int envfile_load(const char *path, char *error, size_t error_size);

/* The same for root on behalf of another user. EXDEV, and nothing is set, if a link of
 * another user is on the path (lib/rootpath.h). */
int envfile_load_guarded(const char *path, char *error, size_t error_size);

/* Is there a value that the literal reading understands differently? Then `warning`
 * names the first one's line and variable, never its value. False also for a file that
 * cannot be read. */
bool envfile_is_ambiguous(const char *path, char *warning, size_t size);

/* Passes each variable to `visit`, and leaves the environment alone. 0 or errno. */
int envfile_each(const char *path,
                 void (*visit)(void *context, const char *name,
                               const char *value),
                 void *context);

#endif
