#include "agents/vip/announce.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agents/common/runfile.h"
#include "agents/vip/neighbour.h"
#include "lib/ocf.h"

static bool is_router(const struct iface *iface)
{
    char value[2];

    runfile_head(value, sizeof value, "/proc/sys/net/ipv6/conf/%s/forwarding",
                 iface->name);
    return *value != '\0' && *value != '0';
}

static int say(int fd, const struct iface *iface, const struct ip *ip,
               const struct announce *how)
{
    struct neighbour_frame frame;
    int code = 0;

    if (ip->family == AF_INET && how->request) {
        neighbour_question(&frame, iface, ip, ip);
        code = neighbour_send(fd, iface, &frame);
    }
    if (code == 0 && (ip->family == AF_INET6 || how->reply)) {
        neighbour_claim(&frame, iface, ip,
                        ip->family == AF_INET6 && is_router(iface));
        code = neighbour_send(fd, iface, &frame);
    }
    for (size_t i = 0; code == 0 && i < how->target_count; i++) {
        neighbour_question(&frame, iface, &how->targets[i], ip);
        code = neighbour_send(fd, iface, &frame);
    }
    return code;
}

/* It sends an empty datagram to its own socket. */
bool announce_is_filtered(const struct iface *iface, const struct ip *ip)
{
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } self = {.v6 = {.sin6_family = (sa_family_t)ip->family}};
    socklen_t len = sizeof self;
    int fd = socket(ip->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool filtered;

    self.v6.sin6_scope_id = (uint32_t)iface->index;
    if (ip->family == AF_INET)
        memcpy(&self.v4.sin_addr, ip->bytes, sizeof self.v4.sin_addr);
    else
        memcpy(&self.v6.sin6_addr, ip->bytes, sizeof self.v6.sin6_addr);
    if (fd < 0)
        return false;
    filtered = bind(fd, &self.any, len) == 0 &&
               getsockname(fd, &self.any, &len) == 0 &&
               sendto(fd, "", 0, 0, &self.any, len) < 0 && errno == EPERM;
    close(fd);
    return filtered;
}

int announce(const struct iface *iface, const struct ip *ip,
             const struct announce *how)
{
    int fd, code;

    if (!iface_has_neighbours(iface))
        return 0;
    code = neighbour_open(iface, ip->family, &fd);
    if (code != 0)
        return code;
    code = say(fd, iface, ip, how);
    for (unsigned said = 1; code == 0 && said < how->count &&
                            ocf_now_ms() + how->pause_ms < how->until_ms;
         said++) {
        poll(NULL, 0, (int)how->pause_ms);
        code = say(fd, iface, ip, how);
    }
    close(fd);
    return code;
}
