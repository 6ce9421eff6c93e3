#include "daemon/shell/cpgio.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include <corosync/cpg.h>

#include "daemon/shell/unheard.h"
#include "lib/mem.h"

enum {
    CPGIO_BUDGET = 64, /* messages in one turn of the loop */
    /* The pause doubles while Corosync refuses, which it does for as long as a membership
     * changes. libqb spins through the last millisecond of each timer. */
    CPGIO_RETRY_DOUBLINGS = 5,
    CPGIO_PROBE_MS = 1000,
    CPGIO_JOIN_RETRY_MS = 50
};

/* libqb 2.0 takes 278 messages that Corosync does not read, and turns without end for
 * another one. */
enum { CPGIO_UNHEARD = 200 };

_Static_assert((int)CPGIO_UNHEARD <= UNHEARD_MAX, "the limit is never reached");

struct cpgio_message {
    struct cpgio_message *next;
    size_t len;
    uint8_t bytes[];
};

struct cpgio {
    qb_loop_t *loop;
    struct cpgio_events events;
    cpg_handle_t handle;
    int fd;
    struct cpg_name name;
    struct core_member self;
    struct unheard unheard;
    bool probe; /* one may go out though too many are unheard */
    bool joined;
    bool lost;
    bool delivered;                     /* by the dispatch under way */
    struct cpgio_message *first, **end; /* waiting to be sent */
    size_t waiting;                     /* so many */
    qb_loop_timer_handle retry;
    bool retrying;
    unsigned refusals;              /* in a row */
    uint32_t left[CPG_MEMBERS_MAX]; /* nodes, at the last change */
    size_t left_count;
};

static void cpgio_lose(struct cpgio *cpgio, cs_error_t rc)
{
    if (cpgio->lost)
        return;
    cpgio->lost = true;
    cpgio->events.lost(cpgio->events.context, cs_strerror(rc));
}

/* ---- called back ---- */

static void cpgio_try(struct cpgio *cpgio);

/* One of our own is back. What waited for that goes out. */
static void cpgio_hear(struct cpgio *cpgio, const void *bytes, size_t len)
{
    bool many = cpgio->unheard.count > CPGIO_UNHEARD / 2;

    unheard_hear(&cpgio->unheard, bytes, len);
    if (!many || cpgio->unheard.count > CPGIO_UNHEARD / 2)
        return;
    if (cpgio->retrying) /* or later messages would wait for the next probe */
        qb_loop_timer_del(cpgio->loop, cpgio->retry);
    cpgio->retrying = false;
    cpgio_try(cpgio);
}

static struct cpgio *cpgio_of(cpg_handle_t handle)
{
    void *context = NULL;

    cpg_context_get(handle, &context);
    return context;
}

static void on_deliver(cpg_handle_t handle, const struct cpg_name *name,
                       uint32_t node, uint32_t pid, void *bytes, size_t len)
{
    struct cpgio *cpgio = cpgio_of(handle);
    struct core_member sender = {.node = node, .pid = pid};

    (void)name;
    cpgio->delivered = true;
    if (node == cpgio->self.node && pid == cpgio->self.pid)
        cpgio_hear(cpgio, bytes, len);
    cpgio->events.deliver(cpgio->events.context, sender, bytes, len);
}

static void on_members(cpg_handle_t handle, const struct cpg_name *name,
                       const struct cpg_address *list, size_t count,
                       const struct cpg_address *left, size_t left_count,
                       const struct cpg_address *joined, size_t joined_count)
{
    struct cpgio *cpgio = cpgio_of(handle);
    struct core_member members[CPG_MEMBERS_MAX];

    (void)name, (void)joined, (void)joined_count;
    cpgio->left_count = 0;
    for (size_t i = 0; i < left_count && i < CPG_MEMBERS_MAX; i++) {
        if (left[i].reason == CPG_REASON_NODEDOWN)
            cpgio->left[cpgio->left_count++] = left[i].nodeid;
    }
    cpgio->delivered = true;
    for (size_t i = 0; i < count && i < CPG_MEMBERS_MAX; i++) {
        members[i].node = list[i].nodeid;
        members[i].pid = list[i].pid;
    }
    cpgio->events.members(cpgio->events.context, members, count);
}

bool cpgio_node_left(const struct cpgio *cpgio, uint32_t node)
{
    for (size_t i = 0; i < cpgio->left_count; i++) {
        if (cpgio->left[i] == node)
            return true;
    }
    return false;
}

/* ---- sending ---- */

static void on_retry(void *data)
{
    struct cpgio *cpgio = data;

    cpgio->retrying = false;
    cpgio->probe = true;
    cpgio_try(cpgio);
}

static void cpgio_retry_in(struct cpgio *cpgio, uint64_t ms)
{
    if (cpgio->retrying)
        return;
    cpgio->retrying =
        qb_loop_timer_add(cpgio->loop, QB_LOOP_HIGH, ms * CS_TIME_NS_IN_MSEC,
                          cpgio, on_retry, &cpgio->retry) == 0;
}

/* libqb announces each message on this socket, which is writable while at most a quarter is used. */
static bool cpgio_is_read(const struct cpgio *cpgio)
{
    return poll(&(struct pollfd){.fd = cpgio->fd, .events = POLLOUT}, 1, 0) > 0;
}

/* A Corosync that stands still takes nothing and delivers nothing. Once it reads again, one
 * message a second goes out, in case the others never come back. */
static void cpgio_flush(struct cpgio *cpgio)
{
    while (cpgio->first != NULL) {
        if (cpgio->unheard.count >= CPGIO_UNHEARD &&
            !(cpgio->probe && cpgio_is_read(cpgio))) {
            cpgio_retry_in(cpgio, CPGIO_PROBE_MS);
            return;
        }
        cpgio->probe = false;
        struct cpgio_message *message = cpgio->first;
        struct iovec part = {message->bytes, message->len};
        cs_error_t rc =
            cpg_mcast_joined(cpgio->handle, CPG_TYPE_AGREED, &part, 1);
        if (rc == CS_ERR_TRY_AGAIN) {
            cpgio_retry_in(cpgio, 1u << cpgio->refusals);
            cpgio->refusals += cpgio->refusals < CPGIO_RETRY_DOUBLINGS;
            return;
        }
        cpgio->refusals = 0;
        if (rc != CS_OK) {
            cpgio_lose(cpgio, rc);
            return;
        }
        unheard_add(&cpgio->unheard, message->bytes, message->len);
        cpgio->waiting--;
        cpgio->first = message->next;
        if (cpgio->first == NULL)
            cpgio->end = &cpgio->first;
        free(message);
    }
}

static void cpgio_try(struct cpgio *cpgio)
{
    if (cpgio->lost)
        return;
    if (!cpgio->joined) {
        cs_error_t rc = cpg_join(cpgio->handle, &cpgio->name);
        if (rc == CS_ERR_TRY_AGAIN) {
            cpgio_retry_in(cpgio, CPGIO_JOIN_RETRY_MS);
            return;
        }
        if (rc != CS_OK) {
            cpgio_lose(cpgio, rc);
            return;
        }
        cpgio->joined = true;
    }
    cpgio_flush(cpgio);
}

void cpgio_send(struct cpgio *cpgio, const void *bytes, size_t len)
{
    struct cpgio_message *message = mem_calloc(1, sizeof(*message) + len);

    message->len = len;
    memcpy(message->bytes, bytes, len);
    *cpgio->end = message;
    cpgio->end = &message->next;
    cpgio->waiting++;
    if (!cpgio->retrying)
        cpgio_try(cpgio);
}

size_t cpgio_under_way(const struct cpgio *cpgio)
{
    return cpgio->unheard.count + cpgio->waiting;
}

/* ---- receiving ---- */

bool cpgio_drain(struct cpgio *cpgio)
{
    for (int i = 0; i < CPGIO_BUDGET && !cpgio->lost; i++) {
        cpgio->delivered = false;
        cs_error_t rc =
            cpg_dispatch(cpgio->handle, CS_DISPATCH_ONE_NONBLOCKING);
        if (rc == CS_ERR_TRY_AGAIN || (rc == CS_OK && !cpgio->delivered))
            return true;
        if (rc != CS_OK)
            cpgio_lose(cpgio, rc);
    }
    return false;
}

static int32_t on_readable(int32_t fd, int32_t revents, void *data)
{
    struct cpgio *cpgio = data;

    (void)fd;
    cpgio_drain(cpgio);
    if ((revents & (POLLHUP | POLLERR | POLLNVAL)) != 0)
        cpgio_lose(cpgio, CS_ERR_LIBRARY);
    return 0;
}

static int cpgio_refuse(cs_error_t rc, char *error, size_t error_size)
{
    snprintf(error, error_size, "%s", cs_strerror(rc));
    return rc == CS_ERR_ACCESS ? EACCES : ENOTCONN;
}

int cpgio_open(struct cpgio **out, const char *group,
               const struct cpgio_events *events, uint32_t *node, char *error,
               size_t error_size)
{
    static const cpg_model_v1_data_t model = {
        .model = CPG_MODEL_V1,
        .cpg_deliver_fn = on_deliver,
        .cpg_confchg_fn = on_members,
    };
    cpg_model_v1_data_t copy = model; /* libcpg takes it without const */
    struct cpgio *cpgio = mem_calloc(1, sizeof(*cpgio));
    unsigned int own = 0;

    *out = NULL;
    cpgio->events = *events;
    cpgio->end = &cpgio->first;
    cs_error_t rc = cpg_model_initialize(&cpgio->handle, CPG_MODEL_V1,
                                         (cpg_model_data_t *)&copy, cpgio);
    if (rc != CS_OK) {
        free(cpgio);
        return cpgio_refuse(rc, error, error_size);
    }
    rc = cpg_local_get(cpgio->handle, &own);
    if (rc == CS_OK)
        rc = cpg_fd_get(cpgio->handle, &cpgio->fd);
    if (rc != CS_OK) {
        cpg_finalize(cpgio->handle);
        free(cpgio);
        return cpgio_refuse(rc, error, error_size);
    }
    *node = own;
    cpgio->self = (struct core_member){.node = own, .pid = (uint32_t)getpid()};
    cpgio->name.length = (uint32_t)snprintf(
        cpgio->name.value, sizeof(cpgio->name.value), "hotwarm:%s", group);
    *out = cpgio;
    return 0;
}

bool cpgio_join_is_put_off(struct cpgio *cpgio)
{
    cs_error_t rc = cpg_join(cpgio->handle, &cpgio->name);

    cpgio->joined = rc == CS_OK;
    return rc == CS_ERR_TRY_AGAIN;
}

void cpgio_attach(struct cpgio *cpgio, qb_loop_t *loop)
{
    cpgio->loop = loop;
    qb_loop_poll_add(loop, QB_LOOP_HIGH, cpgio->fd, POLLIN, cpgio, on_readable);
    cpgio_try(cpgio);
}

void cpgio_close(struct cpgio *cpgio)
{
    if (cpgio == NULL)
        return;
    if (cpgio->retrying)
        qb_loop_timer_del(cpgio->loop, cpgio->retry);
    qb_loop_poll_del(cpgio->loop, cpgio->fd);
    cpg_finalize(cpgio->handle);
    while (cpgio->first != NULL) {
        struct cpgio_message *message = cpgio->first;
        cpgio->first = message->next;
        free(message);
    }
    free(cpgio);
}
