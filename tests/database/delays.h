/* delays: the model's scenarios with a delayed standby. */
#ifndef HOTWARM_TESTS_DATABASE_DELAYS_H
#define HOTWARM_TESTS_DATABASE_DELAYS_H

/* For a cluster that is well. Returns the broken rule, or NULL. Faults and delays have ended afterwards. */
const char *delays_try(void);

#endif
