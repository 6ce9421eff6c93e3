#include "agents/database/pgsql/copy/backup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agents/common/argv.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/backup/backup.h"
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
    argv_add(argv, "%" PRId64, ocf_number(ocf, DATABASE_BACKUP_KEEP));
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
static void tick(const struct pgsql_paths *paths, int server, int64_t every_s,
                 int64_t test_every_s)
{
    char last[RUN_DIR_NOTE_BYTES], now[RUN_DIR_NOTE_BYTES];
    struct argv argv = {0};
    struct launch launch;

    snprintf(now, sizeof now, "%d %" PRId64 " %" PRId64 " %" PRIu64, server,
             every_s, test_every_s, ocf_now_ms() / TICK_MS);
    if (strcmp(run_dir_read_note(paths->ocf, "backup", last), now) == 0)
        return;
    run_dir_note(paths->ocf, "backup", "%s", now);
    argv_add(&argv, "/bin/sh");
    argv_add(&argv, "-c");
    argv_add(&argv, "exec setsid -f nice \"$0\" \"$@\" 2>/dev/null");
    add_command(&argv, paths, "tick");
    argv_add(&argv, "%" PRId64, every_s);
    argv_add(&argv, "%" PRId64, ocf_number(paths->ocf, DATABASE_BACKUP_HOUR));
    argv_add(&argv, "%" PRId64, test_every_s);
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
    char text[TEXT_BYTES];

    if (smallfile_read_line(&paths->dir, PGSQL_FILE("restore/restored"), text,
                            sizeof text) &&
        strchr(text, ' ') != NULL)
        details_add(details, "restored_to", strchr(text, ' ') + 1);
    if (!ocf_given(session->ocf, DATABASE_BACKUP_EVERY))
        return;
    const int64_t every_s =
        ocf_number(session->ocf, DATABASE_BACKUP_EVERY) / 1000;

    tick(paths, details->server, serves ? every_s : -1,
         backup_is_worker(details)
             ? ocf_number(session->ocf, DATABASE_BACKUP_TEST_EVERY) / 1000
             : 0);
    backup_describe(details, &paths->dir, PGSQL_FILE("backup/"));
}

/* Without backups, the directory is missing. */
void pgsql_backup_note_hang(const struct pgsql_paths *paths)
{
    smallfile_write(&paths->dir, PGSQL_FILE("backup/failure"),
                    "restore_command has hung, so the standby was restarted: "
                    "check that the repository answers\n");
}
