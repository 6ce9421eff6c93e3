#include "agents/database/pgsql/copy/backup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/common/argv.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/copy/old_data.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/start.h"
#include "agents/database/runtime/run_dir.h"

enum { TICK_MS = 300000, LAUNCH_MS = 500, TEXT_BYTES = 400 };

static void add_command(struct argv *argv, const struct pgsql_paths *paths,
                        const char *verb)
{
    const struct ocf *ocf = paths->ocf;

    ARGV_ADD(argv, paths_libexec("hotwarm-postgresql"), "backup", paths->bin,
             paths->data, paths->config, pgsql_paths_sockets(ocf));
    argv_add(argv, "%.*s", (int)strcspn(ocf_instance(ocf), ":"),
             ocf_instance(ocf));
    argv_add(argv, "%s", ocf_text(ocf, PGSQL_RESTORE));
    argv_add(argv, "%" PRId64, ocf_number(ocf, PGSQL_BACKUP_KEEP));
    argv_add(argv, "%s", verb);
}

static int run_task(const struct order_call *call)
{
    const char *verb = strchr(call->name, '-') + 1;
    const bool replaces = strcmp(verb, "replace") == 0;
    char kept[OLD_DATA_NAME_BYTES];
    struct pgsql_paths paths;
    struct argv argv = {0};
    int code = pgsql_paths_find(call->ocf, &paths);

    if (code != OCF_SUCCESS)
        return code;
    if (replaces && pgsql_paths_process(&paths, "postmaster.pid", ".") != 0) {
        puts("untouched yes");
        return ORDER_TASK_FAIL("a server still runs on %s: stop it",
                               paths.data);
    }
    pgsql_paths_make_sockets(call->ocf);
    add_command(&argv, &paths, verb);
    argv_add_all(&argv, call->words);
    if (replaces) {
        old_data_name(&paths.dir, PGSQL_FILE("kept-"), kept);
        argv_add(&argv, "%s", kept);
    }
    code = order_task_run(paths.dir.uid, NULL, (const char *const *)argv.words);
    argv_free(&argv);
    return code;
}

const struct order_task pgsql_backup_tasks[] = {{"backup-*", 0, run_task}, {0}};

/* Also at once for a new server, role or schedule. */
static void tick(const struct pgsql_paths *paths, int server, int64_t every_s)
{
    char last[RUN_DIR_NOTE_BYTES], now[RUN_DIR_NOTE_BYTES];
    struct argv argv = {0};
    struct launch launch;

    snprintf(now, sizeof now, "%d %" PRId64 " %" PRIu64, server, every_s,
             ocf_now_ms() / TICK_MS);
    if (strcmp(run_dir_read_note(paths->ocf, "backup", last), now) == 0)
        return;
    run_dir_note(paths->ocf, "backup", "%s", now);
    argv_add(&argv, "/bin/sh");
    argv_add(&argv, "-c");
    argv_add(&argv, "exec setsid -f nice \"$0\" \"$@\" 2>/dev/null");
    add_command(&argv, paths, "tick");
    argv_add(&argv, "%" PRId64, every_s);
    argv_add(&argv, "%" PRId64, ocf_number(paths->ocf, PGSQL_BACKUP_HOUR));
    if (launch_start_as(&launch, argv.words, paths->dir.uid, -1) == 0) {
        launch_poll(&launch, LAUNCH_MS);
        launch_end(&launch);
    }
    argv_free(&argv);
}

void pgsql_backup_tend(const struct pgsql_session *session,
                       struct details *details)
{
    const struct pgsql_paths *paths = &session->paths;
    const bool serves =
        details->promoted && pgsql_start_is_primary(paths) &&
        (session->site == SITE_NONE || session->site == SITE_ACTIVE);
    uint64_t backup_s = 0, test_s = 0;
    char text[TEXT_BYTES];

    if (smallfile_read_line(&paths->dir, PGSQL_FILE("restore/restored"), text,
                            sizeof text) &&
        strchr(text, ' ') != NULL)
        details_add(details, "restored_to", strchr(text, ' ') + 1);
    if (!ocf_given(session->ocf, PGSQL_BACKUP_EVERY))
        return;
    const int64_t every_s = ocf_number(session->ocf, PGSQL_BACKUP_EVERY) / 1000;

    tick(paths, details->server, serves ? every_s : -1);
    smallfile_read_line(&paths->dir, PGSQL_FILE("backup/state"), text,
                        sizeof text);
    sscanf(text, "%" SCNu64 " %" SCNu64, &backup_s, &test_s);
    buf_printf(&details->text, "backup %" PRIu64 " %" PRIu64 " %" PRId64 "\n",
               backup_s, test_s, every_s);
    smallfile_read_line(&paths->dir, PGSQL_FILE("backup/failure"), text,
                        sizeof text);
    details_add(details, "backup_failure", text);
    smallfile_read_line(&paths->dir, PGSQL_FILE("backup/warning"), text,
                        sizeof text);
    details_add(details, "backup_warning", serves ? text : "");
}

/* Without backups, the directory is missing. */
void pgsql_backup_note_hang(const struct pgsql_paths *paths)
{
    smallfile_write(&paths->dir, PGSQL_FILE("backup/failure"),
                    "restore_command has hung, so the standby was restarted: "
                    "check that the repository answers\n");
}
