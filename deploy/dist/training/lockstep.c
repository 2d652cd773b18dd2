#include "deploy/dist/training/lockstep.h"

#include <openssl/rand.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* train.py sends each command as one byte on the socket that is nginx's standard input. */
enum command {
	COMMAND_STEP = 's', /* handles the events that are ready */
	COMMAND_TICK = 't', /* advances the clock by a millisecond */
	COMMAND_RESET = 'r',
	COMMAND_DUMP = 'd',
};

static void (*profile_reset)(void);
static void (*profile_dump)(void);
static int64_t now_ms = INT64_C(1800000000000);

void lockstep_set_profile(void (*reset)(void), void (*dump)(void))
{
	profile_reset = reset;
	profile_dump = dump;
}

/* ---- time ---- */

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's names are reserved. */

int clock_gettime(clockid_t clock, struct timespec *ret)
{
	(void)clock;
	*ret = (struct timespec){ .tv_sec = now_ms / 1000, .tv_nsec = now_ms % 1000 * 1000000 };
	return 0;
}

int gettimeofday(struct timeval *ret, void *zone)
{
	(void)zone;
	*ret = (struct timeval){ .tv_sec = now_ms / 1000, .tv_usec = now_ms % 1000 * 1000 };
	return 0;
}

/* ---- random numbers ---- */

/* Returns the bytes of a linear congruential generator. */
ssize_t getrandom(void *buffer, size_t n, unsigned int flags)
{
	static uint64_t state;
	unsigned char *bytes = buffer;

	(void)flags;
	for (size_t i = 0; i < n; i++) {
		state = state * UINT64_C(6364136223846793005) + 1;
		bytes[i] = (unsigned char)(state >> 56);
	}
	return (ssize_t)n;
}

int RAND_bytes(unsigned char *buffer, int n)
{
	return getrandom(buffer, (size_t)n, 0) == n;
}

/* ---- the event loop ---- */

/* Tells train.py that nginx is idle, and returns its next command. */
static enum command command_await(void)
{
	char command = 0;

	if (write(STDIN_FILENO, ".", 1) != 1 || read(STDIN_FILENO, &command, 1) != 1)
		_exit(EXIT_SUCCESS); /* the training has ended */
	return (enum command)command;
}

/* Returns one event at a time, so that the number of turns does not depend on timing. */
int epoll_wait(int fd, struct epoll_event *events, int max_events, int timeout_ms)
{
	(void)max_events;
	for (;;) {
		const int n = epoll_pwait(fd, events, 1, 0, NULL);

		if (n != 0 || timeout_ms == 0)
			return n;
		switch (command_await()) {
		case COMMAND_STEP:
			break;
		case COMMAND_TICK:
			now_ms++;
			return 0;
		case COMMAND_RESET:
			profile_reset();
			break;
		case COMMAND_DUMP:
			profile_dump();
			break;
		}
	}
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
