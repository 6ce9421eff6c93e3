/* From sbd's files to the findings. tests/cluster/machines has a real sbd. */
#include "tools/doctor/doctor.h"

#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "tests/unit/unit.h"
#include "tools/facts/sbd.h"

#define DELAY "SBD_DELAY_START=20\n"
#define MANUAL "SBD_WATCHDOG_TIMEOUT=10\n" DELAY
#define WAIT "pcs property set stonith-watchdog-timeout="

struct setup {
    const char *sbd, *file, *wait, *token, *identity;
    const char *sync; /* of a quorum device; "": its default */
    bool pair;
};

static void put(const char *root, const char *name, const char *text)
{
    char path[PATH_MAX];

    if (text == NULL)
        return;
    snprintf(path, sizeof path, "%s%s", root, name);
    for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL;) {
        *slash = '\0';
        mkdir(path, 0700);
        *slash = '/';
    }
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    fputs(text, file);
    fclose(file);
}

static int remove_entry(const char *path, const struct stat *status, int type,
                        struct FTW *place)
{
    (void)status, (void)type, (void)place;
    return remove(path);
}

static json_t *cluster_of(const struct setup *setup)
{
    json_t *cluster = json_object(),
           *properties = tree_object(cluster, "properties"),
           *corosync = tree_object(cluster, "corosync");
    char root[] = "/tmp/test_doctor_watchdog.XXXXXX";

    assert_non_null(mkdtemp(root));
    put(root, setup->file != NULL ? setup->file : "/etc/default/sbd",
        setup->sbd);
    put(root, "/sys/class/watchdog/watchdog0/identity", setup->identity);
    sbd_read(root, tree_object(cluster, "sbd"));
    nftw(root, remove_entry, 8, FTW_DEPTH | FTW_PHYS);

    tree_string(properties, "have-watchdog", "true");
    tree_string(properties, "stonith-watchdog-timeout",
                setup->wait != NULL ? setup->wait : "20");
    tree_string(corosync, "totem.token",
                setup->token != NULL ? setup->token : "3650");
    if (setup->sync != NULL)
        tree_string(corosync, "quorum.device.model", "net");
    if (setup->sync != NULL && setup->sync[0] != '\0')
        tree_string(corosync, "quorum.device.sync_timeout", setup->sync);
    for (int i = 0; i < (setup->pair ? 2 : 3); i++)
        tree_append(cluster, "nodes");
    return cluster;
}

/* `wanted`: "RULE: COMMAND" of each finding. */
static void finds(const char *wanted, const struct setup *setup)
{
    json_t *cluster = cluster_of(setup), *result = json_object();
    struct buf text = {0};

    doctor_watchdog(result, cluster);
    TREE_EACH (finding, result, "findings")
        buf_printf(&text, "%s: %s", tree_get_text(finding, "rule"),
                   tree_get_text(finding, "command"));
    assert_string_equal(buf_text(&text), wanted);
    buf_free(&text);
    json_decref(result);
    json_decref(cluster);
}

#define FINDS(wanted, ...) finds(wanted, &(struct setup){__VA_ARGS__})

static void the_wait_must_fit_the_watchdog_and_the_token(void **state)
{
    (void)state;
    FINDS("", .sbd = MANUAL);
    FINDS("", .sbd = MANUAL, .wait = "1min");
    FINDS("", .sbd = MANUAL, .wait = "-1");
    FINDS("no-fence-device: " WAIT "20", .sbd = MANUAL, .wait = "0");
    FINDS("watchdog-timeout: " WAIT "20", .sbd = MANUAL, .wait = "19s");
    FINDS("watchdog-timeout: " WAIT "32", .sbd = MANUAL, .token = "10000");
    FINDS("", .sbd = MANUAL, .token = "10000", .wait = "32");
    FINDS("watchdog-timeout: " WAIT "14", .sbd = DELAY, .wait = "-1");
}

static void an_unknown_watchdog_timeout_is_not_guessed(void **state)
{
    (void)state;
    FINDS("no-fence-device: " WAIT "SECONDS", .wait = "0");
    FINDS("", .sbd = MANUAL "SBD_DEVICE=/dev/sdb\n", .wait = "5", .sync = "");
}

static void the_settings_are_read_as_people_save_them(void **state)
{
    (void)state;
    FINDS("watchdog-timeout: " WAIT "60", .file = "/etc/sysconfig/sbd",
          .sbd = "\xef\xbb\xbf" MANUAL "SBD_WATCHDOG_TIMEOUT=\"30s\"\r\n"
                 "SBD_DEVICE=\"\"\r\n#SBD_WATCHDOG_TIMEOUT=1");
}

static void a_quorum_device_must_decide_before_the_watchdog(void **state)
{
    (void)state;
    FINDS("watchdog-pair: pcs quorum device add timeout=4000 "
          "sync_timeout=8000 model net host=HOST algorithm=ffsplit",
          .sbd = MANUAL, .pair = true);
    FINDS("watchdog-quorum-device: pcs quorum device update timeout=4000 "
          "sync_timeout=8000",
          .sbd = MANUAL, .pair = true, .sync = "");
    FINDS("", .sbd = MANUAL, .pair = true, .sync = "10000");
}

static void a_weak_watchdog_is_named(void **state)
{
    const char *soft = "Software Watchdog\n";

    (void)state;
    FINDS("", .sbd = MANUAL, .identity = "i6300ESB timer\n");
    FINDS("watchdog-software: sbd query-watchdog", .sbd = MANUAL,
          .identity = soft);
    FINDS("", .sbd = MANUAL "SBD_WATCHDOG_DEV=/dev/watchdog1",
          .identity = soft);
    FINDS("watchdog-none: sbd query-watchdog",
          .sbd = MANUAL "SBD_WATCHDOG_DEV=/dev/null");
}

static void a_start_without_delay_is_found(void **state)
{
    (void)state;
    FINDS("", .sbd = MANUAL "SBD_DELAY_START=yes");
    FINDS(
        "watchdog-start-delay: sed -i '$a SBD_DELAY_START=20' /etc/default/sbd",
        .sbd = MANUAL "SBD_DELAY_START=no");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_wait_must_fit_the_watchdog_and_the_token),
        cmocka_unit_test(an_unknown_watchdog_timeout_is_not_guessed),
        cmocka_unit_test(the_settings_are_read_as_people_save_them),
        cmocka_unit_test(a_quorum_device_must_decide_before_the_watchdog),
        cmocka_unit_test(a_weak_watchdog_is_named),
        cmocka_unit_test(a_start_without_delay_is_found),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
