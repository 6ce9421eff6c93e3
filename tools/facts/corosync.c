#include "tools/facts/corosync.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/corosync_conf.h"
#include "tools/facts/run.h"

/* The defaults are those of Corosync 3.1. */
enum { NAME_BYTES = 256, TOKEN_MS = 3000, COEFFICIENT_MS = 650 };

static void set(json_t *settings, const char *name, const char *value)
{
    if (name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_.")] == '\0')
        tree_text(settings, name, "%s", value);
}

struct reader {
    json_t *settings;
    size_t nodes; /* complete so far */
};

static void take_setting(void *context, const char *section, const char *key,
                         const char *value)
{
    struct reader *reader = context;
    bool of_node = strcmp(section, COROSYNC_CONF_NODE) == 0;
    char name[2 * NAME_BYTES];

    if (key == NULL) {
        reader->nodes += of_node;
        return;
    }
    if (of_node)
        snprintf(name, sizeof name, "%s%zu.%s", section, reader->nodes, key);
    else
        snprintf(name, sizeof name, "%s%s", section, key);
    set(reader->settings, name, value);
}

void corosync_read_file(const char *path, json_t *settings)
{
    corosync_conf_read(path, take_setting, &(struct reader){settings, 0});
}

/* Lines as "totem.token (u32) = 1000". */
void corosync_read(json_t *settings)
{
    char *text, *line;
    int code =
        run_tool((const char *[]){"corosync-cmapctl", NULL}, RUN_ASK_MS, &text);

    for (char *rest = text;
         code == 0 && (line = strsep(&rest, "\n")) != NULL;) {
        const char *value = strstr(line, ") = ");
        if (value != NULL)
            set(settings, strsep(&line, " "), value + 4);
    }
    free(text);
    if (code != 0)
        corosync_read_file("/etc/corosync/corosync.conf", settings);
}

uint64_t corosync_number(const json_t *settings, const char *name,
                         uint64_t otherwise)
{
    return tree_has(settings, name)
               ? strtoull(tree_get_text(settings, name), NULL, 10)
               : otherwise;
}

const char *corosync_of_node(const json_t *settings, size_t place,
                             const char *name)
{
    char key[NAME_BYTES];

    snprintf(key, sizeof key, "nodelist.node.%zu.%s", place, name);
    return tree_get_text(settings, key);
}

const char *corosync_address(const json_t *settings, uint64_t id)
{
    const char *number;

    for (size_t i = 0;
         *(number = corosync_of_node(settings, i, "nodeid")) != '\0'; i++) {
        if (strtoull(number, NULL, 10) == id)
            return corosync_of_node(settings, i, "ring0_addr");
    }
    return "";
}

bool corosync_breaks_ties(const json_t *settings)
{
    return tree_has(settings, "quorum.device.model") ||
           corosync_number(settings, "quorum.auto_tie_breaker", 0) != 0 ||
           corosync_of_node(settings, 2, "nodeid")[0] != '\0';
}

/* What the nodes beyond the second one add to the token. */
static uint64_t corosync_token_extra_ms(const json_t *settings)
{
    size_t nodes = 0;

    while (corosync_of_node(settings, nodes, "nodeid")[0] != '\0')
        nodes++;
    return nodes <= 2 ? 0
                      : (nodes - 2) * corosync_number(settings,
                                                      "totem.token_coefficient",
                                                      COEFFICIENT_MS);
}

uint64_t corosync_token_ms(const json_t *settings)
{
    uint64_t token = corosync_number(settings, "totem.token", TOKEN_MS) +
                     corosync_token_extra_ms(settings);

    return corosync_number(settings, "runtime.config.totem.token", token);
}

uint64_t corosync_detection_ms(const json_t *settings)
{
    uint64_t token = corosync_token_ms(settings);
    uint64_t consensus =
        corosync_number(settings, "totem.consensus", token * 12 / 10);
    return token + corosync_number(settings, "runtime.config.totem.consensus",
                                   consensus);
}

static uint64_t number_after(const char *text, const char *label)
{
    const char *at = strstr(text, label);

    return at == NULL ? 0 : strtoull(at + strlen(label), NULL, 10);
}

bool corosync_spare_votes(uint64_t *spare)
{
    char *text;

    run_tool((const char *[]){"corosync-quorumtool", "-s", NULL}, RUN_ASK_MS,
             &text);
    uint64_t votes = number_after(text, "\nTotal votes:"),
             quorum = number_after(text, "\nQuorum:");
    free(text);
    *spare = votes > quorum ? votes - quorum : 0;
    return quorum > 0 && votes >= quorum;
}

/* A row of the membership is "ID VOTES FLAGS NAME". The flags begin with "A,V" if the device is
 * alive and votes. The device's own row has the id 0. */
bool corosync_read_device(const json_t *settings, json_t *nodes)
{
    uint64_t total = 0, most = 0;
    char *text, *line, *end;
    bool lacks = false;

    if (!tree_has(settings, "quorum.device.model"))
        return false;
    run_tool((const char *[]){"corosync-quorumtool", "-s", NULL}, RUN_ASK_MS,
             &text);
    uint64_t quorum = number_after(text, "\nQuorum:");
    for (char *rest = text; (line = strsep(&rest, "\n")) != NULL;) {
        uint64_t id = strtoull(line, &end, 10), votes = strtoull(end, NULL, 10);

        if (id == 0)
            continue;
        total += votes;
        most = votes > most ? votes : most;
        if (strstr(line, " A,V,") != NULL)
            continue;
        lacks = true;
        TREE_EACH (node, nodes, NULL) {
            if (tree_get_number(node, "id") == id)
                tree_flag(node, "lacks_device", true);
        }
    }
    free(text);
    return lacks && total - most < quorum;
}
