#include "agents/database/copy/old_data.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "agents/common/as_user.h"

#define DATE_FORMAT "%Y%m%d-%H%M%S"

void old_data_name(const struct smallfile_dir *data, const char *prefix,
                   char name[OLD_DATA_NAME_BYTES])
{
    size_t len = (size_t)snprintf(name, OLD_DATA_NAME_BYTES, "%s", prefix);
    time_t now = time(NULL);
    struct tm local;

    do {
        strftime(name + len, OLD_DATA_NAME_BYTES - len, DATE_FORMAT,
                 localtime_r(&now, &local));
        now++;
    } while (smallfile_exists(data, name));
}

/* A directory that an administrator has renamed does not count. */
static bool is_dated(const char *name, const char *prefix)
{
    const char *end = NULL;
    struct tm date;

    if (strncmp(name, prefix, strlen(prefix)) == 0)
        end = strptime(name + strlen(prefix), DATE_FORMAT, &date);
    return end != NULL && *end == '\0';
}

bool old_data_find(const struct smallfile_dir *data, const char *prefix,
                   size_t age, char name[OLD_DATA_NAME_BYTES])
{
    struct dirent **entries = NULL;
    struct as_user user;
    size_t count = 0;
    int found = as_user_begin(&user, data->uid, data->gid) == 0
                    ? scandir(data->path, &entries, NULL, alphasort)
                    : -1;

    as_user_end(&user);
    for (int i = found; i-- > 0;) {
        if (is_dated(entries[i]->d_name, prefix) && count++ == age)
            snprintf(name, OLD_DATA_NAME_BYTES, "%.63s", entries[i]->d_name);
        free(entries[i]);
    }
    free(entries);
    return count > age;
}

void old_data_report(const struct ocf *ocf, const struct smallfile_dir *data,
                     const char *name)
{
    ocf_log(ocf, LOG_WARNING,
            "this node may have had writes that no other node has: its old "
            "data are kept in %s/%s",
            data->path, name);
}
