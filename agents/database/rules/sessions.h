/* sessions: which clients a planned demotion waits for, and whose connections it resets. Pure.
 *
 * WHAT
 *   fast/dismissal.h describes the whole. It works in rounds, until one is the last:
 *
 *      sessions_begin --> sessions_note ... --> sessions_judge ... --> sessions_end_round
 *                         each of the server's  each socket's
 *
 *   A socket and a session are matched by the client's port. If two clients have the same port, both count as
 *   the busier one.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_sessions.c)
 *   Only an idle session is reset. Its connection has been quiet for SESSIONS_QUIET_MS; or, after
 *   SESSIONS_GRACE_MS, for SESSIONS_PAUSE_MS since the server's answer.
 *   A client that never pauses, or has a long transaction, does not use up SESSIONS_SHORT_MS.
 *
 * OWNERSHIP
 *   The caller frees the result of sessions_begin.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_SESSIONS_H
#define HOTWARM_AGENTS_DATABASE_RULES_SESSIONS_H

#include <stdbool.h>
#include <stdint.h>

enum {
    /*
     * The demotion waits only for transactions that are younger than this,
     * because all new connections wait meanwhile.
     */
    SESSIONS_SHORT_MS = 500,
    /* A client that has logged in, or whose pool has tested the connection, sends its request within this time. */
    SESSIONS_QUIET_MS = 30,
    /* For this long after the beginning and after the last login, clients may begin new transactions. */
    SESSIONS_GRACE_MS = 40,
    /*
     * After the grace time, a pause of this length is enough for a reset.
     * Otherwise the connection would end in the middle of the client's next
     * transaction.
     */
    SESSIONS_PAUSE_MS = 5
};

/* A client's session, as the server reports it. */
struct session {
    uint16_t port; /* the client's */
    enum session_state {
        SESSION_IDLE = 1,
        SESSION_LASTING, /* a long transaction, or one that waits for news, as a subscriber or a standby does */
        SESSION_BUSY     /* a transaction or a statement */
    } state;
    uint64_t transaction; /* differs for its next one; 0: not known */
};

struct sessions;

struct sessions *sessions_begin(uint64_t now_ms);

/*
 * Notes one session for this round. The caller leaves out a session that is
 * still logging in.
 */
void sessions_note(struct sessions *sessions, const struct session *session);

/*
 * Called after sessions_note, for a client that has not yet taken all of a
 * result. The server calls the session idle as soon as the kernel has the
 * result, but a reset would discard the rest of it.
 */
void sessions_note_sending(struct sessions *sessions, uint16_t port,
                           uint64_t quiet_ms);

/* `quiet_ms`: since the last data in either direction. `answered`: those came from the server. True: reset it. */
bool sessions_judge(struct sessions *sessions, uint16_t port, uint64_t quiet_ms,
                    bool answered, uint64_t now_ms);

/* True: another round is needed. */
bool sessions_end_round(struct sessions *sessions, uint64_t now_ms);

#endif
