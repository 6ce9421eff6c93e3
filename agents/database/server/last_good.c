#include "agents/database/server/last_good.h"

#include <stdlib.h>
#include <string.h>

#include "lib/mem.h"

enum last_good last_good_judge(const struct last_good_calls *calls, void *files,
                               bool keeps)
{
    enum last_good verdict;
    const bool known = calls->recall != NULL && calls->recall(files, &verdict);

    if (!known)
        verdict = calls->rehearse(files);
    /*
     * The server's verdict comes first. Only the server notices a misspelt
     * setting, which the agent's own checks would report as a missing one.
     */
    const bool refused = verdict != LAST_GOOD_REJECTED &&
                         calls->is_refused != NULL && calls->is_refused(files);
    const bool due = keeps && verdict == LAST_GOOD_ACCEPTED && !refused;

    if ((!due || calls->keep(files)) && !known && calls->remember != NULL)
        calls->remember(files, verdict);
    return refused ? LAST_GOOD_REJECTED : verdict;
}

int last_good_store(const struct smallfile_dir *dir, const char *name,
                    const char *text)
{
    const size_t size = strlen(text) + 2;
    char *old = mem_calloc(1, size);
    const bool same =
        smallfile_read(dir, name, old, size) && strcmp(old, text) == 0;

    explicit_bzero(old, size);
    free(old);
    return same ? 0 : smallfile_write(dir, name, text);
}
