#include "agents/common/callback.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/runfile.h"

bool callback_load(const char *path, struct buf *text)
{
    return runfile_read(path, text) == 0 && text->len > 0 &&
           text->data[text->len - 1] == '\0';
}

static bool is_about_one_action(const char *variable)
{
    static const char *const prefixes[] = {
        "OCF_RESKEY_CRM_meta_timeout=", "OCF_RESKEY_CRM_meta_name=",
        "OCF_RESKEY_CRM_meta_interval=", "OCF_CHECK_LEVEL="};

    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        if (strncmp(variable, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    }
    return false;
}

int callback_store(const char *path, const struct buf *text)
{
    struct buf old = {0};
    char fresh[PATH_MAX];
    int rc = EALREADY;

    snprintf(fresh, sizeof fresh, "%s~", path);
    if (!callback_load(path, &old) || old.len != text->len ||
        memcmp(old.data, text->data, old.len) != 0)
        rc = runfile_write(fresh, text->data, text->len);
    buf_free(&old);
    return rc == 0 && rename(fresh, path) != 0 ? errno : rc;
}

/* Pacemaker passes the variables in no fixed order. */
static int by_text(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* The file has the agent's name and then each variable. */
int callback_save(const struct ocf *ocf, const char *path)
{
    struct buf text = {0};
    size_t count = 0;
    int rc;

    while (environ[count] != NULL)
        count++;
    qsort(environ, count, sizeof *environ, by_text);
    buf_bytes(&text, ocf_agent_name(ocf), strlen(ocf_agent_name(ocf)) + 1);
    for (size_t i = 0; i < count; i++) {
        if (!is_about_one_action(environ[i]))
            buf_bytes(&text, environ[i], strlen(environ[i]) + 1);
    }
    rc = callback_store(path, &text);
    buf_free(&text);
    return rc;
}

static void become(const char *path, const char *action, const char *variable,
                   int output)
{
    int null = open("/dev/null", O_RDWR | O_CLOEXEC);
    struct buf text = {0};
    sigset_t none;

    sigemptyset(&none);
    if (sigprocmask(SIG_SETMASK, &none, NULL) != 0 || null < 0 ||
        dup2(output >= 0 ? output : null, STDOUT_FILENO) < 0 ||
        dup2(null, STDIN_FILENO) < 0 || dup2(null, STDERR_FILENO) < 0 ||
        !callback_load(path, &text) || clearenv() != 0)
        return;
    char *agent = (char *)text.data;
    for (size_t at = strlen(agent) + 1; at < text.len;
         at += strlen(agent + at) + 1)
        putenv(agent + at);
    /* Nobody reads its standard error. */
    const char *facility = getenv("HA_LOGFACILITY");
    if (facility == NULL || strcmp(facility, "none") == 0)
        setenv("HA_LOGFACILITY", "daemon", 1);
    if (variable != NULL)
        putenv(strdup(variable));
    /* This also works after an upgrade has replaced the file. */
    execl("/proc/self/exe", agent, action, (char *)NULL);
}

pid_t callback_start(const char *path, const char *action, const char *variable,
                     int output)
{
    pid_t pid = fork();

    if (pid == 0) {
        become(path, action, variable, output);
        _exit(access(path, F_OK) != 0 ? OCF_SUCCESS : OCF_ERR_INSTALLED);
    }
    return pid;
}
