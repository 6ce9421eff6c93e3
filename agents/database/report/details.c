#include "agents/database/report/details.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>
#include <syslog.h>

#include "agents/common/followers.h"
#include "agents/database/copy/copy_attempts.h"
#include "agents/database/report/outdated.h"
#include "agents/database/rules/precondition.h"
#include "agents/database/runtime/budget.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/server/last_error.h"
#include "lib/event.h"
#include "lib/shorten.h"
#include "lib/version.h"

enum { FIELD_MAX = 400 };

/* --- lines --- */

static void add_field(struct buf *text, char separator, const char *value)
{
    struct buf field = {0};

    buf_printf(&field, "%s", value);
    buf_u8(text, (uint8_t)separator);
    for (char *at = shorten(buf_text(&field), FIELD_MAX); *at != '\0'; at++)
        buf_u8(text, iscntrl((unsigned char)*at) ? ' ' : (uint8_t)*at);
    buf_free(&field);
}

void details_add(struct details *details, const char *name, const char *value)
{
    if (value[0] == '\0')
        return;
    buf_printf(&details->text, "%s", name);
    add_field(&details->text, ' ', value);
    buf_u8(&details->text, '\n');
}

static const char *skip_comments(const char *sql)
{
    for (;;) {
        sql += strspn(sql, " \t\r\n(");
        if (strncmp(sql, "--", 2) == 0 || *sql == '#')
            sql += strcspn(sql, "\n");
        else if (strncmp(sql, "/*", 2) == 0 && strstr(sql + 2, "*/") != NULL)
            sql = strstr(sql + 2, "*/") + 2;
        else
            return sql;
    }
}

/* Consumes the next word if it is one of `words`, and returns it; else "". */
static const char *keyword(const char **sql, const char *const *words)
{
    const char *at = skip_comments(*sql);

    for (; *words != NULL; words++) {
        size_t len = strlen(*words);

        if (strncasecmp(at, *words, len) == 0 &&
            !isalnum((unsigned char)at[len]) && at[len] != '_') {
            *sql = at + len;
            return *words;
        }
    }
    return "";
}

void details_add_statement(struct details *details,
                           const struct details_statement *statement)
{
    static const char *const definitions[] = {"CREATE", "ALTER", "DROP", NULL};
    static const char *const objects[] = {"TABLE",
                                          "INDEX",
                                          "UNIQUE INDEX",
                                          "VIEW",
                                          "MATERIALIZED VIEW",
                                          "DATABASE",
                                          "SCHEMA",
                                          NULL};
    static const char *const verbs[] = {
        "SELECT",  "INSERT",   "UPDATE", "DELETE",   "MERGE",
        "REPLACE", "WITH",     "COPY",   "LOAD",     "TRUNCATE",
        "CALL",    "DO",       "VACUUM", "ANALYZE",  "REINDEX",
        "CLUSTER", "OPTIMIZE", "REPAIR", "REFRESH",  "LOCK",
        "FLUSH",   "BACKUP",   "COMMIT", "ROLLBACK", "EXECUTE",
        "FETCH",   "RENAME",   "CHECK",  "BEGIN",    DETAILS_BASE_BACKUP,
        NULL};
    const char *sql = statement->sql, *verb = keyword(&sql, definitions);
    const char *object = *verb != '\0' ? keyword(&sql, objects) : "";

    if (*verb == '\0')
        verb = keyword(&sql, verbs);
    if (*verb == '\0')
        verb = *sql == '\0' ? "idle transaction" : "statement";
    buf_printf(&details->text, "statement %" PRIu64 "\t%" PRIu64 "\t%s%s%s",
               statement->id, statement->age_s, verb,
               *object != '\0' ? " " : "", object);
    add_field(&details->text, '\t', statement->user);
    add_field(&details->text, '\t', statement->database);
    buf_u8(&details->text, '\n');
}

static void add_failed_copies(struct details *details)
{
    char cause[COPY_ATTEMPTS_CAUSE_BYTES];
    unsigned failed = copy_attempts_failed(details->ocf, cause);

    if (failed == 0)
        return;
    buf_printf(&details->text, "failed_copies %u\n", failed);
    details_add(details, "copy_failure", cause);
}

static void add_routing_failure(struct details *details)
{
    char check[RUN_DIR_NOTE_BYTES] = "", command[RUN_DIR_NOTE_BYTES] = "";
    char both[2 * RUN_DIR_NOTE_BYTES + 2];

    if (ocf_given(details->ocf, DATABASE_HTTP_PORT))
        run_dir_read_note(details->ocf, HTTP_CHECK_FAILURE, check);
    if (ocf_given(details->ocf, DATABASE_ROLE_COMMAND))
        run_dir_read_note(details->ocf, ROLE_COMMAND_FAILURE, command);
    snprintf(both, sizeof both, "%s%s%s", check,
             *check != '\0' && *command != '\0' ? "; " : "", command);
    details_add(details, "routing_failure", both);
    if (link_is_set(details->ocf))
        details_add(details, "link_failure",
                    *link_secret_fault(details->ocf, check) != '\0'
                        ? check
                        : run_dir_read_note(details->ocf, LINK_FAILURE, check));
}

/*
 * Reports which of the following addresses this node really has. Pacemaker
 * lists such an address as started on all nodes, whether or not one has it.
 */
static void add_addresses(struct details *details)
{
    struct buf present = {0};

    if (followers_count_absent(details->ocf, &present) >= 0)
        buf_printf(&details->text, "addresses %s\n", buf_text(&present));
    buf_free(&present);
}

/* --- the replica group --- */

/* When this server's settings were read; 0: they are due. */
static uint64_t settings_read_at(struct record_store_conn *store,
                                 const char *node, int server)
{
    const char *last = record_store_text(
        GROUP_ASK(store, "GET", GROUP_KEY(store, DETAILS_KEY, node)));
    char lines[64];
    int len =
        snprintf(lines, sizeof lines, "\nserver %d\nsettings_at ", server);
    const char *found = strstr(last, lines);
    uint64_t at_ms = found != NULL ? strtoull(found + len, NULL, 10) : 0;

    if (!record_store_number(GROUP_ASK(
            store, "EXISTS", GROUP_KEY(store, DETAILS_SETTINGS_KEY, node))))
        return 0;
    return event_now_ms() - at_ms < DETAILS_SETTINGS_MS ? at_ms : 0;
}

/* Returns whether the group has them now. */
static bool write_settings(struct record_store_conn *store,
                           const struct details *details)
{
    const char *key = GROUP_KEY(store, DETAILS_SETTINGS_KEY, details->node);
    const struct redisReply *reply = GROUP_ASK(store, "GET", key);
    struct precondition_defect invalid;
    struct buf text = {0};

    /* For the tool of an earlier release. */
    if (precondition_has_defect(store->defects, PRECONDITION_CONFIGURATION,
                                &invalid))
        settings_add_invalid(details->settings, invalid.text);
    settings_print(details->settings, details->ocf, details->server, &text);
    if (strcmp(record_store_text(reply), buf_text(&text)) != 0)
        reply = GROUP_ASK(store, "SET", key, buf_text(&text));
    buf_free(&text);
    return reply != NULL;
}

void details_publish(struct details *details, const struct failover *failover,
                     const struct tally_lags *lags)
{
    struct record_store_conn *store = failover->store_context;
    struct settings settings = {.has_files = false};
    static struct record record;
    struct utsname kernel;
    uint64_t now_ms = event_now_ms(), settings_ms;
    char history[POSITION_TEXT_BYTES], refusal[RUN_DIR_NOTE_BYTES];

    details->sound = failover->out.state == HEALTH_STREAMING ||
                     failover->out.state == HEALTH_PRIMARY;
    if (details->sound) {
        copy_attempts_note_sound(details->ocf);
        run_dir_remove(details->ocf, DETAILS_REFUSAL);
    }
    store->deadline_ms =
        budget_soon_ms(details->ocf, BUDGET_PUBLISH, DETAILS_WAIT_MS);
    if (ocf_now_ms() >= budget_action_ms(details->ocf, BUDGET_STOP))
        return;
    settings_ms = settings_read_at(store, details->node, details->server);
    if (store->ctl == NULL)
        return;
    if (ocf_given(details->ocf, DATABASE_BACKUP_EVERY) &&
        failover->store->read(store, &record) == 0)
        details->record = &record;
    details->settings = settings_ms == 0 ? &settings : NULL;
    buf_printf(&details->text, "at %" PRIu64 "\n", now_ms);
    position_print(&failover->out.position, history);
    buf_printf(&details->text, "history %s\n", history);
    add_addresses(details);
    details_add(details, "version", version_text);
    if (uname(&kernel) == 0)
        details_add(details, "architecture", kernel.machine);
    outdated_print(details->ocf, details->server, &details->text);
    if (failover->driver->describe != NULL)
        failover->driver->describe(failover->driver_context, details);
    add_failed_copies(details);
    details_add(details, "copy_reason",
                run_dir_read_note(details->ocf, DETAILS_REFUSAL, refusal));
    add_routing_failure(details);
    for (size_t i = 0; i < lags->count; i++)
        buf_printf(&details->text,
                   "lag %s %" PRId64 " %" PRId64 " %" PRId64 "\n",
                   lags->list[i].node, lags->list[i].bytes,
                   lags->list[i].transactions, lags->list[i].ms);
    store->deadline_ms =
        budget_soon_ms(details->ocf, BUDGET_PUBLISH, DETAILS_WAIT_MS);
    /*
     * A failed attempt to read the settings counts too. A query that stalls can
     * stay in the server, and each monitor would add another one.
     */
    if (details->settings != NULL &&
        (settings.running == NULL || write_settings(store, details)))
        settings_ms = now_ms;
    buf_printf(&details->text, "server %d\nsettings_at %" PRIu64 "\n",
               details->server, settings_ms);
    record_store_report(store, GROUP_KEY(store, DETAILS_KEY, details->node),
                        buf_text(&details->text));
    details->settings = NULL;
    settings_free(&settings);
}

void details_withdraw(struct record_store_conn *store, const char *node)
{
    GROUP_ASK(store, "DEL", GROUP_KEY(store, DETAILS_KEY, node),
              GROUP_KEY(store, DETAILS_SETTINGS_KEY, node));
}

void details_note_end(const struct ocf *ocf, struct record_store_conn *store,
                      const char *node)
{
    char error[LAST_ERROR_BYTES];
    const bool found = last_error_find(ocf, error);

    if (found)
        ocf_log(ocf, LOG_ERR, LAST_ERROR_PREFIX "%s", error);
    store->deadline_ms = budget_soon_ms(ocf, BUDGET_PUBLISH, DETAILS_WAIT_MS);
    if (found)
        GROUP_ASK(store, "SET", GROUP_KEY(store, DETAILS_END_KEY, node), error);
    else
        GROUP_ASK(store, "DEL", GROUP_KEY(store, DETAILS_END_KEY, node));
}
