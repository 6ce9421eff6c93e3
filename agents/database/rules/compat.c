#include "agents/database/rules/compat.h"

#include "lib/buf.h"

void compat_restore_appendix(const char *text, const char *appendix,
                             struct record *record)
{
    struct buf whole = {0};

    if (*text == '\0' || *appendix == '\0' || *record_appendix(text) != '\0')
        return;
    buf_printf(&whole, "%s%s", text, appendix);
    /* An appendix that does not parse belongs to a record that was deleted since. */
    record_parse(buf_text(&whole), record);
    buf_free(&whole);
    /*
     * The older agent may have let the term continue, and ended it again. A
     * standby may then have acknowledged more than its saved `received` says.
     */
    for (size_t i = 0; i < record->count; i++)
        record->nodes[i].received.count = 0;
}

bool compat_note_imports(struct record_node *own,
                         const struct position *position)
{
    if (position_has_imports(&own->position, position))
        return false;
    own->position = *position;
    return true;
}

bool compat_replicates(const struct record *record,
                       const struct record_node *node, unsigned wanted_acks)
{
    return node->member && !node->final &&
           (record->acks > 0 || wanted_acks == 0);
}
