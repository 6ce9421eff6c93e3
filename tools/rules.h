/* rules: everything that the tool can find, in one table (rules.def).
 *
 * WHAT
 *   Scripts depend on a rule's name, so it never changes. Several rows may share a name.
 *   A check supplies a string for each distinct <placeholder>, in order of first appearance
 *   in the text and then the command. A command that needs a NULL value is omitted.
 *   In a command, a <node> or <primary> that is not a plain name becomes NODE.
 *   A command of apt has no placeholder, and becomes one of dnf on RHEL and Fedora.
 *
 * INVARIANTS (tests/tool/rules)
 *   Every row is used, with the right number of values. docs/tables/doctor.md shows the current table.
 */
#ifndef HOTWARM_TOOLS_RULES_H
#define HOTWARM_TOOLS_RULES_H

#include <inttypes.h>

#include "tools/output/tree.h"

/* NONE: a state that is no fault. */
enum severity {
    SEVERITY_ERROR,
    SEVERITY_WARNING,
    SEVERITY_ADVICE,
    SEVERITY_NONE
};

enum rule {
#define RULE(id, ...) id,
#include "tools/rules.def"
#undef RULE
    RULES
};

extern const struct rule_row {
    const char *name;
    enum severity severity;
    const char *subject, *text, *command;
} rules[RULES];

/* The rule of a member (facts/diagnose.h); NULL if it has none. */
const struct rule_row *rules_of(const json_t *member);

/* Whether a member or finding has a rule of that name. */
bool rules_match(const json_t *item, enum rule rule);

/* Sets "rule", `text_key` and "command" of a member or finding. */
void rules_apply(json_t *item, const char *text_key, enum rule rule,
                 const char *const *values);

/* Values for rules_apply; they live until the end of the enclosing block. */
enum { RULES_VALUES_MAX = 8, RULES_NUMBER_BYTES = 32 };
#define RULES_VALUES(...) ((const char *const[RULES_VALUES_MAX]){__VA_ARGS__})
#define RULES_FORMAT(...)                                                      \
    rules_format((char[RULES_NUMBER_BYTES]){0}, __VA_ARGS__)
#define RULES_NUMBER(number) RULES_FORMAT("%" PRIu64, (uint64_t)(number))
const char *rules_format(char text[RULES_NUMBER_BYTES], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
