#include "cli/apictl/local/download.h"

#include "cli/apictl/local/trust.h"
#include "lib/base/err.h"
#include "lib/base/version.h"
#include "lib/http/http.h"

enum {
	FETCH_MS = 10000
};

const char *download_document(struct arena *a, const char *url, bool is_insecure, size_t max_bytes,
	size_t *ret_n, struct err *err)
{
	struct http_options options = { .agent = "apictl/" APIM_VERSION,
		.timeout_ms = FETCH_MS,
		.limits_silence = true,
		.max_body = max_bytes,
		.insecure = is_insecure };
	const struct http_request q = {
		.whom = url, .url = url, .plain_http = str_starts(url, "http://")
	};
	struct http_response r = { 0 };
	struct http *http;
	bool ok;

	if (!trust_read_certificates(a, &options.ca, err))
		return NULL;
	http = http_new(&options);
	ok = http ? http_ask(a, http, &q, &r, err)
		  : err_set(err, ERR_BUG, "cannot initialize libcurl");
	http_auto(&http);
	if (ok && r.status != 200)
		ok = err_set(err, ERR_UNAVAILABLE,
			"%s returned status %ld instead of the document: check the URL", url,
			r.status);
	*ret_n = r.body.len;
	return ok ? r.body.ptr : NULL;
}
