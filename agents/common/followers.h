/* followers: resources that a database tells at once when its role on this node changes.
 *
 * WHAT
 *   A follower, such as an address, runs on every node, and registers in the database's
 *   directory there (database/runtime/run_dir.h). The database calls its action `follow`
 *   (callback.h).
 *
 *   `follow` takes followers_lock and then reads the role. So it does not matter in which
 *   order the calls end.
 */
#ifndef HOTWARM_AGENTS_COMMON_FOLLOWERS_H
#define HOTWARM_AGENTS_COMMON_FOLLOWERS_H

#include "lib/buf.h"
#include "lib/ocf.h"

/* --- for a follower --- */

/* 0 or errno. `address` may be NULL. */
int followers_join(const struct ocf *ocf, const char *database,
                   const char *address);
void followers_leave(const struct ocf *ocf, const char *database);
bool followers_has_joined(const struct ocf *ocf, const char *database);

/* Clients reach this resource by that interface. "": the node has none in their network. NULL:
 * links do not matter. Without followers_join, this counts until the link has returned. */
void followers_need_link(const struct ocf *ocf, const char *database,
                         const char *nic, const char *netns);

/* For an address that is no follower: constraints have put it here beside that database's primary. NULL: it has left. */
void followers_colocate(const struct ocf *ocf, const char *database,
                        const char *address);

/* With any database. */
bool followers_is_colocated(const struct ocf *ocf);

/* As followers_have_link, for one of them. */
bool followers_has_link(const char *database, const char *follower, char *why,
                        size_t size);

/* Waits for this follower's other actions. It is held until the process ends. */
void followers_lock(const struct ocf *ocf);

bool followers_is_promoted(const char *database);
bool followers_is_opening(const char *database);

/* False: there is no news of a primary. */
bool followers_news(const char *database, bool *up, char *node, size_t size);

/* --- for the database --- */

/* Does nothing if the news are as before, and does not wait. */
void followers_announce(const struct ocf *ocf, bool up, const char *node);

/* Does nothing if the role is as before. Taking the role does not wait for the followers.
 * Giving it up does, and is false, with a reason, if one of them has failed. */
bool followers_tell(const struct ocf *ocf, bool promoted);

/* Takes the role as `opening`, so that no client is led to a server that is still read-only. */
void followers_prepare(const struct ocf *ocf);

/* The server takes writes. Does nothing unless it was `opening`, and does not wait. */
void followers_open(const struct ocf *ocf);

/* An inotify descriptor that becomes readable when they change, or -1. */
int followers_watch_addresses(const struct ocf *ocf);

/* With a space after each. False: they do not fit. */
bool followers_addresses(const struct ocf *ocf, char *text, size_t size);

/* The same for those of followers_colocate. Pacemaker removes them only after a demotion. */
bool followers_colocated(const struct ocf *ocf, char *text, size_t size);

/* How many of followers_addresses are on no interface; -1: not known. Adds the others to `present`, which may be NULL. */
int followers_count_absent(const struct ocf *ocf, struct buf *present);

/* False, with words for people, if the interface of an address has no link on this node, in any
 * role. Never blocks, and takes microseconds. */
bool followers_have_link(const struct ocf *ocf, char *why, size_t size);

/* Those that a resource has named without followers_join. It may have been deleted since. */
void followers_forget_links(const struct ocf *ocf);

#endif
