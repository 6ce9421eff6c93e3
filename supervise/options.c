#include "supervise/options.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/link.h"
#include "supervise/rows.h"

#define AT(field) offsetof(struct options, field)

static const struct row rows[] = {
    {"group", NAME, true, AT(group), 0, OPTIONS_GROUP_MAX, {0}},
    {"mode", WORD, true, AT(mode), 0, 0, {"warm", "hot"}},
    {"expected-voters", NUMBER_SMALL, true, AT(expected_voters), 1, 16, {0}},
    {"instances", NUMBER_SMALL, false, AT(instances), 0, 10000, {0}},
    {"state-dir", PATH, true, AT(state_dir), 0, 0, {0}},
    {"socket-group", NAME, true, AT(socket_group), 0, 64, {0}},
    {"write-timeout", NUMBER, true, AT(write_timeout_ms), 100, 3600000, {0}},
    {"hang-timeout",
     NUMBER_SMALL,
     true,
     AT(hang_timeout_ms),
     2 * LINK_ALIVE_MS,
     3600000,
     {0}},
    {"max-memory", NUMBER, true, AT(max_memory), 0, UINT64_MAX, {0}},
    {"transfer-rate", NUMBER, true, AT(transfer_rate), 0, UINT64_MAX, {0}},
    {"reads", WORD, true, AT(reads), 0, 0, {"linearizable", "local"}},
    {"fencing", WORD, true, AT(fencing), 0, 0, {"required", "none"}},
    {"lanes", WORD, false, AT(lanes), 0, 0, {"auto", "off"}},
    {"lane-port", NUMBER_SMALL, false, AT(lane_port), 0, UINT16_MAX, {0}},
    {"listen", ENDPOINT, false, AT(listen), 0, 0, {0}},
    {"passwd-file", PATH, false, AT(passwd_file), 1, 0, {0}},
    {"tls-cert-file", PATH, false, AT(tls_files[TLS_CERT]), 1, 0, {0}},
    {"tls-key-file", PATH, false, AT(tls_files[TLS_KEY]), 1, 0, {0}},
    {"tls-ca-cert-file", PATH, false, AT(tls_files[TLS_CA]), 1, 0, {0}},
    {"metrics", ENDPOINT, false, AT(metrics), 0, 0, {0}},
    {"resource", NAME, true, AT(resource), 1, OPTIONS_RESOURCE_MAX, {0}},
    {"node", NAME, false, AT(node), 1, 255, {0}},
    {"user", NAME, false, AT(user), 0, 64, {0}},
    {"daemon", PATH, false, AT(daemon), 0, 0, {0}},
    {"fencewatch", PATH, false, AT(fencewatch), 0, 0, {0}},
    {"hotwarm", PATH, false, AT(tool), 0, 0, {0}},
    {"run-dir", PATH, false, AT(run_dir), 0, 0, {0}},
    {"tools-dir", PATH, false, AT(tools_dir), 0, 0, {0}},
    {"score-interval",
     NUMBER_SMALL,
     false,
     AT(score_interval_ms),
     100,
     3600000,
     {0}},
    {"hold", NUMBER_SMALL, false, AT(hold_ms), 0, 3600000, {0}},
    {"resume", FLAG, false, AT(resume), 0, 0, {0}},
    {"foreground", FLAG, false, AT(foreground), 0, 0, {0}},
    {"help", FLAG, false, AT(help), 0, 0, {0}},
};

enum { ROWS = sizeof(rows) / sizeof(rows[0]) };

/* Who comes by TCP gives a password. */
static int check_pair(const struct options *options, char *error,
                      size_t error_size)
{
    if ((options->listen == NULL) == (options->passwd_file == NULL))
        return 0;
    snprintf(error, error_size, "--%s is missing",
             options->listen == NULL ? "listen (needed with --passwd-file)"
                                     : "passwd-file (needed with --listen)");
    return EINVAL;
}

static int check_tls(const struct options *options, char *error,
                     size_t error_size)
{
    const char *const *files = options->tls_files;
    const char *missing = files[TLS_CERT] == NULL   ? "tls-cert-file"
                          : files[TLS_KEY] == NULL  ? "tls-key-file"
                          : options->listen == NULL ? "listen"
                                                    : NULL;

    if (missing == NULL || (files[TLS_CERT] == NULL && files[TLS_KEY] == NULL &&
                            files[TLS_CA] == NULL))
        return 0;
    snprintf(error, error_size, "--%s (needed for TLS) is missing", missing);
    return EINVAL;
}

int options_parse(struct options *options, int argc, char **argv, char *error,
                  size_t error_size)
{
    *options = (struct options){
        .lanes = "auto",
        .user = "hotwarm",
        .daemon = HOTWARM_DAEMON,
        .fencewatch = HOTWARM_FENCEWATCH,
        .tool = HOTWARM_TOOL,
        .run_dir = "/run/hotwarm",
        .score_interval_ms = 10000,
        .hold_ms = 3000,
        .arguments = argv + 1,
    };
    int rc = rows_parse(rows, ROWS, options, &options->help, argc, argv, NULL,
                        error, error_size);
    if (rc != 0 || options->help)
        return rc;
    rc = check_pair(options, error, error_size);
    return rc != 0 ? rc : check_tls(options, error, error_size);
}

const char *options_usage(void)
{
    return "usage: hotwarm-supervise --group NAME --mode warm|hot\n"
           "         --expected-voters N --state-dir DIR --socket-group GROUP\n"
           "         --write-timeout MS --hang-timeout MS --max-memory BYTES\n"
           "         --transfer-rate BYTES --reads linearizable|local\n"
           "         --fencing required|none --resource INSTANCE\n"
           "         [--lanes auto|off] [--lane-port PORT]\n"
           "         [--listen ADDRESS:PORT --passwd-file FILE]\n"
           "         [--tls-cert-file FILE --tls-key-file FILE]\n"
           "         [--tls-ca-cert-file FILE]\n"
           "         [--metrics ADDRESS:PORT] [--hotwarm PATH]\n"
           "         [--instances N] [--node NAME] [--user NAME]\n"
           "         [--daemon PATH] [--fencewatch PATH] [--run-dir DIR]\n"
           "         [--tools-dir DIR] [--score-interval MS] [--hold MS]\n"
           "         [--resume] [--foreground]\n"
           "         [--help] [--version]\n"
           "Starts hotwarmd for one replica group and watches it. The agent\n"
           "ocf:hotwarm:replica calls this program. To try a replica by hand, "
           "start\n"
           "hotwarmd itself: see hotwarmd --help.\n";
}
