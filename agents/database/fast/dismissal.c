#include "agents/database/fast/dismissal.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "agents/common/followers.h"
#include "agents/database/fast/gate.h"
#include "agents/database/node/role.h"
#include "agents/database/rules/sessions.h"
#include "agents/vip/connections.h"

enum {
    PAUSE_MS = 3,
    ANSWER_MS = 250,
    /*
     * The gate opens by itself after this long, in case the action is killed.
     * If a shutdown takes longer, clients are refused for the rest of it.
     */
    CLOSED_MS = 60000
};

struct dismissal {
    struct gate_scope scope;
    struct sessions *sessions;
    unsigned reset;
};

static void find_scope(const struct action *action, struct gate_scope *scope)
{
    *scope = (struct gate_scope){.ports = {0}};
    bool fits = followers_addresses(action->ocf, scope->addresses,
                                    sizeof scope->addresses);
    const size_t len = strlen(scope->addresses);

    fits = fits && followers_colocated(action->ocf, scope->addresses + len,
                                       sizeof scope->addresses - len);
    if (!fits)
        scope->addresses[0] = '\0';
    if (scope->addresses[0] != '\0')
        action_client_ports(action, scope->ports);
}

void dismissal_tend_gate(const struct action *action)
{
    struct gate_scope scope;

    find_scope(action, &scope);
    gate_tend(action->ocf, &scope);
}

static bool is_to_be_reset(const struct peer *peer,
                           struct connections_traffic traffic, void *data)
{
    struct dismissal *dismissal = data;

    if (peer->own_port != dismissal->scope.ports[0] &&
        peer->own_port != dismissal->scope.ports[1])
        return false;
    if (traffic.sending)
        sessions_note_sending(dismissal->sessions, peer->port,
                              traffic.quiet_ms);
    return sessions_judge(dismissal->sessions, peer->port, traffic.quiet_ms,
                          traffic.answered, ocf_now_ms());
}

/* The server is asked first, so that a request since then shows in the socket's quiet time. False: it has
 * not answered. */
static bool run_round(struct action *action, struct dismissal *dismissal)
{
    char addresses[GATE_ADDRESSES_BYTES], *rest = addresses;
    struct ip ip;
    bool done = action->kind->driver->list_sessions(
        action->failover.driver_context, dismissal->sessions,
        ocf_now_ms() + ANSWER_MS);

    memcpy(addresses, dismissal->scope.addresses, sizeof addresses);
    for (const char *word; done && (word = strsep(&rest, " ")) != NULL;) {
        unsigned reset = 0;

        if (ip_parse(word, &ip))
            connections_end_chosen(&ip, is_to_be_reset, dismissal, &reset);
        dismissal->reset += reset;
    }
    return done;
}

static bool close_gate(const struct action *action, struct gate_scope *scope)
{
    find_scope(action, scope);
    return role_is_held(action->ocf) && gate_tend(action->ocf, scope) &&
           gate_close(action->ocf, CLOSED_MS);
}

void dismissal_close_gate(const struct action *action)
{
    struct gate_scope scope;

    close_gate(action, &scope);
}

void dismissal_run(struct action *action)
{
    struct dismissal dismissal = {.reset = 0};

    if (!close_gate(action, &dismissal.scope))
        return;
    const uint64_t began_ms = ocf_now_ms();

    dismissal.sessions = sessions_begin(began_ms);
    while (run_round(action, &dismissal) &&
           sessions_end_round(dismissal.sessions, ocf_now_ms()))
        poll(NULL, 0, PAUSE_MS);
    free(dismissal.sessions);
    ocf_log(action->ocf, LOG_INFO,
            "new connections wait for the next primary. Clients had %u ms to "
            "finish, and %u idle connections were closed",
            (unsigned)(ocf_now_ms() - began_ms), dismissal.reset);
}
