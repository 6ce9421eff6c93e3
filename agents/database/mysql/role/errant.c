#include "agents/database/mysql/role/errant.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/mysql/copy/adoption.h"
#include "agents/database/mysql/replication/crash_marker.h"
#include "agents/database/mysql/replication/skipped.h"
#include "agents/database/mysql/replication/source.h"
#include "agents/database/mysql/role/read_only.h"
#include "agents/database/mysql/server/dialect.h"
#include "agents/database/mysql/server/gtid_set.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/user.h"

static const char BASELINE[] = "hotwarm.closed";
static const char FILTERED[] = "hotwarm.filtered";

/* MySQL, in the run directory: the server's UUID, a blank, and its GTIDs when it began to follow. */
static const char FOLLOWED[] = "followed";

/* MySQL, in the run directory: as the baseline, the highest GTID that was dropped. */
static const char RETIRED[] = "retired";

static bool read_baseline(const struct ocf *ocf, struct position *baseline)
{
    char text[POSITION_TEXT_BYTES];

    return mysql_paths_read(ocf, MYSQL_IN_DATA, BASELINE, text, sizeof text) &&
           position_parse(text, baseline);
}

/* MySQL: grows with each write under that UUID. */
static uint64_t written(const struct mysql_conn *conn, const char *uuid)
{
    const char *set = mysql_conn_text(conn, "all_gtids");

    return mysql_gtid_set_highest(set, uuid) + mysql_gtid_set_tagged(set, uuid);
}

/* MySQL: whether the baseline's UUID has written more. */
static bool has_errant(const struct mysql_conn *conn,
                       const struct position *baseline)
{
    return baseline->count > 0 &&
           written(conn, baseline->parts[0].author) > baseline->parts[0].last;
}

static bool is_own(const struct mysql_conn *conn,
                   const struct position *baseline)
{
    return strcmp(baseline->parts[0].author, mysql_conn_text(conn, "id")) == 0;
}

/* MariaDB: whether a domain's newest write is new, and has none of the agent's server_ids. */
static bool has_manual_write(const struct position *position,
                             const struct position *baseline)
{
    for (size_t i = 0; i < position->count; i++) {
        const struct position_part *part = &position->parts[i];
        const uint64_t id = mysql_position_server_id(part);

        if (id > 0 && id < MYSQL_GTID_ORIGIN_ID &&
            part == mysql_position_head(position, part->author) &&
            part->last > position_last(baseline, part->author))
            return true;
    }
    return false;
}

void mysql_errant_detect(const struct ocf *ocf, const struct mysql_conn *conn,
                         struct driver_status *status)
{
    struct position baseline = {0};
    bool known = read_baseline(ocf, &baseline);

    if (mysql_conn_is_mariadb(conn)) {
        status->stray =
            mysql_position_is_stray(&status->position) &&
            !(known && has_manual_write(&status->position, &baseline));
        status->foreign = !status->stray && known &&
                          !position_has(&baseline, &status->position);
    } else if (known && has_errant(conn, &baseline)) {
        const char *uuid = baseline.parts[0].author;
        uint64_t last =
            mysql_gtid_set_highest(mysql_conn_text(conn, "all_gtids"), uuid);

        if (last > 0)
            position_add(&status->position, uuid, last);
        status->stray = is_own(conn, &baseline);
        status->foreign = !status->stray;
    }
}

bool mysql_errant_is_beyond(const struct ocf *ocf,
                            const struct mysql_conn *conn,
                            struct position_part *baseline)
{
    struct position noted;

    if (!read_baseline(ocf, &noted) || !has_errant(conn, &noted))
        return false;
    *baseline = noted.parts[0];
    return true;
}

bool mysql_errant_is_promoted(const struct ocf *ocf, struct mysql_conn *conn)
{
    if (mysql_conn_is_mariadb(conn))
        return mysql_dialect_state(conn) &&
               mysql_position_is_term_id(mysql_conn_number(conn, "id"));
    return !mysql_paths_has(ocf, MYSQL_IN_DATA, BASELINE) &&
           mysql_source_query(conn) && *mysql_source_host(conn) == '\0';
}

int mysql_errant_note_filter(const struct ocf *ocf,
                             const struct mysql_conn *conn)
{
    const char *filter = mysql_source_filter(conn);

    if (filter == NULL || mysql_paths_has(ocf, MYSQL_IN_DATA, FILTERED) ||
        (!mysql_crash_marker_exists(ocf) &&
         mysql_source_is_stopped(conn, "SQL")))
        return 0;
    ocf_log(
        ocf, LOG_WARNING,
        "this standby replicated with the filter %s and may lack rows, so it "
        "will be rebuilt. If the filter is in the configuration, remove it",
        filter);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, FILTERED, filter);
}

/*
 * Whether the server has GTIDs that it neither had before nor received.
 * Replication goes on, so the executed GTIDs are read first: in the other
 * order, a write that arrives in between would look unreceived. The server's
 * own UUID is left out, because the baseline covers it.
 */
static bool has_unreceived(struct mysql_conn *conn, const char *followed)
{
    const char *before = strchr(followed, ' ');

    return before != NULL &&
           mysql_conn_exec(conn, "SET @executed=@@GLOBAL.gtid_executed") &&
           mysql_source_query(conn) && *mysql_source_host(conn) != '\0' &&
           mysql_conn_exec(conn,
                           "SELECT @@server_uuid AS id, @executed AS executed, "
                           "GTID_SUBTRACT(@executed, CONCAT_WS(',', %s, %s, "
                           "CONCAT(@@server_uuid, ':1-9223372036854775806'), "
                           "@@GLOBAL.gtid_purged)) AS unreceived",
                           mysql_conn_quote(conn, before + 1),
                           mysql_conn_quoted(conn, "Retrieved_Gtid_Set")) &&
           strncmp(followed, mysql_conn_text(conn, "id"),
                   (size_t)(before - followed)) == 0 &&
           mysql_gtid_set_has_unpromoted(mysql_conn_text(conn, "unreceived"),
                                         mysql_conn_text(conn, "executed"));
}

int mysql_errant_note_replay(const struct ocf *ocf, struct mysql_conn *conn)
{
    static char followed[MYSQL_GTID_SET_BYTES];

    if (mysql_conn_is_mariadb(conn) ||
        mysql_paths_has(ocf, MYSQL_IN_DATA, FILTERED))
        return 0;
    mysql_paths_read(ocf, MYSQL_IN_RUN, FOLLOWED, followed, sizeof followed);
    if (!has_unreceived(conn, followed))
        return 0;
    ocf_log(ocf, LOG_WARNING,
            "this standby has transactions that it did not receive from the "
            "primary, so it will be rebuilt: %.200s",
            mysql_conn_text(conn, "unreceived"));
    return mysql_paths_write(ocf, MYSQL_IN_DATA, FILTERED, "gtid_next");
}

int mysql_errant_note_unlogged(const struct ocf *ocf)
{
    ocf_log(ocf, LOG_WARNING,
            "an errant transaction has kept this standby from logging a change "
            "that cannot be rolled back, so it will be rebuilt");
    return mysql_paths_write(ocf, MYSQL_IN_DATA, FILTERED, "unlogged");
}

bool mysql_errant_is_marked(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, FILTERED);
}

int mysql_errant_note_gap(const struct ocf *ocf, const char *author,
                          uint64_t number)
{
    ocf_log(ocf, LOG_WARNING,
            "the errant transaction %s-%" PRIu64
            " has displaced a replicated transaction with that number, so this "
            "standby will be rebuilt",
            author, number);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, FILTERED, "gap");
}

bool mysql_errant_has_gap(const struct ocf *ocf)
{
    char why[64];

    return mysql_paths_read(ocf, MYSQL_IN_DATA, FILTERED, why, sizeof why) &&
           strcmp(why, "gap") == 0;
}

void mysql_errant_add_filtered(const struct ocf *ocf,
                               struct driver_status *status)
{
    if (status->stray || status->foreign ||
        !mysql_paths_has(ocf, MYSQL_IN_DATA, FILTERED))
        return;
    position_add(&status->position, "filtered", 1);
    status->stray = true;
}

bool mysql_errant_end_filtered(const struct database *database,
                               struct mysql_conn *conn)
{
    struct driver_status status = {.writable = false};

    if (!mysql_paths_has(database->ocf, MYSQL_IN_DATA, FILTERED))
        return true;
    if (!mysql_dialect_state(conn))
        return false;
    if (!mysql_dialect_position(conn, &status.position))
        return true;
    mysql_errant_detect(database->ocf, conn, &status);
    return status.stray || status.foreign ||
           (mysql_read_only_release(database, conn) &&
            mysql_adoption_empty_write(conn));
}

static void write_baseline(const struct ocf *ocf,
                           const struct position *position)
{
    const struct smallfile_dir data =
        mysql_user_dir(ocf, mysql_paths_datadir(ocf));
    char text[POSITION_TEXT_BYTES];
    int error;

    position_print(position, text);
    error = smallfile_write(&data, BASELINE, text);
    if (error != 0)
        ocf_log(ocf, LOG_WARNING, "cannot write %s: %s", BASELINE,
                strerror(error));
}

static uint64_t read_retired(const struct ocf *ocf, const char *uuid)
{
    char text[POSITION_TEXT_BYTES];
    struct position retired;

    return mysql_paths_read(ocf, MYSQL_IN_RUN, RETIRED, text, sizeof text) &&
                   position_parse(text, &retired)
               ? position_last(&retired, uuid)
               : 0;
}

int mysql_errant_retire(const struct ocf *ocf, const struct mysql_conn *conn,
                        const char *author, uint64_t last)
{
    char text[POSITION_TEXT_BYTES];

    if (mysql_conn_is_mariadb(conn) || read_retired(ocf, author) >= last)
        return 0;
    snprintf(text, sizeof text, "%s:%" PRIu64, author, last);
    return mysql_paths_write(ocf, MYSQL_IN_RUN, RETIRED, text);
}

/*
 * The baseline may name the UUID from before a restart. It then moves to the
 * new UUID, with the number 0: that one has not been promoted, so each of its
 * writes is errant.
 */
void mysql_errant_after_drop(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct position baseline, now = {0};

    if (mysql_conn_is_mariadb(conn) || !read_baseline(ocf, &baseline) ||
        !mysql_dialect_state(conn) || is_own(conn, &baseline) ||
        has_errant(conn, &baseline))
        return;
    position_add(&now, mysql_conn_text(conn, "id"), 0);
    write_baseline(ocf, &now);
}

/*
 * Gives the numbers of dropped GTIDs to empty transactions (see
 * mysql_errant_retire). These are logged after the term's mark, as a primary's
 * writes are.
 */
static bool use_retired(const struct ocf *ocf, struct mysql_conn *conn,
                        uint64_t term)
{
    char uuid[POSITION_AUTHOR_BYTES], gtid[POSITION_TEXT_BYTES];

    if (!mysql_paths_has(ocf, MYSQL_IN_RUN, RETIRED))
        return true;
    if (!mysql_dialect_state(conn))
        return false;
    snprintf(uuid, sizeof uuid, "%s", mysql_conn_text(conn, "id"));
    const uint64_t last = read_retired(ocf, uuid);
    uint64_t used =
        mysql_gtid_set_highest(mysql_conn_text(conn, "all_gtids"), uuid);
    bool ok = used >= last || mysql_dialect_mysql.begin_term(conn, term);

    while (ok && used < last) {
        snprintf(gtid, sizeof gtid, "%s:%" PRIu64, uuid, ++used);
        ok = mysql_dialect_mysql_log_empty(conn, gtid);
    }
    return ok;
}

/*
 * Whether the binary log has a write that replication has not brought. A
 * standby logs only what it replicates, so its newest write should be the last
 * one applied. After a crash the two positions may differ, but they still have
 * the same server_id, or a primary's in a new domain.
 */
static bool has_logged_more(const struct position *logged,
                            const struct position *applied)
{
    for (size_t i = 0; i < logged->count; i++) {
        const struct position_part *own = &logged->parts[i],
                                   *theirs = mysql_position_head(applied,
                                                                 own->author);
        uint64_t id = mysql_position_server_id(own);

        if (id == 0 || own != mysql_position_head(logged, own->author))
            continue;
        if (theirs == NULL ? !mysql_position_is_term_id(id)
                           : own->last > theirs->last &&
                                 strcmp(own->author, theirs->author) != 0)
            return true;
    }
    return false;
}

int mysql_errant_resume(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct position applied, logged;
    const char *own, *theirs;

    if (!mysql_conn_exec(conn, "SELECT @@gtid_binlog_pos AS logged, "
                               "@@gtid_slave_pos AS applied"))
        return 1;
    own = mysql_conn_text(conn, "logged");
    theirs = mysql_conn_text(conn, "applied");
    if (!mysql_position_parse(own, own, &logged) ||
        !mysql_position_parse(theirs, theirs, &applied) || applied.count == 0 ||
        !has_logged_more(&logged, &applied))
        return mysql_errant_follow(ocf, conn);
    write_baseline(ocf, &applied);
    return 0;
}

int mysql_errant_stop(const struct ocf *ocf, struct mysql_conn *conn)
{
    return mysql_conn_is_mariadb(conn) ? mysql_errant_resume(ocf, conn)
                                       : mysql_errant_note_replay(ocf, conn);
}

void mysql_errant_demote(const struct ocf *ocf, struct mysql_conn *conn)
{
    struct position baseline = {0}, now = {0};
    bool known = read_baseline(ocf, &baseline);

    if (!mysql_dialect_state(conn))
        return;
    if (mysql_conn_is_mariadb(conn)) {
        if (known || !mysql_dialect_position(conn, &now))
            return;
    } else {
        if (known && (is_own(conn, &baseline) || has_errant(conn, &baseline)))
            return;
        position_add(&now, mysql_conn_text(conn, "id"),
                     written(conn, mysql_conn_text(conn, "id")));
    }
    /* With sync=async, commits may not be flushed. A power cut could then lose writes that the
     * baseline and the record include, which would look like a restore from backup. */
    if (!mysql_param_is_semi(ocf))
        mysql_conn_exec(conn, "FLUSH LOCAL BINARY LOGS, ENGINE LOGS");
    write_baseline(ocf, &now);
}

int mysql_errant_follow(const struct ocf *ocf, struct mysql_conn *conn)
{
    if (mysql_conn_is_mariadb(conn))
        return mysql_skipped_rebase(ocf) != 0 ||
               mysql_paths_remove(ocf, MYSQL_IN_DATA, BASELINE) != 0;
    return mysql_paths_write(
        ocf, MYSQL_IN_RUN, FOLLOWED,
        mysql_conn_exec(conn, "SELECT CONCAT(@@server_uuid, ' ', "
                              "@@GLOBAL.gtid_executed) AS text")
            ? mysql_conn_text(conn, "text")
            : NULL);
}

/* Errant writes that the administrator has adopted become part of the new term's history, so
 * later positions must still include their UUID. */
int mysql_errant_promote(const struct ocf *ocf, struct mysql_conn *conn,
                         uint64_t term)
{
    struct position baseline = {0};

    if (mysql_skipped_rebase(ocf) != 0)
        return 1;
    if (!mysql_conn_is_mariadb(conn) && term > 1 &&
        read_baseline(ocf, &baseline) && mysql_dialect_state(conn) &&
        !is_own(conn, &baseline) && has_errant(conn, &baseline) &&
        !mysql_dialect_mysql_mark(conn, baseline.parts[0].author, term - 1))
        return OCF_FAIL(ocf, 1, "cannot make the server read-write: %s",
                        mysql_conn_error(conn));
    if (mysql_paths_remove(ocf, MYSQL_IN_DATA, FILTERED) != 0 ||
        mysql_paths_remove(ocf, MYSQL_IN_DATA, BASELINE) != 0)
        return 1;
    return use_retired(ocf, conn, term)
               ? 0
               : OCF_FAIL(ocf, 1, "cannot write to the binary log: %s",
                          mysql_conn_error(conn));
}
