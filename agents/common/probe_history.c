#include "agents/common/probe_history.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/cib.h"
#include "agents/common/paths.h"
#include "agents/common/runfile.h"
#include "lib/ocf.h"

enum { DELETE_MS = 1500 }; /* an action keeps 2 s of its time-out in reserve */

#define RESTORING_FEATURE_SET "3.18"

bool probe_history_is_editable(void)
{
    const char *features = getenv("OCF_RESKEY_crm_feature_set");

    return features == NULL || strverscmp(features, RESTORING_FEATURE_SET) < 0;
}

void probe_history_delete(void)
{
    if (!probe_history_is_editable())
        return;
    cib_delete("/cib/status//lrm_resource[@provider='hotwarm']/lrm_rsc_op"
               "[@id=concat(../@id, '_last_failure_0')][@operation='monitor']"
               "[@interval=0][@op-status=0][@rc-code=0 or @rc-code=8]"
               "[not(@op-restart-digest)]"
               "[@call-id=../lrm_rsc_op[@op-restart-digest]/@call-id]",
               ocf_now_ms() + DELETE_MS);
}

void probe_history_note(const char *action, int code)
{
    const char *resource = getenv("OCF_RESOURCE_INSTANCE");
    char path[PATH_MAX];

    if (strcmp(action, "monitor") != 0 || resource == NULL ||
        strchr(resource, '/') != NULL ||
        getenv("OCF_RESKEY_CRM_meta_on_node") == NULL)
        return;
    snprintf(path, sizeof path, "%s/%s.probed", paths_run_dir(), resource);
    if (code != OCF_SUCCESS && code != OCF_RUNNING_PROMOTED)
        return;
    if (ocf_meta("interval", 0) == 0)
        runfile_write(path, "", 0);
    else if (unlink(path) == 0)
        probe_history_delete();
}
