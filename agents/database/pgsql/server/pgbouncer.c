#include "agents/database/pgsql/server/pgbouncer.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/database/pgsql/server/param.h"
#include "agents/database/pgsql/server/pgbouncer_logins.h"
#include "agents/database/pgsql/server/pgbouncer_rules.h"
#include "agents/database/runtime/cluster_secret.h"
#include "agents/database/runtime/run_dir.h"

enum { SCRIPT_MS = 3000, SECRET_BYTES = 44, TEXT_BYTES = 256 };

#define OWN_SETTINGS "/etc/pgbouncer/hotwarm.ini"

/*
 * Makes the lines about TLS for hotwarm-pgbouncer. They include each file's
 * time, so that a renewed certificate counts as a change.
 */
static const char tls_query[] =
    "SELECT concat_ws(chr(10), 'ssl ' || current_setting('ssl'), "
    "'least_tls ' || current_setting('ssl_min_protocol_version'), "
    "string_agg(concat(word, ' ', path, chr(10), 'changed ', "
    "extract(epoch FROM (pg_stat_file(path, true)).change)), chr(10))) AS tls "
    "FROM (VALUES ('certificate', current_setting('ssl_cert_file')), "
    "('key', current_setting('ssl_key_file'))) f (word, name), LATERAL "
    "(SELECT CASE WHEN name LIKE '/%' THEN name ELSE "
    "current_setting('data_directory') || '/' || name END) p (path) "
    "WHERE current_setting('ssl') = 'on'";

const char *pgsql_pgbouncer_dir(const struct ocf *ocf, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s-pooler/%s", paths_run_dir(),
             ocf_instance(ocf));
    return path;
}

static bool fail(const struct ocf *ocf, const char *why)
{
    ocf_log(ocf, LOG_WARNING, "cannot configure the pooler: %s", why);
    return false;
}

/* FNV-1a. */
static uint64_t digest(const char *text)
{
    uint64_t hash = 0xcbf29ce484222325;

    for (; *text != '\0'; text++)
        hash = (hash ^ (unsigned char)*text) * 0x100000001b3;
    return hash;
}

/* --- the files --- */

/*
 * The parent directory stays root's, so that no other user can put a link in
 * the place of this one.
 */
static bool make_dir(const struct smallfile_dir *dir)
{
    char parent[PATH_MAX];

    snprintf(parent, sizeof parent, "%s-pooler", paths_run_dir());
    return (mkdir(parent, 0755) == 0 || errno == EEXIST) &&
           chmod(parent, 0755) == 0 &&
           (mkdir(dir->path, 0700) == 0 || errno == EEXIST) &&
           lchown(dir->path, dir->uid, dir->gid) == 0;
}

static bool run_script(const struct ocf *ocf, const struct smallfile_dir *dir)
{
    const char *const argv[] = {paths_libexec("hotwarm-pgbouncer"), "configure",
                                dir->path, NULL};
    struct launch launch;
    const int rc =
        launch_start_as(&launch, (char *const *)(uintptr_t)argv, dir->uid, -1);

    if (rc != 0)
        return fail(ocf, strerror(rc));
    if (!launch_finish(&launch, ocf_now_ms() + SCRIPT_MS))
        return fail(ocf, "hotwarm-pgbouncer has not ended in time");
    return launch.status == 0 || fail(ocf, launch.line);
}

/*
 * Deriving the passwords takes too long for every monitor, so this is called
 * only after a change.
 */
static bool add_passwords(const struct ocf *ocf, const char *secret,
                          struct buf *input)
{
    char login[SECRET_BYTES], console[SECRET_BYTES], verifier[TEXT_BYTES];
    char why[PGSQL_CONN_WHY_BYTES] = "there is no replication password";
    const bool good =
        pgsql_pgbouncer_logins_password(secret, login, sizeof login) &&
        cluster_secret_hash(secret, "$6$hotwarm.console$", console,
                            sizeof console) &&
        pgsql_libpq_encrypt("hotwarm_console", console, verifier,
                            sizeof verifier, why);

    if (good)
        buf_printf(input,
                   "login_password %s\nconsole_password %s\n"
                   "console_verifier %s\n",
                   login, console, verifier);
    explicit_bzero(login, sizeof login);
    explicit_bzero(console, sizeof console);
    return good || fail(ocf, why);
}

/* False also if pg_hba.conf has an error: like the server, the pooler then keeps its rules. */
static bool describe(struct pgsql_session *session, const char *secret,
                     struct buf *text)
{
    const struct ocf *ocf = session->ocf;
    struct stat own = {0};

    if (!pgsql_conn_query(session->conn, "%s", tls_query))
        return fail(ocf, pgsql_conn_error(session->conn));
    stat(OWN_SETTINGS, &own);
    buf_printf(
        text,
        "address %s\nport %" PRId64 "\nserver_port %" PRId64 "\nbin %s\n"
        "%s\nchanged %jd.%ld %" PRIx64 "\n\n",
        ocf_text(ocf, PGSQL_POOLER_ADDRESS), ocf_number(ocf, PGSQL_POOLER_PORT),
        ocf_number(ocf, PGSQL_PGPORT), session->paths.bin,
        pgsql_conn_text(session->conn, "tls"), (intmax_t)own.st_ctim.tv_sec,
        own.st_ctim.tv_nsec, digest(secret));
    const int rc = pgsql_pgbouncer_rules_add(
        session->conn, ocf_text(ocf, PGSQL_POOLER_ADDRESS),
        node_list_delay_s(ocf_text(ocf, DATABASE_DELAYED),
                          session->database->self) > 0,
        text);

    return rc == 0 ||
           (rc != EINVAL && fail(ocf, pgsql_conn_error(session->conn)));
}

/*
 * Runs hotwarm-pgbouncer if anything has changed. The script keeps its last
 * input as the file `applied`, whose first line is a digest to compare with.
 */
static void configure(struct pgsql_session *session,
                      const struct smallfile_dir *dir, const char *secret)
{
    const struct ocf *ocf = session->ocf;
    struct buf text = {0}, input = {0};
    char applied[TEXT_BYTES];
    int rc = 0;

    if (describe(session, secret, &text))
        buf_printf(&input, "digest %016" PRIx64 "\n", digest(buf_text(&text)));
    smallfile_read(dir, "applied", applied, sizeof applied);
    if (input.len > 0 && strncmp(applied, buf_text(&input), input.len) != 0 &&
        add_passwords(ocf, secret, &input)) {
        buf_printf(&input, "%s", buf_text(&text));
        rc = make_dir(dir) ? smallfile_write(dir, "input", buf_text(&input))
                           : errno;
        if (rc == 0)
            run_script(ocf, dir);
        explicit_bzero(input.data, input.len);
    }
    if (rc != 0)
        fail(ocf, strerror(rc));
    explicit_bzero(applied, sizeof applied);
    buf_free(&text);
    buf_free(&input);
}

/* --- in a monitor --- */

static void remove_all(struct pgsql_session *session,
                       const struct smallfile_dir *dir, bool primary)
{
    static const char *const secrets[] = {
        "userlist.txt", "pgpass", "application/userlist.txt", "applied"};

    if (primary && !pgsql_pgbouncer_logins_remove(session))
        return;
    for (size_t i = 0; i < sizeof secrets / sizeof secrets[0]; i++)
        smallfile_remove(dir, secrets[i]);
}

void pgsql_pgbouncer_tend(struct pgsql_session *session)
{
    const struct ocf *ocf = session->ocf;
    char path[PATH_MAX], line[TEXT_BYTES];
    const struct smallfile_dir dir = {.path = pgsql_pgbouncer_dir(ocf, path),
                                      .uid = session->paths.dir.uid,
                                      .gid = session->paths.dir.gid};

    if (!pgsql_param_has_pooler(ocf) && !smallfile_exists(&dir, "applied"))
        return;
    if (!run_dir_lock(ocf, "pgbouncer.lock", ocf_now_ms() + SCRIPT_MS) ||
        !pgsql_conn_query(session->conn,
                          "SELECT pg_is_in_recovery()::int AS standby"))
        return;
    const bool primary = pgsql_conn_number(session->conn, "standby") == 0;

    if (!pgsql_param_has_pooler(ocf)) {
        remove_all(session, &dir, primary);
        return;
    }
    smallfile_read_line(&session->paths.dir, "hotwarm.pgpass", line,
                        sizeof line);
    const char *colon = strrchr(line, ':');
    const char *secret = colon != NULL ? colon + 1 : "";

    configure(session, &dir, secret);
    if (primary)
        pgsql_pgbouncer_logins_provide(session, secret, digest(secret));
    explicit_bzero(line, sizeof line);
}
