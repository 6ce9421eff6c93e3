#include "agents/database/fast/simulation.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/common/nodes.h"
#include "agents/database/fast/shared_command.h"
#include "agents/database/fast/xml.h"

enum { SCORE_INFINITY = 1000000, SCORE_MISSING = -1, WHY_BYTES = 200 };

/* The state before the transition, and after it. */
#define BEFORE "/*/cluster_status"
#define AFTER "/*/revised_cluster_status"

/* Its texts are the document's. */
struct reading {
    const char *resource, *self;
    struct simulation result;
    const char *chosen;
    bool stays; /* this node's instance runs after the transition */
    size_t count;
    struct candidate {
        const char *node;
        long score;
    } candidates[NODES_MAX];
};

/* An instance is named RESOURCE:NUMBER. */
static bool is_ours(const struct reading *reading, const xmlNode *element)
{
    const char *id = xml_attribute(element, "id");
    size_t len = strcspn(id, ":");

    return len == strlen(reading->resource) &&
           strncmp(id, reading->resource, len) == 0;
}

static void read_instance(const xmlNode *node, void *context)
{
    struct reading *reading = context;

    if (!is_ours(reading, node->parent) ||
        strcmp(xml_attribute(node, "name"), reading->self) != 0)
        return;
    reading->result.managed =
        strcmp(xml_attribute(node->parent, "managed"), "true") == 0;
    reading->result.maintained = !reading->result.managed;
}

static void read_promoted(const xmlNode *node, void *context)
{
    struct reading *reading = context;

    if (is_ours(reading, node->parent))
        reading->chosen = xml_attribute(node, "name");
}

static void read_running(const xmlNode *node, void *context)
{
    struct reading *reading = context;

    reading->stays |= is_ours(reading, node->parent) &&
                      strcmp(xml_attribute(node, "name"), reading->self) == 0;
}

static void read_score(const xmlNode *element, void *context)
{
    struct reading *reading = context;
    const char *text = xml_attribute(element, "score");
    long score = strtol(text, NULL, 10);

    if (strcmp(text + strspn(text, "+-"), "INFINITY") == 0)
        score = text[0] == '-' ? -SCORE_INFINITY : SCORE_INFINITY;
    if (is_ours(reading, element) && reading->count < NODES_MAX)
        reading->candidates[reading->count++] =
            (struct candidate){xml_attribute(element, "node"), score};
}

static const struct candidate *find_own(const struct reading *reading)
{
    const struct candidate *own = NULL;

    for (size_t i = 0; i < reading->count; i++) {
        if (strcmp(reading->candidates[i].node, reading->self) == 0)
            own = &reading->candidates[i];
    }
    return own;
}

/*
 * A ban shows as a negative score. promoted-max=0 leaves the scores as they
 * are, so it shows only in that Pacemaker plans no action (`idle`).
 */
static bool is_forbidden(const struct reading *reading, bool idle)
{
    const struct candidate *own = find_own(reading);

    return !reading->result.promotes && reading->stays && own != NULL &&
           own->score != SCORE_MISSING && (own->score < 0 || idle);
}

static int rank_of(const struct reading *reading)
{
    const struct candidate *own = find_own(reading);
    int rank = 1;

    if (strcmp(reading->chosen, reading->self) == 0)
        return 0;
    if (own == NULL || own->score < 0 || reading->chosen[0] == '\0')
        return -1;
    for (size_t i = 0; i < reading->count; i++) {
        const struct candidate *other = &reading->candidates[i];

        rank +=
            strcmp(other->node, reading->chosen) != 0 &&
            (other->score > own->score || (other->score == own->score &&
                                           strcmp(other->node, own->node) < 0));
    }
    return rank;
}

struct simulation simulation_read(int fd, const char *resource,
                                  const char *self)
{
    struct reading reading = {.resource = resource, .self = self, .chosen = ""};
    struct simulation *result = &reading.result;
    char why[WHY_BYTES];
    xmlNode *root = xml_begin(why, sizeof why) ? xml_read(fd) : NULL;

    xml_find(root, BEFORE "//resource/node", read_instance, &reading);
    xml_find(root, AFTER "//resource[@role='Promoted' or @role='Master']/node",
             read_promoted, &reading);
    xml_find(root, AFTER "//resource/node", read_running, &reading);
    xml_find(root, "//promotion_score", read_score, &reading);
    result->complete = xml_find(root, AFTER, NULL, NULL) > 0;
    result->promotes = reading.chosen[0] != '\0' || !result->complete;
    result->forbids =
        is_forbidden(&reading, xml_find(root, "/*/actions/*", NULL, NULL) == 0);
    result->rank = result->managed ? rank_of(&reading) : -1;
    xml_free(root);
    return *result;
}

static bool run(const struct shared_command *command, const char *resource,
                const char *self, struct simulation *result)
{
    int fd = shared_command_run(command);

    if (fd < 0)
        return false;
    *result = simulation_read(fd, resource, self);
    close(fd);
    return true;
}

/* crm_simulate works on a copy of the CIB, which it would write to a disk, and leave if killed.
 * The disk is used only if the run directory has less than 8 MB free. */
#define PREPARE                                                                \
    "rm -f shadow.*; [ $(($(stat -f -c '%a*%S' .))) -lt 8000000 ] || "         \
    "export CIB_shadow_dir=\"$PWD\"; "
#define LIVE "crm_simulate --live-check ${1:+--node-fail \"$1\"} "
#define AS_XML "--simulate --show-scores --output-as=xml"

/* The XML of Pacemaker 3.0 ends after an injected failure. There, one call injects it, and a
 * second one simulates. */
bool simulation_ask(const char *run_dir, const char *resource, const char *self,
                    const char *lost, struct simulation *result)
{
    /* A primary that asks about its own loss has stalled, and must not wait for routine runs. */
    const bool urgent = strcmp(lost, self) == 0;
    char dir[PATH_MAX];
    struct shared_command command = {.dir = dir,
                                     .name = "direct",
                                     .script = PREPARE "exec " LIVE AS_XML,
                                     .argument = lost,
                                     .limit = urgent ? "300" : "30"};

    /* No resource's name begins with a dot. */
    snprintf(dir, sizeof dir, "%s/.%ssimulations", run_dir,
             urgent ? "urgent-" : "");
    if (!run(&command, resource, self, result))
        return false;
    if (result->maintained || result->complete)
        return true;
    command.name = "piped";
    command.script = PREPARE LIVE "--save-input /dev/fd/3 3>&1 >/dev/null | "
                                  "crm_simulate --xml-pipe " AS_XML;
    return run(&command, resource, self, result);
}
