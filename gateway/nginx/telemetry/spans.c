#include "gateway/nginx/telemetry/spans.h"

#include "gateway/core/telemetry/trace.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/fetch/trust.h"
#include "gateway/nginx/telemetry/metrics.h"
#include "gateway/shared/text.h"
#include "lib/base/str.h"
#include "lib/base/version.h"

enum {
	BUFFER_BYTES = 512 * 1024, /* about 400 calls; two of them in each worker */
	FULL_BYTES = BUFFER_BYTES * 3 / 4,
	FLUSH_MS = 1000,
	FIRST_RETRY_MS = 1000,
	LONGEST_RETRY_MS = 30 * 1000,
	TIMEOUT_MS = 5000,
	MAX_ANSWER = 64 * 1024,
	MAX_HEAD = 64 * 1024,
	MAX_HEADERS = 32 * 1024,
};

/* A batch has a resource for each run of spans of one service. These texts precede its name. */
#define RESOURCE_START                                                                             \
	"{\"resource\":{\"attributes\":[{\"key\":\"service.name\",\"value\":{\"stringValue\":\""
static const char first_resource[] = "{\"resourceSpans\":[" RESOURCE_START;
static const char next_resource[] = "]}]}," RESOURCE_START;
static const char tail[] = "]}]}]}";

struct batch {
	char *text;
	size_t n; /* 0: empty */
	unsigned int spans;
	struct span service; /* of the last resource, within the text */
};

/* Of this worker. */
static struct batch filling, sending;
static struct fetch *call;
static ngx_event_t timer;
static ngx_msec_t retry_ms = FIRST_RETRY_MS;
static bool is_told; /* that the collector takes nothing */

/* Of the configuration. */
struct exporter {
	struct trace_settings *settings;
	const char *service; /* the configured name, escaped for JSON */
	struct str head;     /* of a resource, from the end of that name to the first span */
	struct str headers;  /* of the request that brings it */
};

static struct exporter *exporter_of(const struct apim *m)
{
	return m->features[FEATURE_TRACES];
}

/* ---- configuration ---- */

static void add_attribute(struct str *s, const char *key, const char *value)
{
	char text[4096];
	char *end;

	str_add(s, ",{\"key\":\"");
	end = text_json(text, text + sizeof(text), span_of(key));
	str_addn(s, text, (size_t)(end - text));
	str_add(s, "\",\"value\":{\"stringValue\":\"");
	end = text_json(text, text + sizeof(text), span_of(value));
	str_addn(s, text, (size_t)(end - text));
	str_add(s, "\"}}");
}

static void write_head(const struct apim *m, struct str *head)
{
	const struct trace_settings *t = spans_settings(m);
	const char *instance = getenv("GATEWAY_INSTANCE");
	char host[256] = "";
	char service[4096];
	const char *end =
		text_json(service, service + sizeof(service), span_of(t->resource[0].value));

	exporter_of(m)->service = arena_dupn(m->arena, service, (size_t)(end - service));
	(void)gethostname(host, sizeof(host) - 1);
	str_init(head, m->arena, MAX_HEAD);
	str_add(head, "\"}}");
	for (size_t i = 1; i < t->n_resource; i++)
		add_attribute(head, t->resource[i].name, t->resource[i].value);
	add_attribute(head, "service.instance.id", str_empty(instance) ? host : instance);
	str_add(head,
		"]},\"scopeSpans\":[{\"scope\":{\"name\":\"apim-gateway\",\"version\":\"" APIM_VERSION
		"\"},\"spans\":[");
}

static void write_headers(const struct apim *m, struct str *headers)
{
	const struct trace_settings *t = spans_settings(m);

	str_init(headers, m->arena, MAX_HEADERS);
	str_add(headers, "Content-Type: application/json\r\n");
	for (size_t i = 0; i < t->n_headers; i++)
		str_addf(headers, "%s: %s\r\n", t->headers[i].name, t->headers[i].value);
}

static const char *from_environment(const char *name)
{
	return getenv(name);
}

bool spans_configure(ngx_conf_t *cf, struct apim *m)
{
	struct exporter *e = arena_alloc(m->arena, sizeof(*e));
	struct err err;

	if (trace_settings_read(m->arena, from_environment, &e->settings, &err)) {
		if (!e->settings)
			return true;
		if (e->settings->ignored)
			ngx_conf_log_error(
				NGX_LOG_WARN, cf, 0, "ignored: %s", e->settings->ignored);
		m->features[FEATURE_TRACES] = e;
		write_head(m, &e->head);
		write_headers(m, &e->headers);
		if (str_ok(&e->head, "OTEL_RESOURCE_ATTRIBUTES", &err) &&
			str_ok(&e->headers, "OTEL_EXPORTER_OTLP_HEADERS", &err))
			return !e->settings->to.tls || trust_require(cf, m);
	}
	/* One ConfigMap of these variables may serve a whole namespace: it must not stop a gateway.
	 */
	ngx_conf_log_error(NGX_LOG_WARN, cf, 0, "tracing is disabled: %s", err.msg);
	m->features[FEATURE_TRACES] = NULL;
	return true;
}

const struct trace_settings *spans_settings(const struct apim *m)
{
	return exporter_of(m) ? exporter_of(m)->settings : NULL;
}

/* ---- sending ---- */

static void send_batch(struct apim *m);

static void drop(struct apim *m, struct batch *b)
{
	metrics_spans(m, SPANS_DROPPED, b->spans);
	b->n = 0;
	b->spans = 0;
}

static void on_timer(ngx_event_t *ev)
{
	send_batch(ev->data);
}

/* A worker that ends waits for what it has to send, but for no collector that is away. */
static void plan(struct apim *m, ngx_msec_t ms, bool is_retry)
{
	if (timer.timer_set)
		ngx_del_timer(&timer);
	timer = (ngx_event_t){
		.handler = on_timer, .data = m, .log = ngx_cycle->log, .cancelable = is_retry
	};
	ngx_add_timer(&timer, ms);
}

static bool may_work_later(const struct answer *a)
{
	return !a || a->status == 429 || a->status == 502 || a->status == 503 || a->status == 504;
}

static void tell(const struct apim *m, const struct answer *answer, const char *why)
{
	char status[sizeof("HTTP status 999")];

	if (is_told)
		return;
	if (answer)
		(void)snprintf(
			status, sizeof(status), "HTTP status %u", (unsigned)answer->status % 1000);
	ngx_log_error(NGX_LOG_WARN, ngx_cycle->log, 0, "trace export to \"%s\" failed: %s",
		spans_settings(m)->to.url, answer ? status : why);
	is_told = true;
}

static void on_answer(void *arg, const struct answer *answer, const char *why)
{
	struct apim *m = arg;

	call = NULL;
	if (answer && answer->status / 100 == 2) {
		metrics_spans(m, SPANS_EXPORTED, sending.spans);
		sending.n = 0;
		sending.spans = 0;
		retry_ms = FIRST_RETRY_MS;
		is_told = false;
	} else {
		tell(m, answer, why);
		if (may_work_later(answer) && !ngx_exiting) {
			plan(m, retry_ms, true);
			retry_ms = ngx_min(2 * retry_ms, LONGEST_RETRY_MS);
			return;
		}
		drop(m, &sending);
	}
	if (filling.n > 0)
		plan(m, filling.n >= FULL_BYTES || ngx_exiting ? 1 : FLUSH_MS, false);
}

static void send_batch(struct apim *m)
{
	struct fetch_request c = {
		.to = { .target = &spans_settings(m)->to },
		.method = "POST",
		.target = spans_settings(m)->target,
		.headers = exporter_of(m)->headers.ptr,
		.max_bytes = MAX_ANSWER,
		.timeout_ms = TIMEOUT_MS,
		.done = on_answer,
		.arg = m,
	};

	if (call)
		return;
	if (sending.n == 0) {
		struct batch empty = sending;

		sending = filling;
		filling = empty;
		if (sending.n == 0)
			return;
		ngx_memcpy(sending.text + sending.n, tail, sizeof(tail) - 1);
		sending.n += sizeof(tail) - 1;
	}
	c.body = (struct span){ sending.text, sending.n };
	call = fetch_start(m, &c);
}

static void batch_append(struct batch *b, struct span text)
{
	ngx_memcpy(b->text + b->n, text.at, text.n);
	b->n += text.n;
}

static void resource_begin(struct batch *b, const struct exporter *e, const char *service)
{
	batch_append(b, span_of(b->n == 0 ? first_resource : next_resource));
	b->service = (struct span){ b->text + b->n, strlen(service) };
	batch_append(b, span_of(service));
	batch_append(b, (struct span){ e->head.ptr, e->head.len });
}

void spans_add(struct apim *m, const char *member, const char *text, size_t n, unsigned int spans)
{
	const struct exporter *e = exporter_of(m);
	const char *service = member ? member : e->service; /* an API's name needs no escapes */
	const size_t overhead =
		sizeof(first_resource) + strlen(service) + e->head.len + sizeof(tail);
	struct batch *b = &filling;
	const bool was_full = b->n >= FULL_BYTES;

	if (!b->text)
		b->text = malloc(BUFFER_BYTES);
	if (!b->text || b->n + overhead + n > BUFFER_BYTES) {
		metrics_spans(m, SPANS_DROPPED, spans);
		return;
	}
	if (b->n > 0 && span_is(b->service, service))
		batch_append(b, span_of(","));
	else
		resource_begin(b, e, service);
	batch_append(b, (struct span){ text, n });
	b->spans += spans;
	if (call || sending.n > 0)
		return; /* goes on when that has ended */
	if (!timer.timer_set)
		plan(m, FLUSH_MS, false);
	else if (b->n >= FULL_BYTES && !was_full)
		plan(m, 1, false);
}

void spans_stop(struct apim *m)
{
	if (!spans_settings(m))
		return;
	fetch_cancel(call);
	call = NULL;
	if (timer.timer_set)
		ngx_del_timer(&timer);
	drop(m, &sending);
	drop(m, &filling);
	free(sending.text);
	free(filling.text);
	sending.text = filling.text = NULL;
}
