#include "agents/database/pgsql/commands/reconfigure.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/order/config_certificate.h"
#include "agents/database/pgsql/commands/effects.h"
#include "agents/database/pgsql/commands/effects_rules.h"
#include "agents/database/pgsql/report/check_databases.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/pgbouncer.h"
#include "agents/database/pgsql/server/standby_settings.h"

enum { ARCHIVE_MS = 30000 };

/* Without a command, WAL is kept on purpose. */
#define ARCHIVES                                                               \
    "current_setting('archive_mode') <> 'off' AND "                            \
    "concat(current_setting('archive_command'), "                              \
    "current_setting('archive_library', true)) <> ''"

static const char AGENTS[] =
    "@(data_directory|config_file|hba_file|primary_conninfo|primary_slot_name|"
    "restore_command|"
    "synchronous_standby_names|synchronized_standby_slots|recovery_target*|"
    "recovery_min_apply_delay|promote_trigger_file|hotwarm.*)";

/* Takes the name. Reading the files sets pending_restart. This session, its role and its database have their
 * own values of some settings, and on a socket those for TCP read as 0.
 * Any name with a dot is allowed, unless a loaded library has that prefix. */
#define LOOK                                                                   \
    "SELECT CASE WHEN source ~ '^(client|global|user|database)' THEN "         \
    "coalesce(given, boot_val) WHEN n ~ '^tcp_[^.]*$' THEN reset_val ELSE "    \
    "current_setting(n, true) END AS running, "                                \
    "s.name, unit, place, altered::int, (context = 'postmaster')::int AS "     \
    "restarts, "                                                               \
    "(context = 'internal')::int AS fixed, "                                   \
    "pending_restart::int, (source = 'command line' AND n "                    \
    "!~ " PGSQL_STANDBY_SETTINGS_LIMITS ")::int AS passed, "                   \
    "(s.name IS NOT NULL OR n ~ '[.]' AND NOT EXISTS (SELECT FROM "            \
    "pg_settings WHERE starts_with(name, split_part(n, '.', 1) || "            \
    "'.')))::int AS known "                                                    \
    "FROM lower(%s) n LEFT JOIN pg_settings s ON lower(s.name) = n LEFT JOIN " \
    "LATERAL (SELECT setting AS given, altered, "                              \
    "sourcefile || ' line ' || sourceline AS place FROM pg_file_settings, "    \
    "texticlike(sourcefile, '%%/" PGSQL_PATHS_AUTO_CONF "') altered "          \
    "WHERE lower(name) = n AND " PGSQL_PATHS_NOT_REPEATED                      \
    " AND NOT (altered AND EXISTS (SELECT FROM pg_file_settings WHERE (name, " \
    "setting) = ('hotwarm.saved_' || n, 'default'))) "                         \
    "ORDER BY seqno DESC LIMIT 1) f ON true"

static int locate(void *context, bool rules, struct config_file *file)
{
    struct pgsql_session *session = context;
    const char *config = session->paths.config;
    char text[2 * PGSQL_PATHS_BYTES];

    if (!pgsql_session_find_paths(session))
        return 1;
    *file = (struct config_file){.uid = session->paths.dir.uid,
                                 .trusted = true,
                                 .includes_beside = true};
    snprintf(file->path, sizeof file->path, "%s", config);
    if (!rules)
        return 0;
    smallfile_read_line(&session->paths.dir, "hotwarm.hba", text, sizeof text);
    const bool started = sscanf(text, "# Made from %511[^:]", file->path) == 1;
    snprintf(text, sizeof text, "%.*spg_hba.conf",
             (int)(basename(config) - config), config);
    if (!started)
        memcpy(file->path, text, sizeof text);
    file->trusted = strcmp(text, file->path) == 0;
    return 0;
}

static int connect_server(void *session)
{
    return pgsql_session_require_conn(session);
}

static void list(void *context, struct argv *names)
{
    struct pgsql_conn *conn = ((struct pgsql_session *)context)->conn;

    for (bool more = pgsql_conn_query(
             conn, "SELECT DISTINCT lower(name) AS name FROM pg_file_settings "
                   "WHERE " PGSQL_PATHS_NOT_REPEATED " ORDER BY 1");
         more; more = pgsql_conn_next(conn)) {
        if (!config_task_matches(AGENTS, pgsql_conn_text(conn, "name")))
            argv_add(names, "%s", pgsql_conn_text(conn, "name"));
    }
}

static bool is_in_options(const struct ocf *ocf, const char *name)
{
    char pattern[CONFIG_NAME_BYTES + 32];

    snprintf(pattern, sizeof pattern, "*@(--|-c|[ '\"])%s=*", name);
    for (char *at = pattern; (at = strchr(at, '_')) != NULL;)
        *at = '?';
    return config_task_matches(pattern, ocf_text(ocf, PGSQL_START_OPT));
}

static void refuse_agents(const struct ocf *ocf, struct config_setting *setting)
{
    if (pgsql_param_is_sync(ocf) &&
        config_task_matches("@(fsync|synchronous_commit)", setting->name))
        config_task_refuse_durable(setting, ocf, "rep_mode");
    else if (is_in_options(ocf, setting->name))
        buf_printf(&setting->refusal,
                   "is set by the agent: change the resource's parameter "
                   "start_opt instead");
    else
        config_task_refuse_agents(setting,
                                  " listen_addresses=pghost port=pgport "
                                  "unix_socket_directories=socketdir "
                                  "restore_command=restore_command ",
                                  "postgresql");
}

static void refuse_altered(struct config_setting *setting)
{
    buf_printf(&setting->refusal,
               "was set with ALTER SYSTEM, which overrides the file");
    buf_printf(&setting->remedy, "ALTER SYSTEM RESET %s", setting->name);
}

static void note_own_values(struct pgsql_conn *conn, const char *quoted_name,
                            struct config_setting *setting)
{
    if (pgsql_conn_query(
            conn,
            "SELECT string_agg(owner, ', ') AS list FROM (SELECT concat_ws(' "
            "in ', 'role ' || rolname, 'database ' || datname), setconfig FROM "
            "pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT "
            "JOIN pg_database d ON d.oid = setdatabase UNION ALL SELECT "
            "'tablespace ' || spcname, spcoptions FROM pg_tablespace) o "
            "(owner, config), unnest(config) s WHERE lower(split_part(s, '=', "
            "1)) = %s",
            quoted_name) &&
        *pgsql_conn_text(conn, "list") != '\0')
        buf_printf(&setting->notes, "note\t%s keeps its own value for: %s.\n",
                   setting->name, pgsql_conn_text(conn, "list"));
}

/* These have no row in cautions.def, because pgsql_effects_read may not get the file's value. */
static void warn_of_unreadable(struct config_setting *setting)
{
    const char *name = setting->name, *value = setting->value;

    if (strcmp(name, "wal_receiver_timeout") == 0)
        buf_printf(
            &setting->warning,
            "wal_receiver_timeout counts only for the primary's "
            "subscriptions. The agent keeps it at 10 s on the standbys.");
    else if (value != NULL &&
             config_task_matches(
                 "transaction_@(isolation|read_only|deferrable)", name))
        buf_printf(&setting->warning,
                   "%s has no effect in a file, because each transaction takes "
                   "it from default_%s.",
                   name, name);
    else if (value != NULL && strcmp(name, "log_min_messages") == 0 &&
             config_task_matches("debug*", value))
        buf_printf(&setting->warning,
                   "%s writes the debugging messages of all processes to the "
                   "log, which can fill its disk.",
                   name);
    else if (value != NULL && strcmp(name, "log_min_messages") == 0 &&
             config_task_matches("@(log|fatal|panic)", value))
        buf_printf(&setting->warning,
                   "%s ranks this level above error, so failed statements are "
                   "no longer logged.",
                   name);
}

/* Values that mean something else than they seem to. `unit` is that of a bare number, or "". */
static void warn_of_spelling(struct config_setting *setting, const char *unit)
{
    const char *name = setting->name, *value = setting->value;

    if (strcmp(name, "datestyle") == 0 &&
        !config_task_matches("@(*,*|german)", value))
        buf_printf(&setting->warning,
                   "A reload keeps the part of datestyle that this value "
                   "lacks, but the next start takes it from \"ISO, MDY\". Give "
                   "both the format and the order.");
    if (*unit == '\0' || !config_task_matches("[1-9]*([0-9])", value))
        return;
    /* Whole minutes, if these were seconds, and no round number of milliseconds. */
    if (strcmp(unit, "ms") == 0 &&
        config_task_matches("!(wal_receiver|?(dead)lock)_timeout", name) &&
        atoll(value) % 60 == 0 && atoll(value) % 500 != 0)
        buf_printf(&setting->warning,
                   "%s=%s counts milliseconds. For seconds, give %ss.", name,
                   value, value);
    else
        buf_printf(&setting->notes,
                   "note\t%s=%s has no unit, so it counts in %s.\n", name,
                   value, unit);
}

static int look(void *context, struct config_setting *setting)
{
    struct pgsql_session *session = context;
    struct pgsql_conn *conn = session->conn;
    const char *name = setting->name, *value = setting->value;
    const bool commits = strcmp(name, "synchronous_commit") == 0 &&
                         pgsql_param_is_sync(session->ocf);
    char quoted[2 * CONFIG_NAME_BYTES + 4];

    if (!pgsql_conn_query(conn, "SELECT count(*) FROM pg_file_settings") ||
        !pgsql_conn_query(conn, LOOK, pgsql_conn_quote(name, quoted)))
        return pgsql_session_fail(session, "cannot read the settings");
    buf_printf(&setting->running, "%s", pgsql_conn_text(conn, "running"));
    buf_printf(&setting->place, "%s", pgsql_conn_text(conn, "place"));
    setting->known = pgsql_conn_number(conn, "known") == 1;
    if (setting->known && value != NULL &&
        *pgsql_conn_text(conn, "name") == '\0')
        buf_printf(
            &setting->notes,
            "note\tNo loaded library knows %s. Check its spelling, and whether "
            "its library has to be in shared_preload_libraries.\n",
            name);
    if (ocf_given(session->ocf, DATABASE_BACKUP_EVERY) &&
        (value == NULL ? config_task_matches("archive_@(mode|command)", name)
         : strcmp(name, "archive_mode") == 0
             ? !config_task_matches("@(" CONFIG_CAUTION_ON "|always)", value)
             : strcmp(name, "archive_command") == 0 &&
                   strstr(value, "pgbackrest") == NULL))
        buf_printf(&setting->notes,
                   "note\tWithout the present %s, backups will fail.\n", name);
    warn_of_unreadable(setting);
    if (value != NULL)
        warn_of_spelling(setting, pgsql_conn_text(conn, "unit"));
    setting->rereads = config_task_matches("ssl_@(cert|crl)_file", name);
    if (setting->rereads && value != NULL)
        config_certificate_warn(session->paths.data, value,
                                session->paths.dir.uid, &setting->warning);
    if (strcmp(name, "ssl_cert_file") == 0 && value != NULL)
        config_certificate_warn_successor(
            session->paths.data, buf_text(&setting->running), value,
            session->paths.dir.uid, &setting->warning);
    if (strcmp(name, "ssl_ca_file") == 0 && value != NULL && *value != '\0')
        config_certificate_warn_authorities(
            session->paths.data, buf_text(&setting->running), value,
            session->paths.dir.uid, &setting->warning);
    setting->restarts =
        pgsql_conn_number(conn, "restarts") == 1 ||
        (commits &&
         !(value != NULL && config_task_matches(CONFIG_CAUTION_ON, value) &&
           strcmp(buf_text(&setting->running), "on") == 0));
    setting->pending = pgsql_conn_number(conn, "pending_restart") == 1;
    if (pgsql_conn_number(conn, "passed") == 1 ||
        config_task_matches(AGENTS, name) ||
        is_in_options(session->ocf, name) ||
        (commits && value != NULL &&
         !config_task_matches("@(" CONFIG_CAUTION_ON "|remote_apply)", value)))
        refuse_agents(session->ocf, setting);
    else if (pgsql_conn_number(conn, "fixed") == 1)
        buf_printf(&setting->refusal, "cannot be changed");
    else if (strcmp(name, "max_wal_senders") == 0 && value != NULL &&
             atoi(value) < 20)
        buf_printf(&setting->refusal, "must be at least 20");
    else if (pgsql_conn_number(conn, "altered") == 1)
        refuse_altered(setting);
    else
        note_own_values(conn, quoted, setting);
    return 0;
}

static bool names_any(const char *const *words, const char *pattern)
{
    while (words != NULL && *words != NULL &&
           !config_task_matches(pattern, *words))
        words++;
    return words != NULL && *words != NULL;
}

static const struct config_caution cautions[] = {
#include "agents/database/pgsql/commands/cautions.def"
    {0}};

/* The program knows no library's settings, so it prints them as the file spells them, and lacks their defaults. */
static void judge(void *context, const char *path,
                  struct config_setting *setting, struct buf *warnings)
{
    const struct pgsql_paths *paths = &((struct pgsql_session *)context)->paths;
    const char *name = setting->name;
    struct buf old = {0}, new = {0};
    const bool was = pgsql_effects_read(paths, paths->config, name, &old) == 0,
               will = pgsql_effects_read(paths, path, name, &new) == 0;

    config_caution_judge(cautions, name, was ? buf_text(&old) : NULL,
                         will ? buf_text(&new) : NULL, warnings);
    buf_free(&old);
    buf_free(&new);
}

/* The reset of a directive such as include removes all its lines, and so changes settings that it does not name. */
static void warn_of_included(struct pgsql_session *session, const char *path)
{
    const struct pgsql_paths *paths = &session->paths;
    struct buf lost = {0}, warnings = {0};
    struct argv names = {0};

    list(session, &names);
    for (size_t i = 0; i < names.count; i++) {
        const char *name = names.words[i];
        struct buf old = {0}, new = {0};
        const bool was = pgsql_effects_read(paths, paths->config, name, &old) ==
                         0,
                   will = pgsql_effects_read(paths, path, name, &new) == 0;

        if (was && strcmp(buf_text(&old), buf_text(&new)) != 0) {
            buf_printf(&lost, "%s%s", lost.len > 0 ? ", " : "", name);
            config_caution_judge(cautions, name, buf_text(&old),
                                 will ? buf_text(&new) : NULL, &warnings);
        }
        buf_free(&old);
        buf_free(&new);
    }
    if (lost.len > 0)
        printf(
            "warning\tWithout the included files, these settings change, some "
            "perhaps only at the next start: %s. "
            "To keep a value, first type: hotwarm config %s set NAME=VALUE\n%s",
            buf_text(&lost), ocf_instance(session->ocf), buf_text(&warnings));
    argv_free(&names);
    buf_free(&lost);
    buf_free(&warnings);
}

static int try_file(void *context, const char *path, const char *const *words)
{
    struct pgsql_session *session = context;
    const struct pgsql_paths *paths = &session->paths;
    const bool tls = names_any(words, "ssl?([_=]*)");
    char present[PATH_MAX];
    struct argv argv = {0};

    /* A copy has no connection, and may replace a broken configuration together with the rules. */
    ARGV_ADD(&argv, "hotwarm-postgresql",
             tls              ? "try_edited_tls"
             : words == NULL  ? "try_rules"
             : *words != NULL ? "try_edited"
                              : "try_copied",
             paths->bin, paths->data,
             words != NULL || session->conn != NULL ? paths->config
                                                    : "/dev/null",
             path);
    argv_add_text(&argv, ocf_text(paths->ocf, PGSQL_START_OPT));
    const int rc =
        order_task_run(paths->dir.uid, NULL, (const char *const *)argv.words);
    argv_free(&argv);
    if (rc != 0 || session->conn == NULL)
        return rc;
    if (words != NULL && pgsql_effects_try_running(session, path, words) != 0)
        return 1;
    if (words != NULL)
        pgsql_effects_note_needs(session, path, words);
    if (names_any(words, "include?(_dir|_if_exists)"))
        warn_of_included(session, path);
    if (tls)
        pgsql_effects_warn_of_lists(paths, path);
    if (tls && pgsql_effects_tls_needs_start(session, path))
        puts("restart\tssl\nnote\tThe key has a passphrase, so only a restart "
             "changes TLS. With ssl_passphrase_command_supports_reload=on, a "
             "reload does.");
    snprintf(present, sizeof present, "%.*s", (int)(strrchr(path, '.') - path),
             path);
    return words != NULL ? pgsql_effects_check_settings(session, path, present)
                         : pgsql_effects_rules_check(session, path, present);
}

static int foresee(void *context, const char *path, const struct argv *names,
                   struct argv *values)
{
    const struct pgsql_session *session = context;
    struct buf value = {0};
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < names->count; i++) {
        buf_reset(&value);
        rc = pgsql_effects_read(&session->paths, path, names->words[i], &value);
        argv_add(values, "%s", buf_text(&value));
    }
    buf_free(&value);
    return rc;
}

static int reload(void *context)
{
    const struct pgsql_paths *paths = &((struct pgsql_session *)context)->paths;

    return pgsql_paths_process(paths, "postmaster.pid", ".") != 0 &&
           ORDER_TASK_RUN(paths->dir.uid, NULL, "hotwarm-postgresql", "reload",
                          paths->data) != 0;
}

/* Only a running server judges the settings of its libraries. */
static int confirm(void *context, const char *const *words)
{
    struct pgsql_session *session = context;
    char why[PGSQL_CONN_WHY_BYTES];

    (void)words;
    if (!pgsql_conn_query(
            session->conn,
            "SELECT s.name, current_database() FROM (VALUES (1)) v LEFT JOIN "
            "(pg_file_settings f JOIN pg_settings s ON lower(f.name) = "
            "lower(s.name)) ON error IS NOT NULL AND context <> 'postmaster' "
            "AND s.name ~ '[.]'"))
        return pgsql_session_fail(session, "cannot read the settings");
    if (*pgsql_conn_text(session->conn, "name") != '\0')
        return ORDER_TASK_FAIL("the server rejects the value of %s",
                               pgsql_conn_text(session->conn, "name"));
    if (!pgsql_conn_try_session(
            &session->paths, pgsql_conn_text(session->conn, "current_database"),
            session->database->deadline_ms, why))
        return ORDER_TASK_FAIL("the server does not answer");
    pgsql_pgbouncer_tend(session);
    return *why != '\0' && ORDER_TASK_FAIL("new clients are refused: %s", why);
}

/* After ssl = off, the standbys' rules demand TLS until a monitor has renewed them. */
static void await_rules(const struct pgsql_session *session)
{
    const uint64_t until_ms = ocf_now_ms() + CONFIG_LOGIN_MS;
    char head[2 * PGSQL_PATHS_BYTES + 256];

    while (
        PGSQL_CONN_HOLDS(session->conn, "NOT current_setting('ssl')::bool") &&
        smallfile_read(&session->paths.dir, "hotwarm.hba", head, sizeof head) &&
        strstr(head, "\n# For hostssl ") != NULL && ocf_now_ms() < until_ms)
        poll(NULL, 0, 200);
}

/* A command that is not found counts no failure, but ends the archiver. */
static bool is_archiver_busy(struct pgsql_conn *conn, uintmax_t failed)
{
    return PGSQL_CONN_HOLDS(
        conn,
        "(pg_stat_get_archiver()).failed_count = %ju AND EXISTS (SELECT FROM "
        "pg_stat_get_activity(NULL) WHERE backend_type = 'archiver' AND "
        "backend_start < clock_timestamp() - interval '%d ms')",
        failed, ARCHIVE_MS / 2);
}

/* Only the archiver can try its command. The restore point gives it a file to store. */
static void try_archive(struct pgsql_conn *conn)
{
    const uint64_t until_ms = ocf_now_ms() + ARCHIVE_MS;

    if (!pgsql_conn_query(conn,
                          "SELECT archived_count, failed_count, "
                          "pg_create_restore_point('hotwarm config'), "
                          "pg_switch_wal() FROM pg_stat_get_archiver()")) {
        config_task_report("archive", pgsql_conn_error(conn));
        return;
    }
    const uintmax_t stored = pgsql_conn_number(conn, "archived_count"),
                    failed = pgsql_conn_number(conn, "failed_count");
    bool archived;

    while (
        !(archived = PGSQL_CONN_HOLDS(
              conn, "(pg_stat_get_archiver()).archived_count > %ju", stored)) &&
        !PGSQL_CONN_HOLDS(
            conn, "(pg_stat_get_archiver()).failed_count > %ju + 2", failed) &&
        ocf_now_ms() < until_ms)
        poll(NULL, 0, 100);
    if (archived)
        config_task_report("archive", "");
    else if (is_archiver_busy(conn, failed))
        config_task_report(
            "slow_archive",
            "the command is still running. The primary keeps all WAL until it "
            "succeeds, so check pg_stat_archiver later.");
    else
        config_task_report(
            "archive", "the command fails, and the server's log has its error. "
                       "Check that its program and its destination exist.");
}

/* The replication role is no superuser. Without the agent's options, it has a client's limits. */
static void log_in(void *context, const char *const *words)
{
    const struct pgsql_session *session = context;
    const char *self = session->database->self, *refuses = NULL;
    char why[PGSQL_CONN_WHY_BYTES], own[PGSQL_SESSION_CONNINFO_BYTES];
    struct buf plain = {0}, refusal = {0};

    await_rules(session);
    struct pgsql_libpq *conn = pgsql_session_connect_to(
        session, self, "true", ocf_now_ms() + CONFIG_LOGIN_MS, why);

    config_task_report("standby", conn != NULL ? "" : why);
    pgsql_libpq_close(conn);
    pgsql_session_conninfo(session, self, "hotwarm", own);
    buf_printf(&plain, "%s options=''", own);
    conn = pgsql_libpq_open(buf_text(&plain), "false", session->paths.dir.uid,
                            ocf_now_ms() + CONFIG_LOGIN_MS, why);
    if (conn != NULL)
        refuses = pgsql_libpq_value(conn, "SHOW default_transaction_read_only");
    config_task_report("client", refuses != NULL ? ""
                                 : conn != NULL  ? pgsql_libpq_error(conn)
                                                 : why);
    if (refuses != NULL)
        config_task_report("write", strcmp(refuses, "on") == 0
                                        ? "default_transaction_read_only is on"
                                        : "");
    pgsql_libpq_close(conn);
    buf_free(&plain);
    if (!pgsql_check_databases_admit(session, ocf_now_ms() + CONFIG_LOGIN_MS,
                                     &refusal))
        config_task_report("slow_databases", "the time was too short");
    config_task_report("databases", buf_text(&refusal));
    buf_free(&refusal);
    if (!names_any(words, "archive_@(mode|command|library)?(=*)") ||
        !PGSQL_CONN_HOLDS(session->conn, ARCHIVES))
        return;
    if (PGSQL_CONN_HOLDS(session->conn, "pg_is_in_recovery()"))
        config_task_report("archive", "");
    else
        try_archive(session->conn);
}

static int run(const struct order_call *call)
{
    static const struct config_driver driver = {.equals = " = ",
                                                .quote = '\'',
                                                .name_of = config_task_name_of,
                                                .locate = locate,
                                                .connect = connect_server,
                                                .list = list,
                                                .look = look,
                                                .try_file = try_file,
                                                .foresee = foresee,
                                                .cautions = cautions,
                                                .judge = judge,
                                                .log_in = log_in,
                                                .reload = reload,
                                                .confirm = confirm};

    return config_task_run(call, &driver);
}

const struct order_task pgsql_reconfigure_tasks[] = {{"config-*", 2, run}, {0}};
