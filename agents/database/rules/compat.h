/* compat: what only serves the agents of earlier releases, in a rolling upgrade.
 *
 * NOT HERE
 *   Their files in a data directory: each driver's paths.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_COMPAT_H
#define HOTWARM_AGENTS_DATABASE_RULES_COMPAT_H

#include "agents/database/rules/record.h"

/*
 * An older agent drops the appendix when it writes the record. This adds
 * `appendix`, the copy from a second key, if `text` has none. On entry, *record
 * is the parsed `text`.
 */
void compat_restore_appendix(const char *text, const char *appendix,
                             struct record *record);

/*
 * An older agent records a position without its imports. This replaces it with
 * `position` if that has a newer import. True if *own has changed.
 */
bool compat_note_imports(struct record_node *own,
                         const struct position *position);

/*
 * An older agent reports no health, so the record has to tell whether its
 * online node replicates.
 */
bool compat_replicates(const struct record *record,
                       const struct record_node *node, unsigned wanted_acks);

#endif
