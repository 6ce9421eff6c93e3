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

/* A replica that still answers local reads must not become lazy. */
static int64_t max_backlog(const struct ocf *ocf, const char *lines)
{
    return strcmp(ocf_text(ocf, REPLICA_APPLY), "lazy") == 0 &&
                   strstr(lines, "--reads=local\n") == NULL
               ? ocf_number(ocf, REPLICA_MAX_BACKLOG)
               : 0;
}

/* Programs of earlier releases cannot change their voters or metrics, and lack this line. */
static bool is_adjustable(const char *lines)
{
    return strstr(lines, "\nmetrics ") != NULL;
}

void arguments_tuning(const struct ocf *ocf, const char *lines,
                      char verb[INSTANCE_VERB_MAX])
{
    snprintf(verb, INSTANCE_VERB_MAX,
             "TUNE preference %u failback %s failback_delay %" PRId64
             " maxlag %" PRId64 " max_backlog %" PRId64
             " promoted_max %" PRId64,
             preference(ocf), ocf_text(ocf, REPLICA_FAILBACK),
             ocf_number(ocf, REPLICA_FAILBACK_DELAY),
             ocf_number(ocf, REPLICA_MAXLAG), max_backlog(ocf, lines),
             ocf_meta("promoted_max", 1));
    if (is_adjustable(lines))
        snprintf(verb + strlen(verb), INSTANCE_VERB_MAX - strlen(verb),
                 " voters %" PRId64, expected_voters(ocf));
}

/* --- what one was started with --- */

/* The parameter that an argument (--NAME=VALUE) comes from; NULL: it is not the user's. */
static const struct ocf_param *source_of(const struct ocf *ocf,
                                         const char *argument)
{
    char name[ARGUMENT_BYTES], *dash;

    snprintf(name, sizeof name, "%.*s", (int)strcspn(argument + 2, "="),
             argument + 2);
    while ((dash = strchr(name, '-')) != NULL)
        *dash = '_';
    for (size_t i = 0; i < REPLICA_PARAMS; i++) {
        if (strcmp(name, i == REPLICA_GROUP ? "group"
                                            : replica_params[i].name) == 0 &&
            (i != REPLICA_EXPECTED_VOTERS || ocf_given(ocf, i)))
            return &replica_params[i];
    }
    return NULL;
}

static enum arguments_change change_of(const struct ocf_param *param,
                                       const char *lines)
{
    if (!ocf_is_reloadable(param))
        return ARGUMENTS_FIXED;
    return (param->flags & OCF_RELOADABLE) != 0 && is_adjustable(lines)
               ? ARGUMENTS_APPLIED
               : ARGUMENTS_PENDING;
}

bool arguments_differ(const struct ocf *ocf, const char *lines,
                      enum arguments_change least, char names[ARGUMENT_BYTES])
{
    char head[ARGUMENT_BYTES], was[ARGUMENT_BYTES];
    struct argv argv = {0};

    names[0] = '\0';
    arguments_fill(ocf, &argv);
    for (size_t i = 1; i < argv.count; i++) {
        const struct ocf_param *param = source_of(ocf, argv.words[i]);
        const size_t len = strcspn(argv.words[i], "=") + 1,
                     used = strlen(names);

        snprintf(head, sizeof head, "%.*s", (int)len, argv.words[i]);
        if (param != NULL && change_of(param, lines) >= least &&
            instance_field(lines, head, was, sizeof was) &&
            strcmp(was, argv.words[i] + len) != 0)
            snprintf(names + used, ARGUMENT_BYTES - used, "%s%s",
                     used > 0 ? " " : "", param->name);
    }
    argv_free(&argv);
    return names[0] != '\0';
}

bool arguments_tuned(const char *lines, const char *verb)
{
    char tuned[ARGUMENT_BYTES];

    return instance_field(lines, "tuned ", tuned, sizeof tuned) &&
           strcmp(tuned, verb) == 0;
}
