#include "tools/facts/sbd.h"

#include <glob.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/buf.h"
#include "lib/envfile.h"
#include "lib/ocf.h"
#include "lib/textfile.h"

#define MODULE_FILES "/{etc/modules,{etc,usr/lib}/modules-load.d/*.conf}"
#define MODPROBE_FILES "/{etc,lib,usr/lib,usr/local/lib}/modprobe.d/*.conf"
#define UNIT_FILES "/etc/systemd/system/sbd.service{,.d/*.conf}"
#define SYSTEMD_FILES                                                          \
    "/{etc/systemd/system.conf,{usr/lib,etc}/systemd/system.conf.d/*.conf}"

enum { DEFAULT_WATCHDOG_MS = 5000, WORD_BYTES = 64, FILE_MAX = 1 << 20 };

static void take_variable(void *settings, const char *name, const char *value)
{
    if (name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")] == '\0')
        tree_string(settings, name, value);
}

/* Appends the files of `pattern`. */
static void read_files(const char *root, const char *pattern, struct buf *text)
{
    char path[PATH_MAX], error[128];
    struct textfile file;
    glob_t paths;

    snprintf(path, sizeof path, "%s%s", root, pattern);
    if (glob(path, GLOB_BRACE, NULL, &paths) != 0)
        return;
    for (size_t i = 0; i < paths.gl_pathc; i++) {
        if (textfile_open(paths.gl_pathv[i], FILE_MAX, &file, error,
                          sizeof error) != 0)
            continue;
        buf_printf(text, "%s\n", file.text);
        textfile_free(&file);
    }
    globfree(&paths);
}

/* Sets `word` to what follows `start` in the last line that begins with it, in the files of `pattern`. False: none does. */
static bool find_line(const char *root, const char *pattern, const char *start,
                      char word[WORD_BYTES])
{
    struct buf text = {0};
    bool found = false;

    read_files(root, pattern, &text);
    for (const char *line = buf_text(&text); *line != '\0';
         line += strcspn(line, "\n") + 1) {
        line += strspn(line, " \t");
        if (strncmp(line, start, strlen(start)) != 0)
            continue;
        line += strlen(start);
        line += strspn(line, " \t=");
        snprintf(word, WORD_BYTES, "%.*s", (int)strcspn(line, " \t\n"), line);
        found = true;
    }
    buf_free(&text);
    return found;
}

/* Whether a line of those files matches an extended regular expression. */
static bool has_match(const char *root, const char *pattern,
                      const char *expression)
{
    struct buf text = {0};
    regex_t regex;

    if (regcomp(&regex, expression, REG_EXTENDED | REG_NEWLINE | REG_NOSUB) !=
        0)
        return false;
    read_files(root, pattern, &text);
    bool found = regexec(&regex, buf_text(&text), 0, NULL, 0) == 0;
    regfree(&regex);
    buf_free(&text);
    return found;
}

/* "watchdog0", also for its older name, for a link, and for none. */
static void name_device(const char *device, char name[WORD_BYTES])
{
    char resolved[PATH_MAX];

    if (realpath(device, resolved) != NULL)
        device = resolved;
    if (device[0] == '\0' || strcmp(device, "/dev/watchdog") == 0)
        device = "watchdog0";
    snprintf(name, WORD_BYTES, "%.*s", WORD_BYTES - 1, basename(device));
}

static bool exists(const char *root, const char *name)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s%s", root, name);
    return access(path, F_OK) == 0;
}

static bool systemd_uses(const char *root, const char *name)
{
    char word[WORD_BYTES], its[WORD_BYTES];

    name_device(find_line(root, SYSTEMD_FILES, "WatchdogDevice", word) ? word
                                                                       : "",
                its);
    return strcmp(its, name) == 0 &&
           find_line(root, SYSTEMD_FILES, "RuntimeWatchdogSec", word) &&
           (sbd_parse_ms(word) > 0 || strcmp(word, "default") == 0);
}

static void read_watchdog(const char *root, json_t *settings)
{
    const char *given = tree_get_text(settings, "SBD_WATCHDOG_DEV"),
               *device = given[0] != '\0' ? given : "/dev/watchdog";
    char name[WORD_BYTES], path[128], word[WORD_BYTES];

    if (!exists(root, device))
        tree_string(settings, "missing", device);
    name_device(device, name);
    tree_flag(settings, "shared", systemd_uses(root, name));
    snprintf(path, sizeof path, "/sys/class/watchdog/%s/identity", name);
    tree_flag(settings, "softdog",
              find_line(root, path, "Software Watchdog", word));
    /*
     * A softdog that is built into the kernel has no file `initstate`, and
     * needs no loading.
     */
    if (!tree_get_flag(settings, "softdog") ||
        !exists(root, "/sys/module/softdog/initstate") ||
        has_match(root, UNIT_FILES,
                  "^[ \t]*ExecStartPre *=.*modprobe( +-[qv])* +softdog\\b"))
        return;
    if (has_match(root, MODPROBE_FILES, "^[ \t]*blacklist[ \t]+softdog\\b") ||
        has_match(root, "/proc/cmdline",
                  "modprobe\\.blacklist=([^ ]*,)?softdog\\b"))
        tree_flag(settings, "denied", true);
    else
        tree_flag(settings, "unlisted",
                  !find_line(root, MODULE_FILES, "softdog", word));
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
            read_watchdog(root, settings);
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
