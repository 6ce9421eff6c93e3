#include "tools/setup/setup_cib.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libxml/parser.h>
#include <libxml/xpath.h>

#include "tools/facts/run.h"
#include "tools/output/report.h"

enum { APPLY_MS = 60000, PATH_BYTES = 2 * SETUP_CIB_ID_BYTES };

struct setup_cib {
    xmlDoc *document;
    xmlNode *configuration;
    json_t *ids;
    xmlNode *change; /* while it is built */
};

/* ---- reading ---- */

static xmlXPathObject *select_from(xmlNode *from, const char *path)
{
    xmlXPathContext *context = xmlXPathNewContext(from->doc);
    xmlXPathObject *found = xmlXPathNodeEval(from, BAD_CAST path, context);

    xmlXPathFreeContext(context);
    return found;
}

static xmlNode *item_of(const xmlXPathObject *found, int at)
{
    return found == NULL ? NULL : xmlXPathNodeSetItem(found->nodesetval, at);
}

static xmlNode *first(xmlNode *from, const char *path)
{
    xmlXPathObject *found = select_from(from, path);
    xmlNode *node = item_of(found, 0);

    xmlXPathFreeObject(found);
    return node;
}

json_t *setup_cib_values(const struct setup_cib *cib, const char *path)
{
    xmlXPathObject *found = select_from(cib->configuration, path);
    json_t *values = json_array();

    for (int i = 0; item_of(found, i) != NULL; i++) {
        xmlChar *text = xmlNodeGetContent(item_of(found, i));
        tree_string(values, NULL, (const char *)text);
        xmlFree(text);
    }
    xmlXPathFreeObject(found);
    return values;
}

bool setup_cib_has(const struct setup_cib *cib, const char *path)
{
    return first(cib->configuration, path) != NULL;
}

struct setup_cib *setup_cib_read(void)
{
    struct setup_cib *cib = calloc(1, sizeof *cib);
    char *xml;

    if (cib == NULL)
        abort();
    if (run_tool((const char *[]){"cibadmin", "--query", NULL}, RUN_ASK_MS,
                 &xml) == 0)
        cib->document = xmlReadDoc(BAD_CAST xml, NULL, NULL,
                                   XML_PARSE_NONET | XML_PARSE_NOERROR);
    free(xml);
    if (cib->document != NULL)
        cib->configuration =
            first(xmlDocGetRootElement(cib->document), "/cib/configuration");
    if (cib->configuration == NULL) {
        setup_cib_free(cib);
        return NULL;
    }
    cib->ids = setup_cib_values(cib, ".//@id | nodes/node/@uname | "
                                     ".//nvpair[@name='remote-node']/@value");
    return cib;
}

void setup_cib_free(struct setup_cib *cib)
{
    xmlFreeDoc(cib->document);
    json_decref(cib->ids);
    free(cib);
}

bool setup_cib_would_restart(const struct setup_cib *cib, const char *resource,
                             const char *parameter)
{
    char path[2 * SETUP_CIB_ID_BYTES];

    snprintf(path, sizeof path,
             "/cib/status//lrm_resource[@id='%s']/*[@operation!='stop']"
             "[@rc-code!=7][contains(@op-force-restart, ' %s ')]",
             resource, parameter);
    return setup_cib_has(cib, path);
}

bool setup_cib_is_taken(const struct setup_cib *cib, const char *id)
{
    TREE_EACH (taken, cib->ids, NULL) {
        if (strcmp(json_string_value(taken), id) == 0)
            return true;
    }
    return false;
}

const char *setup_cib_new_id(struct setup_cib *cib, const char *format, ...)
{
    char id[SETUP_CIB_ID_BYTES];
    va_list list;

    va_start(list, format);
    vsnprintf(id, sizeof id - 16, format, list);
    va_end(list);
    size_t len = 0;
    for (; id[len] != '\0'; len++) {
        if (!isalnum((unsigned char)id[len]) && strchr("_.", id[len]) == NULL)
            id[len] = '-';
    }
    for (unsigned number = 2; setup_cib_is_taken(cib, id); number++)
        snprintf(id + len, sizeof id - len, "%u", number);
    tree_string(cib->ids, NULL, id);
    return json_string_value(
        json_array_get(cib->ids, json_array_size(cib->ids) - 1));
}

/* ---- the change ---- */

static void set(xmlNode *element, const char *name, const char *value)
{
    if (value[0] != '\0')
        xmlSetProp(element, BAD_CAST name, BAD_CAST value);
}

static const char *id_of(const xmlNode *element)
{
    const xmlAttr *id = xmlHasProp(element, BAD_CAST "id");

    return id == NULL || id->children == NULL
               ? ""
               : (const char *)id->children->content;
}

/* That child of an element of the change; it is made if there is none. */
static xmlNode *child(xmlNode *parent, const char *name, const char *id)
{
    xmlNode *one = parent->children;

    while (one != NULL && (!xmlStrEqual(one->name, BAD_CAST name) ||
                           strcmp(id_of(one), id) != 0))
        one = one->next;
    if (one == NULL)
        set(one = xmlNewChild(parent, NULL, BAD_CAST name, NULL), "id", id);
    return one;
}

/* The element of the change that is merged into this one of the CIB. */
static xmlNode *twin(const struct setup_cib *cib, const xmlNode *element)
{
    xmlNode *made = cib->change;

    for (const xmlNode *done = cib->configuration; done != element;) {
        const xmlNode *next = element;
        while (next->parent != done)
            next = next->parent;
        made = child(made, (const char *)next->name, id_of(next));
        done = next;
    }
    return made;
}

/* A new set of that kind in `parent`, unless there are no values. */
static void add_set(struct setup_cib *cib, xmlNode *parent, const char *kind,
                    json_t *values, const char *id)
{
    const char *name;
    json_t *value;

    if (json_object_size(values) == 0)
        return;
    if (id == NULL)
        id = setup_cib_new_id(cib, "%s-%s",
                              id_of(parent)[0] != '\0'
                                  ? id_of(parent)
                                  : (const char *)parent->name,
                              kind);
    xmlNode *pairs = child(parent, kind, id);
    json_object_foreach (values, name, value) {
        char path[PATH_BYTES];

        snprintf(path, sizeof path,
                 ".//*[%s/@id='%s']/%s[not(rule)]/nvpair[@name='%s']", kind, id,
                 kind, name);
        const xmlNode *old = first(cib->configuration, path);
        xmlNode *pair = old != NULL
                            ? twin(cib, old)
                            : child(pairs, "nvpair",
                                    setup_cib_new_id(cib, "%s-%s", id, name));
        set(pair, "name", name);
        set(pair, "value", json_string_value(value));
    }
}

/* Adds the step's values to the first set of that kind that has no rule. */
static void extend_set(struct setup_cib *cib, const char *owner,
                       const char *kind, const json_t *step)
{
    xmlNode *parent = first(cib->configuration, owner);
    char path[PATH_BYTES];

    snprintf(path, sizeof path, "%s/%s[@id and not(rule)]", owner, kind);
    const xmlNode *found = first(cib->configuration, path);
    add_set(cib,
            parent != NULL ? twin(cib, parent) : child(cib->change, owner, ""),
            kind, json_object_get(step, "values"),
            found != NULL ? id_of(found) : NULL);
}

/* Schemas before 3.7 have only the old name. */
static const char *role_name(const struct setup_cib *cib, const char *role)
{
    return strcmp(role, "Promoted") == 0 &&
                   setup_cib_has(cib,
                                 "/cib[substring(@validate-with, 11, 1) < 3 or "
                                 "substring-after(@validate-with, '-3.') < 7]")
               ? "Master"
               : role;
}

static void add_operation(struct setup_cib *cib, xmlNode *primitive,
                          const json_t *operation)
{
    const char *name = tree_get_text(operation, "name"),
               *interval = tree_get_text(operation, "interval");
    xmlNode *op = child(child(primitive, "operations", ""), "op",
                        setup_cib_new_id(cib, "%s-%s-interval-%s",
                                         id_of(primitive), name, interval));

    set(op, "name", name);
    set(op, "interval", interval);
    set(op, "timeout", tree_get_text(operation, "timeout"));
    set(op, "role", role_name(cib, tree_get_text(operation, "role")));
    add_set(cib, op, "instance_attributes",
            json_object_get(operation, "values"), NULL);
}

static void add_resource(struct setup_cib *cib, const json_t *step)
{
    xmlNode *parent = child(cib->change, "resources", "");

    if (tree_has(step, "clone"))
        parent = child(parent, "clone", tree_get_text(step, "clone"));
    xmlNode *primitive = child(parent, "primitive", tree_get_text(step, "id"));
    set(primitive, "class", "ocf");
    set(primitive, "provider", "hotwarm");
    set(primitive, "type", tree_get_text(step, "agent"));
    add_set(cib, primitive, "instance_attributes",
            json_object_get(step, "values"), NULL);
    add_set(cib, primitive, "meta_attributes", json_object_get(step, "meta"),
            NULL);
    TREE_EACH (operation, step, "operations")
        add_operation(cib, primitive, operation);
    if (!tree_has(step, "clone"))
        return;
    json_t *meta = json_object();
    if (tree_get_flag(step, "promotable"))
        tree_text(meta, "promotable", "true");
    json_object_update(meta, json_object_get(step, "clone_meta"));
    add_set(cib, parent, "meta_attributes", meta, NULL);
    json_decref(meta);
}

/* An element whose attributes are the step's values. */
static void add_element(struct setup_cib *cib, const char *section,
                        const json_t *step)
{
    xmlNode *element =
        child(child(cib->change, section, ""), tree_get_text(step, "kind"),
              tree_get_text(step, "id"));
    const char *name;
    json_t *value;

    json_object_foreach (json_object_get(step, "values"), name, value) {
        set(element, name,
            strstr(name, "-role") != NULL
                ? role_name(cib, json_string_value(value))
                : json_string_value(value));
    }
}

static void add_step(struct setup_cib *cib, const json_t *step)
{
    char primitive[PATH_BYTES / 2 + 64];

    if (tree_is(step, "kind", "property")) {
        extend_set(cib, "crm_config", "cluster_property_set", step);
    } else if (tree_is(step, "kind", "default")) {
        extend_set(cib, "rsc_defaults", "meta_attributes", step);
    } else if (tree_is(step, "kind", "device") ||
               tree_is(step, "kind", "parameters")) {
        snprintf(primitive, sizeof primitive, "resources//primitive[@id='%s']",
                 tree_get_text(step, "id"));
        if (setup_cib_has(cib, primitive))
            extend_set(cib, primitive, "instance_attributes", step);
    } else if (tree_is(step, "kind", "meta")) {
        snprintf(primitive, sizeof primitive, "resources/*[@id='%s']",
                 tree_get_text(step, "id"));
        extend_set(cib, primitive, "meta_attributes", step);
    } else if (tree_is(step, "kind", "resource")) {
        add_resource(cib, step);
    } else {
        add_element(cib,
                    tree_is(step, "kind", "alert") ? "alerts" : "constraints",
                    step);
    }
}

/* Prints the error. */
static bool is_current(const struct setup_cib *cib)
{
    static const char EPOCHS[] = "/cib/@admin_epoch | /cib/@epoch";
    struct setup_cib *now = setup_cib_read();

    if (now == NULL) {
        command_error("Pacemaker does not answer; nothing was changed");
        return false;
    }
    json_t *before = setup_cib_values(cib, EPOCHS),
           *after = setup_cib_values(now, EPOCHS);
    bool same = json_equal(before, after);
    if (!same)
        command_error("the cluster's configuration has changed meanwhile, so "
                      "nothing was added; type the command again");
    json_decref(before);
    json_decref(after);
    setup_cib_free(now);
    return same;
}

int setup_cib_apply(struct setup_cib *cib, const json_t *steps)
{
    if (!is_current(cib))
        return COMMAND_FAILED;
    xmlBuffer *xml = xmlBufferCreate();
    char *said;

    cib->change =
        xmlNewDocNode(cib->document, NULL, BAD_CAST "configuration", NULL);
    TREE_EACH (step, steps, NULL)
        add_step(cib, step);
    xmlNodeDump(xml, cib->document, cib->change, 0, 0);
    int code = run_tool_with_errors(
        (const char *[]){"cibadmin", "--modify", "--scope=configuration",
                         "--xml-text", (const char *)xmlBufferContent(xml),
                         NULL},
        APPLY_MS, &said);
    if (code == RUN_TIMEOUT)
        command_error("Pacemaker has not answered, so it has made all of the "
                      "change or none; type the command again");
    else if (code != 0)
        command_error("Pacemaker has refused the change: %.*s",
                      (int)strcspn(said, "\n"), said);
    free(said);
    xmlBufferFree(xml);
    xmlFreeNode(cib->change);
    cib->change = NULL;
    return code == 0             ? COMMAND_GOOD
           : code == RUN_TIMEOUT ? COMMAND_TIMEOUT
                                 : COMMAND_FAILED;
}
