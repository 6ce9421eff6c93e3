#include "agents/database/mysql/replication/crash_marker.h"

#include <stdio.h>
#include <string.h>

#include "agents/database/mysql/server/paths.h"

static const char MARKER[] = "hotwarm.following";
static const char UNAPPLIED[] = " unapplied";

/* With the line end that the marker has. */
static void read_boot(char boot[64])
{
    char id[SMALLFILE_BOOT_ID_BYTES];

    smallfile_boot_id(id);
    snprintf(boot, 64, "%s%s", id, id[0] != '\0' ? "\n" : "");
}

bool mysql_crash_marker_exists(const struct ocf *ocf)
{
    return mysql_paths_has(ocf, MYSQL_IN_DATA, MARKER);
}

int mysql_crash_marker_remove(const struct ocf *ocf)
{
    return mysql_paths_remove(ocf, MYSQL_IN_DATA, MARKER);
}

/* Reads the boot id. Returns whether UNAPPLIED follows it: part of the relay log failed. */
static bool read_marker(const struct ocf *ocf, char boot[64])
{
    char *end;

    mysql_paths_read(ocf, MYSQL_IN_DATA, MARKER, boot, 64);
    end = strstr(boot, UNAPPLIED);
    if (end != NULL)
        *end = '\0';
    return end != NULL;
}

bool mysql_crash_marker_is_following(const struct ocf *ocf)
{
    char marked_boot[64];

    read_marker(ocf, marked_boot);
    return marked_boot[0] != '\0';
}

/* Whether the node has rebooted since, and the relay log is not known to be flushed at each event. */
static bool has_crashed(struct mysql_conn *conn, const char *marked_boot)
{
    char boot[64];

    read_boot(boot);
    return marked_boot[0] != '\0' && strcmp(marked_boot, boot) != 0 &&
           mysql_conn_count(conn, "SELECT @@sync_relay_log=1") == 0;
}

bool mysql_crash_marker_is_truncated(const struct ocf *ocf,
                                     struct mysql_conn *conn)
{
    char marked_boot[64];

    return read_marker(ocf, marked_boot) || has_crashed(conn, marked_boot);
}

int mysql_crash_marker_end(const struct ocf *ocf, struct mysql_conn *conn,
                           bool applied)
{
    char marked_boot[64], text[128];
    bool unapplied = read_marker(ocf, marked_boot);

    if ((applied && !has_crashed(conn, marked_boot)) ||
        (marked_boot[0] == '\0' && !unapplied))
        return mysql_crash_marker_remove(ocf);
    snprintf(text, sizeof text, "%s%s", marked_boot, applied ? "" : UNAPPLIED);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, MARKER, text);
}

int mysql_crash_marker_follow(const struct ocf *ocf)
{
    char boot[64];

    read_boot(boot);
    return mysql_paths_write(ocf, MYSQL_IN_DATA, MARKER, boot);
}

int mysql_crash_marker_fetch(const struct ocf *ocf)
{
    return mysql_paths_write(ocf, MYSQL_IN_DATA, MARKER, "");
}
