#include "agents/database/pgsql/replication/unready.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/program.h"
#include "agents/database/pgsql/replication/wal.h"
#include "lib/buf.h"

enum { TEXT_BYTES = 512 };

static const char setting[] = "primary_conninfo = '";

static void read_proc(int pid, const char *name, char text[TEXT_BYTES])
{
    char path[64];

    snprintf(path, sizeof path, "/proc/%d", pid);
    smallfile_read(&(struct smallfile_dir){.path = path}, name, text,
                   TEXT_BYTES);
}

/* A startup process that has WAL to replay is running (R) or waiting for the disk (D). */
bool pgsql_unready_is_waiting(const struct pgsql_paths *paths)
{
    char text[TEXT_BYTES], children[TEXT_BYTES], name[64];
    char *rest = children;
    const char *child, *state;
    int postmaster;

    if (!smallfile_read(&paths->dir, "postmaster.pid", text, sizeof text) ||
        strstr(text, "\nstarting") == NULL || (postmaster = atoi(text)) <= 1)
        return false;
    snprintf(name, sizeof name, "task/%d/children", postmaster);
    read_proc(postmaster, name, children);
    while ((child = strsep(&rest, " ")) != NULL) {
        read_proc(atoi(child), "cmdline", text);
        if (strncmp(text, "postgres: ", 10) != 0 ||
            strstr(text, "startup") == NULL)
            continue;
        read_proc(atoi(child), "stat", text);
        state = strrchr(text, ')');
        return state != NULL && strncmp(state, ") S", 3) == 0;
    }
    return false;
}

const char *pgsql_unready_trouble(const struct pgsql_paths *paths)
{
    const struct pgsql_control control = pgsql_paths_control(paths);

    if (!pgsql_wal_has_page(paths, control.redo) ||
        !pgsql_wal_has_page(paths, control.checkpoint))
        return "the WAL of its last checkpoint is missing or damaged. If the "
               "primary no longer has it, use hotwarm reinit";
    return "the standby accepts no connections yet: a transaction with many "
           "savepoints is open, or WAL is missing or damaged (see its log)";
}

const char *pgsql_unready_conninfo(const struct pgsql_paths *paths)
{
    static char text[PGSQL_PATHS_CONF_BYTES];
    char *last = text, *next;
    size_t len;

    smallfile_read(&paths->dir, PGSQL_PATHS_AUTO_CONF, text, sizeof text);
    while ((next = strstr(last, setting)) != NULL)
        last = next + sizeof setting - 1;
    len = last != text ? strcspn(last, "\n") : 0;
    last[len > 0 ? len - 1 : 0] = '\0'; /* the closing quote */
    return last;
}

int pgsql_unready_follow(const struct pgsql_paths *paths, const char *conninfo)
{
    struct buf line = {0};
    int code;

    buf_printf(&line, "%s", setting);
    for (; *conninfo != '\0'; conninfo++) {
        if (*conninfo == '\'' || *conninfo == '\\')
            buf_bytes(&line, conninfo, 1);
        buf_bytes(&line, conninfo, 1);
    }
    buf_printf(&line, "'\n");
    code = smallfile_append(&paths->dir, PGSQL_PATHS_AUTO_CONF,
                            buf_text(&line)) == 0
               ? program_signal(paths->ocf, "HUP")
               : pgsql_paths_write_failed(paths, PGSQL_PATHS_AUTO_CONF);
    buf_free(&line);
    return code;
}
