/* link: how an action reaches the other site.
 *
 * WHAT
 *   While site_nodes is set, each node runs hotwarm-link (hotwarm_site.h). All traffic between the
 *   sites passes through it, on site_port:
 *
 *      server --TCP--.                                    .--TCP--> server, or its copy_port
 *                     hotwarm-link ==TLS==> hotwarm-link
 *      link_ask -----'                                    '--> hotwarm-site --> link_answer.h
 *
 *   It goes to the other site's leader, which is its promoted node. A tunnel ends when another
 *   node becomes the leader. database_address and database_port of SITE_NODE lead to that node's
 *   server, which sees LINK_SOURCE.
 *
 *   Connections are made in advance. So a question takes one round trip, and a tunnel only those
 *   of the server's own protocol.
 */
#ifndef HOTWARM_AGENTS_DATABASE_SITE_LINK_H
#define HOTWARM_AGENTS_DATABASE_SITE_LINK_H

#include "agents/database/runtime/cluster_secret.h"
#include "agents/database/site/link_protocol.h"
#include "lib/ocf.h"

#define LINK_ASK_COPY "copy "

bool link_is_set(const struct ocf *ocf);

/* Of site_standby. */
#define LINK_NEEDS_NODES "needs site_nodes, the nodes of the active site"

/*
 * For ocf_agent.clash. Only validate-all refuses a site parameter that lacks
 * the one it needs.
 */
const char *link_clash(const struct ocf *ocf, size_t *param);

/* A password that both sites know, as cluster_secret makes it. False: the secret's file is bad, and
 * what was made from it before should stay in use. */
bool link_password(const struct ocf *ocf, char *text, size_t size);

/* A text that changes with the secret, and is quicker to get. False likewise, with "". */
bool link_secret_identify(const struct ocf *ocf,
                          char id[CLUSTER_SECRET_ID_BYTES]);

/* Returns `why` that file is bad; "": it is good. */
const char *link_secret_fault(const struct ocf *ocf, char why[LINK_WHY_BYTES]);

/* Asks the leader, or any node if there is none. 0; or errno and `why`, and that node may still act
 * on the question. A site that is known to be silent fails at once. */
int link_ask(const struct ocf *ocf, const char *question, char *answer,
             size_t size, uint64_t until_ms, char why[LINK_WHY_BYTES]);

/* The same for one of the other nodes there. */
int link_ask_follower(const struct ocf *ocf, const char *question, char *answer,
                      size_t size, uint64_t until_ms, char why[LINK_WHY_BYTES]);

/* The leader's tenure (link_protocol.h), if it waits for link_admit; else 0. */
uint64_t link_new_tenure(const struct ocf *ocf, uint64_t until_ms);

/* Opens LINK_TO_ADMITTED for the rest of that tenure. If it has not ended, all tunnels since
 * link_new_tenure have led to its leader. After a failure, it still waits. */
void link_admit(const struct ocf *ocf, uint64_t tenure, uint64_t until_ms);

#endif
