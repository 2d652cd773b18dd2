#include "gateway/launcher/companion.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "gateway/launcher/settings.h"
#include "gateway/shared/memory.h"

enum {
	AGAIN_MS = 5000,
	LAST_MS = 4000, /* more than it tries to publish for */
	POLL_MS = 10,
};

void companion_prepare(const struct settings *s)
{
	char text[16];
	int fd;

	(void)unsetenv(WINDOW_FD_VARIABLE);
	if (!s->quotas_url || !s->replicas || s->quiet)
		return;
	fd = memfd_create("counters", 0);
	(void)snprintf(text, sizeof(text), "%d", fd);
	if (fd < 0 || setenv(WINDOW_FD_VARIABLE, text, 1) != 0)
		(void)fprintf(stderr, "gateway: quotas are not stored: memfd_create: %s\n",
			strerrordesc_np(errno));
}

void companion_init(struct companion *c, const struct settings *s)
{
	c->settings = s;
	c->processes[COMPANION_USAGE] = (struct companion_process){ .name = "gateway-usage",
		.argument = s->run_dir,
		.start_ms = s->usage_url && !s->quiet ? 0 : -1 };
	c->processes[COMPANION_QUOTAS] = (struct companion_process){
		.name = "gateway-quotas", .argument = s->replicas_key, .start_ms = -1
	};
}

[[noreturn]] static void become(const struct settings *s, const struct companion_process *p)
{
	char *const argv[] = { strdup(p->name), strdup(p->argument), NULL };

	(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
	(void)execv(s->usage_program, argv);
	(void)fprintf(stderr, "gateway: %s: %s\n", s->usage_program, strerrordesc_np(errno));
	_exit(127);
}

void companion_run(struct companion *c, int64_t now_ms)
{
	struct companion_process *quotas = &c->processes[COMPANION_QUOTAS];

	if (quotas->start_ms < 0 && counter_memory_has_quotas(counter_memory_fd()))
		quotas->start_ms = now_ms;
	for (size_t i = 0; i < ARRAY_LEN(c->processes); i++) {
		struct companion_process *p = &c->processes[i];

		if (p->pid != 0 || p->start_ms < 0 || now_ms < p->start_ms)
			continue;
		p->pid = fork();
		if (p->pid == 0)
			become(c->settings, p);
		p->start_ms = now_ms + AGAIN_MS; /* should there be no process */
		if (p->pid < 0)
			p->pid = 0;
	}
}

int64_t companion_due_ms(const struct companion *c)
{
	int64_t due_ms = -1;

	for (size_t i = 0; i < ARRAY_LEN(c->processes); i++) {
		const struct companion_process *p = &c->processes[i];

		if (p->pid == 0 && p->start_ms >= 0 && (due_ms < 0 || p->start_ms < due_ms))
			due_ms = p->start_ms;
	}
	return due_ms;
}

void companion_ended(struct companion *c, pid_t pid, int status, int64_t now_ms)
{
	for (size_t i = 0; i < ARRAY_LEN(c->processes); i++) {
		struct companion_process *p = &c->processes[i];

		if (pid != p->pid)
			continue;
		(void)fprintf(stderr, "gateway: %s exited with status %d, restarting it\n", p->name,
			WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
		p->pid = 0;
		p->start_ms = now_ms + AGAIN_MS;
	}
}

void companion_stop(struct companion *c)
{
	const struct timespec pause = { .tv_nsec = POLL_MS * 1000000L };
	int ms = 0;

	for (size_t i = 0; i < ARRAY_LEN(c->processes); i++)
		if (c->processes[i].pid != 0)
			(void)kill(c->processes[i].pid, SIGTERM);
	for (size_t i = 0; i < ARRAY_LEN(c->processes); i++) {
		const pid_t pid = c->processes[i].pid;

		for (; pid != 0 && waitpid(pid, NULL, WNOHANG) == 0; ms += POLL_MS) {
			if (ms >= LAST_MS)
				(void)kill(pid, SIGKILL);
			(void)nanosleep(&pause, NULL);
		}
	}
}
