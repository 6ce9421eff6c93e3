#include "tools/backup/backup.h"

#include <stdio.h>
#include <unistd.h>

#include "tools/output/report.h"

enum { PRIMARY_MS = 600000 };

const char *backup_answer(const struct backup *backup, const char *name)
{
    return tree_get_text(backup->order.answers[0].values, name);
}

void backup_take(const struct backup *backup, const char *name)
{
    if (*backup_answer(backup, name) != '\0')
        tree_string(backup->result, name, backup_answer(backup, name));
}

int backup_await_primary(struct backup *backup)
{
    const char *name = backup->order.name;

    for (uint64_t end = ocf_now_ms() + PRIMARY_MS; ocf_now_ms() < end;
         sleep(1)) {
        json_t *cluster = cluster_read();
        struct group now;
        const int code = group_read(&now, cluster, backup->order.call, name);

        snprintf(backup->primary, sizeof backup->primary, "%s",
                 tree_get_text(now.primary, "node"));
        group_free(&now);
        json_decref(cluster);
        if (code != COMMAND_GOOD || *backup->primary != '\0')
            return code;
    }
    return report_failure(COMMAND_TIMEOUT,
                          "%s has no primary yet; see hotwarm explain %s", name,
                          name);
}

int backup_run(struct backup *backup, const char *mode)
{
    backup->order.timeout_s = BACKUP_LONG_S;
    return ORDER_STEP(&backup->order, backup->primary, "backup-run", mode);
}
