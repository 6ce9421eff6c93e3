#include "agents/database/mysql/commands/handshake.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdio.h>
#include <string.h>

#include "agents/common/library.h"
#include "agents/database/mysql/commands/preview.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/user.h"
#include "agents/database/order/config_certificate.h"
#include "agents/database/order/order_task.h"

#define FUNCTIONS(F)                                                           \
    F(TLS_method)                                                              \
    F(SSL_CTX_new)                                                             \
    F(SSL_CTX_ctrl)                                                            \
    F(SSL_CTX_set_ciphersuites)                                                \
    F(SSL_CTX_set_cipher_list)                                                 \
    F(SSL_CTX_set_default_passwd_cb_userdata)                                  \
    F(SSL_CTX_load_verify_locations)                                           \
    F(SSL_CTX_use_certificate_chain_file)                                      \
    F(SSL_CTX_use_PrivateKey_file)                                             \
    F(SSL_CTX_check_private_key)                                               \
    F(SSL_CTX_free)                                                            \
    F(SSL_new)                                                                 \
    F(SSL_set_bio)                                                             \
    F(SSL_accept)                                                              \
    F(SSL_connect)                                                             \
    F(SSL_free)                                                                \
    F(BIO_new_bio_pair)                                                        \
    F(ERR_clear_error)                                                         \
    F(ERR_peek_error)                                                          \
    F(ERR_reason_error_string)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

enum {
    CERT,
    KEY,
    AUTHORITY,
    REVOKED,
    CIPHER,
    VERSIONS,
    PASSPHRASE,
    REVOKED_DIR,
    SETTINGS
};
enum { PIPE_BYTES = 1 << 17, FLIGHTS = 4 };

static const char *const names[SETTINGS] = {
    "ssl_cert",   "ssl_key",     "ssl_ca",         "ssl_crl",
    "ssl_cipher", "tls_version", "ssl_passphrase", "ssl_crlpath"};

/* A setting without a value is "", and each file has its whole path. */
static void read_values(const struct ocf *ocf, const char *help,
                        struct argv *values)
{
    struct argv listed = {0};

    for (size_t i = 0; i < SETTINGS; i++) {
        mysql_preview_add(help, names[i], &listed);
        const char *value = listed.words[i];

        if (!mysql_preview_is_value(value))
            argv_add(values, "%s", "");
        else if (i <= REVOKED && *value != '/')
            argv_add(values, "%s/%s", mysql_paths_datadir(ocf), value);
        else
            argv_add(values, "%s", value);
    }
    argv_free(&listed);
}

static const char *reason(void)
{
    const char *text =
        library.ERR_reason_error_string(library.ERR_peek_error());

    return text != NULL ? text : "it cannot be read";
}

/* If only the certificate or only the key is set, the server expects both in that file. */
static int load_files(SSL_CTX *server, char *const *values)
{
    const char *cert = values[*values[CERT] != '\0' ? CERT : KEY],
               *key = values[*values[KEY] != '\0' ? KEY : CERT];

    library.SSL_CTX_set_default_passwd_cb_userdata(server, (char[]){""});
    const bool fits =
        library.SSL_CTX_use_certificate_chain_file(server, cert) == 1 &&
        library.SSL_CTX_use_PrivateKey_file(server, key, SSL_FILETYPE_PEM) ==
            1 &&
        library.SSL_CTX_check_private_key(server) == 1;

    library.SSL_CTX_set_default_passwd_cb_userdata(server, NULL);
    if (!fits)
        return ORDER_TASK_FAIL(
            "the server could not use the certificate in %s with the key in "
            "%s (%s): change ssl_cert and ssl_key in one command, and give a "
            "key without a passphrase",
            cert, key, reason());
    for (size_t i = AUTHORITY; i <= REVOKED; i++) {
        if (*values[i] != '\0' &&
            library.SSL_CTX_load_verify_locations(server, values[i], NULL) != 1)
            return ORDER_TASK_FAIL(
                "the server could not load %s (%s): give %s a PEM file",
                values[i], reason(), names[i]);
    }
    return 0;
}

/* MariaDB first takes the list for the cipher suites of TLS 1.3. */
static bool choose_ciphers(SSL_CTX *server, const char *list, bool mariadb)
{
    if (*list == '\0' ||
        (mariadb && library.SSL_CTX_set_ciphersuites(server, list) == 1))
        return true;
    library.ERR_clear_error();
    return library.SSL_CTX_set_cipher_list(server, list) == 1;
}

static bool connects(SSL_CTX *server, SSL_CTX *client)
{
    SSL *accepting = library.SSL_new(server),
        *connecting = library.SSL_new(client);
    BIO *ends[2];
    bool done = false;

    if (accepting != NULL && connecting != NULL &&
        library.BIO_new_bio_pair(&ends[0], PIPE_BYTES, &ends[1], PIPE_BYTES) ==
            1) {
        library.SSL_set_bio(accepting, ends[0], ends[0]);
        library.SSL_set_bio(connecting, ends[1], ends[1]);
        for (int i = 0; i < FLIGHTS && !done && library.ERR_peek_error() == 0;
             i++) {
            library.SSL_connect(connecting);
            done = library.SSL_accept(accepting) == 1;
        }
    }
    library.SSL_free(accepting);
    library.SSL_free(connecting);
    return done;
}

static int try_client(SSL_CTX *server, SSL_CTX *client, char *const *values,
                      bool mariadb)
{
    const char *versions = values[VERSIONS];

    if (*versions != '\0' && strcasestr(versions, "TLSv1.3") == NULL)
        library.SSL_CTX_ctrl(server, SSL_CTRL_SET_MAX_PROTO_VERSION,
                             TLS1_2_VERSION, NULL);
    /* The server has built-in parameters for the DHE ciphers. */
    library.SSL_CTX_ctrl(server, SSL_CTRL_SET_DH_AUTO, 1, NULL);
    library.ERR_clear_error();
    if (choose_ciphers(server, values[CIPHER], mariadb) &&
        connects(server, client))
        return 0;
    return ORDER_TASK_FAIL(
        "no client could connect with TLS (%s): give ssl_cipher names from "
        "openssl ciphers -s that fit the certificate and tls_version",
        reason());
}

static int try_values(const struct mysql_session *session, char *const *values)
{
    SSL_CTX *server = library.SSL_CTX_new(library.TLS_method()),
            *client = library.SSL_CTX_new(library.TLS_method());
    struct as_user user;
    int rc = mysql_user_begin(session->ocf, &user);

    if (rc != 0 || server == NULL || client == NULL)
        rc = ORDER_TASK_FAIL("cannot try the TLS settings: %s",
                             rc != 0 ? strerror(rc) : reason());
    else
        rc = load_files(server, values);
    as_user_end(&user);
    if (rc == 0)
        rc = try_client(server, client, values,
                        mysql_conn_is_mariadb(session->conn));
    library.SSL_CTX_free(server);
    library.SSL_CTX_free(client);
    return rc;
}

static void warn_of_lists(const struct ocf *ocf, char *const *values)
{
    struct buf warning = {0};

    if (*values[REVOKED_DIR] == '\0')
        config_certificate_warn_unlisted(mysql_paths_datadir(ocf),
                                         values[AUTHORITY], values[REVOKED],
                                         mysql_user_id(ocf), &warning);
    if (warning.len > 0)
        printf("warning\t%s\n", buf_text(&warning));
    buf_free(&warning);
}

int mysql_handshake_try(const struct mysql_session *session, const char *help)
{
    struct argv values = {0};
    char why[256];
    int rc = 0;

    if (library.handle == NULL)
        library.handle =
            library_open(LIBRARY_SSL, "", functions, why, sizeof why);
    read_values(session->ocf, help, &values);
    warn_of_lists(session->ocf, values.words);
    const bool tries =
        *values.words[PASSPHRASE] == '\0' &&
        (*values.words[CERT] != '\0' || *values.words[KEY] != '\0');

    if (tries && library.handle != NULL)
        rc = try_values(session, values.words);
    else if (tries)
        printf("warning\tOn %s, the TLS settings are not tried beforehand, "
               "because " LIBRARY_SSL " cannot be loaded.\n",
               session->database->self);
    argv_free(&values);
    return rc;
}
