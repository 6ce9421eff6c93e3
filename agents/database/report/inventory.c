#include "agents/database/report/inventory.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct field {
    const char *name;
    size_t offset;
} fields[] = {{"role ", offsetof(struct inventory, role)},
              {"source ", offsetof(struct inventory, source)},
              {"identity ", offsetof(struct inventory, identity)},
              {"position ", offsetof(struct inventory, position)},
              {"overrides ", offsetof(struct inventory, overrides)},
              {"warnings ", offsetof(struct inventory, warnings)},
              {"refusal ", offsetof(struct inventory, refusal)}};

enum { FIELDS = sizeof fields / sizeof fields[0] };

void inventory_set(char value[INVENTORY_VALUE_BYTES], const char *text)
{
    snprintf(value, INVENTORY_VALUE_BYTES, "%s", text);
}

void inventory_add_override(struct inventory *inventory, const char *setting)
{
    size_t len = strlen(inventory->overrides);

    snprintf(inventory->overrides + len, INVENTORY_VALUE_BYTES - len, "%s%s",
             len > 0 ? ", " : "", setting);
}

void inventory_warn(struct inventory *inventory, const char *format, ...)
{
    size_t len = strlen(inventory->warnings);
    va_list list;

    if (len > 0 && len + 1 < INVENTORY_VALUE_BYTES)
        inventory->warnings[len++] = ' ';
    va_start(list, format);
    vsnprintf(inventory->warnings + len, INVENTORY_VALUE_BYTES - len, format,
              list);
    va_end(list);
}

bool inventory_may_take_writes(const struct inventory *inventory)
{
    return inventory->running && strcmp(inventory->role, "standby") != 0;
}

void inventory_parse(const char *text, struct inventory *inventory)
{
    *inventory = (struct inventory){.at_ms = 0};
    for (; *text != '\0'; text += strcspn(text, "\n"), text += *text == '\n') {
        if (strncmp(text, "at ", 3) == 0)
            inventory->at_ms = strtoull(text + 3, NULL, 10);
        if (strncmp(text, "running 1", 9) == 0)
            inventory->running = true;
        for (size_t i = 0; i < FIELDS; i++) {
            size_t len = strlen(fields[i].name);

            if (strncmp(text, fields[i].name, len) == 0)
                snprintf((char *)inventory + fields[i].offset,
                         INVENTORY_VALUE_BYTES, "%.*s",
                         (int)strcspn(text + len, "\n"), text + len);
        }
    }
}

void inventory_print(const struct inventory *inventory,
                     char text[INVENTORY_TEXT_BYTES])
{
    text += sprintf(text, "at %" PRIu64 "\nrunning %d\n", inventory->at_ms,
                    inventory->running);
    for (size_t i = 0; i < FIELDS; i++) {
        const char *value = (const char *)inventory + fields[i].offset;

        text = stpcpy(text, fields[i].name);
        for (; *value != '\0'; value++)
            *text++ = (char)(*value == '\n' ? ' ' : *value);
        text = stpcpy(text, "\n");
    }
}
