#include "agents/database/redis/server/endpoint.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/redis/server/paths.h"

/* A relative path is relative to the server's working directory. */
static bool get_path(struct redis_conn *local, const char *name,
                     const char *dir, char path[REDIS_TLS_PATH_BYTES])
{
    char value[REDIS_TLS_PATH_BYTES / 2];

    if (!redis_conn_config_get(local, name, value, sizeof value))
        return false;
    if (value[0] == '/' || value[0] == '\0')
        snprintf(path, REDIS_TLS_PATH_BYTES, "%s", value);
    else
        snprintf(path, REDIS_TLS_PATH_BYTES, "%.500s/%s", dir, value);
    return true;
}

/* A replica presents tls-client-cert-file if that is set, else the server certificate. */
static bool get_tls_files(struct redis_conn *local, const char *dir,
                          struct redis_tls_files *tls)
{
    bool client;

    if (!get_path(local, "tls-client-cert-file", dir, tls->cert))
        return false;
    client = tls->cert[0] != '\0';
    return (client || get_path(local, "tls-cert-file", dir, tls->cert)) &&
           get_path(local, client ? "tls-client-key-file" : "tls-key-file", dir,
                    tls->key) &&
           redis_conn_config_get(
               local, client ? "tls-client-key-file-pass" : "tls-key-file-pass",
               tls->key_pass, sizeof tls->key_pass) &&
           get_path(local, "tls-ca-cert-file", dir, tls->ca_file) &&
           get_path(local, "tls-ca-cert-dir", dir, tls->ca_dir);
}

bool redis_endpoint_read(struct redis_conn *local,
                         const struct redis_config *config,
                         struct redis_endpoint *endpoint)
{
    char value[8];

    if (!redis_conn_config_get(local, "tls-replication", value, sizeof value))
        return false;
    const bool tls = strcmp(value, "yes") == 0;

    *endpoint =
        (struct redis_endpoint){.encrypted = tls, .tls.uid = config->uid};
    return redis_conn_config_get(local, tls ? "tls-port" : "port",
                                 endpoint->port, sizeof endpoint->port) &&
           (!tls || get_tls_files(local, config->values[REDIS_SET_DIR],
                                  &endpoint->tls));
}

void redis_endpoint_note(struct redis_conn *local,
                         const struct redis_config *config,
                         const struct smallfile_dir *run_dir)
{
    struct redis_endpoint own;
    char text[sizeof own];

    if (redis_endpoint_read(local, config, &own)) {
        snprintf(text, sizeof text, "%s\n%s\n%s\n%s\n%s\n%s", own.port,
                 own.tls.cert, own.tls.key, own.tls.ca_file, own.tls.ca_dir,
                 own.tls.key_pass);
        smallfile_write(run_dir, REDIS_FILE_ENDPOINT, text);
    }
    explicit_bzero(&own, sizeof own);
    explicit_bzero(text, sizeof text);
}

struct redis_conn *redis_endpoint_open_noted(
    const struct smallfile_dir *run_dir, uid_t uid, const char *host,
    struct redis_limits limits)
{
    struct redis_tls_files tls = {.uid = uid};
    char *const lines[] = {tls.cert, tls.key, tls.ca_file, tls.ca_dir,
                           tls.key_pass};
    char text[sizeof(struct redis_endpoint)], *rest = text,
                                              why[REDIS_WHY_BYTES];

    if (!smallfile_read(run_dir, REDIS_FILE_ENDPOINT, text, sizeof text))
        return NULL;
    const char *port = strsep(&rest, "\n");

    for (size_t i = 0; i < sizeof lines / sizeof lines[0] && rest != NULL; i++)
        snprintf(lines[i], REDIS_TLS_PATH_BYTES, "%s", strsep(&rest, "\n"));
    struct redis_conn *conn = redis_conn_open_tcp(
        host, port, *tls.cert != '\0' ? &tls : NULL, limits, why);

    explicit_bzero(&tls, sizeof tls);
    explicit_bzero(text, sizeof text);
    return conn;
}
