/* Polls the developer portal for its list of revoked tokens and blocked APIs. Only the first worker
 * polls. It writes the list to a file, which all workers read. After a failure, the last list
 * remains in use. */
#include "gateway/nginx/auth/revocation_poll.h"

#include <fcntl.h>
#include <strings.h>
#include <sys/stat.h>

#include "gateway/core/auth/jwt/jwks.h"
#include "gateway/core/auth/live/format.h"
#include "gateway/nginx/auth/first_list.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/trust.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/nginx/tick.h"
#include "lib/base/str.h"

enum {
	START_MS = 10 * 1000, /* after this time, the first list is overdue */
	START_RETRY_MS = 250,
	FIRST_TIMEOUT_MS = 2000,
	/* Failures double the timeout, to give a busy portal time. */
	MAX_TIMEOUT_MS = 10 * 1000,
	MAX_ETAG = 200,
	MAX_CAUSE = 200,
};

struct poller {
	const char *url;
	struct contract_target server;
	const char *path;
	X509_STORE *trust; /* if NULL, the CAs of backends are used */
	const char *file;  /* where the list is stored */

	/* Only the worker that polls uses the rest. */
	struct apim *apim;
	struct fetch *call; /* in progress */
	ngx_event_t timer;
	ngx_msec_t timeout_ms;
	ngx_msec_t started_ms;
	char etag[MAX_ETAG + 1]; /* of the list in the file; empty if there is none yet */
	/* The file's metadata after this worker wrote it, to detect that a worker of another
	 * configuration has replaced it. */
	struct stat written;
	char cause[MAX_CAUSE]; /* the last failure, to log it only once; empty after a success */
};

static struct poller *poller_of(const struct apim *m)
{
	return m->features[FEATURE_REVOCATION_POLL];
}

/* ---- configuration ---- */

static const char *variable_get(const char *name)
{
	const char *text = getenv(name);

	return str_empty(text) ? NULL : text;
}

static void free_trust(void *store)
{
	X509_STORE_free(store);
}

/* Loads PORTAL_CA. If it is invalid, no certificate is trusted: a mistake of the portal must not
 * keep gateways from starting. */
static void set_trust(ngx_conf_t *cf, const struct apim *m, struct poller *poller)
{
	const char *ca = variable_get("PORTAL_CA");

	if (!ca)
		return;
	poller->trust = trust_store_new(ca);
	if (!poller->trust) {
		ngx_conf_log_error(
			NGX_LOG_ERR, cf, 0, "PORTAL_CA contains no valid PEM certificate");
		poller->trust = X509_STORE_new();
		if (!poller->trust)
			abort(); /* out of memory */
	}
	arena_defer(m->arena, free_trust, poller->trust);
}

bool revocation_poll_configure(ngx_conf_t *cf, struct apim *m)
{
	const char *url = variable_get("PORTAL_LIVE_URL");
	struct poller *poller;
	struct err err;

	if (!url || m->live_file.len == 0)
		return true;
	poller = arena_alloc(m->arena, sizeof(*poller));
	poller->url = arena_dup(m->arena, url);
	poller->file = arena_dupn(m->arena, (const char *)m->live_file.data, m->live_file.len);
	if (!jwks_url_parse(m->arena, poller->url, &poller->server, &poller->path, &err)) {
		ngx_conf_log_error(
			NGX_LOG_EMERG, cf, 0, "PORTAL_LIVE_URL: \"%s\": %s", poller->url, err.msg);
		return false;
	}
	const struct span path = span_before(span_of(poller->path), '?');

	poller->path = arena_printf(
		m->arena, "%.*s" LIVE_V2_SUFFIX "%s", (int)path.n, path.at, path.at + path.n);
	set_trust(cf, m, poller);
	m->features[FEATURE_REVOCATION_POLL] = poller;
	return !poller->server.tls || trust_require(cf, m);
}

const char *revocation_poll_file(const struct apim *m)
{
	return poller_of(m) ? poller_of(m)->file : NULL;
}

/* ---- the file ---- */

static bool write_all(int fd, struct span text)
{
	while (text.n > 0) {
		const ssize_t n = write(fd, text.at, text.n);

		if (n <= 0)
			return false;
		text = span_from(text, (size_t)n);
	}
	return true;
}

/* Replaces the file atomically. The temporary name contains the pid, because workers of two
 * configurations may write at the same time. */
static bool write_list(struct poller *poller, struct span text)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *temporary = arena_printf(a, "%s.%d", poller->file, (int)getpid());
	int fd = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	bool ok = fd >= 0 && write_all(fd, text) && fstat(fd, &poller->written) == 0;

	if (fd >= 0 && close(fd) != 0)
		ok = false;
	if (ok && rename(temporary, poller->file) == 0)
		return true;
	(void)unlink(temporary);
	return false;
}

static bool file_is_unchanged(const struct poller *poller)
{
	struct stat st;

	return stat(poller->file, &st) == 0 && st.st_ino == poller->written.st_ino &&
	       st.st_size == poller->written.st_size &&
	       st.st_mtim.tv_sec == poller->written.st_mtim.tv_sec &&
	       st.st_mtim.tv_nsec == poller->written.st_mtim.tv_nsec;
}

/* ---- responses ---- */

static bool is_printable(struct span text, const char *allowed_controls)
{
	for (size_t i = 0; i < text.n; i++) {
		unsigned char c = (unsigned char)text.at[i];

		if ((c < ' ' || c == 0x7f) && (c == '\0' || !strchr(allowed_controls, c)))
			return false;
	}
	return true;
}

static bool is_plain_text(const struct answer *answer)
{
	static const char plain[] = "text/plain";
	size_t n = sizeof(plain) - 1;
	struct span type;

	return answer_header(answer, "Content-Type", &type) && type.n >= n &&
	       strncasecmp(type.at, plain, n) == 0 &&
	       (type.n == n || type.at[n] == ';' || type.at[n] == ' ');
}

/* Checks that the response looks like the portal's list, so that a page from another server cannot
 * replace it. Such pages rarely have an ETag. */
static bool check_list(const struct answer *answer, struct span *etag, struct err *err)
{
	struct span length;

	if (!is_plain_text(answer))
		return err_set(err, ERR_INVALID, "the response is not text/plain");
	/* Without either header, a truncated list would look complete. */
	if (!answer_header(answer, "Content-Length", &length) &&
		!answer_header(answer, "Transfer-Encoding", &length))
		return err_set(err, ERR_INVALID, "the response has no Content-Length");
	if (!answer_header(answer, "ETag", etag) || etag->n == 0 || etag->n > MAX_ETAG ||
		!is_printable(*etag, ""))
		return err_set(err, ERR_INVALID, "the response has no valid ETag");
	if (!is_printable(answer->body, "\t\r\n"))
		return err_set(err, ERR_INVALID, "the response has control characters");
	return true;
}

static bool list_store(struct poller *poller, const struct answer *answer, struct err *err)
{
	struct span etag = { "", 0 };

	if (answer->status == 304 && poller->etag[0])
		return true;
	if (answer->status != 200)
		return err_set(err, ERR_INVALID, "status %d, expected 200", answer->status);
	if (!check_list(answer, &etag, err))
		return false;
	poller->etag[0] = '\0';
	if (!write_list(poller, answer->body))
		return err_set(err, ERR_BUG, "\"%s\" cannot be written", poller->file);
	ngx_memcpy(poller->etag, etag.at, etag.n);
	poller->etag[etag.n] = '\0';
	return true;
}

static bool list_exists(const struct poller *poller)
{
	return access(poller->file, F_OK) == 0;
}

static void note_success(struct poller *poller)
{
	metrics_live(poller->apim)->answered_s = (ngx_atomic_t)ngx_time();
	poller->timeout_ms = FIRST_TIMEOUT_MS;
	if (poller->cause[0])
		ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0,
			"portal \"%s\" is available again: its revocation list is up to date",
			poller->url);
	poller->cause[0] = '\0';
}

static void note_failure(struct poller *poller, const char *cause)
{
	(void)ngx_atomic_fetch_add(&metrics_live(poller->apim)->failures, 1);
	poller->timeout_ms = ngx_min(2 * poller->timeout_ms, MAX_TIMEOUT_MS);
	if (strncmp(poller->cause, cause, MAX_CAUSE - 1) == 0)
		return;
	(void)snprintf(poller->cause, MAX_CAUSE, "%s", cause);
	ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "portal \"%s\": %s; %s", poller->url, cause,
		list_exists(poller)
			? "its last list of revoked tokens and blocked APIs stays in use"
			: "its tokens and API keys get 503 until its revocation list is fetched");
}

static bool is_starting(const struct poller *poller)
{
	return first_list_progress(poller->apim) < FIRST_LIST_OVERDUE;
}

static enum first_list progress_now(const struct poller *poller)
{
	if (list_exists(poller))
		return FIRST_LIST_STORED;
	return ngx_current_msec - poller->started_ms >= START_MS ? FIRST_LIST_OVERDUE
								 : FIRST_LIST_FAILED;
}

static void on_response(void *arg, const struct answer *answer, const char *why)
{
	struct poller *poller = arg;
	struct err err;

	poller->call = NULL;
	if (!answer)
		note_failure(poller, why);
	else if (!list_store(poller, answer, &err))
		note_failure(poller, err.msg);
	else
		note_success(poller);
	first_list_advance(poller->apim, progress_now(poller));
	tick_schedule(&poller->timer, is_starting(poller) ? START_RETRY_MS : TICK_IDLE_MS);
}

static void list_fetch(struct poller *poller)
{
	char headers[MAX_ETAG + 64] = "Accept: text/plain\r\n";
	struct fetch_request call = {
		.to = { .target = &poller->server, .trust = poller->trust },
		.method = "GET",
		.target = poller->path,
		.headers = headers,
		.is_optional = true,
		.max_bytes = LIVE_MAX_BYTES + LIVE_HEADER_BYTES,
		.timeout_ms = poller->timeout_ms,
		.done = on_response,
		.arg = poller,
	};

	/* While readiness waits for this call, make it end soon after START_MS at the latest. */
	if (is_starting(poller)) {
		const ngx_msec_t waited_ms =
			ngx_min(ngx_current_msec - poller->started_ms, START_MS);

		call.timeout_ms = ngx_min(call.timeout_ms, START_MS + START_RETRY_MS - waited_ms);
	}
	/* The ETag describes only the file that this worker has written. */
	if (!file_is_unchanged(poller))
		poller->etag[0] = '\0';
	if (poller->etag[0])
		(void)snprintf(headers, sizeof(headers),
			"Accept: text/plain\r\nIf-None-Match: %s\r\n", poller->etag);
	poller->call = fetch_start(poller->apim, &call);
}

static void on_timer(ngx_event_t *ev)
{
	if (!ngx_exiting)
		list_fetch(ev->data);
}

/* ---- workers ---- */

/* Returns when the list of an earlier run was written, or the current time if there is none. */
static time_t last_response_s(const struct poller *poller)
{
	struct stat st;

	return stat(poller->file, &st) == 0 ? st.st_mtime : ngx_time();
}

bool revocation_poll_start(struct apim *m, ngx_cycle_t *cycle)
{
	struct poller *poller = poller_of(m);

	if (!poller || ngx_worker != 0)
		return true;
	poller->apim = m;
	poller->started_ms = ngx_current_msec;
	if (metrics_live(m)->answered_s == 0)
		metrics_live(m)->answered_s = (ngx_atomic_t)last_response_s(poller);
	poller->timeout_ms = FIRST_TIMEOUT_MS;
	poller->timer = (ngx_event_t){
		.handler = on_timer, .data = poller, .log = cycle->log, .cancelable = 1
	};
	list_fetch(poller);
	return true;
}

void revocation_poll_stop(struct apim *m)
{
	struct poller *poller = poller_of(m);

	if (!poller || !poller->apim)
		return;
	if (poller->timer.timer_set)
		ngx_del_timer(&poller->timer);
	fetch_cancel(poller->call);
	poller->apim = NULL;
}
