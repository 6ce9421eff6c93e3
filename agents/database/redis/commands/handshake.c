#include "agents/database/redis/commands/handshake.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <string.h>

#include "agents/common/as_user.h"
#include "agents/common/library.h"
#include "agents/database/order/order_task.h"

#define FUNCTIONS(F)                                                           \
    F(TLS_method)                                                              \
    F(SSL_CTX_new)                                                             \
    F(SSL_CTX_ctrl)                                                            \
    F(SSL_CTX_set_ciphersuites)                                                \
    F(SSL_CTX_set_cipher_list)                                                 \
    F(SSL_CTX_set_default_passwd_cb_userdata)                                  \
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
    F(ERR_clear_error)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

enum { PIPE_BYTES = 1 << 17, FLIGHTS = 4 };

static bool load_files(SSL_CTX *context, struct redis_tls_files *files)
{
    struct as_user user;

    library.SSL_CTX_set_default_passwd_cb_userdata(context, files->key_pass);
    const bool fits =
        as_user_begin(&user, files->uid, AS_USER_GROUP) == 0 &&
        library.SSL_CTX_use_certificate_chain_file(context, files->cert) == 1 &&
        library.SSL_CTX_use_PrivateKey_file(context, files->key,
                                            SSL_FILETYPE_PEM) == 1 &&
        library.SSL_CTX_check_private_key(context) == 1;

    as_user_end(&user);
    return fits;
}

static void choose_ciphers(SSL_CTX *context,
                           const struct redis_handshake *settings)
{
    const char *versions = settings->protocols;

    if (*versions != '\0' && strcasestr(versions, "TLSv1.3") == NULL)
        library.SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_PROTO_VERSION,
                             strcasestr(versions, "TLSv1.2") != NULL
                                 ? TLS1_2_VERSION
                                 : TLS1_1_VERSION,
                             NULL);
    /* The server has parameters for the DHE ciphers, or reads them from a file. */
    library.SSL_CTX_ctrl(context, SSL_CTRL_SET_DH_AUTO, 1, NULL);
    if (*settings->ciphers != '\0')
        library.SSL_CTX_set_cipher_list(context, settings->ciphers);
    if (*settings->suites != '\0')
        library.SSL_CTX_set_ciphersuites(context, settings->suites);
}

/* The client has the server's settings, so it supports whatever they allow. */
static bool connects(SSL_CTX *context)
{
    SSL *server = library.SSL_new(context), *client = library.SSL_new(context);
    BIO *ends[2];
    bool done = false;

    if (server != NULL && client != NULL &&
        library.BIO_new_bio_pair(&ends[0], PIPE_BYTES, &ends[1], PIPE_BYTES) ==
            1) {
        library.SSL_set_bio(server, ends[0], ends[0]);
        library.SSL_set_bio(client, ends[1], ends[1]);
        for (int i = 0; i < FLIGHTS && !done; i++) {
            library.SSL_connect(client);
            done = library.SSL_accept(server) == 1;
        }
    }
    library.SSL_free(server);
    library.SSL_free(client);
    return done;
}

int redis_handshake_try(struct redis_handshake *settings)
{
    char why[REDIS_TLS_WHY_BYTES];
    int rc = 0;

    if (library.handle == NULL)
        library.handle =
            library_open(LIBRARY_SSL, "", functions, why, sizeof why);
    SSL_CTX *context = library.handle != NULL
                           ? library.SSL_CTX_new(library.TLS_method())
                           : NULL;

    if (context == NULL)
        return 0;
    choose_ciphers(context, settings);
    if (!load_files(context, &settings->files))
        rc = ORDER_TASK_FAIL("the key in %s does not belong to the certificate "
                             "in %s, so no TLS connection "
                             "would work: set both files in one command",
                             settings->files.key, settings->files.cert);
    else if (!connects(context))
        rc = ORDER_TASK_FAIL("no client could connect with TLS: allow TLSv1.2 "
                             "or TLSv1.3 in tls-protocols, and give "
                             "tls-ciphers names from openssl ciphers -s that "
                             "fit the certificate");
    library.SSL_CTX_free(context);
    library.ERR_clear_error();
    return rc;
}
