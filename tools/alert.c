/* hotwarm-alert: an alert agent. Writes what Pacemaker does into the node's history, where
 * `hotwarm history` finds it, and into the journal.
 *
 * Pacemaker runs it as hacluster: on all nodes for nodes and fencing, and for an action on the
 * node where that ran. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/journal.h"
#include "lib/usage.h"
#include "lib/version.h"

static const char HELP[] =
    "usage: hotwarm-alert\n"
    "\n"
    "An alert agent that Pacemaker runs. It writes lost and fenced nodes and "
    "the\n"
    "actions of resources into the journal, and for hotwarm history "
    "into\n" EVENT_ALERT_FILE ". Set it up once in a cluster:\n"
    "\n"
    "    pcs alert create id=hotwarm path=" HOTWARM_ALERT "\n"
    "\n"
    "A recipient, if there is one, is the path of another file to write to.\n";

static const char *alert_value(const char *name)
{
    char variable[64];

    snprintf(variable, sizeof variable, "CRM_alert_%s", name);
    const char *value = getenv(variable);
    return value == NULL ? "" : value;
}

static bool is(const char *name, const char *value)
{
    return strcmp(alert_value(name), value) == 0;
}

static bool of_resource(struct event *event)
{
    bool good = is("rc", alert_value("target_rc")) && is("status", "0");
    bool degraded = is("status", "0") && (is("rc", "190") || is("rc", "191"));

    /*
     * Probes are left out, because "not running" is no failure there. So is a
     * cancelled monitor (status 1): Pacemaker cancels one before each change of
     * the role, and before each stop.
     */
    if (is("task", "notify") || is("status", "1") ||
        (is("task", "monitor") && (good || is("interval", "0"))))
        return false;
    if (degraded)
        event_make(event, EVENT_ACTION, "%s of %s reports that it is degraded",
                   alert_value("task"), alert_value("rsc"));
    else if (good)
        event_make(event, EVENT_ACTION, "%s of %s took %s ms",
                   alert_value("task"), alert_value("rsc"),
                   alert_value("exec_time"));
    else
        event_make(event, EVENT_ACTION_FAILED, "%s of %s has failed: %s",
                   alert_value("task"), alert_value("rsc"),
                   alert_value("desc"));
    event_add(event, "resource", alert_value("rsc"));
    event_add(event, "action", alert_value("task"));
    event_add(event, "code", alert_value("rc"));
    return true;
}

/* Returns false if the alert is not worth recording. */
static bool describe(struct event *event)
{
    if (is("kind", "resource"))
        return of_resource(event);
    if (is("kind", "node") && is("desc", "member"))
        event_make(event, EVENT_NODE_JOINED, "%s has joined the cluster",
                   alert_value("node"));
    else if (is("kind", "node"))
        event_make(event, EVENT_NODE_LOST, "%s has left the cluster",
                   alert_value("node"));
    else if (!is("kind", "fencing") ||
             strncmp(alert_value("desc"), "Operation on ", 13) == 0)
        return false;
    else if (is("rc", "0"))
        event_make(event, EVENT_FENCED, "%s was fenced", alert_value("node"));
    else
        event_make(event, EVENT_FENCING_FAILED, "%s could not be fenced: %s",
                   alert_value("node"), alert_value("desc"));
    event_add(event, "target", alert_value("node"));
    return true;
}

int main(int argc, char **argv)
{
    const char *path = alert_value("recipient")[0] == '/'
                           ? alert_value("recipient")
                           : EVENT_ALERT_FILE;
    struct buf line = {0};
    struct event event;

    if (usage_told(argc, argv, "hotwarm-alert", version_text, HELP))
        return 0;
    if (is("kind", "")) {
        fprintf(stderr,
                "hotwarm-alert: Pacemaker runs this program%s%.100s; see "
                "hotwarm-alert --help\n",
                argc > 1 ? ", without " : "", argc > 1 ? argv[1] : "");
        return 2;
    }
    if (!describe(&event))
        return 0;
    if (!is("timestamp_epoch", ""))
        event.at_ms =
            strtoull(alert_value("timestamp_epoch"), NULL, 10) * 1000 +
            strtoull(alert_value("timestamp_usec"), NULL, 10) / 1000;
    journal_send("Pacemaker", &event);
    event_print(&event, &line);
    int rc = event_store(path, &line);
    buf_free(&line);
    if (rc != 0)
        fprintf(stderr, "hotwarm-alert: cannot write to %s: %s\n", path,
                strerror(rc));
    return rc == 0 ? 0 : 1;
}
