/* accounts: compares the running server's ACL users with those that a start would create. */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_REPORT_ACCOUNTS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_REPORT_ACCOUNTS_H

#include "agents/database/redis/session.h"
#include "agents/database/report/settings.h"

/* Adds the users' names as the setting `accounts`. A user is unsaved if the files lack it or one of its
 * passwords, or would enable it again. The server respells rights, so these are compared with its own
 * earlier answers instead (settings.h). That also finds a user that was deleted. */
void redis_accounts_describe(const struct redis_session *redis,
                             struct settings *settings);

/* Whether the server has a user that no file has. Sets `name` to one of them. */
bool redis_accounts_find_missing(const struct redis_session *redis,
                                 char name[REDIS_SETTING_BYTES]);

/* Appends the server's users that a start with the file `path` would lack, with commas between them.
 * `config` was read from that file. The user default counts if it would lose its password. */
void redis_accounts_list_lost(const struct redis_session *redis,
                              const char *path,
                              const struct redis_config *config,
                              struct buf *names);

/* Appends the files' users that get their channels from acl-pubsub-default, with commas between them. */
void redis_accounts_list_without_channels(const struct redis_session *redis,
                                          struct buf *names);

#endif
