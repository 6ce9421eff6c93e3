#include "agents/database/redis/server/refusal.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static const char UNREADABLE[] =
    "the server's user cannot read it: chown it to that user";

/* Causes for which the server does not quote a line of its configuration. The first match
 * counts. Without `advice`, the server's own line follows the setting. */
static const struct {
    const char *phrase, *setting, *advice;
} causes[] = {
    {"Can't open the log file", "logfile", NULL},
    {"can't open config file", "include", NULL},
    {" failed to load: ", "loadmodule", NULL},
    {"Can't load module from", "loadmodule", NULL},
    {"Module Configuration detected", "loadmodule",
     "a setting with a dot in its name belongs to no loaded module"},
    {"with users defined in", "aclfile",
     "move the user lines of the configuration into that file"},
    {"because of ACL errors", "aclfile", "it is unreadable or has an error"},
    {"Error loading ACL rule", "user",
     "it names an unknown command or category"},
    {"No tls-cert-file", "tls-cert-file", "it is not set"},
    {"No tls-key-file", "tls-key-file", "it is not set"},
    {"Either tls-ca-cert-file", "tls-ca-cert-file", "it is not set"},
    {"Failed to load certificate", "tls-cert-file", NULL},
    {"Failed to load private key", "tls-key-file", NULL},
    {"Failed to configure CA", "tls-ca-cert-file", NULL},
    {"Failed to load DH", "tls-dh-params-file", NULL},
    {"Invalid tls-protocols", "tls-protocols", NULL},
    {"Failed to configure ciphersuites", "tls-ciphersuites", NULL},
    {"Failed to configure ciphers", "tls-ciphers", NULL},
    {"Failed to configure LOCALE", "locale-collate", NULL},
    {"Could not create server TCP", "port or bind_address", NULL},
    {"Failed opening Unix socket", "rundir", NULL},
    {"is not enough for", "maxclients", NULL},
    {"configured to handle more than", "databases",
     "the data use more databases than that"},
    {"Can't handle RDB format version", "bin",
     "a newer or different server wrote the data: install that one"},
    {"Wrong signature", "dbfilename",
     "the file is damaged, or a newer or different server wrote it"},
    {"Bad file format reading", "appendonly",
     "the file is damaged, or a newer or different server wrote it"},
    {"module data I can't load", "loadmodule",
     "the data need a module that is not loaded"},
    {"Unknown command '", "loadmodule or rename-command",
     "the append-only file has a command that the server lacks"},
    {"loading the DB: Permission denied", "dbfilename", UNREADABLE},
    {"for reading: Permission denied", "appenddirname", UNREADABLE},
    {"aof-load-truncated", "aof-load-truncated",
     "the append-only file is incomplete: see the server's log"},
    {"Can't open the append-only", "appenddirname", NULL},
    {"Fatal error", "its data", NULL},
};

static int line_length(const char *line)
{
    return (int)strcspn(line, "\r\n");
}

/* The line around `at`, without the process ID and time that precede "# " in the log. With Valkey's other
 * log formats, the message is the last field, in quotes. */
static const char *message_of(const char *output, const char *at, int *len)
{
    static const char *const marks[] = {"\"message\":\"", " message=\"", " # "};
    const char *line = at;

    while (line > output && line[-1] != '\n')
        line--;
    *len = line_length(line);
    for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++) {
        const char *mark =
            memmem(line, (size_t)(at - line) + 1, marks[i], strlen(marks[i]));

        if (mark == NULL)
            continue;
        line = mark + strlen(marks[i]);
        *len = line_length(line);
        const char *end = memrchr(line, '"', (size_t)*len);

        if (line[-1] == '"' && end != NULL)
            *len = (int)(end - line);
        break;
    }
    return line;
}

/* Whether the server did not get as far as to recognize the line's first word. That word may
 * then be a password that was wrapped onto its own line. */
static bool is_unrecognized(const char *reason)
{
    static const char *const reasons[] = {"Bad directive", "Unbalanced quotes",
                                          "Module config"};

    for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
        if (strncmp(reason, reasons[i], strlen(reasons[i])) == 0)
            return true;
    }
    return false;
}

/* The length of `reason` up to its first quotation from `line`. The server quotes the
 * rules of a user after it has resolved their escapes, so any quotation counts there. */
static int unquoted_length(const char *reason, const char *line)
{
    const bool is_user = strncasecmp(line, "user", 4) == 0;
    int len = line_length(reason);

    for (int i = 0; i + 1 < len; i++) {
        if (reason[i] == ' ' && reason[i + 1] == '\'' &&
            (is_user || memmem(line, (size_t)line_length(line), reason + i + 2,
                               strcspn(reason + i + 2, "'\r\n")) != NULL))
            return i;
    }
    return len;
}

/* The reason follows the quoted line, and its number precedes it. Redis 8 takes an unknown
 * directive for a module's, and reports it later without either. */
static void explain_quoted(const char *output, const char *line, char *why,
                           size_t size)
{
    static const char label[] = "configuration file, at line ";
    const char *reason = line + line_length(line);
    const char *at = strstr(output, label);
    unsigned long number;

    if (at == NULL) {
        snprintf(why, size,
                 "neither the server nor a module knows one of the settings: "
                 "see its log or the journal");
        return;
    }
    number = strtoul(at + strlen(label), NULL, 10);
    reason += strspn(reason, "\r\n");
    if (is_unrecognized(reason))
        snprintf(why, size, "line %lu of the configuration: %.*s", number,
                 unquoted_length(reason, line), reason);
    else
        snprintf(why, size, "%.*s in line %lu: %.*s",
                 (int)strcspn(line, " \t'\r\n"), line, number,
                 unquoted_length(reason, line), reason);
}

bool redis_refusal_explain(const char *output, char *why, size_t size)
{
    static const char quote[] = ">>> '";
    const char *at = strstr(output, quote);

    if (at != NULL) {
        explain_quoted(output, at + strlen(quote), why, size);
        return true;
    }
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        at = strstr(output, causes[i].phrase);
        if (at == NULL)
            continue;
        const char *text = causes[i].advice;
        int len = INT_MAX;

        if (text == NULL)
            text = message_of(output, at, &len);
        snprintf(why, size, "%s: %.*s", causes[i].setting, len, text);
        return true;
    }
    return false;
}
