#include "tools/facts/ask.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "lib/ctl.h"
#include "lib/ocf.h"
#include "tools/facts/lines.h"
#include "tools/facts/wording.h"

enum { ASK_MS = 5000 }; /* more than a survey takes */

#define HOTWARM(...) ((const char *[]){"HOTWARM", __VA_ARGS__, NULL})

static void take_lines(void *list, const redisReply *text)
{
    struct ctl_status status;

    if (ctl_status_parse(&status, text->str, text->len) != 0)
        return;
    lines_to_tree(&status, tree_object(list, NULL));
    ctl_status_free(&status);
}

static void take_bytes(void *lines, const redisReply *text)
{
    buf_bytes(lines, text->str, text->len);
}

/* Calls `take` for each string in the reply. `words` ends with NULL. */
static int ask(const char *run_dir, const char *group, const char *const *words,
               void (*take)(void *to, const redisReply *text), void *to)
{
    char path[PATH_MAX];
    redisReply *reply;
    size_t count = 0;

    while (words[count] != NULL)
        count++;
    snprintf(path, sizeof path, "%s/%s.ctl", run_dir, group);
    int rc = ctl_ask(path, ocf_now_ms() + ASK_MS, count, words, &reply);
    if (rc != 0)
        return rc == ECONNREFUSED ? ENOENT : rc < 0 ? EPROTO : rc;
    if (reply->type == REDIS_REPLY_ERROR)
        rc = wording_is_unknown_request(reply->str) ? ENOTSUP : EBUSY;
    if (reply->type == REDIS_REPLY_STRING)
        take(to, reply);
    for (size_t i = 0; reply->type == REDIS_REPLY_ARRAY && i < reply->elements;
         i++) {
        if (reply->element[i]->type == REDIS_REPLY_STRING)
            take(to, reply->element[i]);
    }
    freeReplyObject(reply);
    return rc;
}

static int ask_or_status(const char *run_dir, const char *group,
                         const char *const *words, json_t *list)
{
    int rc = ask(run_dir, group, words, take_lines, list);

    if (rc == ENOTSUP)
        ask(run_dir, group, HOTWARM("STATUS"), take_lines, list);
    return rc;
}

int ask_reports(const char *run_dir, const char *group, json_t *list)
{
    return ask_or_status(run_dir, group, HOTWARM("SURVEY", "REPORT"), list);
}

int ask_own_report(const char *run_dir, const char *group, json_t *list)
{
    return ask_or_status(run_dir, group, HOTWARM("REPORT"), list);
}

int ask_hashes(const char *run_dir, const char *group, uint64_t seq,
               json_t *list)
{
    char number[24];

    snprintf(number, sizeof number, "%" PRIu64, seq);
    return ask(run_dir, group, HOTWARM("SURVEY", "HASHES", number), take_lines,
               list);
}

int ask_history(const char *run_dir, const char *group, struct buf *lines)
{
    return ask(run_dir, group, HOTWARM("SURVEY", "HISTORY"), take_bytes, lines);
}

json_t *ask_find(const json_t *list, uint64_t node)
{
    TREE_EACH (answer, list, NULL) {
        if (tree_get_number(answer, "node") == node)
            return answer;
    }
    return NULL;
}
