#include "agents/database/mysql/commands/preview.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agents/database/mysql/server/accepted.h"
#include "agents/database/order/config_task.h"

static const char EDITED[] = "edited.cnf"; /* in the run directory */

int mysql_preview_write(const struct mysql_session *session, const char *path,
                        char rehearsal[MYSQL_PATH_BYTES])
{
    mysql_paths_file(session->ocf, MYSQL_IN_RUN, EDITED, rehearsal);
    return !mysql_accepted_write_rehearsal(session, path, EDITED) &&
           ORDER_TASK_FAIL("cannot write %s", rehearsal);
}

int mysql_preview_list(const struct mysql_session *session, const char *path,
                       const char *word, struct buf *help,
                       char line[LAUNCH_LINE_MAX])
{
    char rehearsal[MYSQL_PATH_BYTES];

    if (mysql_preview_write(session, path, rehearsal) != 0)
        return 1;
    const int rc =
        mysql_config_list(session->ocf, !mysql_conn_is_mariadb(session->conn),
                          rehearsal, word, help, line);

    unlink(rehearsal);
    return rc != 0 && config_task_fail(MYSQL_PREVIEW_NO_START, line);
}

int mysql_preview_messages(const struct mysql_session *session,
                           const char *path, struct buf *messages)
{
    char rehearsal[MYSQL_PATH_BYTES], line[LAUNCH_LINE_MAX];
    int rc = ETIMEDOUT;

    if (mysql_preview_write(session, path, rehearsal) != 0)
        return 1;
    while (rc == ETIMEDOUT)
        rc = mysql_config_messages(session->ocf,
                                   !mysql_conn_is_mariadb(session->conn),
                                   rehearsal, messages, line);
    unlink(rehearsal);
    return rc != 0 && config_task_fail(MYSQL_PREVIEW_NO_START, line);
}

void mysql_preview_add(const char *help, const char *name, struct argv *values)
{
    const char *table = strstr(help, "\nVariables (--variable-name=value)");
    char row[CONFIG_NAME_BYTES + 2];

    snprintf(row, sizeof row, "\n%s ", name);
    for (char *at = row; (at = strchr(at, '_')) != NULL;)
        *at = '-';
    const char *found = table != NULL ? strstr(table, row) : NULL,
               *value = found != NULL ? found + strlen(row) : "";

    value += strspn(value, " ");
    argv_add(values, "%.*s", (int)strcspn(value, "\n"), value);
}

int mysql_preview_read(const struct mysql_session *session, const char *path,
                       const char *name, struct argv *values)
{
    char line[LAUNCH_LINE_MAX];
    struct buf help = {0};
    const int rc = mysql_preview_list(session, path, "[ERROR]", &help, line);

    mysql_preview_add(buf_text(&help), name, values);
    buf_free(&help);
    return rc;
}

bool mysql_preview_is_value(const char *listed)
{
    return *listed != '\0' && strcmp(listed, "(No default value)") != 0;
}
