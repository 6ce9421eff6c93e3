#include "tools/setup/former_nodes.h"

#include <dlfcn.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/*
 * Pacemaker's header has inline code with conversions that our warnings forbid.
 */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wconversion"
#pragma GCC diagnostic ignored "-Wsign-conversion"
#include <crm/crm.h>

#include <crm/common/ipc_controld.h>
#pragma GCC diagnostic pop

#include "build-config.h"
#include "lib/ocf.h"
#include "tools/facts/cluster.h"
#include "tools/facts/corosync.h"
#include "tools/facts/run.h"
#include "tools/output/report.h"

/* It brings libcrmcommon along, which other commands do not need. */
#ifndef HOTWARM_CIB_LIBRARY
#define HOTWARM_CIB_LIBRARY "libcib.so"
#endif
#define FUNCTION(name) (__extension__(__typeof__(name) *) dlsym(library, #name))

enum { PAUSE_MS = 100 };

/*
 * The second request only serves to wait: the controller answers it after it
 * has passed the purge on to all nodes.
 */
static bool send_purge(const char *name)
{
    void *library = dlopen(HOTWARM_CIB_LIBRARY, RTLD_NOW);
    pcmk_ipc_api_t *api = NULL;

    return library != NULL &&
           FUNCTION(pcmk_new_ipc_api)(&api, pcmk_ipc_controld) == 0 &&
           FUNCTION(pcmk_connect_ipc)(api, pcmk_ipc_dispatch_sync) == 0 &&
           FUNCTION(pcmk_ipc_purge_node)(api, name, 0) == 0 &&
           FUNCTION(pcmk_controld_api_node_info)(api, 0) == 0;
}

/* In a child, because the library can block indefinitely. */
static bool purge(const char *name)
{
    const pid_t pid = fork();
    int status;

    if (pid == 0) {
        signal(SIGALRM, SIG_DFL);
        alarm(RUN_ASK_MS / 1000);
        _exit(send_purge(name) ? EXIT_SUCCESS : EXIT_FAILURE);
    }
    return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

/* The controller's nodes that are no members: the ID for each name. NULL: it does not answer. */
static json_t *read_absent(void)
{
    char *text, *rest, id[16], name[256], state[16];
    json_t *names = run_tool((const char *[]){"crm_node", "--list", NULL},
                             RUN_ASK_MS, &text) == 0
                        ? json_object()
                        : NULL;

    for (rest = text; names != NULL && rest != NULL;) {
        const int count =
            sscanf(strsep(&rest, "\n"), "%15[0-9]%*1[ ]%255[^ ] %15s", id, name,
                   state);

        if (count == 2 || (count == 3 && strcmp(state, "member") != 0))
            json_object_set_new(names, name, json_integer(atoll(id)));
    }
    free(text);
    return names;
}

static bool await_purge(const char *name)
{
    for (const uint64_t until_ms = ocf_now_ms() + RUN_ASK_MS;
         ocf_now_ms() < until_ms; poll(NULL, 0, PAUSE_MS)) {
        json_t *names = read_absent();
        const bool gone = names != NULL && json_object_get(names, name) == NULL;

        json_decref(names);
        if (gone)
            return true;
    }
    return false;
}

int former_nodes_forget(const json_t *cluster)
{
    json_t *names = read_absent();
    int code = COMMAND_GOOD;

    if (names == NULL)
        return report_failure(COMMAND_NO_CLUSTER,
                              "Pacemaker does not answer on this node");
    TREE_EACH (node, cluster, "nodes")
        json_object_del(names, tree_get_text(node, "name"));
    TREE_EACH (name, cluster, "removed")
        json_object_set_new(names, json_string_value(name), json_integer(0));
    for (void *at = json_object_iter(names); at != NULL && code == COMMAND_GOOD;
         at = json_object_iter_next(names, at)) {
        const char *name = json_object_iter_key(at);
        const uint64_t id =
            (uint64_t)json_integer_value(json_object_iter_value(at));

        /*
         * Corosync lists this node, so it has joined since `cluster` was read.
         * It may need fencing, and must not be purged.
         */
        if (id != 0 &&
            *corosync_address(json_object_get(cluster, "corosync"), id) != '\0')
            continue;
        if (!purge(name) || !await_purge(name) ||
            run_tool(
                (const char *[]){"crm_node", "--force", "--remove", name, NULL},
                RUN_ASK_MS, NULL) != 0)
            code = report_failure(
                COMMAND_FAILED,
                "Pacemaker has not forgotten %s, and would wait for its "
                "fencing after a restart: repeat the command",
                name);
    }
    json_decref(names);
    return code;
}
