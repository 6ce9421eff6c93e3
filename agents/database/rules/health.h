/* health: what the last monitor on a node saw of its server.
 *
 * WHAT
 *   The record (record.h) tells which node has which writes; this tells which one replicates
 *   right now.
 *   Each action writes it to the replica group, under hotwarm:health:RESOURCE:NODE:
 *
 *      state stalled
 *      term 4
 *      promoted 0
 *      fitness 1
 *      since 1798246800000
 *      yields 0
 *      gave_way 0
 *      why cannot connect to node1 port 5432: Connection timed out
 *      reason unreachable node1 5432
 *      server_version MariaDB 10.11.6
 *
 *   Start and stop remove it, and it expires when a few monitors in a row have not run. They
 *   also set hotwarm:reports:RESOURCE:NODE, which stays: a node that has that and no health
 *   is stopped or not monitored, and one with neither runs an older agent.
 *
 *   The promotion scores, the promoted monitor's exit code and the tool are made from it.
 *
 * INVARIANTS (tests/unit/agents/database/rules/test_health.c)
 *   What health_print writes, health_parse reads. Unknown lines are skipped.
 */
#ifndef HOTWARM_AGENTS_DATABASE_RULES_HEALTH_H
#define HOTWARM_AGENTS_DATABASE_RULES_HEALTH_H

#include "agents/database/rules/record.h"
#include "agents/database/rules/server_version.h"

enum {
    HEALTH_WHY_BYTES = 512,
    HEALTH_TEXT_BYTES = HEALTH_WHY_BYTES + RECORD_NAME_BYTES + 384
};

enum health_state {
    HEALTH_UNKNOWN = 0, /* nothing is reported */
    HEALTH_PRIMARY,     /* takes writes; `why`: which redundancy it lacks */
    HEALTH_STREAMING,   /* receives and applies the primary's writes */
    HEALTH_STALLED,     /* should do that, and does not: `why` */
    HEALTH_WAITING,     /* read-only, and has no primary to follow yet */
    HEALTH_COPYING,     /* its data are being replaced */
    HEALTH_FOREIGN,     /* its data stay untouched: `why` tells what to type */
    HEALTH_BUSY         /* the server is alive, but cannot be queried: `why` */
};

/* How soon it could take writes. */
enum health_fitness {
    HEALTH_UNFIT = 0, /* only after a whole copy, or never */
    HEALTH_BEHIND,    /* after it has caught up */
    HEALTH_READY
};

/*
 * The code of a `why`. The tool decides by it, because the sentence may be
 * reworded, while the name of a code never changes.
 */
enum health_code {
    HEALTH_OTHER = 0,      /* nothing; or only a newer agent knows the code */
    HEALTH_POSSIBLE_LOSS,  /* a lost node may have writes that `node` lacks */
    HEALTH_CHOOSE_DATA,    /* somebody has to adopt a node, such as `node` */
    HEALTH_UNREACHABLE,    /* no connection to `port` of `node` */
    HEALTH_RESYNCHRONIZES, /* the server takes a whole copy by itself */
    HEALTH_CANNOT_APPLY,   /* it receives writes, and fails to apply them */
    HEALTH_LAGS,           /* it applies writes, but is far behind */
    HEALTH_UNACKNOWLEDGED, /* too few standbys answer a strict primary */
    HEALTH_UNFOLLOWED,     /* too few are connected to it, and writes wait */
    HEALTH_OTHER_SERIES, /* it needs a copy from `node`, which has another series */
    HEALTH_CANNOT_RECEIVE /* an error has stopped its receiver, and may do so again */
};

struct health_reason {
    enum health_code code;
    unsigned port;
    char node[RECORD_NAME_BYTES]; /* may be "" */
};

enum { HEALTH_DEFECTS = 128 };

/* The node's defects, by their effect (precondition.h). */
struct health_defects {
    bool unready[HEALTH_DEFECTS]; /* for each precondition */
    bool unserving, unsafe;
    bool unknown;   /* the node has not looked for any */
    uint64_t alarm; /* that the primary has raised, or a standby has answered */
};

/* Times are milliseconds since 1970 by that node's clock. */
struct health {
    enum health_state state;
    bool withdrawn; /* HEALTH_UNKNOWN because its server is not running */
    uint64_t term;  /* of the record */
    uint64_t
        format; /* with site_nodes: the newest record that its processes read; else 0 */
    bool promoted; /* by Pacemaker */
    bool gave_way; /* it was promoted, and gave way to another node */
    enum health_fitness fitness;
    bool impaired; /* HEALTH_BEHIND only because of a defect */
    struct health_defects
        defects;        /* record_store reads and writes their lines */
    uint64_t since_ms;  /* since when it has had a `why`; 0: it has none */
    uint64_t yields_ms; /* since when it has waited for a fitter node */
    char why[HEALTH_WHY_BYTES]; /* one line; "": all is well */
    struct health_reason reason;
    char version[SERVER_VERSION_BYTES]; /* of the server; "": not known */
    bool uncoded; /* an older agent has made the report, without `reason` */
};

const char *health_state_name(enum health_state state);

struct health_reason health_make_reason(enum health_code code,
                                        const char *node);

/* Whether the node is a standby that replicates in the record's term. */
bool health_replicates(const struct health *health,
                       const struct record *record);

/* Whether the record relies on the acknowledgements of `node`, which may be NULL. `nosync` is that parameter. */
bool health_is_counted(const struct record *record,
                       const struct record_node *node, const char *nosync);

/* A *synchronous standby* is counted, and replicates. Only for a server whose commits can wait. */
bool health_is_synchronous(const struct health *health,
                           const struct record *record,
                           const struct record_node *node, const char *nosync);

/* Whether the server has kept running since it last had the newest writes. */
bool health_is_current(const struct health *health);

/* Whether it is current, and would serve in spite of its defects. */
bool health_would_serve(const struct health *health);

/* What cannot be read is HEALTH_UNKNOWN. */
void health_parse(const char *text, struct health *health);
void health_print(const struct health *health, char text[HEALTH_TEXT_BYTES]);

#endif
