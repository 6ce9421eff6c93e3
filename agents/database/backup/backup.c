#include "agents/database/backup/backup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/runtime/run_dir.h"

enum { LAUNCH_MS = 500, TEXT_BYTES = 400 };

static bool is_active(const struct record *record)
{
    return record != NULL && record->term > 0 && !record->ending &&
           (record->site.role == SITE_NONE || record->site.role == SITE_ACTIVE);
}

bool backup_is_primary(const struct details *details)
{
    return is_active(details->record) &&
           record_is_primary(details->record, details->node);
}

bool backup_is_worker(const struct details *details)
{
    const struct record *record = details->record;

    for (size_t i = 0; is_active(record) && i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        if (node->member && !node->final &&
            strcmp(node->name, record->primary) != 0)
            return details->sound && strcmp(node->name, details->node) == 0;
    }
    return backup_is_primary(details);
}

static const char *read_note(const struct smallfile_dir *dir,
                             const char *prefix, const char *name,
                             char text[TEXT_BYTES])
{
    char path[TEXT_BYTES];

    snprintf(path, sizeof path, "%s%s", prefix, name);
    smallfile_read_line(dir, path, text, TEXT_BYTES);
    return text;
}

void backup_describe(struct details *details, const struct smallfile_dir *dir,
                     const char *prefix)
{
    static const char *const failures[] = {"failure", "failure.run",
                                           "failure.test"};
    uint64_t backup_s = 0, test_s = 0, first_s = 0, last_s = 0;
    char text[TEXT_BYTES];

    sscanf(read_note(dir, prefix, "state", text),
           "%" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64, &backup_s, &test_s,
           &first_s, &last_s);
    buf_printf(&details->text, "backup %" PRIu64 " %" PRIu64 " %" PRId64 "\n",
               backup_s, test_s,
               ocf_number(details->ocf, DATABASE_BACKUP_EVERY) / 1000);
    if (last_s > 0)
        buf_printf(&details->text, "restorable %" PRIu64 " %" PRIu64 "\n",
                   first_s, last_s);
    for (size_t i = 0; i < sizeof failures / sizeof failures[0] &&
                       *read_note(dir, prefix, failures[i], text) == '\0';
         i++)
        continue;
    details_add(details, "backup_failure", text);
    if (backup_is_primary(details))
        details_add(details, "backup_warning",
                    read_note(dir, prefix, "warning", text));
}

/* --- hotwarm-backup --- */

void backup_fact(struct backup_call *call, const char *name, const char *value)
{
    buf_printf(&call->facts, "%s ", name);
    for (; *value != '\0'; value++) {
        if (*value != '\n')
            buf_u8(&call->facts, (uint8_t)*value);
    }
    buf_u8(&call->facts, '\n');
}

static void add_parameters(struct backup_call *call)
{
    const struct ocf *ocf = call->ocf;

    backup_fact(call, "repository", call->repository);
    backup_fact(call, "data", call->data.path);
    buf_printf(&call->facts,
               "resource %.*s\nkeep %" PRId64 "\nevery %" PRId64
               "\nhour %" PRId64 "\ntest_every %" PRId64 "\n",
               (int)strcspn(ocf_instance(ocf), ":"), ocf_instance(ocf),
               ocf_number(ocf, DATABASE_BACKUP_KEEP),
               ocf_number(ocf, DATABASE_BACKUP_EVERY) / 1000,
               ocf_number(ocf, DATABASE_BACKUP_HOUR),
               ocf_number(ocf, DATABASE_BACKUP_TEST_EVERY) / 1000);
}

/* The notes are in memory, so that a full disk can be reported. */
static struct smallfile_dir make_notes(const struct backup_call *call,
                                       char path[PATH_MAX])
{
    struct smallfile_dir notes = call->data;

    notes.path = run_dir_path(call->ocf, BACKUP_NOTES, path);
    mkdir(path, 0700);
    (void)!lchown(path, notes.uid, (gid_t)-1);
    return notes;
}

static void forget_facts(struct backup_call *call)
{
    explicit_bzero(buf_text(&call->facts), call->facts.len);
    buf_free(&call->facts);
}

static void tick(struct backup_call *call, const struct smallfile_dir *notes)
{
    struct argv argv = {0};
    struct launch launch;

    if (smallfile_write(notes, "facts", buf_text(&call->facts)) != 0)
        return;
    ARGV_ADD(&argv, "/bin/sh", "-c",
             "exec setsid -f \"$0\" \"$@\" <\"$2/facts\" 2>/dev/null",
             paths_libexec("hotwarm-backup"), call->server, notes->path,
             "tick");
    if (launch_start_as(&launch, argv.words, notes->uid, -1) == 0) {
        launch_poll(&launch, LAUNCH_MS);
        launch_end(&launch);
    }
    argv_free(&argv);
}

void backup_tend(struct backup_call *call, struct details *details,
                 void (*add_facts)(struct backup_call *call, void *context),
                 void *context)
{
    char text[TEXT_BYTES], path[PATH_MAX];

    details_add(
        details, "restored_to",
        read_note(&call->data, BACKUP_COPY "/restore/", "restored", text));
    if (!ocf_given(call->ocf, DATABASE_BACKUP_EVERY) ||
        *call->repository == '\0')
        return;
    const struct smallfile_dir notes = make_notes(call, path);

    if (details->record != NULL) {
        add_facts(call, context);
        add_parameters(call);
        buf_printf(&call->facts, "role %s\nworks %d\nunlogged %d\n",
                   backup_is_primary(details) ? "primary"
                   : is_active(details->record) && details->sound &&
                           !details->promoted
                       ? "standby"
                       : "other",
                   backup_is_worker(details), details->record->unlogged);
        tick(call, &notes);
    }
    forget_facts(call);
    backup_describe(details, &notes, "");
}

bool backup_is_replace(const struct order_call *task)
{
    return strcmp(task->name, "backup-replace") == 0;
}

int backup_begin_task(const struct order_call *task)
{
    const struct database_kind *kind = ocf_kind(task->ocf);
    const char *run = run_dir_of(task->ocf)->path;
    struct program_seen program;

    if (mkdir(run, 0755) == 0)
        chmod(run, 0755);
    program_look(task->ocf, &program);
    if (!backup_is_replace(task) ||
        (program.state != PROGRAM_RUNS && kind->find_unmanaged(task->ocf) == 0))
        return 0;
    puts("untouched yes");
    return ORDER_TASK_FAIL("a server still runs on the data: stop it");
}

int backup_perform(struct backup_call *call, const struct order_call *task)
{
    char path[PATH_MAX];
    const struct smallfile_dir notes = make_notes(call, path);
    struct argv argv = {0};

    add_parameters(call);
    ARGV_ADD(&argv, "hotwarm-backup", call->server, notes.path,
             strchr(task->name, '-') + 1);
    argv_add_all(&argv, task->words);
    const int code = order_task_run(notes.uid, buf_text(&call->facts),
                                    (const char *const *)argv.words);

    argv_free(&argv);
    forget_facts(call);
    return code;
}
