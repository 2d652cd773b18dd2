/* The programs that gateway-local starts. */
#ifndef CLI_GATEWAY_LOCAL_PROCESS_H
#define CLI_GATEWAY_LOCAL_PROCESS_H

#include <sys/types.h>

struct json;

/* argv ends with NULL. env: an object of variables for those that are not set already, or NULL. The
 * process gets SIGINT if this one dies. Returns -1 if it cannot be started. */
pid_t process_start(const char *const *argv, const struct json *env);

/* Of a status from waitpid, as a shell reports it. */
int process_exit_status(int status);

/* Starts a program, and returns its exit status. */
int process_run(const char *const *argv);

#endif
