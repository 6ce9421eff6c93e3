#include "agents/common/followers.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <limits.h>
#include <net/if.h>
#include <poll.h>
#include <string.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/common/callback.h"
#include "agents/common/netns.h"
#include "agents/common/paths.h"
#include "agents/common/program.h"
#include "lib/places.h"

enum { PAUSE_MS = 2, ADDRESS_BYTES = 64, NEWS_BYTES = 256 };

/* `name` may be NULL. */
static const char *path_of(const char *resource, const char *part,
                           const char *name, char path[PATH_MAX])
{
    char dir[PROGRAM_PATH_MAX];

    places_resource_dir(paths_run_dir(), resource, dir);
    snprintf(path, PATH_MAX, "%s/%s%s%s", dir, part, name != NULL ? "/" : "",
             name != NULL ? name : "");
    return path;
}

/* --- for a follower --- */

int followers_join(const struct ocf *ocf, const char *database,
                   const char *address)
{
    const char *name = ocf_instance(ocf);
    char path[PATH_MAX];
    int rc;

    mkdir(paths_run_dir(), 0755);
    mkdir(path_of(database, "", NULL, path), 0755);
    mkdir(path_of(database, "followers", NULL, path), 0700);
    mkdir(path_of(database, "addresses", NULL, path), 0700);
    if (address != NULL &&
        symlink(address, path_of(database, "addresses", name, path)) != 0 &&
        errno != EEXIST)
        return errno;
    rc = callback_save(ocf, path_of(database, "followers", name, path));
    return rc == EALREADY ? 0 : rc;
}

void followers_leave(const struct ocf *ocf, const char *database)
{
    char path[PATH_MAX];

    unlink(path_of(database, "followers", ocf_instance(ocf), path));
    unlink(path_of(database, "addresses", ocf_instance(ocf), path));
    unlink(path_of(database, "links", ocf_instance(ocf), path));
}

/* Not by netlink, which waits for whoever changes an interface. */
static const char *link_fault(const char *nic)
{
    struct ifreq request = {0};
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0), code;

    if (fd < 0)
        return NULL;
    snprintf(request.ifr_name, IF_NAMESIZE, "%.*s", IF_NAMESIZE - 1, nic);
    code = ioctl(fd, SIOCGIFFLAGS, &request) == 0 ? 0 : errno;
    close(fd);
    if (code != 0)
        return code == ENODEV ? "does not exist" : NULL;
    if ((request.ifr_flags & IFF_UP) == 0)
        return "is down";
    return (request.ifr_flags & IFF_RUNNING) == 0 ? "has no link" : NULL;
}

static const char *link_fault_in(const char *netns, const char *nic)
{
    const char *fault;
    int home, code = netns_visit(netns, &home);

    if (code != 0)
        return code == ENOENT ? "does not exist" : NULL;
    fault = link_fault(nic);
    netns_return(home);
    return fault;
}

bool followers_has_link(const char *database, const char *follower, char *why,
                        size_t size)
{
    char path[PATH_MAX], text[NEWS_BYTES] = "", *netns = text;
    ssize_t len = readlink(path_of(database, "links", follower, path), text,
                           sizeof text - 1);
    const char *nic = strsep(&netns, "/"), *fault;

    if (len <= 0 || netns == NULL)
        return true;
    if (*nic == '\0') {
        snprintf(why, size, "no interface has the network of %s", follower);
        return false;
    }
    fault = link_fault_in(netns, nic);
    if (fault != NULL)
        snprintf(why, size, "%s, the interface of %s, %s", nic, follower,
                 fault);
    return fault == NULL;
}

void followers_need_link(const struct ocf *ocf, const char *database,
                         const char *nic, const char *netns)
{
    char path[PATH_MAX], fresh[PATH_MAX + 1], text[NEWS_BYTES];

    if (nic == NULL) {
        unlink(path_of(database, "links", ocf_instance(ocf), path));
        return;
    }
    mkdir(path_of(database, "links", NULL, path), 0700);
    path_of(database, "links", ocf_instance(ocf), path);
    /* An interface that is down has no routes to be found by. */
    if (*nic == '\0' &&
        !followers_has_link(database, ocf_instance(ocf), text, sizeof text))
        return;
    snprintf(text, sizeof text, "%s/%s", nic, netns);
    snprintf(fresh, sizeof fresh, "%s~", path);
    unlink(fresh);
    if (symlink(text, fresh) == 0)
        rename(fresh, path);
}

void followers_colocate(const struct ocf *ocf, const char *database,
                        const char *address)
{
    char path[PATH_MAX];

    unlink(path_of(database, "colocated", ocf_instance(ocf), path));
    if (address == NULL)
        return;
    mkdir(path_of(database, "colocated", NULL, path), 0700);
    if (symlink(address,
                path_of(database, "colocated", ocf_instance(ocf), path)) != 0)
        ocf_log(ocf, LOG_WARNING, "cannot create %s: %s", path,
                strerror(errno));
}

bool followers_is_colocated(const struct ocf *ocf)
{
    DIR *dir = opendir(paths_run_dir());
    char path[PATH_MAX];
    struct stat link;
    bool found = false;

    if (dir == NULL)
        return false;
    for (const struct dirent *entry; !found && (entry = readdir(dir)) != NULL;)
        found =
            entry->d_name[0] != '.' &&
            lstat(path_of(entry->d_name, "colocated", ocf_instance(ocf), path),
                  &link) == 0;
    closedir(dir);
    return found;
}

bool followers_has_joined(const struct ocf *ocf, const char *database)
{
    char path[PATH_MAX];

    return access(path_of(database, "followers", ocf_instance(ocf), path),
                  F_OK) == 0;
}

void followers_lock(const struct ocf *ocf)
{
    char path[PATH_MAX];
    int fd;

    mkdir(paths_run_dir(), 0755);
    mkdir(path_of(ocf_instance(ocf), "", NULL, path), 0755);
    fd = open(path_of(ocf_instance(ocf), "follow.lock", NULL, path),
              O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    while (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 &&
           ocf_now_ms() < ocf_part_ms(ocf, 1, 2))
        poll(NULL, 0, PAUSE_MS);
}

bool followers_is_promoted(const char *database)
{
    char path[PATH_MAX];

    return access(path_of(database, "promoted", NULL, path), F_OK) == 0;
}

bool followers_is_opening(const char *database)
{
    char path[PATH_MAX];

    return access(path_of(database, "opening", NULL, path), F_OK) == 0;
}

static void read_news(const char *database, char news[NEWS_BYTES])
{
    char path[PATH_MAX];
    ssize_t len = readlink(path_of(database, "primary", NULL, path), news,
                           NEWS_BYTES - 1);

    news[len > 0 ? len : 0] = '\0';
}

bool followers_news(const char *database, bool *up, char *node, size_t size)
{
    char news[NEWS_BYTES];

    read_news(database, news);
    if (strchr(news, ' ') == NULL)
        return false;
    *up = news[0] == 'u';
    snprintf(node, size, "%s", strchr(news, ' ') + 1);
    return true;
}

/* --- for the database --- */

/* Leaves out "." and "..", and a file that is being written. */
static const char *next_name(DIR *dir)
{
    const struct dirent *entry;

    while (dir != NULL && (entry = readdir(dir)) != NULL) {
        if (entry->d_name[0] != '.' && strchr(entry->d_name, '~') == NULL)
            return entry->d_name;
    }
    return NULL;
}

static bool succeeds(const struct ocf *ocf, pid_t pid)
{
    int status = -1;

    while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0 &&
           ocf_now_ms() < ocf_deadline_ms(ocf))
        poll(NULL, 0, PAUSE_MS);
    return status == 0;
}

static bool call_all(const struct ocf *ocf, bool waits)
{
    const char *database = ocf_instance(ocf), *name;
    char path[PATH_MAX];
    DIR *dir = opendir(path_of(database, "followers", NULL, path));
    bool done = true;

    while ((name = next_name(dir)) != NULL) {
        pid_t pid = callback_start(path_of(database, "followers", name, path),
                                   "follow", NULL, -1);

        if (waits && !succeeds(ocf, pid)) {
            ocf_reason(ocf, "%s does not leave this node: see the log", name);
            done = false;
        }
    }
    if (dir != NULL)
        closedir(dir);
    return done;
}

bool followers_tell(const struct ocf *ocf, bool promoted)
{
    const char *database = ocf_instance(ocf);
    char role[PATH_MAX], owed[PATH_MAX], news[PATH_MAX];

    /* The second name stays until all have given up the role. */
    path_of(database, "promoted", NULL, role);
    path_of(database, "demoting", NULL, owed);
    if (promoted ? mknod(role, S_IFREG | 0600, 0) != 0
                 : rename(role, owed) != 0 && access(owed, F_OK) != 0)
        return true;
    /* What was true of the primary before this change is no news. */
    unlink(path_of(database, "primary", NULL, news));
    unlink(path_of(database, "opening", NULL, news));
    if (!call_all(ocf, !promoted))
        return false;
    unlink(owed);
    return true;
}

void followers_prepare(const struct ocf *ocf)
{
    char path[PATH_MAX];

    unlink(path_of(ocf_instance(ocf), "primary", NULL, path));
    mknod(path_of(ocf_instance(ocf), "opening", NULL, path), S_IFREG | 0600, 0);
    mknod(path_of(ocf_instance(ocf), "promoted", NULL, path), S_IFREG | 0600,
          0);
}

void followers_open(const struct ocf *ocf)
{
    char path[PATH_MAX];

    if (unlink(path_of(ocf_instance(ocf), "opening", NULL, path)) == 0)
        call_all(ocf, false);
}

void followers_announce(const struct ocf *ocf, bool up, const char *node)
{
    const char *database = ocf_instance(ocf);
    char path[PATH_MAX], old[NEWS_BYTES], news[NEWS_BYTES];

    read_news(database, old);
    snprintf(news, sizeof news, "%s %s", up ? "up" : "down", node);
    if (strcmp(old, news) == 0)
        return;
    unlink(path_of(database, "primary", NULL, path));
    if (symlink(news, path) == 0)
        call_all(ocf, false);
}

int followers_watch_addresses(const struct ocf *ocf)
{
    char path[PATH_MAX];
    int fd = inotify_init1(IN_CLOEXEC);

    mkdir(path_of(ocf_instance(ocf), "addresses", NULL, path), 0700);
    inotify_add_watch(fd, path, IN_CREATE | IN_DELETE);
    return fd;
}

static bool list_addresses(const struct ocf *ocf, const char *part, char *text,
                           size_t size)
{
    char path[PATH_MAX], address[ADDRESS_BYTES];
    DIR *dir = opendir(path_of(ocf_instance(ocf), part, NULL, path));
    const char *name;
    size_t used = 0;

    text[0] = '\0';
    while (used < size && (name = next_name(dir)) != NULL) {
        ssize_t len = readlinkat(dirfd(dir), name, address, sizeof address);

        if (len > 0)
            used += (size_t)snprintf(text + used, size - used, "%.*s ",
                                     (int)len, address);
    }
    if (dir != NULL)
        closedir(dir);
    return used < size;
}

bool followers_addresses(const struct ocf *ocf, char *text, size_t size)
{
    return list_addresses(ocf, "addresses", text, size);
}

bool followers_colocated(const struct ocf *ocf, char *text, size_t size)
{
    return list_addresses(ocf, "colocated", text, size);
}

static bool is_configured(const struct ifaddrs *all, const char *address)
{
    struct in6_addr wanted;

    for (; all != NULL; all = all->ifa_next) {
        const struct sockaddr_in *v4 = (const void *)all->ifa_addr;
        const struct sockaddr_in6 *v6 = (const void *)all->ifa_addr;

        if (v4 != NULL && inet_pton(v4->sin_family, address, &wanted) == 1 &&
            (v4->sin_family == AF_INET
                 ? memcmp(&wanted, &v4->sin_addr, sizeof v4->sin_addr)
                 : memcmp(&wanted, &v6->sin6_addr, sizeof wanted)) == 0)
            return true;
    }
    return false;
}

int followers_count_absent(const struct ocf *ocf, struct buf *present)
{
    char text[16 * ADDRESS_BYTES], *rest = text;
    struct ifaddrs *all = NULL;
    int absent = 0;

    if (!followers_addresses(ocf, text, sizeof text) ||
        (*text != '\0' && getifaddrs(&all) != 0))
        return -1;
    for (const char *word; (word = strsep(&rest, " ")) != NULL;) {
        if (!is_configured(all, word))
            absent += *word != '\0';
        else if (present != NULL)
            buf_printf(present, "%s ", word);
    }
    freeifaddrs(all);
    return absent;
}

static void forget_link(const char *database, const char *name)
{
    char path[PATH_MAX];

    if (access(path_of(database, "followers", name, path), F_OK) != 0)
        unlink(path_of(database, "links", name, path));
}

void followers_forget_links(const struct ocf *ocf)
{
    char path[PATH_MAX];
    DIR *dir = opendir(path_of(ocf_instance(ocf), "links", NULL, path));

    for (const char *name; (name = next_name(dir)) != NULL;)
        forget_link(ocf_instance(ocf), name);
    if (dir != NULL)
        closedir(dir);
}

bool followers_have_link(const struct ocf *ocf, char *why, size_t size)
{
    char path[PATH_MAX];
    DIR *dir = opendir(path_of(ocf_instance(ocf), "links", NULL, path));
    const char *name;
    bool linked = true;

    while (linked && (name = next_name(dir)) != NULL) {
        linked = followers_has_link(ocf_instance(ocf), name, why, size);
        if (linked)
            forget_link(ocf_instance(ocf), name);
    }
    if (dir != NULL)
        closedir(dir);
    return linked;
}
