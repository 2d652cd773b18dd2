/* The HTTP requests that api-svc makes to pods, for metrics, stage reports and documents. */
#include "api-svc/follow/follow.h"
#include "api-svc/stage/reports.h"
#include "api-svc/workload/metrics.h"
#include "api-svc/workload/workload.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/http/http.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

enum {
	/* After this many timeouts, the remaining pods are skipped. The likely cause is a
	 * NetworkPolicy, which blocks them too. */
	MAX_TIMEOUTS = 3,
	MAX_DOCUMENT = 2 * 1024 * 1024,
	DOCUMENT_MS = 5000,
};

/* Responses may be truncated at max_body, because the metrics that api-svc reads come first. */
static const struct http_options options = {
	.agent = "api-svc", .timeout_ms = 1000, .max_body = 65536, .gives_way = true
};

static bool pod_ask(struct arena *a, const struct http_request *request, struct http_response *ret,
	struct err *err)
{
	AUTO(http_auto) struct http *http = http_new(&options);

	if (!http)
		return err_set(err, ERR_UNAVAILABLE, "libcurl does not start");
	return http_ask(a, http, request, ret, err) || ret->body.overflow;
}

static bool pod_get(struct arena *a, const char *url, struct http_response *ret, struct err *err)
{
	const struct http_request request = {
		.whom = "the gateway", .url = url, .plain_http = true
	};

	return pod_ask(a, &request, ret, err);
}

static void metrics_get(const struct world *w, struct json *observed)
{
	const struct vec urls = metrics_urls(w);
	struct json *texts = json_array(w->arena);

	vec_foreach (const char *, url, &urls) {
		struct http_response response = { 0 };
		struct err why;

		if (!pod_get(w->arena, url, &response, &why)) {
			json_set_str(w->arena, observed, "error", why.msg);
			break;
		}
		json_add_str(w->arena, texts, response.body.ptr);
	}
	json_set(w->arena, observed, "metrics", texts);
}

/* Parses a pod's report, or returns an error. A proxy of a service mesh may respond in the
 * gateway's place. */
static struct json *report_parse(struct arena *a, const struct http_response *response)
{
	struct err ignored;
	const struct json *body = json_parse(a, response->body.ptr, response->body.len, &ignored);

	if (response->status == 200 && json_is_object(body))
		return json_format(a, "{'status':200,'body':%j}", body);
	return json_format(a, "{'status':%d,'error':%s}", (int)response->status,
		arena_printf(a, "the response has status %ld and no report", response->status));
}

/* A SharedGateway asks an unready pod about all members, because one of them may be the cause. */
static const char *report_url(const struct world *w, const struct report *r)
{
	if (w->root_ref.kind == KIND_SHARED_GATEWAY && !r->is_ready)
		return address_url(w->arena, r->address, GATEWAY_METRICS_PORT, "/stage");
	return metrics_port_url(w, r->pod, "/stage");
}

static void reports_get(const struct world *w, struct json *responses)
{
	const struct vec reports = reports_read(w);
	struct err why = { .code = ERR_NONE };
	struct arena *a = w->arena;
	int timeouts = 0;

	vec_foreach (const struct report *, r, &reports) {
		struct http_response response = { 0 };

		if (!report_is_wanted(w, r))
			continue;
		if (timeouts < MAX_TIMEOUTS && pod_get(a, report_url(w, r), &response, &why)) {
			json_set(a, responses, r->name, report_parse(a, &response));
			continue;
		}
		timeouts += why.code == ERR_TIMEOUT;
		json_set(a, responses, r->name, json_format(a, "{'error':%s}", why.msg));
	}
}

/* Fetches the document with the Host that the gateway sends, because frameworks refuse unknown
 * hosts. */
static struct json *document_get(struct arena *a, const struct source *s)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *const headers[] = { arena_printf(scratch, "Host: %s:%d", s->name, (int)s->port),
		NULL };
	const struct http_request request = { .whom = "its pod",
		.url = s->url,
		.plain_http = true,
		.headers = headers,
		.timeout_ms = DOCUMENT_MS,
		.expected_bytes = MAX_DOCUMENT };
	struct http_response response = { 0 };
	struct err why;

	if (!pod_ask(scratch, &request, &response, &why))
		return json_format(
			a, "{'error':%s,'timedOut':%b}", why.msg, why.code == ERR_TIMEOUT);
	if (response.body.overflow)
		return json_format(a, "{'limit':%d}", MAX_DOCUMENT);
	return json_format(a, "{'status':%d,'body':%s}", (int)response.status, response.body.ptr);
}

bool metrics_scrape(struct world *w, struct err *err UNUSED)
{
	struct json *observed = json_object(w->arena);
	struct source source;

	if (follow_fetch_is_due(w, &source))
		json_set(w->arena, observed, "document", document_get(w->arena, &source));
	reports_get(w, json_sub(w->arena, observed, "reports"));
	metrics_get(w, observed);
	w->observed = observed;
	return true;
}
