#include "agents/database/redis/server/tls.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "agents/common/as_user.h"
#include "agents/common/library.h"
#include "lib/mem.h"

#define TEXT_OF(number) #number
#define TEXT(number) TEXT_OF(number)
#ifdef OPENSSL_SHLIB_VERSION
#define LIBRARY "libssl.so." TEXT(OPENSSL_SHLIB_VERSION)
#else
#define LIBRARY "libssl.so." SHLIB_VERSION_NUMBER
#endif

/* Resolved at run time. Loading libssl also loads libcrypto. */
#define FUNCTIONS(F)                                                           \
    F(TLS_client_method)                                                       \
    F(SSL_CTX_new)                                                             \
    F(SSL_CTX_free)                                                            \
    F(SSL_CTX_set_verify)                                                      \
    F(SSL_CTX_load_verify_locations)                                           \
    F(SSL_CTX_set_default_passwd_cb)                                           \
    F(SSL_CTX_set_default_passwd_cb_userdata)                                  \
    F(SSL_CTX_use_certificate_chain_file)                                      \
    F(SSL_CTX_use_PrivateKey_file)                                             \
    F(SSL_new)                                                                 \
    F(SSL_free)                                                                \
    F(SSL_set_fd)                                                              \
    F(SSL_set_connect_state)                                                   \
    F(SSL_is_init_finished)                                                    \
    F(SSL_read)                                                                \
    F(SSL_write)                                                               \
    F(SSL_get_error)                                                           \
    F(SSL_get_verify_result)                                                   \
    F(X509_verify_cert_error_string)                                           \
    F(ERR_get_error)                                                           \
    F(ERR_clear_error)                                                         \
    F(ERR_error_string_n)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

struct redis_tls {
    SSL_CTX *context;
    SSL *ssl;
    uid_t uid;
    struct sigaction pipe;
    char error[REDIS_TLS_WHY_BYTES];
};

/* --- errors --- */

/* The oldest queued error caused the others. Returns the readable part, after the last
 * colon, of "error:0A000086:SSL routines::certificate verify failed". */
static const char *oldest_error(char text[REDIS_TLS_WHY_BYTES])
{
    const char *colon;

    library.ERR_error_string_n(library.ERR_get_error(), text,
                               REDIS_TLS_WHY_BYTES);
    library.ERR_clear_error();
    colon = strrchr(text, ':');
    return colon != NULL ? colon + 1 : text;
}

static void save_error(struct redis_tls *tls)
{
    char text[REDIS_TLS_WHY_BYTES];
    long verified = library.SSL_get_verify_result(tls->ssl);

    if (verified != X509_V_OK)
        snprintf(tls->error, sizeof tls->error,
                 "its certificate is rejected: %.200s",
                 library.X509_verify_cert_error_string(verified));
    else
        snprintf(tls->error, sizeof tls->error, "TLS: %.200s",
                 oldest_error(text));
}

/* --- reading and writing --- */

/* Translates the result of SSL_read or SSL_write to errno. Returns -1. */
static ssize_t set_errno(struct redis_tls *tls, int rc, short *events)
{
    int saved = errno;
    int error = library.SSL_get_error(tls->ssl, rc);

    if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
        *events = error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
        errno = EAGAIN;
    } else if (error == SSL_ERROR_ZERO_RETURN || error == SSL_ERROR_SYSCALL) {
        errno = error == SSL_ERROR_SYSCALL && saved != 0 ? saved : ECONNRESET;
    } else {
        save_error(tls);
        errno = EPROTO;
    }
    return -1;
}

static ssize_t send_some(void *context, const void *data, size_t len,
                         short *events)
{
    struct redis_tls *tls = context;
    /*
     * The first command makes the handshake, which reads files in
     * tls-ca-cert-dir. So it runs as the server's user.
     */
    uid_t uid = library.SSL_is_init_finished(tls->ssl) ? 0 : tls->uid;
    struct as_user user;
    int rc = -1;

    errno = as_user_begin(&user, uid, AS_USER_GROUP);
    if (errno == 0)
        rc = library.SSL_write(tls->ssl, data, (int)MIN(len, INT_MAX));
    as_user_end(&user);
    return rc > 0 ? rc : set_errno(tls, rc, events);
}

static ssize_t receive_some(void *context, void *data, size_t size,
                            short *events)
{
    struct redis_tls *tls = context;
    int rc;

    errno = 0;
    rc = library.SSL_read(tls->ssl, data, (int)MIN(size, INT_MAX));
    return rc > 0 ? rc : set_errno(tls, rc, events);
}

static const struct ctl_layer layer = {.send = send_some, .recv = receive_some};

/* --- setup --- */

static int password_callback(char *to, int size, int writes, void *password)
{
    (void)writes;
    return snprintf(to, (size_t)size, "%s", (const char *)password);
}

static const char *null_if_empty(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

/* Returns the file that cannot be used, or NULL on success. */
static const char *use_files(SSL_CTX *context,
                             const struct redis_tls_files *files)
{
    char password[REDIS_TLS_PATH_BYTES];
    bool good;

    if (library.SSL_CTX_load_verify_locations(
            context, null_if_empty(files->ca_file),
            null_if_empty(files->ca_dir)) != 1)
        return files->ca_file[0] != '\0' ? files->ca_file
                                         : "tls-ca-cert-file is not set";
    if (files->cert[0] == '\0')
        return NULL;
    if (library.SSL_CTX_use_certificate_chain_file(context, files->cert) != 1)
        return files->cert;
    memcpy(password, files->key_pass, sizeof password);
    library.SSL_CTX_set_default_passwd_cb(context, password_callback);
    library.SSL_CTX_set_default_passwd_cb_userdata(context, password);
    good = library.SSL_CTX_use_PrivateKey_file(context, files->key,
                                               SSL_FILETYPE_PEM) == 1;
    library.SSL_CTX_set_default_passwd_cb_userdata(context, NULL);
    explicit_bzero(password, sizeof password);
    return good ? NULL : files->key;
}

struct redis_tls *redis_tls_open(struct ctl *ctl,
                                 const struct redis_tls_files *files,
                                 char why[REDIS_TLS_WHY_BYTES])
{
    struct sigaction ignore = {.sa_handler = SIG_IGN};
    char text[REDIS_TLS_WHY_BYTES];
    struct redis_tls *tls;
    struct as_user user;
    const char *bad_file;

    if (library.handle == NULL)
        library.handle =
            library_open(LIBRARY, "Debian: libssl3, RHEL: openssl-libs",
                         functions, why, REDIS_TLS_WHY_BYTES);
    if (library.handle == NULL)
        return NULL;
    tls = mem_calloc(1, sizeof *tls);
    /* libssl writes without MSG_NOSIGNAL. */
    sigaction(SIGPIPE, &ignore, &tls->pipe);
    tls->context = library.SSL_CTX_new(library.TLS_client_method());
    if (tls->context == NULL)
        abort(); /* out of memory, as in mem.h */
    bad_file = as_user_begin(&user, files->uid, AS_USER_GROUP) == 0
                   ? use_files(tls->context, files)
                   : "cannot act as the server's user";
    as_user_end(&user);
    tls->uid = files->uid;
    if (bad_file != NULL) {
        snprintf(why, REDIS_TLS_WHY_BYTES, "%.150s: %.90s", bad_file,
                 oldest_error(text));
        redis_tls_close(tls);
        return NULL;
    }
    library.SSL_CTX_set_verify(tls->context, SSL_VERIFY_PEER, NULL);
    tls->ssl = library.SSL_new(tls->context);
    if (tls->ssl == NULL || library.SSL_set_fd(tls->ssl, ctl_socket(ctl)) != 1)
        abort();
    library.SSL_set_connect_state(tls->ssl);
    ctl_use_layer(ctl, &layer, tls);
    return tls;
}

void redis_tls_close(struct redis_tls *tls)
{
    if (tls == NULL)
        return;
    library.SSL_free(tls->ssl);
    library.SSL_CTX_free(tls->context);
    sigaction(SIGPIPE, &tls->pipe, NULL);
    free(tls);
}

const char *redis_tls_error(const struct redis_tls *tls)
{
    return tls != NULL ? tls->error : "";
}
