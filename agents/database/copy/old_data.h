/* old_data: the directory in which a node keeps the data that a copy has replaced.
 *
 * WHAT
 *   They may hold writes that no other node has. They stay below the data directory, under
 *   a name that the server's own copies leave out; each driver has its prefix for that.
 */
#ifndef HOTWARM_AGENTS_DATABASE_COPY_OLD_DATA_H
#define HOTWARM_AGENTS_DATABASE_COPY_OLD_DATA_H

#include "agents/database/runtime/smallfile.h"
#include "lib/ocf.h"

enum { OLD_DATA_NAME_BYTES = 64 };

/* PREFIXyyyymmdd-hhmmss, which nothing in `data` has yet. */
void old_data_name(const struct smallfile_dir *data, const char *prefix,
                   char name[OLD_DATA_NAME_BYTES]);

/* Finds such a name: 0 is the newest, 1 the one before it. False: there are fewer. */
bool old_data_find(const struct smallfile_dir *data, const char *prefix,
                   size_t age, char name[OLD_DATA_NAME_BYTES]);

/* Logs where the data are kept. */
void old_data_report(const struct ocf *ocf, const struct smallfile_dir *data,
                     const char *name);

#endif
