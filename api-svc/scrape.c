#include "api-svc/issuers.h"
#include "lib/base/err.h"
#include "lib/http/http.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* The series that matter stand first, so the rest may be cut off. */
static const struct http_options options = {
	.agent = "api-svc", .timeout_ms = 1000, .max_body = 65536, .gives_way = true
};

bool issuers_scrape(struct world *w, struct err *err UNUSED)
{
	const struct http_request request = {
		.whom = "the gateway", .url = issuers_metrics_url(w), .plain_http = true
	};
	AUTO(http_auto) struct http *http = request.url ? http_new(&options) : NULL;
	struct http_response response;
	struct err why;

	if (!http)
		return true;
	if (http_ask(w->arena, http, &request, &response, &why) || response.body.overflow)
		w->observed = json_format(w->arena, "{'metrics':%s}", response.body.ptr);
	else
		w->observed = json_format(w->arena, "{'error':%s}", why.msg);
	return true;
}
