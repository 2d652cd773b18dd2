#include "lib/http/url.h"

#include <curl/curl.h>

#include "lib/base/arena.h"

static const char *part_get(struct arena *a, CURLU *u, CURLUPart part)
{
	const char *copy;
	char *text;

	if (curl_url_get(u, part, &text, 0) != CURLUE_OK)
		return NULL;
	copy = arena_dup(a, text);
	curl_free(text);
	return copy;
}

bool url_parse(struct arena *a, const char *text, struct url *ret)
{
	CURLU *u = curl_url();

	*ret = (struct url){ 0 };
	if (text && curl_url_set(u, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK) {
		const char *port = part_get(a, u, CURLUPART_PORT);

		ret->scheme = part_get(a, u, CURLUPART_SCHEME);
		ret->host = part_get(a, u, CURLUPART_HOST);
		ret->authority = port ? arena_printf(a, "%s:%s", ret->host, port) : ret->host;
		ret->path = part_get(a, u, CURLUPART_PATH);
		ret->query = part_get(a, u, CURLUPART_QUERY);
	}
	curl_url_cleanup(u);
	return ret->host != NULL;
}
