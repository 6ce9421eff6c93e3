#include "agents/database/pgsql/replication/retention.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "agents/database/pgsql/server/config.h"
#include "agents/database/pgsql/server/full_disk.h"
#include "agents/database/pgsql/server/standby_settings.h"

enum {
    MB = 1 << 20,
    DEFAULT_MB = 1024, /* as in `hotwarm-postgresql run` */
    /*
     * The reserve is at most a tenth of the disk. With that much free, the
     * precondition disk-space still holds.
     */
    RESERVE_MB = 10 * 1024,
    SWITCHOVER_MB = 64, /* a shutdown must not remove what the standbys need */
    LAG_FACTOR = 8,
    DELAY_FACTOR = 3,
    WAIT_MS = 5000
};

/* Sizes are in MB. */
struct limits {
    int64_t now, configured, least, most;
    bool fixed, capped, overridden;
    bool unread; /* the files have a syntax error */
    struct pgsql_full_disk_wal wal;
};

/* --- the limits --- */

/* `theirs` is the administrator's value, as it is spelled in the files. */
static const char settings[] =
    "SELECT setting AS now, (source = 'command line')::int AS fixed, "
    "current_setting('hotwarm.saved_wal_keep_size', true) AS saved, "
    "current_setting('max_wal_size') AS cycle, "
    "current_setting('max_slot_wal_keep_size') AS cap, f.* FROM "
    "pg_show_all_settings(), (SELECT count(*) FILTER (WHERE sourcefile LIKE "
    "'%/" PGSQL_PATHS_AUTO_CONF "') AS lines, (array_agg(setting ORDER BY "
    "sourcefile LIKE '%/" PGSQL_PATHS_AUTO_CONF "' DESC, name ~ '^hotwarm', "
    "seqno DESC) FILTER (WHERE lower(name) IN ('wal_keep_size', "
    "'hotwarm.saved_wal_keep_size') AND setting !~ '^([+]|default)' "
    "AND " PGSQL_PATHS_NOT_REPEATED "))[1] AS theirs FROM "
    "pg_show_all_file_settings()) f WHERE name = 'wal_keep_size'";

static int64_t read_mb(const struct pgsql_conn *conn, const char *column)
{
    static const char units[] = "BkMGT";
    char *rest;
    double size = strtod(pgsql_conn_text(conn, column), &rest) / MB;
    const char *unit = strpbrk(rest, units);

    for (size_t i = 0; units[i] != (unit != NULL ? *unit : 'M'); i++)
        size *= 1024;
    return size >= 0 && size <= INT32_MAX ? (int64_t)size : -1;
}

/*
 * Returns a value just below `bound`, and keeps `now` if that is close enough.
 * The free space changes all the time, and each monitor would otherwise change
 * the setting.
 */
static int64_t steady(int64_t bound, int64_t now)
{
    return now <= bound && now >= bound - bound / 8 ? now : bound - bound / 16;
}

static bool read_limits(const struct pgsql_session *session,
                        struct limits *limits)
{
    struct pgsql_conn *conn = session->conn;
    const struct pgsql_full_disk_wal *wal = &limits->wal;

    if (!pgsql_full_disk_measure(&session->paths, &limits->wal) ||
        !pgsql_conn_query(conn, "%s", settings))
        return false;
    limits->now = read_mb(conn, "now");
    limits->fixed = pgsql_conn_number(conn, "fixed") == 1;
    limits->overridden = *pgsql_conn_text(conn, "saved") != '\0';
    limits->unread = pgsql_conn_number(conn, "lines") == 0;
    const char *column = !limits->unread      ? "theirs"
                         : limits->overridden ? "saved"
                                              : "now";
    const int64_t theirs = read_mb(conn, column), cap = read_mb(conn, "cap");
    const int64_t space = (wal->free_bytes + wal->bytes) / MB;
    const int64_t spare = space - read_mb(conn, "cycle") -
                          MIN(wal->disk_bytes / MB / 10, RESERVE_MB);

    limits->capped = cap >= 0 && cap <= limits->now;
    limits->configured =
        *pgsql_conn_text(conn, column) != '\0' ? theirs : DEFAULT_MB;
    limits->least =
        theirs > 0 ? theirs : MIN(DEFAULT_MB, steady(space / 4, limits->now));
    if (theirs <= 0 && cap >= 0)
        limits->least = MIN(limits->least, MAX(cap, SWITCHOVER_MB));
    limits->most =
        MIN(steady(spare / 2, limits->now), cap >= 0 ? cap : INT32_MAX);
    limits->most = MAX(limits->most, limits->least);
    if (limits->fixed)
        limits->configured = limits->least = limits->most = limits->now;
    return true;
}

static const char *name_limit(const struct limits *limits)
{
    if (limits->fixed)
        return "limit: wal_keep_size on the server's command line";
    if (limits->capped)
        return "limit: max_slot_wal_keep_size";
    if (limits->now >= limits->most)
        return "limit: the space on the disk of pg_wal";
    return limits->now == limits->configured
               ? "limit: wal_keep_size, which was not raised at that time"
               : "limit: the earlier space on the disk of pg_wal, or a burst "
                 "between two monitors";
}

/* --- the members --- */

/*
 * How many bytes of this server's WAL the member needs. A diverged member needs
 * them from the fork on: for its rewind, it has the earlier WAL itself.
 */
static int64_t measure(const struct position *own,
                       const struct retention_member *member, uint64_t oldest)
{
    for (size_t i = 0; i < own->count; i++) {
        const struct position_part *part =
            position_find(&member->position, own->parts[i].author);

        if (part == NULL)
            continue;
        const uint64_t from = MIN(part->last, own->parts[i].last);

        return from < oldest ? RETENTION_GONE
                             : (int64_t)(MAX(own->parts[0].last, from) - from);
    }
    return member->presence == RETENTION_AWAY && member->position.count > 0
               ? RETENTION_GONE
               : RETENTION_UNKNOWN;
}

static int64_t need_of(const struct retention_member *member,
                       const struct limits *limits)
{
    const int64_t ample =
        (member->delayed ? DELAY_FACTOR : LAG_FACTOR) * (member->kept / MB);

    if (member->presence == RETENTION_AWAY && member->kept < 0)
        return 0;
    if (member->presence != RETENTION_FOLLOWS)
        return limits->most;
    return limits->now >= ample / 2 && limits->now <= ample * 4 ? limits->now
                                                                : ample;
}

static int64_t choose(const struct retention *retention,
                      const struct limits *limits)
{
    int64_t mb = retention->known ? 0 : limits->now;

    for (size_t i = 0; i < retention->count; i++)
        mb = MAX(mb, need_of(&retention->members[i], limits));
    return MAX(limits->least, MIN(mb, limits->most));
}

/* --- the setting --- */

/*
 * Starts a checkpoint, because only that removes WAL. The agent does not wait
 * for it: the checkpoint goes on after the connection is closed.
 */
static void free_space(const struct pgsql_session *session)
{
    char why[PGSQL_CONN_WHY_BYTES];
    struct pgsql_conn *conn = pgsql_session_connect(session, "postgres", why);

    if (conn != NULL)
        pgsql_conn_send(conn, "CHECKPOINT");
    pgsql_conn_close(conn);
}

static void change(struct pgsql_session *session, struct limits *limits,
                   int64_t mb)
{
    const bool overrides = mb != limits->configured;
    const int64_t before = limits->now;

    /*
     * Even if the file needs no change, the server may need a reload, because
     * an earlier monitor may have ended between the two.
     */
    if (!pgsql_standby_settings_keep_wal(session, overrides ? mb : -1) &&
        (overrides ? mb == before : !limits->overridden))
        return;
    if (!pgsql_session_reload(session) || !read_limits(session, limits) ||
        limits->now == before)
        return;
    ocf_log(session->ocf, LOG_INFO,
            "keeping up to %" PRId64 " MB of WAL for other members",
            limits->now);
    if (limits->now < before && limits->wal.free_bytes < limits->wal.bytes / 2)
        free_space(session);
}

void pgsql_retention_tend(void *context, struct retention *retention)
{
    struct pgsql_session *session = context;
    struct limits limits;

    if (session->conn == NULL)
        return;
    pgsql_conn_set_deadline(
        session->conn,
        budget_within_ms(session->database, BUDGET_WAIT, WAIT_MS));
    if (!read_limits(session, &limits))
        return;
    retention->limit = name_limit(&limits);
    for (size_t i = 0; i < retention->count; i++)
        retention->members[i].kept =
            measure(retention->own, &retention->members[i], limits.wal.oldest);
    if (limits.unread && choose(retention, &limits) != limits.now &&
        pgsql_config_prepare_reload(&session->paths, session->conn))
        read_limits(session, &limits);
    if (!limits.unread)
        change(session, &limits, choose(retention, &limits));
    for (size_t i = 0; i < retention->count; i++) {
        struct retention_member *member = &retention->members[i];

        if (member->kept >= 0)
            member->room_bytes = MAX(0, limits.now * MB - member->kept);
    }
}

bool pgsql_retention_end(struct pgsql_session *session, int64_t *mb)
{
    struct limits limits;

    pgsql_standby_settings_keep_wal(session, -1);
    if (!read_limits(session, &limits))
        return false;
    *mb = limits.least;
    return true;
}
