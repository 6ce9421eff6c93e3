#include "agents/database/pgsql/replication/restoring.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/paths.h"
#include "agents/database/pgsql/replication/receiver.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/site/link.h"
#include "lib/mem.h"

/* Quotes it for the shell, and against the server's placeholders. */
static void add_word(struct buf *command, const char *word)
{
    buf_u8(command, '\'');
    for (; *word != '\0'; word++)
        buf_printf(command, "%s%c",
                   *word == '\''  ? "'\\'"
                   : *word == '%' ? "%"
                                  : "",
                   *word);
    buf_u8(command, '\'');
}

/* The caller frees `room`. */
static const char *make_command(const struct ocf *ocf, bool before_fork,
                                struct buf *room)
{
    const char *given = ocf_text(ocf, PGSQL_RESTORE);

    if (*given == '\0' || !(before_fork || link_is_set(ocf)))
        return given;
    add_word(room, paths_libexec("hotwarm-postgresql"));
    buf_printf(room, " restore_wal \"$PWD\" %%f %%p %%r ");
    add_word(room, given);
    if (!link_is_set(ocf))
        buf_printf(room, " one-site");
    return buf_text(room);
}

static bool lacks_command(const struct pgsql_session *session,
                          const char *command)
{
    char *quoted = mem_calloc(2 * strlen(command) + 4, 1);
    const bool lacks =
        PGSQL_CONN_HOLDS(session->conn,
                         "current_setting('restore_command') <> %s AND "
                         "current_setting('primary_conninfo') <> ''",
                         pgsql_conn_quote(command, quoted));

    free(quoted);
    return lacks;
}

void pgsql_restoring_reset(const struct pgsql_session *session)
{
    if (pgsql_paths_has(&session->paths, PGSQL_FILE("restored")))
        pgsql_paths_remove(&session->paths, PGSQL_FILE("restored"));
}

/* Returns whether the setting has changed. */
static bool set_command(struct pgsql_session *session,
                        enum pgsql_receiver_fork fork)
{
    struct buf room = {0};
    const bool before = fork == PGSQL_RECEIVER_BEFORE_FORK;
    const char *command = make_command(session->ocf, before, &room);
    const bool changed =
        (before || fork == PGSQL_RECEIVER_NO_FORK || *command == '\0') &&
        lacks_command(session, command) &&
        pgsql_session_set(session, "restore_command", command) &&
        pgsql_session_reload(session);

    buf_free(&room);
    if (changed)
        pgsql_restoring_reset(session);
    return changed;
}

/* Once the standby has its final command, no monitor connects to the source. A delayed standby that replays its own
 * WAL would call the command for each segment, and be restarted each time if it hangs. So it gets none until it streams. */
void pgsql_restoring_resume(struct pgsql_session *session,
                            const struct driver_status *status)
{
    struct buf room = {0};

    if (lacks_command(session, make_command(session->ocf, false, &room)) &&
        PGSQL_CONN_HOLDS(session->conn,
                         "current_setting('restore_command') <> '' OR EXISTS "
                         "(SELECT FROM pg_stat_get_wal_receiver() WHERE "
                         "status = 'streaming')"))
        set_command(session, pgsql_receiver_find_fork(session, status->source,
                                                      &status->position));
    buf_free(&room);
}

/* Whether replay still advances, from the archive or from WAL that has been received. */
static bool is_catching_up(const struct pgsql_session *session, uint64_t lsn)
{
    enum { STILL_MS = 30000 };
    uint64_t noted, since_ms, now_ms = ocf_now_ms();
    char text[48];

    if (!ocf_given(session->ocf, PGSQL_RESTORE) &&
        !PGSQL_CONN_HOLDS(session->conn,
                          "pg_last_wal_receive_lsn() - "
                          "pg_last_wal_replay_lsn() > pg_size_bytes('1MB')"))
        return false;
    smallfile_read(&session->paths.dir, PGSQL_FILE("restored"), text,
                   sizeof text);
    if (sscanf(text, "%" SCNu64 " %" SCNu64, &noted, &since_ms) == 2 &&
        noted == lsn)
        return now_ms - since_ms < STILL_MS;
    snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 "\n", lsn, now_ms);
    return smallfile_write(&session->paths.dir, PGSQL_FILE("restored"), text) ==
           0;
}

bool pgsql_restoring_may_catch_up(struct pgsql_session *session,
                                  const struct driver_status *status)
{
    const enum pgsql_receiver_fork fork =
        pgsql_receiver_find_fork(session, status->source, &status->position);

    return fork != PGSQL_RECEIVER_PAST_FORK &&
           (set_command(session, fork) ||
            is_catching_up(session, status->position.parts[0].last));
}
