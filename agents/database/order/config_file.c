#include "agents/database/order/config_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "agents/common/runfile.h"
#include "agents/database/order/config_secret.h"
#include "agents/database/order/order_task.h"
#include "lib/rootpath.h"

#define NEW ".hotwarm-new"
#define EMPTY ".hotwarm-empty"
#define ACL "system.posix_acl_access"

/* Root never writes beside a link. So if the server's user cannot, the directory of its target has to do. */
static void choose_tried(struct config_file *file)
{
    char dir[PATH_MAX];

    memcpy(dir, file->path, sizeof dir);
    const bool at_link =
        file->includes_beside && *file->path == '/' &&
        faccessat(AT_FDCWD, dirname(dir), W_OK, AT_EACCESS) == 0;

    memcpy(file->tried, at_link ? file->path : file->real, sizeof file->tried);
}

int config_file_read(struct config_file *file)
{
    struct as_user user;
    int rc = as_user_begin(&user, file->uid, AS_USER_GROUP);

    if (rc == 0 && (realpath(file->path, file->real) == NULL ||
                    stat(file->real, &file->is) != 0))
        rc = errno;
    if (rc == 0)
        rc = S_ISREG(file->is.st_mode) ? runfile_read(file->real, &file->text)
                                       : EINVAL;
    if (rc == 0 &&
        (file->acl_len =
             getxattr(file->real, ACL, file->acl, sizeof file->acl)) < 0 &&
        errno != ENODATA && errno != ENOTSUP)
        rc = errno;
    if (rc == 0)
        choose_tried(file);
    as_user_end(&user);
    if (rc == 0 && strlen(buf_text(&file->text)) != file->text.len)
        rc = EILSEQ;
    return rc != 0 &&
           ORDER_TASK_FAIL("cannot read %s: %s", file->path, strerror(rc));
}

/* Whether only root's links lead from the given path to that file in `dir`. */
static bool is_for_root(const struct config_file *file, int dir,
                        const char *name)
{
    struct stat given, found;
    int fd;

    if (!file->trusted || rootpath_open(file->path, 0, &fd) != 0)
        return false;
    const bool same = fstat(fd, &given) == 0 &&
                      fstatat(dir, name, &found, AT_SYMLINK_NOFOLLOW) == 0 &&
                      given.st_dev == found.st_dev &&
                      given.st_ino == found.st_ino;
    close(fd);
    return same;
}

static int replace(const struct config_file *file, uid_t uid, int dir,
                   const char *name, const char *text)
{
    struct as_user user;
    int fd = -1, rc = as_user_begin(&user, uid, AS_USER_GROUP);

    if (rc == 0)
        unlinkat(dir, text != NULL ? NEW : name, 0);
    if (rc == 0 && text != NULL &&
        (fd = openat(dir, NEW, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) <
            0)
        rc = errno;
    as_user_end(&user);
    if (fd < 0)
        return rc;
    const bool written =
        dprintf(fd, "%s", text) == (int)strlen(text) &&
        fchown(fd,
               is_for_root(file, dir, strrchr(file->real, '/') + 1)
                   ? file->is.st_uid
                   : uid,
               file->is.st_gid) == 0 &&
        fchmod(fd, file->is.st_mode & 0666) == 0 &&
        (file->acl_len <= 0 ||
         fsetxattr(fd, ACL, file->acl, (size_t)file->acl_len, 0) == 0) &&
        fsync(fd) == 0;
    const int error = errno;
    close(fd);
    rc = as_user_begin(&user, uid, AS_USER_GROUP);
    if (rc == 0 &&
        (!written || renameat(dir, NEW, dir, name) != 0 || fsync(dir) != 0)) {
        rc = written ? errno : error;
        unlinkat(dir, NEW, 0);
    }
    as_user_end(&user);
    return rc;
}

int config_file_write(const struct config_file *file, const char *suffix,
                      const char *text)
{
    const char *base = strrchr(file->real, '/') + 1;
    char name[PATH_MAX];

    memcpy(name, file->real, sizeof name);
    const int dir = open(dirname(name), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    snprintf(name, sizeof name, "%s%s", base, suffix);
    int rc = dir >= 0 ? replace(file, file->uid, dir, name, text) : errno;
    if ((rc == EACCES || text == NULL) && is_for_root(file, dir, base))
        rc = replace(file, 0, dir, name, text);
    if (dir >= 0)
        close(dir);
    return rc != 0 &&
           ORDER_TASK_FAIL("cannot replace %s: %s", file->real, strerror(rc));
}

/* The link's directory may be open to more users than that of the file. */
int config_file_write_tried(const struct config_file *file, const char *suffix,
                            const char *text)
{
    if (strcmp(file->tried, file->real) == 0)
        return config_file_write(file, suffix, text);
    struct config_file copy = {.uid = file->uid,
                               .is = {.st_mode = 0600, .st_gid = (gid_t)-1}};

    memcpy(copy.real, file->tried, sizeof copy.real);
    return config_file_write(&copy, suffix, text);
}

int config_file_check_replace(const struct config_file *file)
{
    struct statx info;

    if (strcmp(file->tried, file->real) != 0 &&
        (config_file_write(file, EMPTY, "") != 0 ||
         config_file_write(file, EMPTY, NULL) != 0))
        return 1;
    if (statx(AT_FDCWD, file->real, AT_SYMLINK_NOFOLLOW, 0, &info) != 0)
        return 0;
    if (info.stx_attributes & (STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND))
        return ORDER_TASK_FAIL("%s is protected: first type chattr -ia %s",
                               file->real, file->real);
    return (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0 &&
           ORDER_TASK_FAIL("%s is a mount point, and cannot be replaced: mount "
                           "its directory instead",
                           file->real);
}

void config_file_split(const char *text, struct argv *lines)
{
    for (int len; *text != '\0'; text += len + (text[len] == '\n')) {
        len = (int)strcspn(text, "\n");
        argv_add(lines, "%.*s", len, text);
    }
}

int config_file_capture(uid_t uid, const char *input, const char *const *argv,
                        struct buf *output)
{
    const int fd = memfd_create("output", MFD_CLOEXEC),
              own = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
    char bytes[4096];
    int rc = 127;

    fflush(stdout);
    if (fd >= 0 && own >= 0 && dup2(fd, STDOUT_FILENO) >= 0) {
        rc = order_task_run(uid, input, argv);
        dup2(own, STDOUT_FILENO);
        lseek(fd, 0, SEEK_SET);
        for (ssize_t len; (len = read(fd, bytes, sizeof bytes)) > 0;)
            buf_bytes(output, bytes, (size_t)len);
    } else {
        order_task_say("cannot run %s: %s", *argv, strerror(errno));
    }
    if (fd >= 0)
        close(fd);
    if (own >= 0)
        close(own);
    return rc;
}

int config_file_print_difference(const struct config_file *file,
                                 const char *text)
{
    struct buf output = {0};
    struct argv lines = {0};
    const int rc = config_file_capture(
        file->uid, text,
        (const char *const[]){
            "/usr/bin/diff", "--text", "--ignore-trailing-space",
            "--unchanged-line-format=", "--old-line-format=-%l\n",
            "--new-line-format=+%l\n", file->real, "-", NULL},
        &output);

    config_file_split(buf_text(&output), &lines);
    for (size_t i = 0; i < lines.count; i++) {
        buf_reset(&output);
        config_secret_hide(lines.words[i] + 1, &output);
        printf("%c\t%s\n", *lines.words[i], buf_text(&output));
    }
    argv_free(&lines);
    buf_free(&output);
    return rc > 1;
}
