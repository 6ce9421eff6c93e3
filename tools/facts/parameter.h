/* parameter: the value that an agent uses for one of its parameters.
 *
 * WHAT
 *   The types and the defaults come from the agents' own tables, so the tool cannot disagree with them.
 *
 * INVARIANTS (tests/unit/tools/facts/test_parameter.c, tests/tool/keys)
 *   Every name that the tool asks for is in the table of some agent.
 *
 * NOT HERE
 *   What the administrator has written, or "" for nothing: cluster_parameter.
 */
#ifndef HOTWARM_TOOLS_FACTS_PARAMETER_H
#define HOTWARM_TOOLS_FACTS_PARAMETER_H

#include <stdint.h>

#include <jansson.h>

/* As one would write it. "": the agent has no such parameter, or finds the default only when it runs. */
const char *parameter_default(const char *agent, const char *name);

/* As ocf_text and ocf_number in the agent of `resource`. */
const char *parameter_text(const json_t *resource, const char *name);
int64_t parameter_number(const json_t *resource, const char *name);

#endif
