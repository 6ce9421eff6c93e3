#include "agents/database/rules/server_version.h"

#include <stdio.h>
#include <string.h>

enum product { MARIADB, MYSQL, REDIS, VALKEY, PRODUCTS };

static const char *const names[PRODUCTS] = {"MariaDB", "MySQL", "Redis",
                                            "Valkey"};

/* Valkey began as this series of Redis, and kept its format up to Valkey 8. */
enum { VALKEY_BASE = 702, VALKEY_OWN_FORMAT = 900 };

struct series {
    enum product product;
    int number; /* 1011 for 10.11 */
};

void server_version_print(const char *product, const char *number,
                          char version[SERVER_VERSION_BYTES])
{
    snprintf(version, SERVER_VERSION_BYTES, "%s %.*s", product,
             (int)strspn(number, "0123456789."), number);
}

static bool parse(const char *version, struct series *series)
{
    char name[SERVER_VERSION_BYTES];
    unsigned major, minor;

    if (sscanf(version, "%31s %3u.%2u", name, &major, &minor) != 3)
        return false;
    for (size_t i = 0; i < PRODUCTS; i++) {
        *series = (struct series){(enum product)i, (int)(100 * major + minor)};
        if (strcmp(name, names[i]) == 0)
            return true;
    }
    return false;
}

/* Valkey's series come between Redis 7.2 and 7.4. */
static int rank(struct series series)
{
    return series.product == VALKEY ? VALKEY_BASE * 10000 + series.number
                                    : series.number * 10000;
}

int server_version_compare(const char *a, const char *b)
{
    struct series one, other;

    if (!parse(a, &one) || !parse(b, &other))
        return 0;
    return (rank(one) > rank(other)) - (rank(one) < rank(other));
}

static const char *redis_obstacle(struct series from, struct series to)
{
    if (from.product == VALKEY && from.number < VALKEY_OWN_FORMAT)
        from = (struct series){REDIS, VALKEY_BASE};
    if (from.product == VALKEY && to.product == REDIS)
        return "Redis cannot load the data of Valkey 9 or newer";
    if (from.product == REDIS && to.product == VALKEY)
        return from.number > VALKEY_BASE
                   ? "Valkey cannot load the data of Redis 7.4 or newer"
                   : NULL;
    /* Valkey changes its format only with its major version. */
    if (from.product == VALKEY ? to.number / 100 < from.number / 100
                               : to.number < from.number)
        return "an older server cannot load the data of a newer one";
    return NULL;
}

/* The next major version can only be reached from the series with long-term support, which is its predecessor's last. */
static bool skips_mysql_series(struct series from, struct series to)
{
    const int last = from.number / 100 == 8 ? 4 : 7;

    return to.number / 100 > from.number / 100 && from.number % 100 < last;
}

const char *server_version_obstacle(const char *from, const char *to)
{
    struct series old, next;

    if (!parse(from, &old) || !parse(to, &next))
        return NULL;
    if (old.product >= REDIS)
        return redis_obstacle(old, next);
    if (old.product != next.product)
        return "MariaDB and MySQL have different files and GTIDs";
    if (next.number < old.number)
        return "an older series cannot open the files of a newer one";
    if (old.product == MYSQL &&
        (skips_mysql_series(old, next) ||
         (old.number / 100 == 8 && next.number / 100 > 9)))
        return "MySQL cannot skip a series with long-term support, such as "
               "8.4";
    return NULL;
}
