/* hotwarm: the administrator's tool. Reads the command line, and runs the command. */
#include <getopt.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/usage.h"
#include "lib/version.h"
#include "tools/command.h"
#include "tools/help.h"
#include "tools/output/report.h"

enum { OPTIONS_MAX = HELP_OPTIONS + COMMAND_OPTIONS_MAX };

/* The options of all commands, then those of the one that was named. */
struct line {
    struct usage_option rows[OPTIONS_MAX];
    const char *given[OPTIONS_MAX];
    size_t count;
    bool wrong; /* and that was said */
};

static int refuse_usage(const char *what, const char *value)
{
    command_error("%s '%.100s'; see hotwarm --help", what, value);
    return COMMAND_USAGE;
}

static bool is_allowed(const struct usage_option *row, const char *value)
{
    uint64_t number;

    if (row->high != 0)
        return usage_number(value, row->low, row->high, &number);
    for (size_t i = 0; i < 4 && row->words[i] != NULL; i++) {
        if (strcmp(row->words[i], value) == 0)
            return true;
    }
    return row->words[0] == NULL;
}

static void take_option(struct line *line, size_t place, const char *value)
{
    const struct usage_option *row = &line->rows[place];
    char allowed[128];

    if (row->list && line->given[place] != NULL) {
        command_error("--%s is given twice; put all values into one list",
                      row->name);
        line->wrong = true;
        return;
    }
    if (value == NULL || is_allowed(row, value)) {
        line->given[place] = value == NULL ? "" : value;
        return;
    }
    usage_allowed(row, allowed, sizeof allowed);
    command_error("--%s must be %s; it is '%.100s'", row->name, allowed, value);
    line->wrong = true;
}

/* What getopt_long gave, as a place in the table; line->count: it has none. */
static size_t place_of(const struct line *line, int code)
{
    const char *name = code == 'h'   ? "help"
                       : code == 'V' ? "version"
                       : code == '1' ? "once"
                                     : "";
    size_t place = 0;

    if (code >= USAGE_CODE)
        return (size_t)(code - USAGE_CODE);
    while (place < line->count && strcmp(line->rows[place].name, name) != 0)
        place++;
    return place;
}

/* The words that are no options are left from argv[optind] on. */
static void read_options(struct line *line, int argc, char **argv,
                         const char *letters)
{
    struct option names[OPTIONS_MAX + 1];
    int code;

    usage_names(line->rows, line->count, names);
    optind = 0;
    while ((code = getopt_long(argc, argv, letters, names, NULL)) != -1) {
        size_t place = place_of(line, code);
        char letter[] = {'-', (char)optopt, '\0'};
        if (place < line->count) {
            take_option(line, place, optarg);
            continue;
        }
        refuse_usage(code == ':' ? "a value must follow the option"
                                 : "unrecognized option",
                     code == '?' && optopt > 0 && optopt < USAGE_CODE
                         ? letter
                         : argv[optind - 1]);
        line->wrong = true;
    }
}

static int check_count(const struct command *command, int count)
{
    const char *words = command->words == NULL ? "" : command->words;
    int least = 0, most = 0;

    for (const char *at = words; *at != '\0'; at++) {
        if (at == words || at[-1] == ' ') {
            least += *at != '[';
            most++;
        }
    }
    if (count >= least && (count <= most || strstr(words, "...") != NULL))
        return COMMAND_GOOD;
    command_error("too %s words for the command '%s'; usage: hotwarm %s %s",
                  count < least ? "few" : "many", command->name, command->name,
                  words);
    return COMMAND_USAGE;
}

static bool takes_group(const struct command *command)
{
    const char *words = command->words;

    return words != NULL && strncmp(words + (words[0] == '['), "GROUP", 5) == 0;
}

static const char *value_of(const struct line *line, enum help_option option)
{
    return line->given[option] != NULL ? line->given[option]
                                       : help_options[option].fallback;
}

/* `words`: what follows the command's name. */
static int run(const struct command *command, const struct line *line,
               int count, char *const *words)
{
    char state_dir[COMMAND_DIR_BYTES];
    struct call call = {.command = command,
                        .words = words,
                        .state_dir = line->given[HELP_STATE_DIR],
                        .state_dir_given = line->given[HELP_STATE_DIR] != NULL,
                        .run_dir = value_of(line, HELP_RUN_DIR),
                        .user = value_of(line, HELP_USER),
                        .daemon = value_of(line, HELP_DAEMON),
                        .confirm = line->given[HELP_CONFIRM]};

    memcpy(call.given, line->given + HELP_OPTIONS, sizeof call.given);
    if (check_count(command, count) != COMMAND_GOOD)
        return COMMAND_USAGE;
    if (count == 0 || !takes_group(command))
        return command->run(&call);
    call.group = *call.words++;
    if (!command_is_group(call.group))
        return refuse_usage(
            "the name of a group must be 1 to 64 letters, digits, '-', '_' or "
            "'.', and begin with a letter or digit; it is",
            call.group);
    snprintf(state_dir, sizeof state_dir, "/var/lib/hotwarm/%s", call.group);
    if (call.state_dir == NULL)
        call.state_dir = state_dir;
    if (call.state_dir[0] != '/' || strlen(call.state_dir) >= COMMAND_DIR_BYTES)
        return refuse_usage(
            "--state-dir must be an absolute path of up to 255 bytes; it is",
            call.state_dir);
    return command->run(&call);
}

/* Whether help, manual or version were asked for, and so printed. */
static bool tell(const struct line *line, const struct command *command)
{
    if (line->given[HELP_VERSION] != NULL)
        printf("hotwarm %s\n", version_text);
    else if (line->given[HELP_MANUAL] != NULL)
        help_manual();
    else if (line->given[HELP_HELP] != NULL)
        help_print(command);
    else
        return false;
    return true;
}

int main(int argc, char **argv)
{
    struct line line = {.count = HELP_OPTIONS};
    const struct command *command = NULL;

    report_begin(argc, argv);
    memcpy(line.rows, help_options, sizeof help_options);
    read_options(&line, argc, argv, "+:hV");
    /* "help COMMAND", "COMMAND --help" */
    while (optind < argc && strcmp(argv[optind], "help") == 0) {
        line.given[HELP_HELP] = "";
        argc -= optind, argv += optind;
        read_options(&line, argc, argv, "+:hV");
    }
    if (optind < argc) {
        command = command_named(argv[optind]);
        line.wrong |= command == NULL;
        for (size_t i = 0; command != NULL && i < command->option_count; i++)
            line.rows[line.count++] = command->options[i];
        argc -= optind, argv += optind;
        read_options(&line, argc, argv, ":hV1");
    }
    if (!line.wrong && tell(&line, command))
        return report_end(COMMAND_GOOD);
    report_as(value_of(&line, HELP_OUTPUT_AS));
    if (!line.wrong && command == NULL)
        command_error("give a command; see hotwarm --help");
    if (line.wrong || command == NULL)
        return report_end(COMMAND_USAGE);
    return report_end(run(command, &line, argc - optind, argv + optind));
}
