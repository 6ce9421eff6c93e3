/* trial_login: whether a new client can work after a change of the configuration. */
#ifndef HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_TRIAL_LOGIN_H
#define HOTWARM_AGENTS_DATABASE_MYSQL_COMMANDS_TRIAL_LOGIN_H

/* The `log_in` of config_task.h, whose context is the session. */
void mysql_trial_login_run(void *context, const char *const *words);

#endif
