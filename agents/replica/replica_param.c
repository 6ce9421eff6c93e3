#include "agents/replica/replica_param.h"

#include <string.h>

#include "agents/common/names.h"
#include "lib/endpoint.h"

static bool is_unix_group(const char *text)
{
    return names_is_name(text, "-_.", 32) ||
           (*text == '_' && is_unix_group(text + 1));
}

static bool is_dir(const char *text)
{
    size_t len = strlen(text);

    return names_is_path(text) && len >= 2 && len < REPLICA_DIR_BYTES &&
           strstr(text, "/../") == NULL &&
           (len < 3 || strcmp(text + len - 3, "/..") != 0);
}

static bool is_endpoint(const char *text)
{
    struct endpoint endpoint;

    return endpoint_parse(text, &endpoint);
}

static bool is_node_list(const char *text)
{
    char copy[REPLICA_NODES_BYTES], *rest = copy;
    const char *node;

    if (strlen(text) >= sizeof copy)
        return false;
    memcpy(copy, text, strlen(text) + 1);
    while ((node = strsep(&rest, " ,")) != NULL) {
        if (*node != '\0' && !names_is_name(node, "-_.:", 255))
            return false;
    }
    return true;
}

static const char *const modes[] = {"warm", "hot", NULL};
static const char *const failbacks[] = {"never", "delayed", "always", NULL};
static const char *const applies[] = {"immediate", "lazy", NULL};
static const char *const read_kinds[] = {"linearizable", "local", NULL};
static const char *const fencings[] = {"required", "none", NULL};
static const char *const lane_kinds[] = {"auto", "off", NULL};

#define PATH_TYPE                                                              \
    .type = OCF_TYPE_STRING, .accepts = is_dir,                                \
    .allowed = "an absolute path without \"..\", up to 255 bytes"

const struct ocf_param replica_params[REPLICA_PARAMS] = {
    [REPLICA_GROUP] =
        {.name = "replica_group",
         .type = OCF_TYPE_STRING,
         .flags = OCF_REQUIRED | OCF_UNIQUE,
         .accepts = names_is_group,
         .allowed = NAMES_GROUP_ALLOWED,
         .shortdesc = "Name of the replica group",
         .longdesc = "The group that this replica belongs to. Replicas with "
                     "the same name on different nodes form one group. Clients "
                     "connect to the socket /run/hotwarm/NAME.sock."},
    [REPLICA_MODE] =
        {.name = "mode",
         .type = OCF_TYPE_SELECT,
         .fallback = "warm",
         .choices = modes,
         .shortdesc = "Which replicas take writes",
         .longdesc = "warm: one promoted replica takes writes. hot: every "
                     "promoted replica takes writes (set promoted-max on the "
                     "clone). The mode is fixed when the group is created, and "
                     "the group refuses a replica with another mode."},
    [REPLICA_EXPECTED_VOTERS] =
        {.name = "expected_voters",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .min = 1,
         .max = REPLICA_VOTERS_MAX,
         .shortdesc = "Number of replicas that vote",
         .longdesc =
             "How many replicas count for a majority. The group is created "
             "once this many replicas are online. The number must be more than "
             "half of clone-max. Default: clone-max if that is 1 or 2, else "
             "the largest odd number up to clone-max. A lower number removes "
             "no voter."},
    [REPLICA_PREFERRED_NODES] =
        {.name = "preferred_nodes",
         .type = OCF_TYPE_STRING,
         .flags = OCF_RELOADABLE,
         .accepts = is_node_list,
         .allowed = "node names, separated by spaces or commas",
         .shortdesc = "Nodes to promote, best first",
         .longdesc = "Among replicas that hold the same data, the one on the "
                     "node that comes first in this list is promoted. Letter "
                     "case does not matter. An unknown node name causes a "
                     "warning, not an error, because the node may join later."},
    [REPLICA_FAILBACK] =
        {.name = "failback",
         .type = OCF_TYPE_SELECT,
         .flags = OCF_RELOADABLE,
         .fallback = "never",
         .choices = failbacks,
         .shortdesc = "Whether a preferred node takes over again",
         .longdesc =
             "What happens when a preferred node returns while another node is "
             "promoted. never: nothing changes. delayed: the preferred node "
             "takes over after it has been up to date for failback_delay. "
             "always: it takes over as soon as it is up to date."},
    [REPLICA_FAILBACK_DELAY] =
        {.name = "failback_delay",
         .type = OCF_TYPE_TIME,
         .flags = OCF_RELOADABLE,
         .fallback = "5min",
         .min = 0,
         .max = INT64_C(30) * 24 * 3600 * 1000,
         .shortdesc = "How long a preferred node must be up to date before it "
                      "takes over",
         .longdesc =
             "Used with failback=delayed. The replica of the preferred node "
             "must have been up to date for this long before it takes over."},
    [REPLICA_MAXLAG] =
        {.name = "maxlag",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_RELOADABLE,
         .fallback = "0",
         .min = 0,
         .max = INT32_MAX,
         .shortdesc = "How many log entries a standby may lag",
         .longdesc =
             "A standby that lacks more committed log entries than this is not "
             "offered for promotion. 0: no limit. In any case, a promotion "
             "waits until the standby is up to date."},
    [REPLICA_APPLY] =
        {.name = "apply",
         .type = OCF_TYPE_SELECT,
         .flags = OCF_RELOADABLE,
         .fallback = "immediate",
         .choices = applies,
         .shortdesc = "When an unpromoted replica applies writes",
         .longdesc = "immediate: as soon as they are committed. lazy: the "
                     "replica keeps them in its log, and applies them when it "
                     "is promoted, when it leads the group, when a client asks "
                     "it for data, or when they need more than max_backlog. "
                     "lazy does not work with reads=local."},
    [REPLICA_MAX_BACKLOG] =
        {.name = "max_backlog",
         .type = OCF_TYPE_SIZE,
         .flags = OCF_RELOADABLE,
         .fallback = "64M",
         .min = 1 << 20,
         .max = INT64_C(1) << 40,
         .shortdesc =
             "How much memory writes may take while they wait to be applied",
         .longdesc = "Used with apply=lazy. A promotion applies the waiting "
                     "writes first, so it takes longer if there are many. Give "
                     "bytes, or a number with K, M or G."},
    [REPLICA_READS] = {.name = "reads",
                       .type = OCF_TYPE_SELECT,
                       .flags = OCF_AT_START,
                       .fallback = "linearizable",
                       .choices = read_kinds,
                       .shortdesc = "How fresh reads are",
                       .longdesc =
                           "linearizable: a read sees every write that was "
                           "acknowledged before it. local: the replica answers "
                           "a read at once, and the answer may be stale."},
    [REPLICA_FENCING] =
        {.name = "fencing",
         .type = OCF_TYPE_SELECT,
         .flags = OCF_AT_START,
         .fallback = "required",
         .choices = fencings,
         .shortdesc = "What one of two voters does when the other is lost",
         .longdesc = "Used in groups with two voters. required: the remaining "
                     "replica continues once Pacemaker confirms that the other "
                     "node was fenced. none: the remaining replica takes no "
                     "writes until the other one returns."},
    [REPLICA_LANES] =
        {.name = "lanes",
         .type = OCF_TYPE_SELECT,
         .flags = OCF_AT_START,
         .fallback = "auto",
         .choices = lane_kinds,
         .shortdesc = "Whether replicas connect to each other",
         .longdesc =
             "auto: replicas connect to each other over TCP, at the addresses "
             "that Corosync uses. This makes writes faster. Where a connection "
             "is missing, messages take Corosync. The connections are "
             "encrypted, but their keys are exchanged through Corosync: so "
             "encrypt that, too (crypto_cipher). off: all messages take "
             "Corosync."},
    [REPLICA_LANE_PORT] =
        {.name = "lane_port",
         .type = OCF_TYPE_INTEGER,
         .flags = OCF_AT_START,
         .min = 1024,
         .max = UINT16_MAX,
         .shortdesc = "TCP port for connections between replicas",
         .longdesc =
             "Open this port for the other nodes if they have a "
             "firewall. Each group needs its own. Default: any free port."},
    [REPLICA_SOCKET_GROUP] = {.name = "socket_group",
                              .type = OCF_TYPE_STRING,
                              .flags = OCF_AT_START,
                              .fallback = "hotwarm",
                              .accepts = is_unix_group,
                              .allowed = "the name of a Unix group",
                              .shortdesc = "Unix group that may connect",
                              .longdesc =
                                  "Members of this Unix group may connect to "
                                  "the data socket."},
    [REPLICA_LISTEN] =
        {.name = "listen",
         .type = OCF_TYPE_STRING,
         .flags = OCF_AT_START,
         .accepts = is_endpoint,
         .allowed = ENDPOINT_ALLOWED,
         .shortdesc = "Address and port for TCP clients",
         .longdesc =
             "Clients can also connect over TCP, to this address and port of "
             "the node (0.0.0.0 or [::]: any address of the node). They need "
             "the password in passwd_file. Without tls_cert_file the "
             "connection is not encrypted. "
             "Default: clients can connect only to the Unix socket."},
    [REPLICA_PASSWD_FILE] =
        {.name = "passwd_file",
         PATH_TYPE,
         .flags = OCF_AT_START,
         .shortdesc = "File with the password for TCP clients",
         .longdesc =
             "Needed with listen. The first line of the file is the password. "
             "Blanks and quotes belong to it, the end of the line does not. "
             "The file may be UTF-8 or UTF-16, and may come from Windows. Put "
             "it on every node, and deny other users access to it (chmod o=). "
             "The replica reads it when it starts."},
    [REPLICA_TLS_CERT_FILE] =
        {.name = "tls_cert_file",
         PATH_TYPE,
         .flags = OCF_AT_START,
         .shortdesc = "Certificate for TLS on the TCP port",
         .longdesc =
             "With this, clients of listen must use TLS. The file has the "
             "node's certificate, then any intermediate ones, in PEM format. "
             "When one of the TLS files changes, the replica uses it for new "
             "connections, without a restart. Default: no TLS."},
    [REPLICA_TLS_KEY_FILE] =
        {.name = "tls_key_file",
         PATH_TYPE,
         .flags = OCF_AT_START,
         .shortdesc = "Private key for TLS",
         .longdesc =
             "Needed with tls_cert_file: its key, in PEM format and without a "
             "passphrase. Deny other users access to it (chmod o=). Only root "
             "has to be able to read it."},
    [REPLICA_TLS_CA_CERT_FILE] =
        {.name = "tls_ca_cert_file",
         PATH_TYPE,
         .flags = OCF_AT_START,
         .shortdesc = "Authorities for client certificates",
         .longdesc =
             "Each TCP client needs a certificate from one of the authorities "
             "in this file (PEM format), and the password as well. Default: "
             "clients need no certificate."},
    [REPLICA_METRICS] =
        {.name = "metrics",
         .type = OCF_TYPE_STRING,
         .flags = OCF_RELOADABLE,
         .accepts = endpoint_is_loopback,
         .allowed = ENDPOINT_LOOPBACK_ALLOWED,
         .shortdesc = "Loopback address and port for metrics and a page",
         .longdesc =
             "While the replica runs, metrics for Prometheus (/metrics) and a "
             "page for people (/) are served there by HTTP, to every user of "
             "the node. They show all groups, so several groups may name the "
             "same address. If the port is in use, the replica runs all the "
             "same. Default: nothing is served."},
    [REPLICA_STATE_DIR] =
        {.name = "state_dir",
         PATH_TYPE,
         .flags = OCF_UNIQUE,
         .shortdesc = "Directory for the replica's data",
         .longdesc = "The directory must be on a local file system, and only "
                     "this replica may use it. Default: /var/lib/hotwarm/ plus "
                     "the group's name."},
    [REPLICA_MAX_MEMORY] =
        {.name = "max_memory",
         .type = OCF_TYPE_SIZE,
         .flags = OCF_AT_START,
         .fallback = "1G",
         .min = 0,
         .max = INT64_C(1) << 50,
         .shortdesc = "Memory for data",
         .longdesc =
             "Writes that need more memory get the error OOM, as with Redis. "
             "0: no limit. Give bytes, or a number with K, M or G."},
    [REPLICA_TRANSFER_RATE] =
        {.name = "transfer_rate",
         .type = OCF_TYPE_SIZE,
         .flags = OCF_AT_START,
         .fallback = "32M",
         .min = 0,
         .max = INT64_C(1) << 50,
         .shortdesc = "Bytes per second for a state transfer",
         .longdesc = "How fast a replica that was offline may receive the "
                     "group's state. A limit keeps the transfer from delaying "
                     "clients' writes. 0: no limit."},
    [REPLICA_WRITE_TIMEOUT] =
        {.name = "write_timeout",
         .type = OCF_TYPE_TIME,
         .flags = OCF_AT_START,
         .fallback = "10s",
         .min = 100,
         .max = 3600000,
         .shortdesc = "How long a client waits for the outcome of a write",
         .longdesc =
             "If a write is neither committed nor refused within this time, "
             "the client gets an error: the outcome of the write is unknown."},
    [REPLICA_HANG_TIMEOUT] =
        {.name = "hang_timeout",
         .type = OCF_TYPE_TIME,
         .flags = OCF_AT_START,
         .fallback = "10s",
         .min = 2000,
         .max = 3600000,
         .shortdesc = "How long a daemon may hang",
         .longdesc = "A daemon that gives no sign of life for this long is "
                     "killed. In a hot group it is started again; in a warm "
                     "group it is reported to Pacemaker as failed."},
};
