#include "agents/database/pgsql/server/config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <xxhash.h>

#include "agents/common/argv.h"
#include "agents/common/as_user.h"
#include "agents/common/paths.h"
#include "agents/common/started.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/script.h"
#include "agents/database/server/last_good.h"

#define RELOAD_FILE PGSQL_PATHS_ACCEPTED "/reload.conf"
#define REJECTED_FILE PGSQL_PATHS_AUTO_CONF ".rejected"

enum { CHECK_MS = 5000, FILE_BYTES = 4 * PGSQL_PATHS_CONF_BYTES };

/* --- the accepted settings --- */

/* The values in force come last, because they are known to work. The files supply those that the
 * command line or this session hides, and those of applications, which pg_settings omits. */
#define SELECT_LINES                                                           \
    "WITH s AS MATERIALIZED (SELECT lower(name) AS name, reset_val, source, "  \
    "sourcefile FROM pg_show_all_settings()), l AS (SELECT 1e9 AS seqno, "     \
    "name, reset_val AS setting, sourcefile FROM s WHERE source = "            \
    "'configuration file' UNION ALL SELECT seqno, lower(f.name), setting, "    \
    "f.sourcefile FROM pg_show_all_file_settings() f LEFT JOIN s ON s.name = " \
    "lower(f.name) WHERE %s AND coalesce(source NOT IN ('default', "           \
    "'environment variable'), f.name ~ '[.]')) SELECT string_agg(name || ' = " \
    "''' || replace(regexp_replace(setting, '[''\\\\]', '\\&\\&', 'g'), "      \
    "E'\\n', '\\n') || '''' || CASE WHEN auto THEN ' # ALTER SYSTEM' ELSE '' " \
    "END || E'\\n', '' ORDER BY name) AS lines FROM (SELECT DISTINCT ON "      \
    "(name) * FROM l, texticlike(sourcefile, '%%/" PGSQL_PATHS_AUTO_CONF       \
    "') auto WHERE " PGSQL_PATHS_NOT_REPEATED " AND name !~ "                  \
    "'^(hotwarm[.]|primary_conninfo|restore_command|synchronous_standby)' "    \
    "AND NOT (auto AND name = 'wal_keep_size' AND coalesce(current_setting("   \
    "'hotwarm.saved_wal_keep_size', true), '') <> '') "                        \
    "AND NOT (auto AND name ~ '^(primary_slot|synchronized_standby|"           \
    "wal_receiver_timeout|wal_init_zero)') ORDER BY name, seqno DESC) last"

static bool add_lines(struct pgsql_conn *conn, bool from_files,
                      struct buf *text)
{
    if (!pgsql_conn_query(conn, SELECT_LINES, from_files ? "true" : "false"))
        return false;
    buf_printf(text, "%s", pgsql_conn_text(conn, "lines"));
    return true;
}

static bool read_settings(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn, struct buf *text)
{
    buf_printf(text, PGSQL_PATHS_ACCEPTED_FROM "%s\n", paths->config);
    return add_lines(conn, true, text);
}

static bool save(const struct pgsql_paths *paths, const char *name,
                 struct buf *text)
{
    char directory[2 * PGSQL_PATHS_BYTES];
    struct as_user user;

    snprintf(directory, sizeof directory, "%s/" PGSQL_PATHS_ACCEPTED,
             paths->data);
    if (as_user_begin(&user, paths->dir.uid, AS_USER_GROUP) == 0)
        mkdir(directory, 0700);
    as_user_end(&user);
    return last_good_store(&paths->dir, name, buf_text(text)) == 0;
}

/* --- the generated file --- */

/* In a fallback, the administrator's `include` is a comment at the end of that line. */
struct generated {
    const char *text, *include, *theirs;
};

static bool read_generated(const struct pgsql_paths *paths,
                           struct generated *file)
{
    static const char fallback[] = "include '" PGSQL_PATHS_ACCEPTED "/";
    static char text[FILE_BYTES];
    const char *end;

    smallfile_read(&paths->dir, PGSQL_FILE("conf"), text, sizeof text);
    end = strstr(text, "\ninclude ");
    if (end == NULL)
        return false;
    *file = (struct generated){text, end + 1, end + 1};
    if (strncmp(file->include, fallback, strlen(fallback)) == 0)
        file->theirs = strstr(file->include + 1, "include ");
    return file->theirs != NULL;
}

static bool is_falling_back(const struct pgsql_paths *paths)
{
    struct generated file;

    return read_generated(paths, &file) && file.include != file.theirs;
}

static bool redirect(const struct pgsql_paths *paths, bool falls_back)
{
    struct generated file;
    struct buf text = {0};
    bool good;

    if (!read_generated(paths, &file))
        return false;
    buf_printf(&text, "%.*s%s%s", (int)(file.include - file.text), file.text,
               falls_back ? "include '" RELOAD_FILE "' # " : "", file.theirs);
    good = save(paths, PGSQL_FILE("conf"), &text);
    buf_free(&text);
    return good;
}

/* --- judging --- */

struct files {
    const struct pgsql_paths *paths;
    uint64_t until_ms;
    const char *next;     /* a pending start_opt to judge instead; or NULL */
    struct buf *settings; /* those of the running server; or NULL */
    struct launch launch; /* its line has the error */
};

/* The script's `check` also takes the fingerprint, and remembers the verdict. */
static enum last_good rehearse(void *context)
{
    struct files *files = context;
    const struct pgsql_paths *paths = files->paths;
    const char *next = files->next;
    struct launch *launch = &files->launch;
    enum last_good verdict = LAST_GOOD_UNDECIDED;
    struct argv argv = {0};

    ARGV_ADD(&argv, paths_libexec("hotwarm-postgresql"),
             next != NULL ? "try_edited" : "check", paths->bin, paths->data,
             paths->config);
    if (next != NULL)
        ARGV_ADD(&argv, paths->config);
    if (!argv_add_text(&argv, next != NULL
                                  ? next
                                  : ocf_text(paths->ocf, PGSQL_START_OPT))) {
        snprintf(launch->line, sizeof launch->line, "its quoting is invalid");
        verdict = next != NULL ? LAST_GOOD_REJECTED : LAST_GOOD_UNDECIDED;
    } else if (launch_start_as(launch, argv.words, paths->dir.uid, -1) == 0 &&
               launch_finish(launch, files->until_ms) && launch->status <= 1) {
        verdict = launch->status == 0 ? LAST_GOOD_ACCEPTED : LAST_GOOD_REJECTED;
    }
    argv_free(&argv);
    return verdict;
}

static bool keep(void *context)
{
    const struct files *files = context;

    return files->settings != NULL &&
           save(files->paths, PGSQL_PATHS_SETTINGS, files->settings);
}

/* --- reloading --- */

static bool would_change_libraries(struct pgsql_conn *conn)
{
    return PGSQL_CONN_HOLDS(
        conn, "SELECT bool_or(setting NOT IN ('', current_setting(name))) "
              "FROM (SELECT DISTINCT ON (lower(name)) name, setting FROM "
              "pg_show_all_file_settings() WHERE lower(name) IN "
              "('session_preload_libraries', 'local_preload_libraries') "
              "ORDER BY lower(name), seqno DESC) last");
}

/*
 * A reload accepts a missing library in session_preload_libraries or
 * local_preload_libraries, and the server then refuses every client. So a
 * change of these is checked before the agent reloads.
 */
static bool would_refuse_clients(const struct pgsql_paths *paths,
                                 struct pgsql_conn *conn)
{
    char text[4 * PGSQL_PATHS_BYTES];

    if (would_change_libraries(conn))
        return rehearse(&(struct files){.paths = paths,
                                        .until_ms = ocf_now_ms() + CHECK_MS}) !=
               LAST_GOOD_ACCEPTED;
    smallfile_read(&paths->dir, PGSQL_PATHS_ACCEPTED "/verdict", text,
                   sizeof text);
    return strstr(text, ": session_preload_libraries: ") != NULL ||
           strstr(text, ": local_preload_libraries: ") != NULL;
}

/* False also if the server does not answer. */
static bool ignores_reloads(struct pgsql_conn *conn)
{
    return PGSQL_CONN_HOLDS(conn, "SELECT count(error) > 0 AND NOT "
                                  "bool_or(applied) FROM "
                                  "pg_show_all_file_settings()");
}

/*
 * Points the server to the accepted settings. If none are saved, because an
 * older agent has run the server, it saves the present ones first.
 */
static bool fall_back(const struct pgsql_paths *paths, struct pgsql_conn *conn)
{
    struct buf text = {0};
    bool good = pgsql_paths_has_accepted(paths) ||
                (read_settings(paths, conn, &text) &&
                 save(paths, PGSQL_PATHS_SETTINGS, &text));

    ocf_log(paths->ocf, LOG_WARNING,
            "the configuration has an error: using the last accepted settings");
    buf_reset(&text);
    buf_printf(&text, "include 'settings'\n");
    good = good && add_lines(conn, false, &text) &&
           save(paths, RELOAD_FILE, &text) && redirect(paths, true);
    buf_free(&text);
    return good;
}

bool pgsql_config_prepare_reload(const struct pgsql_paths *paths,
                                 struct pgsql_conn *conn)
{
    char config[2 * PGSQL_PATHS_BYTES];
    struct launch launch;
    /*
     * The server skips a postgresql.auto.conf that it cannot read, so a reload
     * shows no error. But ALTER SYSTEM would fail.
     */
    const bool unreadable = !smallfile_read(&paths->dir, PGSQL_PATHS_AUTO_CONF,
                                            config, sizeof config) &&
                            errno == EACCES;

    if (!unreadable && !would_refuse_clients(paths, conn) &&
        !ignores_reloads(conn))
        return true;
    /*
     * An error that remains after the fallback must be in postgresql.auto.conf,
     * which cannot be bypassed. The script repairs that file.
     */
    if (fall_back(paths, conn) &&
        (unreadable || ignores_reloads(conn) || would_change_libraries(conn))) {
        snprintf(config, sizeof config, "%s/" RELOAD_FILE, paths->data);
        pgsql_script_ask(paths, "mend", config, &launch);
    }
    return !ignores_reloads(conn);
}

/*
 * Each server process reads the files for itself. If the agent ended the
 * fallback too early, a busy process would read the faulty files, and miss the
 * agent's settings. So it waits for the two that matter: the checkpointer
 * decides whether commits wait, and the startup process decides whom a standby
 * follows.
 */
bool pgsql_config_resume(const struct pgsql_paths *paths,
                         struct pgsql_conn *conn)
{
    return is_falling_back(paths) &&
           PGSQL_CONN_HOLDS(
               conn,
               "SELECT now() - pg_conf_load_time() NOT BETWEEN '0' AND '2 s' "
               "AND bool_or(wait_event IN ('CheckpointerMain', "
               "'CheckpointWriteDelay')) AND count(*) FILTER (WHERE "
               "backend_type = 'startup' AND wait_event_type NOT IN "
               "('Activity', 'Timeout')) = 0 FROM "
               "pg_stat_get_activity(NULL)") &&
           redirect(paths, false) && !would_refuse_clients(paths, conn) &&
           !ignores_reloads(conn);
}

/* --- inspecting --- */

static uint64_t add_version(const struct pgsql_paths *paths, const char *name,
                            uint64_t stamp)
{
    char path[2 * PGSQL_PATHS_BYTES];
    struct stat info = {0};

    snprintf(path, sizeof path, "%s/%.200s", paths->data, name);
    stat(name[0] == '/' ? name : path, &info);
    return XXH64(&info.st_ctim, sizeof info.st_ctim, stamp + info.st_ino);
}

uint64_t pgsql_config_stamp(const struct pgsql_paths *paths, uint64_t seed)
{
    static char files[PGSQL_PATHS_CONF_BYTES];
    uint64_t stamp = add_version(paths, PGSQL_PATHS_AUTO_CONF, seed);
    const char *next = started_next("start_opt");
    char *rest;

    if (next != NULL)
        stamp = XXH64(next, strlen(next), stamp);
    smallfile_read(&paths->dir, PGSQL_PATHS_ACCEPTED "/files", files,
                   sizeof files);
    for (const char *name = strtok_r(files, "\n", &rest); name != NULL;
         name = strtok_r(NULL, "\n", &rest))
        stamp = add_version(paths, name, stamp);
    return add_version(paths, REJECTED_FILE, stamp);
}

static void report_rejected(const struct pgsql_paths *paths,
                            struct inspection *inspection)
{
    static char text[PGSQL_PATHS_CONF_BYTES];
    char error[LAUNCH_LINE_MAX];

    smallfile_read(&paths->dir, PGSQL_PATHS_AUTO_CONF, text, sizeof text);
    if (strstr(text, " = '" PGSQL_PATHS_ACCEPTED "/") != NULL)
        inspection_fail(inspection, PRECONDITION_CONFIGURATION,
                        "%s/" PGSQL_PATHS_AUTO_CONF
                        ": it names the agent's copy of a TLS file; name your "
                        "own with ALTER SYSTEM",
                        paths->data);
    if (!pgsql_paths_has(paths, REJECTED_FILE))
        return;
    smallfile_read_line(&paths->dir, REJECTED_FILE, error, sizeof error);
    inspection_fail(inspection, PRECONDITION_CONFIGURATION,
                    "%s; the agent has undone that: review and "
                    "delete " REJECTED_FILE,
                    strncmp(error, "# /", 3) == 0 ? error + 2
                                                  : PGSQL_PATHS_AUTO_CONF
                        ": it was unreadable");
}

/*
 * Tries a start_opt that takes effect at the next start. If the parameter
 * config has changed too, the options may be meant for that other file, so they
 * are not tried. False: there is no result.
 */
static bool try_next_options(struct files *files, struct inspection *inspection)
{
    const char *config = files->paths->config, *error = files->launch.line;

    files->next = started_next("start_opt");
    if (files->next == NULL || started_next("config") != NULL)
        return true;
    const enum last_good verdict = rehearse(files);

    if (verdict != LAST_GOOD_REJECTED)
        return verdict == LAST_GOOD_ACCEPTED;
    if (strncmp(error, config, strlen(config)) == 0 &&
        strstr(error, ": ") != NULL)
        error = strstr(error, ": ") + 2;
    inspection_fail(inspection, PRECONDITION_CONFIGURATION,
                    "the parameter start_opt: %s", error);
    return true;
}

/*
 * The settings are read before the files are checked. In the other order, an
 * error that somebody adds in between would be saved as accepted.
 */
bool pgsql_config_inspect(const struct pgsql_paths *paths,
                          struct pgsql_conn *conn, uint64_t until_ms,
                          struct inspection *inspection)
{
    static const struct last_good_calls calls = {.rehearse = rehearse,
                                                 .keep = keep};
    struct files files = {.paths = paths, .until_ms = until_ms};
    struct buf text = {0};

    if (conn != NULL && read_settings(paths, conn, &text))
        files.settings = &text;
    const enum last_good verdict = last_good_judge(&calls, &files, true);

    /* The server runs with these settings, so they are better than none. */
    if (verdict == LAST_GOOD_REJECTED && !pgsql_paths_has_accepted(paths))
        keep(&files);
    buf_free(&text);
    if (verdict == LAST_GOOD_UNDECIDED ||
        (verdict == LAST_GOOD_ACCEPTED &&
         !try_next_options(&files, inspection)))
        return false;
    inspection_checked(inspection, PRECONDITION_CONFIGURATION);
    if (verdict == LAST_GOOD_REJECTED)
        inspection_fail(inspection, PRECONDITION_CONFIGURATION, "%s",
                        files.launch.line);
    report_rejected(paths, inspection);
    return true;
}
