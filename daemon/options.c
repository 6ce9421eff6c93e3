#include "daemon/options.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/endpoint.h"
#include "lib/version.h"

/* The table's order is that of the help; a SECTION is a heading in it. */
enum option_code {
    SECTION_ALWAYS,
    OPTION_GROUP,
    OPTION_STATE_DIR,
    SECTION_STANDALONE,
    OPTION_STANDALONE,
    OPTION_SOCKET_DIR,
    OPTION_LISTEN,
    OPTION_PASSWD_FILE,
    OPTION_TLS_CERT_FILE, /* in the order of enum tls_file */
    OPTION_TLS_KEY_FILE,
    OPTION_TLS_CA_CERT_FILE,
    SECTION_SETTINGS,
    OPTION_MODE,
    OPTION_READS,
    OPTION_MAX_MEMORY,
    OPTION_WRITE_TIMEOUT,
    OPTION_VERBOSE,
    SECTION_CLUSTER,
    OPTION_EXPECTED_VOTERS,
    OPTION_INSTANCES,
    OPTION_FENCING,
    OPTION_TRANSFER_RATE,
    OPTION_LANES,
    OPTION_LANE_PORT,
    OPTION_DATA_FD,
    OPTION_CONTROL_FD,
    OPTION_LINK_FD,
    OPTION_KEPT_FD,
    OPTION_TCP_FD,
    OPTION_SECRET_FD,
    OPTION_TLS,
    SECTION_OFFLINE,
    OPTION_OFFLINE,
    OPTION_LOCK_FD,
    OPTION_BACKUP_FD,
    OPTION_NODE,
    SECTION_HELP,
    OPTION_HELP,
    OPTION_VERSION,
    OPTION_MANUAL,
    OPTIONS
};

enum { FD_MIN = 3, FD_MAX = 1023 };

static const struct usage_option rows[OPTIONS] = {
    [SECTION_ALWAYS] = {.text = "Always needed"},
    [OPTION_GROUP] = {.name = "group",
                      .value = "NAME",
                      .text = "The group that this replica belongs to: 1 to 64 "
                              "of the characters A-Z a-z 0-9 - _ and ."},
    [OPTION_STATE_DIR] = {.name = "state-dir",
                          .value = "DIR",
                          .text =
                              "Directory for the replica's data. Only this "
                              "replica may use it. The directory must exist."},
    [SECTION_STANDALONE] = {.text = "To start a replica by hand"},
    [OPTION_STANDALONE] = {.name = "standalone",
                           .text = "Runs one replica alone, without Corosync "
                                   "and Pacemaker. It takes writes."},
    [OPTION_SOCKET_DIR] =
        {.name = "socket-dir",
         .value = "DIR",
         .text = "Directory for the sockets: NAME.sock for clients, and "
                 "NAME.ctl for the HOTWARM commands (NAME is the name of the "
                 "group). The directory must exist."},
    [OPTION_LISTEN] = {.name = "listen",
                       .value = "ADDRESS:PORT",
                       .text = "Also takes clients over TCP. They need the "
                               "password in --passwd-file."},
    [OPTION_PASSWD_FILE] =
        {.name = "passwd-file",
         .value = "FILE",
         .text = "Needed with --listen. The first line of the file is the "
                 "password. Other users must have no access to it (chmod o=)."},
    [OPTION_TLS_CERT_FILE] =
        {.name = "tls-cert-file",
         .value = "FILE",
         .text = "With --listen: clients must use TLS. The file has the "
                 "certificate, then any intermediate ones (PEM). The TLS files "
                 "are read again when they change."},
    [OPTION_TLS_KEY_FILE] =
        {.name = "tls-key-file",
         .value = "FILE",
         .text = "Needed with --tls-cert-file: its private key (PEM, without a "
                 "passphrase). Other users must have no access to it."},
    [OPTION_TLS_CA_CERT_FILE] =
        {.name = "tls-ca-cert-file",
         .value = "FILE",
         .text = "With --tls-cert-file: clients also need a certificate from "
                 "one of the authorities in this file (PEM)."},
    [SECTION_SETTINGS] = {.text = "Settings"},
    [OPTION_MODE] =
        {.name = "mode",
         .value = "MODE",
         .text = "warm: one replica takes writes. hot: several replicas do. "
                 "The mode is fixed when the group is created.",
         .fallback = "warm",
         .words = {"warm", "hot"}},
    [OPTION_READS] =
        {.name = "reads",
         .value = "KIND",
         .text =
             "linearizable: a read sees every write that was acknowledged "
             "before it. local: a read is answered at once and may be stale.",
         .fallback = "linearizable",
         .words = {"linearizable", "local"}},
    [OPTION_MAX_MEMORY] = {.name = "max-memory",
                           .value = "BYTES",
                           .text = "Memory for data. Writes that need more get "
                                   "the error OOM. 0: no limit.",
                           .fallback = "0",
                           .high = UINT64_MAX},
    [OPTION_WRITE_TIMEOUT] =
        {.name = "write-timeout",
         .value = "MS",
         .text = "After this many milliseconds, a client is told that the "
                 "outcome of its write is unknown.",
         .fallback = "10000",
         .low = 100,
         .high = 3600000},
    [OPTION_VERBOSE] = {.name = "verbose", .text = "Logs more."},
    [SECTION_CLUSTER] = {.text = "In a cluster, set by hotwarm-supervise"},
    [OPTION_EXPECTED_VOTERS] = {.name = "expected-voters",
                                .value = "N",
                                .text = "How many replicas count for a "
                                        "majority.",
                                .fallback = "1",
                                .low = 1,
                                .high = CONFIG_MAX},
    [OPTION_INSTANCES] = {.name = "instances",
                          .value = "N",
                          .text = "How many replicas Pacemaker starts. 0: not "
                                  "known.",
                          .fallback = "0",
                          .high = OPTIONS_INSTANCES_MAX},
    [OPTION_FENCING] = {.name = "fencing",
                        .value = "KIND",
                        .text =
                            "For groups with two voters. required: one replica "
                            "continues alone once the node of the other was "
                            "fenced. none: it waits for the other.",
                        .fallback = "none",
                        .words = {"none", "required"}},
    [OPTION_TRANSFER_RATE] = {.name = "transfer-rate",
                              .value = "BYTES",
                              .text = "Bytes per second of a state transfer. "
                                      "0: no limit.",
                              .fallback = "0",
                              .high = UINT64_MAX},
    [OPTION_LANES] = {.name = "lanes",
                      .value = "WHEN",
                      .text = "auto: replicas connect to each other over TCP, "
                              "which is faster than Corosync. off: all "
                              "messages take Corosync.",
                      .fallback = "auto",
                      .words = {"auto", "off"}},
    [OPTION_LANE_PORT] = {.name = "lane-port",
                          .value = "PORT",
                          .text = "Port for these connections. 0: any.",
                          .fallback = "0",
                          .high = UINT16_MAX},
    [OPTION_DATA_FD] = {.name = "data-fd",
                        .value = "N",
                        .text = "Descriptor of the listening socket for "
                                "clients.",
                        .low = FD_MIN,
                        .high = FD_MAX},
    [OPTION_CONTROL_FD] =
        {.name = "control-fd",
         .value = "N",
         .text = "Descriptor of the listening socket for the HOTWARM commands.",
         .low = FD_MIN,
         .high = FD_MAX},
    [OPTION_LINK_FD] = {.name = "link-fd",
                        .value = "N",
                        .text = "Descriptor of the connection to "
                                "hotwarm-supervise.",
                        .low = FD_MIN,
                        .high = FD_MAX},
    [OPTION_KEPT_FD] = {.name = "kept-fd",
                        .value = "N",
                        .text = "Descriptor of a file that keeps the role for "
                                "a restart.",
                        .low = FD_MIN,
                        .high = FD_MAX},
    [OPTION_TCP_FD] = {.name = "tcp-fd",
                       .value = "N",
                       .text = "Descriptor of the listening TCP socket.",
                       .low = FD_MIN,
                       .high = FD_MAX},
    [OPTION_SECRET_FD] =
        {.name = "secret-fd",
         .value = "N",
         .text = "Needed with --tcp-fd: descriptor of the password file.",
         .low = FD_MIN,
         .high = FD_MAX},
    [OPTION_TLS] = {.name = "tls",
                    .text = "With --tcp-fd: clients must use TLS. The files "
                            "come over --link-fd."},
    [SECTION_OFFLINE] = {.text = "While no daemon runs, set by hotwarm(8)"},
    [OPTION_OFFLINE] = {.name = "offline",
                        .value = "ACTION",
                        .text =
                            "Does this with the data in --state-dir, and ends.",
                        .words = {"status", "force", "reset", "snapshot",
                                  "restore"}},
    [OPTION_LOCK_FD] =
        {.name = "lock-fd",
         .value = "N",
         .text =
             "Needed with --offline: descriptor of the lock in --state-dir.",
         .low = FD_MIN,
         .high = FD_MAX},
    [OPTION_BACKUP_FD] =
        {.name = "backup-fd",
         .value = "N",
         .text = "Needed for snapshot and restore: descriptor of the backup.",
         .low = FD_MIN,
         .high = FD_MAX},
    [OPTION_NODE] = {.name = "node-id",
                     .value = "N",
                     .text =
                         "For restore: this node's id. 0: Corosync is asked.",
                     .fallback = "0",
                     .high = UINT32_MAX},
    [SECTION_HELP] = {.text = "Help"},
    [OPTION_HELP] = {.name = "help", .text = "Prints this text. Also -h."},
    [OPTION_VERSION] = {.name = "version",
                        .text = "Prints the version. Also -V."},
    [OPTION_MANUAL] = {.name = "manual",
                       .text = "Prints the manual page, for man(1)."},
};

static const struct usage usage = {
    .name = "hotwarmd",
    .version = version_text,
    .shortdesc = "replicated data for a Pacemaker cluster, over the Redis "
                 "protocol",
    .synopsis = "--standalone --group NAME --state-dir DIR --socket-dir DIR "
                "...",
    .description =
        "hotwarmd runs one replica of a hotwarm group. In a cluster you do not "
        "start it yourself: Pacemaker starts it through the agent "
        "ocf:hotwarm:replica, and the agent's parameters become the options "
        "(see man ocf_hotwarm_replica).\n"
        "\n"
        "To try hotwarm, or to develop with it, start hotwarmd alone. It stays "
        "in the foreground and logs to the terminal. Ctrl-C stops it:\n"
        "\n"
        "    mkdir -p /tmp/demo\n"
        "    hotwarmd --standalone --group demo --state-dir /tmp/demo "
        "--socket-dir /tmp/demo\n"
        "\n"
        "Then you can use any Redis client:\n"
        "\n"
        "    redis-cli -s /tmp/demo/demo.sock SET greeting hello\n"
        "    redis-cli -s /tmp/demo/demo.ctl HOTWARM STATUS",
    .options = rows,
    .count = OPTIONS,
    .ending = "Exit status: 0 if hotwarmd was asked to stop, 1 if it failed, 2 "
              "if an option is wrong or missing.",
    .see_also = "hotwarm(8), ocf_hotwarm_replica(7), redis-cli(1)",
};

const struct usage *options_usage(void)
{
    return &usage;
}

struct parse {
    struct options *options;
    char *error;
    size_t error_size;
};

static int refuse(const struct parse *parse, const struct usage_option *row,
                  const char *value, const char *allowed)
{
    snprintf(parse->error, parse->error_size, "--%s is '%.100s'; it must be %s",
             row->name, value, allowed);
    return EINVAL;
}

/* Of what the table says is allowed. */
static int refuse_row(const struct parse *parse, const struct usage_option *row,
                      const char *value)
{
    char allowed[128];

    usage_allowed(row, allowed, sizeof(allowed));
    return refuse(parse, row, value, allowed);
}

static int take_number(const struct parse *parse,
                       const struct usage_option *row, const char *value,
                       uint64_t *number)
{
    if (usage_number(value, row->low, row->high, number))
        return 0;
    return refuse_row(parse, row, value);
}

static int take_small(const struct parse *parse, const struct usage_option *row,
                      const char *value, unsigned *small)
{
    uint64_t number = 0;
    int rc = take_number(parse, row, value, &number);

    *small = (unsigned)number;
    return rc;
}

static int take_fd(const struct parse *parse, const struct usage_option *row,
                   const char *value, int *fd)
{
    uint64_t number = 0;
    int rc = take_number(parse, row, value, &number);

    *fd = (int)number;
    return rc;
}

/* *which is the word's place in the row. */
static int take_word(const struct parse *parse, const struct usage_option *row,
                     const char *value, unsigned *which)
{
    for (*which = 0; row->words[*which] != NULL; ++*which) {
        if (strcmp(value, row->words[*which]) == 0)
            return 0;
    }
    return refuse_row(parse, row, value);
}

static int take_dir(const struct parse *parse, const struct usage_option *row,
                    const char *value, const char **dir)
{
    *dir = value;
    return value[0] != '\0' ? 0 : refuse(parse, row, value, "a directory");
}

static int take_group(const struct parse *parse, const char *value)
{
    static const char allowed[] =
        "1 to 64 of the characters A-Z a-z 0-9 - _ and .";
    static const char characters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                     "abcdefghijklmnopqrstuvwxyz0123456789-_.";
    size_t len = strlen(value);

    if (len == 0 || len > 64 || strspn(value, characters) != len ||
        value[0] == '.')
        return refuse(parse, &rows[OPTION_GROUP], value, allowed);
    parse->options->group = value;
    return 0;
}

static int take_listen(const struct parse *parse, const char *value)
{
    struct endpoint endpoint;

    parse->options->listen = value;
    return endpoint_parse(value, &endpoint)
               ? 0
               : refuse(parse, &rows[OPTION_LISTEN], value, ENDPOINT_ALLOWED);
}

static int take(const struct parse *parse, enum option_code code,
                const char *value)
{
    const struct usage_option *row = &rows[code];
    struct options *options = parse->options;
    unsigned which = 0;
    int rc = 0;

    switch (code) {
    case OPTION_GROUP:
        return take_group(parse, value);
    case OPTION_STATE_DIR:
        return take_dir(parse, row, value, &options->state_dir);
    case OPTION_SOCKET_DIR:
        return take_dir(parse, row, value, &options->socket_dir);
    case OPTION_MODE:
        rc = take_word(parse, row, value, &which);
        options->mode = which == 0 ? CORE_WARM : CORE_HOT;
        return rc;
    case OPTION_EXPECTED_VOTERS:
        return take_small(parse, row, value, &options->expected_voters);
    case OPTION_INSTANCES:
        return take_small(parse, row, value, &options->instances);
    case OPTION_WRITE_TIMEOUT:
        return take_number(parse, row, value, &options->write_timeout_ms);
    case OPTION_MAX_MEMORY:
        return take_number(parse, row, value, &options->max_memory);
    case OPTION_TRANSFER_RATE:
        return take_number(parse, row, value, &options->transfer_rate);
    case OPTION_READS:
        rc = take_word(parse, row, value, &which);
        options->reads_local = which != 0;
        return rc;
    case OPTION_LANES:
        rc = take_word(parse, row, value, &which);
        options->lanes = which == 0;
        return rc;
    case OPTION_LANE_PORT:
        rc = take_small(parse, row, value, &which);
        options->lane_port = (uint16_t)which;
        return rc;
    case OPTION_FENCING:
        rc = take_word(parse, row, value, &which);
        options->fencing = which != 0;
        return rc;
    case OPTION_OFFLINE:
        rc = take_word(parse, row, value, &which);
        options->offline =
            (enum options_offline)(OPTIONS_OFFLINE_STATUS + which);
        return rc;
    case OPTION_DATA_FD:
        return take_fd(parse, row, value, &options->data_fd);
    case OPTION_CONTROL_FD:
        return take_fd(parse, row, value, &options->control_fd);
    case OPTION_LOCK_FD:
        return take_fd(parse, row, value, &options->lock_fd);
    case OPTION_BACKUP_FD:
        return take_fd(parse, row, value, &options->backup_fd);
    case OPTION_NODE:
        return take_small(parse, row, value, &options->node);
    case OPTION_LINK_FD:
        return take_fd(parse, row, value, &options->link_fd);
    case OPTION_KEPT_FD:
        return take_fd(parse, row, value, &options->kept_fd);
    case OPTION_TCP_FD:
        return take_fd(parse, row, value, &options->tcp_fd);
    case OPTION_SECRET_FD:
        return take_fd(parse, row, value, &options->secret_fd);
    case OPTION_LISTEN:
        return take_listen(parse, value);
    case OPTION_PASSWD_FILE:
        options->passwd_file = value;
        return 0;
    case OPTION_TLS_CERT_FILE:
    case OPTION_TLS_KEY_FILE:
    case OPTION_TLS_CA_CERT_FILE:
        options->tls_files[code - OPTION_TLS_CERT_FILE] = value;
        return 0;
    case OPTION_TLS:
        options->tls = true;
        return 0;
    case OPTION_STANDALONE:
        options->standalone = true;
        return 0;
    case OPTION_VERBOSE:
        options->verbose = true;
        return 0;
    case OPTION_HELP:
        options->tell = OPTIONS_TELL_HELP;
        return 0;
    case OPTION_VERSION:
        options->tell = OPTIONS_TELL_VERSION;
        return 0;
    case OPTION_MANUAL:
        options->tell = OPTIONS_TELL_MANUAL;
        return 0;
    case SECTION_ALWAYS:
    case SECTION_STANDALONE:
    case SECTION_SETTINGS:
    case SECTION_CLUSTER:
    case SECTION_OFFLINE:
    case SECTION_HELP:
    case OPTIONS:
    default:
        return 0;
    }
}

/* ---- what is missing ---- */

struct missing {
    const char *list[16];
    size_t count;
};

static void need(struct missing *missing, bool there, const char *what)
{
    if (!there)
        missing->list[missing->count++] = what;
}

/* A password goes with whatever is listened at by TCP. */
static void check_tcp(const struct options *options, struct missing *missing)
{
    bool listens = options->listen != NULL, tcp = options->tcp_fd >= 0;
    bool file = options->passwd_file != NULL, secret = options->secret_fd >= 0;

    need(missing, listens || !file, "--listen (needed with --passwd-file)");
    need(missing, file || !listens, "--passwd-file (needed with --listen)");
    need(missing, tcp || !secret, "--tcp-fd (needed with --secret-fd)");
    need(missing, secret || !tcp, "--secret-fd (needed with --tcp-fd)");
}

static void check_tls(const struct options *options, struct missing *missing)
{
    bool cert = options->tls_files[TLS_CERT] != NULL;
    bool key = options->tls_files[TLS_KEY] != NULL;
    bool any = cert || key || options->tls_files[TLS_CA] != NULL;

    need(missing, !any || options->listen != NULL, "--listen (needed for TLS)");
    need(missing, !options->tls || options->tcp_fd >= 0,
         "--tcp-fd (needed with --tls)");
    need(missing, !any || cert, "--tls-cert-file (needed for TLS)");
    need(missing, !any || key, "--tls-key-file (needed for TLS)");
}

/* Who is given no descriptor was started by hand. */
static void check_start(const struct options *options, struct missing *missing)
{
    bool by_hand =
        options->data_fd < 0 && options->control_fd < 0 && options->link_fd < 0;

    if (options->standalone || by_hand) {
        need(missing, options->standalone, "--standalone");
        need(missing, options->socket_dir != NULL,
             "--socket-dir (needed with --standalone)");
        return;
    }
    need(missing, options->data_fd >= 0, "--data-fd");
    need(missing, options->control_fd >= 0, "--control-fd");
    need(missing, options->link_fd >= 0, "--link-fd");
    need(missing, options->listen == NULL,
         "--standalone (needed with --listen)");
}

static int check(const struct parse *parse)
{
    const struct options *options = parse->options;
    struct missing missing = {.count = 0};
    size_t len = 0;

    need(&missing, options->group != NULL, "--group");
    need(&missing, options->state_dir != NULL, "--state-dir");
    if (options->offline != OPTIONS_ONLINE)
        need(&missing, options->lock_fd >= 0,
             "--lock-fd (needed with --offline)");
    else
        check_start(options, &missing);
    if (options->offline >= OPTIONS_OFFLINE_SNAPSHOT)
        need(&missing, options->backup_fd >= 0, "--backup-fd");
    check_tcp(options, &missing);
    check_tls(options, &missing);
    if (missing.count == 0)
        return 0;
    for (size_t i = 0; i < missing.count && len < parse->error_size; i++)
        len += (size_t)snprintf(parse->error + len, parse->error_size - len,
                                "%s%s",
                                i == 0                   ? ""
                                : i + 1 == missing.count ? " and "
                                                         : ", ",
                                missing.list[i]);
    if (len < parse->error_size)
        snprintf(parse->error + len, parse->error_size - len, " %s missing",
                 missing.count == 1 ? "is" : "are");
    return EINVAL;
}

/* ---- the command line ---- */

/* getopt_long took something for what it is not. */
static int refuse_option(const struct parse *parse, const char *given)
{
    if (optopt == 0)
        snprintf(parse->error, parse->error_size, "'%.100s' is not an option",
                 given);
    else if (optopt < USAGE_CODE)
        snprintf(parse->error, parse->error_size, "'-%c' is not an option",
                 optopt);
    else
        snprintf(parse->error, parse->error_size, "--%s takes %s value",
                 rows[optopt - USAGE_CODE].name,
                 rows[optopt - USAGE_CODE].value == NULL ? "no" : "a");
    return EINVAL;
}

static int take_letter(int letter)
{
    return letter == 'h' ? OPTION_HELP : OPTION_VERSION;
}

int options_parse(struct options *options, int argc, char **argv, char *error,
                  size_t error_size)
{
    struct parse parse = {options, error, error_size};
    struct option names[OPTIONS + 1];
    int code, rc = 0;

    *options = (struct options){
        .data_fd = -1,
        .control_fd = -1,
        .link_fd = -1,
        .kept_fd = -1,
        .tcp_fd = -1,
        .secret_fd = -1,
        .lock_fd = -1,
        .backup_fd = -1,
    };
    for (int i = 0; i < OPTIONS; i++) {
        if (rows[i].fallback != NULL)
            take(&parse, (enum option_code)i, rows[i].fallback);
    }
    usage_names(rows, OPTIONS, names);
    opterr = 0;
    optind = 0; /* from the beginning, also when called again */
    while (rc == 0 && options->tell == OPTIONS_TELL_NOTHING &&
           (code = getopt_long(argc, argv, "hV", names, NULL)) != -1) {
        if (code == '?')
            return refuse_option(&parse, argv[optind - 1]);
        code = code < USAGE_CODE ? take_letter(code) : code - USAGE_CODE;
        rc = take(&parse, (enum option_code)code, optarg);
    }
    if (rc != 0 || options->tell != OPTIONS_TELL_NOTHING)
        return rc;
    if (optind < argc) {
        snprintf(error, error_size, "'%.100s' is not an option", argv[optind]);
        return EINVAL;
    }
    return check(&parse);
}
