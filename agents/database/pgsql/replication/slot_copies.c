#include "agents/database/pgsql/replication/slot_copies.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "agents/database/pgsql/replication/slot_frozen.h"
#include "agents/database/pgsql/replication/slot_list.h"
#include "agents/database/pgsql/report/check.h"
#include "agents/database/pgsql/server/installation.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/script.h"
#include "lib/buf.h"

enum {
    NAME_BYTES = 64,
    TEXT_BYTES = 512,
    NAMES_BYTES = 4096,
    QUERY_MS = 5000,
    MOVE_MS = 20000, /* for moving fetched WAL to pg_wal, at least */
    GAP_BYTES = 64 << 20,
    FILES_BYTES = 1 << 20, /* of snapshots and mappings, at most */
    STORED_BYTES = 8 << 20 /* fits into a row of conn.h */
};

#define FETCHED PGSQL_FILE("wal")

/* A number in a slot's state file, which has the machine's byte order. The file can be older than
 * pg_replication_slots. The offsets are those of ReplicationSlotOnDisk. */
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
#define SIGNIFICANT_FIRST "DESC"
#else
#define SIGNIFICANT_FIRST "ASC"
#endif
#define FIELD(at, bytes)                                                       \
    "(SELECT ('x' || lpad(string_agg(encode(substr(state, " #at " + i, 1), "   \
    "'hex'), '' ORDER BY i " SIGNIFICANT_FIRST "), 16, '0'))::bit(64)::int8 "  \
    "FROM generate_series(1, " #bytes ") i)"
#define PERSISTENCY FIELD(84, 4)
#define CATALOG_XMIN FIELD(92, 4)
#define RESTART_LSN FIELD(96, 8)

#define SEGMENT_BYTES "pg_size_bytes(current_setting('wal_segment_size'))"

/* The name of the WAL file with the byte `lsn`, without the timeline. */
#define SEGMENT_OF_LSN                                                         \
    "upper(lpad(to_hex(lsn >> 32), 8, '0') || lpad(to_hex((lsn & "             \
    "4294967295) / " SEGMENT_BYTES "), 8, '0'))"

/* Defines `slots` and `copies`, for the slots that meet a condition. The latter has one
 * text, with a line "KIND NAME SEGMENT BASE64" for each file. KIND is an expression (%s).
 * Without the snapshot, decoding would skip transactions until it has built a new one. */
#define COPIES(condition)                                                      \
    "WITH files AS MATERIALIZED (SELECT *, pg_read_binary_file("               \
    "'pg_replslot/' || slot_name || '/state', 0, 100000, true) AS state "      \
    "FROM pg_replication_slots WHERE NOT temporary AND wal_status IS "         \
    "DISTINCT FROM 'lost' AND NOT " PGSQL_SLOT_OF_AGENT " AND (slot_type = "   \
    "'physical' OR confirmed_flush_lsn IS NOT NULL) AND " condition "), "      \
    "slots AS (SELECT %s AS kind, slot_type, slot_name::text AS name, state, " \
    "nullif(" RESTART_LSN ", 0) AS lsn, " CATALOG_XMIN "::text::xid AS "       \
    "needs FROM files WHERE " PERSISTENCY " = 0 AND state IS NOT NULL), "      \
    "lines (kind, name, segment, content) AS (SELECT kind, name, "             \
    "coalesce(" SEGMENT_OF_LSN ", '-'), CASE WHEN kind = "                     \
    "'lost' THEN '' ELSE state END FROM slots UNION SELECT 'snapshot', "       \
    "file, '-', pg_read_binary_file('pg_logical/snapshots/' || file || "       \
    "'.snap', 0, 100000000, true) FROM slots, upper(to_hex(lsn >> 32) || '-' " \
    "|| to_hex(lsn & 4294967295)) file WHERE kind IN ('logical', 'newer') "    \
    "UNION SELECT 'mapping', file, '-', pg_read_binary_file("                  \
    "'pg_logical/mappings/' || file, 0, 100000000, true) FROM pg_ls_dir("      \
    "'pg_logical/mappings', true, false) file WHERE EXISTS (SELECT FROM "      \
    "slots WHERE kind IN ('logical', 'newer'))), "                             \
    "copies AS (SELECT string_agg(concat_ws(' ', kind, name, segment, "        \
    "replace(encode(content, 'base64'), chr(10), '')) || chr(10), '' ORDER "   \
    "BY kind, name) AS text FROM lines WHERE content IS NOT NULL) "

/* The stored text, or NULL: a line with the timeline, then the copies. Takes the role. */
#define STORED                                                                 \
    "(SELECT substr(c, 15) FROM pg_db_role_setting, unnest(setconfig) c "      \
    "WHERE c ^@ 'hotwarm.slots=' AND setrole = to_regrole(quote_ident('%s')) " \
    "AND setdatabase = (SELECT oid FROM pg_database WHERE datname = "          \
    "'template0'))"

/* Defines `stored`, with a row for each of its lines. Takes the role. */
#define STORED_LINES                                                           \
    "WITH stored AS (SELECT line, split_part(line, ' ', 1) AS kind, "          \
    "split_part(line, ' ', 2) AS name, substring(line FROM '^[^ ]+ [^ ]+ "     \
    "([0-9A-F]{16}) ') "                                                       \
    "AS segment FROM string_to_table(" STORED ", chr(10)) line WHERE line <> " \
    "'') "

/*
 * Adds to STORED_LINES `kept`, the lines whose WAL a standby keeps. Copies from
 * an earlier timeline are left out. A new primary replaces those at once,
 * unless its agent does not know stored copies, and then they would retain WAL
 * for ever.
 */
#define KEPT                                                                   \
    ", kept AS (SELECT * FROM stored WHERE (SELECT ('x' || "                   \
    "name)::bit(32)::int "                                                     \
    "FROM stored WHERE kind = 'timeline') >= (SELECT timeline_id FROM "        \
    "pg_control_checkpoint())) "

/* Where the oldest segment in `kept` begins, or NULL. */
#define OLDEST_KEPT                                                            \
    "(SELECT (left(s, 8) || '/0')::pg_lsn + ('x' || right(s, "                 \
    "8))::bit(32)::int8 * " SEGMENT_BYTES " FROM (SELECT "                     \
    "min(segment COLLATE \"C\") AS s FROM kept) oldest)"

/* The first segment that the keeper holds. */
#define KEEPER_SEGMENT                                                         \
    "(SELECT " SEGMENT_OF_LSN " FROM pg_replication_slots, "                   \
    "int8(restart_lsn - '0/0') lsn WHERE slot_name = 'hotwarm_keeper')"

#define ANCHORS                                                                \
    "FROM pg_replication_slots WHERE slot_name ~ '^hotwarm_anchor_[0-9]+$'"

static const char *role_of(const struct pgsql_session *session)
{
    return ocf_text(session->ocf, PGSQL_REPUSER);
}

/*
 * Logs a warning only when its text changes, because each monitor would repeat
 * it. An empty `detail` means that the condition has ended.
 */
static void warn_once(const struct pgsql_session *session, const char *what,
                      const char *detail)
{
    char text[2 * TEXT_BYTES] = "";

    if (*detail != '\0')
        snprintf(text, sizeof text, "%s: %s", what, detail);
    if (pgsql_paths_note(&session->paths, PGSQL_FILE("slots.warned"), text) &&
        *text != '\0')
        ocf_log(session->ocf, LOG_WARNING, "%s", text);
}

/*
 * Makes the server cancel a slow statement, which leaves the connection usable.
 * The caller resets the limit afterwards.
 */
#define TIME_LIMIT "SET statement_timeout = 5000"

static void drop_fetched(const struct pgsql_session *session)
{
    if (pgsql_paths_has(&session->paths, FETCHED))
        PGSQL_SCRIPT(&session->paths, "drop_wal", session->paths.data);
}

/* --- the primary --- */

/* Defines `fresh`, the text to store. The slots of the cluster's standbys are left out. Takes
 * pgsql_session_node_senders and KIND: with no anchor, logical slots are only named. */
#define FRESH                                                                  \
    COPIES("coalesce(active_pid, 0) NOT IN (%s)")                              \
    ", fresh AS (SELECT 'timeline ' || left(pg_walfile_name("                  \
    "pg_current_wal_insert_lsn()), 8) || chr(10) || text AS text FROM "        \
    "copies) "
#define KIND(anchored)                                                         \
    ((anchored) ? "slot_type" : "replace(slot_type, 'logical', 'lost')")

/*
 * Stores the copies in the catalog. `anchor` is the name of the anchor that
 * protects them, or "". It fails if a slot needs older catalog rows than that
 * anchor keeps.
 */
static bool write_copies(struct pgsql_session *session, const char *anchor)
{
    return pgsql_conn_query(
        session->conn,
        "DO $hotwarm$ DECLARE new text; behind bool; BEGIN SET LOCAL "
        "lock_timeout = '1s'; " FRESH
        "SELECT text, EXISTS (SELECT FROM slots WHERE "
        "kind = 'logical' AND age(needs) > (SELECT age(catalog_xmin) " ANCHORS
        " AND slot_name = '%s')) INTO new, behind FROM fresh; IF behind THEN "
        "RAISE 'a slot has just moved'; END IF; IF new IS DISTINCT FROM " STORED
        " THEN EXECUTE format('ALTER ROLE %%I IN DATABASE template0 SET "
        "hotwarm.slots = %%s', '%s', coalesce(quote_literal(new), 'DEFAULT')); "
        "END IF; END $hotwarm$",
        pgsql_session_node_senders(session), KIND(*anchor != '\0'), anchor,
        role_of(session), role_of(session));
}

/*
 * Drops all anchors but one. `kept` is an SQL expression for that one's name.
 */
static bool drop_anchors(struct pgsql_conn *conn, const char *kept)
{
    return pgsql_conn_query(
        conn,
        "SELECT pg_drop_replication_slot(slot_name) " ANCHORS
        " AND slot_name IS DISTINCT FROM %s",
        kept);
}

/*
 * Duplicates the oldest logical slot, and sets `anchor` to the new name; to ""
 * if there is no logical slot, and after a failure. The session allows pgoutput
 * for itself, because the administrator's output_plugin_libraries may not.
 */
static bool create_anchor(struct pgsql_conn *conn, char anchor[NAME_BYTES])
{
    bool good = pgsql_conn_query(
        conn,
        "DO $$ BEGIN PERFORM set_config('output_plugin_libraries', 'pgoutput', "
        "true) WHERE current_setting('output_plugin_libraries', true) IS NOT "
        "NULL; END $$; "
        "SELECT (pg_copy_logical_replication_slot(slot_name, "
        "('hotwarm_anchor_' || to_char(now(), 'YYYYMMDDHH24MISSMS'))::name, "
        "false, 'pgoutput')).slot_name AS anchor FROM (SELECT slot_name FROM "
        "pg_replication_slots WHERE confirmed_flush_lsn IS NOT NULL AND "
        "wal_status <> 'lost' AND " PGSQL_SLOT_OF_USER
        " ORDER BY age(catalog_xmin) DESC LIMIT 1) oldest");

    snprintf(anchor, NAME_BYTES, "%s",
             good ? pgsql_conn_text(conn, "anchor") : "");
    return good;
}

static bool replace_copies(struct pgsql_session *session, bool fit)
{
    struct pgsql_conn *conn = session->conn;
    char anchor[NAME_BYTES], kept[2 * NAME_BYTES + 4];

    if (!fit)
        return write_copies(session, "") && drop_anchors(conn, "NULL");
    /*
     * An interrupted call leaves two anchors. The older one stays, because it
     * protects both the old and the new copies.
     */
    if (!drop_anchors(conn, "(SELECT slot_name " ANCHORS " AND wal_status <> "
                            "'lost' ORDER BY age(catalog_xmin) DESC LIMIT 1)"))
        return false;
    /*
     * If no slot is free for a second anchor, the agent has to drop the first.
     * It removes the logical copies before that, so that none is ever stored
     * without an anchor.
     */
    if (!create_anchor(conn, anchor) &&
        !(write_copies(session, "") && drop_anchors(conn, "NULL") &&
          create_anchor(conn, anchor)))
        return false;
    return write_copies(session, anchor) &&
           drop_anchors(conn, pgsql_conn_quote(anchor, kept));
}

/* Sets `fit` to whether the files of the logical slots are small enough to be stored. */
static bool measure_files(struct pgsql_conn *conn, bool *fit)
{
    bool good = pgsql_conn_query(
        conn,
        "SELECT (SELECT coalesce(sum(size), 0) FROM pg_ls_logicalmapdir()) + "
        "count(*) * (SELECT coalesce(max(size), 0) FROM "
        "pg_ls_logicalsnapdir()) "
        "AS bytes FROM pg_replication_slots WHERE slot_type = 'logical' "
        "AND " PGSQL_SLOT_OF_USER " HAVING count(*) > 0");

    *fit = !good || pgsql_conn_number(conn, "bytes") <= FILES_BYTES;
    return good;
}

/* Copies that cannot be updated would retain WAL for ever, on every node. */
static void drop_outdated(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;

    if (PGSQL_CONN_HOLDS(conn,
                         STORED_LINES KEPT
                         "SELECT (coalesce(min(restart_lsn) FILTER (WHERE "
                         "NOT " PGSQL_SLOT_OF_AGENT
                         "), pg_current_wal_lsn()) - least(" OLDEST_KEPT
                         ", min(restart_lsn) FILTER (WHERE slot_name ~ "
                         "'^hotwarm_(anchor_[0-9]+|keeper)$')) > pg_size_bytes("
                         "current_setting('max_wal_size'))) FROM "
                         "pg_replication_slots",
                         role_of(session)) &&
        pgsql_conn_query(
            conn,
            "DO $hotwarm$ BEGIN EXECUTE format('ALTER ROLE %%I IN DATABASE "
            "template0 SET hotwarm.slots = %%L', '%s', (SELECT coalesce("
            "string_agg('lost ' || slot_name || chr(10), ''), '') FROM "
            "pg_replication_slots WHERE " PGSQL_SLOT_OF_USER
            ")); END $hotwarm$",
            role_of(session)))
        pgsql_conn_query(conn,
                         "SELECT pg_drop_replication_slot(slot_name) FROM "
                         "pg_replication_slots WHERE slot_name ~ "
                         "'^hotwarm_(anchor_[0-9]+|keeper)$'");
}

static bool update_copies(struct pgsql_session *session, bool fit)
{
    struct pgsql_conn *conn = session->conn;
    bool good = pgsql_conn_query(
        conn,
        FRESH
        "SELECT (text IS NOT DISTINCT FROM " STORED
        " AND (SELECT coalesce(sum(CASE wal_status WHEN 'lost' THEN 2 ELSE 1 "
        "END), 0) " ANCHORS ") = EXISTS (SELECT FROM slots WHERE kind = "
        "'logical')::int)::int AS same, (SELECT "
        "count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots "
        "WHERE slot_name = 'hotwarm_keeper') FROM fresh",
        pgsql_session_node_senders(session), KIND(fit), role_of(session));

    return good && (pgsql_conn_number(conn, "same") == 1 ||
                    replace_copies(session, fit));
}

/*
 * Logs each consumer that has resumed beyond the gap, and so may have skipped
 * transactions. The server shows the position that a consumer has asked for
 * only in the text of its command.
 */
static bool check_consumers(struct pgsql_session *session)
{
    struct pgsql_conn *conn = session->conn;
    char awaited[NAMES_BYTES], quoted[2 * NAMES_BYTES + 4];

    if (!smallfile_read(&session->paths.dir, PGSQL_FILE("slots.awaited"),
                        awaited, sizeof awaited))
        return true;
    if (!pgsql_conn_query(
            conn,
            "WITH s AS (SELECT slot_name, words[1]::pg_lsn AS gap, "
            "confirmed_flush_lsn AS confirmed, substring(query FROM "
            "'(?i)^START_REPLICATION .* LOGICAL +([0-9A-F]+/[0-9A-F]+)')"
            "::pg_lsn AS asked FROM string_to_array(%s, ' ') words, "
            "pg_replication_slots LEFT JOIN pg_stat_activity ON pid = "
            "active_pid WHERE slot_name = ANY (words)) SELECT min(gap) AS gap, "
            "string_agg(slot_name || ' at ' || asked, ', ') FILTER (WHERE "
            "asked > gap) AS beyond, min(gap) || ' ' || string_agg(slot_name, "
            "' ') FILTER (WHERE asked IS NULL AND confirmed <= gap) AS rest "
            "FROM s",
            pgsql_conn_quote(awaited, quoted)))
        return false;
    if (*pgsql_conn_text(conn, "beyond") != '\0')
        ocf_log(session->ocf, LOG_ERR,
                "consumers may have skipped transactions: this primary's begin "
                "at %s, and they resumed later (%s). Compare their data, or "
                "resynchronize them",
                pgsql_conn_text(conn, "gap"), pgsql_conn_text(conn, "beyond"));
    if (*pgsql_conn_text(conn, "rest") == '\0')
        smallfile_remove(&session->paths.dir, PGSQL_FILE("slots.awaited"));
    else
        pgsql_paths_note(&session->paths, PGSQL_FILE("slots.awaited"),
                         pgsql_conn_text(conn, "rest"));
    return true;
}

void pgsql_slot_copies_store(struct pgsql_session *session)
{
    static const char warning[] = "a failover may lose replication slots";
    struct pgsql_conn *conn = session->conn;
    bool fit, good = pgsql_conn_query(
                  conn,
                  "SELECT (NOT pg_is_in_recovery() AND (EXISTS (SELECT "
                  "FROM pg_get_replication_slots()) OR " STORED
                  " IS NOT NULL))::int AS some",
                  role_of(session));

    if (!pgsql_paths_has(&session->paths, "standby.signal"))
        drop_fetched(session);
    if (!good || pgsql_conn_number(conn, "some") == 0) {
        warn_once(session, warning, good ? "" : pgsql_conn_error(conn));
        return;
    }
    if (!pgsql_installation_is_tested(&session->paths)) {
        warn_once(session, warning,
                  PGSQL_CONN_HOLDS(
                      conn,
                      "SELECT count(*) = 0 FROM pg_replication_slots s "
                      "WHERE " PGSQL_SLOT_OF_USER
                      " AND NOT (to_jsonb(s) @> '{\"failover\": true}' AND "
                      "current_setting('sync_replication_slots', true) = 'on')")
                      ? ""
                      : PGSQL_INSTALLATION_UNTESTED
                      ": use failover slots and sync_replication_slots");
        drop_outdated(session);
    } else if (pgsql_conn_query(conn, TIME_LIMIT) &&
               measure_files(conn, &fit) && update_copies(session, fit) &&
               check_consumers(session)) {
        warn_once(session, warning,
                  fit ? "" : "the files in pg_logical are too large to copy");
    } else {
        warn_once(session, warning, pgsql_conn_error(conn));
        drop_outdated(session);
    }
    pgsql_conn_query(conn, "RESET statement_timeout");
}

/* --- a standby --- */

/*
 * Creates, advances or drops the keeper, so that it holds the WAL that the
 * stored copies need. A new keeper starts at the last restartpoint. The agent
 * advances it even to its present position, because
 * idle_replication_slot_timeout would otherwise invalidate it.
 */
static bool move_keeper(struct pgsql_session *session)
{
    return pgsql_conn_query(
        session->conn,
        "DO $hotwarm$ DECLARE needed pg_lsn; held pg_lsn; BEGIN " STORED_LINES
            KEPT "SELECT " OLDEST_KEPT " INTO needed; "
        "PERFORM pg_drop_replication_slot(slot_name) FROM pg_replication_slots "
        "WHERE slot_name = 'hotwarm_keeper' AND (needed IS NULL OR restart_lsn "
        "IS NULL OR wal_status = 'lost'); "
        "SELECT restart_lsn INTO held FROM pg_replication_slots WHERE "
        "slot_name = 'hotwarm_keeper'; IF NOT FOUND AND needed IS NOT NULL "
        "THEN "
        "PERFORM pg_create_physical_replication_slot('hotwarm_keeper', true); "
        "ELSIF held <= pg_last_wal_replay_lsn() THEN PERFORM "
        "pg_replication_slot_advance('hotwarm_keeper', greatest(needed, "
        "held)); "
        "END IF; END $hotwarm$",
        role_of(session));
}

static bool fetch_older_wal(struct pgsql_session *session, const char *node)
{
    char conninfo[PGSQL_SESSION_CONNINFO_BYTES];
    struct pgsql_conn *conn = session->conn;
    const char *first, *end;

    if (!pgsql_conn_query(
            conn,
            STORED_LINES KEPT
            "SELECT (SELECT min(segment COLLATE \"C\") FROM kept) AS "
            "first, " KEEPER_SEGMENT
            " AS end, (SELECT min(substr(f, 9) COLLATE \"C\") FROM "
            "pg_ls_dir('" FETCHED
            "', true, false) f WHERE f ^@ '0') AS fetched",
            role_of(session)))
        return false;
    first = pgsql_conn_text(conn, "first");
    end = pgsql_conn_text(conn, "end");
    if (*first == '\0' || strcmp(first, end) >= 0) {
        drop_fetched(session);
    } else if (node != NULL &&
               strcmp(first, pgsql_conn_text(conn, "fetched")) != 0) {
        pgsql_session_conninfo(session, node, "hotwarm", conninfo);
        PGSQL_SCRIPT(&session->paths, "fetch_wal", session->paths.bin,
                     session->paths.data, conninfo, first, end);
    }
    return true;
}

/* The output plugin of a logical slot's `line`, from its state file. */
#define PLUGIN                                                                 \
    "split_part(encode(substr(decode(split_part(line, ' ', 4), 'base64'), "    \
    "130, 64), 'escape'), '\\000', 1)"

/* Why a consumer could not use the plugin `library` here, or NULL. A role may have its own list. */
#define PLUGIN_FAULT                                                           \
    "CASE WHEN NOT EXISTS (SELECT FROM "                                       \
    "string_to_table(" PGSQL_CHECK_LIBRARY_PATHS ", chr(10)) path WHERE "      \
    "(pg_stat_file(path, true)).size > 0) THEN 'is not installed' WHEN "       \
    "library <> ALL (regexp_split_to_array(current_setting("                   \
    "'output_plugin_libraries', true) || concat(',', (SELECT string_agg(c, "   \
    "',') FROM pg_db_role_setting, unnest(setconfig) c WHERE c ^@ "            \
    "'output_plugin_libraries=')), '[=,\" ]+')) THEN 'is not in "              \
    "output_plugin_libraries' END"

/*
 * Names the stored slots that a promotion of this node would lose, or that a
 * consumer could not use. Segments in pg_wal that are older than the keeper do
 * not count. A former primary has such segments, but the restart of a promotion
 * can remove them.
 */
static bool find_obstacles(struct pgsql_session *session)
{
    return pgsql_conn_query(
        session->conn,
        STORED_LINES KEPT
        "SELECT string_agg(name || ' (' || why || ')', ', ') AS slots, (SELECT "
        "name FROM kept WHERE segment IS NOT NULL ORDER BY segment COLLATE "
        "\"C\", name LIMIT 1) AS oldest FROM "
        "(SELECT name, CASE WHEN NOT EXISTS (SELECT FROM kept) THEN "
        "'its copy is from another timeline' WHEN kind = 'logical' AND "
        "current_setting("
        "'wal_level') <> 'logical' THEN 'wal_level is not logical' WHEN "
        "segment NOT IN (SELECT substr(f, 9) FROM unnest(ARRAY['pg_wal', "
        "'" FETCHED "']) d, pg_ls_dir(d, true, false) f WHERE d <> 'pg_wal' OR "
        "substr(f, 9) COLLATE \"C\" >= " KEEPER_SEGMENT ") THEN "
        "'its WAL has not been fetched yet' WHEN count(*) OVER () "
        ">= current_setting('max_replication_slots')::int THEN "
        "'max_replication_slots is too low' WHEN kind = 'logical' THEN "
        "(SELECT 'its plugin ' || library || ' ' || " PLUGIN_FAULT
        " FROM " PLUGIN " library) END AS why FROM stored WHERE kind "
        "IN ('logical', 'physical')) s",
        role_of(session));
}

void pgsql_slot_copies_keep_wal(struct pgsql_session *session, const char *node)
{
    struct pgsql_conn *conn = session->conn;
    const char *obstacles = "";
    bool good = pgsql_conn_query(
        conn,
        "SELECT count(*) AS keepers, (" STORED " IS NOT NULL)::int AS stored "
        "FROM pg_get_replication_slots() WHERE slot_name = 'hotwarm_keeper'",
        role_of(session));
    bool keeps = good && pgsql_conn_number(conn, "keepers") > 0;

    pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.awaited"));
    /*
     * Fetched WAL is of no use without a keeper. A copy may have replaced the
     * data since it was fetched.
     */
    if (good && !keeps)
        drop_fetched(session);
    if (keeps || (good && pgsql_conn_number(conn, "stored") == 1)) {
        good = move_keeper(session) && fetch_older_wal(session, node) &&
               find_obstacles(session);
        obstacles = pgsql_conn_text(conn, "slots");
        if (*pgsql_conn_text(conn, "oldest") != '\0')
            pgsql_paths_note(&session->paths, PGSQL_FILE("slots.oldest"),
                             pgsql_conn_text(conn, "oldest"));
    }
    warn_once(session, "a failover to this node may lose replication slots",
              good ? obstacles : pgsql_conn_error(conn));
}

/* --- a promotion --- */

/*
 * Whether the slot s is a synchronized one. The server's worker drops such a
 * slot if it is invalid, or left from this node's time as a primary. If the
 * worker does not run, or a promotion comes first, the agent replaces the slot
 * with a copy.
 */
#define SYNCED "to_jsonb(s) @> '{\"synced\": true}'"

/* What to ask the old primary. It leaves out this standby's own slot, which nobody would use,
 * and what the server has synchronized. A logical slot that is ahead of its namesake here is
 * "newer". */
static bool query_wanted(struct pgsql_conn *conn)
{
    return pgsql_conn_query(
        conn,
        "SELECT format('CASE WHEN confirmed_flush_lsn > (%%L::jsonb ->> "
        "slot_name::text)::pg_lsn THEN ''newer'' ELSE slot_type END', "
        "(SELECT coalesce(jsonb_object_agg(slot_name, coalesce("
        "CASE WHEN NOT " SYNCED " THEN "
        "confirmed_flush_lsn END, '0/0')), '{}') FROM pg_replication_slots s "
        "WHERE slot_type = 'logical')) AS kind, format('slot_name <> ALL "
        "(%%L)', array_agg(slot_name::text) || "
        "current_setting('primary_slot_name')) AS wanted FROM "
        "pg_replication_slots s WHERE NOT temporary AND wal_status <> "
        "'lost' AND " PGSQL_SLOT_CURRENT);
}

int pgsql_slot_copies_fetch(struct pgsql_session *session, const char *node)
{
    char why[PGSQL_CONN_WHY_BYTES] = "cannot query the server";
    struct pgsql_libpq *source = NULL;
    const char *copies = NULL;
    struct buf sql = {0};
    int some = -1;

    if (query_wanted(session->conn)) {
        buf_printf(&sql,
                   "SET search_path = pg_catalog; " COPIES(
                       "%s") "SELECT text FROM copies",
                   pgsql_conn_text(session->conn, "wanted"),
                   pgsql_conn_text(session->conn, "kind"));
        source = pgsql_session_connect_to(
            session, node, "database",
            budget_within_ms(session->database, BUDGET_WAIT, QUERY_MS), why);
    }
    if (source != NULL)
        copies = pgsql_libpq_value(source, buf_text(&sql));
    if (copies == NULL)
        ocf_log(session->ocf, LOG_WARNING,
                "cannot copy the replication slots of %s: %s", node,
                source != NULL ? pgsql_libpq_error(source) : why);
    else if (*copies == '\0')
        some = 0;
    else if (pgsql_paths_write(&session->paths, PGSQL_FILE("slots.copies"),
                               copies) == 0)
        some = 1;
    pgsql_libpq_close(source);
    buf_free(&sql);
    return some;
}

/*
 * Writes the SQL that fills the gap (slot_copies.h), from the current row of
 * `extract`. pg_switch_wal does nothing at the start of a segment, so a restore
 * point precedes each switch.
 */
static bool prepare_gap(const struct pgsql_session *session)
{
    const char *end = pgsql_conn_text(session->conn, "gap");
    const char *slots = pgsql_conn_text(session->conn, "logical");
    char text[NAMES_BYTES];

    if (*slots == '\0')
        return true;
    snprintf(text, sizeof text,
             "DO $$ BEGIN WHILE pg_catalog.pg_current_wal_insert_lsn() < '%s' "
             "LOOP PERFORM pg_catalog.pg_create_restore_point('hotwarm gap'), "
             "pg_catalog.pg_switch_wal(); END LOOP; END $$\n",
             end);
    if (pgsql_paths_write(&session->paths, PGSQL_FILE("slots.gap"), text) != 0)
        return false;
    snprintf(text, sizeof text, "%s %s", end, slots);
    return pgsql_paths_write(&session->paths, PGSQL_FILE("slots.awaited"),
                             text) == 0;
}

/* Adds to STORED_LINES the slots that this standby should get, with `why` it cannot. Takes its
 * timeline, STORED_BYTES, and a reason that applies to all or "". */
#define WANTED                                                                 \
    ", wanted AS (SELECT stored.*, CASE WHEN " SYNCED " THEN "                 \
    "regexp_replace(line, '^logical', 'newer') ELSE line END AS entry, "       \
    "CASE WHEN slot_name IS NOT NULL AND NOT " SYNCED " THEN "                 \
    "'this node has a slot of that name' WHEN kind = 'lost' THEN 'the "        \
    "primary could not copy it' WHEN NOT EXISTS (SELECT FROM stored WHERE "    \
    "line = 'timeline %08X') THEN 'its copy is from another timeline' "        \
    "WHEN kind = 'logical' AND (SELECT sum(octet_length(line)) FROM stored) "  \
    "> "                                                                       \
    "%d THEN 'its copy is too large' ELSE nullif('%s', '') END AS "            \
    "why FROM stored LEFT JOIN pg_replication_slots s ON slot_name = name "    \
    "AND NOT temporary WHERE kind IN ('logical', 'physical', 'lost') AND "     \
    "name <> current_setting('primary_slot_name') AND (" PGSQL_SLOT_CURRENT    \
    ") IS NOT TRUE) "

static int extract(struct pgsql_session *session, const char *refusal)
{
    struct pgsql_conn *conn = session->conn;

    /*
     * Most databases have no stored slots. They skip the full query, which
     * takes long to plan.
     */
    if (PGSQL_CONN_HOLDS(conn, STORED " IS NULL", role_of(session)))
        return 0;
    if (!pgsql_conn_query(conn, "IDENTIFY_SYSTEM") ||
        !pgsql_conn_query(
            conn,
            STORED_LINES WANTED
            "SELECT string_agg(name || ' (' || why || ')', ' ') AS lost, "
            "string_agg(name, ' ') FILTER (WHERE why IS NULL) AS names, "
            "string_agg(name, ' ') FILTER (WHERE why IS NULL AND kind = "
            "'logical') AS logical, string_agg(entry || chr(10), '') FILTER "
            "(WHERE why IS NULL) || (SELECT coalesce(string_agg(line || "
            "chr(10), ''), '') FROM stored WHERE kind IN ('mapping', "
            "'snapshot') AND EXISTS (SELECT FROM wanted WHERE why IS NULL AND "
            "kind = 'logical')) AS copies, '0/0'::pg_lsn + ceil(("
            "pg_last_wal_replay_lsn() - '0/0' + %d) / " SEGMENT_BYTES
            ") * " SEGMENT_BYTES " AS gap FROM wanted",
            role_of(session), (unsigned)pgsql_conn_number(conn, "timeline"),
            STORED_BYTES, refusal, GAP_BYTES)) {
        ocf_log(session->ocf, LOG_ERR,
                "cannot read the copies of the replication slots: %s",
                pgsql_conn_error(conn));
        return -1;
    }
    if (*pgsql_conn_text(conn, "lost") != '\0')
        pgsql_slot_list_note_lost(session, pgsql_conn_text(conn, "lost"));
    if (*pgsql_conn_text(conn, "names") == '\0')
        return 0;
    ocf_log(session->ocf, LOG_NOTICE,
            "restoring the replication slots of the lost primary: %s",
            pgsql_conn_text(conn, "names"));
    if (pgsql_paths_write(&session->paths, PGSQL_FILE("slots.copies"),
                          pgsql_conn_text(conn, "copies")) != 0)
        return -1;
    return prepare_gap(session) ? 1 : -1;
}

int pgsql_slot_copies_extract(struct pgsql_session *session,
                              const char *refusal)
{
    int some;

    if (!pgsql_installation_is_tested(&session->paths))
        refusal = PGSQL_INSTALLATION_UNTESTED;
    some = pgsql_conn_query(session->conn, TIME_LIMIT)
               ? extract(session, refusal)
               : -1;
    pgsql_conn_query(session->conn, "RESET statement_timeout");
    return some;
}

bool pgsql_slot_copies_install(const struct pgsql_session *session)
{
    const struct pgsql_paths *paths = &session->paths;
    uint64_t now = ocf_now_ms();
    uint64_t until_ms = budget_end_ms(session->database, BUDGET_QUICK);
    char skipped[TEXT_BYTES], seconds[24];
    bool good;

    snprintf(seconds, sizeof seconds, "%" PRIu64,
             (until_ms > now + MOVE_MS ? until_ms - now : MOVE_MS) / 1000);
    good = PGSQL_SCRIPT(paths, "slots", paths->bin, paths->data, paths->config,
                        seconds) == OCF_SUCCESS;
    if (smallfile_read(&paths->dir, PGSQL_FILE("slots.skipped"), skipped,
                       sizeof skipped))
        pgsql_slot_list_note_lost(session, skipped + strspn(skipped, " "));
    return good;
}
