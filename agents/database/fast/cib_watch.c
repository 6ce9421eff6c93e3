#include "agents/database/fast/cib_watch.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * Pacemaker's header has inline code with conversions that our warnings forbid.
 */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wconversion"
#pragma GCC diagnostic ignored "-Wsign-conversion"
#include <crm/cib.h>
#pragma GCC diagnostic pop

#include "agents/common/library.h"
#include "agents/database/fast/priority.h"
#include "agents/database/fast/xml.h"
#include "build-config.h"
#include "lib/deadman.h"

/* configure finds the version that the header belongs to. */
#ifndef HOTWARM_CIB_LIBRARY
#define HOTWARM_CIB_LIBRARY "libcib.so"
#endif

enum { WATCH_NICE = 10, RETRY_S = 1, UNUSABLE_S = 60, WHY_BYTES = 200 };

/* A new version of the configuration, or a node that has joined. Other changes of the status do
 * not count: a failover makes many, and a simulation would take processor time from it. */
#define CHANGES                                                                \
    "//diff/version[source/@epoch != target/@epoch or "                        \
    "source/@admin_epoch != target/@admin_epoch] | "                           \
    "//diff//change-attr[@name='join' and @value='member'] | "                 \
    "//diff/change[@operation='create']//node_state[@join='member']"

#define CIB(F) F(cib_new) F(g_main_context_iteration) F(g_timeout_add)

/* The line for CIB_WATCH_DRIFT. */
#define DRIFT "~"

static struct {
    CIB(LIBRARY_MEMBER)
} library;

/* Whether the CIB has changed since the last on_period. libcib's callback has no context. */
static bool has_drifted;

/* An empty line is a change. The first one says why the child cannot work. */
static void say(const char *text)
{
    if (dprintf(STDOUT_FILENO, "%s\n", text) < 0)
        _exit(EXIT_FAILURE);
}

static void on_notification(const char *event, xmlNode *message)
{
    (void)event;
    if (xml_find(message, CHANGES, NULL, NULL) > 0)
        say("");
    else
        has_drifted = true;
}

/* A rule with a date changes its result without a change of the CIB. */
static gboolean on_period(gpointer context)
{
    cib_t *cib = context;

    deadman_arm(2 * CIB_WATCH_PERIOD_MS);
    if (has_drifted || cib->cmds->query(cib, "//date_expression", NULL,
                                        cib_xpath | cib_sync_call) != -ENXIO)
        say(DRIFT);
    has_drifted = false;
    return TRUE;
}

static void on_disconnection(void *context)
{
    (void)context;
    _exit(EXIT_SUCCESS);
}

static void watch(bool reports)
{
    static const struct library_function functions[] = {
        CIB(LIBRARY_FUNCTION){0}};
    char why[WHY_BYTES] = "";
    cib_t *cib = NULL;

    if (xml_begin(why, sizeof why) &&
        library_open(HOTWARM_CIB_LIBRARY, "package pacemaker", functions, why,
                     sizeof why) != NULL)
        cib = library.cib_new();
    if (reports)
        say(why);
    if (cib == NULL) {
        sleep(UNUSABLE_S); /* the parent starts the next one at once */
        return;
    }
    priority_leave(WATCH_NICE);
    while (cib->cmds->signon(cib, "hotwarm-cib", cib_command) != 0)
        sleep(RETRY_S);
    /* Pacemaker 3 has no public macro for the event's name. */
    if (cib->cmds->set_connection_dnotify(cib, on_disconnection) != 0 ||
        cib->cmds->add_notify_callback(cib, "cib_diff_notify",
                                       on_notification) != 0)
        return;
    say("");
    deadman_arm(2 * CIB_WATCH_PERIOD_MS);
    library.g_timeout_add(CIB_WATCH_PERIOD_MS, on_period, cib);
    for (;;)
        library.g_main_context_iteration(NULL, TRUE);
}

/* Reads no further than the first line. */
static bool is_ready(int fd, char *why, size_t why_size)
{
    size_t len = 0;
    char byte = '\0';

    while (read(fd, &byte, 1) == 1 && byte != '\n' && len + 1 < why_size)
        why[len++] = byte;
    why[len] = '\0';
    if (len == 0 && byte != '\n')
        snprintf(why, why_size, "cannot start the process hotwarm-cib");
    return why[0] == '\0';
}

int cib_watch_start(char *why, size_t why_size)
{
    pid_t parent = getpid();
    int ends[2] = {-1, -1};

    if (pipe2(ends, O_CLOEXEC) == 0 && fork() == 0) {
        prctl(PR_SET_NAME, "hotwarm-cib");
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() == parent && dup2(ends[1], STDOUT_FILENO) >= 0 &&
            syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0) == 0)
            watch(why != NULL);
        _exit(EXIT_FAILURE);
    }
    close(ends[1]);
    if (why == NULL || is_ready(ends[0], why, why_size))
        return ends[0];
    close(ends[0]);
    return -1;
}

enum cib_watch_news cib_watch_read(int fd)
{
    char lines[256] = "\n";

    if (read(fd, lines + 1, sizeof lines - 2) <= 0)
        return CIB_WATCH_ENDED;
    return strstr(lines, "\n\n") != NULL ? CIB_WATCH_CHANGE : CIB_WATCH_DRIFT;
}
