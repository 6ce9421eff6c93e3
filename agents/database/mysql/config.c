#include "agents/database/mysql/config.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agents/database/mysql/param.h"
#include "agents/database/mysql/user.h"
#include "agents/database/support/startup.h"
#include "lib/textfile.h"

enum { OUTPUT_BYTES = 1024 * 1024 };

/* mysqld_safe would restart the server behind Pacemaker's back, so it is never used. */
const char *mysql_config_binary(const struct ocf *ocf)
{
    static const char *const servers[] = {
        "/usr/sbin/mariadbd", "/usr/libexec/mariadbd", "/usr/libexec/mysqld",
        "/usr/sbin/mysqld", NULL};
    const char *given = ocf_text(ocf, MYSQL_BINARY);
    size_t len = strlen(given);

    if (len > 0 && (len <= 5 || strcmp(given + len - 5, "_safe") != 0))
        return given;
    return startup_first_of(servers, X_OK);
}

void mysql_config_add_file(const struct ocf *ocf, struct argv *argv)
{
    if (*ocf_text(ocf, MYSQL_CONFIG) != '\0')
        argv_add(argv, "--defaults-file=%s", ocf_text(ocf, MYSQL_CONFIG));
}

/* Runs the command, and frees it. Returns 0 with its output, or errno. `error` has its complaint. */
static int capture(const struct ocf *ocf, struct argv *argv, int wait_ms,
                   struct textfile *output, char error[LAUNCH_LINE_MAX])
{
    int fd = memfd_create("output", MFD_CLOEXEC);
    struct launch launch;
    int rc =
        fd < 0 ? errno
               : launch_start_as(&launch, argv->words, mysql_user_id(ocf), fd);

    argv_free(argv);
    if (rc != 0) {
        snprintf(error, LAUNCH_LINE_MAX, "%s", strerror(rc));
        goto out;
    }
    launch.word = "error";
    launch_poll(&launch, wait_ms);
    launch_end(&launch);
    if (!launch.ended) {
        kill(launch.pid, SIGKILL);
        snprintf(error, LAUNCH_LINE_MAX, "no answer in time");
        rc = ETIMEDOUT;
    } else if (launch.status != 0) {
        snprintf(error, LAUNCH_LINE_MAX, "%s",
                 launch.len > 0 ? launch.line : "the program failed");
        rc = EINVAL;
    } else {
        snprintf(error, LAUNCH_LINE_MAX, "%s", launch.line);
        rc = textfile_read(fd, OUTPUT_BYTES, output, error, LAUNCH_LINE_MAX);
    }
out:
    if (fd >= 0)
        close(fd);
    return rc;
}

/* `text` is a heading, and " --NAME=VALUE" for each option. */
static void split(char *text, struct argv *options)
{
    char *at = strstr(text, "\n--");

    for (size_t len = strlen(text); len > 0 && strchr(" \n", text[len - 1]);)
        text[--len] = '\0';
    while (at != NULL) {
        const char *option = at + 3;

        at = strstr(option, " --");
        if (at != NULL)
            *at = '\0';
        argv_add(options, "%s", option);
    }
}

const struct mysql_config *mysql_config_read(const struct ocf *ocf, int wait_ms)
{
    static struct mysql_config config;
    struct textfile output = {0};
    struct argv argv = {0};
    int rc;

    if (config.answered || config.error[0] != '\0')
        return &config;
    argv_add(&argv, "%s", mysql_config_binary(ocf));
    mysql_config_add_file(ocf, &argv);
    argv_add(&argv, "--print-defaults");
    rc = capture(ocf, &argv, wait_ms, &output, config.error);
    config.answered = rc != ETIMEDOUT;
    if (rc == 0) {
        config.partial = strstr(config.error, "error: ") != NULL ||
                         strstr(config.error, "[ERROR]") != NULL;
        config.error[0] = '\0';
        split(output.text, &config.options);
    }
    textfile_free(&output);
    return &config;
}

const char *mysql_config_split(const char *option,
                               char name[MYSQL_CONFIG_NAME_BYTES])
{
    const size_t len = strcspn(option, "=");

    snprintf(name, MYSQL_CONFIG_NAME_BYTES, "%.*s", (int)len, option);
    while ((name = strchr(name, '-')) != NULL)
        *name = '_';
    return option[len] == '=' ? option + len + 1 : NULL;
}

enum mysql_product mysql_config_product(const struct ocf *ocf,
                                        char too_old[LAUNCH_LINE_MAX])
{
    /* Older MariaDB cannot cut its binary log in crash recovery. Older MySQL lacks the
     * statements and plugins that are named after SOURCE and REPLICA. */
    static const struct {
        const char *name, *oldest;
    } products[] = {[MYSQL_MARIADB] = {"MariaDB", "10.6.2"},
                    [MYSQL_ORACLE] = {"MySQL", "8.0.26"}};
    const char *binary = mysql_config_binary(ocf), *at = NULL;
    enum mysql_product product = MYSQL_UNKNOWN_PRODUCT;
    char error[LAUNCH_LINE_MAX], version[16];
    struct textfile output = {0};
    struct argv argv = {0};

    too_old[0] = '\0';
    argv_add(&argv, "%s", binary);
    argv_add_text(&argv, "--no-defaults --version");
    if (capture(ocf, &argv, MYSQL_CONFIG_ASK_MS, &output, error) == 0)
        at = strstr(output.text, "Ver ");
    if (at != NULL && sscanf(at, "Ver %15[0-9.]", version) == 1) {
        product = strstr(output.text, "MariaDB") != NULL ? MYSQL_MARIADB
                                                         : MYSQL_ORACLE;
        if (strverscmp(version, products[product].oldest) < 0)
            snprintf(too_old, LAUNCH_LINE_MAX,
                     "%.60s is %s %s: install %s or later", binary,
                     products[product].name, version, products[product].oldest);
    }
    textfile_free(&output);
    return product;
}
