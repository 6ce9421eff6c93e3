/* A model of an address that moves between three nodes, with the agent's rosters.
 *
 *   address_model [--seeds N] [--first SEED] [--stop]
 *
 * Clients connect, send a FIN, close, or only wait. Nodes lose power, give up the address, or end
 * their sockets behind a packet filter. News are late, and packets to clients are lost. The rule:
 * every client whose socket is gone is told, unless it was younger than PROMISED_MS at a power cut.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agents/vip/roster.h"

enum {
    NODES = 3,
    CLIENTS = 400,
    PORT = 5432,
    TICK_MS = 5,
    DELAY_TICKS = 3, /* of news */
    SWEEP_TICKS = 10,
    CALM_TICKS = 2 * ROSTER_WAKES * SWEEP_TICKS,
    PROMISED_MS = 50,
    FAULTS = 6
};

struct client {
    bool waits, has_socket;
    unsigned losses; /* packets to it that will be lost */
    uint64_t since_ms;
};

static struct world {
    struct roster rosters[NODES];
    struct buf wire[NODES][DELAY_TICKS];
    struct client clients[CLIENTS]; /* by their ports */
    unsigned count, holder, ticks, random;
    bool filtered;
} world;

static unsigned long told;

static unsigned chance(unsigned among)
{
    return (unsigned)rand_r(&world.random) % among;
}

static uint64_t now_ms(void)
{
    return (uint64_t)world.ticks * TICK_MS;
}

/* --- the nodes: as agents/vip/custody.c uses a roster --- */

static bool is_open(const struct peer *peer, void *data)
{
    (void)data;
    return world.filtered || world.clients[peer->port].has_socket;
}

static void sweep(struct roster *roster)
{
    struct buf sleepers = {0};
    const struct peer *peers;

    for (unsigned i = 0; i < world.count; i++) {
        if (world.clients[i].has_socket)
            roster_found(roster,
                         &(struct peer){.port = (uint16_t)i, .own_port = PORT});
    }
    roster_sweep(roster, &sleepers);
    peers = (const void *)sleepers.data;
    for (size_t i = 0; i < sleepers.len / sizeof *peers; i++) {
        struct client *client = &world.clients[peers[i].port];

        if (client->losses > 0) {
            client->losses--;
        } else if (client->waits) {
            client->waits = false;
            told++;
        }
    }
    buf_free(&sleepers);
}

static void exchange(unsigned node)
{
    struct buf *news = &world.wire[node][world.ticks % DELAY_TICKS];

    for (unsigned i = 0; i < NODES && news->len > 0; i++) {
        if (i != node)
            roster_read(&world.rosters[i], cursor_make(news->data, news->len),
                        i == world.holder);
    }
    buf_reset(news);
    roster_write(&world.rosters[node], news, SIZE_MAX);
}

static void pass(unsigned ticks)
{
    struct roster *roster = &world.rosters[world.holder];

    while (ticks-- > 0) {
        world.ticks++;
        roster_settle(roster, now_ms(), is_open, NULL);
        if (!world.filtered && world.ticks % SWEEP_TICKS == 0)
            sweep(roster);
        for (unsigned i = 0; i < NODES; i++)
            exchange(i);
    }
}

/* --- clients and faults --- */

static void use_address(void)
{
    struct roster *roster = &world.rosters[world.holder];
    struct peer peer = {.port = (uint16_t)chance(CLIENTS / 4),
                        .own_port = PORT};
    struct client *client = &world.clients[peer.port];

    if (client->has_socket) {
        client->waits = client->has_socket = chance(2) == 0;
        roster_closing(roster, &peer, now_ms());
    } else if (world.count < CLIENTS) {
        peer.port = (uint16_t)world.count++;
        world.clients[peer.port] =
            (struct client){.waits = true,
                            .has_socket = true,
                            .losses = chance(ROSTER_WAKES),
                            .since_ms = now_ms()};
        roster_opening(roster, &peer, now_ms());
    }
}

static void forget_all(unsigned node)
{
    roster_free(&world.rosters[node]);
    roster_init(&world.rosters[node], sizeof(uint32_t));
    for (unsigned i = 0; i < DELAY_TICKS; i++)
        buf_free(&world.wire[node][i]);
}

static void reboot(unsigned node)
{
    forget_all(node);
    for (unsigned i = 0; i < NODES; i++)
        roster_repeat(&world.rosters[i]);
}

/* No client sees its socket end. */
static void end_sockets(bool power_cut)
{
    world.filtered = true;
    for (unsigned i = 0; i < world.count; i++) {
        struct client *client = &world.clients[i];

        client->has_socket = false;
        if (power_cut && now_ms() - client->since_ms < PROMISED_MS)
            client->waits = false;
    }
    if (power_cut) {
        reboot(world.holder);
    } else {
        pass(chance(SWEEP_TICKS));
        roster_settle(&world.rosters[world.holder], UINT64_MAX, is_open, NULL);
    }
    world.holder = chance(NODES);
    world.filtered = false;
    roster_inherit(&world.rosters[world.holder]);
}

/* What is wrong, or NULL. */
static const char *run(unsigned seed)
{
    for (unsigned i = 0; i < NODES; i++)
        forget_all(i);
    memset(world.clients, 0, sizeof world.clients);
    world.count = world.holder = world.ticks = 0;
    world.random = seed;
    for (unsigned fault = 0; fault < FAULTS; fault++) {
        for (unsigned i = DELAY_TICKS + 1 + chance(60); i > 0; i--) {
            use_address();
            pass(1);
        }
        if (fault + 1 < FAULTS && chance(3) == 0)
            reboot((world.holder + 1 + chance(NODES - 1)) % NODES);
        else
            end_sockets(chance(2) == 0);
    }
    pass(CALM_TICKS);
    for (unsigned i = 0; i < world.count; i++) {
        if (world.clients[i].waits)
            return "a client waits for ever";
    }
    /* Another node may keep a stale entry until it gets the address. */
    if (world.rosters[world.holder].entries.count > 0)
        return "the holder remembers a connection that has ended";
    return NULL;
}

/* It always stops at the first finding. */
int main(int argc, char **argv)
{
    unsigned long first = 1, seeds = 1;

    for (int i = 1; i + 1 < argc; i++) {
        if (strcmp(argv[i], "--seeds") == 0)
            seeds = strtoul(argv[i + 1], NULL, 10);
        else if (strcmp(argv[i], "--first") == 0)
            first = strtoul(argv[i + 1], NULL, 10);
    }
    for (unsigned long seed = first; seed < first + seeds; seed++) {
        const char *finding = run((unsigned)seed);

        if (finding != NULL) {
            printf("seed %lu: %s\n", seed, finding);
            return EXIT_FAILURE;
        }
    }
    printf("address model: %lu seeds, %lu clients told\n", seeds, told);
    return told > 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
