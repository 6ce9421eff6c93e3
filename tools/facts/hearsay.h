/* hearsay: free text from the replica group, which an application's account may have written.
 *
 * WHAT
 *   The tool's advice is composed from its own table (rules.h). A report is only quoted, and must not
 *   pass for advice. So a line is cut where it presents a command: after "type", "run" or a prompt,
 *   or by naming hotwarm, pcs or sudo. The agents' own advice stays: a few fixed commands, and hotwarm
 *   with plain words, which takes no value and asks before it replaces data. An agent's new advice
 *   belongs into a precondition's remedy, which the tool has itself.
 *
 * INVARIANTS (tests/tool/databases)
 *   Lines without a command stay as they are, and no line is added or removed.
 *
 * NOT HERE
 *   What a sentence means. SECURITY.md tells which commands can be trusted.
 */
#ifndef HOTWARM_FACTS_HEARSAY_H
#define HOTWARM_FACTS_HEARSAY_H

#include <stddef.h>

/* The caller frees the result. */
char *hearsay_copy(const char *lines);

/* The same in place, in a buffer of that size. */
void hearsay_filter(char *lines, size_t size);

#endif
