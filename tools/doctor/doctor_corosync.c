
#include "tools/doctor/doctor.h"
#include "tools/facts/corosync.h"
#include "tools/facts/fast.h"

enum {
    AFTER_MS =
        500, /* what Pacemaker and hotwarm need once the node is declared dead */
    SAFE_TOKEN_MS = 1000, /* as in docs/start/install.md */
    SHORTEST_MS = 1100    /* to detection: a token of 500 ms */
};

static void check_token(json_t *result, const json_t *cluster,
                        const json_t *corosync, uint64_t wanted_ms)
{
    uint64_t detection_ms = corosync_detection_ms(corosync);
    uint64_t token_ms = (wanted_ms - AFTER_MS) * 10 / 22 / 10 * 10;
    const char *consensus =
        tree_has(corosync, "totem.consensus") ? " consensus=" : "";

    if (token_ms > SAFE_TOKEN_MS)
        token_ms = SAFE_TOKEN_MS;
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
                     RULES_NUMBER(detection_ms), RULES_NUMBER(SAFE_TOKEN_MS),
                     consensus);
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
    check_token(result, cluster, corosync, wanted_ms);
    check_quorum(result, cluster, corosync);
    if (tree_is(corosync, "totem.crypto_cipher", "none") ||
        (!tree_has(corosync, "totem.crypto_cipher") &&
         !tree_is(corosync, "totem.secauth", "on")))
        findings_add(result, DOCTOR_ENCRYPTION, NULL);
}
