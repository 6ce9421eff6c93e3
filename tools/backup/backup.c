#include "tools/backup/backup.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tools/output/report.h"
#include "tools/output/text.h"

enum { PRIMARY_MS = 600000 };

void backup_warn(struct backup *backup, const char *node, const char *text)
{
    if (tree_find(backup->result, "warnings", "text", text) != NULL)
        return;
    json_t *warning = tree_append(backup->result, "warnings");

    tree_string(warning, "node", node);
    tree_string(warning, "text", text);
    text_paragraph(TEXT_DOUBTFUL, "Warning: ", "%s: %s", node, text);
}

static void take_warnings(struct backup *backup,
                          const struct order_answer *answer)
{
    static const char name[] = "warning ";
    char text[BACKUP_TEXT_BYTES];

    for (const char *line = answer->output, *end; *line != '\0';
         line = end + (*end != '\0')) {
        end = strchrnul(line, '\n');
        if (strncmp(line, name, strlen(name)) != 0)
            continue;
        line += strlen(name);
        snprintf(text, sizeof text, "%.*s", (int)(end - line), line);
        ocf_one_line(text, strlen(text));
        backup_warn(backup, answer->node, text);
    }
}

int backup_task(struct backup *backup, const char *nodes,
                const char *const *words)
{
    const int code = order_task(&backup->order, nodes, words);

    for (size_t i = 0; i < backup->order.count; i++)
        take_warnings(backup, &backup->order.answers[i]);
    return code;
}

const char *backup_answer(const struct backup *backup, const char *name)
{
    return tree_get_text(backup->order.answers[0].values, name);
}

bool backup_warn_of(struct backup *backup, const char *name)
{
    const char *text = backup_answer(backup, name);

    if (*text != '\0')
        backup_warn(backup, backup->primary, text);
    return *text != '\0';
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

/* One on which backups fail comes last. */
static void find_standby(const struct backup *backup,
                         char node[RECORD_NAME_BYTES])
{
    struct group now;

    group_read_now(&now, backup->order.call, backup->order.name, false);
    TREE_EACH (member, now.tree, "members") {
        if (tree_get_flag(member, "sound") && !tree_has(member, "delay_s") &&
            !tree_is(member, "node", backup->primary) &&
            (strcmp(node, backup->primary) == 0 ||
             !tree_has(member, "backup_failure")))
            snprintf(node, RECORD_NAME_BYTES, "%s",
                     tree_get_text(member, "node"));
    }
    group_free(&now);
}

const char *backup_choose_worker(struct backup *backup)
{
    static char node[RECORD_NAME_BYTES];

    snprintf(node, sizeof node, "%s", backup->primary);
    if (!backup->pgbackrest)
        find_standby(backup, node);
    return node;
}

/* Redis has no archive that would supply the writes which a standby still lacks. */
int backup_run(struct backup *backup, const char *node, const char *mode)
{
    char offset[32] = "";

    backup->order.timeout_s = BACKUP_LONG_S;
    if (tree_is(backup->order.resource, "agent", "redis")) {
        const int code = BACKUP_TASK(backup, backup->primary, "backup-offset");

        if (code != COMMAND_GOOD)
            return code;
        snprintf(offset, sizeof offset, "%s", backup_answer(backup, "offset"));
    }
    return BACKUP_TASK(backup, node, "backup-run", mode,
                       *offset != '\0' ? offset : NULL);
}

char *backup_repository(const struct backup *backup)
{
    const char *given = backup->given[BACKUP_REPOSITORY],
               *stanza = backup->given[BACKUP_STANZA],
               *old = cluster_parameter(backup->order.resource,
                                        "backup_repository"),
               *slash = strrchr(old, '/');
    const char *directory = given != NULL   ? given
                            : slash != NULL ? old
                                            : BACKUP_DIRECTORY;
    size_t len = directory == old ? (size_t)(slash - old) : strlen(directory);
    struct buf path = {0};

    while (len > 0 && directory[len - 1] == '/')
        len--;
    buf_printf(&path, "%.*s/%s", (int)len, directory,
               stanza != NULL  ? stanza
               : slash != NULL ? slash + 1
                               : backup->order.name);
    return buf_text(&path);
}
