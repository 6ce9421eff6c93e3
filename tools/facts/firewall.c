#include "tools/facts/firewall.h"

#include <stdio.h>
#include <unistd.h>

#include "lib/usage.h"
#include "tools/facts/run.h"

/* A front end comes before the program that it uses. */
static const struct {
    const char *path, *before_port, *after_port;
} programs[] = {
    {"/usr/bin/firewall-cmd",
     "firewall-cmd --permanent --add-port=", "/tcp && firewall-cmd --reload"},
    {"/usr/sbin/ufw", "ufw allow ", "/tcp"},
    {"/usr/sbin/netfilter-persistent", "iptables -I INPUT -p tcp --dport ",
     " -j ACCEPT"},
};

/* The chain is that of Debian's /etc/nftables.conf, which is not loaded by default. */
static const char *nft_command(char text[FIREWALL_COMMAND_BYTES],
                               const char *port)
{
    int code =
        run_tool((const char *[]){"nft", "list chain inet filter input", NULL},
                 RUN_ASK_MS, NULL);

    snprintf(text, FIREWALL_COMMAND_BYTES,
             code == 0
                 ? "nft insert rule inet filter input tcp dport %s accept # "
                   "add it to /etc/nftables.conf too"
                 : "nft list ruleset # look for a rule that closes port %s",
             port);
    return code == RUN_MISSING ? NULL : text;
}

const char *firewall_command(char text[FIREWALL_COMMAND_BYTES],
                             const char *port)
{
    uint64_t number;

    if (!usage_number(port, 1, UINT16_MAX, &number))
        return NULL;
    for (size_t i = 0; i < sizeof programs / sizeof programs[0]; i++) {
        if (access(programs[i].path, F_OK) != 0)
            continue;
        snprintf(text, FIREWALL_COMMAND_BYTES, "%s%s%s",
                 programs[i].before_port, port, programs[i].after_port);
        return text;
    }
    return nft_command(text, port);
}
