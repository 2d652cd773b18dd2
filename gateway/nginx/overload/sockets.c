#include "gateway/nginx/overload/sockets.h"

#include <linux/tcp.h> /* glibc's header, which nginx includes, lacks tcpi_min_rtt */
#include <netinet/in.h>
#include <sys/socket.h>

enum {
	/* Data that is sent but not acknowledged does not count, so a distant peer loses no speed.
	 */
	MAX_UNSENT_BYTES = 64 * 1024,
	MAX_BACKEND_UNSENT_BYTES = 256 * 1024,
	MAX_BULK_UNSENT_BYTES = 1024 * 1024,
	RECEIVE_BYTES = 128 * 1024, /* Linux doubles this, to cover its own overhead */
	NEAR_ROUND_TRIP_US = 500,
};

static void option_set(int fd, int level, int name, int value)
{
	(void)setsockopt(fd, level, name, &value, sizeof(value));
}

void socket_limit_unsent(int fd, bool is_outgoing)
{
	option_set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT,
		is_outgoing ? MAX_BACKEND_UNSENT_BYTES : MAX_UNSENT_BYTES);
}

void socket_raise_unsent_limit(int fd)
{
	option_set(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, MAX_BULK_UNSENT_BYTES);
}

/* A peer can send at most one buffer in each round trip. For a distant peer, the kernel therefore
 * keeps choosing the size. */
void socket_limit_receive_buffer(int fd)
{
	struct tcp_info info = { .tcpi_min_rtt = NEAR_ROUND_TRIP_US };
	socklen_t n = sizeof(info);

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &n) != 0 ||
		info.tcpi_min_rtt >= NEAR_ROUND_TRIP_US)
		return;
	option_set(fd, SOL_SOCKET, SO_RCVBUF, RECEIVE_BYTES);
	/* A fixed buffer also stops the kernel from raising the window's initial limit. */
	option_set(fd, IPPROTO_TCP, TCP_WINDOW_CLAMP, 2 * RECEIVE_BYTES);
}
