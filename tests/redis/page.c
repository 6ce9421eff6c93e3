/* page commands|limits: a part of docs/tables/commands.md, made from the code: the list
 * of all commands, or the table of the limits. run-page holds the page against it. */
#include <err.h>
#include <stdio.h>
#include <string.h>

#include "daemon/core/blocked.h"
#include "daemon/frontend/catalog.h"
#include "daemon/frontend/clients_info.h"
#include "daemon/frontend/pubsub.h"
#include "daemon/frontend/session.h"
#include "daemon/keyspace/command.h"
#include "daemon/keyspace/glob.h"
#include "daemon/keyspace/transaction.h"
#include "daemon/shell/resp.h"
#include "daemon/shell/server.h"

/* ---- commands ---- */

static const char *const titles[] = {
    [CATALOG_STRING] = "Strings",
    [CATALOG_GENERIC] = "Keys",
    [CATALOG_HASH] = "Hashes",
    [CATALOG_LIST] = "Lists",
    [CATALOG_TRANSACTIONS] = "Transactions",
    [CATALOG_PUBSUB] = "Messages",
    [CATALOG_CONNECTION] = "Connection",
    [CATALOG_SERVER] = "Server",
    [CATALOG_HOTWARM] = "Locks",
};

static void print_row(const struct catalog_row *row)
{
    printf("- `%s%s%s`", row->name, row->arguments[0] == '\0' ? "" : " ",
           row->arguments);
    /* Only a command that Redis 7 lacks needs its summary. */
    if (strncmp(row->differs, "As in ", 6) == 0 ||
        row->group == CATALOG_HOTWARM)
        printf(": %s. %s", row->summary, row->differs);
    else if (row->differs[0] != '\0')
        printf(". %s", row->differs);
    putchar('\n');
}

static void print_commands(void)
{
    const struct catalog_row *row;

    for (int group = 0; group < CATALOG_GROUPS; group++) {
        printf("%s### %s\n\n", group == 0 ? "" : "\n", titles[group]);
        for (size_t at = 0; (row = catalog_at(at)) != NULL; at++) {
            if ((int)row->group == group)
                print_row(row);
        }
    }
    putchar('\n');
}

/* ---- limits ---- */

static void print_bytes(const char *what, size_t bytes, const char *beyond)
{
    static const char *const units[] = {"bytes", "KiB", "MiB", "GiB"};
    double size = (double)bytes;
    size_t unit = 0;

    for (; unit < 3 && size >= 1024; unit++)
        size /= 1024;
    printf("| %s | %g %s | %s |\n", what, size, units[unit], beyond);
}

static void print_count(const char *what, size_t count, const char *beyond)
{
    printf("| %s | %zu | %s |\n", what, count, beyond);
}

static void print_limits(void)
{
    static const char error[] = "an error; nothing is done";
    static const char closed[] = "an error; the connection is closed";

    printf("| item | maximum | if exceeded |\n|---|---|---|\n");
    print_bytes("a value, a name, or any other argument", CORE_VALUE_MAX,
                error);
    print_bytes("a string that `APPEND` makes", COMMAND_STRING_MAX, error);
    print_count("arguments of a command", COMMAND_ARGS_MAX, error);
    print_count("arguments of `CLIENT`, `COMMAND`, `CONFIG`, `HELLO` or `INFO`",
                SESSION_ARGS_MAX, error);
    print_bytes("total size of a write's arguments, plus 4 bytes each",
                CORE_VALUE_MAX + CORE_COMMAND_ROOM, error);
    print_bytes("a command as it is sent", RESP_COMMAND_MAX, error);
    print_bytes("an inline command", RESP_LINE_MAX, closed);
    print_bytes("a transaction, including its watched keys", TRANSACTION_MAX,
                "an error; `EXEC` does nothing");
    print_bytes("a reply, or all those of a transaction", COMMAND_REPLY_MAX,
                error);
    print_bytes("unread replies to a pipeline; less while other clients have "
                "unread replies",
                SERVER_HELD / 2, "the connection is closed");
    print_bytes("a pattern", GLOB_PATTERN_MAX, error);
    print_count("steps to match a command's patterns; `KEYS`, `SCAN`, `HSCAN` "
                "and `PUBSUB` get 100 more for each name",
                GLOB_STEPS, error);
    print_count("steps to match a channel's name, in equal shares for the "
                "patterns on a node",
                GLOB_STEPS, "that pattern's subscribers are disconnected");
    print_count("patterns that are subscribed to, on a node", PUBSUB_PATTERNS,
                error);
    print_bytes(
        "total size of a blocking command's arguments, plus 32 bytes each",
        BLOCKED_BYTES_MAX, error);
    print_bytes("a client's name", PERSONA_NAME_MAX, error);
    print_count("connections to a replica", SERVER_CLIENTS,
                "an error; refused");
}

int main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "commands") == 0)
        print_commands();
    else if (argc == 2 && strcmp(argv[1], "limits") == 0)
        print_limits();
    else
        errx(2, "usage: %s commands|limits", argv[0]);
    return 0;
}
