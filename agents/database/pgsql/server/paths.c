#include "agents/database/pgsql/server/paths.h"

#include <errno.h>
#include <glob.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/versions.h"
#include "agents/database/server/startup.h"
#include "lib/result.h"

/* Finds the match with the highest version number at the `*`. */
static bool find_newest(const char *pattern, char path[PGSQL_PATHS_BYTES])
{
    size_t before = strcspn(pattern, "*");
    unsigned long best = 0;
    glob_t found;

    path[0] = '\0';
    if (glob(pattern, 0, NULL, &found) != 0)
        return false;
    for (size_t i = 0; i < found.gl_pathc; i++) {
        unsigned long version = strtoul(found.gl_pathv[i] + before, NULL, 10);

        if (version > best) {
            best = version;
            snprintf(path, PGSQL_PATHS_BYTES, "%s", found.gl_pathv[i]);
        }
    }
    globfree(&found);
    return best > 0;
}

bool pgsql_paths_can(const char *directory, const char *name, int mode)
{
    char path[2 * PGSQL_PATHS_BYTES];

    snprintf(path, sizeof path, "%s/%s", directory, name);
    return access(path, mode) == 0;
}

static const char plain_default[] = "/var/lib/pgsql/data";

/*
 * How likely it is that the resource uses this directory. While a copy is
 * swapped in, the directory may contain nothing but pgsql_tmp_hotwarm.
 */
static int rank(const char *directory)
{
    if (pgsql_paths_can(directory, "hotwarm.origin", F_OK) ||
        pgsql_paths_can(directory, "pgsql_tmp_hotwarm", F_OK))
        return pgsql_paths_can(directory, "postmaster.pid", F_OK) ? 3 : 2;
    return strcmp(directory, plain_default) != 0 ||
           pgsql_paths_can(directory, "PG_VERSION", F_OK);
}

/* False if `paths->rival` is equally likely. */
static bool find_default(struct pgsql_paths *paths)
{
    glob_t found = {0};
    int best = 0;

    snprintf(paths->data, sizeof paths->data, "%s", plain_default);
    glob("/var/lib/{postgresql/[0-9]*/main,pgsql/[0-9]*/data,pgsql/data}",
         GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        int each = rank(found.gl_pathv[i]);

        if (each > best) {
            best = each;
            paths->rival[0] = '\0';
            snprintf(paths->data, sizeof paths->data, "%s", found.gl_pathv[i]);
        } else if (each == best && best > 0) {
            snprintf(paths->rival, PGSQL_PATHS_BYTES, "%s", found.gl_pathv[i]);
        }
    }
    globfree(&found);
    return paths->rival[0] == '\0';
}

bool pgsql_paths_find_data(const struct ocf *ocf, struct pgsql_paths *paths)
{
    const struct passwd *user = getpwnam(ocf_text(ocf, PGSQL_PGDBA));
    const char *given = pgsql_versions_param(ocf, PGSQL_PGDATA);
    struct stat info;

    *paths =
        (struct pgsql_paths){.ocf = ocf,
                             .dir = {.path = paths->data,
                                     .uid = user != NULL ? user->pw_uid : 0,
                                     .gid = user != NULL ? user->pw_gid : 0}};
    snprintf(paths->data, sizeof paths->data, "%s", given);
    const bool certain = *given != '\0' || find_default(paths);

    paths->dir.group_reads =
        stat(paths->data, &info) == 0 && (info.st_mode & 0777) == 0750;
    return certain;
}

/* Debian's /usr/bin has only wrappers, which choose a version themselves. */
static bool try_version(struct pgsql_paths *paths, const char *version)
{
    static const char *const prefixes[] = {"/usr/lib/postgresql/",
                                           "/usr/pgsql-"};
    int len = (int)strspn(version, "0123456789");

    for (size_t i = 0; len > 0 && i < 2; i++) {
        snprintf(paths->bin, sizeof paths->bin, "%s%.*s/bin", prefixes[i], len,
                 version);
        if (pgsql_paths_can(paths->bin, "postgres", X_OK))
            return true;
    }
    return false;
}

/* Uses the version of the data. Without data, it uses the version in the directory's name,
 * or else the newest one. */
bool pgsql_paths_find_programs(struct pgsql_paths *paths)
{
    const char *given = pgsql_versions_param(paths->ocf, PGSQL_PGCTL);
    const char *slash = strrchr(given, '/');
    const char *number = strpbrk(paths->data, "123456789");
    char version[16];

    snprintf(paths->bin, sizeof paths->bin, "%.*s",
             slash != NULL ? (int)(slash - given) : 0, given);
    if (pgsql_paths_can(paths->bin, "postgres", X_OK))
        return true;
    if (ocf_given(paths->ocf, PGSQL_PGCTL))
        return false;
    if (smallfile_read(&paths->dir, "PG_VERSION", version, sizeof version)) {
        if (try_version(paths, version))
            return true;
    } else if ((number != NULL && try_version(paths, number)) ||
               find_newest("/usr/lib/postgresql/*/bin", paths->bin) ||
               find_newest("/usr/pgsql-*/bin", paths->bin)) {
        return pgsql_paths_can(paths->bin, "postgres", X_OK);
    }
    snprintf(paths->bin, sizeof paths->bin, "/usr/bin");
    return pgsql_paths_can(paths->bin, "postgres", X_OK);
}

unsigned pgsql_paths_version(const struct pgsql_paths *paths)
{
    char text[16];

    smallfile_read(&paths->dir, "PG_VERSION", text, sizeof text);
    return (unsigned)strtoul(text, NULL, 10);
}

bool pgsql_paths_has_any_version(void)
{
    char bin[PGSQL_PATHS_BYTES];

    return find_newest("/usr/lib/postgresql/*/bin/postgres", bin) ||
           find_newest("/usr/pgsql-*/bin/postgres", bin) ||
           pgsql_paths_can("/usr/bin", "postgres", X_OK);
}

bool pgsql_paths_has_accepted(const struct pgsql_paths *paths)
{
    const size_t len = strlen(PGSQL_PATHS_ACCEPTED_FROM);
    char line[2 * PGSQL_PATHS_BYTES];

    smallfile_read_line(&paths->dir, PGSQL_PATHS_SETTINGS, line, sizeof line);
    return strlen(line) > len && strcmp(line + len, paths->config) == 0;
}

static void find_config(const struct ocf *ocf, struct pgsql_paths *paths)
{
    static const char debian[] = "/var/lib/postgresql/";
    const char *given = pgsql_versions_param(ocf, PGSQL_CONFIG);

    if (*given != '\0') {
        snprintf(paths->config, sizeof paths->config, "%s", given);
        return;
    }
    if (strncmp(paths->data, debian, sizeof debian - 1) == 0 &&
        snprintf(paths->config, sizeof paths->config,
                 "/etc/postgresql/%s/postgresql.conf",
                 paths->data + sizeof debian - 1) < (int)sizeof paths->config &&
        (access(paths->config, R_OK) == 0 ||
         (pgsql_paths_has_accepted(paths) &&
          !pgsql_paths_has(paths, "postgresql.conf"))))
        return;
    if (snprintf(paths->config, sizeof paths->config, "%s/postgresql.conf",
                 paths->data) >= (int)sizeof paths->config)
        paths->config[0] = '\0';
}

static bool is_version_damaged(const struct pgsql_paths *paths)
{
    char text[16];

    return smallfile_read(&paths->dir, "PG_VERSION", text, sizeof text) &&
           strtoul(text, NULL, 10) == 0;
}

int pgsql_paths_find(const struct ocf *ocf, struct pgsql_paths *paths)
{
    const char *name = ocf_text(ocf, PGSQL_PGDBA);
    bool certain = pgsql_paths_find_data(ocf, paths);
    struct stat info;

    if (getpwnam(name) == NULL)
        return OCF_FAIL(ocf, OCF_ERR_INSTALLED,
                        "pgdba=\"%.80s\": no such user on this node (Debian: "
                        "postgresql, RHEL: postgresql-server)",
                        name);
    if (!certain)
        return OCF_FAIL(
            ocf, OCF_ERR_INSTALLED,
            "%s or %s? Choose one: pcs resource update %s pgdata=DIR",
            paths->data, paths->rival, ocf_instance(ocf));
    if (stat(paths->data, &info) != 0 || !S_ISDIR(info.st_mode))
        return OCF_FAIL(
            ocf, OCF_ERR_INSTALLED, "pgdata=\"%.80s\" is not a directory%s",
            paths->data,
            ocf_given(ocf, PGSQL_PGDATA)
                ? ""
                : ": set that parameter to the server's data_directory");
    if (!pgsql_paths_find_programs(paths)) {
        if (ocf_given(ocf, PGSQL_PGCTL))
            ocf_reason(ocf, "pgctl=\"%.80s\": postgres is not in its directory",
                       ocf_text(ocf, PGSQL_PGCTL));
        else if (is_version_damaged(paths))
            ocf_reason(ocf,
                       "%.60s/PG_VERSION is damaged: restore the data, or "
                       "move them away for a copy",
                       paths->data);
        else
            ocf_reason(ocf,
                       "cannot find postgres for the data in %.60s: install "
                       "it, or set pgctl",
                       paths->data);
        return OCF_ERR_INSTALLED;
    }
    find_config(ocf, paths);
    if (ocf_given(ocf, PGSQL_CONFIG) && !pgsql_paths_has_accepted(paths) &&
        access(paths->config, R_OK) != 0)
        return OCF_FAIL(ocf, OCF_ERR_INSTALLED, "config=\"%.80s\": %s",
                        paths->config, result_text(errno));
    return OCF_SUCCESS;
}

bool pgsql_paths_debian_name(const struct pgsql_paths *paths,
                             char name[PGSQL_PATHS_BYTES])
{
    char version[8], cluster[128], file[32];

    if (sscanf(paths->config,
               "/etc/postgresql/%7[0-9]/%127[-.0-9A-Z_a-z]%*[/]%31s", version,
               cluster, file) != 3 ||
        strcmp(file, "postgresql.conf") != 0)
        return false;
    snprintf(name, PGSQL_PATHS_BYTES, "%s-%s", version, cluster);
    return true;
}

const char *pgsql_paths_sockets(const struct ocf *ocf)
{
    return ocf_given(ocf, PGSQL_SOCKETDIR) ? ocf_text(ocf, PGSQL_SOCKETDIR)
                                           : "/run/postgresql";
}

void pgsql_paths_make_sockets(const struct ocf *ocf)
{
    startup_make_directory(ocf, pgsql_paths_sockets(ocf),
                           ocf_text(ocf, PGSQL_PGDBA), 02775);
}

void pgsql_paths_hide_secrets(const struct pgsql_paths *paths)
{
    static const char *const names[] = {
        "hotwarm.pgpass",     "hotwarm.agent",
        "hotwarm.hba",        PGSQL_FILE("pgpass"),
        PGSQL_PATHS_ACCEPTED, PGSQL_PATHS_ACCEPTED "/ssl_key_file"};
    char path[2 * PGSQL_PATHS_BYTES];
    struct as_user user;
    struct stat is;

    if (as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0) {
        for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
            snprintf(path, sizeof path, "%s/%s", paths->data, names[i]);
            if (stat(path, &is) == 0 && (is.st_mode & 077) != 0)
                chmod(path, is.st_mode & 0700);
        }
    }
    as_user_end(&user);
}

bool pgsql_paths_has(const struct pgsql_paths *paths, const char *name)
{
    return pgsql_paths_can(paths->data, name, F_OK);
}

int pgsql_paths_write(const struct pgsql_paths *paths, const char *name,
                      const char *text)
{
    return smallfile_write(&paths->dir, name, text) == 0
               ? OCF_SUCCESS
               : pgsql_paths_write_failed(paths, name);
}

bool pgsql_paths_is(const struct pgsql_paths *paths, const char *name,
                    const char *text)
{
    char found[256];

    return smallfile_read(&paths->dir, name, found, sizeof found) &&
           strcmp(found, text) == 0;
}

bool pgsql_paths_note(const struct pgsql_paths *paths, const char *name,
                      const char *text)
{
    char before[4096];

    smallfile_read(&paths->dir, name, before, sizeof before);
    if (strcmp(before, text) == 0)
        return false;
    smallfile_write(&paths->dir, name, text);
    return true;
}

void pgsql_paths_remove(const struct pgsql_paths *paths, const char *name)
{
    if (pgsql_paths_has(paths, name))
        smallfile_remove(&paths->dir, name);
}

struct pgsql_control pgsql_paths_control(const struct pgsql_paths *paths)
{
    char bytes[sizeof(struct pgsql_control) + 1] = "";
    struct pgsql_control control;

    smallfile_read(&paths->dir, "global/pg_control", bytes, sizeof bytes);
    memcpy(&control, bytes, sizeof control);
    return control;
}

/* Lines 4 and 5 of postmaster.pid. A relative path starts at the data directory. */
int pgsql_paths_socket(const struct pgsql_paths *paths,
                       char directory[PGSQL_PATHS_BYTES])
{
    char text[2 * PGSQL_PATHS_BYTES], *rest = text;
    const char *port = NULL, *line;

    smallfile_read(&paths->dir, "postmaster.pid", text, sizeof text);
    for (int i = 0; i < 4; i++)
        port = strsep(&rest, "\n");
    line = strsep(&rest, "\n");
    if (line == NULL || *line == '\0' || *line == '/' || *line == '@')
        snprintf(directory, PGSQL_PATHS_BYTES, "%s", line != NULL ? line : "");
    else
        snprintf(directory, PGSQL_PATHS_BYTES, "%.150s/%.100s", paths->data,
                 line);
    return port != NULL ? atoi(port) : 0;
}

/*
 * The pid alone proves nothing, because another process may have got it since.
 * So the working directory is compared too.
 */
int pgsql_paths_process(const struct pgsql_paths *paths, const char *pid_file,
                        const char *directory)
{
    char text[16], cwd[64], path[2 * PGSQL_PATHS_BYTES];
    struct stat actual, expected;
    int pid;

    smallfile_read(&paths->dir, pid_file, text, sizeof text);
    pid = atoi(text);
    snprintf(cwd, sizeof cwd, "/proc/%d/cwd", pid);
    snprintf(path, sizeof path, "%s/%s", paths->data, directory);
    if (pid <= 1 || stat(cwd, &actual) != 0 || stat(path, &expected) != 0)
        return 0;
    return actual.st_dev == expected.st_dev && actual.st_ino == expected.st_ino
               ? pid
               : 0;
}

int pgsql_paths_write_failed(const struct pgsql_paths *paths, const char *name)
{
    return OCF_FAIL(paths->ocf, OCF_ERR_GENERIC, "cannot write %s/%s: %s",
                    paths->data, name, result_text(errno));
}
