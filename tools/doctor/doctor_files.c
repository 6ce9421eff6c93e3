#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <linux/magic.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <wordexp.h>

#include "lib/envfile.h"
#include "lib/textfile.h"
#include "tools/doctor/doctor.h"

enum { SPARE_BYTES = 64 * 1024 * 1024 }; /* beside a snapshot */

/* `change`: what chmod has to do about `forbidden`. */
static void check_mode(json_t *result, const char *path, mode_t forbidden,
                       const char *change, const char *danger)
{
    struct stat status;

    if (stat(path, &status) == 0 && (status.st_mode & forbidden) != 0)
        findings_add(result, DOCTOR_FILE_MODE, path,
                     RULES_FORMAT("%03o", (unsigned)(status.st_mode & 0777)),
                     danger, change, path);
}

static void check_disk(json_t *result, const struct group *group,
                       const json_t *local)
{
    uint64_t needed =
        tree_get_number(group_report(group, local), "bytes") + SPARE_BYTES;
    const char *dir = group->state_dir;
    struct statfs system;

    if (statfs(dir, &system) != 0)
        return;
    uint64_t free_bytes = system.f_bavail * (uint64_t)system.f_bsize;
    if (system.f_type == TMPFS_MAGIC || system.f_type == NFS_SUPER_MAGIC)
        findings_add(result, DOCTOR_FILE_SYSTEM, dir,
                     system.f_type == TMPFS_MAGIC
                         ? "in memory, so a power cut loses all its data"
                         : "on NFS, so replicas may fail together",
                     tree_get_text(local, "node"));
    if (free_bytes < needed && !rules_match(local, MEMBER_DISK_FULL))
        findings_add(result, DOCTOR_DISK_ROOM, dir,
                     RULES_NUMBER(free_bytes >> 20), RULES_NUMBER(needed >> 20),
                     dir);
}

void doctor_group_files(json_t *result, const struct group *group,
                        const struct call *call)
{
    const json_t *local = tree_find(group->tree, "members", "node",
                                    tree_get_text(group->cluster, "local"));
    const struct passwd *user = getpwnam(call->user);
    char path[PATH_MAX];
    struct stat status;

    snprintf(path, sizeof path, "%s/%s.sock", call->run_dir, group->name);
    check_mode(result, path, S_IWOTH, "o=", "read and change the data");
    snprintf(path, sizeof path, "%s/%s.ctl", call->run_dir, group->name);
    check_mode(result, path, S_IWOTH, "o=", "promote and stop the replica");
    check_mode(result, cluster_parameter(group->resource, "passwd_file"),
               S_IRWXO, "o=", "read the password");
    check_mode(result, cluster_parameter(group->resource, "tls_key_file"),
               S_IRWXO, "o=", "read the TLS key");
    if (rules_match(local, MEMBER_DISK_STUCK))
        return; /* the disk would block this process, too */
    check_mode(result, group->state_dir, S_IRWXG | S_IRWXO,
               "go=", "access the data");
    if (user != NULL && stat(group->state_dir, &status) == 0 &&
        status.st_uid != user->pw_uid)
        findings_add(result, DOCTOR_FILE_OWNER, group->state_dir, call->user,
                     group->state_dir);
    check_disk(result, group, local);
}

void doctor_env_file(json_t *result, const json_t *resource)
{
    const char *path = cluster_parameter(resource, "env_file");
    char warning[PATH_MAX];

    if (path[0] == '\0' || !envfile_is_ambiguous(path, warning, sizeof warning))
        return;
    path += path[0] == '-';
    findings_add(result, DOCTOR_ENV_FILE, path, warning, path);
}

void doctor_node_files(json_t *result, const struct call *call)
{
    check_mode(result, call->run_dir, S_IWGRP | S_IWOTH, "go-w",
               "replace the sockets that clients connect to");
    check_mode(result, "/etc/corosync/authkey", S_IRWXG | S_IRWXO,
               "go=", "read the cluster's key");
    if (getpwnam(call->user) == NULL)
        findings_add(result, DOCTOR_NO_USER, call->user);
}

/* ---- PgBouncer's file ---- */

enum { POOLER_INCLUDES = 10, POOLER_FILE_BYTES = 16 * 1024 * 1024 };

struct pooler {
    const char *dir; /* its working directory */
    char section[32];
    bool shares;      /* a server's session among clients, by default */
    bool some_share;  /* for a database or a user */
    bool always;      /* server_reset_query_always */
    bool discards;    /* server_reset_query forgets prepared statements */
    struct buf files; /* as words of a shell */
    char error[PATH_MAX + 200];
};

static char *trim(char *text)
{
    for (size_t len = strlen(text);
         len > 0 && isspace((unsigned char)text[len - 1]);)
        text[--len] = '\0';
    return text + strspn(text, " \t\v\f");
}

static bool is_sharing_mode(const char *mode)
{
    return strncasecmp(mode, "transaction", strlen("transaction")) == 0 ||
           strncasecmp(mode, "statement", strlen("statement")) == 0;
}

static void take_pooler_setting(struct pooler *pooler, const char *key,
                                const char *value)
{
    if (strcmp(pooler->section, "pgbouncer") != 0) {
        for (const char *at = value; (at = strstr(at, "pool_mode")) != NULL;) {
            at += strlen("pool_mode");
            pooler->some_share |= is_sharing_mode(at + strspn(at, " \t='"));
        }
    } else if (strcmp(key, "pool_mode") == 0) {
        pooler->shares = is_sharing_mode(value);
    } else if (strcmp(key, "server_reset_query_always") == 0) {
        /* PgBouncer takes only numbers. */
        pooler->always = strtol(value, NULL, 0) != 0;
    } else if (strcmp(key, "server_reset_query") == 0) {
        pooler->discards = strcasecmp(value, "DISCARD ALL") == 0 ||
                           strcasecmp(value, "DISCARD ALL;") == 0;
    }
}

/* Each [pgbouncer] begins with the defaults. Returns the rest of the line. */
static char *take_pooler_section(struct pooler *pooler, char *line)
{
    snprintf(pooler->section, sizeof pooler->section, "%s", strsep(&line, "]"));
    if (strcmp(pooler->section, "pgbouncer") == 0) {
        pooler->shares = pooler->always = false;
        pooler->discards = true;
    }
    return line;
}

/* 0, or errno with pooler->error. */
// NOLINTNEXTLINE(misc-no-recursion): as deep as PgBouncer goes
static int read_pooler_file(struct pooler *pooler, const char *name, int depth)
{
    struct textfile file = {0};
    char path[PATH_MAX], *line;

    snprintf(path, sizeof path, "%s%s%s", name[0] == '/' ? "" : pooler->dir,
             name[0] == '/' ? "" : "/", name);
    if (depth > POOLER_INCLUDES) {
        snprintf(pooler->error, sizeof pooler->error,
                 "%s: %%include is nested too deeply", path);
        return ELOOP;
    }
    int rc = textfile_open(path, POOLER_FILE_BYTES, &file, pooler->error,
                           sizeof pooler->error);
    if (rc != 0)
        return rc;
    buf_printf(&pooler->files, " '");
    for (const char *at = path; *at != '\0'; at++)
        buf_printf(&pooler->files, *at == '\'' ? "'\\'%c" : "%c", *at);
    buf_printf(&pooler->files, "'");
    for (char *rest = file.text;
         rc == 0 && (line = strsep(&rest, "\n")) != NULL;) {
        line = trim(line);
        if (line[0] == '[' &&
            (line = take_pooler_section(pooler, line + 1)) != NULL)
            line = trim(line);
        if (line == NULL || line[0] == '#' || line[0] == ';')
            continue;
        if (strncmp(line, "%include", strlen("%include")) == 0) {
            rc = read_pooler_file(pooler, trim(line + strlen("%include")),
                                  depth + 1);
        } else if (strchr(line, '=') != NULL) {
            const char *key = trim(strsep(&line, "="));
            take_pooler_setting(pooler, key, trim(line));
        }
    }
    textfile_free(&file);
    return rc;
}

/* A node that lacks the file runs no such pooler. */
static void check_pooler_file(json_t *result, json_t *cluster, const char *dir,
                              const char *path)
{
    struct pooler pooler = {.dir = dir};
    int rc = read_pooler_file(&pooler, path, 0);

    if (rc != 0 && (rc != ENOENT || pooler.files.len > 0))
        cluster_note(cluster, "PgBouncer's settings were not checked: %s.",
                     pooler.error);
    else if (rc == 0 && (pooler.shares || pooler.some_share) &&
             !(pooler.always && pooler.discards))
        findings_add(result, DOCTOR_POOLER_UNSAFE, path,
                     buf_text(&pooler.files) + 1);
    buf_free(&pooler.files);
}

/* Returns false if the resource is no PgBouncer. That of hotwarm setup has its directory as the last word. */
static bool check_pooler_service(json_t *result, json_t *cluster,
                                 const json_t *resource)
{
    const char *program = strrchr(cluster_parameter(resource, "binfile"), '/');
    const bool ours =
        program != NULL && strcmp(program, "/hotwarm-pgbouncer") == 0;
    const char *last = "";
    wordexp_t words;

    if (program == NULL || (!ours && strcmp(program, "/pgbouncer") != 0) ||
        wordexp(cluster_parameter(resource, "cmdline_options"), &words,
                WRDE_NOCMD) != 0)
        return false;
    for (size_t i = 0; i < words.we_wordc; i++) {
        const char *word = words.we_wordv[i];

        if (strcmp(word, "-u") == 0 || strcmp(word, "--user") == 0)
            i++;
        else if (word[0] != '-')
            last = word;
    }
    if (ours)
        check_pooler_file(result, cluster, last, "pgbouncer.ini");
    else
        check_pooler_file(result, cluster,
                          cluster_parameter(resource, "workdir"), last);
    wordfree(&words);
    return true;
}

static void note_remote_poolers(json_t *cluster, const json_t *database)
{
    char hosts[1024], *host;

    snprintf(hosts, sizeof hosts, "%s", cluster_parameter(database, "poolers"));
    for (char *rest = hosts; (host = strsep(&rest, " ,")) != NULL;) {
        if (*host == '\0' || tree_find(cluster, "nodes", "name", host) != NULL)
            continue;
        cluster_note(cluster,
                     "The files of poolers on other hosts, such as %s, cannot "
                     "be checked from here. A PgBouncer that pools "
                     "transactions needs server_reset_query_always = 1.",
                     host);
        return;
    }
}

void doctor_pooler_files(json_t *result, json_t *cluster,
                         const char *usual_file)
{
    bool runs = false, pauses = false;

    TREE_EACH (resource, cluster, "resources") {
        runs |= check_pooler_service(result, cluster, resource);
        if (cluster_parameter(resource, "pooler_pause_command")[0] == '\0')
            continue;
        pauses = true;
        note_remote_poolers(cluster, resource);
    }
    if (pauses && !runs)
        check_pooler_file(result, cluster, "", usual_file);
}
