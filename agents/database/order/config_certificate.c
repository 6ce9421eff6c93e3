#include "agents/database/order/config_certificate.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/argv.h"
#include "agents/database/server/pem.h"
#include "lib/mem.h"
#include "lib/ocf.h"

enum { NAMED_AUTHORITIES = 5 };

static FILE *open_in(const char *directory, const char *name, uid_t uid)
{
    struct buf path = {0};

    buf_printf(&path, "%s/%s", directory, name);
    FILE *file = pem_open(*name == '/' ? name : buf_text(&path), uid);

    buf_free(&path);
    return file;
}

/* Appends the common name, or another word for it. */
static void add_name(X509_NAME *whole, struct buf *text)
{
    char name[128] = "(unnamed)";

    pem_library.X509_NAME_get_text_by_NID(whole, NID_commonName, name,
                                          sizeof name);
    ocf_one_line(name, strlen(name));
    buf_printf(text, "%s", name);
}

/* Adds "KEY NAME" for each certificate that is valid now, and closes the file, which may be NULL. An
 * authority that was renewed with its old key still verifies what it has signed. */
static void list_authorities(FILE *file, struct argv *authorities)
{
    char why[PEM_WHY_BYTES], date[PEM_DATE_BYTES];

    if (file == NULL)
        return;
    for (X509 *each; (each = pem_read_next(file, why)) != NULL;
         pem_library.X509_free(each)) {
        unsigned char digest[EVP_MAX_MD_SIZE] = {0};
        struct buf name = {0};
        uint64_t key;

        pem_library.X509_pubkey_digest(each, pem_library.EVP_sha256(), digest,
                                       NULL);
        memcpy(&key, digest, sizeof key);
        add_name(pem_library.X509_get_subject_name(each), &name);
        if (pem_find_lapse(each, date) == NULL)
            argv_add(authorities, "%jx %s", (uintmax_t)key, buf_text(&name));
        buf_free(&name);
    }
    fclose(file);
}

void config_certificate_warn_authorities(const char *directory,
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

/* The certificates of a file. */
struct chain {
    X509 **links;
    size_t count;
};

static struct chain read_chain(const char *directory, const char *name,
                               uid_t uid)
{
    FILE *file = open_in(directory, name, uid);
    struct chain chain = {0};
    char why[PEM_WHY_BYTES];

    if (file == NULL)
        return chain;
    for (X509 *each; (each = pem_read_next(file, why)) != NULL;) {
        chain.links = mem_realloc(chain.links, chain.count + 1, sizeof(X509 *));
        chain.links[chain.count++] = each;
    }
    fclose(file);
    return chain;
}

static void free_chain(struct chain *chain)
{
    while (chain->count > 0)
        pem_library.X509_free(chain->links[--chain->count]);
    free(chain->links);
}

static bool has_signed(const X509 *issuer, X509 *certificate)
{
    return pem_library.X509_verify(certificate,
                                   pem_library.X509_get0_pubkey(issuer)) == 1;
}

/* Moves the issuer of each link behind it, and drops the certificates that do not lead to the first. */
static void trace_issuers(struct chain *chain)
{
    size_t traced = 1;

    for (size_t i = 1; i < chain->count;) {
        X509 *each = chain->links[i];

        if (!has_signed(each, chain->links[traced - 1])) {
            i++;
            continue;
        }
        chain->links[i] = chain->links[traced];
        chain->links[traced] = each;
        i = ++traced;
    }
    while (chain->count > traced)
        pem_library.X509_free(chain->links[--chain->count]);
}

static X509 *last_link(const struct chain *chain)
{
    return chain->links[chain->count - 1];
}

/* An authority may have been made again, with its old name and a new key. */
static bool has_same_issuer(X509 *present, X509 *wanted)
{
    const ASN1_OCTET_STRING *one =
                                pem_library.X509_get0_authority_key_id(present),
                            *other =
                                pem_library.X509_get0_authority_key_id(wanted);

    if (pem_library.X509_NAME_cmp(pem_library.X509_get_issuer_name(present),
                                  pem_library.X509_get_issuer_name(wanted)) !=
        0)
        return false;
    if (pem_is_self_signed(present))
        return has_signed(present, wanted);
    return one == NULL || other == NULL ||
           pem_library.ASN1_STRING_cmp(one, other) == 0;
}

/* Whether a client that trusts only the authority of `before` accepts `after`. It needs a copy of a
 * self-signed certificate. */
static bool keeps_authority(const struct chain *before,
                            const struct chain *after)
{
    if (pem_is_self_signed(after->links[0]))
        return pem_library.X509_cmp(before->links[0], after->links[0]) == 0;
    for (size_t i = 0; i < after->count; i++) {
        if (has_same_issuer(last_link(before), after->links[i]))
            return true;
    }
    return false;
}

static void note_lost_host(X509 *wanted, const char *host, size_t len,
                           struct buf *lost)
{
    if (len > 0 && pem_library.X509_check_host(wanted, host, len, 0, NULL) == 0)
        buf_printf(lost, " %.*s", (int)len, host);
}

/* Adds each name and address for which only `present` is valid. The common name counts if there is no other host name. */
static void list_lost_names(X509 *present, X509 *wanted, struct buf *lost)
{
    GENERAL_NAMES *names =
        pem_library.X509_get_ext_d2i(present, NID_subject_alt_name, NULL, NULL);
    char text[256] = "";
    bool has_host = false;

    for (int i = 0; i < pem_library.OPENSSL_sk_num((OPENSSL_STACK *)names);
         i++) {
        const GENERAL_NAME *name =
            pem_library.OPENSSL_sk_value((OPENSSL_STACK *)names, i);

        if (name->type != GEN_DNS && name->type != GEN_IPADD)
            continue;
        const unsigned char *bytes =
            pem_library.ASN1_STRING_get0_data(name->d.ia5);
        const size_t len = (size_t)pem_library.ASN1_STRING_length(name->d.ia5);

        has_host |= name->type == GEN_DNS;
        if (name->type == GEN_DNS)
            note_lost_host(wanted, (const char *)bytes, len, lost);
        else if ((len == 4 || len == 16) &&
                 pem_library.X509_check_ip(wanted, bytes, len, 0) == 0)
            buf_printf(lost, " %s",
                       inet_ntop(len == 4 ? AF_INET : AF_INET6, bytes, text,
                                 sizeof text));
    }
    if (!has_host && pem_library.X509_NAME_get_text_by_NID(
                         pem_library.X509_get_subject_name(present),
                         NID_commonName, text, sizeof text) > 0)
        note_lost_host(wanted, text, strlen(text), lost);
    pem_library.GENERAL_NAMES_free(names);
    ocf_one_line(buf_text(lost), lost->len);
}

static void compare_chains(const struct chain *before,
                           const struct chain *after, const char *name,
                           struct buf *warning)
{
    X509_NAME *present = pem_library.X509_get_issuer_name(last_link(before)),
              *wanted = pem_library.X509_get_issuer_name(last_link(after));
    struct buf lost = {0};

    if (!keeps_authority(before, after)) {
        buf_printf(warning, "%sClients that verify %s must trust ",
                   warning->len > 0 ? " " : "", name);
        add_name(wanted, warning);
        buf_printf(warning, " instead of %s",
                   pem_library.X509_NAME_cmp(present, wanted) == 0 ? "the old "
                                                                   : "");
        add_name(present, warning);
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

void config_certificate_warn_successor(const char *directory,
                                       const char *present, const char *wanted,
                                       uid_t uid, struct buf *warning)
{
    struct chain before = read_chain(directory, present, uid),
                 after = read_chain(directory, wanted, uid);

    trace_issuers(&before);
    trace_issuers(&after);
    if (before.count > 0 && after.count > 0 &&
        !pem_is_generated(before.links[0]))
        compare_chains(&before, &after, wanted, warning);
    free_chain(&before);
    free_chain(&after);
}

bool config_certificate_excludes_clients(const char *path, uid_t uid)
{
    struct chain chain = read_chain("", path, uid);
    const bool excludes =
        chain.count > 0 &&
        (pem_library.X509_get_extended_key_usage(chain.links[0]) &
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
         !found && (each = pem_library.PEM_read_X509_CRL(file, NULL, NULL,
                                                         (char[]){""})) != NULL;
         pem_library.X509_CRL_free(each))
        found = pem_library.X509_NAME_cmp(pem_library.X509_CRL_get_issuer(each),
                                          authority) == 0;
    fclose(file);
    return found;
}

void config_certificate_warn_unlisted(const char *directory,
                                      const char *authorities,
                                      const char *lists, uid_t uid,
                                      struct buf *warning)
{
    struct chain trusted = read_chain(directory, authorities, uid);
    char date[PEM_DATE_BYTES];
    size_t lacking = 0;

    for (size_t i = 0; *lists != '\0' && i < trusted.count; i++) {
        X509_NAME *name = pem_library.X509_get_subject_name(trusted.links[i]);

        if (pem_find_lapse(trusted.links[i], date) != NULL ||
            has_list_from(open_in(directory, lists, uid), name) ||
            has_list_from(open_in(directory, authorities, uid), name) ||
            ++lacking > NAMED_AUTHORITIES)
            continue;
        buf_printf(warning, "%s",
                   lacking > 1 ? ", "
                               : "No client can log in with a certificate "
                                 "that depends on these authorities: ");
        add_name(name, warning);
    }
    if (lacking > 0)
        buf_printf(warning, "%s. Append their revocation lists to %s.",
                   lacking > NAMED_AUTHORITIES ? ", and more" : "", lists);
    free_chain(&trusted);
}

/* Closes the file. */
static void warn_of_revocations(FILE *file, const char *name,
                                struct buf *warning)
{
    char date[PEM_DATE_BYTES];
    bool expired = false;

    for (X509_CRL *each;
         !expired && (each = pem_library.PEM_read_X509_CRL(
                          file, NULL, NULL, (char[]){""})) != NULL;
         pem_library.X509_CRL_free(each)) {
        const ASN1_TIME *end = pem_library.X509_CRL_get0_nextUpdate(each);

        expired = end != NULL && pem_seconds_until(end, date) < 0;
    }
    if (expired)
        buf_printf(warning,
                   "The revocation list %s expired on %s, so no client with a "
                   "certificate from its authority can log in.",
                   name, date);
    fclose(file);
}

void config_certificate_warn(const char *directory, const char *name, uid_t uid,
                             struct buf *warning)
{
    char why[PEM_WHY_BYTES], date[PEM_DATE_BYTES];
    FILE *file = open_in(directory, name, uid);
    X509 *certificate = file != NULL ? pem_read_first(file, why) : NULL;

    if (certificate == NULL) {
        if (pem_library.handle != NULL &&
            (file = open_in(directory, name, uid)) != NULL)
            warn_of_revocations(file, name, warning);
        return;
    }
    const char *lapse = pem_find_lapse(certificate, date);

    if (lapse != NULL)
        buf_printf(warning,
                   "The certificate %s %s %s, so clients that verify it "
                   "cannot connect.",
                   name, lapse, date);
    pem_library.X509_free(certificate);
}
