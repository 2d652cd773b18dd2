#include "lib/http/http.h"

#include <curl/curl.h>
#include <strings.h>
#include <sys/param.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"
#include "lib/http/trust.h"

enum {
	MIN_CONNECT_MS = 2000,
	MAX_HEADER = 8 * 1024,
	MAX_HEADERS = 100,
};

struct http {
	CURL *curl;
	CURLM *multi; /* keeps the connections of requests that yield */
	struct http_options options;
	char error_text[CURL_ERROR_SIZE];
	/* With limits_silence: the bytes that the request has transferred, and since when. */
	curl_off_t transferred;
	int64_t silent_since_us;
};

struct http *http_new(const struct http_options *o)
{
	CURL *curl = curl_easy_init();
	struct http *h;

	if (!curl)
		return NULL;
	h = calloc(1, sizeof(*h));
	if (!h)
		abort();
	*h = (struct http){ .curl = curl, .options = *o };
	return h;
}

void http_auto(struct http **h)
{
	if (!*h)
		return;
	curl_easy_cleanup((*h)->curl);
	curl_multi_cleanup((*h)->multi);
	free(*h);
}

static void slist_auto(struct curl_slist **list)
{
	curl_slist_free_all(*list);
}

static void mime_auto(curl_mime **mime)
{
	curl_mime_free(*mime);
}

static size_t on_body(char *bytes, size_t size, size_t n, void *arg)
{
	struct str *body = arg;

	str_addn(body, bytes, size * n);
	/* Returning 0 makes libcurl abort the transfer. */
	return body->overflow ? 0 : size * n;
}

static size_t on_header(char *line, size_t size, size_t n, void *arg)
{
	struct http_response *r = arg;
	size_t len = size * n;

	while (len > 0 && strchr("\r\n \t", line[len - 1]))
		len--;
	if (len > 0 && len <= MAX_HEADER && r->headers.n < MAX_HEADERS)
		vec_add(r->body.arena, &r->headers, arena_dupn(r->body.arena, line, len));
	return size * n;
}

/* libcurl calls this at least once a second. Its own limit on low speed averages over several
 * seconds, so it would give up late. */
static int on_progress(void *arg, curl_off_t expected UNUSED, curl_off_t received,
	curl_off_t planned UNUSED, curl_off_t sent)
{
	struct http *h = arg;
	const int64_t now_us = clock_real().monotonic_us(NULL);

	if (received + sent != h->transferred) {
		h->transferred = received + sent;
		h->silent_since_us = now_us;
	}
	return now_us - h->silent_since_us > h->options.timeout_ms * 1000LL;
}

const char *http_header(const struct http_response *r, const char *name)
{
	size_t n = strlen(name);
	const char *all = NULL;

	vec_foreach (const char *, line, &r->headers) {
		const char *value;

		if (strncasecmp(line, name, n) != 0 || line[n] != ':')
			continue;
		value = line + n + 1 + strspn(line + n + 1, " \t");
		all = all ? arena_printf(r->body.arena, "%s, %s", all, value) : value;
	}
	return all;
}

static void set_trust(CURL *c, const struct http_options *o)
{
	if (o->insecure) {
		curl_easy_setopt(c, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(c, CURLOPT_SSL_VERIFYHOST, 0L);
	} else if (o->ca) {
		trust_add(c, o->ca);
	}
}

static void set_body(CURL *c, const struct http_request *q)
{
	if (q->body) {
		curl_easy_setopt(c, CURLOPT_POSTFIELDSIZE,
			(long)(q->body_n > 0 ? q->body_n : strlen(q->body)));
		curl_easy_setopt(c, CURLOPT_POSTFIELDS, q->body);
	}
	if (q->method)
		curl_easy_setopt(c, CURLOPT_CUSTOMREQUEST, q->method);
	if (q->sigv4) {
		curl_easy_setopt(c, CURLOPT_AWS_SIGV4, q->sigv4);
		curl_easy_setopt(c, CURLOPT_USERNAME, q->key_id);
		curl_easy_setopt(c, CURLOPT_PASSWORD, q->key);
	}
}

static curl_mime *form_with_file(CURL *c, const struct http_request *q)
{
	curl_mime *form = curl_mime_init(c);
	curl_mimepart *part = form ? curl_mime_addpart(form) : NULL;

	if (!part || curl_mime_name(part, "file") != CURLE_OK ||
		curl_mime_filename(part, q->file_name) != CURLE_OK ||
		curl_mime_type(part, "application/octet-stream") != CURLE_OK ||
		curl_mime_data(part, q->file, q->file_n) != CURLE_OK)
		abort(); /* out of memory */
	return form;
}

static void set_timeout(struct http *h, const struct http_request *q)
{
	const long timeout_ms = q->timeout_ms ? q->timeout_ms : h->options.timeout_ms;

	if (!h->options.limits_silence || q->timeout_ms || timeout_ms == 0) {
		curl_easy_setopt(h->curl, CURLOPT_TIMEOUT_MS, timeout_ms);
		return;
	}
	h->transferred = 0;
	h->silent_since_us = clock_real().monotonic_us(NULL);
	curl_easy_setopt(h->curl, CURLOPT_NOPROGRESS, 0L);
	curl_easy_setopt(h->curl, CURLOPT_XFERINFOFUNCTION, on_progress);
	curl_easy_setopt(h->curl, CURLOPT_XFERINFODATA, h);
}

static void request_prepare(struct http *h, const struct http_request *q, struct http_response *r)
{
	const long half_ms = h->options.timeout_ms / 2;
	CURL *c = h->curl;

	curl_easy_reset(c);
	h->error_text[0] = '\0';
	curl_easy_setopt(c, CURLOPT_ERRORBUFFER, h->error_text);
	curl_easy_setopt(c, CURLOPT_URL, q->url);
	curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, q->plain_http ? "http,https" : "https");
	curl_easy_setopt(c, CURLOPT_NOBODY, q->head ? 1L : 0L);
	curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
	/* Connecting includes the TLS handshake, and parsing all trusted certificates. */
	curl_easy_setopt(
		c, CURLOPT_CONNECTTIMEOUT_MS, half_ms > MIN_CONNECT_MS ? half_ms : MIN_CONNECT_MS);
	set_timeout(h, q);
	curl_easy_setopt(c, CURLOPT_USERAGENT, h->options.agent);
	curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(c, CURLOPT_WRITEDATA, &r->body);
	curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, on_header);
	curl_easy_setopt(c, CURLOPT_HEADERDATA, r);
	set_trust(c, &h->options);
	set_body(c, q);
}

static bool failure_explain(const struct http *h, const struct http_request *q, CURLcode code,
	struct http_response *r, struct err *err)
{
	/* Use libcurl's detailed text only for certificate errors. For other errors it includes the
	 * elapsed time, which would change an object's status at every attempt. */
	const char *why = code == CURLE_PEER_FAILED_VERIFICATION && h->error_text[0]
				  ? h->error_text
				  : curl_easy_strerror(code);

	r->is_untrusted = code == CURLE_PEER_FAILED_VERIFICATION;
	r->is_silent = code == CURLE_ABORTED_BY_CALLBACK;
	if (r->is_silent)
		return err_set(err, ERR_TIMEOUT, "%s has sent nothing for %d ms", q->whom,
			h->options.timeout_ms);
	if (r->body.overflow)
		return err_set(
			err, ERR_UNAVAILABLE, "%s sent more than %zu bytes", q->whom, r->body.max);
	return err_set(err, code == CURLE_OPERATION_TIMEDOUT ? ERR_TIMEOUT : ERR_UNAVAILABLE,
		"%s cannot be reached: %s", q->whom, why);
}

/* Works like curl_easy_perform, but yields to other fibers once block_ms have passed. */
static CURLcode perform_yielding(struct http *h)
{
	const int64_t block_until_us =
		clock_real().monotonic_us(NULL) + h->options.block_ms * 1000L;
	/* The multi handle is created on first use. */
	CURLM *multi = h->multi ? h->multi : curl_multi_init();
	CURL *c = h->curl;
	CURLcode code = CURLE_FAILED_INIT;
	int running = 1;
	int n_queued;

	h->multi = multi;
	if (!multi || curl_multi_add_handle(multi, c) != CURLM_OK)
		abort(); /* out of memory */
	while (curl_multi_perform(multi, &running) == CURLM_OK && running > 0) {
		const int64_t left_ms = (block_until_us - clock_real().monotonic_us(NULL)) / 1000;

		if (left_ms > 0)
			(void)curl_multi_poll(multi, NULL, 0, (int)left_ms, NULL);
		else
			fiber_wait();
	}
	for (const CURLMsg *m; (m = curl_multi_info_read(multi, &n_queued));)
		if (m->msg == CURLMSG_DONE)
			code = m->data.result;
	curl_multi_remove_handle(multi, c);
	return code;
}

bool http_ask(struct arena *a, struct http *h, const struct http_request *q,
	struct http_response *ret, struct err *err)
{
	AUTO(slist_auto) struct curl_slist *headers = NULL;
	AUTO(mime_auto) curl_mime *form = q->file ? form_with_file(h->curl, q) : NULL;
	CURLcode code;

	*ret = (struct http_response){ 0 };
	str_init(&ret->body, a, MAX(h->options.max_body, q->expected_bytes));
	str_reserve(&ret->body, q->expected_bytes);
	request_prepare(h, q, ret);
	if (form)
		curl_easy_setopt(h->curl, CURLOPT_MIMEPOST, form);
	for (const char *const *header = q->headers; header && *header; header++)
		headers = curl_slist_append(headers, *header);
	curl_easy_setopt(h->curl, CURLOPT_HTTPHEADER, headers);
	code = h->options.gives_way && fiber_inside() ? perform_yielding(h)
						      : curl_easy_perform(h->curl);
	if (code != CURLE_OK)
		return failure_explain(h, q, code, ret, err);
	curl_easy_getinfo(h->curl, CURLINFO_RESPONSE_CODE, &ret->status);
	return true;
}
