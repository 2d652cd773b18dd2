#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "tests/support/index.h"
#include "tests/support/unit.h"

static struct json *slice(struct scene *s, const char *name, bool is_ready)
{
	return json_format(s->arena,
		"{'kind':'EndpointSlice','metadata':{'namespace':'shop','name':%s,'resourceVersion':%s,"
		"'labels':{%s:'products'}},'endpoints':[{'conditions':{'ready':%b}}]}",
		name, text(s, ++s->version), LABEL_SERVICE_NAME, is_ready);
}

static void slice_put(struct scene *s, const char *name, bool is_ready)
{
	index_upsert(s->index, KIND_ENDPOINT_SLICE, slice(s, name, is_ready), "");
	passes(s, INDEX_PATIENCE_MS);
}

static void only_the_first_and_the_last_ready_endpoint_cause_a_reconcile(void **state)
{
	SCENE;

	lists_end(s);
	api_reads(s, input(s, KIND_READY_ENDPOINTS, "products", 0), NULL);
	slice_put(s, "a", false);
	is_quiet(s);
	slice_put(s, "a", true);
	wakes(s, "ReadyEndpoints products appeared");
	api_reads(s, input(s, KIND_READY_ENDPOINTS, "products", 1), NULL);
	slice_put(s, "a", true);
	slice_put(s, "b", true);
	slice_put(s, "a", false);
	is_quiet(s);
	index_delete(s->index, KIND_ENDPOINT_SLICE, slice(s, "b", true), "");
	passes(s, INDEX_PATIENCE_MS);
	wakes(s, "ReadyEndpoints products is gone");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_first_and_the_last_ready_endpoint_cause_a_reconcile),
	};

	return cmocka_run_group_tests(tests, index_begin, index_end);
}
