/* orders: commits at a steady rate through a failover, for tests/bench/faults.
 *
 *   orders pgsql|mysql ADDRESS RATE FIRST_NUMBER
 *
 * Each commit inserts one number. Prints the journal of tests/cluster/clients/database-clients,
 * until it is killed. Commits that are overdue by more than CATCH_UP_US are left out.
 */
#include <libpq-fe.h>
#include <mysql.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { CONNECTIONS = 32, RETRY_US = 50000, CATCH_UP_US = 200000 };

struct server {
    const char *kind;
    void *(*open)(void); /* after a failure, `commit` fails */
    bool (*commit)(void *link, const char *statement);
    void (*close)(void *link);
};

static const struct server *server;
static const char *address;
static long long interval_us;
static atomic_long next_number;

static void *open_pgsql(void)
{
    return PQsetdbLogin(address, NULL, NULL, NULL, "dbname=app sslmode=disable",
                        "app", "app");
}

static bool commit_pgsql(void *link, const char *statement)
{
    PGresult *result = PQexec(link, statement);
    bool done = PQresultStatus(result) == PGRES_COMMAND_OK;

    PQclear(result);
    return done;
}

static void close_pgsql(void *link)
{
    PQfinish(link);
}

static void *open_mysql(void)
{
    MYSQL *link = mysql_init(NULL);

    if (link == NULL ||
        mysql_real_connect(link, address, "app", "app", "app", 0, NULL, 0))
        return link;
    mysql_close(link);
    return NULL;
}

static bool commit_mysql(void *link, const char *statement)
{
    return link != NULL && mysql_query(link, statement) == 0;
}

static void close_mysql(void *link)
{
    mysql_close(link);
}

static long long now_us(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static bool order(void *link)
{
    long number = next_number++;
    char statement[64];

    snprintf(statement, sizeof statement, "INSERT INTO writes VALUES (%ld)",
             number);
    if (!server->commit(link, statement))
        return false;
    printf("ok %ld %lld\n", number, now_us() / 1000);
    return true;
}

static void *keep_ordering(void *unused)
{
    for (;;) {
        void *link = server->open();
        long long due_us = now_us();

        while (order(link)) {
            due_us += interval_us;
            long long early_us = due_us - now_us();
            if (early_us > 0)
                usleep((useconds_t)early_us);
            else if (early_us < -CATCH_UP_US)
                due_us = now_us() - CATCH_UP_US;
        }
        server->close(link);
        usleep(RETRY_US);
    }
    return unused;
}

int main(int argc, char **argv)
{
    static const struct server servers[] = {
        {"pgsql", open_pgsql, commit_pgsql, close_pgsql},
        {"mysql", open_mysql, commit_mysql, close_mysql}};
    long rate = argc == 5 ? strtol(argv[3], NULL, 10) : 0;

    for (size_t i = 0; rate > 0 && i < sizeof servers / sizeof *servers; i++) {
        if (strcmp(argv[1], servers[i].kind) == 0)
            server = &servers[i];
    }
    if (rate <= 0 || server == NULL) {
        fputs("usage: orders pgsql|mysql ADDRESS RATE FIRST_NUMBER\n", stderr);
        return 2;
    }
    address = argv[2];
    interval_us = 1000000LL * CONNECTIONS / rate;
    next_number = strtol(argv[4], NULL, 10);
    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    mysql_library_init(0, NULL, NULL);
    for (int i = 0; i < CONNECTIONS; i++) {
        pthread_t thread;

        if (pthread_create(&thread, NULL, keep_ordering, NULL) != 0) {
            fputs("orders: cannot start a thread\n", stderr);
            return 1;
        }
        usleep((useconds_t)(interval_us / CONNECTIONS));
    }
    pause();
    return 0;
}
