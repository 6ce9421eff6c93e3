#include "agents/database/pgsql/replication/wal.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/common/as_user.h"
#include "lib/ocf.h"

enum { SEARCH_MS = 2000 };

/* The layout of a WAL page, in the machine's byte order. Each record begins with its length. */
enum {
    PAGE_BYTES = 8192,
    ALIGNMENT = 8,
    FLAGS_AT = 2,
    ADDRESS_AT = 8,
    REST_AT = 16, /* the length of the rest of a record from earlier pages */
    HEADER_BYTES = 24,
    LONG_HEADER_BYTES = 40,
    CONTINUES = 1,
    HAS_LONG_HEADER = 2
};

static void decode(const char *hex, size_t at, void *value, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        const char digits[] = {hex[2 * (at + i)], hex[2 * (at + i) + 1], '\0'};

        ((unsigned char *)value)[i] = (unsigned char)strtoul(digits, NULL, 16);
    }
}

static uint64_t length_at(const char *hex, size_t at)
{
    uint32_t length;

    decode(hex, at, &length, sizeof length);
    return ((uint64_t)length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
}

/* Where the last record ends that does so in the page at `lsn`; 0: none does. The padding after
 * a switch of segments is part of that record. */
static uint64_t end_in_page(const char *hex, uint64_t lsn)
{
    uint64_t address, at, length, end = 0;
    uint16_t flags;

    decode(hex, FLAGS_AT, &flags, sizeof flags);
    decode(hex, ADDRESS_AT, &address, sizeof address);
    at = (flags & HAS_LONG_HEADER) != 0 ? LONG_HEADER_BYTES : HEADER_BYTES;
    length = length_at(hex, (flags & CONTINUES) != 0 ? REST_AT : at);
    while (address == lsn && length > 0 && at + length != PAGE_BYTES) {
        if (at + length > PAGE_BYTES)
            return end;
        at += length;
        end = lsn + at;
        length = length_at(hex, at);
    }
    return lsn + PAGE_BYTES;
}

/*
 * A source splits a record only between pages. So received WAL that ends within
 * a page ends with a whole record.
 */
uint64_t pgsql_wal_whole_end(struct pgsql_conn *conn, unsigned timeline,
                             uint64_t lsn)
{
    uint64_t segment, end = 0, until_ms = ocf_now_ms() + SEARCH_MS;

    if (lsn % PAGE_BYTES != 0)
        return lsn;
    pgsql_conn_query(
        conn,
        "SELECT bytes_per_wal_segment AS bytes FROM pg_control_init() WHERE "
        "wal_block_size = %d AND max_data_alignment = %d",
        PAGE_BYTES, ALIGNMENT);
    segment = pgsql_conn_number(conn, "bytes");
    while (end == 0 && segment > 0 && lsn > 0 && ocf_now_ms() < until_ms) {
        lsn -= PAGE_BYTES;
        if (!pgsql_conn_query(
                conn,
                "SELECT encode(pg_read_binary_file('pg_wal/%08X%08" PRIX64
                "%08" PRIX64 "', %" PRIu64 ", %d), 'hex') AS page",
                timeline, lsn >> 32, (lsn & UINT32_MAX) / segment,
                lsn % segment, PAGE_BYTES) ||
            strlen(pgsql_conn_text(conn, "page")) / 2 != PAGE_BYTES)
            return 0;
        end = end_in_page(pgsql_conn_text(conn, "page"), lsn);
    }
    return end;
}

bool pgsql_wal_crosses_segment(struct pgsql_conn *conn,
                               const struct position *replayed,
                               uint64_t segment)
{
    uint64_t lsn = replayed->parts[0].last;
    unsigned timeline;

    return segment > 0 &&
           sscanf(replayed->parts[0].author, "%*[^-]-%x", &timeline) == 1 &&
           pgsql_wal_whole_end(conn, timeline, lsn - lsn % segment + segment) ==
               lsn;
}

/*
 * The file's name is no proof, because a recycled segment has old pages under a
 * new name. So the address in the page header is checked.
 */
static bool is_in_segment(DIR *dir, const char *name, uint64_t page)
{
    uint64_t address, size;
    char number[40];
    struct stat file;
    bool found;
    int fd;

    if (strlen(name) != 24 || fstatat(dirfd(dir), name, &file, 0) != 0 ||
        file.st_size <= 0)
        return false;
    size = (uint64_t)file.st_size;
    snprintf(number, sizeof number, "%08" PRIX64 "%08" PRIX64, page >> 32,
             (page & UINT32_MAX) / size);
    if (strcmp(name + 8, number) != 0)
        return false;
    fd = openat(dirfd(dir), name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return false;
    found = pread(fd, &address, sizeof address,
                  (off_t)(page % size + ADDRESS_AT)) == sizeof address &&
            address == page;
    close(fd);
    return found;
}

bool pgsql_wal_has_page(const struct pgsql_paths *paths, uint64_t lsn)
{
    char path[PGSQL_PATHS_BYTES + sizeof "/pg_wal"];
    struct as_user user;
    bool found = false;
    DIR *dir;

    snprintf(path, sizeof path, "%s/pg_wal", paths->data);
    if (as_user_begin(&user, paths->dir.uid, paths->dir.gid) == 0 &&
        (dir = opendir(path)) != NULL) {
        for (const struct dirent *file;
             !found && (file = readdir(dir)) != NULL;)
            found = is_in_segment(dir, file->d_name, lsn - lsn % PAGE_BYTES);
        closedir(dir);
    }
    as_user_end(&user);
    return found;
}
