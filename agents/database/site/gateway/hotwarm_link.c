/* hotwarm-link: the program that talks to the other site (link.h). It reads the secret and
 * opens its sockets as root, and becomes nobody before it touches the network. */
#include <errno.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "agents/database/rules/node_list.h"
#include "agents/database/site/gateway/gateway.h"
#include "agents/database/site/link_secret.h"
#include "lib/endpoint.h"
#include "lib/now.h"
#include "lib/privilege.h"
#include "lib/usage.h"
#include "lib/version.h"

enum { ANSWER_MS = 60000, REBIND_MS = 500, PAUSE_MS = 10, WHY_BYTES = 320 };

static const char help[] =
    "usage: hotwarm-link ask SECRET-FILE HOST PORT QUESTION\n"
    "       hotwarm-link serve SECRET-FILE HOSTS PORT SOCKET UID OWN-HOSTS\n"
    "                          SERVER-PORT COPY-PORT\n"
    "Connects the two sites of a database. The agent starts it if the "
    "parameter\n"
    "site_nodes is set. To try the path to a node, ask the question hello.\n";

/* The message is one packet for hotwarm-site. */
#define FAIL(...) (dprintf(STDERR_FILENO, __VA_ARGS__), _exit(1))

static SSL_CTX *load_secret(const char *path, const char *site)
{
    char why[WHY_BYTES];
    struct secret secret;
    SSL_CTX *context;

    if (!link_secret_read(path, &secret, why, sizeof why))
        FAIL("%s\n", why);
    context = channel_context(&secret, site);
    secret_wipe(&secret);
    if (context == NULL)
        FAIL("OpenSSL does not offer TLS 1.3 with TLS_AES_128_GCM_SHA256\n");
    return context;
}

static void leave_root(void)
{
    const struct passwd *nobody = getpwnam("nobody");
    int error = 0;

    if (geteuid() == 0)
        error = nobody != NULL ? privilege_drop(nobody->pw_uid, nobody->pw_gid)
                               : ENOENT;
    if (error != 0)
        FAIL("cannot become the user nobody: %s\n", strerror(error));
    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

static int ask(const char *path, const char *host, const char *port,
               const char *question)
{
    const uint64_t until_ms = now_ms() + ANSWER_MS;
    SSL_CTX *context = load_secret(path, "");
    char answer[LINK_TEXT_BYTES] = "";
    int len = 0, got, error;
    SSL *channel;

    leave_root();
    error = channel_dial(context, host, port, &channel);
    if (error != 0)
        FAIL("%s\n", channel_error_text(error));
    got = channel_put(channel, &(uint8_t){LINK_QUESTION}, 1, until_ms) &&
          channel_put(channel, question, (int)strlen(question) + 1, until_ms);
    while (got > 0 && (len < 2 || answer[len - 1] != '\0')) {
        got =
            channel_get(channel, answer + len, LINK_TEXT_BYTES - len, until_ms);
        len += got;
    }
    if (got == 0 || answer[0] != LINK_ANSWERED)
        FAIL("%s\n", got == 0 ? "its agent has not answered" : answer + 1);
    return dprintf(STDOUT_FILENO, "%s%s", answer + 1,
                   answer[len - 2] == '\n' ? "" : "\n") < 0;
}

static int listen_at(const char *address, const char *port, int *fd)
{
    struct endpoint endpoint;
    char text[32];

    snprintf(text, sizeof text, "%s:%s", address, port);
    return endpoint_parse(text, &endpoint) ? endpoint_listen(&endpoint, fd)
                                           : EINVAL;
}

/*
 * Tries for a while, because the previous hotwarm-link may still have the port.
 */
static int open_port(const char *port)
{
    const uint64_t until_ms = now_ms() + REBIND_MS;
    int fd = -1, error;

    do {
        error = listen_at("[::]", port, &fd);
        if (error == EAFNOSUPPORT)
            error = listen_at("0.0.0.0", port, &fd);
    } while (error == EADDRINUSE && now_ms() < until_ms &&
             poll(NULL, 0, PAUSE_MS) == 0);
    if (error != 0)
        FAIL("site_port=%s: cannot listen: %s\n", port, strerror(error));
    return fd;
}

static int open_socket(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);

    if (strlen(path) >= sizeof address.sun_path)
        FAIL("%s: the path is too long for a socket\n", path);
    memcpy(address.sun_path, path, strlen(path) + 1);
    umask(0077);
    if (fd < 0 || bind(fd, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(fd, SOMAXCONN) != 0)
        FAIL("%s: %s\n", path, strerror(errno));
    return fd;
}

static void split(char *text, const char *words[LINK_NODES + 1])
{
    for (size_t i = 0; i < LINK_NODES; i++)
        words[i] = strtok_r(text, NODE_LIST_SEPARATORS, &text);
    words[LINK_NODES] = NULL;
}

enum { SECRET = 2, HOSTS, PORT, SOCKET, UID, OWN, SERVER, COPY, SERVE_WORDS };

static _Noreturn void serve(char **argv)
{
    const char *hosts[LINK_NODES + 1];
    struct gateway gateway = {.context = load_secret(argv[SECRET], argv[HOSTS]),
                              .keeper = STDIN_FILENO,
                              .user = (uid_t)strtoul(argv[UID], NULL, 10),
                              .server_port = argv[SERVER],
                              .copy_port = argv[COPY]};

    gateway.listener = open_port(argv[PORT]);
    gateway.questions = open_socket(argv[SOCKET]);
    leave_root();
    split(argv[OWN], gateway.own);
    split(argv[HOSTS], hosts);
    if (hosts[0] == NULL)
        FAIL("site_nodes names no host\n");
    gateway.dialer = dialer_start(gateway.context, hosts, argv[PORT]);
    if (gateway.dialer == NULL)
        FAIL("hotwarm-link cannot start a thread\n");
    dprintf(gateway.keeper, LINK_LISTENS);
    gateway_serve(&gateway);
}

int main(int argc, char **argv)
{
    if (usage_told(argc, argv, "hotwarm-link", version_text, help))
        return 0;
    signal(SIGPIPE, SIG_IGN);
    if (argc == 6 && strcmp(argv[1], "ask") == 0)
        _exit(ask(argv[2], argv[3], argv[4], argv[5]));
    if (argc == SERVE_WORDS && strcmp(argv[1], "serve") == 0)
        serve(argv);
    fputs(help, stderr);
    return 2;
}
