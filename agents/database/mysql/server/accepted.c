#include "agents/database/mysql/server/accepted.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/paths.h"
#include "agents/common/started.h"
#include "agents/database/mysql/server/error_log.h"
#include "agents/database/mysql/server/option_files.h"
#include "agents/database/mysql/server/overrides.h"
#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/report/inspection.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/server/last_error.h"
#include "agents/database/server/last_good.h"

enum { KEPT_BYTES = 1 << 20, WHY_BYTES = PRECONDITION_TEXT_BYTES };

static const char NAMED_FILES[] =
    "@(ssl_@(ca|cert|key)|init_file|file_key_management_filename)";

static const char REJECTED[] = "is rejected by the server";
static const char KEPT[] = "hotwarm.options-accepted";

/*
 * Files in the run directory. The first three begin with the stamp of the
 * option files that they are about.
 */
static const char VERDICT[] = "options-verdict", TRIED[] = "options-tried",
                  FAILURE[] = "options-failure", IN_USE[] = "accepted.cnf",
                  REHEARSAL[] = "trial.cnf";

/* The present files, and the kept one. */
struct options {
    const struct ocf *ocf;
    const struct mysql_session *session; /* only for a rehearsal */
    struct mysql_option_files files;
    struct buf text;  /* the files, as they would be kept */
    const char *kept; /* "": there is none */
    char datadir[MYSQL_PATH_BYTES];
    char why[WHY_BYTES]; /* the error in the files; or "" */
    bool replaces_kept;  /* if they are accepted */
    bool edited;         /* they may no longer load a plugin that runs */
};

/* --- reading --- */

static bool read_kept(struct options *options)
{
    static char kept[KEPT_BYTES];
    const struct ocf *ocf = options->ocf;
    const struct smallfile_dir data = mysql_user_dir(ocf, options->datadir);
    struct buf *text = &options->text;

    buf_reset(text);
    buf_printf(
        text, "# The last options that worked for %s, config=%s, datadir=%s\n",
        ocf_instance(ocf), ocf_text(ocf, MYSQL_CONFIG), options->datadir);
    smallfile_read(&data, KEPT, kept, sizeof kept);
    options->kept = strncmp(kept, buf_text(text), text->len) == 0 ? kept : "";
    for (size_t i = 0; i < options->files.lines.count; i++)
        buf_printf(text, "%s\n", options->files.lines.words[i]);
    return *options->kept != '\0';
}

/*
 * Finds the kept file, which is in the data directory. After a boot, the only
 * thing that names that directory may be an option file that the server cannot
 * parse. The agent then searches the lines itself.
 */
static void find_kept(struct options *options)
{
    const struct ocf *ocf = options->ocf;
    const struct mysql_config *config =
        mysql_config_read(ocf, MYSQL_CONFIG_ASK_MS);
    const struct argv *lines = &options->files.lines;
    char name[MYSQL_CONFIG_NAME_BYTES], value[MYSQL_CONFIG_NAME_BYTES],
        datadir[MYSQL_PATH_BYTES] = "";

    if (ocf_given(ocf, MYSQL_DATADIR) ||
        (*config->error == '\0' && !config->partial)) {
        mysql_paths_find_datadir(ocf, options->datadir);
        read_kept(options);
        return;
    }
    for (size_t i = 0; i < lines->count; i++) {
        mysql_option_files_name(lines->words[i], name);
        mysql_option_files_value(lines->words[i], value);
        if (strcmp(name, "datadir") != 0)
            continue;
        /*
         * The files name several directories. The agent does not guess, because
         * one of them may have old data from before a move.
         */
        if (*datadir != '\0' && strcmp(datadir, value) != 0)
            return;
        snprintf(datadir, sizeof datadir, "%s", value);
    }
    if (*datadir != '\0')
        memcpy(options->datadir, datadir, sizeof datadir);
    if (*datadir != '\0' || *config->place != '\0' ||
        mysql_paths_has(ocf, MYSQL_IN_RUN, "datadir"))
        read_kept(options);
}

static void begin(struct options *options, const struct ocf *ocf)
{
    *options = (struct options){.ocf = ocf, .kept = ""};
    snprintf(options->datadir, sizeof options->datadir, "%s",
             mysql_paths_datadir(ocf));
    mysql_config_use(NULL);
    mysql_option_files_read(ocf, &options->files);
}

static void end(struct options *options)
{
    mysql_option_files_free(&options->files);
    buf_free(&options->text);
}

static bool have_changed(struct options *options)
{
    return *options->kept != '\0' &&
           strcmp(options->kept, buf_text(&options->text)) != 0;
}

/* Sets `why` from a note. False and "" unless that is about the present files. */
static bool read_note(struct options *options, const char *name)
{
    char text[WHY_BYTES], *rest = text;
    const bool current =
        mysql_paths_read(options->ocf, MYSQL_IN_RUN, name, text, sizeof text) &&
        strtoull(text, &rest, 16) == options->files.stamp && *rest == ' ';

    snprintf(options->why, WHY_BYTES, "%s", current ? rest + 1 : "");
    return current;
}

static void write_note(const struct options *options, const char *name,
                       const char *why)
{
    char text[WHY_BYTES + 24];

    snprintf(text, sizeof text, "%" PRIx64 " %s", options->files.stamp, why);
    mysql_paths_write(options->ocf, MYSQL_IN_RUN, name, text);
}

/* --- judging --- */

static bool has_line(const char *text, const char *line)
{
    const size_t len = strlen(line);

    for (const char *at = text; (at = strchr(at, '\n')) != NULL; at++) {
        if (strncasecmp(at + 1, line, len) == 0 && at[len + 1] == '\n')
            return true;
    }
    return false;
}

/* Whether the server's message quotes the word. It may spell an option with dashes. */
static bool quotes(const char *error, const char *word)
{
    char quoted[MYSQL_CONFIG_NAME_BYTES];

    while (*word != '\0' && (error = strchr(error, '\'')) != NULL) {
        error += strspn(error, "'-");
        mysql_option_files_name(error, quoted);
        quoted[strcspn(quoted, "'")] = '\0';
        if (strcasecmp(quoted, word) == 0)
            return true;
    }
    return false;
}

/* Names the line that `error` quotes, or else the first new one. */
static void blame(struct options *options, const char *error, const char *what)
{
    const struct mysql_option_files *files = &options->files;
    char name[MYSQL_CONFIG_NAME_BYTES], value[MYSQL_CONFIG_NAME_BYTES];
    int best = 0;

    snprintf(options->why, WHY_BYTES,
             "the option files: the server does not start with them");
    for (size_t i = 0; i < files->lines.count; i++) {
        const char *line = files->lines.words[i];

        mysql_option_files_name(line, name);
        mysql_option_files_value(line, value);
        const int score =
            4 * quotes(error, name) + 2 * quotes(error, value) +
            (*options->kept != '\0' && !has_line(options->kept, line));

        if (*name == '\0' || score <= best)
            continue;
        best = score;
        snprintf(options->why, WHY_BYTES, "%.200s: %.64s %.100s",
                 files->places.words[i], name,
                 score > 1 ? what
                           : "is the first change, and the server does not "
                             "start: see its log");
    }
}

/*
 * Finds the errors that show without a rehearsal run of the server. Leaves `why` as
 * it is if there are none.
 */
static void judge_text(struct options *options)
{
    const struct mysql_config *config =
        mysql_config_read(options->ocf, MYSQL_CONFIG_ASK_MS);
    char error[MYSQL_CONFIG_NAME_BYTES], what[100];
    const struct mysql_refusal *refusal;

    if (!config->answered)
        return;
    if (*config->place != '\0') {
        snprintf(options->why, WHY_BYTES, "%s: the server cannot parse it",
                 config->place);
    } else if (*config->error != '\0' || config->partial) {
        snprintf(options->why, WHY_BYTES,
                 "%.200s: the server cannot read all files and directories",
                 ocf_given(options->ocf, MYSQL_CONFIG)
                     ? ocf_text(options->ocf, MYSQL_CONFIG)
                     : "the option files");
    } else if ((refusal = mysql_overrides_refusal(&config->options, true)) !=
               NULL) {
        snprintf(error, sizeof error, "'%s'", refusal->name);
        snprintf(what, sizeof what, "is not allowed, because %s", refusal->why);
        blame(options, error, what);
    }
}

/*
 * Whether the option belongs to a plugin or a component. A component's options
 * have a dot, and a plugin's options contain its name.
 */
static bool is_of_plugin(const struct argv *plugins, const char *name)
{
    for (size_t i = 0; i < plugins->count; i++) {
        if (strcasestr(name, plugins->words[i]) != NULL)
            return true;
    }
    return strchr(name, '.') != NULL;
}

/*
 * Writes the options for a rehearsal. The rehearsal runs without the data, so the
 * server does not know which plugins are installed, and would reject their
 * options. These get the prefix loose, with which it ignores an unknown option.
 */
static bool write_rehearsal(const struct options *options, const char *file)
{
    struct mysql_conn *conn = options->session->conn;
    char name[MYSQL_CONFIG_NAME_BYTES];
    struct argv plugins = {0};
    struct buf text = {0};
    bool ok = conn == NULL ||
              mysql_conn_exec(
                  conn,
                  "SELECT plugin_name FROM information_schema.plugins "
                  "WHERE plugin_library IS NOT NULL%s",
                  options->edited && mysql_conn_is_mariadb(conn)
                      ? " AND plugin_name IN (SELECT name FROM mysql.plugin)"
                      : "");

    for (; conn != NULL && *mysql_conn_text(conn, "plugin_name") != '\0';
         mysql_conn_next(conn))
        argv_add(&plugins, "%s", mysql_conn_text(conn, "plugin_name"));
    for (size_t i = 0; i < options->files.lines.count; i++) {
        const char *line = options->files.lines.words[i];

        mysql_option_files_name(line, name);
        const bool loose = *name != '\0' && strncmp(line, "loose", 5) != 0 &&
                           is_of_plugin(&plugins, name);

        buf_printf(&text, "%s%s\n", loose ? "loose-" : "", line);
    }
    ok = ok && mysql_paths_share(options->ocf, file, buf_text(&text)) == 0;
    argv_free(&plugins);
    buf_free(&text);
    return ok;
}

/* False: there is no result. */
static bool judge_by_rehearsal(struct options *options)
{
    struct mysql_conn *conn = options->session->conn;
    char path[MYSQL_PATH_BYTES], error[LAUNCH_LINE_MAX];
    const bool mysql =
        conn != NULL
            ? !mysql_conn_is_mariadb(conn)
            : mysql_config_product(options->ocf, error) == MYSQL_ORACLE;
    struct argv overrides = {0};
    int rc;

    if (!write_rehearsal(options, REHEARSAL))
        return false;
    mysql_paths_file(options->ocf, MYSQL_IN_RUN, REHEARSAL, path);
    if (mysql)
        mysql_overrides_add(options->session->database, true, &overrides);
    rc = mysql_config_validate(options->ocf, mysql, path, &overrides, error);
    argv_free(&overrides);
    if (rc == EINVAL)
        blame(options, error, REJECTED);
    return rc == 0 || rc == EINVAL;
}

/*
 * Keeps the files as one file, but only if the server reads the same options
 * from it. Otherwise the agent has missed a file, and a start with the copy
 * would have other settings. False: try again.
 */
static bool keep(void *files)
{
    struct options *options = files;
    const struct ocf *ocf = options->ocf;
    const struct smallfile_dir data = mysql_paths_data(ocf);
    const char *text = buf_text(&options->text);
    char path[MYSQL_PATH_BYTES];
    int rc;

    if (!options->replaces_kept || strcmp(options->kept, text) == 0)
        return true;
    mysql_paths_file(ocf, MYSQL_IN_RUN, REHEARSAL, path);
    if (mysql_paths_share(ocf, REHEARSAL, text) != 0)
        return false;
    rc = options->text.len < KEPT_BYTES ? mysql_config_compare(ocf, path)
                                        : EINVAL;
    if (rc != EINVAL)
        return rc == 0 && last_good_store(&data, KEPT, text) == 0;
    ocf_log(ocf, LOG_WARNING,
            "the server reads option files that the agent does not find, so an "
            "error in them will prevent its start: set the parameter config");
    return smallfile_remove(&data, KEPT) == 0;
}

static enum last_good rehearse(void *files)
{
    struct options *options = files;
    const bool started = read_note(options, TRIED);

    /*
     * Files with which the server has not started yet are normally not kept. If
     * there is no kept file, as after an earlier version of the agent, they are
     * kept all the same.
     */
    options->replaces_kept = !read_kept(options) || started;
    if (!mysql_config_read(options->ocf, INSPECTION_WAIT_MS)->answered)
        return LAST_GOOD_UNDECIDED;
    judge_text(options);
    if (*options->why == '\0' && !started && !judge_by_rehearsal(options))
        return LAST_GOOD_UNDECIDED;
    return *options->why == '\0' ? LAST_GOOD_ACCEPTED : LAST_GOOD_REJECTED;
}

static bool recall(void *files, enum last_good *verdict)
{
    struct options *options = files;
    const bool known = read_note(options, VERDICT);

    *verdict = *options->why == '\0' ? LAST_GOOD_ACCEPTED : LAST_GOOD_REJECTED;
    return known;
}

static void remember(void *files, enum last_good verdict)
{
    const struct options *options = files;

    if (verdict != LAST_GOOD_UNDECIDED)
        write_note(options, VERDICT, options->why);
}

/*
 * Checks that the server can read the files that its options name, because its
 * next start needs them. A missing one counts only if the server confirms that
 * the line applies to it.
 */
static void judge_named_files(struct options *options)
{
    const struct smallfile_dir data =
        mysql_user_dir(options->ocf, options->datadir);
    const struct mysql_option_files *files = &options->files;
    char name[MYSQL_CONFIG_NAME_BYTES], path[MYSQL_CONFIG_NAME_BYTES],
        applied[MYSQL_PATH_BYTES];

    for (size_t i = 0; i < files->lines.count; i++) {
        mysql_option_files_name(files->lines.words[i], name);
        mysql_option_files_value(files->lines.words[i], path);
        if (fnmatch(NAMED_FILES, name, FNM_EXTMATCH) != 0 || *path == '\0')
            continue;
        const int fd = mysql_paths_open(&data, path, O_RDONLY), error = errno;

        if (fd >= 0)
            close(fd);
        else if (mysql_config_read(options->ocf, INSPECTION_WAIT_MS)
                     ->answered &&
                 mysql_paths_option(options->ocf, name, applied) &&
                 strcmp(applied, path) == 0)
            snprintf(options->why, WHY_BYTES,
                     "%.200s: the server cannot read its %.40s: %.80s",
                     files->places.words[i], name, strerror(error));
    }
}

/* Leaves out short options, which a file cannot have. False: a word is no option. */
static bool add_as_lines(const char *text, struct argv *lines)
{
    struct argv given = {0};
    bool ok = argv_add_text(&given, text);

    argv_add(lines, "[mysqld]");
    for (size_t i = 0; ok && i < given.count; i++) {
        const char *word = given.words[i];
        const int len = (int)strcspn(word, "=");
        const char *value = word[len] == '=' ? word + len + 1 : NULL;

        if (value == NULL && i + 1 < given.count && *given.words[i + 1] != '-')
            value = given.words[++i];
        if (strncmp(word, "--", 2) != 0)
            ok = *word == '-' && word[len] != '=';
        else if (value == NULL)
            argv_add(lines, "%s", word + 2);
        else
            argv_add(lines, "%.*s=\"%.*s\"", len - 2, word + 2,
                     (int)strcspn(value, "\n"), value);
    }
    argv_free(&given);
    return ok;
}

/*
 * Tries an additional_parameters that takes effect at the next start. The
 * options are added as lines after the files, so that they cannot override the
 * rehearsal's command line. If the parameter config or binary has changed too, they
 * may be meant for that one, and are not tried. False: there is no result.
 */
static bool judge_pending(struct options *options)
{
    static const char PLACE[] = "the parameter additional_parameters";
    const char *next = started_next("additional_parameters");
    struct mysql_option_files *files = &options->files;

    if (next == NULL || started_next("config") != NULL ||
        started_next("binary") != NULL)
        return true;
    read_kept(options);
    options->kept = buf_text(&options->text);
    if (!add_as_lines(next, &files->lines)) {
        snprintf(options->why, WHY_BYTES,
                 "%s: an option lacks its -- or a quote", PLACE);
        return true;
    }
    while (files->places.count < files->lines.count)
        argv_add(&files->places, "%s", PLACE);
    const bool judged = judge_by_rehearsal(options);

    /*
     * Only an error in the parameter counts here. The files are judged
     * separately.
     */
    if (strstr(options->why, PLACE) == NULL ||
        strstr(options->why, REJECTED) == NULL)
        *options->why = '\0';
    return judged;
}

bool mysql_accepted_write_rehearsal(const struct mysql_session *session,
                                    const char *main_file, const char *name)
{
    struct options options = {
        .ocf = session->ocf, .session = session, .edited = true};

    mysql_option_files_read_with(session->ocf, main_file, &options.files);
    add_as_lines(ocf_text(session->ocf, MYSQL_OPTIONS), &options.files.lines);
    const bool written = write_rehearsal(&options, name);

    end(&options);
    return written;
}

bool mysql_accepted_is_in_use(const struct ocf *ocf, struct buf *why)
{
    struct options options;

    if (!mysql_paths_has(ocf, MYSQL_IN_RUN, IN_USE))
        return false;
    begin(&options, ocf);
    if (!read_note(&options, FAILURE) || *options.why == '\0')
        read_note(&options, VERDICT);
    buf_printf(why, "%s", *options.why != '\0' ? options.why : "see its log");
    end(&options);
    return true;
}

bool mysql_accepted_inspect(const struct mysql_session *session,
                            struct inspection *inspection)
{
    static const struct last_good_calls calls = {recall, remember, rehearse,
                                                 NULL, keep};
    struct options options;
    bool judged;

    begin(&options, session->ocf);
    options.session = session;
    judged = last_good_judge(&calls, &options, true) != LAST_GOOD_UNDECIDED;
    if (judged && *options.why == '\0')
        judge_named_files(&options);
    if (judged && *options.why == '\0')
        judged = judge_pending(&options);
    if (*options.why != '\0')
        inspection_fail(inspection, PRECONDITION_CONFIGURATION, "%s",
                        options.why);
    mysql_paths_remove(session->ocf, MYSQL_IN_RUN, REHEARSAL);
    end(&options);
    return judged;
}

/* --- starting --- */

static void select_files(const struct ocf *ocf)
{
    char path[MYSQL_PATH_BYTES];

    mysql_paths_file(ocf, MYSQL_IN_RUN, IN_USE, path);
    mysql_config_use(mysql_paths_has(ocf, MYSQL_IN_RUN, IN_USE) ? path : NULL);
}

/*
 * After a boot, these directories do not exist until hotwarm-program runs, and
 * the kept file has to be put there before that.
 */
static void make_run_directories(const struct ocf *ocf)
{
    const mode_t mask = umask(022);

    mkdir(paths_run_dir(), 0755);
    mkdir(run_dir_of(ocf)->path, 0755);
    umask(mask);
}

bool mysql_accepted_try(const struct mysql_session *session)
{
    const struct ocf *ocf = session->ocf;
    struct options options;

    make_run_directories(ocf);
    begin(&options, ocf);
    options.session = session;
    mysql_paths_find_datadir(ocf, options.datadir);
    judge_by_rehearsal(&options);
    const bool may_be_plugins = *options.why != '\0' && session->conn == NULL;

    if (*options.why == '\0')
        judge_named_files(&options);
    const bool accepted = *options.why == '\0';

    if (!accepted)
        ocf_reason(ocf, "%s%s", options.why,
                   may_be_plugins ? " (a plugin's option needs loose-)" : "");
    mysql_paths_remove(ocf, MYSQL_IN_RUN, REHEARSAL);
    end(&options);
    return accepted;
}

void mysql_accepted_choose(const struct ocf *ocf, bool failed)
{
    char error[LAST_ERROR_BYTES] = "", output[MYSQL_PATH_BYTES];
    struct options options;

    begin(&options, ocf);
    find_kept(&options);
    /* After a failure with the kept file, the present ones get another chance. */
    if (!failed)
        read_note(&options, VERDICT);
    /* A server that was stopped during its recovery has left no output. */
    if (failed && mysql_paths_has(ocf, MYSQL_IN_RUN, "output") &&
        have_changed(&options) && read_note(&options, TRIED)) {
        mysql_paths_file(ocf, MYSQL_IN_RUN, "output", output);
        mysql_error_log_last(ocf, output, error);
        blame(&options, error, REJECTED);
        write_note(&options, FAILURE, error);
    }
    if (have_changed(&options))
        judge_named_files(&options);
    judge_text(&options);
    mysql_paths_remove(ocf, MYSQL_IN_RUN, IN_USE);
    mysql_paths_remove(ocf, MYSQL_IN_RUN, TRIED);
    if (*options.why != '\0' && *options.kept != '\0') {
        ocf_log(ocf, LOG_WARNING,
                "%s. Starting with the last options that worked", options.why);
        make_run_directories(ocf);
        write_note(&options, VERDICT, options.why);
        mysql_paths_share(ocf, IN_USE, options.kept);
    }
    select_files(ocf);
    end(&options);
}

bool mysql_accepted_can_help(const struct ocf *ocf)
{
    struct options options;
    bool helps;

    begin(&options, ocf);
    helps = read_kept(&options) && have_changed(&options) &&
            read_note(&options, TRIED);
    end(&options);
    return helps;
}

void mysql_accepted_launch(const struct ocf *ocf)
{
    struct options options;

    if (!mysql_paths_has(ocf, MYSQL_IN_RUN, IN_USE)) {
        begin(&options, ocf);
        write_note(&options, TRIED, "");
        mysql_paths_remove(ocf, MYSQL_IN_RUN, VERDICT);
        end(&options);
    }
    select_files(ocf);
}

static bool is_needed(const struct ocf *ocf)
{
    struct options options;
    bool invalid;

    begin(&options, ocf);
    invalid = read_note(&options, VERDICT) && *options.why != '\0' &&
              read_kept(&options);
    end(&options);
    return invalid;
}

bool mysql_accepted_can_relaunch(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_RUN, IN_USE) || !is_needed(ocf);
}

const char *mysql_accepted_file(const struct ocf *ocf)
{
    static char path[MYSQL_PATH_BYTES];

    mysql_paths_file(ocf, MYSQL_IN_DATA, KEPT, path);
    return is_needed(ocf) ? path : ocf_text(ocf, MYSQL_CONFIG);
}
