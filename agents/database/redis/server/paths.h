/* paths: the server's program, configuration file, user and socket, from the parameters or
 * from the defaults of Debian and RHEL.
 *
 * NAMES
 *   A writer is a module. NAME.new is NAME while it is being written. In the data directory:
 *
 *   name                 writer    content; how long it exists
 *   hotwarm.history      history   the state and position (history.h); as long as the data
 *   hotwarm.history.new  history   its spare, for a write on a full disk; as long as the data
 *   hotwarm.kept-DATE    old_data  data that a copy has replaced; until there are three newer ones
 *   hotwarm.keeping      old_data  the next of those; until it is complete
 *   hotwarm.replaced-DATE  repository  data that a restored dump has replaced; always
 *   .hotwarm-restore     repository  restored dumps (hotwarm-backup-restore); until hotwarm backup discard
 *   hotwarm.output       start     what a server prints that does not start; during that start
 *   hotwarm.conf, .acl   accepted  the last configuration and ACL file that the server accepted; always
 *   DBFILENAME.empty     start     an empty RDB file, moved out of the way; always
 *
 *   In the state directory (paths_state_dir):
 *   .RESOURCE.accepted   accepted  the paths of redis.conf and of the data directory; always
 *   .RESOURCE.history    history_store  the history; while the data directory does not take it
 *
 *   In the resource's run-time directory (program_dir), so at most until a reboot:
 *   password             account   that of hotwarm-agent, if Corosync has no key; always
 *   password.derived     account   that password, after the ID of the key from which it comes; until that changes
 *   renames              start     the running server's rename-command lines; renewed by a start
 *   endpoint             endpoint  its port and TLS settings; renewed by a start, and each minute
 *   loading              start     empty; until the server has loaded its data
 *   blank                start     empty; until the server is seen to have data
 *   stale-data           old_data  the server's run_id; while replica-serve-stale-data is overridden
 *   history              history_store  a copy; always. history.only: while no disk takes it
 *   config.trial, .fault accepted  the last verdict on the configuration, and its error; always
 *   config.copy          accepted  while the server runs with hotwarm.conf or hotwarm.acl
 *   resync               resync    what the last monitor saw of a copy; until the standby is healthy
 *
 *   In the server, it has the accounts of account.h, and the settings that mark a state (driver.h).
 */
#ifndef HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PATHS_H
#define HOTWARM_AGENTS_DATABASE_REDIS_SERVER_PATHS_H

#include <sys/types.h>

#include "agents/database/redis/server/config.h"
#include "agents/database/rules/server_version.h"
#include "lib/ocf.h"

#define REDIS_FILE_HISTORY "hotwarm.history"
#define REDIS_FILE_KEPT "hotwarm.kept-"
#define REDIS_FILE_KEEPING "hotwarm.keeping"
#define REDIS_FILE_OUTPUT "hotwarm.output"
#define REDIS_FILE_CONF "hotwarm.conf"
#define REDIS_FILE_ACL "hotwarm.acl"
#define REDIS_STATE_ACCEPTED "accepted"
#define REDIS_STATE_HISTORY "history"
#define REDIS_NOTE_COPY "config.copy"
#define REDIS_FILE_PASSWORD "password"
#define REDIS_FILE_DERIVED "password.derived"
#define REDIS_FILE_RENAMES "renames"
#define REDIS_FILE_ENDPOINT "endpoint"
#define REDIS_FILE_LOADING "loading"
#define REDIS_FILE_BLANK "blank"
#define REDIS_FILE_STALE "stale-data"
#define REDIS_FILE_RESYNC "resync"

const char *redis_paths_binary(const struct ocf *ocf);
const char *redis_paths_config(const struct ocf *ocf);
const char *redis_paths_user(const struct ocf *ocf);
/* If that user does not exist, the uid of nobody: never root's. */
uid_t redis_paths_uid(const struct ocf *ocf);
void redis_paths_socket(const struct ocf *ocf, char *path, size_t size);

/* The parameter, or else the configured port or tls-port. */
unsigned redis_paths_port(const struct ocf *ocf,
                          const struct redis_config *config, bool tls);

/* Of the program, which it runs as the server's user; "" if that does not tell. */
void redis_paths_version(const struct ocf *ocf,
                         char version[SERVER_VERSION_BYTES]);

/* The agent needs Redis 7.0, which brought shutdown-on-sigterm and the manifest of the
 * append-only file. Every Valkey is newer. Runs the program as the server's user; one that
 * names no version gets its chance to start. If true, `why` has the allowed versions. */
bool redis_paths_is_too_old(const struct ocf *ocf,
                            char why[OCF_REASON_MAX + 1]);

struct redis_state_file {
    struct smallfile_dir dir;
    char name[256];
};

struct redis_state_file redis_paths_state_file(const struct ocf *ocf,
                                               const char *suffix);

/* 0, or why the server's user cannot create files in the data directory. */
int redis_paths_dir_error(const struct redis_config *config);

/* The directive with which the agent starts no server, and the reason; "": the file as a whole;
 * NULL: there is none. */
const char *redis_paths_find_refused(const struct ocf *ocf,
                                     const struct redis_config *config,
                                     char why[REDIS_CONFIG_WHY_BYTES]);

/* The part of `check` that does not concern the configuration. */
int redis_paths_check_program(const struct ocf *ocf);

/* `check` and `find_unmanaged` of struct database_kind. */
int redis_paths_check(const struct ocf *ocf);
pid_t redis_paths_find_unmanaged(const struct ocf *ocf,
                                 const struct redis_config *config);

/* The same, also in another user's directory. Such a server is reported, but never signalled. */
pid_t redis_paths_find_server(const struct ocf *ocf,
                              const struct redis_config *config);

#endif
