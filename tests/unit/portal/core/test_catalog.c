/* The catalog: running APIs and imports become one list. */
#include "lib/base/arena.h"
#include "lib/json/json.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/override_annotations.h"
#include "tests/support/unit.h"

struct scene {
	struct arena *a;
	struct indexer *apis;
	struct indexer *config_maps;
	struct catalog *catalog;
	int version;
};

static int begin(void **state)
{
	struct arena *a = arena_new();
	struct scene *s = arena_alloc(a, sizeof(*s));

	s->a = a;
	s->apis = indexer_new((struct indexer_options){ .leave_out = "document" });
	s->config_maps = indexer_new((struct indexer_options){ .group = NULL });
	s->catalog = catalog_new(s->apis, s->config_maps, "wso2");
	*state = s;
	return 0;
}

static int end(void **state)
{
	struct scene *s = *state;

	catalog_free(s->catalog);
	indexer_free(s->config_maps);
	indexer_free(s->apis);
	arena_free(s->a);
	return 0;
}

static void put(struct scene *s, const char *ns, const char *name, const char *title,
	const char *api, const char *state)
{
	indexer_put(s->apis,
		json_prune(json_format(s->a,
			"{'kind':'PortalAPI','apiVersion':'wso2.com/v1alpha1',"
			"'metadata':{'namespace':%s,'name':%s,'resourceVersion':%s},"
			"'spec':{'title':%s,'version':'v1','api':%s,'state':%s,'document':'long'}}",
			ns, name, arena_printf(s->a, "%d", ++s->version), title, api, state)));
}

static const struct entry *only(struct scene *s)
{
	const struct vec *all = catalog_entries(s->catalog);

	assert_int_equal(all->n, 1);
	return all->at[0];
}

static void running_api_is_published_without_an_import(void **state)
{
	struct scene *s = *state;

	put(s, "shop", "store", "Store", "store", NULL);
	assert_int_equal(only(s)->state, STATE_PUBLISHED);
	assert_int_equal(only(s)->visibility, VISIBLE_SIGNED_IN);
	assert_string_equal(only(s)->api.name, "store");
	assert_int_equal(only(s)->policies.n, 1);
	assert_ptr_equal(catalog_by_id(s->catalog, only(s)->id), only(s));
}

static void import_joins_the_only_running_api_of_its_title(void **state)
{
	struct scene *s = *state;

	put(s, "wso2", "11111111-2222-4333-8444-555555555555", "Store", NULL, "DEPRECATED");
	assert_null(only(s)->api.name);
	put(s, "shop", "store", "Store", "store", NULL);
	assert_string_equal(only(s)->id, "11111111-2222-4333-8444-555555555555");
	assert_string_equal(only(s)->api.ns, "shop");
	assert_int_equal(only(s)->state, STATE_DEPRECATED);
}

static void import_joins_none_of_two_with_its_title(void **state)
{
	struct scene *s = *state;

	put(s, "shop", "store", "Store", "store", NULL);
	put(s, "test", "store", "Store", "store", NULL);
	put(s, "wso2", "11111111-2222-4333-8444-555555555555", "Store", NULL, NULL);
	assert_int_equal(catalog_entries(s->catalog)->n, 3);
}

static void import_with_the_id_of_a_running_api_is_about_that_one(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "test", "store" });

	put(s, "shop", "store", "Store", "store", NULL);
	put(s, "test", "store", "Store", "store", NULL);
	put(s, "wso2", id, "Store", NULL, "BLOCKED");
	assert_int_equal(catalog_entries(s->catalog)->n, 2);
	assert_string_equal(catalog_by_id(s->catalog, id)->api.ns, "test");
	assert_int_equal(catalog_by_id(s->catalog, id)->state, STATE_BLOCKED);
}

static void api_that_is_gone_leaves_the_list(void **state)
{
	struct scene *s = *state;

	put(s, "shop", "store", "Store", "store", NULL);
	assert_non_null(only(s));
	indexer_remove(s->apis, "shop", "store");
	assert_int_equal(catalog_entries(s->catalog)->n, 0);
	put(s, "shop", "a", "A", "a", NULL);
	put(s, "shop", "b", "B", "b", NULL);
	indexer_list_begins(s->apis);
	put(s, "shop", "b", "B", "b", NULL);
	indexer_list_ends(s->apis);
	assert_string_equal(only(s)->title, "B");
}

static void state_of_an_api_that_is_gone_is_not_listed(void **state)
{
	struct scene *s = *state;
	const char *id = catalog_id(s->a, (struct ref){ KIND_PORTAL_API, "shop", "store" });

	indexer_put(s->apis,
		json_format(s->a,
			"{'kind':'PortalAPI','apiVersion':'wso2.com/v1alpha1','metadata':{'namespace':'wso2',"
			"'name':%s,'resourceVersion':'1','annotations':{%s:'shop/store'}},"
			"'spec':{'title':'Store','version':'v1','state':'BLOCKED'}}",
			id, CATALOG_STATE_OF));
	assert_int_equal(catalog_entries(s->catalog)->n, 0);
	put(s, "shop", "store", "Store", "store", NULL);
	assert_int_equal(only(s)->state, STATE_BLOCKED);
}

/* The API shop/store of the given uid and spec.portal.state. */
static void put_owned(struct scene *s, const char *uid, const char *state, const char *policy)
{
	indexer_put(s->apis,
		json_format(s->a,
			"{'kind':'PortalAPI','apiVersion':'wso2.com/v1alpha1','metadata':{'namespace':'shop',"
			"'name':'store','resourceVersion':%s,'ownerReferences':[{'kind':'API','uid':%s}]},"
			"'spec':{'title':'Store','version':'v1','api':'store','state':%s,'policies':[%s]}}",
			arena_printf(s->a, "%d", ++s->version), uid, state, policy));
}

static void state_of_a_released_portal_is_read_by_its_own_rule(void **state)
{
	struct scene *s = *state;

	put_owned(s, "u1", "PUBLISHED", "Gold");
	indexer_put(s->apis,
		json_format(s->a,
			"{'kind':'PortalAPI','apiVersion':'wso2.com/v1alpha1','metadata':{'namespace':'wso2',"
			"'name':%s,'resourceVersion':'1','annotations':{%s:'shop/store',%s:%s}},"
			"'spec':{'title':'Store','version':'v1','state':'DEPRECATED','policies':['Gold']}}",
			only(s)->id, CATALOG_STATE_OF, CATALOG_STATE_OVER, "u1 PUBLISHED"));
	assert_int_equal(only(s)->state, STATE_DEPRECATED);
	put_owned(s, "u1", "PUBLISHED", "Silver");
	assert_int_equal(only(s)->state, STATE_DEPRECATED);
	assert_string_equal(only(s)->policies.at[0], "Silver");
	put_owned(s, "u1", "BLOCKED", "Silver");
	assert_int_equal(only(s)->state, STATE_BLOCKED);
	put_owned(s, "u2", "PUBLISHED", "Silver");
	assert_int_equal(only(s)->state, STATE_PUBLISHED);
}

static void states_change_as_the_original_allows(void **state)
{
	struct scene *s = *state;
	enum lifecycle next;

	assert_true(lifecycle_next(STATE_CREATED, "Publish", &next));
	assert_int_equal(next, STATE_PUBLISHED);
	assert_false(lifecycle_next(STATE_RETIRED, "Publish", &next));
	assert_string_equal(lifecycle_actions(s->a, STATE_BLOCKED), "Re-Publish, Deprecate");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			running_api_is_published_without_an_import, begin, end),
		cmocka_unit_test_setup_teardown(
			import_joins_the_only_running_api_of_its_title, begin, end),
		cmocka_unit_test_setup_teardown(
			import_joins_none_of_two_with_its_title, begin, end),
		cmocka_unit_test_setup_teardown(
			import_with_the_id_of_a_running_api_is_about_that_one, begin, end),
		cmocka_unit_test_setup_teardown(api_that_is_gone_leaves_the_list, begin, end),
		cmocka_unit_test_setup_teardown(
			state_of_an_api_that_is_gone_is_not_listed, begin, end),
		cmocka_unit_test_setup_teardown(
			state_of_a_released_portal_is_read_by_its_own_rule, begin, end),
		cmocka_unit_test_setup_teardown(states_change_as_the_original_allows, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
