#include "agents/database/pgsql/report/check_pooler.h"

#include <sys/stat.h>

#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/pgbouncer.h"
#include "agents/database/pgsql/start.h"

enum { MOST = 32 };

struct question {
    char host[NODES_NAME_BYTES];
    struct launch launch;
    bool started;
};

static void ask(const struct pgsql_session *session, const char *verb,
                const char *dir, struct question *question)
{
    const char *const argv[] = {paths_libexec("hotwarm-pgbouncer"), verb, dir,
                                question->host, NULL};

    question->started =
        launch_start_as(&question->launch, (char *const *)(uintptr_t)argv,
                        session->paths.dir.uid, -1) == 0;
}

/*
 * Searches the server's log for a failed DEALLOCATE. A client's driver may
 * ignore that error, although it aborts the transaction. PgBouncer cannot
 * prevent that, and only the log shows it.
 */
static void check_drivers(const struct pgsql_session *session, const char *dir,
                          struct inspection *inspection)
{
    char log[PATH_MAX];
    const char *const argv[] = {paths_libexec("hotwarm-pgbouncer"),
                                "search",
                                dir,
                                session->paths.data,
                                log,
                                NULL};
    struct launch launch;

    if (!inspection_is_due(inspection, PRECONDITION_PGSQL_POOLER_DRIVER))
        return;
    pgsql_start_find_log(session->ocf, &session->paths, log);
    if (launch_start_as(&launch, (char *const *)(uintptr_t)argv,
                        session->paths.dir.uid, -1) != 0 ||
        !launch_finish(&launch, ocf_now_ms() + INSPECTION_WAIT_MS))
        return;
    inspection_checked(inspection, PRECONDITION_PGSQL_POOLER_DRIVER);
    if (launch.status != 0)
        inspection_fail(inspection, PRECONDITION_PGSQL_POOLER_DRIVER,
                        "a client may be losing commits: within the last hour, "
                        "its DEALLOCATE %s has failed, which aborts the "
                        "transaction",
                        launch.line);
}

/*
 * The checks become due when the pooler's directory changes, which it does when
 * the pooler starts, stops or gets new files. A pooler that does not answer in
 * time has no defect, because it may only be paused.
 */
void pgsql_check_pooler(const struct pgsql_session *session,
                        struct inspection *inspection)
{
    const bool promoted = inspection_is_promoted(inspection);
    const char *rest = promoted ? ocf_text(session->ocf, DATABASE_POOLERS) : "";
    struct question questions[MOST];
    struct stat files = {0};
    char dir[PATH_MAX];
    size_t count = 1;

    if (!pgsql_param_has_pooler(session->ocf))
        return;
    stat(pgsql_pgbouncer_dir(session->ocf, dir), &files);
    const uint64_t stamp =
        (uint64_t)(files.st_mtim.tv_sec ^ files.st_mtim.tv_nsec);

    inspection_watch(inspection, PRECONDITION_PGSQL_POOLER_DRIVER, stamp);
    check_drivers(session, dir, inspection);
    inspection_watch(inspection, PRECONDITION_PGSQL_POOLER, stamp);
    if (!inspection_is_due(inspection, PRECONDITION_PGSQL_POOLER))
        return;
    snprintf(questions->host, sizeof questions->host, "%s",
             database_address(session->database, session->database->self));
    ask(session, promoted ? "try" : "ping", dir, questions);
    while (count < MOST &&
           node_list_next(&rest, questions[count].host, NODES_NAME_BYTES)) {
        if (*questions[count].host != '@')
            ask(session, "ping", dir, &questions[count++]);
    }
    const uint64_t until_ms = ocf_now_ms() + INSPECTION_WAIT_MS;

    inspection_checked(inspection, PRECONDITION_PGSQL_POOLER);
    for (struct question *one = questions; one < questions + count; one++) {
        if (one->started && launch_finish(&one->launch, until_ms) &&
            one->launch.status != 0)
            inspection_fail(inspection, PRECONDITION_PGSQL_POOLER,
                            "the pooler on %s does not work: %s", one->host,
                            one->launch.line);
    }
}
