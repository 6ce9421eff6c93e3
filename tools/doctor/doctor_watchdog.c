#include <stdio.h>
#include <sys/param.h>

#include "tools/doctor/doctor.h"
#include "tools/facts/corosync.h"
#include "tools/facts/fencing.h"
#include "tools/facts/sbd.h"

#define WAIT "fencing-watchdog-timeout"

enum {
    DEFAULT_SYNC_MS = 30000,
    USUAL_WATCHDOG_MS = 5000,
    /* sbd relies on Pacemaker's last good report for 4 s, and looks once a second. */
    REACTION_MS = 5000
};

/* From a cut until sbd lets the watchdog run. */
static uint64_t notice_ms(const json_t *corosync)
{
    return corosync_detection_ms(corosync) + REACTION_MS;
}

/*
 * Pacemaker must wait until sbd has noticed the cut, and the watchdog has then
 * expired. Pacemaker itself recommends at least twice the watchdog's timeout.
 */
static uint64_t needed_wait_s(const json_t *corosync, uint64_t watchdog_ms)
{
    return (watchdog_ms + MAX(watchdog_ms, notice_ms(corosync)) + 999) / 1000;
}

static void check_wait(json_t *result, const json_t *cluster,
                       uint64_t watchdog_ms)
{
    const json_t *corosync = json_object_get(cluster, "corosync"),
                 *sbd = json_object_get(cluster, "sbd");
    const char *wait = cluster_property(cluster, WAIT),
               *delay = tree_get_text(sbd, "SBD_DELAY_START");
    uint64_t wait_ms = wait[0] == '-' ? 2 * watchdog_ms : sbd_parse_ms(wait),
             needed_s = needed_wait_s(corosync, watchdog_ms);

    if (wait_ms > 0 && wait_ms < watchdog_ms)
        findings_add(result, DOCTOR_WATCHDOG_FATAL, NULL,
                     cluster_property_name(cluster, WAIT), wait,
                     RULES_NUMBER(watchdog_ms), RULES_NUMBER(needed_s));
    else if (wait_ms < 1000 * needed_s)
        findings_add(result, DOCTOR_WATCHDOG_TIMEOUT, NULL,
                     cluster_property_name(cluster, WAIT), wait,
                     RULES_NUMBER(notice_ms(corosync)),
                     RULES_NUMBER(watchdog_ms), RULES_NUMBER(needed_s));
    if (!cluster_is_true(delay, false) && sbd_parse_ms(delay) == 0)
        findings_add(result, DOCTOR_WATCHDOG_DELAY, NULL,
                     RULES_NUMBER(MAX(wait_ms / 1000, needed_s)),
                     tree_get_text(sbd, "file"));
}

static void check_quorum(json_t *result, const json_t *cluster,
                         uint64_t watchdog_ms)
{
    const json_t *corosync = json_object_get(cluster, "corosync");
    uint64_t sync_ms = corosync_number(corosync, "quorum.device.sync_timeout",
                                       DEFAULT_SYNC_MS),
             fitting_ms =
                 (watchdog_ms > 0 ? watchdog_ms : USUAL_WATCHDOG_MS) * 4 / 5;

    if (!fencing_has_device(cluster) && tree_size(cluster, "nodes") == 2 &&
        !corosync_breaks_ties(corosync))
        findings_add(result, DOCTOR_WATCHDOG_PAIR, NULL,
                     RULES_NUMBER(fitting_ms / 2), RULES_NUMBER(fitting_ms));
    /* sbd compares whole seconds. */
    if (watchdog_ms > 0 && tree_has(corosync, "quorum.device.model") &&
        sync_ms / 1000 > watchdog_ms / 1000)
        findings_add(result, DOCTOR_WATCHDOG_DEVICE, NULL,
                     RULES_NUMBER(sync_ms), RULES_NUMBER(watchdog_ms),
                     RULES_NUMBER(fitting_ms / 2), RULES_NUMBER(fitting_ms));
}

void doctor_watchdog(json_t *result, const json_t *cluster)
{
    const json_t *sbd = json_object_get(cluster, "sbd");
    uint64_t watchdog_ms = sbd_watchdog_ms(sbd),
             needed_s = needed_wait_s(json_object_get(cluster, "corosync"),
                                      watchdog_ms);

    if (fencing_has_sbd(cluster) && !fencing_has_means(cluster))
        findings_add(result, DOCTOR_NO_WATCHDOG_TIMEOUT, NULL,
                     cluster_property_name(cluster, WAIT),
                     watchdog_ms > 0 ? RULES_NUMBER(needed_s) : "SECONDS");
    if (!fencing_by_watchdog(cluster))
        return;
    check_quorum(result, cluster, watchdog_ms);
    if (watchdog_ms > 0)
        check_wait(result, cluster, watchdog_ms);
    if (tree_is(sbd, "SBD_WATCHDOG_DEV", "/dev/null"))
        findings_add(result, DOCTOR_WATCHDOG_NONE, NULL,
                     tree_get_text(sbd, "file"));
    if (watchdog_ms > 0 && tree_get_text(sbd, "SBD_PACEMAKER")[0] != '\0' &&
        !cluster_is_true(tree_get_text(sbd, "SBD_PACEMAKER"), false))
        findings_add(result, DOCTOR_WATCHDOG_BLIND, NULL,
                     tree_get_text(sbd, "SBD_PACEMAKER"),
                     tree_get_text(sbd, "file"));
    if (tree_get_flag(sbd, "softdog"))
        findings_add(result, DOCTOR_WATCHDOG_SOFTWARE, NULL);
}

/* Such as "1min 30s". 0: infinity. */
static uint64_t systemd_time_ms(const char *text)
{
    char word[32];
    uint64_t ms = 0;

    for (int len; sscanf(text, "%31s%n", word, &len) == 1; text += len)
        ms += sbd_parse_ms(word);
    return ms;
}

void doctor_watchdog_start(json_t *result, const json_t *cluster,
                           const json_t *unit)
{
    const json_t *sbd = json_object_get(cluster, "sbd");
    const char *node = tree_get_text(cluster, "local");
    uint64_t delay_ms = sbd_parse_ms(tree_get_text(sbd, "SBD_DELAY_START")),
             limit_ms =
                 systemd_time_ms(tree_get_text(unit, "TimeoutStartUSec"));

    if (tree_is(unit, "ActiveState", "failed"))
        findings_add(result, DOCTOR_SBD_FAILED, node);
    if (tree_has(sbd, "missing"))
        findings_add(result, DOCTOR_BOOT_WATCHDOG, node,
                     tree_get_text(sbd, "missing"), tree_get_text(sbd, "file"));
    if (tree_get_flag(sbd, "unlisted"))
        findings_add(result, DOCTOR_BOOT_SOFTDOG, node);
    if (tree_get_flag(sbd, "denied"))
        findings_add(result, DOCTOR_BOOT_SOFTDOG_DENIED, node);
    if (tree_get_flag(sbd, "shared"))
        findings_add(result, DOCTOR_BOOT_WATCHDOG_SHARED, node);
    if (limit_ms > 0 && delay_ms + REACTION_MS > limit_ms)
        findings_add(
            result, DOCTOR_BOOT_SBD_DELAY, node, RULES_NUMBER(delay_ms / 1000),
            RULES_NUMBER(limit_ms / 1000), RULES_NUMBER(delay_ms / 1000 + 60));
}
