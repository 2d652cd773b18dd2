/* Bounds the data that the kernel buffers for a transfer whose receiver has paused (ADR 148).
 * Left alone, Linux queues several MiB for each. */
#ifndef GATEWAY_NGINX_OVERLOAD_SOCKETS_H
#define GATEWAY_NGINX_OVERLOAD_SOCKETS_H

/* Limits the data that waits to be sent. Connections inherit this from a listening socket. */
void socket_limit_unsent(int fd, bool is_outgoing);

/* Raises that limit. This speeds up a large download if the kernel paces it, as it does with BBR.
 */
void socket_raise_unsent_limit(int fd);

/* Limits the receive buffer of an established connection, unless that would slow it down. */
void socket_limit_receive_buffer(int fd);

#endif
