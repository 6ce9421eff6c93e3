/* Settings that a lab cannot have, or only at great cost. tests/cluster/broken has the others. */
#include "lib/version.h"
#include "tools/doctor/doctor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/unit/unit.h"
#include "tools/facts/corosync.h"
#include "tools/facts/diagnose.h"
#include "tools/facts/pacemaker.h"

#define PAIR(NAME, VALUE) "<nvpair name='" NAME "' value='" VALUE "'/>"
#define MONITORS                                                               \
    "<operations><op name='monitor'/><op name='monitor' "                      \
    "role='Master'/></operations>"
#define PLAIN(ID, TYPE, PARAMETERS)                                            \
    "<primitive id='" ID "' provider='hotwarm' type='" TYPE                    \
    "'><instance_attributes>" PARAMETERS "</instance_attributes>" MONITORS     \
    "</primitive>"
#define CLONE(ID, TYPE, PARAMETERS, META)                                      \
    "<clone id='" ID "-clone'>" PLAIN(                                         \
        ID, TYPE, PARAMETERS) "<meta_attributes>" PAIR("promotable", "true")   \
        PAIR("interleave", "true") META "</meta_attributes></clone>"
#define OF_G PAIR("replica_group", "g")
#define WARM CLONE("g", "replica", OF_G, "")
#define HOT                                                                    \
    CLONE("g", "replica", OF_G PAIR("mode", "hot"), PAIR("promoted-max", "3"))
#define ORDER "<rsc_order first='g-clone' then='x-clone'/>"
#define BESIDE "<rsc_colocation rsc='x-clone' with-rsc='g-clone'/>"
#define BESIDE_PROMOTED                                                        \
    "<rsc_colocation rsc='x-clone' rsc-role='Master' with-rsc='g-clone' "      \
    "with-rsc-role='Promoted'/>"
#define HOT_WITH(VOTERS)                                                       \
    CLONE("g", "replica",                                                      \
          OF_G PAIR("mode", "hot") PAIR("expected_voters", VOTERS),            \
          PAIR("promoted-max", "3"))
#define SAFE "totem {\ntoken: 1000\ncrypto_cipher: aes256\n}\n"

static json_t *cluster_of(const char *resources, const char *constraints)
{
    json_t *cluster = json_object();
    char xml[8192];

    snprintf(xml, sizeof xml,
             "<configuration><nodes><node id='1' uname='a'/><node id='2' "
             "uname='b'/><node id='3' uname='c'/></nodes>"
             "<resources>%s</resources><constraints>%s</"
             "constraints><rsc_defaults><meta_attributes>%s</meta_attributes></"
             "rsc_defaults></configuration>",
             resources, constraints, PAIR("failure-timeout", "300s"));
    assert_true(pacemaker_take_configuration(cluster, xml));
    return cluster;
}

/* Frees the result. `wanted`: "RULE: COMMAND;" of each finding. */
static void found(json_t *result, const char *wanted)
{
    struct buf text = {0};

    TREE_EACH (finding, result, "findings")
        buf_printf(&text, "%s: %s;", tree_get_text(finding, "rule"),
                   tree_get_text(finding, "command"));
    buf_u8(&text, 0);
    assert_string_equal((const char *)text.data, wanted);
    buf_free(&text);
    json_decref(result);
}

static void resources_give(const char *resources, const char *constraints,
                           const char *wanted)
{
    json_t *cluster = cluster_of(resources, constraints),
           *result = json_object();

    TREE_EACH (resource, cluster, "resources")
        doctor_resource(result, cluster, resource);
    found(result, wanted);
    json_decref(cluster);
}

static void corosync_gives(const char *conf, uint64_t wanted_ms,
                           const char *wanted)
{
    json_t *cluster = cluster_of("", ""), *result = json_object();
    char path[] = "/tmp/test_doctor.XXXXXX";
    int fd = mkstemp(path);

    dprintf(fd,
            "%snodelist {\nnode {\nnodeid: 1\nring0_addr: a\n}\nnode "
            "{\nnodeid: 2\n}\nnode "
            "{\nnodeid: 3\n}\n}\n",
            conf);
    close(fd);
    corosync_read_file(path, tree_object(cluster, "corosync"));
    unlink(path);
    doctor_corosync(result, cluster, wanted_ms);
    found(result, wanted);
    json_decref(cluster);
}

/* Three sound replicas; the leader's report has this JSON besides. */
static void report_gives(const char *changes, const char *wanted)
{
    struct group group = {.cluster = cluster_of(WARM, ""),
                          .name = "g",
                          .state_dir = "/g",
                          .replicated = true,
                          .reports = json_array()};
    json_t *result = json_object();

    group.resource = cluster_group(group.cluster, "g");
    for (int node = 1; node <= 3; node++)
        json_array_append_new(
            group.reports,
            json_pack("{sisssbsbsbsssssisisi}", "node", node, "role",
                      node == 1 ? "leader" : "follower", "writable", node == 1,
                      "voter", 1, "quorate", 1, "voters", "1 2 3", "version",
                      version_text, "score", 100, "lanes", 2, "uptime_ms",
                      99000));
    assert_int_equal(json_object_update_new(json_array_get(group.reports, 0),
                                            json_loads(changes, 0, NULL)),
                     0);
    group_compose(&group);
    diagnose_group(&group);
    doctor_health(result, &group);
    found(result, wanted);
    group_free(&group);
    json_decref(group.cluster);
}

static void the_token_is_held_to_the_wanted_time(void **state)
{
    (void)state;
    corosync_gives(SAFE, 4130, ""); /* (1000 + 650) * 2.2 + 500 */
    corosync_gives(SAFE, 4129,
                   "token-long: pcs cluster config update totem token=1000 "
                   "token_coefficient=0 && corosync-cfgtool -R;");
    corosync_gives(SAFE, 2000,
                   "token-long: pcs cluster config update totem token=680 "
                   "token_coefficient=0 && corosync-cfgtool -R;");
    corosync_gives(
        "totem {\ntoken: 1640\ntoken_coefficient: 0\nsecauth: on\n}\n", 4129,
        "");
    corosync_gives("totem {\nsecauth: on\n}\n", 5000,
                   "token-long: pcs cluster config update totem token=1000 "
                   "token_coefficient=0 && corosync-cfgtool -R;");
    corosync_gives(
        "totem {\ntoken: 200\ntoken_coefficient: 0\nsecauth: on\n}\n", 5000,
        "token-short: pcs cluster config update totem token=1000 "
        "token_coefficient=0 && corosync-cfgtool -R;");
    corosync_gives("\xef\xbb\xbftotem{\r\n\t# token: 9000\r\n interface {\r\n "
                   "}\r\n\ttoken :1000 \r\nsecauth: on\r\n}\r\n",
                   4130, "");
}

#define RUNNING(token, link, timeout)                                          \
    SAFE "runtime.config.totem.token: " #token                                 \
         "\nruntime.config.totem.interface." #link                             \
         ".knet_ping_timeout: " #timeout "\n"

static void old_link_timers_come_before_the_token(void **state)
{
    (void)state;
    corosync_gives(RUNNING(9000, 0, 500), 5000,
                   "link-timers: corosync-cfgtool -R;");
    corosync_gives(RUNNING(1000, 0, 1825), 5000,
                   "link-timers: corosync-cfgtool -R;");
    corosync_gives(RUNNING(1000, 0, 500), 5000, "");
    corosync_gives(RUNNING(4300, 0, 1825), 20000, "");
    corosync_gives(RUNNING(1000, 0, 1825) "totem {\ntransport: udpu\n}\n", 5000,
                   "");
    corosync_gives(RUNNING(1000, 1, 1825), 5000, "");
    corosync_gives(
        RUNNING(1000, 0, 250) "totem {\ninterface.0.knet_pong_count: 4\n}\n",
        5000, "");
    corosync_gives(
        RUNNING(1000, 0,
                900) "totem {\ninterface.0.knet_ping_timeout: 900\n}\n",
        5000, "");
}

static void quorum_options_that_weaken_are_found(void **state)
{
    (void)state;
    corosync_gives(SAFE "quorum {\nlast_man_standing: 1\n}\n", 5000,
                   "last-man-standing: pcs quorum update last_man_standing=0;");
    corosync_gives(SAFE "quorum {\ntwo_node: 1\n}\n", 5000, "");
    corosync_gives(SAFE "quorum {\ntwo_node: 1\nwait_for_all: 0\n}\n", 5000,
                   "wait-for-all: pcs quorum update wait_for_all=1;");
}

static void wrong_settings_of_a_group_are_found(void **state)
{
    (void)state;
    resources_give(WARM, "", "");
    resources_give(PLAIN("g", "replica", OF_G), "",
                   "not-promotable: pcs resource promotable g;");
    resources_give(CLONE("g", "replica", OF_G, PAIR("promoted-max", "2")), "",
                   "promoted-max: pcs resource meta g-clone promoted-max=1;");
    resources_give(CLONE("g", "replica", OF_G PAIR("expected_voters", "5"), ""),
                   "",
                   "expected-voters: pcs resource update g expected_voters=;");
    resources_give(CLONE("g", "replica", OF_G PAIR("fencing", "none"),
                         PAIR("clone-max", "2")),
                   "",
                   "pair-unfenced: pcs resource update g fencing=required;");
    resources_give(CLONE("g", "replica", OF_G, PAIR("is-managed", "false")), "",
                   "unmanaged: pcs resource manage g-clone;");
}

static void recipes_that_were_not_followed_are_found(void **state)
{
    (void)state;
    resources_give(WARM CLONE("x", "service", OF_G, ""),
                   ORDER BESIDE BESIDE_PROMOTED, "");
    resources_give(
        WARM CLONE("x", "service", OF_G, ""), ORDER BESIDE_PROMOTED,
        "colocation: pcs constraint colocation add x-clone with g-clone;");
    resources_give(WARM CLONE("x", "service", OF_G, ""), ORDER BESIDE,
                   "colocation: pcs constraint colocation add Promoted x-clone "
                   "with Promoted g-clone;");
    resources_give(WARM CLONE("x", "service", OF_G, ""), "",
                   "colocation: pcs constraint colocation add Promoted x-clone "
                   "with Promoted g-clone;order: pcs constraint order promote "
                   "g-clone then promote x-clone;colocation: pcs constraint "
                   "colocation add x-clone with g-clone;");
    resources_give(HOT CLONE("x", "pgsql", OF_G, PAIR("notify", "true")), ORDER,
                   "");
    resources_give(
        HOT CLONE("x", "pgsql", OF_G PAIR("on_possible_loss", "promote"), ""),
        ORDER,
        "notify: pcs resource meta x-clone notify=true;possible-loss: pcs "
        "resource update x on_possible_loss=wait;");
    resources_give(WARM CLONE("x", "mysql", OF_G, PAIR("notify", "true")),
                   ORDER,
                   "group-not-hot: pcs resource update x replica_group=GROUP;");
    resources_give(
        PLAIN("v", "vip", PAIR("ip", "::1"))
            CLONE("x", "balancer", PAIR("ip", "::1"), ""),
        "",
        "colocation: pcs constraint colocation add v with Promoted "
        "x-clone;order: pcs constraint order start v then promote x-clone;");
}

static void what_a_replica_reports_is_judged(void **state)
{
    (void)state;
    report_gives("{}", "");
    report_gives("{\"lags\": \"2=9,900,2999\"}", "");
    report_gives("{\"lags\": \"1=0,0,0 2=9,900,3000\"}",
                 "lagging: hotwarm status g;");
    report_gives("{\"commit_seq\": 9, \"applied_seq\": 1}", "");
    report_gives("{\"commit_seq\": 9, \"applied_seq\": 1, \"score\": 0, "
                 "\"writable\": false}",
                 "down: hotwarm explain g;applying: hotwarm status g;");
    report_gives("{\"flush_buckets\": \"2500=0 25000=50 250000=99 inf=100\"}",
                 "");
    report_gives("{\"flush_buckets\": \"2500=0 25000=49 250000=99 inf=100\"}",
                 "slow-flush: findmnt --target /g;");
    report_gives("{\"asked_ms\": 1000, \"wall_ms\": 2500, \"heard_ms\": 3000}",
                 "");
    report_gives("{\"asked_ms\": 1000, \"wall_ms\": 2500, \"heard_ms\": 1005}",
                 "clock: timedatectl set-ntp true;");
    report_gives("{\"version\": \"99.0.0\"}", "version: ;");
    report_gives("{\"version\": \"0.0.1\"}",
                 "version: hotwarm check a && pcs node standby a --wait && pcs "
                 "node unstandby a;");
    report_gives("{\"bytes\": 1000000, \"max_memory_bytes\": 1048576}",
                 "memory: pcs resource update g max_memory=3M;");
    report_gives("{\"lanes\": 1}",
                 "lanes: pcs resource update g lane_port=PORT;");
}

static void an_env_file_with_two_readings_is_found(void **state)
{
    char path[] = "/tmp/test_doctor.XXXXXX", xml[512], wanted[64];
    int fd = mkstemp(path);

    (void)state;
    snprintf(xml, sizeof xml, PLAIN("x", "service", PAIR("env_file", "-%s")),
             path);
    snprintf(wanted, sizeof wanted, "env-file: vi '%s';", path);
    json_t *cluster = cluster_of(xml, "");
    const json_t *resource = tree_find(cluster, "resources", "name", "x");
    for (int ambiguous = 0; ambiguous <= 1; ambiguous++) {
        json_t *result = json_object();
        dprintf(fd, ambiguous ? "B=^\\d+\n" : "A='^\\d+'\n");
        doctor_env_file(result, resource);
        found(result, ambiguous ? wanted : "");
    }
    close(fd);
    unlink(path);
    json_decref(cluster);
}

#define POOLS "[pgbouncer]\npool_mode = transaction\n"
#define RESETS "server_reset_query_always = 1\n"
#define PAUSING(HOSTS)                                                         \
    CLONE("x", "pgsql",                                                        \
          PAIR("pooler_pause_command", "true") PAIR("poolers", HOSTS), "")
#define POOLER                                                                 \
    PLAIN("p", "service",                                                      \
          PAIR("binfile", "/usr/sbin/pgbouncer") PAIR("workdir", ".") PAIR(    \
              "cmdline_options", "-q -u postgres &quot;it&apos;s.ini&quot;"))

#define OWN_POOLER                                                             \
    PLAIN("p", "service",                                                      \
          PAIR("binfile", "/x/hotwarm-pgbouncer")                              \
              PAIR("cmdline_options", "run ."))

static void write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");

    assert_non_null(file);
    fputs(text, file);
    fclose(file);
}

/* Runs a finding's command, except for the signal, and returns whether there was one. */
static bool mends_pooler(const char *resources, size_t notes)
{
    json_t *cluster = cluster_of(resources, ""), *result = json_object();

    tree_list(cluster, "notes");
    doctor_pooler_files(result, cluster, "/proc/self/cwd/it's.ini");
    assert_int_equal(tree_size(cluster, "notes"), notes);
    const json_t *finding = tree_item(result, "findings", 0);
    bool any = finding != NULL;
    if (any) {
        char *command = strdup(tree_get_text(finding, "command"));
        assert_true(tree_is(finding, "rule", "pooler-unsafe"));
        *strstr(command, " && pkill") = '\0';
        assert_int_equal(system(command), 0); // NOLINT(cert-env33-c)
        free(command);
    }
    json_decref(result);
    json_decref(cluster);
    return any;
}

static void a_pooler_that_can_lose_commits_is_found_and_mended(void **state)
{
    static const struct {
        bool unsafe;
        const char *text, *included;
    } files[] = {
        {true, "[databases]\napp = host=10.77.0.20\n" POOLS, ""},
        {true, "[pgbouncer]\r\n pool_mode=Statement \r\n", ""},
        {true, POOLS ";" RESETS, ""},
        {true, POOLS RESETS "server_reset_query_always = 0\n", ""},
        {true, POOLS RESETS "server_reset_query =\n", ""},
        {true, POOLS RESETS POOLS, ""},
        {true, "[databases]\na = host=h pool_mode=transaction\n[pgbouncer]\n",
         ""},
        {true, "[pgbouncer]\n[users]\nu = pool_mode = 'statement'\n", ""},
        {true, "[pgbouncer]\n%include more.ini\n", "pool_mode = transaction"},
        {true, POOLS RESETS "%include more.ini\n",
         "server_reset_query_always=0\n"},
        {false, POOLS RESETS, ""},
        {false, POOLS "server_reset_query_always=0x1\r\n", ""},
        {false, POOLS "%include more.ini\r\n", RESETS},
        {false, POOLS "pool_mode = session\n", ""},
        {false, "[pgbouncer]\n; pool_mode = transaction\n", ""},
        {false, "[databases]\n#a = pool_mode=transaction\n[pgbouncer]\n", ""},
    };
    char dir[] = "/tmp/test_doctor.XXXXXX", *before = getcwd(NULL, 0);

    (void)state;
    assert_int_equal(chdir(mkdtemp(dir)), 0);
    assert_false(mends_pooler(POOLER, 0));
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        write_file("it's.ini", files[i].text);
        write_file("more.ini", files[i].included);
        assert_int_equal(mends_pooler(POOLER, 0), files[i].unsafe);
        assert_false(mends_pooler(POOLER, 0));
    }
    write_file("it's.ini", POOLS);
    assert_false(mends_pooler(CLONE("x", "pgsql", "", ""), 0));
    assert_false(mends_pooler(PAUSING("a") OWN_POOLER, 0));
    assert_int_equal(rename("it's.ini", "pgbouncer.ini"), 0);
    assert_true(mends_pooler(OWN_POOLER, 0));
    assert_int_equal(unlink("pgbouncer.ini"), 0);
    write_file("it's.ini", POOLS);
    assert_true(mends_pooler(PAUSING("a b,c"), 0));
    assert_false(mends_pooler(PAUSING("a web1 web2"), 1));
    write_file("it's.ini", POOLS "%include it's.ini\n");
    assert_false(mends_pooler(POOLER, 1));
    write_file("it's.ini", POOLS "%include missing.ini\n");
    assert_false(mends_pooler(POOLER, 1));
    assert_int_equal(unlink("it's.ini") | unlink("more.ini"), 0);
    assert_int_equal(chdir(before) | rmdir(dir), 0);
    free(before);
}

static void lack_of_memory_is_explained(const char *failure)
{
    struct group group = {.cluster = cluster_of(WARM, ""),
                          .name = "g",
                          .state_dir = "/g",
                          .replicated = true,
                          .reports = json_array()};
    char status[512];

    snprintf(status, sizeof status,
             "<pacemaker-result><nodes><node name='a' id='1' type='member' "
             "online='true'/></nodes>"
             "<node_attributes><node name='a'><attribute name='hotwarm-g-why' "
             "value='out of memory: set X'/></node></node_attributes><failures>"
             "<failure node='a' %s/></failures></pacemaker-result>",
             failure);
    assert_true(pacemaker_take_status(group.cluster, status));
    tree_flag(group.cluster, "live", true);
    group.resource = cluster_group(group.cluster, "g");
    group_compose(&group);
    diagnose_group(&group);
    const json_t *member = tree_find(group.tree, "members", "node", "a");
    assert_string_equal(tree_get_text(member, "rule"), "failed");
    assert_non_null(
        strstr(tree_get_text(member, "reason"), "out of memory: set X"));
    group_free(&group);
    json_decref(group.cluster);
}

static void a_death_for_lack_of_memory_is_explained(void **state)
{
    (void)state;
    lack_of_memory_is_explained("op_key='g_asyncmon_0' task='asyncmon'");
    lack_of_memory_is_explained(
        "op_key='g_start_0' task='start' exitreason='out of memory: se'");
}

static void a_database_needs_a_voter_on_each_node(void **state)
{
    (void)state;
    resources_give(HOT_WITH("2")
                       CLONE("x", "pgsql", OF_G, PAIR("notify", "true")),
                   ORDER, "not-a-voter: hotwarm nodes;");
    resources_give(HOT_WITH("2")
                       CLONE("x", "pgsql", OF_G,
                             PAIR("notify", "true") PAIR("clone-max", "2")),
                   ORDER, "");
    resources_give(
        HOT_WITH("4") CLONE("x", "pgsql", OF_G, PAIR("notify", "true")), ORDER,
        "expected-voters: pcs resource update g expected_voters=3;");
}

#define DATABASE(PARAMETERS)                                                   \
    HOT CLONE("x", "pgsql", OF_G PARAMETERS PAIR("agent_port", "5400"),        \
              PAIR("notify", "true"))
#define FAST PAIR("failover", "fast")
#define EVERYWHERE(TYPE, PARAMETERS)                                           \
    "<clone id='v-clone'>" PLAIN("v", TYPE, PARAMETERS) "</clone>"
#define WRITERS PAIR("check", "primary") PAIR("agent_port", "5400")
#define PLACED(ID)                                                             \
    "<rsc_colocation id='with' rsc='" ID                                       \
    "' with-rsc='x-clone' with-rsc-role='Promoted' "                           \
    "score='INFINITY'/><rsc_order id='after' first='x-clone' then='" ID "'/>"

static void token_gives(json_t *cluster, const char *token, const char *wanted)
{
    json_t *corosync = tree_object(cluster, "corosync"),
           *result = json_object();

    tree_string(corosync, "totem.token", token);
    tree_string(corosync, "totem.secauth", "on");
    doctor_corosync(result, cluster, 5000);
    found(result, wanted);
    json_decref(cluster);
}

#define SET_TOKEN(RULE, MS)                                                    \
    RULE ": pcs cluster config update totem token=" MS                         \
         " token_coefficient=0 && corosync-cfgtool -R;"

static void a_long_token_is_advised_where_nothing_waits_for_it(void **state)
{
    json_t *watched = cluster_of(DATABASE(FAST), "");

    (void)state;
    token_gives(cluster_of(DATABASE(FAST), ""), "14999",
                SET_TOKEN("token-pause", "15000"));
    token_gives(cluster_of(DATABASE(FAST), ""), "200",
                SET_TOKEN("token-short", "15000"));
    token_gives(cluster_of(DATABASE(FAST), ""), "15000", "");
    token_gives(cluster_of("", ""), "15000", "");
    token_gives(cluster_of(DATABASE(""), ""), "15000",
                SET_TOKEN("token-long", "1000"));
    token_gives(cluster_of(DATABASE(""), ""), "1000", "");
    token_gives(cluster_of(DATABASE(FAST) "<primitive id='f' class='ocf' "
                                          "provider='heartbeat'/>",
                           ""),
                "1000", "");
    tree_string(json_object_get(watched, "properties"), "have-watchdog",
                "true");
    token_gives(watched, "1000", "");
}

static void what_defeats_a_fast_failover_is_found(void **state)
{
    (void)state;
    resources_give(DATABASE(FAST PAIR("rep_mode", "async")), ORDER,
                   "never-fast: pcs resource update x failover=fenced;");
    resources_give(DATABASE(FAST) PLAIN("v", "vip", ""), ORDER PLACED("v"),
                   "not-following: pcs resource disable v --wait && pcs "
                   "constraint delete with after && pcs resource clone v && "
                   "pcs resource update v follows=x && pcs resource enable v;");
    resources_give(DATABASE(FAST) PLAIN("v", "vip", ""),
                   ORDER PLACED("v") "<rsc_colocation rsc='web' with-rsc='v'/>",
                   "not-following: ;");
    resources_give(DATABASE("") EVERYWHERE("balancer", WRITERS), ORDER, "");
    resources_give(DATABASE(FAST) EVERYWHERE("balancer", WRITERS), ORDER,
                   "not-following: pcs resource update v follows=x;");
    resources_give(DATABASE(FAST)
                       EVERYWHERE("balancer", WRITERS PAIR("follows", "x")),
                   ORDER, "");
}

#define STOPS_LAST(ID)                                                         \
    "<rsc_order first='x-clone' first-action='demote' then='" ID               \
    "' then-action='stop' symmetrical='false'/>"

static void an_address_that_stops_before_the_demotion_is_found(void **state)
{
    (void)state;
    resources_give(DATABASE(FAST) EVERYWHERE("vip", PAIR("follows", "x")),
                   ORDER,
                   "stop-order: pcs constraint order demote x-clone then stop "
                   "v-clone kind=Optional symmetrical=false;");
    resources_give(DATABASE(FAST) EVERYWHERE("vip", PAIR("follows", "x")),
                   ORDER STOPS_LAST("v-clone"), "");
    resources_give(
        DATABASE("") PLAIN("v", "vip", ""), ORDER PLACED("v"),
        "stop-order: pcs constraint delete after && pcs constraint order "
        "promote x-clone then start v symmetrical=false && pcs constraint "
        "order demote x-clone then stop v kind=Optional symmetrical=false;");
    resources_give(DATABASE("") PLAIN("v", "vip", ""),
                   ORDER PLACED("v") STOPS_LAST("v"), "");
}

static void wrong_followers_are_found(void **state)
{
    (void)state;
    resources_give(DATABASE(FAST) EVERYWHERE("vip", PAIR("follows", "x")),
                   ORDER PLACED("v-clone"),
                   "not-following: pcs constraint delete with after;");
    resources_give(DATABASE("") EVERYWHERE("vip", PAIR("follows", "x-clone")),
                   ORDER,
                   "follows-no-database: pcs resource update v follows=x;");
    resources_give(
        DATABASE("") EVERYWHERE("balancer", PAIR("follows", "g")), ORDER,
        "follows-no-database: pcs resource update v follows=DATABASE;");
    resources_give(
        DATABASE("") PLAIN("v", "vip", PAIR("follows", "x")), ORDER,
        "follows-no-clone: pcs resource disable v --wait && pcs resource "
        "cleanup v && pcs resource clone v && pcs resource enable v;");
}

/* Two nodes. `wanted`: the rules about fencing, each with a blank after it. */
static void fencing_gives(const char *properties, const char *devices,
                          const char *quorum, const char *wanted)
{
    json_t *cluster = json_object(), *result = json_object();
    struct buf text = {0};
    char xml[1024];

    snprintf(xml, sizeof xml,
             "<configuration><crm_config><cluster_property_set>%s</"
             "cluster_property_set></crm_config>"
             "<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>"
             "<resources>%s</resources></configuration>",
             properties, devices);
    assert_true(pacemaker_take_configuration(cluster, xml));
    tree_text(tree_object(cluster, "corosync"), quorum, "1");
    doctor_pacemaker(result, cluster);
    TREE_EACH (finding, result, "findings") {
        if (tree_is(finding, "subject", "fencing"))
            buf_printf(&text, "%s ", tree_get_text(finding, "rule"));
    }
    buf_u8(&text, 0);
    assert_string_equal((const char *)text.data, wanted);
    buf_free(&text);
    json_decref(result);
    json_decref(cluster);
}

#define SBD PAIR("have-watchdog", "true")
#define TIMEOUT(VALUE) PAIR("stonith-watchdog-timeout", VALUE)
#define DEVICE(TYPE) "<primitive id='f' class='stonith' type='" TYPE "'/>"

static void sbd_and_quorum_devices_are_understood(void **state)
{
    const char *pair = "quorum.two_node", *device = "quorum.device.model";

    (void)state;
    fencing_gives(SBD, "", device, "no-fence-device ");
    fencing_gives(SBD TIMEOUT("0s"), "", device, "no-fence-device ");
    fencing_gives(SBD, DEVICE("fence_watchdog"), device, "no-fence-device ");
    fencing_gives(TIMEOUT("10s"), "", device, "no-fence-device ");
    fencing_gives(SBD TIMEOUT("10s"), "", device, "");
    fencing_gives(SBD TIMEOUT("-1"), "", "quorum.auto_tie_breaker", "");
    fencing_gives(SBD TIMEOUT("10s"), "", pair, "watchdog-pair ");
    fencing_gives(SBD TIMEOUT("10s"), DEVICE("fence_watchdog"), pair,
                  "watchdog-pair ");
    fencing_gives(SBD, DEVICE("fence_sbd"), pair, "fence-race ");
    fencing_gives(SBD, DEVICE("fence_sbd"), device, "");
}

static void reader_gives(const char *constraint, const char *wanted)
{
    json_t *cluster = cluster_of(
        CLONE("x", "pgsql", OF_G, "") PLAIN("r", "vip", ""), constraint);
    json_t *result = json_object();

    doctor_resource(result, cluster, cluster_resource(cluster, "r"));
    found(result, wanted);
    json_decref(cluster);
}

#define READER "<rsc_colocation rsc='r' with-rsc='x-clone' score='1000' "

static void an_address_that_draws_the_primary_is_found(void **state)
{
    (void)state;
    reader_gives(READER "with-rsc-role='Unpromoted'/>",
                 "reader-influence: pcs resource meta r critical=false;");
    reader_gives(READER "with-rsc-role='Slave'/>",
                 "reader-influence: pcs resource meta r critical=false;");
    reader_gives(READER "with-rsc-role='Unpromoted' influence='false'/>", "");
    reader_gives(READER "/>", "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_token_is_held_to_the_wanted_time),
        cmocka_unit_test(old_link_timers_come_before_the_token),
        cmocka_unit_test(quorum_options_that_weaken_are_found),
        cmocka_unit_test(wrong_settings_of_a_group_are_found),
        cmocka_unit_test(recipes_that_were_not_followed_are_found),
        cmocka_unit_test(a_database_needs_a_voter_on_each_node),
        cmocka_unit_test(what_defeats_a_fast_failover_is_found),
        cmocka_unit_test(an_address_that_draws_the_primary_is_found),
        cmocka_unit_test(an_address_that_stops_before_the_demotion_is_found),
        cmocka_unit_test(wrong_followers_are_found),
        cmocka_unit_test(sbd_and_quorum_devices_are_understood),
        cmocka_unit_test(what_a_replica_reports_is_judged),
        cmocka_unit_test(a_pooler_that_can_lose_commits_is_found_and_mended),
        cmocka_unit_test(a_long_token_is_advised_where_nothing_waits_for_it),
        cmocka_unit_test(an_env_file_with_two_readings_is_found),
        cmocka_unit_test(a_death_for_lack_of_memory_is_explained),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
