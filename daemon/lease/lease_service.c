#include "daemon/lease/lease_service.h"

#include <inttypes.h>
#include <string.h>

#include "daemon/core/summary.h"
#include "daemon/frontend/session_word.h"

static uint64_t monotonic_ms(void)
{
    return clock_monotonic_ns() / 1000000;
}

static void on_send(void *context, uint32_t node, const void *bytes, size_t len)
{
    const struct lease_service *service = context;

    lanes_send(&service->ring->lanes, node, bytes, len);
}

static void on_answer(void *context, uint64_t request,
                      struct lease_answer answer)
{
    const struct lease_service *service = context;
    struct buf reply = {0};

    if (answer.granted)
        buf_printf(&reply, "+held%s\r\n", answer.backed ? " backed" : "");
    else
        buf_printf(&reply, ":%" PRIu64 "\r\n", answer.wait_ms);
    server_reply(service->frontend->server, request, reply.data, reply.len);
    buf_free(&reply);
}

static void on_voters(void *context, struct config *newest,
                      struct config *committed)
{
    const struct lease_service *service = context;

    core_configuration(service->frontend->core, newest, committed);
}

static bool on_present(void *context, uint32_t node)
{
    const struct lease_service *service = context;
    struct summary summary;

    summary_take(service->frontend->core, &summary);
    for (unsigned i = 0; i < summary.voter_count; i++) {
        if (summary.voters[i].node == node)
            return summary.voters[i].present;
    }
    return false;
}

static void settle(void *context)
{
    struct lease_service *service = context;
    uint64_t due_ms = lease_settle(service->lease, monotonic_ms());

    clock_timer_set(&service->timer,
                    due_ms == UINT64_MAX ? due_ms : due_ms * 1000000);
    server_flush(service->frontend->server);
}

static bool on_message(void *context, struct core_member sender,
                       const uint8_t *bytes, size_t len)
{
    struct lease_service *service = context;

    if (!lease_hear(service->lease, sender.node, bytes, len, monotonic_ms()))
        return false;
    settle(service);
    return true;
}

static void on_command(void *context, uint64_t request,
                       const struct core_arg *argv, size_t argc,
                       struct buf *reply)
{
    struct lease_service *service = context;
    char name[LEASE_NAME_BYTES] = "";
    int64_t ms = 0;

    if (argc != 4 || argv[2].len == 0 || argv[2].len >= sizeof name ||
        memchr(argv[2].data, 0, argv[2].len) != NULL ||
        !session_number(&argv[3], &ms) || (ms < LEASE_MIN_MS && ms != 0) ||
        ms > LEASE_MAX_MS) {
        buf_printf(reply,
                   "-ERR HOTWARM LEASE takes a name of 1 to %d bytes, and %d "
                   "to %d milliseconds, or 0\r\n",
                   LEASE_NAME_BYTES - 1, LEASE_MIN_MS, LEASE_MAX_MS);
        return;
    }
    memcpy(name, argv[2].data, argv[2].len);
    if (ms == 0) {
        lease_release(service->lease, name, monotonic_ms());
        on_answer(service, request, (struct lease_answer){.granted = false});
    } else {
        lease_ask(service->lease, request, name, (uint32_t)ms, monotonic_ms());
    }
    settle(service);
}

static void list_silent(void *context, struct buf *text)
{
    const struct lease_service *service = context;
    struct config newest, committed;
    size_t len = text->len;

    on_voters(context, &newest, &committed);
    for (unsigned i = 0; i < committed.count; i++) {
        uint32_t node = committed.voters[i].node;

        if (lease_is_silent(service->lease, node, monotonic_ms()))
            buf_printf(text, "%s%" PRIu32, text->len > len ? " " : "", node);
    }
}

static void report_leases(void *context, struct buf *lines)
{
    const struct lease_service *service = context;
    const uint64_t now_ms = monotonic_ms();
    struct buf backed = {0}, holders = {0}, denied = {0};

    for (size_t i = 0; i < LEASE_NAMES; i++) {
        const struct lease_name *row = &service->lease->names[i];

        if (strpbrk(row->name, " \r\n") != NULL)
            continue;
        if (lease_is_backed(service->lease, row, now_ms)) {
            buf_printf(&backed, "%s ", row->name);
            buf_printf(&holders, "%s=%" PRIu32 " ", row->name,
                       row->promised_to);
        }
        if (lease_is_denied(service->lease, row, now_ms))
            buf_printf(&denied, "%s ", row->name);
    }
    buf_printf(lines,
               "leases_backed:%s\r\nlease_holders:%s\r\nleases_denied:%s\r\n",
               buf_text(&backed), buf_text(&holders), buf_text(&denied));
    buf_free(&backed);
    buf_free(&holders);
    buf_free(&denied);
}

void lease_service_open(struct lease_service *service, struct lease *lease,
                        struct frontend *frontend, struct ring *ring)
{
    service->frontend = frontend;
    service->ring = ring;
    service->lease = lease;
    lease_begin(lease, ring->node, monotonic_ms());
    lease->calls = (struct lease_calls){on_send, on_answer, on_voters,
                                        on_present, service};
    service->timer = (struct clock_timer){.fire = settle, .context = service};
    frontend->lease = on_command;
    frontend->list_silent = list_silent;
    frontend->report_leases = report_leases;
    frontend->lease_context = service;
    ring->lease = on_message;
    ring->lease_context = service;
}

void lease_service_close(struct lease_service *service)
{
    clock_timer_stop(&service->timer);
}
