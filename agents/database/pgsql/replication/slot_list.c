#include "agents/database/pgsql/replication/slot_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/argv.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/pgsql/server/param.h"
#include "lib/mem.h"
#include "lib/result.h"

enum {
    NAME_BYTES = 64,
    REASON_BYTES = 256,
    NOTE_BYTES = 1024,
    FILE_BYTES = 1 << 20,
    GROUP_MS = 2000
};

enum mark {
    MARK_NONE = '\0',
    MARK_LISTED = '+',
    MARK_OF_NODE = '-',
    MARK_OWN = '=',
    MARK_INVALID = '!'
};

/* One look at a server: its lists, and the commands that tell the group the difference. */
struct review {
    struct pgsql_session *session;
    enum pgsql_slot_list_role role;
    char *before;
    struct buf now;
    struct argv lose, add, remove;
};

/* --- lists --- */

/* Reads the next line, and moves *list past it. MARK_NONE at the end. */
static enum mark next_slot(const char **list, char name[NAME_BYTES])
{
    const char *line = *list;
    size_t len = strcspn(line, "\n");

    if (len == 0)
        return MARK_NONE;
    snprintf(name, NAME_BYTES, "%.*s", (int)len - 1, line + 1);
    *list += len + (line[len] == '\n');
    return (enum mark)line[0];
}

static enum mark mark_of(const char *list, const char *name)
{
    char each[NAME_BYTES];
    enum mark mark;

    while ((mark = next_slot(&list, each)) != MARK_NONE &&
           strcmp(each, name) != 0)
        continue;
    return mark;
}

static char *read_list(const struct pgsql_session *session, const char *file)
{
    char *list = mem_calloc(FILE_BYTES, 1);

    smallfile_read(&session->paths.dir, file, list, FILE_BYTES);
    return list;
}

/* --- the replica group --- */

/* NULL after a failure, which is logged. */
static redisReply *ask(const struct pgsql_session *session,
                       const struct argv *command)
{
    const struct ocf *ocf = session->ocf;
    struct record_store_conn store;
    redisReply *reply = NULL;
    int rc;

    record_store_open(
        &store, ocf_text(ocf, DATABASE_GROUP), ocf_instance(ocf),
        budget_within_ms(session->database, BUDGET_WAIT, GROUP_MS));
    rc = ctl_ask(store.path, store.deadline_ms, command->count,
                 (const char *const *)command->words, &reply);
    record_store_close(&store);
    if (rc == 0 && reply->type != REDIS_REPLY_ERROR)
        return reply;
    ocf_log(ocf, LOG_WARNING,
            "cannot list the replication slots in the replica group: %s",
            rc != 0 ? result_text(rc) : reply->str);
    freeReplyObject(reply);
    return NULL;
}

/* Runs the command, unless it is empty, and empties it. */
static bool tell(const struct pgsql_session *session, struct argv *command)
{
    redisReply *reply = command->count > 0 ? ask(session, command) : NULL;
    bool good = command->count == 0 || reply != NULL;

    freeReplyObject(reply);
    argv_free(command);
    return good;
}

/* Adds a field to a command for one of the two hashes. Without a value, it is removed. */
static void add_field(const struct pgsql_session *session, struct argv *command,
                      bool lost, const char *name, const char *value)
{
    if (command->count == 0) {
        argv_add(command, value != NULL ? "HSET" : "HDEL");
        argv_add(command, lost ? PGSQL_SLOT_LIST_LOST_KEY : SLOTS_KEY,
                 ocf_instance(session->ocf));
    }
    argv_add(command, "%s", name);
    if (value != NULL)
        argv_add(command, "%s", value);
}

static void lose(struct review *review, const char *name, const char *what)
{
    const struct pgsql_session *session = review->session;
    char reason[REASON_BYTES];

    snprintf(reason, sizeof reason, "%.100s on %.128s", what,
             session->database->self);
    ocf_log(session->ocf, LOG_WARNING, "replication slots are lost: %s (%s)",
            name, reason);
    add_field(session, &review->lose, true, name, reason);
}

/* Lists the slot in the group as this node's, or removes it from that list. */
static void set_listed(struct review *review, const char *name, bool listed)
{
    add_field(review->session, listed ? &review->add : &review->remove, false,
              name, listed ? review->session->database->self : NULL);
}

/*
 * A loss is recorded before the slot leaves the list. In the other order, a
 * failure in between would make it look dropped on purpose.
 */
static bool tell_changes(struct review *review)
{
    return tell(review->session, &review->lose) &&
           tell(review->session, &review->add) &&
           tell(review->session, &review->remove);
}

/* --- the server --- */

/*
 * Leaves out two kinds of slot that can vanish without being lost: a logical
 * one that is still being created, and on a standby those that the server
 * synchronizes, which it creates and drops by itself.
 */
static bool query_slots(const struct review *review)
{
    return pgsql_conn_query(
        review->session->conn,
        "SELECT slot_name AS name, (active_pid IN (%s))::int AS of_node, CASE "
        "WHEN wal_status = 'lost' THEN 'invalidated for ' || "
        "coalesce(to_jsonb(s) "
        "->> 'invalidation_reason', CASE WHEN to_jsonb(s) @> '{\"conflicting\""
        ": true}' THEN 'conflict with recovery' ELSE 'wal_removed' END) "
        "END AS invalid FROM pg_get_replication_slots() s "
        "WHERE " PGSQL_SLOT_OF_USER " AND (slot_type = 'physical' OR "
        "confirmed_flush_lsn IS NOT NULL) AND NOT (%s AND to_jsonb(s) @> "
        "'{\"synced\": true}') ORDER BY 1",
        review->role == PGSQL_SLOT_LIST_PRIMARY
            ? pgsql_session_node_senders(review->session)
            : "NULL",
        review->role == PGSQL_SLOT_LIST_STANDBY ? "true" : "false");
}

/*
 * Chooses the mark for the slot in the current row. A former primary keeps the
 * marks that it had, because what happens to a slot there says nothing about
 * its copy on the next primary.
 */
static enum mark choose_mark(const struct review *review, enum mark before)
{
    const struct pgsql_conn *conn = review->session->conn;

    if (review->role == PGSQL_SLOT_LIST_FORMER ||
        review->role == PGSQL_SLOT_LIST_OUTDATED)
        return before == MARK_NONE || before == MARK_OWN ? MARK_LISTED : before;
    if (*pgsql_conn_text(conn, "invalid") != '\0')
        return MARK_INVALID;
    if (review->role == PGSQL_SLOT_LIST_STANDBY)
        return MARK_OWN;
    return pgsql_conn_number(conn, "of_node") == 1 ? MARK_OF_NODE : MARK_LISTED;
}

static void find_changed(struct review *review)
{
    struct pgsql_conn *conn = review->session->conn;

    for (; *pgsql_conn_text(conn, "name") != '\0'; pgsql_conn_next(conn)) {
        const char *name = pgsql_conn_text(conn, "name");
        enum mark before = mark_of(review->before, name);
        enum mark mark = choose_mark(review, before);

        buf_printf(&review->now, "%c%s\n", (char)mark, name);
        if (mark == before)
            continue;
        if (mark == MARK_INVALID)
            lose(review, name, pgsql_conn_text(conn, "invalid"));
        if (mark == MARK_LISTED || review->role == PGSQL_SLOT_LIST_PRIMARY)
            set_listed(review, name, mark == MARK_LISTED);
    }
}

/* Handles the slots with that mark in `list` which the server now lacks. */
static void find_missing(struct review *review, const char *list,
                         enum mark wanted)
{
    char name[NAME_BYTES];
    enum mark mark;

    while ((mark = next_slot(&list, name)) != MARK_NONE) {
        if (mark != wanted ||
            mark_of(buf_text(&review->now), name) != MARK_NONE)
            continue;
        if (mark == MARK_LISTED)
            set_listed(review, name, false);
        else
            lose(review, name, "removed by a copy of the data");
    }
}

static bool report_changes(struct review *review)
{
    const struct pgsql_session *session = review->session;
    const struct smallfile_dir *dir = &session->paths.dir;
    bool replaced = smallfile_exists(dir, PGSQL_FILE("slots.replaced"));

    if (!query_slots(review)) {
        ocf_log(session->ocf, LOG_WARNING,
                "cannot list the replication slots: %s",
                pgsql_conn_error(session->conn));
        return false;
    }
    find_changed(review);
    if (review->role == PGSQL_SLOT_LIST_PRIMARY ||
        review->role == PGSQL_SLOT_LIST_FORMER)
        find_missing(review, review->before, MARK_LISTED);
    if (replaced) {
        char *list = read_list(session, PGSQL_FILE("slots.replaced"));

        /*
         * A copy has replaced the data. Only the slots that were created on
         * this standby are lost with them. Those of a primary are in the
         * group's list, and may have moved to its successor.
         */
        find_missing(review, list, MARK_OWN);
        free(list);
    }
    if (!tell_changes(review))
        return false;
    if (replaced)
        smallfile_remove(dir, PGSQL_FILE("slots.replaced"));
    if (strcmp(buf_text(&review->now), review->before) != 0)
        smallfile_write(dir, PGSQL_FILE("slots.list"), buf_text(&review->now));
    return true;
}

/* --- the primary --- */

static bool has_name(const redisReply *names, const char *name)
{
    for (size_t i = 0; i < names->elements; i++) {
        if (strcmp(names->element[i]->str, name) == 0)
            return true;
    }
    return false;
}

/*
 * Compares the primary's slots with the group's list. The slot through which
 * this node streamed as a standby is not lost: a promotion leaves it out on
 * purpose.
 */
static int find_lost(struct review *review, const redisReply *listed)
{
    struct pgsql_conn *conn = review->session->conn;
    const char *list = buf_text(&review->now);
    char name[NAME_BYTES];
    enum mark mark;
    int count = 0;

    if (!pgsql_conn_query(conn,
                          "SELECT current_setting('primary_slot_name') AS own"))
        return -1;
    for (size_t i = 0; i < listed->elements; i++) {
        const char *wanted = listed->element[i]->str;

        mark = mark_of(list, wanted);
        if (mark != MARK_LISTED)
            set_listed(review, wanted, false);
        if (mark == MARK_NONE &&
            strcmp(wanted, pgsql_conn_text(conn, "own")) != 0) {
            lose(review, wanted, "missing after the promotion");
            count++;
        }
    }
    while ((mark = next_slot(&list, name)) != MARK_NONE) {
        if (mark == MARK_LISTED && !has_name(listed, name))
            set_listed(review, name, true);
    }
    return count;
}

/* Reports what has changed. With `compares`, also the slots that the primary lacks: then it returns
 * their number, or -1 after a failure. */
static int review_slots(struct pgsql_session *session,
                        enum pgsql_slot_list_role role, bool compares)
{
    struct review review = {.session = session,
                            .role = role,
                            .before =
                                read_list(session, PGSQL_FILE("slots.list"))};
    struct argv command = {0};
    redisReply *listed = NULL;
    int count = -1;

    argv_add(&command, "HKEYS");
    argv_add(&command, SLOTS_KEY, ocf_instance(session->ocf));
    if (report_changes(&review) && compares)
        listed = ask(session, &command);
    if (listed != NULL)
        count = find_lost(&review, listed);
    if (count >= 0 && !tell_changes(&review))
        count = -1;
    freeReplyObject(listed);
    argv_free(&command);
    free(review.before);
    buf_free(&review.now);
    argv_free(&review.lose);
    argv_free(&review.add);
    argv_free(&review.remove);
    return count;
}

void pgsql_slot_list_update(struct pgsql_session *session,
                            enum pgsql_slot_list_role role)
{
    review_slots(session, role, false);
}

/* --- what a promotion has lost --- */

void pgsql_slot_list_note_lost(const struct pgsql_session *session,
                               const char *slots)
{
    char note[NOTE_BYTES];
    size_t len;

    ocf_log(session->ocf, LOG_WARNING, "replication slots are lost: %s", slots);
    smallfile_read(&session->paths.dir, PGSQL_FILE("slots.lost"), note,
                   sizeof note);
    if (strstr(note, slots) != NULL)
        return;
    len = strlen(note);
    snprintf(note + len, sizeof note - len - 1, "%s%s", len > 0 ? " " : "",
             slots);
    smallfile_write(&session->paths.dir, PGSQL_FILE("slots.lost"), note);
}

/*
 * A slot that the promotion has noted as lost is reported even if it exists
 * now. Its consumer may have created it again, and has then skipped rows.
 */
void pgsql_slot_list_report_lost(struct pgsql_session *session)
{
    char note[NOTE_BYTES], *rest = note;
    struct argv command = {0};
    int missing = review_slots(session, PGSQL_SLOT_LIST_PRIMARY, true);

    if (missing < 0 ||
        !smallfile_read(&session->paths.dir, PGSQL_FILE("slots.lost"), note,
                        sizeof note))
        return;
    /* The end of a long note is cut off. */
    while (rest != NULL && strchr(rest, '(') != NULL) {
        char *names = strsep(&rest, "("), *reason = strsep(&rest, ")"), *name;
        bool of_copies = strstr(reason, PGSQL_SLOT_LIST_COPIES) == reason;
        bool unnamed =
            of_copies || strstr(names, PGSQL_SLOT_LIST_UNNAMED) != NULL;

        /* The missing slots have just been reported by name. */
        if (unnamed && !(of_copies && missing > 0))
            add_field(session, &command, true, "unknown", reason);
        while (!unnamed && (name = strsep(&names, " ")) != NULL) {
            if (*name != '\0')
                add_field(session, &command, true, name, reason);
        }
    }
    if (tell(session, &command))
        pgsql_paths_remove(&session->paths, PGSQL_FILE("slots.lost"));
}
