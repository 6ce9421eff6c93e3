/* inspection_certificate: the validity period and the issuer of a PEM file. See inspection.h. */
#include "agents/database/report/inspection.h"
#include "agents/database/server/pem.h"

enum { NOTICE_S = 14 * 24 * 3600 };

static void check_dates(struct inspection *inspection, const char *path,
                        const X509 *certificate)
{
    char date[PEM_DATE_BYTES];
    const char *lapse = pem_find_lapse(certificate, date);

    if (lapse != NULL)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE_EXPIRED,
                        "the certificate %s %s %s", path, lapse, date);
    else if (pem_seconds_until(pem_library.X509_get0_notAfter(certificate),
                               date) < NOTICE_S)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE,
                        "the certificate %s expires on %s", path, date);
}

static void note_fingerprint(struct inspection *inspection,
                             const X509 *certificate)
{
    unsigned char digest[EVP_MAX_MD_SIZE] = {0};

    pem_library.X509_digest(certificate, pem_library.EVP_sha256(), digest,
                            NULL);
    inspection_trait(inspection, PRECONDITION_ISSUER,
                     "the self-signed certificate whose SHA-256 fingerprint "
                     "begins with %02X:%02X:%02X:%02X",
                     digest[0], digest[1], digest[2], digest[3]);
}

/*
 * All generated certificates count as alike. Other issuers are compared by
 * their organization where possible, because an authority's intermediate
 * certificates differ in their common names.
 */
static void note_issuer(struct inspection *inspection, X509 *certificate)
{
    X509_NAME *issuer = pem_library.X509_get_issuer_name(certificate);
    char name[128] = "";

    inspection_checked(inspection, PRECONDITION_ISSUER);
    if (pem_library.X509_NAME_get_text_by_NID(issuer, NID_organizationName,
                                              name, sizeof name) <= 0)
        pem_library.X509_NAME_get_text_by_NID(issuer, NID_commonName, name,
                                              sizeof name);
    if (pem_is_generated(certificate))
        inspection_trait(inspection, PRECONDITION_ISSUER,
                         "the certificate that its installation has generated");
    else if (pem_is_self_signed(certificate))
        note_fingerprint(inspection, certificate);
    else if (*name != '\0')
        inspection_trait(inspection, PRECONDITION_ISSUER,
                         "a certificate from \"%s\"", name);
}

/* Only the first certificate counts: a chain or bundle may hold expired ones that nobody needs. A
 * file that cannot be read is a defect of the configuration, and the server keeps its issuer. */
void inspection_certificate(struct inspection *inspection, const char *path,
                            uid_t uid)
{
    FILE *file = *path != '\0' ? pem_open(path, uid) : NULL;
    char why[PEM_WHY_BYTES];

    inspection_checked(inspection, PRECONDITION_CERTIFICATE);
    inspection_checked(inspection, PRECONDITION_CERTIFICATE_EXPIRED);
    if (*path == '\0')
        inspection_checked(inspection, PRECONDITION_ISSUER);
    if (file == NULL)
        return;
    X509 *certificate = pem_read_first(file, why);

    if (pem_library.handle == NULL)
        inspection_fail(inspection, PRECONDITION_CERTIFICATE,
                        "%s cannot be checked: %s", path, why);
    if (certificate != NULL) {
        check_dates(inspection, path, certificate);
        note_issuer(inspection, certificate);
        pem_library.X509_free(certificate);
    }
}
