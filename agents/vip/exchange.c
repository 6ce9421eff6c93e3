#include "agents/vip/exchange.h"

#include <corosync/cpg.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "agents/common/library.h"
#include "lib/ocf.h"

/* Another format of the messages needs another group. */
#define GROUP "vip-connections-1"

enum { BUSY_MS = 20, CONNECT_MS = 1000, REPEAT_MS = 5000 };

#define CPG(F)                                                                 \
    F(cpg_initialize)                                                          \
    F(cpg_finalize)                                                            \
    F(cpg_context_get)                                                         \
    F(cpg_context_set)                                                         \
    F(cpg_fd_get)                                                              \
    F(cpg_local_get) F(cpg_join) F(cpg_dispatch) F(cpg_mcast_joined)

static struct {
    void *handle;
    CPG(LIBRARY_MEMBER)
} library;

bool exchange_is_possible(void)
{
    struct flock lock = {.l_type = F_WRLCK};
    int fd = open("/run/corosync.pid", O_RDONLY | O_CLOEXEC);
    bool runs =
        fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;

    if (fd >= 0)
        close(fd);
    return runs;
}

static struct exchange *exchange_of(cpg_handle_t handle)
{
    void *context = NULL;

    library.cpg_context_get(handle, &context);
    return context;
}

static void on_delivery(cpg_handle_t handle, const struct cpg_name *group,
                        uint32_t node, uint32_t pid, void *bytes, size_t len)
{
    struct exchange *exchange = exchange_of(handle);

    (void)group, (void)pid;
    if (node != exchange->node) {
        exchange->on_message(cursor_make(bytes, len), exchange->data);
    } else if (len > 0 && len == exchange->message.len &&
               memcmp(bytes, exchange->message.data, len) == 0) {
        buf_reset(&exchange->message);
        exchange->due_ms = 0;
    }
}

static void on_change(cpg_handle_t handle, const struct cpg_name *group,
                      const struct cpg_address *members, size_t member_count,
                      const struct cpg_address *left, size_t left_count,
                      const struct cpg_address *joined, size_t joined_count)
{
    struct exchange *exchange = exchange_of(handle);

    (void)group, (void)members, (void)member_count, (void)left,
        (void)left_count, (void)joined;
    if (joined_count > 0)
        exchange->on_join(exchange->data);
}

static void disconnect(struct exchange *exchange)
{
    library.cpg_finalize(exchange->handle);
    exchange->fd = -1;
    exchange->joined = false;
    exchange->due_ms = ocf_now_ms() + CONNECT_MS;
}

static bool connect_to_corosync(struct exchange *exchange)
{
    static const struct library_function functions[] = {
        CPG(LIBRARY_FUNCTION){0}};
    cpg_callbacks_t callbacks = {on_delivery, on_change};
    char why[OCF_REASON_MAX];

    if (!exchange_is_possible())
        return false;
    if (library.handle == NULL)
        library.handle = library_open("libcpg.so.4", "package corosync",
                                      functions, why, sizeof why);
    if (library.handle == NULL ||
        library.cpg_initialize(&exchange->handle, &callbacks) != CS_OK)
        return false;
    library.cpg_context_set(exchange->handle, exchange);
    library.cpg_fd_get(exchange->handle, &exchange->fd);
    return true;
}

void exchange_receive(struct exchange *exchange)
{
    cs_error_t result = library.cpg_dispatch(exchange->handle, CS_DISPATCH_ALL);

    if (result != CS_OK && result != CS_ERR_TRY_AGAIN)
        disconnect(exchange);
}

static cs_error_t join(struct exchange *exchange)
{
    static const struct cpg_name group = {sizeof GROUP - 1, GROUP};
    cs_error_t result =
        library.cpg_local_get(exchange->handle, &exchange->node);

    if (result == CS_OK)
        result = library.cpg_join(exchange->handle, &group);
    exchange->joined = result == CS_OK;
    return result;
}

uint64_t exchange_send(struct exchange *exchange, uint64_t now_ms)
{
    struct iovec part = {exchange->message.data, exchange->message.len};
    cs_error_t result;

    if (exchange->fd < 0 && now_ms >= exchange->due_ms &&
        !connect_to_corosync(exchange))
        exchange->due_ms = now_ms + CONNECT_MS;
    if (exchange->fd < 0)
        buf_reset(&exchange->message);
    if (now_ms < exchange->due_ms)
        return exchange->due_ms;
    result = exchange->joined ? CS_OK : join(exchange);
    if (result == CS_OK && part.iov_len == 0)
        return UINT64_MAX;
    /* libqb spins once a Corosync that stands still has let this socket fill up. */
    if (result == CS_OK &&
        poll(&(struct pollfd){exchange->fd, POLLOUT, 0}, 1, 0) <= 0)
        result = CS_ERR_TRY_AGAIN;
    if (result == CS_OK)
        result = library.cpg_mcast_joined(exchange->handle, CPG_TYPE_AGREED,
                                          &part, 1);
    exchange->due_ms = now_ms + (result == CS_OK ? REPEAT_MS : BUSY_MS);
    if (result != CS_OK && result != CS_ERR_TRY_AGAIN)
        disconnect(exchange);
    return exchange->due_ms;
}
