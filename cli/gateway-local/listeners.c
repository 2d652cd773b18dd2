#include "cli/gateway-local/listeners.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"

enum {
	BACKLOG = 1024, /* as in nginx.conf */
};

/* Returns the descriptor, or -errno. */
static int socket_listen(const struct addrinfo *at)
{
	const int fd = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
	const int on = 1;
	int error;

	if (fd < 0)
		return -errno;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	if (at->ai_family == AF_INET6)
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
	if (bind(fd, at->ai_addr, at->ai_addrlen) == 0 && listen(fd, BACKLOG) == 0)
		return fd;
	error = errno;
	(void)close(fd);
	return -error;
}

static bool port_open(struct listeners *l, const char *address, unsigned int port, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct addrinfo hints = { .ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM };
	const char *host = address && *address == '['
				   ? arena_dupn(a, address + 1, strcspn(address + 1, "]"))
				   : address;
	struct addrinfo *all;
	int error = getaddrinfo(host, arena_printf(a, "%u", port), &hints, &all);

	if (error != 0)
		return err_set(err, ERR_INVALID, "GATEWAY_BIND: %s", gai_strerror(error));
	for (const struct addrinfo *at = all; at && l->n < LISTENERS_MAX; at = at->ai_next) {
		const int fd = socket_listen(at);

		if (fd >= 0)
			l->at[l->n++] = (struct listener){ port, fd };
		else if (fd != -EAFNOSUPPORT)
			error = -fd;
	}
	freeaddrinfo(all);
	return error == 0 ||
	       err_set(err, ERR_UNAVAILABLE,
		       "cannot listen on port %u: %s; GATEWAY_HTTP_PORT, GATEWAY_HTTPS_PORT and GATEWAY_METRICS_PORT choose other ports",
		       port, strerrordesc_np(error));
}

int listeners_find(const struct listeners *l, unsigned int port)
{
	for (size_t i = 0; i < l->n; i++)
		if (l->at[i].port == port)
			return l->at[i].fd;
	return -1;
}

static void listeners_close_except(struct listeners *l, const unsigned int *ports, size_t n)
{
	size_t kept = 0;

	for (size_t i = 0; i < l->n; i++) {
		bool is_wanted = false;

		for (size_t k = 0; k < n; k++)
			is_wanted = is_wanted || ports[k] == l->at[i].port;
		if (is_wanted)
			l->at[kept++] = l->at[i];
		else
			(void)close(l->at[i].fd);
	}
	l->n = kept;
}

bool listeners_set(struct listeners *l, const char *address, const unsigned int *ports, size_t n,
	struct err *err)
{
	const size_t before = l->n;

	for (size_t i = 0; i < n; i++) {
		if (ports[i] == 0 || listeners_find(l, ports[i]) >= 0 ||
			port_open(l, address, ports[i], err))
			continue;
		/* The port could not be opened, so close the sockets that this call has added. */
		while (l->n > before)
			(void)close(l->at[--l->n].fd);
		return false;
	}
	listeners_close_except(l, ports, n);
	return true;
}

char *listeners_text(struct arena *a, const struct listeners *l)
{
	char *text = arena_dup(a, "");

	for (size_t i = 0; i < l->n; i++)
		text = arena_printf(a, "%s%d;", text, l->at[i].fd);
	return text;
}
