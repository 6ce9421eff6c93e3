/* firewall: the command that opens a TCP port, for the program that this node has. */
#ifndef HOTWARM_FACTS_FIREWALL_H
#define HOTWARM_FACTS_FIREWALL_H

enum { FIREWALL_COMMAND_BYTES = 128 };

/* NULL: no such program is installed, or `port` is not the number of one. */
const char *firewall_command(char text[FIREWALL_COMMAND_BYTES],
                             const char *port);

/* A value for a rule (rules.h); it lives until the end of the enclosing block. */
#define FIREWALL_COMMAND(port)                                                 \
    firewall_command((char[FIREWALL_COMMAND_BYTES]){0}, port)

#endif
