/* runfile: small files in the run-time directory and in /proc. Nothing is flushed, and a file
 * that is a link is not followed. */
#ifndef HOTWARM_AGENTS_COMMON_RUNFILE_H
#define HOTWARM_AGENTS_COMMON_RUNFILE_H

#include "lib/buf.h"

/* Adds the whole file to `text`. 0, or errno. */
int runfile_read(const char *path, struct buf *text);

/* Writes in place; only the owner can read a new file. 0, or errno. */
int runfile_write(const char *path, const void *data, size_t len);

/* The beginning of the file whose path `format` gives; "" if it cannot be read. */
void runfile_head(char *text, size_t size, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
