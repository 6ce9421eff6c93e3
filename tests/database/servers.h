/* servers: database servers on several nodes, no kinder than real ones, for model.c.
 *
 * WHAT
 *   What they do by themselves is a function here, a small piece at a time, in any order:
 *
 *      clients write -> servers_write     log[0..len)   in the data
 *      servers_receive --------------->   log[len..got) received, not in the data yet
 *      servers_apply                      log[0..oldest) in the data, and no longer to be
 *      servers_acknowledge                               had by others: they need a copy
 *      servers_tell -> clients            who from then on count on the write
 *      servers_copy: a copy comes, from a server that may be anything by then
 *
 *   What agents have them do is `servers_table`, for failover.c.
 *
 * KINDS differ in what is worst about each: see struct servers_kind.
 */
#ifndef HOTWARM_TESTS_DATABASE_SERVERS_H
#define HOTWARM_TESTS_DATABASE_SERVERS_H

#include <stdbool.h>
#include <stddef.h>

#include "agents/database/driver.h"

enum { NODES = 5, WRITES = 4096 };

struct servers_kind {
    const char *name;
    /* What was received may be lost with the power; a standby acknowledges a write when it
     * comes, or never. */
    bool relays;
    /* Whole copies need the help of an agent on the other node. */
    bool asks;
    /* A copy replaces the data as it comes; it begins by itself. */
    bool in_place;
};

struct write {
    unsigned author, number; /* the number is its place in the log */
    unsigned id;             /* no other write has it */
};

/* Authors that are no term: before the cluster; people on a standby; people elsewhere. */
enum {
    AUTHOR_BEFORE = 1000000,
    AUTHOR_STRAY = 2000000,
    AUTHOR_FOREIGN = 3000000
};

enum copying { COPY_NONE, COPY_WAITS, COPY_COMES, COPY_DONE, COPY_FAILED };

struct database_server {
    char name[8];
    bool up;    /* the machine */
    bool wired; /* other servers reach it, whatever the cluster says */
    bool runs;  /* the server */
    int side;   /* of the network; 0: that of the cluster */

    /* its disk */
    struct write log[WRITES];
    size_t len, got, oldest, synced;
    bool torn;
    unsigned delay_s; /* it applies slowly, and acknowledges nothing */
    bool hurried;     /* it was told to apply its backlog */
    bool unverified;  /* in_place: it has restarted */
    bool hollow;      /* and the writes that its position names are not there */
    bool precious;    /* people put these data there */
    bool contests;    /* while the database was down */
    bool busy; /* with something long: nothing is received or applied for now */

    bool lags;   /* it receives and acknowledges, but applies nothing for now */
    bool deaf;   /* a firewall keeps it from replicating */
    bool crawls; /* no copy to it ends */
    bool refuses; /* it has no connection for the agent */

    /* a copy; survives the server */
    enum copying copying;
    int donor;
    unsigned ticket, parts;
    unsigned taken; /* copies that have replaced its data */
    bool fresh;     /* the last one may not be in the record yet */
    bool given_up;  /* it began before an adoption */
    bool replaces;  /* in_place: nobody can say what the data are */
    bool
        unread; /* they are another one's, and the server does not know which */
    struct write copy[WRITES];
    size_t copy_len;

    /* its memory */
    bool open, closing, refused, fetching, stopped;
    bool by_hand; /* people have opened it */
    int source;
    unsigned author, acks;
    bool admits[NODES];
    size_t acked[NODES]; /* what each of the others has said that it has */
    size_t sure, told;   /* clients may be told; were told */
    int ack_to;          /* an acknowledgement under way; -1: none */
    size_t ack;
};

extern struct database_server servers[NODES];
extern unsigned servers_count;
extern const struct servers_kind *servers_kind;
extern const char *servers_broken; /* what must never be; NULL: nothing yet */
extern size_t servers_told;        /* writes on which clients count */
extern unsigned
    servers_least_acks; /* with fewer, no write may be acknowledged */

/* What clients were told does not count any more. */
void servers_forgive(void);

void servers_reset(unsigned count, unsigned kind);
int servers_find(const char *name);

void servers_write(struct database_server *server);
void servers_receive(struct database_server *server);
void servers_apply(struct database_server *server);
void servers_acknowledge(struct database_server *server, bool faults);
void servers_tell(struct database_server *server);
void servers_copy(struct database_server *server, bool faults);
void servers_purge(struct database_server *server);

/* The process ends; the machine does. */
void servers_end(struct database_server *server);
void servers_cut_power(struct database_server *server);
void servers_start(struct database_server *server);

/* What people do. Data from before the cluster: so many writes, on which clients count. */
void servers_give_data(struct database_server *server, size_t writes);
void servers_give_other_data(struct database_server *server);
void servers_empty(struct database_server *server);
/* Back to an earlier write; with `forks` a new history begins there. */
void servers_restore(struct database_server *server, bool forks);
/* From now on clients count on the writes of this server, and on no others. */
void servers_take_as_history(const struct database_server *server);
void servers_write_by_hand(struct database_server *server);
void servers_open_by_hand(struct database_server *server);

/* Its context is a struct database_server. */
extern struct driver servers_table;

/* --- of cluster.c --- */

unsigned model_chance(unsigned below);
__attribute__((format(printf, 1, 2))) void model_say(const char *format, ...);

/* Others go on; the agent may never come back. The caller's name goes into the trace. */
#define model_others() model_others_at(__func__)
void model_others_at(const char *caller);

/* Whether something may go wrong now that is not bound to. */
bool model_is_unlucky(unsigned one_in);

#endif
