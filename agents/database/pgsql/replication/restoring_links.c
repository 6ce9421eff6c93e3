/* hotwarm-restoring-links.so: gives a restored copy its own directory for a tablespace that its replay creates.
 *
 * The WAL record of CREATE TABLESPACE names the database's directory, and no setting maps it to another. So
 * hotwarm-postgresql-restore preloads this into the copy's server, which then links LOCATION/$HOTWARM_COPY_NAME.
 * The script also makes pg_tblspc read-only: a link that bypasses this library fails the replay, and harms no data.
 */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_link(const char *path)
{
    return fnmatch("pg_tblspc/+([0-9])", path, FNM_EXTMATCH) == 0;
}

/* Removes the link if `place` is NULL. */
static int change_link(const char *place, const char *path)
{
    if (chmod("pg_tblspc", S_IRWXU) != 0)
        return -1;
    const int rc = place != NULL ? symlinkat(place, AT_FDCWD, path)
                                 : unlinkat(AT_FDCWD, path, 0);
    const int error = errno;

    chmod("pg_tblspc", S_IRUSR | S_IXUSR);
    errno = error;
    return rc;
}

/* Writes LOCATION/$HOTWARM_COPY_NAME, creates it, and lists it for the copy's removal. */
static bool make_place(const char *location, char place[PATH_MAX])
{
    const char *name = getenv("HOTWARM_COPY_NAME");

    errno = EINVAL;
    if (name == NULL ||
        snprintf(place, PATH_MAX, "%s/%s", location, name) >= PATH_MAX ||
        (mkdirat(AT_FDCWD, place, 0750) != 0 && errno != EEXIST))
        return false;
    FILE *list = fopen("../spaces", "ae");

    if (list == NULL)
        return false;
    fprintf(list, "%s\n", place);
    return fclose(list) == 0;
}

/*
 * The server first creates LOCATION/PG_VERSION_CATALOG, which is the original
 * database's directory. So this skips that call, and `symlink` creates the
 * copy's own directory. The server names all other directories relative to its
 * data directory.
 */
int mkdir(const char *path, mode_t mode)
{
    return fnmatch("/*/PG_+([0-9])_+([0-9])", path, FNM_EXTMATCH) == 0
               ? 0
               : mkdirat(AT_FDCWD, path, mode);
}

int symlink(const char *from, const char *to)
{
    const char *version = getenv("HOTWARM_COPY_VERSION");
    char place[PATH_MAX], files[PATH_MAX];

    if (!is_link(to))
        return symlinkat(from, AT_FDCWD, to);
    if (version == NULL || !make_place(from, place) ||
        snprintf(files, sizeof files, "%s/%s", place, version) >= PATH_MAX ||
        (mkdirat(AT_FDCWD, files, 0750) != 0 && errno != EEXIST))
        return -1;
    return change_link(place, to);
}

int unlink(const char *name)
{
    return is_link(name) ? change_link(NULL, name)
                         : unlinkat(AT_FDCWD, name, 0);
}
