/* tally: the statistics that agents write on their node, for metrics.
 *
 * WHAT
 *   Two text files for each resource, which everybody may read, also without a cluster:
 *
 *      RUN_DIR/.tally/RESOURCE.actions    stays until the node boots
 *         agent NAME
 *         action NAME TOTAL_US LAST_US LAST_AT_MS LAST_CODE OVERDUE CODE:COUNT...
 *      RUN_DIR/.tally/RESOURCE.lag        of a database, while it runs
 *         lag NODE AT_MS BYTES TRANSACTIONS MS
 *
 *   No resource's name begins with a dot, so none has this directory as its own. Times
 *   named at_ms are milliseconds since 1970. Readers skip lines that they do not know.
 *
 *   Each database measures lag differently, and on a different node:
 *
 *               measured on   bytes              transactions     ms
 *      pgsql    the primary   not replayed       -                replay_lag
 *      redis    the primary   not acknowledged   -                since it was last heard
 *      mysql    the standby   -                  received, but    Seconds_AfterMaster
 *                                                not applied
 *
 *   A primary has no row for a standby that is not connected. PostgreSQL's ms stand
 *   still while a standby is silent; its bytes do not. A mysql standby that is not
 *   connected has a row without figures. MySQL, unlike MariaDB, reports only ms. A Redis
 *   standby acknowledges once a second, so a healthy one shows up to a second of writes.
 *
 * INVARIANTS (tests/unit/lib/test_tally.c)
 *   A reader sees a whole file, the old one or the new one.
 *   A writer waits for nobody: no lock, no fsync. Pacemaker runs one action of a resource
 *   at a time; one that is run by hand at the same moment may lose a count.
 *   Names are printable ASCII without blanks, quotes, slashes and backslashes.
 *
 * NOT HERE
 *   Which actions count: agents/main.c. When lag is written: agents/database/actions/lifecycle_monitor.c.
 */
#ifndef HOTWARM_LIB_TALLY_H
#define HOTWARM_LIB_TALLY_H

#include <stddef.h>
#include <stdint.h>

enum {
    TALLY_RESOURCE_BYTES = 240,
    TALLY_NAME_BYTES = 32,
    TALLY_NODE_BYTES = 128,
    TALLY_ACTIONS = 12,
    TALLY_CODES = 12,
    TALLY_LAGS = 16,
    TALLY_UNKNOWN = -1
};

struct tally_action {
    char name[TALLY_NAME_BYTES]; /* a monitor without an interval is "probe" */
    uint64_t total_us, last_us;
    uint64_t last_at_ms; /* when the last one ended; 0: none has */
    int last_code;
    /* How many were stuck shortly before their timeout. One that Pacemaker then kills
     * has no exit code, and is in no other figure. */
    uint64_t overdue;
    size_t code_count;
    struct tally_code {
        int code; /* an enum ocf_exit */
        uint64_t count;
    } codes[TALLY_CODES];
};

struct tally_lag {
    char node[TALLY_NODE_BYTES];     /* the standby */
    uint64_t at_ms;                  /* when it was measured */
    int64_t bytes, transactions, ms; /* each may be TALLY_UNKNOWN */
};

struct tally_lags {
    size_t count;
    struct tally_lag list[TALLY_LAGS];
};

struct tally {
    char resource[TALLY_RESOURCE_BYTES];
    char agent[TALLY_NAME_BYTES]; /* as "pgsql" */
    size_t action_count;
    struct tally_action actions[TALLY_ACTIONS];
    struct tally_lags lags;
};

/* --- reading --- */

/* 0; ENOENT: no statistics exist; EINVAL: a bad name; RESULT_MALFORMED; another errno. */
int tally_read(const char *run_dir, const char *resource, struct tally *tally);

/* Visits each resource that can be read, sorted by file name; `tally` lives during the
 * visit. 0, also when there is none; or the errno of the directory. */
int tally_each(const char *run_dir,
               void (*visit)(const struct tally *tally, void *context),
               void *context);

/* --- writing: 0; EINVAL: a bad name; RESULT_TOO_LARGE; another errno. RUN_DIR must
 * exist. --- */

/* One call of an agent. What another agent left under the resource's name is dropped. */
struct tally_call {
    const char *run_dir, *resource, *agent, *action;
};

/* Counts an action that has just ended; one that is overdue. */
int tally_ended(const struct tally_call *call, int code, uint64_t took_us);
int tally_overdue(const struct tally_call *call);

/* Adds a row that was measured just now; a negative figure is unknown. Does nothing if
 * the name is bad or has a row already, or if the table is full. */
void tally_add_lag(struct tally_lags *lags, const char *node, int64_t bytes,
                   int64_t transactions, int64_t ms);

/* Replaces all rows. NULL or no rows: removes the file. */
int tally_write_lags(const char *run_dir, const char *resource,
                     const struct tally_lags *lags);

#endif
