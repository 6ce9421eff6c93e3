/* ip: an IPv4 or IPv6 address as a value.
 *
 * WHAT
 *   Addresses are compared as bytes, never as text: 10.0.0.1 is no part of
 *   10.0.0.10, and fd00::1 is fd00:0::0001.
 */
#ifndef HOTWARM_AGENTS_IP_H
#define HOTWARM_AGENTS_IP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { IP_BYTES = 16, IP_TEXT = 46 };

struct ip {
    int family; /* AF_INET, AF_INET6 */
    uint8_t bytes[IP_BYTES];
};

/* One TCP connection of an address. Compared as bytes: the rest of `host` is zero. */
struct peer {
    uint8_t host[IP_BYTES];
    uint16_t port, own_port;
};

/* False, with *ip zeroed, when `text` is none; an IPv4 address has four numbers. */
bool ip_parse(const char *text, struct ip *ip);

/* As ip_parse, and one host on a network may have it: not any, not multicast. */
bool ip_parse_host(const char *text, struct ip *ip);

/* Addresses between blanks and commas, at most `max`. False when one is none, or
 * there are more. */
bool ip_parse_list(const char *text, struct ip *ips, size_t max, size_t *count);

/* The length of a network's prefix, as 24 or as the IPv4 netmask 255.255.255.0;
 * *dotted says which. False when it is neither. */
bool ip_parse_prefix(const char *text, unsigned *prefix, bool *dotted);

/* As it is usually written. Returns `text`. */
const char *ip_text(const struct ip *ip, char text[IP_TEXT]);

/* 4 or 16 bytes. */
size_t ip_len(const struct ip *ip);

bool ip_equal(const struct ip *a, const struct ip *b);

/* fe80::/10: means something on one link only. */
bool ip_is_link_local(const struct ip *ip);

/* 127.0.0.0/8, of which each node has its own. */
bool ip_is_loopback(const struct ip *ip);

/* Sets all bits behind the first `prefix`, or clears them. */
void ip_host_bits(struct ip *ip, unsigned prefix, bool set);

/* The sum of 16-bit words from which an Internet checksum is made. */
uint32_t ip_sum(const uint8_t *bytes, size_t len);

/* Writes the checksum of these bytes into them, `at` that offset. `sum` is that of a pseudo-header, or 0. */
void ip_put_checksum(uint8_t *bytes, size_t len, size_t at, uint32_t sum);

#endif
