#include "tools/commands/confirm.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/output/report.h"

bool confirm_name(const struct call *call, const char *kind, const char *name)
{
    char line[256] = "";
    const char *given = call->confirm;

    if (given == NULL) {
        printf("To continue, type the name of the %s: ", kind);
        fflush(stdout);
        given = fgets(line, sizeof line, stdin);
        if (given == NULL)
            putchar('\n');
        fflush(stdout);
        line[strcspn(line, "\n")] = '\0';
    }
    if (given != NULL && strcmp(given, name) == 0)
        return true;
    if (given == NULL)
        command_error("the name of the %s was not typed; nothing was changed. "
                      "In a script, add --confirm=%s",
                      kind, name);
    else
        command_error(
            "'%.100s' is not the name of the %s, '%s'; nothing was changed",
            given, kind, name);
    return false;
}

bool confirm_group(const struct call *call)
{
    return confirm_name(call, "group", call->group);
}

bool confirm_on_terminal(const struct call *call, const char *resource)
{
    return !isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO) ||
           !report_is_text() || confirm_name(call, "resource", resource);
}
