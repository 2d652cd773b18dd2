#include "lib/kube/wire.h"

#include <curl/curl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utlist.h>

#include "lib/base/arena.h"
#include "lib/base/attr.h"
#include "lib/base/clock.h"
#include "lib/base/str.h"
#include "lib/kube/config.h"
#include "lib/kube/token.h"

enum {
	CONNECT_TIMEOUT_MS = 5000,
	KEEPALIVE_IDLE_S = 15,
	KEEPALIVE_INTERVAL_S = 5,
	KEEPALIVE_PROBES = 3,
	UNACKNOWLEDGED_MS = 20000,
	IDLE_CONNECTION_S = 75, /* the API server closes after 90 s */
	SLOW_MS = 100,
	EVENTS_AT_ONCE = 256,
	LEAST_UPLOAD_BUFFER = 16 * 1024, /* a watch keeps its buffer, of 64 KiB by default */
};

struct wire {
	const struct kube_config *config;
	const char *ca;		/* the config's, or what its file has contained since */
	struct arena *ca_texts; /* keeps every version, because open transfers have no copy */
	struct token *token;
	const char *user_agent;
	long max_connections;
	CURLM *multi;
	int epoll; /* the watcher has a connection for each namespace, and most are quiet */
	unsigned long news; /* grows when bytes arrive or an exchange ends */
	size_t exchanges;
	struct transfer *queued;       /* oldest first; libcurl does not have them yet */
	struct transfer *active;       /* the calls that libcurl has; no streams */
	TAILQ_HEAD(, transfer) unseen; /* for wire_next_news */
	int also;		       /* a descriptor that ends a turn; -1: none */
	bool was_called;
	bool worn;	  /* its connections are to be closed as soon as nothing uses them */
	int64_t cut_us;	  /* when the server was last overloaded; 0: never */
	size_t cut_limit; /* of active calls, at that time */
};

struct transfer {
	struct exchange x; /* first: an exchange is a transfer to us */
	struct wire *wire;
	struct transfer **list; /* wire.queued, wire.active or NULL */
	struct transfer *prev, *next;
	void *owner;
	TAILQ_ENTRY(transfer) unseen;
	bool is_unseen;
	int64_t sent_us; /* 0: it has no connection yet */
	bool is_serial;
	char ns[64]; /* of the request; empty: none */
	CURL *easy;
	struct curl_slist *headers;
	struct curl_slist *connect_to;
	char error[CURL_ERROR_SIZE];
};

static void check_multi(CURLMcode code)
{
	if (code != CURLM_OK)
		abort();
}

static int on_interest(CURL *easy UNUSED, curl_socket_t fd, int what, void *arg, void *own UNUSED)
{
	const struct wire *w = arg;
	struct epoll_event event = { .events = (what & CURL_POLL_IN ? EPOLLIN : 0U) |
					       (what & CURL_POLL_OUT ? EPOLLOUT : 0U),
		.data.fd = fd };

	if (what == CURL_POLL_REMOVE)
		(void)epoll_ctl(w->epoll, EPOLL_CTL_DEL, fd, NULL);
	else if (epoll_ctl(w->epoll, EPOLL_CTL_MOD, fd, &event) < 0)
		(void)epoll_ctl(w->epoll, EPOLL_CTL_ADD, fd, &event); /* or else it times out */
	return 0;
}

static CURLM *multi_new(struct wire *w)
{
	CURLM *multi = curl_multi_init();

	if (!multi)
		abort();
	check_multi(curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, w->max_connections));
	check_multi(curl_multi_setopt(multi, CURLMOPT_MAX_HOST_CONNECTIONS, w->max_connections));
	check_multi(curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, on_interest));
	check_multi(curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, w));
	return multi;
}

struct wire *wire_new(const struct kube_config *config, struct token *token, const char *user_agent,
	long max_connections)
{
	struct wire *w = calloc(1, sizeof(*w));

	if (!w || curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
		abort();
	w->config = config;
	w->ca = config->ca;
	w->ca_texts = arena_new();
	w->token = token;
	w->user_agent = user_agent;
	w->max_connections = max_connections;
	w->also = -1;
	TAILQ_INIT(&w->unseen);
	w->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (w->epoll < 0)
		abort();
	w->multi = multi_new(w);
	return w;
}

void wire_reset(struct wire *w)
{
	w->worn = w->exchanges > 0;
	if (w->worn)
		return;
	check_multi(curl_multi_cleanup(w->multi));
	w->multi = multi_new(w);
}

void wire_free(struct wire *w)
{
	if (!w)
		return;
	check_multi(curl_multi_cleanup(w->multi));
	curl_global_cleanup();
	(void)close(w->epoll);
	arena_free(w->ca_texts);
	free(w);
}

/* ---- admission ---- */

static int64_t now_us(void)
{
	const struct clock_ops clock = clock_real();

	return clock.monotonic_us(clock.self);
}

/* NOLINTNEXTLINE(readability-function-size): it counts the macros of utlist */
static void transfer_move(struct transfer *t, struct transfer **list)
{
	if (t->list)
		DL_DELETE(*t->list, t);
	t->list = list;
	if (list)
		DL_APPEND(*list, t);
}

/* Whether fewer than limit of the active calls, or of the serial ones, are in t's way. */
static bool active_has_room(const struct transfer *t, size_t limit, bool only_serial)
{
	size_t all = 0;
	size_t in_namespace = 0;

	for (const struct transfer *other = t->wire->active; other; other = other->next) {
		if (only_serial && !other->is_serial)
			continue;
		all++;
		in_namespace += str_eq(other->ns, t->ns);
	}
	return all < limit && in_namespace < limit / WIRE_NAMESPACE_SHARES;
}

static bool transfer_may_start(const struct transfer *t, int64_t now)
{
	const struct wire *w = t->wire;

	if (now < t->x.since_us || (t->is_serial && !active_has_room(t, WIRE_SERIAL_CALLS, true)))
		return false;
	return w->cut_us == 0 ||
	       active_has_room(t, w->cut_limit + (size_t)((now - w->cut_us) / 1000000), false);
}

/* Calls that were sent before the last cut report the overload that caused it. */
static void overload_note(struct wire *w, const struct transfer *t)
{
	size_t n = 0;

	if (t->list != &w->active || t->sent_us <= w->cut_us ||
		(t->x.status != 429 && t->x.status != 504 && t->x.err.code != ERR_TIMEOUT))
		return;
	for (const struct transfer *other = w->active; other; other = other->next)
		n++;
	w->cut_limit = n / 2 > WIRE_LEAST_CALLS ? n / 2 : WIRE_LEAST_CALLS;
	w->cut_us = now_us();
}

/* A TLS handshake costs as much CPU time as dozens of calls. Under a CPU limit, those of a whole
 * burst would time out together. Responses must have been read just before, or a process that was
 * throttled takes all its calls for slow. */
static void queued_admit(struct wire *w)
{
	const int64_t now = now_us();
	const int64_t slow_us = now - SLOW_MS * 1000LL;
	size_t fast = 0;

	for (const struct transfer *t = w->active; t; t = t->next)
		fast += t->sent_us == 0 || t->sent_us > slow_us;
	for (struct transfer *t = w->queued, *next; t && fast < WIRE_FAST_CALLS; t = next) {
		next = t->next;
		if (!transfer_may_start(t, now))
			continue;
		check_multi(curl_multi_add_handle(w->multi, t->easy));
		transfer_move(t, &w->active);
		t->x.since_us = now;
		fast++;
	}
}

/* NOLINTNEXTLINE(readability-non-const-parameter,readability-function-size): libcurl's signature */
static int on_request(
	void *arg, char *ip UNUSED, char *own_ip UNUSED, int port UNUSED, int own_port UNUSED)
{
	struct transfer *t = arg;

	t->sent_us = now_us();
	return CURL_PREREQFUNC_OK;
}

/* ---- news ---- */

static void news_add(struct transfer *t)
{
	t->wire->news++;
	if (!t->owner || t->is_unseen)
		return;
	t->is_unseen = true;
	TAILQ_INSERT_TAIL(&t->wire->unseen, t, unseen);
}

static void news_drop(struct transfer *t)
{
	if (t->is_unseen)
		TAILQ_REMOVE(&t->wire->unseen, t, unseen);
	t->is_unseen = false;
}

void *wire_next_news(struct wire *w)
{
	struct transfer *t = TAILQ_FIRST(&w->unseen);

	if (!t)
		return NULL;
	news_drop(t);
	return t->owner;
}

/* ---- starting ---- */

static void note_status(struct transfer *t)
{
	curl_off_t retry_after = 0;
	long status = 0;

	if (curl_easy_getinfo(t->easy, CURLINFO_RESPONSE_CODE, &status) == CURLE_OK)
		t->x.status = (int)status;
	if (curl_easy_getinfo(t->easy, CURLINFO_RETRY_AFTER, &retry_after) == CURLE_OK)
		t->x.retry_after_s = retry_after > 3600 ? 3600 : (int)retry_after;
}

/* A stream without news has headers only: its status must be known before its first byte. */
static size_t on_header(char *bytes, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;

	(void)bytes;
	news_add(t);
	note_status(t);
	return size * n;
}

static size_t on_body(char *bytes, size_t size, size_t n, void *arg)
{
	struct transfer *t = arg;

	news_add(t);
	return buffer_add(&t->x.body, bytes, size * n) ? size * n : 0;
}

/* A peer that vanished without a word (node gone, firewall) must not leave us waiting: keepalive
 * probes find it when the stream is silent, the timeout for unacknowledged data when we are
 * sending. */
static int on_socket(void *arg, curl_socket_t fd, curlsocktype purpose)
{
	const int probes = KEEPALIVE_PROBES;
	const unsigned int unacknowledged = UNACKNOWLEDGED_MS;

	(void)arg;
	(void)purpose;
	(void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
	(void)setsockopt(
		fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &unacknowledged, sizeof(unacknowledged));
	return CURL_SOCKOPT_OK;
}

/* The types of curl_easy_setopt's third argument are checked by curl's own macros; options we know
 * to exist cannot fail except for want of memory. */
#define SET(easy, option, value)                                                                   \
	do {                                                                                       \
		if (curl_easy_setopt(easy, option, value) != CURLE_OK)                             \
			abort();                                                                   \
	} while (0)

static struct curl_blob blob(const char *pem)
{
	union {
		const char *in;
		void *out; /* libcurl's struct is not const, its use is */
	} p = { .in = pem };

	return (struct curl_blob){ p.out, strlen(pem), CURL_BLOB_NOCOPY };
}

static void set_tls(CURL *easy, const struct wire *w)
{
	const struct kube_config *c = w->config;

	SET(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
	if (c->insecure) {
		SET(easy, CURLOPT_SSL_VERIFYPEER, 0L);
		SET(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	if (w->ca) {
		struct curl_blob ca = blob(w->ca);

		/* Otherwise every authority that the system trusts could vouch for the cluster. */
		SET(easy, CURLOPT_CAPATH, NULL);
		SET(easy, CURLOPT_CAINFO_BLOB, &ca);
	}
	if (c->cert) {
		struct curl_blob cert = blob(c->cert);
		struct curl_blob key = blob(c->key);

		SET(easy, CURLOPT_SSLCERTTYPE, "PEM");
		SET(easy, CURLOPT_SSLCERT_BLOB, &cert);
		SET(easy, CURLOPT_SSLKEYTYPE, "PEM");
		SET(easy, CURLOPT_SSLKEY_BLOB, &key);
	}
}

static void set_connection(CURL *easy, const struct wire *w)
{
	const struct kube_config *c = w->config;

	SET(easy, CURLOPT_PROTOCOLS_STR, "http,https");
	SET(easy, CURLOPT_NOSIGNAL, 1L);
	SET(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_TIMEOUT_MS);
	SET(easy, CURLOPT_TCP_KEEPALIVE, 1L);
	SET(easy, CURLOPT_TCP_KEEPIDLE, (long)KEEPALIVE_IDLE_S);
	SET(easy, CURLOPT_TCP_KEEPINTVL, (long)KEEPALIVE_INTERVAL_S);
	SET(easy, CURLOPT_SOCKOPTFUNCTION, on_socket);
	SET(easy, CURLOPT_MAXAGE_CONN, (long)IDLE_CONNECTION_S);
	SET(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1); /* docs/adr/0039 */
	if (c->proxy)
		SET(easy, CURLOPT_PROXY, c->proxy);
	set_tls(easy, w);
}

static void add_header(struct transfer *t, struct arena *mem, const char *name, const char *value)
{
	struct curl_slist *longer =
		curl_slist_append(t->headers, arena_printf(mem, "%s: %s", name, value));

	if (!longer)
		abort();
	t->headers = longer;
}

/* libcurl verifies the host of the URL, so tls-server-name goes there and the address elsewhere. */
static const char *set_server(struct transfer *t, struct arena *mem)
{
	const struct kube_config *c = t->wire->config;
	const char *address;
	size_t n;

	if (!c->server_name)
		return c->server;
	address = c->server + strlen("https://");
	n = strcspn(address, "/");
	t->connect_to = curl_slist_append(NULL, arena_printf(mem, "::%.*s", (int)n, address));
	if (!t->connect_to)
		abort();
	SET(t->easy, CURLOPT_CONNECT_TO, t->connect_to);
	add_header(t, mem, "Host", arena_dupn(mem, address, n));
	return arena_printf(mem, "https://%s%s", c->server_name, address + n);
}

static void set_request(struct transfer *t, const struct request *r)
{
	AUTO(arena_auto) struct arena *mem = arena_new();
	const struct wire *w = t->wire;
	const char *token = token_get(w->token, now_us());
	const char *server = set_server(t, mem);

	SET(t->easy, CURLOPT_URL, arena_printf(mem, "%s%s", server, r->path));
	SET(t->easy, CURLOPT_PATH_AS_IS, 1L);
	SET(t->easy, CURLOPT_USERAGENT, w->user_agent);
	SET(t->easy, CURLOPT_TIMEOUT_MS, (long)r->timeout_ms);
	add_header(t, mem, "Accept", r->accept ? r->accept : "application/json");
	if (token)
		add_header(t, mem, "Authorization", arena_printf(mem, "Bearer %s", token));
	if (r->body) {
		SET(t->easy, CURLOPT_POSTFIELDS, r->body);
		SET(t->easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)r->body_n);
		add_header(t, mem, "Content-Type", r->content_type);
		add_header(t, mem, "Expect", ""); /* no round trip before large bodies */
	} else {
		SET(t->easy, CURLOPT_UPLOAD_BUFFERSIZE, (long)LEAST_UPLOAD_BUFFER);
	}
	SET(t->easy, CURLOPT_CUSTOMREQUEST, r->method);
	SET(t->easy, CURLOPT_HTTPHEADER, t->headers);
}

static void set_admission(struct transfer *t, const struct request *r)
{
	const char *ns = strstr(r->path, "/namespaces/");

	if (ns)
		(void)sscanf(ns, "/namespaces/%63[^/?]", t->ns);
	t->is_serial = r->is_serial;
	t->x.since_us = now_us() + r->delay_ms * 1000LL;
}

struct exchange *wire_start(struct wire *w, const struct request *r)
{
	struct transfer *t = calloc(1, sizeof(*t));

	if (!t)
		abort();
	if (w->worn && w->exchanges == 0)
		wire_reset(w);
	w->exchanges++;
	t->wire = w;
	t->owner = r->owner;
	t->x.body.max = r->max_response;
	t->easy = curl_easy_init();
	if (!t->easy)
		abort();
	set_connection(t->easy, w);
	set_request(t, r);
	set_admission(t, r);
	SET(t->easy, CURLOPT_WRITEFUNCTION, on_body);
	SET(t->easy, CURLOPT_WRITEDATA, t);
	SET(t->easy, CURLOPT_HEADERFUNCTION, on_header);
	SET(t->easy, CURLOPT_HEADERDATA, t);
	SET(t->easy, CURLOPT_ERRORBUFFER, t->error);
	SET(t->easy, CURLOPT_PRIVATE, t);
	SET(t->easy, CURLOPT_PREREQFUNCTION, on_request);
	SET(t->easy, CURLOPT_PREREQDATA, t);
	if (r->timeout_ms > 0)
		transfer_move(t, &w->queued);
	else
		check_multi(curl_multi_add_handle(w->multi, t->easy));
	return &t->x;
}

/* ---- moving ---- */

static enum err_code fate(CURLcode code)
{
	switch ((int)code) {
	case CURLE_OPERATION_TIMEDOUT:
		return ERR_TIMEOUT;
	case CURLE_WRITE_ERROR:
		return ERR_LIMIT;
	case CURLE_PEER_FAILED_VERIFICATION:
	case CURLE_SSL_CERTPROBLEM:
	case CURLE_SSL_CACERT_BADFILE:
		return ERR_DENIED;
	case CURLE_URL_MALFORMAT:
		return ERR_INVALID;
	default:
		return ERR_UNAVAILABLE;
	}
}

/* Follows a rotation of the cluster's CA. A file that is empty or cannot be read changes nothing.
 */
static void ca_read_again(struct wire *w)
{
	AUTO(arena_auto) struct arena *mem = arena_new();
	struct err ignored;
	size_t n;
	const char *text = config_read_file(mem, w->config->ca_file, &n, &ignored);

	if (!str_empty(text) && !str_eq(text, w->ca))
		w->ca = arena_dup(w->ca_texts, text);
}

static void fail(struct transfer *t, CURLcode code)
{
	const char *server = t->wire->config->server;

	if ((code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE) &&
		t->wire->config->ca_file)
		ca_read_again(t->wire);
	if (fate(code) == ERR_LIMIT)
		err_set(&t->x.err, ERR_LIMIT, "%s: the answer is longer than %zu bytes", server,
			t->x.body.max);
	else
		err_set(&t->x.err, fate(code), "%s: %s", server,
			t->error[0] ? t->error : curl_easy_strerror(code));
}

static void collect(struct wire *w)
{
	CURLMsg *m;
	int left;

	while ((m = curl_multi_info_read(w->multi, &left))) {
		struct transfer *t = NULL;

		if (m->msg != CURLMSG_DONE ||
			curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &t) != CURLE_OK)
			continue;
		if (m->data.result != CURLE_OK)
			fail(t, m->data.result);
		note_status(t);
		overload_note(w, t);
		transfer_move(t, NULL);
		t->x.done = true;
		news_add(t);
	}
}

/* How long libcurl may be left alone. */
static int wait_ms(const struct wire *w, int max_ms)
{
	long ms;

	check_multi(curl_multi_timeout(w->multi, &ms));
	return ms >= 0 && ms < max_ms ? (int)ms : max_ms;
}

/* fd: one that is ready, or CURL_SOCKET_TIMEOUT. libcurl asks the socket itself what for. */
static void act(struct wire *w, curl_socket_t fd)
{
	int running;

	check_multi(curl_multi_socket_action(w->multi, fd, 0, &running));
	collect(w);
}

static void perform(struct wire *w)
{
	struct epoll_event ready[EVENTS_AT_ONCE];
	const int n = epoll_wait(w->epoll, ready, EVENTS_AT_ONCE, 0);

	for (int i = 0; i < n; i++)
		act(w, ready[i].data.fd);
	act(w, CURL_SOCKET_TIMEOUT);
	if (!w->queued)
		return;
	queued_admit(w);
	act(w, CURL_SOCKET_TIMEOUT);
}

void wire_turn(struct wire *w, int timeout_ms)
{
	struct pollfd fds[] = { { .fd = w->also, .events = POLLIN },
		{ .fd = w->epoll, .events = POLLIN } };
	const unsigned long before = w->news;

	w->was_called = false;
	perform(w);
	if (w->news != before || timeout_ms <= 0)
		return;
	if (w->queued && timeout_ms > SLOW_MS)
		timeout_ms = SLOW_MS;
	/* A signal ends the wait too, so that the caller can stop at once. */
	w->was_called =
		poll(fds, ARRAY_LEN(fds), wait_ms(w, timeout_ms)) < 0 || fds[0].revents & POLLIN;
	/* Who was called is in a hurry: the next turn moves what has arrived here. */
	if (!w->was_called)
		perform(w);
}

void wire_listen(struct wire *w, int fd)
{
	w->also = fd;
}

bool wire_was_called(const struct wire *w)
{
	return w->was_called;
}

void exchange_free(struct exchange *x)
{
	struct transfer *t = (struct transfer *)x;

	if (!t)
		return;
	t->wire->exchanges--;
	news_drop(t);
	if (t->list != &t->wire->queued)
		check_multi(curl_multi_remove_handle(t->wire->multi, t->easy));
	transfer_move(t, NULL);
	curl_easy_cleanup(t->easy);
	curl_slist_free_all(t->headers);
	curl_slist_free_all(t->connect_to);
	buffer_free(&t->x.body);
	free(t);
}
