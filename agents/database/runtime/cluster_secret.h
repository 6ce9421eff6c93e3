/* cluster_secret: a password that all nodes of a cluster know, and nobody has to choose.
 *
 * WHAT
 *   It is made from Corosync's key, which all nodes have and only root can read. Standbys
 *   log in with it.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RUNTIME_CLUSTER_SECRET_H
#define HOTWARM_AGENTS_DATABASE_RUNTIME_CLUSTER_SECRET_H

#include <stdbool.h>
#include <stddef.h>

/* Cut to fit; letters, digits, '.' and '/'. False, and "": Corosync's key cannot be read,
 * or is none. */
bool cluster_secret(char *text, size_t size);

enum { CLUSTER_SECRET_ID_BYTES = 64 };

/* A text that changes with the key, because deriving the secret takes too long for every monitor.
 * False: the key is missing or too short, as while it is being replaced. */
bool cluster_secret_identify(char id[CLUSTER_SECRET_ID_BYTES]);

/*
 * For a server that no other node will reach: if Corosync's key is missing,
 * cluster_secret returns random secrets in this process.
 */
void cluster_secret_improvise(void);

/* The last field of crypt(3), cut to fit. False, and "": it failed, or `phrase` is empty. */
bool cluster_secret_hash(const char *phrase, const char *salt, char *text,
                         size_t size);

#endif
