/* Runs every case tests/golden/<service>/<case>/world.yaml through its service and compares the
 * plan with plan.json beside it. */
#include "tests/support/golden.h"

#include "api-svc/reconcile.h"
#include "builder-svc/reconcile.h"
#include "endpoint-svc/endpoint.h"
#include "lib/base/arena.h"
#include "lib/plan/plan.h"
#include "ratelimit-svc/ratelimit.h"
#include "security-svc/security.h"
#include "tests/support/gateway.h"
#include "tests/support/unit.h"
#include "tests/support/world.h"

static const struct service {
	const char *folder;
	void (*needs)(const struct world *, struct needs *);
	bool (*reconcile)(const struct world *, struct plan *, struct err *);
} services[] = {
	{ "tests/golden/api-svc", api_needs, api_reconcile },
	{ "tests/golden/security-svc", security_needs, security_reconcile },
	{ "tests/golden/ratelimit-svc", ratelimit_needs, ratelimit_reconcile },
	{ "tests/golden/endpoint-svc", endpoint_needs, endpoint_reconcile },
	{ "tests/golden/builder-svc", build_needs, build_reconcile },
};

static const struct service *service; /* of the cases that run */

static void world_gives_its_plan(void **state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *folder = *state;
	struct test_world *t = test_world_new(a);
	struct plan *p;

	test_world_add(t, test_file(a, arena_printf(a, "%s/world.yaml", folder), NULL));
	p = test_world_run(t, service->needs, service->reconcile);
	golden_file(a, arena_printf(a, "%s/plan.json", folder),
		arena_printf(a, "%s\n", test_world_text(t, p)));
}

int main(void)
{
	int failed = 0;

	for (service = services; service < services + ARRAY_LEN(services); service++)
		failed += golden_run(service->folder, world_gives_its_plan);
	return failed;
}
