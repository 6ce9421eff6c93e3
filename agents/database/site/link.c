#include "agents/database/site/link.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <xxhash.h>

#include "agents/database/param.h"
#include "agents/database/runtime/process.h"
#include "agents/database/runtime/run_dir.h"
#include "agents/database/site/link_secret.h"

bool link_is_set(const struct ocf *ocf)
{
    return ocf_given(ocf, DATABASE_SITE_NODES);
}

const char *link_clash(const struct ocf *ocf, size_t *param)
{
    if (strcmp(ocf_action_name(ocf), "validate-all") != 0)
        return NULL;
    *param = DATABASE_SITE_STANDBY;
    if (!link_is_set(ocf))
        return ocf_number(ocf, DATABASE_SITE_STANDBY) == 1 ? LINK_NEEDS_NODES
                                                           : NULL;
    *param = DATABASE_SITE_NODES;
    return ocf_given(ocf, DATABASE_SITE_SECRET) ? NULL
                                                : "needs site_secret_file";
}

/* --- the secret --- */

static bool read_secret(const struct ocf *ocf, struct secret *secret,
                        char why[LINK_WHY_BYTES])
{
    why[0] = '\0';
    return link_secret_read(ocf_text(ocf, DATABASE_SITE_SECRET), secret, why,
                            LINK_WHY_BYTES);
}

bool link_password(const struct ocf *ocf, char *text, size_t size)
{
    char why[LINK_WHY_BYTES];
    struct secret secret;
    bool made = read_secret(ocf, &secret, why);

    secret.bytes[SECRET_MAX - 1] = '\0';
    made = made && cluster_secret_hash((const char *)secret.bytes,
                                       "$6$hotwarm.site$", text, size);
    secret_wipe(&secret);
    return made;
}

/* Others can read this digest, so it is too short to identify the secret. */
bool link_secret_identify(const struct ocf *ocf,
                          char id[CLUSTER_SECRET_ID_BYTES])
{
    char why[LINK_WHY_BYTES];
    struct secret secret;

    id[0] = '\0';
    if (read_secret(ocf, &secret, why))
        snprintf(id, CLUSTER_SECRET_ID_BYTES, "%08x",
                 XXH32(secret.bytes, secret.len, 0));
    secret_wipe(&secret);
    return id[0] != '\0';
}

const char *link_secret_fault(const struct ocf *ocf, char why[LINK_WHY_BYTES])
{
    struct secret secret;

    read_secret(ocf, &secret, why);
    secret_wipe(&secret);
    return why;
}

/* --- questions --- */

static int fail(int error, const char *text, char why[LINK_WHY_BYTES])
{
    snprintf(why, LINK_WHY_BYTES, "%.*s", LINK_WHY_BYTES - 1, text);
    ocf_one_line(why, LINK_WHY_BYTES - 1);
    return error;
}

static int await_answer(int fd, char *answer, size_t size, uint64_t until_ms,
                        char why[LINK_WHY_BYTES])
{
    char text[LINK_TEXT_BYTES] = "";
    size_t len = 0;

    while (len < 2 || text[len - 1] != '\0') {
        const ssize_t got = read(fd, text + len, sizeof text - len);
        const uint64_t now_ms = ocf_now_ms();

        if (got > 0)
            len += (size_t)got;
        else if (got == 0 || errno != EAGAIN)
            return fail(ECONNRESET,
                        "the connection has ended without an answer", why);
        else if (now_ms >= until_ms)
            return fail(ETIMEDOUT, "no answer in time", why);
        else
            poll(&(struct pollfd){fd, POLLIN, 0}, 1, (int)(until_ms - now_ms));
    }
    if (text[0] != LINK_ANSWERED)
        return fail(EHOSTUNREACH, text + 1, why);
    if (len - 1 > size)
        return fail(EMSGSIZE, "the answer is too long", why);
    memcpy(answer, text + 1, len - 1);
    return 0;
}

static int ask(const struct ocf *ocf, uint8_t service, const char *question,
               char *answer, size_t size, uint64_t until_ms,
               char why[LINK_WHY_BYTES])
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int fd =
        socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    char path[PATH_MAX], note[RUN_DIR_NOTE_BYTES];
    int error;

    answer[0] = why[0] = '\0';
    if (fd < 0)
        return fail(errno, "cannot create a socket", why);
    snprintf(address.sun_path, sizeof address.sun_path, "%.107s",
             run_dir_path(ocf, LINK_SOCKET, path));
    if (connect(fd, (struct sockaddr *)&address, sizeof address) == 0) {
        /*
         * The question fits into the socket's buffer. Errors are ignored here:
         * hotwarm-link may have refused already, and its answer says why.
         */
        send(fd, &service, 1, MSG_NOSIGNAL);
        send(fd, question, strlen(question) + 1, MSG_NOSIGNAL);
        error = await_answer(fd, answer, size, until_ms, why);
    } else {
        error = fail(ENOTCONN,
                     *run_dir_read_note(ocf, LINK_FAILURE, note) != '\0'
                         ? note
                         : "hotwarm-link does not run on this node",
                     why);
    }
    close(fd);
    return error;
}

int link_ask(const struct ocf *ocf, const char *question, char *answer,
             size_t size, uint64_t until_ms, char why[LINK_WHY_BYTES])
{
    return ask(ocf, LINK_QUESTION, question, answer, size, until_ms, why);
}

int link_ask_follower(const struct ocf *ocf, const char *question, char *answer,
                      size_t size, uint64_t until_ms, char why[LINK_WHY_BYTES])
{
    return ask(ocf, LINK_FOLLOWER, question, answer, size, until_ms, why);
}

static uint64_t ask_gateway(const struct ocf *ocf, uint64_t tenure,
                            uint64_t until_ms)
{
    char question[LINK_TENURE_BYTES], answer[LINK_TENURE_BYTES],
        why[LINK_WHY_BYTES];

    snprintf(question, sizeof question, "%" PRIu64, tenure);
    ask(ocf, LINK_ADMIT, question, answer, sizeof answer, until_ms, why);
    return strtoull(answer, NULL, 10);
}

uint64_t link_new_tenure(const struct ocf *ocf, uint64_t until_ms)
{
    return ask_gateway(ocf, 0, until_ms);
}

void link_admit(const struct ocf *ocf, uint64_t tenure, uint64_t until_ms)
{
    ask_gateway(ocf, tenure, until_ms);
}
