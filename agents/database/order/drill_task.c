#include "agents/database/order/drill_task.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agents/database/runtime/run_dir.h"
#include "lib/mem.h"

enum { PAUSE_MS = 10, SYN_MS = 30, SYN_MOST_MS = 900, ANSWER_MS = 10000 };
enum { WRITERS = 4, WARM_UP = 50, NUMBERS = 1 << 20 };

/* A file that the client's processes and the tasks map. */
struct journal {
    _Atomic uint64_t until_ms, last_ms, gap_ms;
    _Atomic unsigned next, count, errors, newest_writer;
    unsigned syn_us; /* how long a writer waits for the answer to its SYN */
    char why[DRILL_WHY_BYTES];
    bool acknowledged[NUMBERS];
};

bool drill_task_fail(struct drill_link *link, const char *why)
{
    snprintf(link->why, sizeof link->why, "%.500s", why);
    return false;
}

/* A writer has only one TCP socket, which the server's library has opened. */
static int find_socket(struct tcp_info *info)
{
    socklen_t len = sizeof *info;

    for (int fd = 3; fd < 16; fd++) {
        if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, info, &len) == 0)
            return fd;
    }
    return -1;
}

static void end_if_unanswered(int signal)
{
    const int saved = errno;
    struct tcp_info info;

    if (find_socket(&info) >= 0 && info.tcpi_state == TCP_SYN_SENT)
        _exit(signal);
    errno = saved;
}

static void keep_alive(void)
{
    const int one = 1, silence_ms = 2000,
              fd = find_socket(&(struct tcp_info){0});

    setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &one, sizeof one);
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &one, sizeof one);
    setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &silence_ms, sizeof one);
}

static void end_pause(struct journal *journal)
{
    const uint64_t now = ocf_now_ms(),
                   last = atomic_exchange(&journal->last_ms, now);

    if (now > last + journal->gap_ms && journal->count >= WARM_UP)
        journal->gap_ms = now - last;
}

/* Until an error, or until a later writer has succeeded. */
static void write_numbers(struct drill_link *link, struct journal *journal,
                          unsigned writer)
{
    unsigned number;

    link->deadline_ms = ocf_now_ms() + ANSWER_MS;
    ualarm(journal->syn_us, journal->syn_us);
    bool good = link->driver->open(link);
    ualarm(0, 0);
    keep_alive();
    link->deadline_ms = journal->until_ms;
    while (good && journal->newest_writer <= writer &&
           (number = ++journal->next) < NUMBERS &&
           (good = link->driver->query(link, number))) {
        end_pause(journal);
        journal->acknowledged[number] = true;
        journal->count++;
        if (journal->newest_writer < writer)
            journal->newest_writer = writer;
        poll(NULL, 0, PAUSE_MS);
    }
    journal->errors += !good;
    if (!good)
        memcpy(journal->why, link->why, sizeof link->why);
    _exit(0);
}

static void run_client(struct drill_link *link, struct journal *journal)
{
    static const unsigned after_ms[WRITERS] = {0, 150, 300, 1000};
    const struct sigaction tick = {.sa_handler = end_if_unanswered};
    const int null = open("/dev/null", O_RDWR);
    unsigned alive = 0, started = 0;

    setsid();
    for (int fd = 0; fd < 3; fd++)
        dup2(null, fd);
    syscall(SYS_close_range, 3, ~0U, 0);
    sigaction(SIGALRM, &tick, NULL);
    for (uint64_t born_ms = 0; ocf_now_ms() < journal->until_ms;) {
        for (; waitpid(-1, NULL, WNOHANG) > 0; alive--)
            born_ms = 0;
        if (alive < WRITERS &&
            ocf_now_ms() >= MAX(born_ms, journal->last_ms) + after_ms[alive]) {
            const pid_t pid = fork();

            if (pid == 0)
                write_numbers(link, journal, started);
            alive += pid > 0;
            born_ms = ocf_now_ms();
            started++;
        }
        poll(NULL, 0, 2 * PAUSE_MS);
    }
    kill(0, SIGKILL);
}

static bool await_writes(struct drill_link *link, struct journal *journal)
{
    const unsigned wanted = journal->count + WARM_UP;
    const uint64_t began_ms = ocf_now_ms();

    while (journal->count < wanted) {
        if (ocf_now_ms() > MAX(began_ms, journal->last_ms) + ANSWER_MS)
            return drill_task_fail(link, journal->why);
        poll(NULL, 0, PAUSE_MS);
    }
    return true;
}

static bool start(struct drill_link *link, struct journal *journal,
                  uint64_t seconds)
{
    const bool good = link->driver->open(link);
    struct tcp_info info = {0};

    find_socket(&info);
    journal->syn_us =
        MIN(MAX(1000U * SYN_MS, 3 * info.tcpi_rtt), 1000U * SYN_MOST_MS);
    snprintf(journal->why, sizeof journal->why, "no answer in time");
    journal->last_ms = ocf_now_ms();
    journal->until_ms = ocf_now_ms() + 1000 * seconds;
    if (good && fork() == 0)
        run_client(link, journal);
    return good && await_writes(link, journal);
}

static bool judge(struct drill_link *link, struct journal *journal)
{
    const bool writes = await_writes(link, journal);
    bool *missing = mem_copy(journal->acknowledged, NUMBERS);
    unsigned count = 0;

    const unsigned errors = journal->errors;

    end_pause(journal);
    journal->until_ms = 0;
    for (size_t i = 0; i < NUMBERS; i++)
        count += missing[i];
    printf("%u %" PRIu64, count, (uint64_t)journal->gap_ms);
    link->deadline_ms = ocf_now_ms() + ANSWER_MS;
    const bool good =
        writes && link->driver->open(link) && link->driver->query(link, 0);
    for (char *rest = buf_text(&link->numbers); rest != NULL;) {
        const unsigned long number = strtoul(strsep(&rest, " "), NULL, 10);

        if (number < NUMBERS && missing[number]) {
            missing[number] = false;
            count--;
        }
    }
    if (good)
        printf(" %u %u", count, errors);
    buf_free(&link->numbers);
    free(missing);
    return good;
}

static bool use_journal(const struct order_call *call, struct drill_link *link)
{
    const bool starts = strcmp(call->name, "drill-start") == 0,
               stops = strcmp(call->name, "drill-stop") == 0;
    char path[PATH_MAX];
    struct journal *journal = MAP_FAILED;

    run_dir_path(call->ocf, "drill", path);
    const int fd =
        open(path, O_RDWR | O_CLOEXEC | (starts ? O_CREAT | O_EXCL : 0), 0600);
    if (fd < 0)
        return stops || drill_task_fail(link, "it has no journal of the drill");
    if (posix_fallocate(fd, 0, sizeof *journal) == 0)
        journal = mmap(NULL, sizeof *journal, PROT_READ | PROT_WRITE,
                       MAP_SHARED, fd, 0);
    close(fd);
    if (!starts)
        unlink(path);
    if (journal == MAP_FAILED)
        return drill_task_fail(link, "the run directory is full");
    if (starts)
        return start(link, journal, strtoull(call->words[4], NULL, 10));
    if (stops)
        journal->until_ms = 0;
    return stops || judge(link, journal);
}

static int run(const struct order_call *call)
{
    const struct database_kind *kind = ocf_kind(call->ocf);
    struct drill_link link = {.driver = kind->drill,
                              .context = call->context,
                              .host = call->words[0],
                              .user = call->words[1],
                              .password = call->words[2],
                              .database = call->words[3],
                              .deadline_ms = ocf_now_ms() + ANSWER_MS};
    bool good;

    signal(SIGPIPE, SIG_IGN);
    if (strcmp(call->name, "drill-ping") == 0)
        return 0;
    if (strcmp(call->name, "drill-crash") == 0)
        return program_signal(call->ocf, "KILL");
    if (strcmp(call->name, "drill-check") == 0)
        good = kind->drill->scratch(&link, DRILL_CHECK);
    else if (strcmp(call->name, "drill-create") == 0)
        good = kind->drill->scratch(&link, DRILL_CREATE);
    else if (strcmp(call->name, "drill-remove") == 0)
        good = kind->drill->scratch(&link, DRILL_REMOVE);
    else
        good = use_journal(call, &link);
    free(link.settings);
    const char *why = *link.why != '\0' ? link.why : call->database->trouble;
    return good ? 0 : ORDER_TASK_FAIL("%s", why);
}

const struct order_task drill_tasks[] = {{"drill-*", 5, run}, {0}};
