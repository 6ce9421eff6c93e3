#include "agents/database/mysql/server/user.h"

#include <pwd.h>

#include "agents/database/mysql/server/param.h"

enum { NOBODY = 65534 };

/* The name service is asked once: it may be slow, or fail in the middle of an action. */
struct smallfile_dir mysql_user_dir(const struct ocf *ocf, const char *path)
{
    static uid_t uid = NOBODY;
    static gid_t gid = NOBODY;
    static bool asked;
    const struct passwd *user =
        asked ? NULL : getpwnam(ocf_text(ocf, MYSQL_USER));

    asked = true;
    if (user != NULL) {
        uid = user->pw_uid;
        gid = user->pw_gid;
    }
    return (struct smallfile_dir){.path = path, .uid = uid, .gid = gid};
}

int mysql_user_begin(const struct ocf *ocf, struct as_user *saved)
{
    const struct smallfile_dir user = mysql_user_dir(ocf, "/");

    return as_user_begin(saved, user.uid, user.gid);
}

uid_t mysql_user_id(const struct ocf *ocf)
{
    return mysql_user_dir(ocf, "/").uid;
}
