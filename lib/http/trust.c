#include "lib/http/trust.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"

enum {
	MAX_CA_BUNDLE = 4 * 1024 * 1024,
};

/* CURLOPT_CAINFO_BLOB replaces the system's CA bundle. The bundle is therefore copied in front of
 * `ca`, so that public CAs remain trusted. */
void trust_add(CURL *curl, const char *ca)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct curl_blob blob = { .flags = CURL_BLOB_COPY };
	struct err ignored = { .code = ERR_NONE };
	const char *bundle = NULL;
	char *path = NULL;
	size_t n;

	if (curl_easy_getinfo(curl, CURLINFO_CAINFO, &path) == CURLE_OK && path)
		bundle = file_read(a, path, MAX_CA_BUNDLE, &n, &ignored);
	blob.data = arena_printf(a, "%s\n%s", bundle ? bundle : "", ca);
	blob.len = strlen(blob.data);
	curl_easy_setopt(curl, CURLOPT_CAINFO_BLOB, &blob);
}
