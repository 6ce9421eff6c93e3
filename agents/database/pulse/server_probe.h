/* server_probe: whether a new client gets an answer, and whether a silent server is at work. */
#ifndef HOTWARM_AGENTS_DATABASE_PULSE_SERVER_PROBE_H
#define HOTWARM_AGENTS_DATABASE_PULSE_SERVER_PROBE_H

#include "agents/database/driver.h"

/* Begins as zeros, with the server's main process. */
struct server_probe {
    pid_t pid;
    uint64_t greeted_ms; /* when the last connection was made */
    bool refused;        /* that connection */
    /* The I/O counters of the process that last waited for a disk. */
    uint64_t bytes;
    bool worked; /* at the last look */
};

/* Returns when the server has answered. Unless `full`, it logs in only if no action has done so for a while,
 * because servers log that. In between, it only checks the main process. True: it has connected. */
bool server_probe_run(struct server_probe *probe, const struct ocf *ocf,
                      bool full);

/*
 * For another process, while server_probe_run waits: whether the server was at
 * work at this look and the one before. It reads only /proc.
 */
bool server_probe_progresses(struct server_probe *probe);

#endif
