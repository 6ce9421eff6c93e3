#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/database/mysql/server/binlog.h"
#include "tests/unit/unit.h"

#define UUID "abababab-abab-abab-abab-abababababab"

enum {
    QUERY = 2,
    ROTATE = 4,
    FORMAT = 15,
    XID = 16,
    WRITE_ROWS = 30,
    GTID = 33,
    COMPRESSED = 40,
    MARIADB_GTID = 162,
    MARIADB_ENCRYPTION = 164,
    HEADER_BYTES = 19,
    OWN = 0xab,
    OTHER = 0xcd
};

struct file {
    unsigned char bytes[2048];
    size_t size;
};

/* Returns the event's body, which is zeroed. */
static unsigned char *add(struct file *file, unsigned char type, size_t body)
{
    unsigned char *event = file->bytes + file->size;

    event[4] = type;
    event[9] = (unsigned char)(HEADER_BYTES + body);
    file->size += HEADER_BYTES + body;
    event[13] = (unsigned char)file->size;
    event[14] = (unsigned char)(file->size >> 8);
    return event + HEADER_BYTES;
}

static void add_gtid(struct file *file, int uuid, unsigned char number)
{
    unsigned char *body = add(file, GTID, 42);

    memset(body + 1, uuid, 16);
    body[17] = number;
}

/* With a schema of 3 bytes, and 5 bytes of variables. */
static void add_query(struct file *file, const char *statement)
{
    const size_t at = 13 + 5 + 3 + 1, size = strlen(statement) + 1;
    unsigned char *body = add(file, QUERY, at + size);

    body[8] = 3;
    body[11] = 5;
    memcpy(body + at, statement, size);
}

/* `statement`: NULL for a change in row format. */
static void add_write(struct file *file, int uuid, unsigned char number,
                      const char *statement)
{
    add_gtid(file, uuid, number);
    add_query(file, "BEGIN");
    if (statement != NULL)
        add_query(file, statement);
    else
        add(file, WRITE_ROWS, 20);
    add(file, XID, 8);
}

/* An open file with the writes 1 and 2. The first is DDL. */
static struct file begin(void)
{
    struct file file = {.bytes = "\376bin", .size = 4};

    add(&file, FORMAT, 100)[-2] = 1;
    add_gtid(&file, OWN, 1);
    add_query(&file, "CREATE TABLE t (i INT)");
    add_write(&file, OWN, 2, NULL);
    return file;
}

/* Scans a copy of the exact size, so that a sanitizer sees a read beyond it. */
static struct mysql_binlog scan(const struct file *file, uint64_t last)
{
    unsigned char *bytes = malloc(file->size);
    struct mysql_binlog log = {.bytes = bytes, .size = file->size};

    assert_non_null(bytes);
    memcpy(bytes, file->bytes, file->size);
    mysql_binlog_scan_mysql(&log, UUID, last);
    free(bytes);
    log.bytes = file->bytes;
    return log;
}

static void assert_irreversible(const struct file *file, const char *word)
{
    const struct mysql_binlog log = scan(file, 2);

    assert_non_null(log.irreversible);
    assert_non_null(strstr(log.irreversible, word));
}

static void tail_begins_after_the_history(void **state)
{
    struct file file = begin();
    struct mysql_binlog log;
    size_t tail;

    (void)state;
    add_write(&file, OTHER, 9, NULL);
    tail = file.size;
    add_write(&file, OWN, 3, NULL);
    add_write(&file, OWN, 4, "update t set i=1");
    log = scan(&file, 2);
    assert_null(log.irreversible);
    assert_int_equal(log.head, 4 + HEADER_BYTES + 100);
    assert_int_equal(log.tail, tail);
    assert_int_equal(log.first, 3);
    assert_string_equal(log.name, UUID "-3");
    assert_false(mysql_binlog_is_closed(&log));
    assert_int_equal(scan(&file, 4).tail, 0);
    file.bytes[21] = 0;
    assert_true(mysql_binlog_is_closed(&log));
}

static void log_may_end_anywhere(void **state)
{
    struct file file = begin();
    const size_t tail = file.size;

    (void)state;
    add_write(&file, OWN, 3, NULL);
    add_write(&file, OWN, 4, "SAVEPOINT s");
    for (; file.size > MYSQL_BINLOG_HEADER_BYTES; file.size--) {
        const struct mysql_binlog log = scan(&file, 2);

        assert_null(log.irreversible);
        assert_int_equal(log.tail,
                         file.size >= tail + HEADER_BYTES + 42 ? tail : 0);
    }
}

static void only_known_changes_are_reversible(void **state)
{
    static const char *const statements[] = {
        "COMMIT", "ROLLBACK TO s", "CREATE TABLE u (i INT) START TRANSACTION",
        "DROP TEMPORARY TABLE u", "SELECT f()"};
    struct file file;

    (void)state;
    for (size_t i = 0; i < sizeof statements / sizeof statements[0]; i++) {
        file = begin();
        add_write(&file, OWN, 3, NULL);
        add_write(&file, OWN, 4, statements[i]);
        add_write(&file, OWN, 5, NULL);
        assert_irreversible(&file, "DDL");
    }
    file = begin();
    add_gtid(&file, OWN, 3);
    add_query(&file, "XA COMMIT X'78',X'',1");
    assert_irreversible(&file, "XA");
    file = begin();
    add_gtid(&file, OWN, 3);
    add(&file, COMPRESSED, 50);
    assert_irreversible(&file, "compressed");
}

static void the_agents_probe_is_reversible(void **state)
{
    struct file file = begin();

    (void)state;
    add_gtid(&file, OWN, 3);
    add_query(&file, "DROP TABLE IF EXISTS `mysql`.`hotwarm_nothing` "
                     "/* generated by server */");
    add_write(&file, OWN, 4, NULL);
    assert_null(scan(&file, 2).irreversible);
    assert_int_equal(scan(&file, 2).first, 3);
    add_gtid(&file, OWN, 5);
    add_query(&file,
              "DROP TABLE IF EXISTS `app`.`t` /* generated by server */");
    assert_non_null(scan(&file, 2).irreversible);
}

static void nothing_else_may_follow_the_tail(void **state)
{
    struct file file = begin(), rotated;

    (void)state;
    add_write(&file, OWN, 3, NULL);
    rotated = file;
    add(&rotated, ROTATE, 20);
    assert_irreversible(&rotated, "rotation");
    add_write(&file, OTHER, 4, NULL);
    assert_irreversible(&file, "another server's GTID");
}

static void encrypted_log_has_no_tail(void **state)
{
    struct file file = begin();

    (void)state;
    add_write(&file, OWN, 3, NULL);
    file.bytes[0] = 0xfd;
    assert_irreversible(&file, "encrypted");
    assert_int_equal(scan(&file, 2).tail, 0);
}

static int64_t last_commit_ms(const struct file *file, size_t size)
{
    return mysql_binlog_last_commit_ms(
        &(struct mysql_binlog){.bytes = file->bytes, .size = size});
}

static void last_commit_is_found_from_any_end(void **state)
{
    struct file file = {.bytes = "\376bin", .size = 4}, encrypted;
    size_t first, second;

    (void)state;
    add(&file, FORMAT, 100)[-HEADER_BYTES] = 9;
    encrypted = file;
    add(&file, XID, 8)[-HEADER_BYTES] = 1;
    first = file.size;
    add(&file, WRITE_ROWS, 200)[-HEADER_BYTES] = 9;
    add(&file, XID, 8)[-HEADER_BYTES] = 2;
    second = file.size;
    add(&file, ROTATE, 20)[-HEADER_BYTES] = 9;
    for (size_t size = MYSQL_BINLOG_HEADER_BYTES + 1; size <= file.size; size++)
        assert_int_equal(last_commit_ms(&file, size),
                         1000 * ((size >= first) + (size >= second)));
    add(&encrypted, MARIADB_ENCRYPTION, 17);
    assert_int_equal(last_commit_ms(&encrypted, encrypted.size), -1);
    file.bytes[0] = 0xfd;
    assert_int_equal(last_commit_ms(&file, file.size), -1);
}

/* Each author makes one write, with its own number. Returns the offset. */
static size_t add_author(struct file *file, unsigned char domain,
                         unsigned char number, struct position *history)
{
    const size_t at = file->size;
    unsigned char *body = add(file, MARIADB_GTID, 13);
    char author[POSITION_AUTHOR_BYTES];

    file->bytes[at + 5] = body[0] = number;
    body[8] = domain;
    snprintf(author, sizeof author, "%d-%d", domain, number);
    if (history != NULL)
        position_add(history, author, number);
    return at;
}

static void forgotten_authors_are_not_the_tail(void **state)
{
    struct file file = {.bytes = "\376bin", .size = 4};
    struct mysql_binlog log = {.bytes = file.bytes};
    struct position history = {0};
    size_t tail;

    (void)state;
    add(&file, FORMAT, 100);
    for (int i = 1; i < POSITION_AUTHORS + 4; i++)
        add_author(&file, 0, (unsigned char)i, &history);
    tail = add_author(&file, 0, 50, NULL);
    add_author(&file, 1, 51, &history);
    log.size = file.size;
    mysql_binlog_scan_mariadb(&log, &history);
    assert_int_equal(log.tail, tail);
}

static void only_probes_at_the_end_are_cut(void **state)
{
    static const char probe[] = MYSQL_BINLOG_MARIADB_PROBE;
    static const char *const statements[] = {probe, probe, "DROP VIEW v"};
    struct file file = begin();
    const size_t first = file.size;

    (void)state;
    for (size_t i = 0; i < sizeof statements / sizeof *statements; i++) {
        struct mysql_binlog log = {.bytes = file.bytes};

        add(&file, MARIADB_GTID, 19)[0] = (unsigned char)(i + 1);
        add_query(&file, statements[i]);
        log.size = file.size;
        mysql_binlog_scan_mariadb(&log, &(struct position){0});
        assert_int_equal(log.probes, statements[i] == probe ? first : 0);
        assert_int_equal(log.irreversible == NULL, statements[i] == probe);
    }
}

static void only_listed_statements_are_harmless(void **state)
{
    static const char *const harmless[] = {
        "FLUSH PRIVILEGES", "use `app`; flush\r\ntables t",
        "/* tool */ FLUSH STATUS", "use `a``; b`; ANALYZE TABLE t /* xid=7 */",
        "optimize /**/ tables`t`"};
    static const char *const others[] = {"",
                                         "BEGIN",
                                         "FLUSHED",
                                         "ANALYZE DELETE FROM t",
                                         "REPAIR TABLE t",
                                         "use `a``; FLUSH `; DROP TABLE t",
                                         "use `FLUSH TABLES",
                                         "/*! DROP TABLE */ flush",
                                         "/*M! DROP TABLE */ flush",
                                         "/*/ FLUSH */ DROP TABLE t",
                                         "/* FLUSH"};

    (void)state;
    for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++)
        assert_true(mysql_binlog_is_harmless(harmless[i]));
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_false(mysql_binlog_is_harmless(others[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tail_begins_after_the_history),
        cmocka_unit_test(log_may_end_anywhere),
        cmocka_unit_test(forgotten_authors_are_not_the_tail),
        cmocka_unit_test(only_known_changes_are_reversible),
        cmocka_unit_test(the_agents_probe_is_reversible),
        cmocka_unit_test(nothing_else_may_follow_the_tail),
        cmocka_unit_test(encrypted_log_has_no_tail),
        cmocka_unit_test(only_probes_at_the_end_are_cut),
        cmocka_unit_test(only_listed_statements_are_harmless),
        cmocka_unit_test(last_commit_is_found_from_any_end),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
