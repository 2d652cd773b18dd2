#include "api-svc/status/metrics.h"
#include "lib/base/err.h"
#include "lib/http/http.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* The series that matter stand first, so the rest may be cut off. */
static const struct http_options options = {
	.agent = "api-svc", .timeout_ms = 1000, .max_body = 65536, .gives_way = true
};

bool metrics_scrape(struct world *w, struct err *err UNUSED)
{
	const struct vec urls = metrics_urls(w);
	AUTO(http_auto) struct http *http = urls.n > 0 ? http_new(&options) : NULL;
	struct json *texts = json_array(w->arena);
	struct err why = { .code = ERR_NONE };

	if (!http)
		return true;
	vec_foreach (const char *, url, &urls) {
		const struct http_request request = {
			.whom = "the gateway", .url = url, .plain_http = true
		};
		struct http_response response;

		if (!http_ask(w->arena, http, &request, &response, &why) && !response.body.overflow)
			break;
		json_add_str(w->arena, texts, response.body.ptr);
	}
	w->observed = json_format(w->arena, "{'metrics':%j,'error':%s}", texts,
		json_len(texts) < urls.n ? why.msg : NULL);
	return true;
}
