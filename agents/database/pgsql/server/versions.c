#include "agents/database/pgsql/server/versions.h"

#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/database/pgsql/server/param.h"
#include "lib/buf.h"
#include "lib/result.h"

#define FORMAT "format 1"
#define LINE(name)                                                             \
    {                                                                          \
        offsetof(struct pgsql_versions, name),                                 \
            sizeof((struct pgsql_versions *)NULL)->name                        \
    }

static const struct line {
    size_t offset, size;
} LINES[] = {
    LINE(pgctl),        LINE(pgdata),       LINE(config),    LINE(used.number),
    LINE(used.origin),  LINE(used.bin),     LINE(used.data), LINE(used.config),
    LINE(other.number), LINE(other.origin), LINE(other.bin), LINE(other.data),
    LINE(other.config), LINE(kept),         LINE(exchanged), {0, 0}};

static const char *name_file(const struct ocf *ocf, char name[NAME_MAX])
{
    snprintf(name, NAME_MAX, ".%.200s.versions", ocf_instance(ocf));
    return name;
}

bool pgsql_versions_read(const struct ocf *ocf, struct pgsql_versions *versions)
{
    const struct smallfile_dir dir = {.path = paths_state_dir()};
    const char *pgdata = ocf_text(ocf, PGSQL_PGDATA);
    char text[sizeof *versions + sizeof FORMAT + 1], name[NAME_MAX],
        *rest = text;
    struct pgsql_versions read = {.kept = ""};

    *versions = read;
    if (!smallfile_read(&dir, name_file(ocf, name), text, sizeof text) ||
        strcmp(strsep(&rest, "\n"), FORMAT) != 0)
        return false;
    for (const struct line *line = LINES; line->size > 0 && rest != NULL;
         line++)
        snprintf((char *)&read + line->offset, line->size, "%s",
                 strsep(&rest, "\n"));
    if (strcmp(pgdata, read.pgdata) != 0 &&
        strcmp(pgdata, read.used.data) != 0 &&
        (read.other.number[0] == '\0' || *pgdata != '\0'))
        return false;
    /*
     * Once only one version is left, the file stops counting if its data are
     * gone. During an upgrade it still counts, because a disk that is not
     * mounted must not bring the other version back.
     */
    if (read.other.number[0] == '\0' && access(read.used.data, F_OK) != 0)
        return false;
    *versions = read;
    return true;
}

bool pgsql_versions_write(const struct ocf *ocf,
                          const struct pgsql_versions *versions)
{
    const struct smallfile_dir dir = {.path = paths_state_dir()};
    struct buf text = {0};
    char name[NAME_MAX];
    int rc;

    buf_printf(&text, FORMAT "\n%s\n%s\n%s\n", ocf_text(ocf, PGSQL_PGCTL),
               ocf_text(ocf, PGSQL_PGDATA), ocf_text(ocf, PGSQL_CONFIG));
    for (const struct line *line = LINES + 3; line->size > 0; line++)
        buf_printf(&text, "%s\n", (const char *)versions + line->offset);
    mkdir(dir.path, 0755);
    name_file(ocf, name);
    rc = versions->other.number[0] == '\0' && versions->exchanged[0] == '\0'
             ? smallfile_remove(&dir, name)
             : smallfile_write(&dir, name, buf_text(&text));
    buf_free(&text);
    return rc == 0 || OCF_FAIL(ocf, false, "cannot write %s/%s: %s", dir.path,
                               name, result_text(rc));
}

static bool is_outdated(const char *given, const char *then, const char *other)
{
    return strcmp(given, then) == 0 ||
           (*other != '\0' && strncmp(given, other, strlen(other)) == 0);
}

const char *pgsql_versions_param(const struct ocf *ocf, size_t param)
{
    static _Thread_local char value[PGSQL_PATHS_BYTES + 8];
    const char *given = ocf_text(ocf, param);
    struct pgsql_versions all;

    if (!pgsql_versions_read(ocf, &all))
        return given;
    if (param == PGSQL_PGDATA)
        snprintf(value, sizeof value, "%s", all.used.data);
    else if (param == PGSQL_PGCTL &&
             is_outdated(given, all.pgctl, all.other.bin))
        snprintf(value, sizeof value, "%s/pg_ctl", all.used.bin);
    else if (param == PGSQL_CONFIG &&
             is_outdated(given, all.config, all.other.config))
        snprintf(value, sizeof value, "%s", all.used.config);
    else
        return given;
    return value;
}
