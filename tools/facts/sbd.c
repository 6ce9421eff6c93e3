#include "tools/facts/sbd.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/envfile.h"
#include "lib/ocf.h"

enum { DEFAULT_WATCHDOG_MS = 5000 };

static void take_variable(void *settings, const char *name, const char *value)
{
    if (name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")] == '\0')
        tree_string(settings, name, value);
}

static void read_identity(const char *root, json_t *settings)
{
    const char *device = tree_get_text(settings, "SBD_WATCHDOG_DEV");
    char resolved[PATH_MAX], path[PATH_MAX], identity[64];

    if (realpath(device, resolved) != NULL)
        device = resolved;
    if (device[0] == '\0' || strcmp(device, "/dev/watchdog") == 0)
        device = "/dev/watchdog0";
    snprintf(path, sizeof path, "%s/sys/class/watchdog/%s/identity", root,
             basename(device));
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return;
    if (fscanf(file, "%63[^\n]", identity) == 1)
        tree_string(settings, "identity", identity);
    fclose(file);
}

void sbd_read(const char *root, json_t *settings)
{
    static const char *const files[] = {"/etc/default/sbd",
                                        "/etc/sysconfig/sbd"};
    char path[PATH_MAX];

    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        snprintf(path, sizeof path, "%s%s", root, files[i]);
        if (envfile_each(path, take_variable, settings) == 0) {
            tree_string(settings, "file", files[i]);
            read_identity(root, settings);
            return;
        }
        json_object_clear(settings);
    }
}

uint64_t sbd_watchdog_ms(const json_t *settings)
{
    const char *text = tree_get_text(settings, "SBD_WATCHDOG_TIMEOUT");

    if (!tree_has(settings, "file") ||
        tree_get_text(settings, "SBD_DEVICE")[0] != '\0')
        return 0;
    return text[0] == '\0' ? DEFAULT_WATCHDOG_MS : sbd_parse_ms(text);
}

uint64_t sbd_parse_ms(const char *text)
{
    static const struct ocf_param time = {.type = OCF_TYPE_TIME,
                                          .max = INT32_MAX};
    int64_t ms;

    return ocf_parse(&time, text, &ms) == 0 ? (uint64_t)ms : 0;
}
