#include "agents/database/actions/link_answer.h"

#include <fcntl.h>
#include <unistd.h>

#include "agents/database/node/contact.h"
#include "agents/database/report/settings.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/site/link.h"
#include "lib/buf.h"

#define TICKET "site.ticket"

static void greet(struct ocf *ocf, struct buf *answer)
{
    struct action action;

    action_begin_apart(&action, ocf);
    buf_printf(answer, "%s %s %s", action.self, ocf_agent_name(ocf),
               ocf_instance(ocf));
    action_end(&action);
}

/*
 * Reads the primary's settings from the replica group, so that the answer needs
 * neither the server nor the turn.
 */
static void tell_settings(struct ocf *ocf, struct buf *answer)
{
    struct action action;
    struct record_store_conn *store = &action.store;
    struct record record;

    action_begin_apart(&action, ocf);
    if (record_store_group.read(store, &record) == 0)
        settings_select_as_primary(
            record_store_text(GROUP_ASK(
                store, "GET",
                GROUP_KEY(store, DETAILS_SETTINGS_KEY, record.primary))),
            answer);
    if (answer->len == 0)
        ocf_reason(ocf, "its promoted node has not reported them");
    action_end(&action);
}

/*
 * Whether this ticket is asked for the first time. Only its digest is noted,
 * because every user can read a note, and the ticket contains the copy's key.
 */
static bool is_new(const struct ocf *ocf, const char *ticket)
{
    char digest[32];

    cluster_secret_hash(ticket, "$6$hotwarm.ticket$", digest, sizeof digest);
    return run_dir_note(ocf, TICKET, "%s", digest);
}

static bool can_send(struct action *action)
{
    struct health health[RECORD_NODES];
    const struct record_node *own;
    struct record record;

    return action->kind->driver->send_copy != NULL &&
           record_store_group.read(&action->store, &record) == 0 &&
           record_store_group.read_health(&action->store, &record, health) ==
               0 &&
           (own = record_get(&record, action->self)) != NULL &&
           (record_is_primary(&record, action->self) ||
            (own->member &&
             health_replicates(&health[own - record.nodes], &record)));
}

static void send_copy(struct ocf *ocf, const char *ticket, struct buf *answer)
{
    struct action action;

    action_begin(&action, ocf);
    if (!can_send(&action))
        ocf_reason(ocf, "%s cannot send a copy now", action.self);
    else if (!is_new(ocf, ticket) ||
             action.kind->driver->send_copy(action.failover.driver_context,
                                            SITE_NODE, ticket) == 0)
        buf_printf(answer, "%s", action.self);
    else
        run_dir_remove(ocf, TICKET);
    action_end(&action);
}

/* An empty answer is a failure, and the other site gets the last ocf_reason. */
static void dispatch(struct ocf *ocf, const char *question, struct buf *answer)
{
    if (strcmp(question, "hello") == 0)
        greet(ocf, answer);
    else if (strcmp(question, LINK_ASK_SETTINGS) == 0)
        tell_settings(ocf, answer);
    else if (strncmp(question, LINK_ASK_COPY, strlen(LINK_ASK_COPY)) == 0)
        send_copy(ocf, question + strlen(LINK_ASK_COPY), answer);
    else
        contact_answer(ocf, question, answer);
}

static bool read_question(int fd, char question[LINK_TEXT_BYTES])
{
    size_t len = 0;

    while (len == 0 || question[len - 1] != '\0') {
        const ssize_t got = read(fd, question + len, LINK_TEXT_BYTES - len);

        if (got <= 0)
            return false;
        len += (size_t)got;
    }
    return true;
}

int link_answer_run(struct ocf *ocf)
{
    const int fd = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
    char question[LINK_TEXT_BYTES];
    struct buf answer = {0};

    if (fd < 0 || dup2(STDERR_FILENO, STDOUT_FILENO) < 0 ||
        !read_question(fd, question))
        return OCF_ERR_GENERIC;
    dispatch(ocf, question, &answer);
    if (answer.len == 0 && *ocf_last_reason(ocf) == '\0')
        ocf_reason(ocf, "its agent cannot answer now");
    dprintf(fd, "%c%s%c", answer.len > 0 ? LINK_ANSWERED : LINK_UNANSWERED,
            answer.len > 0 ? buf_text(&answer) : ocf_last_reason(ocf), '\0');
    buf_free(&answer);
    close(fd);
    return OCF_SUCCESS;
}
