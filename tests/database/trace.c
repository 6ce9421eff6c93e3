#include "tests/database/trace.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "agents/database/rules/record.h"

bool trace_is_on;
static uint64_t hash;

void trace_add(const char *format, ...)
{
    static char text[RECORD_TEXT_BYTES];
    va_list list;

    if (!trace_is_on)
        return;
    va_start(list, format);
    vsnprintf(text, sizeof text, format, list);
    va_end(list);
    for (const char *at = text; *at != '\0'; at++)
        hash = (hash ^ (unsigned char)*at) * 0x100000001b3U;
}

void trace_result(const struct failover *failover, enum failover_result result)
{
    const struct failover_out *out = &failover->out;

    trace_add("%s %d %d %d %d %d%d%d%d%d%d %s", failover->self, result,
              out->state, out->reason.code, out->reads, out->followed,
              out->opened, out->writable, out->contested, out->weakened,
              out->in_doubt, out->why);
}

void trace_end(uint64_t seed)
{
    if (trace_is_on)
        printf("trace %" PRIu64 " %016" PRIx64 "\n", seed, hash);
    hash = 0;
}
