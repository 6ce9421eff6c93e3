#include <stdio.h>

#include "tools/doctor/doctor.h"
#include "tools/facts/corosync.h"
#include "tools/facts/fast.h"
#include "tools/facts/fencing.h"

enum {
    AFTER_MS =
        500, /* what Pacemaker and hotwarm need once the node is declared dead */
    SAFE_TOKEN_MS = 1000, /* as in docs/start/install.md */
    /*
     * As in docs/start/install.md too. After a freeze of 10 s, the links need
     * up to another token to be up again.
     */
    LONG_TOKEN_MS = 15000,
    SHORTEST_MS = 1100 /* to detection: a token of 500 ms */
};

enum { LINKS = 8, PONG_COUNT = 2 }; /* Corosync's limit, and its default */

static uint64_t link_number(const json_t *corosync, const char *prefix,
                            unsigned link, const char *name, uint64_t otherwise)
{
    char key[80];

    snprintf(key, sizeof key, "%stotem.interface.%u.knet_%s", prefix, link,
             name);
    return corosync_number(corosync, key, otherwise);
}

/*
 * When Corosync reloads, it derives the links' timers from the previous token
 * (Corosync's issue 813). At the next reload, timers that grow take the links
 * down for about that token. If that reload also shortens the token, a node is
 * fenced. A small difference is harmless. Returns false after a finding.
 */
static bool check_link_timers(json_t *result, const json_t *corosync)
{
    uint64_t token_ms =
        corosync_number(corosync, "runtime.config.totem.token", 0);

    if (tree_has(corosync, "totem.transport") &&
        !tree_is(corosync, "totem.transport", "knet"))
        return true;
    for (unsigned link = 0; link < LINKS; link++) {
        char address[16];
        uint64_t earlier_ms =
            link_number(corosync, "runtime.config.", link, "ping_timeout", 0) *
            link_number(corosync, "", link, "pong_count", PONG_COUNT);

        /* A removed link keeps its runtime keys. */
        snprintf(address, sizeof address, "ring%u_addr", link);
        if (earlier_ms == 0 ||
            *corosync_of_node(corosync, 0, address) == '\0' ||
            link_number(corosync, "", link, "ping_timeout", 0) != 0 ||
            (2 * earlier_ms <= 3 * token_ms && 2 * token_ms <= 3 * earlier_ms))
            continue;
        findings_add(result, DOCTOR_LINK_TIMERS, NULL, RULES_NUMBER(token_ms),
                     RULES_NUMBER(link), RULES_NUMBER(earlier_ms));
        return false;
    }
    return true;
}

/*
 * A long token is not advised with a watchdog, whose timeouts would have to
 * grow first.
 */
static bool suits_long_token(const json_t *cluster)
{
    return fast_covers_cluster(cluster) &&
           tree_size(cluster, "other_resources") == 0 &&
           !fencing_has_sbd(cluster) && !fencing_by_watchdog(cluster);
}

static void check_token(json_t *result, const json_t *cluster,
                        const json_t *corosync, uint64_t wanted_ms)
{
    uint64_t detection_ms = corosync_detection_ms(corosync);
    uint64_t token_ms = (wanted_ms - AFTER_MS) * 10 / 22 / 10 * 10;
    const char *consensus =
        tree_has(corosync, "totem.consensus") ? " consensus=" : "";

    if (token_ms > SAFE_TOKEN_MS)
        token_ms = SAFE_TOKEN_MS;
    /*
     * The manual sets the long token before the first database exists, so that
     * is no finding in a cluster without resources.
     */
    if (tree_size(cluster, "resources") == 0 &&
        corosync_token_ms(corosync) == LONG_TOKEN_MS)
        return;
    if (detection_ms + AFTER_MS > wanted_ms && !fast_covers_cluster(cluster))
        findings_add(
            result, DOCTOR_TOKEN_LONG, NULL, RULES_NUMBER(detection_ms),
            RULES_NUMBER(wanted_ms),
            token_ms < SAFE_TOKEN_MS
                ? " A token below 1000 ms needs machines that never pause."
                : "",
            RULES_NUMBER(token_ms), consensus);
    else if (detection_ms < SHORTEST_MS && token_ms == SAFE_TOKEN_MS)
        findings_add(result, DOCTOR_TOKEN_SHORT, NULL,
                     RULES_NUMBER(detection_ms),
                     RULES_NUMBER(suits_long_token(cluster) ? LONG_TOKEN_MS
                                                            : SAFE_TOKEN_MS),
                     consensus);
    else if (suits_long_token(cluster) &&
             detection_ms < LONG_TOKEN_MS * 22 / 10)
        findings_add(result, DOCTOR_TOKEN_PAUSE, NULL,
                     RULES_NUMBER(corosync_token_ms(corosync)),
                     RULES_NUMBER(LONG_TOKEN_MS), consensus);
}

static void check_quorum(json_t *result, const json_t *cluster,
                         const json_t *corosync)
{
    bool two_node = corosync_number(corosync, "quorum.two_node", 0) != 0;

    if (corosync_number(corosync, "quorum.last_man_standing", 0) != 0)
        findings_add(result, DOCTOR_LAST_MAN_STANDING, NULL);
    if (corosync_number(corosync, "quorum.allow_downscale", 0) != 0)
        findings_add(result, DOCTOR_ALLOW_DOWNSCALE, NULL);
    if (two_node && corosync_number(corosync, "quorum.wait_for_all", 1) == 0)
        findings_add(result, DOCTOR_WAIT_FOR_ALL, NULL);
    if (!two_node && tree_size(cluster, "nodes") == 2 &&
        !tree_has(corosync, "quorum.device.model"))
        findings_add(result, DOCTOR_TWO_NODE, NULL);
    TREE_EACH (name, cluster, "removed")
        findings_add(result, DOCTOR_FORMER_NODE, NULL, json_string_value(name));
    TREE_EACH (node, cluster, "nodes") {
        if (tree_get_flag(node, "lacks_device"))
            findings_add(result, DOCTOR_QUORUM_DEVICE, NULL,
                         tree_get_text(corosync, "quorum.device.net.host"),
                         tree_get_text(node, "name"));
    }
}

void doctor_corosync(json_t *result, const json_t *cluster, uint64_t wanted_ms)
{
    const json_t *corosync = json_object_get(cluster, "corosync");

    if (json_object_size(corosync) == 0)
        return;
    if (check_link_timers(result, corosync))
        check_token(result, cluster, corosync, wanted_ms);
    check_quorum(result, cluster, corosync);
    if (tree_is(corosync, "totem.crypto_cipher", "none") ||
        (!tree_has(corosync, "totem.crypto_cipher") &&
         !tree_is(corosync, "totem.secauth", "on")))
        findings_add(result, DOCTOR_ENCRYPTION, NULL);
}
