#include "tools/help.h"

#include <assert.h>
#include <stdio.h>

#include "lib/version.h"

enum { ROWS_MAX = 256 };

const struct usage_option help_options[HELP_OPTIONS] = {
    [HELP_OUTPUT_AS] =
        {.name = "output-as",
         .value = "FORMAT",
         .text = "Output format. XML and JSON contain the same data.",
         .words = {"text", "xml", "json"},
         .fallback = "text"},
    [HELP_CONFIRM] =
        {.name = "confirm",
         .value = "GROUP",
         .text = "The name of the group or resource a second time. Without "
                 "this option, commands that replace data ask for it."},
    [HELP_STATE_DIR] =
        {.name = "state-dir",
         .value = "DIR",
         .text = "Directory with the replica's data. status GROUP, force and "
                 "reset need it if the resource sets the parameter state_dir.",
         .fallback = "/var/lib/hotwarm/GROUP"},
    [HELP_RUN_DIR] = {.name = "run-dir",
                      .value = "DIR",
                      .text = "Directory with the sockets.",
                      .fallback = "/run/hotwarm"},
    [HELP_USER] = {.name = "user",
                   .value = "NAME",
                   .text = "User that owns the data.",
                   .fallback = "hotwarm"},
    [HELP_DAEMON] = {.name = "daemon",
                     .value = "FILE",
                     .text = "Path of the program hotwarmd, which reads and "
                             "writes the data as that user.",
                     .fallback = HOTWARM_DAEMON},
    [HELP_HELP] = {.name = "help",
                   .text =
                       "Prints this text, or the help for a command. Also -h."},
    [HELP_MANUAL] = {.name = "manual",
                     .text = "Prints the manual page, for man(1)."},
    [HELP_VERSION] = {.name = "version",
                      .text = "Prints the version. Also -V."},
};

static const char NOTES[] =
    "Exit status: 0 if the command succeeded, 1 if it failed, 2 if the usage "
    "was wrong. Each command's help lists its other codes. They are "
    "Pacemaker's: crm_error --exit CODE explains one.\n\n"
    "Text has colours only on a terminal, and not if NO_COLOR is set. The "
    "schema of the XML is hotwarm/api/result.rng in the directory for shared "
    "data. Within one major api-version, names are only added.\n\n"
    "To recover a group when two of three nodes are lost for good, make sure "
    "that they are off and stay off. Run hotwarm status ledger for all "
    "replicas that you can still read. On the node with the most recent one, "
    "stop the replica, restore quorum, and force the replica:\n\n"
    "    pcs resource disable ledger\n"
    "    pcs quorum expected-votes 1\n"
    "    hotwarm force ledger\n"
    "    pcs resource enable ledger\n\n"
    "Once there is quorum, Pacemaker fences the lost nodes. If their fence "
    "devices are lost too, Pacemaker waits until you run pcs stonith confirm "
    "NODE for each of them. The expected votes last only until Corosync starts "
    "again, so remove nodes that will never return (pcs cluster node remove "
    "NODE).\n\n"
    "The replica of a new node needs nothing more. A replica of the old group "
    "is refused, as its status shows. Reset it:\n\n"
    "    pcs node standby node1\n"
    "    hotwarm reset ledger        (on node1)\n"
    "    pcs node unstandby node1";

struct page {
    struct usage usage;
    struct usage_option rows[ROWS_MAX];
};

static void page_begin(struct page *page)
{
    page->usage = (struct usage){
        .name = "hotwarm",
        .version = version_text,
        .shortdesc = "inspect a cluster, move resources, and recover a group",
        .synopsis = "COMMAND [WORD...] [OPTION...]\nhelp [COMMAND]",
        .description = "Type the commands as root, on any node of the cluster. "
                       "If the daemon or the cluster is down, read-only "
                       "commands use this node's files, and note that.",
        .options = page->rows,
        .see_also = "hotwarmd(8), pcs(8), crm_mon(8), corosync-quorumtool(8)"};
}

static void page_add(struct page *page, const struct usage_option *rows,
                     size_t count)
{
    assert(page->usage.count + count <= ROWS_MAX);
    for (size_t i = 0; i < count; i++)
        page->rows[page->usage.count++] = rows[i];
}

static void page_heading(struct page *page, const char *text)
{
    page_add(page, &(struct usage_option){.text = text}, 1);
}

static void page_command(struct page *page, const struct command *command)
{
    struct usage_option row = {.name = command->name,
                               .value = command->words,
                               .text = command->summary,
                               .details = command->details,
                               .command = true};

    page_add(page, &row, 1);
    page_add(page, command->options, command->option_count);
}

static void print_overview(void)
{
    printf("usage: hotwarm COMMAND [WORD...] [OPTION...]");
    for (const struct help_row *row = help_rows;; row++) {
        if (row->part != NULL)
            printf("\n\n%s:", row->part);
        else if (row->task != NULL)
            printf("\n    %-20s", row->task);
        else if (row->command != NULL)
            printf("%s %s", row[-1].command != NULL ? "," : "",
                   row->command->name);
        else
            break;
    }
    puts("\n\nType them as root, on any node. For scripts, add "
         "--output-as=json or xml.\n"
         "hotwarm help COMMAND explains one, with an example and its options.\n"
         "See also hotwarm --version, and man hotwarm.");
}

void help_print(const struct command *command)
{
    const struct help_row *row = help_rows;
    struct page page;
    char synopsis[128], description[8192];

    if (command == NULL) {
        print_overview();
        return;
    }
    while (row->command != command)
        row++;
    bool words = command->words != NULL;
    snprintf(synopsis, sizeof synopsis, "%s%s%s [OPTION...]", command->name,
             words ? " " : "", words ? command->words : "");
    snprintf(description, sizeof description,
             "%s\n\nExample:\n\n    hotwarm %s %s\n\n%s", command->summary,
             command->name, row->example, command->details);
    page_begin(&page);
    page.usage.synopsis = synopsis;
    page.usage.description = description;
    page.usage.ending =
        "Exit status: 0 if the command succeeded, 1 if it failed, 2 if the "
        "usage was wrong. man hotwarm has the options of all commands.";
    page_heading(&page, "Options");
    page_add(&page, command->options, command->option_count);
    for (size_t i = 0; i < HELP_OPTIONS; i++) {
        if ((row->options & 1U << i) != 0)
            page_add(&page, &help_options[i], 1);
    }
    usage_help(&page.usage, stdout);
}

void help_manual(void)
{
    struct page page;

    page_begin(&page);
    page.usage.ending = NOTES;
    for (size_t i = 0; commands[i] != NULL; i++) {
        page_heading(&page, commands[i]->name);
        page_command(&page, commands[i]);
    }
    page_heading(&page, "Options of all commands");
    page_add(&page, help_options, HELP_OPTIONS);
    usage_manual(&page.usage, stdout);
}
