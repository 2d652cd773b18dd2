#include "portal/web/server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/base/integer.h"
#include "lib/base/span.h"
#include "lib/base/str.h"

enum {
	MAX_CONNECTIONS = 1000,
	IDLE_S = 60,
	FORM_BUFFER = 4096,
	BACKLOG = 511,
	FIELD_MAX = 64 * 1024,
	MAX_FIELDS = 200,	/* in one form, because handlers compare all pairs of fields */
	SMALL_BODY = 64 * 1024, /* a body up to this size needs no reservation */
	MAX_RESERVED_BYTES = 32 * 1024 * 1024,
	STREAM_BUFFER = 32 * 1024,
	MAX_PART_BYTES = 64 * 1024 * 1024,
};

struct web_server {
	struct MHD_Daemon *daemon;
	struct web_handler handler;
	size_t reserved_bytes; /* bytes reserved for the large bodies of current requests */
	/* Responses are waiting to be sent. libmicrohttpd reports no timeout for them. */
	bool has_replies;
};

/* The state of one request, from its first line until the response is sent. */
struct web_exchange {
	struct web_server *server;
	struct MHD_Connection
		*connection; /* NULL once the client of a streamed response has left */
	struct arena *arena;
	struct web_request request;
	struct str body;
	size_t max_body;
	bool too_large;	       /* the body exceeds max_body */
	bool too_busy;	       /* the body would take the server beyond MAX_RESERVED_BYTES */
	size_t reserved_bytes; /* this request's share of the server's reserved_bytes */
	bool is_dispatched;    /* the handler has been called */
	bool suspended;	       /* the connection waits for the response or its next part */
	struct MHD_Response *response;
	unsigned int status;
	bool is_streaming;  /* from web_server_stream until web_server_reply */
	bool is_complete;   /* the last part of the stream has been sent */
	struct span unsent; /* the rest of the stream's current part */
	/* the part of the form that is being read */
	struct str part;
	struct web_file *file; /* NULL unless the part is a file */
	const char *field;
};

/* ---- the request ---- */

static enum MHD_Result add_header(
	void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct web_exchange *x = arg;

	(void)kind;
	web_add(x->arena, &x->request.headers, name, value);
	return MHD_YES;
}

static enum MHD_Result add_query(
	void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct web_exchange *x = arg;

	(void)kind;
	web_add(x->arena, &x->request.query, name, value);
	return MHD_YES;
}

/* Returns the expected size of the body: its Content-Length, or the limit if it is chunked. */
static size_t length_of(const struct web_exchange *x)
{
	const char *length = web_header(&x->request, "content-length");

	if (length)
		return strtoull(length, NULL, 10);
	return web_header(&x->request, "transfer-encoding") ? x->max_body : 0;
}

/* Reserves memory for the body, or marks the request for refusal. Large bodies share one limit,
 * because clients can send them without credentials. */
static void admit(struct web_exchange *x)
{
	const size_t n = length_of(x);

	x->too_large = n > x->max_body;
	if (x->too_large || n <= SMALL_BODY)
		return;
	x->too_busy = n > MAX_RESERVED_BYTES - x->server->reserved_bytes;
	if (x->too_busy)
		return;
	x->reserved_bytes = n;
	x->server->reserved_bytes += n;
	str_reserve(&x->body, n);
}

static struct web_exchange *exchange_new(
	struct web_server *s, struct MHD_Connection *c, const char *method, const char *path)
{
	struct arena *a = arena_new();
	struct web_exchange *x = arena_alloc(a, sizeof(*x));

	x->server = s;
	x->connection = c;
	x->arena = a;
	x->max_body = s->handler.max_body(s->handler.self, method, path);
	x->request.method = arena_dup(a, method);
	x->request.path = arena_dup(a, path);
	str_init(&x->body, a, x->max_body);
	(void)MHD_get_connection_values(c, MHD_HEADER_KIND, add_header, x);
	(void)MHD_get_connection_values(c, MHD_GET_ARGUMENT_KIND, add_query, x);
	x->request.peer = web_header(&x->request, "x-real-ip");
	admit(x);
	return x;
}

/* ---- forms ---- */

static void end_part(struct web_exchange *x)
{
	if (x->file) {
		x->file->bytes = x->part.ptr;
		x->file->n = x->part.len;
		vec_add(x->arena, &x->request.files, x->file);
	} else if (x->field) {
		web_add(x->arena, &x->request.form, x->field, x->part.ptr);
	}
	x->file = NULL;
	x->field = NULL;
}

static void begin_part(struct web_exchange *x, const char *name, const char *filename)
{
	end_part(x);
	x->field = arena_dup(x->arena, name ? name : "");
	str_init(&x->part, x->arena, filename ? x->max_body : FIELD_MAX);
	if (!filename)
		return;
	str_reserve(&x->part, x->body.len);
	x->file = arena_alloc(x->arena, sizeof(*x->file));
	x->file->name = x->field;
	x->file->filename = arena_dup(x->arena, filename);
}

/* Returns whether a call with offset 0 continues a file instead of starting a part. libmicrohttpd
 * may first report a file without any bytes, and then call again with offset 0. */
static bool continues_empty_file(const struct web_exchange *x, const char *filename)
{
	return filename && x->file && x->part.len == 0;
}

static enum MHD_Result on_form(void *arg, enum MHD_ValueKind kind, const char *name,
	const char *filename, const char *type, const char *encoding, const char *bytes,
	uint64_t offset, size_t n)
{
	struct web_exchange *x = arg;

	(void)kind;
	(void)type;
	(void)encoding;
	if (offset == 0 && !continues_empty_file(x, filename)) {
		if (x->request.form.n + x->request.files.n >= MAX_FIELDS)
			return MHD_NO;
		/* Allow only one file, because each file reserves the size of the whole body. */
		if (filename && (x->file || x->request.files.n > 0))
			return MHD_NO;
		begin_part(x, name, filename);
	}
	str_addn(&x->part, bytes, n);
	return x->part.overflow ? MHD_NO : MHD_YES;
}

/* Parses the body if its Content-Type is that of a form. Returns false if the form is invalid. */
static bool read_form(struct web_exchange *x)
{
	struct MHD_PostProcessor *p =
		MHD_create_post_processor(x->connection, FORM_BUFFER, on_form, x);
	bool ok;

	if (!p)
		return true; /* the body is not a form */
	ok = x->body.len == 0 || MHD_post_process(p, x->body.ptr, x->body.len) == MHD_YES;
	if (MHD_destroy_post_processor(p) != MHD_YES)
		ok = false;
	end_part(x);
	return ok;
}

/* ---- the response ---- */

static void exchange_free(struct web_exchange *x)
{
	x->server->reserved_bytes -= x->reserved_bytes;
	arena_free(x->arena);
}

static void exchange_suspend(struct web_exchange *x)
{
	x->suspended = true;
	MHD_suspend_connection(x->connection);
}

static void exchange_resume(struct web_exchange *x)
{
	if (!x->suspended)
		return;
	x->suspended = false;
	x->server->has_replies = true;
	MHD_resume_connection(x->connection);
}

/* Sets the exchange's response to the body `m`, with the status and headers of `r`. */
static void response_set(
	struct web_exchange *x, const struct web_response *r, struct MHD_Response *m)
{
	if (!m)
		abort();
	if (r->type || r->body_n > 0 || r->parts.next)
		(void)MHD_add_response_header(
			m, "Content-Type", r->type ? r->type : "application/json");
	vec_foreach (const struct web_pair *, h, &r->headers)
		(void)MHD_add_response_header(m, h->name, h->value);
	x->response = m;
	x->status = (unsigned int)r->status;
}

static void response_set_whole(struct web_exchange *x, const struct web_response *response)
{
	union {
		const char *in;
		void *out; /* libmicrohttpd only copies the body, but its parameter is not const */
	} body = { .in = response->body ? response->body : "" };

	response_set(x, response,
		MHD_create_response_from_buffer(response->body_n, body.out, MHD_RESPMEM_MUST_COPY));
}

static enum MHD_Result queue_response(struct web_exchange *x)
{
	enum MHD_Result sent = MHD_queue_response(x->connection, x->status, x->response);

	MHD_destroy_response(x->response);
	x->response = NULL;
	return sent;
}

/* libmicrohttpd calls this whenever it can send more of a streamed body. */
static ssize_t on_writable(void *arg, uint64_t position UNUSED, char *buffer, size_t max)
{
	struct web_exchange *x = arg;
	const size_t n = x->unsent.n < max ? x->unsent.n : max;

	if (!x->is_streaming)
		return x->is_complete ? MHD_CONTENT_READER_END_OF_STREAM
				      : MHD_CONTENT_READER_END_WITH_ERROR;
	if (n == 0) {
		exchange_suspend(x);
		return 0;
	}
	memcpy(buffer, x->unsent.at, n);
	x->unsent = (struct span){ x->unsent.at + n, x->unsent.n - n };
	return (ssize_t)n;
}

bool web_server_stream(struct web_exchange *x, const struct web_response *response)
{
	response_set(x, response,
		MHD_create_response_from_callback(
			MHD_SIZE_UNKNOWN, STREAM_BUFFER, on_writable, x, NULL));
	x->is_streaming = true;
	while (x->connection && !x->is_complete) {
		AUTO(arena_auto) struct arena *a = arena_new();
		enum web_part result;
		struct str part;

		str_init(&part, a, MAX_PART_BYTES);
		result = response->parts.next(response->parts.self, &part);
		if (result == WEB_PART_FAILED || part.overflow)
			return false;
		x->unsent = (struct span){ part.ptr, part.len };
		exchange_resume(x);
		while (x->connection && x->unsent.n > 0)
			fiber_wait();
		x->is_complete = result == WEB_PART_LAST;
	}
	return true;
}

void web_server_reply(struct web_exchange *x, const struct web_response *response)
{
	if (!x->is_streaming)
		response_set_whole(x, response);
	x->is_streaming = false;
	if (x->connection)
		exchange_resume(x);
	else
		exchange_free(x);
}

static enum MHD_Result refuse(struct web_exchange *x, int status, const char *text)
{
	struct web_response r = { .status = status };

	web_reply_text(&r, status, "application/json", text);
	response_set_whole(x, &r);
	return queue_response(x);
}

/* ---- libmicrohttpd ---- */

static void append_body(struct web_exchange *x, const char *bytes, size_t n)
{
	if (!x->too_large && !x->too_busy)
		str_addn(&x->body, bytes, n);
	x->too_large = x->too_large || x->body.overflow;
}

static enum MHD_Result dispatch(struct web_exchange *x)
{
	const struct web_handler *h = &x->server->handler;

	if (x->too_large)
		return refuse(x, 413,
			"{\"code\":413,\"message\":\"Payload Too Large\",\"description\":\"the body exceeds "
			"the size limit of this request\",\"moreInfo\":\"\",\"error\":[]}");
	if (x->too_busy)
		return refuse(x, 503,
			"{\"code\":503,\"message\":\"Service Unavailable\",\"description\":\"too many large "
			"bodies at the same time: try again\",\"moreInfo\":\"\",\"error\":[]}");
	if (!read_form(x))
		return refuse(x, 400,
			"{\"code\":400,\"message\":\"Bad Request\",\"description\":\"the body does not match "
			"its Content-Type, or has more than 200 fields or more than one file\",\"moreInfo\":\"\",\"error\":[]}");
	x->request.body = x->body.ptr;
	x->request.body_n = x->body.len;
	x->is_dispatched = true;
	h->handle(h->self, x, &x->request);
	if (x->response)
		return queue_response(x);
	/* The handler has not responded yet. web_server_reply resumes the connection later. */
	exchange_suspend(x);
	return MHD_YES;
}

/* libmicrohttpd calls this after the headers, for each piece of the body, at the end of the body,
 * and again when a suspended connection is resumed. */
static enum MHD_Result on_request(void *arg, struct MHD_Connection *c, const char *path,
	const char *method, const char *version, const char *bytes, size_t *n, void **state)
{
	struct web_exchange *x = *state;

	(void)version;
	if (!x) {
		*state = exchange_new(arg, c, method, path);
		return MHD_YES;
	}
	if (*n > 0) {
		append_body(x, bytes, *n);
		*n = 0;
		return MHD_YES;
	}
	if (x->is_dispatched) /* the connection was resumed */
		return x->response ? queue_response(x) : MHD_YES;
	return dispatch(x);
}

static void on_end(
	void *arg, struct MHD_Connection *c, void **state, enum MHD_RequestTerminationCode why)
{
	struct web_exchange *x = *state;

	(void)arg;
	(void)c;
	(void)why;
	if (!x)
		return;
	if (x->response)
		MHD_destroy_response(x->response);
	x->connection = NULL;
	x->suspended = false;
	if (!x->is_streaming)
		exchange_free(x);
	*state = NULL;
}

struct web_server *web_server_new(int socket, const struct web_handler *handler, struct err *err)
{
	struct web_server *s = calloc(1, sizeof(*s));

	if (!s)
		abort();
	s->handler = *handler;
	s->daemon = MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL,
		on_request, s, MHD_OPTION_LISTEN_SOCKET, socket, MHD_OPTION_CONNECTION_LIMIT,
		(unsigned int)MAX_CONNECTIONS, MHD_OPTION_CONNECTION_TIMEOUT, (unsigned int)IDLE_S,
		MHD_OPTION_NOTIFY_COMPLETED, on_end, NULL, MHD_OPTION_END);
	if (s->daemon)
		return s;
	free(s);
	err_set(err, ERR_UNAVAILABLE, "cannot start the HTTP server");
	return NULL;
}

void web_server_free(struct web_server *s)
{
	if (!s)
		return;
	MHD_stop_daemon(s->daemon);
	free(s);
}

int web_server_fd(const struct web_server *s)
{
	return MHD_get_daemon_info(s->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}

void web_server_run(struct web_server *s)
{
	s->has_replies = false;
	(void)MHD_run(s->daemon);
}

int web_server_wait_ms(const struct web_server *s, int max_ms)
{
	MHD_UNSIGNED_LONG_LONG ms;

	if (s->has_replies)
		return 0;
	if (MHD_get_timeout(s->daemon, &ms) != MHD_YES || ms > (MHD_UNSIGNED_LONG_LONG)max_ms)
		return max_ms;
	return (int)ms;
}

/* ---- sockets ---- */

static int listen_unix(const char *path, struct err *err)
{
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (strlen(path) >= sizeof(at.sun_path)) {
		err_set(err, ERR_INVALID, "listen: the path is too long: %s", path);
	} else {
		memcpy(at.sun_path, path, strlen(path) + 1);
		(void)unlink(path); /* an earlier process may have left its socket */
		if (fd >= 0 && bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0 &&
			listen(fd, BACKLOG) == 0)
			return fd;
		err_set(err, ERR_UNAVAILABLE, "listen: %s: %s", path, strerror(errno));
	}
	if (fd >= 0)
		(void)close(fd);
	return -1;
}

static int listen_loopback(const char *where, struct err *err)
{
	struct sockaddr_in at = { .sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	const char *colon = strrchr(where, ':');
	const int64_t port = colon ? integer_or(colon + 1, 0, UINT16_MAX, -1) : -1;
	const int on = 1;
	int fd;

	if (port < 0 || !str_starts(where, "127.0.0.1:")) {
		err_set(err, ERR_INVALID,
			"listen: \"%s\" is neither the path of a socket nor 127.0.0.1:port", where);
		return -1;
	}
	at.sin_port = htons((uint16_t)port);
	fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
		bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0 && listen(fd, BACKLOG) == 0)
		return fd;
	err_set(err, ERR_UNAVAILABLE, "listen: %s: %s", where, strerror(errno));
	if (fd >= 0)
		(void)close(fd);
	return -1;
}

int web_listen(const char *where, struct err *err)
{
	return *where == '/' ? listen_unix(where, err) : listen_loopback(where, err);
}
