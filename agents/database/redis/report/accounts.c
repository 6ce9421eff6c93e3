#include "agents/database/redis/report/accounts.h"

#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agents/common/library.h"
#include "agents/database/redis/server/paths.h"

static struct {
    void *handle;
    LIBRARY_MEMBER(SHA256)
} library;

static const struct library_function functions[] = {
    LIBRARY_FUNCTION(SHA256){0}};

static const char *const agents[] = {"hotwarm-agent", "hotwarm-standby-*",
                                     NULL};

struct saved {
    struct buf lines; /* "\nuser NAME RULE RULE " for each user */
    size_t count;     /* of users other than the agent's */
    bool in_aclfile;  /* which knows no quotes */
    bool unhashed;    /* a password is missing from `lines` */
};

/* Adds the password as ACL LIST shows it. */
static void add_hash(struct saved *saved, const char *password)
{
    unsigned char digest[SHA256_DIGEST_LENGTH];
    char why[256];

    if (library.handle == NULL)
        library.handle =
            library_open(LIBRARY_CRYPTO, "", functions, why, sizeof why);
    saved->unhashed |= library.handle == NULL;
    if (library.handle == NULL)
        return;
    library.SHA256((const unsigned char *)password, strlen(password), digest);
    buf_printf(&saved->lines, "#");
    for (size_t i = 0; i < sizeof digest; i++)
        buf_printf(&saved->lines, "%02x", digest[i]);
    buf_printf(&saved->lines, " ");
}

static bool next_word(const char **at, bool unquoted,
                      char word[REDIS_SETTING_BYTES])
{
    if (!unquoted)
        return redis_config_next_argument(at, word, REDIS_SETTING_BYTES);
    *at += strspn(*at, " \t\r");
    const size_t len = strcspn(*at, " \t\r\n");

    snprintf(word, REDIS_SETTING_BYTES, "%.*s", (int)len, *at);
    *at += len;
    return len > 0;
}

static void add_saved(void *context, const char *directive, const char *rest)
{
    struct saved *saved = context;
    char word[REDIS_SETTING_BYTES];

    if (strcasecmp(directive, "user") != 0 ||
        !next_word(&rest, saved->in_aclfile, word))
        return;
    saved->count += !settings_match(agents, word);
    buf_printf(&saved->lines, "\nuser %s ", word);
    while (next_word(&rest, saved->in_aclfile, word)) {
        if (*word == '>')
            add_hash(saved, word + 1);
        else
            buf_printf(&saved->lines, "%s ", word);
    }
    explicit_bzero(word, sizeof word);
}

/* `config` was read from `main_file`. */
static bool read_users(const char *main_file, const struct redis_config *config,
                       struct saved *saved)
{
    const char *file = config->values[REDIS_SET_ACLFILE];
    char path[REDIS_PATH_BYTES], why[REDIS_CONFIG_WHY_BYTES];

    saved->in_aclfile = *file != '\0';
    redis_config_path(config, file, path, sizeof path);
    return redis_config_each(saved->in_aclfile ? path : main_file, config->uid,
                             add_saved, saved, why) == 0;
}

static bool read_saved(const struct redis_session *redis, struct saved *saved)
{
    return read_users(redis_paths_config(redis->ocf), &redis->config, saved);
}

/* Copies that user's line, without its first newline. It stays empty if there is none. */
static void find_line(struct saved *saved, const char *name, struct buf *line)
{
    char lead[REDIS_SETTING_BYTES + 8];

    snprintf(lead, sizeof lead, "\nuser %s ", name);
    const char *found = strstr(buf_text(&saved->lines), lead);

    buf_reset(line);
    if (found != NULL)
        buf_printf(line, "%.*s", (int)strcspn(found + 1, "\n"), found + 1);
}

static bool loses_login(const char *running, const char *line, bool unhashed)
{
    char hash[2 * SHA256_DIGEST_LENGTH + 3];

    for (const char *at = running; !unhashed && (at = strstr(at, " #")) != NULL;
         at++) {
        snprintf(hash, sizeof hash, "%s", at);
        if (strstr(line, hash) == NULL)
            return true;
    }
    return strstr(running, " off ") != NULL &&
           strcasestr(line, " on ") != NULL &&
           strcasestr(line, " off ") == NULL;
}

/* The words' order does not count, because Redis 7.0 lists commands in a random one. Nor does the flag
 * that the rule "reset" adds. */
static uint64_t hash_rules(const char *rules)
{
    static const char flag[] = "sanitize-payload";
    uint64_t sum = 0;

    for (size_t len; *(rules += strspn(rules, " ()")) != '\0'; rules += len) {
        uint64_t hash = UINT64_C(0xcbf29ce484222325);

        len = strcspn(rules, " ()");
        for (size_t i = 0; i < len; i++) /* FNV-1a */
            hash = (hash ^ (uint8_t)rules[i]) * UINT64_C(0x100000001b3);
        if (len != strlen(flag) || strncmp(rules, flag, len) != 0)
            sum += hash * hash;
    }
    return sum;
}

/* Without a line, the user default follows requirepass. */
static void follow_user(const struct redis_session *redis, const char *name,
                        const char *running, struct buf *line,
                        struct settings *settings)
{
    const char *configured = line->len == 0 && strcmp(name, "default") == 0
                                 ? redis->config.values[REDIS_SET_REQUIREPASS]
                                 : buf_text(line);

    settings_add_account(settings, name, hash_rules(running),
                         hash_rules(configured));
}

/* The users that only the files have. `names` are the server's, with blanks between them. */
static void follow_absent(const struct redis_session *redis,
                          struct saved *saved, const char *names,
                          struct settings *settings)
{
    struct buf present = {0}, word = {0}, line = {0};
    char name[256];

    buf_printf(&present, " %s ", names);
    for (const char *at = buf_text(&saved->lines);
         at != NULL && sscanf(at, " user %255s", name) == 1;
         at = strchr(at + 1, '\n')) {
        buf_reset(&word);
        buf_printf(&word, " %s ", name);
        if (settings_match(agents, name) ||
            strstr(buf_text(&present), buf_text(&word)) != NULL)
            continue;
        find_line(saved, name, &line);
        follow_user(redis, name, "", &line, settings);
    }
    buf_free(&present);
    buf_free(&word);
    buf_free(&line);
}

void redis_accounts_describe(const struct redis_session *redis,
                             struct settings *settings)
{
    const struct redisReply *users = REDIS_COMMAND(redis->conn, "ACL", "LIST");
    struct buf names = {0}, line = {0};
    struct saved saved = {.count = 0};
    char name[256];
    bool verbatim = true;
    size_t count = 0;

    if (users == NULL)
        return;
    const bool known = read_saved(redis, &saved);

    for (size_t i = 0; i < users->elements; i++) {
        const char *running = users->element[i]->str;

        if (running == NULL || sscanf(running, "user %255s", name) != 1 ||
            settings_match(agents, name))
            continue;
        buf_printf(&names, "%s%s", count++ > 0 ? " " : "", name);
        find_line(&saved, name, &line);
        verbatim &= line.len == strlen(running) + 1 &&
                    strncmp(buf_text(&line), running, line.len - 1) == 0;
        if (known && (line.len > 0 ? loses_login(running, buf_text(&line),
                                                 saved.unhashed)
                                   : strcmp(name, "default") != 0))
            settings_add_unsaved_account(settings, name);
        if (known)
            follow_user(redis, name, running, &line, settings);
    }
    if (known)
        follow_absent(redis, &saved, buf_text(&names), settings);
    /* CONFIG REWRITE respells the users, and adds the agent's. A restart would change nothing then. */
    if (verbatim && count == saved.count && !saved.in_aclfile)
        settings_note_applied(redis->ocf, "user");
    settings_add(settings, "accounts", buf_text(&names), true);
    buf_free(&names);
    buf_free(&line);
    buf_free(&saved.lines);
}

bool redis_accounts_find_missing(const struct redis_session *redis,
                                 char name[REDIS_SETTING_BYTES])
{
    const struct redisReply *users = REDIS_COMMAND(redis->conn, "ACL", "USERS");
    struct saved saved = {.count = 0};
    struct buf line = {0};
    const bool known = users != NULL && read_saved(redis, &saved);

    *name = '\0';
    for (size_t i = 0; known && i < users->elements; i++) {
        const char *user = users->element[i]->str;

        if (user == NULL || settings_match(agents, user))
            continue;
        find_line(&saved, user, &line);
        if (line.len == 0 && strcmp(user, "default") != 0)
            snprintf(name, REDIS_SETTING_BYTES, "%s", user);
    }
    buf_free(&line);
    buf_free(&saved.lines);
    return *name != '\0';
}

void redis_accounts_list_lost(const struct redis_session *redis,
                              const char *path,
                              const struct redis_config *config,
                              struct buf *names)
{
    const struct redisReply *users = REDIS_COMMAND(redis->conn, "ACL", "LIST");
    struct saved saved = {.count = 0};
    struct buf line = {0};
    char name[256];
    const bool known = users != NULL && read_users(path, config, &saved);

    for (size_t i = 0; known && i < users->elements; i++) {
        const char *running = users->element[i]->str;

        if (running == NULL || sscanf(running, "user %255s", name) != 1 ||
            settings_match(agents, name))
            continue;
        find_line(&saved, name, &line);
        /* Without a line, the user default gets requirepass. Beside an aclfile, it gets no password. */
        if (line.len == 0 &&
            (strcmp(name, "default") != 0 ||
             (saved.in_aclfile && strstr(running, " on nopass ") == NULL)))
            buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
    buf_free(&line);
    buf_free(&saved.lines);
}

void redis_accounts_list_without_channels(const struct redis_session *redis,
                                          struct buf *names)
{
    struct saved saved = {.count = 0};
    char name[256];

    read_saved(redis, &saved);
    for (char *rest = buf_text(&saved.lines), *line;
         (line = strsep(&rest, "\n")) != NULL;) {
        if (sscanf(line, "user %255s", name) == 1 &&
            !settings_match(agents, name) && strstr(line, " &") == NULL &&
            strcasestr(line, " allchannels ") == NULL &&
            strcasestr(line, " resetchannels ") == NULL)
            buf_printf(names, "%s%s", names->len > 0 ? ", " : "", name);
    }
    buf_free(&saved.lines);
}
