#include "agents/database/rules/record.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/buf.h"
#include "lib/mem.h"
#include "lib/result.h"

static const char *const roles[SITE_ROLES] = {
    "none",   "active", "closing", "offered", "recalling", "standby",
    "taking", "unsure", "deposed", "trying",  "trial",     "keeping"};

static const struct {
    const char *word;
    size_t offset;
} words[] = {
    {"member", offsetof(struct record_node, member)},
    {"next", offsetof(struct record_node, next)},
    {"closed", offsetof(struct record_node, final)},
    {"lossy", offsetof(struct record_node, truncated)},
    {"doubtful", offsetof(struct record_node, unconfirmed)},
    {"blank", offsetof(struct record_node, empty)},
    {"apart", offsetof(struct record_node, diverged)},
};
enum { WORDS = sizeof words / sizeof words[0] };

const struct record_node *record_get(const struct record *record,
                                     const char *name)
{
    for (size_t i = 0; i < record->count; i++) {
        if (strcmp(record->nodes[i].name, name) == 0)
            return &record->nodes[i];
    }
    return NULL;
}

struct record_node *record_find(struct record *record, const char *name)
{
    const struct record_node *node = record_get(record, name);

    return node != NULL ? &record->nodes[node - record->nodes] : NULL;
}

struct record_node *record_node(struct record *record, const char *name)
{
    struct record_node *node = record_find(record, name);

    if (node != NULL || record->count == RECORD_NODES ||
        strlen(name) >= RECORD_NAME_BYTES)
        return node;
    node = &record->nodes[record->count++];
    *node = (struct record_node){.term = 0};
    snprintf(node->name, sizeof node->name, "%s", name);
    return node;
}

bool record_is_final(const struct record *record,
                     const struct record_node *node)
{
    return node != NULL && node->final && node->term == record->term;
}

bool record_is_applying(const struct record_node *node)
{
    return node != NULL && !node->final && node->received.count > 0;
}

bool record_is_in_doubt(const struct record *record,
                        const struct record_node *node)
{
    return node->diverged && !node->foreign && !node->empty &&
           node->copies == 0 && node->unbroken > 0 &&
           node->unbroken == record->term;
}

bool record_is_left_behind(const struct record *record,
                           const struct record_node *node)
{
    return node != NULL && !node->final && node->term < record->term &&
           node->copies == 0 && node->delay_s == 0;
}

static bool has_open_primary(const struct record *record)
{
    return record->term > 0 &&
           !record_is_final(record, record_get(record, record->primary));
}

bool record_is_primary(const struct record *record, const char *node)
{
    return strcmp(record->primary, node) == 0 &&
           !record_is_final(record, record_get(record, node));
}

bool record_is_leased(const struct record *record)
{
    return record->leased == record->term && has_open_primary(record);
}

bool record_awaits_lease(const struct record *record)
{
    return record->leased == record->term && record->ending &&
           *record_successor(record) != '\0';
}

const char *record_successor(const struct record *record)
{
    bool stands = record->ending
                      ? record->ahead_term == record->term + 1
                      : record->ahead_term == record->term &&
                            strcmp(record->ahead, record->primary) == 0 &&
                            has_open_primary(record);

    return stands ? record->ahead : "";
}

static bool has_note(const struct record *record)
{
    return record->term > 0 && record->noted_term == record->term;
}

const struct position *record_noted(const struct record *record)
{
    return has_note(record) ? &record->noted : &record->base;
}

const struct position *record_had(const struct record_node *node)
{
    return node->had.count > 0 ? &node->had : &node->position;
}

/* --- as text --- */

static bool parse_number(const char *text, uint64_t *number)
{
    char *end;

    if (text == NULL || *text < '0' || *text > '9')
        return false;
    *number = strtoull(text, &end, 10);
    return *end == '\0';
}

const char *record_role_name(enum site_role role)
{
    return roles[role];
}

bool record_parse_role(const char *name, enum site_role *role)
{
    for (size_t i = 0; i < SITE_ROLES; i++) {
        if (strcmp(roles[i], name) == 0) {
            *role = (enum site_role)i;
            return true;
        }
    }
    return false;
}

static bool parse_site(struct record_site *site, char *text)
{
    return record_parse_role(strsep(&text, " "), &site->role) &&
           site->role != SITE_NONE &&
           parse_number(strsep(&text, " "), &site->side) && site->side <= 1 &&
           parse_number(strsep(&text, " "), &site->epoch) &&
           parse_number(strsep(&text, " "), &site->move) &&
           parse_number(strsep(&text, " "), &site->skipped) && text != NULL &&
           position_parse(text, &site->until);
}

static bool parse_flags(char *text, struct record_node *node)
{
    char *word;

    while ((word = strsep(&text, ",")) != NULL) {
        size_t i = 0;

        while (i < WORDS && strcmp(words[i].word, word) != 0)
            i++;
        if (i < WORDS)
            *(bool *)((char *)node + words[i].offset) = true;
        else if (strcmp(word, "-") != 0)
            return false;
    }
    return true;
}

static bool parse_node(struct record *record, char *text)
{
    const char *name = strsep(&text, " "), *term = strsep(&text, " ");
    char *flags = strsep(&text, " ");
    struct record_node *node;

    if (text == NULL || record_get(record, name) != NULL)
        return false;
    node = record_node(record, name);
    return node != NULL && parse_number(term, &node->term) &&
           parse_flags(flags, node) && position_parse(text, &node->position);
}

static bool parse_copy(struct record_node *node, char *text)
{
    const char *donor = strsep(&text, " ");

    return text != NULL && *donor != '\0' &&
           snprintf(node->donor, sizeof node->donor, "%s",
                    strcmp(donor, "-") == 0 ? "" : donor) < RECORD_NAME_BYTES &&
           snprintf(node->ticket, sizeof node->ticket, "%s", text) <
               RECORD_TICKET_BYTES;
}

/* These lines follow the node's own line. */
static bool parse_detail(struct record *record, const char *key, char *text)
{
    struct record_node *node = record_find(record, strsep(&text, " "));

    if (node == NULL || text == NULL)
        return false;
    if (strcmp(key, "had") == 0)
        return position_parse(text, &node->had) && node->had.count > 0;
    if (strcmp(key, "copies") == 0)
        return parse_number(text, &node->copies) && node->copies > 0;
    return strcmp(key, "copy") == 0 && parse_copy(node, text);
}

static bool parse_line(struct record *record, char *line)
{
    const char *key = strsep(&line, " ");
    uint64_t number = 0;

    if (line == NULL)
        return false;
    if (strcmp(key, "node") == 0)
        return parse_node(record, line);
    if (strcmp(key, "pair") == 0)
        return parse_number(line, &record->site.pair);
    if (strcmp(key, "site") == 0)
        return parse_site(&record->site, line);
    if (strcmp(key, "trial") == 0)
        return parse_number(strsep(&line, " "), &record->site.discarded) &&
               line != NULL && position_parse(line, &record->site.fork);
    if (strcmp(key, "base") == 0)
        return position_parse(line, &record->base);
    if (strcmp(key, "primary") == 0)
        return snprintf(record->primary, RECORD_NAME_BYTES, "%s", line) <
               RECORD_NAME_BYTES;
    if (strcmp(key, "term") == 0)
        return parse_number(line, &record->term);
    if (strcmp(key, "acks") == 0 && parse_number(line, &number)) {
        record->acks = (unsigned)number;
        return number <= RECORD_NODES;
    }
    if (strcmp(key, "complete") == 0 || strcmp(key, "ending") == 0) {
        *(*key == 'c' ? &record->complete : &record->ending) =
            strcmp(line, "1") == 0;
        return strcmp(line, "0") == 0 || strcmp(line, "1") == 0;
    }
    if (strcmp(key, "change") != 0)
        return parse_detail(record, key, line);
    if (!parse_number(strsep(&line, " "), &number))
        return false;
    record->changing = true;
    record->next_acks = (unsigned)number;
    return number <= RECORD_NODES && line != NULL &&
           position_parse(line, &record->confirm);
}

/*
 * The appendix may have been restored from an older copy (compat.h). If the
 * node has reported or become a member since, its delay has ended.
 */
static bool parse_delay(struct record *record, char *text)
{
    struct record_node *node = record_find(record, strsep(&text, " "));
    uint64_t seconds;

    if (node == NULL || !parse_number(text, &seconds) || seconds > UINT32_MAX)
        return false;
    node->delay_s = node->member || node->final ? 0 : (unsigned)seconds;
    return true;
}

static bool parse_appendix(struct record *record, char *line)
{
    const char *key = strsep(&line, " ");
    bool foreign = strcmp(key, "foreign") == 0;
    bool unsaved = strcmp(key, "unsaved") == 0;
    struct record_node *node;

    if (strcmp(key, "delayed") == 0)
        return line != NULL && parse_delay(record, line);
    if (strcmp(key, "leased") == 0)
        return parse_number(line, &record->leased);
    if (strcmp(key, "unlogged") == 0) {
        uint64_t term = 0;

        record->unlogged = parse_number(line, &term) && term == record->term;
        return term > 0;
    }
    if (strcmp(key, "noted") == 0)
        return parse_number(strsep(&line, " "), &record->noted_term) &&
               line != NULL && position_parse(line, &record->noted);
    if (strcmp(key, "ahead") == 0)
        return parse_number(strsep(&line, " "), &record->ahead_term) &&
               line != NULL &&
               snprintf(record->ahead, RECORD_NAME_BYTES, "%s", line) <
                   RECORD_NAME_BYTES;
    if (strcmp(key, "received") == 0) {
        node = line != NULL ? record_find(record, strsep(&line, " ")) : NULL;
        return node != NULL && line != NULL &&
               position_parse(line, &node->received);
    }
    if (strcmp(key, "unbroken") == 0) {
        node = line != NULL ? record_find(record, strsep(&line, " ")) : NULL;
        return node != NULL && parse_number(line, &node->unbroken);
    }
    if (!foreign && !unsaved && strcmp(key, "unverified") != 0)
        return true;
    node = line != NULL ? record_find(record, strsep(&line, " ")) : NULL;
    if (node == NULL || foreign != (line != NULL))
        return false;
    if (!foreign) {
        *(unsaved ? &node->unsaved : &node->unverified) = true;
        return true;
    }
    node->foreign = true;
    node->contests = strcmp(line, "1") == 0;
    return node->contests || strcmp(line, "0") == 0;
}

int record_parse(const char *text, struct record *record)
{
    struct record read = {.term = 0};
    char *copy, *rest, *line;
    uint64_t format = 0;
    int rc = 0;

    if (*text == '\0') {
        *record = read;
        return 0;
    }
    copy = rest = mem_copy(text, strlen(text) + 1);
    line = strsep(&rest, "\n");
    if (strncmp(line, "format ", 7) != 0 || !parse_number(line + 7, &format))
        rc = RESULT_MALFORMED;
    else if (format > RECORD_FORMAT)
        rc = RESULT_VERSION;
    while (rc == 0 && (line = strsep(&rest, "\n")) != NULL && *line != '\0') {
        if (!parse_line(&read, line))
            rc = RESULT_MALFORMED;
    }
    while (rc == 0 && (line = strsep(&rest, "\n")) != NULL) {
        if (!parse_appendix(&read, line))
            rc = RESULT_MALFORMED;
    }
    free(copy);
    if (rc == 0 &&
        (format >= RECORD_FORMAT_SITE) != (read.site.role != SITE_NONE))
        rc = RESULT_MALFORMED;
    if (rc == 0)
        *record = read;
    return rc;
}

static void print_node(const struct record_node *node, struct buf *text)
{
    char position[POSITION_TEXT_BYTES];
    size_t flags = 0;

    buf_printf(text, "node %s %" PRIu64 " ", node->name, node->term);
    for (size_t i = 0; i < WORDS; i++) {
        if (*(const bool *)((const char *)node + words[i].offset))
            buf_printf(text, "%s%s", flags++ > 0 ? "," : "", words[i].word);
    }
    position_print(&node->position, position);
    buf_printf(text, "%s %s\n", flags > 0 ? "" : "-", position);
    position_print(&node->had, position);
    if (node->had.count > 0)
        buf_printf(text, "had %s %s\n", node->name, position);
    if (node->copies > 0)
        buf_printf(text, "copies %s %" PRIu64 "\n", node->name, node->copies);
    if (node->ticket[0] != '\0')
        buf_printf(text, "copy %s %s %s\n", node->name,
                   node->donor[0] != '\0' ? node->donor : "-", node->ticket);
}

static void print_appendix(const struct record *record, struct buf *text)
{
    bool ahead = *record_successor(record) != '\0';
    char position[POSITION_TEXT_BYTES];
    size_t from = text->len;

    if (ahead || record_is_leased(record) || has_note(record) ||
        record->unlogged)
        buf_printf(text, "\n");
    if (record->unlogged)
        buf_printf(text, "unlogged %" PRIu64 "\n", record->term);
    if (record_is_leased(record) || record_awaits_lease(record))
        buf_printf(text, "leased %" PRIu64 "\n", record->leased);
    if (ahead)
        buf_printf(text, "ahead %" PRIu64 " %s\n", record->ahead_term,
                   record->ahead);
    if (has_note(record)) {
        position_print(&record->noted, position);
        buf_printf(text, "noted %" PRIu64 " %s\n", record->term, position);
    }
    for (size_t i = 0; i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];
        bool received =
            record->ending && node->member && node->received.count > 0;
        bool unbroken =
            node->unbroken > node->term || record_is_in_doubt(record, node);

        if (text->len == from &&
            (node->foreign || node->unverified || node->unsaved ||
             node->delay_s > 0 || received || unbroken))
            buf_printf(text, "\n");
        if (received) {
            position_print(&node->received, position);
            buf_printf(text, "received %s %s\n", node->name, position);
        }
        if (unbroken)
            buf_printf(text, "unbroken %s %" PRIu64 "\n", node->name,
                       node->unbroken);
        if (node->delay_s > 0)
            buf_printf(text, "delayed %s %u\n", node->name, node->delay_s);
        if (node->foreign)
            buf_printf(text, "foreign %s %d\n", node->name, node->contests);
        if (node->unsaved)
            buf_printf(text, "unsaved %s\n", node->name);
        if (node->unverified)
            buf_printf(text, "unverified %s\n", node->name);
    }
}

static int format_of(const struct record *record)
{
    const struct record_site *site = &record->site;
    bool trial = site->role == SITE_TRYING || site->role == SITE_TRIAL ||
                 site->role == SITE_KEEPING;

    for (size_t i = 0; site->discarded > 0 && i < record->count; i++) {
        const struct record_node *node = &record->nodes[i];

        trial |= node->term <= site->discarded ||
                 (node->copies > 0 && node->copies <= site->discarded);
    }
    if (site->role == SITE_NONE)
        return 1;
    return trial ? RECORD_FORMAT_TRIAL : RECORD_FORMAT_SITE;
}

void record_print(const struct record *record, char text[RECORD_TEXT_BYTES])
{
    char position[POSITION_TEXT_BYTES];
    const struct record_site *site = &record->site;
    struct buf all = {0};

    position_print(&record->base, position);
    buf_printf(&all,
               "format %d\nterm %" PRIu64 "\nprimary %s\nacks %u\nbase %s\n"
               "complete %d\nending %d\n",
               format_of(record), record->term, record->primary, record->acks,
               position, record->complete, record->ending);
    if (site->role != SITE_NONE) {
        position_print(&site->until, position);
        buf_printf(&all,
                   "site %s %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64
                   " %s\n",
                   roles[site->role], site->side, site->epoch, site->move,
                   site->skipped, position);
    }
    if (format_of(record) == RECORD_FORMAT_TRIAL) {
        position_print(&site->fork, position);
        buf_printf(&all, "trial %" PRIu64 " %s\n", site->discarded, position);
    }
    if (site->pair > 0)
        buf_printf(&all, "pair %" PRIu64 "\n", site->pair);
    if (record->changing) {
        position_print(&record->confirm, position);
        buf_printf(&all, "change %u %s\n", record->next_acks, position);
    }
    for (size_t i = 0; i < record->count; i++)
        print_node(&record->nodes[i], &all);
    print_appendix(record, &all);
    snprintf(text, RECORD_TEXT_BYTES, "%.*s", (int)all.len,
             (const char *)all.data);
    buf_free(&all);
}

const char *record_appendix(const char *text)
{
    const char *end = strstr(text, "\n\n");

    return end != NULL ? end + 1 : "";
}
