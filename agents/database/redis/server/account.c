#include "agents/database/redis/server/account.h"

#include <crypt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "agents/database/redis/server/paths.h"
#include "agents/database/runtime/cluster_secret.h"
#include "lib/mem.h"

static bool random_password(char password[REDIS_PASSWORD_BYTES])
{
    unsigned char bytes[16];

    if (getrandom(bytes, sizeof bytes, 0) != (ssize_t)sizeof bytes)
        return false;
    for (size_t i = 0; i < sizeof bytes; i++)
        snprintf(password + 2 * i, 3, "%02x", bytes[i]);
    return true;
}

/*
 * The password is a hash of the cluster's secret. The other databases accept
 * the secret itself, so whoever learns this password must not get that too.
 */
static bool cluster_password(char password[REDIS_PASSWORD_BYTES])
{
    struct crypt_data *data = mem_calloc(1, sizeof *data);
    const char *hash = NULL;
    char secret[96];

    if (cluster_secret(secret, sizeof secret))
        hash = crypt_r(secret, "$6$rounds=1000$hotwarm.redis$", data);
    snprintf(password, REDIS_PASSWORD_BYTES, "%s",
             hash != NULL && hash[0] == '$' ? strrchr(hash, '$') + 1 : "");
    explicit_bzero(secret, sizeof secret);
    explicit_bzero(data, sizeof *data);
    free(data);
    return password[0] != '\0';
}

/*
 * Derives the password only once for each of Corosync's keys, and keeps it in
 * the run directory.
 */
static bool recall_password(const struct smallfile_dir *run_dir,
                            char password[REDIS_PASSWORD_BYTES])
{
    char id[CLUSTER_SECRET_ID_BYTES], text[sizeof id + REDIS_PASSWORD_BYTES];
    char *rest = text;

    if (!cluster_secret_identify(id))
        return cluster_password(password);
    smallfile_read(run_dir, REDIS_FILE_DERIVED, text, sizeof text);
    if (strcmp(strsep(&rest, "\n"), id) == 0 && rest != NULL) {
        snprintf(password, REDIS_PASSWORD_BYTES, "%s", rest);
    } else if (cluster_password(password)) {
        snprintf(text, sizeof text, "%s\n%s", id, password);
        smallfile_write(run_dir, REDIS_FILE_DERIVED, text);
    }
    explicit_bzero(text, sizeof text);
    return password[0] != '\0';
}

void redis_account_agent_login(const struct smallfile_dir *run_dir,
                               struct redis_login *agent)
{
    char *password = agent->password;
    bool found;

    if (!recall_password(run_dir, password))
        smallfile_read(run_dir, REDIS_FILE_PASSWORD, password,
                       REDIS_PASSWORD_BYTES);
    found = password[0] != '\0' ||
            (random_password(password) &&
             smallfile_write(run_dir, REDIS_FILE_PASSWORD, password) == 0);
    snprintf(agent->user, sizeof agent->user, "%s",
             found ? "hotwarm-agent" : "");
}

/* Existing connections of that user are not affected. */
static bool set_user(struct redis_conn *conn, const struct redis_login *login,
                     const char *const rights[4])
{
    char password[REDIS_PASSWORD_BYTES + 1];
    bool done;

    snprintf(password, sizeof password, ">%s", login->password);
    done = REDIS_COMMAND(conn, "ACL", "SETUSER", login->user, "on", "resetpass",
                         password, rights[0], rights[1], rights[2], rights[3]);
    explicit_bzero(password, sizeof password);
    return done;
}

bool redis_account_log_in(struct redis_conn *conn,
                          const struct redis_logins *logins, bool create)
{
    static const char *const all[] = {"~*", "&*", "+@all", NULL};
    bool has_agent_login = logins->agent.user[0] != '\0';

    if (has_agent_login && redis_conn_auth(conn, &logins->agent))
        return true;
    if (!redis_conn_auth(conn, &logins->admin))
        return false;
    if (has_agent_login && create)
        set_user(conn, &logins->agent, all);
    return true;
}

bool redis_account_set_standby(struct redis_conn *remote, const char *node,
                               bool acknowledges, struct redis_login *login)
{
    const char *const replication_rights[] = {
        "+psync", "+sync", acknowledges ? "+replconf" : "-replconf", "+ping"};

    snprintf(login->user, sizeof login->user,
             acknowledges ? REDIS_ACCOUNT_STANDBY : REDIS_ACCOUNT_COPY, node);
    return random_password(login->password) &&
           set_user(remote, login, replication_rights);
}
