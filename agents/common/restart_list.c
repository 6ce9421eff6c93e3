#include "agents/common/restart_list.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/cib.h"
#include "agents/common/launch.h"
#include "agents/common/paths.h"
#include "agents/common/probe_history.h"
#include "agents/common/runfile.h"
#include "lib/places.h"

enum { SCRIPT_MS = 2000 }; /* what an action keeps of its time-out in reserve */

/* $1: the new list. Pacemaker calculates one digest for all entries of an instance, so there must be
 * only one. The change would abort a transition. */
static const char script[] =
    "export LC_ALL=C\n"
    "digest() {\n"
    "  { printf ' <parameters'\n"
    "    for name in $(printf '%s\\n' $1 | sort); do\n"
    "      printenv OCF_RESKEY_$name | sed \"s/&/\\&amp;/g; s/'/\\&apos;/g\n"
    "        s/</\\&lt;/g; s/>/\\&gt;/g; s/\\\"/\\&quot;/g\n"
    "        s/.*/ $name=\\\"&\\\"/\"\n"
    "    done | tr -d '\\n'; echo '/>'; } | md5sum | cut -c 1-32\n"
    "}\n"
    "entry=\"//node_state[@uname='$OCF_RESKEY_CRM_meta_on_node']"
    "//lrm_resource[@id='$OCF_RESOURCE_INSTANCE']"
    "[count(*[@op-force-restart])=1]/*[@op-force-restart]"
    "[normalize-space(@op-force-restart)!=normalize-space('$1')]"
    "[@op-status=0][@rc-code=0 or @rc-code=8]\"\n"
    "old=$(cibadmin --query --xpath \"$entry\") || exit\n"
    "old=${old#*op-force-restart=\\\"}\n"
    "entry=\"$entry[@op-restart-digest='$(digest \"${old%%\\\"*}\")']\"\n"
    "new=\"<lrm_rsc_op id='${OCF_RESOURCE_INSTANCE}_last_0'\n"
    "  op-force-restart='$1' op-restart-digest='$(digest \"$1\")'/>\"\n"
    "{ " CIB_SETTLED_SCRIPT "; } &&\n"
    "cibadmin --modify --xpath \"$entry\" --xml-text \"$new\"\n";

static void correct(const struct ocf_agent *agent)
{
    struct buf list = {0};
    struct launch launch;

    buf_printf(&list, " ");
    for (size_t i = 0; i < agent->param_count; i++) {
        if (!ocf_is_reloadable(&agent->params[i]))
            buf_printf(&list, "%s ", agent->params[i].name);
    }
    const char *const argv[] = {
        "/usr/bin/env", "timeout", "--signal=KILL", "1.8", "sh", "-c",
        script,         "sh",      buf_text(&list), NULL};

    if (launch_start(&launch, (char *const *)argv) == 0)
        launch_finish(&launch, ocf_now_ms() + SCRIPT_MS);
    buf_free(&list);
}

void restart_list_tend(const struct ocf_agent *agent, const char *action)
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");
    char path[PATH_MAX], unused[OCF_REASON_MAX];

    if (!ocf_defers_changes(agent) || resource == NULL ||
        strchr(resource, '/') != NULL ||
        getenv("OCF_RESKEY_crm_feature_set") == NULL ||
        !probe_history_is_editable())
        return;
    snprintf(path, sizeof path, "%s/%s.described", paths_run_dir(), resource);
    if (strcmp(action, "start") == 0 &&
        places_run_dir(paths_run_dir(), unused, sizeof unused) == 0)
        runfile_write(path, "", 0);
    else if (strcmp(action, "stop") == 0)
        unlink(path);
    else if (strcmp(action, "monitor") == 0 && ocf_meta("interval", 0) > 0 &&
             access(path, F_OK) != 0)
        correct(agent);
}
