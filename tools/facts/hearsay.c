#include "tools/facts/hearsay.h"

#include <regex.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/mem.h"

#define WITHHELD "(a command is left out; see that node's log)"

#define VERB "(type|run|execute)( this| there| here| as root)*"
#define WORD "[[:alnum:]_][[:alnum:]_.'-]*"

/* The command begins with the group INVITED or NAMED. */
static const char CUE[] =
    "(\\b" VERB ": +|(^[a-z_]+|[,.;]|\\bor|\\bfirst|\\bthen) " VERB
    ":? +|\\band type +|(^| )\\$ +)([^ 0-9\"=])|"
    "(^|[ \"'`(])(hotwarm [a-z-]|pcs |sudo )";
enum { INVITED = 8, NAMED = 10, GROUPS };

/* What agents advise, up to the end of its clause. */
/* clang-format off */
static const char HARMLESS[] = "^("
    "hotwarm( " WORD "| --(back|check|finish|full|replace|to))+|"
    "pcs (status|cluster authkey corosync)|"
    "pcs resource (cleanup|refresh|restart)( " WORD ")*|"
    "pcs resource update " WORD " (copy_in_place=true|delayed=|nofailover=|pgdata=DIR)|"
    "apt install pgbackrest|"
    "pgbackrest( --(stanza|repo)=" WORD ")* info --set=" WORD "|"
    "KILL [0-9]+|SET GLOBAL read_only=0|STOP (SLAVE|REPLICA) there|"
    "SET GLOBAL replicate_[a-z_]+=''|CHANGE REPLICATION FILTER [a-z_]+=\\(\\)"
    ")($|[,.:)\"]( |$)| \\(|; ([a-z]+:|the |it |or[ ,]))";
/* clang-format on */

struct patterns {
    regex_t cue, harmless;
};

static const struct patterns *patterns(void)
{
    static struct patterns all;
    static bool compiled;

    if (!compiled && (regcomp(&all.cue, CUE, REG_EXTENDED | REG_ICASE) != 0 ||
                      regcomp(&all.harmless, HARMLESS, REG_EXTENDED) != 0))
        abort();
    compiled = true;
    return &all;
}

/* NULL: it has none but harmless ones. */
static const char *find_command(const char *line)
{
    regmatch_t found[GROUPS];

    for (int flags = 0;
         regexec(&patterns()->cue, line, GROUPS, found, flags) == 0;
         flags = REG_NOTBOL) {
        line += found[found[NAMED].rm_so >= 0 ? NAMED : INVITED].rm_so;
        if (regexec(&patterns()->harmless, line, 0, NULL, 0) != 0)
            return line;
        line++;
    }
    return NULL;
}

char *hearsay_copy(const char *lines)
{
    char *all = mem_copy(lines, strlen(lines) + 1);
    struct buf kept = {0};

    for (char *rest = all; rest != NULL;) {
        const char *line = strsep(&rest, "\n"), *command = find_command(line);

        buf_printf(
            &kept, "%.*s%s%s",
            (int)(command != NULL ? (size_t)(command - line) : strlen(line)),
            line, command != NULL ? WITHHELD : "", rest != NULL ? "\n" : "");
    }
    free(all);
    return buf_text(&kept);
}

void hearsay_filter(char *lines, size_t size)
{
    char *kept = hearsay_copy(lines);

    snprintf(lines, size, "%s", kept);
    free(kept);
}
