/* versions: the two installations that a node has during a major upgrade, and which one it runs.
 *
 * WHAT
 *   A change of pgdata would restart all servers. So STATE_DIR/.RESOURCE.versions, which belongs to
 *   root, overrides pgctl, pgdata and config for as long as they keep their values. It has the line
 *   "format 1", and then a line for each text of struct pgsql_versions.
 *
 * NOT HERE
 *   When a node changes from one to the other: upgrade.h.
 */
#ifndef HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_VERSIONS_H
#define HOTWARM_AGENTS_DATABASE_PGSQL_SERVER_VERSIONS_H

#include "agents/database/pgsql/server/paths.h"
#include "agents/database/rules/position.h"

struct pgsql_version {
    char number[8];  /* "": there is none */
    char origin[17]; /* of the database in this version (position.h) */
    char bin[PGSQL_PATHS_BYTES], data[PGSQL_PATHS_BYTES];
    char config[PGSQL_PATHS_BYTES];
};

struct pgsql_versions {
    /* The parameters when the file was written. */
    char pgctl[PGSQL_PATHS_BYTES], pgdata[PGSQL_PATHS_BYTES];
    char config[PGSQL_PATHS_BYTES];
    struct pgsql_version used, other;
    char kept[POSITION_TEXT_BYTES]; /* of `other`, if it is a way back; or "" */
    char exchanged[2]; /* "1": the node has changed its version at some time */
};

/* False, with all texts empty: there is no file, or pgdata names other data by now. */
bool pgsql_versions_read(const struct ocf *ocf,
                         struct pgsql_versions *versions);

/* Removes the file if there is only the original installation. False with a reason. */
bool pgsql_versions_write(const struct ocf *ocf,
                          const struct pgsql_versions *versions);

/* The value that counts for one of the three parameters. It lasts until the thread's next call. */
const char *pgsql_versions_param(const struct ocf *ocf, size_t param);

#endif
