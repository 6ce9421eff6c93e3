/* ocf:hotwarm:replica: a group's replica on this node, a promotable clone. The
 * resource is the process: start begins it, stop ends it. */
#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/agents.h"
#include "agents/common/forgotten_role.h"
#include "agents/common/instance.h"
#include "agents/common/launch.h"
#include "agents/common/order_listener.h"
#include "agents/common/paths.h"
#include "agents/replica/arguments.h"
#include "agents/replica/departed.h"
#include "agents/replica/preferred.h"
#include "agents/replica/replica_param.h"
#include "lib/result.h"
#include "lib/tls_files.h"
#include "lib/version.h"

enum {
    PAUSE_MS = 20,
    GONE_MS = 500,   /* for so long a daemon that was ready may be missed */
    WHY_MS = 1000,   /* kept back to ask why a promotion did not happen */
    SCORE_MS = 3000, /* for Pacemaker to take a score */
    ROUND_MS = 3000, /* of a promotion, between looks at who is online */
    HUNG_MS = 7000,  /* without an answer of the supervisor */
    ASK_MS = 500     /* for the supervisor to answer */
};

/* --- what is meant --- */

/* False when the group is not named: then nothing of it can run. */
static bool find_instance(const struct ocf *ocf, struct instance *instance)
{
    char dir[REPLICA_DIR_BYTES];

    if (!ocf_good(ocf, REPLICA_GROUP))
        return false;
    arguments_state_dir(ocf, dir);
    instance_init(instance, paths_run_dir(), ocf_text(ocf, REPLICA_GROUP),
                  *dir != '\0' ? dir : NULL);
    return true;
}

/* For what ends it: what was started, whatever the parameters are now. Of a
 * resource that is no longer configured, Pacemaker 2.1.5 gives demote none of
 * them, nor stop, once its controller on this node has been restarted. */
static bool find_started(const struct ocf *ocf, struct instance *instance)
{
    return instance_recall(instance, paths_run_dir(), ocf_instance(ocf)) ||
           find_instance(ocf, instance);
}

static void replica_stalls(const struct ocf *ocf, struct stall *stall)
{
    struct instance instance;

    if (find_started(ocf, &instance))
        instance_stalls(&instance, stall);
}

static bool is_set(const struct ctl_status *status, const char *key)
{
    const char *value = ctl_status_get(status, key);

    return value != NULL && strcmp(value, "1") == 0;
}

static const char *text_of(const struct ctl_status *status, const char *key)
{
    const char *value = ctl_status_get(status, key);

    return value != NULL ? value : "";
}

/* Whether it has a fault that stays until somebody mends it. The failed action
 * that Pacemaker then lists stays too, so nothing that passes belongs here. */
static bool is_degraded(const struct ctl_status *status)
{
    return strcmp(text_of(status, "role"), "quarantined") == 0 ||
           is_set(status, "disk_full");
}

/* --- what is seen of it --- */

/* Promoted is whose gate is open, not whose promotion ("promoted") still stands in
 * the log: a demotion closes the gate at once, its entry may come much later. Nor
 * is it who takes writes now ("writable"): who waits for quorum stays promoted,
 * also across a restart of Corosync ("resuming"). */
static int running(const struct ocf *ocf, const struct ctl_status *status)
{
    bool promoted = is_set(status, "open") || is_set(status, "resuming");

    if (is_degraded(status)) {
        ocf_reason(ocf, "%s: %s", text_of(status, "role"),
                   text_of(status, "why"));
        return promoted ? OCF_DEGRADED_PROMOTED : OCF_DEGRADED;
    }
    return promoted ? OCF_RUNNING_PROMOTED : OCF_SUCCESS;
}

/* As monitor gives it. *replaced: the log ended its promotion, and nobody has
 * demoted it since. */
static int look_closely(const struct ocf *ocf, uint64_t deadline_ms,
                        bool *replaced)
{
    char why[INSTANCE_WHY_MAX];
    struct instance instance;
    struct ctl_status status;
    int code;

    *replaced = false;
    if (!find_instance(ocf, &instance))
        return OCF_NOT_RUNNING;
    switch (instance_look(&instance, deadline_ms, &status, why)) {
    case INSTANCE_RUNNING:
        code = running(ocf, &status);
        *replaced = is_set(&status, "replaced");
        ctl_status_free(&status);
        return code;
    case INSTANCE_STOPPED:
        return OCF_NOT_RUNNING;
    case INSTANCE_SILENT:
    case INSTANCE_BROKEN:
        break;
    }
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

static int look(const struct ocf *ocf, uint64_t deadline_ms)
{
    bool unused;

    return look_closely(ocf, deadline_ms, &unused);
}

/* --- start --- */

/* How the replica was started and tuned. */
static bool ask_started(const struct instance *instance,
                        char lines[ARGUMENTS_BYTES])
{
    return instance_ask_supervisor(instance, "started\n", ocf_now_ms() + ASK_MS,
                                   lines, ARGUMENTS_BYTES);
}

/* What may change while the daemon runs. The supervisor hears it first: it then
 * keeps back for a moment how the scores move (supervise/cluster.h). */
static int tune(const struct ocf *ocf, const struct instance *instance,
                const char *lines)
{
    char verb[INSTANCE_VERB_MAX], line[INSTANCE_VERB_MAX + 16], answer[64];
    char why[INSTANCE_WHY_MAX];

    arguments_tuning(ocf, lines, verb);
    snprintf(line, sizeof line, "tuned %s\n", verb);
    instance_ask_supervisor(instance, line, ocf_now_ms() + ASK_MS, answer,
                            sizeof answer);
    if (instance_tell(instance, verb, ocf_deadline_ms(ocf), why) ==
        INSTANCE_RUNNING)
        return OCF_SUCCESS;
    instance_ask_supervisor(instance, "tuned\n", ocf_now_ms() + ASK_MS, answer,
                            sizeof answer);
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

/* Applies the parameters that need no restart, and has the others shown. */
static int apply(const struct ocf *ocf, const struct instance *instance,
                 const char *lines)
{
    const char *metrics = ocf_text(ocf, REPLICA_METRICS);
    char text[INSTANCE_VERB_MAX], answer[64];

    preferred_tell(ocf, instance, lines);
    if (instance_field(lines, "metrics ", text, sizeof text) &&
        strcmp(text, metrics) != 0) {
        snprintf(text, sizeof text, "metrics %s\n", metrics);
        instance_ask_supervisor(instance, text, ocf_now_ms() + ASK_MS, answer,
                                sizeof answer);
    }
    arguments_tuning(ocf, lines, text);
    return arguments_tuned(lines, text) ? OCF_SUCCESS
                                        : tune(ocf, instance, lines);
}

/* Until STATUS answers, whoever else is there or not. */
static int await_answer(const struct ocf *ocf, const struct instance *instance)
{
    uint64_t gone_ms = ocf_now_ms() + GONE_MS;
    char why[INSTANCE_WHY_MAX];
    struct ctl_status status;

    for (;;) {
        switch (instance_look(instance, ocf_deadline_ms(ocf), &status, why)) {
        case INSTANCE_RUNNING:
            ctl_status_free(&status);
            return OCF_SUCCESS;
        case INSTANCE_SILENT:
        case INSTANCE_BROKEN:
            ocf_reason(ocf, "%s", why);
            return OCF_ERR_GENERIC;
        case INSTANCE_STOPPED:
            break;
        }
        if (ocf_now_ms() >= gone_ms)
            break;
        poll(NULL, 0, PAUSE_MS);
    }
    ocf_reason(ocf, "hotwarmd ended before it answered; see the log");
    return OCF_ERR_GENERIC;
}

static int begin(const struct ocf *ocf, const struct instance *instance,
                 bool resume)
{
    char lines[ARGUMENTS_BYTES];
    struct argv argv = {0};
    int code;

    /* It ends when the daemon is ready, or has failed. */
    arguments_fill(ocf, &argv);
    if (resume)
        argv_add(&argv, "--resume");
    code = launch_run(ocf, argv.words);
    argv_free(&argv);
    if (code == OCF_SUCCESS)
        code = await_answer(ocf, instance);
    if (code != OCF_SUCCESS)
        return code;
    return apply(ocf, instance, ask_started(instance, lines) ? lines : "");
}

static int replica_start(struct ocf *ocf)
{
    struct instance instance;
    int code = look(ocf, ocf_deadline_ms(ocf));

    if (code != OCF_NOT_RUNNING)
        return code == OCF_ERR_GENERIC ? code : OCF_SUCCESS;
    find_instance(ocf, &instance);
    return begin(ocf, &instance, false);
}

/* --- parameters that have changed --- */

/* Pacemaker 2.1.5 looks at the parameters of an instance's last action, if that
 * was a start, a promotion or a probe. One that was demoted last, by an
 * administrator or on the way to a restart that something interrupted, it neither
 * restarts nor reloads; it only gives the new ones to its next monitor, or to
 * promote. So those see to it. */

/* A blank replica serves nobody, and would create a group with its old arguments. */
static bool is_outdated(const struct ocf *ocf, const struct instance *instance,
                        const char *lines)
{
    char names[ARGUMENT_BYTES], role[INSTANCE_WHY_MAX];

    if (!arguments_differ(ocf, lines, ARGUMENTS_FIXED, names) &&
        !(arguments_differ(ocf, lines, ARGUMENTS_APPLIED, names) &&
          instance_value(instance, "role", ocf_now_ms() + ASK_MS, role) &&
          strcmp(role, "blank") == 0))
        return false;
    ocf_log(ocf, LOG_NOTICE, "the replica was started before the change of %s",
            names);
    return true;
}

/* Unpromoted it becomes what its parameters say. */
static int begin_anew(const struct ocf *ocf, const struct instance *instance)
{
    struct instance started;
    char why[INSTANCE_WHY_MAX];
    bool killed;

    find_started(ocf, &started);
    if (instance_stop(&started, ocf_part_ms(ocf, 1, 4), ocf_part_ms(ocf, 1, 2),
                      &killed, why))
        return begin(ocf, instance, false);
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

static bool is_managed(const struct ocf *ocf, const struct instance *instance)
{
    char text[ARGUMENT_BYTES];

    return instance_ask_supervisor(instance, "managed\n",
                                   ocf_part_ms(ocf, 1, 4), text, sizeof text) &&
           strncmp(text, "managed yes\n", 12) == 0;
}

static bool has_typo(const struct ocf *ocf)
{
    for (size_t i = 0; i < REPLICA_PARAMS; i++) {
        if (!ocf_good(ocf, i))
            return true;
    }
    return false;
}

/* For a monitor that has found it running. One that is promoted is not restarted:
 * where Pacemaker manages it, it does that by itself. A typo changes nothing. */
static int keep_up(const struct ocf *ocf, const struct instance *instance,
                   int code)
{
    char lines[ARGUMENTS_BYTES];

    if (has_typo(ocf) || !ask_started(instance, lines))
        return code;
    if (code == OCF_SUCCESS && ocf_role(ocf) != OCF_ROLE_PROMOTED &&
        is_outdated(ocf, instance, lines) && is_managed(ocf, instance))
        return begin_anew(ocf, instance);
    if (apply(ocf, instance, lines) != OCF_SUCCESS)
        return OCF_ERR_GENERIC;
    departed_remove(ocf, instance);
    return code;
}

/* --- monitor --- */

/* Until it is demoted, what was replaced is not offered for promotion. Pacemaker
 * may find out by itself that it is unpromoted, as behind a refresh, and then sees
 * nothing to demote; that it runs this monitor says the same. If this fails, the
 * next one does it. */
static void demoted_already(const struct ocf *ocf,
                            const struct instance *instance)
{
    char why[INSTANCE_WHY_MAX];

    instance_tell(instance, "DEMOTE", ocf_part_ms(ocf, 1, 4), why);
}

static bool is_hot(const struct ocf *ocf)
{
    return strcmp(ocf_text(ocf, REPLICA_MODE), "hot") == 0;
}

/* A supervisor that has ended by itself cannot be recalled. */
static bool may_revive(const struct ocf *ocf, struct instance *wanted)
{
    struct instance started;

    return !ocf_is_probe(ocf) && ocf_role(ocf) == OCF_ROLE_PROMOTED &&
           !has_typo(ocf) && is_hot(ocf) && find_instance(ocf, wanted) &&
           instance_recall(&started, paths_run_dir(), ocf_instance(ocf)) &&
           strcmp(started.control, wanted->control) == 0 &&
           strcmp(started.lock, wanted->lock) == 0;
}

/* It would replace no daemon, and pass on no score. Only with time left to start another one. */
static void end_hung_supervisor(const struct ocf *ocf)
{
    struct instance instance;

    if (ocf_part_ms(ocf, 1, 2) < ocf_now_ms() + HUNG_MS ||
        !may_revive(ocf, &instance) || !instance_kill_hung(&instance, HUNG_MS))
        return;
    ocf_log(ocf, LOG_WARNING, "hotwarm-supervise hangs: killing it");
    const uint64_t until_ms = ocf_now_ms() + GONE_MS;

    while (instance_locked(&instance) && ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
}

/* Does for a killed supervisor what that does for its daemon (supervise/life.h). True: it runs again. */
static bool revive(const struct ocf *ocf)
{
    struct instance wanted;

    if (!may_revive(ocf, &wanted))
        return false;
    ocf_log(ocf, LOG_WARNING, "hotwarm-supervise has died: starting it again");
    return begin(ocf, &wanted, true) == OCF_SUCCESS;
}

/* Only a group without a name is refused: a typo elsewhere must not end a
 * replica that serves. A score counts only where Pacemaker knows the instance,
 * and a probe is when it learns of it. */
static int replica_monitor(struct ocf *ocf)
{
    struct instance instance;
    bool replaced;
    int code;

    if (!ocf_good(ocf, REPLICA_GROUP) && !ocf_is_probe(ocf))
        return ocf_refuse(ocf, REPLICA_GROUP);
    end_hung_supervisor(ocf);
    code = look_closely(ocf, ocf_deadline_ms(ocf), &replaced);
    if (code == OCF_NOT_RUNNING && revive(ocf))
        code = look_closely(ocf, ocf_deadline_ms(ocf), &replaced);
    if (code == OCF_NOT_RUNNING)
        return ocf_not_running(ocf);
    if (!find_instance(ocf, &instance))
        return code;
    if (ocf_is_probe(ocf)) {
        instance_refresh(&instance, ocf_part_ms(ocf, 1, 4));
        return code;
    }
    if (replaced && ocf_role(ocf) != OCF_ROLE_PROMOTED)
        demoted_already(ocf, &instance);
    order_listener_tend(ocf_text(ocf, REPLICA_GROUP));
    if (code == OCF_SUCCESS || code == OCF_RUNNING_PROMOTED)
        code = keep_up(ocf, &instance, code);
    return code;
}

/* --- stop, promote, demote --- */

static int replica_stop(struct ocf *ocf)
{
    char why[INSTANCE_WHY_MAX];
    struct instance instance;
    bool killed, done;

    if (!find_started(ocf, &instance))
        return OCF_SUCCESS;
    done = instance_stop(&instance, ocf_part_ms(ocf, 2, 3),
                         ocf_deadline_ms(ocf), &killed, why);
    if (killed)
        ocf_log(ocf, LOG_WARNING,
                "the replica of group %s did not stop in time and was killed",
                ocf_text(ocf, REPLICA_GROUP));
    if (done)
        return OCF_SUCCESS;
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

/* Pacemaker's next decision must not miss the score. Whether it has it depends
 * on Pacemaker alone, so that it has not is no fault of the replica. */
static int with_score(const struct ocf *ocf, const struct instance *instance)
{
    uint64_t until = ocf_now_ms() + SCORE_MS, half = ocf_part_ms(ocf, 1, 2);

    if (!instance_await_score(instance, until < half ? until : half))
        ocf_log(ocf, LOG_WARNING,
                "Pacemaker may not know the promotion score yet");
    return OCF_SUCCESS;
}

/* Why STATUS says that it does not serve; "" when it does not say. True when
 * only a new process can. */
static bool why_not(const struct instance *instance, uint64_t deadline_ms,
                    char why[INSTANCE_WHY_MAX])
{
    struct ctl_status status;
    char unused[INSTANCE_WHY_MAX];
    const char *role;
    bool silent;

    why[0] = '\0';
    if (instance_look(instance, deadline_ms, &status, unused) !=
        INSTANCE_RUNNING)
        return false;
    role = text_of(&status, "role");
    silent = strcmp(role, "quarantined") == 0 || strcmp(role, "refused") == 0;
    snprintf(why, INSTANCE_WHY_MAX, "%s%s%s", silent ? role : "",
             silent ? ": " : "", text_of(&status, "why"));
    /* A leader does not step down for it, and has nothing else to say. */
    if (*why == '\0' && strcmp(text_of(&status, "quorate"), "0") == 0)
        snprintf(why, INSTANCE_WHY_MAX, "this node has no quorum");
    ctl_status_free(&status);
    return silent;
}

/* For promote, before anything else. Of two voters, one that began anew is a
 * learner first. */
static int catch_up(const struct ocf *ocf, const struct instance *instance,
                    uint64_t until)
{
    char voter[INSTANCE_WHY_MAX], lines[ARGUMENTS_BYTES];
    int code;

    if (!ask_started(instance, lines) || !is_outdated(ocf, instance, lines) ||
        look(ocf, until) != OCF_SUCCESS)
        return OCF_SUCCESS;
    code = begin_anew(ocf, instance);
    while (code == OCF_SUCCESS && ocf_now_ms() < until &&
           instance_value(instance, "voter", until, voter) &&
           strcmp(voter, "1") != 0)
        poll(NULL, 0, PAUSE_MS);
    return code;
}

static size_t count_words(const char *text)
{
    size_t count = *text != '\0';

    for (; *text != '\0'; text++)
        count += *text == ' ';
    return count;
}

/* One of two voters may be about to continue alone. */
static bool lacks_majority(const struct instance *instance)
{
    char voters[INSTANCE_WHY_MAX], online[INSTANCE_WHY_MAX];

    return instance_value(instance, "voters", ocf_now_ms() + ASK_MS, voters) &&
           instance_value(instance, "online", ocf_now_ms() + ASK_MS, online) &&
           count_words(voters) > 2 &&
           2 * count_words(online) <= count_words(voters);
}

/* Pacemaker starts no returning node's replica while this waits, and no database of a hot group. */
static enum instance_state await_promotion(const struct ocf *ocf,
                                           const struct instance *instance,
                                           uint64_t until,
                                           char why[INSTANCE_WHY_MAX])
{
    while (is_hot(ocf) && ocf_now_ms() + ROUND_MS < until) {
        const enum instance_state state =
            instance_tell(instance, "PROMOTE", ocf_now_ms() + ROUND_MS, why);

        if (state != INSTANCE_SILENT || lacks_majority(instance))
            return state;
    }
    return instance_tell(instance, "PROMOTE", until, why);
}

/* The daemon knows at once what cannot become promoted and says so. */
static int replica_promote(struct ocf *ocf)
{
    uint64_t deadline = ocf_deadline_ms(ocf), now = ocf_now_ms(), until;
    char why[INSTANCE_WHY_MAX], status_why[INSTANCE_WHY_MAX];
    char open[INSTANCE_WHY_MAX];
    struct instance instance;
    int code;

    find_instance(ocf, &instance);
    until = deadline > now + 2 * WHY_MS ? deadline - WHY_MS
                                        : now + (deadline - now) / 2;
    /* What is ordered after this promotion need not be restarted. */
    instance_value(&instance, "open", ocf_now_ms() + ASK_MS, open);
    if (strcmp(open, "1") == 0)
        forgotten_role_abort_transition(ocf);
    code = catch_up(ocf, &instance, until);
    if (code != OCF_SUCCESS)
        return code;
    switch (await_promotion(ocf, &instance, until, why)) {
    case INSTANCE_RUNNING:
        return with_score(ocf, &instance);
    case INSTANCE_STOPPED:
        ocf_reason(ocf, "not promoted: %s", why);
        return instance_locked(&instance) ? OCF_ERR_GENERIC : OCF_NOT_RUNNING;
    case INSTANCE_BROKEN:
        ocf_reason(ocf, "not promoted: %s",
                   why_not(&instance, deadline, status_why) ? status_why : why);
        return OCF_ERR_GENERIC;
    case INSTANCE_SILENT:
        break;
    }
    why_not(&instance, deadline, status_why);
    ocf_reason(ocf, "not promoted within %" PRIu64 " ms%s%s",
               ocf_now_ms() - now, *status_why != '\0' ? ": " : "", status_why);
    return OCF_ERR_GENERIC;
}

/* Needs nobody: a daemon that does not even close its gate is ended, which
 * closes it. Pacemaker's next monitor then finds it stopped, as it does where
 * nothing ran any more: its death was told, and Pacemaker would count a 7 here as
 * one more failure of it. */
static int replica_demote(struct ocf *ocf)
{
    char why[INSTANCE_WHY_MAX];
    struct instance instance;
    bool killed;

    if (!find_started(ocf, &instance))
        return OCF_SUCCESS;
    switch (instance_tell(&instance, "DEMOTE", ocf_part_ms(ocf, 1, 2), why)) {
    case INSTANCE_RUNNING:
        with_score(ocf, &instance);
        /* Pacemaker may have demoted it because it has lost the score. */
        instance_ask_supervisor(&instance, "refresh\n", ocf_now_ms() + ASK_MS,
                                why, sizeof why);
        return OCF_SUCCESS;
    case INSTANCE_STOPPED:
        if (!instance_locked(&instance))
            return OCF_SUCCESS;
        break;
    case INSTANCE_SILENT:
    case INSTANCE_BROKEN:
        break;
    }
    ocf_log(ocf, LOG_WARNING, "%s; stopping it instead", why);
    if (instance_stop(&instance, ocf_part_ms(ocf, 2, 3), ocf_deadline_ms(ocf),
                      &killed, why))
        return OCF_SUCCESS;
    ocf_reason(ocf, "%s", why);
    return OCF_ERR_GENERIC;
}

/* --- the rest --- */

/* With notify=true, a lost score costs no demotion. */
static int replica_notify(struct ocf *ocf)
{
    const char *type = getenv("OCF_RESKEY_CRM_meta_notify_type");
    const char *operation = getenv("OCF_RESKEY_CRM_meta_notify_operation");

    if (type != NULL && strcmp(type, "pre") == 0 && operation != NULL &&
        strcmp(operation, "demote") == 0 && ocf_good(ocf, REPLICA_GROUP))
        forgotten_role_restore_score(ocf, ocf_text(ocf, REPLICA_GROUP));
    return OCF_SUCCESS;
}

static int replica_reload_agent(struct ocf *ocf)
{
    char lines[ARGUMENTS_BYTES];
    struct instance instance;
    int code = look(ocf, ocf_deadline_ms(ocf));

    if (code == OCF_NOT_RUNNING || code == OCF_ERR_GENERIC)
        return code;
    find_instance(ocf, &instance);
    /* Without an answer, the next monitor applies them. */
    return ask_started(&instance, lines) ? apply(ocf, &instance, lines)
                                         : OCF_SUCCESS;
}

static int validate_tls(const struct ocf *ocf)
{
    struct tls_files files = {.paths = {NULL}};
    char error[INSTANCE_WHY_MAX];
    int fds[TLS_FILES];

    for (size_t i = 0; i < TLS_FILES; i++) {
        if (ocf_given(ocf, REPLICA_TLS_CERT_FILE + i))
            files.paths[i] = ocf_text(ocf, REPLICA_TLS_CERT_FILE + i);
    }
    if (tls_files_open(&files, fds, error, sizeof error) != 0) {
        ocf_reason(ocf, "%s", error);
        return OCF_ERR_INSTALLED;
    }
    tls_files_close(fds);
    return OCF_SUCCESS;
}

/* Level 10: whether it could run here. Nothing here is a fault of the
 * configuration, so never OCF_ERR_CONFIGURED. */
static int replica_validate_all(struct ocf *ocf)
{
    char dir[REPLICA_DIR_BYTES], warning[PREFERRED_BYTES];
    struct stat is;

    preferred_warning(ocf, warning);
    if (warning[0] != '\0')
        ocf_reason(ocf, "%s", warning);
    if (ocf_level(ocf) < 10)
        return OCF_SUCCESS;
    if (access(paths_supervise(), X_OK) != 0) {
        ocf_reason(ocf, "cannot run %s: %s", paths_supervise(),
                   result_text(errno));
        return OCF_ERR_INSTALLED;
    }
    if (getgrnam(ocf_text(ocf, REPLICA_SOCKET_GROUP)) == NULL) {
        ocf_reason(ocf, "socket_group=\"%s\": this node has no such Unix group",
                   ocf_text(ocf, REPLICA_SOCKET_GROUP));
        return OCF_ERR_INSTALLED;
    }
    arguments_state_dir(ocf, dir);
    if (lstat(dir, &is) == 0 ? !S_ISDIR(is.st_mode) : errno != ENOENT) {
        ocf_reason(
            ocf, "state_dir=\"%.80s\" is not a directory and cannot become one",
            dir);
        return OCF_ERR_ARGS;
    }
    return validate_tls(ocf);
}

/* What a parameter for TLS that is set needs besides; NULL: nothing. */
static const char *tls_lacks(const struct ocf *ocf)
{
    if (!ocf_given(ocf, REPLICA_TLS_CERT_FILE))
        return "set tls_cert_file too";
    if (!ocf_given(ocf, REPLICA_TLS_KEY_FILE))
        return "set tls_key_file too";
    return ocf_given(ocf, REPLICA_LISTEN) ? NULL : "set listen too";
}

/* What comes by TCP is asked for a password. And a local read beside what waits to
 * be applied could be of any age. */
static const char *clash(const struct ocf *ocf, size_t *param)
{
    if (strcmp(ocf_text(ocf, REPLICA_APPLY), "lazy") == 0 &&
        strcmp(ocf_text(ocf, REPLICA_READS), "local") == 0) {
        *param = REPLICA_APPLY;
        return "reads=\"local\" works only with apply=\"immediate\"";
    }
    for (size_t i = 0; i < TLS_FILES; i++) {
        *param = REPLICA_TLS_CERT_FILE + i;
        if (ocf_given(ocf, *param) && tls_lacks(ocf) != NULL)
            return tls_lacks(ocf);
    }
    if (ocf_given(ocf, REPLICA_LISTEN) == ocf_given(ocf, REPLICA_PASSWD_FILE))
        return NULL;
    *param =
        ocf_given(ocf, REPLICA_LISTEN) ? REPLICA_LISTEN : REPLICA_PASSWD_FILE;
    return *param == REPLICA_LISTEN ? "set passwd_file too" : "set listen too";
}

static const struct ocf_action actions[] = {
    {.name = "start", .run = replica_start, .strict = true, .timeout_s = 120},
    {.name = "stop", .run = replica_stop, .timeout_s = 60},
    {.name = "monitor",
     .run = replica_monitor,
     .timeout_s = 20,
     .interval_s = 10},
    {.name = "monitor", .timeout_s = 20, .interval_s = 5, .role = "Promoted"},
    {.name = "promote",
     .run = replica_promote,
     .strict = true,
     .timeout_s = 60},
    {.name = "demote", .run = replica_demote, .timeout_s = 30},
    {.name = "notify", .run = replica_notify, .timeout_s = 20},
    {.name = "reload-agent",
     .run = replica_reload_agent,
     .strict = true,
     .timeout_s = 20},
    {.name = "validate-all",
     .run = replica_validate_all,
     .strict = true,
     .timeout_s = 20,
     .depth = "0"},
    {.name = "validate-all", .timeout_s = 20, .depth = "10"},
};

const struct ocf_agent agents_replica = {
    .name = "replica",
    .version = version_text,
    .shortdesc = "Replica of a hotwarm group",
    .longdesc = "This node's replica of a hotwarm group, which keeps the same "
                "data on several nodes. Clients reach the data over the Redis "
                "protocol. Use the agent as a promotable clone. A promoted "
                "replica takes writes, and acknowledges a write once it is "
                "durable on a majority of the group. start does not wait for "
                "other nodes; promote waits until the replica can take writes.",
    .params = replica_params,
    .param_count = REPLICA_PARAMS,
    .stalls = replica_stalls,
    .actions = actions,
    .action_count = sizeof actions / sizeof actions[0],
    .clash = clash,
};
