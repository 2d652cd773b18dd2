#include "cli/gateway-local/process.h"

#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/json/json.h"

enum {
	EXIT_NOT_STARTED = 127,
	EXIT_SIGNALLED = 128,
};

pid_t process_start(const char *const *argv, const struct json *env)
{
	const pid_t pid = fork();
	sigset_t none;

	if (pid != 0)
		return pid;
	(void)prctl(PR_SET_PDEATHSIG, SIGINT);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	json_foreach (variable, env)
		(void)setenv(json_key(variable), json_str(variable), 0);
	(void)execv(argv[0], (char *const *)(uintptr_t)argv);
	(void)fprintf(stderr, "gateway: %s: %s\n", argv[0], strerrordesc_np(errno));
	_exit(EXIT_NOT_STARTED);
}

int process_exit_status(int status)
{
	return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNALLED + WTERMSIG(status);
}

int process_run(const char *const *argv)
{
	const pid_t pid = process_start(argv, NULL);
	int status;

	if (pid < 0 || waitpid(pid, &status, 0) != pid)
		return EXIT_FAILURE;
	return process_exit_status(status);
}
