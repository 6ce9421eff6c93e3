#include "agents/database/fast/hotwarm_lease.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/followers.h"
#include "agents/common/paths.h"
#include "agents/database/driver.h"
#include "agents/database/fast/cib_watch.h"
#include "agents/database/fast/priority.h"
#include "agents/database/fast/resident_core.h"
#include "agents/database/flow/record_store.h"
#include "agents/database/node/action.h"
#include "agents/database/report/pulse.h"
#include "agents/database/runtime/incident.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "lib/buf.h"
#include "lib/ctl.h"

enum {
    RECONNECT_MS = 1000,
    CONNECT_MS = 100,
    DAY_MS = 86400000,
    DAILY_LAPSES = 20
};

#define LAPSED "the lease has lapsed: clients wait until it is renewed (%s)"

/* On the record's channel. */
#define VACANT "vacant"

enum source { EVENTS, SIGNALS, CIB, ADDRESSES, SERVER, STEP, ASSESS, SOURCES };

struct resident {
    const struct ocf *ocf;
    struct resident_core core;
    struct pollfd fds[SOURCES];
    struct ctl *events, *control, *request;
    struct packet_filter filter;
    uint64_t wake_ms, reconnect_ms;
    /* Since the last grant that came in time: the wait for nftables, and whether a request has failed. */
    uint64_t filter_ms;
    bool refused;
    unsigned lapses;
    uint64_t day_ends_ms;
    pid_t step;
    bool explained, admits;
    bool served; /* before the event whose effects are being performed */
};

static void close_source(struct resident *resident, enum source source)
{
    if (resident->fds[source].fd >= 0)
        close(resident->fds[source].fd);
    resident->fds[source].fd = -1;
}

/* Connects to the replica group, and sends a command with the record's key, and `value` unless
 * that is NULL. Nobody waits for the reply. NULL: the group does not run. */
static struct ctl *send_with_key(const struct ocf *ocf, const char *command,
                                 const char *value)
{
    char path[PATH_MAX], key[PATH_MAX];
    struct buf text = {0};
    struct ctl *ctl;

    snprintf(path, sizeof path, "%s/%s.sock", paths_run_dir(),
             ocf_text(ocf, DATABASE_GROUP));
    snprintf(key, sizeof key, RECORD_KEY, ocf_instance(ocf));
    if (ctl_open(&ctl, path, ocf_now_ms() + CONNECT_MS) != 0)
        return NULL;
    buf_printf(&text, "*%d\r\n$%zu\r\n%s\r\n$%zu\r\n%s\r\n",
               value != NULL ? 3 : 2, strlen(command), command, strlen(key),
               key);
    if (value != NULL)
        buf_printf(&text, "$%zu\r\n%s\r\n", strlen(value), value);
    /*
     * Each renewal passes through the local voter, so that gets this process'
     * priority too.
     */
    priority_offer(ctl_socket(ctl));
    send(ctl_socket(ctl), text.data, text.len, MSG_NOSIGNAL);
    buf_free(&text);
    return ctl;
}

/* --- effects --- */

/* 0: it cannot start. */
static pid_t start_job(struct resident *resident, enum source source,
                       const char *action, const char *variable)
{
    int ends[2];
    pid_t pid;

    if (pipe2(ends, O_CLOEXEC) != 0)
        return 0;
    pid = process_call(resident->ocf, PROCESS_LEASE, action, variable, ends[1]);
    close(ends[1]);
    resident->fds[source].fd = ends[0];
    return pid;
}

static bool start_step(struct resident *resident, unsigned facts)
{
    char variable[PACKET_FILTER_WHY_BYTES + 64];

    snprintf(variable, sizeof variable, STEP_FACTS "=%u %" PRIu64 " %s", facts,
             resident->core.lease.heard_ms, resident->filter.why);
    resident->step = start_job(resident, STEP, "step", variable);
    return resident->step != 0;
}

static void watch_server(struct resident *resident, pid_t pid)
{
    close_source(resident, SERVER);
    if (pid > 0)
        resident->fds[SERVER].fd = (int)syscall(SYS_pidfd_open, pid, 0);
}

static void explain_transactions(struct resident *resident)
{
    if (resident->explained || resident->filter.why_no_ring[0] == '\0')
        return;
    resident->explained = true;
    ocf_log(resident->ocf, LOG_NOTICE,
            "renewing the filter by nftables transactions for now: %s",
            resident->filter.why_no_ring);
}

/* A lease that keeps lapsing must not push the failovers out of the history. */
static void explain_lapse(struct resident *resident)
{
    const char *why =
        resident->filter_ms > resident->core.instruction.lease_ms / 2
            ? "nftables was busy"
        : resident->refused ? "no majority of the voters has granted it"
                            : "this node or its voters were too slow";

    if (ocf_now_ms() >= resident->day_ends_ms) {
        resident->day_ends_ms = ocf_now_ms() + DAY_MS;
        resident->lapses = 0;
    }
    if (resident->lapses++ < DAILY_LAPSES)
        incident_note(resident->ocf, EVENT_CLOSED, LAPSED, why);
    else
        ocf_log(resident->ocf, LOG_WARNING, LAPSED, why);
}

static void note_admission(struct resident *resident, bool admits)
{
    if (resident->admits != admits)
        incident_note_blocked(resident->ocf, admits ? 0 : ocf_now_ms());
    resident->admits = admits;
}

static void perform(struct resident *resident, struct resident_effect effect,
                    const char *scope, struct resident_event *answer)
{
    struct packet_filter *filter = &resident->filter;
    const uint64_t began_ms = ocf_now_ms();

    switch (effect.kind) {
    case RESIDENT_ARM_FILTER:
        answer->armed = packet_filter_arm(filter, effect.value);
        resident->filter_ms += ocf_now_ms() - began_ms;
        break;
    case RESIDENT_ASK_LEASE:
        answer->kind = RESIDENT_ON_GRANT;
        answer->grant =
            step_ask_lease(resident->ocf, &resident->control, effect.value);
        resident->refused |= !answer->grant.held;
        break;
    case RESIDENT_OPEN_FILTER:
        packet_filter_open(filter, scope);
        resident->filter_ms = ocf_now_ms() - began_ms;
        resident->refused = false;
        explain_transactions(resident);
        note_admission(resident, true);
        break;
    case RESIDENT_END_RENEWAL:
        answer->kind = RESIDENT_ON_RENEWED;
        break;
    case RESIDENT_CLOSE_FILTER:
        packet_filter_close(filter);
        break;
    case RESIDENT_RELEASE_LEASE:
        if (!filter->enforced || filter->why[0] == '\0')
            step_ask_lease(resident->ocf, &resident->control, 0);
        break;
    case RESIDENT_REMOVE_FILTER:
        /*
         * The filter has kept the standbys out until now, while the step's
         * instruction waited for a request for the lease to end. That time must not
         * count against them.
         */
        if (filter->enforced && !resident->served)
            action_save_reopening(resident->ocf, 0);
        packet_filter_remove(filter);
        note_admission(resident, true);
        break;
    case RESIDENT_TEST_FILTER:
        if (packet_filter_arm(filter, 1))
            packet_filter_remove(filter);
        break;
    case RESIDENT_READ_RECORD:
        ctl_close(resident->request);
        resident->request = send_with_key(resident->ocf, "GET", NULL);
        break;
    case RESIDENT_ANNOUNCE_VACANCY:
        ctl_close(resident->request);
        resident->request = send_with_key(resident->ocf, "PUBLISH", VACANT);
        break;
    case RESIDENT_HASTEN_PULSE:
        pulse_hasten(resident->ocf);
        break;
    case RESIDENT_START_STEP:
        if (!start_step(resident, (unsigned)effect.value))
            answer->kind = RESIDENT_ON_STEP_END;
        break;
    case RESIDENT_START_ASSESSMENT:
        if (start_job(resident, ASSESS, "assess", NULL) == 0)
            answer->kind = RESIDENT_ON_ASSESSMENT_END;
        break;
    case RESIDENT_INTERRUPT_STEP:
    case RESIDENT_KILL_STEP:
        if (resident->step > 0)
            kill(resident->step, effect.kind == RESIDENT_KILL_STEP
                                     ? SIGKILL
                                     : PROGRAM_INTERRUPT);
        break;
    case RESIDENT_TELL_PREPARED:
        if (resident->step > 0)
            syscall(SYS_tgkill, resident->step, resident->step, STEP_PREPARED);
        break;
    case RESIDENT_WATCH_SERVER:
        watch_server(resident, (pid_t)effect.value);
        break;
    case RESIDENT_LOG_LAPSE:
        explain_lapse(resident);
        note_admission(resident, false);
        break;
    case RESIDENT_EXIT:
        process_forget(resident->ocf, PROCESS_LEASE);
        _exit(OCF_SUCCESS);
    }
}

/* Steps the core with the event, and then with the answers to its effects. */
static void feed(struct resident *resident, struct resident_event event)
{
    struct resident_effects effects;

    while (event.kind != RESIDENT_ON_NOTHING) {
        event.now_ms = ocf_now_ms();
        event.unfit =
            event.kind == RESIDENT_ON_TICK && pulse_look(resident->ocf).unfit;
        event.filter.enforced = resident->filter.enforced;
        event.filter.works = resident->filter.why[0] == '\0';
        resident->served = resident->core.state == RESIDENT_SERVING;
        resident_core_handle(&resident->core, &event, &effects);
        resident->wake_ms = effects.wake_ms;
        event = (struct resident_event){.kind = RESIDENT_ON_NOTHING};
        for (size_t i = 0; i < effects.count; i++)
            perform(resident, effects.list[i], effects.scope, &event);
    }
}

static void tell(struct resident *resident, enum resident_event_kind kind)
{
    feed(resident, (struct resident_event){.kind = kind});
}

/* --- events --- */

/* False: the job has ended. */
static bool read_job(struct resident *resident, enum source source,
                     void *result, size_t size)
{
    if (read(resident->fds[source].fd, result, size) == (ssize_t)size)
        return true;
    close_source(resident, source);
    return false;
}

/*
 * Reads all instructions that are waiting. Otherwise a request for the lease could
 * come between two of them, and one that no majority answers lasts a whole
 * lease.
 */
static void on_step(struct resident *resident)
{
    struct step_instruction instruction;

    while (read_job(resident, STEP, &instruction, sizeof instruction)) {
        feed(resident, (struct resident_event){.kind = RESIDENT_ON_INSTRUCTION,
                                               .instruction = &instruction});
        if (poll(&resident->fds[STEP], 1, 0) <= 0)
            return;
    }
    tell(resident, RESIDENT_ON_STEP_END);
}

static void on_assessment(struct resident *resident)
{
    struct simulation simulation;

    if (read_job(resident, ASSESS, &simulation, sizeof simulation))
        feed(resident, (struct resident_event){.kind = RESIDENT_ON_ASSESSMENT,
                                               .simulation = &simulation});
    else
        tell(resident, RESIDENT_ON_ASSESSMENT_END);
}

static bool is_connected(const struct resident *resident)
{
    return resident->events != NULL && resident->fds[CIB].fd >= 0;
}

/* Whatever arrives after the subscription is a change of the record. */
static void reconnect(struct resident *resident)
{
    resident->reconnect_ms = ocf_now_ms() + RECONNECT_MS;
    if (resident->events == NULL)
        resident->events = send_with_key(resident->ocf, "SUBSCRIBE", NULL);
    if (resident->events != NULL)
        resident->fds[EVENTS].fd = ctl_socket(resident->events);
    if (resident->fds[CIB].fd < 0)
        resident->fds[CIB].fd = cib_watch_start(NULL, 0);
}

static bool announces(const char *bytes, size_t len, const char *message)
{
    return memmem(bytes, len, message, strlen(message)) != NULL;
}

/*
 * An error reply means that the group has no majority, and has refused the
 * subscription. Close the connection, so that it is made again.
 */
static void on_event(struct resident *resident)
{
    char bytes[4096];
    ssize_t len = priority_read(resident->fds[EVENTS].fd, bytes, sizeof bytes);

    if (len > 0 &&
        announces(bytes, (size_t)len, "\n" RECORD_STORE_ENDING "\r")) {
        tell(resident, RESIDENT_ON_ENDING);
    } else if (len > 0 &&
               announces(bytes, (size_t)len, "\n" RECORD_STORE_CHANGED "\r")) {
        tell(resident, RESIDENT_ON_RECORD);
    } else if (len > 0 && bytes[0] != '-') {
        tell(resident, announces(bytes, (size_t)len, "\n" VACANT "\r")
                           ? RESIDENT_ON_VACANCY
                           : RESIDENT_ON_WAKE);
    } else if (len >= 0 || errno != EAGAIN) {
        ctl_close(resident->events);
        resident->events = NULL;
        resident->fds[EVENTS].fd = -1;
    }
}

static void on_signal(struct resident *resident)
{
    struct signalfd_siginfo info;

    if (read(resident->fds[SIGNALS].fd, &info, sizeof info) == sizeof info &&
        info.ssi_signo == SIGUSR1)
        tell(resident, RESIDENT_ON_WAKE);
    while (waitpid(-1, NULL, WNOHANG) > 0)
        continue;
}

static void on_cib(struct resident *resident)
{
    enum cib_watch_news news = cib_watch_read(resident->fds[CIB].fd);

    if (news == CIB_WATCH_ENDED)
        close_source(resident, CIB);
    tell(resident,
         news == CIB_WATCH_CHANGE ? RESIDENT_ON_CIB : RESIDENT_ON_DRIFT);
}

static void on_address(struct resident *resident)
{
    char bytes[4096];

    if (read(resident->fds[ADDRESSES].fd, bytes, sizeof bytes) > 0)
        tell(resident, RESIDENT_ON_WAKE);
}

static void on_server(struct resident *resident)
{
    close_source(resident, SERVER);
    tell(resident, RESIDENT_ON_WAKE);
}

static void await_events(struct resident *resident)
{
    static void (*const handlers[SOURCES])(struct resident *) = {
        [EVENTS] = on_event,      [SIGNALS] = on_signal, [CIB] = on_cib,
        [ADDRESSES] = on_address, [SERVER] = on_server,  [STEP] = on_step,
        [ASSESS] = on_assessment};
    uint64_t now_ms = ocf_now_ms(), due_ms = resident->wake_ms;

    process_note_life();
    if (due_ms > now_ms + PROCESS_ALIVE_MS)
        due_ms = now_ms + PROCESS_ALIVE_MS;
    if (!is_connected(resident) && resident->reconnect_ms < due_ms)
        due_ms = resident->reconnect_ms;
    if (poll(resident->fds, SOURCES,
             due_ms > now_ms ? (int)(due_ms - now_ms) : 0) <= 0)
        return;
    for (size_t i = 0; i < SOURCES; i++) {
        if (resident->fds[i].fd >= 0 && resident->fds[i].revents != 0)
            handlers[i](resident);
    }
}

/* --- the process --- */

static void open_sources(struct resident *resident, const sigset_t *signals)
{
    for (size_t i = 0; i < SOURCES; i++)
        resident->fds[i] = (struct pollfd){.fd = -1, .events = POLLIN};
    resident->fds[SIGNALS].fd = signalfd(-1, signals, SFD_CLOEXEC);
    resident->fds[ADDRESSES].fd = followers_watch_addresses(resident->ocf);
    resident->fds[CIB].fd =
        cib_watch_start(resident->filter.why, sizeof resident->filter.why);
    if (resident->fds[CIB].fd >= 0)
        packet_filter_begin(&resident->filter, ocf_instance(resident->ocf));
}

static void serve(const struct ocf *ocf, const sigset_t *signals)
{
    struct resident resident = {
        .ocf = ocf,
        .core = resident_core_new((uint64_t)ocf_number(ocf, DATABASE_LEASE))};

    open_sources(&resident, signals);
    prctl(PR_SET_NAME, "hotwarm-lease");
    priority_take();
    for (;;) {
        tell(&resident, RESIDENT_ON_TICK);
        if (!is_connected(&resident) && resident.reconnect_ms <= ocf_now_ms())
            reconnect(&resident);
        await_events(&resident);
    }
}

int hotwarm_lease_run(struct ocf *ocf)
{
    sigset_t signals;
    pid_t pid;

    sigemptyset(&signals);
    sigaddset(&signals, SIGUSR1);
    sigaddset(&signals, SIGCHLD);
    sigprocmask(SIG_BLOCK, &signals, NULL);
    pid = fork();
    if (pid != 0)
        return pid > 0 ? OCF_SUCCESS : OCF_ERR_GENERIC;
    if (process_settle(ocf, PROCESS_LEASE))
        serve(ocf, &signals);
    _exit(OCF_SUCCESS);
}
