/* effects: what edited settings would do to the server's clients, slots and subscriptions.
 *
 * WHAT
 *   For config-check (config_task.h), once the server has accepted the file. The checks print
 *   warnings, and fail for a change that the server or its clients would not survive. `present` is the
 *   file that `path` would replace.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_EFFECTS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_COMMANDS_EFFECTS_H

#include "agents/database/pgsql/session.h"

/* Both return as a task does. The first appends what a start with `path` would read, in base units. */
int pgsql_effects_read(const struct pgsql_paths *paths, const char *path,
                       const char *name, struct buf *value);
int pgsql_effects_check_settings(struct pgsql_session *session,
                                 const char *path, const char *present);

/* Whether the key of that configuration has a passphrase that only a start asks for. A reload then keeps all
 * the old TLS settings. */
bool pgsql_effects_tls_needs_start(const struct pgsql_session *session,
                                   const char *path);

/* Prints a warning if the reload would also put edits by hand in force. */
void pgsql_effects_name_edited_files(struct pgsql_conn *conn);

/* Prints a note for each NAME=VALUE of `words` that does nothing without another setting, which that file lacks,
 * or that another one limits. */
void pgsql_effects_note_needs(const struct pgsql_session *session,
                              const char *path, const char *const *words);

/* Fails as a task does for a NAME=VALUE of `words` that a start with that file takes, but the running server does not. */
int pgsql_effects_try_running(const struct pgsql_session *session,
                              const char *path, const char *const *words);

/* Prints a warning if that file trusts an authority whose revocation list it lacks. */
void pgsql_effects_warn_of_lists(const struct pgsql_paths *paths,
                                 const char *path);

#endif
