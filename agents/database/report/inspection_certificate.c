/* inspection_certificate: the validity period and the issuer of a PEM file. See inspection.h. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/argv.h"
#include "agents/common/as_user.h"
#include "agents/common/library.h"
#include "agents/database/report/inspection.h"
#include "lib/ocf.h"

#define FUNCTIONS(F)                                                           \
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
    F(X509_CRL_free)                                                           \
    F(X509_free)

static struct {
    void *handle;
    FUNCTIONS(LIBRARY_MEMBER)
} library;

static const struct library_function functions[] = {
    FUNCTIONS(LIBRARY_FUNCTION){0}};

enum { NOTICE_S = 14 * 24 * 3600, SNAKEOIL_DAYS = 3650, DATE_BYTES = 32 };
enum { WHY_BYTES = 256, NAMED_AUTHORITIES = 5, CHAIN_LINKS = 16 };

static FILE *open_file(const char *path, uid_t uid)
{
    struct as_user user;
    struct stat info;
    FILE *file = NULL;
    int fd = -1;

    if (as_user_begin(&user, uid, AS_USER_GROUP) == 0)
        fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    as_user_end(&user);
    if (fd >= 0 && fstat(fd, &info) == 0 && S_ISREG(info.st_mode))
        file = fdopen(fd, "r");
    if (fd >= 0 && file == NULL)
        close(fd);
    return file;
}

static time_t seconds_until(const ASN1_TIME *when, char date[DATE_BYTES])
{
    struct tm parts = {0};

    library.ASN1_TIME_to_tm(when, &parts);
    strftime(date, DATE_BYTES, "%F %R UTC", &parts);
    return timegm(&parts) - time(NULL);
}

/* The words before `date` that say why the certificate is not valid now, or NULL. */
static const char *find_lapse(const X509 *certificate, char date[DATE_BYTES])
{
    if (seconds_until(library.X509_get0_notAfter(certificate), date) < 0)
        return "expired on";
    return seconds_until(library.X509_get0_notBefore(certificate), date) > 0
               ? "is not valid before"
               : NULL;
}

static void check_dates(struct inspection *inspection, const char *path,
                        const X509 *certificate)
{
    char date[DATE_BYTES];
    const char *lapse = find_lapse(certificate, date);

    if (lapse != NULL)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE_EXPIRED,
                        "the certificate %s %s %s", path, lapse, date);
    else if (seconds_until(library.X509_get0_notAfter(certificate), date) <
             NOTICE_S)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE,
                        "the certificate %s expires on %s", path, date);
}

/*
 * Whether this is Debian's generated certificate. make-ssl-cert declares it to
 * be no authority, and makes it last 3650 days.
 */
static bool is_snakeoil(X509 *certificate)
{
    int days = 0, seconds;

    library.ASN1_TIME_diff(&days, &seconds,
                           library.X509_get0_notBefore(certificate),
                           library.X509_get0_notAfter(certificate));
    return days == SNAKEOIL_DAYS &&
           (library.X509_get_extension_flags(certificate) &
            (EXFLAG_BCONS | EXFLAG_CA)) == EXFLAG_BCONS;
}

static void note_fingerprint(struct inspection *inspection,
                             const X509 *certificate)
{
    unsigned char digest[EVP_MAX_MD_SIZE] = {0};

    library.X509_digest(certificate, library.EVP_sha256(), digest, NULL);
    inspection_trait(inspection, PRECONDITION_ISSUER,
                     "the self-signed certificate whose SHA-256 fingerprint "
                     "begins with %02X:%02X:%02X:%02X",
                     digest[0], digest[1], digest[2], digest[3]);
}

/*
 * Debian and MySQL generate a certificate for each node, which hardly any
 * client verifies, so all those count as alike. Other issuers are compared by
 * their organization where possible, because an authority's intermediate
 * certificates differ in their common names.
 */
static void note_issuer(struct inspection *inspection, X509 *certificate)
{
    X509_NAME *issuer = library.X509_get_issuer_name(certificate);
    const bool self_signed =
        library.X509_NAME_cmp(issuer,
                              library.X509_get_subject_name(certificate)) == 0;
    char name[128] = "";

    inspection_checked(inspection, PRECONDITION_ISSUER);
    if (library.X509_NAME_get_text_by_NID(issuer, NID_organizationName, name,
                                          sizeof name) <= 0)
        library.X509_NAME_get_text_by_NID(issuer, NID_commonName, name,
                                          sizeof name);
    if (self_signed ? is_snakeoil(certificate)
                    : strstr(name, "_Auto_Generated_") != NULL)
        inspection_trait(inspection, PRECONDITION_ISSUER,
                         "the certificate that its installation has generated");
    else if (self_signed)
        note_fingerprint(inspection, certificate);
    else if (*name != '\0')
        inspection_trait(inspection, PRECONDITION_ISSUER,
                         "a certificate from \"%s\"", name);
}

/* Without the library, it returns NULL and sets `why`. */
static X509 *read_next(FILE *file, char why[WHY_BYTES])
{
    if (library.handle == NULL)
        library.handle = library_open(LIBRARY_CRYPTO, "libssl3 or openssl-libs",
                                      functions, why, WHY_BYTES);
    return library.handle != NULL
               ? library.PEM_read_X509(file, NULL, NULL, (char[]){""})
               : NULL;
}

/* The same, and closes the file. */
static X509 *read_first(FILE *file, char why[WHY_BYTES])
{
    X509 *certificate = read_next(file, why);

    fclose(file);
    return certificate;
}

static FILE *open_in(const char *directory, const char *name, uid_t uid)
{
    struct buf path = {0};

    buf_printf(&path, "%s/%s", directory, name);
    FILE *file = open_file(*name == '/' ? name : buf_text(&path), uid);

    buf_free(&path);
    return file;
}

/* Appends the common name, or another word for it. */
static void add_name(X509_NAME *whole, struct buf *text)
{
    char name[128] = "(unnamed)";

    library.X509_NAME_get_text_by_NID(whole, NID_commonName, name, sizeof name);
    ocf_one_line(name, strlen(name));
    buf_printf(text, "%s", name);
}

/* Adds "KEY NAME" for each certificate that is valid now, and closes the file, which may be NULL. An
 * authority that was renewed with its old key still verifies what it has signed. */
static void list_authorities(FILE *file, struct argv *authorities)
{
    char why[WHY_BYTES], date[DATE_BYTES];

    if (file == NULL)
        return;
    for (X509 *each; (each = read_next(file, why)) != NULL;
         library.X509_free(each)) {
        unsigned char digest[EVP_MAX_MD_SIZE] = {0};
        struct buf name = {0};
        uint64_t key;

        library.X509_pubkey_digest(each, library.EVP_sha256(), digest, NULL);
        memcpy(&key, digest, sizeof key);
        add_name(library.X509_get_subject_name(each), &name);
        if (find_lapse(each, date) == NULL)
            argv_add(authorities, "%jx %s", (uintmax_t)key, buf_text(&name));
        buf_free(&name);
    }
    fclose(file);
}

void inspection_certificate_warn_authorities(const char *directory,
                                             const char *present,
                                             const char *wanted, uid_t uid,
                                             struct buf *warning)
{
    struct argv before = {0}, after = {0};
    size_t lost = 0;

    list_authorities(open_in(directory, present, uid), &before);
    list_authorities(open_in(directory, wanted, uid), &after);
    for (size_t i = 0; i < before.count; i++) {
        size_t at = 0;

        while (at < after.count &&
               strcmp(before.words[i], after.words[at]) != 0)
            at++;
        if (at == after.count && lost++ < NAMED_AUTHORITIES)
            buf_printf(warning, "%s%s",
                       lost > 1 ? ", "
                                : "Clients with a certificate from these "
                                  "authorities can no longer log in: ",
                       strchr(before.words[i], ' ') + 1);
    }
    if (lost > 0)
        buf_printf(warning,
                   "%s. Until those are replaced, keep the old and the new "
                   "authorities in one file.",
                   lost > NAMED_AUTHORITIES ? ", and more" : "");
    argv_free(&before);
    argv_free(&after);
}

/* The first certificates of a file, in its order. */
struct chain {
    X509 *links[CHAIN_LINKS];
    size_t count;
};

static struct chain read_chain(const char *directory, const char *name,
                               uid_t uid)
{
    FILE *file = open_in(directory, name, uid);
    struct chain chain = {0};
    char why[WHY_BYTES];

    if (file == NULL)
        return chain;
    while (chain.count < CHAIN_LINKS &&
           (chain.links[chain.count] = read_next(file, why)) != NULL)
        chain.count++;
    fclose(file);
    return chain;
}

static void free_chain(struct chain *chain)
{
    while (chain->count > 0)
        library.X509_free(chain->links[--chain->count]);
}

/* The authority that a client must know. */
static X509_NAME *last_issuer(const struct chain *chain)
{
    return library.X509_get_issuer_name(chain->links[chain->count - 1]);
}

static bool leads_to(const struct chain *chain, const X509_NAME *authority)
{
    for (size_t i = 0; i < chain->count; i++) {
        if (library.X509_NAME_cmp(library.X509_get_issuer_name(chain->links[i]),
                                  authority) == 0)
            return true;
    }
    return false;
}

static void note_lost_host(X509 *wanted, const char *host, size_t len,
                           struct buf *lost)
{
    if (len > 0 && library.X509_check_host(wanted, host, len, 0, NULL) == 0)
        buf_printf(lost, " %.*s", (int)len, host);
}

/* Adds each name and address for which only `present` is valid. The common name counts if there are no others. */
static void list_lost_names(X509 *present, X509 *wanted, struct buf *lost)
{
    GENERAL_NAMES *names =
        library.X509_get_ext_d2i(present, NID_subject_alt_name, NULL, NULL);
    char text[256] = "";

    if (names == NULL) {
        library.X509_NAME_get_text_by_NID(
            library.X509_get_subject_name(present), NID_commonName, text,
            sizeof text);
        note_lost_host(wanted, text, strlen(text), lost);
    }
    for (int i = 0; i < library.OPENSSL_sk_num((OPENSSL_STACK *)names); i++) {
        const GENERAL_NAME *name =
            library.OPENSSL_sk_value((OPENSSL_STACK *)names, i);

        if (name->type != GEN_DNS && name->type != GEN_IPADD)
            continue;
        const unsigned char *bytes = library.ASN1_STRING_get0_data(name->d.ia5);
        const size_t len = (size_t)library.ASN1_STRING_length(name->d.ia5);

        if (name->type == GEN_DNS)
            note_lost_host(wanted, (const char *)bytes, len, lost);
        else if ((len == 4 || len == 16) &&
                 library.X509_check_ip(wanted, bytes, len, 0) == 0)
            buf_printf(lost, " %s",
                       inet_ntop(len == 4 ? AF_INET : AF_INET6, bytes, text,
                                 sizeof text));
    }
    library.GENERAL_NAMES_free(names);
    ocf_one_line(buf_text(lost), lost->len);
}

static void compare_chains(const struct chain *before,
                           const struct chain *after, const char *name,
                           struct buf *warning)
{
    struct buf lost = {0};

    if (!leads_to(after, last_issuer(before))) {
        buf_printf(warning, "%sClients that verify %s must trust ",
                   warning->len > 0 ? " " : "", name);
        add_name(last_issuer(after), warning);
        buf_printf(warning, " instead of ");
        add_name(last_issuer(before), warning);
        buf_printf(warning, ". If only an intermediate certificate is missing, "
                            "append it to that file.");
    }
    list_lost_names(before->links[0], after->links[0], &lost);
    if (lost.len > 0)
        buf_printf(warning,
                   "%sClients that verify one of these names refuse %s:%s.",
                   warning->len > 0 ? " " : "", name, buf_text(&lost));
    buf_free(&lost);
}

void inspection_certificate_warn_successor(const char *directory,
                                           const char *present,
                                           const char *wanted, uid_t uid,
                                           struct buf *warning)
{
    struct chain before = read_chain(directory, present, uid),
                 after = read_chain(directory, wanted, uid);

    if (before.count > 0 && after.count > 0 && !is_snakeoil(before.links[0]))
        compare_chains(&before, &after, wanted, warning);
    free_chain(&before);
    free_chain(&after);
}

bool inspection_certificate_excludes_clients(const char *path, uid_t uid)
{
    struct chain chain = read_chain("", path, uid);
    const bool excludes = chain.count > 0 &&
                          (library.X509_get_extended_key_usage(chain.links[0]) &
                           XKU_SSL_CLIENT) == 0;

    free_chain(&chain);
    return excludes;
}

/* Closes the file, which may be NULL. */
static bool has_list_from(FILE *file, const X509_NAME *authority)
{
    bool found = false;

    if (file == NULL)
        return false;
    for (X509_CRL *each;
         !found && (each = library.PEM_read_X509_CRL(file, NULL, NULL,
                                                     (char[]){""})) != NULL;
         library.X509_CRL_free(each))
        found = library.X509_NAME_cmp(library.X509_CRL_get_issuer(each),
                                      authority) == 0;
    fclose(file);
    return found;
}

void inspection_certificate_warn_unlisted(const char *directory,
                                          const char *authorities,
                                          const char *lists, uid_t uid,
                                          struct buf *warning)
{
    struct chain trusted = read_chain(directory, authorities, uid);
    char date[DATE_BYTES];
    size_t lacking = 0;

    for (size_t i = 0; *lists != '\0' && i < trusted.count; i++) {
        X509_NAME *name = library.X509_get_subject_name(trusted.links[i]);

        if (find_lapse(trusted.links[i], date) != NULL ||
            has_list_from(open_in(directory, lists, uid), name) ||
            has_list_from(open_in(directory, authorities, uid), name))
            continue;
        buf_printf(warning, "%s",
                   lacking++ > 0 ? ", "
                                 : "No client can log in with a certificate "
                                   "that depends on these authorities: ");
        add_name(name, warning);
    }
    if (lacking > 0)
        buf_printf(warning, ". Append their revocation lists to %s.", lists);
    free_chain(&trusted);
}

/* Closes the file. */
static void warn_of_revocations(FILE *file, const char *name,
                                struct buf *warning)
{
    char date[DATE_BYTES];
    bool expired = false;

    for (X509_CRL *each;
         !expired && (each = library.PEM_read_X509_CRL(file, NULL, NULL,
                                                       (char[]){""})) != NULL;
         library.X509_CRL_free(each)) {
        const ASN1_TIME *end = library.X509_CRL_get0_nextUpdate(each);

        expired = end != NULL && seconds_until(end, date) < 0;
    }
    if (expired)
        buf_printf(warning,
                   "The revocation list %s expired on %s, so no client with a "
                   "certificate from its authority can log in.",
                   name, date);
    fclose(file);
}

void inspection_certificate_warn(const char *directory, const char *name,
                                 uid_t uid, struct buf *warning)
{
    char why[WHY_BYTES], date[DATE_BYTES];
    FILE *file = open_in(directory, name, uid);
    X509 *certificate = file != NULL ? read_first(file, why) : NULL;

    if (certificate == NULL) {
        if (library.handle != NULL &&
            (file = open_in(directory, name, uid)) != NULL)
            warn_of_revocations(file, name, warning);
        return;
    }
    const char *lapse = find_lapse(certificate, date);

    if (lapse != NULL)
        buf_printf(warning,
                   "The certificate %s %s %s, so clients that verify it "
                   "cannot connect.",
                   name, lapse, date);
    library.X509_free(certificate);
}

/* Only the first certificate counts: a chain or bundle may hold expired ones that nobody needs. A
 * file that cannot be read is a defect of the configuration, and the server keeps its issuer. */
void inspection_certificate(struct inspection *inspection, const char *path,
                            uid_t uid)
{
    FILE *file = *path != '\0' ? open_file(path, uid) : NULL;
    char why[WHY_BYTES];

    inspection_checked(inspection, PRECONDITION_CERTIFICATE);
    inspection_checked(inspection, PRECONDITION_CERTIFICATE_EXPIRED);
    if (*path == '\0')
        inspection_checked(inspection, PRECONDITION_ISSUER);
    if (file == NULL)
        return;
    X509 *certificate = read_first(file, why);

    if (library.handle == NULL)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE,
                        "%s cannot be checked: %s", path, why);
    if (certificate != NULL) {
        check_dates(inspection, path, certificate);
        note_issuer(inspection, certificate);
        library.X509_free(certificate);
    }
}
