#include "supervise/program/relay.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <syslog.h>
#include <unistd.h>

#include "lib/deadman.h"
#include "lib/groups.h"
#include "lib/log.h"
#include "lib/mem.h"
#include "lib/newer_calls.h"
#include "supervise/process.h"

enum {
    LINE_MAX_BYTES = 2048,
    SAID_MAX = 256,
    TAIL_BYTES = 32768,
    LAST_MS = 1000,
    SAID_MS = 500,
    HUNG_MS = 5000,
    STREAMS = 2
};

/* What both processes see. */
struct shared {
    atomic_bool busy; /* something was read, and is not yet in `said` */
    char said[SAID_MAX];
    atomic_size_t total; /* bytes of errors, of which `tail` is a ring */
    char tail[TAIL_BYTES];
};

struct relay {
    qb_loop_t *loop;
    const struct program_options *options;
    struct shared *shared;
    size_t streams; /* 1: errors go where the output goes */
    int ends[STREAMS]
            [2]; /* both are kept, so that another process may take over */
    pid_t parent;
    struct process process;
};

/* ---- the relay's own process ---- */

struct stream {
    struct shared *shared; /* NULL: its lines are not the errors */
    const char *word;      /* cause_word */
    const char *path;      /* NULL: to syslog */
    bool copy;             /* to syslog besides the file */
    int file;              /* -1: not open */
    size_t len;
    char line[LINE_MAX_BYTES];
};

/* Opened anew when something else, or nothing, is at its path. */
static void open_file(struct stream *stream)
{
    struct stat there, open_one;

    if (stream->file >= 0 && fstat(stream->file, &open_one) == 0 &&
        stat(stream->path, &there) == 0 && there.st_ino == open_one.st_ino &&
        there.st_dev == open_one.st_dev)
        return;
    int file =
        open(stream->path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640);
    if (file < 0)
        return; /* where it went so far, if anywhere */
    if (stream->file >= 0)
        close(stream->file);
    stream->file = file;
}

/* False when not all of it was taken. */
static bool write_file(struct stream *stream, const char *bytes, size_t len)
{
    open_file(stream);
    while (stream->file >= 0 && len > 0) {
        ssize_t put = write(stream->file, bytes, len);
        if (put < 0 && errno == EINTR)
            continue;
        if (put <= 0)
            return false;
        bytes += put;
        len -= (size_t)put;
    }
    return len == 0;
}

/* The line that counts so far: the last one, or the first with the word, from there. */
static void say(struct stream *stream)
{
    char *said = stream->shared->said;
    const char *line = stream->line, *found = NULL;

    if (stream->word != NULL) {
        if (strstr(said, stream->word) != NULL)
            return;
        found = strstr(line, stream->word);
    }
    snprintf(said, SAID_MAX, "%.*s", SAID_MAX - 1,
             found != NULL ? found : line);
}

static void end_line(struct stream *stream, bool log)
{
    stream->line[stream->len] = '\0';
    stream->len = 0;
    if (stream->line[0] == '\0')
        return;
    if (log)
        syslog(LOG_INFO, "%s", stream->line);
    if (stream->shared != NULL)
        say(stream);
}

static void keep(struct shared *shared, const char *bytes, size_t len)
{
    size_t total = atomic_load(&shared->total);

    for (size_t i = 0; i < len; i++)
        shared->tail[total++ % TAIL_BYTES] = bytes[i];
    atomic_store(&shared->total, total);
}

static void take(struct stream *stream, const char *bytes, size_t len)
{
    bool log =
        stream->path == NULL || !write_file(stream, bytes, len) || stream->copy;

    if (stream->shared != NULL)
        keep(stream->shared, bytes, len);
    for (size_t i = 0; i < len; i++) {
        if (bytes[i] != '\n' && bytes[i] != '\0')
            stream->line[stream->len++] = bytes[i];
        if (bytes[i] == '\n' || stream->len == LINE_MAX_BYTES - 1)
            end_line(stream, log);
    }
}

/* False at its end. */
static bool read_stream(struct stream *stream, int fd, struct shared *shared)
{
    char bytes[8192];

    deadman_arm(0);
    atomic_store(&shared->busy, true);
    ssize_t got = read(fd, bytes, sizeof(bytes));
    if (got > 0)
        take(stream, bytes, (size_t)got);
    else if (got == 0 && stream->len > 0)
        end_line(stream, stream->path == NULL || stream->copy);
    atomic_store(&shared->busy, false);
    return got > 0 || (got < 0 && errno == EINTR);
}

static int become_user(const struct relay *relay)
{
    const struct program_options *options = relay->options;

    if (groups_take(options->uid) != 0 ||
        setresgid(options->gid, options->gid, options->gid) < 0 ||
        setresuid(options->uid, options->uid, options->uid) < 0)
        return errno;
    process_die_with(relay->parent); /* a change of user undoes it */
    return 0;
}

static bool await_output(struct pollfd *polls, size_t count)
{
    deadman_arm(HUNG_MS);
    return poll(polls, count, HUNG_MS / 2) >= 0 || errno == EINTR;
}

static int run_relay(void *context)
{
    const struct relay *relay = context;
    const struct program_options *options = relay->options;
    struct stream *streams = mem_calloc(STREAMS, sizeof(*streams));
    struct pollfd polls[STREAMS];
    size_t open_ones = relay->streams;

    for (size_t i = 0; i < relay->streams; i++) {
        if (dup2(relay->ends[i][0], (int)i) < 0)
            return 1;
        polls[i] = (struct pollfd){.fd = (int)i, .events = POLLIN};
        streams[i].file = -1;
        streams[i].path = i == 0 ? options->logfile : options->errlogfile;
    }
    streams[0].copy = options->logfile == NULL;
    if (streams[0].copy)
        streams[0].path = options->log_copy;
    streams[relay->streams - 1].shared = relay->shared;
    streams[relay->streams - 1].word = options->cause_word;
    if (syscall(SYS_close_range, relay->streams, ~0U, 0) < 0)
        return 1;
    openlog(options->resource, LOG_PID | LOG_NDELAY, LOG_DAEMON);
    if (become_user(relay) != 0)
        return 1;
    while (open_ones > 0 && await_output(polls, relay->streams)) {
        for (size_t i = 0; i < relay->streams; i++) {
            if (polls[i].revents == 0 ||
                read_stream(&streams[i], polls[i].fd, relay->shared))
                continue;
            polls[i].fd = -1;
            open_ones--;
        }
    }
    free(streams);
    return 0;
}

/* ---- its parent ---- */

static int begin(struct relay *relay);

/* It was killed: the program must not wait for nobody. */
static int32_t relay_on_end(int32_t fd, int32_t revents, void *data)
{
    struct relay *relay = data;
    struct process_end end;

    (void)revents;
    if (process_reap(&relay->process, &end) == EAGAIN)
        return 0;
    qb_loop_poll_del(relay->loop, fd);
    process_release(&relay->process);
    atomic_store(&relay->shared->busy, false);
    int rc = begin(relay);
    if (rc != 0)
        log_err("cannot log the output of %s any more: %s",
                relay->options->resource, strerror(rc));
    return 0;
}

static int begin(struct relay *relay)
{
    int rc = process_start(&relay->process, run_relay, relay);

    if (rc != 0)
        return rc;
    int32_t status =
        qb_loop_poll_add(relay->loop, QB_LOOP_LOW, relay->process.fd, POLLIN,
                         relay, relay_on_end);
    return status < 0 ? -status : 0;
}

/* The program may open /dev/stderr, which needs its user's right to the pipe. */
static int make_pipes(struct relay *relay)
{
    for (size_t i = 0; i < relay->streams; i++) {
        if (pipe2(relay->ends[i], O_CLOEXEC) < 0 ||
            fchown(relay->ends[i][1], relay->options->uid,
                   relay->options->gid) < 0)
            return errno;
    }
    return 0;
}

int relay_make(const struct program_options *options, struct relay **out)
{
    struct relay *relay = mem_calloc(1, sizeof(*relay));
    const char *errors = options->errlogfile;

    *relay = (struct relay){
        .options = options, .streams = 1, .ends = {{-1, -1}, {-1, -1}}};
    relay->process.fd = -1;
    if (errors != NULL &&
        (options->logfile == NULL || strcmp(errors, options->logfile) != 0))
        relay->streams = STREAMS;
    *out = relay;
    relay->shared = mmap(NULL, sizeof(*relay->shared), PROT_READ | PROT_WRITE,
                         MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (relay->shared == MAP_FAILED) {
        relay->shared = NULL;
        return errno;
    }
    return make_pipes(relay);
}

int relay_start(struct relay *relay, qb_loop_t *loop)
{
    char path[32];

    if (relay->process.fd >= 0)
        return 0;
    relay->loop = loop;
    relay->parent = getpid();
    for (size_t i = 0; i < relay->streams && relay->ends[i][1] < 0; i++) {
        snprintf(path, sizeof(path), "/proc/self/fd/%d", relay->ends[i][0]);
        relay->ends[i][1] = open(path, O_WRONLY | O_CLOEXEC);
        if (relay->ends[i][1] < 0)
            return errno;
    }
    return begin(relay);
}

void relay_suspend(struct relay *relay)
{
    process_signal(&relay->process, SIGKILL);
    process_release(&relay->process);
}

void relay_stop_writing(struct relay *relay)
{
    for (size_t i = 0; i < relay->streams; i++) {
        close(relay->ends[i][1]);
        relay->ends[i][1] = -1;
    }
}

int relay_output(const struct relay *relay)
{
    return relay->ends[0][1];
}

int relay_errors(const struct relay *relay)
{
    return relay->ends[relay->streams - 1][1];
}

void relay_forget(struct relay *relay)
{
    relay->shared->said[0] = '\0';
    atomic_store(&relay->shared->total, 0);
}

void relay_last(const struct relay *relay, char *line, size_t size)
{
    int left;

    /* In this order: what is no longer in the pipe was read, and is on its way. */
    for (int ms = 0; ms < SAID_MS; ms++) {
        if (ioctl(relay->ends[relay->streams - 1][0], FIONREAD, &left) == 0 &&
            left == 0 && !atomic_load(&relay->shared->busy))
            break;
        poll(NULL, 0, 1);
    }
    snprintf(line, size, "%.*s", SAID_MAX - 1, relay->shared->said);
}

void relay_save(const struct relay *relay, const char *path)
{
    const size_t total = atomic_load(&relay->shared->total);
    const size_t at = total % TAIL_BYTES;
    char *tail = relay->shared->tail;
    const struct iovec parts[] = {{tail + at, total > at ? TAIL_BYTES - at : 0},
                                  {tail, at}};
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400);

    if (fd < 0)
        return;
    if (writev(fd, parts, 2) < 0 ||
        fchown(fd, relay->options->uid, relay->options->gid) < 0)
        unlink(path);
    close(fd);
}

void relay_end(struct relay *relay)
{
    struct process_end end;

    if (relay == NULL)
        return;
    if (relay->process.fd >= 0) {
        struct pollfd poll_fd = {.fd = relay->process.fd, .events = POLLIN};
        qb_loop_poll_del(relay->loop, relay->process.fd);
        relay_stop_writing(relay);
        poll(&poll_fd, 1, LAST_MS);
        process_reap(&relay->process, &end);
        process_release(&relay->process);
    }
    for (size_t i = 0; i < relay->streams; i++) {
        for (int side = 0; side < 2; side++) {
            if (relay->ends[i][side] >= 0)
                close(relay->ends[i][side]);
        }
    }
    if (relay->shared != NULL)
        munmap(relay->shared, sizeof(*relay->shared));
    free(relay);
}
