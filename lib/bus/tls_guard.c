/* Wraps four functions of OpenSSL, to add a lock and a timeout to the sessions of cnats. The
 * sessions of other libraries pass through unchanged.
 *
 * The dynamic linker prefers this file's definitions to those of libssl. A static program needs the
 * linker's option --wrap instead: see STATIC_WRAPPED in the Makefile. */
#include "lib/bus/tls_guard.h"

#include <dlfcn.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <sys/socket.h>

enum {
	HANDSHAKE_TIMEOUT_S = 5, /* for each message of the server */
	WRITE_TIMEOUT_MS = 30 * 1000,
};

#if NATS_VERSION_MAJOR == 3 && NATS_VERSION_MINOR < 11

/* Routes calls of `name` to `wrapper`, and defines real_<name>. In a static program, the linker
 * fills in that pointer. Otherwise it is NULL until guard_init has run. */
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define WRAP(name, wrapper)                                                                        \
	extern typeof(name) name __attribute__((weak, alias(#wrapper)));                           \
	extern typeof(name) __wrap_##name __attribute__((alias(#wrapper)));                        \
	extern typeof(name) __real_##name __attribute__((weak));                                   \
	static typeof(name) *real_##name = __real_##name
/* NOLINTEND(bugprone-macro-parentheses) */

WRAP(SSL_set_fd, session_set_socket);
WRAP(SSL_read, session_read);
WRAP(SSL_write, session_write);
WRAP(SSL_get_error, session_get_error);

/* One lock is enough for all sessions, because no call blocks while it holds the lock. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int marker_index; /* of the ex_data that marks a session as guarded */

/* The outcome of this thread's last read or write. It has to be saved under the lock, because
 * another thread's call overwrites it in the session. */
static thread_local int last_error;

static void guard_init(void)
{
	marker_index = SSL_get_ex_new_index(0, NULL, NULL, NULL, NULL);
	if (real_SSL_set_fd)
		return;
	*(void **)&real_SSL_set_fd = dlsym(RTLD_NEXT, "SSL_set_fd");
	*(void **)&real_SSL_read = dlsym(RTLD_NEXT, "SSL_read");
	*(void **)&real_SSL_write = dlsym(RTLD_NEXT, "SSL_write");
	*(void **)&real_SSL_get_error = dlsym(RTLD_NEXT, "SSL_get_error");
}

static void guard_init_once(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	(void)pthread_once(&once, guard_init);
}

static bool session_is_guarded(const SSL *session)
{
	guard_init_once();
	return SSL_get_ex_data(session, marker_index) != NULL;
}

/* Only cnats calls this function; curl gives its sessions a BIO instead. The timeout applies only
 * to the handshake, since the socket no longer blocks afterwards. */
static int session_set_socket(SSL *session, int fd)
{
	const struct timeval timeout = { .tv_sec = HANDSHAKE_TIMEOUT_S };

	guard_init_once();
	return setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) == 0 &&
	       SSL_set_ex_data(session, marker_index, &lock) && real_SSL_set_fd(session, fd);
}

static int session_read(SSL *session, void *buffer, int size)
{
	int n;

	if (!session_is_guarded(session))
		return real_SSL_read(session, buffer, size);
	(void)pthread_mutex_lock(&lock);
	n = real_SSL_read(session, buffer, size);
	last_error = real_SSL_get_error(session, n);
	(void)pthread_mutex_unlock(&lock);
	return n;
}

static int session_write(SSL *session, const void *buffer, int size)
{
	int n;

	if (!session_is_guarded(session))
		return real_SSL_write(session, buffer, size);
	(void)pthread_mutex_lock(&lock);
	n = real_SSL_write(session, buffer, size);
	last_error = real_SSL_get_error(session, n);
	(void)pthread_mutex_unlock(&lock);
	return n;
}

static int session_get_error(const SSL *session, int result)
{
	return session_is_guarded(session) ? last_error : real_SSL_get_error(session, result);
}

#endif

/* With a write deadline, cnats keeps its socket non-blocking, and waits outside of OpenSSL. */
natsStatus tls_guard_configure(natsOptions *options)
{
	return natsOptions_SetWriteDeadline(options, WRITE_TIMEOUT_MS);
}
