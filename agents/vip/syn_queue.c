#include "agents/vip/syn_queue.h"

#include <linux/ip.h>
#include <netinet/in.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

/* "More fragments", and the offset. */
enum { FRAGMENT_BITS = 0x3fff };

struct syn_queue_entry {
    struct table_item item;
    TAILQ_ENTRY(syn_queue_entry) order;
    struct peer peer;
    uint64_t since_ms;
    size_t len;
    uint8_t packet[SYN_QUEUE_BYTES];
};

/* --- the packet --- */

/* Where its parts begin. The destination follows the source in both versions. */
struct layout {
    size_t hops, source, tcp, end;
};

/* False: it is no unfragmented TCP packet. */
static bool find_layout(int family, const uint8_t *packet, size_t len,
                        struct layout *at)
{
    struct ip6_hdr six;
    struct iphdr four;

    if (len < sizeof four + sizeof(struct tcphdr))
        return false;
    if (family == AF_INET) {
        memcpy(&four, packet, sizeof four);
        *at = (struct layout){offsetof(struct iphdr, ttl),
                              offsetof(struct iphdr, saddr),
                              (size_t)four.ihl * 4, ntohs(four.tot_len)};
        return four.version == 4 && at->tcp >= sizeof four &&
               four.protocol == IPPROTO_TCP &&
               (ntohs(four.frag_off) & FRAGMENT_BITS) == 0;
    }
    memcpy(&six, packet, sizeof six);
    *at = (struct layout){offsetof(struct ip6_hdr, ip6_hlim),
                          offsetof(struct ip6_hdr, ip6_src), sizeof six,
                          sizeof six + ntohs(six.ip6_plen)};
    return packet[0] >> 4 == 6 && six.ip6_nxt == IPPROTO_TCP;
}

/* A client that has the address itself as its source cannot be reached from another node. */
static bool find_client(const struct ip *ip, const uint8_t *packet, size_t len,
                        struct layout *at, struct peer *peer)
{
    const size_t host_len = ip_len(ip);
    struct tcphdr tcp;

    if (!find_layout(ip->family, packet, len, at) || at->end > len ||
        at->end > SYN_QUEUE_BYTES || at->tcp + sizeof tcp > at->end)
        return false;
    memcpy(&tcp, packet + at->tcp, sizeof tcp);
    *peer = (struct peer){.port = ntohs(tcp.th_sport),
                          .own_port = ntohs(tcp.th_dport)};
    memcpy(peer->host, packet + at->source, host_len);
    return (tcp.th_flags & (TH_SYN | TH_ACK | TH_FIN | TH_RST)) == TH_SYN &&
           at->tcp + (size_t)tcp.th_off * 4 == at->end &&
           packet[at->hops] > 1 &&
           memcmp(packet + at->source + host_len, ip->bytes, host_len) == 0 &&
           memcmp(peer->host, ip->bytes, host_len) != 0;
}

/* A sender on the same machine leaves the TCP checksum to hardware that the packet never passes. */
static void prepare_next_hop(const struct ip *ip, uint8_t *packet,
                             const struct layout *at)
{
    const size_t tcp_len = at->end - at->tcp;

    packet[at->hops]--;
    if (ip->family == AF_INET)
        ip_put_checksum(packet, at->tcp, offsetof(struct iphdr, check), 0);
    ip_put_checksum(packet + at->tcp, tcp_len, offsetof(struct tcphdr, th_sum),
                    ip_sum(packet + at->source, 2 * ip_len(ip)) + IPPROTO_TCP +
                        (uint32_t)tcp_len);
}

/* --- the queue --- */

static void forget(struct syn_queue *queue, struct syn_queue_entry *entry)
{
    TAILQ_REMOVE(&queue->oldest_first, entry, order);
    table_remove(&queue->entries, &entry->item);
    free(entry);
}

/* Returns the oldest that is left, or NULL. */
static struct syn_queue_entry *trim(struct syn_queue *queue, uint64_t now_ms,
                                    size_t most)
{
    struct syn_queue_entry *entry = TAILQ_FIRST(&queue->oldest_first), *after;

    for (; entry != NULL && (queue->entries.count > most ||
                             now_ms - entry->since_ms > SYN_QUEUE_MS);
         entry = after) {
        after = TAILQ_NEXT(entry, order);
        forget(queue, entry);
    }
    return entry;
}

void syn_queue_init(struct syn_queue *queue, const struct ip *ip)
{
    *queue = (struct syn_queue){.ip = *ip};
    TAILQ_INIT(&queue->oldest_first);
}

void syn_queue_free(struct syn_queue *queue)
{
    trim(queue, 0, 0);
    table_free(&queue->entries);
}

void syn_queue_add(struct syn_queue *queue, const uint8_t *packet, size_t len,
                   uint64_t now_ms)
{
    struct syn_queue_entry *entry;
    struct layout at;
    struct peer peer;

    if (!find_client(&queue->ip, packet, len, &at, &peer))
        return;
    syn_queue_drop(queue, &peer);
    trim(queue, now_ms, SYN_QUEUE_MAX - 1);
    entry = malloc(sizeof *entry);
    if (entry == NULL)
        return;
    *entry = (struct syn_queue_entry){
        .item = {.key = (const uint8_t *)&entry->peer, .key_len = sizeof peer},
        .peer = peer,
        .since_ms = now_ms,
        .len = at.end};
    memcpy(entry->packet, packet, at.end);
    prepare_next_hop(&queue->ip, entry->packet, &at);
    table_add(&queue->entries, &entry->item);
    TAILQ_INSERT_TAIL(&queue->oldest_first, entry, order);
}

void syn_queue_drop(struct syn_queue *queue, const struct peer *peer)
{
    struct syn_queue_entry *entry =
        (void *)table_find(&queue->entries, peer, sizeof *peer);

    if (entry != NULL)
        forget(queue, entry);
}

size_t syn_queue_take(struct syn_queue *queue, uint64_t now_ms,
                      uint8_t packet[SYN_QUEUE_BYTES])
{
    struct syn_queue_entry *entry = trim(queue, now_ms, SYN_QUEUE_MAX);

    if (entry == NULL)
        return 0;
    const size_t len = entry->len;

    memcpy(packet, entry->packet, len);
    forget(queue, entry);
    return len;
}
