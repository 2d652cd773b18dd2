/* portal-launcher NGINX ARGUMENT...: runs the portal's nginx, and stops it gracefully.
 *
 * Kubernetes sends SIGTERM while its proxies still route to the pod, and nginx would drop all
 * connections at once. A preStop hook cannot help: the image has no shell, and Kubernetes has the
 * action `sleep` only since 1.30. */
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "portal/server/nginx_lock.h"

enum {
	ACCEPT_S = 5, /* how long nginx accepts connections after SIGTERM */
	EXIT_SIGNALLED = 128,
};

[[noreturn]] static void fail(const char *what)
{
	perror(what);
	_exit(1);
}

int main(int argc, char **argv)
{
	sigset_t awaited;
	sigset_t original;
	int status = 0;

	if (argc < 2) {
		(void)fputs("usage: portal-launcher NGINX ARGUMENT...\n", stderr);
		return 2;
	}
	if (!nginx_lock_take())
		fail("portal-launcher: cannot lock /run/portal");
	(void)sigemptyset(&awaited);
	(void)sigaddset(&awaited, SIGTERM);
	(void)sigaddset(&awaited, SIGCHLD);
	(void)sigprocmask(SIG_BLOCK, &awaited, &original);

	const pid_t nginx = fork();

	if (nginx < 0)
		fail("portal-launcher: cannot start nginx");
	if (nginx == 0) {
		(void)sigprocmask(SIG_SETMASK, &original, NULL);
		(void)execv(argv[1], argv + 1);
		fail(argv[1]);
	}
	while (waitpid(nginx, &status, WNOHANG) == 0)
		if (sigwaitinfo(&awaited, NULL) == SIGTERM) {
			(void)sleep(ACCEPT_S);
			(void)kill(nginx, SIGQUIT); /* finishes the requests in progress */
		}
	return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_SIGNALLED + WTERMSIG(status);
}
