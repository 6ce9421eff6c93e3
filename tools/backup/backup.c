#include "tools/backup/backup.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/output/report.h"

enum { PRIMARY_MS = 600000 };

const char *backup_answer(const struct backup *backup, const char *name)
{
    static char value[BACKUP_TEXT_BYTES];
    const char *at =
        backup->order.count > 0 ? backup->order.answers[0].output : "";
    const size_t len = strlen(name);

    *value = '\0';
    for (; *at != '\0'; at += strcspn(at, "\n"), at += *at == '\n') {
        if (strncmp(at, name, len) == 0 && at[len] == ' ')
            snprintf(value, sizeof value, "%.*s",
                     (int)strcspn(at + len + 1, "\n"), at + len + 1);
    }
    return value;
}

void backup_take(const struct backup *backup, const char *name)
{
    if (*backup_answer(backup, name) != '\0')
        tree_string(backup->result, name, backup_answer(backup, name));
}

int backup_begin(struct backup *backup)
{
    const struct call *call = backup->order.call;
    struct buf line = {0};

    buf_printf(&line, "hotwarm backup %s %s", call->words[0], call->words[1]);
    for (size_t i = 0; i < BACKUP_OPTIONS; i++) {
        if (call->given[i] != NULL)
            buf_printf(&line, " --%s", call->command->options[i].name);
        if (call->given[i] != NULL && *call->given[i] != '\0')
            buf_printf(&line, " '%s'", call->given[i]);
    }
    const int code = order_begin(&backup->order, buf_text(&line));

    buf_free(&line);
    return code;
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
