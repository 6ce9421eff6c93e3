#include "tools/facts/remedy.h"

#include <string.h>

#include "agents/database/copy/copy_attempts.h"
#include "agents/database/rules/site.h"

#define FULL_DISK " A disk is full: free some space."
#define KEEP_WAL                                                               \
    " Raise wal_keep_size and max_slot_wal_keep_size on every node, so that "  \
    "the primary keeps the WAL that is written meanwhile."
#define KEEP_BINLOG                                                            \
    " If the primary has removed binary logs meanwhile, raise "                \
    "binlog_expire_logs_seconds (MariaDB: also max_binlog_total_size) on "     \
    "every node."
#define MORE_REDO                                                              \
    " The donor overwrote its redo log during the backup: raise "              \
    "innodb_log_file_size on every node."

/* The first row that fits counts. Without an agent, it is for all. */
static const struct remedy {
    const char *agent, *pattern, *text;
} remedies[] = {
    {NULL, "No space left", FULL_DISK},
    {NULL, "Disk quota exceeded", FULL_DISK},

    {"pgsql", COPY_ATTEMPTS_OUTRUN, KEEP_WAL},
    /*
     * A standby site uses no slot, so max_slot_wal_keep_size would not help it.
     */
    {"pgsql", SITE_NODE ": ERROR:  requested WAL segment",
     " To avoid the next copy, raise wal_keep_size on every node of both "
     "sites, so that it covers the longest cut."},
    {"pgsql", "has already been removed", KEEP_WAL},
    /* That is how a slot's invalidation ends the stream of pg_basebackup. */
    {"pgsql", "stream: FATAL:  terminating connection",
     " Unless the primary was stopped, it has given up the WAL of the copy: "
     "raise max_slot_wal_keep_size on every node."},
    {"pgsql", "max_wal_senders",
     " Raise max_wal_senders on every node: a standby needs one connection, "
     "and a copy two."},
    {"pgsql", "all replication slots are in use",
     " Raise max_replication_slots on every node, or drop a slot."},
    {"pgsql", "replication timeout",
     " Raise wal_sender_timeout on every node."},

    {"mysql", COPY_ATTEMPTS_OUTRUN, KEEP_BINLOG},
    {"mysql", "Could not find GTID state", KEEP_BINLOG},
    {"mysql", "purged required binary logs", KEEP_BINLOG},
    {"mysql", "innodb_log_file_size", MORE_REDO},
    {"mysql", "log has wrapped around", MORE_REDO},
    {"mysql", "Too many open files", " Raise open_files_limit on every node."},
    {"mysql", "Too many connections", " Raise max_connections on every node."},
    {"mysql", "Lock wait timeout",
     " End the long statement or transaction that holds the lock."},
    {"mysql", "Clone Configuration",
     " Give that setting the same value on every node."},
    {"mysql", "max_allowed_packet", " Raise max_allowed_packet on every node."},
};

const char *remedy_for(const char *agent, const char *cause)
{
    for (size_t i = 0; i < sizeof remedies / sizeof remedies[0]; i++) {
        const struct remedy *remedy = &remedies[i];

        if ((remedy->agent == NULL || strcmp(remedy->agent, agent) == 0) &&
            strstr(cause, remedy->pattern) != NULL)
            return remedy->text;
    }
    return "";
}
