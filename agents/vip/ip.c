#include "agents/vip/ip.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

bool ip_parse(const char *text, struct ip *ip)
{
    memset(ip, 0, sizeof *ip);
    ip->family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET;
    if (inet_pton(ip->family, text, ip->bytes) == 1)
        return true;
    memset(ip, 0, sizeof *ip);
    return false;
}

bool ip_parse_host(const char *text, struct ip *ip)
{
    static const uint8_t any[IP_BYTES];
    bool good = ip_parse(text, ip) && memcmp(ip->bytes, any, ip_len(ip)) != 0;

    /* Of IPv4, 224 to 239 is multicast, and 255.255.255.255 is everybody. Some
     * networks do use 240 and above. */
    if (good)
        good = ip->family == AF_INET
                   ? ip->bytes[0] != 0 && (ip->bytes[0] & 0xf0) != 0xe0 &&
                         memcmp(ip->bytes, "\xff\xff\xff\xff", 4) != 0
                   : ip->bytes[0] != 0xff;
    return good;
}

bool ip_parse_list(const char *text, struct ip *ips, size_t max, size_t *count)
{
    char one[IP_TEXT];

    for (*count = 0;; text += strlen(one)) {
        text += strspn(text, " ,");
        size_t len = strcspn(text, " ,");
        if (len == 0)
            return true;
        if (*count == max || len >= sizeof one)
            return false;
        memcpy(one, text, len);
        one[len] = '\0';
        if (!ip_parse_host(one, &ips[(*count)++]))
            return false;
    }
}

bool ip_parse_prefix(const char *text, unsigned *prefix, bool *dotted)
{
    unsigned part[4];
    uint32_t mask = 0;
    char more;

    *dotted = strchr(text, '.') != NULL;
    if (text[strspn(text, "0123456789.")] != '\0')
        return false; /* sscanf takes blanks and signs */
    if (!*dotted)
        return sscanf(text, "%3u%c", prefix, &more) == 1 && *prefix >= 1 &&
               *prefix <= 128;
    if (sscanf(text, "%3u.%3u.%3u.%3u%c", &part[0], &part[1], &part[2],
               &part[3], &more) != 4)
        return false;
    for (size_t i = 0; i < 4; i++) {
        if (part[i] > 255)
            return false;
        mask = mask << 8 | part[i];
    }
    *prefix = (unsigned)__builtin_popcount(mask);
    /* Ones, and behind them zeros only. */
    return mask != 0 && (~mask & (~mask + 1)) == 0;
}

const char *ip_text(const struct ip *ip, char text[IP_TEXT])
{
    if (inet_ntop(ip->family, ip->bytes, text, IP_TEXT) == NULL)
        text[0] = '\0';
    return text;
}

size_t ip_len(const struct ip *ip)
{
    return ip->family == AF_INET ? 4 : 16;
}

bool ip_equal(const struct ip *a, const struct ip *b)
{
    return a->family == b->family && memcmp(a->bytes, b->bytes, ip_len(a)) == 0;
}

bool ip_is_link_local(const struct ip *ip)
{
    return ip->family == AF_INET6 && ip->bytes[0] == 0xfe &&
           (ip->bytes[1] & 0xc0) == 0x80;
}

bool ip_is_loopback(const struct ip *ip)
{
    return ip->family == AF_INET && ip->bytes[0] == 127;
}

void ip_host_bits(struct ip *ip, unsigned prefix, bool set)
{
    for (unsigned bit = prefix; bit < ip_len(ip) * 8; bit++) {
        uint8_t mask = (uint8_t)(0x80 >> (bit % 8));
        if (set)
            ip->bytes[bit / 8] |= mask;
        else
            ip->bytes[bit / 8] &= (uint8_t)~mask;
    }
}

uint32_t ip_sum(const uint8_t *bytes, size_t len)
{
    uint32_t sum = 0;

    for (size_t i = 0; i < len; i++)
        sum += (uint32_t)bytes[i] << (i % 2 == 0 ? 8 : 0);
    return sum;
}

void ip_put_checksum(uint8_t *bytes, size_t len, size_t at, uint32_t sum)
{
    bytes[at] = bytes[at + 1] = 0;
    sum += ip_sum(bytes, len);
    while (sum > UINT16_MAX)
        sum = (sum & UINT16_MAX) + (sum >> 16);
    bytes[at] = (uint8_t)(~sum >> 8);
    bytes[at + 1] = (uint8_t)~sum;
}
