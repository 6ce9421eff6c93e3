#include "agents/database/mysql/copy/install.h"

#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/mysql/copy/copy.h"
#include "agents/database/mysql/copy/copy_input.h"
#include "agents/database/mysql/server/config.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/server/startup.h"

/* Runs a command of hotwarm-mariadb-copy. Returns an enum ocf_exit. */
static int run(const struct ocf *ocf, const char *verb,
               const struct argv *arguments)
{
    struct argv argv = {0};
    int code;

    argv_add(&argv, "%s", paths_libexec("hotwarm-mariadb-copy"));
    argv_add(&argv, "%s", verb);
    for (size_t i = 0; i < arguments->count; i++)
        argv_add(&argv, "%s", arguments->words[i]);
    code = launch_run_as(ocf, argv.words, mysql_user_id(ocf));
    argv_free(&argv);
    return code;
}

/* MySQL loads no plugins while it initializes, and would reject their settings. So it reads no
 * option file, and gets only these. They may also come from additional_parameters. */
static void add_format(const struct ocf *ocf, struct argv *argv)
{
    static const char *const names[] = {
        "basedir",          "lc_messages_dir",       "lower_case_table_names",
        "innodb_page_size", "innodb_use_native_aio", "innodb_undo_tablespaces"};
    char value[MYSQL_PATH_BYTES];

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (mysql_paths_option(ocf, names[i], value))
            argv_add(argv, "--%s%s%s", names[i], value[0] != '\0' ? "=" : "",
                     value);
    }
}

int mysql_install(const struct ocf *ocf, bool mysql, const struct argv *server)
{
    static const char *const installers[] = {"/usr/bin/mariadb-install-db",
                                             "/usr/bin/mysql_install_db", NULL};
    char zone[MYSQL_PATH_BYTES];
    struct argv argv = {0};
    int code;

    if (mysql_paths_has(ocf, MYSQL_IN_DATA, "ibdata1") ||
        mysql_paths_has(ocf, MYSQL_IN_DATA, "mysql.ibd"))
        return OCF_FAIL(ocf, OCF_ERR_INSTALLED,
                        "%.50s has data but no system tables: restore them, or "
                        "empty the directory",
                        mysql_paths_datadir(ocf));
    code = mysql ? run(ocf, "validate", server) : OCF_SUCCESS;
    if (code != OCF_SUCCESS)
        return code;
    if (mysql_copy_input_install(ocf) != 0)
        return OCF_ERR_GENERIC;
    argv_add(&argv, "%s", mysql_paths_datadir(ocf));
    if (mysql) {
        argv_add(&argv, "%s", mysql_config_binary(ocf));
        argv_add_text(&argv, "--no-defaults --initialize-insecure");
    } else {
        argv_add(&argv, "%s", startup_first_of(installers, X_OK));
        mysql_config_add_file(ocf, &argv);
        /*
         * --user= overrides a configured user, with which the installer would
         * try to change the owners of files.
         */
        argv_add_text(&argv, "--user= --skip-test-db --aria-log-dir-path=. "
                             "--auth-root-authentication-method=socket");
        argv_add(&argv, "--auth-root-socket-user=%s",
                 ocf_text(ocf, MYSQL_USER));
    }
    if (mysql_paths_option(ocf, "default_time_zone", zone))
        argv_add(&argv, "--default-time-zone=%s", zone);
    add_format(ocf, &argv);
    code = run(ocf, "initialize", &argv);
    argv_free(&argv);
    return code == OCF_SUCCESS ? mysql_copy_swap(ocf) : code;
}
