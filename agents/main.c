/* The agents, in one binary with a link per agent: argv[0] says which, also
 * "agent NAME ACTION", for people, and "agent NAME manual", for make. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/agents.h"
#include "agents/common/accepted.h"
#include "agents/common/first_monitor.h"
#include "agents/common/hotwarm_resume.h"
#include "agents/common/netns.h"
#include "agents/common/paths.h"
#include "agents/common/probe_history.h"
#include "agents/common/restart_list.h"
#include "agents/common/started.h"
#include "agents/vip/keeper.h"
#include "lib/groups.h"
#include "lib/now.h"
#include "lib/places.h"
#include "lib/tally.h"
#include "lib/version.h"

static const struct ocf_agent *const agents[] = {
    &agents_balancer,
#define DATABASE_KIND(name, ...) &agents_##name,
#include "agents/database/kinds.def"
#undef DATABASE_KIND
    &agents_replica,
    &agents_service,
    &agents_vip,
};

static const struct ocf_agent *find(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;

    for (size_t i = 0; i < sizeof agents / sizeof agents[0]; i++) {
        if (strcmp(agents[i]->name, name) == 0)
            return agents[i];
    }
    return NULL;
}

/* Started as itself, with no agent that it knows. */
static int tell(const char *word)
{
    bool help = strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 ||
                strcmp(word, "help") == 0;
    FILE *out = help ? stdout : stderr;

    if (strcmp(word, "--version") == 0 || strcmp(word, "-V") == 0) {
        printf("agent (hotwarm) %s\n", version_text);
        return OCF_SUCCESS;
    }
    if (!help && *word != '\0')
        fprintf(out, "agent: '%.100s' is not an agent\n", word);
    fputs("usage: agent AGENT ACTION, where AGENT is one of:\n", out);
    /* Scripts read the list that comes without being asked for. */
    for (size_t i = 0; i < sizeof agents / sizeof agents[0]; i++) {
        if (help)
            fprintf(out, "    %-10s%s\n", agents[i]->name,
                    agents[i]->shortdesc);
        else
            fprintf(out, "    %s\n", agents[i]->name);
    }
    fputs("Pacemaker calls these agents as ocf:hotwarm:AGENT. For help: agent "
          "AGENT help\n",
          out);
    return help ? OCF_SUCCESS : OCF_ERR_UNIMPLEMENTED;
}

/* Only what is done to a resource counts. For all else, run_dir is NULL. */
static struct tally_call call_of(const struct ocf_agent *agent,
                                 const char *action)
{
    struct tally_call call = {.resource = getenv("OCF_RESOURCE_INSTANCE"),
                              .agent = agent->name,
                              .action = action};

    if (call.resource == NULL || strcmp(action, "validate-all") == 0)
        return call;
    for (size_t i = 0; i < agent->action_count; i++) {
        if (strcmp(agent->actions[i].name, action) == 0 &&
            !agent->actions[i].internal)
            call.run_dir = paths_run_dir();
    }
    if (strcmp(action, "monitor") == 0 && ocf_meta("interval", 0) == 0)
        call.action = "probe";
    return call;
}

static bool can_count(const struct tally_call *call)
{
    char unused[OCF_REASON_MAX];

    return call->run_dir != NULL &&
           places_run_dir(call->run_dir, unused, sizeof unused) == 0;
}

static void count_overdue(void *call)
{
    if (can_count(call))
        tally_overdue(call);
}

static int run(const struct ocf_agent *agent, int argc, char **argv)
{
    const char *action = argc > 1 ? argv[1] : "";
    struct tally_call call = call_of(agent, action);
    uint64_t began_us = now_us();
    struct accepted accepted;
    int code, home = agent == &agents_vip ? netns_home() : -1;

    groups_keep_in(paths_run_dir(), strcmp(action, "start") == 0 ||
                                        strcmp(action, "validate-all") == 0);
    restart_list_tend(agent, action);
    accepted_begin(&accepted, agent, action);
    started_begin(agent, action);
    code = ocf_main(agent, argc, argv, count_overdue, &call);
    started_end(agent, action, code);
    code = first_monitor(action, accepted_end(&accepted, code));
    buf_free(&accepted.given);
    probe_history_note(action, code);
    if (can_count(&call))
        tally_ended(&call, code, now_us() - began_us);
    netns_return(home);
    hotwarm_resume_note(action, code);
    if (strcmp(action, "start") == 0 || strcmp(action, "monitor") == 0 ||
        strcmp(action, "follow") == 0)
        keeper_tend();
    return code;
}

int main(int argc, char **argv)
{
    const struct ocf_agent *agent = argc > 0 ? find(argv[0]) : NULL;

    if (agent != NULL)
        return run(agent, argc, argv);
    if (argc == 2 && strcmp(argv[1], KEEPER_NAME) == 0)
        return keeper_main();
    if (argc == 2 && strcmp(argv[1], HOTWARM_RESUME_NAME) == 0)
        return hotwarm_resume_main();
    agent = argc > 1 ? find(argv[1]) : NULL;
    if (agent != NULL && argc > 2 && strcmp(argv[2], "manual") == 0) {
        ocf_manual(agent, stdout);
        return OCF_SUCCESS;
    }
    if (agent != NULL)
        return run(agent, argc - 1, argv + 1);
    return tell(argc > 1 ? argv[1] : "");
}
