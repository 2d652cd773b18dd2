/* Feeds any bytes to the portal's side of validateKey, as a request and as the name of a user.
 * A name must never change the verdict that a gateway reads from the response. */
#include <stdlib.h>
#include <string.h>

#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/soap.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/token/soap.h"

enum {
	NOW_S = 1700000000,
	LIFETIME_S = 900,
	MAX_NAME_BYTES = 255,
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static const struct contract_operation operation = { .method = METHOD_GET };
static const struct contract_path path = { .template = "/pet/{petId}" };
static const struct contract_api api = { .title = "Pets", .version = "v1", .base_path = "/pets" };

static void request_check(struct arena *a, const char *text, size_t n)
{
	struct soap_request r;

	if (!soap_request_read(a, text, n, &r))
		return;
	if (str_empty(r.token) || !r.context || !r.version || !r.path || !r.method)
		abort();
	/* Without entities, only the conversion from Latin-1 or UTF-16 can enlarge a text. */
	if (strlen(r.token) > 2 * n)
		abort();
}

static void response_check(struct arena *a, const char *name)
{
	const struct core_question question = {
		.token = { "t", 1 }, .api = &api, .path = &path, .operation = &operation
	};
	const struct soap_response response = { .tier = "Gold",
		.application_tier = "Unlimited",
		.application_id = "1",
		.application = name,
		.key_type = "PRODUCTION",
		.user = name,
		.client = "client",
		.issued_s = NOW_S,
		.expires_s = NOW_S + LIFETIME_S };
	const char *text = soap_response_text(a, &response);
	struct introspection read;

	soap_read(a, &question, 200, (struct span){ text, strlen(text) }, NOW_S, LIFETIME_S, &read);
	if (read.failure || !read.is_active || !str_eq(read.token.subject, name))
		abort();
}

static const char *name_extract(struct arena *a, const uint8_t *data, size_t n)
{
	char *name = arena_alloc(a, MAX_NAME_BYTES + 1);
	size_t length = 0;

	name[length++] = 'a';
	for (size_t i = 0; i < n && length < MAX_NAME_BYTES; i++)
		if (data[i] > ' ' && data[i] <= '~')
			name[length++] = (char)data[i];
	name[length] = '\0';
	return name;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	request_check(a, (const char *)data, n);
	response_check(a, name_extract(a, data, n));
	return 0;
}
