#include "tools/facts/pacemaker.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libxml/parser.h>
#include <libxml/xpath.h>

#include "lib/buf.h"
#include "tools/facts/lines.h"

static const char DATABASES[] =
#define DATABASE_KIND(name, ...) #name " "
#include "agents/database/kinds.def"
#undef DATABASE_KIND
    ;

/* ---- XML ---- */

static const char *attribute(const xmlNode *element, const char *name)
{
    const xmlAttr *found = xmlHasProp(element, BAD_CAST name);

    if (found == NULL || found->children == NULL ||
        found->children->content == NULL)
        return "";
    const char *text = (const char *)found->children->content;
    if (strstr(name, "role") == NULL)
        return text;
    return strcmp(text, "Master") == 0  ? "Promoted"
           : strcmp(text, "Slave") == 0 ? "Unpromoted"
                                        : text;
}

static bool is_set(const xmlNode *element, const char *name)
{
    return strcmp(attribute(element, name), "true") == 0;
}

static bool is_named(const xmlNode *element, const char *name)
{
    return xmlStrEqual(element->name, BAD_CAST name);
}

/* Calls `take` for each element on that path, in document order. Returns their number. */
static int each(xmlNode *from, const char *path,
                void (*take)(json_t *to, xmlNode *element), json_t *to)
{
    xmlXPathContext *context = xmlXPathNewContext(from->doc);
    xmlXPathObject *found = xmlXPathNodeEval(from, BAD_CAST path, context);
    int count = found == NULL || found->nodesetval == NULL
                    ? 0
                    : found->nodesetval->nodeNr;

    for (int i = 0; i < count && take != NULL; i++)
        take(to, found->nodesetval->nodeTab[i]);
    xmlXPathFreeObject(found);
    xmlXPathFreeContext(context);
    return count;
}

static void take_pair(json_t *object, xmlNode *pair)
{
    tree_string(object, attribute(pair, "name"), attribute(pair, "value"));
}

static void take_whole(json_t *list, xmlNode *element)
{
    json_t *item = tree_object(list, NULL);

    for (const xmlAttr *one = element->properties; one != NULL; one = one->next)
        tree_string(item, (const char *)one->name,
                    attribute(element, (const char *)one->name));
}

static bool take_document(json_t *cluster, const char *xml, const char *path,
                          void (*take)(json_t *to, xmlNode *element))
{
    xmlDoc *document =
        xmlReadDoc(BAD_CAST xml, NULL, NULL,
                   XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
    bool found = document != NULL &&
                 each(xmlDocGetRootElement(document), path, take, cluster) > 0;

    xmlFreeDoc(document);
    return found;
}

/* ---- the configuration ---- */

json_t *pacemaker_add_node(json_t *cluster, const char *name, uint64_t id)
{
    json_t *node = tree_append(cluster, "nodes");

    tree_string(node, "name", name);
    tree_number(node, "id", id);
    tree_text(node, "state", "unknown");
    return node;
}

static json_t *node_named(json_t *cluster, const char *name, const char *id)
{
    json_t *node = tree_find(cluster, "nodes", "name", name);

    return node != NULL
               ? node
               : pacemaker_add_node(cluster, name, strtoull(id, NULL, 10));
}

static void take_known_node(json_t *cluster, xmlNode *element)
{
    node_named(cluster, attribute(element, "uname"), attribute(element, "id"));
}

static void take_resource(json_t *list, xmlNode *primitive)
{
    json_t *resource = tree_object(list, NULL),
           *meta = tree_object(resource, "meta");
    xmlNode *top = primitive;

    while (!is_named(top->parent, "resources"))
        top = top->parent;
    tree_string(resource, "name", attribute(primitive, "id"));
    tree_string(resource, "agent", attribute(primitive, "type"));
    tree_string(resource, "top", attribute(top, "id"));
    tree_flag(resource, "clone",
              is_named(top, "clone") || is_named(top, "master"));
    if (is_named(top, "master"))
        tree_text(meta, "promotable", "true");
    each(primitive, "instance_attributes[not(rule)]/nvpair", take_pair,
         tree_object(resource, "parameters"));
    each(primitive, "//rsc_defaults/meta_attributes[not(rule)]/nvpair",
         take_pair, meta);
    each(primitive, "ancestor::*/meta_attributes[not(rule)]/nvpair", take_pair,
         meta);
    each(primitive, "meta_attributes[not(rule)]/nvpair", take_pair, meta);
    each(primitive, "operations/op[@name='monitor']", take_whole,
         tree_list(resource, "monitors"));
}

static void take_configuration(json_t *cluster, xmlNode *root)
{
    each(root, "crm_config/cluster_property_set[not(rule)]/nvpair", take_pair,
         tree_object(cluster, "properties"));
    each(root, "nodes/node[not(@type='remote')]", take_known_node, cluster);
    each(root, "resources//primitive[@provider='hotwarm']", take_resource,
         tree_list(cluster, "resources"));
    each(root,
         "resources//primitive[not(@provider='hotwarm' or @class='stonith')]",
         take_whole, tree_list(cluster, "other_resources"));
    each(root, "resources//primitive[@class='stonith']", take_whole,
         tree_list(cluster, "fence_devices"));
    each(root,
         "resources//primitive[@class='stonith']/instance_attributes/nvpair",
         take_pair, tree_object(cluster, "fence_parameters"));
    each(root, "constraints/rsc_location", take_whole,
         tree_list(cluster, "locations"));
    each(root, "constraints/rsc_colocation", take_whole,
         tree_list(cluster, "colocations"));
    each(root, "constraints/rsc_order", take_whole,
         tree_list(cluster, "orders"));
    each(root, "constraints//resource_ref", take_whole,
         tree_list(cluster, "set_members"));
    each(root, "alerts/alert", take_whole, tree_list(cluster, "alerts"));
}

bool pacemaker_take_configuration(json_t *cluster, const char *xml)
{
    return take_document(cluster, xml, "/configuration | /cib/configuration",
                         take_configuration);
}

/* ---- the status ---- */

static void take_dc(json_t *cluster, xmlNode *dc)
{
    tree_string(cluster, "dc", attribute(dc, "name"));
    tree_flag(cluster, "quorate", is_set(dc, "with_quorum"));
    tree_flag(cluster, "mixed_versions", is_set(dc, "mixed_version"));
}

static void take_node(json_t *cluster, xmlNode *element)
{
    json_t *node = node_named(cluster, attribute(element, "name"),
                              attribute(element, "id"));

    tree_string(node, "state",
                is_set(element, "unclean")       ? "unclean"
                : !is_set(element, "online")     ? "offline"
                : is_set(element, "maintenance") ? "maintenance"
                : is_set(element, "standby")     ? "standby"
                                                 : "online");
    tree_flag(node, "pending", is_set(element, "pending"));
}

static void take_attributes(json_t *cluster, xmlNode *element)
{
    json_t *node =
        tree_find(cluster, "nodes", "name", attribute(element, "name"));

    if (node != NULL)
        each(element, "attribute", take_pair, tree_object(node, "attributes"));
}

/* `id` may end in an instance number. NULL if it is not a hotwarm resource. */
static json_t *resource_named(const json_t *cluster, const char *id)
{
    char name[256];

    snprintf(name, sizeof name, "%.*s", (int)strcspn(id, ":"), id);
    return tree_find(cluster, "resources", "name", name);
}

static void take_instance(json_t *cluster, xmlNode *node)
{
    const xmlNode *of = node->parent;
    json_t *resource = resource_named(cluster, attribute(of, "id"));

    if (resource == NULL)
        return;
    json_t *instance = tree_append(resource, "instances");
    tree_string(instance, "node", attribute(node, "name"));
    tree_string(instance, "role",
                is_set(of, "failed") ? "Failed" : attribute(of, "role"));
}

static void take_count(json_t *cluster, xmlNode *history)
{
    json_t *resource = resource_named(cluster, attribute(history, "id"));
    const char *text = attribute(history, "fail-count");
    long long limit = atoll(attribute(history, "migration-threshold"));

    if (resource == NULL)
        return;
    json_t *count = tree_append(resource, "fail_counts");
    tree_string(count, "node", attribute(history->parent, "name"));
    tree_flag(count, "given_up",
              strcmp(text, "INFINITY") == 0 ||
                  (limit > 0 && atoll(text) >= limit));
}

/* crm_mon escapes an exit reason twice. */
static void unescape(json_t *item, const char *key)
{
    static const struct {
        const char *entity;
        char letter;
    } entities[] = {{"&quot;", '"'},
                    {"&apos;", '\''},
                    {"&lt;", '<'},
                    {"&gt;", '>'},
                    {"&amp;", '&'}};
    struct buf text = {0};

    for (const char *at = tree_get_text(item, key); *at != '\0';) {
        char letter = *at;
        size_t len = 1;

        for (size_t i = 0; i < sizeof entities / sizeof entities[0]; i++) {
            const char *entity = entities[i].entity;

            if (strncmp(at, entity, strlen(entity)) == 0) {
                letter = entities[i].letter;
                len = strlen(entity);
            }
        }
        buf_u8(&text, (uint8_t)letter);
        at += len;
    }
    buf_u8(&text, 0);
    tree_string(item, key, (const char *)text.data);
    buf_free(&text);
}

/* Its key is RESOURCE_ACTION_INTERVAL. */
static void take_failure(json_t *cluster, xmlNode *failure)
{
    char name[512];

    snprintf(name, sizeof name, "%s", attribute(failure, "op_key"));
    for (int i = 0; i < 2 && strchr(name, '_') != NULL; i++)
        *strrchr(name, '_') = '\0';
    json_t *resource = resource_named(cluster, name);
    if (resource == NULL)
        return;
    bool degraded =
        lines_has_word(DATABASES, tree_get_text(resource, "agent")) &&
        lines_has_word("190 191", attribute(failure, "exitcode"));
    json_t *list = tree_list(resource, degraded ? "degraded" : "failures");
    take_whole(list, failure);
    json_t *item = json_array_get(list, json_array_size(list) - 1);
    unescape(item, "exitreason");
    /* A server's error may end with a full stop, and the tool's sentences add their own. */
    const char *reason = tree_get_text(item, "exitreason");
    const size_t len = strlen(reason);
    if (len > 1 && reason[len - 1] == '.' && reason[len - 2] != '.')
        tree_text(item, "exitreason", "%.*s", (int)len - 1, reason);
}

static void take_status(json_t *cluster, xmlNode *root)
{
    each(root, "summary/current_dc", take_dc, cluster);
    each(root, "nodes/node[@type='member']", take_node, cluster);
    each(root, "node_attributes/node", take_attributes, cluster);
    each(root, "resources//resource/node", take_instance, cluster);
    each(root,
         "resources//resource[starts-with(@resource_agent, 'stonith:')]/node",
         take_whole, tree_list(cluster, "fence_places"));
    each(root, "node_history/node/resource_history[@fail-count]", take_count,
         cluster);
    each(root, "failures/failure", take_failure, cluster);
    each(root, "bans/ban", take_whole, tree_list(cluster, "bans"));
}

bool pacemaker_take_status(json_t *cluster, const char *xml)
{
    return take_document(cluster, xml, "/pacemaker-result[nodes/node]",
                         take_status);
}
