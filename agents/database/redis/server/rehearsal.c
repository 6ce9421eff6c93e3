#include "agents/database/redis/server/rehearsal.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/argv.h"
#include "agents/common/as_user.h"
#include "agents/common/launch.h"
#include "agents/database/redis/server/param.h"
#include "agents/database/redis/server/paths.h"
#include "agents/database/redis/server/refusal.h"

enum { OUTPUT_BYTES = 65536, PLACE_BYTES = 140 };

/* --- the place of an error --- */

/* How well a directive fits `evidence`, the server's output or the agent's reason. 0: not at all. */
static int rate(const char *place, const char *line, const char *directive,
                const char *evidence)
{
    const char *number = memrchr(place, ' ', strcspn(place, "\n"));
    char name[64], value[REDIS_SETTING_BYTES], quote[REDIS_SETTING_BYTES + 64];
    const char *text = line + (*line == '#');
    int len = (int)strcspn(text, "\n");

    while (len > 0 && strchr(" \t", text[len - 1]) != NULL)
        len--;
    snprintf(quote, sizeof quote, "at line %d\n>>> '%.*s", atoi(number),
             len < 200 ? len : 200, text);
    if (strstr(evidence, quote) != NULL)
        return 5;
    if (strstr(evidence, strchr(quote, '>')) != NULL)
        return 4;
    if (!redis_config_next_argument(&text, name, sizeof name) ||
        !redis_config_next_argument(&text, value, sizeof value))
        return 0;
    if (strcasecmp(name, directive) != 0)
        return strchr(name, '.') != NULL &&
                       strstr(evidence, "Module Configuration") != NULL
                   ? 3
                   : 0;
    snprintf(quote, sizeof quote, "'%s'", value);
    return strstr(evidence, quote) != NULL       ? 3
           : strcasestr(evidence, value) != NULL ? 2
                                                 : 1;
}

/*
 * Finds the file and line of an error. The server names only a line without its
 * file, or only the setting.
 */
static void find_place(struct redis_rehearsal *rehearsal, const char *directive,
                       const char *evidence, char place[PLACE_BYTES])
{
    int best = 1;

    snprintf(place, PLACE_BYTES, "%s", rehearsal->path);
    for (const char *at = buf_text(&rehearsal->flat), *line; *at != '\0';
         at = strchr(line, '\n') + 1) {
        line = strchr(at, '\n') + 1;
        const int fit = rate(at, line, directive, evidence);

        if (fit >= best) {
            best = fit;
            snprintf(place, PLACE_BYTES, "%.*s", (int)strcspn(at + 2, "\n"),
                     at + 2);
        }
    }
}

static enum last_good reject(struct redis_rehearsal *rehearsal,
                             const char *directive, const char *evidence,
                             const char *why)
{
    char place[PLACE_BYTES];

    find_place(rehearsal, directive, evidence, place);
    char *fault = rehearsal->fault;
    const size_t size = sizeof rehearsal->fault;

    static const char more[] = " ...";

    if ((size_t)snprintf(fault, size, "%s: %s", place, why) >= size)
        memcpy(memrchr(fault, ' ', size - strlen(more)), more, sizeof more);
    return LAST_GOOD_REJECTED;
}

enum last_good redis_rehearsal_reject(struct redis_rehearsal *rehearsal,
                                      const char *directive, const char *why)
{
    const size_t len = strlen(rehearsal->path);

    if (strncmp(why, rehearsal->path, len) == 0 &&
        strncmp(why + len, ": ", 2) == 0)
        why += len + 2;
    return reject(rehearsal, directive, why, why);
}

/*
 * The fault names only the line of the ACL file, because the server's own
 * message may quote a password.
 */
static bool find_acl_error(struct redis_rehearsal *rehearsal,
                           const char *output)
{
    const char *name = rehearsal->config.values[REDIS_SET_ACLFILE];
    const char *at = strstr(output, "because of ACL errors");
    char path[REDIS_PATH_BYTES];
    const char *number;

    if (at == NULL)
        return false;
    snprintf(path, sizeof path, "%s:", name);
    number = strstr(at, path) != NULL ? path : " on line ";
    at = strstr(at, number);
    const int line = at != NULL ? atoi(at + strlen(number)) : 0;

    if (line == 0)
        return false;
    redis_config_path(&rehearsal->config, name, path, sizeof path);
    snprintf(rehearsal->fault, sizeof rehearsal->fault,
             "%.140s line %d: the server rejects this account", path, line);
    return true;
}

static enum last_good read_verdict(struct redis_rehearsal *rehearsal,
                                   const char *output)
{
    char why[REDIS_CONFIG_WHY_BYTES], directive[64] = "";

    if (strstr(output, "loading DB") != NULL ||
        strstr(output, "loading the DB") != NULL)
        return LAST_GOOD_ACCEPTED;
    if (find_acl_error(rehearsal, output))
        return LAST_GOOD_REJECTED;
    if (!redis_refusal_explain(output, why, sizeof why) ||
        sscanf(why, "%63[^ :]", directive) != 1 ||
        strcmp(directive, "rundir") == 0)
        return LAST_GOOD_UNDECIDED;
    const char *rest = strstr(why, ": ");

    return reject(rehearsal, directive, output,
                  rest != NULL && strstr(output, "at line ") != NULL ? rest + 2
                                                                     : why);
}

/* --- the process --- */

static void make_command(const struct redis_rehearsal *rehearsal,
                         struct argv *argv)
{
    static const char *const options[][2] = {{"port", "0"},
                                             {"tls-port", "0"},
                                             {"daemonize", "no"},
                                             {"supervised", "no"},
                                             {"pidfile", ""},
                                             {"logfile", ""},
                                             {"loglevel", "warning"},
                                             {"syslog-enabled", "no"},
                                             {"maxclients", "10"},
                                             {"cluster-enabled", "no"},
                                             {"save", ""},
                                             {"appendonly", "no"},
                                             {"appenddirname", "hotwarm.none"},
                                             {"dbfilename", "."}};
    const char *const words[] = {"/bin/sh", "-c", "exec \"$0\" \"$@\" 2>&1",
                                 redis_paths_binary(rehearsal->ocf),
                                 rehearsal->path};

    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
        argv_add(argv, "%s", words[i]);
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        argv_add(argv, "--%s", options[i][0]);
        argv_add(argv, "%s", options[i][1]);
    }
    /*
     * The rehearsal has no TLS port, so only this option makes the server read the
     * TLS files.
     */
    if (atoi(rehearsal->config.values[REDIS_SET_TLS_PORT]) != 0)
        argv_add_text(argv, "--tls-replication yes");
    /*
     * tls-replication needs a certificate authority, which a server that
     * verifies nobody may lack. So the rehearsal gets a dummy.
     */
    if (atoi(rehearsal->config.values[REDIS_SET_TLS_PORT]) != 0 &&
        strcasecmp(rehearsal->config.values[REDIS_SET_TLS_AUTH], "no") == 0 &&
        !redis_config_replicates_with_tls(&rehearsal->config))
        argv_add_text(argv, "--tls-ca-cert-dir /");
    if (*rehearsal->acl != '\0') {
        argv_add(argv, "--aclfile");
        argv_add(argv, "%s", rehearsal->acl);
    }
}

enum last_good redis_rehearsal_run(struct redis_rehearsal *rehearsal,
                                   uint64_t until_ms)
{
    const struct smallfile_dir rundir = {
        .path = ocf_text(rehearsal->ocf, REDIS_RUNDIR),
        .uid = rehearsal->config.uid,
        .gid = AS_USER_GROUP};
    char output[OUTPUT_BYTES] = "", socket[32];
    enum last_good verdict = LAST_GOOD_UNDECIDED;
    struct argv argv = {0};
    struct launch launch;
    int ends[2];

    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return verdict;
    make_command(rehearsal, &argv);
    /*
     * The server refuses to start unless it listens somewhere, so it gets a
     * socket of its own.
     */
    snprintf(socket, sizeof socket, ".t%d", (int)getpid());
    argv_add(&argv, "--unixsocket");
    argv_add(&argv, "%s/%s", rundir.path, socket);
    rehearsal->ended =
        launch_start_as(&launch, argv.words, rundir.uid, ends[1]) == 0 &&
        launch_finish(&launch, until_ms) && launch.status != 128 + SIGKILL;
    if (rehearsal->ended && read(ends[0], output, sizeof output - 1) > 0)
        verdict = read_verdict(rehearsal, output);
    snprintf(rehearsal->last_line, sizeof rehearsal->last_line, "%s",
             rehearsal->ended ? "it ends without a message"
                              : "no answer in time");
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line != '\0')
            snprintf(rehearsal->last_line, sizeof rehearsal->last_line, "%s",
                     line);
        if (rehearsal->deprecations != NULL &&
            strcasestr(line, "deprecat") != NULL)
            buf_printf(rehearsal->deprecations, "%s\n", line);
    }
    smallfile_remove(&rundir, socket);
    explicit_bzero(output, sizeof output);
    argv_free(&argv);
    close(ends[0]);
    close(ends[1]);
    return verdict;
}
