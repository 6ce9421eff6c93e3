/* details: what a monitor tells people about its server, besides its health (health.h).
 *
 * WHAT
 *   The tool and the HTTP check read it. No failover depends on it. Each recurring monitor
 *   writes hotwarm:details:RESOURCE:NODE, which expires with the health:
 *
 *      at 1798246800000            by that node's clock
 *      server 812                  its pid
 *      settings_at 1798246790000   when it was last asked for its settings
 *      version 0.1.0+2026...       of the agent
 *      architecture aarch64        as uname -m prints it
 *      outdated_files postgres libssl.so.3      replaced files that the server runs (outdated.h)
 *      outdated_processes hotwarmd              those of hotwarm on this node that run any
 *      timeline 4
 *      position 0/3000148          in the server's own notation
 *      history 4:3000148,3:977     the same as in position.h
 *      addresses 10.0.0.20         those that follow the database, and are on an interface
 *      progress copied 12 of 80 MB
 *      failed_copies 3             copy_attempts.h
 *      copy_failure CAUSE          of the last of them
 *      copy_reason ERROR           that has ended replication
 *      routing_failure TEXT        of http_port or role_command
 *      link_failure TEXT           why the link to the other site does not run here, or would not restart
 *      connections 140 151         in use, and allowed
 *      lag node2 1024 -1 3         bytes, transactions, ms, as in lib/tally.h
 *      lag_bytes 1024              of this standby
 *      retained 4096 8192 -2 node3              node/retention.h
 *      statement 17|93|ALTER TABLE|app|shop     id, seconds, kind, user, database; "|" is a tab
 *
 *   Every DETAILS_SETTINGS_MS it also reads the server's settings (settings.h), and writes
 *   hotwarm:settings:RESOURCE:NODE if they have changed. They count only while the details
 *   exist. Start, stop and a monitor that restarts a standby remove both keys, and the tool
 *   removes the settings to have them read at once. Readers skip lines that they do not know.
 *
 * INVARIANTS (tests/ocf/run-details)
 *   Of a statement's text, only SQL keywords from a fixed list are reported.
 *   A failure leaves something out, and changes no exit code.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_DETAILS_H
#define HOTWARM_AGENTS_DATABASE_REPORT_DETAILS_H

#include "agents/database/flow/record_store.h"
#include "agents/database/report/settings.h"
#include "lib/tally.h"

enum {
    DETAILS_SETTINGS_MS = 60000,
    DETAILS_WAIT_MS = 2000, /* for the server, and again for the group */
    DETAILS_LONG_S = 2,     /* a statement or transaction of this age is long */
    DETAILS_STATEMENTS = 5  /* the oldest ones are reported */
};

/* The kind of statement under which a running pg_basebackup is reported. */
#define DETAILS_BASE_BACKUP "BASE_BACKUP"

/* A driver's note (run_dir.h) for the line copy_reason. */
#define DETAILS_REFUSAL "copy-reason"

struct details {
    const struct ocf *ocf;
    const char *node;
    bool promoted;
    int server;
    bool sound;                  /* it replicates, or is the primary */
    struct settings *settings;   /* NULL: they are not due */
    const struct record *record; /* only with backup_every; may be NULL */
    struct buf text;
};

struct details_statement {
    uint64_t id, age_s;
    const char *user, *database;
    const char *sql; /* "": a transaction that is idle */
};

/* For a driver's `describe`. An empty value is left out. */
void details_add(struct details *details, const char *name, const char *value);
void details_add_statement(struct details *details,
                           const struct details_statement *statement);

/* Asks the driver, and writes the keys. The caller sets the fields up to `server`, and frees `text`. */
void details_publish(struct details *details, const struct failover *failover,
                     const struct tally_lags *lags);

void details_withdraw(struct record_store_conn *store, const char *node);

/* At the end of a stop: publishes the server's last error (last_error.h), or that there is none. */
void details_note_end(const struct ocf *ocf, struct record_store_conn *store,
                      const char *node);

#endif
