#include "agents/common/forgotten_role.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/common/cib.h"
#include "agents/common/instance.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/common/program.h"

enum {
    WAIT_MS = 10000,
    ANSWER_MS = 2000,
    PAUSE_MS = 50,
    XPATH_BYTES = 2048,
    NAME_BYTES = 256
};

/* Of an lrm_resource: no operation since the last start shows it as promoted. */
#define NOT_PROMOTED                                                           \
    "not(lrm_rsc_op[@rc-code=8 or @rc-code=191 or "                            \
    "(@operation='promote' and @op-status=0)]"                                 \
    "[not(@call-id < ../lrm_rsc_op[@operation='start']/@call-id)])"

/* This entry takes the place of the start's, so that an old monitor seems to count again. */
#define PROMOTING "lrm_rsc_op[@operation='promote'][@op-status=-1]"

#define REPLICA                                                                \
    "//primitive[@type='replica'][.//"                                         \
    "nvpair[@name='replica_group'][@value='%2$s']]"

/* NULL if Pacemaker is not the caller, or the name cannot stand in an XPath. */
static const char *own_node(void)
{
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");

    return node != NULL && strchr(node, '\'') == NULL ? node : NULL;
}

static uint64_t wait_end_ms(const struct ocf *ocf)
{
    uint64_t until_ms = ocf_now_ms() + WAIT_MS,
             half_ms = ocf_part_ms(ocf, 1, 2);

    return half_ms < until_ms ? half_ms : until_ms;
}

/* Returns the first answer that differs from `usual`. */
static enum cib_answer await_change(const struct ocf *ocf, const char *xpath,
                                    enum cib_answer usual)
{
    uint64_t until_ms = wait_end_ms(ocf);
    enum cib_answer answer;

    while ((answer = cib_find(xpath, until_ms)) == usual &&
           ocf_now_ms() < until_ms)
        poll(NULL, 0, PAUSE_MS);
    return answer;
}

/* --- node attributes --- */

/* `condition` is about the nvpair. */
static void await_attribute(const struct ocf *ocf, const char *prefix,
                            const char *suffix, const char *condition)
{
    char xpath[XPATH_BYTES];

    snprintf(xpath, sizeof xpath,
             "//node_state[@uname='%s']/transient_attributes//"
             "nvpair[@name='%s%s%s'][%s]",
             own_node(), prefix, ocf_instance(ocf), suffix, condition);
    await_change(ocf, xpath, CIB_MISSING);
}

/* Runs a shell command with the attribute's name as $1. False: it has failed. */
static bool run(const struct ocf *ocf, const char *command, const char *suffix,
                struct launch *launch)
{
    uint64_t until_ms = wait_end_ms(ocf);
    char name[NAME_BYTES];

    snprintf(name, sizeof name, "hotwarm-%s%s", ocf_instance(ocf), suffix);
    if (own_node() == NULL ||
        launch_start(launch, (char *const *)(const char *const[]){
                                 "/bin/sh", "-c", command, "sh", name,
                                 own_node(), NULL}) != 0)
        return false;
    return launch_finish(launch, until_ms) && launch->status == 0;
}

#define UPDATER "exec attrd_updater --name \"$1\" --node \"$2\" "

bool forgotten_role_claim(const struct ocf *ocf)
{
    if (own_node() == NULL || !program_set_score(ocf, PROGRAM_CLAIMED))
        return false;
    await_attribute(ocf, "master-", "", "@value > 2");
    return true;
}

void forgotten_role_abort_transition(const struct ocf *ocf)
{
    struct launch launch;

    if (!run(ocf, UPDATER "--update 1", "-abort", &launch))
        return;
    await_attribute(ocf, "hotwarm-", "-abort", "@value");
    run(ocf, UPDATER "--delete", "-abort", &launch);
}

bool forgotten_role_await_replica(const struct ocf *ocf, const char *group)
{
    char xpath[XPATH_BYTES];

    if (own_node() == NULL)
        return true;
    snprintf(xpath, sizeof xpath,
             "//node_state[@uname='%1$s'][" REPLICA "][not(.//lrm_resource"
             "[@id=" REPLICA "/@id][not(" NOT_PROMOTED " or " PROMOTING ")])]",
             own_node(), group);
    return await_change(ocf, xpath, CIB_FOUND) == CIB_MISSING;
}

static bool offers_score(const struct instance *replica, uint64_t until_ms)
{
    char text[INSTANCE_WHY_MAX], score[16];

    return instance_ask_supervisor(replica, "status\n", until_ms, text,
                                   sizeof text) &&
           instance_field(text, "score ", score, sizeof score) &&
           atoi(score) > 0;
}

/* `missing`: an XPath. A supervisor that hangs must not hold up Pacemaker for long. */
static bool restore(const struct ocf *ocf, const struct instance *instance,
                    const char *missing)
{
    const uint64_t until_ms = wait_end_ms(ocf);
    bool lost = false;

    while (offers_score(instance, ocf_now_ms() + ANSWER_MS) &&
           cib_find(missing, until_ms) == CIB_FOUND &&
           ocf_now_ms() < until_ms) {
        if (!lost)
            instance_refresh(instance, until_ms);
        lost = true;
        poll(NULL, 0, PAUSE_MS);
    }
    return lost;
}

bool forgotten_role_restore_score(const struct ocf *ocf, const char *group)
{
    char xpath[XPATH_BYTES];
    struct instance replica;

    if (own_node() == NULL)
        return false;
    instance_init(&replica, paths_run_dir(), group, NULL);
    snprintf(xpath, sizeof xpath,
             "//node_state[@uname='%1$s'][" REPLICA "][not(.//nvpair"
             "[substring-after(@name, 'master-')=" REPLICA "/@id])]",
             own_node(), group);
    return restore(ocf, &replica, xpath);
}

bool forgotten_role_restore_own_score(const struct ocf *ocf)
{
    char xpath[XPATH_BYTES], dir[PROGRAM_PATH_MAX];
    struct instance program = {.control = ""};

    if (own_node() == NULL)
        return false;
    program_dir(ocf, dir);
    snprintf(program.supervisor, sizeof program.supervisor, "%s/socket", dir);
    snprintf(xpath, sizeof xpath,
             "//node_state[@uname='%s'][not(.//nvpair[@name='master-%s'])]",
             own_node(), ocf_instance(ocf));
    return restore(ocf, &program, xpath);
}

/* --- without a replica group --- */

/* A private attribute is not in the CIB, so it aborts no transition. */
void forgotten_role_note(const struct ocf *ocf, bool promoted)
{
    struct launch launch;

    run(ocf,
        promoted ? UPDATER "--private --update 1"
                 : UPDATER "--private --update 0",
        "-reloaded", &launch);
}

static bool is_forgotten(const struct ocf *ocf, const char *node)
{
    char xpath[XPATH_BYTES];

    snprintf(xpath, sizeof xpath,
             "//node_state[@uname='%s'][@join='member']//lrm_resource[@id='%s']"
             "[lrm_rsc_op[@operation='start'][@rc-code=0]][" NOT_PROMOTED "]",
             node, ocf_instance(ocf));
    return cib_find(xpath, wait_end_ms(ocf)) == CIB_FOUND;
}

/* With that variable, attrd_updater 2.1.5 ignores --all. */
static bool find(const struct ocf *ocf, bool own, char node[NODES_NAME_BYTES])
{
    struct launch launch;
    char *rest = launch.line;
    const char *name;

    if (!run(ocf,
             "unset OCF_RESKEY_CRM_meta_on_node; "
             "attrd_updater --query --all --name \"$1\" 2>/dev/null | "
             "sed -n 's/.* host=\"\\(.*\\)\" value=\"1\"$/\\1/p' | "
             "tr '\\n' ' ' >&2",
             "-reloaded", &launch))
        return false;
    while ((name = strsep(&rest, " ")) != NULL) {
        if (*name == '\0' || (strcmp(name, own_node()) == 0) != own ||
            !is_forgotten(ocf, name))
            continue;
        snprintf(node, NODES_NAME_BYTES, "%s", name);
        return true;
    }
    return false;
}

bool forgotten_role_is_own(const struct ocf *ocf)
{
    char node[NODES_NAME_BYTES];

    return find(ocf, true, node);
}

bool forgotten_role_find_other(const struct ocf *ocf,
                               char node[NODES_NAME_BYTES])
{
    return find(ocf, false, node);
}
