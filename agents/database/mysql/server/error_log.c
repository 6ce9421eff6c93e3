#include "agents/database/mysql/server/error_log.h"

#include <stdio.h>
#include <sys/stat.h>

#include "agents/common/paths.h"
#include "agents/common/program.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/server/last_error.h"

static const char MARK[] = "log-size";

/* False if the server logs to the journal, or chooses the file's name itself. */
static bool find_log(const struct ocf *ocf, char path[MYSQL_PATH_BYTES])
{
    char name[MYSQL_PATH_BYTES];

    snprintf(name, sizeof name, "%s", ocf_text(ocf, MYSQL_LOG));
    if (name[0] == '\0')
        mysql_paths_option(ocf, "log_error", name);
    if (name[0] == '/')
        snprintf(path, MYSQL_PATH_BYTES, "%s", name);
    else
        mysql_paths_file(ocf, MYSQL_IN_DATA, name, path);
    return name[0] != '\0';
}

int mysql_error_log_mark(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES], size[32] = "0";
    const bool found = find_log(ocf, path);
    struct as_user user;
    struct stat info;

    if (mysql_user_begin(ocf, &user) == 0 && found && stat(path, &info) == 0)
        snprintf(size, sizeof size, "%lld", (long long)info.st_size);
    as_user_end(&user);
    return mysql_paths_write(ocf, MYSQL_IN_RUN, MARK, size);
}

void mysql_error_log_explain(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES], size[32], error[LAST_ERROR_BYTES];
    const char *const argv[] = {paths_libexec("hotwarm-mariadb-copy"),
                                "explain", path, size, NULL};
    struct program_seen program;

    program_look(ocf, &program);
    if (program_has_ended(&program) && find_log(ocf, path) &&
        mysql_paths_read(ocf, MYSQL_IN_RUN, MARK, size, sizeof size) &&
        last_error_ask(argv, mysql_user_id(ocf), error))
        ocf_reason(ocf, LAST_ERROR_PREFIX "%s", error);
}

bool mysql_error_log_last(const struct ocf *ocf, const char *output, char *text)
{
    char path[MYSQL_PATH_BYTES], size[32];

    if (!find_log(ocf, path) ||
        !mysql_paths_read(ocf, MYSQL_IN_RUN, MARK, size, sizeof size))
        path[0] = size[0] = '\0';
    return last_error_ask(
        (const char *const[]){paths_libexec("hotwarm-mariadb-copy"),
                              "last_error", path, size, output, NULL},
        mysql_user_id(ocf), text);
}
