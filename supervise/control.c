#include "supervise/control.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mem.h"
#include "lib/result.h"
#include "supervise/lines.h"

/* What one who asked waits for. */
enum { WAITS_FOR_STOP = 1, WAITS_FOR_MANAGED };

struct control {
    struct lines *lines;
    const struct control_calls *calls;
    void *context;
};

/* ---- requests ---- */

static int parse_grace(const char *text, uint64_t *grace_ms)
{
    char *end = NULL;

    if (text[0] < '0' || text[0] > '9')
        return RESULT_MALFORMED;
    errno = 0;
    *grace_ms = strtoull(text, &end, 10);
    if (errno != 0 || *end != '\0' || *grace_ms > CONTROL_GRACE_MAX_MS)
        return RESULT_MALFORMED;
    return 0;
}

int control_parse(const char *line, enum control_request *request,
                  uint64_t *grace_ms, const char **rest)
{
    static const struct {
        const char *word;
        enum control_request request;
        bool more; /* something may follow */
    } rows[] = {
        {"stop", CONTROL_STOP, true},
        {"status", CONTROL_STATUS, false},
        {"refresh", CONTROL_REFRESH, false},
        {"started", CONTROL_STARTED, false},
        {"tuned", CONTROL_TUNED, true},
        {"warn", CONTROL_WARN, true},
        {"metrics", CONTROL_METRICS, true},
        {"managed", CONTROL_MANAGED, false},
    };
    size_t len = strcspn(line, " ");

    *grace_ms = CONTROL_GRACE_MS;
    *rest = line[len] == ' ' ? line + len + 1 : "";
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (strlen(rows[i].word) != len ||
            strncmp(line, rows[i].word, len) != 0)
            continue;
        if (!rows[i].more && line[len] != '\0')
            return RESULT_MALFORMED;
        *request = rows[i].request;
        if (*request == CONTROL_STOP && line[len] != '\0')
            return parse_grace(*rest, grace_ms);
        return 0;
    }
    return RESULT_MALFORMED;
}

/* ---- carrying out ---- */

static void control_on_asked(void *context, struct lines_asker *asker,
                             const char *line)
{
    struct control *control = context;
    const struct control_calls *calls = control->calls;
    enum control_request request;
    struct buf text = {0};
    const char *rest;
    uint64_t grace_ms;

    if (control_parse(line, &request, &grace_ms, &rest) != 0) {
        buf_printf(&text, "error unknown request\n");
        lines_answer(asker, &text);
        buf_free(&text);
        return;
    }
    switch (request) {
    case CONTROL_STOP:
        lines_wait(asker, WAITS_FOR_STOP);
        calls->stop(control->context, grace_ms);
        return;
    case CONTROL_MANAGED:
        lines_wait(asker, WAITS_FOR_MANAGED);
        calls->managed(control->context);
        return;
    case CONTROL_STATUS:
        calls->status(control->context, &text);
        break;
    case CONTROL_STARTED:
        calls->started(control->context, &text);
        break;
    case CONTROL_TUNED:
        calls->tuned(control->context, rest);
        break;
    case CONTROL_WARN:
        calls->warn(control->context, rest);
        break;
    case CONTROL_METRICS:
        calls->metrics(control->context, rest);
        break;
    case CONTROL_REFRESH:
        calls->refresh(control->context);
        break;
    }
    buf_printf(&text, "ok\n");
    lines_answer(asker, &text);
    buf_free(&text);
}

int control_open(qb_loop_t *loop, int fd, const struct control_calls *calls,
                 void *context, struct control **out)
{
    struct control *control = mem_calloc(1, sizeof(*control));

    *control = (struct control){.calls = calls, .context = context};
    int rc = lines_open(loop, fd, CONTROL_LINE_MAX, control_on_asked, control,
                        &control->lines);
    if (rc != 0) {
        free(control);
        return rc;
    }
    *out = control;
    return 0;
}

void control_answer_stops(struct control *control)
{
    struct buf text = {0};

    buf_printf(&text, "ok\n");
    lines_answer_all(control->lines, WAITS_FOR_STOP, &text);
    buf_free(&text);
}

void control_answer_managed(struct control *control, const char *managed)
{
    struct buf text = {0};

    buf_printf(&text, "managed %s\nok\n", managed);
    lines_answer_all(control->lines, WAITS_FOR_MANAGED, &text);
    buf_free(&text);
}

void control_close(struct control *control)
{
    if (control == NULL)
        return;
    lines_close(control->lines);
    free(control);
}
