/* options: what hotwarmd is told on its command line.
 *
 * WHAT
 *   One table says what there is, for the parser, --help and the manual page.
 *   Everything hotwarmd is told; there is no configuration file. In a cluster
 *   the supervisor gives these (lib/link.h); --standalone is for people; --offline
 *   is what the tool hotwarm gives (offline.h).
 */
#ifndef HOTWARM_DAEMON_OPTIONS_H
#define HOTWARM_DAEMON_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/core/core.h"
#include "lib/tls_files.h"
#include "lib/usage.h"

#define OPTIONS_INSTANCES_MAX 10000

enum options_offline {
    OPTIONS_ONLINE = 0,
    OPTIONS_OFFLINE_STATUS,
    OPTIONS_OFFLINE_FORCE,
    OPTIONS_OFFLINE_RESET,
    OPTIONS_OFFLINE_SNAPSHOT,
    OPTIONS_OFFLINE_RESTORE
};

/* What it prints instead of starting. */
enum options_tell {
    OPTIONS_TELL_NOTHING = 0,
    OPTIONS_TELL_HELP,
    OPTIONS_TELL_VERSION,
    OPTIONS_TELL_MANUAL
};

struct options {
    const char *group;
    const char *state_dir;
    const char *socket_dir; /* --standalone makes GROUP.sock and GROUP.ctl there */
    enum core_mode mode;
    unsigned expected_voters;
    unsigned instances; /* of the resource; 0: not known */
    uint64_t write_timeout_ms;
    uint64_t max_memory;
    uint64_t transfer_rate;
    bool reads_local;
    bool lanes;         /* between replicas (lanes.h) */
    uint16_t lane_port; /* 0: any */
    bool fencing; /* two voters: go on when the other one was fenced */
    bool standalone;
    enum options_offline offline; /* all that it is to do, to the disk alone */
    enum options_tell tell;       /* the rest is not asked for */
    bool verbose;
    const char *listen; /* --standalone makes tcp_fd and secret_fd of these; NULL */
    const char *passwd_file;
    const char *tls_files[TLS_FILES]; /* for --listen; NULL: not given */
    bool tls;    /* for tcp_fd: the link brings the files */
    int data_fd; /* -1: not given */
    int control_fd;
    int link_fd;
    int kept_fd;
    int tcp_fd;    /* listening; for its clients … */
    int secret_fd; /* … this file has the password */
    int lock_fd; /* of STATE_DIR/lock, with an offline action */
    int backup_fd;
    unsigned node; /* for a restore; 0: as Corosync says */
};

/* 0; or EINVAL with a sentence in `error` that names the option, its value and
 * what is allowed. */
int options_parse(struct options *options, int argc, char **argv, char *error,
                  size_t error_size);

/* What there is to say of it. Static. */
const struct usage *options_usage(void);

#endif
