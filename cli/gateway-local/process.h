/* The programs that gateway-local starts. */
#ifndef CLI_GATEWAY_LOCAL_PROCESS_H
#define CLI_GATEWAY_LOCAL_PROCESS_H

#include <sys/types.h>

struct json;

/* Starts a program and returns its pid, or -1. argv ends with NULL. env is NULL or an object of
 * variables, which do not override those that are already set. The child gets SIGINT if this
 * process dies. */
pid_t process_start(const char *const *argv, const struct json *env);

/* Converts a status from waitpid to an exit status, as a shell does. */
int process_exit_status(int status);

/* Starts a program, and returns its exit status. */
int process_run(const char *const *argv);

#endif
