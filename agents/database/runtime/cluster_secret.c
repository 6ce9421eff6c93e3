#include "agents/database/runtime/cluster_secret.h"

#include <crypt.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/paths.h"

enum { KEY_BYTES = 128 /* Corosync's shortest */ };

bool cluster_secret_hash(const char *phrase, const char *salt, char *text,
                         size_t size)
{
    struct crypt_data data = {0};
    const char *hash = phrase[0] != '\0' ? crypt_r(phrase, salt, &data) : NULL;

    snprintf(text, size, "%s",
             hash != NULL && hash[0] == '$' ? strrchr(hash, '$') + 1 : "");
    explicit_bzero(&data, sizeof data);
    return text[0] != '\0';
}

bool cluster_secret_identify(char id[CLUSTER_SECRET_ID_BYTES])
{
    struct stat key;

    if (stat(paths_corosync_key(), &key) != 0 || key.st_size < KEY_BYTES)
        return false;
    snprintf(id, CLUSTER_SECRET_ID_BYTES, "%ju %jd.%09ld",
             (uintmax_t)key.st_ino, (intmax_t)key.st_ctim.tv_sec,
             key.st_ctim.tv_nsec);
    return true;
}

static bool improvises;

void cluster_secret_improvise(void)
{
    improvises = access(paths_corosync_key(), R_OK) != 0;
}

/*
 * The secret is the end of crypt's SHA-512 over the key, so it reveals nothing
 * of the key.
 */
bool cluster_secret(char *text, size_t size)
{
    unsigned char key[KEY_BYTES];
    char phrase[2 * KEY_BYTES + 1] = "";
    int fd = open(improvises ? "/dev/urandom" : paths_corosync_key(),
                  O_RDONLY | O_CLOEXEC);
    ssize_t len = fd >= 0 ? read(fd, key, sizeof key) : -1;

    if (fd >= 0)
        close(fd);
    for (size_t i = 0; len == KEY_BYTES && i < KEY_BYTES; i++)
        snprintf(phrase + 2 * i, 3, "%02x", key[i]);
    cluster_secret_hash(phrase, "$6$hotwarm.database$", text, size);
    explicit_bzero(key, sizeof key);
    explicit_bzero(phrase, sizeof phrase);
    return text[0] != '\0';
}
