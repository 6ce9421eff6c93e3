/* compat: what only serves the agents of earlier releases, in a rolling upgrade.
 *
 * NOT HERE
 *   Their files in a data directory: each driver's paths.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_COMPAT_H
#define HOTWARM_AGENTS_DATABASE_RULES_COMPAT_H

#include "agents/database/rules/record.h"

/* They drop the appendix when they write the record. *record is what `text` says. */
void compat_restore_appendix(const char *text, const char *appendix,
                             struct record *record);

/* They record a position without its imports. True if *own has changed. */
bool compat_note_imports(struct record_node *own,
                         const struct position *position);

/* They report no health, so the record has to tell whether an online node replicates. */
bool compat_replicates(const struct record *record,
                       const struct record_node *node, unsigned wanted_acks);

#endif
