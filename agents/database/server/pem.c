#include "agents/database/server/pem.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/as_user.h"

#define FUNCTION(name) {#name, (void **)&pem_library.name},

struct pem_library pem_library;

static const struct library_function functions[] = {PEM_FUNCTIONS(FUNCTION){0}};

enum { SNAKEOIL_DAYS = 3650 };

FILE *pem_open(const char *path, uid_t uid)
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

time_t pem_seconds_until(const ASN1_TIME *when, char date[PEM_DATE_BYTES])
{
    struct tm parts = {0};

    pem_library.ASN1_TIME_to_tm(when, &parts);
    strftime(date, PEM_DATE_BYTES, "%F %R UTC", &parts);
    return timegm(&parts) - time(NULL);
}

const char *pem_find_lapse(const X509 *certificate, char date[PEM_DATE_BYTES])
{
    if (pem_seconds_until(pem_library.X509_get0_notAfter(certificate), date) <
        0)
        return "expired on";
    return pem_seconds_until(pem_library.X509_get0_notBefore(certificate),
                             date) > 0
               ? "is not valid before"
               : NULL;
}

/*
 * Whether this is Debian's generated certificate. make-ssl-cert declares it to
 * be no authority, and makes it last 3650 days.
 */
static bool is_snakeoil(X509 *certificate)
{
    int days = 0, seconds;

    pem_library.ASN1_TIME_diff(&days, &seconds,
                               pem_library.X509_get0_notBefore(certificate),
                               pem_library.X509_get0_notAfter(certificate));
    return days == SNAKEOIL_DAYS &&
           (pem_library.X509_get_extension_flags(certificate) &
            (EXFLAG_BCONS | EXFLAG_CA)) == EXFLAG_BCONS;
}

bool pem_is_self_signed(const X509 *certificate)
{
    return pem_library.X509_NAME_cmp(
               pem_library.X509_get_issuer_name(certificate),
               pem_library.X509_get_subject_name(certificate)) == 0;
}

bool pem_is_generated(X509 *certificate)
{
    char name[128] = "";

    pem_library.X509_NAME_get_text_by_NID(
        pem_library.X509_get_issuer_name(certificate), NID_commonName, name,
        sizeof name);
    return pem_is_self_signed(certificate)
               ? is_snakeoil(certificate)
               : strstr(name, "_Auto_Generated_") != NULL;
}

X509 *pem_read_next(FILE *file, char why[PEM_WHY_BYTES])
{
    if (pem_library.handle == NULL)
        pem_library.handle =
            library_open(LIBRARY_CRYPTO, "libssl3 or openssl-libs", functions,
                         why, PEM_WHY_BYTES);
    return pem_library.handle != NULL
               ? pem_library.PEM_read_X509(file, NULL, NULL, (char[]){""})
               : NULL;
}

X509 *pem_read_first(FILE *file, char why[PEM_WHY_BYTES])
{
    X509 *certificate = pem_read_next(file, why);

    fclose(file);
    return certificate;
}
