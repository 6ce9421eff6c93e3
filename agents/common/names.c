#include "agents/common/names.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <limits.h>
#include <string.h>

enum { GROUP_MAX = 64 };

bool names_is_name(const char *text, const char *others, size_t limit)
{
    size_t len = strlen(text);

    if (len == 0 || len > limit || !isalnum((unsigned char)text[0]))
        return false;
    for (size_t i = 0; i < len; i++) {
        if (!isalnum((unsigned char)text[i]) && strchr(others, text[i]) == NULL)
            return false;
    }
    return true;
}

bool names_is_group(const char *text)
{
    return names_is_name(text, "-_.", GROUP_MAX);
}

bool names_is_database(const char *text)
{
    size_t len = strlen(text);

    return text[0] != '.' && strcspn(text, "/ :") == len &&
           (len < 6 || strcmp(text + len - 6, "-clone") != 0);
}

bool names_is_ip(const char *text)
{
    unsigned char address[sizeof(struct in6_addr)];

    return inet_pton(AF_INET, text, address) == 1 ||
           inet_pton(AF_INET6, text, address) == 1;
}

bool names_is_path(const char *text)
{
    if (text[0] != '/' || strlen(text) >= PATH_MAX)
        return false;
    for (; *text != '\0'; text++) {
        if ((unsigned char)*text < 0x20 || *text == 0x7f)
            return false;
    }
    return true;
}
