#include "daemon/kept.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/log.h"

/* NULL with errno. */
static struct kept *map(int fd)
{
    const int rc = posix_fallocate(fd, 0, sizeof(struct kept));

    if (rc != 0) {
        errno = rc;
        return NULL;
    }
    void *at = mmap(NULL, sizeof(struct kept), PROT_READ | PROT_WRITE,
                    MAP_SHARED, fd, 0);

    return at != MAP_FAILED ? at : NULL;
}

struct kept *kept_open(int fd)
{
    static struct kept unshared;

    if (fd < 0)
        return &unshared;
    struct kept *kept = map(fd);

    if (kept == NULL) {
        log_warn("cannot keep the replica's role for a restart: %s",
                 strerror(errno));
        /* The next daemon would miss this one's promises. */
        if (ftruncate(fd, 0) != 0)
            exit(EXIT_FAILURE);
        kept = &unshared;
    } else if (kept->layout != KEPT_LAYOUT || kept->bytes != sizeof *kept) {
        explicit_bzero(kept, sizeof *kept);
        kept->layout = KEPT_LAYOUT;
        kept->bytes = sizeof *kept;
    }
    close(fd);
    return kept;
}
