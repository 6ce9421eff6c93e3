#include "agents/database/actions/missed_change.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/cib.h"
#include "agents/common/paths.h"
#include "agents/database/actions/role.h"
#include "lib/buf.h"

enum { XML_BYTES = 1024 };

/* Defaults are left out, because an upgrade may add or change some. */
static void list_values(const struct ocf *ocf, char path[PATH_MAX],
                        struct buf *text)
{
    const struct ocf_agent *agent = ocf_agent_of(ocf);

    snprintf(path, PATH_MAX, "%s/%s.started", paths_run_dir(),
             ocf_instance(ocf));
    for (size_t i = 0; i < agent->param_count; i++) {
        if ((agent->params[i].flags & OCF_RELOADABLE) == 0 && ocf_given(ocf, i))
            buf_printf(text, "%s=%s\n", agent->params[i].name,
                       ocf_text(ocf, i));
    }
    buf_u8(text, 0);
}

void missed_change_note(const struct ocf *ocf, bool started)
{
    char path[PATH_MAX];
    struct buf given = {0};

    list_values(ocf, path, &given);
    unlink(path);
    if (started)
        callback_store(path, &given);
    buf_free(&given);
}

void missed_change_report(const struct ocf *ocf)
{
    const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
    char path[PATH_MAX], xpath[XML_BYTES], entry[XML_BYTES];
    struct buf given = {0}, started = {0};
    bool differs;

    list_values(ocf, path, &given);
    differs =
        node != NULL &&
        !node_list_has(getenv("OCF_RESKEY_CRM_meta_notify_stop_uname"), node) &&
        callback_load(path, &started) &&
        strcmp((char *)given.data, (char *)started.data) != 0;
    if (differs && role_is_held(ocf)) {
        if (ocf_meta("interval", 0) == 0)
            ocf_log(ocf, LOG_WARNING,
                    "parameters have changed since the start: type hotwarm "
                    "restart %s",
                    ocf_instance(ocf));
    } else if (differs) {
        snprintf(xpath, sizeof xpath,
                 "//node_state[@uname='%s']//lrm_rsc_op[@id='%s_last_0']"
                 "[@operation='demote'][@op-status=0][@rc-code=0]",
                 node, ocf_instance(ocf));
        snprintf(entry, sizeof entry,
                 "<lrm_rsc_op id='%s_last_0' operation='start' "
                 "op-restart-digest='outdated'/>",
                 ocf_instance(ocf));
        if (cib_modify(xpath, entry, ocf_part_ms(ocf, 1, 10)) == CIB_FOUND)
            ocf_log(ocf, LOG_NOTICE,
                    "parameters have changed since the start: Pacemaker will "
                    "restart this server");
    }
    buf_free(&given);
    buf_free(&started);
}
