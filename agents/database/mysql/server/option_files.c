#include "agents/database/mysql/server/option_files.h"

#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/database/mysql/server/param.h"
#include "agents/database/mysql/server/paths.h"
#include "agents/database/mysql/server/position.h"
#include "agents/database/mysql/server/user.h"

enum { DEPTH = 10, FILES = 1000, LINES = 20000, FILE_BYTES = 1 << 20 };

static const char BLANKS[] = " \t\r\n";
static const char FIRST_DEFAULT[] = "/etc/my.cnf",
                  LAST_DEFAULT[] = "/etc/mysql/my.cnf";

struct walk {
    struct mysql_option_files *files;
    unsigned depth, opened;
};

static void add_stamp(struct mysql_option_files *files, const void *bytes,
                      size_t len)
{
    files->stamp = mysql_position_hash(files->stamp, bytes, len);
}

/* The server ignores a file that everybody may write. */
static FILE *open_file(struct mysql_option_files *files, const char *path)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    struct stat info;

    if (fd < 0)
        return NULL;
    if (fstat(fd, &info) != 0 || !S_ISREG(info.st_mode) ||
        (info.st_mode & S_IWOTH) != 0 || info.st_size > FILE_BYTES) {
        close(fd);
        return NULL;
    }
    add_stamp(files, &info.st_ctim, sizeof info.st_ctim);
    return fdopen(fd, "r");
}

static char *trim(char *line)
{
    for (size_t len = strlen(line);
         len > 0 && strchr(BLANKS, line[len - 1]) != NULL;)
        line[--len] = '\0';
    return line + strspn(line, BLANKS);
}

static void read_file(struct walk *walk, const char *path);

/* NOLINTNEXTLINE(misc-no-recursion): at most DEPTH deep */
static void include(struct walk *walk, char *line)
{
    const char *path = trim(line + strcspn(line, BLANKS));
    char pattern[MYSQL_PATH_BYTES];
    glob_t found;

    walk->depth++;
    if (strncmp(line, "!includedir", strlen("!includedir")) == 0) {
        const bool slash = line[strlen(line) - 1] == '/';
        int rc;

        snprintf(pattern, sizeof pattern, "%s%s*.cnf", path, slash ? "" : "/");
        rc = glob(pattern, GLOB_PERIOD | GLOB_ERR, NULL, &found);
        add_stamp(walk->files, &rc, sizeof rc);
        for (size_t i = 0; rc == 0 && i < found.gl_pathc; i++)
            read_file(walk, found.gl_pathv[i]);
        globfree(&found);
    } else if (strncmp(line, "!include", strlen("!include")) == 0) {
        read_file(walk, path);
    }
    walk->depth--;
}

/* NOLINTNEXTLINE(misc-no-recursion): at most DEPTH deep */
static void read_file(struct walk *walk, const char *path)
{
    struct mysql_option_files *files = walk->files;
    FILE *file = walk->depth <= DEPTH && walk->opened++ < FILES
                     ? open_file(files, path)
                     : NULL;
    char *text = NULL, group[MYSQL_CONFIG_NAME_BYTES] = "";
    size_t size = 0;

    if (file == NULL)
        return;
    for (unsigned number = 1;
         files->lines.count < LINES && getline(&text, &size, file) > 0;
         number++) {
        char *line = trim(text);

        add_stamp(files, line, strlen(line));
        if (*line == '[')
            snprintf(group, sizeof group, "%s", line);
        /* This file's group continues after an included one. */
        if (*line == '!') {
            include(walk, line);
            line = group;
        }
        if (*line == '\0' || *line == '#' || *line == ';')
            continue;
        argv_add(&files->lines, "%s", line);
        argv_add(&files->places, "%s line %u", path, number);
    }
    free(text);
    fclose(file);
}

const char *mysql_option_files_main(const struct ocf *ocf)
{
    return *ocf_text(ocf, MYSQL_CONFIG) != '\0' ? ocf_text(ocf, MYSQL_CONFIG)
           : access(LAST_DEFAULT, F_OK) == 0    ? LAST_DEFAULT
                                                : FIRST_DEFAULT;
}

void mysql_option_files_read(const struct ocf *ocf,
                             struct mysql_option_files *files)
{
    mysql_option_files_read_with(ocf, mysql_option_files_main(ocf), files);
}

void mysql_option_files_read_with(const struct ocf *ocf, const char *main_file,
                                  struct mysql_option_files *files)
{
    struct walk walk = {.files = files};
    struct as_user user;
    struct stat server;

    *files = (struct mysql_option_files){.stamp = MYSQL_POSITION_HASH};
    /* Another version of the server may reject the same options. */
    if (stat(mysql_config_binary(ocf), &server) == 0)
        add_stamp(files, &server.st_ctim, sizeof server.st_ctim);
    if (mysql_user_begin(ocf, &user) == 0) {
        if (mysql_option_files_main(ocf) == LAST_DEFAULT)
            read_file(&walk, FIRST_DEFAULT);
        read_file(&walk, main_file);
    }
    as_user_end(&user);
}

void mysql_option_files_free(struct mysql_option_files *files)
{
    argv_free(&files->lines);
    argv_free(&files->places);
}

void mysql_option_files_name(const char *line,
                             char name[MYSQL_CONFIG_NAME_BYTES])
{
    const size_t len = strlen("loose_");

    mysql_config_split(line, name);
    name[strcspn(name, "[ \t#:")] = '\0';
    if (strncmp(name, "loose_", len) == 0)
        memmove(name, name + len, strlen(name + len) + 1);
}

void mysql_option_files_value(const char *line,
                              char value[MYSQL_CONFIG_NAME_BYTES])
{
    line += strcspn(line, "=");
    line += strspn(line, "= \t'\"");
    snprintf(value, MYSQL_CONFIG_NAME_BYTES, "%.*s",
             (int)strcspn(line, " \t'\"#"), line);
}
