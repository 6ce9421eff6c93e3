/* marks: what the replica's agent and the tool tell each other through the CIB. */
#ifndef HOTWARM_AGENTS_REPLICA_MARKS_H
#define HOTWARM_AGENTS_REPLICA_MARKS_H

/* Begins the node attribute hotwarm-GROUP-why, before the names of parameters. */
#define MARKS_PENDING "a restart is pending for: "

/* A meta attribute of the clone, while `hotwarm nodes` runs: the ids of the nodes that are to lose
 * their votes, each between two commas. */
#define MARKS_DEPARTED "hotwarm-departed"

#endif
