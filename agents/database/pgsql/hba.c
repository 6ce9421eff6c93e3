#include "agents/database/pgsql/hba.h"

#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "agents/common/nodes.h"
#include "agents/common/paths.h"
#include "agents/database/pgsql/param.h"
#include "agents/database/pgsql/script.h"

enum {
    LINE_BYTES = 512,
    PEERS_BYTES = NODES_MAX * NODES_NAME_BYTES + LINE_BYTES,
    HEAD_BYTES = PEERS_BYTES + 2 * LINE_BYTES
};

static const char hba_file[] = "hotwarm.hba";

/* Makes "TYPE ROLE [site=ADDRESS] ADDRESS...". False if the nodes are unknown. */
static bool list_peers(const struct ocf *ocf, bool tls, char peers[PEERS_BYTES])
{
    static struct nodes nodes;
    size_t len;

    if (strstr(ocf_text(ocf, PGSQL_CONNINFO), "sslmode=disable") != NULL)
        tls = false;
    len =
        (size_t)snprintf(peers, PEERS_BYTES, "%s %s", tls ? "hostssl" : "host",
                         ocf_text(ocf, PGSQL_REPUSER));
    if (link_is_set(ocf))
        len += (size_t)snprintf(peers + len, PEERS_BYTES - len,
                                " site=" LINK_SOURCE);
    if (nodes_read_links(paths_corosync_conf(),
                         ocf_text(ocf, DATABASE_ADDRESSES), &nodes) != 0)
        return false;
    for (size_t i = 0; i < nodes.count; i++)
        len += (size_t)snprintf(peers + len, PEERS_BYTES - len, " %s",
                                nodes.list[i].address);
    return nodes.count > 0;
}

/* Assumes that ssl is as before. The first refresh corrects that. */
int pgsql_hba_write(const struct pgsql_paths *paths)
{
    char head[HEAD_BYTES], peers[PEERS_BYTES];

    smallfile_read(&paths->dir, hba_file, head, sizeof head);
    list_peers(paths->ocf, strstr(head, "\n# For hostssl ") != NULL, peers);
    return PGSQL_SCRIPT(paths, "admit", paths->bin, paths->data, paths->config,
                        peers);
}

/* The inode and the ctime identify a version of pg_hba.conf. Comparing times would miss an
 * older file that is put back, or linked to. */
bool pgsql_hba_refresh(const struct pgsql_paths *paths, struct pgsql_conn *conn)
{
    char head[HEAD_BYTES], wanted[HEAD_BYTES], peers[PEERS_BYTES];
    char path[LINE_BYTES];
    struct stat source;

    if (!smallfile_read(&paths->dir, hba_file, head, sizeof head) ||
        sscanf(head, "# Made from %511[^\n:]", path) != 1 ||
        stat(path, &source) != 0 || !pgsql_conn_query(conn, "SHOW ssl"))
        return false;
    /* After `reopen`, clients have to be admitted even if the nodes are unknown. */
    if (!list_peers(paths->ocf, strcmp(pgsql_conn_text(conn, "ssl"), "on") == 0,
                    peers) &&
        strstr(head, "\n# For ") != NULL)
        return false;
    snprintf(wanted, sizeof wanted, " (%ju %jd.%09ld)\n# For %s\n",
             (uintmax_t)source.st_ino, (intmax_t)source.st_ctim.tv_sec,
             source.st_ctim.tv_nsec, peers);
    return strstr(head, wanted) == NULL &&
           PGSQL_SCRIPT(paths, "admit", paths->bin, paths->data, paths->config,
                        peers) == OCF_SUCCESS;
}

/* A rule that has both an error and a type only cannot match, as hostssl with ssl = off.
 * PostgreSQL 16 and later include pg_hba.conf, and have file_name. */
void pgsql_hba_add_invalid(const struct pgsql_paths *paths,
                           struct pgsql_conn *conn, struct settings *settings)
{
    char head[2 * HEAD_BYTES], path[LINE_BYTES], place[2 * LINE_BYTES];
    const char *last;
    uint64_t line, own;

    if (!pgsql_conn_query(conn, "SELECT * FROM pg_hba_file_rules WHERE error "
                                "IS NOT NULL AND type IS NULL LIMIT 1") ||
        *pgsql_conn_text(conn, "error") == '\0')
        return;
    line = pgsql_conn_number(conn, "line_number");
    snprintf(path, sizeof path, "%s", pgsql_conn_text(conn, "file_name"));
    if (path[0] == '\0') {
        smallfile_read(&paths->dir, hba_file, head, sizeof head);
        /* The number of lines before the rules of pg_hba.conf. */
        last = strstr(head, "\n# Clients\n");
        own = last != NULL;
        for (const char *c = head; last != NULL && c <= last; c++)
            own += *c == '\n';
        if (line > own && sscanf(head, "# Made from %511[^\n:]", path) == 1)
            line -= own;
    }
    snprintf(place, sizeof place, "%s line %ju",
             path[0] != '\0' ? path : hba_file, (uintmax_t)line);
    settings_add_invalid(settings, place);
}
