#include "agents/database/mysql/server/old_notes.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "agents/database/mysql/server/user.h"
#include "agents/database/rules/position.h"

#define GTID "[0-9]+-[0-9]+-[0-9]+"
#define UUID "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
#define PART "([0-9]+-[0-9]+|" UUID "):[0-9]+"

/* Those whose content matters, as that version wrote them. */
static const struct note {
    const char *name, *pattern;
} notes[] = {{"hotwarm.closed", "^(-|" PART "(," PART ")*)$"},
             {"hotwarm.following", "^(" UUID "\n)?( unapplied)?$"},
             {"hotwarm.index", "^[./][^\n]*[.][^\n/]+$"},
             {"hotwarm.joined", "^(blank\n|data\n)?$"},
             {"hotwarm.myisam", "^/[^\n]*[.]MYI$"},
             {"hotwarm.replica", "^[^ \n]+ " GTID " [0-9]+ [^\n]+\n$"},
             {"hotwarm.restored", "^(" GTID ")?$"},
             {"hotwarm.unused", "^(" GTID ")?$"}};

static bool is_note(int fd, const char *pattern)
{
    char text[POSITION_TEXT_BYTES + 1] = "";
    const ssize_t len = read(fd, text, sizeof text - 1);
    regex_t compiled;
    bool matches;

    if (len != (ssize_t)strlen(text) || len == (ssize_t)sizeof text - 1)
        return false;
    if (regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB) != 0)
        abort();
    matches = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return matches;
}

void mysql_old_notes_hand_over(const struct ocf *ocf, const char *datadir)
{
    const struct smallfile_dir data = mysql_user_dir(ocf, datadir);
    struct as_user user;
    struct stat info;
    const bool is_roots = mysql_user_begin(ocf, &user) == 0 &&
                          stat(datadir, &info) == 0 && info.st_uid == 0;

    as_user_end(&user);
    if (!is_roots || data.uid == 0)
        return;
    for (size_t i = 0; i < sizeof notes / sizeof notes[0]; i++) {
        const int fd = as_user_open_roots(data.uid, datadir, notes[i].name);

        if (fd < 0)
            continue;
        if (!is_note(fd, notes[i].pattern) ||
            fchown(fd, data.uid, data.gid) != 0)
            ocf_log(ocf, LOG_WARNING,
                    "%s/%s belongs to root, and is ignored: check it, and give "
                    "it to the server's user",
                    datadir, notes[i].name);
        close(fd);
    }
}
