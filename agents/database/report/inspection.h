/* inspection: checks the preconditions (rules/precondition.h) of a running server.
 *
 * WHAT
 *   Each recurring monitor calls the driver's `inspect`, which does this for each row that applies
 *   to the server in its present role:
 *
 *      if (inspection_is_due(inspection, ROW) && the server answers) {
 *          inspection_checked(inspection, ROW);
 *          for each fault: inspection_fail(inspection, ROW, "what is wrong, with names and values");
 *      }
 *
 *   A result stays until the row is checked again, or an inspection completes without naming the
 *   row. inspection_is_due names it, even if it is not due. A row that stays due without a result
 *   becomes the defect `unchecked`.
 *
 *   A row is due after its period, after a start or a change of the role, and when the tool asks
 *   for new settings. While it has a defect other than a warning, the next shorter period applies.
 *   During a failover, only the rows of each monitor are due.
 *
 *   A *trait* is something that a standby needs if its primary has it, such as a rule of
 *   pg_hba.conf or "lower_case_table_names=1". Both list theirs, and the standby gets a defect
 *   for each that it lacks. A higher number satisfies "NAME >= NUMBER" too. A trait that begins
 *   with INSPECTION_FACT is left for the standby's check to compare; a change makes only its row due.
 *   A standby's fact satisfies the trait with the same words.
 *
 * INVARIANTS (tests/unit/agents/database/report/test_inspection.c)
 *   No result fails a monitor. Texts and traits are shown to people, so they must hold no secret.
 */
#ifndef HOTWARM_AGENTS_DATABASE_REPORT_INSPECTION_H
#define HOTWARM_AGENTS_DATABASE_REPORT_INSPECTION_H

#include <sys/types.h>

#include "agents/database/rules/precondition.h"
#include "lib/buf.h"

enum {
    INSPECTION_WAIT_MS = 2000, /* for one answer of the server */
    INSPECTION_OVERDUE_MS = 180000,
    INSPECTION_DEFECTS = 3 /* of one row; further ones are left out */
};

#define INSPECTION_FACT "fact: "

/* Begins each defect mysql-table-engine whose table a restart empties. Released agents send the same
 * code for all engines, so the tool has only this prefix to go by, and it must not change. */
#define INSPECTION_MEMORY_TABLE "the MEMORY table "

struct inspection;

/* --- for drivers --- */

/* Whether the node has the primary's role. That of a standby site is read-only. */
bool inspection_is_promoted(const struct inspection *inspection);

/* False also if this monitor has used up its time for inspections: the next one continues. */
bool inspection_is_due(struct inspection *inspection, enum precondition row);

/* Makes the row due if `stamp` differs from that of its last result. It is cheap to get, such as
 * a hash of the times of files. Call it before inspection_is_due. */
void inspection_watch(struct inspection *inspection, enum precondition row,
                      uint64_t stamp);

/*
 * Discards the row's results from earlier monitors. inspection_fail and
 * inspection_trait imply it. The row need not be due.
 */
void inspection_checked(struct inspection *inspection, enum precondition row);

/*
 * In place of inspection_checked, for a check that cannot decide now: the last
 * result stays for another period.
 */
void inspection_keep(struct inspection *inspection, enum precondition row);

/*
 * For a due check that has used up the monitor's time without a result. Unless
 * its stamp or facts change, the row is not due for a minute, so that the rows
 * after it are checked meanwhile. It still becomes the defect `unchecked`.
 */
void inspection_postpone(struct inspection *inspection, enum precondition row,
                         uint64_t now_ms);

/* One of the primary's facts, from 0, without the prefix. It ends with its line. NULL: no more. */
const char *inspection_fact(const struct inspection *inspection,
                            enum precondition row, size_t index);

/* The text is a clause without a full stop, and need not name the node. */
void inspection_fail(struct inspection *inspection, enum precondition row,
                     const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/*
 * Adds a defect after the row's own check, which may not have run in this
 * monitor. The row keeps its results, and becomes due.
 */
void inspection_add(struct inspection *inspection, enum precondition row,
                    const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The text completes "unlike the primary, it lacks ...". */
void inspection_trait(struct inspection *inspection, enum precondition row,
                      const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* When PRECONDITION_CERTIFICATE is due: checks all rows about certificates for a PEM file, which
 * it reads as `uid`. "": the server has none. */
void inspection_certificate(struct inspection *inspection, const char *path,
                            uid_t uid);

/* When PRECONDITION_CONNECTIONS is due. `most`: how many an application may have; 0: not known. */
void inspection_connections(struct inspection *inspection, uint64_t used,
                            uint64_t most);

/* --- for the monitor, in this order --- */

/* Times are those of ocf_now_ms. */
struct inspection_occasion {
    uint64_t now_ms, until_ms;
    bool promoted, in_failover, all_due;
    const char *theirs; /* as for inspection_compare; or NULL */
};

/* Of the primary's text without its facts. When it changes, all of a standby's rows are due. */
uint64_t inspection_digest(const char *theirs);

/* `saved` is from the last inspection_end. Unknown lines are skipped. */
struct inspection *inspection_begin(const struct inspection_occasion *occasion,
                                    const char *saved);

/* `complete`: as the driver's `inspect` has returned. */
void inspection_conclude(struct inspection *inspection, bool complete);

/*
 * The primary appends its traits with the first function, and a standby passes
 * that text to the second. If a monitor makes no comparison, the result of the
 * last one stays.
 */
void inspection_print_traits(struct inspection *inspection, struct buf *text);
void inspection_compare(struct inspection *inspection, const char *theirs);

/* Whether a defect is PRECONDITION_UNSERVING. `fresh`: only one that this inspection has found. */
bool inspection_finds_unserving(const struct inspection *inspection,
                                bool fresh);

/* Whether the driver has named rows with that effect, and has left none to a later monitor. */
bool inspection_knows_service(const struct inspection *inspection);

/* Appends the lines of precondition.h. */
void inspection_print_defects(struct inspection *inspection, struct buf *text);

/* Appends to `saved`, and frees the inspection. */
void inspection_end(struct inspection *inspection, struct buf *saved);

#endif
