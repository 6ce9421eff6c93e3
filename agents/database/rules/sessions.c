#include "agents/database/rules/sessions.h"

#include <sys/param.h>

#include "lib/mem.h"

/* The kernel counts quiet time in ticks of at most this length. */
enum { TICK_MS = 10 };

struct client {
    unsigned round; /* in which the next two were noted */
    enum session_state state;
    uint64_t transaction;
    uint64_t awaited; /* the transaction that the demotion waits for */
    bool finished;    /* that has ended, and no later one counts */
};

struct sessions {
    unsigned round;
    uint64_t began_ms;
    uint64_t
        admit_ms; /* the demotion waits for transactions that begin by then */
    uint64_t busy_ms; /* when such a transaction was last seen */
    bool remains;     /* This round has seen a client that may yet be reset. */
    /*
     * This round has seen an idle client that has not been quiet for long
     * enough.
     */
    bool fades;
    struct client clients[UINT16_MAX + 1];
};

struct sessions *sessions_begin(uint64_t now_ms)
{
    struct sessions *sessions = mem_calloc(1, sizeof *sessions);

    sessions->round = 1;
    sessions->began_ms = now_ms;
    sessions->admit_ms = now_ms + SESSIONS_GRACE_MS;
    return sessions;
}

void sessions_note(struct sessions *sessions, const struct session *session)
{
    struct client *client = &sessions->clients[session->port];

    if (client->round == sessions->round && client->state >= session->state)
        return;
    client->round = sessions->round;
    client->state = session->state;
    client->transaction = session->transaction;
}

void sessions_note_sending(struct sessions *sessions, uint16_t port,
                           uint64_t quiet_ms)
{
    struct client *client = &sessions->clients[port];

    if (client->state == SESSION_IDLE)
        client->state =
            quiet_ms > SESSIONS_SHORT_MS ? SESSION_LASTING : SESSION_BUSY;
}

static bool has_finished(const struct sessions *sessions, struct client *client,
                         uint64_t now_ms)
{
    const bool busy = client->state == SESSION_BUSY;

    if (now_ms <= sessions->admit_ms) {
        client->awaited = busy ? client->transaction : 0;
        client->finished = false;
    } else if (!busy || (client->awaited != 0 && client->transaction != 0 &&
                         client->transaction != client->awaited)) {
        client->finished = true;
    } else if (client->awaited == 0) {
        client->awaited = client->transaction;
    }
    return client->finished;
}

bool sessions_judge(struct sessions *sessions, uint16_t port, uint64_t quiet_ms,
                    bool answered, uint64_t now_ms)
{
    struct client *client = &sessions->clients[port];
    const bool logs_in = client->round != sessions->round;
    const uint64_t enough_ms = answered && now_ms > sessions->admit_ms
                                   ? SESSIONS_PAUSE_MS
                                   : SESSIONS_QUIET_MS;

    if (logs_in ? quiet_ms > SESSIONS_SHORT_MS
                : client->state == SESSION_LASTING)
        return false;
    if (!logs_in && client->state == SESSION_IDLE && quiet_ms >= enough_ms)
        return true;
    sessions->remains = true;
    sessions->fades |= !logs_in && client->state == SESSION_IDLE &&
                       quiet_ms >= SESSIONS_PAUSE_MS;
    if (logs_in)
        sessions->admit_ms = now_ms + SESSIONS_GRACE_MS;
    else if (!has_finished(sessions, client, now_ms) &&
             client->state == SESSION_BUSY)
        sessions->busy_ms = now_ms;
    return false;
}

bool sessions_end_round(struct sessions *sessions, uint64_t now_ms)
{
    const bool remains = sessions->remains;
    /*
     * Go on for long enough that a client whose transaction has ended is seen
     * idle, and is reset.
     */
    const uint64_t linger_ms =
        TICK_MS + (sessions->fades ? SESSIONS_QUIET_MS : SESSIONS_PAUSE_MS);

    sessions->round++;
    sessions->remains = sessions->fades = false;
    return remains &&
           now_ms <= MAX(sessions->admit_ms, sessions->busy_ms) + linger_ms &&
           now_ms <= sessions->began_ms + SESSIONS_SHORT_MS + SESSIONS_QUIET_MS;
}
