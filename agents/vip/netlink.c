#include "agents/vip/netlink.h"

#include <errno.h>

enum { ANSWER_WORDS = 4096 }; /* 32 KiB: the kernel sends no more at once */

struct listener {
    void (*each)(const struct nlmsghdr *message, void *data);
    void *data;
};

void *netlink_begin(struct netlink *ask, uint16_t type, uint16_t flags,
                    size_t len)
{
    ask->header = mnl_nlmsg_put_header(ask->bytes);
    ask->header->nlmsg_type = type;
    ask->header->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
    /* Without a dump, the acknowledgement says that the answer is over. */
    if ((flags & NLM_F_DUMP) != NLM_F_DUMP)
        ask->header->nlmsg_flags |= NLM_F_ACK;
    ask->header->nlmsg_seq = 1;
    return mnl_nlmsg_put_extra_header(ask->header, len);
}

static int on_message(const struct nlmsghdr *message, void *data)
{
    const struct listener *listener = data;

    if (listener->each != NULL)
        listener->each(message, listener->data);
    return MNL_CB_OK;
}

int netlink_ask_on(struct mnl_socket *socket, const struct netlink *ask,
                   void (*each)(const struct nlmsghdr *message, void *data),
                   void *data)
{
    struct listener listener = {each, data};
    uint64_t answer[ANSWER_WORDS];
    unsigned port = mnl_socket_get_portid(socket);
    int more = MNL_CB_OK;

    if (mnl_socket_sendto(socket, ask->header, ask->header->nlmsg_len) < 0)
        return errno;
    while (more > MNL_CB_STOP) {
        ssize_t len = mnl_socket_recvfrom(socket, answer, sizeof answer);
        if (len < 0)
            return errno;
        more = mnl_cb_run(answer, (size_t)len, ask->header->nlmsg_seq, port,
                          on_message, &listener);
    }
    return more < 0 ? errno : 0;
}

int netlink_open(int bus, unsigned groups, struct mnl_socket **socket)
{
    int code;

    *socket = mnl_socket_open2(bus, SOCK_CLOEXEC);
    if (*socket == NULL)
        return errno;
    if (mnl_socket_bind(*socket, groups, MNL_SOCKET_AUTOPID) == 0)
        return 0;
    code = errno;
    mnl_socket_close(*socket);
    *socket = NULL;
    return code;
}

int netlink_ask(struct netlink *ask, int bus,
                void (*each)(const struct nlmsghdr *message, void *data),
                void *data)
{
    struct mnl_socket *socket;
    int code = netlink_open(bus, 0, &socket);

    if (code != 0)
        return code;
    code = netlink_ask_on(socket, ask, each, data);
    mnl_socket_close(socket);
    return code;
}
