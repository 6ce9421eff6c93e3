/* pem: reads a server's certificates and revocation lists with OpenSSL, which is loaded when it is needed.
 *
 * OWNERSHIP
 *   The functions of pem_library may be called once a certificate has been read. The caller frees that
 *   with X509_free.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SERVER_PEM_H
#define HOTWARM_AGENTS_DATABASE_SERVER_PEM_H

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>
#include <time.h>

#include "agents/common/library.h"

#define PEM_FUNCTIONS(F)                                                       \
    F(PEM_read_X509)                                                           \
    F(X509_get0_notBefore)                                                     \
    F(X509_get0_notAfter)                                                      \
    F(ASN1_TIME_to_tm)                                                         \
    F(X509_get_issuer_name)                                                    \
    F(X509_get_subject_name)                                                   \
    F(X509_NAME_cmp)                                                           \
    F(X509_NAME_get_text_by_NID)                                               \
    F(X509_get_extension_flags)                                                \
    F(ASN1_TIME_diff)                                                          \
    F(X509_pubkey_digest)                                                      \
    F(X509_digest)                                                             \
    F(EVP_sha256)                                                              \
    F(PEM_read_X509_CRL)                                                       \
    F(X509_CRL_get0_nextUpdate)                                                \
    F(X509_check_host)                                                         \
    F(X509_get_extended_key_usage)                                             \
    F(X509_check_ip)                                                           \
    F(X509_get_ext_d2i)                                                        \
    F(ASN1_STRING_get0_data)                                                   \
    F(ASN1_STRING_length)                                                      \
    F(OPENSSL_sk_num)                                                          \
    F(OPENSSL_sk_value)                                                        \
    F(GENERAL_NAMES_free)                                                      \
    F(X509_CRL_get_issuer)                                                     \
    F(X509_verify)                                                             \
    F(X509_get0_pubkey)                                                        \
    F(X509_get0_authority_key_id)                                              \
    F(ASN1_STRING_cmp)                                                         \
    F(X509_cmp)                                                                \
    F(X509_CRL_free)                                                           \
    F(X509_free)

extern struct pem_library {
    void *handle;
    PEM_FUNCTIONS(LIBRARY_MEMBER)
} pem_library;

enum { PEM_DATE_BYTES = 32, PEM_WHY_BYTES = 256 };

/* Opens a regular file with that user's rights, or returns NULL. */
FILE *pem_open(const char *path, uid_t uid);

/* Negative for the past. Also formats that time. */
time_t pem_seconds_until(const ASN1_TIME *when, char date[PEM_DATE_BYTES]);

/* The words before `date` that say why the certificate is not valid now, or NULL. */
const char *pem_find_lapse(const X509 *certificate, char date[PEM_DATE_BYTES]);

bool pem_is_self_signed(const X509 *certificate);

/* Debian and MySQL generate a certificate for each node, which hardly any client verifies. */
bool pem_is_generated(X509 *certificate);

/* Without the library, it returns NULL and sets `why`. */
X509 *pem_read_next(FILE *file, char why[PEM_WHY_BYTES]);

/* The same, and closes the file. */
X509 *pem_read_first(FILE *file, char why[PEM_WHY_BYTES]);

#endif
