/* config_file: a configuration file of the administrator's, as lines.
 *
 * WHAT
 *   It is read as the server's user. It is written as that user too, unless only root may write to its
 *   directory. Links stay, and so do its owner, its mode, its ACL and the bytes of all other lines.
 */
#ifndef HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_FILE_H
#define HOTWARM_AGENTS_DATABASE_ORDER_CONFIG_FILE_H

#include <limits.h>
#include <sys/stat.h>
#include <sys/types.h>

#include "agents/common/argv.h"
#include "lib/buf.h"

struct config_file {
    uid_t uid;
    char path[PATH_MAX];
    bool trusted; /* that user cannot have chosen `path` */
    /* The server looks for included files beside `path`, even if that is a link. */
    bool includes_beside;
    char real[PATH_MAX]; /* config_file_read sets the rest */
    /* `real` or `path`: a copy beside it includes the same files. */
    char tried[PATH_MAX];
    struct stat is;
    char acl[4096];
    ssize_t acl_len;
    struct buf text;
};

/* These two return 0, or fail as a task does (order_task.h). The second writes `real` and the suffix,
 * durably and at once; or removes that, if `text` is NULL. */
int config_file_read(struct config_file *file);
int config_file_write(const struct config_file *file, const char *suffix,
                      const char *text);

/* As config_file_write, but with `tried` in place of `real`. The suffix must not be empty. */
int config_file_write_tried(const struct config_file *file, const char *suffix,
                            const char *text);

/* Fails as a task does if the file cannot be replaced, although a new one can be written beside `tried`. */
int config_file_check_replace(const struct config_file *file);

void config_file_split(const char *text, struct argv *lines);

/* As order_task_run, but appends the program's output. */
int config_file_capture(uid_t uid, const char *input, const char *const *argv,
                        struct buf *output);

/* Prints "-\tLINE" and "+\tLINE" for what `text` would change, without secrets. Returns as the first two. */
int config_file_print_difference(const struct config_file *file,
                                 const char *text);

#endif
