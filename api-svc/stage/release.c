#include "api-svc/stage/release.h"

#include <string.h>

#include "api-svc/expose/routes.h"
#include "api-svc/image/build.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/pod/variables.h"
#include "api-svc/stage/footprint.h"
#include "api-svc/workload/target_endpoints.h"
#include "gateway/core/contract/contract.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	NAME_BYTES = 256, /* the API server stores each name twice, also in managedFields */
};

static void file_add(struct arena *a, struct json *files, const char *name, const char *text)
{
	if (text && *text)
		json_set_str(a, files, name, base64_encode(a, text, strlen(text)));
}

struct stage release_make(const struct inputs *in, const struct build *b)
{
	struct arena *a = in->arena;
	const struct json *variables = variables_for_backends(in);
	const struct footprint footprint = { member_paths_of(a, b->contract),
		routes_wanted_hosts(in) };
	struct json *hashed =
		json_format(a, "[%s,%s,%j]", b->documents_sha256, b->stage, variables);
	struct json *files = json_object(a);

	/* The SharedGateway can refuse other hosts, so these make another revision. */
	vec_foreach (const char *, host, &footprint.hosts)
		json_add_str(a, hashed, host);
	json_set_str(a, files, arena_printf(a, STAGE_BUNDLE_PREFIX "%s", b->documents_sha256),
		b->bundle);
	file_add(a, files, STAGE_ENVIRONMENT,
		json_first(variables) ? json_canonical(a, variables) : NULL);
	footprint_write(a, &footprint, files);
	file_add(a, files, STAGE_BACKENDS, targets_urls(in));
	return (struct stage){ .text = b->stage,
		.revision = arena_dupn(a, json_sha256(a, hashed), STAGE_REVISION_DIGITS),
		.documents_sha256 = b->documents_sha256,
		.files = files };
}

size_t release_file_bytes(const struct json *file)
{
	return json_is_str(file) ? NAME_BYTES + strlen(json_str(file)) / 4 * 3 : 0;
}

size_t release_files_bytes(const struct json *files)
{
	size_t bytes = 0;

	json_foreach (file, files)
		bytes += release_file_bytes(file);
	return bytes;
}
