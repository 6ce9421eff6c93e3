#include "agents/database/order/config_secret.h"
#include "tests/unit/unit.h"

static void assert_shown(const char *line, const char *wanted)
{
    struct buf shown = {0};

    config_secret_hide(line, &shown);
    assert_string_equal(buf_text(&shown), wanted);
    buf_free(&shown);
}

static void a_secret_setting_keeps_only_its_name(void **state)
{
    (void)state;
    assert_shown("requirepass \"a b\"\r", "requirepass (hidden)");
    assert_shown("# MASTERAUTH old", "# MASTERAUTH (hidden)");
    assert_shown("tls-key-file-pass x", "tls-key-file-pass (hidden)");
    assert_shown("loose-s3-secret-key=x", "loose-s3-secret-key (hidden)");
    assert_shown("file_key_management_filekey = x",
                 "file_key_management_filekey (hidden)");
    assert_shown("ssl_passphrase_command = 'echo x'",
                 "ssl_passphrase_command (hidden)");
}

static void a_secret_within_a_value_is_cut_off(void **state)
{
    (void)state;
    assert_shown("app.link = 'host=a password=x port=1'",
                 "app.link = 'host=a password (hidden)");
    assert_shown("app.url = 'https://me:x@host/'",
                 "app.url = 'https://me (hidden)");
    assert_shown("curl -fsu me:x -T %p", "curl -fsu me (hidden)");
    assert_shown("curl --user 'me:x' -T %p", "curl --user 'me (hidden)");
    assert_shown("curl -ume:x -T %p", "curl -ume (hidden)");
    assert_shown("lftp -u me,x host", "lftp -u me (hidden)");
    assert_shown("azcopy cp %p 'https://host/%f?sp=cw&sig=x'",
                 "azcopy cp %p 'https://host/%f?sp=cw&sig (hidden)");
    assert_shown("openssl enc -aes256 -k x -in %p",
                 "openssl enc -aes256 -k (hidden)");
    assert_shown("SAS='sv=1&sig=x'; azcopy", "SAS='sv=1&sig (hidden)");
    assert_shown("zip -qP x /wal/%f.zip %p", "zip -qP (hidden)");
    assert_shown("smbclient //a/b --user=me%x",
                 "smbclient //a/b --user (hidden)");
    assert_shown("unzip -P x -p /wal/%f.zip", "unzip -P (hidden)");
    assert_shown("7za a -px /wal/%f.7z %p", "7za a -p (hidden)");
    assert_shown("smbclient //a/b -U me%x", "smbclient //a/b -U (hidden)");
    assert_shown("curl -H 'Authorization: Bearer x'",
                 "curl -H 'Authorization (hidden)");
    assert_shown("app.store = 'AccountName=a;AccountKey=x'",
                 "app.store = 'AccountName=a;AccountKey (hidden)");
    assert_shown("app.odbc = 'UID=a;PWD=x'", "app.odbc = 'UID=a;PWD (hidden)");
    assert_shown("user app on >x ~* +@all", "user app on (hidden)");
    assert_shown("user app on \">x y\"", "user app on (hidden)");
    assert_shown("rename-command CONFIG b840",
                 "rename-command CONFIG (hidden)");
    assert_shown("user default on #5e88 ~*", "user default on (hidden)");
    assert_shown("host a b all radius radiussecrets=x",
                 "host a b all radius radiussecrets (hidden)");
    assert_shown("unknown variable 'report_password=x'\nnext",
                 "unknown variable 'report_password (hidden)");
}

static void other_lines_stay(void **state)
{
    static const char *const lines[] = {
        "",
        "user = mysql # the server's",
        "ssl_key = /etc/ssl/server.key # renewed",
        "rename-command KEYS \"\"",
        "password_encryption = md5",
        "innodb_force_primary_key = ON",
        "archive_command = 'pgbackrest --pg1-path=\"$PWD\" archive-push %p'",
        "archive_command = 'sudo -u backup rsync -u %p vault:wal/'",
        "archive_command = 'mkdir -p /wal && gzip -k %p'",
        "archive_command = 'gzip -k %p && scp -P 2222 %p.gz vault:'",
        "host all all 10.0.0.0/8 password",
        "app.url = 'https://host:8443/path'"};

    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
        assert_shown(lines[i], lines[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_secret_setting_keeps_only_its_name),
        cmocka_unit_test(a_secret_within_a_value_is_cut_off),
        cmocka_unit_test(other_lines_stay),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
