/* settings: a server's settings, in a form that nodes can compare and that holds no secret.
 *
 * WHAT
 *   A driver adds what the server runs with, and settings_print makes the report:
 *
 *      setting max_connections 100
 *      setting archive_command (hidden:Xq3/81Lm)     equal values have equal digests
 *      as_primary max_connections 80                 what the two sites compare
 *      pending max_connections                       a restart would change it
 *      unsaved maxmemory                             a restart would take it back
 *      unsaved user app                              the same for an account
 *      uses_scripts                                  clients may depend on a cache that a restart empties
 *      invalid /etc/postgresql.conf line 7           a start would fail
 *
 *   A server that cannot tell what a restart would change has its files read instead. A
 *   setting is then pending if the files have changed it since the server's first monitor,
 *   and the server does not run with the new value. It is unsaved if the server's value has changed
 *   since then, and the files have not. The first new value after an edit of its lines counts as theirs,
 *   unless that edit was taken back.
 *
 * INVARIANTS (tests/ocf/run-details)
 *   A value is shown only if it is a number or a flag, or the driver calls it plain; and never
 *   if the name suggests a secret. A digest is keyed with the cluster's secret, so the other site gets none.
 *
 * OWNERSHIP
 *   Begins as {0}, and copies all texts. settings_free wipes them.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_SETTINGS_H
#define HOTWARM_AGENTS_DATABASE_REPORT_SETTINGS_H

#include <stdbool.h>

#include "lib/buf.h"
#include "lib/ocf.h"

#define SETTINGS_AS_PRIMARY "as_primary"
#define SETTINGS_UNSAVED_ACCOUNT "unsaved user"
#define SETTINGS_USES_SCRIPTS "uses_scripts"

struct settings {
    struct setting *running, *configured; /* lists, in the order of addition */
    struct setting *accounts;
    bool has_files; /* set by the driver: `configured` is complete */
    struct buf
        exempt; /* set by the driver: patterns of names that are never unsaved, each followed by | */
    /* Set by the driver, or NULL: a pattern for each set of names that change together. Ends with NULL. */
    const char *const *families;
    struct buf remarks;
};

/* Whether `name` matches one of the shell patterns, which end with NULL. */
bool settings_match(const char *const *patterns, const char *name);

/* The first of the extended patterns that matches `name`, or else `name`. */
const char *settings_family_of(const char *const *families, const char *name);

/* A value in force. `plain`: it cannot hold a secret. */
void settings_add(struct settings *settings, const char *name,
                  const char *value, bool plain);

/* The value that the server would have as the primary, of one of the few settings that an application
 * notices after a move to the other site. Only for those that cannot hold a secret. */
void settings_add_as_primary(struct settings *settings, const char *name,
                             const char *value);

/* One occurrence in the configuration files, in their order. */
void settings_add_configured(struct settings *settings, const char *name,
                             const char *value);

/* An account is unsaved by the same rule as a setting, but is not printed or compared between nodes. Takes
 * hashes of its rules in the server and in the files, which are equal if both spell them alike.
 * `running` is 0 if the server lacks the account. */
void settings_add_account(struct settings *settings, const char *name,
                          uint64_t running, uint64_t configured);

/* For a server that knows these itself. */
void settings_add_pending(struct settings *settings, const char *name);
void settings_add_unsaved_account(struct settings *settings, const char *name);
void settings_add_invalid(struct settings *settings, const char *where);

/* The server has been given the value that the files have now, in whichever spelling. */
void settings_note_applied(const struct ocf *ocf, const char *name);

/* Appends the report. `server` is its pid, by which a restart is noticed. */
void settings_print(struct settings *settings, const struct ocf *ocf,
                    int server, struct buf *text);

/* Appends those lines of a report that the other site may see. */
void settings_select_as_primary(const char *report, struct buf *text);

void settings_free(struct settings *settings);

#endif
