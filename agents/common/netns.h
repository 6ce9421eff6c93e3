/* netns: the calling thread's network namespace, by the names of ip-netns(8). */
#ifndef HOTWARM_AGENTS_COMMON_NETNS_H
#define HOTWARM_AGENTS_COMMON_NETNS_H

/* "" changes nothing. 0; ENOENT when there is none of that name; or errno. */
int netns_enter(const char *name);

/* The same, until netns_return, which is not needed after a failure. */
int netns_visit(const char *name, int *home);

/* The current one, or -1; netns_return takes either, and closes it. */
int netns_home(void);
void netns_return(int home);

#endif
