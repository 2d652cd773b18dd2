/* Runs every case tests/golden/<service>/<case>/world.yaml through its service and compares the
 * plan with the file beside it.
 *
 * That file is plan.json, the whole plan. If the service has base cases, only these have one. Each
 * other case has plan.diff, its difference from the nearest base (tests/support/difference.h).
 *
 * With GOLDEN_PLANS=DIR, each whole plan is also written to DIR/<service>/<case>.json. */
#include "tests/support/golden.h"

#include "api-svc/reconcile.h"
#include "builder-svc/reconcile.h"
#include "cli/manifests/files.h"
#include "endpoint-svc/endpoint.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "ratelimit-svc/ratelimit.h"
#include "security-svc/security.h"
#include "tests/support/difference.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

#define CASES "tests/golden"
#define SPEC_HASH "apim.wso2.com/spec"

static const char *const api_bases[] = { "new", "security-not-found", "image-provided",
	"mode-ingress-waits-for-an-address", "shared-gateway", NULL };

static const struct service {
	const char *folder;
	void (*needs)(const struct world *, struct needs *);
	bool (*reconcile)(const struct world *, struct plan *, struct err *);
	const char *const *bases;
} services[] = {
	{ CASES "/api-svc", api_needs, api_reconcile, api_bases },
	{ CASES "/security-svc", security_needs, security_reconcile, NULL },
	{ CASES "/ratelimit-svc", ratelimit_needs, ratelimit_reconcile, NULL },
	{ CASES "/endpoint-svc", endpoint_needs, endpoint_reconcile, NULL },
	{ CASES "/builder-svc", build_needs, build_reconcile, NULL },
};

static const struct service *service; /* of the cases that run */

static const char *plan_of(struct arena *a, const char *folder)
{
	struct test_world *t = test_world_new(a);

	test_world_add(t, test_file(a, arena_printf(a, "%s/world.yaml", folder), NULL));
	return arena_printf(a, "%s\n",
		test_world_text(t, test_world_run(t, service->needs, service->reconcile)));
}

/* Returns the plan for a difference: with the order of its writes, and without the hash of a
 * Deployment, which a change to all pods would alter in every case. */
static const struct json *plan_comparable(struct arena *a, const char *text)
{
	struct err err;
	struct json *plan = json_parse(a, text, strlen(text), &err);
	struct json *applies = json_array(a);
	const char *order = "";

	assert_non_null(plan);
	json_foreach (apply, json_get(plan, "apply")) {
		struct json *copy = json_dup(a, apply);
		struct json *body = json_sub(a, copy, "body");
		struct json *metadata = json_sub(a, body, "metadata");

		if (json_path(metadata, "annotations", SPEC_HASH, NULL))
			json_set_str(a, json_sub(a, metadata, "annotations"), SPEC_HASH, "(hash)");
		json_add(applies, copy);
		order = arena_printf(a, "%s%s%s %s", order, *order ? ", " : "",
			json_get_str(body, "kind"), json_get_str(metadata, "name"));
	}
	json_set(a, plan, "apply", applies);
	json_set_str(a, plan, "applyOrder", order);
	return plan;
}

/* Returns "" if the case keeps its whole plan. */
static const char *plan_difference(struct arena *a, const char *folder, const char *plan)
{
	const char *shortest = "";

	for (const char *const *name = service->bases; name && *name; name++) {
		const char *base = arena_printf(a, "%s/%s", service->folder, *name);
		const char *text;

		if (str_eq(base, folder))
			return "";
		text = arena_printf(a, "from ../%s/plan.json\n%s", *name,
			difference_text(
				a, plan_comparable(a, plan_of(a, base)), plan_comparable(a, plan)));
		if (!*shortest || strlen(text) < strlen(shortest))
			shortest = text;
	}
	return shortest;
}

static void world_gives_its_plan(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *folder = *state;
	const char *copies = getenv("GOLDEN_PLANS");
	const char *plan = plan_of(a, folder);
	const char *difference = plan_difference(a, folder, plan);
	struct err err;

	if (copies && !file_write(a, arena_printf(a, "%s%s.json", copies, folder + strlen(CASES)),
			      plan, strlen(plan), &err))
		fail_msg("%s", err.msg);
	golden_file(a, arena_printf(a, "%s/plan.json", folder), *difference ? "" : plan);
	golden_file(a, arena_printf(a, "%s/plan.diff", folder), difference);
}

int main(void)
{
	int failed = 0;

	for (service = services; service < services + ARRAY_LEN(services); service++)
		failed += golden_run(service->folder, world_gives_its_plan);
	return failed;
}
