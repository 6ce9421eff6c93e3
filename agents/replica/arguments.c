#include "agents/replica/arguments.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agents/common/paths.h"

/* --- arguments --- */

void arguments_state_dir(const struct ocf *ocf, char dir[REPLICA_DIR_BYTES])
{
    dir[0] = '\0';
    if (!ocf_good(ocf, REPLICA_STATE_DIR))
        return;
    if (ocf_given(ocf, REPLICA_STATE_DIR))
        snprintf(dir, REPLICA_DIR_BYTES, "%s",
                 ocf_text(ocf, REPLICA_STATE_DIR));
    else
        snprintf(dir, REPLICA_DIR_BYTES, "%s/%s", paths_state_dir(),
                 ocf_text(ocf, REPLICA_GROUP));
}

/* The largest odd number up to the number of instances, but 2 of 2. */
static int64_t expected_voters(const struct ocf *ocf)
{
    int64_t instances;

    if (ocf_given(ocf, REPLICA_EXPECTED_VOTERS))
        return ocf_number(ocf, REPLICA_EXPECTED_VOTERS);
    instances = ocf_meta("clone_max", 1);
    if (instances > REPLICA_VOTERS_MAX)
        instances = REPLICA_VOTERS_MAX;
    if (instances < 1)
        instances = 1;
    return instances % 2 == 0 && instances > 2 ? instances - 1 : instances;
}

/* Times in milliseconds, sizes in bytes. */
void arguments_fill(const struct ocf *ocf, struct argv *argv)
{
    char dir[REPLICA_DIR_BYTES];

    arguments_state_dir(ocf, dir);
    argv_add(argv, "%s", paths_supervise());
    argv_add(argv, "--group=%s", ocf_text(ocf, REPLICA_GROUP));
    argv_add(argv, "--mode=%s", ocf_text(ocf, REPLICA_MODE));
    argv_add(argv, "--expected-voters=%" PRId64, expected_voters(ocf));
    argv_add(argv, "--instances=%" PRId64, ocf_meta("clone_max", 0));
    argv_add(argv, "--state-dir=%s", dir);
    argv_add(argv, "--socket-group=%s", ocf_text(ocf, REPLICA_SOCKET_GROUP));
    argv_add(argv, "--write-timeout=%" PRId64,
             ocf_number(ocf, REPLICA_WRITE_TIMEOUT));
    argv_add(argv, "--hang-timeout=%" PRId64,
             ocf_number(ocf, REPLICA_HANG_TIMEOUT));
    argv_add(argv, "--max-memory=%" PRId64,
             ocf_number(ocf, REPLICA_MAX_MEMORY));
    argv_add(argv, "--transfer-rate=%" PRId64,
             ocf_number(ocf, REPLICA_TRANSFER_RATE));
    argv_add(argv, "--reads=%s", ocf_text(ocf, REPLICA_READS));
    argv_add(argv, "--fencing=%s", ocf_text(ocf, REPLICA_FENCING));
    argv_add(argv, "--lanes=%s", ocf_text(ocf, REPLICA_LANES));
    argv_add(argv, "--lane-port=%" PRId64,
             ocf_given(ocf, REPLICA_LANE_PORT)
                 ? ocf_number(ocf, REPLICA_LANE_PORT)
                 : 0);
    argv_add(argv, "--listen=%s", ocf_text(ocf, REPLICA_LISTEN));
    argv_add(argv, "--passwd-file=%s", ocf_text(ocf, REPLICA_PASSWD_FILE));
    argv_add(argv, "--tls-cert-file=%s", ocf_text(ocf, REPLICA_TLS_CERT_FILE));
    argv_add(argv, "--tls-key-file=%s", ocf_text(ocf, REPLICA_TLS_KEY_FILE));
    argv_add(argv, "--tls-ca-cert-file=%s",
             ocf_text(ocf, REPLICA_TLS_CA_CERT_FILE));
    argv_add(argv, "--metrics=%s", ocf_text(ocf, REPLICA_METRICS));
    argv_add(argv, "--resource=%.255s", ocf_instance(ocf));
}

/* --- tuning --- */

/* How early this node stands in preferred_nodes: the first has as much as there
 * are nodes, one that is not named has 0. Pacemaker's names know no letter case. */
static unsigned preference(const struct ocf *ocf)
{
    const char *self = getenv("OCF_RESKEY_CRM_meta_on_node");
    char copy[REPLICA_NODES_BYTES], *rest = copy;
    unsigned place = 0, named = 0;
    const char *node;

    snprintf(copy, sizeof copy, "%s", ocf_text(ocf, REPLICA_PREFERRED_NODES));
    while ((node = strsep(&rest, " ,")) != NULL) {
        if (*node == '\0')
            continue;
        named++;
        if (place == 0 && self != NULL && strcasecmp(node, self) == 0)
            place = named;
    }
    return place == 0 ? 0 : named - place + 1;
}

static int64_t max_backlog(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, REPLICA_APPLY), "lazy") == 0
               ? ocf_number(ocf, REPLICA_MAX_BACKLOG)
               : 0;
}

void arguments_tuning(const struct ocf *ocf, char verb[INSTANCE_VERB_MAX])
{
    snprintf(verb, INSTANCE_VERB_MAX,
             "TUNE preference %u failback %s failback_delay %" PRId64
             " maxlag %" PRId64 " max_backlog %" PRId64
             " promoted_max %" PRId64,
             preference(ocf), ocf_text(ocf, REPLICA_FAILBACK),
             ocf_number(ocf, REPLICA_FAILBACK_DELAY),
             ocf_number(ocf, REPLICA_MAXLAG), max_backlog(ocf),
             ocf_meta("promoted_max", 1));
}

/* --- what one was started with --- */

/* Whether a change of this argument (--NAME=VALUE) is the user's. */
static bool counts(const struct ocf *ocf, const char *argument)
{
    if (strncmp(argument, "--expected-voters=", 18) == 0)
        return ocf_given(ocf, REPLICA_EXPECTED_VOTERS);
    return strncmp(argument, "--instances=", 12) != 0 &&
           strncmp(argument, "--resource=", 11) != 0;
}

bool arguments_differ(const struct ocf *ocf, const char *lines,
                      char was[ARGUMENT_BYTES], char wanted[ARGUMENT_BYTES])
{
    struct argv argv = {0};
    bool differ = false;

    arguments_fill(ocf, &argv);
    for (size_t i = 1; !differ && i < argv.count; i++) {
        size_t len = strcspn(argv.words[i], "=") + 1;

        snprintf(wanted, ARGUMENT_BYTES, "%s", argv.words[i]);
        snprintf(was, ARGUMENT_BYTES, "%.*s", (int)len, wanted);
        differ = instance_field(lines, was, was + len, ARGUMENT_BYTES - len) &&
                 strcmp(was, wanted) != 0 && counts(ocf, wanted);
    }
    argv_free(&argv);
    return differ;
}

bool arguments_tuned(const char *lines, const char *verb)
{
    char tuned[ARGUMENT_BYTES];

    return instance_field(lines, "tuned ", tuned, sizeof tuned) &&
           strcmp(tuned, verb) == 0;
}
