#include "agents/database/pgsql/server/script.h"

#include <stdio.h>
#include <string.h>

#include "agents/common/paths.h"
#include "agents/common/program.h"
#include "lib/buf.h"

/* program_run takes one line of less than 4 kB. */
enum { ERRORS_BYTES = 4096, LINE_BYTES = 3072, ASK_MS = 30000 };

void pgsql_script_quote(struct buf *command, const char *before,
                        const char *text)
{
    buf_printf(command, "%s'", before);
    for (; *text != '\0'; text++) {
        if (*text == '\'')
            buf_printf(command, "'\\'");
        buf_bytes(command, text, 1);
    }
    buf_printf(command, "'");
}

/* For a bad configuration file, PostgreSQL logs the line at LOG level, and then only
 * "contains errors" at FATAL. */
static const char *find_cause(const char *text)
{
    static const char *const marks[] = {"FATAL:", "ERROR:", "error:"};
    const char *found = NULL, *log = strstr(text, "LOG:");

    for (size_t i = 0; i < sizeof marks / sizeof marks[0] && found == NULL; i++)
        found = strstr(text, marks[i]);
    if (log != NULL &&
        (found == NULL ||
         (log < found && strstr(found, "contains errors") != NULL)))
        found = log;
    if (found == NULL)
        return text;
    found = strchr(found, ':') + 1;
    return found + strspn(found, " ");
}

/*
 * A command that is long, or has several lines, is passed in a file. A short
 * one is passed directly, so that it also runs on a full disk.
 */
static int run(const struct pgsql_paths *paths, const char *command)
{
    struct buf line = {0};
    int code;

    if (strlen(command) < LINE_BYTES && strchr(command, '\n') == NULL)
        return program_run(paths->ocf, command);
    if (smallfile_write(&paths->dir, PGSQL_FILE("command"), command) != 0)
        return pgsql_paths_write_failed(paths, PGSQL_FILE("command"));
    pgsql_script_quote(&line, ". ", paths->data);
    buf_printf(&line, "/%s", PGSQL_FILE("command"));
    code = program_run(paths->ocf, buf_text(&line));
    buf_free(&line);
    smallfile_remove(&paths->dir, PGSQL_FILE("command"));
    return code;
}

int pgsql_script_run(const struct pgsql_paths *paths,
                     const char *const *arguments)
{
    char text[ERRORS_BYTES];
    struct buf line = {0};
    const char *cause;
    int code;

    pgsql_script_quote(&line, "", paths_libexec("hotwarm-postgresql"));
    for (; *arguments != NULL; arguments++)
        pgsql_script_quote(&line, " ", *arguments);
    pgsql_script_quote(&line, " 2>", paths->data);
    buf_printf(&line, "/%s", PGSQL_FILE("errors"));
    code = run(paths, buf_text(&line));
    buf_free(&line);
    if (code != OCF_SUCCESS &&
        smallfile_read(&paths->dir, PGSQL_FILE("errors"), text, sizeof text) &&
        *text != '\0') {
        cause = find_cause(text);
        ocf_reason(paths->ocf, "%.*s", (int)strcspn(cause, "\n"), cause);
    }
    smallfile_remove(&paths->dir, PGSQL_FILE("errors"));
    return code;
}

bool pgsql_script_ask(const struct pgsql_paths *paths, const char *command,
                      const char *argument, struct launch *answer)
{
    const char *const argv[] = {paths_libexec("hotwarm-postgresql"),
                                command,
                                paths->bin,
                                paths->data,
                                argument,
                                NULL};

    if (launch_start_as(answer, (char *const *)(uintptr_t)argv, paths->dir.uid,
                        -1) != 0)
        return false;
    launch_poll(answer, ASK_MS);
    launch_end(answer);
    return answer->ended && answer->status == 0;
}
